//! A node takes renewed certificates, says which it has replaced, and when those that it uses end.

use std::time::{Duration, SystemTime};

use support::certificates::{Authority, Identity};
use support::client::{Client, Q1, connect, publish, tcp};
use support::directory::Directory;
use support::processes::{Launch, Process, awaits, free_address};
use tokio_rustls::rustls;

use crate::operator::reload::reload;

const DAY: Duration = Duration::from_secs(24 * 3600);

/// Writes `NAME.pem` with a certificate that ends at this time, and `NAME.key`. Returns the keys that name them.
fn issue(files: &Directory, name: &str, end: SystemTime) -> String {
    let mut params = rcgen::CertificateParams::new(vec!["localhost".to_owned()]).expect("a name");
    params.distinguished_name.push(rcgen::DnType::CommonName, name);
    params.not_after = end.into();
    let key = rcgen::KeyPair::generate().expect("randomness");
    let certificate = files.write(&format!("{name}.pem"), &params.self_signed(&key).expect("signed").pem());
    let key = files.write(&format!("{name}.key"), &key.serialize_pem());
    format!("tls_certificate_file = \"{certificate}\"\ntls_key_file = \"{key}\"\n")
}

/// Returns the whole days that the metric has for the certificate of a setting.
fn days_left(node: &Process, setting: &str) -> Option<f64> {
    let (page, label) = (node.page("/metrics"), format!("setting=\"{setting}\""));
    let line = page
        .lines()
        .find(|line| line.starts_with("rumormq_certificate_expiry_seconds{") && line.contains(&label))?;
    Some((line.rsplit_once(' ')?.1.parse::<f64>().ok()? / DAY.as_secs_f64()).round())
}

#[test]
fn new_certificates_are_changes_and_the_metric_has_those_in_use() {
    let (files, now) = (Directory::new("certificates-clients"), SystemTime::now());
    let config = format!(
        "[listen]\nmqtts = \"127.0.0.1:0\"\nwss = \"127.0.0.1:0\"\n[tls]\n{}\
         [[listener]]\nname = \"l\"\nprotocol = \"mqtts\"\naddress = \"127.0.0.1:0\"\n{}\
         [[bridge]]\nname = \"b\"\naddress = \"{}\"\ntopics = [{{ filter = \"a\", direction = \"out\" }}]\ntls_ca_file = \"{}\"\n{}",
        issue(&files, "node", now + 30 * DAY),
        issue(&files, "listener", now - 2 * DAY),
        free_address(),
        files.path("bridge.pem"),
        issue(&files, "bridge", now + 50 * DAY),
    );
    let node = Launch::new("n1").flag("--config", &files.write("rumormq.toml", &config)).start();
    let settings = ["[tls]", "[[listener]] l", "[[bridge]] b"].map(|it| format!("{it} tls_certificate_file"));
    let days = || settings.each_ref().map(|setting| days_left(&node, setting).expect(setting));
    assert_eq!(days(), [30.0, -2.0, 50.0]);
    reload(&node);
    node.logs(&["read again", "changes=0"]);

    for name in ["node", "listener", "bridge"] {
        issue(&files, name, now + 90 * DAY);
    }
    assert_eq!(days(), [30.0, -2.0, 50.0], "the files are not read yet");
    reload(&node);
    node.logs(&["read again", "changes=7"]);
    for setting in &settings {
        node.logs(&[&format!("{setting}: what it says has changed"), "new connections"]);
    }
    assert_eq!(days(), [90.0, 90.0, 90.0]);

    // A reload that fails changes nothing.
    issue(&files, "node", now + 10 * DAY);
    files.write("node.key", "no key");
    node.hang_up();
    node.logs(&["cannot reload"]);
    assert_eq!(days(), [90.0, 90.0, 90.0]);
}

#[test]
fn the_certificates_and_lists_of_links_count_too() {
    let authority = Authority::new();
    let identity = authority.node("n1", &["127.0.0.1"], None);
    let paths = [identity.certificate, identity.key, authority.certificate(), authority.revoke(&[])];
    let mut launch = Launch::new("n1");
    for (kind, path) in ["certificate", "key", "ca", "crl"].iter().zip(&paths) {
        launch = launch.flag(&format!("--cluster-tls-{kind}-file"), path.to_str().expect("text"));
    }
    let node = launch.start();
    for setting in ["[cluster] cluster_tls_certificate_file", "[cluster] cluster_tls_ca_file"] {
        assert!(days_left(&node, setting) > Some(365.0), "{setting}");
    }
    authority.revoke(&[&authority.client("stolen")]);
    reload(&node);
    node.logs(&["read again", "changes=1"]);
    node.logs(&["[cluster] cluster_tls_crl_file: what it says has changed: applies now"]);
}

/// Writes a new version of a volume, and swaps the link to it, as a kubelet does.
fn project(files: &Directory, version: &str, contents: &[(&str, String)]) {
    std::fs::create_dir(files.path(version)).expect("a writable directory");
    for (name, content) in contents {
        files.write(&format!("{version}/{name}"), content);
        let _ = std::os::unix::fs::symlink(format!("..data/{name}"), files.path(name));
    }
    std::os::unix::fs::symlink(version, files.path("..next")).expect("a link");
    std::fs::rename(files.path("..next"), files.path("..data")).expect("it is replaced");
}

#[test]
#[ignore = "slow"]
fn a_renewed_certificate_and_token_take_effect_by_themselves_and_no_connection_breaks() {
    let (files, authorities) = (Directory::new("certificates-renewed"), [Authority::new(), Authority::new()]);
    let read = |path: &std::path::Path| std::fs::read_to_string(path).expect("it is written");
    let [old, new] = authorities.each_ref().map(Authority::server);
    let volume = |certificate: &Identity, key: &Identity, token: &str| {
        [
            ("tls.crt", read(&certificate.certificate)),
            ("tls.key", read(&key.key)),
            ("token", token.repeat(32)),
        ]
    };
    project(&files, "..1", &volume(&old, &old, "a"));
    let config = files.write("rumormq.toml", "[listen]\nmqtts = '127.0.0.1:0'\n");
    let launch = Launch::new("n1").flag("--config", &config).flag("--http-token-file", &files.path("token"));
    let node = launch
        .flag("--tls-certificate-file", &files.path("tls.crt"))
        .flag("--tls-key-file", &files.path("tls.key"))
        .start();
    let open = |authority: &Authority| {
        let tls =
            rumormq_machine::pki::client_config(Some(&authority.certificate()), None).expect("an authority");
        let mut tls = rustls::ClientConnection::new(tls.into(), "localhost".try_into().expect("a name"))
            .expect("a client");
        let mut stream = tcp(node.listener("mqtts"));
        tls.complete_io(&mut stream)
            .ok()
            .map(|_| Client::connect_over(rustls::StreamOwned::new(tls, stream), connect("")))
    };
    let mut client = open(&authorities[0]).expect("the first certificate is in use");
    let mut under_traffic = |what: &str, holds: &dyn Fn() -> bool| {
        awaits(what, Duration::from_secs(60), || {
            client.publishes(publish(1, Q1, "t", "x"));
            holds()
        });
    };
    // An edit of the settings that nobody has asked the node to read stands in no renewal's way.
    files.write("rumormq.toml", "[listen]\nmqtts = '127.0.0.1:0'\n[limits]\nmax_inflight = 'many'\n");
    project(&files, "..2", &volume(&new, &old, "b"));
    under_traffic("half of a pair is refused", &|| {
        node.has_logged(&["cannot be used, so the former ones stay"])
    });
    assert!(
        open(&authorities[0]).is_some() && node.has_logged(&["http_token_file: what it says has changed"])
    );
    project(&files, "..3", &volume(&new, &new, "b"));
    under_traffic("the new pair is read", &|| node.has_logged(&["tls_key_file: what it says has changed"]));
    assert!(open(&authorities[1]).is_some() && open(&authorities[0]).is_none());

    let reload = || {
        let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_rumormq"));
        let output = command
            .args([
                "reload",
                "--http",
                &node.http_addr().to_string(),
                "--http-token-file",
                &files.path("token"),
            ])
            .output();
        let output = output.expect("it runs");
        (
            output.status.success(),
            String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned(),
        )
    };
    assert!(
        matches!(reload(), (false, said) if said.contains("nothing has changed") && said.contains("max_inflight"))
    );
    files.write("rumormq.toml", "[listen]\nmqtts = '127.0.0.1:0'\n[limits]\nmax_inflight = 7\n");
    assert!(matches!(reload(), (true, said) if said.contains("max_inflight: 7 instead of")));
    under_traffic("the connection is open", &|| true);
}
