//! The limit of open files, which also limits connections.

use rumormq::broker::Limits;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// The most files that macOS grants, although it names no limit.
const MACOS_OPEN_FILES_MAX: u64 = 10_240;
/// Most files for which room is made in advance. Each takes 8 bytes in the kernel.
const PREALLOCATED_FDS_MAX: u64 = 1 << 17;

/// Raises the limit as far as the process may, and returns it. This is quickest while the process has one thread.
pub(super) fn raise_open_file_limit() -> u64 {
    let limit = getrlimit(Resource::Nofile);
    let wanted = Rlimit { current: limit.maximum.or(Some(MACOS_OPEN_FILES_MAX)), maximum: limit.maximum };
    let granted = match setrlimit(Resource::Nofile, wanted) {
        Ok(()) => wanted.current,
        Err(_) => limit.current,
    };
    // `None` means that there is no limit.
    let files = granted.unwrap_or(u64::MAX);
    reserve(files);
    files
}

/// Logs a warning if this number of files does not suffice for `max_connections`.
pub(super) fn warn_if_too_few(files: u64, max_connections: usize) {
    let most = rumormq_machine::client_sockets_max();
    let is_asked_for = max_connections != Limits::default().max_connections;
    if is_asked_for && most < max_connections {
        tracing::warn!(
            files,
            max_connections,
            "the system lets this process open too few files for so many clients: raise the limit (ulimit -Hn, LimitNOFILE= of systemd), \
             or lower max_connections to {most}"
        );
    }
}

/// Makes room for this many files in the kernel's table. Linux doubles the table when it is full, and in a process with
/// several threads that stops the caller for 10 to 30 ms. The first 10,000 clients would cause eight such pauses.
fn reserve(files: u64) {
    let highest = files.clamp(1, PREALLOCATED_FDS_MAX) - 1;
    // The table keeps its size when the copy is closed. Without it, the node only is slower.
    let _ = rustix::io::fcntl_dupfd_cloexec(std::io::stderr(), highest as i32);
}
