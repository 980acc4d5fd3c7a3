//! The errors of the command.

use std::io;
use std::process::ExitCode;

use rumormq::config::ConfigErrors;
use rumormq::node::StartError;

/// An error after which the command exits with a code other than 0.
#[derive(Debug, thiserror::Error)]
pub(super) enum CommandFailure {
    /// The configuration cannot be used.
    #[error(transparent)]
    Config(#[from] ConfigErrors),
    /// The node does not start.
    #[error(transparent)]
    Start(#[from] StartError),
    /// The operating system refused an operation.
    #[error("{0}: {1}")]
    System(&'static str, io::Error),
    /// The nodes of a development cluster failed.
    #[error("{0}")]
    Children(String),
    /// The node gave no usable answer.
    #[error("{0}")]
    Answer(String),
    /// The broker under load failed.
    #[error("{0}")]
    Bench(String),
    /// The answer to the question is no. It was printed.
    #[error("")]
    Denied,
    /// `status --check` has found the cluster catching up. That was printed.
    #[error("")]
    CatchingUp,
    /// `status --check` has found the cluster partitioned. That was printed.
    #[error("")]
    Partitioned,
    /// The command was called with wrong arguments.
    #[error("{0}")]
    Usage(String),
    /// A file cannot be read or written.
    #[error("{}: {error}", path.display())]
    File {
        /// The file.
        path: std::path::PathBuf,
        /// The error of the operating system.
        error: io::Error,
    },
}

impl CommandFailure {
    /// Fails with one line for each part of its work that a command has left undone.
    pub(super) fn if_incomplete(missing: impl IntoIterator<Item = String>) -> Result<(), CommandFailure> {
        let lines = Vec::from_iter(missing);
        if lines.is_empty() { Ok(()) } else { Err(CommandFailure::Answer(lines.join("\n"))) }
    }

    /// Returns 2 if the operator must change something, and 1 if trying again may help. `status --check` has further codes.
    pub(super) fn exit_code(&self) -> ExitCode {
        let usage = match self {
            CommandFailure::Config(_) | CommandFailure::Usage(_) => true,
            CommandFailure::CatchingUp => return ExitCode::from(3),
            CommandFailure::Partitioned => return ExitCode::from(4),
            CommandFailure::Start(error) => error.is_usage(),
            CommandFailure::System(..)
            | CommandFailure::Children(_)
            | CommandFailure::Answer(_)
            | CommandFailure::Bench(_)
            | CommandFailure::Denied
            | CommandFailure::File { .. } => false,
        };
        ExitCode::from(if usage { 2 } else { 1 })
    }
}
