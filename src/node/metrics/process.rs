//! Metrics of the process itself.

use std::fs;
use std::time::{Duration, UNIX_EPOCH};

use prometheus::core::Collector;
use prometheus::process_collector::ProcessCollector;
use prometheus::proto::{Gauge, MetricFamily};
use rumormq_machine::clock;
use rustix::time::{ClockId, clock_gettime};

/// Number of time units in `/proc/PID/stat` in a second.
const PROC_STAT_TICKS_PER_SECOND: f64 = 100.0;

/// Returns the metrics that Prometheus libraries provide for every process.
pub(super) fn collect_process_metrics() -> Vec<MetricFamily> {
    let mut families = ProcessCollector::for_self().collect();
    // The collector needs the boot time of the machine, which `ProcSubset=pid` of systemd hides.
    for family in families.iter_mut().filter(|family| family.name() == "process_start_time_seconds") {
        for metric in family.mut_metric().iter_mut().filter(|metric| metric.get_gauge().get_value() == 0.0) {
            let mut gauge = Gauge::default();
            gauge.set_value(process_start_unix_seconds().unwrap_or_default());
            metric.set_gauge(gauge);
        }
    }
    families
}

/// Returns when the process was started, in seconds since 1970.
fn process_start_unix_seconds() -> Option<f64> {
    let stat = fs::read_to_string("/proc/self/stat").ok()?;
    // The program's name is in parentheses and may contain anything. `starttime` is the twentieth field after it.
    let ticks: f64 = stat.rsplit_once(')')?.1.split_whitespace().nth(19)?.parse().ok()?;
    let up = clock_gettime(ClockId::Boottime);
    let up = Duration::new(up.tv_sec.try_into().ok()?, up.tv_nsec.try_into().ok()?);
    Some(
        (clock::wall().duration_since(UNIX_EPOCH).ok()?.as_secs_f64() - up.as_secs_f64()
            + ticks / PROC_STAT_TICKS_PER_SECOND)
            .floor(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_start_is_the_one_that_the_boot_time_gives() {
        let families = ProcessCollector::for_self().collect();
        let family = families.iter().find(|family| family.name() == "process_start_time_seconds").unwrap();
        let expected = family.get_metric()[0].get_gauge().get_value();
        assert!(
            (process_start_unix_seconds().unwrap() - expected).abs() <= 1.0,
            "{:?}, not {expected}",
            process_start_unix_seconds()
        );
    }
}
