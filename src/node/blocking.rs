//! Work that blocks its thread, such as that with the disk.

use rumormq_machine::spawn_blocking;

/// Does the work on a thread that may block. Panics go on here.
pub(super) async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> T {
    match spawn_blocking(work).await {
        Ok(result) => result,
        Err(panic) => std::panic::resume_unwind(panic.into_panic()),
    }
}
