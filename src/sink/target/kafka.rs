//! A topic of Apache Kafka, by an idempotent producer that waits for all replicas.

use std::path::Path;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;
use krafka::auth::{AuthConfig, TlsConfig};
use krafka::error::ErrorCode;
use krafka::producer::{Acks, Producer};
use krafka::{CloseOptions, Compression, Kafka, KrafkaError, Record};
use tokio_rustls::rustls::pki_types::PrivateKeyDer;

use super::content;
use super::http::constant_headers;
use crate::expiring_map::{ExpiringMap, WhenFull};
use crate::machine::{clock, spawn_blocking};
use crate::pki::{FileError, files};
use crate::rules::{ROW_BYTES_MAX, Row, RowTemplate, RuleFailure};
use crate::sink::SinkConfig;
use crate::sink::config::{SinkTable, one_of};
use crate::sink::credentials::{Credentials, Secrets};
use crate::sink::writing::{Away, SendError, Target};

/// The longest wait for the partitions of a topic.
const METADATA_MAX: Duration = Duration::from_secs(3);
/// How long a topic that a row has named counts as missing, and how many such topics are remembered.
const MISSING: (Duration, usize) = (Duration::from_secs(30), 1000);

type Login = fn(String, String) -> AuthConfig;

#[derive(Clone)]
pub struct KafkaConfig {
    servers: String,
    topic: RowTemplate,
    key: Option<RowTemplate>,
    value: Option<RowTemplate>,
    headers: Vec<(String, String)>,
    has_tls: bool,
    login: Login,
    compression: Compression,
}

pub struct KafkaProducer {
    config: KafkaConfig,
    /// The headers, with the values of their references.
    headers: Vec<(String, Bytes)>,
    /// It is `None` only while it is dropped.
    producer: Option<Producer>,
    missing: ExpiringMap<String, ()>,
}

impl KafkaConfig {
    pub(in crate::sink) fn of(table: &SinkTable) -> Result<KafkaConfig, String> {
        let servers = table.kafka.as_deref().unwrap_or_default();
        let is_address = |it: &String| {
            it.rsplit_once(':').is_some_and(|(host, port)| !host.contains('/') && port.parse::<u16>().is_ok())
        };
        if servers.is_empty() || !servers.iter().all(is_address) {
            return Err("kafka is a list such as [\"host:9092\"]".to_owned());
        }
        let topic = RowTemplate::parse(table.topic.as_deref().ok_or("kafka needs topic")?)?;
        check_topic(topic.example("x").as_bytes()).map_err(|failure| failure.0)?;
        let has_files = table.tls_ca_file.is_some() || table.tls_certificate_file.is_some();
        if table.sasl.is_some() && table.username.is_none() || has_files && table.tls == Some(false) {
            return Err("sasl needs username, and certificates need tls".to_owned());
        }
        let logins: [(_, Login); 3] = [
            ("SCRAM-SHA-512", AuthConfig::sasl_scram_sha512),
            ("SCRAM-SHA-256", AuthConfig::sasl_scram_sha256),
            ("PLAIN", AuthConfig::sasl_plain),
        ];
        let compressions = [
            ("lz4", Compression::Lz4),
            ("none", Compression::None),
            ("gzip", Compression::Gzip),
            ("snappy", Compression::Snappy),
            ("zstd", Compression::Zstd),
        ];
        Ok(KafkaConfig {
            servers: servers.join(","),
            topic,
            key: table.key.as_deref().map(RowTemplate::parse).transpose()?,
            value: table.value()?,
            headers: constant_headers(table)?,
            has_tls: table.tls.unwrap_or(has_files),
            login: one_of("sasl", table.sasl.as_deref(), &logins)?,
            compression: one_of("compression", table.compression.as_deref(), &compressions)?,
        })
    }
}

fn check_topic(topic: &[u8]) -> Result<(), RuleFailure> {
    let fits = |byte: &u8| byte.is_ascii_alphanumeric() || b"._-".contains(byte);
    match (1..=249).contains(&topic.len()) && topic.iter().all(fits) && !topic.starts_with(b"__") {
        true => Ok(()),
        false => {
            Err("the topic is not 1 to 249 letters, digits, '.', '_' and '-', or is one of Kafka's own"
                .into())
        }
    }
}

impl KafkaProducer {
    pub(in crate::sink) async fn open(
        config: &KafkaConfig,
        sink: &SinkConfig,
        secrets: Secrets,
    ) -> Result<KafkaProducer, Away> {
        let filled = |(name, value): &(String, String)| (name.clone(), secrets.references.fill(value).into());
        let headers = config.headers.iter().map(filled).collect();
        let login = secrets
            .username
            .zip(secrets.password)
            .map(|(user, password)| (config.login)(user, password.to_string()));
        let mut security = login.unwrap_or_else(AuthConfig::plaintext);
        if config.has_tls {
            let credentials = sink.credentials.clone();
            let tls = spawn_blocking(move || tls_of(&credentials)).await.map_err(Away::because)?;
            security = security.with_tls(tls.map_err(Away::because)?);
        }
        let client = Kafka::builder(&config.servers).client_id("rumormq").security(security);
        // Rows must not create topics. The producer gives up just before the sink does, and says why.
        let client =
            client.allow_auto_create_topics(config.topic.is_constant()).request_timeout(sink.timeout / 3);
        let client = client.connect_timeout(sink.timeout / 3).connect().await.map_err(Away::because)?;
        let producer = client
            .producer()
            .acks(Acks::All)
            .idempotent(true)
            .compression(config.compression)
            .metrics_push(false);
        let producer =
            producer.batch_size(256 << 10).linger(Duration::from_millis(5)).max_block(METADATA_MAX);
        let producer = producer.max_request_size(2 * ROW_BYTES_MAX).delivery_timeout(sink.timeout * 9 / 10);
        let producer = Some(producer.build().await.map_err(Away::because)?);
        let opened = KafkaProducer {
            config: config.clone(),
            headers,
            producer,
            missing: ExpiringMap::new(MISSING.1, WhenFull::ReplaceEarliest),
        };
        if let Some(producer) = opened.producer.as_ref().filter(|_| config.topic.is_constant()) {
            producer.partitions_for(config.topic.beginning()).await.map_err(Away::because)?;
        }
        Ok(opened)
    }

    /// Returns whether an error is about a record, and not about the cluster.
    fn is_of_record(&self, error: &KrafkaError) -> bool {
        use ErrorCode::*;
        match error {
            KrafkaError::Broker {
                code: MessageTooLarge | RecordListTooLarge | InvalidRecord | InvalidTimestamp,
                ..
            } => true,
            KrafkaError::Broker {
                code: InvalidTopic | TopicAuthorizationFailed | UnknownTopicOrPartition,
                ..
            }
            | KrafkaError::UnknownTopic { .. } => !self.config.topic.is_constant(),
            _ => false,
        }
    }
}

impl Target for KafkaProducer {
    /// It is `None` once Kafka has it.
    type Item = Option<Record>;

    fn encode(&mut self, row: &Row) -> Result<Option<Record>, RuleFailure> {
        let as_it_is = |_: &str, value: &[u8], out: &mut Vec<u8>| {
            out.extend_from_slice(value);
            Ok(())
        };
        let topic = self.config.topic.fill(&row.fields, as_it_is)?;
        check_topic(&topic)?;
        let key = self.config.key.as_ref().map(|key| key.fill(&row.fields, as_it_is)).transpose()?;
        let record = Record::new(String::from_utf8_lossy(&topic), content(row, self.config.value.as_ref())?);
        let record = record
            .key(key.unwrap_or_else(|| row.origin.client.as_bytes().to_vec()))
            .header("id", row.id.to_string());
        let record =
            self.headers.iter().fold(record, |record, (name, value)| record.header(name, value.clone()));
        match record.estimated_size() > ROW_BYTES_MAX {
            true => Err("the record is too large".into()),
            false => Ok(Some(record)),
        }
    }

    async fn send(&mut self, records: &mut [Option<Record>]) -> Result<usize, SendError> {
        let Some(producer) = &self.producer else {
            return Err(Away::because("the producer has ended").into());
        };
        let (mut deliveries, mut failure) = (Vec::new(), None);
        for (index, record) in
            records.iter().enumerate().filter_map(|(index, record)| Some((index, record.clone()?)))
        {
            let topic = (!self.config.topic.is_constant()).then(|| record.topic.clone());
            let queued = match topic.clone().filter(|topic| self.missing.get(topic, clock::now()).is_some()) {
                Some(topic) => Err(KrafkaError::unknown_topic(topic)),
                None => producer.enqueue(record).await.inspect_err(|error| {
                    if let Some(topic) = topic.filter(|_| matches!(error, KrafkaError::UnknownTopic { .. })) {
                        self.missing.insert(topic, (), clock::now() + MISSING.0, clock::now());
                    }
                }),
            };
            match queued {
                Ok(delivery) => deliveries.push((index, delivery)),
                Err(error) => {
                    failure = Some((index, 1, error));
                    break;
                }
            }
        }
        for (index, delivery) in deliveries.into_iter().rev() {
            match delivery.await {
                Ok(_) => records[index] = None,
                // Kafka refuses a record together with its neighbours.
                Err(error) => failure = Some((index, records.len(), error)),
            }
        }
        match failure {
            None => Ok(records.len()),
            Some((0, among, error)) if self.is_of_record(&error) => {
                Err(SendError::Refused(among, error.to_string()))
            }
            Some((0, _, error)) => Err(Away::because(error).into()),
            Some((index, ..)) => Ok(index),
        }
    }
}

impl Drop for KafkaProducer {
    /// Ends the producer without sending its records, which are still in the backlog.
    fn drop(&mut self) {
        if let Some((producer, runtime)) =
            self.producer.take().zip(tokio::runtime::Handle::try_current().ok())
        {
            runtime
                .spawn(async move { producer.close_with(CloseOptions::new().timeout(Duration::ZERO)).await });
        }
    }
}

/// Reads the certificates as all others of a node are read, and gives them to the library as plain PEM.
fn tls_of(credentials: &Credentials) -> Result<TlsConfig, FileError> {
    let pem = |label: &str, der: &[u8]| {
        format!("-----BEGIN {label}-----\n{}\n-----END {label}-----\n", BASE64_STANDARD.encode(der))
    };
    let certificates = |path: &Path, flag| -> Result<String, FileError> {
        Ok(files::chain(path, flag)?.iter().map(|certificate| pem("CERTIFICATE", certificate)).collect())
    };
    let tls = match &credentials.ca_file {
        Some(path) => {
            let authorities = files::certificates(path, "tls_ca_file")?;
            TlsConfig::new()
                .with_ca_cert_pem(authorities.iter().map(|it| pem("CERTIFICATE", it)).collect::<String>())
        }
        None => TlsConfig::new().with_native_roots(),
    };
    let Some((certificate, key)) = &credentials.identity else { return Ok(tls) };
    let key = files::private_key(key, "tls_key_file")?;
    let label = match key {
        PrivateKeyDer::Pkcs1(_) => "RSA PRIVATE KEY",
        PrivateKeyDer::Sec1(_) => "EC PRIVATE KEY",
        _ => "PRIVATE KEY",
    };
    Ok(tls.with_client_cert_pem(
        certificates(certificate, "tls_certificate_file")?,
        pem(label, key.secret_der()).into_bytes(),
    ))
}
