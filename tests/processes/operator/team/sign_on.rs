//! Operators from a proxy's headers and from JWTs, and the API with TLS.

use std::process::Command;

use serde_json::{Value, json};
use support::certificates::Authority;
use support::directory::Directory;
use support::processes::Launch;
use support::tokens::{hs256, token};

use super::{add_operator, with_token};

#[test]
fn a_trusted_proxy_names_the_operator_its_groups_and_its_address() {
    let launch = |proxies| {
        let launch = Launch::new("n1")
            .flag("--http-trusted-proxies", proxies)
            .flag("--http-roles", "ops=admin,staff=viewer");
        launch
            .flag("--http-operator-header", "Remote-User")
            .flag("--http-role-header", "Remote-Groups")
            .start()
    };
    let (trusting, other) = (launch("127.0.0.1"), launch("192.0.2.7"));
    let ban = |node: &support::processes::Process, groups, more: (&str, &str)| {
        let headers = [("remote-user", "ada@example.org"), ("remote-groups", groups), more];
        node.request("POST", "/api/v1/bans", &headers, r#"{"client": "c"}"#).status
    };
    let forwarded = ("x-forwarded-for", "198.51.100.1, 192.0.2.1");
    assert_eq!(
        ["staff", "admin", "staff, ops"].map(|groups| ban(&trusting, groups, forwarded)),
        [403, 403, 200]
    );
    let as_admin = [("remote-user", "ada@example.org"), ("remote-groups", "ops")];
    let entry = &trusting.request("GET", "/api/v1/audit?kind=change", &as_admin, "").body["entries"][0];
    assert_eq!(trusting.call("POST", "/api/v1/bans", r#"{"client": "c"}"#).0, 403, "the proxy names nobody");
    assert_eq!(json!([entry["operator"], entry["address"]]), json!(["ada@example.org", "192.0.2.1"]));
    assert_eq!(
        ban(&trusting, "ops", ("sec-fetch-site", "cross-site")),
        403,
        "another page has the browser send it"
    );
    assert_eq!(
        ban(&trusting, "ops", ("host", "rebound.example")),
        403,
        "a page on this machine writes the header"
    );
    assert_eq!(ban(&other, "ops", ("accept", "*/*")), 403);
}

#[test]
fn a_jwt_names_the_operator_and_its_role() {
    const SECRET: &str = "a secret of at least thirty-two bytes";
    let directory = Directory::new("team-jwt");
    let launch = Launch::new("n1")
        .flag("--http-jwt-key-file", &directory.write("key", SECRET))
        .flag("--http-jwt-audience", "console");
    let node = launch
        .flag("--http-jwt-name-claim", "email")
        .flag("--http-jwt-role-claim", "realm_access.roles")
        .start();
    let rights = |secret: &str, audience, expires: u64| {
        let claims = json!({"email": "ada@example.org", "aud": audience, "exp": expires, "realm_access": {"roles": ["publisher", "x"]}});
        with_token(
            &node,
            &token(&json!({"alg": "HS256"}), &claims, hs256(secret.as_bytes())),
            "GET",
            "/api/v1/rights",
            Value::Null,
        )
    };
    let accepted = rights(SECRET, "console", 9_000_000_000).body;
    assert_eq!(
        json!([accepted["operator"], accepted["role"], accepted["may_change"]]),
        json!(["ada@example.org", "publisher", false])
    );
    for refused in [
        rights("another secret", "console", 9_000_000_000),
        rights(SECRET, "devices", 9_000_000_000),
        rights(SECRET, "console", 1000),
    ] {
        assert_eq!(refused.status, 401, "{}", refused.body);
    }
}

#[test]
fn an_operator_uses_tls_while_prometheus_and_local_commands_go_on() {
    let (directory, authority) = (Directory::new("team-tls"), Authority::new());
    let identity = authority.server();
    let launch = Launch::new("n1").flag("--https", "127.0.0.1:0");
    let launch = launch.flag("--tls-certificate-file", &identity.certificate.to_string_lossy());
    let node = launch.flag("--tls-key-file", &identity.key.to_string_lossy()).start();
    let token = directory.write("token", &add_operator(&node, "bob", &["--role", "viewer"]));
    let mut command = Command::new(env!("CARGO_BIN_EXE_rumormq"));
    command.args([
        "operators",
        "list",
        "--http-token-file",
        &token,
        "--http",
        &format!("https://{}", node.listener("https")),
    ]);
    let output = command.env("SSL_CERT_FILE", authority.certificate()).output().expect("it runs");
    assert!(String::from_utf8_lossy(&output.stdout).contains("bob"), "{output:?}");
    let of_guest = |path| node.request("GET", path, &[("sec-fetch-site", "none")], "").status;
    assert_eq!(["/metrics", "/api/v1/prometheus/targets", "/api/v1/clients"].map(of_guest), [200, 200, 401]);
}
