//! The budgets for backlogs: those that the operator has set, or parts of what the machine has.

use std::fs;

use crate::backlog::Budget;
use crate::config::Config;
use crate::store::StateFile;

/// The memory that is assumed of a machine that does not tell.
const ASSUMED_MEMORY: usize = 1 << 30;

/// Returns the budgets of the configuration. That of the disk is `None` if it depends on the volume.
pub(super) fn of(config: &Config) -> Budget {
    let set = |bytes: usize| (bytes > 0).then_some(bytes);
    let limit = || {
        memory_limit().into_iter().chain(set(config.limits.rates.max_memory)).min().unwrap_or(ASSUMED_MEMORY)
    };
    Budget {
        memory: set(config.backlog_memory).unwrap_or_else(|| limit() / 4),
        disk: set(config.backlog_disk),
        overflow: config.backlog_overflow,
    }
}

/// Returns the budgets with one for the disk: half of what would be free without this node's state, unless it is set.
pub(super) fn with_disk(budget: Budget, state: &StateFile) -> Budget {
    let (free, own) = (state.free_bytes().unwrap_or(u64::MAX / 4), state.size());
    // A volume that others have filled since the last start is no reason to drop what is on it.
    let half = ((free + own) / 2).max(own + own / 4 + (16 << 20));
    Budget { disk: budget.disk.or(Some(usize::try_from(half).unwrap_or(usize::MAX))), ..budget }
}

/// Returns the memory of the machine, or the lowest limit of the process's control groups if that is less.
fn memory_limit() -> Option<usize> {
    let of_machine = fs::read_to_string("/proc/meminfo").ok().and_then(|text| total_memory(&text));
    let groups = fs::read_to_string("/proc/self/cgroup").unwrap_or_default();
    let read = |path: String| fs::read_to_string(path).ok()?.trim().parse().ok();
    limit_files(&groups).into_iter().filter_map(read).chain(of_machine).min()
}

fn total_memory(meminfo: &str) -> Option<usize> {
    let kib = meminfo.lines().find_map(|line| line.strip_prefix("MemTotal:")?.strip_suffix("kB"))?;
    kib.trim().parse::<usize>().ok()?.checked_mul(1024)
}

/// Returns the files that may limit the memory of a process in these control groups, of version 1 or 2.
fn limit_files(groups: &str) -> Vec<String> {
    let mut files = Vec::new();
    for (controllers, path) in groups.lines().filter_map(|line| line.split_once(':')?.1.split_once(':')) {
        let (root, file) = match controllers {
            "" => ("/sys/fs/cgroup", "memory.max"),
            _ if controllers.split(',').any(|name| name == "memory") => {
                ("/sys/fs/cgroup/memory", "memory.limit_in_bytes")
            }
            _ => continue,
        };
        let parents =
            std::iter::successors(Some(path.trim_end_matches('/')), |path| Some(path.rsplit_once('/')?.0));
        files.extend(parents.map(|path| format!("{root}{path}/{file}")));
    }
    files
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limits_of_a_control_group_and_of_its_parents_count() {
        assert_eq!(total_memory("MemTotal:        2048 kB\nMemFree: 1 kB\n"), Some(2 << 20));
        assert_eq!(limit_files("0::/\n"), ["/sys/fs/cgroup/memory.max"]);
        assert_eq!(
            limit_files("5:cpu:/x\n4:memory:/a\n"),
            ["/sys/fs/cgroup/memory/a/memory.limit_in_bytes", "/sys/fs/cgroup/memory/memory.limit_in_bytes"]
        );
    }
}
