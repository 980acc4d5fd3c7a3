//! Settings that are lists of tables, such as `[[rewrite]]`. They exist only in the file, because no flag could hold
//! them.

use serde::Deserialize;
use serde::de::{DeserializeOwned, Deserializer, Visitor};
use toml::Spanned;
use toml::de::{DeValue, ValueDeserializer};

use super::element::ConfigTableError;
use super::{Config, ListenerConfig, listener};

/// An array of tables in the file, and the field it fills.
pub(super) struct TableArraySpec {
    /// Its name, which the file has in double brackets.
    pub(super) name: &'static str,
    /// Returns the keys that a table may have.
    pub(super) keys: fn() -> &'static [&'static str],
    /// Returns a text of the field's content. It differs if the content differs.
    pub(super) show: fn(&Config) -> String,
    /// Adds the content of a table.
    pub(super) read: fn(&mut Config, Spanned<DeValue<'_>>) -> Result<(), ConfigTableError>,
    /// A table as an example for the default file; empty if `docs` has one.
    pub(super) example: &'static [&'static str],
}

/// All lists.
pub(super) const TABLE_ARRAY_SPECS: &[TableArraySpec] = &[
    TableArraySpec {
        name: "listener",
        keys: || listener::LISTENER_TABLE_KEYS,
        // The other settings can change without a restart: see `Config::changes`.
        show: |config| {
            let sockets =
                config.listener.iter().map(|it| format!("{} {} {}", it.name, it.protocol, it.address));
            sockets.collect::<Vec<_>>().join("\n")
        },
        read: |config, table| {
            config.listener.push(ListenerConfig::read(&table)?);
            Ok(())
        },
        example: &[
            "[[listener]]",
            "name = \"sensors\"",
            "protocol = \"mqtts\"                        # or mqtt, ws, wss",
            "address = \"0.0.0.0:8884\"",
            "mountpoint = \"sensors/\"                   # in front of all topics of its clients, which do not see it",
            "separate_client_ids = true                # clients with other mountpoints may have the same identifiers",
            "# All below are settings of the node if they are not here.",
            "tls_client_ca_file = \"/etc/rumormq/sensors.pem\"",
            "acl_file = \"/etc/rumormq/sensors.acl\"",
            "max_connections = 10000",
        ],
    },
    TableArraySpec {
        name: "rewrite",
        keys: keys_of::<crate::broker::RewriteRule>,
        show: |config| format!("{:?}", config.extras.rewrite),
        read: |config, table| push(&mut config.extras.rewrite, table),
        example: &[],
    },
    TableArraySpec {
        name: "auto_subscribe",
        keys: keys_of::<crate::broker::AutoSubscription>,
        show: |config| format!("{:?}", config.extras.auto_subscribe),
        read: |config, table| push(&mut config.extras.auto_subscribe, table),
        example: &[],
    },
    TableArraySpec {
        name: "bridge",
        keys: keys_of::<crate::bridge::BridgeConfig>,
        show: |config| {
            format!(
                "{:?}",
                Vec::from_iter(config.bridge.iter().map(|it| (it, config.bridge_options.get(&it.name))))
            )
        },
        read: |config, table| {
            let table = crate::bridge::BridgeConfigEntry::deserialize(ValueDeserializer::from(table))?;
            if table.options != super::BridgeOptions::default() {
                config.bridge_options.insert(table.config.name.clone(), table.options);
            }
            config.bridge.push(table.config);
            Ok(())
        },
        example: &[],
    },
    TableArraySpec {
        name: "rule",
        keys: keys_of::<rumormq_rules::RuleConfig>,
        show: |config| format!("{:?}", config.rule),
        read: |config, table| push(&mut config.rule, table),
        example: &[],
    },
    TableArraySpec {
        name: "sink",
        keys: keys_of::<crate::sink::SinkConfig>,
        show: |config| format!("{:?}", config.sink),
        read: |config, table| push(&mut config.sink, table),
        example: &[],
    },
    TableArraySpec {
        name: "queue",
        keys: keys_of::<super::QueueConfig>,
        show: |config| format!("{:?}", config.queue),
        read: |config, table| push(&mut config.queue, table),
        example: &[],
    },
    TableArraySpec {
        name: "history",
        keys: keys_of::<super::HistoryConfig>,
        show: |config| format!("{:?}", config.history),
        read: |config, table| push(&mut config.history, table),
        example: &[],
    },
    TableArraySpec {
        name: "grant",
        keys: keys_of::<super::GrantConfig>,
        show: |config| format!("{:?}", config.grant),
        read: |config, table| push(&mut config.grant, table),
        example: &[],
    },
];

fn push<T: DeserializeOwned>(list: &mut Vec<T>, table: Spanned<DeValue<'_>>) -> Result<(), ConfigTableError> {
    list.push(T::deserialize(ValueDeserializer::from(table))?);
    Ok(())
}

/// Returns the keys of a type. The type's own deserializer names them.
fn keys_of<'de, T: Deserialize<'de>>() -> &'static [&'static str] {
    match T::deserialize(KeyCollector) {
        Err(ExpectedKeys(keys)) => keys,
        Ok(_) => &[],
    }
}

/// A deserializer without a value. It returns the keys that a type asks for as an error.
struct KeyCollector;

#[derive(Debug)]
struct ExpectedKeys(&'static [&'static str]);

impl<'de> Deserializer<'de> for KeyCollector {
    type Error = ExpectedKeys;

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, ExpectedKeys> {
        Err(ExpectedKeys(&[]))
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        keys: &'static [&'static str],
        _: V,
    ) -> Result<V::Value, ExpectedKeys> {
        Err(ExpectedKeys(keys))
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option unit unit_struct
        newtype_struct seq tuple tuple_struct map enum identifier ignored_any
    }
}

impl std::fmt::Display for ExpectedKeys {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:?}", self.0)
    }
}

impl std::error::Error for ExpectedKeys {}

impl serde::de::Error for ExpectedKeys {
    fn custom<T: std::fmt::Display>(_: T) -> ExpectedKeys {
        ExpectedKeys(&[])
    }
}
