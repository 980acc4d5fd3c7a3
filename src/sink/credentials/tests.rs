use serde_json::{Value, json};

use super::*;
use crate::sink::SinkConfig;

fn config(mut table: Value) -> Result<SinkConfig, String> {
    table["name"] = "s".into();
    serde_json::from_value(table).map_err(|error| error.to_string())
}

fn with_address(rest: &str) -> Value {
    json!({"http": format!("https://h/{rest}")})
}

fn with_header(header: &str) -> Value {
    let (name, value) = header.split_once(": ").unwrap();
    json!({"http": "https://h/", "headers": {name: value}})
}

#[test]
fn a_secret_is_known_by_its_name_or_by_its_looks() {
    let addresses = [
        "?sv=1&sig=hunter2",
        "?%73ig=hunter2",
        "?code=hunter2",
        "?u=ann&p=hunter2",
        "?X-Amz-Signature=hunter2",
        "?sasToken=hunter2",
        "?apikey=hunter2",
        "?key=${env:A}hunter2",
        "${room}#access_token=hunter2",
        "?appid=0123456789abcdef0123456789abcdef",
        "?x=q8Zr4Kd0%2BxT7mWb2Lc9Vn5Ya%3D",
        "?q8Zr4Kd0xT7mWb2Lc9Vn5Ya",
        "services/T01/B02/q8Zr4Kd0xT7mWb2Lc9Vn5Ya",
    ];
    let headers = [
        "x-functions-key: hunter2",
        "Ocp-Apim-Subscription-Key: hunter2",
        "X-ClickHouse-Key: hunter2==",
        "X-Auth: hunter2",
        "Cookie: a=${env:A}; b=hunter2",
        "Authorization: Splunk hunter2",
        "X-Upstream: Bearer hunter2",
        "X-Honeycomb-Team: q8Zr4Kd0xT7mWb2Lc9Vn5Ya",
    ];
    let postgres =
        ["postgres://u:hunter2/@h/d", "postgres://h/d?%70assword=hunter2", "host=h password = hunter2"];
    let postgres = postgres.iter().filter(|_| cfg!(feature = "postgres"));
    let postgres = postgres.map(|address| json!({"postgres": address, "table": "t"}));
    for table in addresses.map(with_address).into_iter().chain(headers.map(with_header)).chain(postgres) {
        let found = config(table.clone()).unwrap().literal_secrets;
        assert!(
            found.len() == 1 && !found[0].contains("hunter") && !found[0].contains("q8Z"),
            "{table}: {found:?}"
        );
    }
}

#[test]
fn references_and_ordinary_values_are_no_secrets() {
    let addresses = [
        "?sig=${env:SIG}&code=${file:/run/a=b}",
        "?key=${room}&country_code=de&p=2&design=flat&api-version=2016-10-01",
        "?query=INSERT%20INTO%20plant1.air%20FORMAT%20JSONCompactEachRowWithNames&async_insert=1",
        "workflows/0123456789abcdef0123456789abcdef/plant1-line2-cell3-readings",
    ];
    let headers = [
        "Authorization: Bearer ${env:A}",
        "Authorization: Splunk ${env:A}",
        "Cookie: a=${env:A}; b=${env:B}",
        "Content-Type: application/vnd.kafka.json.v2+json",
        "X-Routing-Key: plant",
        "X-Auth-User: ann",
        "X-Tenant-Id: 3f2b8c1e-9a4d-4e7b-8c6f-1d2e3a4b5c6d",
    ];
    for table in addresses.map(with_address).into_iter().chain(headers.map(with_header)) {
        assert_eq!(config(table.clone()).unwrap().literal_secrets, [""; 0], "{table}");
    }
}

#[test]
fn a_reference_is_refused_where_it_would_not_be_filled() {
    for (table, expected) in [
        (json!({"http": "https://${env:HOST}/a"}), "cannot choose the host"),
        (json!({"republish": "a/${file:/etc/a}"}), "republish cannot have"),
        (with_header("A: ${room${env:A}}"), "the same for all rows"),
    ] {
        assert!(config(table).unwrap_err().contains(expected), "{expected}");
    }
}

#[test]
fn every_file_and_variable_passes_the_gate() {
    let mut table = with_address("${file:a}?b=${env:B}");
    table["headers"] = json!({"c": "${file:c}"});
    for key in [
        "username",
        "password_file",
        "token_env",
        "header_file",
        "tls_ca_file",
        "tls_certificate_file",
        "tls_key_file",
    ] {
        table[key] = key.into();
    }
    assert_eq!(config(table).unwrap().credentials.all().count(), 9);
}

#[test]
fn an_answer_shows_no_form_of_a_secret() {
    let redaction = SecretRedactor::of(["a+b/c&d", "1"].into_iter());
    assert_eq!(redaction.apply(r"1 a+b/c&d a%2Bb%2Fc%26d a+b\/c&d a+b/c&amp;d"), "1 *** *** *** ***");
}
