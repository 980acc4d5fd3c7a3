//! The text form of invitations and of edges' tokens: a prefix, JSON in Base64, a dot and a checksum.

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};

/// The reason why a text has no content.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenTextError {
    /// The text does not begin with the prefix.
    OtherKind,
    /// The text is cut short or changed.
    Damaged,
}

/// Returns the content as one line.
pub fn encode(prefix: &str, content: &[u8]) -> String {
    format!("{prefix}{}.{}", BASE64_URL_SAFE_NO_PAD.encode(content), checksum(content))
}

/// Reverses [`encode`]. Spaces and line ends within the text do not count.
pub fn decode(prefix: &str, text: &str) -> Result<Vec<u8>, TokenTextError> {
    let text: String = text.chars().filter(is_visible).collect();
    let rest = text.strip_prefix(prefix).ok_or(TokenTextError::OtherKind)?;
    let (content, sum) = rest.split_once('.').ok_or(TokenTextError::Damaged)?;
    let content = BASE64_URL_SAFE_NO_PAD.decode(content).ok();
    content.filter(|content| checksum(content) == sum).ok_or(TokenTextError::Damaged)
}

/// Like [`decode`], for a token amid other text, such as a mail that quotes it.
pub fn find(prefix: &str, text: &str) -> Result<Vec<u8>, TokenTextError> {
    let text: String = text.chars().filter(|it| is_visible(it) && *it != '>').collect();
    let (_, rest) = text.split_once(prefix).ok_or(TokenTextError::OtherKind)?;
    let token = rest.find('.').and_then(|dot| rest.get(..=dot + checksum(&[]).len()));
    decode("", token.ok_or(TokenTextError::Damaged)?)
}

/// Returns 256 random bits as a text without dots.
pub fn new_secret() -> Result<String, String> {
    let mut bytes = [0; 32];
    getrandom::fill(&mut bytes).map_err(|error| format!("the system gives no random numbers: {error}"))?;
    Ok(BASE64_URL_SAFE_NO_PAD.encode(bytes))
}

/// Returns the digest of a secret, in hexadecimal. Secrets are random and long, so it need not be slow.
pub fn digest(secret: &[u8]) -> String {
    hex::encode(ring::digest::digest(&ring::digest::SHA256, secret))
}

/// Returns `false` for the spaces, soft hyphens and marks of direction that mail programs put into a long word.
fn is_visible(character: &char) -> bool {
    !character.is_whitespace()
        && !matches!(character, '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

fn checksum(content: &[u8]) -> String {
    format!("{:08x}", crc32fast::hash(content))
}
