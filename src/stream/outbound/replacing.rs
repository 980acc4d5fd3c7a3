//! Lets a new forward of a `latest_only` topic replace the one that waits.

use std::hash::Hash;

use rumormq_storage::backlog::{BacklogEntry, LatestOnlyMessage, NewestMessages, Obsolescence};

use super::ForwardStream;
use crate::log::Forward;

impl ForwardStream {
    /// Removes the unsent forward that the last one replaces. The publisher of that forward then waits for the last one.
    #[cold]
    pub(super) fn replace_older(&mut self) {
        let (Some(new), last) = (self.log.entry(self.last).and_then(as_latest_only), self.last) else {
            return;
        };
        let setting = &self.charge.budget().blocks().latest_only;
        let newest = self.newest.get_or_insert_with(|| Box::new(NewestMessages::new(setting.clone(), last)));
        for older in newest.handle_queued(new, self.sent.max(self.acked)) {
            let may_go = older >= self.first
                && self.log.entry(older).is_none_or(|it| !is_urgent_and_sent(it, self.sent_ever));
            if !may_go {
                continue;
            }
            self.log.note_obsolete(older, Obsolescence::Replaced);
            let Some(removed) = self.log.remove(older) else { continue };
            newest.count_replaced(1);
            let receipt = removed.and_then(|forward| forward.receipt);
            self.receipts -= usize::from(receipt.is_some());
            self.awaiting_storage.iter_mut().filter(|(at, _)| *at == older).for_each(|(at, _)| *at = last);
            self.awaiting_storage.extend(receipt.map(|receipt| (last, receipt)));
            // One batch deletes the older forward and writes the new one.
            if older <= self.saved.max(self.to_store) {
                self.to_store = last;
            }
        }
        self.skip_gap();
    }

    /// Returns whether a forward is from before the setting applied, and a newer one of its topic waits.
    pub(super) fn is_replaced(&self, forward: &Forward) -> bool {
        self.newest.as_ref().zip(as_latest_only(forward)).is_some_and(|(newest, it)| {
            newest.replaces_unknown(it) && !is_urgent_and_sent(forward, self.sent_ever)
        })
    }
}

/// Returns whether a forward may still arrive on a former link or path, after the early copy of its successor. It has to stay, so
/// that its own early copy goes first.
fn is_urgent_and_sent(forward: &Forward, sent_ever: u64) -> bool {
    forward.sequence <= sent_ever && forward.is_urgent()
}

/// Returns `None` for a forward to groups or queues, which get every message.
fn as_latest_only(forward: &Forward) -> Option<LatestOnlyMessage<impl Hash>> {
    let key = (forward.message.topic(), forward.message.retain);
    forward.shares.is_none().then_some(LatestOnlyMessage {
        key,
        origin: 0,
        number: forward.sequence,
        is_local: false,
    })
}
