//! Reads a JSON Web Key Set (RFC 7517).

use jsonwebtoken::jwk::{AlgorithmParameters, EllipticCurve, Jwk, KeyOperations, PublicKeyUse};
use jsonwebtoken::{Algorithm, DecodingKey, DecodingKeyKind};
use rumormq_machine::pki::public_key::PublicKey;
use serde::Deserialize;
use serde_json::Value;

use super::keys::{JwtKey, JwtKeyError, JwtKeyListEntry};

/// Reads a set, or a single key of one. Keys for encryption are left out.
pub(super) fn parse(content: &[u8]) -> Result<Vec<JwtKeyListEntry>, JwtKeyError> {
    let content = content.strip_prefix("\u{FEFF}".as_bytes()).unwrap_or(content);
    let document: Value = serde_json::from_slice(content)?;
    let members = match &document["keys"] {
        Value::Array(members) => members.as_slice(),
        Value::Null if document["kty"].is_string() => std::slice::from_ref(&document),
        _ if document["jwks_uri"].is_string() => return Err(JwtKeyError::Discovery),
        _ => return Err(JwtKeyError::NoSet),
    };
    let members = (1..).zip(members).filter(|(_, member)| member["use"] != "enc");
    let listed = members.map(|(number, member)| JwtKeyListEntry {
        number,
        id: member["kid"].as_str().map(str::to_owned),
        key: key(member),
    });
    Ok(listed.collect())
}

fn key(member: &Value) -> Result<JwtKey, JwtKeyError> {
    // The errors of the library could contain a part of a secret.
    let jwk = Jwk::deserialize(member).map_err(|_| JwtKeyError::Unsupported)?;
    let is_about_signatures = |it: &KeyOperations| matches!(it, KeyOperations::Verify | KeyOperations::Sign);
    if jwk.common.public_key_use.as_ref().is_some_and(|purpose| *purpose != PublicKeyUse::Signature)
        || jwk.common.key_operations.as_ref().is_some_and(|all| !all.iter().any(is_about_signatures))
    {
        return Err(JwtKeyError::Purpose);
    }
    let decoded = DecodingKey::from_jwk(&jwk).map_err(|_| JwtKeyError::Unsupported)?;
    let mut key = match (&jwk.algorithm, decoded.kind()) {
        (_, DecodingKeyKind::RsaModulusExponent { n, e }) => {
            JwtKey::public(PublicKey::Rsa { n: n.clone(), e: e.clone() })
        }
        (AlgorithmParameters::OctetKey(_), DecodingKeyKind::SecretOrDer(secret)) => JwtKey::secret(secret),
        (AlgorithmParameters::EllipticCurve(key), DecodingKeyKind::SecretOrDer(point)) => match key.curve {
            EllipticCurve::P256 => JwtKey::public(PublicKey::P256(point.clone())),
            EllipticCurve::P384 => JwtKey::public(PublicKey::P384(point.clone())),
            _ => Err(JwtKeyError::Unsupported),
        },
        (AlgorithmParameters::OctetKeyPair(key), DecodingKeyKind::SecretOrDer(point))
            if key.curve == EllipticCurve::Ed25519 =>
        {
            JwtKey::public(PublicKey::Ed25519(point.clone()))
        }
        _ => Err(JwtKeyError::Unsupported),
    }?;
    if let Some(only) = jwk.common.key_algorithm {
        key.algorithms.retain(|algorithm| Algorithm::try_from(only).is_ok_and(|only| only == *algorithm));
    }
    if key.algorithms.is_empty() { Err(JwtKeyError::Purpose) } else { Ok(key) }
}
