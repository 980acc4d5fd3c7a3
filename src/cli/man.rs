//! `rumormq man`: the manual, for packages.

use std::path::PathBuf;

use clap::{Args, CommandFactory};

use super::Arguments;
use super::failure::CommandFailure;

/// Arguments of `rumormq man`.
#[derive(Debug, Args)]
pub(super) struct ManPageArgs {
    /// The folder for the pages, one for each command
    #[arg(value_name = "DIR")]
    folder: PathBuf,
}

impl ManPageArgs {
    pub(super) fn execute(self) -> Result<(), CommandFailure> {
        clap_mangen::generate_to(Arguments::command(), &self.folder)
            .map_err(|error| CommandFailure::System("cannot write the manual", error))
    }
}
