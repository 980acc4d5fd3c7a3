//! `rumormq passwd`: edits a password file.

use std::fs;
use std::io::{self, IsTerminal, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt, fchown};
use std::path::{Path, PathBuf};

use clap::Args;
use rumormq_access::password::PasswordVerifier;
use rumormq_access::password::file::{
    PasswordFile, check_name, check_password_file_format, replace_user_verifiers,
};
use rumormq_access::password::scram::{NEW_SCRAM_VERIFIER_ITERATIONS, SALT_LEN, ScramVerifier};
use rumormq_machine::text_file::{self, TextFileKind, TextLines};
use zeroize::Zeroizing;

use super::failure::CommandFailure;
use super::remote::ask::print_to_stderr;

/// Arguments of `rumormq passwd`. The password is not one of them, because other users of the machine can read
/// arguments.
#[derive(Debug, Args)]
pub(super) struct PasswdArgs {
    /// The password file; it is created if it does not exist
    file: PathBuf,
    /// The name of the user
    user: String,
    /// Write a SCRAM-SHA-256 verifier as well, for clients that do not reveal their password
    #[arg(long, conflicts_with = "delete")]
    scram: bool,
    /// Remove the user
    #[arg(long)]
    delete: bool,
}

impl PasswdArgs {
    pub(super) fn execute(self) -> Result<(), CommandFailure> {
        check_name(&self.user).map_err(|error| CommandFailure::Usage(error.to_string()))?;
        warn_if_decomposed("the name", &self.user);
        let content = match text_file::read(&self.file, TextFileKind::PASSWORDS) {
            Ok(content) => content,
            Err(error) if error.kind() == io::ErrorKind::NotFound && !self.delete => String::new(),
            Err(error) => return Err(self.failed(error)),
        };
        // Nothing is written to a file that is not a password file. A password file with errors can be edited.
        check_password_file_format(&content)
            .map_err(|error| CommandFailure::Usage(format!("{}: {error}", self.file.display())))?;
        let verifiers = if self.delete { Vec::new() } else { verifiers(self.scram)? };
        let edited = replace_user_verifiers(&content, &self.user, &verifiers)
            .map_err(|error| CommandFailure::Usage(error.to_string()))?;
        let Some(edited) = edited else {
            return Err(CommandFailure::Usage(format!(
                "{}: there is no user {:?}",
                self.file.display(),
                self.user
            )));
        };
        drop(content);
        TextFileKind::PASSWORDS.check(&edited).map_err(|error| {
            CommandFailure::Usage(format!("{} is not changed: with this user, {error}", self.file.display()))
        })?;
        replace(&self.file, &edited).map_err(|error| self.failed(error))?;
        if let Err(error) = PasswordFile::parse(&edited) {
            eprintln!("rumormq: {} is written, but no node takes it yet: {error}", self.file.display());
        }
        Ok(())
    }

    fn failed(&self, error: io::Error) -> CommandFailure {
        CommandFailure::File { path: self.file.clone(), error }
    }
}

/// Warns if a name or a password has decomposed Unicode. `what` names it.
pub(super) fn warn_if_decomposed(what: &str, text: &str) {
    if text_file::is_decomposed(text) {
        print_to_stderr(&format!("rumormq: {}", text_file::decomposed_warning(what)));
    }
}

/// Asks for a password. Returns what a password file has of it.
pub(super) fn verifiers(scram: bool) -> Result<Vec<String>, CommandFailure> {
    verifiers_of(&ask_password()?, scram)
}

/// Asks for a password that is not empty.
pub(super) fn ask_password() -> Result<Zeroizing<String>, CommandFailure> {
    let password = ask().map_err(|error| CommandFailure::System("cannot read the password", error))?;
    warn_if_decomposed("the password", &password);
    match password.is_empty() {
        true => Err(CommandFailure::Usage("an empty password protects nothing".to_owned())),
        false => Ok(password),
    }
}

/// Returns the hash of a password, and its SCRAM verifier if that is asked for.
pub(super) fn verifiers_of(password: &str, scram: bool) -> Result<Vec<String>, CommandFailure> {
    let no_hash = |why: String| CommandFailure::System("cannot hash the password", io::Error::other(why));
    let hash = PasswordVerifier::hash(password.as_bytes()).map_err(|error| no_hash(error.to_string()))?;
    let mut verifiers = vec![hash];
    if scram {
        let mut salt = [0; SALT_LEN];
        getrandom::fill(&mut salt).map_err(|error| no_hash(error.to_string()))?;
        verifiers.push(ScramVerifier::new(password, &salt, NEW_SCRAM_VERIFIER_ITERATIONS).to_string());
    }
    Ok(verifiers)
}

/// Asks for the password twice on a terminal. Otherwise it is the first line of standard input.
fn ask() -> io::Result<Zeroizing<String>> {
    if !io::stdin().is_terminal() {
        return Ok(Zeroizing::new(
            TextLines::new(io::stdin()).next_line(TextFileKind::LINE)?.unwrap_or_default(),
        ));
    }
    let password = Zeroizing::new(rpassword::prompt_password("Password: ")?);
    let again = Zeroizing::new(rpassword::prompt_password("Again: ")?);
    match password == again {
        true => Ok(password),
        false => Err(io::Error::other("the passwords differ")),
    }
}

/// Replaces the content of a file in one step, so that a crash leaves either the old or the new one. A new file can be
/// read only by its owner. An existing file keeps its mode and its owner. If these cannot be given to another file, or
/// if the directory does not allow new files, the file is overwritten.
fn replace(path: &Path, content: &str) -> io::Result<()> {
    // A link continues to point to its target.
    let path = &fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    match replace_file_by_rename(path, content) {
        Err(error) if is_file_replacement_refused(&error) && path.exists() => overwrite(path, content),
        result => result,
    }
}

/// Returns whether a new file cannot be put there, because that is not permitted, or because the file is a mount of its
/// own, as in containers.
fn is_file_replacement_refused(error: &io::Error) -> bool {
    use io::ErrorKind::{CrossesDevices, PermissionDenied, ReadOnlyFilesystem, ResourceBusy};
    matches!(error.kind(), PermissionDenied | ResourceBusy | CrossesDevices | ReadOnlyFilesystem)
}

fn replace_file_by_rename(path: &Path, content: &str) -> io::Result<()> {
    let (new, file) = create_sibling_temp_file(path)?;
    let replaced = write_replacement_file(file, path, content).and_then(|()| fs::rename(&new, path));
    if replaced.is_err() {
        let _ = fs::remove_file(&new);
    }
    replaced
}

fn overwrite(path: &Path, content: &str) -> io::Result<()> {
    let mut file = fs::OpenOptions::new().write(true).open(path)?;
    file.write_all(content.as_bytes())?;
    file.set_len(content.len() as u64)?;
    file.sync_all()
}

/// Creates a new file in the same directory. No other user can have prepared it, for example as a link to another
/// place: its name is not known before, and an existing file is not opened.
fn create_sibling_temp_file(path: &Path) -> io::Result<(PathBuf, fs::File)> {
    let mut name = path.file_name().unwrap_or_default().to_owned();
    let random = getrandom::u64().map_err(|error| io::Error::other(error.to_string()))?;
    name.push(format!(".{random:016x}.new"));
    let new = path.with_file_name(name);
    let file = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(&new)?;
    Ok((new, file))
}

fn write_replacement_file(mut file: fs::File, path: &Path, content: &str) -> io::Result<()> {
    if let Ok(old) = fs::metadata(path) {
        let new = file.metadata()?;
        if (new.uid(), new.gid()) != (old.uid(), old.gid()) {
            fchown(&file, Some(old.uid()), Some(old.gid()))?;
        }
        file.set_permissions(fs::Permissions::from_mode(old.permissions().mode() & 0o777))?;
    }
    file.write_all(content.as_bytes())?;
    file.sync_all()
}
