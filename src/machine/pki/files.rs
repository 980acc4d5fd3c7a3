//! Reads certificates, keys and authorities from PEM files.

use std::path::{Path, PathBuf};
use std::time::SystemTime;

use tokio_rustls::rustls::RootCertStore;
use tokio_rustls::rustls::pki_types::pem::{Error as PemError, PemObject};
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::certificate::is_version_1;
use super::chain::sort_chain_leaf_first;
use super::handshake_failure::X509_V1_REISSUE_ADVICE;
use super::pem::Pem;
use super::revocation::{RevocationListError, RevocationLists};
use crate::clock;
use crate::text_file::{self, TextFileKind};

/// The reason why a file cannot be used. The operator must correct all of these.
#[derive(Debug, thiserror::Error)]
pub enum PkiFileError {
    /// The file is missing, cannot be read, or is not PEM.
    #[error("cannot read {what} from {}: {error}; give the right file with {flag}", path.display())]
    Unreadable {
        /// The expected content.
        what: &'static str,
        /// The file.
        path: PathBuf,
        /// The error.
        error: PemError,
        /// The flag that names the file.
        flag: &'static str,
    },
    /// The file has none of the expected content.
    #[error("{} has no {what} in PEM form{instead}; give the right file with {flag}", path.display())]
    Nothing {
        /// The expected content.
        what: &'static str,
        /// The file.
        path: PathBuf,
        /// The content of the file instead, and how to convert it. Empty if the content is not recognised.
        instead: String,
        /// The flag that names the file.
        flag: &'static str,
    },
    /// The key needs a passphrase, which no operator could enter at each start.
    #[error(
        "the private key in {path} is encrypted: decrypt it with `openssl pkey -in {path} -out NEW_FILE`, and give that \
         file with {flag}",
        path = path.display()
    )]
    Encrypted {
        /// The file.
        path: PathBuf,
        /// The flag that names the file.
        flag: &'static str,
    },
    /// The certificate is of X.509 version 1, which the library for TLS cannot read.
    #[error(
        "the certificate in {} is of X.509 version 1, which cannot be used; {X509_V1_REISSUE_ADVICE}; give the new one with {flag}",
        path.display()
    )]
    Version1 {
        /// The file.
        path: PathBuf,
        /// The flag that names the file.
        flag: &'static str,
    },
    /// A renewed certificate would lock out the peers that the present one still admits.
    #[error("the certificate in {} has expired, so the valid one stays in use: replace the file", path.display())]
    Expired {
        /// The file.
        path: PathBuf,
    },
    /// The certificates of the authorities cannot be used.
    #[error("the authorities in {} cannot be used: {reason}; give the right file with {flag}", path.display())]
    Authorities {
        /// The file.
        path: PathBuf,
        /// The error.
        reason: String,
        /// The flag that names the file.
        flag: &'static str,
    },
    /// The revocation lists cannot be used.
    #[error("the revocation lists in {} cannot be used: {reason}; give the right file with {flag}", path.display())]
    Lists {
        /// The file.
        path: PathBuf,
        /// The error.
        reason: String,
        /// The flag that names the file.
        flag: &'static str,
    },
}

/// Reads a certificate and the certificates that lead to its authority.
pub fn chain(path: &Path, flag: &'static str) -> Result<Vec<CertificateDer<'static>>, PkiFileError> {
    let chain = sort_chain_leaf_first(certificates(path, flag)?);
    match chain.first().is_some_and(is_version_1) {
        true => Err(PkiFileError::Version1 { path: path.to_owned(), flag }),
        false => Ok(chain),
    }
}

/// Checks that the certificate in a file may replace the present one. Both are given by the ends of their validity.
pub fn check_certificate_renewal(
    path: &Path,
    present: Option<SystemTime>,
    next: Option<SystemTime>,
) -> Result<(), PkiFileError> {
    let has_expired = |end: Option<SystemTime>| end.is_some_and(|end| end < clock::wall());
    if has_expired(next) && !has_expired(present) {
        Err(PkiFileError::Expired { path: path.to_owned() })
    } else {
        Ok(())
    }
}

/// Reads the first private key.
pub fn private_key(path: &Path, flag: &'static str) -> Result<PrivateKeyDer<'static>, PkiFileError> {
    let content = read(path, TextFileKind::CERTIFICATES, "private key", flag)?;
    let pem = Pem::new(&content);
    if pem.is_encrypted() {
        return Err(PkiFileError::Encrypted { path: path.to_owned(), flag });
    }
    PrivateKeyDer::from_pem_slice(pem.as_bytes())
        .map_err(|error| diagnose_pem_error(error, &content, &pem, "private key", path, flag))
}

/// Reads the certificates of trusted authorities, at least one.
pub fn authorities(path: &Path, flag: &'static str) -> Result<RootCertStore, PkiFileError> {
    let mut roots = RootCertStore::empty();
    for authority in certificates(path, flag)? {
        roots.add(authority).map_err(|error| PkiFileError::Authorities {
            path: path.to_owned(),
            reason: error.to_string(),
            flag,
        })?;
    }
    Ok(roots)
}

/// Reads the lists of revoked certificates, at least one. Warns about lists that should have been replaced.
pub fn revocation_lists(path: &Path, flag: &'static str) -> Result<RevocationLists, PkiFileError> {
    let what = "revocation list";
    let content = read(path, TextFileKind::REVOCATION_LISTS, what, flag)?;
    let lists = RevocationLists::parse(&content, clock::wall()).map_err(|error| match error {
        RevocationListError::Pem(error) => {
            diagnose_pem_error(error, &content, &Pem::new(&content), what, path, flag)
        }
        RevocationListError::Damaged => {
            PkiFileError::Lists { path: path.to_owned(), reason: "a list is damaged".to_owned(), flag }
        }
    })?;
    for (issuer, date) in &lists.outdated {
        tracing::warn!(
            "the revocation list of {issuer} in {} is outdated since {date}: replace the file",
            path.display()
        );
    }
    Ok(lists)
}

/// Reads at least one certificate, in the order of the file.
pub fn certificates(path: &Path, flag: &'static str) -> Result<Vec<CertificateDer<'static>>, PkiFileError> {
    let content = read(path, TextFileKind::CERTIFICATES, "certificate", flag)?;
    let pem = Pem::new(&content);
    let all = CertificateDer::pem_slice_iter(pem.as_bytes()).collect::<Result<Vec<_>, _>>();
    let some = all.and_then(|all| if all.is_empty() { Err(PemError::NoItemsFound) } else { Ok(all) });
    some.map_err(|error| diagnose_pem_error(error, &content, &pem, "certificate", path, flag))
}

/// Reads a file. The text around the certificates may have any encoding.
fn read(
    path: &Path,
    kind: TextFileKind,
    what: &'static str,
    flag: &'static str,
) -> Result<Vec<u8>, PkiFileError> {
    text_file::read_bytes(path, kind).map_err(|error| PkiFileError::Unreadable {
        what,
        path: path.to_owned(),
        error: PemError::Io(error),
        flag,
    })
}

fn diagnose_pem_error(
    error: PemError,
    content: &[u8],
    pem: &Pem,
    what: &'static str,
    path: &Path,
    flag: &'static str,
) -> PkiFileError {
    let path = path.to_owned();
    // The library would print the marker as a list of numbers.
    let error = match error {
        PemError::MissingSectionEnd { .. } => PemError::Io(std::io::Error::other("it is truncated")),
        error => error,
    };
    if !matches!(error, PemError::NoItemsFound) {
        return PkiFileError::Unreadable { what, path, error, flag };
    }
    let labels: Vec<&str> = pem.labels().take(3).collect();
    let instead = match content {
        _ if !labels.is_empty() => format!(", but {}", labels.join(", ")),
        // DER begins with a sequence. In PKCS #12 its version follows, which is 3.
        [0x30, 0x82, _, _, 2, 1, 3, ..] => {
            format!(
                ", but PKCS #12: convert it with `openssl pkcs12 -nodes -in {} -out NEW_FILE`",
                path.display()
            )
        }
        [0x30, 0x80..=0xFF, ..] | [0x30, _, 2, 1, ..] => {
            let command = if what == "certificate" { "x509" } else { "pkey" };
            format!(
                ", but DER: convert it with `openssl {command} -inform der -in {} -out NEW_FILE`",
                path.display()
            )
        }
        _ => String::new(),
    };
    PkiFileError::Nothing { what, path, instead, flag }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};

    use super::*;

    const FLAG: &str = "--tls-certificate-file";

    /// Returns the certificates of an owner, its issuer and the authority, each as PEM.
    fn three() -> [String; 3] {
        let params = |name: &str, is_ca: bool| {
            let mut params = CertificateParams::default();
            params.distinguished_name.push(DnType::CommonName, name);
            if is_ca {
                params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
            }
            params
        };
        let key = || KeyPair::generate().expect("randomness");
        let root = CertifiedIssuer::self_signed(params("root", true), key()).expect("signed");
        let between = CertifiedIssuer::signed_by(params("between", true), key(), &root).expect("signed");
        let owner = params("owner", false).signed_by(&key(), &between).expect("signed");
        [owner.pem(), between.pem(), root.pem()]
    }

    fn with_file<T>(name: &str, content: &[u8], read: impl Fn(&Path) -> T) -> T {
        let path = std::env::temp_dir().join(format!("rumormq-{}-{name}", std::process::id()));
        fs::write(&path, content).expect("written");
        let result = read(&path);
        fs::remove_file(&path).expect("removed");
        result
    }

    #[test]
    fn a_chain_is_read_however_its_parts_were_joined() {
        let [owner, between, root] = three();
        let read =
            |content: &[u8]| with_file("chain.pem", content, |path| chain(path, FLAG)).expect("a chain");
        let expected = read([&*owner, &between, &root].concat().as_bytes());
        assert_eq!(expected.len(), 3);
        let backwards = [&*root, &between, &owner].concat();
        for content in [
            backwards.clone(),
            [&*between, &owner, &root].concat(),
            [owner.trim(), between.trim(), root.trim()].concat(),
            backwards.replace('\n', "\r\n"),
            backwards.replace('\n', "\\n"),
            backwards.replace('\n', " "),
            backwards.replace('\n', "\n    "),
            format!("\u{FEFF}subject: Müller\n{backwards}"),
        ] {
            assert_eq!(read(content.as_bytes()), expected, "{content}");
        }
        assert_eq!(read(&[b"M\xFCller\r\n", backwards.as_bytes()].concat()), expected);
        assert_eq!(read(between.as_bytes()), expected[1..2]);
    }

    #[test]
    fn a_file_without_certificate_or_key_is_explained() {
        let key = KeyPair::generate().expect("randomness");
        let encrypted = key.serialize_pem().replace("PRIVATE", "ENCRYPTED PRIVATE");
        let old = "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nAAAA\n-----END RSA PRIVATE KEY-----\n";
        let told = |content: &[u8]| {
            let certificate =
                with_file("what.pem", content, |path| chain(path, FLAG).expect_err("none").to_string());
            let key = with_file("what.key", content, |path| {
                private_key(path, "--tls-key-file").expect_err("none").to_string()
            });
            (certificate, key)
        };
        for content in [&encrypted, old] {
            let (_, of_key) = told(content.as_bytes());
            assert!(of_key.contains("is encrypted: decrypt it with `openssl pkey -in /"), "{of_key}");
        }
        let (of_certificate, _) = told(encrypted.as_bytes());
        assert!(
            of_certificate.contains("has no certificate in PEM form, but ENCRYPTED PRIVATE KEY; "),
            "{of_certificate}"
        );
        let (of_certificate, of_key) = told(&key.serialize_der());
        assert!(
            of_certificate.contains("but DER: convert it with `openssl x509 -inform der"),
            "{of_certificate}"
        );
        assert!(of_key.contains("but DER: convert it with `openssl pkey -inform der"), "{of_key}");
        let (_, of_key) = told(b"");
        assert!(
            of_key.ends_with("has no private key in PEM form; give the right file with --tls-key-file"),
            "{of_key}"
        );
    }
}
