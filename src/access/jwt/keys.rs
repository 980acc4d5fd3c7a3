//! The keys that tokens are signed with: a secret, public keys, or a JSON Web Key Set.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;

use jsonwebtoken::{Algorithm, AlgorithmFamily, DecodingKey};
use ring::digest;
use rumormq_machine::pki::public_key::{PublicKey, PublicKeyError};

use super::key_file::JwtKeyFileContent;
use super::{key_set, signature};

/// Most keys of a file or an issuer.
const JWT_KEYS_PER_SOURCE_MAX: usize = 1000;

/// Most keys of a file or an issuer that one token is checked with, because each check takes time. So this is also the
/// most keys without a Key ID.
pub(super) const KEYS_TRIED_PER_JWT_MAX: usize = 20;

/// Most skipped keys that get a warning of their own.
const SKIPPED_KEY_WARNINGS_MAX: usize = 5;

/// Shortest secret in bytes that RFC 7518 (3.2) allows for HS256.
const JWT_SECRET_BYTES_MIN: usize = 32;

/// Bytes of the modulus of an RSA key, for 2048 to 8192 bits.
const MODULUS_LEN: RangeInclusive<usize> = 256..=1024;

/// The keys that tokens are checked with. Each key determines the algorithms of its tokens:
///
/// | key | algorithms |
/// |---|---|
/// | a secret | HS256, HS384, HS512 |
/// | RSA, of 2048 to 8192 bits | RS256, RS384, RS512, PS256, PS384, PS512 |
/// | EC P-256 or P-384 | ES256 or ES384 |
/// | Ed25519 | EdDSA |
///
/// A file whose content begins with `{` is a JSON Web Key Set, or a single key of one. There a key with `alg` allows
/// only this algorithm. Public keys and certificates may have the form of PEM, DER or OpenSSH, and may be encoded in
/// base64 or hex. Content that looks like any other key, a document or an address is refused. All other content is a
/// secret, without line breaks at its end. A key that cannot be used is skipped (RFC 7517, 5).
///
/// `Display` says which kinds of keys there are, and shows none of them.
pub struct JwtKeys {
    pub(super) keys: Vec<JwtKey>,
    /// The name of each key that is skipped, with the reason.
    skipped: Vec<(String, JwtKeyError)>,
    /// Whether the file is a secret that begins or ends with a blank or a quote.
    has_padded_secret: bool,
    /// The hash of the file's content.
    digest: digest::Digest,
}

/// A key that tokens are signed with.
pub(super) struct JwtKey {
    /// The Key ID, which tokens may name.
    pub id: Option<String>,
    /// The algorithms that tokens may use with the key, all of one family.
    pub algorithms: Vec<Algorithm>,
    pub key: DecodingKey,
}

/// An entry in a file or a set.
pub(super) struct JwtKeyListEntry {
    /// Its position, from 1.
    pub number: usize,
    /// Its Key ID.
    pub id: Option<String>,
    pub key: Result<JwtKey, JwtKeyError>,
}

/// The reason why a file, or one of its keys, cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum JwtKeyError {
    /// The file is empty.
    #[error("it is empty: write a secret into it, public keys in PEM form, or a JSON Web Key Set")]
    Empty,
    /// The file has no key that can be read, and does not look like a secret.
    #[error(
        "it looks like {0}, and is not taken for a secret, because others may know it: give a public key in PEM form \
         or a JSON Web Key Set; if it is a secret, write it as {{\"kty\": \"oct\", \"k\": \"SECRET IN BASE64URL\"}}"
    )]
    NoSecret(&'static str),
    /// The file has no usable public key.
    #[error(transparent)]
    Pem(#[from] PublicKeyError),
    /// The file is not valid JSON.
    #[error("it is not valid JSON: {0}")]
    Json(#[from] serde_json::Error),
    /// The file has other JSON.
    #[error("it is JSON, but not a JSON Web Key Set")]
    NoSet,
    /// The file is the discovery document of OpenID Connect.
    #[error("it describes an OpenID provider: give the address in its jwks_uri as jwt_key_url")]
    Discovery,
    /// The set has no key for signatures.
    #[error("none of its keys is a secret, or an RSA, EC (P-256 or P-384) or Ed25519 key for signatures")]
    NoKey,
    /// A key is damaged, or of another kind.
    #[error("the key is damaged, or is none of a secret, RSA, EC (P-256 or P-384) and Ed25519")]
    Unsupported,
    /// A key is for another purpose or algorithm.
    #[error("its use, key_ops or alg allows no signature that can be checked")]
    Purpose,
    /// An RSA key is too short.
    #[error("its RSA key has fewer than 2048 bits: sign the JWTs with a longer one")]
    ShortModulus,
    /// There are too many keys before this one.
    #[error("at most {JWT_KEYS_PER_SOURCE_MAX} keys are used, and {KEYS_TRIED_PER_JWT_MAX} without a kid")]
    TooMany,
}

impl JwtKeys {
    /// Parses the content of a key file. It must have a key that can be used.
    pub fn parse(content: &[u8]) -> Result<JwtKeys, JwtKeyError> {
        let unnamed = |(number, key)| JwtKeyListEntry { number, id: None, key };
        let mut keys = match JwtKeyFileContent::parse(content)? {
            JwtKeyFileContent::Json(set) => JwtKeys::new(key_set::parse(&set)?, content),
            JwtKeyFileContent::PublicKeys(keys) => {
                let keys = keys.into_iter().map(|key| JwtKey::public(key?));
                JwtKeys::new((1..).zip(keys).map(unnamed).collect(), content)
            }
            JwtKeyFileContent::Secret(secret) => {
                let is_padded = |text: &str| text.trim().trim_matches(['"', '\'']) != text;
                let has_padded_secret = std::str::from_utf8(secret).is_ok_and(is_padded);
                JwtKeys {
                    has_padded_secret,
                    ..JwtKeys::new(vec![unnamed((1, JwtKey::secret(secret)))], content)
                }
            }
        };
        if keys.keys.is_empty() {
            return Err(keys.skipped.drain(..).next().map_or(JwtKeyError::NoKey, |(_, reason)| reason));
        }
        Ok(keys)
    }

    /// Parses a JSON Web Key Set, and nothing else: any other text from a service must not become a secret. The set may
    /// have no key that can be used, because an issuer can withdraw all its keys.
    pub fn parse_set(content: &[u8]) -> Result<JwtKeys, JwtKeyError> {
        Ok(JwtKeys::new(key_set::parse(content)?, content))
    }

    fn new(listed: Vec<JwtKeyListEntry>, content: &[u8]) -> JwtKeys {
        signature::install();
        let (mut keys, mut skipped, mut unnamed) = (Vec::new(), Vec::new(), 0);
        for JwtKeyListEntry { number, id, key } in listed {
            let has_room =
                keys.len() < JWT_KEYS_PER_SOURCE_MAX && (id.is_some() || unnamed < KEYS_TRIED_PER_JWT_MAX);
            match key.and_then(|key| if has_room { Ok(key) } else { Err(JwtKeyError::TooMany) }) {
                Ok(key) => {
                    unnamed += usize::from(id.is_none());
                    keys.push(JwtKey { id, ..key });
                }
                Err(reason) => {
                    let id = id.map(|id| format!(" ({:?})", id.chars().take(100).collect::<String>()));
                    skipped.push((format!("key {number}{}", id.unwrap_or_default()), reason));
                }
            }
        }
        JwtKeys { keys, skipped, has_padded_secret: false, digest: digest::digest(&digest::SHA256, content) }
    }

    /// Returns whether a secret is so short that it can be guessed from a token.
    pub fn has_short_secret(&self) -> bool {
        self.secrets().any(|secret| secret.len() < JWT_SECRET_BYTES_MIN)
    }

    fn secrets(&self) -> impl Iterator<Item = &[u8]> {
        let secrets = self.keys.iter().filter(|key| key.key.family() == AlgorithmFamily::Hmac);
        secrets.map(|key| key.key.try_get_as_bytes().unwrap_or_default())
    }

    /// Returns a warning for each probable mistake. `setting` is the source of the keys.
    pub fn doubts(&self, setting: &str) -> Vec<String> {
        let skipped = self.skipped.iter().take(SKIPPED_KEY_WARNINGS_MAX);
        let mut doubts: Vec<String> = skipped
            .map(|(key, reason)| {
                format!("{key} of {setting} is skipped, and its JWTs are refused: {reason}; replace it if they are needed")
            })
            .collect();
        if self.skipped.len() > SKIPPED_KEY_WARNINGS_MAX {
            doubts.push(format!(
                "{} more keys of {setting} are skipped",
                self.skipped.len() - SKIPPED_KEY_WARNINGS_MAX
            ));
        }
        if self.has_short_secret() {
            doubts.push(format!(
                "the secret in {setting} has fewer than 32 bytes, so that anyone who has a JWT can guess it: write a new \
                 one with `openssl rand -base64 32`, also for the issuer of the JWTs"
            ));
        }
        if self.has_padded_secret {
            doubts.push(format!(
                "the secret in {setting} begins or ends with a blank or a quote, which counts as a part of it: remove \
                 that, unless the issuer of the JWTs has it too"
            ));
        }
        doubts
    }

    /// Like [`JwtKeys::doubts`], for the keys at `jwt_key_url`.
    pub fn warnings_for_remote_keys(&self) -> Vec<String> {
        let mut doubts = self.doubts("jwt_key_url");
        if self.keys.is_empty() {
            doubts.push(
                "jwt_key_url has no key that can be used, so that its JWTs are refused: check the issuer"
                    .to_owned(),
            );
        }
        if self.secrets().next().is_some() {
            doubts.push(
                "jwt_key_url has a secret, so that anyone who can fetch it can make JWTs: publish only public keys".to_owned(),
            );
        }
        doubts
    }
}

impl JwtKey {
    /// Creates the key for a secret.
    pub fn secret(secret: &[u8]) -> Result<JwtKey, JwtKeyError> {
        let key = DecodingKey::from_secret(secret).map_err(|_| JwtKeyError::Empty)?;
        Ok(JwtKey { id: None, algorithms: AlgorithmFamily::Hmac.algorithms().to_vec(), key })
    }

    /// Creates the key for a public key.
    pub fn public(key: PublicKey) -> Result<JwtKey, JwtKeyError> {
        let (algorithms, key) = match key {
            PublicKey::Rsa { n, e } => {
                (AlgorithmFamily::Rsa.algorithms().to_vec(), rsa_decoding_key(&n, &e)?)
            }
            PublicKey::P256(point) if point.len() == 65 => {
                (vec![Algorithm::ES256], DecodingKey::from_ec_der(&point))
            }
            PublicKey::P384(point) if point.len() == 97 => {
                (vec![Algorithm::ES384], DecodingKey::from_ec_der(&point))
            }
            PublicKey::Ed25519(key) if key.len() == 32 => {
                (vec![Algorithm::EdDSA], DecodingKey::from_ed_der(&key))
            }
            _ => return Err(JwtKeyError::Unsupported),
        };
        Ok(JwtKey { id: None, algorithms, key })
    }

    fn kind(&self) -> &'static str {
        match self.key.family() {
            AlgorithmFamily::Hmac => "HMAC secret",
            AlgorithmFamily::Rsa => "RSA public key",
            AlgorithmFamily::Ec => "EC public key",
            _ => "Ed25519 public key",
        }
    }
}

/// Creates an RSA key. Some programs write a zero before the modulus, which the check of signatures does not accept.
fn rsa_decoding_key(n: &[u8], e: &[u8]) -> Result<DecodingKey, JwtKeyError> {
    let stripped = |number: &[u8]| {
        let zeros = number.iter().take_while(|byte| **byte == 0).count();
        number[zeros..].to_vec()
    };
    let (n, e) = (stripped(n), stripped(e));
    match n.len() {
        len if len < *MODULUS_LEN.start() => Err(JwtKeyError::ShortModulus),
        len if len > *MODULUS_LEN.end() => Err(JwtKeyError::Unsupported),
        _ => Ok(DecodingKey::from_rsa_raw_components(&n, &e)),
    }
}

/// Two files are equal if they have the same content.
impl PartialEq for JwtKeys {
    fn eq(&self, other: &JwtKeys) -> bool {
        self.digest.as_ref() == other.digest.as_ref()
    }
}

impl fmt::Display for JwtKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut counts = BTreeMap::<&str, usize>::new();
        self.keys.iter().for_each(|key| *counts.entry(key.kind()).or_default() += 1);
        let counted = |(kind, count)| format!("{count} {kind}{}", if count == 1 { "" } else { "s" });
        let kinds: Vec<String> = counts.into_iter().map(counted).collect();
        if kinds.is_empty() { f.write_str("no key") } else { f.write_str(&kinds.join(", ")) }
    }
}

impl fmt::Debug for JwtKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "JwtKeys({} keys)", self.keys.len())
    }
}
