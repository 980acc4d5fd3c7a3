//! Checks the settings `urgent` and `latest_only`.

use rumormq_mqtt::topic::TopicFilter;

use crate::config::{Config, ConfigError, Origin};

/// The most filters of either setting. Each publish is matched against all of them.
const TOPIC_CLASS_FILTERS_MAX: usize = 100;

impl Config {
    fn topic_classes(&self) -> [(&'static str, &[TopicFilter]); 2] {
        [("urgent", &self.urgent), ("latest_only", &self.latest_only)]
    }

    pub(super) fn mistakes_in_topic_classes(&self) -> impl Iterator<Item = ConfigError> {
        self.topic_classes().into_iter().filter_map(|(name, filters)| {
            let reason = match filters.iter().find(|it| it.as_str().starts_with('$')) {
                Some(filter) => {
                    format!("{name} has {filter}, but applies to no topic that begins with $: leave it out")
                }
                None if filters.len() > TOPIC_CLASS_FILTERS_MAX => {
                    format!("{name} has more than {TOPIC_CLASS_FILTERS_MAX} filters: use wildcards")
                }
                None => return None,
            };
            Some(ConfigError::Value { origin: Origin::Field(name), reason })
        })
    }

    /// Returns a sentence for each setting that breaks the one sequence in which a Sparkplug node numbers all its messages.
    pub(crate) fn topic_class_warnings(&self) -> Vec<String> {
        let filter = |text: &str| TopicFilter::parse(text).expect("a filter");
        let numbered = ["NBIRTH", "NDATA", "NDEATH"].map(|kind| format!("spBv1.0/+/{kind}/+"));
        let of_devices = ["DBIRTH", "DDATA", "DDEATH"].map(|kind| format!("spBv1.0/+/{kind}/+/+"));
        let all = Vec::from_iter(numbered.iter().chain(&of_devices).map(|it| filter(it)));
        // Returns whether the filters have all topics of the nodes to which one of them applies.
        let is_whole = |filters: &[TopicFilter], part: TopicFilter| {
            let levels = Vec::from_iter(part.as_str().split('/'));
            all.iter().all(|kind| {
                let mut of_node = Vec::from_iter(kind.as_str().split('/'));
                (of_node[1], of_node[3]) = (levels[1], levels[3]);
                filters.iter().any(|it| it.covers(&filter(&of_node.join("/"))))
            })
        };
        let splits = |it: &&TopicFilter| {
            all.iter().filter_map(|kind| kind.intersection(it)).any(|part| !is_whole(&self.urgent, part))
        };
        let urgent = self.urgent.iter().find(splits).map(|it| {
            format!(
                "urgent has {it}, which splits the topics of a Sparkplug node: its host sees them out of order, and asks for a rebirth. \
                 Name all of them, as with spBv1.0/GROUP/+/NODE/#, or none"
            )
        });
        let latest_only = self.latest_only.iter().find(|it| all.iter().any(|kind| kind.overlaps(it))).map(|it| {
            format!(
                "latest_only has {it}, which matches topics of Sparkplug nodes: their data reports only changes, so a host that misses \
                 a message asks for a rebirth. Leave spBv1.0/# out"
            )
        });
        urgent.into_iter().chain(latest_only).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with(urgent: &[&str], latest_only: &[&str]) -> Config {
        let parse = |all: &[&str]| Vec::from_iter(all.iter().map(|it| TopicFilter::parse(it).unwrap()));
        Config { urgent: parse(urgent), latest_only: parse(latest_only), ..Config::default() }
    }

    #[test]
    fn a_list_that_splits_a_sparkplug_node_gets_a_warning() {
        for (urgent, latest_only, warnings) in [
            (&["alarm/#", "spBv1.0/+/NCMD/#"][..], &["car/+/position"][..], 0),
            (&["spBv1.0/plant/+/press/#"], &[], 0),
            (&["#"], &[], 0),
            (&["spBv1.0/+/NDEATH/#"], &[], 1),
            (&["spBv1.0/plant/+/press"], &["spBv1.0/+/DDATA/#"], 2),
        ] {
            assert_eq!(with(urgent, latest_only).topic_class_warnings().len(), warnings, "{urgent:?}");
        }
    }

    #[test]
    fn system_topics_and_long_lists_are_refused() {
        assert_eq!(with(&["$SYS/#"], &["a"; 101]).mistakes_in_topic_classes().count(), 2);
        assert_eq!(with(&["a"; 100], &["#"]).mistakes_in_topic_classes().count(), 0);
    }
}
