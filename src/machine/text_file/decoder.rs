//! Converts bytes to text, piece by piece.

use std::io::{self, Read};

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};

/// Most bytes that are read at a time.
const TEXT_READ_CHUNK_BYTES: usize = 64 << 10;

const BYTE_ORDER_MARK: char = '\u{FEFF}';

/// The reason why a file is not read as text. Lines are counted from 1.
#[derive(Debug, thiserror::Error)]
enum TextDecodeError {
    #[error("line {line} is not UTF-8, but probably {encoding}: save the file as UTF-8")]
    OtherEncoding { line: usize, encoding: &'static str },
    #[error("line {line} is not valid UTF-16: save the file as UTF-8")]
    BrokenUtf16 { line: usize },
    #[error("line {line} has a zero byte: this is not a text file")]
    ZeroByte { line: usize },
}

#[derive(Clone, Copy)]
enum TextFileEncoding {
    Utf8,
    /// With the function that turns pairs of bytes into units.
    Utf16(fn([u8; 2]) -> u16),
}

/// Reads UTF-8 or UTF-16 with any line ends, and gives text whose lines end with `\n`.
pub(super) struct TextFileDecoder<R> {
    source: R,
    bytes_read: usize,
    /// `None` until two bytes have arrived.
    encoding: Option<TextFileEncoding>,
    /// The bytes that are not converted yet: between pieces, the beginning of a character.
    pending: Vec<u8>,
    position: TextPosition,
}

/// The end of the text so far.
struct TextPosition {
    /// Counted from 1.
    line: usize,
    is_line_start: bool,
    /// Whether the last character was `\r`, so that a `\n` belongs to it.
    follows_return: bool,
}

impl<R: Read> TextFileDecoder<R> {
    pub fn new(source: R) -> TextFileDecoder<R> {
        let position = TextPosition { line: 1, is_line_start: true, follows_return: false };
        TextFileDecoder { source, bytes_read: 0, encoding: None, pending: Vec::new(), position }
    }

    /// Returns the number of bytes that the source has given.
    pub fn bytes_read(&self) -> usize {
        self.bytes_read
    }

    /// Reads once, and appends the text. Returns whether more may follow. The text before an error is appended, too.
    pub fn append_to(&mut self, text: &mut String) -> io::Result<bool> {
        let has_more = self.fill()?;
        if self.encoding.is_none() && (self.pending.len() >= 2 || !has_more) {
            self.encoding = Some(TextFileEncoding::of(&self.pending));
        }
        let converted = match self.encoding {
            None => Ok(0),
            Some(TextFileEncoding::Utf8) => append_utf_8(&self.pending, has_more, &mut self.position, text),
            Some(TextFileEncoding::Utf16(order)) => {
                append_utf_16(&self.pending, order, has_more, &mut self.position, text)
            }
        };
        self.pending.drain(..converted.map_err(|reason| io::Error::new(io::ErrorKind::InvalidData, reason))?);
        Ok(has_more)
    }

    /// Reads once, so that a line on a pipe does not wait for more. Returns whether the source gave bytes.
    fn fill(&mut self) -> io::Result<bool> {
        let mut piece = vec![0; TEXT_READ_CHUNK_BYTES];
        let len = loop {
            match self.source.read(&mut piece) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                result => break result?,
            }
        };
        self.pending.extend_from_slice(&piece[..len]);
        self.bytes_read = self.bytes_read.saturating_add(len);
        Ok(len > 0)
    }
}

impl TextFileEncoding {
    /// Returns the encoding of a file that begins with these bytes. Text has no zero bytes, so a zero beside the first
    /// character is half of that character.
    fn of(bytes: &[u8]) -> TextFileEncoding {
        match bytes {
            [0xFF, 0xFE, ..] | [1..=0xFF, 0, ..] => TextFileEncoding::Utf16(u16::from_le_bytes),
            [0xFE, 0xFF, ..] | [0, 1..=0xFF, ..] => TextFileEncoding::Utf16(u16::from_be_bytes),
            _ => TextFileEncoding::Utf8,
        }
    }
}

/// Appends the whole characters. Returns the number of their bytes.
fn append_utf_8(
    bytes: &[u8],
    has_more: bool,
    position: &mut TextPosition,
    text: &mut String,
) -> Result<usize, TextDecodeError> {
    let error = match str::from_utf8(bytes) {
        Ok(valid) => return position.append(valid, text).map(|()| bytes.len()),
        Err(error) => error,
    };
    let (valid, other) = bytes.split_at(error.valid_up_to());
    position.append(&String::from_utf8_lossy(valid), text)?;
    if has_more && error.error_len().is_none() {
        return Ok(valid.len());
    }
    Err(match other.iter().position(|&byte| byte == 0) {
        // An archive, or another file that is in no encoding.
        Some(zero) => TextDecodeError::ZeroByte {
            line: position.line + other[..zero].iter().filter(|&&byte| byte == b'\n').count(),
        },
        None => TextDecodeError::OtherEncoding { line: position.line, encoding: probable_encoding(other) },
    })
}

/// Like [`append_utf_8`], for UTF-16.
fn append_utf_16(
    bytes: &[u8],
    order: fn([u8; 2]) -> u16,
    has_more: bool,
    position: &mut TextPosition,
    text: &mut String,
) -> Result<usize, TextDecodeError> {
    let mut units: Vec<u16> = bytes.as_chunks().0.iter().map(|pair| order(*pair)).collect();
    // The second half of a surrogate pair may be in the next piece.
    units.pop_if(|last| (0xD800..0xDC00).contains(last));
    let mut is_broken = !has_more && 2 * units.len() < bytes.len();
    let characters = char::decode_utf16(units.iter().copied());
    let valid: String = characters.map_while(|it| it.inspect_err(|_| is_broken = true).ok()).collect();
    position.append(&valid, text)?;
    if is_broken { Err(TextDecodeError::BrokenUtf16 { line: position.line }) } else { Ok(2 * units.len()) }
}

impl TextPosition {
    /// Appends text with `\n` as the end of lines. Drops byte-order marks at the start of any line, because joined files
    /// have several.
    fn append(&mut self, piece: &str, text: &mut String) -> Result<(), TextDecodeError> {
        let zero = piece.find('\0');
        let mut piece = &piece[..zero.unwrap_or(piece.len())];
        if !piece.is_empty() && std::mem::replace(&mut self.follows_return, piece.ends_with('\r')) {
            piece = piece.strip_prefix('\n').unwrap_or(piece);
        }
        let converted = piece.contains('\r').then(|| piece.replace("\r\n", "\n").replace('\r', "\n"));
        for mut line in converted.as_deref().unwrap_or(piece).split_inclusive('\n') {
            if self.is_line_start {
                line = line.trim_start_matches(BYTE_ORDER_MARK);
            }
            if !line.is_empty() {
                self.is_line_start = line.ends_with('\n');
                self.line += usize::from(self.is_line_start);
                text.push_str(line);
            }
        }
        if zero.is_some() { Err(TextDecodeError::ZeroByte { line: self.line }) } else { Ok(()) }
    }
}

/// Guesses the encoding of these bytes. They may end within a character.
fn probable_encoding(bytes: &[u8]) -> &'static str {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, false);
    detector.guess(None, Utf8Detection::Deny).name()
}
