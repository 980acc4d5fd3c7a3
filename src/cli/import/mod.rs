//! `rumormq import`: takes back a backup, or converts the files of another broker.

mod mosquitto;
mod rules;
mod terms;
mod users;

use std::collections::HashSet;
use std::fmt::Write as _;
use std::fs;
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use rumormq_machine::text_file::{self, TextFileKind};

use super::backup::ImportBackupArgs;
use super::failure::CommandFailure;
use super::remote::ask::print;
#[cfg(any(test, fuzzing))]
pub(crate) use mosquitto::fuzz as fuzz_mosquitto;
use rules::EmqxSecurityProfile;
use users::{ImportedHashAlgorithm, ImportedUser};

/// Arguments of `rumormq import`.
#[derive(Debug, Args)]
pub(super) struct ImportArgs {
    #[command(subcommand)]
    from: ImportSubcommand,
}

#[derive(Debug, Subcommand)]
enum ImportSubcommand {
    /// Restore the sessions and retained messages that `rumormq export` has saved
    ///
    /// Clients and topics that have a session or a retained message keep it, so an import can be repeated. An
    /// incomplete or damaged file changes nothing.
    Backup(ImportBackupArgs),
    /// Convert EMQX's users and acl.conf to a password file and an ACL file
    ///
    /// Give all files at once. Each access rule and user that cannot be converted is listed, with advice; nothing becomes
    /// allowed that was not before.
    Emqx(ImportEmqxArgs),
    /// Make a configuration and a data directory for a node that replaces a Mosquitto broker
    ///
    /// The command converts the listeners, users, access rules and bridges, and the retained messages and sessions of
    /// mosquitto.db. Each line that cannot be converted is listed; nothing becomes allowed that was not before, and no old
    /// file is changed.
    Mosquitto(mosquitto::ImportMosquittoArgs),
}

#[derive(Debug, Args)]
struct ImportEmqxArgs {
    /// User files (CSV or JSON, in the format of the dashboard and the API), and acl.conf
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// The algorithm of the passwords' hashes, if it is `plain` or `pbkdf2:MAC:ITERATIONS`; all others are recognised
    #[arg(long)]
    algorithm: Option<ImportedHashAlgorithm>,
    /// The EMQX_SECURITY_PROFILE that EMQX ran with, if access rules depend on it; without it, such rules only deny
    #[arg(long, value_name = "PROFILE")]
    security_profile: Option<EmqxSecurityProfile>,
    /// The password file to write, which must not exist yet
    #[arg(long, value_name = "FILE", default_value = "users")]
    password_file: PathBuf,
    /// The ACL file to write, which must not exist yet
    #[arg(long, value_name = "FILE", default_value = "acl")]
    acl_file: PathBuf,
}

impl ImportArgs {
    pub(super) fn execute(self) -> Result<(), CommandFailure> {
        match self.from {
            ImportSubcommand::Backup(backup) => backup.execute(),
            ImportSubcommand::Emqx(emqx) => emqx.execute(),
            ImportSubcommand::Mosquitto(mosquitto) => mosquitto.execute(),
        }
    }
}

/// Bytes of notes after which further notes about users are only counted.
const USER_IMPORT_NOTE_BYTES_MAX: usize = 64 << 20;

/// The contents of the files.
#[derive(Default)]
struct ImportedContent {
    /// The lines for the password file.
    passwords: String,
    names: HashSet<String>,
    superusers: Vec<String>,
    /// Number of passwords that are easy to guess for an attacker who has the file.
    cheap: usize,
    has_users: bool,
    /// Number of users in the files, and of those whose note is not listed.
    records: usize,
    unlisted: usize,
    rules: Option<(PathBuf, String)>,
    /// The messages for the operator.
    notes: String,
}

impl ImportEmqxArgs {
    fn execute(self) -> Result<(), CommandFailure> {
        let mut found = ImportedContent::default();
        for path in &self.files {
            let text = text_file::read(path, TextFileKind::EMQX)
                .map_err(|error| CommandFailure::File { path: path.clone(), error })?;
            found.read(path, text, self.algorithm)?;
        }
        if found.unlisted > 0 {
            let _ =
                writeln!(found.notes, "{} more users have such notes, which are not listed", found.unlisted);
        }
        let acl = found.acl(self.security_profile)?;
        check_size(&self.password_file, TextFileKind::PASSWORDS, &found.passwords)?;
        check_size(&self.acl_file, TextFileKind::ACL, acl.as_deref().unwrap_or_default())?;
        let outputs = [
            (&self.password_file, found.has_users.then_some(&found.passwords)),
            (&self.acl_file, acl.as_ref()),
        ];
        let outputs = outputs.into_iter().filter_map(|(path, text)| Some((path, text?)));
        // Neither file is written if the other one cannot be.
        if let Some((path, _)) = outputs.clone().find(|(path, _)| path.symlink_metadata().is_ok()) {
            return Err(exists_already(path));
        }
        for (path, text) in outputs {
            write_new(path, text).map_err(|error| match error.kind() {
                io::ErrorKind::AlreadyExists => exists_already(path),
                _ => CommandFailure::File { path: path.clone(), error },
            })?;
            let _ = writeln!(found.notes, "{} is written", path.display());
        }
        print(&found.notes)
    }
}

impl ImportedContent {
    fn read(
        &mut self,
        path: &Path,
        text: String,
        algorithm: Option<ImportedHashAlgorithm>,
    ) -> Result<(), CommandFailure> {
        let usage = |error: String| CommandFailure::Usage(format!("{}: {error}", path.display()));
        let begin = text.trim_start();
        if begin.starts_with(['%', '{']) {
            if let Some((other, _)) = &self.rules {
                return Err(usage(format!(
                    "{} contains rules, too: put all rules into one file, because their order matters",
                    other.display()
                )));
            }
            TextFileKind::EMQX_RULES.check(&text).map_err(|error| usage(error.to_string()))?;
            self.rules = Some((path.to_owned(), text));
            return Ok(());
        }
        self.has_users = true;
        let take = |record| self.take(path, &record, algorithm);
        if begin.starts_with('[') { users::read_json(&text, take) } else { users::read_csv(&text, take) }
            .map_err(usage)
    }

    /// Adds a user, or a note about it. An error ends the import.
    fn take(
        &mut self,
        path: &Path,
        record: &ImportedUser,
        algorithm: Option<ImportedHashAlgorithm>,
    ) -> Result<(), String> {
        self.records += 1;
        if self.records > TextFileKind::MAX_USERS {
            return Err(format!(
                "there are more than {} users, the limit for a password file",
                TextFileKind::MAX_USERS
            ));
        }
        let (path, place, name) = (path.display(), &record.place, &record.name);
        let note = match self.add(record, algorithm) {
            Err(note) => format!("is left out: {note}"),
            Ok(()) if record.is_superuser.is_none() => {
                "does not become a superuser: is_superuser is neither true nor false".to_owned()
            }
            Ok(()) => return Ok(()),
        };
        if self.notes.len() < USER_IMPORT_NOTE_BYTES_MAX {
            let _ = writeln!(self.notes, "{path}: {place}: user {name:?} {note}");
        } else {
            self.unlisted += 1;
        }
        Ok(())
    }

    fn add(&mut self, record: &ImportedUser, algorithm: Option<ImportedHashAlgorithm>) -> Result<(), String> {
        if self.names.contains(&record.name) {
            return Err("another user has the same name".to_owned());
        }
        let verifier = record.verifier(algorithm)?;
        let _ = writeln!(self.passwords, "{}:{}", record.name, verifier.text);
        self.names.insert(record.name.clone());
        self.cheap += usize::from(verifier.is_cheap);
        if record.is_superuser == Some(true) {
            self.superusers.push(record.name.clone());
        }
        Ok(())
    }

    /// Returns the content of the ACL file, if it needs any.
    fn acl(&mut self, profile: Option<EmqxSecurityProfile>) -> Result<Option<String>, CommandFailure> {
        if self.cheap > 0 {
            let _ = writeln!(
                self.notes,
                "{} passwords are imported as SHA hashes with a salt before or after the password. If they are PBKDF2 \
                 hashes, these users cannot log in: import them again with --algorithm. An attacker who gets SHA \
                 hashes can find the passwords quickly: set new ones with `rumormq passwd`",
                self.cheap
            );
        }
        if self.rules.is_none() && self.superusers.is_empty() {
            return Ok(None);
        }
        let mut acl = "# Written by `rumormq import emqx`\n".to_owned();
        for user in &self.superusers {
            let _ = writeln!(acl, "\nsuperuser {user}");
        }
        match &self.rules {
            Some((path, text)) => {
                let path = path.display();
                let translation = rules::translate_emqx_acl(text, profile)
                    .map_err(|error| CommandFailure::Usage(format!("{path}: {error}")))?;
                for (line, note) in translation.notes.texts() {
                    let _ = writeln!(self.notes, "{path}: line {line}: {note}");
                }
                acl.push_str(&translation.acl);
            }
            None => self.notes.push_str(
                "The ACL file allows everything to superusers and nothing to other users: import acl.conf as well, or add rules\n",
            ),
        }
        Ok(Some(acl))
    }
}

/// Refuses to write a file that no node would read.
fn check_size(path: &Path, kind: TextFileKind, text: &str) -> Result<(), CommandFailure> {
    kind.check(text)
        .map_err(|error| CommandFailure::Usage(format!("{} is not written: {error}", path.display())))
}

fn exists_already(path: &Path) -> CommandFailure {
    let path = path.display();
    CommandFailure::Usage(format!(
        "{path} exists already: name another file with --password-file or --acl-file"
    ))
}

/// Writes a new file that only its owner can read.
fn write_new(path: &Path, text: &str) -> io::Result<()> {
    let mut file = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()
}

/// Reads a file with users or rules of EMQX.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let Ok(text) = std::str::from_utf8(data) else { return };
    if let Ok(translation) = rules::translate_emqx_acl(text, None) {
        rumormq_access::acl::Acl::parse(&translation.acl).expect("an ACL file");
    }
    let _ = users::read_csv(text, |_| Ok(()));
    let _ = users::read_json(text, |_| Ok(()));
}
