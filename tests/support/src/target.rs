//! Paths in Cargo's target directory. Cargo gives them to test programs at compile time, but not to their libraries.

use std::path::PathBuf;

/// Returns the command that runs nodes: the one in `NODE_BINARY`, or else the one that was built with the test program.
pub fn command() -> String {
    let built = || profile_directory().join("rumormq").to_str().expect("text").to_owned();
    std::env::var("NODE_BINARY").unwrap_or_else(|_| built())
}

/// Returns the directory that test programs know as `CARGO_TARGET_TMPDIR`.
pub fn temporary_directory() -> PathBuf {
    profile_directory().with_file_name("tmp")
}

/// Returns `target/debug` in the test program `target/debug/build/rumormq/1f2e/out/quick-1f2e`.
fn profile_directory() -> PathBuf {
    let program = std::env::current_exe().expect("the test program");
    program.ancestors().find(|it| it.join(".cargo-lock").exists()).expect("a target directory").to_owned()
}
