//! Copies of QoS 1 and 2 messages that other nodes have for a member of a shared subscription. They are kept until a
//! member has acknowledged the message. If the member or its node is gone, another member is chosen.

use std::collections::BTreeMap;

use rumormq_gossip::ReplicaId;

use super::SharedMessage;
use super::waiting_shares::WaitingShares;
use crate::message::ShareOutcome;
use crate::topic::SubscriptionFilter;

/// All copies of this node in the order of publishing, by the replica that has the message. Beyond the limit, the
/// oldest copies are dropped. Such a message is lost if the node that has it fails.
#[derive(Debug)]
pub struct UnacknowledgedShares {
    held: BTreeMap<ReplicaId, BTreeMap<u64, SharedMessage>>,
    /// Messages for which no node could be chosen yet.
    pub(super) waiting: WaitingShares,
    last_copy: u64,
    bytes: usize,
    max_bytes: usize,
}

impl UnacknowledgedShares {
    /// Creates an empty table.
    pub fn new(max_bytes: usize) -> UnacknowledgedShares {
        UnacknowledgedShares {
            held: BTreeMap::new(),
            waiting: WaitingShares::default(),
            last_copy: 0,
            bytes: 0,
            max_bytes,
        }
    }

    /// Lowers the limit to this many bytes.
    pub fn limit_to(&mut self, bytes: usize) {
        self.max_bytes = self.max_bytes.min(bytes);
    }

    /// Keeps a copy of a message that `holder` gets, or that no node gets yet. Returns the number of the copy, and
    /// how many copies were dropped.
    pub fn keep(&mut self, kept: SharedMessage, holder: Option<&ReplicaId>) -> (u64, u64) {
        self.last_copy += 1;
        self.bytes += kept.size();
        match holder {
            None => {
                self.waiting.insert(kept.waits_as.unwrap_or(self.last_copy), kept);
            }
            Some(holder) => match self.held.get_mut(holder) {
                Some(held) => {
                    held.insert(self.last_copy, kept);
                }
                None => {
                    self.held.entry(holder.clone()).or_default().insert(self.last_copy, kept);
                }
            },
        }
        let mut let_go = 0;
        while self.bytes > self.max_bytes && self.drop_oldest() {
            let_go += 1;
        }
        (self.last_copy, let_go)
    }

    /// Handles the report of `holder` on a message. Returns the copy if another member must be chosen.
    pub fn handle_report(
        &mut self,
        holder: &ReplicaId,
        copy: u64,
        outcome: ShareOutcome,
    ) -> Option<SharedMessage> {
        if outcome == ShareOutcome::Moved {
            let kept = self.held.values_mut().find_map(|held| held.remove(&copy))?;
            self.held.entry(holder.clone()).or_default().insert(copy, kept);
            return None;
        }
        let held = self.held.get_mut(holder)?;
        let kept = held.remove(&copy)?;
        self.bytes -= kept.size();
        (outcome == ShareOutcome::Returned).then_some(kept)
    }

    /// Drops the copy with this number, because this node itself has the message now.
    pub fn forget(&mut self, copy: u64) {
        let kept = self.held.values_mut().find_map(|held| held.remove(&copy));
        self.bytes -= kept.map_or(0, |kept| kept.size());
    }

    /// Takes the copies of messages that never reached this holder.
    pub fn take_copies(&mut self, holder: &ReplicaId, copies: &[u64]) -> Vec<SharedMessage> {
        copies.iter().filter_map(|copy| self.handle_report(holder, *copy, ShareOutcome::Returned)).collect()
    }

    /// Returns the replicas that have messages.
    pub fn holders(&self) -> impl Iterator<Item = &ReplicaId> {
        self.held.keys()
    }

    /// Takes the copies of all messages that this holder has, by number.
    pub fn take_held(&mut self, holder: &ReplicaId) -> BTreeMap<u64, SharedMessage> {
        let taken = self.held.remove(holder).unwrap_or_default();
        self.bytes -= taken.values().map(SharedMessage::size).sum::<usize>();
        taken
    }

    /// Takes up to `count` of the messages that wait for this shared subscription, the oldest first.
    pub fn take_waiting(&mut self, share: &SubscriptionFilter, count: usize) -> Vec<SharedMessage> {
        let mut taken = Vec::new();
        while taken.len() < count
            && let Some(kept) = self.waiting.first_for(share).and_then(|place| self.waiting.remove(place))
        {
            self.bytes -= kept.size();
            taken.push(kept);
        }
        taken
    }

    /// Returns the number of copies.
    pub fn count(&self) -> usize {
        self.waiting.count() + self.held.values().map(BTreeMap::len).sum::<usize>()
    }

    /// Drops the oldest copy, but never the newest, however large it is. Returns whether there was one to drop.
    fn drop_oldest(&mut self) -> bool {
        let held = self.held.iter().filter_map(|(holder, held)| Some((*held.first_key_value()?.0, holder)));
        let held = held.min().map(|(copy, holder)| (copy, holder.clone()));
        let dropped = match (self.waiting.first(), held) {
            (Some(waiting), held) if held.as_ref().is_none_or(|(copy, _)| waiting < *copy) => {
                (waiting < self.last_copy).then(|| self.waiting.remove(waiting))
            }
            (_, Some((copy, holder))) if copy < self.last_copy => {
                self.held.get_mut(&holder).map(|held| held.remove(&copy))
            }
            _ => None,
        };
        let dropped = dropped.flatten();
        self.bytes -= dropped.as_ref().map_or(0, SharedMessage::size);
        dropped.is_some()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;
    use crate::cluster::shared::waiting_shares::UntilConfirmed;
    use crate::message::Message;
    use crate::topic::Topic;

    fn replica(name: &str) -> ReplicaId {
        ReplicaId { name: NodeName::parse(name).expect("a name"), incarnation: Incarnation(1) }
    }

    fn kept(payload: &str) -> SharedMessage {
        let message = Message::new(Topic::new("t").expect("a topic"), payload);
        SharedMessage::new(Arc::new(message), share("$share/g/t"), 0)
    }

    fn share(text: &str) -> Arc<SubscriptionFilter> {
        Arc::new(SubscriptionFilter::parse(text).expect("a filter"))
    }

    fn payload(kept: &SharedMessage) -> &str {
        std::str::from_utf8(kept.message.payload()).expect("text")
    }

    #[test]
    fn a_copy_is_kept_until_its_holder_reports_on_it() {
        let (a, b) = (replica("a@h"), replica("b@h"));
        let mut unacknowledged_shares = UnacknowledgedShares::new(1 << 20);
        let copies = ["1", "2", "3", "4"].map(|text| unacknowledged_shares.keep(kept(text), Some(&a)).0);
        assert!(unacknowledged_shares.handle_report(&a, copies[0], ShareOutcome::Consumed).is_none());
        assert!(
            unacknowledged_shares.handle_report(&b, copies[1], ShareOutcome::Returned).is_none(),
            "not its to say"
        );
        let returned =
            unacknowledged_shares.handle_report(&a, copies[1], ShareOutcome::Returned).expect("the copy");
        assert_eq!(payload(&returned), "2");
        assert!(unacknowledged_shares.handle_report(&a, copies[1], ShareOutcome::Returned).is_none(), "once");
        assert!(unacknowledged_shares.handle_report(&b, copies[2], ShareOutcome::Moved).is_none());
        assert_eq!(
            unacknowledged_shares
                .take_held(&a)
                .into_values()
                .map(|kept| payload(&kept).to_owned())
                .collect::<Vec<_>>(),
            ["4"]
        );
        assert_eq!(unacknowledged_shares.count(), 1);
        unacknowledged_shares.forget(copies[2]);
        assert_eq!((unacknowledged_shares.count(), unacknowledged_shares.bytes), (0, 0));
    }

    #[test]
    fn waiting_messages_keep_their_order() {
        let mut unacknowledged_shares = UnacknowledgedShares::new(1 << 20);
        for text in ["1", "2", "3"] {
            unacknowledged_shares.keep(kept(text), None);
        }
        let share = share("$share/g/t");
        let first = unacknowledged_shares.take_waiting(&share, 1).remove(0);
        unacknowledged_shares.keep(first, None);
        let texts: Vec<String> = unacknowledged_shares
            .take_waiting(&share, 9)
            .iter()
            .map(|kept| payload(kept).to_owned())
            .collect();
        assert_eq!(texts, ["1", "2", "3"]);
        assert_eq!(unacknowledged_shares.bytes, 0);
    }

    /// Each waiting message has one place on disk, which it keeps until it is delivered.
    #[test]
    fn waiting_messages_are_on_disk() {
        let disk = std::cell::RefCell::new(BTreeMap::new());
        let save = |shares: &mut UnacknowledgedShares| {
            assert!(shares.waiting.unsaved() >= 1);
            shares.waiting.save(|number, waiting| {
                match waiting {
                    Some(waiting) => disk.borrow_mut().insert(number, payload(waiting).to_owned()),
                    None => disk.borrow_mut().remove(&number),
                };
            });
            assert_eq!(shares.waiting.unsaved(), 0);
            disk.borrow().values().cloned().collect::<Vec<_>>().join(" ")
        };
        let mut shares = UnacknowledgedShares::new(1 << 20);
        shares.waiting.begin_saving();
        let other = SharedMessage { share: share("$share/h/t"), ..kept("other") };
        for message in [other, kept("1"), kept("2")] {
            shares.keep(message, None);
        }
        assert_eq!(save(&mut shares), "other 1 2");
        let mut taken = shares.take_waiting(&share("$share/g/t"), 2);
        assert_eq!(shares.waiting.unsaved(), 0, "they are still needed");
        shares.keep(taken.remove(0), None);
        drop(taken);
        assert_eq!(save(&mut shares), "other 1");
        let mut first = shares.take_waiting(&share("$share/g/t"), 1).remove(0);
        let receipt = UntilConfirmed::receipt(&mut first.on_disk);
        let (_, sent) = (shares.keep(first, Some(&replica("a@h"))), receipt());
        drop(receipt);
        assert_eq!(shares.waiting.unsaved(), 0, "it is on its way");
        drop(sent);
        assert_eq!(save(&mut shares), "other");
    }

    #[test]
    fn beyond_the_limit_the_oldest_copies_are_dropped() {
        let (a, b) = (replica("a@h"), replica("b@h"));
        let size = kept("1").size();
        let mut unacknowledged_shares = UnacknowledgedShares::new(3 * size);
        let first = unacknowledged_shares.keep(kept("1"), Some(&b)).0;
        unacknowledged_shares.keep(kept("2"), None);
        let third = unacknowledged_shares.keep(kept("3"), Some(&a)).0;
        assert_eq!(unacknowledged_shares.keep(kept("4"), Some(&b)).1, 1);
        assert!(
            unacknowledged_shares.handle_report(&b, first, ShareOutcome::Returned).is_none(),
            "the oldest is gone"
        );
        assert_eq!(unacknowledged_shares.keep(kept("5"), Some(&a)).1, 1);
        assert!(
            unacknowledged_shares.take_waiting(&share("$share/g/t"), 1).is_empty(),
            "then the one that waited"
        );
        assert_eq!(unacknowledged_shares.keep(kept("6"), Some(&a)).1, 1);
        assert!(unacknowledged_shares.handle_report(&a, third, ShareOutcome::Returned).is_none());
        let mut small = UnacknowledgedShares::new(1);
        let only = small.keep(kept("1"), Some(&a)).0;
        assert!(small.handle_report(&a, only, ShareOutcome::Returned).is_some(), "one is always kept");
    }
}
