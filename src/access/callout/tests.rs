//! Clients that a service decides about. The service is a thread of the test.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::atomic::{AtomicUsize, Ordering};

use serde_json::Value;

use super::*;
use crate::access::AccessConfig;
use crate::access::acl::Acl;
use crate::access::rules::Rules;
use crate::http_client::{ServiceHeaders, ServiceUrl};
use crate::topic::Topic;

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

fn access(url: ServiceUrl, timeout: Duration, config: AccessConfig) -> Arc<Access> {
    let callout = Callout::new(Endpoint { url, headers: ServiceHeaders::default() }, timeout);
    Arc::new(Access::new(AccessConfig { callout: Some(Arc::new(callout)), ..config }))
}

const PATIENCE: Duration = Duration::from_secs(20);

async fn log_in(access: &Arc<Access>, username: &str) -> Result<Identity, Denial> {
    let credentials = Credentials {
        client_id: "c",
        username: Some(username),
        password: Some(b"x"),
        ..Credentials::default()
    };
    match access.check(credentials) {
        Verdict::Known(identity) => Ok(identity),
        Verdict::Denied(denial) => Err(denial),
        Verdict::Hashing(verification) => verification.await,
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
        ("deny", Err(Denial::Service)),
        ("forbidden", Err(Denial::Service)),
        ("expired", Err(Denial::Service)),
        ("ignore", Err(Denial::WrongPassword)),
    ] {
        assert_eq!(log_in(&access, name).await, expected, "{name}");
    }
    let root = log_in(&access, "root").await.expect("accepted");
    let acl = Acl::parse("pattern deny #").expect("rules");
    assert!(Rules::of(Some(&acl), &root).is_none(), "it may do everything");
    let alice = log_in(&access, "renamed").await.expect("accepted");
    let rules = Rules::of(None, &alice).expect("rules");
    let may_read = |topic| rules.check_read("c", Topic::new(topic).expect("a topic")).is_ok();
    assert!(may_read("a") && !may_read("b") && alice.ends_at().is_some());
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
        ok("{}"),
        ok(r#"{"result": "yes"}"#),
        ok(r#"{"result": "allow", "acl": ["raed a"]}"#),
        ok(&" ".repeat(1 << 20)),
        "HTTP/1.1 500 Internal Server Error\r\nContent-Length: 0\r\n\r\n".to_owned(),
    ] {
        let (url, _) = service(move |_| answer.clone());
        let access = access(url, PATIENCE, AccessConfig { allow_anonymous: true, ..AccessConfig::default() });
        // A client that the service cannot cope with must not keep others out.
        for _ in 0..10 {
            assert_eq!(log_in(&access, "alice").await, Err(Denial::NoService));
        }
        let callout = access.callout.as_ref().expect("a service");
        assert!(callout.service.may_ask(Instant::now()));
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
        assert_eq!(log_in(&access, "alice").await, Err(Denial::NoService));
    }
    assert!(asked.load(Ordering::Relaxed) <= 5);
}

#[tokio::test]
async fn clients_that_wait_are_bounded() {
    let (url, _) = service(|_| ok(r#"{"result": "allow"}"#));
    let access =
        access(url, PATIENCE, AccessConfig { max_pending_authentications: 1, ..AccessConfig::default() });
    let credentials = Credentials { client_id: "c", ..Credentials::default() };
    let Verdict::Hashing(first) = access.check(credentials) else { panic!("it does not wait") };
    assert!(matches!(access.check(credentials), Verdict::Denied(Denial::Busy)));
    drop(first);
    assert!(matches!(access.check(credentials), Verdict::Hashing(_)));
}
