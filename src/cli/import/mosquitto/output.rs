//! The settings, files and notes that an import has made so far. Values whose reading may need a note are read here.

use std::collections::{BTreeMap, HashSet};
use std::fmt::{Display, Write};
use std::fs;
use std::path::{Path, PathBuf};

use rumormq_machine::text_file::{self, TextFileKind};

use super::keys::ConfKeyImportAction;
use super::lines::{ConfLine, ConfLines};
use super::paths::{PathLookup, SearchPaths};
use super::toml_quoted;
use crate::cli::failure::CommandFailure;

/// Bytes of notes after which further ones are only counted.
const IMPORT_NOTE_BYTES_MAX: usize = 16 << 20;

pub(super) struct MosquittoImportOutput {
    /// The folder of the new node.
    pub dir: PathBuf,
    places: SearchPaths,
    /// The settings, by their sections.
    sections: BTreeMap<&'static str, BTreeMap<&'static str, String>>,
    /// The files that the settings name, with their content.
    pub files: BTreeMap<PathBuf, String>,
    notes: String,
    /// A line for all listeners is translated for each of them, and gets its note once.
    noted: HashSet<String>,
    unlisted: usize,
}

impl MosquittoImportOutput {
    pub fn new(dir: &Path, places: SearchPaths) -> MosquittoImportOutput {
        let (sections, files, notes, noted) = Default::default();
        MosquittoImportOutput { dir: dir.to_owned(), places, sections, files, notes, noted, unlisted: 0 }
    }

    /// Notes a setting, whose value is in TOML.
    pub fn set(&mut self, section: &'static str, key: &'static str, value: impl Display) {
        self.sections.entry(section).or_default().insert(key, value.to_string());
    }

    /// Returns the sections in TOML.
    pub fn sections(&self) -> String {
        let mut text = String::new();
        for (section, settings) in &self.sections {
            let _ = writeln!(text, "\n[{section}]");
            settings.iter().for_each(|(key, value)| _ = writeln!(text, "{key} = {value}"));
        }
        text
    }

    /// Notes a file to write, unless one has this content. Returns its path as a value of TOML.
    pub fn add_file(&mut self, name: &str, content: String) -> String {
        let same = self.files.iter().find(|(_, text)| **text == content && !content.is_empty());
        let path = same.map_or_else(|| self.dir.join(name), |(path, _)| path.clone());
        self.files.insert(path.clone(), content);
        toml_quoted(path)
    }

    /// Adds a line for the operator.
    pub fn say(&mut self, text: impl Display) {
        let text = format!("{text}\n");
        if self.notes.len() > IMPORT_NOTE_BYTES_MAX {
            self.unlisted += 1;
        } else if self.noted.insert(text.clone()) {
            self.notes += &text;
        }
    }

    pub fn note(&mut self, line: &ConfLine, text: &str) {
        self.say(format_args!("{line}: {text}"));
    }

    /// Returns all lines for the operator.
    pub fn notes(&self) -> String {
        match self.unlisted {
            0 => self.notes.clone(),
            count => format!("{}{count} more notes are not listed\n", self.notes),
        }
    }

    /// Names the lines that no translation has taken.
    pub fn leave_out(&mut self, lines: ConfLines) {
        for line in lines.0 {
            match line.fate {
                ConfKeyImportAction::NoEffect(reason) | ConfKeyImportAction::Guard(reason) => {
                    self.note(&line, &format!("no counterpart: {reason}"))
                }
                ConfKeyImportAction::Carried => self.note(&line, "it has no effect in this place"),
            }
        }
    }

    /// Returns the number of a line. A negative one means *no limit* to Mosquitto, and is 0 here.
    pub fn number<T: TryFrom<i64>>(&mut self, line: &ConfLine) -> Result<T, CommandFailure> {
        let (number, rest) = line.number_with_rest()?;
        if !rest.is_empty() {
            self.note(line, &format!("it is read as {number}, as in Mosquitto, which has no unit here"));
        }
        T::try_from(number.max(0)).map_err(|_| line.error("it needs a number in its range"))
    }

    /// Takes a setting with a number.
    pub fn take_number<T: TryFrom<i64>>(
        &mut self,
        lines: &mut ConfLines,
        key: &str,
    ) -> Result<Option<T>, CommandFailure> {
        lines.take(key).map(|line| self.number(&line)).transpose()
    }

    /// Returns the string of a line.
    pub fn text(&mut self, line: &ConfLine) -> Result<String, CommandFailure> {
        if line.before_comment().is_some() {
            self.note(line, "as in Mosquitto, the # and all behind it are a part of the value");
        }
        line.text().map(str::to_owned)
    }

    /// Looks for a path that belongs to a line. The error has the place where it should be.
    pub fn find(&mut self, line: &ConfLine, path: &str) -> Result<PathBuf, PathBuf> {
        match self.places.find(path, &line.file) {
            PathLookup::Named(path, None) => Ok(path),
            PathLookup::Named(path, Some(other)) => {
                self.note(
                    line,
                    &format!(
                        "{} is taken, and not {}: --map chooses that one",
                        path.display(),
                        other.display()
                    ),
                );
                Ok(path)
            }
            PathLookup::Nearby(found) => {
                self.note(line, &format!("{} is taken for {path}: --map chooses another", found.display()));
                Ok(found)
            }
            PathLookup::Missing(path) => Err(path),
        }
    }

    /// Returns the path that a line names, which has to exist.
    pub fn path(&mut self, line: &ConfLine) -> Result<PathBuf, CommandFailure> {
        let found = self.find(line, &line.value);
        let found =
            found.or_else(|missing| line.before_comment().map_or(Err(missing), |path| self.find(line, path)));
        found.map_err(|missing| {
            line.error(&format!("{} is missing: {}", missing.display(), missing_path_advice(&line.value)))
        })
    }

    /// Returns the path and the content of the file that a line names.
    pub fn read(&mut self, line: &ConfLine, kind: TextFileKind) -> Result<(PathBuf, String), CommandFailure> {
        let path = self.path(line)?;
        let text = text_file::read(&path, kind)
            .map_err(|error| line.error(&format!("cannot read {}: {error}", path.display())))?;
        Ok((path, text))
    }

    /// Returns the files with fitting names in the folder that a line names, in Mosquitto's order.
    pub fn files_in(
        &mut self,
        line: &ConfLine,
        fits: impl Fn(&str) -> bool,
    ) -> Result<Vec<PathBuf>, CommandFailure> {
        let folder = self.path(line)?;
        let entries = fs::read_dir(&folder).and_then(|all| all.map(|it| Ok(it?.path())).collect());
        let mut files: Vec<PathBuf> = entries.map_err(|error: std::io::Error| {
            line.error(&format!("cannot read {}: {error}", folder.display()))
        })?;
        files.retain(|file| file.file_name().is_some_and(|name| fits(&name.to_string_lossy())));
        files.sort_by_cached_key(|file| {
            file.to_string_lossy().bytes().map(|byte| (byte.to_ascii_uppercase(), byte)).collect::<Vec<_>>()
        });
        Ok(files)
    }

    /// Returns the files that a `cafile` and a `capath` name. OpenSSL sees only those files of a folder that are named by a hash.
    pub fn ca_certificate_files(
        &mut self,
        file: Option<&ConfLine>,
        folder: Option<&ConfLine>,
    ) -> Result<Vec<PathBuf>, CommandFailure> {
        let mut files = Vec::from_iter(file.map(|line| self.path(line)).transpose()?);
        let is_hashed = |name: &str| {
            name.split_once('.').is_some_and(|(hash, number)| {
                hash.len() == 8 && hex::decode(hash).is_ok() && number.parse::<u8>().is_ok()
            })
        };
        if let Some(folder) = folder {
            let hashed = self.files_in(folder, is_hashed)?;
            if hashed.is_empty() {
                self.note(folder, "it has no certificate that Mosquitto finds: `openssl rehash` names them");
            }
            files.extend(hashed);
        }
        Ok(files)
    }

    /// Returns one file with the certificates of these, as a value of TOML. Without a `folder` it stays in its place, where it is renewed.
    pub fn joined(
        &mut self,
        files: &[PathBuf],
        folder: Option<&ConfLine>,
        name: &str,
    ) -> Result<Option<String>, CommandFailure> {
        let Some(folder) = folder.filter(|_| !files.is_empty()) else {
            return Ok(files.first().map(toml_quoted));
        };
        let read = |path: &PathBuf| match text_file::read_bytes(path, TextFileKind::CERTIFICATES) {
            Ok(bytes) => Ok(format!("{}\n", String::from_utf8_lossy(&bytes))),
            Err(error) => Err(folder.error(&format!("cannot read {}: {error}", path.display()))),
        };
        let copy = self.add_file(name, files.iter().map(read).collect::<Result<String, CommandFailure>>()?);
        self.note(
            folder,
            &format!("its certificates are copied: from now on, add and remove authorities in {copy}"),
        );
        Ok(Some(copy))
    }
}

/// Returns the remedy for a path that is not on this machine.
pub(super) fn missing_path_advice(path: &str) -> String {
    let first = path.strip_prefix('/').and_then(|rest| rest.split('/').next()).unwrap_or("mosquitto");
    format!(
        "if Mosquitto has seen it in a container or on another machine, give its path on this machine, as in --map /{first}=./volume"
    )
}
