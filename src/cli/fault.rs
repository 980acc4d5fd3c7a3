//! Handles faults in the command itself.

use std::backtrace::Backtrace;
use std::panic::{PanicHookInfo, catch_unwind, set_hook};
use std::process::ExitCode;

use super::remote::ask::print_to_stderr;

/// Runs the command. A panic in it, or in a node's task, is reported in one line, because users of the command have no
/// use for a backtrace. Developers get one with `RUST_BACKTRACE=full`.
pub(super) fn guard(command: fn() -> ExitCode) -> ExitCode {
    set_hook(Box::new(|panic| {
        print_to_stderr(&line(panic));
        if std::env::var_os("RUST_BACKTRACE").is_some_and(|value| value == "full") {
            print_to_stderr(&Backtrace::force_capture().to_string());
        }
    }));
    catch_unwind(command).unwrap_or(ExitCode::FAILURE)
}

fn line(panic: &PanicHookInfo<'_>) -> String {
    let what = panic.payload_as_str().unwrap_or("no reason given").replace('\n', " ");
    let place = panic.location().map(|place| format!(" ({place})")).unwrap_or_default();
    format!("rumormq: panicked, which is a fault of rumormq; please report it: {what}{place}")
}
