//! The lines of `mosquitto.conf`, and their values as Mosquitto reads them.
//!
//! A boolean, a number or a word ends at the first blank, so a comment may follow. A string takes the rest of its line.

use std::fmt;
use std::path::Path;
use std::rc::Rc;

use rumormq_machine::text_file::{self, TextFileKind};

use super::keys::{self, ConfKeyImportAction, ConfKeyScope};
use crate::cli::failure::CommandFailure;

/// The most unknown keys that a refusal lists.
const UNKNOWN_KEYS_LISTED_MAX: usize = 20;

/// A setting.
#[derive(Clone, Debug)]
pub(super) struct ConfLine {
    pub file: Rc<Path>,
    number: usize,
    /// The key in its usual spelling.
    pub key: String,
    /// The key as the file has it.
    written: String,
    /// The rest of the line.
    pub value: String,
    pub owner: ConfKeyScope,
    pub fate: ConfKeyImportAction,
}

/// Returns the settings of one file. Fails for a key that Mosquitto does not have, because it may be meant to keep somebody out.
pub(super) fn read(path: &Path) -> Result<Vec<ConfLine>, CommandFailure> {
    // Comments may have any encoding.
    let bytes = text_file::read_bytes(path, TextFileKind::CONFIGURATION)
        .map_err(|error| CommandFailure::File { path: path.to_owned(), error })?;
    let (text, file) = (String::from_utf8_lossy(&bytes), Rc::<Path>::from(path));
    let settings =
        text.lines().map(str::trim).zip(1..).filter(|(text, _)| !text.is_empty() && !text.starts_with('#'));
    let (mut lines, mut mistakes) = (Vec::new(), Vec::new());
    for (text, number) in settings {
        let (written, value) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
        let written = written.to_ascii_lowercase();
        let place = || format!("{}:{number}: {}", path.display(), shortened(&written));
        match keys::look_up_conf_key(&written) {
            _ if written.contains('\u{fffd}') => {
                mistakes.push(format!("{}: it is not text in UTF-8", place()))
            }
            Some(_) if value.is_empty() => mistakes.push(format!("{}: it needs a value", place())),
            Some((key, owner, fate)) => {
                lines.push(ConfLine {
                    file: file.clone(),
                    number,
                    key,
                    written,
                    value: value.trim().to_owned(),
                    owner,
                    fate,
                });
            }
            None => {
                let remedy = keys::closest_known_conf_key(&written)
                    .map_or("remove the line".to_owned(), |key| format!("did you mean {key}?"));
                mistakes.push(format!(
                    "{}: Mosquitto 1.6 to 2.1 has no such key, and does not start with it: {remedy}",
                    place()
                ));
            }
        }
        if mistakes.len() == UNKNOWN_KEYS_LISTED_MAX {
            break;
        }
    }
    if mistakes.is_empty() { Ok(lines) } else { Err(CommandFailure::Usage(mistakes.join("\n"))) }
}

impl ConfLine {
    pub fn error(&self, reason: &str) -> CommandFailure {
        CommandFailure::Usage(format!("{self}: {reason}"))
    }

    /// Returns the words before any comment.
    pub fn words(&self) -> impl Iterator<Item = &str> {
        self.value.split_whitespace().take_while(|word| !word.starts_with('#'))
    }

    pub fn first_word(&self) -> &str {
        self.words().next().unwrap_or_default()
    }

    /// Returns the whole value.
    pub fn text(&self) -> Result<&str, CommandFailure> {
        match self.value.contains('\u{fffd}') {
            true => Err(self.error("it is not text in UTF-8: convert the file")),
            false => Ok(&self.value),
        }
    }

    /// Returns the value without a comment, if it seems to have one.
    pub fn before_comment(&self) -> Option<&str> {
        let mut marks = self.value.match_indices('#').map(|(at, _)| &self.value[..at]);
        marks.find(|before| before.ends_with(char::is_whitespace)).map(str::trim_end)
    }

    /// Returns which of these words the value is.
    pub fn one_of(&self, words: &[&'static str]) -> Result<&'static str, CommandFailure> {
        let found = words.iter().copied().find(|word| word.eq_ignore_ascii_case(self.first_word()));
        found.ok_or_else(|| self.error(&format!("it needs one of: {}", words.join(", "))))
    }

    pub fn boolean(&self) -> Result<bool, CommandFailure> {
        Ok(matches!(self.one_of(&["true", "false", "1", "0"])?, "true" | "1"))
    }

    /// Returns the number at the beginning of the value, and the rest of its word.
    pub fn number_with_rest(&self) -> Result<(i64, &str), CommandFailure> {
        let word = self.first_word().split('#').next().unwrap_or_default();
        let (radix, word) = word.strip_prefix("0x").map_or((10, word), |digits| (16, digits));
        let is_digit = |(at, it): &(usize, char)| it.is_digit(radix) || *at == 0 && "+-".contains(*it);
        let (digits, rest) = word.split_at(word.char_indices().take_while(is_digit).count());
        Ok((i64::from_str_radix(digits, radix).map_err(|_| self.error("it needs a number"))?, rest))
    }
}

/// Shows the place and the key. The value is left out, because it may be a password.
impl fmt::Display for ConfLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file.display(), self.number, shortened(&self.written))
    }
}

fn shortened(key: &str) -> String {
    key.escape_debug().take(60).collect()
}

/// The lines of one listener, bridge or plug-in, or those for the whole broker. A line is taken out when it is translated, so the
/// rest has no counterpart.
#[derive(Clone, Debug, Default)]
pub(super) struct ConfLines(pub Vec<ConfLine>);

impl ConfLines {
    /// Takes all lines with this key.
    pub fn take_all(&mut self, key: &str) -> Vec<ConfLine> {
        debug_assert!(
            matches!(keys::look_up_conf_key(key), Some((usual, _, ConfKeyImportAction::Carried)) if usual == key),
            "{key}"
        );
        self.0.extract_if(.., |line| line.key == key).collect()
    }

    /// Takes them, and returns the last, which counts.
    pub fn take(&mut self, key: &str) -> Option<ConfLine> {
        self.take_all(key).pop()
    }

    /// Takes a setting that is true or false.
    pub fn take_boolean(&mut self, key: &str) -> Result<Option<bool>, CommandFailure> {
        self.take(key).map(|line| line.boolean()).transpose()
    }

    /// Takes a setting if it is true. One that is false is dropped.
    pub fn take_if_true(&mut self, key: &str) -> Result<Option<ConfLine>, CommandFailure> {
        self.take(key).map_or(Ok(None), |line| Ok(line.boolean()?.then_some(line)))
    }

    /// Takes all guards without a counterpart. Returns the first one that is not turned off, with the reason.
    pub fn take_unsupported_restriction(&mut self) -> Option<(ConfLine, &'static str)> {
        let guards = self
            .0
            .extract_if(.., |line| matches!(line.fate, ConfKeyImportAction::Guard(_)))
            .collect::<Vec<_>>();
        guards.into_iter().find_map(|line| {
            let is_switch = line.key.starts_with("use_") || line.key.contains("_require_");
            match line.fate {
                ConfKeyImportAction::Guard(reason) if !is_switch || line.boolean().unwrap_or(true) => {
                    Some((line, reason))
                }
                _ => None,
            }
        })
    }
}
