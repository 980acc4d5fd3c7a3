//! A table of PostgreSQL. A batch is one JSON parameter of a statement, and the server converts the types.
//!
//! The sink keeps no state in the server's session, because a pooler gives each transaction to any session: statements
//! have no names, and settings end with their transaction.
//!
//! | file | job |
//! |---|---|
//! | `address` | the servers, and the connection to the first that answers |
//! | `table` | the columns, and the statement for them |
//! | `item` | a row in the form of the table |
//! | `errors` | the meaning of the server's errors |

mod address;
mod errors;
mod item;
mod table;

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::{join, join_all};
use smol_str::SmolStr;
use tokio::task::JoinSet;
use tokio_postgres::Client;
use tokio_postgres::types::Type;

use self::address::PostgresServers;
pub(in crate::sink) use self::address::{move_tls_url_params_to_keys, server_check};
use rumormq_machine::clock;
use rumormq_rules::{Row, RuleFailure};

use self::errors::{blame, cause};
use self::item::{EncodedPostgresRow, RowShape};
use self::table::{PostgresTableConfig, TableSchema};
use crate::sink::SinkConfig;
use crate::sink::credentials::SinkSecrets;
use crate::sink::keys::{PostgresKeys, ServerKeys};
use crate::sink::writing::{SinkTarget, TargetConfirmation, TargetUnavailable, WriteFailure, WritePurpose};

/// A connection reads the columns again after this time, even for rows that are older than its last reading.
const TABLE_SCHEMA_REFRESH_EVERY: Duration = Duration::from_secs(5);
/// The most fields without a column that a connection reports.
const REPORTED_UNKNOWN_FIELDS_MAX: usize = 256;

#[derive(Clone)]
pub struct PostgresConfig {
    servers: PostgresServers,
    table: PostgresTableConfig,
}

pub struct PostgresTable {
    client: Client,
    _connection: JoinSet<()>,
    sink: String,
    config: PostgresTableConfig,
    /// The statements that begin a transaction.
    begin: String,
    table: TableSchema,
    /// When the table was read, in nanoseconds since 1970.
    table_read_ns: u64,
    reported: BTreeSet<SmolStr>,
}

impl PostgresConfig {
    pub(in crate::sink) fn of(keys: &PostgresKeys, server: &ServerKeys) -> Result<PostgresConfig, String> {
        Ok(PostgresConfig {
            servers: PostgresServers::of(keys, server)?,
            table: PostgresTableConfig::of(keys)?,
        })
    }
}

impl PostgresTable {
    pub(in crate::sink) async fn open(
        config: &PostgresConfig,
        SinkConfig { name: sink, timeout, .. }: &SinkConfig,
        secrets: SinkSecrets,
    ) -> Result<PostgresTable, TargetUnavailable> {
        let (client, connection) = config.servers.connect(secrets, *timeout).await?;
        let (table_read_ns, table) = (clock::cluster_ns(), TableSchema::read(&client, &config.table).await?);
        Ok(PostgresTable {
            client,
            _connection: connection,
            sink: sink.to_owned(),
            config: config.table.clone(),
            // The server would otherwise go on with a statement that the sink has given up, one more after each attempt.
            begin: format!("BEGIN; SET LOCAL statement_timeout = {}", timeout.as_millis() * 9 / 10),
            table,
            table_read_ns,
            reported: BTreeSet::new(),
        })
    }

    /// Reads the columns, unless that was done lately and after these rows were made. Call this before they are encoded.
    pub(in crate::sink) async fn refresh(&mut self, rows: &[Row]) -> Result<(), TargetUnavailable> {
        let (now_ns, read_ns) = (clock::cluster_ns(), self.table_read_ns);
        let is_recent = Duration::from_nanos(now_ns.abs_diff(read_ns)) < TABLE_SCHEMA_REFRESH_EVERY;
        // A row with a reason is a dead letter that is tried again, probably after a change of the table.
        if !is_recent || rows.iter().any(|row| row.id.at_ns >= read_ns || row.reason.is_some()) {
            (self.table, self.table_read_ns) = (TableSchema::read(&self.client, &self.config).await?, now_ns);
        }
        Ok(())
    }

    /// Asks whether the table takes rows, by inserting none. That needs the right for the columns that every row fills,
    /// or else for any one.
    pub(in crate::sink) async fn probe(&self) -> Result<(), TargetUnavailable> {
        let mut result = Ok(0);
        for shape in self.table.minimal_row_shapes() {
            result = self.insert(&[(&shape, "[]".to_owned())], WritePurpose::Evidence).await;
            if result.is_ok() {
                break;
            }
        }
        result.map(drop).map_err(|error| TargetUnavailable::because(cause(&error)))
    }

    /// Inserts all of these JSON arrays or none. Returns the number of rows that the server reports.
    async fn insert(
        &self,
        groups: &[(&RowShape, String)],
        purpose: WritePurpose,
    ) -> Result<u64, tokio_postgres::Error> {
        let inserts = groups.iter().map(|(shape, rows)| async move {
            self.client.execute_typed(&self.table.statement(shape), &[(rows, Type::TEXT)]).await
        });
        // The requests leave in the order of their first poll, without a round trip between them.
        let (begun, counts) = join(self.client.batch_execute(&self.begin), join_all(inserts)).await;
        let count = begun.and(counts.into_iter().sum());
        let end = match (&count, purpose) {
            (Ok(_), WritePurpose::Write) => "COMMIT",
            (Ok(_), WritePurpose::Evidence) => {
                let checked = self.client.batch_execute("SET CONSTRAINTS ALL IMMEDIATE").await;
                return checked.and(self.client.batch_execute("ROLLBACK").await).and(count);
            }
            (Err(_), _) => "ROLLBACK",
        };
        let ended = self.client.batch_execute(end).await;
        count.and_then(|count| ended.map(|()| count))
    }

    /// Returns whether the log has not had a remark about this field yet. The empty name stands for the table.
    fn is_first_log_about_field(&mut self, about: &str) -> bool {
        self.reported.len() < REPORTED_UNKNOWN_FIELDS_MAX && self.reported.insert(about.into())
    }
}

impl SinkTarget for PostgresTable {
    type Item = EncodedPostgresRow;

    const REHEARSES: bool = true;

    fn encode(&mut self, row: &Row) -> Result<EncodedPostgresRow, RuleFailure> {
        let mut left_out = Vec::new();
        let item = EncodedPostgresRow::of(row, &self.table, &mut left_out);
        for field in left_out {
            if self.is_first_log_about_field(field) {
                tracing::warn!(
                    sink = self.sink,
                    field,
                    "the table has no column for this field: check the rule, or add one"
                );
            }
        }
        if item.as_ref().is_ok_and(|item| self.table.upserts_without_recency_check(&item.shape))
            && self.is_first_log_about_field("")
        {
            tracing::warn!(
                sink = self.sink,
                "the table cannot tell a late row from a new one: give it a column id of type uuid, or name one with newer_by"
            );
        }
        item
    }

    async fn send(
        &mut self,
        items: &[EncodedPostgresRow],
        purpose: WritePurpose,
    ) -> Result<TargetConfirmation, WriteFailure> {
        // Neighbours with the same columns share a statement.
        let groups = items.chunk_by(|one, next| one.shape == next.shape).map(|group| {
            let rows = group.iter().map(|item| &item.json[..]).collect::<Vec<_>>().join(&b',');
            (&group[0].shape, format!("[{}]", String::from_utf8_lossy(&rows)))
        });
        match self.insert(&groups.collect::<Vec<_>>(), purpose).await {
            Ok(count) if self.table.has_reliable_row_count() => Ok(TargetConfirmation {
                skipped: items.len().saturating_sub(count as usize),
                ..TargetConfirmation::all(items.len())
            }),
            Ok(_) => Ok(TargetConfirmation::all(items.len())),
            // The statement could not name the index of `id`. The halving of the batch finds the rows that repeat.
            Err(error)
                if let ([item], Some(error)) = (items, error.as_db_error())
                    && self.table.is_repeat(&item.shape, error) =>
            {
                Ok(TargetConfirmation { skipped: 1, ..TargetConfirmation::all(1) })
            }
            Err(error) => Err(WriteFailure::of(blame(&error, items[0].made_ns), items.len(), cause(&error))),
        }
    }
}
