//! Reads public keys for signatures in the forms of PEM, DER and SSH.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use tokio_rustls::rustls::pki_types::PrivateKeyDer;
use x509_cert::Certificate;
use x509_cert::der::asn1::{ObjectIdentifier, UintRef};
use x509_cert::der::{self, Decode, Encode, Reader, SliceReader};
use x509_cert::spki::SubjectPublicKeyInfoRef;

use super::pem::Pem;

const RSA: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.113549.1.1.1");
const EC: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.10045.2.1");
const P256: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.10045.3.1.7");
const P384: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.3.132.0.34");
const ED25519: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.3.101.112");

/// Bytes that keys have, and that random bytes all but never have: the beginnings of the object identifiers of PKCS,
/// of EC and DSA, and of the Edwards curves, and the names of SSH.
const KEY_MARKER_BYTES: [&[u8]; 7] = [
    b"\x2A\x86\x48\x86\xF7\x0D\x01",
    b"\x06\x07\x2A\x86\x48\xCE",
    b"\x06\x08\x2A\x86\x48\xCE",
    b"\x05\x06\x03\x2B\x65",
    b"\0\0\x07ssh-",
    b"\0\0\x0Bssh-",
    b"\0\0\x13ecdsa-",
];

/// A public key that checks signatures.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PublicKey {
    /// An RSA key. Both numbers are big-endian.
    Rsa {
        /// The modulus.
        n: Vec<u8>,
        /// The exponent.
        e: Vec<u8>,
    },
    /// An uncompressed point on the curve P-256.
    P256(Vec<u8>),
    /// An uncompressed point on the curve P-384.
    P384(Vec<u8>),
    /// An Ed25519 key.
    Ed25519(Vec<u8>),
}

/// The reason why a file has no usable public key.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PublicKeyError {
    /// The text has a private key.
    #[error(
        "it has a private key, and a public one is needed: write it with `openssl pkey -in FILE -pubout`"
    )]
    Private,
    /// The text has other sections only.
    #[error("it has no PUBLIC KEY or CERTIFICATE in PEM form")]
    Nothing,
    /// A section cannot be read, or its key is of another kind.
    #[error("a key in it is damaged, or is none of RSA, EC (P-256 or P-384) and Ed25519")]
    Unsupported,
}

/// Returns the keys of all PEM sections with a public key or a certificate, at least one.
pub fn from_pem(content: &[u8]) -> Result<Vec<Result<PublicKey, PublicKeyError>>, PublicKeyError> {
    let pem = Pem::new(content);
    if pem.labels().any(|label| label.ends_with("PRIVATE KEY")) {
        return Err(PublicKeyError::Private);
    }
    let sections =
        pem.sections().filter(|(label, _)| matches!(*label, "PUBLIC KEY" | "RSA PUBLIC KEY" | "CERTIFICATE"));
    let keys = sections.map(|(_, body)| {
        let der = BASE64_STANDARD.decode(body.split_whitespace().collect::<String>()).ok();
        der.and_then(|der| from_der(&der)).unwrap_or(Err(PublicKeyError::Unsupported))
    });
    Some(keys.collect::<Vec<_>>()).filter(|keys| !keys.is_empty()).ok_or(PublicKeyError::Nothing)
}

/// Reads a SubjectPublicKeyInfo, a certificate or an RSA key of PKCS #1. Returns `None` if the bytes are no key in DER.
pub fn from_der(bytes: &[u8]) -> Option<Result<PublicKey, PublicKeyError>> {
    // An editor may have added a line break.
    let mut reader = SliceReader::new(bytes).ok()?;
    let der = reader.tlv_bytes().ok().filter(|der| bytes[der.len()..].trim_ascii().is_empty())?;
    let of_certificate = Certificate::from_der(der)
        .and_then(|certificate| certificate.tbs_certificate().subject_public_key_info().to_der());
    if let Ok(info) = SubjectPublicKeyInfoRef::from_der(of_certificate.as_deref().unwrap_or(der)) {
        return Some(from_info(&info).ok_or(PublicKeyError::Unsupported));
    }
    if PrivateKeyDer::try_from(der).is_ok() {
        return Some(Err(PublicKeyError::Private));
    }
    from_pkcs1(der).ok().map(Ok)
}

/// Returns `None` if the key is damaged or of another kind.
fn from_info(info: &SubjectPublicKeyInfoRef<'_>) -> Option<PublicKey> {
    let key = info.subject_public_key.raw_bytes();
    match (info.algorithm.oid, info.algorithm.parameters_oid()) {
        (RSA, _) => from_pkcs1(key).ok(),
        (EC, Ok(P256)) => Some(PublicKey::P256(key.to_vec())),
        (EC, Ok(P384)) => Some(PublicKey::P384(key.to_vec())),
        (ED25519, _) => Some(PublicKey::Ed25519(key.to_vec())),
        _ => None,
    }
}

/// Reads an RSAPublicKey (RFC 8017, A.1.1).
fn from_pkcs1(der: &[u8]) -> der::Result<PublicKey> {
    let mut reader = SliceReader::new(der)?;
    let [n, e] =
        reader.sequence(|reader| der::Result::Ok([UintRef::decode(reader)?, UintRef::decode(reader)?]))?;
    Ok(PublicKey::Rsa { n: n.as_bytes().to_vec(), e: e.as_bytes().to_vec() })
}

/// Reads a key in the binary form of SSH (RFC 4253, 6.6; RFC 5656, 3.1; RFC 8709, 4), which is a list of strings with
/// their lengths. Returns `None` if the bytes do not begin like such a key.
pub fn from_ssh(mut bytes: &[u8]) -> Option<Result<PublicKey, PublicKeyError>> {
    let mut strings = std::iter::from_fn(|| {
        let (length, rest) = bytes.split_first_chunk()?;
        let string;
        (string, bytes) = rest.split_at_checked(u32::from_be_bytes(*length) as usize)?;
        Some(string.to_vec())
    });
    let name = strings.next()?;
    let key = match (name.as_slice(), strings.next(), strings.next()) {
        (b"ssh-rsa", Some(e), Some(n)) => PublicKey::Rsa { n, e },
        (b"ecdsa-sha2-nistp256", _, Some(point)) => PublicKey::P256(point),
        (b"ecdsa-sha2-nistp384", _, Some(point)) => PublicKey::P384(point),
        (b"ssh-ed25519", Some(key), None) => PublicKey::Ed25519(key),
        (name, ..) => {
            let is_key = [&b"ssh-"[..], b"ecdsa-", b"sk-"].iter().any(|prefix| name.starts_with(prefix));
            return is_key.then_some(Err(PublicKeyError::Unsupported));
        }
    };
    Some(Ok(key))
}

/// Returns whether the bytes have a part of a key or a certificate, of whatever kind.
pub fn has_marks_of_key(bytes: &[u8]) -> bool {
    let is_pkcs1 = matches!(bytes, [0x30, 0x82, _, _, 0x02, 0x82, ..] | [0x30, 0x81, _, 0x02, 0x81, ..]);
    is_pkcs1 || KEY_MARKER_BYTES.iter().any(|mark| bytes.windows(mark.len()).any(|part| part == *mark))
}

/// Returns whether the bytes have the form of an uncompressed point on P-256, P-384 or P-521.
pub fn is_uncompressed_ec_point(bytes: &[u8]) -> bool {
    matches!((bytes.first(), bytes.len()), (Some(4), 65 | 97 | 133))
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, KeyPair, PKCS_ECDSA_P384_SHA384, PKCS_ED25519, PublicKeyData};

    use super::*;

    #[test]
    fn keys_are_read_from_keys_and_certificates() {
        let (edwards, curve) = (
            KeyPair::generate_for(&PKCS_ED25519).unwrap(),
            KeyPair::generate_for(&PKCS_ECDSA_P384_SHA384).unwrap(),
        );
        let certificate = CertificateParams::default().self_signed(&curve).unwrap();
        let text = format!("a comment\n{}{}", certificate.pem(), edwards.public_key_pem());
        let of_certificate = Ok(PublicKey::P384(curve.der_bytes().to_vec()));
        let expected = vec![of_certificate.clone(), Ok(PublicKey::Ed25519(edwards.der_bytes().to_vec()))];
        assert_eq!(from_pem(text.as_bytes()), Ok(expected));
        assert_eq!(from_der(certificate.der()), Some(of_certificate));
        assert_eq!(from_pem(edwards.serialize_pem().as_bytes()), Err(PublicKeyError::Private));
        assert_eq!(from_pem(b"text"), Err(PublicKeyError::Nothing));
        let broken = "-----BEGIN PUBLIC KEY-----\nMAA=\n-----END PUBLIC KEY-----\n";
        assert_eq!(from_pem(broken.as_bytes()), Ok(vec![Err(PublicKeyError::Unsupported)]));
    }
}
