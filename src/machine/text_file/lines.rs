//! Reads text line by line: backups, which may be larger than the memory, and standard input.

use std::io::{self, Read};

use super::decoder::TextFileDecoder;
use super::kind::{TextFileKind, TextLimitExceeded, TextLimitMeter};

/// The lines of a text, converted as by [`read`](super::read). Limits apply to each line.
pub struct TextLines<R> {
    decoder: TextFileDecoder<R>,
    /// The last piece of text, and the number of its bytes that belong to lines before.
    piece: String,
    taken: usize,
    /// Whether more text may follow the piece, or the error that follows it.
    has_more: io::Result<bool>,
    number: usize,
}

impl<R: Read> TextLines<R> {
    /// Reads from a file or a stream.
    pub fn new(source: R) -> TextLines<R> {
        TextLines {
            decoder: TextFileDecoder::new(source),
            piece: String::new(),
            taken: 0,
            has_more: Ok(true),
            number: 0,
        }
    }

    /// Returns the number of the line that was returned last, counted from 1.
    pub fn number(&self) -> usize {
        self.number
    }

    /// Returns the next line without its end, or `None` after the last one.
    ///
    /// # Errors
    /// If the system refuses to read, if the line exceeds a limit of `kind`, or if it has another encoding.
    pub fn next_line(&mut self, kind: TextFileKind) -> io::Result<Option<String>> {
        let (mut line, mut meter) = (String::new(), TextLimitMeter::new(kind));
        loop {
            let rest = &self.piece[self.taken..];
            let end = rest.find('\n');
            let part = &rest[..end.unwrap_or(rest.len())];
            let fits = kind.check_len(line.len() + part.len()).and_then(|()| meter.add(part));
            fits.map_err(|mut excess: TextLimitExceeded| {
                excess.line = Some(self.number + 1);
                excess
            })?;
            // Powers of two, as the limits are: a line then never reserves more than its limit.
            line.reserve_exact((line.len() + part.len()).next_power_of_two() - line.len());
            line.push_str(part);
            if let Some(end) = end {
                self.taken += end + 1;
                break;
            }
            self.piece.clear();
            self.taken = 0;
            match std::mem::replace(&mut self.has_more, Ok(false))? {
                true => self.has_more = self.decoder.append_to(&mut self.piece),
                false if line.is_empty() => return Ok(None),
                false => break,
            }
        }
        self.number += 1;
        Ok(Some(line))
    }
}
