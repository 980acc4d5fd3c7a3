//! The rights of edges: clusters that a hub does not trust, and that it serves as one persistent session each. This
//! module is pure.

use std::fmt;
use std::time::Duration;

use rumormq_machine::unit::{ByteSize, ConfigDuration};
use rumormq_mqtt::topic::{Topic, TopicFilter, check_name, discouraged_character};
use serde::{Deserialize, Serialize};

use super::lane::{EdgePriorityLane, check_urgent_filters};

/// The beginning of the client identifier and of the user name of an edge. No other client may have such an identifier.
pub const EDGE_CLIENT_ID_PREFIX: &str = "$edge/";
/// The level of a prefix that stands for the name of the edge.
const EDGE_NAME_PLACEHOLDER: &str = "${edge}";
/// The most grants, and the most filters of each.
const GRANTS_MAX: usize = 100;
const FILTERS_PER_GRANT_MAX: usize = 100;
/// The most bytes of a prefix, and of a filter.
const GRANT_TOPIC_BYTES_MAX: usize = 256;
/// The longest time for which a hub waits for an edge.
const EDGE_OFFLINE_SECS_MAX: u64 = 3650 * 24 * 3600;

/// Returns the name of the edge that has this client identifier.
#[inline]
pub fn edge_name(client_id: &str) -> Option<&str> {
    client_id.strip_prefix(EDGE_CLIENT_ID_PREFIX).map(|rest| EdgePriorityLane::of_session(rest).1)
}

/// Returns the client identifier of one of an edge's sessions at its hub.
pub fn edge_session_client_id(name: &str, lane: EdgePriorityLane) -> String {
    lane.session(&format!("{EDGE_CLIENT_ID_PREFIX}{name}"))
}

/// A table `[[grant]]`: the topics and the limits of some edges. A program makes one by deserializing such a table.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "GrantFields")]
pub struct GrantConfig {
    /// The name by which an edge gets this grant.
    pub name: String,
    /// The topics of its edges. Their prefix has [`EDGE_NAME_PLACEHOLDER`] in place of a name.
    topics: EdgeTopics,
    /// How long the hub keeps messages for an unreachable edge.
    pub max_away: Duration,
    /// The most messages a second from one edge.
    pub max_message_rate: usize,
    /// The most bytes a second from one edge.
    pub max_byte_rate: usize,
    /// The most retained messages of one edge.
    pub max_retained_messages: usize,
    /// The most bytes of the retained messages of one edge.
    pub max_retained_bytes: usize,
    /// The most bytes that wait for one edge.
    pub max_backlog_bytes: usize,
}

/// The topics that one edge shares with its hub. The filters have the names that they have on the edge.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EdgeTopics {
    /// The levels before the topics of `up` and `down` at the hub.
    pub prefix: String,
    /// The topics that go to the hub.
    pub up: Vec<TopicFilter>,
    /// The topics that come from the hub to this edge.
    pub down: Vec<TopicFilter>,
    /// The topics that come from the hub to all edges, without a prefix.
    pub common: Vec<TopicFilter>,
    /// Those of all these topics that overtake the others.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub urgent: Vec<TopicFilter>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct GrantFields {
    name: String,
    prefix: String,
    #[serde(default)]
    up: Vec<TopicFilter>,
    #[serde(default)]
    down: Vec<TopicFilter>,
    #[serde(default)]
    common: Vec<TopicFilter>,
    #[serde(default)]
    urgent: Vec<TopicFilter>,
    max_away: Option<ConfigDuration>,
    max_away_secs: Option<u64>,
    max_message_rate: Option<usize>,
    max_byte_rate: Option<ByteSize>,
    max_retained_messages: Option<usize>,
    max_retained_bytes: Option<ByteSize>,
    max_backlog_bytes: Option<ByteSize>,
}

impl GrantConfig {
    /// Returns the topics of the edge with this name.
    pub fn topics_of(&self, edge: &str) -> EdgeTopics {
        EdgeTopics { prefix: self.topics.prefix.replace(EDGE_NAME_PLACEHOLDER, edge), ..self.topics.clone() }
    }

    /// Checks that no edge of any of these grants can read or write the topics of another edge.
    pub fn check_edge_isolation(grants: &[GrantConfig]) -> Result<(), String> {
        if grants.len() > GRANTS_MAX {
            return Err(format!("there can be {GRANTS_MAX} grants"));
        }
        for (index, grant) in grants.iter().enumerate() {
            let (name, space) = (&grant.name, grant.filter_for_all_edges()?);
            for (other_index, other) in grants.iter().enumerate() {
                if other_index != index && other.name == *name {
                    return Err(format!("two grants are called {name:?}: rename one"));
                }
                if other.topics.prefix != grant.topics.prefix
                    && other.filter_for_all_edges()?.overlaps(&space)
                {
                    return Err(format!(
                        "edges of the grants {name} and {} could have the same topics: give these the same prefix, or prefixes \
                         that differ in a fixed level",
                        other.name
                    ));
                }
                if let Some(common) = other.topics.common.iter().find(|common| common.overlaps(&space)) {
                    return Err(format!(
                        "grant {}: common has {common}, with which an edge would read the topics {space} of other edges",
                        other.name
                    ));
                }
            }
        }
        Ok(())
    }

    /// Returns the filter for all topics of all its edges.
    fn filter_for_all_edges(&self) -> Result<TopicFilter, String> {
        TopicFilter::parse(&format!("{}#", self.topics.prefix.replace(EDGE_NAME_PLACEHOLDER, "+")))
            .map_err(|error| error.to_string())
    }
}

impl TryFrom<GrantFields> for GrantConfig {
    type Error = String;

    fn try_from(fields: GrantFields) -> Result<GrantConfig, String> {
        let GrantFields { name, prefix, up, down, common, urgent, .. } = fields;
        check_name(&name)?;
        let max_away = ConfigDuration::span_or_secs_key("max_away", fields.max_away, fields.max_away_secs)
            .map_err(|reason| format!("grant {name}: {reason}"))?;
        let grant = GrantConfig {
            name,
            topics: EdgeTopics { prefix, up, down, common, urgent },
            max_away: max_away.unwrap_or(Duration::from_secs(90 * 24 * 3600)),
            max_message_rate: fields.max_message_rate.unwrap_or(2000),
            max_byte_rate: fields.max_byte_rate.map_or(4 << 20, |size| size.0),
            max_retained_messages: fields.max_retained_messages.unwrap_or(10_000),
            max_retained_bytes: fields.max_retained_bytes.map_or(16 << 20, |size| size.0),
            max_backlog_bytes: fields.max_backlog_bytes.map_or(1 << 30, |size| size.0),
        };
        let check = || {
            let prefix = &grant.topics.prefix;
            if prefix.matches(EDGE_NAME_PLACEHOLDER).count() != 1
                || !prefix.split('/').any(|level| level == EDGE_NAME_PLACEHOLDER)
            {
                return Err(format!(
                    "prefix needs {EDGE_NAME_PLACEHOLDER} as one of its levels, as in \"shops/{EDGE_NAME_PLACEHOLDER}/\""
                ));
            }
            if !(1..=EDGE_OFFLINE_SECS_MAX).contains(&grant.max_away.as_secs())
                || grant.max_backlog_bytes == 0
            {
                return Err(format!(
                    "max_away is from 1s to {}d, and max_backlog_bytes at least 1",
                    EDGE_OFFLINE_SECS_MAX / (24 * 3600)
                ));
            }
            grant.topics_of("x").check()
        };
        check().map_err(|reason| format!("grant {}: {reason}", grant.name))?;
        Ok(grant)
    }
}

impl EdgeTopics {
    /// Checks the prefix and the filters. An edge does so, too, with what its token and its hub say.
    pub fn check(&self) -> Result<(), String> {
        let is_plain = |text: &str| !text.starts_with('$') && discouraged_character(text).is_none();
        let prefix = &self.prefix;
        let is_topic = Topic::new(prefix).is_ok()
            && prefix.len() <= GRANT_TOPIC_BYTES_MAX + 64
            && !prefix.contains("${");
        if !is_topic || !is_plain(prefix) || !prefix.ends_with('/') {
            return Err("prefix is a short topic that ends with /, and does not begin with $".to_owned());
        }
        let lists = [("up", &self.up), ("down", &self.down), ("common", &self.common)];
        let all: Vec<_> =
            lists.iter().flat_map(|(list, filters)| filters.iter().map(move |it| (*list, it))).collect();
        if !(1..=FILTERS_PER_GRANT_MAX).contains(&all.len()) {
            return Err(format!("up, down and common together have 1 to {FILTERS_PER_GRANT_MAX} filters"));
        }
        for (list, filter) in all.iter().copied().chain(self.urgent.iter().map(|it| ("urgent", it))) {
            if !is_plain(filter.as_str())
                || filter.as_str().len() > GRANT_TOPIC_BYTES_MAX
                || filter.as_str().contains("${")
            {
                return Err(format!(
                    "{list} has {:?}: write a plain filter of up to {GRANT_TOPIC_BYTES_MAX} bytes",
                    filter.as_str()
                ));
            }
        }
        for (list, filter) in &all {
            if let Some((other_list, other)) = all.iter().find(|it| it.0 != *list && it.1.overlaps(filter)) {
                return Err(format!(
                    "{filter} of {list} and {other} of {other_list} have topics in common, and a topic has one direction"
                ));
            }
        }
        check_urgent_filters(
            &self.urgent,
            &all.into_iter().map(|(_, filter)| filter.clone()).collect::<Vec<_>>(),
        )
    }

    /// Returns the filters at the hub of the urgent topics that go to the edge.
    pub fn urgent_filters_to_edge(&self) -> Vec<String> {
        let parts = self.filters_to_edge().flat_map(|(prefix, filter)| {
            self.urgent
                .iter()
                .filter_map(move |urgent| Some(format!("{prefix}{}", filter.intersection(urgent)?)))
        });
        parts.collect()
    }

    /// Returns a checksum of [`EdgeTopics::urgent_filters_to_edge`]. It is the same in all releases.
    pub fn urgent_checksum(&self) -> String {
        format!("{:08x}", crc32fast::hash(self.urgent_filters_to_edge().join("\n").as_bytes()))
    }

    /// Returns whether the edge may read all topics of this filter of the hub.
    pub fn edge_may_read_filter(&self, other: &TopicFilter) -> bool {
        self.filters_to_edge().any(|(prefix, filter)| {
            TopicFilter::parse(&format!("{prefix}{filter}")).is_ok_and(|it| it.covers(other))
        })
    }

    /// Returns the filters of the way to the hub, each with its prefix there.
    pub fn filters_to_hub(&self) -> impl Iterator<Item = (&str, &TopicFilter)> {
        self.up.iter().map(|filter| (&*self.prefix, filter))
    }

    /// Returns the filters of the way to the edge, each with its prefix at the hub.
    pub fn filters_to_edge(&self) -> impl Iterator<Item = (&str, &TopicFilter)> {
        let common = self.common.iter().map(|filter| ("", filter));
        self.down.iter().map(|filter| (&*self.prefix, filter)).chain(common)
    }

    /// Returns whether the edge may publish to this topic of the hub.
    pub fn edge_may_publish(&self, topic: Topic<'_>) -> bool {
        self.filters_to_hub().any(|way| name_on_edge(way, topic).is_some())
    }

    /// Returns whether the edge may read this topic of the hub.
    pub fn edge_may_read(&self, topic: Topic<'_>) -> bool {
        self.filters_to_edge().any(|way| name_on_edge(way, topic).is_some())
    }

    /// Returns whether the edge may ask for an answer at this topic of the hub. No other edge reads it.
    pub fn allows_response_topic(&self, topic: Topic<'_>) -> bool {
        self.down.iter().any(|filter| name_on_edge((&self.prefix, filter), topic).is_some())
    }
}

/// Nodes compare a checksum of this text, also with earlier releases. So it has `urgent` only if that is used.
impl fmt::Debug for EdgeTopics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let EdgeTopics { prefix, up, down, common, urgent } = self;
        let mut text = f.debug_struct("EdgeTopics");
        text.field("prefix", prefix).field("up", up).field("down", down).field("common", common);
        if !urgent.is_empty() {
            text.field("urgent", urgent);
        }
        text.finish()
    }
}

/// Returns a topic without the prefix, if the filter matches that.
pub fn name_on_edge<'a>((prefix, filter): (&str, &TopicFilter), topic: Topic<'a>) -> Option<&'a str> {
    let rest = topic.as_str().strip_prefix(prefix)?;
    Topic::new(rest).is_ok_and(|rest| filter.matches(rest)).then_some(rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn grant(name: &str, prefix: &str, keys: &str) -> Result<GrantConfig, String> {
        toml::from_str(&format!("name = '{name}'\nprefix = '{prefix}'\n{keys}")).map_err(|it| it.to_string())
    }

    #[test]
    fn limits_take_units() {
        let with = |keys: &str| grant("g", "s/${edge}/", &format!("up = ['a']\n{keys}"));
        assert_eq!(
            with("max_away = '2h'\nmax_backlog_bytes = '1MiB'\nmax_byte_rate = '2KiB'").unwrap(),
            with("max_away_secs = 7200\nmax_backlog_bytes = 1048576\nmax_byte_rate = 2048").unwrap()
        );
        for (keys, expected) in [
            ("max_away = 7", "a duration, such as"),
            ("max_away = '7d'\nmax_away_secs = 7", "remove one"),
            ("max_retained_bytes = '1M'", "a size, such as"),
            ("max_retained_bytes = -1", "a size, such as"),
        ] {
            assert!(with(keys).unwrap_err().contains(expected), "{keys}");
        }
    }

    #[test]
    fn a_grant_with_which_edges_could_meet_is_refused() {
        for (prefix, keys, expected) in [
            ("shops/", "up = ['a']", "needs ${edge}"),
            ("shop${edge}/", "up = ['a']", "needs ${edge}"),
            ("shops/${edge}", "up = ['a']", "ends with /"),
            ("+/${edge}/", "up = ['a']", "ends with /"),
            ("$SYS/${edge}/", "up = ['a']", "ends with /"),
            ("s/${edge}/", "", "1 to 100 filters"),
            ("s/${edge}/", "common = ['$SYS/#']", "plain filter"),
            ("s/${edge}/", "up = ['a/#']\ndown = ['+/b']", "one direction"),
            ("s/${edge}/", "up = ['a']\nmax_away_secs = 0", "from 1"),
            ("s/${edge}/", "up = ['a']\nurgent = ['b']", "matches none"),
        ] {
            let error = grant("g", prefix, keys).unwrap_err();
            assert!(error.contains(expected), "{prefix} {keys}: {error}");
        }
        let shop = grant("shop", "shops/${edge}/", "up = ['#']").unwrap();
        for (prefix, keys, is_allowed) in [
            ("shops/${edge}/", "down = ['a']", true),
            ("ships/${edge}/", "common = ['prices/#']", true),
            ("${edge}/", "up = ['a']", false),
            ("shops/north/${edge}/", "up = ['a']", false),
            ("ships/${edge}/", "common = ['+/+/sales']", false),
        ] {
            let both = [shop.clone(), grant("other", prefix, keys).unwrap()];
            assert_eq!(GrantConfig::check_edge_isolation(&both).is_ok(), is_allowed, "{prefix} {keys}");
        }
    }
}
