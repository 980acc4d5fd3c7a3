//! Clients that a service decides about. The service is a thread of the test.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::atomic::{AtomicUsize, Ordering};

use rumormq_machine::http_client::{ServiceHeaders, ServiceUrl};
use rumormq_mqtt::topic::Topic;
use serde_json::Value;

use super::*;
use crate::AccessConfig;
use crate::acl::Acl;
use crate::rules::ClientAccessRules;

/// Starts a service that answers with the value of `answer` for the question, and counts the questions.
fn service(answer: impl Fn(&Value) -> String + Clone + Send + 'static) -> (ServiceUrl, Arc<AtomicUsize>) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let url = format!("http://{}/auth", listener.local_addr().expect("bound")).parse().expect("an address");
    let asked = Arc::new(AtomicUsize::new(0));
    let counted = asked.clone();
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let (answer, counted) = (answer.clone(), counted.clone());
            std::thread::spawn(move || serve(stream, answer, &counted));
        }
    });
    (url, asked)
}

fn serve(mut stream: TcpStream, answer: impl Fn(&Value) -> String, counted: &AtomicUsize) {
    let mut reader = BufReader::new(stream.try_clone().expect("a socket"));
    loop {
        let mut length = 0;
        loop {
            let mut line = String::new();
            match reader.read_line(&mut line) {
                Ok(count) if count > 2 => {}
                Ok(2) => break,
                _ => return, // The client has closed the connection.
            }
            if let Some(value) = line.to_ascii_lowercase().strip_prefix("content-length:") {
                length = value.trim().parse().expect("a number");
            }
        }
        let mut question = vec![0; length];
        reader.read_exact(&mut question).expect("a question");
        counted.fetch_add(1, Ordering::Relaxed);
        let answer = answer(&serde_json::from_slice(&question).expect("JSON"));
        if stream.write_all(answer.as_bytes()).is_err() {
            return;
        }
    }
}

fn ok(body: &str) -> String {
    format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}", body.len())
}

fn form(body: &str) -> String {
    ok(body).replacen("\r\n", "\r\nContent-Type: application/X-WWW-Form-Urlencoded; charset=utf-8\r\n", 1)
}

fn status(status: u16) -> String {
    format!("HTTP/1.1 {status} Status\r\nContent-Length: 0\r\n\r\n")
}

fn access(url: ServiceUrl, timeout: Duration, config: AccessConfig) -> Arc<AccessControl> {
    let callout = AuthnCallout::new(ServiceEndpoint { url, headers: ServiceHeaders::default() }, timeout);
    Arc::new(AccessControl::new(AccessConfig { callout: Some(Arc::new(callout)), ..config }))
}

const PATIENCE: Duration = Duration::from_secs(20);

async fn log_in(access: &Arc<AccessControl>, username: &str) -> Result<Identity, ConnectDenial> {
    let credentials = ClientCredentials {
        client_id: "c",
        username: Some(username),
        password: Some(b"x"),
        ..ClientCredentials::default()
    };
    match access.check(credentials) {
        AccessVerdict::Known(identity) => Ok(identity),
        AccessVerdict::Denied(denial) => Err(denial),
        AccessVerdict::Hashing(verification) => verification.await,
    }
}

#[tokio::test]
async fn the_service_decides() {
    let (url, _) = service(|question| {
        assert_eq!((&question["clientid"], &question["password"]), (&"c".into(), &"x".into()));
        match question["username"].as_str().expect("a name") {
            "allowed" => ok(r#"{"result": "allow", "is_superuser": false}"#),
            "root" => ok(r#"{"result": "allow", "is_superuser": true}"#),
            "renamed" => {
                ok(r#"{"result": "allow", "username": "alice", "acl": ["read a"], "expire_at": 4e9}"#)
            }
            "accepted" => "HTTP/1.1 204 No Content\r\n\r\n".to_owned(),
            "forbidden" => "HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n".to_owned(),
            "expired" => ok(r#"{"result": "allow", "expire_at": 1}"#),
            result => ok(&json!({ "result": result }).to_string()),
        }
    });
    let access = access(url, PATIENCE, AccessConfig::default());
    let user = |name: &str| Ok(Identity::user(name.into()));
    for (name, expected) in [
        ("allowed", user("allowed")),
        ("renamed", user("alice")),
        ("accepted", user("accepted")),
        ("deny", Err(ConnectDenial::Service)),
        ("forbidden", Err(ConnectDenial::Service)),
        ("expired", Err(ConnectDenial::Service)),
        ("ignore", Err(ConnectDenial::WrongPassword)),
    ] {
        assert_eq!(log_in(&access, name).await, expected, "{name}");
    }
    let root = log_in(&access, "root").await.expect("accepted");
    let acl = Acl::parse("pattern deny #").expect("rules");
    assert!(ClientAccessRules::of(Some(&acl), &root).is_none(), "it may do everything");
    let alice = log_in(&access, "renamed").await.expect("accepted");
    let rules = ClientAccessRules::of(None, &alice).expect("rules");
    let may_read = |topic| rules.check_read("c", Topic::new(topic).expect("a topic")).is_ok();
    assert!(may_read("a") && !may_read("b") && alice.ends_at().is_some());
}

/// The next authenticator accepts the client as `next`.
#[tokio::test]
#[ignore = "slow"]
async fn answers_mean_what_they_mean_to_emqx() {
    let config = AccessConfig {
        authenticators: vec![Authenticator::Http, Authenticator::Certificate],
        certificate_as_username: true,
        ..AccessConfig::default()
    };
    for (answer, expected) in [
        (form("result=allow"), Ok(("alice", false))),
        (form("result=allow&is_superuser=true&expire_at=4000000000\n"), Ok(("alice", true))),
        (form("is_superuser=false&result=allow&username=b%C3%B6+b"), Ok(("bö b", false))),
        (form(r#"{"result": "allow"}"#), Ok(("alice", false))),
        (ok(r#"{"result": "allow", "is_superuser": 1, "username": 7}"#), Ok(("7", true))),
        (
            ok(r#"{"result": "allow", "is_superuser": "0", "username": "", "client_attrs": {}}"#),
            Ok(("alice", false)),
        ),
        (form("result=deny"), Err(ConnectDenial::Service)),
        (ok(r#"{"result": "deny", "expire_at": "never", "username": false}"#), Err(ConnectDenial::Service)),
        (form("result=ignore"), Ok(("next", false))),
        (ok(""), Ok(("next", false))),
        (ok("{}"), Ok(("next", false))),
        (ok(r#"{"is_superuser": true}"#), Ok(("next", false))),
        (ok(r#"{"Result": "deny"}"#), Err(ConnectDenial::NoService)),
        (ok(r#"{"data": {"result": "deny"}}"#), Err(ConnectDenial::NoService)),
        (form("deny"), Err(ConnectDenial::NoService)),
        (form("result=allow&acl[]=write+a"), Err(ConnectDenial::NoService)),
        (status(404), Ok(("next", false))),
        (status(400), Ok(("next", false))),
    ] {
        let sent = answer.clone();
        let access = access(service(move |_| sent.clone()).0, PATIENCE, config.clone());
        let credentials = ClientCredentials {
            client_id: "c",
            username: Some("alice"),
            certificate: Some("next"),
            ..ClientCredentials::default()
        };
        let AccessVerdict::Hashing(asking) = access.check(credentials) else { panic!("it does not wait") };
        let identity = asking.await;
        let got = identity.as_ref().map(|it| (it.username().expect("a name"), it.is_superuser()));
        assert_eq!(got.map_err(|denial| *denial), expected, "{answer}");
    }
}

#[tokio::test]
async fn clients_in_the_queue_of_a_service_that_fails_are_told_that_it_is_away() {
    let (url, _) = service(|_| "nonsense\r\n\r\n".to_owned());
    let access =
        access(url, PATIENCE, AccessConfig { max_pending_authentications: 1, ..AccessConfig::default() });
    assert_eq!(log_in(&access, "alice").await, Err(ConnectDenial::NoService));
    let _first = access.check(ClientCredentials { client_id: "c", ..ClientCredentials::default() });
    assert_eq!(log_in(&access, "alice").await, Err(ConnectDenial::NoService));
}

#[tokio::test]
async fn an_answer_is_remembered_for_as_long_as_the_service_says() {
    let (url, asked) = service(|question| {
        let body = r#"{"result": "allow"}"#;
        let age = if question["username"] == "often" { 60 } else { 0 };
        let length = body.len();
        format!("HTTP/1.1 200 OK\r\nCache-Control: max-age={age}\r\nContent-Length: {length}\r\n\r\n{body}")
    });
    let access = access(url, PATIENCE, AccessConfig::default());
    for name in ["often", "often", "always", "always"] {
        assert!(log_in(&access, name).await.is_ok());
    }
    assert_eq!(asked.load(Ordering::Relaxed), 3);
}

#[tokio::test]
async fn nonsense_from_the_service_accepts_nobody() {
    for answer in [
        ok("nonsense"),
        ok(r#"["allow"]"#),
        ok("result=allow"),
        form("result=deny&result=allow"),
        ok(r#"{"result": "allow", "expire_at": 4000000000000}"#),
        ok(r#"{"result": "allow", "expire_at": 1e19}"#),
        ok(r#"{"result": "allow", "expire_at": "never"}"#),
        ok(r#"{"result": "allow", "username": ["alice"]}"#),
        status(302),
        status(429),
        ok(r#"{"result": "yes"}"#),
        ok(r#"{"result": "allow", "acl": ["raed a"]}"#),
        ok(&" ".repeat(1 << 20)),
        "HTTP/1.1 500 Internal Server Error\r\nContent-Length: 0\r\n\r\n".to_owned(),
    ] {
        let (url, _) = service(move |_| answer.clone());
        let access = access(url, PATIENCE, AccessConfig { allow_anonymous: true, ..AccessConfig::default() });
        // A client that the service cannot cope with must not keep others out.
        for _ in 0..10 {
            assert_eq!(log_in(&access, "alice").await, Err(ConnectDenial::NoService));
        }
        let callout = access.callout.as_ref().expect("a service");
        assert!(callout.service.may_ask(clock::now()));
    }
}

/// After some failures, clients are refused at once, and the service is left alone.
#[tokio::test]
async fn a_service_that_hangs_is_not_asked_any_more() {
    let (url, asked) = service(|_| {
        std::thread::sleep(PATIENCE);
        String::new()
    });
    let access = access(url, Duration::from_millis(50), AccessConfig::default());
    for _ in 0..10 {
        assert_eq!(log_in(&access, "alice").await, Err(ConnectDenial::NoService));
    }
    assert!(asked.load(Ordering::Relaxed) <= 5);
}

#[tokio::test]
async fn clients_that_wait_are_bounded() {
    let (url, _) = service(|_| ok(r#"{"result": "allow"}"#));
    let access =
        access(url, PATIENCE, AccessConfig { max_pending_authentications: 1, ..AccessConfig::default() });
    let credentials = ClientCredentials { client_id: "c", ..ClientCredentials::default() };
    let AccessVerdict::Hashing(first) = access.check(credentials) else { panic!("it does not wait") };
    assert!(matches!(access.check(credentials), AccessVerdict::Denied(ConnectDenial::Busy)));
    drop(first);
    assert!(matches!(access.check(credentials), AccessVerdict::Hashing(_)));
}
