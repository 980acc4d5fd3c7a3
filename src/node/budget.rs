//! The budgets for backlogs: those that the operator has set, or parts of what the machine has.

use std::fs;

use rumormq_storage::backlog::BacklogBudget;
use rumormq_storage::store::StateFile;

use crate::config::Config;

/// The memory that is assumed of a machine that does not tell.
const ASSUMED_MEMORY: usize = 1 << 30;
/// The free space that is assumed of a volume that does not tell.
const ASSUMED_FREE_DISK_BYTES: u64 = 8 << 30;
/// No machine has this much memory. A control group of version 1 without a limit says more.
const CGROUP_UNLIMITED_MEMORY_MIN: u64 = 1 << 50;

/// Returns the budgets of the configuration. That of the disk is `None` if it depends on the volume.
pub(super) fn configured_backlog_budget(config: &Config) -> BacklogBudget {
    let set = |bytes: usize| (bytes > 0).then_some(bytes);
    let limit = || {
        least(memory_limits().chain([config.limits.rates.max_memory as u64])).unwrap_or_else(|| {
            tracing::warn!("the system does not tell its memory, and 1 GiB is assumed: give backlog_memory");
            ASSUMED_MEMORY
        })
    };
    BacklogBudget {
        memory: set(config.backlog_memory).unwrap_or_else(|| limit() / 4),
        disk: set(config.backlog_disk),
        overflow: config.backlog_overflow,
    }
}

/// Returns the budgets with one for the disk: half of what would be free without this node's state, unless it is set.
/// `last` is the budget of the last run.
pub(super) fn with_default_disk_budget(
    budget: BacklogBudget,
    state: &StateFile,
    last: Option<u64>,
) -> BacklogBudget {
    let assume = || {
        if budget.disk.is_none() {
            tracing::warn!(
                "the volume does not tell its free space, and 8 GiB are assumed: give backlog_disk"
            );
        }
        ASSUMED_FREE_DISK_BYTES
    };
    let (free, own) = (state.free_bytes().unwrap_or_else(assume), state.size());
    // A volume that others have filled since the last start is no reason to drop what is on it.
    let half = ((free + own) / 2).max((own + own / 4 + (16 << 20)).min(last.unwrap_or(u64::MAX)));
    BacklogBudget { disk: budget.disk.or(Some(usize::try_from(half).unwrap_or(usize::MAX))), ..budget }
}

/// Returns the least of the numbers that are limits of memory.
fn least(limits: impl Iterator<Item = u64>) -> Option<usize> {
    let least = limits.filter(|limit| (1..CGROUP_UNLIMITED_MEMORY_MIN).contains(limit)).min()?;
    Some(usize::try_from(least).unwrap_or(usize::MAX))
}

/// Returns the memory of the machine, and the limits of the process's control groups.
fn memory_limits() -> impl Iterator<Item = u64> {
    // `ProcSubset=pid` of systemd hides the file, and some containers have their own limit only there.
    let of_file = fs::read_to_string("/proc/meminfo").ok().and_then(|text| total_memory(&text));
    #[cfg(target_os = "linux")]
    let of_system = Some(rustix::system::sysinfo())
        .and_then(|system| u64::try_from(u128::from(system.totalram) * u128::from(system.mem_unit)).ok());
    #[cfg(not(target_os = "linux"))]
    let of_system = None;
    let groups = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    let read = |path: String| fs::read_to_string(path).ok()?.trim().parse().ok();
    cgroup_memory_limit_files(&groups).into_iter().filter_map(read).chain(of_file).chain(of_system)
}

fn total_memory(meminfo: &str) -> Option<u64> {
    let kib = meminfo.lines().find_map(|line| line.strip_prefix("MemTotal:")?.strip_suffix("kB"))?;
    kib.trim().parse::<u64>().ok()?.checked_mul(1024)
}

/// Returns the files that may limit the memory of a process in these control groups, of version 1 or 2.
fn cgroup_memory_limit_files(groups: &str) -> Vec<String> {
    let mut files = Vec::new();
    for (controllers, path) in groups.lines().filter_map(|line| line.split_once(':')?.1.split_once(':')) {
        let (root, names): (_, &[&str]) = match controllers {
            "" => ("/sys/fs/cgroup", &["memory.max", "memory.high"]),
            _ if controllers.split(',').any(|name| name == "memory") => {
                ("/sys/fs/cgroup/memory", &["memory.limit_in_bytes"])
            }
            _ => continue,
        };
        let parents =
            std::iter::successors(Some(path.trim_end_matches('/')), |path| Some(path.rsplit_once('/')?.0));
        files.extend(parents.flat_map(|path| names.iter().map(move |name| format!("{root}{path}/{name}"))));
    }
    files
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_group_without_a_limit_tells_nothing() {
        let unlimited = 0x7fff_ffff_ffff_f000;
        assert_eq!(least([unlimited, 0].into_iter()), None);
        assert_eq!(least([unlimited, 8 << 20, 0, 4 << 20].into_iter()), Some(4 << 20));
    }

    #[test]
    fn the_limits_of_a_control_group_and_of_its_parents_count() {
        assert_eq!(total_memory("MemTotal:        2048 kB\nMemFree: 1 kB\n"), Some(2 << 20));
        assert_eq!(
            cgroup_memory_limit_files("0::/\n"),
            ["/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory.high"]
        );
        assert_eq!(
            cgroup_memory_limit_files("5:cpu:/x\n4:memory:/a\n"),
            ["/sys/fs/cgroup/memory/a/memory.limit_in_bytes", "/sys/fs/cgroup/memory/memory.limit_in_bytes"]
        );
    }
}
