//! A topic of Apache Kafka, by an idempotent producer that waits for all replicas.
//!
//! The library goes on with a partition after Kafka has refused one of its batches, or a part of one that it has split. So
//! the sink sends in rounds. A round has one batch for each partition, which is small enough that Kafka takes it whole.

use std::collections::{HashMap, HashSet};
use std::path::Path;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;
use krafka::admin::{AdminClient, ConfigResource, DescribeConfigsOptions, DescribeTopicsOptions};
use krafka::auth::{AuthConfig, TlsConfig};
use krafka::error::ErrorCode;
use krafka::producer::{Acks, Producer, murmur2};
use krafka::{CloseOptions, Compression, Kafka, KrafkaError, Record};
use rumormq_machine::pki::{PkiFileError, files};
use rumormq_machine::spawn_blocking;
use rumormq_rules::{ROW_BYTES_MAX, Row, RowId, RowTemplate, RuleFailure};
use tokio_rustls::rustls::pki_types::PrivateKeyDer;

use super::content::SinkPayloadFormat;
use super::http::constant_headers;
use crate::sink::SinkConfig;
use crate::sink::config::parse_keyword_or_first;
use crate::sink::credentials::{SinkCredentials, SinkSecrets};
use crate::sink::keys::{ContentKeys, HeaderKeys, KafkaKeys, ServerKeys};
use crate::sink::writing::{
    SinkTarget, TargetConfirmation, TargetUnavailable, WriteFailure, WriteFailureBlame, WritePurpose,
};

/// The longest wait for the partitions of a topic.
const KAFKA_METADATA_TIMEOUT: Duration = Duration::from_secs(3);
/// The most topics, and the most rows ahead of their turn, that a producer remembers.
const KAFKA_PRODUCER_CACHE_MAX: usize = 10_000;
/// The most bytes of a batch with more than one record.
const KAFKA_BATCH_BYTES_MAX: usize = 256 << 10;
/// The bytes of a batch for a topic whose limit is not known. It is the default of Kafka's own producer.
const KAFKA_CAUTIOUS_BATCH_BYTES: usize = 16 << 10;
/// The header with the identifier of a row.
const KAFKA_ID_HEADER: &str = "id";

type SaslConfigFn = fn(String, String) -> AuthConfig;

#[derive(Clone)]
pub struct KafkaConfig {
    servers: String,
    topic: RowTemplate,
    key: Option<RowTemplate>,
    content: SinkPayloadFormat,
    headers: Vec<(String, String)>,
    has_tls: bool,
    login: SaslConfigFn,
    compression: Compression,
}

pub struct KafkaProducer {
    config: KafkaConfig,
    /// The headers, with the values of their references.
    headers: Vec<(String, Bytes)>,
    /// It is `None` only while it is dropped.
    producer: Option<Producer>,
    admin: AdminClient,
    /// The longest wait for the limit of a topic.
    limit_timeout: Duration,
    /// The topics that rows have named and that exist, each with the most bytes of a batch.
    known_topics: HashMap<String, usize>,
    /// The rows that Kafka has taken behind one that has failed.
    ahead: HashSet<RowId>,
}

impl KafkaConfig {
    pub(in crate::sink) fn of(
        keys: &KafkaKeys,
        server: &ServerKeys,
        content: &ContentKeys,
        headers: &HeaderKeys,
    ) -> Result<KafkaConfig, String> {
        let servers = keys.kafka.as_deref().unwrap_or_default();
        let is_address = |it: &String| {
            it.rsplit_once(':').is_some_and(|(host, port)| !host.contains('/') && port.parse::<u16>().is_ok())
        };
        if servers.is_empty() || !servers.iter().all(is_address) {
            return Err("kafka is a list such as [\"host:9092\"]".to_owned());
        }
        let topic = RowTemplate::parse(keys.topic.as_deref().ok_or("kafka needs topic")?)?;
        check_kafka_topic_name(topic.fill_all_with("x").as_bytes()).map_err(|failure| failure.0)?;
        let has_files = server.has_certificates();
        if keys.sasl.is_some() && server.username.is_none() || has_files && keys.tls == Some(false) {
            return Err("sasl needs username, and certificates need tls".to_owned());
        }
        let logins: [(_, SaslConfigFn); 3] = [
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
            key: keys.key.as_deref().map(RowTemplate::parse).transpose()?,
            content: SinkPayloadFormat::of(content)?,
            headers: constant_headers(headers)?
                .into_iter()
                .filter(|(name, _)| name != KAFKA_ID_HEADER)
                .collect(),
            has_tls: keys.tls.unwrap_or(has_files),
            login: parse_keyword_or_first("sasl", keys.sasl.as_deref(), &logins)?,
            compression: parse_keyword_or_first("compression", keys.compression.as_deref(), &compressions)?,
        })
    }
}

fn check_kafka_topic_name(topic: &[u8]) -> Result<(), RuleFailure> {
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
        secrets: SinkSecrets,
    ) -> Result<KafkaProducer, TargetUnavailable> {
        let filled = |(name, value): &(String, String)| (name.clone(), secrets.references.fill(value).into());
        let headers = config.headers.iter().map(filled).collect();
        let login = secrets
            .username
            .zip(secrets.password)
            .map(|(user, password)| (config.login)(user, password.to_string()));
        let mut security = login.unwrap_or_else(AuthConfig::plaintext);
        if config.has_tls {
            let credentials = sink.credentials.clone();
            let tls =
                spawn_blocking(move || tls_of(&credentials)).await.map_err(TargetUnavailable::because)?;
            security = security.with_tls(tls.map_err(TargetUnavailable::because)?);
        }
        let client = Kafka::builder(&config.servers).client_id("rumormq").security(security);
        // Rows must not create topics. The producer gives up just before the sink does, and says why.
        let client =
            client.allow_auto_create_topics(config.topic.is_constant()).request_timeout(sink.timeout / 3);
        let client =
            client.connect_timeout(sink.timeout / 3).connect().await.map_err(TargetUnavailable::because)?;
        let producer = client
            .producer()
            .acks(Acks::All)
            .idempotent(true)
            .compression(config.compression)
            .metrics_push(false);
        // Only the flush at the end of a round closes a batch.
        let producer = producer
            .batch_size(2 * KAFKA_BATCH_BYTES_MAX)
            .linger(sink.timeout / 3)
            .max_block(KAFKA_METADATA_TIMEOUT);
        let producer = producer.max_request_size(2 * ROW_BYTES_MAX).delivery_timeout(sink.timeout * 9 / 10);
        let producer = Some(producer.build().await.map_err(TargetUnavailable::because)?);
        let opened = KafkaProducer {
            config: config.clone(),
            headers,
            producer,
            admin: client.admin(),
            limit_timeout: KAFKA_METADATA_TIMEOUT.min(sink.timeout / 3),
            known_topics: HashMap::new(),
            ahead: HashSet::new(),
        };
        if let Some(producer) = opened.producer.as_ref().filter(|_| config.topic.is_constant()) {
            producer.partitions_for(config.topic.beginning()).await.map_err(TargetUnavailable::because)?;
        }
        Ok(opened)
    }

    fn producer(&self) -> &Producer {
        self.producer.as_ref().expect("it is there until the drop")
    }

    /// Returns the most bytes of a batch for a topic. It fails if a row names a topic that does not exist, for which the
    /// producer would wait, and hold up all other rows.
    async fn batch_bytes_of(&mut self, topic: &str) -> Result<usize, KrafkaError> {
        if let Some(bytes) = self.known_topics.get(topic) {
            return Ok(*bytes);
        }
        if !self.config.topic.is_constant() {
            let mut found = self.admin.describe_topics([topic], DescribeTopicsOptions::default()).await?;
            found.remove(topic).transpose()?;
        }
        // The last quarter is for the batch's header, and for data that compression makes longer.
        let limit = self.max_message_bytes(topic).await;
        let bytes = limit.map_or(KAFKA_CAUTIOUS_BATCH_BYTES, |it| KAFKA_BATCH_BYTES_MAX.min(it / 4 * 3));
        if self.known_topics.len() == KAFKA_PRODUCER_CACHE_MAX {
            self.known_topics.clear();
        }
        self.known_topics.insert(topic.to_owned(), bytes);
        Ok(bytes)
    }

    /// Asks for the limit of a topic. A user that may write does not always have the right to that.
    async fn max_message_bytes(&self, topic: &str) -> Option<usize> {
        const KEY: &str = "max.message.bytes";
        let (topic, options) =
            (ConfigResource::topic(topic), DescribeConfigsOptions::default().config_names(vec![KEY.into()]));
        let asked = tokio::time::timeout(self.limit_timeout, self.admin.describe_configs([topic], options));
        let entries = asked.await.ok()?.ok()?.into_values().next()?.ok()?;
        entries.into_iter().find(|entry| entry.name == KEY)?.value?.parse().ok()
    }

    /// Returns how many of the first records make a round, which is at least one.
    async fn round_length(&mut self, records: &[(RowId, Record)]) -> Result<usize, WriteFailure> {
        let (mut topics, mut batches) = (HashMap::new(), HashMap::new());
        for (index, (_, record)) in records.iter().enumerate() {
            let topic = &*record.topic;
            if !topics.contains_key(topic) {
                let facts = async {
                    let limit = self.batch_bytes_of(topic).await?;
                    Ok((limit, self.producer().partitions_for(topic).await?.len().max(1)))
                };
                match facts.await {
                    Ok(facts) => _ = topics.insert(topic, facts),
                    Err(error) if index == 0 => return Err(self.failure(&error, 1, topic)),
                    Err(_) => return Ok(index),
                }
            }
            let (limit, partitions) = topics[topic];
            let hash = murmur2(record.key.as_deref().unwrap_or_default()) & 0x7fff_ffff;
            let bytes = batches.entry((topic, hash as usize % partitions)).or_insert(0);
            if *bytes > 0 && *bytes + record.estimated_size() > limit {
                return Ok(index);
            }
            *bytes += record.estimated_size();
        }
        Ok(records.len())
    }

    /// Returns the failure of so many records, of which the first is for this topic.
    fn failure(&mut self, error: &KrafkaError, among: usize, topic: &str) -> WriteFailure {
        use ErrorCode::*;
        // The topic may be gone, or have another limit.
        self.known_topics.remove(topic);
        let code = match error {
            KrafkaError::Broker { code, .. } => *code,
            KrafkaError::UnknownTopic { .. } => UnknownTopicOrPartition,
            _ => return WriteFailure::of(WriteFailureBlame::Target, among, error),
        };
        match code {
            MessageTooLarge | RecordListTooLarge | InvalidRecord | InvalidTimestamp => {
                WriteFailure::of(WriteFailureBlame::Data, among, error)
            }
            InvalidTopic | TopicAuthorizationFailed | UnknownTopicOrPartition | UnknownTopicId => {
                let blame = if self.config.topic.is_constant() {
                    WriteFailureBlame::Target
                } else {
                    WriteFailureBlame::Data
                };
                WriteFailure::of(blame, 1, format!("Kafka says {code:?} of the topic ({topic})"))
            }
            _ => WriteFailure::of(
                if code.is_retriable() { WriteFailureBlame::Target } else { WriteFailureBlame::Unclear },
                among,
                error,
            ),
        }
    }
}

impl SinkTarget for KafkaProducer {
    type Item = (RowId, Record);

    fn encode(&mut self, row: &Row) -> Result<Self::Item, RuleFailure> {
        let topic = self.config.topic.fill_as_is(&row.fields)?;
        check_kafka_topic_name(&topic)?;
        let key = self.config.key.as_ref().map(|key| key.fill_as_is(&row.fields)).transpose()?;
        let record = Record::new(String::from_utf8_lossy(&topic), self.config.content.bytes(row)?);
        let record = record
            .key(key.unwrap_or_else(|| row.origin.client.as_bytes().to_vec()))
            .header(KAFKA_ID_HEADER, row.id.to_string());
        let record =
            self.headers.iter().fold(record, |record, (name, value)| record.header(name, value.clone()));
        match record.estimated_size() > ROW_BYTES_MAX {
            true => Err("the record is too large".into()),
            false => Ok((row.id, record)),
        }
    }

    async fn send(
        &mut self,
        records: &[Self::Item],
        _: WritePurpose,
    ) -> Result<TargetConfirmation, WriteFailure> {
        let records = &records[..self.round_length(records).await?];
        let (mut deliveries, mut failure) = (Vec::new(), None);
        for (index, (id, record)) in records.iter().enumerate() {
            if self.ahead.contains(id) {
                continue;
            }
            match self.producer().enqueue(record.clone()).await {
                Ok(delivery) => deliveries.push((index, delivery)),
                Err(error) => {
                    failure = Some((index, 1, error));
                    break;
                }
            }
        }
        self.producer().flush().await.map_err(TargetUnavailable::because)?;
        let mut delivered = Vec::new();
        for (index, delivery) in deliveries.into_iter().rev() {
            match delivery.await {
                Ok(_) => delivered.push(index),
                // Kafka refuses a record together with its neighbours.
                Err(error) => failure = Some((index, records.len(), error)),
            }
        }
        let count = failure.as_ref().map_or(records.len(), |(index, ..)| *index);
        if !self.ahead.is_empty() {
            records[..count].iter().for_each(|(id, _)| _ = self.ahead.remove(id));
        }
        let room = KAFKA_PRODUCER_CACHE_MAX - self.ahead.len();
        self.ahead.extend(
            delivered.into_iter().filter(|index| *index > count).take(room).map(|index| records[index].0),
        );
        match failure {
            Some((0, among, error)) => Err(self.failure(&error, among, &records[0].1.topic)),
            _ => Ok(TargetConfirmation::all(count)),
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
fn tls_of(credentials: &SinkCredentials) -> Result<TlsConfig, PkiFileError> {
    let pem = |label: &str, der: &[u8]| {
        format!("-----BEGIN {label}-----\n{}\n-----END {label}-----\n", BASE64_STANDARD.encode(der))
    };
    let certificates = |path: &Path, flag| -> Result<String, PkiFileError> {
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
