//! A table `[[listener]]`: a listener for clients beside those of the settings `mqtt`, `mqtts`, `ws` and `wss`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::net::SocketAddr;

use parking_lot::Mutex;
use rumormq_access::mountpoint::Mountpoint;
use strum::{IntoStaticStr, VariantArray};
use toml::Spanned;
use toml::de::DeValue;

use super::element::{ConfigTableError, text_of};
use super::value::TextSettingValue;
use super::{Authenticator, Config, SETTINGS, Setting};

/// A listener for clients. For them it may have some of the node's settings with other values.
#[derive(Clone, Debug)]
pub struct ListenerConfig {
    /// The name: 1 to 64 letters, digits, `-`, `_` and `.`. Clients are listed with the name of their listener.
    pub name: &'static str,
    /// The protocol of the clients.
    pub protocol: ListenerProtocol,
    /// The address to listen on. Port 0 is any free one.
    pub address: SocketAddr,
    /// The beginning of all topics of the clients, which they do not see. `None`: they see whole topics.
    pub mountpoint: Option<Mountpoint>,
    /// Whether clients with different mountpoints may have the same client identifier, each with its own session.
    pub separate_client_ids: bool,
    /// The settings that the listener has in place of the node's, with their texts.
    own: BTreeMap<&'static str, String>,
    /// Their values. The other settings have their defaults, which are not used.
    values: Box<Config>,
}

/// The protocol that carries MQTT on a listener.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum ListenerProtocol {
    /// TCP.
    Mqtt,
    /// TLS.
    Mqtts,
    /// WebSocket.
    Ws,
    /// WebSocket over TLS.
    Wss,
}

/// The keys of a table. Those after [`LISTENER_ONLY_KEY_COUNT`] are settings of the node.
pub(super) const LISTENER_TABLE_KEYS: &[&str] = &[
    "name",
    "protocol",
    "address",
    "mountpoint",
    "separate_client_ids",
    "tls_certificate_file",
    "tls_key_file",
    "tls_chain_file",
    "tls_min_version",
    "tls_client_ca_file",
    "tls_client_certificates",
    "tls_client_crl_required",
    "authenticators",
    "allow_anonymous",
    "acl_file",
    "max_connections",
    "max_packet_size",
    "max_qos",
    "assign_client_ids",
    "overlapping_subscriptions",
];
/// Number of keys that only a listener has.
const LISTENER_ONLY_KEY_COUNT: usize = 5;

impl ListenerConfig {
    /// Creates a listener with the settings of its node.
    pub fn new(name: &str, protocol: ListenerProtocol, address: SocketAddr) -> ListenerConfig {
        let (own, values) = (BTreeMap::new(), Box::default());
        ListenerConfig {
            name: intern_listener_name(name),
            protocol,
            address,
            mountpoint: None,
            separate_client_ids: false,
            own,
            values,
        }
    }

    /// Gives the listener its own value of a setting: one of `tls_certificate_file`, `tls_key_file`, `tls_chain_file`,
    /// `tls_min_version`, `tls_client_ca_file`, `tls_client_certificates`, `tls_client_crl_required`,
    /// `authenticators`, `allow_anonymous`, `acl_file`, `overlapping_subscriptions`,
    /// `max_connections`, `max_packet_size`, `max_qos` and `assign_client_ids`. The text is the one that the flag would have.
    ///
    /// # Errors
    /// Returns what is wrong with the text, or that a listener cannot have this setting.
    pub fn set(&mut self, name: &str, text: &str) -> Result<(), String> {
        let setting = SETTINGS
            .iter()
            .find(|it| it.name == name && LISTENER_TABLE_KEYS[LISTENER_ONLY_KEY_COUNT..].contains(&name));
        let setting = setting.ok_or_else(|| format!("a listener has no {name} of its own"))?;
        setting.set(&mut self.values, text)?;
        self.own.insert(setting.name, text.to_owned());
        Ok(())
    }

    /// Reads a table. Its keys are known to be in [`LISTENER_TABLE_KEYS`].
    pub(super) fn read(table: &Spanned<DeValue<'_>>) -> Result<ListenerConfig, ConfigTableError> {
        let mut texts = BTreeMap::new();
        for (key, value) in table.get_ref().as_table().into_iter().flatten() {
            let (key, at) = (key.get_ref().as_ref(), value.span());
            let text = text_of(value)
                .ok_or_else(|| ConfigTableError::at(at.clone(), format!("{key}: a string is expected")))?;
            // An empty text is as if the key were not there, but an empty list is a value.
            if !text.is_empty() || value.get_ref().is_array() {
                texts.insert(key, (text, at));
            }
        }
        let take = |key: &str, example: &str| {
            let missing =
                || ConfigTableError::from(format!("{key} is missing, such as {key} = \"{example}\""));
            texts.get(key).ok_or_else(missing)
        };
        let (name, at) = take("name", "sensors")?;
        let fits = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
        if name.len() > 64 || !name.bytes().all(fits) {
            return Err(ConfigTableError::at(
                at.clone(),
                format!("name {name:?} is not 1 to 64 letters, digits, -, _ and ."),
            ));
        }
        let (protocol, at) = take("protocol", "mqtts")?;
        let known = ListenerProtocol::ALL.into_iter().find(|it| it.name() == protocol);
        let unknown = || {
            ConfigTableError::at(
                at.clone(),
                format!("protocol {protocol:?} is not one of mqtt, mqtts, ws, wss"),
            )
        };
        let protocol = known.ok_or_else(unknown)?;
        let (text, at) = take("address", "0.0.0.0:8883")?;
        let mut address = SocketAddr::from(([0, 0, 0, 0], 0));
        address
            .read(text)
            .map_err(|reason| ConfigTableError::at(at.clone(), format!("address: {reason}")))?;
        let mut listener = ListenerConfig::new(name, protocol, address);
        if let Some((text, at)) = texts.get("mountpoint") {
            let mountpoint =
                text.parse().map_err(|why| ConfigTableError::at(at.clone(), format!("mountpoint: {why}")))?;
            listener.mountpoint = Some(mountpoint);
        }
        if let Some((text, at)) = texts.get("separate_client_ids") {
            let read = listener.separate_client_ids.read(text);
            read.map_err(|why| ConfigTableError::at(at.clone(), format!("separate_client_ids: {why}")))?;
        }
        for (key, (text, at)) in
            texts.iter().filter(|(key, _)| LISTENER_TABLE_KEYS[LISTENER_ONLY_KEY_COUNT..].contains(*key))
        {
            listener
                .set(key, text)
                .map_err(|reason| ConfigTableError::at(at.clone(), format!("{key}: {reason}")))?;
        }
        Ok(listener)
    }

    /// Returns whether the listener has its own value of this setting.
    pub(super) fn overrides_setting(&self, setting: &str) -> bool {
        self.own.contains_key(setting)
    }

    /// Returns the text of a setting that the listener has in place of the node's.
    #[doc(hidden)]
    pub fn override_text(&self, setting: &str) -> Option<&str> {
        self.own.get(setting).map(String::as_str)
    }

    /// Returns whether this is the same socket. Only a restart changes sockets.
    pub(super) fn is_same_socket(&self, other: &ListenerConfig) -> bool {
        (self.name, self.protocol, self.address) == (other.name, other.protocol, other.address)
    }

    /// Returns the settings that the two listeners do not have in common.
    pub(super) fn differing(&self, other: &ListenerConfig) -> Vec<&'static Setting> {
        let differs = |setting: &&Setting| {
            self.overrides_setting(setting.name) != other.overrides_setting(setting.name)
                || self.overrides_setting(setting.name) && !setting.is_same(&self.values, &other.values)
        };
        SETTINGS.iter().filter(differs).collect()
    }

    /// Returns the node's configuration with the values of this listener.
    pub(super) fn within(&self, node: &Config) -> Config {
        let mut config = node.clone();
        for setting in SETTINGS.iter().filter(|setting| self.overrides_setting(setting.name)) {
            setting.copy(&self.values, &mut config);
        }
        if self.overrides_setting("authenticators") {
            // Authenticators that are left out do not exist for the clients of this listener.
            let asks = |one: Authenticator| config.authenticators.contains(&one);
            let asks_for_passwords = asks(Authenticator::Password) || asks(Authenticator::Scram);
            let (asks_for_tokens, asks_a_service) = (asks(Authenticator::Jwt), asks(Authenticator::Http));
            config.certificate_as_username &= asks(Authenticator::Certificate);
            config.password_file.take_if(|_| !asks_for_passwords);
            config.jwt_key_file.take_if(|_| !asks_for_tokens);
            config.jwt_key_url.take_if(|_| !asks_for_tokens);
            config.auth_url.take_if(|_| !asks_a_service);
        }
        config
    }
}

/// Returns the name with the lifetime that the names of settings have, because both name listeners. Equal names share
/// their memory, so reading a configuration again needs no more.
fn intern_listener_name(name: &str) -> &'static str {
    static NAMES: Mutex<BTreeSet<&'static str>> = Mutex::new(BTreeSet::new());
    let mut names = NAMES.lock();
    let known = names.get(name).copied();
    known.unwrap_or_else(|| {
        let name = Box::leak(name.into());
        names.insert(name);
        name
    })
}

impl ListenerProtocol {
    /// All protocols.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the name, which is also that of the setting for such a listener.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns whether clients use TLS.
    pub fn has_tls(self) -> bool {
        matches!(self, ListenerProtocol::Mqtts | ListenerProtocol::Wss)
    }
}

impl fmt::Display for ListenerProtocol {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
