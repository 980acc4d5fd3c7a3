//! A table of PostgreSQL. A batch is one JSON parameter of a prepared statement, and the server converts the types.

use std::collections::{BTreeSet, HashMap};
use std::error::Error;
use std::net::IpAddr;
use std::time::Duration;

use futures_util::future::try_join_all;
use serde::de::IgnoredAny;
use smol_str::SmolStr;
use tokio::task::JoinSet;
use tokio_postgres::config::{Host, SslMode};
use tokio_postgres::error::DbError;
use tokio_postgres::{Client, Statement};
use tokio_postgres_rustls::MakeRustlsConnect;

use super::nanoseconds;
use crate::machine::clock;
use crate::rules::{Row, RuleFailure, Value, rfc3339};
use crate::sink::SinkConfig;
use crate::sink::config::SinkTable;
use crate::sink::credentials::Secrets;
use crate::sink::writing::{Away, SendError, Target};

/// The table's quoted name, the columns that can be written with their types, and whether a constraint rules out
/// `ON CONFLICT`. A domain counts as its base.
const COLUMNS: &str = "SELECT attrelid::regclass::text, attname::text, coalesce(base.typname, own.typname)::text, \
    EXISTS (SELECT FROM pg_index WHERE indrelid = attrelid AND NOT indimmediate) \
    FROM pg_attribute JOIN pg_type own ON own.oid = atttypid LEFT JOIN pg_type base ON base.oid = own.typbasetype \
    WHERE attrelid = $1::text::regclass AND attnum > 0 AND NOT attisdropped AND attidentity <> 'a' AND attgenerated = '' \
    ORDER BY attnum";
/// A connection reads the columns again after this time, even for rows that are older than its last reading.
const COLUMNS_HOLD: Duration = Duration::from_secs(5);
/// The most prepared statements of a connection, and the most fields without a column that it reports.
const STATEMENTS_MAX: usize = 256;

#[derive(Clone)]
pub struct PostgresConfig {
    server: tokio_postgres::Config,
    table: String,
}

pub struct PostgresTable {
    client: Client,
    _connection: JoinSet<()>,
    sink: String,
    given_name: String,
    quoted_name: String,
    columns: Vec<(String, ColumnKind)>,
    skips_conflicts: bool,
    columns_query: Statement,
    /// When the columns were read, in nanoseconds since 1970.
    columns_read_ns: u64,
    /// By the indexes of their columns.
    statements: HashMap<Vec<usize>, Statement>,
    reported: BTreeSet<SmolStr>,
}

/// The types of columns, as far as values are encoded differently for them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ColumnKind {
    Bytes,
    Json,
    Time,
    Integer,
    /// It can hold the identifier of a row.
    Text,
    Other,
}

/// The indexes of a row's columns, and the row as JSON.
pub struct PostgresItem(Vec<usize>, Vec<u8>);

impl PostgresConfig {
    pub(in crate::sink) fn of(table: &SinkTable) -> Result<PostgresConfig, String> {
        // The certificate and the name of a server are checked with any TLS.
        let url = table.postgres.as_deref().unwrap_or_default();
        let url = url
            .replace("sslmode=verify-full", "sslmode=require")
            .replace("sslmode=verify-ca", "sslmode=require");
        let advice = "postgres is not an address such as postgres://user@host/database";
        let mut server: tokio_postgres::Config =
            url.parse().map_err(|error| format!("{advice}: {}", cause(&error)))?;
        if server.get_hosts().is_empty() {
            return Err(format!("{advice}: it names no host"));
        }
        let has_files = table.tls_ca_file.is_some() || table.tls_certificate_file.is_some();
        match server.get_ssl_mode() {
            SslMode::Disable if has_files => {
                return Err("with sslmode=disable, the certificates would not be used".to_owned());
            }
            SslMode::Prefer if !has_files && server.get_hosts().iter().all(is_local) => {
                server.ssl_mode(SslMode::Disable)
            }
            SslMode::Prefer => server.ssl_mode(SslMode::Require),
            _ => &mut server,
        };
        table.username.as_ref().inspect(|user| _ = server.user(*user));
        if server.get_application_name().is_none() {
            server.application_name("rumormq");
        }
        match table.table.clone().ok_or("postgres needs table")? {
            table if table.contains("${") => {
                Err("table has a ${...}: rows cannot choose the table".to_owned())
            }
            table => Ok(PostgresConfig { server, table }),
        }
    }
}

fn is_local(host: &Host) -> bool {
    match host {
        Host::Tcp(name) => {
            name == "localhost" || name.parse().is_ok_and(|address: IpAddr| address.is_loopback())
        }
        Host::Unix(_) => true,
    }
}

impl PostgresTable {
    pub(in crate::sink) async fn open(
        config: &PostgresConfig,
        SinkConfig { name: sink, timeout, .. }: &SinkConfig,
        secrets: Secrets,
    ) -> Result<PostgresTable, Away> {
        let mut server = config.server.clone();
        secrets.password.inspect(|password| _ = server.password(password.as_bytes()));
        let (client, connection) =
            server.connect(MakeRustlsConnect::new(secrets.tls)).await.map_err(|error| {
                let is_of_tls = error.to_string().contains("TLS");
                let advice = if is_of_tls {
                    "; give tls_ca_file, or add ?sslmode=disable to go without TLS"
                } else {
                    ""
                };
                Away::because(format!("{}{advice}", cause(&error)))
            })?;
        let mut task = JoinSet::new();
        // The client gets the error of a connection that ends.
        task.spawn(async move { drop(connection.await) });
        // The server would otherwise go on with a statement that the sink has given up, one more after each attempt.
        let limit = format!("SET statement_timeout = {}", timeout.as_millis());
        client.batch_execute(&limit).await.map_err(|error| Away::because(cause(&error)))?;
        let mut table = PostgresTable {
            columns_query: client.prepare(COLUMNS).await.map_err(|error| Away::because(cause(&error)))?,
            client,
            _connection: task,
            sink: sink.to_owned(),
            given_name: config.table.clone(),
            quoted_name: String::new(),
            columns: Vec::new(),
            skips_conflicts: true,
            columns_read_ns: 0,
            statements: HashMap::new(),
            reported: BTreeSet::new(),
        };
        table.refresh(&[]).await.map(|()| table)
    }

    /// Reads the columns, unless that was done lately and after these rows were made. Call this before they are encoded.
    pub(in crate::sink) async fn refresh(&mut self, rows: &[Row]) -> Result<(), Away> {
        let (now_ns, read_ns) = (clock::wall_ns(), self.columns_read_ns);
        let is_recent = Duration::from_nanos(now_ns.abs_diff(read_ns)) < COLUMNS_HOLD;
        // A row with a reason is a dead letter that is tried again, probably after a change of the table.
        if is_recent && rows.iter().all(|row| row.id.at_ns < read_ns && row.reason.is_none()) {
            return Ok(());
        }
        let found = self
            .client
            .query(&self.columns_query, &[&self.given_name])
            .await
            .map_err(|error| Away::because(cause(&error)))?;
        let kind = |name: &str| match name {
            "bytea" => ColumnKind::Bytes,
            "json" | "jsonb" => ColumnKind::Json,
            "timestamptz" | "timestamp" | "date" => ColumnKind::Time,
            "int2" | "int4" | "int8" => ColumnKind::Integer,
            "text" | "varchar" | "bpchar" | "uuid" => ColumnKind::Text,
            _ => ColumnKind::Other,
        };
        let text = |row: &tokio_postgres::Row, at: usize| row.try_get::<_, String>(at).unwrap_or_default();
        let first = found.first().ok_or_else(|| Away::because("the table has no column"))?;
        let (name, skips_conflicts) = (text(first, 0), !first.try_get(3).unwrap_or(false));
        let columns: Vec<_> = found.iter().map(|row| (text(row, 1), kind(&text(row, 2)))).collect();
        if (&name, &columns, skips_conflicts) != (&self.quoted_name, &self.columns, self.skips_conflicts) {
            (self.quoted_name, self.columns, self.skips_conflicts) = (name, columns, skips_conflicts);
            self.statements.clear();
        }
        self.columns_read_ns = now_ns;
        Ok(())
    }

    async fn statement(&mut self, columns: &[usize]) -> Result<Statement, tokio_postgres::Error> {
        if let Some(statement) = self.statements.get(columns) {
            return Ok(statement.clone());
        }
        let names: Vec<_> =
            columns.iter().map(|at| format!("\"{}\"", self.columns[*at].0.replace('"', "\"\""))).collect();
        let (table, names) = (&self.quoted_name, names.join(", "));
        let conflicts = if self.skips_conflicts { "ON CONFLICT DO NOTHING" } else { "" };
        let sql = format!(
            "INSERT INTO {table} ({names}) SELECT {names} FROM json_populate_recordset(NULL::{table}, $1::text::json) \
             {conflicts}"
        );
        let statement = self.client.prepare(&sql).await?;
        if self.statements.len() < STATEMENTS_MAX {
            self.statements.insert(columns.to_vec(), statement.clone());
        }
        Ok(statement)
    }

    /// Inserts all rows or none. Neighbours with the same columns share a statement.
    async fn insert(&mut self, items: &[PostgresItem]) -> Result<(), tokio_postgres::Error> {
        let mut groups = Vec::new();
        for group in items.chunk_by(|one, next| one.0 == next.0) {
            let rows = group.iter().map(|item| &item.1[..]).collect::<Vec<_>>().join(&b',');
            groups
                .push((self.statement(&group[0].0).await?, format!("[{}]", String::from_utf8_lossy(&rows))));
        }
        if let [(statement, rows)] = &groups[..] {
            return self.client.execute(statement, &[rows]).await.map(drop);
        }
        let transaction = self.client.transaction().await?;
        try_join_all(groups.iter().map(|(statement, rows)| transaction.execute_raw(statement, [rows])))
            .await?;
        transaction.commit().await
    }

    /// Inserts no row. This fails if the table takes none, for example without the right to insert.
    async fn insert_nothing(&mut self, columns: &[usize]) -> Result<(), tokio_postgres::Error> {
        let statement = self.statement(columns).await?;
        self.client.execute(&statement, &[&"[]"]).await.map(drop)
    }

    /// Asks whether the table takes rows. That needs the right for the column of identifiers, or else for any one.
    pub(in crate::sink) async fn probe(&mut self) -> Result<(), Away> {
        let mut result = Ok(());
        let id = self.column_of("id").filter(|at| self.columns[*at].1 == ColumnKind::Text);
        for column in id.map_or(0..self.columns.len(), |at| at..at + 1) {
            result = self.insert_nothing(&[column]).await;
            if result.is_ok() {
                break;
            }
        }
        result.map_err(|error| Away::because(cause(&error)))
    }

    /// Returns whether a row is the cause of an error.
    async fn is_of_row(&mut self, error: &DbError, items: &[PostgresItem]) -> bool {
        match error.code().code().split_at_checked(2).unwrap_or_default() {
            // Wrong data, a broken constraint, a check of a view, a value beyond a limit, or an exception of a trigger.
            ("22" | "23" | "44" | "54" | "P0", _) => true,
            // A policy for rows has the code of a missing right.
            ("42", "501") => error.routine() == Some("ExecWithCheckOptions"),
            // The connection, the transaction, a lock, or the server's resources and files.
            ("08" | "25" | "26" | "28" | "3D" | "40" | "53" | "55" | "57" | "58" | "72" | "F0" | "HV", _)
            | ("XX", "001" | "002") => false,
            // Types and triggers report a wrong value with any other code.
            _ => self.insert_nothing(&items[0].0).await.is_ok(),
        }
    }

    fn column_of(&self, field: &str) -> Option<usize> {
        let exact = self.columns.iter().position(|(name, _)| name == field);
        exact.or_else(|| self.columns.iter().position(|(name, _)| name.eq_ignore_ascii_case(field)))
    }
}

impl Target for PostgresTable {
    type Item = PostgresItem;

    fn encode(&mut self, row: &Row) -> Result<PostgresItem, RuleFailure> {
        let (own_id, mut item) =
            (Value::from(row.id.to_string()), PostgresItem(Vec::new(), Vec::with_capacity(256)));
        let id = (!row.fields.contains_key("id")).then_some(("id", &own_id));
        for (field, value) in row.fields.iter().map(|(field, value)| (field.as_str(), value)).chain(id) {
            let is_own_id = field == "id" && *value == own_id;
            let Some(at) = self.column_of(field).filter(|at| !item.0.contains(at)) else {
                // `SELECT *` has many fields that few tables want.
                let is_selected = !is_own_id && !row.fields.contains_key("event");
                if is_selected && self.reported.len() < STATEMENTS_MAX && self.reported.insert(field.into()) {
                    tracing::warn!(
                        sink = self.sink,
                        field,
                        "the table has no column for this field: check the rule, or add one"
                    );
                }
                continue;
            };
            let (name, kind) = &self.columns[at];
            if is_own_id && (*kind != ColumnKind::Text || id.is_some() && item.0.is_empty()) {
                continue;
            }
            item.1.push(if item.0.is_empty() { b'{' } else { b',' });
            append_json(&mut item.1, name);
            item.1.push(b':');
            append_value(&mut item.1, *kind, value)
                .map_err(|reason| RuleFailure(format!("{field}: {reason}")))?;
            item.0.push(at);
        }
        item.1.push(b'}');
        if item.0.is_empty() {
            Err("the table has a column for none of the row's fields".into())
        } else {
            Ok(item)
        }
    }

    async fn send(&mut self, items: &mut [PostgresItem]) -> Result<usize, SendError> {
        let Err(error) = self.insert(items).await else { return Ok(items.len()) };
        match error.as_db_error() {
            Some(refusal) if self.is_of_row(refusal, items).await => {
                Err(SendError::Refused(items.len(), cause(&error)))
            }
            _ => Err(Away::because(cause(&error)).into()),
        }
    }
}

fn append_value(out: &mut Vec<u8>, kind: ColumnKind, value: &Value) -> Result<(), RuleFailure> {
    match (kind, value) {
        (_, Value::Null) => append_json(out, value),
        (ColumnKind::Bytes, _) => append_json(out, &format!("\\x{}", hex::encode(value.to_bytes()?))),
        (ColumnKind::Json, Value::Text(json)) if serde_json::from_str::<IgnoredAny>(json).is_ok() => {
            out.extend_from_slice(json.as_bytes());
        }
        (ColumnKind::Json, _) => append_json(out, value),
        (_, Value::Binary(_)) => return Err("its bytes are not UTF-8, and its column is no bytea".into()),
        (_, Value::Text(text)) if text.contains('\0') => {
            return Err("it has a NUL, and its column is no bytea".into());
        }
        (ColumnKind::Time, Value::Int(_) | Value::Float(_)) => {
            append_json(out, &nanoseconds(value).and_then(rfc3339).ok_or("the time is out of range")?);
        }
        (ColumnKind::Integer, Value::Float(number)) if number.fract() == 0.0 => {
            append_json(out, &(*number as i128))
        }
        _ => append_json(out, value),
    }
    Ok(())
}

fn append_json(out: &mut Vec<u8>, value: &impl serde::Serialize) {
    // Writing texts, numbers and values to memory does not fail.
    let _ = serde_json::to_writer(out, value);
}

/// Returns the message of the server, or the innermost cause.
fn cause(error: &tokio_postgres::Error) -> String {
    let innermost = std::iter::successors(error.source(), |cause| (*cause).source()).last();
    match (error.as_db_error(), innermost) {
        (Some(error), _) => format!("{} (SQLSTATE {})", error.message(), error.code().code()),
        (None, Some(cause)) => format!("{error}: {}", crate::pki::explain(cause)),
        (None, None) => error.to_string(),
    }
}
