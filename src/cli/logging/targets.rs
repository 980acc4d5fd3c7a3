//! Translates a log filter to the targets of `tracing`, which begin with the name of a crate.

use rumormq::config::LogFilter;
use tracing::level_filters::LevelFilter;
use tracing_subscriber::filter::Targets;

/// The names that filters use for modules with another path, each with its target.
const TARGETS: &[(&str, &str)] = &[
    ("rumormq::access", "rumormq_access"),
    ("rumormq::backlog", "rumormq_storage::backlog"),
    ("rumormq::cluster", "rumormq::cluster::custody"),
    ("rumormq::cluster", "rumormq::cluster::delivery"),
    ("rumormq::cluster", "rumormq::cluster::driver"),
    ("rumormq::cluster", "rumormq_network"),
    ("rumormq::cluster::network", "rumormq_network"),
    ("rumormq::http_client", "rumormq_machine::http_client"),
    ("rumormq::machine", "rumormq_machine"),
    ("rumormq::pki", "rumormq_machine::pki"),
    ("rumormq::store", "rumormq_storage::store"),
];

/// Returns the targets of a filter. Libraries only log warnings and errors, unless the filter names them.
pub(super) fn targets(filter: &LogFilter) -> Targets {
    let named = || filter.modules.iter().map(|(module, level)| (module.as_str(), *level));
    let mut all =
        Targets::new().with_target("rumormq", filter.level).with_default(filter.level.min(LevelFilter::WARN));
    for (name, target) in TARGETS {
        let within =
            named().filter(|(module, _)| name.starts_with(module)).max_by_key(|(module, _)| module.len());
        let below = named()
            .filter_map(|(module, level)| Some((format!("{target}{}", module.strip_prefix(name)?), level)));
        all = all.with_targets(within.map(|(_, level)| (*target, level))).with_targets(below);
    }
    all.with_targets(named())
}

#[cfg(test)]
mod tests {
    use tracing::Level;

    use super::*;

    #[test]
    fn a_filter_reaches_the_modules_of_other_crates() {
        let logs =
            |filter: &str, target| targets(&filter.parse().unwrap()).would_enable(target, &Level::DEBUG);
        let engine = "rumormq_storage::store::engine";
        for filter in [
            "debug",
            "rumormq=debug",
            "rumormq::store=debug",
            "rumormq::store::engine=debug",
            "rumormq_storage::store=debug",
        ] {
            assert!(logs(filter, engine), "{filter}");
        }
        for filter in
            ["info", "rumormq::backlog=debug", "rumormq::store::log=debug", "debug,rumormq::store=info"]
        {
            assert!(!logs(filter, engine), "{filter}");
        }
        assert!(logs("rumormq_storage=debug", engine));
        assert!(!logs("debug", "hyper"));
        assert!(logs("rumormq::cluster=debug", "rumormq_network::paths"));
        assert!(logs("rumormq::cluster::handover=debug", "rumormq::cluster::custody::handover"));
        assert!(!logs("rumormq::cluster::handover=debug", "rumormq_network::paths"));
    }
}
