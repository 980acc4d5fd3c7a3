//! The files for TLS that a node uses, as they were when it read them. A reload compares them, and the metrics show when
//! their certificates end.

use std::path::{Path, PathBuf};

use ring::digest::{SHA256, digest};
use rumormq_machine::pki::certificate::{self, CertificateExpiry};
use rumormq_machine::pki::files;
use rumormq_machine::text_file::{self, TextFileKind};

use crate::config::{Change, Config, Counts};

/// Most certificates of a file whose end is kept: those that end first. A system's file of authorities has hundreds.
const CERT_EXPIRIES_PER_FILE_MAX: usize = 20;

/// The files of listeners, links and bridges.
#[derive(Debug, Default)]
pub(super) struct TlsFilesInUse(Vec<TlsFileInUse>);

#[derive(Clone, Debug)]
struct TlsFileInUse {
    /// The setting that names the file, with its section or table.
    key: String,
    path: PathBuf,
    /// When another content takes effect.
    counts: Counts,
    /// `None` if the file cannot be read.
    digest: Option<Vec<u8>>,
    expiries: Vec<CertificateExpiry>,
}

/// Returns the paths of all files for TLS in a valid configuration.
pub fn tls_paths(config: &Config) -> Vec<PathBuf> {
    let mut paths = Vec::new();
    for_each_tls_file(config, |_, path, _| paths.extend(path.map(Path::to_owned)));
    paths
}

/// Calls `add` with the key of each setting for TLS, with its file, and with the time at which a change of that applies.
fn for_each_tls_file(config: &Config, mut add: impl FnMut(String, Option<&Path>, Counts)) {
    let of_clients = config
        .listeners_with_settings()
        .into_iter()
        .map(|listener| (Some(listener.name), listener.tls_files()));
    for (listener, files) in of_clients.chain([(None, config.https_files())]) {
        let Ok(Some(files)) = files else { continue };
        let table = config.listener.iter().find(|table| Some(table.name) == listener);
        for (name, path, counts) in [
            ("tls_certificate_file", Some(files.certificate), Counts::NewConnections),
            ("tls_key_file", Some(files.key), Counts::NewConnections),
            ("tls_chain_file", files.chain, Counts::NewConnections),
            ("tls_client_ca_file", files.client_ca, Counts::NewConnections),
            ("tls_client_crl_file", files.client_crl, Counts::Now),
        ] {
            let key = match table.filter(|table| table.override_text(name).is_some()) {
                Some(table) => format!("[[listener]] {} {name}", table.name),
                None => format!("[tls] {name}"),
            };
            add(key, path.as_deref(), counts);
        }
    }
    for (name, path, counts) in [
        ("cluster_tls_certificate_file", &config.cluster_tls_certificate_file, Counts::NewConnections),
        ("cluster_tls_key_file", &config.cluster_tls_key_file, Counts::NewConnections),
        ("cluster_tls_ca_file", &config.cluster_tls_ca_file, Counts::NewConnections),
        ("cluster_tls_crl_file", &config.cluster_tls_crl_file, Counts::Now),
    ] {
        add(format!("[cluster] {name}"), path.as_deref(), counts);
    }
    for bridge in &config.bridge {
        let Some(tls) = &bridge.tls else { continue };
        let (certificate, key) = tls.identity.clone().unzip();
        let authorities = Some(tls.ca_file.clone());
        for (name, path) in
            [("tls_ca_file", authorities), ("tls_certificate_file", certificate), ("tls_key_file", key)]
        {
            add(format!("[[bridge]] {} {name}", bridge.name), path.as_deref(), Counts::NewConnections);
        }
    }
}

impl TlsFilesInUse {
    /// Reads the files of a valid configuration.
    pub fn read(config: &Config) -> TlsFilesInUse {
        let mut all = TlsFilesInUse::default();
        for_each_tls_file(config, |key, path, counts| all.add(key, path, counts));
        all
    }

    fn add(&mut self, key: String, path: Option<&Path>, counts: Counts) {
        let Some(path) = path.filter(|_| self.0.iter().all(|file| file.key != key)) else { return };
        if !path.is_file() {
            return; // A pipe can be read only once, and TLS needs its content.
        }
        let kind = if key.ends_with("_crl_file") {
            TextFileKind::REVOCATION_LISTS
        } else {
            TextFileKind::CERTIFICATES
        };
        let digest =
            text_file::read_bytes(path, kind).ok().map(|bytes| digest(&SHA256, &bytes).as_ref().to_vec());
        let has_certificates =
            ["_certificate_file", "_chain_file", "_ca_file"].iter().any(|it| key.ends_with(it));
        let certificates = has_certificates.then(|| files::certificates(path, "").ok()).flatten();
        let mut expiries: Vec<CertificateExpiry> =
            certificates.iter().flatten().filter_map(certificate::expiry).collect();
        expiries.sort_by_key(|expiry| expiry.at);
        expiries.truncate(CERT_EXPIRIES_PER_FILE_MAX);
        self.0.push(TlsFileInUse { key, path: path.to_owned(), counts, digest, expiries });
    }

    /// Returns the files that have the same name in `next`, and another content.
    pub fn changes(&self, next: &TlsFilesInUse) -> Vec<Change> {
        let has_changed = |file: &&TlsFileInUse| {
            next.0.iter().any(|it| (&it.key, &it.path) == (&file.key, &file.path) && it.digest != file.digest)
        };
        let change =
            |file: &TlsFileInUse| Change { key: file.key.clone(), values: None, counts: file.counts };
        self.0.iter().filter(has_changed).map(change).collect()
    }

    /// Returns the same files, after those of the listeners were read again.
    pub fn with_listeners_read_again(&self) -> TlsFilesInUse {
        let mut next = TlsFilesInUse::default();
        for file in &self.0 {
            match file.key.starts_with("[tls]") || file.key.starts_with("[[listener]]") {
                true => next.add(file.key.clone(), Some(&file.path), file.counts),
                false => next.0.push(file.clone()),
            }
        }
        next
    }

    /// Returns the ends of the certificates, each with the key of the setting that names its file.
    pub fn expiries(&self) -> impl Iterator<Item = (&str, &CertificateExpiry)> {
        self.0.iter().flat_map(|file| file.expiries.iter().map(|expiry| (file.key.as_str(), expiry)))
    }
}
