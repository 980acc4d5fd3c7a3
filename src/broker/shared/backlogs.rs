//! Gives the backlogs of groups to their members, as these have room.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::backlog::MessageRun;

use super::ShareGroups;
use crate::broker::context::FlushAndMetricsBatch;
use crate::cluster::delivery::shared::SharedMessageStore;
use crate::cluster::host::{GroupBacklogEntry, SharedMessage};

/// The most messages that are taken from one group's backlog before other work runs.
const GROUP_BACKLOG_MESSAGES_PER_PASS: usize = 1000;
/// A group has ended when it has had no member for this long, while all nodes were reachable. The wait is needed
/// because a member's route on one node may vanish before its route on another appears.
const EMPTY_GROUP_TIMEOUT: Duration = Duration::from_secs(10);

impl ShareGroups {
    /// Gives the oldest messages of a group's backlog to members with room. Returns the next run (a range of messages
    /// outside memory) to load and pass to [`BrokerContext::handle_group_loaded`]. Only one task calls this.
    pub fn dispatch_backlog(&self, share: &Arc<SubscriptionFilter>, now: Instant) -> Option<MessageRun> {
        // A backlog without a group name belongs to a sink, which takes its rows itself.
        share.share.as_ref()?;
        if share.queue().is_some() {
            self.queues.note_jobs_available(share);
            return None;
        }
        // Deliver nothing until this node knows whether its keeper has taken the backlog over.
        let cluster =
            self.context.cluster().filter(|cluster| !cluster.replicas.awaits_takeover_notice(now))?;
        let shared = &cluster.shared;
        let Some(group) = self.group(share) else {
            // The group does not end while a node is unreachable, because a member may have moved to that node.
            match cluster.context.reaches_all() {
                true => shared.with_backlogs(|it| it.note_no_member(share, now + EMPTY_GROUP_TIMEOUT, now)),
                false => {
                    shared.with_backlogs(|it| it.keep_for_member_until(share, now + EMPTY_GROUP_TIMEOUT))
                }
            }
            return None;
        };
        let (mut batch, mut given) = (FlushAndMetricsBatch::new(now), 0);
        while let Some(entry) =
            oldest_loaded_group_message(shared, share).filter(|_| given < GROUP_BACKLOG_MESSAGES_PER_PASS)
        {
            let (place, room) = (entry.place, self.room(&group, entry.message.qos));
            let kept = SharedMessage { share: share.clone(), entry };
            if self.dispatch_stored_message(&group, kept, room, None, &mut batch).is_some() {
                break;
            }
            // The message leaves the backlog only after its delivery, so that no new publish overtakes it.
            shared.with_backlogs(|it| it.remove(share, place));
            given += 1;
        }
        batch.finish(&self.context.metrics);
        if given == GROUP_BACKLOG_MESSAGES_PER_PASS {
            shared.note_room(share);
        }
        // If the members have taken nothing, load only as much as the backlog's first message needs.
        let window = if given > 0 { self.context.blocks.budget().window_bytes() } else { 1 };
        shared.with_backlogs(|waiting| {
            waiting.note_member(share);
            waiting.change(share, |backlog| backlog.poll_load(0, window))
        })
    }
}

/// Returns the oldest message of a group's backlog, unless that has to be loaded first.
fn oldest_loaded_group_message(
    shared: &SharedMessageStore,
    share: &SubscriptionFilter,
) -> Option<GroupBacklogEntry> {
    shared.with_backlogs(|waiting| waiting.backlog(share)?.loaded_from(0).next().cloned())
}
