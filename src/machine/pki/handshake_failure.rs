//! Explains the failures of TLS handshakes that old certificates and old peers cause. The library only names them.

use std::error::Error;
use std::io;

use tokio_rustls::rustls::{AlertDescription, CertificateError, Error as TlsError, PeerIncompatible};

/// The way to replace a certificate of X.509 version 1.
pub(super) const X509_V1_REISSUE_ADVICE: &str = "issue it again as version 3, which any extension makes it: `openssl x509 -req \
                                          ... -extfile FILE`, with a line such as subjectAltName=DNS:NAME in the file";

/// Returns the text of an error. For a known failure of TLS, the text has the cause and the remedy.
pub fn explain_tls_error(error: &(dyn Error + 'static)) -> String {
    if let Some(inner) = error.downcast_ref::<io::Error>().and_then(io::Error::get_ref) {
        return explain_tls_error(inner);
    }
    match error.downcast_ref::<TlsError>() {
        // The library has no variant of its own for this error of its verifier.
        Some(TlsError::InvalidCertificate(CertificateError::Other(other)))
            if format!("{other:?}").contains("UnsupportedCertVersion") =>
        {
            format!("the peer's certificate is of X.509 version 1, which is not accepted; {X509_V1_REISSUE_ADVICE}")
        }
        Some(TlsError::PeerIncompatible(PeerIncompatible::NoCipherSuitesInCommon | PeerIncompatible::NoKxGroupsInCommon)) => {
            "the client offers only CBC ciphers, or other ciphers or curves that this node does not have; enable ECDHE with \
             AES-GCM or ChaCha20-Poly1305 in the client, with X25519, P-256 or P-384 and for the kind of the node's key (RSA \
             or ECDSA), or let a proxy end its TLS"
                .to_owned()
        }
        Some(TlsError::PeerIncompatible(
            PeerIncompatible::Tls12NotOffered
            | PeerIncompatible::Tls12NotOfferedOrEnabled
            | PeerIncompatible::SignatureAlgorithmsExtensionRequired
            | PeerIncompatible::ServerDoesNotSupportTls12Or13,
        )) => format!(
            "the peer seems to have only TLS 1.1 or older ({error}); enable TLS 1.2 or 1.3 there, or let a proxy end its TLS"
        ),
        Some(TlsError::AlertReceived(AlertDescription::HandshakeFailure)) => format!(
            "{error}; the peer may want a certificate, or have only CBC ciphers: then enable ECDHE with AES-GCM or \
             ChaCha20-Poly1305 there"
        ),
        _ => error.to_string(),
    }
}

/// Like [`explain_tls_error`], for a client that gets its authorities from `setting`.
pub fn explain_client_tls_error(error: &io::Error, setting: &str) -> io::Error {
    use CertificateError::{BadSignature, UnknownIssuer};
    let text = match error.get_ref().and_then(|inner| inner.downcast_ref()) {
        // A signature is bad if a known authority has only the name of the right one.
        Some(TlsError::InvalidCertificate(UnknownIssuer | BadSignature)) => format!(
            "{error}; its authority is unknown here, or is that of a proxy which inspects TLS: name the authority with {setting}"
        ),
        _ => explain_tls_error(error),
    };
    io::Error::new(error.kind(), text)
}

/// Like [`explain_client_tls_error`], for a bridge, which has settings for certificates that the usual check refuses.
pub fn explain_bridge_tls_error(error: &io::Error) -> io::Error {
    use CertificateError::{ApplicationVerificationFailure, NotValidForName, NotValidForNameContext, Other};
    let explained = explain_client_tls_error(error, "tls_ca_file");
    let text = match error.get_ref().and_then(|inner| inner.downcast_ref()) {
        Some(TlsError::InvalidCertificate(ApplicationVerificationFailure)) => {
            "its certificate is none of those in tls_pinned_file: if it was renewed, add the new one"
                .to_owned()
        }
        Some(TlsError::InvalidCertificate(NotValidForName | NotValidForNameContext { .. } | Other(_))) => {
            format!(
                "{explained}; to accept a certificate that is self-signed, has only a common name or is of version 1, pin it with \
             tls_pinned_file"
            )
        }
        _ => return explained,
    };
    io::Error::new(error.kind(), text)
}
