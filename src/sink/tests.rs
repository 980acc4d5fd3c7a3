use std::time::Duration;

use serde_json::json;

use super::SinkConfig;
use super::target::TargetConfig;
use super::writing::{Away, Progress, SendError, Target, write};
use crate::rules::{Row, RowId, RowOrigin, RuleFailure, Value};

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

/// It cannot encode 13, refuses the multiples of 100, and is away from 900 on.
#[derive(Default)]
struct Picky {
    written: Vec<i128>,
    requests: usize,
}

impl Target for Picky {
    type Item = i128;

    fn encode(&mut self, row: &Row) -> Result<i128, RuleFailure> {
        match row.fields["n"] {
            Value::Int(number) if number % 1000 != 13 => Ok(number),
            _ => Err("unlucky".into()),
        }
    }

    async fn send(&mut self, items: &mut [i128]) -> Result<usize, SendError> {
        self.requests += 1;
        let count = items.iter().take_while(|number| **number < 900).count();
        if count == 0 {
            return Err(Away::because("away").into());
        }
        if items[..count].iter().any(|number| number % 100 == 0) {
            return Err(SendError::Refused(count, "round".to_owned()));
        }
        self.written.extend(&items[..count]);
        Ok(count)
    }
}

#[tokio::test(start_paused = true)]
async fn halving_finds_the_refused_rows_and_keeps_the_order() {
    let (rows, mut target): (Vec<_>, _) =
        ((0..1100).map(|n| row(json!({"n": n}))).collect(), Picky::default());
    let Progress { done, refused, away } = write(&mut target, &rows, Duration::from_secs(1)).await;
    assert_eq!((done, away), (900, Some(Away::because("away"))));
    assert_eq!(
        refused.iter().map(|it| it.0).collect::<Vec<_>>(),
        [0, 13, 100, 200, 300, 400, 500, 600, 700, 800]
    );
    assert_eq!(target.written, (0..900).filter(|n| n % 100 != 0 && *n != 13).collect::<Vec<_>>());
    assert!(target.requests < 250, "{} requests", target.requests);
}

#[test]
fn a_row_is_one_line_of_influxdb_or_is_refused() {
    let table =
        json!({"influxdb": "http://h", "database": "d", "tags": ["room"], "integers": ["n"], "time": "at"});
    let TargetConfig::InfluxDb(influx) = config(table).unwrap().target else { panic!("another target") };
    let line = |fields| influx.line(&row(fields)).map_err(|failure| failure.0);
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
        (json!({"republish": "a", "batch_rows": 0}), "from 1 to 10000"),
        (json!({"influxdb": "http://h"}), "needs database"),
    ] {
        let mistake = config(table).unwrap_err();
        assert!(
            mistake.starts_with("sink s: ") && mistake.contains(expected) && !mistake.contains("secret"),
            "{mistake}"
        );
    }
}
