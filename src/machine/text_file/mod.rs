//! Reads the files that people give. The result does not depend on the editor and system that saved them, and each
//! [`TextFileKind`] of file has limits. Reading ends at a limit, so an endless pipe or device is refused like a long file.

mod decoder;
mod decomposed;
mod expectation;
mod kind;
mod lines;
#[cfg(test)]
mod tests;

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use encoding_rs::Encoding;

use decoder::TextFileDecoder;
pub use decomposed::{decomposed_warning, first_decomposed_line, is_decomposed};
pub use expectation::without_rust_type;
pub use kind::TextFileKind;
use kind::TextLimitMeter;
pub use lines::TextLines;

/// Reads a text file. It drops byte-order marks, converts UTF-16 that has one, and ends every line with `\n`, even if
/// the file has `\r\n` or `\r`.
///
/// # Errors
/// If the system refuses to read the file, if it exceeds a limit of its kind, or if it has another encoding. The error
/// names the line but not the file.
pub fn read(path: &Path, kind: TextFileKind) -> io::Result<String> {
    let (file, len) = open(path, kind)?;
    let mut decoder = TextFileDecoder::new(file);
    let mut meter = TextLimitMeter::new(kind);
    let mut text = String::with_capacity(len);
    loop {
        let known = text.len();
        let has_more = decoder.append_to(&mut text)?;
        kind.check_len(decoder.bytes_read())?;
        meter.add(&text[known..])?;
        if !has_more {
            text.shrink_to_fit();
            return Ok(text);
        }
    }
}

/// Like [`read`], for secrets, which may be any bytes, and for files of which only some lines count. A file that is not
/// text is returned unchanged.
///
/// # Errors
/// If the system refuses to read the file, if it exceeds a limit of its kind, or if it is text that cannot be read. Its
/// byte-order mark or its zero bytes would become part of the secret.
pub fn read_bytes(path: &Path, kind: TextFileKind) -> io::Result<Vec<u8>> {
    let (file, len) = open(path, kind)?;
    let mut bytes = Vec::with_capacity(len);
    file.take(kind.max_len() as u64 + 1).read_to_end(&mut bytes)?;
    kind.check_len(bytes.len())?;
    let is_refused = match kind {
        TextFileKind::PAYLOAD => false,
        TextFileKind::CONFIGURATION => bytes.contains(&0),
        _ => Encoding::for_bom(&bytes).is_some() || begins_like_unmarked_utf_16(&bytes),
    };
    match decode(&bytes[..]) {
        Err(error) if is_refused => Err(error),
        decoded => Ok(decoded.map_or(bytes, String::into_bytes)),
    }
}

/// Returns whether the first four characters, or all of a shorter text, are ASCII with a zero byte beside each.
fn begins_like_unmarked_utf_16(bytes: &[u8]) -> bool {
    let units = || bytes.as_chunks().0.iter().take(4).copied();
    let orders = [u16::from_le_bytes, u16::from_be_bytes];
    bytes.len() >= 2
        && orders.iter().any(|order| units().all(|it| matches!(order(it), 0x09..=0x0D | 0x20..=0x7E)))
}

/// Reads the password in the first line of a file. It may be any bytes.
///
/// # Errors
/// Those of [`read_bytes`].
pub fn read_first_line(path: &Path) -> io::Result<Vec<u8>> {
    let mut content = read_bytes(path, TextFileKind::SECRET)?;
    let end = content.iter().position(|byte| b"\r\n".contains(byte));
    content.truncate(end.unwrap_or(content.len()));
    Ok(content)
}

/// Returns the file and its length. Pipes and devices do not tell their length, and give 0.
fn open(path: &Path, kind: TextFileKind) -> io::Result<(File, usize)> {
    let file = File::open(path)?;
    let len = usize::try_from(file.metadata()?.len()).unwrap_or(usize::MAX);
    kind.check_len(len)?;
    Ok((file, len))
}

/// Converts all bytes of a source to text.
fn decode(source: impl Read) -> io::Result<String> {
    let (mut decoder, mut text) = (TextFileDecoder::new(source), String::new());
    while decoder.append_to(&mut text)? {}
    Ok(text)
}

/// Decodes a file that a person has saved, at once and in two pieces.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let text = decode(data).ok();
    assert!(!text.as_ref().is_some_and(|text| text.contains(['\r', '\0'])));
    let (first, second) = data.split_at(data.len() / 2);
    assert_eq!(decode(first.chain(second)).ok(), text);
}
