//! Gives the backlogs of groups to their members, as these have room.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::ShareGroups;
use crate::backlog::Run;
use crate::broker::context::Batch;
use crate::cluster::host::{GroupEntry, SharedMessage};
use crate::cluster::shared::SharedCopies;
use crate::topic::SubscriptionFilter;

/// The most messages of one group in a turn.
const TURN: usize = 1000;
/// A group has ended when it has had no member for this long, while all nodes could be reached. Routes of two nodes change
/// one after the other.
const WITHOUT_MEMBERS: Duration = Duration::from_secs(10);

impl ShareGroups {
    /// Gives a part of a group's backlog to its members. Returns the run that is needed next: pass it to
    /// [`BrokerContext::handle_group_loaded`] when it is read. Only one task calls this.
    pub fn give_backlog(&self, share: &Arc<SubscriptionFilter>, now: Instant) -> Option<Run> {
        // A sink takes its rows itself.
        share.share.as_ref()?;
        if share.queue().is_some() {
            self.queues.note_jobs(share);
            return None;
        }
        // The keeper may have taken the backlog over.
        let cluster = self.context.cluster().filter(|cluster| !cluster.copies.awaits_notice(now))?;
        let shared = &cluster.shared;
        let Some(group) = self.group(share) else {
            // A member may have moved to a node whose routes cannot arrive.
            match cluster.context.reaches_all() {
                true => shared.with_backlogs(|it| it.note_no_member(share, now + WITHOUT_MEMBERS, now)),
                false => shared.with_backlogs(|it| it.await_member(share, now + WITHOUT_MEMBERS)),
            }
            return None;
        };
        let (mut batch, mut given) = (Batch::new(now), 0);
        while let Some(entry) = first_of(shared, share).filter(|_| given < TURN) {
            let (place, room) = (entry.place, self.room(&group, entry.message.qos));
            let kept = SharedMessage { share: share.clone(), entry };
            if self.give_kept(&group, kept, room, None, &mut batch).is_some() {
                break;
            }
            // A new message must not overtake this one, so the backlog has had it until now.
            shared.with_backlogs(|it| it.remove(share, place));
            given += 1;
        }
        batch.finish(&self.context.metrics);
        if given == TURN {
            shared.note_room(share);
        }
        // A group that takes nothing needs only its first message.
        let window = if given > 0 { self.context.blocks.budget().window_bytes() } else { 1 };
        shared.with_backlogs(|waiting| {
            waiting.note_member(share);
            waiting.change(share, |backlog| backlog.poll_load(0, window))
        })
    }
}

/// Returns the oldest message of a group's backlog, unless that has to be loaded first.
fn first_of(shared: &SharedCopies, share: &SubscriptionFilter) -> Option<GroupEntry> {
    shared.with_backlogs(|waiting| waiting.backlog(share)?.loaded_from(0).next().cloned())
}
