//! `rumormq import mosquitto`: makes a configuration and a data directory from those of a Mosquitto.
//!
//! | module | job |
//! |---|---|
//! | `lines` | reads `mosquitto.conf` and the files that it includes |
//! | `settings`, `listeners`, `bridges` | translate those lines |
//! | `dynamic_security` | translates the users and roles of that plug-in |
//! | `database` | reads `mosquitto.db` |
//! | `state` | turns its content into a backup, which a node takes back |
//!
//! A listener, user or rule that cannot be translated is left out, and the operator gets a note.

mod bridges;
mod database;
mod dynamic_security;
mod lines;
mod listeners;
mod settings;
mod state;

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use clap::Args;

use super::write_new;
use crate::cli::failure::Failure;
use crate::cli::remote::ask::print;
use crate::config::{Sources, basic_string};
use crate::node::unusable_files;
use crate::text_file::{self, Kind};
use database::Database;
use settings::Translation;

/// Arguments of `rumormq import mosquitto`.
#[derive(Debug, Args)]
pub(super) struct Mosquitto {
    /// Its mosquitto.conf. Stop Mosquitto first, so that mosquitto.db is up to date
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// The folder for rumormq.toml and the data directory; it must be empty, or not exist yet
    #[arg(long, value_name = "DIR")]
    to: PathBuf,
}

impl Mosquitto {
    pub(super) fn execute(self) -> Result<(), Failure> {
        let failed = |error| Failure::File { path: self.to.clone(), error };
        let dir = std::path::absolute(&self.to).map_err(failed)?;
        let is_new = match fs::read_dir(&dir).map(|mut entries| entries.next().is_none()) {
            Ok(true) => false,
            Ok(false) if dir.join(UNFINISHED).exists() => {
                return Err(Failure::Usage(format!(
                    "{} has an import that was interrupted: remove that folder",
                    dir.display()
                )));
            }
            Ok(false) => {
                return Err(Failure::Usage(format!("{} is not empty: name another folder", dir.display())));
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => true,
            Err(error) => return Err(failed(error)),
        };
        let mut translation = Translation::of(&lines::read(&self.file)?, &dir)?;
        let bytes = translation.read_database()?;
        let database = bytes.as_ref().map(|(path, bytes)| {
            Database::read(bytes)
                .map_err(|error| Failure::Usage(format!("{}: {error}. Nothing is written", path.display())))
        });
        let database = database.transpose()?.unwrap_or_default();
        let config = translation.config(&database);

        if is_new {
            DirBuilder::new().mode(0o700).create(&dir).map_err(failed)?;
        }
        match write(&dir, &config, &mut translation, &database) {
            Ok(()) => print(&format!(
                "{}Start it with: rumormq run --config {}",
                translation.notes,
                dir.join(CONFIG).display()
            )),
            Err(failure) => {
                for path in fs::read_dir(&dir).into_iter().flatten().flatten().map(|entry| entry.path()) {
                    let _ = fs::remove_dir_all(&path).or_else(|_| fs::remove_file(&path));
                }
                let _ = is_new.then(|| fs::remove_dir(&dir));
                Err(Failure::Usage(format!("{}{failure}\nNothing is written", translation.notes)))
            }
        }
    }
}

const CONFIG: &str = "rumormq.toml";
const UNFINISHED: &str = "unfinished.toml";

/// Fills the folder. The configuration gets its name last, so no node starts with a part of the data.
fn write(
    dir: &Path,
    config: &str,
    translation: &mut Translation,
    database: &Database<'_>,
) -> Result<(), Failure> {
    let unfinished = dir.join(UNFINISHED);
    let files = translation.files.iter().map(|(path, text)| (path, &**text));
    for (path, text) in [(&unfinished, config)].into_iter().chain(files) {
        write_new(path, text).map_err(|error| Failure::File { path: path.clone(), error })?;
    }
    let config =
        Sources { flags: &BTreeMap::new(), environment: &|_| None, file: Some(&unfinished) }.resolve()?;
    if let Some(error) = unusable_files(&config).into_iter().next() {
        return Err(Failure::Usage(error.to_string()));
    }
    state::restore(config, database, translation)?;
    fs::rename(&unfinished, dir.join(CONFIG)).map_err(|error| Failure::File { path: unfinished, error })
}

fn read_text(path: &Path, kind: Kind) -> Result<String, Failure> {
    text_file::read(path, kind).map_err(|error| Failure::File { path: path.to_owned(), error })
}

/// Returns a text as a value of TOML.
fn quoted(text: impl AsRef<Path>) -> String {
    basic_string(&text.as_ref().to_string_lossy())
}

/// Reads any bytes as `mosquitto.db`, and as the file of the dynamic security plug-in.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    if let Ok(database) = Database::read(data) {
        state::fuzz(&database);
    }
    let _ = dynamic_security::translate(&String::from_utf8_lossy(data));
}
