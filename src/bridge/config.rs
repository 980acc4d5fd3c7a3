//! The configuration of a bridge.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use serde::Deserialize;

use crate::access::lane::check_urgent;
use crate::codec::packet::{ProtocolVersion, QoS};
use crate::topic::{TopicFilter, discouraged_character};

/// A bridge.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "Fields")]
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
    /// Time between signs of life. After one and a half times this without any, the connection is opened anew.
    pub keep_alive: Duration,
    /// The shared topics.
    pub topics: Vec<BridgeTopic>,
}

/// The urgent filters of bridges, by the names of these.
pub type UrgentFilters = BTreeMap<String, Vec<TopicFilter>>;

/// A table `[[bridge]]`. Programs write a [`BridgeConfig`] with all its fields, so that type cannot get another.
#[derive(Deserialize)]
#[serde(try_from = "Fields")]
pub(crate) struct BridgeTable {
    pub config: BridgeConfig,
    pub urgent: Vec<TopicFilter>,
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
struct Fields {
    name: String,
    address: String,
    #[serde(default = "newest")]
    version: u8,
    client_id: Option<String>,
    username: Option<String>,
    password_file: Option<PathBuf>,
    tls_ca_file: Option<PathBuf>,
    tls_certificate_file: Option<PathBuf>,
    tls_key_file: Option<PathBuf>,
    #[serde(default = "minute")]
    keep_alive_secs: u16,
    topics: Vec<TopicFields>,
    #[serde(default)]
    urgent: Vec<TopicFilter>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TopicFields {
    filter: String,
    direction: Direction,
    #[serde(default)]
    qos: u8,
    #[serde(default)]
    local_prefix: String,
    #[serde(default)]
    remote_prefix: String,
}

#[derive(Deserialize, PartialEq)]
#[serde(rename_all = "lowercase")]
enum Direction {
    In,
    Out,
    Both,
}

fn newest() -> u8 {
    5
}

fn minute() -> u16 {
    60
}

impl BridgeConfig {
    /// Checks that the bridge can have these urgent filters.
    pub(crate) fn check_urgent(&self, urgent: &[TopicFilter]) -> Result<(), String> {
        let parse = |text: String| TopicFilter::parse(&text).map_err(|error| error.to_string());
        let sides = self.topics.iter().map(|it| Ok((parse(it.local())?, parse(it.remote())?)));
        let (local, remote): (Vec<_>, Vec<_>) = sides.collect::<Result<_, String>>()?;
        check_urgent(urgent, &local)?;
        // The other broker cannot leave topics out of a subscription, so it would send them on both connections.
        for (_, incoming) in self.topics.iter().zip(&remote).filter(|(topic, _)| topic.into) {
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

impl TryFrom<Fields> for BridgeTable {
    type Error = String;

    fn try_from(mut fields: Fields) -> Result<BridgeTable, String> {
        let (urgent, config) = (std::mem::take(&mut fields.urgent), BridgeConfig::try_from(fields)?);
        if !urgent.is_empty() {
            config.check_urgent(&urgent)?;
        }
        Ok(BridgeTable { config, urgent })
    }
}

impl TryFrom<Fields> for BridgeConfig {
    type Error = String;

    fn try_from(fields: Fields) -> Result<BridgeConfig, String> {
        if !fields.urgent.is_empty() {
            return Err(
                "a BridgeConfig has no urgent: put these filters into Config::bridge_urgent".to_owned()
            );
        }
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
        let tls = match (fields.tls_ca_file, identity) {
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
        Ok(BridgeConfig {
            name: fields.name,
            address: fields.address,
            version,
            client_id: fields.client_id,
            username: fields.username,
            password_file: fields.password_file,
            tls,
            keep_alive: Duration::from_secs(fields.keep_alive_secs.into()),
            topics: fields.topics.into_iter().map(BridgeTopic::try_from).collect::<Result<_, _>>()?,
        })
    }
}

impl TryFrom<TopicFields> for BridgeTopic {
    type Error = String;

    fn try_from(fields: TopicFields) -> Result<BridgeTopic, String> {
        let filter = TopicFilter::parse(&fields.filter)
            .map_err(|error| format!("filter {:?}: {error}", fields.filter))?;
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
            match toml::from_str::<BridgeTable>(&text) {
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
