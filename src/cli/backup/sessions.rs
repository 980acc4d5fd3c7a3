//! Saves the sessions of a cluster. Nodes are read one after the other, so a session that moves meanwhile is on the
//! pages of two nodes, or of none. The claims tell which ones are still to fetch.

use std::collections::HashSet;
use std::time::{Duration, Instant};

use rumormq::admin::view::{BackupList, BackupPage};
use rumormq::admin::{PageCursor, next_page};

use super::BACKUP_PAGE_EXTRA_TIMEOUT;
use super::source::BackupSourceNode;
use crate::cli::client::{NodeApiEndpoint, parse_api_response};
use crate::cli::failure::CommandFailure;

/// The time without progress after which claimed sessions count as not to be found.
const BACKUP_SESSION_SEARCH_TIMEOUT: Duration = Duration::from_secs(10);

/// Writes each session once.
pub(super) struct BackupSessionWriter<W> {
    write: W,
    saved: HashSet<String>,
}

impl<W: FnMut(&BackupPage) -> Result<(), CommandFailure>> BackupSessionWriter<W> {
    pub fn new(write: W) -> Self {
        BackupSessionWriter { write, saved: HashSet::new() }
    }

    /// Saves the sessions of a node, or `only` that of one client.
    pub fn save(&mut self, node: &BackupSourceNode, only: Option<&str>) -> Result<(), CommandFailure> {
        let (mut cursor, mut unfinished) = (only.map(|id| next_page(&format!("{id}\0"))), None);
        loop {
            let mut page = node.page(BackupList::Sessions, cursor)?;
            if let Some(id) = unfinished.filter(|_| page.sessions.is_empty()) {
                return Err(CommandFailure::Answer(format!(
                    "the session of {id:?} has moved or ended while its backlog was saved: export again"
                )));
            }
            cursor = page.next.take();
            page.sessions.retain(|it| it.client.is_empty() || self.saved.insert(it.client.clone()));
            if only.is_none() || !page.sessions.is_empty() {
                (self.write)(&page)?;
            }
            unfinished = cursor.as_deref().and_then(client_id_of_backlog_cursor);
            if cursor.is_none() || only.is_some() && unfinished.is_none() {
                return Ok(());
            }
        }
    }

    /// Saves the sessions that are claimed and not saved yet. `nodes` returns the present nodes. Returns a sentence
    /// if sessions are not found.
    pub fn save_moved(
        &mut self,
        target: &NodeApiEndpoint,
        nodes: impl Fn() -> Result<Vec<BackupSourceNode>, CommandFailure>,
    ) -> Result<Option<String>, CommandFailure> {
        let claimed = || {
            parse_api_response::<HashSet<String>>(&target.get_with_extra_timeout(
                BACKUP_PAGE_EXTRA_TIMEOUT,
                "/api/v1/backup/clients",
                &[],
            )?)
        };
        let mut left = &claimed()? - &self.saved;
        let mut found_at = Instant::now();
        while !left.is_empty() && found_at.elapsed() < BACKUP_SESSION_SEARCH_TIMEOUT {
            let before = self.saved.len();
            for node in nodes()? {
                // A node that is drained may leave meanwhile. An error counts only if a part of a session is written.
                for id in &left - &self.saved {
                    match self.save(&node, Some(&id)) {
                        Err(_) if !self.saved.contains(&id) => break,
                        saved => saved?,
                    }
                }
            }
            found_at = if self.saved.len() > before { Instant::now() } else { found_at };
            std::thread::sleep(BACKUP_SESSION_SEARCH_TIMEOUT / 100);
            left = &(&left - &self.saved) & &claimed()?;
        }
        let count = left.len();
        Ok(left.iter().min().map(|first| {
            format!("{count} sessions are not in the backup, such as {first:?}: no node has given them; export again")
        }))
    }
}

/// Returns the client whose backlog goes on at a cursor.
fn client_id_of_backlog_cursor(cursor: &str) -> Option<String> {
    let PageCursor(place) = PageCursor::decode(cursor)?;
    Some(place.split_once('\0')?.0.to_owned()).filter(|client| !client.is_empty())
}
