//! The kinds of files, and their limits.
//!
//! The limits are chosen so that a file just below them is loaded with 2 GB of memory. Bytes alone do not ensure that
//! where a short entry takes much memory, so these kinds also limit the number of entries.

use std::io;

/// A kind of file or line, with its limits. `docs/reference/limits.md` lists them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TextFileKind {
    /// The name in messages.
    name: &'static str,
    /// Most bytes.
    max_len: usize,
    /// Most bytes of a line. Messages quote parts of lines.
    max_line_len: usize,
    entries: Option<TextFileEntryLimit>,
}

/// A limit for the parts of a text that each take memory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct TextFileEntryLimit {
    /// The name in messages.
    name: &'static str,
    /// The characters that begin or end an entry.
    signs: &'static str,
    max: usize,
}

const MIB: usize = 1 << 20;

impl TextFileKind {
    /// Most lines of a password file.
    pub const MAX_USERS: usize = 3_000_000;

    /// A configuration file.
    pub const CONFIGURATION: TextFileKind = TextFileKind::new("a configuration file", 4 * MIB);
    /// A file with cookies, a token or one password.
    pub const SECRET: TextFileKind = TextFileKind::new("a file with a secret", MIB);
    /// A file with the keys that tokens are checked with.
    pub const TOKEN_KEYS: TextFileKind = TextFileKind::new("a file with keys for JWTs", MIB);
    /// A file with certificates or a private key.
    pub const CERTIFICATES: TextFileKind = TextFileKind::new("a file with certificates or a key", 16 * MIB);
    /// A file with certificate revocation lists.
    pub const REVOCATION_LISTS: TextFileKind = TextFileKind::new("a file with revocation lists", 64 * MIB);
    /// A password file.
    pub const PASSWORDS: TextFileKind = TextFileKind::new("a file with users", 384 * MIB)
        .with_short_lines()
        .with_entry_limit("lines", "\n", TextFileKind::MAX_USERS);
    /// An ACL file.
    pub const ACL: TextFileKind = TextFileKind::new("an ACL file", 128 * MIB)
        .with_short_lines()
        .with_entry_limit("lines and topic levels", "\n/", 10_000_000);
    /// A file of EMQX whose content is not known yet. JSON may have all users on one line.
    pub const EMQX: TextFileKind = TextFileKind::new("a file of EMQX", TextFileKind::PASSWORDS.max_len);
    /// EMQX's `acl.conf`.
    pub const EMQX_RULES: TextFileKind =
        TextFileKind::new("EMQX's access rules", 32 * MIB).with_entry_limit("terms", ",{[", 3_000_000);
    /// The users and roles of Mosquitto's plug-in.
    pub const DYNAMIC_SECURITY: TextFileKind = TextFileKind::new("a file of dynamic security", 128 * MIB)
        .with_entry_limit("objects", "{", 3_000_000);
    /// A page of a backup. It has at least one session, which may be large.
    pub const BACKUP_PAGE: TextFileKind =
        TextFileKind::new("a page of a backup", 512 * MIB).with_entry_limit("values", ",", 10_000_000);
    /// A password or a command on standard input, or the first line of a backup.
    pub const LINE: TextFileKind = TextFileKind::new("such a line", MIB);
    /// The payload of a message.
    pub const PAYLOAD: TextFileKind = TextFileKind::new("a payload", 16 * MIB);

    const fn new(name: &'static str, max_len: usize) -> TextFileKind {
        TextFileKind { name, max_len, max_line_len: usize::MAX, entries: None }
    }

    const fn with_short_lines(self) -> TextFileKind {
        TextFileKind { max_line_len: MIB, ..self }
    }

    const fn with_entry_limit(self, name: &'static str, signs: &'static str, max: usize) -> TextFileKind {
        TextFileKind { entries: Some(TextFileEntryLimit { name, signs, max }), ..self }
    }

    /// Returns the most bytes that are read.
    pub const fn max_len(self) -> usize {
        self.max_len
    }

    /// Checks content that is in memory already, such as a file that is about to be written.
    ///
    /// # Errors
    /// The content exceeds a limit.
    pub fn check(self, content: &str) -> io::Result<()> {
        self.check_len(content.len())?;
        Ok(TextLimitMeter::new(self).add(content)?)
    }

    pub(super) fn check_len(self, len: usize) -> Result<(), TextLimitExceeded> {
        if len > self.max_len {
            Err(self.limit_exceeded_error(None, self.max_len >> 20, "MiB"))
        } else {
            Ok(())
        }
    }

    fn limit_exceeded_error(self, line: Option<usize>, max: usize, unit: &'static str) -> TextLimitExceeded {
        TextLimitExceeded { line, max, unit, kind: self.name }
    }
}

/// A limit that is exceeded.
#[derive(Debug, thiserror::Error)]
#[error(
    "{} has more than {max} {unit}, the limit for {kind}",
    line.map_or("it".to_owned(), |line| format!("line {line}"))
)]
pub(super) struct TextLimitExceeded {
    /// The line, counted from 1, unless the whole file exceeds the limit.
    pub line: Option<usize>,
    max: usize,
    unit: &'static str,
    kind: &'static str,
}

impl From<TextLimitExceeded> for io::Error {
    fn from(excess: TextLimitExceeded) -> io::Error {
        io::Error::new(io::ErrorKind::FileTooLarge, excess)
    }
}

/// Counts the lines and entries of a text that arrives in pieces.
pub(super) struct TextLimitMeter {
    kind: TextFileKind,
    entries: usize,
    /// The last line, counted from 1, and its bytes so far.
    line: usize,
    line_len: usize,
}

impl TextLimitMeter {
    pub fn new(kind: TextFileKind) -> TextLimitMeter {
        TextLimitMeter { kind, entries: 0, line: 1, line_len: 0 }
    }

    /// Counts the next piece. Returns the limit that the text exceeds with it.
    pub fn add(&mut self, piece: &str) -> Result<(), TextLimitExceeded> {
        if let Some(TextFileEntryLimit { name, signs, max }) = self.kind.entries {
            self.entries += signs.chars().map(|sign| piece.matches(sign).count()).sum::<usize>();
            if self.entries > max {
                return Err(self.kind.limit_exceeded_error(None, max, name));
            }
        }
        if self.kind.max_line_len < self.kind.max_len {
            let mut start = 0;
            for (end, _) in piece.match_indices('\n') {
                self.lengthen_line(end - start)?;
                (self.line, self.line_len, start) = (self.line + 1, 0, end + 1);
            }
            self.lengthen_line(piece.len() - start)?;
        }
        Ok(())
    }

    fn lengthen_line(&mut self, bytes: usize) -> Result<(), TextLimitExceeded> {
        self.line_len += bytes;
        match self.line_len > self.kind.max_line_len {
            true => Err(self.kind.limit_exceeded_error(Some(self.line), self.kind.max_line_len >> 20, "MiB")),
            false => Ok(()),
        }
    }
}
