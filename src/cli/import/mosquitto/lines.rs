//! The lines of `mosquitto.conf`, with those of its `include_dir` in their place.

use std::fmt;
use std::fs;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::str::FromStr;

use super::read_text;
use crate::cli::failure::Failure;
use crate::text_file::{self, Kind};

/// The most lines of all files together, without comments.
const LINES_MAX: usize = 100_000;

/// A setting.
#[derive(Clone, Debug)]
pub(super) struct Line {
    file: Rc<Path>,
    number: usize,
    /// The first word, in lower case.
    pub key: String,
    pub value: String,
}

/// Returns the settings in the order in which Mosquitto reads them.
pub(super) fn read(path: &Path) -> Result<Vec<Line>, Failure> {
    let mut all = Vec::new();
    for line in of_file(path)? {
        if line.key != "include_dir" {
            all.push(line);
            continue;
        }
        for file in line.files(&["conf"])? {
            // Mosquitto ignores an `include_dir` there, too.
            all.extend(of_file(&file)?);
            if all.len() > LINES_MAX {
                return Err(line.error(&format!("the files have more than {LINES_MAX} settings")));
            }
        }
    }
    Ok(all)
}

fn of_file(path: &Path) -> Result<Vec<Line>, Failure> {
    // Comments may have any encoding.
    let bytes = text_file::read_bytes(path, Kind::CONFIGURATION)
        .map_err(|error| Failure::File { path: path.to_owned(), error })?;
    let (text, file) = (String::from_utf8_lossy(&bytes), Rc::<Path>::from(path));
    let settings =
        text.lines().map(str::trim).zip(1..).filter(|(text, _)| !text.is_empty() && !text.starts_with('#'));
    let line = |(text, number): (&str, usize)| {
        let (key, value) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
        Line { file: file.clone(), number, key: key.to_ascii_lowercase(), value: value.trim().to_owned() }
    };
    let check = |line: Line| match line.key.contains(['\0', '\u{fffd}']) || line.value.contains('\u{fffd}') {
        true => Err(line.error("it is not text in UTF-8")),
        false => Ok(line),
    };
    settings.map(line).map(check).collect()
}

impl Line {
    pub fn error(&self, reason: &str) -> Failure {
        Failure::Usage(format!("{self}: {reason}"))
    }

    pub fn first_word(&self) -> &str {
        self.value.split_whitespace().next().unwrap_or_default()
    }

    pub fn truth(&self) -> Result<bool, Failure> {
        match &*self.first_word().to_ascii_lowercase() {
            "true" | "1" => Ok(true),
            "false" | "0" => Ok(false),
            _ => Err(self.error("it needs true or false")),
        }
    }

    pub fn number<T: FromStr>(&self) -> Result<T, Failure> {
        self.first_word().parse().map_err(|_| self.error("it needs a number in its range"))
    }

    /// Returns the value as an absolute path. A relative one begins beside this line's file if it exists there, and
    /// otherwise, as in Mosquitto, in the current folder.
    pub fn path(&self) -> PathBuf {
        self.path_of(Path::new(&self.value))
    }

    pub fn path_of(&self, path: &Path) -> PathBuf {
        let beside = self.file.with_file_name(path);
        let path = if beside.exists() { &beside } else { path };
        std::path::absolute(path).unwrap_or_else(|_| path.to_owned())
    }

    /// Returns the files with these endings in the folder that the line names, in Mosquitto's order.
    pub fn files(&self, endings: &[&str]) -> Result<Vec<PathBuf>, Failure> {
        let entries = fs::read_dir(self.path()).and_then(|all| all.map(|it| Ok(it?.path())).collect());
        let mut files: Vec<PathBuf> =
            entries.map_err(|error: std::io::Error| self.error(&error.to_string()))?;
        files.retain(|file| file.extension().is_some_and(|ending| endings.iter().any(|it| ending == *it)));
        files.sort_by_cached_key(|file| {
            file.to_string_lossy().bytes().map(|byte| (byte.to_ascii_uppercase(), byte)).collect::<Vec<_>>()
        });
        Ok(files)
    }

    /// Returns the certificates in the folder that the line names.
    pub fn certificates(&self) -> Result<String, Failure> {
        let files = self.files(&["pem", "crt"])?;
        files.iter().map(|file| Ok(read_text(file, Kind::CERTIFICATES)? + "\n")).collect()
    }
}

/// Shows the place and the key. The value is left out, because it may be a password.
impl fmt::Display for Line {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key: String = self.key.escape_debug().take(60).collect();
        write!(f, "{}:{}: {key}", self.file.display(), self.number)
    }
}

/// The lines of one listener or bridge, or those for the whole broker. A line is taken out when it is translated, so the
/// rest has no counterpart.
#[derive(Clone, Debug, Default)]
pub(super) struct Lines(pub Vec<Line>);

impl Lines {
    /// Takes all lines with one of these keys.
    pub fn take_all(&mut self, keys: &[&str]) -> Vec<Line> {
        self.0.extract_if(.., |line| keys.contains(&&*line.key)).collect()
    }

    /// Takes them, and returns the last, which counts.
    pub fn take(&mut self, keys: &[&str]) -> Option<Line> {
        self.take_all(keys).pop()
    }

    /// Takes a setting that is true or false.
    pub fn take_truth(&mut self, key: &str) -> Result<Option<bool>, Failure> {
        self.take(&[key]).map(|line| line.truth()).transpose()
    }
}
