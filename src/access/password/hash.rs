//! The hashes in password files: those that RumorMQ writes, and those of Mosquitto and EMQX.
//!
//! | format | algorithm |
//! |---|---|
//! | `$argon2id$v=19$m=19456,t=2,p=1$SALT$HASH` | argon2: RumorMQ, Mosquitto from 2.1 on |
//! | `$7$ITERATIONS$SALT$HASH` | PBKDF2 with HMAC-SHA-512: Mosquitto |
//! | `$6$SALT$HASH` | SHA-512 of password and salt: Mosquitto up to 1.6 |
//! | `$2b$COST$SALTHASH` | bcrypt: EMQX |
//! | `$pbkdf2-sha256$i=ITERATIONS$SALT$HASH` | PBKDF2, also with `sha1`, `sha384` and `sha512`: EMQX |
//! | `$sha256$SALT$HASH` | SHA-256, also `sha1` and `sha512`, of password and salt: EMQX |
//!
//! Salts and hashes are in base64, with or without padding. The last format does not say whether the salt precedes or
//! follows the password, because EMQX's files do not: both are accepted.

use std::fmt;
use std::num::NonZeroU32;
use std::str::FromStr;

use argon2::{Algorithm, Argon2, Params, Version};
use base64::Engine;
use base64::alphabet::STANDARD;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use ring::{digest, pbkdf2};
use strum::IntoStaticStr;
use subtle::ConstantTimeEq;
use zeroize::Zeroizing;

/// An error in a verifier.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidVerifier {
    /// The text is not a hash. It may be the password itself.
    #[error("what follows the name is no hash, but perhaps the password itself")]
    NoHash,
    /// The hash has an unknown algorithm.
    #[error("the hash is none of argon2, bcrypt, PBKDF2 and salted SHA")]
    Algorithm,
    /// The hash does not have the right format.
    #[error("the hash is broken")]
    Hash,
    /// The SCRAM verifier does not have the right format.
    #[error("the SCRAM verifier is broken")]
    Scram,
}

/// A hash that identifies the right password.
#[derive(Clone, PartialEq)]
pub struct PasswordHash {
    function: HashFunction,
    salt: Box<[u8]>,
    hash: Box<[u8]>,
}

#[derive(Clone, PartialEq)]
enum HashFunction {
    Argon2 {
        algorithm: Algorithm,
        version: Version,
        /// Memory, time and lanes. The crate's own type for them is several times as large.
        costs: [u32; 3],
    },
    Pbkdf2(Sha, NonZeroU32),
    /// One round, with the salt before or after the password.
    Salted(Sha),
    /// The text of the hash, which the bcrypt crate parses itself.
    Bcrypt(Box<str>),
}

/// A hash function of the SHA family.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum Sha {
    /// SHA-1, which EMQX calls `sha`.
    Sha1,
    /// SHA-256.
    Sha256,
    /// SHA-384.
    Sha384,
    /// SHA-512.
    Sha512,
}

const BASE64: GeneralPurpose = GeneralPurpose::new(
    &STANDARD,
    GeneralPurposeConfig::new()
        .with_encode_padding(false)
        .with_decode_padding_mode(DecodePaddingMode::Indifferent),
);
/// Least length of a hash, in bytes. Shorter ones are not safe.
const PASSWORD_HASH_BYTES_MIN: usize = 10;

impl PasswordHash {
    /// Creates a hash of PBKDF2. Returns `None` if it is too short.
    pub fn pbkdf2(sha: Sha, iterations: NonZeroU32, salt: &[u8], hash: &[u8]) -> Option<PasswordHash> {
        PasswordHash::of(HashFunction::Pbkdf2(sha, iterations), salt, hash)
    }

    /// Creates a hash of the password with a salt before or after it. Returns `None` if its length does not fit the
    /// function.
    pub fn salted(sha: Sha, salt: &[u8], hash: &[u8]) -> Option<PasswordHash> {
        PasswordHash::of(HashFunction::Salted(sha), salt, hash)
    }

    fn of(function: HashFunction, salt: &[u8], hash: &[u8]) -> Option<PasswordHash> {
        let fits = match &function {
            HashFunction::Salted(sha) => hash.len() == sha.digest().output_len(),
            _ => hash.len() >= PASSWORD_HASH_BYTES_MIN,
        };
        fits.then(|| PasswordHash { function, salt: salt.into(), hash: hash.into() })
    }

    /// Returns whether this is the password. This takes as long as the hash requires.
    pub fn matches(&self, password: &[u8]) -> bool {
        match &self.function {
            HashFunction::Argon2 { algorithm, version, costs: [memory, time, lanes] } => {
                let Ok(params) = Params::new(*memory, *time, *lanes, None) else { return false };
                let mut hash = vec![0; self.hash.len()];
                let argon2 = Argon2::new(*algorithm, *version, params);
                argon2.hash_password_into(password, &self.salt, &mut hash).is_ok() && self.equals_hash(&hash)
            }
            HashFunction::Pbkdf2(sha, iterations) => {
                pbkdf2::verify(sha.pbkdf2(), *iterations, &self.salt, password, &self.hash).is_ok()
            }
            HashFunction::Salted(sha) => {
                let hash = |parts: [&[u8]; 2]| {
                    let message = Zeroizing::new(parts.concat());
                    digest::digest(sha.digest(), &message)
                };
                let is_prefix = self.equals_hash(hash([&self.salt, password]).as_ref());
                self.equals_hash(hash([password, &self.salt]).as_ref()) | is_prefix
            }
            HashFunction::Bcrypt(text) => bcrypt::verify(password, text).unwrap_or(false),
        }
    }

    fn equals_hash(&self, hash: &[u8]) -> bool {
        self.hash.ct_eq(hash).into()
    }
}

impl Sha {
    /// Returns the function whose hashes have this length.
    pub fn of_len(bytes: usize) -> Option<Sha> {
        [Sha::Sha1, Sha::Sha256, Sha::Sha384, Sha::Sha512]
            .into_iter()
            .find(|sha| sha.digest().output_len() == bytes)
    }

    /// Returns the name of the function in a password file.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the function with this name in a password file or in EMQX's configuration.
    pub fn named(name: &str) -> Option<Sha> {
        match name {
            "sha" | "sha1" => Some(Sha::Sha1),
            "sha256" => Some(Sha::Sha256),
            "sha384" => Some(Sha::Sha384),
            "sha512" => Some(Sha::Sha512),
            _ => None,
        }
    }

    fn digest(self) -> &'static digest::Algorithm {
        match self {
            Sha::Sha1 => &digest::SHA1_FOR_LEGACY_USE_ONLY,
            Sha::Sha256 => &digest::SHA256,
            Sha::Sha384 => &digest::SHA384,
            Sha::Sha512 => &digest::SHA512,
        }
    }

    fn pbkdf2(self) -> pbkdf2::Algorithm {
        match self {
            Sha::Sha1 => pbkdf2::PBKDF2_HMAC_SHA1,
            Sha::Sha256 => pbkdf2::PBKDF2_HMAC_SHA256,
            Sha::Sha384 => pbkdf2::PBKDF2_HMAC_SHA384,
            Sha::Sha512 => pbkdf2::PBKDF2_HMAC_SHA512,
        }
    }
}

impl FromStr for PasswordHash {
    type Err = InvalidVerifier;

    fn from_str(text: &str) -> Result<PasswordHash, InvalidVerifier> {
        let rest = text.strip_prefix('$').ok_or(InvalidVerifier::NoHash)?;
        let (name, rest) = rest.split_once('$').ok_or(InvalidVerifier::NoHash)?;
        let parsed = match name {
            "7" => rest.split_once('$').and_then(|(iterations, rest)| {
                read(HashFunction::Pbkdf2(Sha::Sha512, iterations.parse().ok()?), rest)
            }),
            "6" => read(HashFunction::Salted(Sha::Sha512), rest),
            "2a" | "2b" | "2y" => text.parse::<bcrypt::HashParts>().ok().map(|_| PasswordHash {
                function: HashFunction::Bcrypt(text.into()),
                salt: Box::default(),
                hash: Box::default(),
            }),
            _ if name.starts_with("argon2") => {
                let algorithm = Algorithm::new(name).map_err(|_| InvalidVerifier::Algorithm)?;
                read_argon2(algorithm, rest)
            }
            _ => match (name.strip_prefix("pbkdf2-"), Sha::named(name)) {
                (Some(sha), _) => {
                    let sha = Sha::named(sha).ok_or(InvalidVerifier::Algorithm)?;
                    rest.split_once('$').and_then(|(parameters, rest)| {
                        read(HashFunction::Pbkdf2(sha, parameter(parameters, "i")?.try_into().ok()?), rest)
                    })
                }
                (None, Some(sha)) => read(HashFunction::Salted(sha), rest),
                (None, None) => return Err(InvalidVerifier::Algorithm),
            },
        };
        parsed.ok_or(InvalidVerifier::Hash)
    }
}

/// Parses `SALT$HASH`.
fn read(function: HashFunction, text: &str) -> Option<PasswordHash> {
    let (salt, hash) = text.split_once('$')?;
    PasswordHash::of(function, &BASE64.decode(salt).ok()?, &BASE64.decode(hash).ok()?)
}

/// Parses `[v=VERSION$]m=MEMORY,t=TIME,p=LANES$SALT$HASH`. The argon2 crate's own parser refuses salts as long as
/// Mosquitto's.
fn read_argon2(algorithm: Algorithm, text: &str) -> Option<PasswordHash> {
    let (first, rest) = text.split_once('$')?;
    let (version, parameters, rest) = match first.strip_prefix("v=") {
        Some(version) => {
            let (parameters, rest) = rest.split_once('$')?;
            (version.parse::<u32>().ok()?.try_into().ok()?, parameters, rest)
        }
        None => (Version::default(), first, rest),
    };
    let [memory, time, lanes] = ["m", "t", "p"].map(|name| parameter(parameters, name));
    let params = Params::new(memory?, time?, lanes?, None).ok()?;
    let costs = [params.m_cost(), params.t_cost(), params.p_cost()];
    let hash = read(HashFunction::Argon2 { algorithm, version, costs }, rest)?;
    (hash.salt.len() >= argon2::MIN_SALT_LEN).then_some(hash)
}

/// Returns the value of `name` in `name=value,...`.
fn parameter(parameters: &str, name: &str) -> Option<u32> {
    let (_, value) =
        parameters.split(',').filter_map(|pair| pair.split_once('=')).find(|pair| pair.0 == name)?;
    value.parse().ok()
}

/// Writes the format of password files.
impl fmt::Display for PasswordHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [salt, hash] = [&self.salt, &self.hash].map(|bytes| BASE64.encode(bytes));
        match &self.function {
            HashFunction::Argon2 { algorithm, version, costs: [memory, time, lanes] } => {
                let version = u32::from(*version);
                write!(f, "${algorithm}$v={version}$m={memory},t={time},p={lanes}${salt}${hash}")
            }
            HashFunction::Pbkdf2(sha, iterations) => {
                write!(f, "$pbkdf2-{}$i={iterations}${salt}${hash}", sha.name())
            }
            HashFunction::Salted(sha) => write!(f, "${}${salt}${hash}", sha.name()),
            HashFunction::Bcrypt(text) => f.write_str(text),
        }
    }
}

/// Shows nothing of the hash.
impl fmt::Debug for PasswordHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PasswordHash")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<PasswordHash, InvalidVerifier> {
        text.parse()
    }

    #[test]
    fn every_form_tells_the_right_password() {
        for (password, text) in [
            (
                "wonderland",
                "$argon2id$v=19$m=64,t=1,p=1$AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8gISIjJCUmJygpKissLS4vMDEyMzQ1Njc4OTo7PD0+Pw$vQabCOImJxm7wvR/ir9ZuMTU3F7XxFYoIwQiU8/ZelcyDxHzP+G1dMwdXsYA1UMlk91Ode11BU3pUfDa1TU8/g",
            ),
            (
                "wonderland",
                "$7$101$XQcVnSyPVs2i6HRM$DVpuj9CYzFN0UEluM8LuEMLWFAUi2TiToLn49bHZt5NnGuOwcCQff2K24IZC5OdpWY+TBNT6FLcypg3eoBrzvw==",
            ),
            (
                "carlsberg",
                "$6$H+IrSJUP8I4znMhL$QWp2rUA3YMhEm/6+1MP0nJ0WvdF+AHfHhjic1z1npsk22GjtjGcVGnpDiti038YGhNbMSW1d+JnL8R1+3nUCUw==",
            ),
            ("wonderland", "$2a$04$abcdefghijklmnopqrstuujZkTwHUiJ9XdZPwKfcfDo7dMp5DjlTu"),
            ("wonderland", "$2b$04$abcdefghijklmnopqrstuujZkTwHUiJ9XdZPwKfcfDo7dMp5DjlTu"),
            ("wonderland", "$2y$04$abcdefghijklmnopqrstuujZkTwHUiJ9XdZPwKfcfDo7dMp5DjlTu"),
            ("wonderland", "$sha1$OWYyYw$UPaKZVFmAwlLbKuQFkH1arBTqMI"),
            ("wonderland", "$sha1$OWYyYw$A8vHfBB5bFY+apViCjY1/+upvPg"),
            ("wonderland", "$sha256$OWYyYw$XTjXP2g7OSpiq/sSgQuboJdcPIhCAKLR+FCegVOSfVo"),
            ("wonderland", "$sha256$OWYyYw$PzwZWTuVsp9+wMgCDw1Bjd2pp1y9M3Ges5lh52ScvLc"),
            (
                "wonderland",
                "$sha512$OWYyYw$MPlsuG3bLvUF8yKYziBzs2pdNkX3kWaTrcldIPP0nHeSf1IuzS8lg33Sx4DRHwhbOqa1hoMeoI84HFE9CEv3rA",
            ),
            (
                "wonderland",
                "$sha512$OWYyYw$HRD4wwG+xWQkGXEK3hZRHltg0xrzo+zNnpW83DhE69iZn7CzbzhS+2yESnQEKfnErlb6/UpNRg5EwMq0OE9xkw",
            ),
            ("wonderland", "$sha256$$pxp8cBH1OhurNkLsLOElk/BSMKzo3h4+dkX2nvrBRD0"),
            ("wonderland", "$pbkdf2-sha1$i=8$OWYyYw$WmuD1fBEB3Nhe9tWcgsST2o47MA"),
            ("wonderland", "$pbkdf2-sha256$i=8$OWYyYw$HVvdg+NzTLL+/K2UXGp7an2/xW0"),
            ("wonderland", "$pbkdf2-sha384$i=8$OWYyYw$iYWLqZPWpulP5G7ejMDB9aynPFk"),
            ("wonderland", "$pbkdf2-sha512$i=8$OWYyYw$1UB2kWjcr9k4ihUYK6USIotd1Po"),
        ] {
            let hash = parse(text).expect(text);
            assert!(hash.matches(password.as_bytes()), "{text}");
            assert!(!hash.matches(b"") && !hash.matches(format!("{password}x").as_bytes()), "{text}");
            let again = parse(&hash.to_string()).expect("as it was written");
            assert!(again == hash && again.matches(password.as_bytes()), "{hash}");
        }
    }

    #[test]
    fn what_is_no_hash_is_told_from_a_broken_one() {
        use InvalidVerifier::{Algorithm, Hash, NoHash};
        for (text, expected) in [
            ("wonderland", NoHash),
            ("$ecret", NoHash),
            ("$1$salt$hash", Algorithm),
            ("$md5$c2FsdA$AAAA", Algorithm),
            ("$argon2$v=19$m=8,t=1,p=1$c29tZXNhbHQxMjM$FHbg11hZxV5vd6C5JDpfFg", Algorithm),
            ("$pbkdf2-md5$i=1$c2FsdA$AAAA", Algorithm),
            ("$6$salt$hash", Hash),
            ("$7$0$XQcVnSyPVs2i6HRM$DVpuj9CYzFN0UEluM8LuEMLWFAUi2TiToLn49bHZt5NnGuOw", Hash),
            ("$7$101$XQcVnSyPVs2i6HRM", Hash),
            ("$2b$10$tooshort", Hash),
            ("$sha256$c2FsdA$AAAA", Hash),
            ("$argon2id$v=19$m=8,t=1,p=1$c29tZXNhbHQxMjM", Hash),
            ("$argon2id$v=19$m=8,t=1$c29tZXNhbHQxMjM$FHbg11hZxV5vd6C5JDpfFg", Hash),
        ] {
            assert_eq!(parse(text).expect_err(text), expected, "{text}");
        }
    }
}
