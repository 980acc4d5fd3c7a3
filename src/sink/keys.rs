//! The keys of a table `[[sink]]`, in groups. A target gets only the groups that it understands.

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

/// Declares the groups, and [`SinkTable`] with all of them.
macro_rules! groups {
    ($($(#[$doc:meta])* $group:ident: $Group:ident { $($key:ident: $type:ty),* $(,)? })*) => {
        $(
            $(#[$doc])*
            #[derive(Serialize)]
            pub(super) struct $Group { $(pub $key: Option<$type>),* }

            impl $Group {
                const KEYS: &[&str] = &[$(stringify!($key)),*];
            }
        )*

        /// A table `[[sink]]` as it is written.
        #[derive(Serialize, Deserialize)]
        #[serde(from = "FlatTable")]
        pub(super) struct SinkTable { pub name: String, $(#[serde(flatten)] pub $group: $Group),* }

        /// The form that is read. With `flatten`, an error would not have the position of its key.
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct FlatTable { name: String, $($($key: Option<$type>,)*)* }

        impl From<FlatTable> for SinkTable {
            fn from(flat: FlatTable) -> SinkTable {
                SinkTable { name: flat.name, $($group: $Group { $($key: flat.$key),* }),* }
            }
        }
    };
}

groups! {
    /// The keys of all sinks.
    common: CommonKeys {
        topics: Vec<String>,
        site: String,
        batch_rows: usize,
        batch_wait_ms: u64,
        timeout_secs: u64,
        dead_letters: String,
    }
    /// The keys of all sinks that connect to a server.
    server: ServerKeys {
        username: String,
        password_file: PathBuf,
        password_env: String,
        tls_ca_file: PathBuf,
        tls_certificate_file: PathBuf,
        tls_key_file: PathBuf,
    }
    /// The keys of the targets that speak HTTP.
    service: ServiceKeys { token_file: PathBuf, token_env: String, use_proxy: bool }
    /// The keys of the targets that send a row as one value.
    content: ContentKeys { value: String, times: Vec<String> }
    /// The key of the targets that send headers.
    headers: HeaderKeys { headers: BTreeMap<String, String> }
    http: HttpKeys { http: String, format: String, method: String, header_file: PathBuf, refused_statuses: Vec<u16> }
    influxdb: InfluxKeys {
        influxdb: String,
        database: String,
        version: u8,
        org: String,
        measurement: String,
        field_names: BTreeMap<String, String>,
        tags: Vec<String>,
        integers: Vec<String>,
        time: String,
    }
    kafka: KafkaKeys { kafka: Vec<String>, topic: String, key: String, tls: bool, sasl: String, compression: String }
    postgres: PostgresKeys { postgres: String, table: String, update_on: Vec<String>, newer_by: String }
    republish: RepublishKeys { republish: String, qos: u8, retain: bool, keep_properties: bool }
}

/// The groups of each target. Its first key names the target.
const CONFIG_KEYS_BY_SINK_TARGET: [&[&[&str]]; 5] = [
    &[HttpKeys::KEYS, HeaderKeys::KEYS, ContentKeys::KEYS, ServiceKeys::KEYS, ServerKeys::KEYS],
    &[InfluxKeys::KEYS, ServiceKeys::KEYS, ServerKeys::KEYS],
    &[KafkaKeys::KEYS, HeaderKeys::KEYS, ContentKeys::KEYS, ServerKeys::KEYS],
    &[PostgresKeys::KEYS, ServerKeys::KEYS],
    &[RepublishKeys::KEYS, ContentKeys::KEYS],
];

impl ServerKeys {
    /// Returns whether a file with certificates is given.
    pub fn has_certificates(&self) -> bool {
        self.tls_ca_file.is_some() || self.tls_certificate_file.is_some()
    }
}

/// Returns the target of a table, if it has one, and only keys that suit it.
pub(super) fn sink_target_kind(table: &serde_json::Value) -> Result<&'static str, String> {
    let named: Vec<_> = CONFIG_KEYS_BY_SINK_TARGET
        .iter()
        .map(|groups| groups.concat())
        .filter(|own| !table[own[0]].is_null())
        .collect();
    let [own] = &named[..] else {
        return Err("give it one of http, influxdb, kafka, postgres and republish".to_owned());
    };
    let suits = |key: &str| key == "name" || CommonKeys::KEYS.contains(&key) || own.contains(&key);
    match table.as_object().into_iter().flatten().find(|(key, value)| !value.is_null() && !suits(key)) {
        Some((key, _)) => {
            Err(format!("{key} has no meaning with {}, whose keys are {}", own[0], own[1..].join(", ")))
        }
        None => Ok(own[0]),
    }
}
