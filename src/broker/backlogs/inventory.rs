//! Tells the other nodes the approximate sizes of this node's backlogs. They report these as lost if the node and its
//! replica are both lost.

use std::cmp::Reverse;
use std::time::{Duration, Instant};

use rumormq_storage::backlog::BacklogReceiver;
use rumormq_wire::{LARGEST_BACKLOGS_KEY, STOPS_WITHOUT_BACKLOG_KEY};

use super::BacklogBudgetEnforcer;

/// The time between two counts of the backlogs. 100 network round trips are added to it.
const BACKLOG_COUNT_EVERY: Duration = Duration::from_secs(5);
/// The most backlogs whose sizes other nodes are told, and the most bytes of each name.
const REPORTED_BACKLOG_NAMES_MAX: (usize, usize) = (4, 100);

/// The names and message counts of the largest backlogs: as last counted, and as last told to the other nodes.
#[derive(Debug, Default)]
pub(super) struct LargestBacklogSizes {
    counted: Vec<(String, u64)>,
    announced: Vec<(String, u64)>,
    due: Option<Instant>,
}

impl BacklogBudgetEnforcer {
    /// Tells the site the sizes of the largest backlogs of groups, sinks and histories, if one has changed by more than
    /// a quarter and two successive counts agree.
    pub(super) fn gossip_largest_backlogs(&self, last: &mut LargestBacklogSizes, now: Instant) {
        let Some(cluster) = self.context.cluster().filter(|_| last.due.is_none_or(|due| due <= now)) else {
            return;
        };
        last.due = Some(now + BACKLOG_COUNT_EVERY + 100 * cluster.context.round_trip());
        let mut all: Vec<_> = self
            .context
            .with_groups(|it| it.backlogs().map(|(key, it)| (key.to_string(), it.len() as u64)).collect());
        all.extend(
            self.histories
                .counts()
                .into_iter()
                .map(|(name, records)| (BacklogReceiver::History(&name).to_string(), records)),
        );
        all.sort_by_key(|(_, count)| Reverse(*count));
        all.truncate(REPORTED_BACKLOG_NAMES_MAX.0);
        all.iter_mut()
            .for_each(|(name, _)| name.truncate(name.floor_char_boundary(REPORTED_BACKLOG_NAMES_MAX.1)));
        all.sort_by_key(|(name, _)| name.clone());
        let is_near = |other: &[(String, u64)]| {
            all.len() == other.len()
                && all
                    .iter()
                    .zip(other)
                    .all(|(one, other)| one.0 == other.0 && one.1.abs_diff(other.1) <= one.1 / 4)
        };
        if is_near(&std::mem::replace(&mut last.counted, all.clone())) && !is_near(&last.announced) {
            cluster.transport.announce_within_site(LARGEST_BACKLOGS_KEY, serde_json::json!(all).to_string());
            last.announced = all;
        }
    }

    /// Tells the other nodes that this node stops with no waiting message, if that is so.
    pub fn report_stop_if_no_backlog(&self) {
        let (Some(cluster), blocks) = (self.context.cluster(), &self.context.blocks) else { return };
        let now = rumormq_machine::clock::now();
        if !blocks.has_any()
            && blocks.loose_bytes() == 0
            && self.context.with_groups(|it| it.count() + it.leased_or_paused_count()) == 0
            && cluster.context.peers().iter().all(|peer| cluster.streams.backlog(peer, now).messages == 0)
            && self.sessions.clients().all(|client| client.queued_bytes().0 == 0)
        {
            cluster.transport.announce(STOPS_WITHOUT_BACKLOG_KEY, "1".to_owned());
        }
    }
}
