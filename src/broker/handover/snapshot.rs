//! Snapshots of sessions, which nodes send each other. A newer version adds its fields at the end of each part, where
//! older versions ignore them.

use std::time::{Duration, Instant};

use rumormq_gossip::Stamp;
use serde::{Deserialize, Serialize};

use crate::access::{Identity, ListenerScope};
use crate::broker::sessions::{Lineage, PendingWill, SessionRecord};
use crate::cluster::host::MalformedSession;
use crate::codec::packet::PacketId;
use crate::message::PortableMessage;
use crate::router::MatchOptions;
use crate::session::Session;
use crate::session::pending_replays::{PendingReplaysState, SessionPart};
use crate::session::portable::SessionState;
use crate::topic::{SubscriptionFilter, TopicFilter};

/// A list between the state and the packet identifiers. It is always empty, and nodes of protocol 4 expect it.
const EMPTY_LIST: u8 = 0;

/// The part of a session that its new owner needs before the state.
#[derive(Debug, Serialize, Deserialize)]
pub struct PortableRecord {
    pub subscriptions: PortableSubscriptions,
    /// Filters whose retained messages are still to be sent.
    pub owed_retained: Vec<TopicFilter>,
    pub expiry_ms: u64,
    /// The client's user. Other users do not get the session on the new node, either.
    pub username: Option<String>,
    /// Whether the client is a part of its node, such as a bridge.
    pub is_node: bool,
    /// The client's listener. It follows at the end, if there is any.
    #[serde(skip)]
    pub scope: Option<ListenerScope>,
}

/// Subscriptions with their filters as text.
pub type PortableSubscriptions = Vec<(String, MatchOptions)>;

/// The [`Lineage`] of a session. It follows the record, if there is any.
#[derive(Debug, Serialize, Deserialize)]
struct PortableLineage {
    began: Option<u64>,
    unconfirmed: bool,
    unsubscribed: Vec<String>,
}

/// The protocol state of a session.
#[derive(Debug)]
pub struct PortableSession {
    pub state: SessionState,
    /// The packet identifiers that other copies of the session use.
    pub unreleased: Vec<PacketId>,
    /// Only for a node that has a newer session of the client.
    pub stale_session: Option<PortableStaleSession>,
    /// The will that is published if the client does not connect in time.
    pub will: Option<PortableWill>,
    /// The publishes that origins still have to send.
    pub coverage: PendingReplaysState,
}

/// The part of a stale session that a newer session of the client may lack.
#[derive(Debug, Serialize, Deserialize)]
pub struct PortableStaleSession {
    /// The stamp of the claim with which the stale session was used.
    pub claim: u64,
    /// The client's user.
    pub username: Option<String>,
    /// Whether the client is a part of its node, such as a bridge.
    pub is_node: bool,
    pub subscriptions: PortableSubscriptions,
    /// The client's listener. It follows at the end of the session, if there is any.
    #[serde(skip)]
    pub scope: Option<ListenerScope>,
}

/// A will that is published if its client does not connect before the delay has passed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortableWill {
    pub message: PortableMessage,
    /// The Message Expiry Interval, which begins when the will is published.
    pub expiry_secs: Option<u32>,
    /// The rest of the delay in milliseconds.
    pub delay_ms: u64,
}

impl PortableWill {
    /// Creates the portable form of a will that has `left` of its delay.
    pub fn of(will: &PendingWill, left: Duration, now: Instant) -> PortableWill {
        PortableWill {
            message: PortableMessage::of(&will.message, now),
            expiry_secs: will.expiry_secs,
            delay_ms: u64::try_from(left.as_millis()).unwrap_or(u64::MAX),
        }
    }

    /// Returns the will of another node. `None` if it is malformed.
    pub fn into_pending(self, now: Instant) -> Option<PendingWill> {
        let message = self.message.into_message(now)?;
        // With a delay of zero, the will would be published when the client connects, and not be cancelled.
        let delay = Duration::from_millis(self.delay_ms.max(1));
        Some(PendingWill { message, expiry_secs: self.expiry_secs, delay })
    }
}

impl PortableRecord {
    /// Returns the record as bytes.
    pub fn write(record: &SessionRecord) -> postcard::Result<Vec<u8>> {
        let Lineage { began, unconfirmed, unsubscribed } = &record.lineage;
        let lineage = PortableLineage {
            began: *began,
            unconfirmed: *unconfirmed,
            unsubscribed: unsubscribed.iter().map(SubscriptionFilter::to_string).collect(),
        };
        // A node that does not know restrictions would deliver all messages that these subscriptions match. So they are
        // written where it ignores them.
        let (restricted, subscriptions) = texts(record).into_iter().partition(|(_, with)| with.restricted);
        let restricted: PortableSubscriptions = restricted;
        let record = PortableRecord {
            subscriptions,
            owed_retained: record.owed_retained.filters(),
            expiry_ms: u64::try_from(record.expiry.as_millis()).unwrap_or(u64::MAX),
            username: record.identity.username().map(str::to_owned),
            is_node: record.identity.is_node(),
            scope: record.identity.scope().map(|scope| ListenerScope::clone(scope)),
        };
        let bytes = postcard::to_extend(&lineage, postcard::to_stdvec(&record)?)?;
        match &record.scope {
            None if restricted.is_empty() => Ok(bytes),
            None => postcard::to_extend(&restricted, bytes),
            Some(scope) => postcard::to_extend(scope, postcard::to_extend(&restricted, bytes)?),
        }
    }

    /// Reads a record from bytes.
    pub fn read(bytes: &[u8]) -> Result<(PortableRecord, Lineage), MalformedSession> {
        let malformed = |_| MalformedSession;
        let (mut record, rest): (PortableRecord, _) = postcard::take_from_bytes(bytes).map_err(malformed)?;
        if rest.is_empty() {
            return Ok((record, Lineage::default()));
        }
        let (lineage, rest) = postcard::take_from_bytes(rest).map_err(malformed)?;
        if !rest.is_empty() {
            let (restricted, rest): (PortableSubscriptions, _) =
                postcard::take_from_bytes(rest).map_err(malformed)?;
            record.subscriptions.extend(restricted);
            if !rest.is_empty() {
                record.scope = Some(postcard::from_bytes(rest).map_err(malformed)?);
            }
        }
        let PortableLineage { began, unconfirmed, unsubscribed } = lineage;
        let unsubscribed = unsubscribed.iter().take(Lineage::UNSUBSCRIBED_MAX);
        let unsubscribed = unsubscribed.map(|filter| SubscriptionFilter::parse(filter));
        let unsubscribed = unsubscribed.collect::<Result<_, _>>().map_err(|_| MalformedSession)?;
        Ok((record, Lineage { began, unconfirmed, unsubscribed }))
    }
}

impl PortableSession {
    /// Returns a session's state for its next owner. See [`Session::export_pending_replays`].
    pub fn of(
        session: &Session,
        own: &mut SessionPart,
        reached: &[(u64, u64)],
        now: Instant,
    ) -> PortableSession {
        PortableSession {
            state: session.export(now),
            unreleased: session.unreleased_elsewhere().collect(),
            stale_session: None,
            will: None,
            coverage: session.export_pending_replays(own, reached),
        }
    }

    /// Returns the session as bytes.
    pub fn write(&self) -> postcard::Result<Vec<u8>> {
        let bytes = postcard::to_stdvec(&self.state)?;
        let bytes = postcard::to_extend(&(EMPTY_LIST, &self.unreleased), bytes)?;
        let bytes = postcard::to_extend(&(&self.stale_session, &self.will, &self.coverage), bytes)?;
        match self.stale_session.as_ref().and_then(|stale| stale.scope.as_ref()) {
            None => Ok(bytes),
            Some(scope) => postcard::to_extend(scope, bytes),
        }
    }

    /// Reads a session from bytes.
    pub fn read(bytes: &[u8]) -> Result<PortableSession, MalformedSession> {
        let malformed = |_| MalformedSession;
        let (state, bytes) = postcard::take_from_bytes(bytes).map_err(malformed)?;
        let bytes = bytes.strip_prefix(&[EMPTY_LIST]).ok_or(MalformedSession)?;
        let ((unreleased, mut stale_session, will, coverage), bytes): (
            (_, Option<PortableStaleSession>, _, _),
            _,
        ) = postcard::take_from_bytes(bytes).map_err(malformed)?;
        if let Some(stale) = stale_session.as_mut().filter(|_| !bytes.is_empty()) {
            stale.scope = Some(postcard::from_bytes(bytes).map_err(malformed)?);
        }
        Ok(PortableSession { state, unreleased, stale_session, will, coverage })
    }
}

impl PortableStaleSession {
    /// Describes a stale session that was used with this claim.
    pub fn of(record: &SessionRecord, claim: Stamp) -> PortableStaleSession {
        PortableStaleSession {
            claim: claim.0,
            username: record.identity.username().map(str::to_owned),
            is_node: record.identity.is_node(),
            subscriptions: texts(record),
            scope: record.identity.scope().map(|scope| ListenerScope::clone(scope)),
        }
    }
}

/// Returns the identity of a client from the fields of a record.
pub fn identity(username: Option<String>, is_node: bool) -> Identity {
    match username {
        Some(name) => Identity::user(name.into()),
        None if is_node => Identity::NODE,
        None => Identity::ANONYMOUS,
    }
}

fn texts(record: &SessionRecord) -> PortableSubscriptions {
    record.subscriptions.iter().map(|(filter, with)| (filter.to_string(), *with)).collect()
}

/// Parses the subscriptions.
pub fn subscriptions(
    texts: PortableSubscriptions,
) -> Result<Vec<(SubscriptionFilter, MatchOptions)>, MalformedSession> {
    let parsed = texts.into_iter().map(|(text, with)| Ok((SubscriptionFilter::parse(&text)?, with)));
    parsed.collect::<Result<_, crate::topic::FilterError>>().map_err(|_| MalformedSession)
}

/// Reads a session that another node has sent, as its record or as its state.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    use crate::message::{DeliveryToken, PortableToken};
    let _ = PortableRecord::read(data).map(|(record, _)| subscriptions(record.subscriptions));
    let Ok(PortableSession { state, unreleased, coverage, will, .. }) = PortableSession::read(data) else {
        return;
    };
    let (limits, now) = (std::sync::Arc::default(), Instant::now());
    let accept = |token: PortableToken| DeliveryToken::local(std::sync::Arc::new(token.share));
    let _ = will.and_then(|will| will.into_pending(now));
    if let Ok(mut session) = Session::import(state, limits, &accept, now) {
        session.inherit(coverage, false);
        session.release_elsewhere(unreleased);
        session.absorb(Session::new(std::sync::Arc::default()), now);
        session.finish_arrival(&[1]);
        let _ = session.export(now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::packet::QoS;

    /// A node that does not know listeners ignores them.
    #[test]
    fn a_session_keeps_the_listener_of_its_client() {
        let scope = ListenerScope { listener: "l".into(), mountpoint: "t/".into() };
        let identity = Identity::user("u".into()).within(Some(scope.clone().into()));
        let record = SessionRecord { identity, ..SessionRecord::default() };
        let bytes = PortableRecord::write(&record).expect("bytes");
        assert_eq!(PortableRecord::read(&bytes).expect("a record").0.scope.as_ref(), Some(&scope));
        let older: PortableRecord = postcard::from_bytes(&bytes).expect("a record");
        assert_eq!((older.username.as_deref(), older.scope), (Some("u"), None));
        let session = PortableSession {
            stale_session: Some(PortableStaleSession::of(&record, Stamp(7))),
            ..PortableSession::of(
                &Session::new(std::sync::Arc::default()),
                &mut SessionPart::none(),
                &[],
                Instant::now(),
            )
        };
        let read = PortableSession::read(&session.write().expect("bytes")).expect("a session");
        assert_eq!(read.stale_session.and_then(|stale| stale.scope), Some(scope));
    }

    #[test]
    fn a_node_without_restrictions_gets_no_restricted_subscriptions() {
        let mut record = SessionRecord::default();
        for (filter, restricted) in [("#", true), ("a/#", false)] {
            let with = MatchOptions {
                qos: QoS::AtLeastOnce,
                no_local: false,
                retain_as_published: false,
                identifier: None,
                restricted,
            };
            record.subscriptions.insert(SubscriptionFilter::parse(filter).expect("a filter"), with);
        }
        let bytes = PortableRecord::write(&record).expect("bytes");
        let filters = |record: PortableRecord| {
            record.subscriptions.into_iter().map(|(filter, _)| filter).collect::<Vec<_>>()
        };
        assert_eq!(filters(postcard::from_bytes(&bytes).expect("a record")), ["a/#"]);
        assert_eq!(filters(PortableRecord::read(&bytes).expect("a record").0), ["a/#", "#"]);
    }
}
