//! Backups of a node's sessions, and of the retained messages, users and bans of all nodes, page by page.

use std::error::Error;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use rumormq_machine::clock;
use rumormq_mqtt::topic::SubscriptionFilter;

use super::clients::ClientPages;
use crate::admin::view::{AccessBackup, BackupPage, Encoded, RestoredView, RetainedBackup, SessionBackup};
use crate::admin::{ClientsQuery, FirstEntries, PageRange, next_page};
use crate::broker::{BackupKeyKind, Broker, RestoreSkipReason, RestoredMessages, SessionsBackup};
use crate::cluster::Cluster;

/// Bytes after which a page ends. It has more if the last session is large.
const BACKUP_PAGE_BYTES: usize = 4 << 20;
/// The longest wait for the messages of one session. An HTTP request has failed by then, so its backup is not taken for whole.
const BACKUP_BACKLOG_ARRIVAL_TIMEOUT: Duration = Duration::from_secs(310);
/// The longest time for a page that is taken back to reach the disk and the keeper.
const RESTORED_PAGE_STORE_TIMEOUT: Duration = Duration::from_secs(25);
/// Most retained messages, users and bans on a page. Each page searches all of them.
const BACKUP_PAGE_ENTRIES_MAX: usize = 50_000;

/// Returns the sessions of the clients that follow `after`. If that has a NUL, which no client identifier has, and a
/// number after it, the page has the part of that client's backlog that begins there. Without a number, it has only
/// that session. The backlogs of shared subscriptions come last: a NUL at the beginning is followed by a place, a NUL and the subscription.
pub(super) fn sessions(
    broker: &Broker,
    cluster: &Cluster,
    client_pages: &ClientPages,
    after: Option<String>,
) -> BackupPage {
    let mut backup = SessionsBackup::default();
    let (mut next, blocks) = (None, &broker.context.blocks);
    let part_of = |id: &str, from: Option<u64>| from.map(|from| next_page(&format!("{id}\0{from}")));
    let groups_from = after.as_deref().and_then(|after| after.strip_prefix('\0')).map(|rest| {
        let (from, share) = rest.split_once('\0')?;
        Some((SubscriptionFilter::parse(share).ok()?, from.parse().ok()?))
    });
    if groups_from.is_some() {
        // All sessions are on earlier pages.
    } else if let Some((id, from)) = after.as_deref().and_then(|after| after.split_once('\0')) {
        let client = broker.sessions.find(id);
        let rest = client.and_then(|client| {
            retry_until_backlog_arrives(id, || backup.add(&client, from.parse().ok(), blocks))
        });
        next = part_of(id, rest).or_else(|| Some(next_page(id)));
    } else {
        client_pages.walk(
            &ClientsQuery::default(),
            after.as_deref(),
            || broker.sessions.clients(),
            |_| true,
            |client| {
                if next.is_some() {
                    return ControlFlow::Break(());
                }
                let rest = retry_until_backlog_arrives(client.id(), || backup.add(client, None, blocks));
                next = part_of(client.id(), rest)
                    .or_else(|| (backup.bytes() >= BACKUP_PAGE_BYTES).then(|| next_page(client.id())));
                ControlFlow::Continue(())
            },
        );
    }
    if next.is_none() {
        let from = groups_from.flatten();
        let rest =
            retry_until_backlog_arrives("shared subscriptions", || backup.add_groups(cluster, from.as_ref()));
        next = rest.map(|(share, from)| next_page(&format!("\0{from}\0{share}")));
    }
    let sessions = backup.sessions.into_iter();
    BackupPage {
        sessions: sessions
            .map(|(client, session)| SessionBackup { client, session: Encoded(session) })
            .collect(),
        messages: backup.messages.into_iter().map(Encoded).collect(),
        next,
        ..BackupPage::default()
    }
}

/// Returns the result of `add`. If the backlog of `receiver` has just moved here, this waits for its messages.
fn retry_until_backlog_arrives<T, E>(
    receiver: &str,
    mut add: impl FnMut() -> Result<Option<T>, E>,
) -> Option<T> {
    let began = clock::now();
    while clock::since(began) < BACKUP_BACKLOG_ARRIVAL_TIMEOUT {
        match add() {
            Ok(next) => return next,
            Err(_) => std::thread::sleep(Duration::from_millis(200)),
        }
    }
    tracing::error!(
        receiver,
        "a backlog is not in the backup, because its messages are on a node that is down or unreachable: bring that node back, and export again"
    );
    None
}

/// Returns the retained messages of the topics that follow `after`.
pub(super) fn retained(broker: &Broker, after: Option<String>) -> BackupPage {
    let mut first = FirstEntries::of(&PageRange { after, limit: BACKUP_PAGE_ENTRIES_MAX });
    broker.retained.for_each(None, clock::now(), |message, _| {
        let topic = message.topic.as_str();
        if first.admits(topic) {
            first.insert(topic.to_owned(), topic.to_owned());
        }
    });
    let (topics, mut next) = first.into_page();
    let (mut retained, mut bytes) = (Vec::new(), 0);
    for topic in topics {
        if bytes >= BACKUP_PAGE_BYTES {
            next = retained.last().map(|last: &RetainedBackup| next_page(&last.topic));
            break;
        }
        // It may have been cleared since.
        if let Some(message) = broker.retained.back_up_retained(&topic) {
            bytes += topic.len() + message.len();
            retained.push(RetainedBackup { topic, message: Encoded(message) });
        }
    }
    BackupPage { retained, next, ..BackupPage::default() }
}

/// Returns the users and bans whose keys follow `after`.
pub(super) fn access(broker: &Broker, after: Option<String>) -> BackupPage {
    let mut first = FirstEntries::of(&PageRange { after, limit: BACKUP_PAGE_ENTRIES_MAX });
    for key in broker.tables.backup_keys() {
        if first.admits(&key) {
            first.insert(key.clone(), key);
        }
    }
    let (keys, next) = first.into_page();
    // One may have been removed since.
    let back_up = |key: String| Some(AccessBackup { value: broker.tables.export(&key)?, key });
    BackupPage { access: keys.into_iter().filter_map(back_up).collect(), next, ..BackupPage::default() }
}

/// Takes back a page. An error says what was taken back before it. With `is_awaited`, it blocks until the page is stored.
pub(super) fn restore(
    broker: &Arc<Broker>,
    page: &BackupPage,
    is_awaited: bool,
) -> Result<RestoredView, String> {
    let mut restored = RestoredView::default();
    let store = |()| match is_awaited && !broker.storage.await_stored(RESTORED_PAGE_STORE_TIMEOUT) {
        true => Err("the node cannot store the backup: check its disk, and import the backup again".into()),
        false => Ok(()),
    };
    restore_counting(broker, page, &mut restored).and_then(store).map_err(|error| {
        let RestoredView { sessions, retained, access, .. } = restored;
        format!(
            "{error} (of this page, {sessions} sessions, {retained} retained messages, and {access} users and bans are back)"
        )
    })?;
    Ok(restored)
}

fn restore_counting(
    broker: &Arc<Broker>,
    page: &BackupPage,
    restored: &mut RestoredView,
) -> Result<(), Box<dyn Error>> {
    for AccessBackup { key, value } in &page.access {
        let kind = BackupKeyKind::of(key, value);
        if kind == BackupKeyKind::User {
            broker.permissions.check_password_login_enabled()?;
        }
        match broker.tables.import(key, value)? {
            _ if !kind.is_counted_as_user_or_ban() => {}
            true => restored.access += 1,
            false => restored.access_kept += 1,
        }
    }
    for RetainedBackup { topic, message } in &page.retained {
        match broker.imports.restore_retained_backup(topic, &message.0) {
            Ok(true) => restored.retained += 1,
            Ok(false) => restored.retained_kept += 1,
            Err(RestoreSkipReason::TooLarge) => note_too_large(topic, restored),
            Err(error) => return Err(error.into()),
        }
    }
    let messages = RestoredMessages::read(page.messages.iter().map(|message| &message.0[..]))?;
    messages.too_large.iter().for_each(|topic| note_too_large(topic, restored));
    for SessionBackup { client, session } in &page.sessions {
        if client.is_empty() {
            broker.imports.import_session_part(&session.0, &messages)?;
            continue;
        }
        match broker.imports.import_session(client, &session.0, &messages) {
            Ok(()) => restored.sessions += 1,
            Err(RestoreSkipReason::Exists) => restored.sessions_kept += 1,
            Err(error) => return Err(error.into()),
        }
    }
    Ok(())
}

fn note_too_large(topic: &str, restored: &mut RestoredView) {
    tracing::warn!(topic, "a message is not imported, because it is larger than 15 MiB: publish it in parts");
    restored.too_large += 1;
}
