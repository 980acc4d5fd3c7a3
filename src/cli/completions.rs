//! `rumormq completions`: prints a script with which a shell completes the command's arguments.

use clap::{Args, CommandFactory};
use clap_complete::Shell;

use super::Arguments;
use super::failure::CommandFailure;
use super::remote::ask::print;

/// Arguments of `rumormq completions`.
#[derive(Debug, Args)]
pub(super) struct ShellCompletionsArgs {
    /// The shell
    #[arg(value_enum)]
    shell: Shell,
}

impl ShellCompletionsArgs {
    pub(super) fn execute(self) -> Result<(), CommandFailure> {
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut Arguments::command(), "rumormq", &mut script);
        print(&String::from_utf8_lossy(&script))
    }
}
