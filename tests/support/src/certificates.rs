//! Authorities and certificates, which are created for a test and deleted after it.

use std::path::PathBuf;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, SystemTime};

use rcgen::{
    BasicConstraints, CertificateParams, CertificateRevocationListParams, CertifiedIssuer, DnType,
    ExtendedKeyUsagePurpose, IsCa, KeyIdMethod, KeyPair, KeyUsagePurpose, RevokedCertParams, SanType,
};
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use x509_cert::Certificate;
use x509_cert::der::Decode;

/// An authority that signs certificates.
pub struct Authority {
    issuer: CertifiedIssuer<'static, KeyPair>,
    /// A directory with the authority's own certificate, `ca.pem`, and those that it has signed.
    directory: PathBuf,
}

/// The files of a certificate and its key.
#[derive(Clone, Debug)]
pub struct Identity {
    pub certificate: PathBuf,
    pub key: PathBuf,
}

impl Authority {
    pub fn new() -> Authority {
        static MADE: AtomicUsize = AtomicUsize::new(0);
        let name = format!("authority-{}-{}", std::process::id(), MADE.fetch_add(1, Ordering::Relaxed));
        let directory = crate::target::temporary_directory().join(&name);
        std::fs::create_dir_all(&directory).expect("a writable target directory");
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        params.distinguished_name.push(DnType::CommonName, name);
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("randomness");
        let issuer = CertifiedIssuer::self_signed(params, key).expect("an authority's certificate");
        let authority = Authority { issuer, directory };
        std::fs::write(authority.certificate(), authority.issuer.pem()).expect("a writable target directory");
        authority
    }

    /// Returns the file of the authority's own certificate.
    pub fn certificate(&self) -> PathBuf {
        self.directory.join("ca.pem")
    }

    /// Creates a certificate for `localhost` and 127.0.0.1.
    pub fn server(&self) -> Identity {
        self.issue("localhost", &["localhost", "127.0.0.1"], ExtendedKeyUsagePurpose::ServerAuth)
    }

    /// Creates a certificate for a client with this name.
    pub fn client(&self, common_name: &str) -> Identity {
        self.issue(common_name, &[], ExtendedKeyUsagePurpose::ClientAuth)
    }

    /// Creates a certificate for a node, in files with this name. It is for all nodes on these hosts, or for the node
    /// with this URI.
    pub fn node(&self, file: &str, hosts: &[&str], uri: Option<&str>) -> Identity {
        let names: Vec<String> = hosts.iter().map(|name| (*name).to_owned()).collect();
        let mut params = CertificateParams::new(names).expect("names of hosts");
        let uri = uri.map(|uri| SanType::URI(uri.try_into().expect("ASCII")));
        params.subject_alt_names.extend(uri);
        let purposes = [ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
        self.sign(file, params, purposes.to_vec())
    }

    /// Writes the authority's revocation list with these certificates, and returns its file.
    pub fn revoke(&self, revoked: &[&Identity]) -> PathBuf {
        let now = SystemTime::now();
        let entry = |identity: &&Identity| {
            let certificate =
                CertificateDer::from_pem_file(&identity.certificate).expect("written by this authority");
            let certificate = Certificate::from_der(&certificate).expect("a certificate");
            RevokedCertParams {
                serial_number: certificate.tbs_certificate().serial_number().as_bytes().to_vec().into(),
                revocation_time: now.into(),
                reason_code: None,
                invalidity_date: None,
            }
        };
        let params = CertificateRevocationListParams {
            this_update: now.into(),
            next_update: (now + Duration::from_secs(3600)).into(),
            crl_number: 1_u64.into(),
            issuing_distribution_point: None,
            revoked_certs: revoked.iter().map(entry).collect(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        let list = params.signed_by(&self.issuer).expect("a revocation list");
        let path = self.directory.join("revoked.pem");
        std::fs::write(&path, list.pem().expect("text")).expect("a writable target directory");
        path
    }

    fn issue(&self, common_name: &str, names: &[&str], purpose: ExtendedKeyUsagePurpose) -> Identity {
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        let params = CertificateParams::new(names).expect("names of hosts");
        self.sign(common_name, params, vec![purpose])
    }

    fn sign(
        &self,
        common_name: &str,
        mut params: CertificateParams,
        purposes: Vec<ExtendedKeyUsagePurpose>,
    ) -> Identity {
        params.distinguished_name.push(DnType::CommonName, common_name);
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = purposes;
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("randomness");
        let certificate = params.signed_by(&key, &self.issuer).expect("a certificate");
        let files = Identity {
            certificate: self.directory.join(format!("{common_name}.pem")),
            key: self.directory.join(format!("{common_name}.key")),
        };
        std::fs::write(&files.certificate, certificate.pem()).expect("a writable target directory");
        std::fs::write(&files.key, key.serialize_pem()).expect("a writable target directory");
        files
    }
}

impl Drop for Authority {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.directory);
    }
}
