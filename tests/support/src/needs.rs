//! Checks for programs and privileges that only some machines have. A test that calls one has `#[ignore = "needs …"]`.

use std::io::{Write, stderr};
use std::process::Command;
use std::thread;

/// Returns `is_there`. If it is false, prints that the test is skipped; the caller then ends the test.
///
/// # Panics
/// If it is false and `RUMORMQ_REQUIRE_CLIENTS=1` is set.
#[track_caller]
pub fn has(what: &str, is_there: bool) -> bool {
    if !is_there {
        let is_required = std::env::var("RUMORMQ_REQUIRE_CLIENTS").is_ok_and(|value| value == "1");
        assert!(!is_required, "this test needs {what}: see tests/systems/install");
        // The test harness would hide the output of `eprintln!`, because the test passes.
        let _ = writeln!(stderr(), "SKIPPED: {} needs {what}", thread::current().name().unwrap_or("a test"));
    }
    is_there
}

/// Like [`has`], for a program in `PATH` or `/usr/sbin`.
#[track_caller]
pub fn has_program(program: &str) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let mut folders = std::env::split_paths(&path).chain(["/usr/sbin".into()]);
    has(program, folders.any(|folder| folder.join(program).is_file()))
}

/// Like [`has`], for the right to run a shell command in a mount namespace of its own.
#[track_caller]
pub fn may_mount(command: &str) -> bool {
    let tried = Command::new("unshare").args(["--mount", "sh", "-c", command]).output();
    has("root", tried.is_ok_and(|tried| tried.status.success()))
}
