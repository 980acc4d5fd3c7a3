//! Certificate revocation lists (RFC 5280, 5), and the certificates that they name.

use std::collections::HashSet;
use std::time::SystemTime;

use ring::digest;
use tokio_rustls::rustls::pki_types::pem::{Error as PemError, PemObject};
use tokio_rustls::rustls::pki_types::{CertificateDer, CertificateRevocationListDer};
use x509_cert::Certificate;
use x509_cert::crl::CertificateList;
use x509_cert::der::{Decode, Encode};

use super::certificate;
use super::pem::Pem;

/// Identifies a certificate by its issuer and serial number, as revocation lists do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct CertificateId([u8; 16]);

impl CertificateId {
    /// Returns the identifier of a certificate. Returns `None` if the certificate cannot be read.
    pub fn of(certificate: &CertificateDer<'_>) -> Option<CertificateId> {
        let certificate = Certificate::from_der(certificate).ok()?;
        let certificate = certificate.tbs_certificate();
        let issuer = certificate.issuer().to_der().ok()?;
        Some(CertificateId::new(&issuer, certificate.serial_number().as_bytes()))
    }

    fn new(issuer: &[u8], serial: &[u8]) -> CertificateId {
        let mut hash = digest::Context::new(&digest::SHA256);
        hash.update(issuer);
        hash.update(serial);
        let mut id = [0; 16];
        id.copy_from_slice(&hash.finish().as_ref()[..16]);
        CertificateId(id)
    }
}

/// The verified certificate of a client.
#[derive(Debug)]
pub struct VerifiedClientCertificate {
    /// The name in the certificate.
    pub name: Option<Box<str>>,
    /// The certificate, and those that lead to its authority.
    pub chain: Box<[CertificateId]>,
}

impl VerifiedClientCertificate {
    /// Reads a certificate chain, which begins with the client's certificate.
    pub fn of(chain: &[CertificateDer<'_>]) -> VerifiedClientCertificate {
        let name = chain.first().and_then(certificate::name).map(String::into_boxed_str);
        VerifiedClientCertificate { name, chain: chain.iter().filter_map(CertificateId::of).collect() }
    }
}

/// The certificates that are revoked.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct RevokedCertificates(HashSet<CertificateId>);

impl RevokedCertificates {
    /// Returns whether no certificate is revoked.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether any of these certificates is revoked.
    pub fn has_any(&self, certificates: &[CertificateId]) -> bool {
        !self.0.is_empty() && certificates.iter().any(|certificate| self.0.contains(certificate))
    }
}

/// The reason why a file has no usable revocation lists.
#[derive(Debug)]
pub(super) enum RevocationListError {
    /// The text is not valid PEM, or has no list.
    Pem(PemError),
    /// A list is not valid DER.
    Damaged,
}

/// The revocation lists of a file.
#[derive(Debug, Default)]
pub struct RevocationLists {
    /// The lists, to check new certificates with them.
    pub lists: Vec<CertificateRevocationListDer<'static>>,
    /// The certificates in these lists.
    pub revoked: RevokedCertificates,
    /// For each list that should have been replaced by now, its issuer and the date.
    pub outdated: Vec<(String, String)>,
}

impl RevocationLists {
    /// Reads all lists in PEM form, or a single one in DER.
    pub(super) fn parse(content: &[u8], now: SystemTime) -> Result<RevocationLists, RevocationListError> {
        let lists = match content {
            // DER begins with a sequence.
            [0x30, ..] => vec![CertificateRevocationListDer::from(content.to_vec())],
            _ => {
                let pem = Pem::new(content);
                let lists = CertificateRevocationListDer::pem_slice_iter(pem.as_bytes());
                lists.collect::<Result<_, _>>().map_err(RevocationListError::Pem)?
            }
        };
        if lists.is_empty() {
            return Err(RevocationListError::Pem(PemError::NoItemsFound));
        }
        let (mut revoked, mut outdated) = (HashSet::new(), Vec::new());
        for list in &lists {
            let damaged = |_| RevocationListError::Damaged;
            let list: CertificateList = CertificateList::from_der(list).map_err(damaged)?;
            let list = list.tbs_cert_list;
            let issuer = list.issuer.to_der().map_err(damaged)?;
            let entries = list.revoked_certificates.iter().flatten();
            revoked.extend(entries.map(|entry| CertificateId::new(&issuer, entry.serial_number.as_bytes())));
            if let Some(next) = list.next_update.filter(|next| next.to_system_time() < now) {
                outdated.push((list.issuer.to_string(), next.to_string()));
            }
        }
        Ok(RevocationLists { lists, revoked: RevokedCertificates(revoked), outdated })
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use rcgen::{
        BasicConstraints, CertificateParams, CertificateRevocationListParams, CertifiedIssuer, IsCa,
        KeyIdMethod, KeyPair, KeyUsagePurpose, RevokedCertParams,
    };

    use super::*;

    #[test]
    fn the_certificates_in_a_list_are_found_by_issuer_and_number() {
        let now = SystemTime::now();
        let issuer = |name: &str| {
            let mut params = CertificateParams::default();
            params.distinguished_name.push(rcgen::DnType::CommonName, name);
            params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
            params.key_usages = vec![KeyUsagePurpose::CrlSign];
            CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap()
        };
        let (one, other) = (issuer("one"), issuer("other"));
        let certificate = |issuer: &CertifiedIssuer<'_, KeyPair>, serial: u64| {
            let mut params = CertificateParams::default();
            params.serial_number = Some(serial.into());
            let certificate = params.signed_by(&KeyPair::generate().unwrap(), issuer).unwrap();
            CertificateId::of(certificate.der()).expect("a certificate")
        };
        // With the highest bit set, the number has a zero before it in DER.
        let list = |issuer: &CertifiedIssuer<'_, KeyPair>| {
            let revoked_certs = [7_u64, 0x80].map(|serial| RevokedCertParams {
                serial_number: serial.into(),
                revocation_time: now.into(),
                reason_code: None,
                invalidity_date: None,
            });
            let params = CertificateRevocationListParams {
                this_update: now.into(),
                next_update: (now + Duration::from_secs(3600)).into(),
                crl_number: 1_u64.into(),
                issuing_distribution_point: None,
                revoked_certs: revoked_certs.to_vec(),
                key_identifier_method: KeyIdMethod::Sha256,
            };
            params.signed_by(issuer).unwrap()
        };
        for content in [list(&one).pem().unwrap().into_bytes(), list(&one).der().to_vec()] {
            let lists = RevocationLists::parse(&content, now).expect("a list");
            let is_revoked = |certificate| lists.revoked.has_any(&[certificate]);
            assert!(is_revoked(certificate(&one, 7)) && is_revoked(certificate(&one, 0x80)));
            assert!(!is_revoked(certificate(&one, 8)) && !is_revoked(certificate(&other, 7)));
            assert_eq!((lists.lists.len(), lists.outdated.len()), (1, 0));
            let later = now + Duration::from_secs(7200);
            assert_eq!(RevocationLists::parse(&content, later).expect("a list").outdated.len(), 1);
        }
        let both = list(&one).pem().unwrap() + &list(&other).pem().unwrap();
        let both = RevocationLists::parse(both.as_bytes(), now).expect("two lists");
        assert!(both.revoked.has_any(&[certificate(&other, 8), certificate(&other, 7)]));
        assert!(matches!(RevocationLists::parse(&[0x30, 0], now), Err(RevocationListError::Damaged)));
        assert!(matches!(
            RevocationLists::parse(b"text", now),
            Err(RevocationListError::Pem(PemError::NoItemsFound))
        ));
    }
}
