//! `rumormq import mosquitto`: makes a configuration and a data directory from those of a Mosquitto.
//!
//! | module | job |
//! |---|---|
//! | `keys` | says what becomes of each key |
//! | `lines`, `parts` | read `mosquitto.conf` and the files that it includes, and sort the lines by their owners |
//! | `paths` | finds the files that these name |
//! | `settings`, `listeners`, `tls`, `bridges` | translate those lines into the `output` |
//! | `access`, `files`, `dynamic_security` | translate users and access rules, from files and plug-ins |
//! | `database` | reads `mosquitto.db` |
//! | `state` | turns its content into a backup, which a node takes back |
//!
//! A listener, user or rule that cannot be translated is left out, and the operator gets a note.

mod access;
mod bridges;
mod database;
mod dynamic_security;
mod files;
mod keys;
mod lines;
mod listeners;
mod output;
mod parts;
mod paths;
mod settings;
mod state;
mod tls;

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use clap::Args;
use rumormq::config::{Config, ConfigError, Resolution, Sources, basic_string};
use rumormq::node::unusable_files;

use super::write_new;
use crate::cli::failure::CommandFailure;
use crate::cli::remote::ask::print;
use bridges::ImportedBridge;
use database::MosquittoDatabase;
use listeners::ImportedListeners;
use output::MosquittoImportOutput;
use parts::MosquittoConfSections;
use paths::{ImportPathMapping, SearchPaths};

/// Arguments of `rumormq import mosquitto`.
#[derive(Debug, Args)]
pub(super) struct ImportMosquittoArgs {
    /// The mosquitto.conf to convert. Stop Mosquitto first, so that mosquitto.db is up to date
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// The folder for rumormq.toml and the data directory; it must be empty, or not exist yet
    #[arg(long, value_name = "DIR")]
    to: PathBuf,
    /// Map a folder in mosquitto.conf to its path on this machine, such as /mosquitto=./volume; may be repeated
    #[arg(long, value_name = "THERE=HERE")]
    map: Vec<ImportPathMapping>,
    /// The file is for a Mosquitto before 2.0, which listens on all addresses and accepts anonymous clients by default
    #[arg(long)]
    before_2: bool,
    /// Import no sessions and retained messages
    #[arg(long)]
    without_data: bool,
}

/// The keys of a table, with their values in TOML.
type TomlPairs = Vec<(&'static str, String)>;

impl ImportMosquittoArgs {
    pub(super) fn execute(self) -> Result<(), CommandFailure> {
        let failed = |error| CommandFailure::File { path: self.to.clone(), error };
        let dir = std::path::absolute(&self.to).map_err(failed)?;
        let is_new = match fs::read_dir(&dir).map(|mut entries| entries.next().is_none()) {
            Ok(true) => false,
            Ok(false) if dir.join(UNFINISHED_CONFIG_FILE_NAME).exists() => {
                return Err(CommandFailure::Usage(format!(
                    "{} has an import that was interrupted: remove that folder",
                    dir.display()
                )));
            }
            Ok(false) => {
                return Err(CommandFailure::Usage(format!(
                    "{} is not empty: name another folder",
                    dir.display()
                )));
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => true,
            Err(error) => return Err(failed(error)),
        };
        let mut to = MosquittoImportOutput::new(&dir, SearchPaths::new(&self.file, self.map.clone()));
        match self.import(is_new, &mut to) {
            Ok(()) => print(&format!(
                "{}Start it with: rumormq run --config {}",
                to.notes(),
                dir.join(IMPORTED_CONFIG_FILE_NAME).display()
            )),
            Err(failure) => {
                for path in fs::read_dir(&dir).into_iter().flatten().flatten().map(|entry| entry.path()) {
                    let _ = fs::remove_dir_all(&path).or_else(|_| fs::remove_file(&path));
                }
                let _ = is_new.then(|| fs::remove_dir(&dir));
                Err(CommandFailure::Usage(format!("{}{failure}\nNothing is written", to.notes())))
            }
        }
    }

    fn import(&self, is_new: bool, to: &mut MosquittoImportOutput) -> Result<(), CommandFailure> {
        let mut parts = MosquittoConfSections::read(&self.file, to)?;
        let bytes = settings::read_database(&mut parts, !self.without_data, to)?;
        let database = bytes.as_ref().map(|(path, bytes)| {
            let advice = "--without-data imports only the configuration";
            MosquittoDatabase::read(bytes)
                .map_err(|error| CommandFailure::Usage(format!("{}: {error}; {advice}", path.display())))
        });
        let database = database.transpose()?.unwrap_or_default();
        let listeners = ImportedListeners::translate(&mut parts, self.before_2, to)?;
        let mut bridges = Vec::new();
        for (number, lines) in (1..).zip(parts.bridges) {
            bridges.extend(ImportedBridge::translate(number, lines, &database, to)?);
        }
        settings::translate_limits(&mut parts.general, &database, to)?;
        parts.general.take_all("plugin_load");
        to.leave_out(parts.general);
        if listeners.is_guarded {
            settings::add_api_tokens_and_cookie(to)?;
        }
        let mut config = format!(
            "# Written by `rumormq import mosquitto`\ndata_dir = {}\n",
            toml_quoted(to.dir.join("data"))
        );
        config.extend(
            [&to.sections(), &listeners.tables]
                .into_iter()
                .chain(bridges.iter().map(|it| &it.table))
                .map(String::as_str),
        );

        if is_new {
            DirBuilder::new()
                .mode(0o700)
                .create(&to.dir)
                .map_err(|error| CommandFailure::File { path: self.to.clone(), error })?;
        }
        // The configuration gets its name last, so no node starts with a part of the data.
        let unfinished = to.dir.join(UNFINISHED_CONFIG_FILE_NAME);
        state::restore(
            write_and_load_config(&unfinished, &config, to)?,
            &database,
            (&listeners, &bridges),
            to,
        )?;
        fs::rename(&unfinished, to.dir.join(IMPORTED_CONFIG_FILE_NAME))
            .map_err(|error| CommandFailure::File { path: unfinished, error })
    }
}

const IMPORTED_CONFIG_FILE_NAME: &str = "rumormq.toml";
const UNFINISHED_CONFIG_FILE_NAME: &str = "unfinished.toml";

/// Writes the configuration and its files, and reads them as a node does.
fn write_and_load_config(
    path: &PathBuf,
    config: &str,
    to: &MosquittoImportOutput,
) -> Result<Config, CommandFailure> {
    let files = to.files.iter().map(|(path, text)| (path, &**text));
    for (path, text) in [(path, config)].into_iter().chain(files) {
        write_new(path, text).map_err(|error| CommandFailure::File { path: path.clone(), error })?;
    }
    // The operator has never seen the new file, which is removed again.
    let refused = |error: &dyn ToString| {
        CommandFailure::Usage(format!("a node would not start with this: {}", error.to_string()))
    };
    let Resolution { config, errors, .. } =
        Sources { flags: &BTreeMap::new(), environment: &|_| None, file: Some(path) }.explain();
    match (errors.first(), unusable_files(&config).first()) {
        (Some(ConfigError::InFile { error, .. }), _) => Err(refused(error)),
        (Some(error), _) => Err(refused(error)),
        (None, Some(error)) => Err(refused(error)),
        (None, None) => Ok(config),
    }
}

/// Returns a text as a value of TOML.
fn toml_quoted(text: impl AsRef<Path>) -> String {
    basic_string(&text.as_ref().to_string_lossy())
}

/// Reads any bytes as `mosquitto.db`, as the file of the dynamic security plug-in, and as users and rules.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    if let Ok(database) = MosquittoDatabase::read(data) {
        state::fuzz(&database);
    }
    let text = String::from_utf8_lossy(data);
    let _ = dynamic_security::translate_dynamic_security(&text);
    rumormq::config::PasswordFile::parse(&files::rewrite_password_file(&text).text).expect("a password file");
    files::reorder_acl_like_mosquitto(&files::acl(&text).text);
}
