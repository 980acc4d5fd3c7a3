//! Finds a packet that makes the other broker disconnect (hang up), and tells that from a failing network. It is pure.
//!
//! Packets become suspects when two connections in a row have ended without an answer to them. The [gate](super::gate)
//! sends each suspect alone. An answer ends the suspicion at any stage.
//!
//! | stage | the suspect is | after a hang-up |
//! |---|---|---|
//! | `Tried` | sent alone; every third time after a connection test | `Stripped` or `Held`, if it is the ninth |
//! | `Stripped` | sent without its retain flag | `Held` |
//! | `Held` | sent again after a growing pause; other packets go on | `Held`; but `Last` once another message is accepted |
//! | `Last` | sent once more | `SetAside` |
//!
//! A connection test shows that the connection carries twice the bytes of the suspect, and lasts much longer than it
//! did with the suspect. A break during the test shows that the network is at fault: the count begins again, and more
//! hang-ups are needed. SUBSCRIBE and UNSUBSCRIBE stay `Held`, because they block nothing.

use std::collections::{HashMap, HashSet};
use std::time::{Duration, Instant};

use rumormq_machine::backoff::Backoff;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};
use rumormq_machine::suspicion::ItemFailureCount;
use rumormq_mqtt::codec::packet::ReasonCode;

use super::gate::OutboundPacketSummary;

/// If more messages than this fail and none is accepted, the bridge blames the other broker and keeps them all. If at
/// most this many failing messages fill the in-flight window, no further message can be tried, so the bridge drops the
/// oldest.
pub const FAILING_BRIDGE_MESSAGES_MAX: usize = 8;
/// One in this many retries of a suspected packet begins with a test of the connection by pings.
const RETRIES_PER_CONNECTION_TEST: u32 = 3;
/// How many disconnects prove that a packet causes them: at first, and at most. The number rises whenever the
/// connection also breaks in a test without the packet.
const DISCONNECTS_TO_BLAME_PACKET: (u32, u32) =
    (3 * RETRIES_PER_CONNECTION_TEST, 10 * RETRIES_PER_CONNECTION_TEST);
/// A connection test lasts this many times as long as the last connection survived the suspected packet.
const CONNECTION_TEST_TIME_FACTOR: u32 = 8;
/// The shortest and the longest test of whether a connection is stable without the suspected packet.
const CONNECTION_TEST_TIME_RANGE: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(600));
/// The pauses before a packet that causes disconnects is retried. They double with each disconnect.
const SUSPECT_PACKET_RETRY_BACKOFF: Backoff = Backoff::from_millis(10_000, 600_000);
/// How long the retain flag is left out for a topic, after the other broker has disconnected because of the flag.
const RETAIN_FLAG_STRIPPED_FOR: Duration = Duration::from_secs(3600);
/// Most packets suspected of causing disconnects, and most topics that are sent without the retain flag. Beyond the
/// limit, all suspected packets or the oldest topic are forgotten.
const SUSPECT_ENTRIES_MAX: usize = 65_536;

/// The packets that are suspected of making the other broker disconnect. They are remembered across reconnects.
pub struct DisconnectSuspectPackets {
    stages: HashMap<u64, SuspectPacketStage>,
    /// The packets without an answer when the last connection ended.
    unanswered: HashSet<u64>,
    /// The topics that the other broker accepts only without the retain flag, and until when that is assumed.
    stripped: ExpiringMap<String, ()>,
    /// Until when the retain flag is left out on all topics, because the other broker seems to accept it on none.
    all_stripped: Option<Instant>,
    has_accepted_retained: bool,
    /// Whether any PUBLISH may be in the stage `Held`. The flag saves a search of `stages` on each acknowledgement.
    holds_messages: bool,
}

impl Default for DisconnectSuspectPackets {
    fn default() -> DisconnectSuspectPackets {
        DisconnectSuspectPackets {
            stages: HashMap::new(),
            unanswered: HashSet::new(),
            stripped: ExpiringMap::new(SUSPECT_ENTRIES_MAX, WhenFull::ReplaceEarliest),
            all_stripped: None,
            has_accepted_retained: false,
            holds_messages: false,
        }
    }
}

#[derive(Clone, Copy)]
enum SuspectPacketStage {
    Tried { hang_ups: ItemFailureCount, needed: u32, took: Duration },
    Stripped,
    Held { until: Instant, hang_ups: ItemFailureCount, is_message: bool },
    Last,
    SetAside,
}

/// How to send a packet, depending on whether it is suspected of making the other broker disconnect.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SuspectPacketSendPlan {
    /// The packet is sent normally, together with others.
    Pass,
    /// The packet is sent with no other packet in flight, to see whether it causes a disconnect.
    Alone {
        /// How long to test the connection with pings before the packet is sent, if at all.
        connection_test: Option<Duration>,
    },
    /// The packet is postponed, and later packets overtake it.
    Hold,
    /// The packet is dropped.
    SetAside,
}

/// The event that the bridge was waiting for when its connection to the other broker ended.
pub enum PendingAtDisconnect<'a> {
    /// The packets with these keys had no answer, oldest first.
    Unanswered(Vec<u64>),
    /// The connection broke while pings were testing it, before this suspected packet was sent.
    InConnectionTest(&'a OutboundPacketSummary),
    /// This suspected packet was the only one in flight, and had been sent this long before.
    InTrial(&'a OutboundPacketSummary, Duration),
}

/// The way in which a connection has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DisconnectCause {
    /// The other broker has closed the connection, with the reason code of its DISCONNECT if it has sent one.
    HangUp(Option<ReasonCode>),
    /// The connection has ended in another way, such as a timeout.
    Other,
}

impl DisconnectSuspectPackets {
    /// Returns whether to send a packet normally, send it alone, postpone it or drop it.
    pub fn plan(&self, subject: &OutboundPacketSummary, now: Instant) -> SuspectPacketSendPlan {
        match self.stages.get(&subject.key) {
            None => SuspectPacketSendPlan::Pass,
            Some(SuspectPacketStage::Tried { hang_ups, took, .. })
                if hang_ups.failures() % RETRIES_PER_CONNECTION_TEST == RETRIES_PER_CONNECTION_TEST - 1 =>
            {
                SuspectPacketSendPlan::Alone {
                    connection_test: Some(
                        (*took * CONNECTION_TEST_TIME_FACTOR)
                            .clamp(CONNECTION_TEST_TIME_RANGE.0, CONNECTION_TEST_TIME_RANGE.1),
                    ),
                }
            }
            Some(SuspectPacketStage::Held { until, .. }) if now < *until => SuspectPacketSendPlan::Hold,
            Some(SuspectPacketStage::SetAside) => SuspectPacketSendPlan::SetAside,
            Some(_) => SuspectPacketSendPlan::Alone { connection_test: None },
        }
    }

    /// Returns whether a message is sent without its retain flag.
    pub fn strips_retain(&self, subject: &OutboundPacketSummary, now: Instant) -> bool {
        subject.retained.is_some()
            && (matches!(self.stages.get(&subject.key), Some(SuspectPacketStage::Stripped))
                || self.stripped.get(&subject.name, now).is_some()
                || self.all_stripped > Some(now))
    }

    /// Stops suspecting a packet that the other broker has answered. An accepted message also shows that this broker
    /// works, so postponed messages get their last try.
    pub fn handle_answer(&mut self, subject: &OutboundPacketSummary, is_accepted: bool, now: Instant) {
        self.unanswered.remove(&subject.key);
        let stage = self.stages.remove(&subject.key);
        if !is_accepted || subject.qos.is_none() {
            return;
        }
        self.has_accepted_retained |= subject.retained.is_some() && !subject.is_stripped;
        if matches!(stage, Some(SuspectPacketStage::Stripped)) {
            self.start_stripping_retain(&subject.name, now);
        }
        if std::mem::take(&mut self.holds_messages) {
            let held = self
                .stages
                .values_mut()
                .filter(|it| matches!(it, SuspectPacketStage::Held { is_message: true, .. }));
            held.for_each(|stage| *stage = SuspectPacketStage::Last);
        }
    }

    /// Stops suspecting the packet `key` of causing disconnects.
    pub fn forget(&mut self, key: u64) {
        self.stages.remove(&key);
    }

    /// Handles the end of a connection. Returns whether a packet may have caused it, so that the bridge should
    /// reconnect soon to find out.
    pub fn handle_break(
        &mut self,
        state: PendingAtDisconnect<'_>,
        cause: DisconnectCause,
        now: Instant,
    ) -> bool {
        match (state, cause) {
            (PendingAtDisconnect::InConnectionTest(subject), _) => {
                if let Some(SuspectPacketStage::Tried { hang_ups, needed, .. }) =
                    self.stages.get_mut(&subject.key)
                {
                    (*hang_ups, *needed) = (
                        ItemFailureCount::default(),
                        DISCONNECTS_TO_BLAME_PACKET.1.min(*needed + RETRIES_PER_CONNECTION_TEST),
                    );
                }
                false
            }
            (PendingAtDisconnect::InTrial(subject, took), DisconnectCause::HangUp(reason))
                if may_blame_packet(reason) =>
            {
                self.handle_hang_up(subject, took, reason, now);
                true
            }
            (PendingAtDisconnect::Unanswered(keys), DisconnectCause::HangUp(reason))
                if may_blame_packet(reason) =>
            {
                let Some(oldest) = keys.first() else { return false };
                if self.unanswered.contains(oldest) {
                    self.suspect(&keys);
                }
                self.unanswered = keys.into_iter().collect();
                true
            }
            _ => false,
        }
    }

    fn suspect(&mut self, keys: &[u64]) {
        if self.stages.len() + keys.len() > SUSPECT_ENTRIES_MAX {
            self.stages.clear();
        }
        for key in keys.iter().take(SUSPECT_ENTRIES_MAX) {
            let untried = SuspectPacketStage::Tried {
                hang_ups: ItemFailureCount::default(),
                needed: DISCONNECTS_TO_BLAME_PACKET.0,
                took: Duration::ZERO,
            };
            self.stages.entry(*key).or_insert(untried);
        }
    }

    fn handle_hang_up(
        &mut self,
        subject: &OutboundPacketSummary,
        took: Duration,
        reason: Option<ReasonCode>,
        now: Instant,
    ) {
        let Some(stage) = self.stages.get_mut(&subject.key) else { return };
        let is_message = subject.qos.is_some();
        let has_flag = subject.retained.is_some() && !subject.is_stripped;
        let held = |mut hang_ups: ItemFailureCount| SuspectPacketStage::Held {
            until: now + hang_ups.handle_failure(0, SUSPECT_PACKET_RETRY_BACKOFF),
            hang_ups,
            is_message,
        };
        *stage = match *stage {
            // A reason code comes from the broker and not from a network fault, so it needs no further tests.
            _ if has_flag && reason == Some(ReasonCode::RetainNotSupported) => SuspectPacketStage::Stripped,
            _ if is_message && reason.is_some_and(blames_message) => SuspectPacketStage::SetAside,
            SuspectPacketStage::Tried { mut hang_ups, needed, .. } => {
                match hang_ups.handle_failure(needed - 1, SUSPECT_PACKET_RETRY_BACKOFF) {
                    Duration::ZERO => SuspectPacketStage::Tried { hang_ups, needed, took },
                    _ if has_flag => SuspectPacketStage::Stripped,
                    _ => held(ItemFailureCount::default()),
                }
            }
            SuspectPacketStage::Stripped => held(ItemFailureCount::default()),
            SuspectPacketStage::Held { hang_ups, .. } => held(hang_ups),
            SuspectPacketStage::Last | SuspectPacketStage::SetAside => SuspectPacketStage::SetAside,
        };
        self.holds_messages |= is_message;
    }

    /// Notes that the other broker accepts a topic only without the retain flag.
    fn start_stripping_retain(&mut self, topic: &str, now: Instant) {
        self.stripped.insert(topic.to_owned(), (), now + RETAIN_FLAG_STRIPPED_FOR, now);
        let is_general = self.stripped.count() > 1 && !self.has_accepted_retained;
        self.all_stripped = is_general.then_some(now + RETAIN_FLAG_STRIPPED_FOR);
        tracing::warn!(
            topic,
            all_topics = is_general,
            "the other broker hangs up on a retained message, so the bridge leaves out the retain flag for an hour: \
             allow retained messages there"
        );
    }
}

impl DisconnectCause {
    /// Returns whether the other broker's DISCONNECT has reported overload or an exceeded quota.
    pub fn is_overload(self) -> bool {
        use ReasonCode::{MessageRateTooHigh, QuotaExceeded, ReceiveMaximumExceeded, ServerBusy};
        matches!(
            self,
            DisconnectCause::HangUp(Some(
                MessageRateTooHigh | QuotaExceeded | ReceiveMaximumExceeded | ServerBusy
            ))
        )
    }
}

/// Returns whether a packet of the bridge may be the cause of a hang-up with this reason code.
fn may_blame_packet(reason: Option<ReasonCode>) -> bool {
    use ReasonCode::*;
    reason.is_none_or(|reason| {
        blames_message(reason)
            || matches!(
                reason,
                UnspecifiedError
                    | MalformedPacket
                    | ProtocolError
                    | ImplementationSpecificError
                    | NotAuthorized
                    | RetainNotSupported
                    | TopicFilterInvalid
                    | WildcardSubscriptionsNotSupported
            )
    })
}

/// Returns whether the reason code of a DISCONNECT says that a message can never be accepted.
fn blames_message(reason: ReasonCode) -> bool {
    matches!(
        reason,
        ReasonCode::PacketTooLarge | ReasonCode::TopicNameInvalid | ReasonCode::PayloadFormatInvalid
    )
}
