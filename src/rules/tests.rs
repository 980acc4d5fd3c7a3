use rumormq_mqtt::topic::Topic;
use serde_json::{Value as Json, json};

use super::*;

const NOW_NS: u64 = 1_767_225_600_123_456_789;

pub(super) fn run(sql: &str, payload: &[u8]) -> Result<Json, String> {
    let statement = Statement::parse(sql).map_err(|mistake| mistake.to_string())?;
    let field = |name: &str| match name {
        "topic" => "farm/barn/air".into(),
        "clientid" => "probe".into(),
        _ => Value::Null,
    };
    let (input, mut ids, mut rows) = (
        RuleInput::new(statement.first_event(), payload, &field, NOW_NS),
        RowIdGenerator::new(7),
        Vec::new(),
    );
    let result = statement.run(&input, &mut || ids.next(NOW_NS), &mut |id, fields| {
        let row = Row { id, origin: RowOrigin::default(), fields, reason: None };
        assert_eq!(Row::decode(&row.encode()?).as_ref(), Some(&row));
        rows.push(serde_json::to_value(&row.fields).unwrap());
        Ok(())
    });
    result.map(|()| rows.into()).map_err(|failure| failure.0)
}

#[track_caller]
fn rows(sql: &str, payload: Json) -> Json {
    run(sql, payload.to_string().as_bytes()).unwrap()
}

#[track_caller]
pub(super) fn all_give(cases: &[(&str, Json)]) {
    let payload =
        json!({"a": [10, 20, 30], "o": {"x": {"y": 1}, "a-b": 2}, "null": null, "inner": "{\"z\":5}"});
    for (expression, expected) in cases {
        let rows = run(&format!("SELECT {expression} AS v FROM \"#\""), payload.to_string().as_bytes());
        assert_eq!(rows, Ok(json!([{"v": expected}])), "{expression}");
    }
}

#[test]
fn long_whole_numbers_keep_their_digits() {
    let json = r#"["ü\"1e30\\",1e+30,18446744073709551615,89014103211118510720,{"a":-9223372036854775809}]"#;
    let value = Value::parse_json(json.as_bytes()).unwrap();
    assert_eq!(value.to_text().unwrap().replace(",1e30", ",1e+30"), json);
    assert_eq!(value.to_shown()[3], "89014103211118510720");
}

#[test]
fn operators_and_paths() {
    all_give(&[
        ("1 + 2 * 3 - -4", json!(11)),
        ("(1 + 2) / 2", json!(1.5)),
        ("-7 div 2 + 7 MOD 4", json!(0)),
        ("'a' + 1 + 'it''s'", json!("a1it's")),
        ("'10' > 9 AND '10' < '9' AND 1 = 1.0 AND true = 'true' AND 'a' <> 1", json!(true)),
        ("topic =~ 'farm/+/air' AND NOT topic =~ 'farm/+'", json!(true)),
        ("CASE payload.a[2] WHEN 10 THEN 'a' WHEN 20 THEN 'b' END", json!("b")),
        ("CASE WHEN payload.none > 1 THEN 1 END", json!(null)),
        ("[payload.a[1], payload.a[-1], payload.a[4], payload.a[2..-1]]", json!([10, 30, null, [20, 30]])),
        (
            "[payload.o.x.y, payload.o.'a-b', payload.o.\"a-b\", payload.inner.z, payload.a.b]",
            json!([1, 2, 2, 5, null]),
        ),
        ("18446744073709551615 - 1 -- a comment\n", json!(18446744073709551614u64)),
    ]);
}

#[test]
fn null_is_unknown() {
    all_give(&[
        (
            "[payload.none, payload.null > 3, payload.none + 'a', upper(payload.none), NOT payload.none]",
            json!([null, null, null, null, null]),
        ),
        ("[is_null(payload.null), is_null(payload.none), payload.a IS NOT NULL]", json!([true, true, true])),
        ("[payload.none OR true, payload.none AND false, payload.none OR false]", json!([true, false, null])),
        ("[3 NOT IN (1, 2), NOT (false OR 1 = 2), payload.none NOT IN (1)]", json!([true, true, null])),
    ]);
}

#[test]
fn functions_of_texts_and_collections() {
    all_give(&[
        ("json_encode(json_decode('{\"b\": [1, 2.5]}'))", json!("{\"b\":[1,2.5]}")),
        ("[is_json(payload), is_json('{')]", json!([true, false])),
        (
            "[nth(2, payload.a), first(payload.a), last(payload.a), length(payload.a), first([])]",
            json!([20, 10, 30, 3, null]),
        ),
        ("[contains(20, payload.a), contains(21, payload.a)]", json!([true, false])),
        (
            "[split('a;;b', ';'), split('a;;b', ';', 'notrim'), split('a;b;c', ';', 'trailing')]",
            json!([["a", "b"], ["a", "", "b"], ["a;b", "c"]]),
        ),
        ("[tokens('a,b;;c', ';,'), tokens('a\nb', ',', 'nocrlf')]", json!([["a", "b", "c"], ["a", "b"]])),
        (
            "[concat('v', 4), concat(['a', 'b']), upper('äb'), lower('ÄB'), trim(' a\n'), trim('xax', 'x')]",
            json!(["v4", "ab", "ÄB", "äb", "a", "a"]),
        ),
        ("[substr('häuser', 1), substr('häuser', 1, 2)]", json!(["äuser", "äu"])),
        (
            "[replace('a.b.c', '.', '-'), replace('a.b.c', '.', '', 'leading'), replace('a.b.c', '.', '', 'trailing')]",
            json!(["a-b-c", "ab.c", "a.bc"]),
        ),
        (
            r"[regex_match('a12', '^a\d+$'), regex_replace('a1 b2', '([a-z])(\d)', '\2\1$&')]",
            json!([true, "1a$a1 2b$b2"]),
        ),
        (
            "[map_get('x.y', payload.o), map_get('q', payload.o, 0), map_put('p.q', 1, payload.o.x)]",
            json!([1, 0, {"y": 1, "p": {"q": 1}}]),
        ),
        ("map_to_entries(payload.o.x)", json!([{"key": "y", "value": 1}])),
        (
            "[coalesce(payload.none, payload.null, 3), is_num(1.5), is_num('1'), is_not_null(0)]",
            json!([3, true, false, true]),
        ),
    ]);
}

#[test]
fn functions_of_numbers_bytes_and_times() {
    all_give(&[
        (
            "[str(1), str(0.30000000040), str(2.0), str(true), str([1])]",
            json!(["1", "0.3000000004", "2.0", "true", "[1]"]),
        ),
        (
            "[int('3'), int(-1.5), int(true), round(2.5), floor(2.9), bitand(12, 10)]",
            json!([3, -2, 1, 3, 2, 8]),
        ),
        ("[abs(-2), abs(-2.5), ceil(1.2), strlen('größe')]", json!([2, 2.5, 2, 5])),
        ("[float('12.50'), float(3), float(4.56789, 2)]", json!([12.5, 3.0, 4.57])),
        (
            "[base64_encode('OK;1'), base64_decode('T0s7MQ=='), bin2hexstr('OK'), hexstr2bin('4f4B')]",
            json!(["T0s7MQ==", "OK;1", "4F4B", "OK"]),
        ),
        ("hexstr2bin('FF00')", json!({"base64": "/wA="})),
        ("[subbits(hexstr2bin('9F4E58'), 8), subbits(hexstr2bin('9F4E58'), 5, 8)]", json!([159, 244])),
        ("subbits(hexstr2bin('FEFF'), 1, 16, 'integer', 'signed', 'little')", json!(-2)),
        (
            "[subbits(hexstr2bin('3FC00000'), 1, 32, 'float'), subbits(hexstr2bin('C100'), 1, 16, 'float')]",
            json!([1.5, -2.5]),
        ),
        ("[now_timestamp(), now_timestamp('millisecond')]", json!([1767225600u64, 1767225600123u64])),
        (
            "[now_rfc3339('microsecond'), unix_ts_to_rfc3339(86400)]",
            json!(["2026-01-01T00:00:00.123456+00:00", "1970-01-02T00:00:00+00:00"]),
        ),
        ("rfc3339_to_unix_ts('1970-01-01T02:00:01.5+02:00', 'millisecond')", json!(1500)),
        (
            "format_date('second', '-03:30', '%d.%m.%Y %H:%M:%S %z %:z 5%', 0)",
            json!("31.12.1969 20:30:00 -0330 -03:30 5%"),
        ),
    ]);
}

#[test]
fn conditions_see_the_payload_and_aliases_and_run_first() {
    let payload = json!({"a": 1, "b": 0});
    assert_eq!(
        rows("select payload.a from 't' where payload.b = 0", payload.clone()),
        json!([{"payload": {"a": 1}}])
    );
    assert_eq!(rows("SELECT 1 / payload.b AS q FROM 't' WHERE payload.b != 0", payload.clone()), json!([]));
    assert_eq!(
        rows(
            "SELECT payload.a AS x.a, x.a + 1 AS x.b, json_encode(x) AS j FROM 't' WHERE x.b = 2;",
            payload.clone()
        ),
        json!([{"x": {"a": 1, "b": 2}, "j": "{\"a\":1,\"b\":2}"}])
    );
    assert_eq!(
        rows("SELECT json_decode(payload) AS payload FROM 't' WHERE payload.a = 1", payload.clone()),
        json!([{"payload": payload}])
    );
}

#[test]
fn each_element_gives_a_row_with_its_own_id() {
    let payload = json!({"unit": "V", "cells": [1, 2, 3]});
    let sql = "FOREACH payload.unit AS u, payload.cells AS c DO id, c * 2 AS d, u INCASE d > 2 FROM 't' WHERE u = 'V'";
    let made = rows(sql, payload.clone());
    assert_eq!(
        (&made[0]["d"], &made[1]["d"], &made[1]["u"], &made[2]),
        (&json!(4), &json!(6), &json!("V"), &Json::Null)
    );
    assert_ne!(made[0]["id"], made[1]["id"]);
    let made = rows("FOREACH payload.cells FROM 't'", payload.clone());
    assert_eq!((&made[2]["item"], &made[2]["clientid"]), (&json!(3), &json!("probe")));
    assert_eq!(rows("FOREACH payload.none FROM 't'", payload), json!([]));
}

#[test]
fn the_fields_of_an_object_become_fields_of_the_row() {
    let payload = json!({"on": true, "meter": {"kwh": 7.5}});
    assert_eq!(rows("SELECT payload.* FROM \"m\"", payload.clone()), json!([payload]));
    assert_eq!(
        rows("SELECT payload.meter.*, payload.none.*, clientid FROM 'm'", payload.clone()),
        json!([{"kwh": 7.5, "clientid": "probe"}])
    );
    assert_eq!(
        rows("SELECT 'V' AS meter.unit, gunzip(gzip(payload)).* FROM 'm'", payload),
        json!([{"on": true, "meter": {"kwh": 7.5, "unit": "V"}}])
    );
    let payload = json!({"site": {"room": "barn", "t": 0}, "cells": [{"t": 1}, {"t": 2, "room": "yard"}]});
    assert_eq!(
        rows("FOREACH payload.cells DO payload.site.*, item.* FROM 'm'", payload),
        json!([{"room": "barn", "t": 1}, {"room": "yard", "t": 2}])
    );
}

#[test]
fn a_payload_keeps_its_own_names_unless_the_statement_selects_them() {
    let payload = json!({"id": "pump", "event": "start", "clientid": "forged"});
    assert_eq!(rows("SELECT payload.* FROM 'm' WHERE clientid = 'probe'", payload.clone()), json!([payload]));
    for fields in ["payload.*, *", "*, payload.*", "id, event, payload.*, clientid"] {
        let row = &rows(&format!("SELECT {fields}, payload.id AS device FROM 'm'"), payload.clone())[0];
        assert_eq!([&row["event"], &row["clientid"], &row["device"]], ["message.publish", "probe", "pump"]);
        assert_eq!(row["id"].as_str().unwrap().len(), 32);
    }
}

#[test]
fn a_value_that_is_no_object_has_no_fields_and_fails_the_rule() {
    let spread = |payload: &str| run("SELECT payload.* FROM 'm'", payload.as_bytes());
    assert_eq!(spread("21").unwrap_err(), "expected an object before .*, found a whole number");
    assert_eq!(spread("[{}]").unwrap_err(), "expected an object before .*, found an array");
    assert!(spread("on").unwrap_err().starts_with("the payload is no JSON"));
    assert_eq!(spread(""), Ok(json!([{}])));
}

#[test]
fn mistakes_have_their_place_and_a_suggestion() {
    for (sql, expected) in [
        (
            "SELECT clientId FROM 't'",
            "line 1, column 8 of the statement: there is no field clientId: did you mean clientid",
        ),
        (
            "SELECT *\n FROM 't' WHERE topic = \"x\"",
            "line 2, column 25 of the statement: there is no field \"x\": for a string, write 'x'",
        ),
        ("SELECT payload.a[0] AS a FROM 't'", "count from 1"),
        ("SELECT uper(topic) FROM 't'", "did you mean upper?"),
        ("SELECT nth(1) FROM 't'", "takes 2 arguments, not 1"),
        ("SELECT 1 + 1 FROM 't'", "add AS"),
        ("SELECT payload.* AS a FROM 't'", "keep their names"),
        ("SELECT 1 + payload.* FROM 't'", "follows a path"),
        ("SELECT upper(payload.*) FROM 't'", "only at the end of a field"),
        ("FOREACH payload.* FROM 't'", "belongs after DO"),
        ("SELECT * FROM t", "a topic filter in quotes"),
        ("SELECT * FROM 'a/#/b'", "no topic filter"),
        ("SELECT * FROM '$events/client_conected'", "did you mean \"$events/client_connected\"?"),
        ("SELECT payload FROM '$events/client/connected'", "there is no field payload"),
        ("SELECT * FROM 't' WHERE topic LIKE 'a%'", "regex_match"),
        ("SELECT * FROM 't' WHERE payload.a = null", "is_null"),
        ("SELECT * FROM 't' WHERE 1 < qos < 2", "AND"),
        ("SELECT * FROM 't' WHERE regex_match(topic, '(')", "the pattern of regex_match"),
        ("SELECT * FROM 't' WHERE regex_match(topic, payload)", "single quotes"),
        ("SELECT 'a FROM t", "not closed"),
        ("FOREACH payload.a FROM 't' WHERE item > 1", "there is no field item"),
        ("", "expected SELECT or FOREACH but found the end"),
    ] {
        let mistake = run(sql, b"").unwrap_err();
        assert!(mistake.contains(expected), "{sql}: {mistake}");
    }
}

#[test]
fn a_payload_that_is_no_json_fails_only_where_a_path_enters_it() {
    assert_eq!(run("SELECT payload FROM 't'", b"\xff"), Ok(json!([{"payload": {"base64": "/w=="}}])));
    assert!(run("SELECT payload.a FROM 't'", b"on").unwrap_err().starts_with("the payload is no JSON"));
    assert_eq!(run("SELECT payload.a AS a FROM 't' WHERE is_json(payload)", b"on"), Ok(json!([])));
    assert_eq!(run("SELECT payload.a AS a FROM 't'", b"\xef\xbb\xbf{\"a\":1}"), Ok(json!([{"a": 1}])));
}

#[test]
fn depth_and_size_are_limited() {
    let nested = |open: &str, close: &str, times| {
        format!("SELECT {}1{} AS a FROM 't'", open.repeat(times), close.repeat(times))
    };
    assert_eq!(run(&nested("1 + 1 * int(", ")", 60), b""), Ok(json!([{"a": 61}])));
    for sql in
        [nested("(", ")", 5000), nested("NOT ", "", 5000), nested("- ", "", 5000), nested("[", "]", 5000)]
    {
        assert!(run(&sql, b"").unwrap_err().contains("64 levels"));
    }
    assert_eq!(run(&nested("1 + ", "", 5000), b""), Ok(json!([{"a": 5001}])));
    let chained = |field: &str, times| {
        format!("SELECT payload AS a{} FROM 't'", format!(", {field} AS a").repeat(times))
    };
    assert!(run(&chained("a", 900), b"x").unwrap_err().contains("with its aliases"));
    for field in ["a + a", "[a, a]"] {
        assert!(run(&chained(field, 28), &[b'x'; 100_000]).unwrap_err().contains("15 MiB"));
    }
    assert!(
        run("SELECT payload.a FROM 't'", "[".repeat(100_000).as_bytes()).unwrap_err().contains("no JSON")
    );
}

#[test]
fn a_stored_row_of_version_1_is_read() {
    let bytes = b"\x01\x05\x07\x01\x01r\x01c\x00\x00\x00\x02\x01a\x06\x02\x02\x03\x00\x01b\x04\x01x";
    let row = Row::decode(bytes).unwrap();
    assert_eq!((row.id.to_string().as_str(), row.rule()), ("00000000000000050000000000000007", "r"));
    assert_eq!(serde_json::to_value(&row.fields).unwrap(), json!({"a": [-2, null], "b": "x"}));
    assert_eq!(row.encode().unwrap(), bytes);
}

#[test]
fn identifiers_differ_when_the_clock_stands_or_is_set_back() {
    let mut ids = RowIdGenerator::new(1);
    let made = [NOW_NS, NOW_NS, NOW_NS - 1, 5, NOW_NS].map(|now| ids.next(now));
    assert_eq!(made.iter().map(ToString::to_string).collect::<std::collections::BTreeSet<_>>().len(), 5);
    assert_eq!(made[3].at_ns, 5);
}

#[test]
fn a_rule_is_found_once_by_topic_and_by_event() {
    let rule = |name, from| RuleConfig::new(name, &format!("SELECT * FROM {from}"), &["s"]).unwrap();
    let set = SqlRuleSet::new(
        [rule("a", "'a/#', '+/b'"), rule("b", "'#', '$events/#'")],
        &[],
        &SqlRuleSet::default(),
    );
    let found = |topic| {
        set.of_topic(Topic::new(topic).unwrap()).iter().map(|it| it.name.to_string()).collect::<String>()
    };
    assert_eq!([found("a/b"), found("a"), found("c"), found("$SYS/b")], ["ab", "ab", "b", ""]);
    assert!(RuleEvent::NAMED.iter().all(|event| set.of_event(*event).len() == 1));
}
