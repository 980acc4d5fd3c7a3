//! The configuration of a bridge.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use rumormq_access::lane::check_urgent_filters;
use rumormq_machine::pki::ServerCheck;
use rumormq_mqtt::codec::packet::{ProtocolVersion, QoS};
use rumormq_mqtt::topic::{Topic, TopicFilter, discouraged_character};
use serde::Deserialize;

use super::topics::TopicMapping;
use crate::broker::bridge_state_name;

/// The configuration of one bridge to another broker.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "RawBridgeConfig")]
pub struct BridgeConfig {
    /// The name, unique on the node. It is a part of client identifiers and the label of the bridge's metrics.
    pub name: String,
    /// The address of the other broker, `HOST:PORT`.
    pub address: String,
    /// The protocol version for the other broker.
    pub version: ProtocolVersion,
    /// The client identifier at the other broker. `None` for one made of the names of the node and the bridge. The
    /// session there keeps the messages for this side, so the identifier must not change.
    pub client_id: Option<String>,
    /// The user name at the other broker.
    pub username: Option<String>,
    /// A file with the password for the other broker in its first line.
    pub password_file: Option<PathBuf>,
    /// TLS, if the other broker uses it.
    pub tls: Option<BridgeTls>,
    /// The Keep Alive. The bridge reconnects if the other broker is silent for one and a half times this long.
    pub keep_alive: Duration,
    /// The topics that cross the bridge.
    pub topics: Vec<BridgeTopic>,
}

/// The settings of a bridge beyond its [`BridgeConfig`]. Start from the default, and change what you need.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct BridgeOptions {
    /// The topics whose messages overtake the backlog, by their names on this node.
    pub urgent: Vec<TopicFilter>,
    /// Single topics that have another name on the other side.
    pub renamed: Vec<RenamedTopic>,
    /// Whether the other broker ends the bridge's session with its connection, and so keeps no messages for it.
    pub clean_session: bool,
    /// Whether this node keeps no messages for the other broker while the bridge is down.
    pub local_clean_session: bool,
    /// Whether messages lose their retain flag on the way out, for a broker that refuses it.
    pub without_retain: bool,
    /// A topic on this side, whose retained message is `1` while the bridge is connected, and `0` otherwise.
    pub local_state_topic: Option<String>,
    /// Like `local_state_topic`, on the other broker.
    pub remote_state_topic: Option<String>,
    /// The way in which the other broker's certificate is checked against [`BridgeTls::ca_file`].
    pub tls_check: ServerCheck,
    /// The application protocol that the TLS handshake names (ALPN).
    pub tls_alpn: Option<String>,
}

/// The options of each bridge, by the bridge's name.
pub type OptionsByBridge = BTreeMap<String, BridgeOptions>;

/// A topic that is shared with the other broker under another name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RenamedTopic {
    /// The name on this side.
    pub local: String,
    /// The name on the other side.
    pub remote: String,
    /// Whether messages of this side go to the other.
    pub out: bool,
    /// Whether messages of the other side come to this one.
    pub into: bool,
    /// Highest QoS.
    pub qos: QoS,
}

/// A `[[bridge]]` table of the configuration file. The options are separate because embedding programs construct
/// [`BridgeConfig`] with all its fields, so a new field there would break them.
#[derive(Deserialize)]
#[serde(try_from = "RawBridgeConfig")]
pub struct BridgeConfigEntry {
    pub config: BridgeConfig,
    pub options: BridgeOptions,
}

/// The certificates for TLS.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BridgeTls {
    /// The authorities that verify the other broker's certificate; PEM.
    pub ca_file: PathBuf,
    /// The certificate of this side and its key; PEM.
    pub identity: Option<(PathBuf, PathBuf)>,
}

/// Topics that are shared with the other broker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BridgeTopic {
    /// The topics, without the prefixes.
    pub filter: TopicFilter,
    /// Whether messages of this side go to the other.
    pub out: bool,
    /// Whether messages of the other side come to this one.
    pub into: bool,
    /// Highest QoS.
    pub qos: QoS,
    /// The prefix of the topics on this side.
    pub local_prefix: String,
    /// The prefix of the topics on the other side.
    pub remote_prefix: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawBridgeConfig {
    name: String,
    address: String,
    #[serde(default = "default_mqtt_version")]
    version: u8,
    client_id: Option<String>,
    username: Option<String>,
    password_file: Option<PathBuf>,
    tls_ca_file: Option<PathBuf>,
    tls_certificate_file: Option<PathBuf>,
    tls_key_file: Option<PathBuf>,
    tls_pinned_file: Option<PathBuf>,
    #[serde(default)]
    tls_common_name: bool,
    #[serde(default)]
    tls_insecure: bool,
    tls_alpn: Option<String>,
    #[serde(default)]
    clean_session: bool,
    #[serde(default)]
    local_clean_session: bool,
    #[serde(default)]
    without_retain: bool,
    local_state_topic: Option<String>,
    remote_state_topic: Option<String>,
    #[serde(default = "default_keep_alive_secs")]
    keep_alive_secs: u16,
    topics: Vec<RawBridgeTopicConfig>,
    #[serde(default)]
    urgent: Vec<TopicFilter>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawBridgeTopicConfig {
    filter: Option<String>,
    direction: Direction,
    #[serde(default = "default_qos")]
    qos: u8,
    #[serde(default)]
    local_prefix: String,
    #[serde(default)]
    remote_prefix: String,
    local_topic: Option<String>,
    remote_topic: Option<String>,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "lowercase")]
enum Direction {
    In,
    Out,
    Both,
}

fn default_mqtt_version() -> u8 {
    5
}

fn default_qos() -> u8 {
    1
}

fn default_keep_alive_secs() -> u16 {
    60
}

impl BridgeOptions {
    /// Checks that a bridge can have these options.
    pub(crate) fn check(&self, bridge: &BridgeConfig) -> Result<(), String> {
        let renamed = self.renamed.iter().flat_map(|topic| [&topic.local, &topic.remote]);
        for name in renamed.chain(&self.local_state_topic).chain(&self.remote_state_topic) {
            if Topic::new(name).is_err()
                || discouraged_character(name).is_some()
                || name.starts_with("$share/")
            {
                return Err(format!("{name:?} is not the name of a topic"));
            }
        }
        if self
            .local_state_topic
            .as_ref()
            .is_some_and(|it| it.starts_with('$') && bridge_state_name(it).is_none())
        {
            return Err(
                "a local_state_topic with $ is of the form $SYS/broker/connection/NAME/state".to_owned()
            );
        }
        if bridge.tls.is_none() && (self.tls_check != ServerCheck::Standard || self.tls_alpn.is_some()) {
            return Err("tls_common_name, tls_insecure and tls_alpn need tls_ca_file".to_owned());
        }
        if self.tls_alpn.as_ref().is_some_and(|name| !(1..=255).contains(&name.len())) {
            return Err("tls_alpn has 1 to 255 bytes".to_owned());
        }
        match (self.urgent.is_empty(), self.local_clean_session) {
            (true, _) => Ok(()),
            (false, true) => Err("urgent cannot be combined with local_clean_session".to_owned()),
            (false, false) => self.check_urgent(&self.mappings(bridge)),
        }
    }

    /// Returns all topic mappings of `bridge`. Renamed topics come first, because the first matching mapping wins.
    pub(super) fn mappings(&self, bridge: &BridgeConfig) -> Vec<TopicMapping> {
        self.renamed
            .iter()
            .map(TopicMapping::from)
            .chain(bridge.topics.iter().map(TopicMapping::from))
            .collect()
    }

    fn check_urgent(&self, topics: &[TopicMapping]) -> Result<(), String> {
        let (urgent, parse) =
            (&self.urgent, |text: &str| TopicFilter::parse(text).map_err(|error| error.to_string()));
        let sides = topics.iter().map(|it| Ok((parse(&it.local.filter)?, parse(&it.remote.filter)?)));
        let (local, remote): (Vec<_>, Vec<_>) = sides.collect::<Result<_, String>>()?;
        check_urgent_filters(urgent, &local)?;
        // Urgent topics have their own connection. A subscription cannot exclude topics, so if only a part of an
        // incoming filter were urgent, the other broker would send that part on both connections.
        for (_, incoming) in topics.iter().zip(&remote).filter(|(topic, _)| topic.into) {
            let related = || local.iter().zip(&remote).filter(|it| it.1.overlaps(incoming)).map(|it| it.0);
            if related().any(|filter| urgent.iter().any(|it| it.overlaps(filter)))
                && !related().all(|filter| urgent.iter().any(|it| it.covers(filter)))
            {
                return Err(format!(
                    "{incoming} comes in, so it and the topics that overlap it are urgent as a whole or not at all: give the \
                     urgent topics an entry in topics that overlaps no other"
                ));
            }
        }
        Ok(())
    }
}

impl TryFrom<RawBridgeConfig> for BridgeConfig {
    type Error = String;

    fn try_from(fields: RawBridgeConfig) -> Result<BridgeConfig, String> {
        match BridgeConfigEntry::try_from(fields)? {
            BridgeConfigEntry { config, options } if options == BridgeOptions::default() => Ok(config),
            _ => Err(
                "a BridgeConfig cannot hold all of these keys: put the others into Config::bridge_options"
                    .to_owned(),
            ),
        }
    }
}

impl TryFrom<RawBridgeConfig> for BridgeConfigEntry {
    type Error = String;

    fn try_from(fields: RawBridgeConfig) -> Result<BridgeConfigEntry, String> {
        let name_fits = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
        if fields.name.is_empty() || fields.name.len() > 64 || !fields.name.bytes().all(name_fits) {
            return Err(format!("name {:?} is not 1 to 64 letters, digits, -, _ and .", fields.name));
        }
        let is_address = fields
            .address
            .rsplit_once(':')
            .is_some_and(|(host, port)| !host.is_empty() && port.parse::<u16>().is_ok_and(|port| port != 0));
        if !is_address {
            return Err(format!("address {:?} is not of the form HOST:PORT", fields.address));
        }
        let version = match fields.version {
            4 => ProtocolVersion::V311,
            5 => ProtocolVersion::V500,
            _ => return Err("version is 5, or 4 for MQTT 3.1.1".to_owned()),
        };
        if fields.password_file.is_some() && fields.username.is_none() {
            return Err("password_file needs a username".to_owned());
        }
        let identity = match (fields.tls_certificate_file, fields.tls_key_file) {
            (Some(certificate), Some(key)) => Some((certificate, key)),
            (None, None) => None,
            _ => return Err("tls_certificate_file and tls_key_file go together".to_owned()),
        };
        let tls_check = match (fields.tls_pinned_file.is_some(), fields.tls_insecure, fields.tls_common_name)
        {
            (true, false, false) if fields.tls_ca_file.is_none() => ServerCheck::Pinned,
            (true, ..) => {
                return Err(
                    "tls_pinned_file replaces tls_ca_file, tls_common_name and tls_insecure".to_owned()
                );
            }
            (false, true, _) => ServerCheck::AnyName,
            (false, false, true) => ServerCheck::CommonName,
            (false, false, false) => ServerCheck::Standard,
        };
        let tls = match (fields.tls_ca_file.or(fields.tls_pinned_file), identity) {
            (Some(ca_file), identity) => Some(BridgeTls { ca_file, identity }),
            (None, None) => None,
            (None, Some(_)) => return Err("tls_certificate_file needs tls_ca_file".to_owned()),
        };
        if fields.keep_alive_secs == 0 {
            return Err("keep_alive_secs is at least 1".to_owned());
        }
        if fields.topics.is_empty() {
            return Err("topics is empty: nothing would be bridged".to_owned());
        }
        let (renamed, filtered): (Vec<_>, Vec<_>) =
            fields.topics.into_iter().partition(|it| it.filter.is_none());
        let config = BridgeConfig {
            name: fields.name,
            address: fields.address,
            version,
            client_id: fields.client_id,
            username: fields.username,
            password_file: fields.password_file,
            tls,
            keep_alive: Duration::from_secs(fields.keep_alive_secs.into()),
            topics: filtered.into_iter().map(BridgeTopic::try_from).collect::<Result<_, _>>()?,
        };
        let options = BridgeOptions {
            urgent: fields.urgent,
            renamed: renamed.into_iter().map(RenamedTopic::try_from).collect::<Result<_, _>>()?,
            clean_session: fields.clean_session,
            local_clean_session: fields.local_clean_session,
            without_retain: fields.without_retain,
            local_state_topic: fields.local_state_topic,
            remote_state_topic: fields.remote_state_topic,
            tls_check,
            tls_alpn: fields.tls_alpn,
        };
        options.check(&config)?;
        Ok(BridgeConfigEntry { config, options })
    }
}

const FILTER_OR_TOPIC_PAIR_ERROR: &str =
    "a topic has either a filter, with or without prefixes, or local_topic and remote_topic";

impl TryFrom<RawBridgeTopicConfig> for RenamedTopic {
    type Error = String;

    fn try_from(fields: RawBridgeTopicConfig) -> Result<RenamedTopic, String> {
        let has_no_prefix = fields.local_prefix.is_empty() && fields.remote_prefix.is_empty();
        let (local, remote) = fields
            .local_topic
            .zip(fields.remote_topic)
            .filter(|_| has_no_prefix)
            .ok_or(FILTER_OR_TOPIC_PAIR_ERROR)?;
        Ok(RenamedTopic {
            local,
            remote,
            out: fields.direction != Direction::In,
            into: fields.direction != Direction::Out,
            qos: QoS::from_bits(fields.qos).ok_or("qos is 0, 1 or 2")?,
        })
    }
}

impl TryFrom<RawBridgeTopicConfig> for BridgeTopic {
    type Error = String;

    fn try_from(fields: RawBridgeTopicConfig) -> Result<BridgeTopic, String> {
        let has_no_name = fields.local_topic.is_none() && fields.remote_topic.is_none();
        let text = fields.filter.filter(|_| has_no_name).ok_or(FILTER_OR_TOPIC_PAIR_ERROR)?;
        let filter = TopicFilter::parse(&text).map_err(|error| format!("filter {text:?}: {error}"))?;
        let topic = BridgeTopic {
            filter,
            out: fields.direction != Direction::In,
            into: fields.direction != Direction::Out,
            qos: QoS::from_bits(fields.qos).ok_or("qos is 0, 1 or 2")?,
            local_prefix: fields.local_prefix,
            remote_prefix: fields.remote_prefix,
        };
        for prefix in [&topic.local_prefix, &topic.remote_prefix] {
            if prefix.contains(['+', '#', '\0']) || prefix.starts_with("$share/") {
                return Err(format!("prefix {prefix:?} is not the beginning of a topic name"));
            }
        }
        for text in [topic.local(), topic.remote()] {
            TopicFilter::parse(&text).map_err(|error| format!("filter {text:?}: {error}"))?;
            if let Some(character) = discouraged_character(&text) {
                return Err(format!("filter {text:?}: a topic filter does not contain {character:?}"));
            }
        }
        Ok(topic)
    }
}

impl BridgeTopic {
    /// Returns the filter on this side.
    pub fn local(&self) -> String {
        format!("{}{}", self.local_prefix, self.filter)
    }

    /// Returns the filter on the other side.
    pub fn remote(&self) -> String {
        format!("{}{}", self.remote_prefix, self.filter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<BridgeConfig, String> {
        toml::from_str(text).map_err(|error: toml::de::Error| error.message().to_owned())
    }

    const TOPICS: &str =
        "topics = [{ filter = \"a/#\", direction = \"both\", qos = 1, remote_prefix = \"r/\" }]\n";

    #[test]
    fn only_a_topic_that_goes_out_can_be_urgent_in_part() {
        for (direction, urgent, mistake) in [
            ("out", "a/b", None),
            ("both", "a/#", None),
            ("in", "a/b", Some("as a whole")),
            ("out", "r/a/#", Some("matches none")),
        ] {
            let text = format!(
                "name = 'b'\naddress = 'h:1'\nurgent = ['{urgent}']\n{}",
                TOPICS.replace("both", direction)
            );
            match toml::from_str::<BridgeConfigEntry>(&text) {
                Ok(_) => assert_eq!(mistake, None),
                Err(error) => assert!(mistake.is_some_and(|it| error.message().contains(it)), "{error}"),
            }
        }
    }

    #[test]
    fn missing_settings_have_defaults() {
        let bridge = read(&format!("name = \"b\"\naddress = \"h:1\"\n{TOPICS}")).unwrap();
        assert_eq!((bridge.version, bridge.keep_alive), (ProtocolVersion::V500, Duration::from_secs(60)));
        let topic = &bridge.topics[0];
        assert!(topic.out && topic.into);
        assert_eq!((topic.local(), topic.remote()), ("a/#".to_owned(), "r/a/#".to_owned()));
        let plain =
            read("name = 'b'\naddress = 'h:1'\ntopics = [{filter = 'a', direction = 'out'}]").unwrap();
        assert_eq!(plain.topics[0].qos, QoS::AtLeastOnce);
    }

    #[test]
    fn invalid_settings_are_explained() {
        for (text, why) in [
            ("name = \"b/c\"\naddress = \"h:1\"", "name \"b/c\" is not 1 to 64 letters, digits, -, _ and ."),
            ("name = \"b\"\naddress = \"h\"", "address \"h\" is not of the form HOST:PORT"),
            ("name = \"b\"\naddress = \"h:1\"\nversion = 3", "version is 5, or 4 for MQTT 3.1.1"),
            ("name = \"b\"\naddress = \"h:1\"\npassword_file = \"p\"", "password_file needs a username"),
            (
                "name = \"b\"\naddress = \"h:1\"\ntls_key_file = \"p\"",
                "tls_certificate_file and tls_key_file go together",
            ),
        ] {
            assert_eq!(read(&format!("{text}\n{TOPICS}")).unwrap_err(), why);
        }
        let with = |topic: &str| {
            read(&format!("name = \"b\"\naddress = \"h:1\"\ntopics = [{{ {topic} }}]")).unwrap_err()
        };
        assert_eq!(with("filter = \"a\", direction = \"in\", qos = 3"), "qos is 0, 1 or 2");
        assert!(with("filter = \"a\", direction = \"up\"").starts_with("unknown variant `up`"));
        assert!(
            with("filter = \"a\", direction = \"in\", local_prefix = \"+/\"").starts_with("prefix \"+/\"")
        );
        assert!(
            with("filtre = \"a\", direction = \"in\"")
                .starts_with("unknown field `filtre`, expected one of `filter`")
        );
    }
}
