//! The configuration of a sink.

use std::collections::BTreeMap;
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::credentials::{Credentials, Secret, SecretGate, literal_secrets, references_in};
use super::targets::TargetConfig;
use crate::cluster::sites::SiteGreeting;
use crate::rules::{RowTemplate, RuleConfig, Statement, check_name};
use crate::topic::{Topic, TopicFilter, discouraged_character};

/// The keys of all sinks.
const COMMON: &[&str] =
    &["name", "topics", "site", "batch_rows", "batch_wait_ms", "timeout_secs", "dead_letters"];
/// The keys of all sinks that connect to a server.
const OF_SERVERS: &[&str] =
    &["username", "password_file", "password_env", "tls_ca_file", "tls_certificate_file", "tls_key_file"];
/// The targets, each with its own keys.
const TARGETS: [(&str, &[&str]); 5] = [
    (
        "http",
        &[
            "format",
            "method",
            "headers",
            "header_file",
            "token_file",
            "token_env",
            "refused_statuses",
            "value",
            "times",
            "use_proxy",
        ],
    ),
    (
        "influxdb",
        &[
            "database",
            "version",
            "org",
            "token_file",
            "token_env",
            "measurement",
            "field_names",
            "tags",
            "integers",
            "time",
            "use_proxy",
        ],
    ),
    ("kafka", &["topic", "key", "value", "times", "headers", "tls", "sasl", "compression"]),
    ("postgres", &["table", "update_on", "newer_by"]),
    ("republish", &["value", "times", "qos", "retain", "keep_properties"]),
];

/// A table `[[sink]]`. A program makes one by deserializing such a table.
#[derive(Clone, Deserialize)]
#[serde(try_from = "SinkTable")]
pub struct SinkConfig {
    pub(crate) name: String,
    topics: Vec<TopicFilter>,
    /// The site whose nodes reach the target, unless all nodes do.
    site: Option<String>,
    pub(super) batch_rows: usize,
    pub(super) batch_wait: Duration,
    /// The longest time for one request.
    pub(super) timeout: Duration,
    pub(super) dead_letters: Option<String>,
    /// Whether requests go through the proxy that the environment names.
    pub(super) uses_proxy: bool,
    pub(super) credentials: Credentials,
    pub(super) target: TargetConfig,
    /// The key that names the target.
    #[serde(skip)]
    pub(super) kind: &'static str,
    /// A sentence for each secret that the table has written out.
    pub(crate) literal_secrets: Vec<String>,
    /// It changes with the table, and does not show the passwords that an address may have.
    checksum: u32,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SinkTable {
    pub name: String,
    topics: Option<Vec<String>>,
    site: Option<String>,
    batch_rows: Option<usize>,
    batch_wait_ms: Option<u64>,
    timeout_secs: Option<u64>,
    dead_letters: Option<String>,
    pub http: Option<String>,
    pub influxdb: Option<String>,
    pub kafka: Option<Vec<String>>,
    pub postgres: Option<String>,
    pub republish: Option<String>,
    pub username: Option<String>,
    password_file: Option<PathBuf>,
    password_env: Option<String>,
    token_file: Option<PathBuf>,
    token_env: Option<String>,
    header_file: Option<PathBuf>,
    pub tls: Option<bool>,
    pub tls_ca_file: Option<PathBuf>,
    pub tls_certificate_file: Option<PathBuf>,
    pub tls_key_file: Option<PathBuf>,
    use_proxy: Option<bool>,
    pub format: Option<String>,
    pub method: Option<String>,
    pub headers: Option<BTreeMap<String, String>>,
    pub refused_statuses: Option<Vec<u16>>,
    value: Option<String>,
    pub times: Option<Vec<String>>,
    pub table: Option<String>,
    pub update_on: Option<Vec<String>>,
    pub newer_by: Option<String>,
    pub topic: Option<String>,
    pub key: Option<String>,
    pub sasl: Option<String>,
    pub compression: Option<String>,
    pub database: Option<String>,
    pub version: Option<u8>,
    pub org: Option<String>,
    pub measurement: Option<String>,
    pub field_names: Option<BTreeMap<String, String>>,
    pub tags: Option<Vec<String>>,
    pub integers: Option<Vec<String>>,
    pub time: Option<String>,
    pub qos: Option<u8>,
    pub retain: Option<bool>,
    pub keep_properties: Option<bool>,
}

impl SinkConfig {
    /// Returns whether the nodes of this site write to the target themselves.
    pub(crate) fn is_reached_from(&self, site: &str) -> bool {
        self.site.as_deref().is_none_or(|own| own == site)
    }

    pub(super) fn site(&self) -> Option<&str> {
        self.site.as_deref()
    }

    /// Has the sink pass this gate whenever it reads its files and variables.
    pub(crate) fn confine(&mut self, gate: Arc<dyn SecretGate>) {
        self.credentials.gate = Some(gate);
    }

    /// Returns whether its rows need the properties of their publishes.
    pub(super) fn keeps_properties(&self) -> bool {
        matches!(&self.target, TargetConfig::Republish(config) if config.keeps_properties)
    }

    /// Returns the rule that `topics` stands for. No other rule can have its name.
    pub(crate) fn own_rule(&self) -> Option<RuleConfig> {
        let statement = Arc::new(Statement::everything_of(self.topics.clone()));
        let (name, to) = (format!("sink:{}", self.name), vec![self.name.clone()]);
        (!self.topics.is_empty()).then_some(RuleConfig { name, sql: String::new(), statement, to })
    }
}

impl TryFrom<SinkTable> for SinkConfig {
    type Error = String;

    fn try_from(mut table: SinkTable) -> Result<SinkConfig, String> {
        check_name(&table.name)?;
        table.parse().map_err(|reason| format!("sink {}: {reason}", table.name))
    }
}

impl SinkTable {
    fn parse(&mut self) -> Result<SinkConfig, String> {
        #[cfg(feature = "postgres")]
        super::targets::postgres::move_files_to_keys(self)?;
        let all = serde_json::to_value(&self).map_err(|error| error.to_string())?;
        let kind = kind_of(&all)?;
        check_references(&all)?;
        let within = |key: &str, value: u64, least: u64, most: u64| match (least..=most).contains(&value) {
            true => Ok(value),
            false => Err(format!("{key} is from {least} to {most}")),
        };
        if let Some(site) = self.site.as_deref().filter(|site| !SiteGreeting::is_name(site)) {
            return Err(format!("site {site:?} is not the name of a site"));
        }
        self.dead_letters.as_deref().map(|topic| check_topic("dead_letters", topic)).transpose()?;
        let batch_wait_ms = self.batch_wait_ms.unwrap_or(if kind == "republish" { 0 } else { 20 });
        Ok(SinkConfig {
            name: self.name.clone(),
            topics: self.topics.iter().flatten().map(|text| filter(text)).collect::<Result<_, _>>()?,
            site: self.site.clone(),
            batch_rows: within("batch_rows", self.batch_rows.unwrap_or(1000) as u64, 1, 10_000)? as usize,
            batch_wait: Duration::from_millis(within("batch_wait_ms", batch_wait_ms, 0, 60_000)?),
            timeout: Duration::from_secs(within("timeout_secs", self.timeout_secs.unwrap_or(30), 1, 600)?),
            dead_letters: self.dead_letters.clone(),
            uses_proxy: self.use_proxy.unwrap_or(false),
            credentials: self.credentials()?,
            target: TargetConfig::of(kind, self)?,
            kind,
            literal_secrets: literal_secrets(self),
            checksum: checksum(all),
        })
    }

    fn credentials(&self) -> Result<Credentials, String> {
        let identity = match (self.tls_certificate_file.clone(), self.tls_key_file.clone()) {
            (Some(certificate), Some(key)) => Some((certificate, key)),
            (None, None) => None,
            _ => return Err("tls_certificate_file and tls_key_file go together".to_owned()),
        };
        let password = Secret::of("password", &self.password_file, &self.password_env)?;
        if self.postgres.is_none() && password.is_some() != self.username.is_some() {
            return Err("username goes together with password_file or password_env".to_owned());
        }
        let texts = self.http.iter().chain(self.headers.iter().flat_map(BTreeMap::values));
        Ok(Credentials {
            references: texts.flat_map(|text| references_in(text)).collect(),
            gate: None,
            username: self.username.clone(),
            password,
            token: Secret::of("token", &self.token_file, &self.token_env)?,
            header_file: self.header_file.clone(),
            ca_file: self.tls_ca_file.clone(),
            identity,
        })
    }

    /// Returns the field that is sent in place of the whole row, if there is one.
    pub fn value(&self) -> Result<Option<RowTemplate>, String> {
        let Some(value) = &self.value else { return Ok(None) };
        let name = value.strip_prefix("${").and_then(|rest| rest.strip_suffix('}')).unwrap_or(value);
        match name.contains(['$', '{', '}']) {
            true => Err(
                "value names one field, such as \"payload\": make it in the rule, with concat or json_encode"
                    .to_owned(),
            ),
            false => RowTemplate::parse(&format!("${{{name}}}")).map(Some),
        }
    }
}

/// Returns the checksum of a table. Nodes compare it, so keys that 5ee85b1 did not have count only if they are given.
fn checksum(mut table: serde_json::Value) -> u32 {
    const LATER: [&str; 6] =
        ["use_proxy", "times", "update_on", "newer_by", "field_names", "keep_properties"];
    if let Some(keys) = table.as_object_mut() {
        keys.retain(|key, value| !value.is_null() || !LATER.contains(&key.as_str()));
    }
    crc32fast::hash(table.to_string().as_bytes())
}

/// Returns the target of a table, if it has one, and only keys that suit it.
fn kind_of(table: &serde_json::Value) -> Result<&'static str, String> {
    let named: Vec<_> = TARGETS.iter().filter(|(kind, _)| !table[kind].is_null()).collect();
    let [(kind, own)] = named[..] else {
        return Err("give it one of http, influxdb, kafka, postgres and republish".to_owned());
    };
    let of_servers = if *kind == "republish" { &[] } else { OF_SERVERS };
    let suits = |key: &str| key == *kind || [COMMON, of_servers, own].iter().any(|keys| keys.contains(&key));
    match table.as_object().into_iter().flatten().find(|(key, value)| !value.is_null() && !suits(key)) {
        Some((key, _)) => Err(format!("{key} has no meaning with {kind}, whose keys are {}", own.join(", "))),
        None => Ok(kind),
    }
}

/// Checks that a table refers to secrets only where they are filled in.
fn check_references(table: &serde_json::Value) -> Result<(), String> {
    let mut others = table.as_object().into_iter().flatten().filter(|(key, _)| *key != "http");
    match others.find(|(_, value)| value.as_str().is_some_and(|text| references_in(text).next().is_some())) {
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
pub(super) fn one_of<T: Clone>(key: &str, given: Option<&str>, words: &[(&str, T)]) -> Result<T, String> {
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
