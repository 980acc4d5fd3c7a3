//! Converts messages to datagrams and back. There is one codec for each socket. It outlives restarts of
//! chitchat, so that its memory of replays is kept.

use std::fmt::Display;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use ::chitchat::{ChitchatMessage, Deserializable, Serializable};

use super::admission::{MAX_MEMBERS, MemberAdmission, is_empty_ack};
use super::counters::GossipCounters;
use super::fragment::{Fragmenter, Reassembly};
use super::message::{CHITCHAT_MESSAGE_FIRST_BYTE, MembershipMessage, MembershipNotice};
use crate::IncarnationId;
use crate::seal::{ClusterKeys, ClusterTag, Opener, Rejection, Sealer};

/// Least time between two log messages about refused members, or about datagrams that are refused for one reason.
const REJECTION_LOG_EVERY: Duration = Duration::from_secs(60);

pub(super) struct DatagramCodec {
    sealer: Sealer,
    opener: Opener,
    fragmenter: Fragmenter,
    reassembly: Reassembly,
    pub(super) admission: MemberAdmission,
    counters: Arc<GossipCounters>,
    message: Vec<u8>,
    datagram: Vec<u8>,
    /// When refused members were last logged.
    complained: Option<Instant>,
    /// When refused datagrams were last logged, by reason.
    rejections_logged: [Option<Instant>; Rejection::ALL.len()],
}

impl DatagramCodec {
    /// Creates a codec. `boot` must be random.
    pub(super) fn new(
        cluster: &str,
        keys: Option<&ClusterKeys>,
        boot: [u8; 16],
        counters: Arc<GossipCounters>,
    ) -> DatagramCodec {
        let tag = keys.map_or_else(|| ClusterTag::new(cluster), ClusterKeys::tag);
        let keys = keys.map(ClusterKeys::datagram_keys).unwrap_or_default();
        let [i0, i1, i2, i3, ..] = boot;
        DatagramCodec {
            sealer: Sealer::new(tag, keys.first(), boot),
            opener: Opener::new(tag, &keys),
            // A random start keeps pieces from before a restart of this node apart from new ones.
            fragmenter: Fragmenter::new(u32::from_le_bytes([i0, i1, i2, i3])),
            reassembly: Reassembly::new(),
            admission: MemberAdmission::new(cluster.to_owned()),
            counters,
            message: Vec::new(),
            datagram: Vec::new(),
            complained: None,
            rejections_logged: Default::default(),
        }
    }

    /// Uses other keys of the same cluster from now on.
    pub(super) fn replace_keys(&mut self, keys: &ClusterKeys) {
        let keys = keys.datagram_keys();
        if let Some(first) = keys.first() {
            self.sealer.replace_key(first);
            self.opener.replace_keys(&keys);
        }
    }

    /// Writes a message to the buffer. Returns whether it needs to be sent.
    fn serialize(&mut self, message: &MembershipMessage) -> bool {
        self.message.clear();
        match message {
            MembershipMessage::Notice(notice) => postcard::to_extend(notice, &mut self.message).is_ok(),
            MembershipMessage::Exchange(message) => {
                message.serialize(&mut self.message);
                // Most exchanges end like this. The peer does not wait for the message, and would wake for nothing.
                !is_empty_ack(&self.message)
            }
        }
    }

    /// Encodes a message for a link, which protects it. Returns `None` if it need not be sent.
    pub(super) fn pack(&mut self, message: &MembershipMessage) -> Option<&[u8]> {
        self.serialize(message).then(|| self.fragmenter.pack(&self.message))
    }

    /// Reverses [`DatagramCodec::pack`]. A refused message is counted.
    pub(super) fn unpack(
        &mut self,
        from: &IncarnationId,
        packed: &[u8],
        now: Instant,
    ) -> Option<MembershipMessage> {
        let read = self.reassembly.unpack(packed).and_then(|message| self.read(&message, from, None, now));
        read.inspect_err(|rejection| self.reject(*rejection, from, now)).ok()?
    }

    /// Encodes a message, and gives its datagrams to `send`.
    pub(super) fn encode(&mut self, message: &MembershipMessage, mut send: impl FnMut(&[u8])) {
        if !self.serialize(message) {
            return;
        }
        let cut = self.fragmenter.cut(&self.message, |piece| {
            self.sealer.seal(piece, &mut self.datagram);
            send(&self.datagram);
        });
        if let Err(rejection) = cut {
            self.counters.rejected().count(rejection);
            tracing::error!(
                bytes = self.message.len(),
                "a gossip message is too long to be sent: remove nodes, or shorten their names"
            );
        }
    }

    /// Returns the message that a datagram completes, if any. Refused datagrams are counted.
    pub(super) fn decode(
        &mut self,
        from: SocketAddr,
        datagram: &[u8],
        now: Instant,
    ) -> Option<MembershipMessage> {
        self.counters.received(datagram.len());
        self.try_decode(from, datagram, now)
            .inspect_err(|rejection| self.reject(*rejection, &from, now))
            .ok()?
    }

    fn reject(&mut self, rejection: Rejection, from: &dyn Display, now: Instant) {
        self.counters.rejected().count(rejection);
        let reason = rejection.reason();
        if may_log(&mut self.rejections_logged[rejection as usize], now) {
            tracing::info!(
                address = %from,
                reason,
                "gossip datagram refused: {rejection}; if this continues, check the sender, or keep it from the cluster port"
            );
        } else {
            tracing::debug!(%from, reason, "refused a gossip datagram");
        }
    }

    fn try_decode(
        &mut self,
        from: SocketAddr,
        datagram: &[u8],
        now: Instant,
    ) -> Result<Option<MembershipMessage>, Rejection> {
        let piece = self.opener.open(datagram)?;
        let Some(message) = self.reassembly.accept(from, &piece, now)? else { return Ok(None) };
        self.read(&message, &from, Some(from), now)
    }

    /// Reads a whole message. Returns `None` for the keys of a member that is not admitted.
    fn read(
        &mut self,
        message: &[u8],
        from: &dyn Display,
        address: Option<SocketAddr>,
        now: Instant,
    ) -> Result<Option<MembershipMessage>, Rejection> {
        if message.first() != Some(&CHITCHAT_MESSAGE_FIRST_BYTE) {
            let Ok((notice, [])) = postcard::take_from_bytes(message) else {
                return Err(Rejection::Malformed);
            };
            if matches!(&notice, MembershipNotice::Keys(push) if !self.admission.try_admit_id(&push.id())) {
                self.log_refused_members(from, 1, now);
                return Ok(None);
            }
            return Ok(Some(MembershipMessage::Notice(notice)));
        }
        let admitted = self.admission.check_and_filter(message, address)?;
        let message =
            ChitchatMessage::deserialize(&mut &*admitted.message).map_err(|_| Rejection::Malformed)?;
        let refused = admitted.refused;
        if refused > 0 {
            self.log_refused_members(from, refused, now);
        }
        Ok(Some(MembershipMessage::Exchange(message)))
    }

    fn log_refused_members(&mut self, from: &dyn Display, refused: usize, now: Instant) {
        self.counters.refused(refused as u64);
        if may_log(&mut self.complained, now) {
            tracing::error!(
                %from,
                refused,
                "members are refused: their names are not of the form name@host, or the cluster has more than \
                 {MAX_MEMBERS} members, including those that died recently: remove some, or wait until dead members \
                 are forgotten"
            );
        }
    }
}

/// Returns whether the `last` log message was long enough ago. If so, notes the next one.
fn may_log(last: &mut Option<Instant>, now: Instant) -> bool {
    let may = last.is_none_or(|at| now.duration_since(at) >= REJECTION_LOG_EVERY);
    if may {
        *last = Some(now);
    }
    may
}

/// Takes pieces of a message from a member that knows the cluster. Each piece ends with the byte 255, which belongs to
/// it.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let mut codec = DatagramCodec::new("fuzz", None, [0; 16], Arc::default());
    let from = SocketAddr::from(([127, 0, 0, 1], 1));
    for piece in data.split_inclusive(|byte| *byte == u8::MAX) {
        let mut datagram = Vec::new();
        codec.sealer.seal(piece, &mut datagram);
        let _ = codec.decode(from, &datagram, Instant::now());
    }
}

/// Gives notices to a detector with the members 1 to 5. Each has two bytes before it: the time since the last one, and its length.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz_probes(mut data: &[u8]) {
    use crate::probe::{FailureDetector, MemberConnection, MemberConnectionKind, MemberId, StateHashes};

    let (mut codec, mut now) = (DatagramCodec::new("fuzz", None, [0; 16], Arc::default()), Instant::now());
    let mut detector = FailureDetector::new(MemberId::default(), Duration::from_millis(1800), now);
    for (id, kind) in (1..).zip([
        None,
        None,
        Some(MemberConnectionKind::Link),
        Some(MemberConnectionKind::Detour),
        Some(MemberConnectionKind::Path),
    ]) {
        let way = kind.map(|kind| MemberConnection {
            id,
            kind,
            is_relay: false,
            is_of_lan: false,
            round_trip: Duration::ZERO,
        });
        detector.handle_member(MemberId::from_number(id), now);
        detector.handle_way(MemberId::from_number(id), way, now);
    }
    while let [wait, len, rest @ ..] = data
        && let Some((notice, rest)) = rest.split_at_checked(usize::from(*len))
    {
        let (until, mut timeouts) = (now + Duration::from_millis(4) * u32::from(*wait), 0);
        while let Some(due) = detector.poll_timeout().filter(|due| *due <= until) {
            (now, timeouts) = (now.max(due), timeouts + 1);
            assert!(timeouts < 1000, "the detector is in a busy loop");
            detector.handle_timeout(now);
        }
        (now, data) = (until, rest);
        if let Ok(Some(MembershipMessage::Notice(MembershipNotice::Probe(packet)))) =
            codec.read(notice, &"fuzz", None, now)
        {
            detector.handle_packet(packet, wait % 2 == 0, &StateHashes::default, now);
        }
        while detector.poll_transmit().is_some() || detector.poll_event().is_some() {}
    }
}
