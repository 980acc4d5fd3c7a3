//! The cluster's configuration has no secrets, and names only those that a node allows.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, channel};

use serde_json::json;
use support::processes::{Launch, PATIENCE, Process, awaits};

const COOKIE: &str = "the-cookie-of-this-cluster";

fn directory(name: &str) -> PathBuf {
    let directory =
        Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("secrets-{name}-{}", std::process::id()));
    fs::create_dir_all(directory.join("sinks")).expect("a directory");
    directory
}

fn write(directory: &Path, name: &str, content: &str) -> String {
    fs::write(directory.join(name), content).expect("written");
    directory.join(name).to_string_lossy().into_owned()
}

/// Starts a service that answers with this status, and quotes the request. Returns the heads of the requests.
fn service(status: u16) -> (SocketAddr, Receiver<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let (address, (heads, received)) = (listener.local_addr().expect("bound"), channel());
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten().map(BufReader::new) {
            let lines = (&mut stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty());
            let head = lines.collect::<Vec<_>>().join("\n");
            let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
            let _ = stream.read_exact(&mut vec![0; length.unwrap_or(0)]);
            let answer = format!(
                "HTTP/1.1 {status} \r\nConnection: close\r\nContent-Length: {}\r\n\r\n{head}",
                head.len()
            );
            let _ = stream.get_mut().write_all(answer.as_bytes());
            let _ = heads.send(head);
        }
    });
    (address, received)
}

fn sink(address: &str, keys: &str) -> String {
    format!("[[sink]]\nname = 's'\ntopics = ['t/#']\nhttp = 'http://{address}'\n{keys}\n")
}

fn bridge(address: &str, password_file: &str) -> String {
    let topics = "topics = [{filter = 't', direction = 'out'}]";
    format!(
        "[[bridge]]\nname = 'b'\naddress = '{address}'\nusername = 'u'\npassword_file = '{password_file}'\n{topics}\n"
    )
}

/// Returns the reason why a text is refused, or an empty text.
fn apply(node: &Process, text: &str) -> String {
    let (_, answer) = node.call("POST", "/api/v1/config", &json!({"text": text}).to_string());
    answer["error"].as_str().unwrap_or_default().to_owned()
}

#[track_caller]
fn refuses(node: &Process, text: &str, words: &str) {
    let refusal = apply(node, text);
    assert!(refusal.contains(words), "{text}: {refusal:?}");
}

fn publish(node: &Process, topic: &str) {
    let message = json!({"topic": topic, "payload": "1", "qos": 1});
    assert_eq!(node.call("POST", "/api/v1/publish", &message.to_string()).0, 200);
}

/// Returns a node with default settings, to which systemd gives the files in this directory.
fn with_credentials(name: &str, directory: &Path) -> Launch {
    Launch::new(name).environment("CREDENTIALS_DIRECTORY", &directory.to_string_lossy())
}

fn findings(node: &Process) -> String {
    node.call("GET", "/api/v1/overview", "").1["findings"].to_string()
}

#[test]
fn a_reference_takes_the_place_of_a_secret_and_is_never_shown() {
    let (directory, (address, requests)) = (directory("reference"), service(400));
    let node = with_credentials("n1", &directory).environment("SINK_SIG", "first+secret/=").start();
    refuses(&node, &sink(&format!("{address}/?sig=abc"), ""), "${env:NAME}");
    refuses(&node, &sink(&format!("{address}/"), "headers = {x-functions-key = 'abc'}"), "x-functions-key");

    let key = write(&directory, "key", "second-secret\r\n");
    let headers = format!("refused_statuses = [400]\nheaders = {{x-functions-key = '${{file:{key}}}'}}");
    assert_eq!(apply(&node, &sink(&format!("{address}/${{topic}}?sig=${{env:SINK_SIG}}"), &headers)), "");
    publish(&node, "t/${env:SINK_SIG}");
    let request = requests.recv_timeout(PATIENCE).expect("a request");
    assert!(request.starts_with("POST /t%2F%24%7Benv%3ASINK_SIG%7D?sig=first%2Bsecret%2F%3D "), "{request}");
    assert!(request.contains("x-functions-key: second-secret"), "{request}");

    let letters = || node.call("POST", "/api/v1/sinks/s", r#"{"action": "show"}"#).1["letters"].to_string();
    awaits("a dead letter", PATIENCE, || letters().contains("sig=***"));
    node.logs(&["status 400"]);
    for shown in [letters(), node.page("/api/v1/sinks"), node.page("/api/v1/config"), node.log()] {
        assert!(
            !shown.contains("first%2B") && !shown.contains("first+") && !shown.contains("second-"),
            "{shown}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn the_secrets_of_the_node_itself_cannot_be_named() {
    let (directory, address) = (directory("own"), service(200).0.to_string());
    let path = |name: &str| directory.join(name).to_string_lossy().into_owned();
    let node = Launch::new("n1")
        .cookie(COOKIE)
        .environment("COPY", COOKIE)
        .flag("--secret-sources", "file:/,env:*")
        .flag("--data-dir", &path("data"))
        .flag("--jwt-key-file", &write(&directory, "jwt", "a key of thirty-two bytes or more"))
        .flag("--config", &write(&directory, "own.toml", ""))
        .start();
    write(&directory, "variables", &format!("RUMORMQ_COOKIE=\"{COOKIE}\"\n"));
    symlink(path("jwt"), path("soft")).expect("a link");
    fs::hard_link(path("jwt"), path("hard")).expect("a link");
    fs::hard_link(write(&directory, "data/note", "n"), path("of-data")).expect("a link");
    let files = [
        "jwt",
        "own.toml",
        "variables",
        "soft",
        "hard",
        "of-data",
        "data/note",
        "sinks/../data/note",
        "data/later",
    ];
    for file in files.map(path).into_iter().chain(["/proc/self/environ".to_owned(), "/dev/null".to_owned()]) {
        for keys in [format!("token_file = '{file}'"), format!("headers = {{a = '${{file:{file}}}'}}")] {
            refuses(&node, &sink(&address, &keys), "may not name");
        }
        refuses(&node, &bridge(&address, &file), "may not name");
    }
    for variable in ["RUMORMQ_COOKIE", "COPY"] {
        refuses(&node, &sink(&address, &format!("token_env = '{variable}'")), "may not name");
    }
    for (key, value, words) in
        [("token_env", "RUMORMQ_COOKIE", "may not name"), ("http", "/?sig=abc", "has a secret")]
    {
        let mut draft = json!({"name": "s", "http": format!("http://{address}")});
        draft[key] = if key == "http" { format!("http://{address}{value}") } else { value.to_owned() }.into();
        let (status, answer) =
            node.call("POST", "/api/v1/config/test-sink", &json!({"list": "sink", "to": draft}).to_string());
        assert!(status == 400 && answer.to_string().contains(words), "{answer}");
    }
    assert_eq!(apply(&node, &bridge(&address, &write(&directory, "other", "password"))), "");
    refuses(&node, &bridge(&address, &path("jwt")), "may not name");
}

#[test]
#[ignore = "slow"]
fn a_node_limits_what_may_be_named_also_for_a_stored_text() {
    let (directory, (address, requests)) = (directory("limits"), service(503));
    let (inside, outside) = (write(&directory, "sinks/a", "inside"), write(&directory, "sinks-b", "outside"));
    let sources = format!("[cluster]\nsecret_sources = ['file:{}/sinks', 'env:SINK_*']", directory.display());
    let launch = Launch::new("n1").environment("SINK_A", "a").environment("OTHER", "b");
    let node = launch.flag("--config", &write(&directory, "own.toml", &sources)).start();
    let with = |key: &str, name: &str| sink(&address.to_string(), &format!("{key} = '{name}'"));
    refuses(&node, &with("token_env", "OTHER"), "secret_sources");
    for file in
        [outside.clone(), format!("{}/sinks/../sinks-b", directory.display()), format!("{outside}-missing")]
    {
        refuses(&node, &with("token_file", &file), "secret_sources");
    }
    assert_eq!(apply(&node, &with("token_env", "SINK_A")), "");
    assert_eq!(apply(&node, &with("token_file", &inside)), "");
    publish(&node, "t");
    assert!(requests.recv_timeout(PATIENCE).expect("a request").contains("Bearer inside"));

    symlink(&outside, directory.join("link")).expect("a link");
    fs::rename(directory.join("link"), &inside).expect("moved");
    awaits("the next connection is refused", PATIENCE, || {
        node.page("/api/v1/sinks").contains("secret_sources")
    });
    assert!(requests.try_iter().all(|request| !request.contains("outside")));

    assert_eq!(apply(&node, &bridge(&address.to_string(), &write(&directory, "sinks/c", "password"))), "");
    write(&directory, "own.toml", "[cluster]\nsecret_sources = ['none']");
    node.hang_up();
    awaits("the bridge is ended", PATIENCE, || {
        findings(&node).contains("bridge b: the cluster's configuration may not")
    });
}

#[test]
#[ignore = "slow"]
fn a_stored_secret_keeps_running_with_a_warning() {
    let (address, requests) = service(200);
    let (source, node) = (Launch::new("n1").start(), Launch::new("n2").start());
    assert_eq!(apply(&source, &sink(&format!("{address}/?aaa=abc"), "")), "");
    let page = source.call("POST", "/api/v1/backup", r#"{"list": "access"}"#).1.to_string();
    assert_eq!(node.call("POST", "/api/v1/restore", &page.replace("?aaa=", "?sig=")).0, 200);
    node.logs(&["has a secret", "the parameter sig"]);
    awaits("a warning", PATIENCE, || findings(&node).contains("has a secret"));
    assert!(!findings(&node).contains("does not work"));
    publish(&node, "t");
    assert!(requests.recv_timeout(PATIENCE).expect("a request").starts_with("POST /?sig=abc "));
}

#[test]
fn by_default_only_the_usual_places_can_be_named() {
    let (directory, (address, requests)) = (directory("default"), service(200));
    let (address, path) =
        (address.to_string(), |name: &str| directory.join(name).to_string_lossy().into_owned());
    let (inside, outside) =
        (write(&directory, "sinks/a", "inside"), write(&directory, "other", "X-Key: outside"));
    symlink(&outside, path("sinks/outwards")).expect("a link");
    symlink(&inside, path("inwards")).expect("a link");
    let node = with_credentials("n1", &directory.join("sinks")).environment("OTHER", "outside").start();
    let variables = ["token_env = 'OTHER'", "headers = {a = '${env:OTHER}'}"].map(str::to_owned);
    variables.iter().for_each(|keys| refuses(&node, &sink(&address, keys), "secret_sources = ["));
    for file in ["other", "sinks/../other", "sinks/outwards", "inwards"].map(path) {
        let texts = [
            sink(&address, &format!("token_file = '{file}'")),
            sink(&address, &format!("username = 'u'\npassword_file = '{file}'")),
            sink(&address, &format!("header_file = '{file}'")),
            sink(&format!("{address}/${{file:{file}}}"), ""),
            sink(&address, &format!("tls_certificate_file = '{file}'\ntls_key_file = '{file}'"))
                .replace("http:", "https:"),
            bridge(&address, &file),
        ];
        texts.iter().for_each(|text| refuses(&node, text, "secret_sources = ["));
        let draft = json!({"name": "s", "http": format!("http://{address}"), "token_file": file});
        let (status, answer) =
            node.call("POST", "/api/v1/config/test-sink", &json!({"list": "sink", "to": draft}).to_string());
        assert!(status == 400 && answer.to_string().contains("secret_sources"), "{answer}");
    }
    let authorities = sink(&address, &format!("tls_ca_file = '{outside}'")).replace("http:", "https:");
    refuses(&node, &authorities, "has no certificate");
    assert_eq!(apply(&node, &sink(&address, &format!("token_file = '{inside}'"))), "");
    publish(&node, "t");
    assert!(requests.recv_timeout(PATIENCE).expect("a request").contains("Bearer inside"));
}

#[test]
#[ignore = "slow"]
fn rows_wait_while_a_stored_text_names_another_place() {
    let (directory, (address, requests)) = (directory("stored"), service(200));
    let text =
        sink(&address.to_string(), &format!("token_file = '{}'", write(&directory, "token", "elsewhere")));
    let launch = |sources: &str| {
        let own = write(&directory, "own.toml", &format!("[cluster]\n{sources}"));
        Launch::new("n1")
            .flag("--data-dir", &directory.join("data").to_string_lossy())
            .flag("--config", &own)
            .start()
    };
    let sources = format!("secret_sources = ['default', 'file:{}']", directory.display());
    let node = launch(&sources);
    assert_eq!(apply(&node, &text), "");
    drop(node);

    let node = launch("");
    publish(&node, "t");
    awaits("the row waits", PATIENCE, || node.page("/api/v1/sinks").contains("set secret_sources = ["));
    assert!(findings(&node).contains("set secret_sources = [") && requests.try_recv().is_err());
    write(&directory, "own.toml", &format!("[cluster]\n{sources}"));
    node.hang_up();
    assert!(requests.recv_timeout(PATIENCE).expect("a request").contains("Bearer elsewhere"));
}

#[test]
#[ignore = "slow"]
fn a_bridge_does_not_follow_a_link_that_replaces_its_password_file() {
    let (directory, broker) = (directory("bridge"), TcpListener::bind("127.0.0.1:0").expect("a port"));
    let (inside, outside) = (write(&directory, "sinks/a", "inside"), write(&directory, "other", "outside"));
    let node = with_credentials("n1", &directory.join("sinks")).start();
    assert_eq!(apply(&node, &bridge(&broker.local_addr().expect("bound").to_string(), &inside)), "");
    symlink(&outside, directory.join("link")).expect("a link");
    fs::rename(directory.join("link"), &inside).expect("moved");
    for stream in broker.incoming().take(3) {
        let mut connect = [0; 500];
        let length = stream.and_then(|mut it| it.read(&mut connect)).expect("CONNECT");
        assert!(connect[..length].ends_with(b"inside"));
    }
    node.logs(&["secret_sources"]);
}

#[test]
fn an_error_does_not_quote_the_file_of_a_listener() {
    let file = write(&directory("listener"), "other", "outside");
    let text =
        format!("[[listener]]\nname = 'l'\nprotocol = 'mqtt'\naddress = '127.0.0.1:0'\nacl_file = '{file}'");
    let refusal = apply(&Launch::new("n1").start(), &text);
    assert!(refusal.contains("is set on each node") && !refusal.contains("outside"), "{refusal}");
}
