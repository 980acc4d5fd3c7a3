//! Certificates of X.509 version 1, and peers with old ciphers or versions, are named with the remedy. OpenSSL plays them.

use std::process::{Command, Stdio};

use support::certificates::{Authority, Identity};
use support::directory::Directory;
use support::needs::has_program;
use support::processes::{Launch, Process};

/// Runs `openssl`, and returns whether it has succeeded.
fn openssl(arguments: &str) -> bool {
    let output = Command::new("openssl").args(arguments.split(' ')).stdin(Stdio::null()).output();
    output.is_ok_and(|output| output.status.success())
}

/// Creates a certificate of version 1, and returns its file and that of its key.
fn version_1(files: &Directory) -> (String, String) {
    let [request, certificate, key] = ["old.csr", "old.pem", "old.key"].map(|name| files.path(name));
    let new =
        format!("req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=old -keyout {key}");
    // Since 3.2, OpenSSL makes version 1 only on request.
    let is_made = openssl(&format!("{new} -x509v1 -config /dev/null -out {certificate}"))
        || openssl(&format!("{new} -out {request}"))
            && openssl(&format!("x509 -req -in {request} -signkey {key} -out {certificate}"));
    assert!(is_made);
    (certificate, key)
}

fn with_tls(identity: &Identity) -> Launch {
    let [certificate, key] = [&identity.certificate, &identity.key].map(|path| path.to_str().expect("text"));
    let launch = Launch::new("n1").flag("--mqtts", "127.0.0.1:0");
    launch.flag("--tls-certificate-file", certificate).flag("--tls-key-file", key)
}

fn shakes_hands(node: &Process, options: &str) -> bool {
    openssl(&format!("s_client -connect {} {options}", node.listener("mqtts")))
}

#[test]
#[ignore = "needs openssl"]
fn an_own_certificate_of_version_1_is_named_wherever_it_is_given() {
    if !has_program("openssl") {
        return;
    }
    let files = Directory::new("old-own");
    let (certificate, key) = version_1(&files);
    let of_links = Launch::new("n1")
        .flag("--cluster-tls-certificate-file", &certificate)
        .flag("--cluster-tls-key-file", &key)
        .flag("--cluster-tls-ca-file", &certificate);
    let bridge = format!(
        "[[bridge]]\nname = \"b\"\naddress = \"127.0.0.1:{}\"\ntls_ca_file = \"{certificate}\"\n\
         tls_certificate_file = \"{certificate}\"\ntls_key_file = \"{key}\"\ntopics = [{{ filter = \"a\", direction = \"out\" }}]\n",
        support::processes::free_address().port()
    );
    let of_bridge = Launch::new("n1").flag("--config", &files.write("rumormq.toml", &bridge));
    let of_clients = with_tls(&Identity { certificate: certificate.into(), key: key.into() });
    for launch in [of_clients, of_links, of_bridge] {
        let (code, said) = launch.fails();
        assert!(said.contains("old.pem is of X.509 version 1") && said.contains("-extfile"), "{said}");
        assert_eq!(code, Some(2));
    }
}

#[test]
#[ignore = "needs openssl"]
fn a_client_with_a_certificate_of_version_1_is_named() {
    if !has_program("openssl") {
        return;
    }
    let (files, authority) = (Directory::new("old-client"), Authority::new());
    let (certificate, key) = version_1(&files);
    let authorities = authority.certificate();
    let node = with_tls(&authority.server())
        .flag("--tls-client-ca-file", authorities.to_str().expect("text"))
        .start();
    assert!(!shakes_hands(&node, &format!("-tls1_2 -cert {certificate} -key {key}")));
    node.logs(&["WARN", "certificate is of X.509 version 1", "-extfile"]);
}

#[test]
#[ignore = "needs openssl"]
fn clients_with_only_cbc_ciphers_or_an_old_version_are_named() {
    if !has_program("openssl") {
        return;
    }
    let authority = Authority::new();
    for (options, words) in [
        (
            "-tls1_2 -cipher ECDHE-ECDSA-AES128-SHA256:AES128-SHA",
            ["only CBC ciphers", "enable ECDHE with AES-GCM"],
        ),
        ("-tls1_2 -cipher AES128-SHA", ["only CBC ciphers", "enable ECDHE with AES-GCM"]),
        ("-tls1_1 -cipher DEFAULT:@SECLEVEL=0", ["only TLS 1.1 or older", "enable TLS 1.2"]),
    ] {
        // A node logs one failed handshake in a second.
        let node = with_tls(&authority.server()).start();
        assert!(!shakes_hands(&node, options));
        node.logs(&words);
        assert!(shakes_hands(&node, "-tls1_2 -cipher ECDHE-ECDSA-AES128-GCM-SHA256"), "the remedy works");
    }
}
