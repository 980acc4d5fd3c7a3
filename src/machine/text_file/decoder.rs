//! Converts bytes to text, piece by piece.

use std::io::{self, Read};

use encoding_rs::{Decoder, DecoderResult, UTF_8};

/// Most bytes that are read at a time.
const TEXT_READ_CHUNK_BYTES: usize = 64 << 10;

const BYTE_ORDER_MARK: char = '\u{FEFF}';

/// The reason why a file is not read as text. Lines are counted from 1.
#[derive(Debug, thiserror::Error)]
enum TextDecodeError {
    #[error("line {line} is not UTF-8: save the file as UTF-8")]
    OtherEncoding { line: usize },
    #[error("line {line} is not valid UTF-16: save the file as UTF-8")]
    BrokenUtf16 { line: usize },
    #[error(
        "line {line} has a zero byte: this is not a text file, or it is UTF-16 without a byte-order mark: save it as UTF-8"
    )]
    ZeroByte { line: usize },
}

/// Reads UTF-8, or UTF-16 with a byte-order mark. Gives text whose lines end with `\n`.
pub(super) struct TextFileDecoder<R> {
    source: R,
    bytes_read: usize,
    decoder: Decoder,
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
        TextFileDecoder { source, bytes_read: 0, decoder: UTF_8.new_decoder(), position }
    }

    /// Returns the number of bytes that the source has given.
    pub fn bytes_read(&self) -> usize {
        self.bytes_read
    }

    /// Reads once, so that a line on a pipe does not wait for more, and appends the text. Returns whether more may
    /// follow. The text before an error is appended, too. Do not call it again after the end or an error.
    pub fn append_to(&mut self, text: &mut String) -> io::Result<bool> {
        let mut bytes = vec![0; TEXT_READ_CHUNK_BYTES];
        let len = loop {
            match self.source.read(&mut bytes) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                result => break result?,
            }
        };
        self.bytes_read = self.bytes_read.saturating_add(len);
        self.decode(&bytes[..len], text)
            .map_err(|reason| io::Error::new(io::ErrorKind::InvalidData, reason))?;
        Ok(len > 0)
    }

    /// Appends the text of a piece. An empty piece is the end of the source.
    fn decode(&mut self, bytes: &[u8], text: &mut String) -> Result<(), TextDecodeError> {
        let room = self.decoder.max_utf8_buffer_length_without_replacement(bytes.len());
        let mut valid = String::with_capacity(room.expect("a piece is short"));
        let (result, read) =
            self.decoder.decode_to_string_without_replacement(bytes, &mut valid, bytes.is_empty());
        self.position.append(&valid, text)?;
        let (line, rest) = (self.position.line, &bytes[read..]);
        match result {
            DecoderResult::InputEmpty => Ok(()),
            _ if self.decoder.encoding() != UTF_8 => Err(TextDecodeError::BrokenUtf16 { line }),
            // An archive, or another file that is in no encoding.
            _ if let Some(zero) = rest.iter().position(|&byte| byte == 0) => Err(TextDecodeError::ZeroByte {
                line: line + rest[..zero].iter().filter(|&&byte| byte == b'\n').count(),
            }),
            _ => Err(TextDecodeError::OtherEncoding { line }),
        }
    }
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
