//! Finds out what a key file has. A secret may be any bytes, so it is what remains when the content resembles nothing
//! else. Public text must never become a secret, because everybody could sign tokens with it (RFC 8725, 2.1).

use std::sync::LazyLock;

use base64::Engine;
use base64::alphabet::STANDARD;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use regex_lite::Regex;
use rumormq_machine::pki::public_key::{self, PublicKey, PublicKeyError};

use super::{JwtKeyError, looks_like_jwt};

/// The content of a key file.
pub(super) enum JwtKeyFileContent<'a> {
    /// A secret, without line breaks at its end.
    Secret(&'a [u8]),
    /// Public keys, of which some may be unusable.
    PublicKeys(Vec<Result<PublicKey, PublicKeyError>>),
    /// JSON, which has to be a JSON Web Key Set.
    Json(Vec<u8>),
}

/// Decodes also text that was cut off.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &STANDARD,
    GeneralPurposeConfig::new()
        .with_decode_padding_mode(DecodePaddingMode::RequireNone)
        .with_decode_allow_trailing_bits(true),
);

/// The first bytes of gzip, zip, PDF and a Java key store.
const NON_KEY_FILE_MAGIC_NUMBERS: [&[u8]; 4] =
    [b"\x1F\x8B\x08", b"PK\x03\x04", b"%PDF-", b"\xFE\xED\xFE\xED"];

/// Text that is no secret, with its name. Each expression is too narrow for random text to match it.
static OTHER_TEXTS: LazyLock<[(Regex, &str); 8]> = LazyLock::new(|| {
    [
        (
            r#"(?i)(begin|end) [a-z0-9 ]*(public key|private key|certificate)|putty-user-key-file|\bkty["']?\s*:"#,
            "a key in a form that cannot be read",
        ),
        (r"(?is)^<(\?xml|!doctype|html)|^<[a-z].*(</[a-z][\w:]*|/)>$", "an HTML or XML document"),
        (
            r"^(?i:[a-z]{3,})://|^([a-z0-9-]+(\.[a-z0-9-]+)+(:\d+)?|[a-z0-9-]+:\d+)/[\w./-]*$",
            "an address, which belongs in jwt_key_url",
        ),
        (
            r"^(\.{0,2}|~)(/[a-z0-9._-]+){2,}$|^\S+\.(?i:pem|pub|crt|cer|der|key|json|jwks)$",
            "the name of another file",
        ),
        (r"^\$(\{\w+(:?[-?].*)?\}|[A-Z]+(_[A-Z0-9]+)+|\(\w+ .*\))$", "a variable that was not replaced"),
        (
            r"(?i)^(HTTP/\d|(curl|wget|cat|error): |[345]\d\d:? [a-z ]+$|(not found|unauthorized|forbidden|bad gateway|null|undefined)$)",
            "the error message of a download",
        ),
        (r"^$|^(#|//) \w+ \w|^<[a-zA-Z _-]{3,}>$", "a comment or a placeholder"),
        (r#"^\[\s*(\]$|\{\s*"|"[^"]*"\s*[,\]])"#, "a JSON array, and not a JSON Web Key Set"),
    ]
    .map(|(expression, name)| (Regex::new(expression).expect("it is a regular expression"), name))
});

/// The exponent 65537 in DER, with which nearly every RSA public key ends.
const RSA_PUBLIC_KEY_DER_SUFFIX: &[u8] = b"\x02\x03\x01\x00\x01";

/// Most bytes of a secret. Longer content is a document.
const JWT_SECRET_BYTES_MAX: usize = 16 << 10;

impl JwtKeyFileContent<'_> {
    /// Returns what the content is.
    pub fn parse(content: &[u8]) -> Result<JwtKeyFileContent<'_>, JwtKeyError> {
        let unmarked = content.strip_prefix("\u{FEFF}".as_bytes()).unwrap_or(content);
        if unmarked.trim_ascii().is_empty() {
            return Err(JwtKeyError::Empty);
        }
        if unmarked.trim_ascii_start().starts_with(b"{") {
            return Ok(JwtKeyFileContent::Json(unmarked.to_vec()));
        }
        if let Some(keys) = keys(unmarked) {
            return keys;
        }
        let text = String::from_utf8_lossy(unmarked);
        let text = text.trim().trim_matches(['"', '\'']);
        // Consoles show keys in base64 or hex, and Kubernetes encodes whole files once more.
        let mut encoded = text.to_owned();
        for _ in 0..2 {
            let Some(decoded) = from_hex(&encoded).or_else(|| from_base64(&encoded)) else { break };
            if let Some(keys) = keys(&decoded) {
                return keys;
            }
            if serde_json::from_slice::<serde_json::Map<_, _>>(&decoded).is_ok() {
                return Ok(JwtKeyFileContent::Json(decoded));
            }
            if public_key::is_uncompressed_ec_point(&decoded) {
                return Err(JwtKeyError::NoSecret("a point on a curve, without the name of the curve"));
            }
            encoded = String::from_utf8_lossy(&decoded).into_owned();
        }
        if let Some(name) = guess_non_secret_format(unmarked, text) {
            return Err(JwtKeyError::NoSecret(name));
        }
        let end = content.iter().rposition(|byte| !b"\r\n".contains(byte)).map_or(0, |last| last + 1);
        Ok(JwtKeyFileContent::Secret(&content[..end]))
    }
}

/// Reads keys in the form of PEM, OpenSSH or DER. Returns `None` if the content has none of these forms.
fn keys(content: &[u8]) -> Option<Result<JwtKeyFileContent<'static>, JwtKeyError>> {
    if content.windows(11).any(|part| part == b"-----BEGIN ") {
        return Some(public_key::from_pem(content).map(JwtKeyFileContent::PublicKeys).map_err(Into::into));
    }
    let text = std::str::from_utf8(content).unwrap_or_default();
    let mut keys: Vec<_> = ssh_key_candidates(text)
        .iter()
        .filter_map(|word| public_key::from_ssh(&from_base64(word)?))
        .collect();
    keys.extend(public_key::from_ssh(content).or_else(|| public_key::from_der(content)));
    (!keys.is_empty()).then_some(Ok(JwtKeyFileContent::PublicKeys(keys)))
}

/// Returns the parts of a text that may be SSH keys in base64: those on lines of OpenSSH, or the bodies of RFC 4716.
fn ssh_key_candidates(text: &str) -> Vec<String> {
    if !text.contains("---- BEGIN SSH2 PUBLIC KEY ----") {
        let lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
        let words = lines.flat_map(|line| line.split([' ', '\t', '"', '\'']));
        return words.filter(|word| word.starts_with("AAAA")).map(str::to_owned).collect();
    }
    let body = |block: &str| {
        let lines = block.lines().map(str::trim).skip_while(|line| !line.starts_with("AAAA"));
        lines.collect()
    };
    text.split("---- END SSH2 PUBLIC KEY ----").map(body).collect()
}

/// Returns the name of what the content looks like, unless that is a secret.
fn guess_non_secret_format(content: &[u8], text: &str) -> Option<&'static str> {
    if NON_KEY_FILE_MAGIC_NUMBERS.iter().any(|magic| content.starts_with(magic)) {
        return Some("an archive or a document");
    }
    if content.iter().all(|byte| *byte == 0) {
        return Some("a file that was never written, with zero bytes only");
    }
    if content.len() > JWT_SECRET_BYTES_MAX {
        return Some("a document of more than 16 KiB");
    }
    if let Some((_, name)) = OTHER_TEXTS.iter().find(|(expression, _)| expression.is_match(text)) {
        return Some(name);
    }
    if looks_like_jwt(text.as_bytes()) {
        return Some("a JWT, and not the key that it is signed with");
    }
    let is_key = |bytes: Vec<u8>| {
        public_key::has_marks_of_key(&bytes)
            || bytes.starts_with(b"-----BEGIN ")
            || bytes.ends_with(RSA_PUBLIC_KEY_DER_SUFFIX)
    };
    // The beginning of a word may be missing, or belong to other text.
    let mut words = text.split(|character| !is_base64(character)).chain([text]);
    let has_key = |word: &str| {
        (0..4).filter_map(|skipped| from_base64(word.get(skipped..)?)).chain(from_hex(word)).any(is_key)
    };
    if public_key::has_marks_of_key(content) || words.any(has_key) {
        return Some("a key that is damaged, or has other text around it");
    }
    // `openssl rand -base64 64` writes two lines.
    let is_text = std::str::from_utf8(content)
        .is_ok_and(|text| text.chars().all(|character| !character.is_control() || character.is_whitespace()));
    let is_wrapped = || text.lines().all(|line| line.trim().trim_end_matches('=').chars().all(is_base64));
    (is_text && text.contains('\n') && !is_wrapped()).then_some("a document of several lines")
}

fn is_base64(character: char) -> bool {
    character.is_ascii_alphanumeric() || "+/-_".contains(character)
}

/// Decodes base64 of both alphabets, on any number of lines.
fn from_base64(text: &str) -> Option<Vec<u8>> {
    let text = text.replace("\\r", "").replace("\\n", "").replace('-', "+").replace('_', "/");
    let text: String = text.split_whitespace().collect();
    let text = text.trim_end_matches('=').as_bytes();
    // A single character at the end is less than a byte.
    BASE64.decode(&text[..text.len() - usize::from(text.len() % 4 == 1)]).ok()
}

/// Decodes hexadecimal digits, which may have blanks, colons and commas between them, and `0x` before them.
fn from_hex(text: &str) -> Option<Vec<u8>> {
    let text = text.replace("0x", "");
    let digits = text.chars().filter(|it| !it.is_whitespace() && !":,".contains(*it));
    let digits: Vec<u8> = digits.map(|digit| Some(digit.to_digit(16)? as u8)).collect::<Option<_>>()?;
    Some(digits.as_chunks().0.iter().map(|[high, low]| high << 4 | low).collect())
}
