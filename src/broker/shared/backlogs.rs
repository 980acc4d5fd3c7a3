//! Gives the backlogs of groups to their members, as these have room.

use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::backlog::{Exit, LoadedRun, LossReason, Receiver, Run};
use crate::broker::Broker;
use crate::broker::batch::Batch;
use crate::cluster::shared::{GroupEntry, SharedCopies, SharedMessage};
use crate::machine::clock::Clocks;
use crate::topic::SubscriptionFilter;

/// The most messages of one group in a turn.
const TURN: usize = 1000;
/// A group has ended when it has had no member for this long, while all nodes could be reached. Routes of two nodes change
/// one after the other.
const WITHOUT_MEMBERS: Duration = Duration::from_secs(10);

impl Broker {
    /// Gives a part of a group's backlog to its members. Returns the run that is needed next: pass it to
    /// [`Broker::handle_group_loaded`] when it is read. Only one task calls this.
    pub fn give_backlog(&self, share: &Arc<SubscriptionFilter>, now: Instant) -> Option<Run> {
        // A sink takes its rows itself.
        share.share.as_ref()?;
        // The keeper may have taken the backlog over.
        let cluster = self.context.cluster.get().filter(|cluster| !cluster.awaits_notice(now))?;
        let shared = &cluster.shared;
        let Some(group) = self.shares.group(share) else {
            // A member may have moved to a node whose routes cannot arrive.
            match cluster.context.reaches_all() {
                true => shared.with_backlogs(|it| it.note_no_member(share, now + WITHOUT_MEMBERS, now)),
                false => shared.with_backlogs(|it| it.await_member(share, now + WITHOUT_MEMBERS)),
            }
            return None;
        };
        let (mut batch, mut given) = (Batch::new(now), 0);
        while let Some(entry) = first_of(shared, share).filter(|_| given < TURN) {
            let (place, room) = (entry.place, self.shares.room(&group, entry.message.qos));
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

    /// Gives a group's backlog the messages of a run that it has asked for.
    pub fn handle_group_loaded(&self, share: &Arc<SubscriptionFilter>, loaded: &LoadedRun) {
        let Some(cluster) = self.context.cluster.get() else { return };
        let (entries, lost) = loaded.entries(Clocks::read());
        if cluster.shared.with_backlogs(|it| it.handle_loaded(share, &loaded.run, entries)) {
            self.context.blocks.note_exit(Exit::Loss(LossReason::Damage), Receiver::Group(share), || lost);
        }
        cluster.shared.note_room(share);
    }
}

/// Returns the oldest message of a group's backlog, unless that has to be loaded first.
fn first_of(shared: &SharedCopies, share: &SubscriptionFilter) -> Option<GroupEntry> {
    shared.with_backlogs(|waiting| waiting.backlog(share)?.loaded_from(0).next().cloned())
}
