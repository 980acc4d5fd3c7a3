//! A compact encoding of an offline session's record, which saves memory. It never leaves the process.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use rumormq_access::Identity;
use rumormq_mqtt::codec::packet::ProtocolVersion;
use rumormq_mqtt::topic::TopicFilter;
use rumormq_router::MatchOptions;
use serde::{Deserialize, Serialize};

use super::lineage::{SessionLineage, SessionMergeMetadata};
use super::session_record::{ConnectionRecord, SessionRecord, SessionTimers};
use super::timers::TimerKey;

/// A session with more subscriptions than this is not packed while offline, because unpacking takes time for each.
const PACKED_SESSION_SUBSCRIPTIONS_MAX: usize = 64;

/// A [`SessionRecord`] without its identity, for compact encoding. Nested fields that serde skips are repeated as
/// separate fields. [`PackedSessionRecord::peek`] relies on the order of the first three fields.
#[derive(Serialize, Deserialize)]
pub struct PackedSessionRecord {
    subscriptions: PackedSubscriptions,
    asked_at: Option<RelativeInstant>,
    connection: Option<PackedConnection>,
    expiry: Duration,
    timer: (RelativeInstant, u64),
    was_shipped: bool,
    is_from_replica: bool,
    began: Option<u64>,
    unconfirmed: bool,
    ancestry: SessionMergeMetadata,
    holding: (bool, bool, u64),
    fresh: Option<(Option<RelativeInstant>, bool)>,
}

type PackedSubscriptions = Vec<(TopicFilter, MatchOptions, bool, u64)>;
type PackedConnection =
    (Option<SocketAddr>, Option<std::sync::Arc<str>>, Option<u16>, u8, bool, u16, [u64; 3]);

/// An `Instant` in serializable form: its distance from a reference instant.
#[derive(Clone, Copy, Serialize, Deserialize)]
enum RelativeInstant {
    After(Duration),
    Before(Duration),
}

impl SessionRecord {
    /// Returns whether [`SessionRecord::pack`] would lose nothing, and nothing is due for the session but its expiry.
    /// Members of groups are not packed, because each message for the group may look at them.
    pub fn may_pack(&self) -> bool {
        matches!(*self.timers, SessionTimers { expiry: Some(_), token: None, will: None, will_due: None })
            && self.is_here()
            && !self.departs
            && self.will.is_none()
            && self.owed_retained.is_empty()
            && self.readings.is_empty()
            && self.former_connections.is_empty()
            && !self.identity.is_internal_client()
            && self.subscriptions.len() <= PACKED_SESSION_SUBSCRIPTIONS_MAX
            && self.subscriptions.keys().all(|filter| filter.share.is_none())
    }

    /// Packs a record for which [`SessionRecord::may_pack`] holds. Times count from `zero`.
    pub fn pack(self, zero: Instant) -> (PackedSessionRecord, Identity) {
        let SessionRecord {
            identity,
            subscriptions,
            asked_at,
            connection,
            expiry,
            timers,
            was_shipped,
            is_from_replica,
            lineage: SessionLineage { began, unconfirmed, mut ancestry },
            will: None,
            departs: false,
            shipped: false,
            ended: false,
            owed_retained: _,
            readings: _,
            loss_log: _,
            former_connections: _,
        } = self
        else {
            panic!("a record in use is packed")
        };
        let (ancestry, offset) = (ancestry.take(), |at| RelativeInstant::of(at, zero));
        let TimerKey(at, number) = timers.expiry.expect("a session without a connection expires");
        let packed = PackedSessionRecord {
            subscriptions: subscriptions
                .into_iter()
                .map(|(it, with)| (it.filter, with, with.restricted, with.corrected_after))
                .collect(),
            asked_at: asked_at.map(offset),
            connection: connection.map(|connection| pack_connection(*connection)),
            expiry,
            timer: (offset(at), number),
            was_shipped,
            is_from_replica,
            began,
            unconfirmed,
            holding: (ancestry.is_served, ancestry.shares_claim, ancestry.first_shipped),
            fresh: ancestry.fresh.map(|fresh| (fresh.since.map(offset), fresh.is_merged)),
            ancestry,
        };
        (packed, identity)
    }
}

impl PackedSessionRecord {
    /// Returns the filters and the client's last address in an encoded record. It decodes no more than those.
    pub fn peek(bytes: &[u8]) -> (impl Iterator<Item = TopicFilter>, Option<SocketAddr>) {
        let (subscriptions, _, peer): (PackedSubscriptions, Option<RelativeInstant>, Option<_>) =
            postcard::from_bytes(bytes).expect("a packed record can be decoded");
        (subscriptions.into_iter().map(|(filter, ..)| filter), peer.flatten())
    }

    /// Rebuilds the session's record. `zero` must be the reference instant that was used to pack its times.
    pub fn unpack(self, identity: Identity, zero: Instant) -> SessionRecord {
        let (mut ancestry, instant) = (self.ancestry, |offset: RelativeInstant| offset.instant(zero));
        (ancestry.is_served, ancestry.shares_claim, ancestry.first_shipped) = self.holding;
        if let Some((fresh, (since, is_merged))) = ancestry.fresh.as_mut().zip(self.fresh) {
            (fresh.since, fresh.is_merged) = (since.map(instant), is_merged);
        }
        let subscriptions = self.subscriptions.into_iter();
        let mut record = SessionRecord {
            identity,
            subscriptions: subscriptions
                .map(|(it, with, restricted, corrected_after)| {
                    (it.into(), MatchOptions { restricted, corrected_after, ..with })
                })
                .collect(),
            asked_at: self.asked_at.map(instant),
            connection: self.connection.map(|packed| Box::new(unpack_connection(packed))),
            expiry: self.expiry,
            was_shipped: self.was_shipped,
            is_from_replica: self.is_from_replica,
            lineage: SessionLineage {
                began: self.began,
                unconfirmed: self.unconfirmed,
                ..SessionLineage::default()
            },
            ..SessionRecord::default()
        };
        record.timers.allocate().expiry = Some(TimerKey(instant(self.timer.0), self.timer.1));
        *record.lineage.ancestry.allocate() = ancestry;
        record
    }
}

fn pack_connection(connection: ConnectionRecord) -> PackedConnection {
    let ConnectionRecord {
        peer,
        listener,
        port,
        version,
        clean_start,
        keep_alive_secs,
        since_ms,
        number,
        epoch,
    } = connection;
    (peer, listener, port, version as u8, clean_start, keep_alive_secs, [since_ms, number, epoch])
}

fn unpack_connection(packed: PackedConnection) -> ConnectionRecord {
    let (peer, listener, port, level, clean_start, keep_alive_secs, [since_ms, number, epoch]) = packed;
    let versions = [ProtocolVersion::V310, ProtocolVersion::V311, ProtocolVersion::V500];
    let version = versions.into_iter().find(|it| *it as u8 == level).expect("a packed version is known");
    ConnectionRecord { peer, listener, port, version, clean_start, keep_alive_secs, since_ms, number, epoch }
}

impl RelativeInstant {
    fn of(at: Instant, zero: Instant) -> RelativeInstant {
        at.checked_duration_since(zero)
            .map_or_else(|| RelativeInstant::Before(zero - at), RelativeInstant::After)
    }

    fn instant(self, zero: Instant) -> Instant {
        match self {
            RelativeInstant::After(time) => zero + time,
            RelativeInstant::Before(time) => zero - time,
        }
    }
}
