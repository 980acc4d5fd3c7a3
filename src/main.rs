//! The `rumormq` command.

mod bench;
mod cli;

// The command's modules name those of the library by the same paths as the library does.
use rumormq::*;

fn main() -> std::process::ExitCode {
    cli::main()
}
