//! A node says which certificates SIGHUP has replaced, and when those that it uses end.

use std::time::{Duration, SystemTime};

use crate::directory::Directory;
use crate::processes::{Launch, Process, free_address};
use crate::reload::reload;
use crate::support::certificates::Authority;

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
    for (setting, when) in settings.iter().zip(["new connections", "new connections", "restart"]) {
        node.logs(&[&format!("{setting}: what it says has changed"), when]);
    }
    assert_eq!(days(), [90.0, 90.0, 50.0]);

    // A reload that fails changes nothing.
    issue(&files, "node", now + 10 * DAY);
    files.write("node.key", "no key");
    node.hang_up();
    node.logs(&["cannot reload"]);
    assert_eq!(days(), [90.0, 90.0, 50.0]);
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
