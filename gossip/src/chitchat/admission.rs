//! Checks what chitchat gets to see. Its state grows with every id that a digest mentions, its messages must fit into
//! 64 KiB, and a delta may unpack to more than any honest one. So each message is checked first. Ids that are not
//! admitted are removed from its digest, and the rest is passed on.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::borrow::Cow;
use std::collections::{HashMap, HashSet, VecDeque};
use std::net::SocketAddr;
use std::sync::Arc;

use ::chitchat::{ChitchatId, Deserializable, Serializable};

use super::generation;
use crate::probe::MemberId;
use crate::seal::Rejection;

/// Most members of a cluster. Each member knows all others, and membership gossip grows with their number.
pub const MAX_MEMBERS: usize = 500;

/// Most bytes of a digest. The rest of a message of 64 KiB is left to the delta. chitchat panics if nothing is left.
const MAX_DIGEST_LEN: usize = 48 * 1024;
/// The heartbeat and two versions of one digest entry, in bytes.
const NODE_DIGEST_LEN: usize = 24;
/// The size of each block of a delta before compression.
const DELTA_BLOCK_LEN: usize = 16 << 10;
/// A generous estimate of the bytes that a member publishes. A newcomer may be told of all members at once.
const MEMBER_STATE_LEN_ESTIMATE: usize = 2 << 10;
/// Most blocks of a delta. Together they unpack to at most 4 MiB.
const MAX_DELTA_BLOCKS: usize = (MAX_MEMBERS * MEMBER_STATE_LEN_ESTIMATE).div_ceil(DELTA_BLOCK_LEN);

/// Most excluded members that are remembered.
const EXCLUDED_MEMBERS_MAX: usize = 2 * MAX_MEMBERS;

const CHITCHAT_HEADER_LEN: usize = 4;
const SYN: u8 = 0;
const SYN_ACK: u8 = 1;
const ACK: u8 = 2;

/// The ids that chitchat knows, and the rules by which it learns of others.
pub(super) struct MemberAdmission {
    cluster: String,
    known: HashSet<ChitchatId>,
    names: HashMap<Arc<str>, usize>,
    digest_len: usize,
    /// The members that were dead for long, the oldest first. Other nodes may still tell of them.
    excluded: VecDeque<MemberId>,
}

/// A checked message.
pub(super) struct AdmittedMessage<'a> {
    /// The bytes that chitchat may see.
    pub message: Cow<'a, [u8]>,
    /// The number of ids that were removed from the message.
    pub refused: usize,
}

impl MemberAdmission {
    pub(super) fn new(cluster: String) -> MemberAdmission {
        MemberAdmission {
            cluster,
            known: HashSet::new(),
            names: HashMap::new(),
            digest_len: 0,
            excluded: VecDeque::new(),
        }
    }

    /// Leaves a member out of all digests from now on.
    pub(super) fn exclude(&mut self, member: MemberId) {
        if self.excluded.len() >= EXCLUDED_MEMBERS_MAX {
            self.excluded.pop_front();
        }
        self.excluded.push_back(member);
    }

    /// Reverses [`MemberAdmission::exclude`], because the member may be running.
    pub(super) fn readmit(&mut self, member: MemberId) {
        self.excluded.retain(|other| *other != member);
    }

    fn is_excluded(&self, id: &ChitchatId) -> bool {
        !self.known.contains(id)
            && generation::incarnation_id(id).is_some_and(|it| self.excluded.contains(&MemberId::of(&it)))
    }

    /// Forgets the ids that chitchat has forgotten.
    pub(super) fn retain_known<'a>(&mut self, ids: impl ExactSizeIterator<Item = &'a ChitchatId> + Clone) {
        if ids.len() == self.known.len() && ids.clone().all(|id| self.known.contains(id)) {
            return;
        }
        self.known.clear();
        self.names.clear();
        self.digest_len = 0;
        ids.for_each(|id| self.admit(id));
    }

    /// Checks a message, and removes ids that are not admitted.
    pub(super) fn check_and_filter<'a>(
        &mut self,
        message: &'a [u8],
        from: Option<SocketAddr>,
    ) -> Result<AdmittedMessage<'a>, Rejection> {
        let (head, body) = message.split_at_checked(CHITCHAT_HEADER_LEN).ok_or(Rejection::Malformed)?;
        match head {
            [.., kind @ (SYN | SYN_ACK)] => {
                let (entries, rest) = digest(body)?;
                self.check_after_digest(*kind, rest)?;
                Ok(self.filter_digest(message, &entries, rest, from))
            }
            [.., ACK] => {
                self.check_after_digest(ACK, body)?;
                Ok(AdmittedMessage { message: Cow::Borrowed(message), refused: 0 })
            }
            _ => Err(Rejection::Malformed),
        }
    }

    fn check_after_digest(&self, kind: u8, mut rest: &[u8]) -> Result<(), Rejection> {
        if kind != SYN {
            return check_delta_blocks(rest);
        }
        let cluster = String::deserialize(&mut rest).map_err(|_| Rejection::Malformed)?;
        if cluster == self.cluster { Ok(()) } else { Err(Rejection::OtherCluster) }
    }

    fn filter_digest<'a>(
        &mut self,
        message: &'a [u8],
        entries: &[DigestEntry<'a>],
        rest: &[u8],
        from: Option<SocketAddr>,
    ) -> AdmittedMessage<'a> {
        // A member that is the newest start at the sender's address is the sender.
        let at_sender = entries.iter().filter(|it| Some(it.id.gossip_advertise_addr) == from);
        let sender =
            at_sender.max_by_key(|it| it.id.generation_id).and_then(|it| generation::incarnation_id(&it.id));
        sender.into_iter().for_each(|sender| self.readmit(MemberId::of(&sender)));
        let mut kept: Vec<&DigestEntry> =
            entries.iter().filter(|entry| !self.is_excluded(&entry.id)).collect();
        let wanted = kept.len();
        kept.retain(|entry| self.try_admit_id(&entry.id));
        let refused = wanted - kept.len();
        if kept.len() == entries.len() {
            return AdmittedMessage { message: Cow::Borrowed(message), refused };
        }
        let mut rewritten = message.get(..CHITCHAT_HEADER_LEN).unwrap_or_default().to_vec();
        // There are no more ids than arrived, and their number arrived in two bytes.
        rewritten.extend_from_slice(&(kept.len() as u16).to_le_bytes());
        kept.iter().for_each(|entry| rewritten.extend_from_slice(entry.bytes));
        rewritten.extend_from_slice(rest);
        AdmittedMessage { message: Cow::Owned(rewritten), refused }
    }

    /// Returns whether chitchat may have this id, and counts it if so.
    pub(super) fn try_admit_id(&mut self, id: &ChitchatId) -> bool {
        if self.known.contains(id) {
            return true;
        }
        let room = self.digest_len + digest_entry_len(id) <= MAX_DIGEST_LEN
            && (self.names.len() < MAX_MEMBERS || self.names.contains_key(&id.node_id));
        let admitted = room && generation::incarnation_id(id).is_some();
        if admitted {
            self.admit(id);
        }
        admitted
    }

    fn admit(&mut self, id: &ChitchatId) {
        if self.known.insert(id.clone()) {
            *self.names.entry(id.node_id.clone()).or_default() += 1;
            self.digest_len += digest_entry_len(id);
        }
    }
}

struct DigestEntry<'a> {
    id: ChitchatId,
    bytes: &'a [u8],
}

fn digest_entry_len(id: &ChitchatId) -> usize {
    id.serialized_len() + NODE_DIGEST_LEN
}

/// Splits the body of a message into the entries of its digest and the rest.
fn digest(body: &[u8]) -> Result<(Vec<DigestEntry<'_>>, &[u8]), Rejection> {
    let (count, mut rest) = body.split_first_chunk::<2>().ok_or(Rejection::Malformed)?;
    let mut entries = Vec::new();
    for _ in 0..u16::from_le_bytes(*count) {
        let before = rest;
        let id = ChitchatId::deserialize(&mut rest).map_err(|_| Rejection::Malformed)?;
        rest = rest.get(NODE_DIGEST_LEN..).ok_or(Rejection::Malformed)?;
        let bytes = before.get(..before.len() - rest.len()).unwrap_or_default();
        entries.push(DigestEntry { id, bytes });
    }
    Ok((entries, rest))
}

/// Returns whether a message is the last one of an exchange, and has no news.
pub(super) fn is_empty_ack(message: &[u8]) -> bool {
    matches!(message.split_at_checked(CHITCHAT_HEADER_LEN), Some(([.., ACK], [0])))
}

/// Checks a delta: blocks of kind (1 byte), length (2 bytes) and bytes, up to a kind of zero.
fn check_delta_blocks(mut rest: &[u8]) -> Result<(), Rejection> {
    for _ in 0..=MAX_DELTA_BLOCKS {
        rest = match rest {
            [0, ..] => return Ok(()),
            [_, l0, l1, block @ ..] => {
                block.get(usize::from(u16::from_le_bytes([*l0, *l1]))..).ok_or(Rejection::Malformed)?
            }
            _ => return Err(Rejection::Malformed),
        };
    }
    Err(Rejection::TooLarge)
}

#[cfg(test)]
mod tests {
    use ::chitchat::ChitchatMessage;
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    fn id(name: &str, generation: u64) -> ChitchatId {
        ChitchatId::new(name, generation, ([127, 0, 0, 1], 1).into())
    }

    fn syn(cluster: &str, ids: &[ChitchatId]) -> Vec<u8> {
        let mut message = vec![0x53, 0xb0, 0, SYN];
        message.extend_from_slice(&(ids.len() as u16).to_le_bytes());
        for id in ids {
            id.serialize(&mut message);
            message.extend_from_slice(&[1; NODE_DIGEST_LEN]);
        }
        cluster.to_owned().serialize(&mut message);
        message
    }

    fn members(numbers: std::ops::Range<usize>) -> Vec<ChitchatId> {
        numbers.map(|number| id(&format!("n{number}@h"), 1)).collect()
    }

    fn admission() -> MemberAdmission {
        MemberAdmission::new("c".into())
    }

    #[test]
    fn test_messages_are_valid_for_chitchat() {
        ChitchatMessage::deserialize(&mut &syn("c", &members(0..3))[..]).unwrap();
    }

    #[test]
    fn only_an_ack_without_a_delta_is_empty() {
        assert!(is_empty_ack(&ChitchatMessage::Ack { delta: Default::default() }.serialize_to_vec()));
        assert!(!is_empty_ack(&[0x53, 0xb0, 0, ACK, 2, 1, 0, 0xff, 0]) && !is_empty_ack(&syn("c", &[])));
    }

    #[test]
    fn members_beyond_the_limit_are_refused_and_known_ones_stay() {
        let mut admission = admission();
        assert_eq!(admission.check_and_filter(&syn("c", &members(0..MAX_MEMBERS)), None).unwrap().refused, 0);
        let message = syn("c", &members(MAX_MEMBERS - 1..MAX_MEMBERS + 2));
        let admitted = admission.check_and_filter(&message, None).unwrap();
        assert_eq!(admitted.refused, 2);
        assert_eq!(admitted.message, syn("c", &members(MAX_MEMBERS - 1..MAX_MEMBERS)));
        // A restarted member is no additional one.
        assert_eq!(admission.check_and_filter(&syn("c", &[id("n0@h", 2)]), None).unwrap().refused, 0);
        let left = members(1..MAX_MEMBERS);
        admission.retain_known(left.iter());
        assert_eq!(admission.check_and_filter(&syn("c", &members(600..601)), None).unwrap().refused, 0);
    }

    #[test]
    fn long_names_are_refused_before_a_digest_gets_too_long() {
        let mut admission = admission();
        let long: Vec<ChitchatId> = (0..300).map(|n| id(&format!("{n}@{}", "h".repeat(240)), 1)).collect();
        let message = syn("c", &long[..200]);
        assert!(admission.check_and_filter(&message, None).unwrap().refused > 0);
        assert!(admission.digest_len <= MAX_DIGEST_LEN);
    }

    #[test]
    fn invalid_names_and_other_clusters_are_refused() {
        let mut admission = admission();
        assert_eq!(admission.check_and_filter(&syn("c", &[id("nobody", 1)]), None).unwrap().refused, 1);
        assert_eq!(admission.check_and_filter(&syn("d", &[]), None).err(), Some(Rejection::OtherCluster));
        assert_eq!(
            admission.check_and_filter(&[0x53, 0xb0, 0, 3], None).err(),
            Some(Rejection::Malformed),
            "BadCluster"
        );
    }

    #[test]
    fn a_delta_of_too_many_blocks_is_refused() {
        let ack = |blocks: usize| {
            let mut message = vec![0x53, 0xb0, 0, ACK];
            (0..blocks).for_each(|_| message.extend_from_slice(&[2, 1, 0, 0xff]));
            message.push(0);
            message
        };
        assert!(admission().check_and_filter(&ack(MAX_DELTA_BLOCKS), None).is_ok());
        assert_eq!(
            admission().check_and_filter(&ack(MAX_DELTA_BLOCKS + 1), None).err(),
            Some(Rejection::TooLarge)
        );
        assert_eq!(
            admission().check_and_filter(&[0x53, 0xb0, 0, ACK, 2, 9, 0, 1], None).err(),
            Some(Rejection::Malformed)
        );
    }

    proptest! {
        #[test]
        fn arbitrary_bytes_do_no_harm(kind in 0_u8..5, bytes in vec(any::<u8>(), 0..200)) {
            let message = [&[0x53, 0xb0, 0, kind], &bytes[..]].concat();
            let _ = admission().check_and_filter(&message, None);
            let _ = admission().check_and_filter(&bytes, None);
        }
    }
}
