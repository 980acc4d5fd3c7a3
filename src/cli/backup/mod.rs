//! `rumormq export` and `rumormq import backup`: save sessions, retained messages, users and bans to a file, and take
//! them back.

mod export;
mod file;
mod import;
mod removed_users;
mod sessions;
mod source;
#[cfg(test)]
mod tests;

use std::time::Duration;

pub(super) use export::ExportBackupArgs;
#[cfg(any(test, fuzzing))]
pub(crate) use file::fuzz;
pub(super) use file::{BACKUP_VERSION_BASE, BACKUP_VERSION_WITH_REVOCATIONS};
pub(super) use import::ImportBackupArgs;

/// Longest time for a page in addition to that of other answers.
const BACKUP_PAGE_EXTRA_TIMEOUT: Duration = Duration::from_secs(60);
