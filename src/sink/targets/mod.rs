//! The targets. Each encodes typed values in its own way, so nothing that a device sends can change the shape of a request.

mod content;
mod http;
mod influxdb;
#[cfg(feature = "kafka")]
mod kafka;
#[cfg(feature = "postgres")]
pub(super) mod postgres;
pub(super) mod republish;
mod service;
mod times;

use std::sync::Arc;
use std::time::Duration;

use rumormq_machine::spawn_blocking;
use rumormq_rules::Row;

use super::SinkConfig;
use super::credentials::SinkSecrets;
use super::keys::SinkTable;
use super::writing::{TargetUnavailable, WriteAttemptOutcome, WritePurpose, write_rows_until_failure};
use crate::broker::Broker;

/// The target of a sink.
#[derive(Clone)]
pub(super) enum TargetConfig {
    Http(http::HttpConfig),
    InfluxDb(influxdb::InfluxConfig),
    #[cfg(feature = "kafka")]
    Kafka(kafka::KafkaConfig),
    #[cfg(feature = "postgres")]
    Postgres(Box<postgres::PostgresConfig>),
    Republish(republish::RepublishConfig),
}

/// A connection to a target.
pub(super) enum TargetConnection {
    Http(http::Webhook),
    InfluxDb(influxdb::InfluxDb),
    #[cfg(feature = "kafka")]
    Kafka(Box<kafka::KafkaProducer>),
    #[cfg(feature = "postgres")]
    Postgres(postgres::PostgresTable),
    Republish(republish::Republisher),
}

impl TargetConfig {
    pub fn of(kind: &str, table: &SinkTable) -> Result<TargetConfig, String> {
        let SinkTable { name, server, content, headers, .. } = table;
        match kind {
            "http" => http::HttpConfig::of(&table.http, server, content, headers).map(TargetConfig::Http),
            "influxdb" => {
                influxdb::InfluxConfig::of(&table.influxdb, server, name).map(TargetConfig::InfluxDb)
            }
            #[cfg(feature = "kafka")]
            "kafka" => {
                kafka::KafkaConfig::of(&table.kafka, server, content, headers).map(TargetConfig::Kafka)
            }
            #[cfg(feature = "postgres")]
            "postgres" => postgres::PostgresConfig::of(&table.postgres, server)
                .map(Box::new)
                .map(TargetConfig::Postgres),
            "republish" => {
                republish::RepublishConfig::of(&table.republish, content).map(TargetConfig::Republish)
            }
            _ => Err(format!("this program is built without {kind}: build it with --features {kind}")),
        }
    }
}

impl TargetConnection {
    pub async fn open(
        config: &SinkConfig,
        broker: &Arc<Broker>,
    ) -> Result<TargetConnection, TargetUnavailable> {
        within(config.timeout, TargetConnection::open_with(config, Some(broker))).await
    }

    /// Connects, and asks what the target can say without a row.
    pub async fn test_without_writing(config: &SinkConfig) -> Result<(), TargetUnavailable> {
        let trial = async {
            match &config.target {
                TargetConfig::Republish(_) => Ok(()),
                _ => match TargetConnection::open_with(config, None).await? {
                    TargetConnection::Http(webhook) => webhook.probe().await,
                    TargetConnection::InfluxDb(database) => database.probe().await,
                    #[cfg(feature = "postgres")]
                    TargetConnection::Postgres(table) => table.probe().await,
                    _ => Ok(()),
                },
            }
        };
        within(config.timeout, trial).await
    }

    pub async fn attempt(
        &mut self,
        rows: &[Row],
        purpose: WritePurpose,
        timeout: Duration,
    ) -> WriteAttemptOutcome {
        match self {
            TargetConnection::Http(target) => write_rows_until_failure(target, rows, purpose, timeout).await,
            TargetConnection::InfluxDb(target) => {
                write_rows_until_failure(target, rows, purpose, timeout).await
            }
            #[cfg(feature = "kafka")]
            TargetConnection::Kafka(target) => {
                write_rows_until_failure(&mut **target, rows, purpose, timeout).await
            }
            #[cfg(feature = "postgres")]
            TargetConnection::Postgres(target) => match within(timeout, target.refresh(rows)).await {
                Ok(()) => write_rows_until_failure(target, rows, purpose, timeout).await,
                Err(away) => away.into(),
            },
            TargetConnection::Republish(target) => {
                write_rows_until_failure(target, rows, purpose, timeout).await
            }
        }
    }

    async fn open_with(
        config: &SinkConfig,
        broker: Option<&Arc<Broker>>,
    ) -> Result<TargetConnection, TargetUnavailable> {
        Ok(match &config.target {
            TargetConfig::Http(http) => {
                TargetConnection::Http(http::Webhook::new(http, config, secrets(config).await?)?)
            }
            TargetConfig::InfluxDb(influx) => {
                TargetConnection::InfluxDb(influxdb::InfluxDb::new(influx, config, secrets(config).await?)?)
            }
            #[cfg(feature = "kafka")]
            TargetConfig::Kafka(kafka) => TargetConnection::Kafka(Box::new(
                kafka::KafkaProducer::open(kafka, config, secrets(config).await?).await?,
            )),
            #[cfg(feature = "postgres")]
            TargetConfig::Postgres(postgres) => TargetConnection::Postgres(
                postgres::PostgresTable::open(postgres, config, secrets(config).await?).await?,
            ),
            TargetConfig::Republish(republish) => {
                let broker =
                    broker.cloned().ok_or_else(|| TargetUnavailable::because("only a node can publish"))?;
                TargetConnection::Republish(republish::Republisher { config: republish.clone(), broker })
            }
        })
    }
}

async fn within<T>(
    timeout: Duration,
    work: impl Future<Output = Result<T, TargetUnavailable>>,
) -> Result<T, TargetUnavailable> {
    tokio::time::timeout(timeout, Box::pin(work))
        .await
        .unwrap_or_else(|_| Err(TargetUnavailable::late(timeout)))
}

async fn secrets(config: &SinkConfig) -> Result<SinkSecrets, TargetUnavailable> {
    let credentials = config.credentials.clone();
    spawn_blocking(move || credentials.read())
        .await
        .map_err(TargetUnavailable::because)?
        .map_err(TargetUnavailable::because)
}
