//! Converts chitchat's messages to datagrams and back. There is one codec for each socket. It outlives restarts of
//! chitchat, so that its memory of replays is kept.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use ::chitchat::{ChitchatMessage, Deserializable, Serializable};
use tokio::time::Instant;

use super::admission::{Admission, MAX_MEMBERS, is_empty_ack};
use super::counters::GossipCounters;
use super::fragment::{Fragmenter, Reassembly};
use crate::seal::{ClusterKeys, ClusterTag, Opener, Rejection, Sealer};

/// Least time between two log messages about refused members, or about datagrams that are refused for one reason.
const COMPLAINT_INTERVAL: Duration = Duration::from_secs(60);

pub(super) struct Codec {
    sealer: Sealer,
    opener: Opener,
    fragmenter: Fragmenter,
    reassembly: Reassembly,
    pub(super) admission: Admission,
    counters: Arc<GossipCounters>,
    message: Vec<u8>,
    datagram: Vec<u8>,
    /// When refused members were last logged.
    complained: Option<Instant>,
    /// When refused datagrams were last logged, by reason.
    rejections_logged: [Option<Instant>; Rejection::ALL.len()],
}

impl Codec {
    /// Creates a codec. `boot` must be random.
    pub(super) fn new(
        cluster: &str,
        keys: Option<&ClusterKeys>,
        boot: [u8; 16],
        counters: Arc<GossipCounters>,
    ) -> Codec {
        let tag = keys.map_or_else(|| ClusterTag::new(cluster), ClusterKeys::tag);
        let keys = keys.map(ClusterKeys::datagram_keys).unwrap_or_default();
        let [i0, i1, i2, i3, ..] = boot;
        Codec {
            sealer: Sealer::new(tag, keys.first(), boot),
            opener: Opener::new(tag, &keys),
            // A random start keeps pieces from before a restart of this node apart from new ones.
            fragmenter: Fragmenter::new(u32::from_le_bytes([i0, i1, i2, i3])),
            reassembly: Reassembly::new(),
            admission: Admission::new(cluster.to_owned()),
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

    /// Encodes a message, and gives its datagrams to `send`.
    pub(super) fn encode(&mut self, message: &ChitchatMessage, mut send: impl FnMut(&[u8])) {
        self.message.clear();
        message.serialize(&mut self.message);
        // Most exchanges end like this. The peer does not wait for the message, and would wake for nothing.
        if is_empty_ack(&self.message) {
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
    ) -> Option<ChitchatMessage> {
        self.counters.received(datagram.len());
        self.try_decode(from, datagram, now).unwrap_or_else(|rejection| {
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
            None
        })
    }

    fn try_decode(
        &mut self,
        from: SocketAddr,
        datagram: &[u8],
        now: Instant,
    ) -> Result<Option<ChitchatMessage>, Rejection> {
        let piece = self.opener.open(datagram)?;
        let Some(message) = self.reassembly.accept(from, &piece, now)? else { return Ok(None) };
        let admitted = self.admission.vet(&message)?;
        let message =
            ChitchatMessage::deserialize(&mut &*admitted.message).map_err(|_| Rejection::Malformed)?;
        let refused = admitted.refused;
        if refused > 0 {
            self.complain(from, refused, now);
        }
        Ok(Some(message))
    }

    fn complain(&mut self, from: SocketAddr, refused: usize, now: Instant) {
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
    let may = last.is_none_or(|at| now.duration_since(at) >= COMPLAINT_INTERVAL);
    if may {
        *last = Some(now);
    }
    may
}

/// Takes pieces of a message from a member that knows the cluster. Each piece ends with the byte 255, which belongs to
/// it.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let mut codec = Codec::new("fuzz", None, [0; 16], Arc::default());
    let from = SocketAddr::from(([127, 0, 0, 1], 1));
    for piece in data.split_inclusive(|byte| *byte == u8::MAX) {
        let mut datagram = Vec::new();
        codec.sealer.seal(piece, &mut datagram);
        let _ = codec.decode(from, &datagram, Instant::now());
    }
}
