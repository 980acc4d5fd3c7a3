use std::time::Duration;

use rumormq_rules::{Row, RowId, RowOrigin, RuleFailure, Value};
use serde_json::json;

use super::SinkConfig;
use super::targets::TargetConfig;
use super::writing::{
    SinkTarget, TargetConfirmation, WriteAttemptOutcome, WriteFailure, WriteFailureBlame, WritePurpose,
    write_rows_until_failure,
};

fn config(table: serde_json::Value) -> Result<SinkConfig, String> {
    let mut table = table;
    table["name"] = "s".into();
    serde_json::from_value(table).map_err(|error| error.to_string())
}

fn row(fields: serde_json::Value) -> Row {
    Row {
        id: RowId::default(),
        origin: RowOrigin::default(),
        fields: serde_json::from_value(fields).unwrap(),
        reason: None,
    }
}

/// It cannot encode numbers that end with 3, takes ten rows at a time, and calls the multiples of 25 bad.
#[derive(Default)]
struct Picky {
    written: Vec<i128>,
}

impl SinkTarget for Picky {
    type Item = i128;

    fn encode(&mut self, row: &Row) -> Result<i128, RuleFailure> {
        match row.fields["n"] {
            Value::Int(number) if number % 10 != 3 => Ok(number),
            _ => Err("unlucky".into()),
        }
    }

    async fn send(&mut self, items: &[i128], _: WritePurpose) -> Result<TargetConfirmation, WriteFailure> {
        let items = &items[..items.len().min(10)];
        if items.iter().any(|number| number % 25 == 0) {
            return Err(WriteFailure::of(
                WriteFailureBlame::Data,
                items.len(),
                format!("request {}: round", items[0]),
            ));
        }
        self.written.extend(items);
        Ok(TargetConfirmation::all(items.len()))
    }
}

#[tokio::test(start_paused = true)]
async fn an_attempt_ends_with_the_first_failure_and_counts_in_rows() {
    let (rows, mut target): (Vec<_>, _) = ((1..50).map(|n| row(json!({"n": n}))).collect(), Picky::default());
    let WriteAttemptOutcome { done, refused, failure, .. } =
        write_rows_until_failure(&mut target, &rows, WritePurpose::Write, Duration::MAX).await;
    assert_eq!(target.written, (1..=22).filter(|n| n % 10 != 3).collect::<Vec<_>>());
    assert_eq!((done, refused.iter().map(|it| it.0).collect::<Vec<_>>()), (23, vec![2, 12, 22]));
    assert_eq!(failure.map(|it| (it.blame, it.among)), Some((WriteFailureBlame::Data, 11)));
}

#[tokio::test(start_paused = true)]
async fn a_dead_letter_that_fails_as_before_needs_no_evidence() {
    for (reason, blame) in
        [("request 7: round", WriteFailureBlame::Row), ("too long", WriteFailureBlame::Data)]
    {
        let letter = Row { reason: Some(reason.to_owned()), ..row(json!({"n": 25})) };
        let result =
            write_rows_until_failure(&mut Picky::default(), &[letter], WritePurpose::Write, Duration::MAX)
                .await;
        assert_eq!(result.failure.map(|it| it.blame), Some(blame));
    }
}

#[test]
fn failures_are_alike_if_only_numbers_paths_and_remarks_differ() {
    let failure = WriteFailure::of(
        WriteFailureBlame::Data,
        1,
        r#"status 400: {"trace":"a1f","error":"no route /d/x (pump)"}"#,
    );
    assert!(failure.has_similar_reason(r#"status 400: {"trace":"7be","error":"no route /d/y (fan)"}"#));
    assert!(!failure.has_similar_reason(r#"status 400: {"trace":"a1f","error":"no value /d/x (pump)"}"#));
}

fn influx_line(keys: serde_json::Value, fields: serde_json::Value) -> Result<String, String> {
    let mut table = keys;
    (table["influxdb"], table["database"]) = ("http://h".into(), "d".into());
    let TargetConfig::InfluxDb(influx) = config(table)?.target else { panic!("another target") };
    influx.format.line(&row(fields)).map_err(|failure| failure.0)
}

#[test]
fn nested_numbers_and_tags_are_beside_their_object() {
    let keys = json!({"tags": ["m_id"], "integers": ["m_a_n"]});
    let fields = json!({"m": {"kwh": 7.5, "id": "x", "a": {"n": 2, "b\\": 1}, "v": 1}, "m_v": 9});
    let json = r#""{\"a\":{\"b\\\\\":1,\"n\":2},\"id\":\"x\",\"kwh\":7.5,\"v\":1}""#;
    assert_eq!(influx_line(keys, fields), Ok(format!("s,m_id=x m={json},m_v=9,m_a_n=2i,m_kwh=7.5 0\n")));
}

#[test]
fn a_row_names_its_measurement_and_a_field() {
    let keys = || json!({"measurement": "${kind}", "field_names": {"v": "${what}_now"}});
    let line = |kind: &str| influx_line(keys(), json!({"kind": kind, "what": "a,b", "v": 1}));
    assert_eq!(line("air x"), Ok("air\\ x a\\,b_now=1 0\n".to_owned()));
    ["#air", "a=b", "a\nb", ""].into_iter().for_each(|kind| assert!(line(kind).is_err(), "{kind}"));
}

#[test]
fn a_time_is_a_number_or_its_digits_or_rfc_3339() {
    for (time, nanoseconds) in [
        (json!(1_790_000_000), 1_790_000_000_000_000_000_u64),
        (json!("1790000000"), 1_790_000_000_000_000_000),
        (json!("1790000000123"), 1_790_000_000_123_000_000),
        (json!("1790000000.5"), 1_790_000_000_500_000_000),
        (json!("2026-09-21T16:13:20+02:00"), 1_790_000_000_000_000_000),
    ] {
        assert_eq!(
            influx_line(json!({}), json!({"v": 1, "time": time})),
            Ok(format!("s v=1 {nanoseconds}\n"))
        );
    }
    assert!(
        influx_line(json!({}), json!({"v": 1, "time": "noon"})).is_err_and(|it| it.starts_with("time: "))
    );
}

#[cfg(feature = "postgres")]
#[test]
fn the_files_in_an_address_of_postgresql_are_those_of_the_keys() {
    let files = |address: &str| {
        let credentials = config(json!({"postgres": address, "table": "t"})).expect(address).credentials;
        (credentials.ca_file, credentials.identity)
    };
    let all = (Some("/a b/ca".into()), Some(("c".into(), "k".into())));
    assert_eq!(files("postgres://h/d?sslrootcert=/a%20b/ca&sslmode=verify-full&sslcert=c&sslkey=k"), all);
    assert_eq!(files("sslcert=c host=h sslrootcert = '/a b/ca' sslkey=k"), all);
    assert_eq!(files("postgres://h/d?sslrootcert=system"), (None, None));
}

#[test]
fn a_row_is_one_line_of_influxdb_or_is_refused() {
    let table =
        json!({"influxdb": "http://h", "database": "d", "tags": ["room"], "integers": ["n"], "time": "at"});
    let TargetConfig::InfluxDb(influx) = config(table).unwrap().target else { panic!("another target") };
    let line = |fields| influx.format.line(&row(fields)).map_err(|failure| failure.0);
    assert_eq!(
        line(
            json!({"room": "a b,c=d", "n": 3.0, "t": 21, "say": "\"x\\", "on": true, "none": null, "at": 1767225600.5})
        ),
        Ok("s,room=a\\ b\\,c\\=d n=3i,on=true,say=\"\\\"x\\\\\",t=21 1767225600500000000\n".to_owned())
    );
    assert_eq!(line(json!({"t": 1, "at": null})), Ok("s t=1 0\n".to_owned()));
    for (name, value) in
        [("room", json!("a\\")), ("say", json!("a\nb v=1")), ("n", json!(1.5)), ("t", json!(u64::MAX))]
    {
        assert!(line(json!({name: value, "v": 1, "at": 1})).unwrap_err().starts_with(name));
    }
}

#[test]
fn mistakes_in_a_table_are_named() {
    for (table, expected) in [
        (json!({}), "give it one of"),
        (json!({"http": "http://h", "republish": "t"}), "give it one of"),
        (json!({"http": "http://h", "table": "t"}), "table has no meaning with http"),
        (json!({"http": "http://${host}/a"}), "cannot choose the host"),
        (json!({"http": "http://h${a}"}), "cannot choose the host"),
        (json!({"http": "http://user:secret@h/"}), "without a user"),
        (json!({"http": "http://h", "tls_ca_file": "ca.pem"}), "write https://"),
        (json!({"http": "http://h", "headers": {"x": "${a}"}}), "the same for all rows"),
        (json!({"http": "http://h", "format": "csv"}), "array, lines, row"),
        (json!({"http": "http://h", "username": "u"}), "goes together"),
        (json!({"republish": "a/#"}), "no topic"),
        (json!({"republish": "$SYS/${a}"}), "cannot be below"),
        (json!({"republish": "a", "value": "{\"t\": ${t}}"}), "names one field"),
        (json!({"republish": "a", "batch_rows": 0}), "from 1 to 100000"),
        (json!({"influxdb": "http://h"}), "needs database"),
        (json!({"influxdb": "http://h", "database": "d", "measurement": "#${a}"}), "not a plain name"),
    ] {
        let mistake = config(table).unwrap_err();
        assert!(
            mistake.starts_with("sink s: ") && mistake.contains(expected) && !mistake.contains("secret"),
            "{mistake}"
        );
    }
}
