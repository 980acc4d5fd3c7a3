//! Replicates a node's sessions, wills and waiting messages to a second node, its keeper, so that they outlive the
//! machine. The code calls this protocol *custody*.
//!
//! For example, node A queues a message on `cmd/car-7` for the offline client `car-7`, and sends the change to its
//! keeper B. If A dies, B continues the session from the replica, and `car-7` still gets the message.
//!
//! A node deletes state only on a receipt from the node that has that state now. Silence only ever leads to more
//! replicas.
//!
//! | when | who does what | file |
//! |---|---|---|
//! | always | a node sends its keeper its state, and then each batch of changes. Clients are told what follows from a batch when the keeper has it | `own`, `receiving` |
//! | a new replica is complete | keepers drop the replicas with lower numbers | `kept` |
//! | the node cannot be reached | its keeper passes the replica on to its own keeper, delivers its streams, and continues a session whose client connects elsewhere | `kept` |
//! | the node stays unreachable | the keeper publishes its wills and takes over the rest, unless the keeper is in a minority | `kept`, `takeover` |
//! | its process was suspended | it reads from no client until it knows which sessions have moved | `waking` |
//! | it starts again | it tells all nodes what its disk has. Keepers drop what that covers, and offer it the rest. Until then its old routes count, and origins keep their forwards | `returning` |
//! | no disk and no replica has an incarnation that ends | a peer of its next incarnation, or the node that forgets it, reports its sessions as lost | `lost_sessions` |
//! | neither its disk nor a current replica has it | its next incarnation, or the node that forgets it, reports a loss | `gaps` |
//! | a run is on a node that lacks its block | that node fetches the block from any other. No node deletes a block that another one has still to fetch | `blocks` |
//! | it stops or leaves | it waits until its replica and those that it keeps are in two places again, or are taken over | `parting` |
//! | an operator has it forgotten | a row orders its keeper to take over, and then all nodes to drop it | `forgetting`, `parting` |
//!
//! Nodes ask each other in rounds (`questions`), and answer in `answering`. The state machines of
//! [`custody`](rumormq_custody) decide.
//!
//! With `session_copies = 1`, the keeper gets only the [wills](ReplicaScope::Wills) of the connected clients.

mod answering;
mod blocks;
mod forgetting;
mod gaps;
mod kept;
mod lost_sessions;
mod own;
mod parting;
mod questions;
mod receiving;
mod returning;
mod separation;
mod successors;
mod takeover;
mod waking;

use std::sync::{Arc, OnceLock};
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_custody::{
    Keeper, LifecycleTimeouts, NodeLifecycle, NodePhase, RecoveryStage, WillNews, WillWatch,
};
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::clock;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};
use rumormq_network::ClusterTransport;
use rumormq_wire::custody::{CustodyMessage, ReplicaMessage};
use rumormq_wire::gossip::ROUTES_SET;
use rumormq_wire::{PROCESS_IDENTITY_KEY, RECOVERY_STATUS_KEY};
use tokio::sync::{Notify, watch};

use crate::cluster::context::ClusterContext;
use crate::cluster::custody::catch_all::CatchAllRoutes;
use crate::cluster::custody::founding::ClusterAge;
use crate::cluster::custody::handover::Handovers;
use crate::cluster::custody::heirs::EndedOriginForwarder;
use crate::cluster::custody::readers::CatchUpReaders;
use crate::cluster::delivery::forward::ForwardStreams;
use crate::cluster::delivery::shared::SharedMessageStore;
use crate::cluster::sets::ReplicatedSets;
pub(in crate::cluster) use blocks::{fetch_blocks, run_block_garbage_collection};
use own::OwnReplica;
pub use own::{OwnKeeperState, ReplicaAnswer, ReplicaScope, ReplicaTarget};
use questions::OpenQuestions;
use receiving::IncomingReplicas;
use separation::PartitionTimes;
pub use successors::release_ended_nodes_messages;
pub(in crate::cluster) use waking::watch_for_process_suspension;

/// The most members that are being forgotten at one time. A cluster has fewer.
const MEMBERS_BEING_FORGOTTEN_MAX: usize = 1000;

/// Manages the replica of this node on its keeper, and the replicas that this node keeps for other nodes.
pub struct Replicas {
    context: Arc<ClusterContext>,
    transport: Arc<ClusterTransport>,
    age: Arc<ClusterAge>,
    streams: Arc<ForwardStreams>,
    sets: Arc<ReplicatedSets>,
    catch_all: Arc<CatchAllRoutes>,
    shared: Arc<SharedMessageStore>,
    readers: Arc<CatchUpReaders>,
    heirs: Arc<EndedOriginForwarder>,
    handovers: Arc<Handovers>,
    own: Mutex<OwnReplica>,
    /// The keeper's last acknowledgement: the number of this node's replica, and how many pieces of it the keeper has.
    acknowledged: watch::Sender<(u64, u64)>,
    incoming: IncomingReplicas,
    keeper: Mutex<Keeper>,
    separation: Mutex<PartitionTimes>,
    wills: Mutex<WillWatch>,
    /// The time of the last tick, if this node lacked a complete replica then. It feeds the metric of unreplicated
    /// time.
    single_at: Mutex<Option<Instant>>,
    /// When to resume a takeover that was paused to let other tasks run.
    resumes_at: Mutex<Option<Instant>>,
    questions: OpenQuestions,
    answers: answering::AnswersInProgress,
    gaps: gaps::IncarnationLossEvidence,
    blocks: blocks::BlockExchange,
    /// The members that leave or are to be forgotten, for as long as a node asks about them.
    given_up: Mutex<ExpiringMap<NodeName, ()>>,
    removals: forgetting::RunningRemovals,
    /// The peers that have confirmed this node's stop.
    told_of_stop: OnceLock<Vec<IncarnationId>>,
    /// A random number that identifies this process. It is gossiped under the key [`PROCESS_IDENTITY_KEY`].
    process: u64,
    life: Mutex<NodeLifecycle>,
    /// Held while steps of the lifecycle state machine are carried out, so that they run in order.
    life_steps: Mutex<()>,
    /// Notified when the recovery after a restart may have to question the other nodes again.
    has_rounds: Notify,
}

impl Replicas {
    #[expect(clippy::too_many_arguments, reason = "these are the parts that it uses")]
    pub(in crate::cluster) fn new(
        context: Arc<ClusterContext>,
        transport: Arc<ClusterTransport>,
        age: Arc<ClusterAge>,
        streams: Arc<ForwardStreams>,
        sets: Arc<ReplicatedSets>,
        catch_all: Arc<CatchAllRoutes>,
        shared: Arc<SharedMessageStore>,
        readers: Arc<CatchUpReaders>,
        heirs: Arc<EndedOriginForwarder>,
        handovers: Arc<Handovers>,
    ) -> Replicas {
        let (config, forget_after) = (&context.config, context.config.gossip.forget_after);
        let times = LifecycleTimeouts {
            join_grace: config.join_grace,
            announcements: config.takeover_timeout,
            forget_after,
        };
        Replicas {
            life: Mutex::new(NodeLifecycle::new(times)),
            keeper: Mutex::new(Keeper::new(forget_after)),
            context,
            transport,
            age,
            streams,
            sets,
            catch_all,
            shared,
            readers,
            heirs,
            handovers,
            own: Mutex::default(),
            acknowledged: watch::Sender::new((0, 0)),
            incoming: IncomingReplicas::default(),
            separation: Mutex::default(),
            wills: Mutex::default(),
            single_at: Mutex::default(),
            resumes_at: Mutex::default(),
            questions: OpenQuestions::default(),
            answers: Default::default(),
            gaps: Default::default(),
            blocks: Default::default(),
            given_up: Mutex::new(ExpiringMap::new(MEMBERS_BEING_FORGOTTEN_MAX, WhenFull::ReplaceEarliest)),
            removals: Default::default(),
            told_of_stop: OnceLock::new(),
            process: getrandom::u64().unwrap_or_default(),
            life_steps: Mutex::default(),
            has_rounds: Notify::new(),
        }
    }

    /// Returns the keys that the node publishes about itself by gossip.
    pub(in crate::cluster) fn published_keys(&self) -> Vec<(String, String)> {
        let returning = (self.recovery_stage() != RecoveryStage::Done)
            .then(|| (RECOVERY_STATUS_KEY.to_owned(), "yes".to_owned()));
        returning
            .into_iter()
            .chain([(PROCESS_IDENTITY_KEY.to_owned(), format!("{:016x}", self.process))])
            .collect()
    }

    /// Returns whether replicas contain sessions and not only wills, going by this node's settings.
    fn are_sessions_replicated(&self) -> bool {
        self.own.lock().scope != Some(ReplicaScope::Wills)
    }

    fn recovery_stage(&self) -> RecoveryStage {
        self.life.lock().settlement()
    }

    /// Returns whether the node stops or leaves.
    pub fn is_stopping(&self) -> bool {
        self.context.phase() == NodePhase::Stopping
    }

    /// Handles a message of this node's keeper, or of a node whose keeper this one is.
    pub(in crate::cluster) fn handle_message(&self, from: &IncarnationId, message: ReplicaMessage<'_>) {
        match message {
            ReplicaMessage::Piece(piece) => self.handle_piece(from, piece),
            ReplicaMessage::Ack(series, pieces, lacks) => self.handle_ack(series, pieces, lacks),
        }
    }

    /// Handles a peer's message of the custody protocol: replicas, takeovers, blocks and recovery after a restart.
    pub(in crate::cluster) fn handle_custody(
        self: &Arc<Self>,
        from: &IncarnationId,
        message: CustodyMessage,
    ) {
        let now = clock::now();
        match message {
            CustodyMessage::Refused(series) => self.handle_refused(series),
            CustodyMessage::Complete(series) => self.context.members.note_replicated(from, series),
            CustodyMessage::AskReturned => self.send_disk_state_to_keeper(from),
            CustodyMessage::Ask(number, question) => self.handle_question(from, number, question),
            CustodyMessage::Held(number, held) => self.questions.handle_answer(number, from, held),
            CustodyMessage::Settled => {
                self.sets.with_replication(now, |it| it.node.handle_settled(from, now))
            }
            CustodyMessage::Taken(notice) => self.context.tell(from, &self.handle_taken(notice)),
            CustodyMessage::TakenAck(replica, wills, is_whole) => {
                self.handle_takeover_notice_ack(replica, &wills, is_whole)
            }
            CustodyMessage::WillPublished(client, claim) => {
                self.context.host.give_up_wills(WillNews::Named(&client, claim))
            }
            CustodyMessage::WantBlock(name) => self.serve_block(from, name),
            CustodyMessage::BlockLater(name) => self.handle_block_deferred(from, name),
            CustodyMessage::Block(name, bytes) => self.handle_block(from, name, bytes),
            CustodyMessage::Reading(message) => {
                let (handovers, asker) = (self.handovers.clone(), from.clone());
                self.readers
                    .handle_read_message(from, message, move || !handovers.departing_to(&asker).is_empty())
            }
            CustodyMessage::AskRoutes => {
                let has_all = self.recovery_stage() == RecoveryStage::Done && !self.streams.are_held();
                self.context
                    .tell(from, &CustodyMessage::Routes(has_all.then(|| self.sets.last_change(ROUTES_SET))));
            }
            CustodyMessage::Routes(routes) => self.streams.handle_routes_reply(from, routes),
            CustodyMessage::RoomForRecords(bytes) => self.handle_history_capacity(from, bytes),
            CustodyMessage::Reserved | CustodyMessage::Reserved1 | CustodyMessage::Reserved2 => {}
            CustodyMessage::Accounted(found, disk) => {
                lost_sessions::report_skipped_sessions_lost(&self.context, &self.sets, from, &found, &disk);
                lost_sessions::report_sessions_lost_before(&self.context, &self.sets, from, &found)
            }
            CustodyMessage::LastStarts(starts) => {
                self.context.update_roster(|roster| starts.iter().for_each(|it| roster.handle_hearsay(it)))
            }
            CustodyMessage::LostClaimsOf(of, claims) => {
                lost_sessions::report_replaced_sessions_lost(&self.context, &of, &claims);
            }
            CustodyMessage::StartEnded(start, evidence) => self.gaps.note(start, evidence),
            CustodyMessage::SessionsLost(of) => {
                let mut lost = self.context.roster().starts_of(&of);
                lost.retain(|start| start != from);
                if self.gaps.is_news(&lost) || self.context.roster().is_unheard(&of) {
                    lost_sessions::report_kept_messages_lost(
                        &self.context,
                        &self.sets,
                        &self.streams,
                        &of,
                        from,
                    )
                }
            }
            CustodyMessage::Heir(message) => self.heirs.handle_inherited_batch_or_ack(from, message),
        }
    }
}
