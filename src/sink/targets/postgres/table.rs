//! The columns of a table, and the statement that writes rows to them.

use rumormq_machine::clock;
use tokio_postgres::Client;
use tokio_postgres::error::{DbError, SqlState};
use tokio_postgres::types::Type;

use super::errors::cause;
use super::item::RowShape;
use crate::sink::keys::PostgresKeys;
use crate::sink::writing::TargetUnavailable;

/// A row for each column that can be written: its name and its type, for which a domain counts as its base. Each also has
/// the table's whole name, whether the table allows `ON CONFLICT`, and whether the server counts its new rows. It does
/// not where a rule or a trigger puts them into other tables.
const WRITABLE_COLUMNS_QUERY: &str = "WITH own AS (SELECT oid, relnamespace, relname, relkind = 'r' AND relhassubclass AS is_parent, \
        EXISTS (SELECT FROM pg_rewrite WHERE ev_class = pg_class.oid AND ev_type IN ('2', '3')) AS has_rules \
        FROM pg_class WHERE oid = $1::regclass), \
    facts AS (SELECT oid, relnamespace::regnamespace::text || '.' || quote_ident(relname) AS name, \
        NOT has_rules AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = own.oid AND NOT indimmediate) AS conflicts, \
        NOT has_rules AND NOT (is_parent AND EXISTS (SELECT FROM pg_trigger WHERE tgrelid = own.oid \
            AND tgtype & 7 = 7 AND tgname <> 'ts_insert_blocker')) AS counts FROM own) \
    SELECT attname::text, (WITH RECURSIVE types AS (SELECT typname, typbasetype FROM pg_type WHERE oid = atttypid \
        UNION ALL SELECT base.typname, base.typbasetype FROM pg_type base JOIN types ON base.oid = types.typbasetype) \
        SELECT typname::text FROM types WHERE typbasetype = 0), name, conflicts, counts \
    FROM facts JOIN pg_attribute ON attrelid = facts.oid \
    WHERE attnum > 0 AND NOT attisdropped AND attidentity <> 'a' AND attgenerated = '' ORDER BY attnum";
/// A row for each unique index that has the column `$2`, the narrowest first: its name, and its form behind `ON CONFLICT`.
/// The form is null if the user may not read a column of the index, which naming the index needs.
const ID_INDEXES_QUERY: &str = "SELECT relname::text, CASE WHEN indimmediate AND NOT row_security_active(indrelid) \
        AND (has_table_privilege(indrelid, 'SELECT') OR indpred IS NULL AND NOT EXISTS (SELECT FROM unnest(indkey) AS key \
            WHERE has_column_privilege(indrelid, key, 'SELECT') IS NOT TRUE)) \
    THEN (SELECT '(' || string_agg('(' || pg_get_indexdef(indexrelid, place, true) || ')', ', ') || ')' \
        FROM generate_series(1, indnkeyatts) AS place) || coalesce(' WHERE ' || pg_get_expr(indpred, indrelid), '') END \
    FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid JOIN pg_attribute ON attrelid = indrelid AND attname = $2 \
    WHERE indrelid = $1::regclass AND indisunique AND indisvalid AND attnum = ANY ((indkey::int2[])[0:indnkeyatts - 1]) \
    ORDER BY indpred IS NOT NULL, indnkeyatts, indexrelid";
/// The server cuts names to so many bytes.
const POSTGRES_IDENTIFIER_LEN_MAX: usize = 63;
/// An identifier is no row's if its time is so many nanoseconds ahead. Other programs write random ones.
const ROW_ID_TIME_AHEAD_MAX_NS: u64 = 3600 * 1_000_000_000;

/// The keys of a sink that concern its table.
#[derive(Clone)]
pub(super) struct PostgresTableConfig {
    name: String,
    update_on: Vec<String>,
    newer_by: Option<String>,
}

pub(super) struct TableSchema {
    /// Its quoted name with the schema. Without that, a type of the server with the same name would hide the table's.
    name: String,
    columns: Vec<TableColumn>,
    allows_conflicts: bool,
    counts_rows: bool,
    /// The names of the unique indexes with the column `id`. A row that conflicts with one of them has been written before.
    id_indexes: Vec<String>,
    /// The form of one of them behind `ON CONFLICT`, if a statement may name it.
    id_conflict: Option<String>,
    /// The indexes of the columns of `update_on`, and of the column that says which row is newer.
    keys: Vec<usize>,
    newer_by: Option<usize>,
}

pub(super) struct TableColumn {
    pub name: String,
    pub kind: ColumnKind,
}

/// The types of columns, as far as values are encoded differently for them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ColumnKind {
    Bytes,
    Json,
    /// A time with a zone.
    Time,
    /// A time without a zone. The server ignores the offset of a value.
    PlainTime,
    Date,
    Integer,
    /// It can hold the identifier of a row.
    Text,
    Other,
}

impl PostgresTableConfig {
    pub fn of(keys: &PostgresKeys) -> Result<PostgresTableConfig, String> {
        let name = keys.table.clone().ok_or("postgres needs table")?;
        match (&keys.update_on, &keys.newer_by) {
            _ if name.contains("${") => Err("table has a ${...}: rows cannot choose the table".to_owned()),
            (Some(keys), _) if keys.is_empty() => Err("update_on names no column".to_owned()),
            (None, Some(_)) => Err("newer_by needs update_on".to_owned()),
            (keys, newer_by) => Ok(PostgresTableConfig {
                name,
                update_on: keys.clone().unwrap_or_default(),
                newer_by: newer_by.clone(),
            }),
        }
    }
}

impl TableSchema {
    pub async fn read(
        client: &Client,
        config: &PostgresTableConfig,
    ) -> Result<TableSchema, TargetUnavailable> {
        let away = |error| TargetUnavailable::because(cause(&error));
        let found =
            client.query_typed(WRITABLE_COLUMNS_QUERY, &[(&config.name, Type::TEXT)]).await.map_err(away)?;
        let first = found.first().ok_or_else(|| TargetUnavailable::because("the table has no column"))?;
        let column = |row: &tokio_postgres::Row| {
            Ok(TableColumn { name: row.try_get(0)?, kind: kind_of(row.try_get(1)?) })
        };
        let mut table = TableSchema {
            name: first.try_get(2).map_err(away)?,
            columns: found.iter().map(column).collect::<Result<_, _>>().map_err(away)?,
            allows_conflicts: first.try_get(3).map_err(away)?,
            counts_rows: first.try_get(4).map_err(away)?,
            id_indexes: Vec::new(),
            id_conflict: None,
            keys: Vec::new(),
            newer_by: None,
        };
        if let Some(id) = table.column_of("id").map(|(_, column)| column.name.clone()) {
            let parameters = [(&table.name as _, Type::TEXT), (&id as _, Type::TEXT)];
            for index in client.query_typed(ID_INDEXES_QUERY, &parameters).await.map_err(away)? {
                table.id_indexes.push(index.try_get(0).map_err(away)?);
                table.id_conflict = table.id_conflict.or(index.try_get(1).map_err(away)?);
            }
        }
        if !config.update_on.is_empty() && !table.allows_conflicts {
            return Err(TargetUnavailable::because(
                "update_on needs a table without rules and without a DEFERRABLE unique index",
            ));
        }
        let named = |key: &str, name: &String| {
            let missing = || {
                TargetUnavailable::because(format!(
                    "{key} names {name:?}, and the table has no such column to write"
                ))
            };
            table.column_of(name).map(|(at, _)| at).ok_or_else(missing)
        };
        let mut keys: Vec<_> =
            config.update_on.iter().map(|name| named("update_on", name)).collect::<Result<_, _>>()?;
        keys.sort_unstable();
        keys.dedup();
        let newer_by = config.newer_by.as_ref().map(|name| named("newer_by", name)).transpose()?;
        (table.newer_by, table.keys) = (newer_by, keys);
        Ok(table)
    }

    /// Returns the column of a field, with its index.
    pub fn column_of(&self, field: &str) -> Option<(usize, &TableColumn)> {
        let field = &field[..field.floor_char_boundary(POSTGRES_IDENTIFIER_LEN_MAX)];
        let columns = || self.columns.iter().enumerate();
        let exact = columns().find(|(_, column)| column.name == field);
        exact.or_else(|| columns().find(|(_, column)| column.name.eq_ignore_ascii_case(field)))
    }

    /// Returns the indexes of the columns of `update_on`.
    pub fn keys(&self) -> &[usize] {
        &self.keys
    }

    /// Returns whether the server's count for a statement is that of the rows that it has written.
    pub fn has_reliable_row_count(&self) -> bool {
        self.counts_rows
    }

    /// Returns whether the error for such a row says that the table has the row already.
    pub fn is_repeat(&self, shape: &RowShape, error: &DbError) -> bool {
        self.keys.is_empty()
            && self.fills_id(shape)
            && *error.code() == SqlState::UNIQUE_VIOLATION
            && self.id_indexes.iter().any(|index| error.constraint() == Some(index))
    }

    fn fills_id(&self, shape: &RowShape) -> bool {
        self.column_of("id").is_some_and(|(at, _)| shape.columns.contains(&at))
    }

    /// Returns whether such a row replaces another one without a way to tell which is newer.
    pub fn upserts_without_recency_check(&self, shape: &RowShape) -> bool {
        !self.keys.is_empty() && self.recency_column(shape).is_none() && shape.own_id.is_none()
    }

    /// Returns the smallest shapes of rows. A sink can write if the server takes one of them.
    pub fn minimal_row_shapes(&self) -> Vec<RowShape> {
        let id = self.column_of("id").filter(|(_, column)| column.kind == ColumnKind::Text).map(|(at, _)| at);
        let others = id.map_or(0..self.columns.len(), |at| at..at + 1).filter(|at| !self.keys.contains(at));
        let with = |at: Option<usize>| RowShape {
            columns: self.keys.iter().copied().chain(at).collect(),
            own_id: None,
        };
        let shapes: Vec<_> = others.map(|at| with(Some(at))).collect();
        if shapes.is_empty() { vec![with(None)] } else { shapes }
    }

    /// Returns the statement for a JSON array of such rows.
    pub fn statement(&self, shape: &RowShape) -> String {
        let (table, names) = (&self.name, self.column_list_sql(shape.columns.iter().copied(), |name| name));
        // With a row of nulls as the base, the server does not check the domains of the columns that rows leave out.
        let rows = format!("json_populate_recordset(ROW((NULL::{table}).*)::{table}, $1::json) AS fresh");
        if self.keys.is_empty() {
            let index = self.id_conflict.as_ref().filter(|_| self.allows_conflicts && self.fills_id(shape));
            let conflicts = index.map_or_default(|index| format!("ON CONFLICT {index} DO NOTHING"));
            return format!("INSERT INTO {table} ({names}) SELECT {names} FROM {rows} {conflicts}");
        }
        let (keys, ages) = (
            self.column_list_sql(self.keys.iter().copied(), |name| name),
            self.recency_expressions(shape, "fresh"),
        );
        let newest_first: String = ages.iter().map(|age| format!("{age} DESC NULLS LAST, ")).collect();
        // A statement may change each row of the table only once.
        let newest = format!(
            "SELECT DISTINCT ON ({keys}) {names} FROM {rows} ORDER BY {keys}, {newest_first}row_number() OVER () DESC"
        );
        let others = shape.columns.iter().copied().filter(|at| !self.keys.contains(at));
        let action = match self.column_list_sql(others, |name| format!("{name} = excluded.{name}")) {
            changes if changes.is_empty() => "NOTHING".to_owned(),
            changes => format!("UPDATE SET {changes} WHERE {}", self.is_newer_condition_sql(shape)),
        };
        format!("INSERT INTO {table} AS kept ({names}) {newest} ON CONFLICT ({keys}) DO {action}")
    }

    /// Returns the condition under which the row `excluded` replaces the row `kept`. A missing age is the oldest.
    fn is_newer_condition_sql(&self, shape: &RowShape) -> String {
        let ages = self
            .recency_expressions(shape, "excluded")
            .into_iter()
            .zip(self.recency_expressions(shape, "kept"));
        // Two rows may have the same time. With the same identifier they are one row.
        ages.rfold(shape.own_id.is_none().to_string(), |of_equals, (new, old)| {
            format!("CASE WHEN {new} IS NOT DISTINCT FROM {old} THEN {of_equals} ELSE {old} IS NULL OR {new} > {old} END")
        })
    }

    /// Returns the expressions by which a row of this name is newer than another one, the weightiest first.
    fn recency_expressions(&self, shape: &RowShape, row: &str) -> Vec<String> {
        let column = |at: usize| format!("{row}.{}", self.quoted(at));
        let id = shape.own_id.map(|at| {
            // Identifiers begin with their time. A uuid has its first hyphen behind these digits.
            let (id, limit) = (
                format!("upper({}::text) COLLATE \"C\"", column(at)),
                clock::cluster_ns() + ROW_ID_TIME_AHEAD_MAX_NS,
            );
            match row {
                "kept" => format!("(CASE WHEN {id} < '{:08X}' THEN {id} END)", limit >> 32),
                _ => format!("({id})"),
            }
        });
        self.recency_column(shape).map(column).into_iter().chain(id).collect()
    }

    /// Returns the column that says which of two such rows is newer: that of `newer_by`, or else their only time.
    fn recency_column(&self, shape: &RowShape) -> Option<usize> {
        let is_time = |at: &usize| {
            matches!(self.columns[*at].kind, ColumnKind::Time | ColumnKind::PlainTime)
                && !self.keys.contains(at)
        };
        let mut times = shape.columns.iter().copied().filter(is_time);
        match self.newer_by {
            Some(at) => shape.columns.contains(&at).then_some(at),
            None => times.next().filter(|_| times.next().is_none()),
        }
    }

    fn column_list_sql(&self, columns: impl Iterator<Item = usize>, entry: fn(String) -> String) -> String {
        columns.map(|at| entry(self.quoted(at))).collect::<Vec<_>>().join(", ")
    }

    fn quoted(&self, column: usize) -> String {
        format!("\"{}\"", self.columns[column].name.replace('"', "\"\""))
    }
}

fn kind_of(name: &str) -> ColumnKind {
    match name {
        "bytea" => ColumnKind::Bytes,
        "json" | "jsonb" => ColumnKind::Json,
        "timestamptz" => ColumnKind::Time,
        "timestamp" => ColumnKind::PlainTime,
        "date" => ColumnKind::Date,
        "int2" | "int4" | "int8" => ColumnKind::Integer,
        "text" | "varchar" | "bpchar" | "uuid" => ColumnKind::Text,
        _ => ColumnKind::Other,
    }
}
