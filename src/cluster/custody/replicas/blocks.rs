//! Fetches and deletes [blocks](rumormq_storage::backlog), which hold the message bodies of long backlogs. A *run* lists messages
//! without their bodies. Runs move and are replicated at once, and their blocks follow.
//!
//! | message | from, to |
//! |---|---|
//! | `WantBlock`, `Block` | a node that has a run and lacks its block asks one node after the other |
//! | `BlockLater` | a node whose slow link is carrying the block's messages anyway puts the request off |
//! | the question `Blocks` | a node to which no run with these blocks is left asks all others, before it deletes them |
//!
//! So the former owner of a session and its keeper have the blocks until the new owner and its keeper have them. A
//! damaged block is fetched in the same way. A keeper without room declines blocks, and announces whose they are.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_custody::{EMPTY_QUESTION_ROUNDS_NEEDED, NeededBlocks, QuestionRoundPauseRange, ReplicaSummary};
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::{clock, spawn, spawn_in, wakeups};
use rumormq_storage::backlog::UnusedBlock;
use rumormq_wire::BLOCKS_DECLINED_FOR_NODES_KEY;
use rumormq_wire::custody::{CustodyMessage, CustodyQuestion};
use tokio::sync::oneshot;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::Replicas;
use super::questions::PeerQuestionRounds;

/// The time between two checks whether the asked node still answers.
const BLOCK_FETCH_CHECK_EVERY: Duration = Duration::from_millis(200);
/// The time after which a request for a block is first repeated.
const BLOCK_REQUEST_RETRY_AFTER: Duration = Duration::from_millis(500);
/// The longest time for a block to arrive.
const BLOCK_FETCH_TIMEOUT: Duration = Duration::from_secs(30);
/// The lowest assumed rate of a slow path, in bytes a second. The timeouts of a request for a block grow by the time to
/// transfer that block, and those queued before it, at this rate.
const SLOW_PATH_BYTES_PER_SECOND: usize = 2000;
/// A block is lost if all members have said for this time that they do not have it.
const MISSING_BLOCK_LOST_AFTER: Duration = Duration::from_secs(5);
/// The time between two searches for unused blocks.
const UNUSED_BLOCK_SEARCH_EVERY: Duration = Duration::from_millis(500);
/// The least time between two questions about unused blocks in a cluster with sites, where they load the WAN links.
const UNUSED_BLOCK_WAN_QUERY_EVERY: Duration = Duration::from_secs(5);
/// No further block is asked for while this many blocks or bytes are on their way.
const BLOCK_FETCH_IN_FLIGHT_LIMITS: (usize, usize) = (32, 192 << 10);
/// The most blocks in one question.
const BLOCKS_PER_QUESTION_MAX: usize = 32_768;

/// The state of block transfers from and to other nodes. No other lock is taken under this one.
#[derive(Debug, Default)]
pub(super) struct BlockExchange(Mutex<BlockTransfers>);

#[derive(Debug, Default)]
struct BlockTransfers {
    /// The blocks that are asked for, each with the asked node.
    asked: HashMap<(u64, IncarnationId), oneshot::Sender<()>>,
    /// When another node last got a block from this one.
    served_at: Option<Instant>,
    /// The blocks whose messages were recently next to be forwarded over a slow link, each with the time when that was
    /// seen.
    forwarded: HashMap<u64, Instant>,
}

/// Fetches the missing blocks, until the node stops.
pub(in crate::cluster) async fn fetch_blocks(replicas: Arc<Replicas>) {
    let (blocks, mut source, mut searches) = (replicas.context.blocks(), None, JoinSet::new());
    let (mut under_way, mut denied_since) = (HashMap::<u64, usize>::new(), HashMap::<u64, Instant>::new());
    loop {
        while under_way.len() < BLOCK_FETCH_IN_FLIGHT_LIMITS.0
            && under_way.values().sum::<usize>() < BLOCK_FETCH_IN_FLIGHT_LIMITS.1
            && let Some(name) = blocks.next_missing()
        {
            while blocks.is_congested() {
                sleep(BLOCK_FETCH_CHECK_EVERY / 10).await;
            }
            if under_way.insert(name, blocks.size_of(name)).is_none() {
                spawn_in(&mut searches, search(replicas.clone(), name, source.clone()));
            }
        }
        if under_way.is_empty() {
            denied_since.clear();
        }
        let (name, found) = tokio::select! {
            biased;
            Some(Ok(ended)) = searches.join_next() => ended,
            () = blocks.wanted.notified() => continue,
        };
        under_way.remove(&name);
        let have_all_answered = found == BlockSearchResult::Nowhere;
        if let BlockSearchResult::At(node) = found {
            source = Some(node);
        }
        if !blocks.is_missing(name) {
            denied_since.remove(&name);
            continue;
        }
        let is_repeated = denied_since.contains_key(&name);
        let since = denied_since.entry(name).or_insert(clock::now());
        *since = if have_all_answered { *since } else { clock::now() };
        if clock::since(*since) >= MISSING_BLOCK_LOST_AFTER
            || have_all_answered && replicas.transport.is_cluster_of_one()
        {
            blocks.note_no_peer_has_block(name);
            continue;
        }
        blocks.postpone_fetch(name);
        if is_repeated {
            // All missing blocks together are asked for again about every second.
            sleep(5 * BLOCK_FETCH_CHECK_EVERY / denied_since.len().max(5) as u32).await;
        }
    }
}

/// The result of a search for a block.
#[derive(PartialEq)]
enum BlockSearchResult {
    At(IncarnationId),
    /// All members have said that they do not have the block.
    Nowhere,
    /// The block was not found, but not all members have answered.
    NotYet,
}

/// Asks one node after the other for a block, `first` before the others.
async fn search(
    replicas: Arc<Replicas>,
    name: u64,
    first: Option<IncarnationId>,
) -> (u64, BlockSearchResult) {
    // A node that has announced its stop still serves its blocks.
    let mut nodes: Vec<_> =
        replicas.context.peers.all().iter().filter_map(|peer| peer.destination()).collect();
    nodes.retain(|node| replicas.context.answers(node));
    nodes.sort_by_key(|node| (Some(node) != first.as_ref(), replicas.context.is_far(&node.name)));
    // A node that has just started counts, because it has all its blocks, and its recovery may wait for this search.
    // `forget` may wait for the search, too, so a member that is being forgotten need not answer.
    let is_given_up = |name: &NodeName| replicas.given_up.lock().get(name, clock::now()).is_some();
    let mut have_all_answered = replicas.reaches_all_members(is_given_up);
    for node in nodes {
        have_all_answered &= replicas.ask_for_block(&node, name).await;
        replicas.blocks.0.lock().asked.remove(&(name, node.clone()));
        if !replicas.context.blocks().is_missing(name) {
            return (name, BlockSearchResult::At(node));
        }
    }
    (name, if have_all_answered { BlockSearchResult::Nowhere } else { BlockSearchResult::NotYet })
}

/// Deletes the blocks that no node needs any more, until the node stops.
pub(in crate::cluster) async fn run_block_garbage_collection(replicas: Arc<Replicas>) {
    let (blocks, mut asked_at) = (replicas.context.blocks(), clock::now());
    loop {
        wakeups::sleep_to_aligned_tick(UNUSED_BLOCK_SEARCH_EVERY).await;
        let (mut shared, own): (Vec<UnusedBlock>, Vec<_>) =
            blocks.mark_and_list_unused().into_iter().partition(|it| it.is_shared);
        blocks.delete(own.iter().map(|block| block.name));
        let least = if replicas.context.has_sites() { UNUSED_BLOCK_WAN_QUERY_EVERY } else { Duration::ZERO };
        if shared.is_empty() || clock::since(asked_at) < least.max(8 * replicas.context.round_trip()) {
            continue;
        }
        asked_at = clock::now();
        // A member that is unreachable, or has just started, may have a backlog that refers to a block which it has yet
        // to fetch.
        let reaches_all =
            replicas.reaches_all_members(|_| false) && !replicas.context.roster().is_any_recovering();
        shared.retain(|block| reaches_all || !block.is_lent);
        for part in shared.chunks(BLOCKS_PER_QUESTION_MAX) {
            let mut names: BTreeSet<u64> = part.iter().map(|block| block.name).collect();
            let mut asker = PeerQuestionRounds::new(&replicas, QuestionRoundPauseRange::PROMPT);
            for _ in 0..EMPTY_QUESTION_ROUNDS_NEEDED {
                asker.next_round().await;
                let answers = asker
                    .ask_all::<NeededBlocks>(&CustodyQuestion::Blocks(names.iter().copied().collect()))
                    .await;
                blocks.lend(answers.all().flat_map(|needed| &needed.0).copied());
                if !answers.include_all_of(&replicas.context.roster().current(clock::now())) {
                    part.iter().filter(|block| block.is_lent).for_each(|block| _ = names.remove(&block.name));
                }
                names.retain(|name| {
                    answers.are_complete() && !answers.all().any(|needed| needed.0.contains(name))
                });
            }
            blocks.delete(names.into_iter());
        }
    }
}

impl Replicas {
    /// Handles a node's answer to the request for a block.
    pub(super) fn handle_block(&self, from: &IncarnationId, name: u64, bytes: Option<Vec<u8>>) {
        if let Some(bytes) = bytes.filter(|_| self.context.blocks().is_missing(name)) {
            self.context.blocks().insert(name, bytes.into());
        }
        let asked = self.blocks.0.lock().asked.remove(&(name, from.clone()));
        asked.into_iter().for_each(|answered| _ = answered.send(()));
    }

    /// Handles a node's answer that it will not send a block now. The request ends as unanswered, and is repeated
    /// later.
    pub(super) fn handle_block_deferred(&self, from: &IncarnationId, name: u64) {
        self.blocks.0.lock().asked.remove(&(name, from.clone()));
    }

    /// Returns whether this node is ready, and every other member answers. Members for which `except` holds are
    /// ignored.
    fn reaches_all_members(&self, except: impl Fn(&NodeName) -> bool) -> bool {
        let is_there = |name| except(name) || self.context.is_member_responsive(name) != Some(false);
        self.transport.is_ready() && self.context.roster().current(clock::now()).iter().all(is_there)
    }

    /// Asks a node for a block. Returns whether it has answered.
    async fn ask_for_block(&self, node: &IncarnationId, name: u64) -> bool {
        let ((answered, mut answer), began) = (oneshot::channel(), clock::now());
        self.blocks.0.lock().asked.insert((name, node.clone()), answered);
        let is_slow = self
            .context
            .peer(&node.name)
            .is_some_and(|it| it.is_far() || it.delay().may_have_low_bandwidth());
        let size = if is_slow { self.context.blocks().size_of(name) } else { 0 };
        let bytes = (8 * size).min(size + BLOCK_FETCH_IN_FLIGHT_LIMITS.1);
        let (mut due, mut way, transfer) =
            (Duration::ZERO, None, Duration::from_secs((bytes / SLOW_PATH_BYTES_PER_SECOND) as u64));
        while self.context.is_protocol_compatible(node)
            && self.context.answers(node)
            && clock::since(began) < BLOCK_FETCH_TIMEOUT + transfer
        {
            // Repeats the request when the path changes, which loses the request or its answer. Otherwise the pauses
            // grow, so that a slow link does not carry the block many times.
            if std::mem::replace(&mut way, self.context.way_to(node)) != way || clock::since(began) >= due {
                self.context.tell(node, &CustodyMessage::WantBlock(name));
                due = (4 * due)
                    .max(BLOCK_REQUEST_RETRY_AFTER + transfer + 4 * self.context.round_trip_to(node));
            }
            if let Ok(answer) = timeout(BLOCK_FETCH_CHECK_EVERY, &mut answer).await {
                return answer.is_ok();
            }
        }
        false
    }

    /// Sends a block to a node that has asked for it.
    pub(super) fn serve_block(self: &Arc<Self>, to: &IncarnationId, name: u64) {
        let Some(answer) = self.context.try_peer_request_permit() else { return };
        let (replicas, to) = (self.clone(), to.clone());
        spawn(async move {
            if replicas.is_block_being_forwarded(&to.name, name, clock::now()) {
                // Delays the answer, so that the other node does not ask again at once.
                sleep(4 * BLOCK_REQUEST_RETRY_AFTER).await;
                return replicas.context.tell(&to, &CustodyMessage::BlockLater(name));
            }
            let blocks = replicas.context.blocks();
            let bytes = blocks.read_here(name).await;
            // If the block is here but cannot be read now, no answer is sent. An empty answer would mean that it is not
            // here.
            if bytes.is_some() || !blocks.has(name) {
                replicas.context.wait_for_room(&to).await;
                bytes.iter().for_each(|_| replicas.blocks.0.lock().served_at = Some(clock::now()));
                replicas.context.tell(&to, &CustodyMessage::Block(name, bytes.map(|bytes| bytes.to_vec())));
            }
            drop(answer);
        });
    }

    /// Returns whether a block's messages are being forwarded to the node `to` over a slow link anyway. Then `to` will
    /// not need the block, but learns that only later.
    fn is_block_being_forwarded(&self, to: &NodeName, name: u64, now: Instant) -> bool {
        let blocks = self.context.peer(to).map(|peer| peer.blocks_in_slow_transfer(now)).unwrap_or_default();
        let forwarded = &mut self.blocks.0.lock().forwarded;
        forwarded.retain(|_, at| now < *at + BLOCK_FETCH_TIMEOUT);
        forwarded.extend(blocks.iter().take(4 * BLOCK_FETCH_IN_FLIGHT_LIMITS.0).map(|name| (*name, now)));
        !blocks.is_empty() && (blocks.contains(&name) || forwarded.contains_key(&name))
    }

    /// Returns those of the named blocks that this node needs and has not safely stored yet.
    pub(super) fn needed_blocks(&self, names: &[u64]) -> BTreeSet<u64> {
        names
            .iter()
            .copied()
            .filter(|name| self.context.blocks().is_unfetched_or_unwritten(*name))
            .collect::<BTreeSet<_>>()
    }

    /// Waits, before this node stops, until no other node needs any of its blocks. Gives up at `deadline`, or without
    /// one when no block has been fetched for `BLOCK_FETCH_TIMEOUT`.
    pub async fn wait_until_peers_have_blocks(&self, deadline: Option<Instant>) {
        let began = clock::now();
        for part in self.context.blocks().names().chunks(BLOCKS_PER_QUESTION_MAX) {
            let (mut asker, question) = (
                PeerQuestionRounds::new(self, QuestionRoundPauseRange::PROMPT),
                CustodyQuestion::Blocks(part.to_vec()),
            );
            loop {
                asker.next_round().await;
                let is_needed =
                    asker.ask_all::<NeededBlocks>(&question).await.all().any(|needed| !needed.0.is_empty());
                let served_at = self.blocks.0.lock().served_at.unwrap_or(began).max(began);
                if !is_needed || clock::now() >= deadline.unwrap_or(served_at + BLOCK_FETCH_TIMEOUT) {
                    break;
                }
            }
        }
    }

    /// Gossips the names of the nodes whose blocks this keeper has declined for lack of room.
    pub(super) fn announce_declined_blocks(&self, replicas: &[ReplicaSummary]) {
        let nodes =
            replicas.iter().filter(|replica| replica.has_declined).filter_map(|replica| replica.nodes.last());
        let names = Vec::from_iter(nodes.map(|node| node.name.as_str()).collect::<BTreeSet<_>>()).join(" ");
        if !names.is_empty() || self.transport.has_announced(BLOCKS_DECLINED_FOR_NODES_KEY) {
            self.transport.announce(BLOCKS_DECLINED_FOR_NODES_KEY, names);
        }
    }

    /// Returns whether this node's keeper has declined any of this node's blocks for lack of room.
    pub fn has_declined_blocks(&self) -> bool {
        let declined = self
            .keeper_with_complete_replica()
            .map(|keeper| self.context.members.published_by(&keeper).declined);
        declined.is_some_and(|names| names.iter().any(|name| name == self.context.name_of_node().as_str()))
    }
}
