//! The replica of this node's state: chooses its keeper, and sends that keeper the batches of changes.

use std::time::{Duration, Instant};

use rumormq_custody::saver::{KeeperPathState, ReplicaPiece};
use rumormq_gossip::{IncarnationId, MemberState};
use rumormq_machine::clock;
use rumormq_stream::PathDelay;
use rumormq_wire::custody::{CustodyMessage, ReplicaBatchPiece, ReplicaMessage};
use rumormq_wire::{FORMER_KEEPER_KEY, KEEPER_NAME_KEY, LAST_COMPLETE_REPLICA_KEY, WILLS_KEEPER_KEY};
use tokio::sync::watch;

use super::Replicas;
use crate::cluster::custody::handover::{DrainTarget, preferred_node};

/// How long a silent keeper is not chosen again.
const SILENT_KEEPER_COOLDOWN: Duration = Duration::from_secs(10);
/// The time between two searches for a better keeper than one that works.
const BETTER_KEEPER_SEARCH_EVERY: Duration = Duration::from_millis(500);
/// The value in place of a count of acknowledged pieces that means that the keeper has refused the replica.
const REPLICA_REFUSED_SENTINEL: u64 = u64::MAX;

/// This node's record of its own replica: which keeper has it, and how complete it is.
#[derive(Debug, Default)]
pub(super) struct OwnReplica {
    keeper: Option<IncarnationId>,
    /// The number of the current replica. It grows each time a replica is begun from scratch.
    series: u64,
    /// Whether the replica is complete, so that acknowledgements to clients wait for the keeper.
    is_whole: bool,
    /// Whether the keeper, at its last answer, had yet to fetch a block of message bodies.
    lacks_blocks: bool,
    /// Whether the keeper can continue the replica after a silence.
    may_resume: bool,
    /// The last keeper that did not answer, and when that was last noticed.
    silent: Option<(IncarnationId, Instant)>,
    reviewed_at: Option<Instant>,
    /// The bytes of this node's history records for which the keeper has just said that it has room.
    room_for_records: Option<usize>,
    /// Whether the node leaves. Its keeper may then be in another site.
    is_leaving: bool,
    /// The part of the state that the keeper gets.
    pub scope: Option<ReplicaScope>,
    /// The incarnations of this process that have had a keeper.
    pub incarnations: Vec<IncarnationId>,
}

/// The part of a node's state that its keeper gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicaScope {
    /// Everything: sessions, wills and waiting messages.
    Sessions,
    /// Only the wills.
    Wills,
}

impl ReplicaScope {
    /// Returns the gossip key under which a node names its keeper.
    fn keeper_gossip_key(self) -> &'static str {
        match self {
            ReplicaScope::Sessions => KEEPER_NAME_KEY,
            ReplicaScope::Wills => WILLS_KEEPER_KEY,
        }
    }
}

/// The state of the node that keeps the replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OwnKeeperState {
    /// The keeper is newly chosen and has nothing yet.
    New,
    /// The keeper is receiving this node's changes.
    Working,
    /// The keeper does not answer, and no other node can replace it. If it returns, the replica may resume where it
    /// stopped.
    Silent,
}

/// The sender's handle to one replica of this node: its keeper, its number, and the keeper's acknowledgements.
#[derive(Debug)]
pub struct ReplicaTarget {
    keeper: IncarnationId,
    series: u64,
    acknowledged: watch::Receiver<(u64, u64)>,
}

/// The last answer of a keeper.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicaAnswer {
    /// The keeper has received this many pieces of the replica.
    Pieces(u64),
    /// The keeper accepts no more pieces of this replica.
    Refused,
}

impl ReplicaTarget {
    /// Returns the node that gets the replica.
    pub fn keeper(&self) -> &IncarnationId {
        &self.keeper
    }

    /// Resolves when the keeper has answered since the last [`ReplicaTarget::answer`].
    pub async fn answered(&mut self) {
        if self.acknowledged.changed().await.is_err() {
            std::future::pending().await
        }
    }

    /// Returns the keeper's last answer.
    pub fn answer(&mut self) -> ReplicaAnswer {
        match *self.acknowledged.borrow_and_update() {
            (series, _) if series != self.series => ReplicaAnswer::Pieces(0),
            (_, REPLICA_REFUSED_SENTINEL) => ReplicaAnswer::Refused,
            (_, pieces) => ReplicaAnswer::Pieces(pieces),
        }
    }
}

impl Replicas {
    /// Abandons this node's current replica. The next keeper is sent all of the node's state.
    pub fn begin_replica_anew(&self) {
        let mut own = self.own.lock();
        (own.keeper, own.is_whole) = (None, false);
    }

    /// Returns the present replica, if there is a keeper.
    pub fn target(&self) -> Option<ReplicaTarget> {
        let own = self.own.lock();
        let (keeper, series) = (own.keeper.clone()?, own.series);
        Some(ReplicaTarget { keeper, series, acknowledged: self.acknowledged.subscribe() })
    }

    /// Returns the state of the link or path to a replica's keeper.
    pub fn way_to(&self, ReplicaTarget { keeper, .. }: &ReplicaTarget) -> KeeperPathState {
        let peer = self.context.peer(&keeper.name);
        let stall = peer.as_ref().map(|it| it.delay().stall).unwrap_or_default();
        let link = peer.and_then(|it| it.direct_link());
        let is_one_way = link.is_some_and(|(_, is_one_way)| is_one_way);
        KeeperPathState {
            is_reachable: self.context.is_reachable(keeper),
            answers: self.context.answers(keeper) && !is_one_way,
            has_room: self.context.has_room(keeper),
            wan_link: self.context.is_far(&keeper.name).then(|| self.context.round_trip_to(keeper)),
            round_trip: self.context.round_trip_to(keeper),
            stall,
            link: link.map(|(id, _)| id),
        }
    }

    /// Returns the network delay to a replica's keeper, if the keeper is in this site.
    pub fn delay_to(&self, to: &ReplicaTarget) -> Option<PathDelay> {
        self.context.peer(&to.keeper.name).filter(|peer| !peer.is_far()).map(|peer| peer.delay())
    }

    /// Sends a piece of this node's replica to the keeper. Returns whether the send queue has room for another piece.
    pub fn send_piece(
        &self,
        to: &ReplicaTarget,
        ReplicaPiece { number, bytes, is_last }: ReplicaPiece<'_>,
    ) -> bool {
        self.context.send_replica_message_once(
            &to.keeper,
            &ReplicaMessage::Piece(ReplicaBatchPiece { series: to.series, number, bytes, is_last }),
        );
        self.context.has_room(&to.keeper)
    }

    /// Notes whether a replica's keeper is silent. Then another one is chosen, if there is any.
    pub fn note_silent(&self, ReplicaTarget { keeper, .. }: &ReplicaTarget, is_silent: bool) {
        let mut own = self.own.lock();
        match is_silent {
            true => own.silent = Some((keeper.clone(), clock::now())),
            false => drop(own.silent.take_if(|(silent, _)| silent == keeper)),
        }
    }

    /// Notes whether this node's replica is complete, so that acknowledgements to clients wait for the keeper.
    pub fn set_own_replica_complete(&self, is_whole: bool) {
        let mut own = self.own.lock();
        own.is_whole = is_whole && own.keeper.is_some();
    }

    /// Returns whether the keeper is in another site. Acknowledgements to clients do not wait for such a keeper.
    pub fn is_keeper_in_other_site(&self) -> bool {
        let keeper = self.own.lock().keeper.clone();
        keeper.is_some_and(|keeper| self.context.is_far(&keeper.name))
    }

    /// Returns whether a keeper on this node's LAN has the complete replica of its sessions.
    pub fn has_keeper_on_lan(&self) -> bool {
        let keeper = {
            let own = self.own.lock();
            own.keeper.clone().filter(|_| own.is_whole && own.scope == Some(ReplicaScope::Sessions))
        };
        keeper.and_then(|it| self.context.peer(&it.name)).is_some_and(|it| it.is_on_lan())
    }

    /// Returns whether the keeper has still to fetch a block of the replica.
    pub fn keeper_lacks_blocks(&self) -> bool {
        self.own.lock().lacks_blocks
    }

    /// Tells a node whose replica is kept here how many bytes of its history records fit on this node.
    pub fn send_history_capacity(&self, to: &IncarnationId, bytes: usize) {
        self.context.tell(to, &CustodyMessage::RoomForRecords(bytes as u64));
    }

    pub(super) fn handle_history_capacity(&self, from: &IncarnationId, bytes: u64) {
        let mut own = self.own.lock();
        if own.keeper.as_ref() == Some(from) {
            own.room_for_records = bytes.try_into().ok();
        }
    }

    /// Returns the keeper's limit for this node's history records in bytes, if the keeper has sent one since the last
    /// call.
    pub fn take_keeper_history_capacity(&self) -> Option<usize> {
        self.own.lock().room_for_records.take()
    }

    pub(super) fn handle_ack(&self, series: u64, pieces: u64, lacks_blocks: bool) {
        if (series, pieces) >= *self.acknowledged.borrow() {
            self.own.lock().lacks_blocks = lacks_blocks;
        }
        self.acknowledged.send_if_modified(|last| {
            let is_later = (series, pieces) > *last;
            if is_later {
                *last = (series, pieces);
            }
            is_later
        });
    }

    pub(super) fn handle_refused(&self, series: u64) {
        if self.own.lock().series == series {
            self.begin_replica_anew();
            // A keeper that refuses is not silent, so it may be chosen again for the next replica.
            self.own.lock().silent = None;
            self.handle_ack(series, REPLICA_REFUSED_SENTINEL, false);
            self.context.host.request_save();
        }
    }

    /// Returns this node's keeper if it is reachable and has everything: this node's own state, and the replicas that
    /// this node holds of unreachable nodes.
    pub(super) fn keeper_with_complete_replica(&self) -> Option<IncarnationId> {
        let is_there = |node: &IncarnationId| self.context.answers(node) && self.context.is_reachable(node);
        let keeper = {
            let own = self.own.lock();
            own.keeper.clone().filter(|_| own.is_whole && !own.lacks_blocks)?
        };
        let replicas = self.context.host.replicas();
        let mut alone = replicas.iter().filter(|replica| !replica.head.is_arriving && !replica.is_passed_on);
        (is_there(&keeper) && alone.all(|replica| replica.nodes.last().is_some_and(is_there)))
            .then_some(keeper)
    }

    /// Returns the state of this node's keeper. Chooses a new keeper if the current one is gone or silent, or another
    /// node is better suited. Returns `None` if no node can be the keeper.
    pub fn check_or_choose_keeper(&self, scope: ReplicaScope) -> Option<OwnKeeperState> {
        let now = clock::now();
        let (present, silent, may_resume) = {
            let mut own = self.own.lock();
            own.scope = Some(scope);
            (own.keeper.clone(), own.silent.clone(), own.may_resume)
        };
        let works = |keeper: &&IncarnationId| {
            self.context.is_reachable(keeper) && silent.as_ref().is_none_or(|(silent, _)| silent != *keeper)
        };
        let working = present.as_ref().filter(works);
        if working.is_some() {
            let mut own = self.own.lock();
            if own.reviewed_at.is_some_and(|reviewed_at| now < reviewed_at + BETTER_KEEPER_SEARCH_EVERY) {
                return Some(OwnKeeperState::Working);
            }
            own.reviewed_at = Some(now);
        }
        let mut able = self.eligible_keepers();
        let silent =
            silent.filter(|(_, since)| now < *since + SILENT_KEEPER_COOLDOWN).map(|(silent, _)| silent);
        able.retain(|target| Some(&target.incarnation_id) != silent.as_ref());
        // The pieces for a keeper that answers may only be waiting for their turn, and a new keeper would need all of the state.
        let may_stall =
            |it: &IncarnationId| self.context.peer(&it.name).is_some_and(|it| !it.delay().stall.is_zero());
        if working.is_none()
            && may_resume
            && present
                .as_ref()
                .is_some_and(|it| self.context.answers(it) && self.context.is_reachable(it) && may_stall(it))
        {
            able.clear();
        }
        let has_disk =
            |it: &DrainTarget| !self.context.members.published_by(&it.incarnation_id).has_failing_disk;
        if able.iter().any(has_disk) {
            able.retain(has_disk);
        }
        let is_apart = |target: &DrainTarget| {
            self.context.members.published_by(&target.incarnation_id).zone != self.context.config.zone
        };
        if self.context.config.zone.is_some() && able.iter().any(is_apart) {
            able.retain(is_apart);
        }
        // Publishers wait for the keeper, so one that lags gives way to a node on the LAN.
        let peer = |it: &IncarnationId| self.context.peer(&it.name);
        let is_on_lan = |it: &DrainTarget| peer(&it.incarnation_id).is_some_and(|it| it.is_on_lan());
        if present.as_ref().and_then(peer).is_some_and(|it| it.lags(now)) && able.iter().any(is_on_lan) {
            able.retain(is_on_lan);
        }
        if working.is_some_and(|keeper| able.is_empty() || able.iter().any(|it| it.incarnation_id == *keeper))
        {
            return Some(OwnKeeperState::Working);
        }
        // Prefers the keepers with the fewest hops, because replication is steady traffic that would burden the relays.
        let hops_to = |target: &DrainTarget| {
            self.context.path_to(&target.incarnation_id).map(|path| path.through.len())
        };
        if let Some(fewest) = able.iter().filter_map(hops_to).min() {
            able.retain(|target| hops_to(target) == Some(fewest));
        }
        let chosen =
            preferred_node(&able, self.context.name_of_node().as_str()).map(|it| it.incarnation_id.clone());
        let may_return = |keeper: &IncarnationId| {
            let is_replaced =
                self.context.peers.destination(keeper.name.as_str()).is_some_and(|it| it != *keeper);
            !is_replaced && self.sets.node().member_state(keeper).is_some_and(|it| it != MemberState::Stopped)
        };
        if chosen.is_none() && may_resume && present.as_ref().is_some_and(may_return) {
            self.announce_replica_incomplete();
            return Some(OwnKeeperState::Silent);
        }
        self.begin_replica(scope, chosen, present.is_some())
    }

    /// Tells the other nodes whether this node's disk works.
    pub fn announce_disk(&self, works: bool) {
        self.transport.announce(rumormq_wire::FAILING_DISK_KEY, if works { "" } else { "1" }.to_owned());
    }

    /// Announces that the keeper of the sessions does not have everything any more.
    fn announce_replica_incomplete(&self) {
        if let Some(former) =
            self.transport.announced().remove(KEEPER_NAME_KEY).filter(|name| !name.is_empty())
        {
            self.transport.announce(FORMER_KEEPER_KEY, former);
            self.transport.announce(KEEPER_NAME_KEY, String::new());
        }
    }

    fn begin_replica(
        &self,
        scope: ReplicaScope,
        keeper: Option<IncarnationId>,
        had_keeper: bool,
    ) -> Option<OwnKeeperState> {
        self.begin_replica_anew();
        self.announce_replica_incomplete();
        if had_keeper || keeper.is_some() {
            self.transport.announce(scope.keeper_gossip_key(), String::new());
        }
        let (keeper, me) = (keeper?, self.context.me());
        let may_resume = self.context.is_protocol_compatible(&keeper);
        let mut own = self.own.lock();
        own.silent.take_if(|(silent, _)| *silent == keeper);
        (own.keeper, own.series, own.may_resume) = (Some(keeper), own.series + 1, may_resume);
        if !own.incarnations.contains(&me) {
            own.incarnations.push(me);
        }
        Some(OwnKeeperState::New)
    }

    /// Returns whether the site has other members.
    pub fn has_peers_in_site(&self) -> bool {
        self.context
            .peers
            .all()
            .iter()
            .any(|peer| !peer.is_far() && peer.name() != self.context.name_of_node())
    }

    /// Notes that this node leaves. If no node of its site is reachable, a node of another site may become its keeper.
    pub fn note_leaving(&self) {
        self.own.lock().is_leaving = true;
    }

    /// Returns whether this node may leave only after a keeper has its replica. The remaining nodes would never learn
    /// of a loss.
    pub fn needs_keeper_before_leaving(&self) -> bool {
        let peers = &self.context.peers;
        let is_needed = !self.sets.all_others_are_leaving()
            || !peers.nodes_of_other_sites().is_empty()
            || peers.all().iter().any(|peer| peer.backlog(clock::now()).messages > 0);
        is_needed && self.own.lock().scope == Some(ReplicaScope::Sessions)
    }

    /// Returns the nodes that can keep a replica.
    fn eligible_keepers(&self) -> Vec<DrainTarget> {
        let mut able = self.handovers.drain_targets();
        let is_leaving = self.own.lock().is_leaving;
        let may_cross = is_leaving || self.context.site().copies_across && !self.has_peers_in_site();
        able.retain(|target| may_cross || !self.context.is_far(&target.incarnation_id.name));
        able.retain(|target| self.context.is_protocol_compatible(&target.incarnation_id));
        able
    }

    /// Tells all nodes that this node's replica is complete, and which keeper has it.
    pub fn announce_replica_complete(&self, scope: ReplicaScope) {
        let (keeper, series) = {
            let own = self.own.lock();
            (own.keeper.clone(), own.series)
        };
        let Some(keeper) = keeper else { return };
        tracing::debug!(%keeper, series, "the replica is complete");
        self.context.tell_all(&CustodyMessage::Complete(series));
        self.transport.announce(LAST_COMPLETE_REPLICA_KEY, series.to_string());
        self.transport.announce(scope.keeper_gossip_key(), keeper.name.to_string());
    }

    /// Returns whether the keeper has everything that this node is responsible for, or no node could be the keeper.
    pub fn is_whole(&self) -> bool {
        self.keeper_with_complete_replica().is_some()
            || !self.eligible_keepers().iter().any(|it| self.context.answers(&it.incarnation_id))
    }

    /// Returns the name of the keeper that has a complete replica of the given incarnation, as far as is known here.
    pub fn replica_holder_of(&self, incarnation_id: &IncarnationId) -> Option<String> {
        if *incarnation_id != self.context.me() {
            return self.context.members.published_by(incarnation_id).keepers.present;
        }
        let has_sessions = self.own.lock().scope == Some(ReplicaScope::Sessions);
        self.keeper_with_complete_replica()
            .filter(|_| has_sessions && !self.awaits_keeper())
            .map(|keeper| keeper.name.to_string())
    }
}
