//! The configuration of a sink.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use rumormq_machine::pki::ServerCheck;
use rumormq_mqtt::topic::{Topic, TopicFilter, check_name, discouraged_character};
use rumormq_network::setup::SiteHandshakeSettings;
use rumormq_rules::{RuleConfig, Statement};
use serde::Deserialize;

use super::credentials::{
    SecretAccessPolicy, SinkCredentials, SinkSecretSource, literal_secrets, secret_references_in,
};
use super::delivery::SINK_BATCH_BYTES_MAX;
use super::keys::{SinkTable, sink_target_kind};
use super::targets::TargetConfig;

/// The rows and bytes of a batch for InfluxDB. Version 3 answers once a second, when it flushes its log, also on the paths
/// of the older versions. So one batch is all that a sink writes in a second. The server takes 10 MiB in a request.
const INFLUX_BATCH: (usize, usize) = (20_000, 8 << 20);

/// A table `[[sink]]`. A program makes one by deserializing such a table.
#[derive(Clone, Deserialize)]
#[serde(try_from = "SinkTable")]
pub struct SinkConfig {
    pub(crate) name: String,
    topics: Vec<TopicFilter>,
    /// The site whose nodes reach the target, unless all nodes do.
    site: Option<String>,
    pub(super) batch_rows: usize,
    /// The most bytes of a batch with more than one row.
    pub(super) batch_bytes: usize,
    pub(super) batch_wait: Duration,
    /// The longest time for one request.
    pub(super) timeout: Duration,
    pub(super) dead_letters: Option<String>,
    /// Whether requests go through the proxy that the environment names.
    pub(super) uses_proxy: bool,
    pub(super) credentials: SinkCredentials,
    pub(super) target: TargetConfig,
    /// The key that names the target.
    #[serde(skip)]
    pub(super) kind: &'static str,
    /// A sentence for each secret that the table has written out.
    pub(crate) literal_secrets: Vec<String>,
    /// It changes with the table, and does not show the passwords that an address may have.
    checksum: u32,
}

impl SinkConfig {
    /// Returns whether the nodes of this site write to the target themselves.
    #[doc(hidden)]
    pub fn is_written_directly_from(&self, site: &str) -> bool {
        self.site.as_deref().is_none_or(|own| own == site)
    }

    pub(super) fn site(&self) -> Option<&str> {
        self.site.as_deref()
    }

    /// Has the sink pass this gate whenever it reads its files and variables.
    pub(crate) fn confine(&mut self, gate: Arc<dyn SecretAccessPolicy>) {
        self.credentials.gate = Some(gate);
    }

    /// Returns whether its rows need the properties of their publishes.
    pub(super) fn keeps_properties(&self) -> bool {
        matches!(&self.target, TargetConfig::Republish(config) if config.keeps_properties)
    }

    /// Returns the rule that `topics` stands for. No other rule can have its name.
    pub(crate) fn implicit_topics_rule(&self) -> Option<RuleConfig> {
        let statement = Arc::new(Statement::select_all_from(self.topics.clone()));
        let (name, to) = (format!("sink:{}", self.name), vec![self.name.clone()]);
        (!self.topics.is_empty()).then_some(RuleConfig { name, sql: String::new(), statement, to })
    }
}

impl TryFrom<SinkTable> for SinkConfig {
    type Error = String;

    fn try_from(mut table: SinkTable) -> Result<SinkConfig, String> {
        check_name(&table.name)?;
        SinkConfig::parse(&mut table).map_err(|reason| format!("sink {}: {reason}", table.name))
    }
}

impl SinkConfig {
    fn parse(table: &mut SinkTable) -> Result<SinkConfig, String> {
        #[cfg(feature = "postgres")]
        super::targets::postgres::move_tls_url_params_to_keys(&mut table.postgres, &mut table.server)?;
        let all = serde_json::to_value(&table).map_err(|error| error.to_string())?;
        let kind = sink_target_kind(&all)?;
        let common = &table.common;
        check_secret_references(&all)?;
        let within = |key: &str, value: u64, least: u64, most: u64| match (least..=most).contains(&value) {
            true => Ok(value),
            false => Err(format!("{key} is from {least} to {most}")),
        };
        if let Some(site) = common.site.as_deref().filter(|site| !SiteHandshakeSettings::is_name(site)) {
            return Err(format!("site {site:?} is not the name of a site"));
        }
        common.dead_letters.as_deref().map(|topic| check_topic("dead_letters", topic)).transpose()?;
        let batch_wait_ms = common.batch_wait_ms.unwrap_or(if kind == "republish" { 0 } else { 20 });
        let (batch_rows, batch_bytes) =
            if kind == "influxdb" { INFLUX_BATCH } else { (1000, SINK_BATCH_BYTES_MAX) };
        let batch_rows = common.batch_rows.unwrap_or(batch_rows) as u64;
        Ok(SinkConfig {
            name: table.name.clone(),
            topics: common.topics.iter().flatten().map(|text| filter(text)).collect::<Result<_, _>>()?,
            site: common.site.clone(),
            batch_rows: within("batch_rows", batch_rows, 1, 100_000)? as usize,
            batch_bytes,
            batch_wait: Duration::from_millis(within("batch_wait_ms", batch_wait_ms, 0, 60_000)?),
            timeout: Duration::from_secs(within("timeout_secs", common.timeout_secs.unwrap_or(30), 1, 600)?),
            dead_letters: common.dead_letters.clone(),
            uses_proxy: table.service.use_proxy.unwrap_or(false),
            credentials: SinkConfig::credentials(table)?,
            target: TargetConfig::of(kind, table)?,
            kind,
            literal_secrets: literal_secrets(table),
            checksum: checksum(all),
        })
    }

    fn credentials(table: &SinkTable) -> Result<SinkCredentials, String> {
        let server = &table.server;
        let identity = match (server.tls_certificate_file.clone(), server.tls_key_file.clone()) {
            (Some(certificate), Some(key)) => Some((certificate, key)),
            (None, None) => None,
            _ => return Err("tls_certificate_file and tls_key_file go together".to_owned()),
        };
        let password = SinkSecretSource::of("password", &server.password_file, &server.password_env)?;
        if table.postgres.postgres.is_none() && password.is_some() != server.username.is_some() {
            return Err("username goes together with password_file or password_env".to_owned());
        }
        let texts = table.http.http.iter().chain(table.headers.headers.iter().flat_map(BTreeMap::values));
        Ok(SinkCredentials {
            references: texts.flat_map(|text| secret_references_in(text)).collect(),
            gate: None,
            username: server.username.clone(),
            password,
            token: SinkSecretSource::of("token", &table.service.token_file, &table.service.token_env)?,
            header_file: table.http.header_file.clone(),
            ca_file: server.tls_ca_file.clone(),
            server_check: match &table.postgres.postgres {
                #[cfg(feature = "postgres")]
                Some(address) => super::targets::postgres::server_check(address),
                _ => ServerCheck::Standard,
            },
            identity,
        })
    }
}

/// Returns the checksum of a table. Nodes compare it, so the keys in `LATER` count only if they are given.
fn checksum(mut table: serde_json::Value) -> u32 {
    const LATER: [&str; 6] =
        ["use_proxy", "times", "update_on", "newer_by", "field_names", "keep_properties"];
    if let Some(keys) = table.as_object_mut() {
        keys.retain(|key, value| !value.is_null() || !LATER.contains(&key.as_str()));
    }
    crc32fast::hash(table.to_string().as_bytes())
}

/// Checks that a table refers to secrets only where they are filled in.
fn check_secret_references(table: &serde_json::Value) -> Result<(), String> {
    let mut others = table.as_object().into_iter().flatten().filter(|(key, _)| *key != "http");
    match others
        .find(|(_, value)| value.as_str().is_some_and(|text| secret_references_in(text).next().is_some()))
    {
        Some((key, _)) => Err(format!(
            "{key} cannot have ${{env:...}} or ${{file:...}}, which are for http and headers: a password has \
             password_file or password_env"
        )),
        None => Ok(()),
    }
}

fn filter(text: &str) -> Result<TopicFilter, String> {
    if text.starts_with("$events/") || text.starts_with("$share/") {
        return Err(format!("topics has {text:?}: write a plain filter, or a [[rule]] for events"));
    }
    TopicFilter::parse(text).map_err(|error| format!("topics has {text:?}: {error}"))
}

/// Checks a topic to which a sink publishes.
pub(super) fn check_topic(key: &str, topic: &str) -> Result<(), String> {
    let first = Topic::new(topic).map_err(|error| format!("{key} is no topic: {error}"))?.levels().next();
    match matches!(first, Some("$SYS" | "$delayed")) || discouraged_character(topic).is_some() {
        true => Err(format!("{key} cannot be below $SYS or $delayed, nor have control characters")),
        false => Ok(()),
    }
}

/// Returns the value of the word that is given, or that of the first one.
pub(super) fn parse_keyword_or_first<T: Clone>(
    key: &str,
    given: Option<&str>,
    words: &[(&str, T)],
) -> Result<T, String> {
    let found = words.iter().find(|(word, _)| given.is_none_or(|given| given.eq_ignore_ascii_case(word)));
    let all = || words.iter().map(|(word, _)| *word).collect::<Vec<_>>().join(", ");
    found.map(|(_, value)| value.clone()).ok_or_else(|| format!("{key} is one of {}", all()))
}

impl fmt::Debug for SinkConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SinkConfig")
            .field("name", &self.name)
            .field("checksum", &self.checksum)
            .finish_non_exhaustive()
    }
}
