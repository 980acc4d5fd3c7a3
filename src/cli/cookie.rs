//! `rumormq cookie`: creates the secret that the nodes of a cluster share.

use std::fs::OpenOptions;
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use clap::Args;
use zeroize::Zeroizing;

use super::failure::CommandFailure;
use super::remote::ask::print;

/// Random bytes in a cookie. The keys that are derived from it have the same length.
const COOKIE_RANDOM_BYTES: usize = 32;

/// Arguments of `rumormq cookie`.
#[derive(Debug, Args)]
pub(super) struct CookieArgs {
    /// Write the cookie into this new file, which only its owner can read; without it, the cookie goes to standard
    /// output
    file: Option<PathBuf>,
}

impl CookieArgs {
    pub(super) fn execute(self) -> Result<(), CommandFailure> {
        let line =
            generate_cookie_line().map_err(|error| CommandFailure::System("cannot make a cookie", error))?;
        match self.file {
            None => print(&line),
            Some(path) => match create_cookie_file(&path, &line) {
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                    Err(CommandFailure::Usage(format!(
                        "{} exists already, and a cluster may rely on it: to change a cookie, add a line to the file",
                        path.display()
                    )))
                }
                written => written.map_err(|error| CommandFailure::File { path, error }),
            },
        }
    }
}

pub(super) fn generate_cookie_line() -> io::Result<Zeroizing<String>> {
    let mut random = Zeroizing::new([0; COOKIE_RANDOM_BYTES]);
    getrandom::fill(&mut random[..]).map_err(|error| io::Error::other(error.to_string()))?;
    Ok(Zeroizing::new(BASE64_STANDARD.encode(&random[..]) + "\n"))
}

fn create_cookie_file(path: &Path, line: &str) -> io::Result<()> {
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
    file.write_all(line.as_bytes())?;
    file.sync_all()
}
