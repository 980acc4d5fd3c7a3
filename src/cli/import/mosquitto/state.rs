//! Turns the content of `mosquitto.db` into the pages of a backup, which a node without listeners and bridges takes back.

use std::collections::{BTreeSet, HashMap};
use std::net::{Ipv4Addr, SocketAddr};
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;

use rumormq::admin::view::{BackupPage, Encoded, RetainedBackup, SessionBackup};
use rumormq::broker::{
    BRIDGE_CLIENT_ID_PREFIX, OtherBrokerSession, SessionsBackup, is_too_large_for_links, retained_backup,
};
use rumormq::config::Config;
use rumormq::node::Node;
use rumormq_machine::clock::InstantWallConverter;
use rumormq_machine::spawn_blocking;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{Packet, PacketId, ProtocolVersion, Publish, QoS};
use rumormq_mqtt::message::{ApplicationMessage, Message, QueuedMessage};
use rumormq_mqtt::topic::{SubscriptionFilter, Topic, discouraged_character};
use rumormq_router::MatchOptions;
use rumormq_session::InFlight;

use super::bridges::ImportedBridge;
use super::database::{
    MessageId, MosquittoDatabase, MosquittoMessage, MosquittoMessageStage, MosquittoQueueEntry,
    MosquittoStoredClient,
};
use super::listeners::ImportedListeners;
use super::output::MosquittoImportOutput;
use crate::cli::client::runtime;
use crate::cli::failure::CommandFailure;

/// The entries and the bytes after which a page ends.
const BACKUP_PAGE_ENTRIES_BYTES_MAX: (usize, usize) = (2000, 4 << 20);

/// Makes messages and sessions, and counts what has no counterpart.
struct MosquittoStateConverter<'a> {
    database: &'a MosquittoDatabase<'a>,
    clocks: InstantWallConverter,
    /// The messages of the present page.
    made: HashMap<MessageId, Option<Arc<Message>>>,
    /// The QoS 2 messages that Mosquitto has acknowledged, and not yet given to their subscribers.
    received: Vec<Arc<Message>>,
    queued: usize,
    unfit_messages: usize,
    /// The topics of the messages that are larger than any packet.
    too_large: BTreeSet<&'a str>,
    unfit_subscriptions: usize,
    at_most_once: usize,
}

/// Fills the data directory of this configuration.
pub(super) fn restore(
    config: Config,
    database: &MosquittoDatabase<'_>,
    owners: (&ImportedListeners, &[ImportedBridge]),
    to: &mut MosquittoImportOutput,
) -> Result<(), CommandFailure> {
    let (any, max_expiry) = (SocketAddr::from((Ipv4Addr::LOCALHOST, 0)), config.limits.max_session_expiry);
    let config =
        Config { listener: Vec::new(), bridge: Vec::new(), mqtt: any, cluster: any, http: any, ..config };
    let config = Config {
        certificate_as_username: false,
        tls_client_crl_file: None,
        bridge_options: Default::default(),
        ..config
    };
    let runtime = runtime()?;
    let node = runtime.block_on(Node::start(config))?;
    let take = |page: BackupPage| {
        let view = node.view();
        let taken = runtime.block_on(async { spawn_blocking(move || view.restore(&page)).await });
        taken.map_err(|error| error.to_string()).flatten().map(drop).map_err(CommandFailure::Usage)
    };
    let mut converter = MosquittoStateConverter::new(database);
    let mut fill = || {
        let retained = converter.retained_pages(take)?;
        let sessions = converter.session_pages(owners, to, (node.name().as_str(), max_expiry), take)?;
        for message in converter.received.drain(..) {
            let published = runtime.block_on(node.publish_message(Message::clone(&message)));
            published.map_err(|error| {
                CommandFailure::Usage(format!("a message to {:?} is refused: {error}", message.topic()))
            })?;
        }
        Ok::<_, CommandFailure>((retained, sessions))
    };
    let filled = fill();
    runtime.block_on(node.stop());
    let (retained, sessions) = filled?;
    for topic in &converter.too_large {
        to.say(format_args!(
            "a message to {topic:?} is left out: it is larger than 15 MiB, which no node accepts"
        ));
    }
    let MosquittoStateConverter { queued, unfit_messages, unfit_subscriptions, at_most_once, .. } = converter;
    for (count, what) in [
        (unfit_messages, "messages are left out, because their topics or properties are not valid here"),
        (unfit_subscriptions, "subscriptions are left out, because their filters are not valid here"),
        (at_most_once, "waiting messages with QoS 0 are left out"),
    ] {
        (count > 0).then(|| to.say(format_args!("{count} {what}")));
    }
    to.say(format_args!(
        "Imported: {retained} retained messages, and {sessions} sessions with {queued} messages"
    ));
    Ok(())
}

impl<'a> MosquittoStateConverter<'a> {
    fn new(database: &'a MosquittoDatabase<'a>) -> MosquittoStateConverter<'a> {
        let (clocks, made, received) = (InstantWallConverter::read(), HashMap::new(), Vec::new());
        MosquittoStateConverter {
            database,
            clocks,
            made,
            received,
            queued: 0,
            unfit_messages: 0,
            too_large: BTreeSet::new(),
            unfit_subscriptions: 0,
            at_most_once: 0,
        }
    }

    /// Gives the retained messages to `take`, and returns their number.
    fn retained_pages(
        &mut self,
        take: impl Fn(BackupPage) -> Result<(), CommandFailure>,
    ) -> Result<usize, CommandFailure> {
        let (mut page, mut bytes, mut count) = (BackupPage::default(), 0, 0);
        for id in &self.database.retained {
            let message =
                self.convert(id).filter(|it| !it.topic().starts_with("$SYS/") && !it.payload().is_empty());
            let Some((topic, saved)) =
                message.and_then(|it| Some((it.topic().to_owned(), retained_backup(&it)?)))
            else {
                continue;
            };
            (bytes, count) = (bytes + saved.len(), count + 1);
            page.retained.push(RetainedBackup { topic, message: Encoded(saved) });
            if page.retained.len() >= BACKUP_PAGE_ENTRIES_BYTES_MAX.0
                || bytes >= BACKUP_PAGE_ENTRIES_BYTES_MAX.1
            {
                bytes = 0;
                take(std::mem::take(&mut page))?;
            }
        }
        take(page).map(|()| count)
    }

    /// Gives the sessions to `take`, and returns their number.
    fn session_pages(
        &mut self,
        (listeners, bridges): (&ImportedListeners, &[ImportedBridge]),
        to: &mut MosquittoImportOutput,
        (node, max_expiry): (&str, Duration),
        take: impl Fn(BackupPage) -> Result<(), CommandFailure>,
    ) -> Result<usize, CommandFailure> {
        let (mut backup, mut count) = (SessionsBackup::default(), 0);
        let page = |SessionsBackup { sessions, messages, .. }| BackupPage {
            sessions: sessions
                .into_iter()
                .map(|(client, it)| SessionBackup { client, session: Encoded(it) })
                .collect(),
            messages: messages.into_iter().map(Encoded).collect(),
            ..BackupPage::default()
        };
        for (id, client) in &self.database.clients {
            let bridge = bridges.iter().find(|bridge| bridge.local_id == *id);
            if id.is_empty() || id.starts_with('$') || discouraged_character(id).is_some() {
                to.say(format_args!(
                    "the session of {id:?} is left out: no client may have this identifier here"
                ));
                continue;
            }
            let mut session = self.session(client, bridge.is_none());
            let listener = listeners.of(client);
            let is_doubtful = client.may_be_anonymous && listener.has_names && listener.is_open;
            let has_name = listener.has_names && !client.username.is_empty() && !is_doubtful;
            if is_doubtful && bridge.is_none() {
                to.say(format_args!(
                    "the session of {id:?} is taken to be anonymous, but may be one of {:?}: Mosquitto writes both alike. It \
                     belongs to the first user that connects with its identifier",
                    client.username));
            }
            session.expiry = Duration::from_secs(client.expiry_secs.into()).min(max_expiry);
            match bridge {
                // The bridge subscribes by itself.
                Some(bridge) => {
                    (session.id, session.is_node, session.expiry) =
                        (format!("{BRIDGE_CLIENT_ID_PREFIX}{}/{node}", bridge.name), true, max_expiry)
                }
                None if session.expiry.is_zero() => continue,
                None => {
                    (session.id, session.username) =
                        ((*id).to_owned(), has_name.then(|| client.username.to_owned()));
                    session.scope = Some(listener.scope.clone());
                }
            }
            (count, self.queued) = (count + 1, self.queued + session.messages());
            backup.add_foreign(session);
            if backup.sessions.len() >= BACKUP_PAGE_ENTRIES_BYTES_MAX.0
                || backup.bytes() >= BACKUP_PAGE_ENTRIES_BYTES_MAX.1
            {
                self.made.clear();
                take(page(std::mem::take(&mut backup)))?;
            }
        }
        take(page(backup)).map(|()| count)
    }

    /// Returns the subscriptions and the messages of a client. Those of a bridge all begin anew.
    fn session(&mut self, client: &MosquittoStoredClient<'_>, is_client: bool) -> OtherBrokerSession {
        let mut session = OtherBrokerSession::after(PacketId::new(client.last_packet_id));
        for it in client.subscriptions.iter().filter(|_| is_client) {
            let options = MatchOptions {
                qos: QoS::from_bits(it.qos).unwrap_or(QoS::AtMostOnce),
                no_local: it.options & 4 != 0,
                retain_as_published: it.options & 8 != 0,
                identifier: NonZeroU32::new(it.identifier),
                restricted: false,
                is_prefixed: false,
                corrected_after: if it.options & 0x20 != 0 { MatchOptions::UNCORRECTED } else { 0 },
            };
            match SubscriptionFilter::parse(it.filter) {
                Ok(_) => session.subscriptions.push((it.filter.to_owned(), options)),
                Err(_) => self.unfit_subscriptions += 1,
            }
        }
        for queued in &client.queue {
            let id = PacketId::new(queued.packet_id).filter(|_| is_client);
            match queued.stage {
                MosquittoMessageStage::Released => {
                    id.into_iter().for_each(|id| session.add_in_flight(id, InFlight::Released))
                }
                MosquittoMessageStage::Received => {
                    let message = self.convert(&queued.message);
                    self.received.extend(message.map(Arc::new));
                    session.unreleased.extend(id);
                }
                stage => {
                    match (self.queued_message(queued), id.filter(|_| stage == MosquittoMessageStage::Sent)) {
                        (Some(message), Some(id)) => session.add_in_flight(id, InFlight::Published(message)),
                        (message, _) => session.queue.extend(message),
                    }
                }
            }
        }
        session
    }

    fn queued_message(&mut self, queued: &MosquittoQueueEntry<'_>) -> Option<QueuedMessage> {
        let qos = QoS::from_bits(queued.qos).filter(|qos| *qos > QoS::AtMostOnce);
        self.at_most_once += usize::from(qos.is_none());
        if !self.made.contains_key(&queued.message) {
            let message = self.convert(&queued.message).map(Arc::new);
            self.made.insert(queued.message, message);
        }
        let identifiers = with_publish_of_properties(queued.properties, |it| {
            it.properties.subscription_identifiers.clone()
        });
        Some(QueuedMessage::new(
            self.made[&queued.message].clone()?,
            qos?,
            queued.retain,
            &identifiers.unwrap_or_default(),
        ))
    }

    /// Returns a message, unless it has expired or is not valid.
    fn convert(&mut self, id: &MessageId) -> Option<Message> {
        let &MosquittoMessage { topic, payload, qos, retain, expires_secs, properties } =
            self.database.messages.get(id)?;
        let left_ms =
            (expires_secs > 0).then(|| expires_secs.saturating_mul(1000).saturating_sub(self.clocks.wall_ms));
        if left_ms == Some(0) {
            return None;
        }
        let expires_at =
            left_ms.map(|ms| self.clocks.now + Duration::from_millis(ms.min(1000 * u64::from(u32::MAX))));
        let message = with_publish_of_properties(properties, |publish| {
            let plain = ApplicationMessage::plain(Topic::new(topic).ok()?, payload, QoS::from_bits(qos)?);
            let message = ApplicationMessage { retain, properties: &publish.properties, expires_at, ..plain };
            message.discouraged_character().is_none().then(|| message.to_message())
        });
        let message = message.flatten();
        self.unfit_messages += usize::from(message.is_none());
        if message.as_ref().is_some_and(|it| is_too_large_for_links(it.size())) {
            self.too_large.insert(topic);
            return None;
        }
        message
    }
}

/// Calls `read` with a PUBLISH that has these encoded properties, if they are valid.
fn with_publish_of_properties<R>(properties: &[u8], read: impl FnOnce(&Publish<'_>) -> R) -> Option<R> {
    let body = [&b"\0\x01t"[..], if properties.is_empty() { b"\0" } else { properties }].concat();
    // A length in MQTT has the encoding of a number in postcard.
    let frame = [&[0x30][..], &postcard::to_vec(&body.len()).ok()?, &body].concat();
    match codec::decode(&frame, ProtocolVersion::V500) {
        Ok(Packet::Publish(publish)) => Some(read(&publish)),
        _ => None,
    }
}

/// Converts all messages and sessions.
#[cfg(any(test, fuzzing))]
pub(super) fn fuzz(database: &MosquittoDatabase<'_>) {
    let mut converter = MosquittoStateConverter::new(database);
    let _ = converter.retained_pages(|_| Ok(()));
    database
        .clients
        .values()
        .for_each(|client| SessionsBackup::default().add_foreign(converter.session(client, true)));
}
