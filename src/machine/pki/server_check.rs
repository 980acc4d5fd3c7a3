//! Checks of a server's certificate for those that OpenSSL accepts and the usual check does not: certificates that are self-signed,
//! have only a common name, or are of X.509 version 1. Each check still makes the server prove that it has the key.

use std::path::Path;
use std::time::Duration;

use tokio_rustls::rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use tokio_rustls::rustls::client::verify_server_cert_signed_by_trust_anchor;
use tokio_rustls::rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls13_signature_with_raw_key};
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName, SignatureVerificationAlgorithm, UnixTime};
use tokio_rustls::rustls::server::ParsedCertificate;
use tokio_rustls::rustls::{CertificateError, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use x509_cert::der::{Decode, Encode};
use x509_cert::ext::pkix::BasicConstraints;
use x509_cert::{Certificate, Version};

use super::certificate::{AlternativeName, alternative_names};
use super::{PkiFileError, files, is_root, tls_cryptography};

/// The way in which a server's certificate is checked against a file with trusted certificates.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ServerCheck {
    /// An authority in the file has issued it, and an alternative name in it is the server's.
    #[default]
    Standard,
    /// Like `Standard`, but it may be in the file itself or of version 1. If it has no DNS name among its alternative names,
    /// its common name counts.
    CommonName,
    /// Like `CommonName`, with any name. So any holder of a certificate from these authorities can pose as the server.
    AnyName,
    /// It is in the file itself. Its names and dates do not matter.
    Pinned,
}

/// Does all checks but the standard one.
#[derive(Debug)]
pub(super) struct LenientServerCertVerifier {
    check: ServerCheck,
    trusted: Vec<CertificateDer<'static>>,
    roots: RootCertStore,
    algorithms: WebPkiSupportedAlgorithms,
}

impl LenientServerCertVerifier {
    pub fn read(path: &Path, check: ServerCheck) -> Result<LenientServerCertVerifier, PkiFileError> {
        let flag = if check == ServerCheck::Pinned { "tls_pinned_file" } else { "tls_ca_file" };
        let (trusted, mut roots) = (files::certificates(path, flag)?, RootCertStore::empty());
        roots.add_parsable_certificates(trusted.iter().filter(|it| may_issue(it)).cloned());
        Ok(LenientServerCertVerifier {
            check,
            trusted,
            roots,
            algorithms: tls_cryptography().signature_verification_algorithms,
        })
    }

    /// Returns whether a trusted authority has signed a certificate, with no other in between.
    fn is_signed_by_trusted(&self, certificate: &Certificate) -> bool {
        let (signed, signature) = (certificate.tbs_certificate(), certificate.signature().raw_bytes());
        let Ok(message) = signed.to_der() else { return false };
        let mut authorities = self.trusted.iter().filter(|it| may_issue(it)).filter_map(|it| parse(it).ok());
        authorities.any(|it| {
            it.tbs_certificate().subject() == signed.issuer()
                && has_signed(&it, self.algorithms.all, &message, signature)
        })
    }
}

impl ServerCertVerifier for LenientServerCertVerifier {
    fn verify_server_cert(
        &self,
        shown: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let is_trusted = self.trusted.iter().any(|it| it == shown);
        if self.check == ServerCheck::Pinned {
            return match is_trusted {
                true => Ok(ServerCertVerified::assertion()),
                false => Err(CertificateError::ApplicationVerificationFailure.into()),
            };
        }
        let certificate = parse(shown)?;
        if is_trusted || certificate.tbs_certificate().version() == Version::V1 {
            if !is_trusted && !self.is_signed_by_trusted(&certificate) {
                return Err(CertificateError::UnknownIssuer.into());
            }
            check_dates(&certificate, Duration::from_secs(now.as_secs()))?;
        } else {
            let parsed = ParsedCertificate::try_from(shown)?;
            verify_server_cert_signed_by_trust_anchor(
                &parsed,
                &self.roots,
                intermediates,
                now,
                self.algorithms.all,
            )?;
        }
        match self.check == ServerCheck::AnyName || names(shown, &certificate, server) {
            true => Ok(ServerCertVerified::assertion()),
            false => Err(CertificateError::NotValidForName.into()),
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        shown: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = self.algorithms.mapping.iter().find(|(scheme, _)| *scheme == signed.scheme);
        match has_signed(&parse(shown)?, algorithms.map_or(&[], |(_, all)| all), message, signed.signature())
        {
            true => Ok(HandshakeSignatureValid::assertion()),
            false => Err(CertificateError::BadSignature.into()),
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        shown: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = parse(shown)?
            .tbs_certificate()
            .subject_public_key_info()
            .to_der()
            .map_err(|_| CertificateError::BadEncoding)?;
        verify_tls13_signature_with_raw_key(message, &key.into(), signed, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

fn parse(certificate: &CertificateDer<'_>) -> Result<Certificate, CertificateError> {
    Certificate::from_der(certificate).map_err(|_| CertificateError::BadEncoding)
}

/// Returns whether a certificate is that of an authority. Old roots do not say so.
fn may_issue(certificate: &CertificateDer<'_>) -> bool {
    match parse(certificate).map(|it| it.tbs_certificate().get_extension::<BasicConstraints>()) {
        Ok(Ok(Some((_, constraints)))) => constraints.ca,
        _ => is_root(certificate),
    }
}

/// Returns whether the owner of a certificate has made a signature, with one of those algorithms that are for its kind of key.
fn has_signed(
    signer: &Certificate,
    algorithms: &[&dyn SignatureVerificationAlgorithm],
    message: &[u8],
    signature: &[u8],
) -> bool {
    let key = signer.tbs_certificate().subject_public_key_info();
    let Ok(kind) = key.algorithm.to_der() else { return false };
    let mut fitting = algorithms.iter().filter(|it| kind.ends_with(&it.public_key_alg_id()));
    fitting.any(|it| it.verify_signature(key.subject_public_key.raw_bytes(), message, signature).is_ok())
}

fn check_dates(certificate: &Certificate, now: Duration) -> Result<(), CertificateError> {
    let validity = certificate.tbs_certificate().validity();
    match (validity.not_before.to_unix_duration() <= now, now <= validity.not_after.to_unix_duration()) {
        (true, true) => Ok(()),
        (false, _) => Err(CertificateError::NotValidYet),
        (_, false) => Err(CertificateError::Expired),
    }
}

/// Returns whether a certificate names a server. Its common name counts only if it has no DNS name.
fn names(shown: &CertificateDer<'_>, certificate: &Certificate, server: &ServerName<'_>) -> bool {
    let host = server.to_str();
    let is_host = |name: &str| match (name.strip_prefix("*."), server) {
        (Some(domain), ServerName::DnsName(_)) => {
            host.split_once('.').is_some_and(|(_, rest)| rest.eq_ignore_ascii_case(domain))
        }
        _ => name.eq_ignore_ascii_case(&host),
    };
    let alternatives = alternative_names(shown);
    let is_server = |name: &AlternativeName| match name {
        AlternativeName::Dns(name) => is_host(name),
        AlternativeName::Ip(address) => host.parse() == Ok(*address),
        AlternativeName::Uri(_) => false,
    };
    let has_dns_name = alternatives.iter().any(|name| matches!(name, AlternativeName::Dns(_)));
    let common =
        certificate.tbs_certificate().subject().common_name().ok().flatten().filter(|_| !has_dns_name);
    alternatives.iter().any(is_server) || common.is_some_and(|name| is_host(&name.value()))
}
