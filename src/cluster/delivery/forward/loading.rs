//! Reads paged-out forwards back into memory before they are sent, and drops forwards when the node's budgets are
//! exceeded.

use std::sync::Arc;

use rumormq_gossip::NodeName;
use rumormq_machine::clock::{self, InstantWallConverter};
use rumormq_machine::spawn;
use rumormq_network::Peer;
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, BlockStore, ClockSteps, CountedPublishIds, LossReason, MessageRun,
};
use rumormq_stream::{Forward, confirm_all};

use super::inherited::ForwardStreamId;
use super::streams::ForwardStreams;

async fn load_paged_out_forwards(blocks: Arc<BlockStore>, peer: Arc<Peer>, run: MessageRun) {
    let (forwards, lost) = blocks.load(run.clone()).await.entries(InstantWallConverter::read());
    if peer.handle_loaded(&run, forwards, clock::now()) {
        blocks.note_messages_removed(
            BacklogRemovalReason::PossibleLoss(LossReason::Damage),
            BacklogReceiver::Node(peer.name().as_str()),
            || lost,
        );
    }
}

impl ForwardStreams {
    /// Reads a run of an inherited stream's messages into memory, so that they can be sent. Reports unreadable ones as
    /// lost.
    pub(crate) async fn load_inherited(&self, name: &ForwardStreamId, run: MessageRun) {
        let blocks = self.context.blocks();
        let (forwards, lost) =
            blocks.load(run.clone()).await.entries::<Forward>(InstantWallConverter::read());
        if let Some(stream) = self.inherited.lock().get_mut(name)
            && stream.log.backlog.handle_loaded(&run, forwards)
        {
            blocks.note_messages_removed(
                BacklogRemovalReason::PossibleLoss(LossReason::Damage),
                BacklogReceiver::Node(name.to.as_str()),
                || lost,
            );
        }
    }

    /// Reads paged-out messages into memory when this node's own streams are about to send them. Runs until the node
    /// stops.
    pub async fn load_runs(self: Arc<Self>) {
        loop {
            self.context.peers.budget().page_in_requested().await;
            for peer in self.context.peers.all().into_iter().filter(|peer| peer.destination().is_some()) {
                let run = peer.stream().poll_load();
                run.into_iter().for_each(|run| {
                    drop(spawn(load_paged_out_forwards(self.context.blocks().clone(), peer.clone(), run)))
                });
            }
        }
    }

    /// Drops from this node's own streams each run (a range of paged-out messages) in which all messages have expired.
    pub fn purge_runs(&self, clocks: InstantWallConverter, steps: &ClockSteps) {
        self.context.peers.all().iter().for_each(|peer| peer.stream().purge_runs(clocks, steps));
        self.context.activity.note_if(|| self.unsaved_forwards() > 0);
    }

    /// Drops from this node's own streams the forwards in memory that have expired during a downtime.
    pub fn drop_expired_in(&self, downtime: rumormq_storage::backlog::LateDowntime) {
        let now = rumormq_machine::clock::now();
        self.context.peers.all().iter().for_each(|peer| peer.stream().drop_expired_in(downtime, now));
    }

    /// Drops at least this many bytes of the oldest forwards in the largest stream. Returns its destination and the
    /// forwards, or `None` if all streams are empty.
    pub fn drop_from_largest(&self, bytes: usize) -> Option<(NodeName, CountedPublishIds)> {
        self.context.activity.note();
        let sized = self.context.peers.all().into_iter().map(|peer| {
            let kept = peer.stream().kept_bytes();
            (kept, peer)
        });
        let own = sized.max_by_key(|(kept, _)| *kept).filter(|(kept, _)| *kept > 0);
        let mut inherited = self.inherited.lock();
        let largest = inherited.iter_mut().max_by_key(|(_, stream)| stream.log.bytes());
        if let Some((name, stream)) =
            largest.filter(|(_, it)| it.log.bytes() > own.as_ref().map_or(0, |own| own.0))
        {
            let last = stream.log.position_after_bytes(0, bytes)?;
            let dropped = stream.log.publishes(0..=last);
            stream.remove_through(last);
            stream.page(self.context.blocks());
            return Some((name.to.clone(), dropped));
        }
        drop(inherited);
        let ((_, peer), mut done, now) = (own?, Vec::new(), clock::now());
        let dropped = peer.stream().free(bytes, &mut done);
        peer.stream().page(peer.was_just_reachable(), now);
        peer.counters.dropped_total_overflow.inc_by(dropped.count());
        confirm_all(done, now);
        Some((peer.name().clone(), dropped))
    }
}
