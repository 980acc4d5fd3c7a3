//! Decides what becomes of the copies that a node has of other nodes.
//!
//! | the copy's node | its keeper |
//! |---|---|
//! | has a newer whole copy | retires the copy |
//! | is away | delivers its streams, then publishes its wills, then takes over |
//! | has started again | asks what its disk has. It retires the copy if that has all, and takes over otherwise |
//! | is there after any of this | tells it what was taken, and then forgets the copy |

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{Incarnation, ReplicaId};

use super::{CopyId, CopyStage, FoundState, KeptCopy, Outdated};

/// The keeper delivers the streams of a node that is away for this time.
const STREAMS_AFTER: Duration = Duration::from_secs(2);
/// The connections of a node that is away for this time count as lost.
const WILLS_AFTER: Duration = Duration::from_secs(10);
/// The time between two messages about one copy, beside two round trips.
const TELL_EVERY: Duration = Duration::from_millis(300);

/// A node as the keeper of others.
#[derive(Debug)]
pub struct Keeper {
    watches: BTreeMap<CopyId, Watch>,
    /// The starts that have settled without knowing of a copy here.
    settled_early: BTreeSet<ReplicaId>,
    /// The time for which a node that is away is still to be told what was taken.
    forget_after: Duration,
}

/// The keeper's present observations of a copy's node.
#[derive(Clone, Debug)]
pub struct Sighting {
    /// This node's duty for the copy.
    pub duty: Duty,
    /// The start of the node to which there is a way.
    pub present: Option<ReplicaId>,
    /// Whether the start that has sent the copy answers.
    pub answers: bool,
    /// Whether that start has left, or is forgotten.
    pub has_left: bool,
    /// The number of its last whole copy.
    pub whole: Option<u64>,
    /// The round trip to the node.
    pub round_trip: Duration,
}

/// A node's duty for a copy that it has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Duty {
    /// It answers for the copy.
    Answers,
    /// It answers for the copy, but takes no silence for a loss: it may be cut off itself.
    Waits,
    /// Another keeper answers for the copy, or will.
    Stores,
    /// The copy is of its own present start.
    Owns,
}

/// The next thing to do with a copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeeperStep {
    /// Notes that its node has sent all of it.
    NoteWhole,
    /// Drops its contents.
    Retire,
    /// Drops all of it.
    Forget,
    /// Tells its node that it cannot be continued.
    Refuse,
    /// Asks this later start what its disk has. [`Keeper::handle_disk`] takes the answer.
    AskDisk(ReplicaId),
    /// Leaves out the sessions that have not changed after this batch.
    SkipUnchanged(u64),
    /// Finds how much it outdates of a disk. [`Keeper::handle_compared`] takes the result.
    Compare(Comparison),
    /// Tells this start what was taken, and how much of its disk that outdates.
    Tell(ReplicaId, Outdated),
    /// Becomes the heir of its streams.
    InheritStreams,
    /// Publishes the wills with at most this delay. [`Keeper::handle_wills`] takes the shortest delay that is left.
    PublishWills(Duration),
    /// Takes over its next sessions, or the rest.
    TakeOver,
}

/// The disk of a later start, as it relates to a copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The last start that the disk has, with its last batch.
    pub last: Option<(ReplicaId, u64)>,
    start: Incarnation,
    is_covered: bool,
}

#[derive(Debug, Default)]
struct Watch {
    /// Since when the node does not answer.
    away_since: Option<Instant>,
    /// Like `away_since`, without the time in which this node assumed that it is itself cut off.
    lost_since: Option<Instant>,
    told_at: Option<Instant>,
    refused_at: Option<Instant>,
    has_streams: bool,
    /// The time after [`WILLS_AFTER`] at which the next will is due.
    next_will: Duration,
    /// The latest start of the node that has said what its disk has, and how much of that the copy outdates. That holds
    /// for no later start, whose disk also has what this one has acknowledged.
    outdates: Option<(Incarnation, Outdated)>,
    /// Whether the copy is to be taken over now.
    is_wanted: bool,
}

impl Keeper {
    /// A node that is away for this time is not expected back soon. Its keeper takes its sessions.
    pub const TAKE_AFTER: Duration = Duration::from_secs(60);

    /// Creates the keeper of a node that has just started.
    pub fn new(forget_after: Duration) -> Keeper {
        Keeper { watches: BTreeMap::new(), settled_early: BTreeSet::new(), forget_after }
    }

    /// Returns the steps that are due for a copy. Call this periodically.
    pub fn handle_sighting(&mut self, copy: &KeptCopy, seen: &Sighting, now: Instant) -> Vec<KeeperStep> {
        let (head, mut steps) = (&copy.head, Vec::new());
        let is_in_use = head.stage < CopyStage::Retired;
        let is_replaced = seen.whole > Some(head.series);
        if is_in_use && seen.whole == Some(head.series) && !head.is_complete {
            steps.push(KeeperStep::NoteWhole);
        }
        match seen.duty {
            _ if is_in_use && is_replaced => steps.push(KeeperStep::Retire),
            Duty::Owns => steps.push(KeeperStep::Forget),
            Duty::Stores => _ = self.watches.remove(&copy.id),
            Duty::Answers | Duty::Waits => {
                let watch = self.watches.entry(copy.id).or_default();
                watch.note_presence(seen, now);
                watch.talk(copy, seen, &mut steps, now);
                watch.stand_in(copy, seen, &mut steps, now);
                steps.extend(watch.is_done(copy, seen, self.forget_after, now).then_some(KeeperStep::Forget));
            }
        }
        let goes = steps.iter().any(|step| matches!(step, KeeperStep::Retire | KeeperStep::Forget));
        assert!(
            !goes || is_replaced || !copy.is_untaken() || seen.duty == Duty::Owns,
            "a copy goes whose content no other place has"
        );
        steps
    }

    /// Handles the state that a later start of a copy's node has found. Each start is compared once.
    pub fn handle_disk(&mut self, copy: &KeptCopy, start: Incarnation, disk: &FoundState) -> Vec<KeeperStep> {
        if self.watches.entry(copy.id).or_default().outdates.is_some_and(|(judged, _)| judged >= start) {
            return Vec::new();
        }
        let on_disk = disk.batch_of(&copy.head.of);
        let is_covered = if copy.batch.is_some() { on_disk >= copy.batch } else { disk.is_restored };
        let trim = if is_covered { Some(KeeperStep::Retire) } else { on_disk.map(KeeperStep::SkipUnchanged) };
        let comparison = Comparison { last: disk.batches.iter().max().cloned(), start, is_covered };
        trim.filter(|_| copy.is_untaken()).into_iter().chain([KeeperStep::Compare(comparison)]).collect()
    }

    /// Handles the result of [`KeeperStep::Compare`].
    pub fn handle_compared(&mut self, copy: CopyId, with: &Comparison, outdates: Outdated) {
        let watch = self.watches.entry(copy).or_default();
        (watch.outdates, watch.is_wanted, watch.told_at) =
            (Some((with.start, outdates)), !with.is_covered, None);
    }

    /// Handles the result of [`KeeperStep::PublishWills`].
    pub fn handle_wills(&mut self, copy: CopyId, next_delay: Duration) {
        self.watches.entry(copy).or_default().next_will = next_delay;
    }

    /// Notes that a copy's node will not come back, as `asker` says. Returns whether that has to wait for this keeper.
    /// With `passes_on`, this node stops, and leaves its copies to its own keeper. It may have none, so only the copy's own
    /// node goes on then: that has still to find a keeper.
    pub fn handle_given_up(&mut self, copy: &KeptCopy, asker: &ReplicaId, passes_on: bool) -> bool {
        self.watches.entry(copy.id).or_default().is_wanted = true;
        copy.is_untaken() && !(passes_on && asker.name == copy.head.of.name)
    }

    /// Notes that a start has settled. Returns whether the routes of its earlier starts may go now. The sessions in
    /// these copies need them until they are taken over.
    pub fn handle_settled(&mut self, start: &ReplicaId, copies: &[KeptCopy]) -> bool {
        let waits = need_routes(copies, start);
        self.settled_early.extend(waits.then(|| start.clone()));
        !waits
    }

    /// Handles the copies that are left. Returns the starts that have settled, and whose earlier routes may go by now.
    pub fn handle_copies(&mut self, copies: &[KeptCopy]) -> Vec<ReplicaId> {
        self.watches.retain(|id, _| copies.iter().any(|copy| copy.id == *id));
        self.settled_early.extract_if(.., |start| !need_routes(copies, start)).collect()
    }

    /// Returns whether a copy was compared with the disk of its node's next start.
    pub fn is_judged(&self, copy: CopyId) -> bool {
        self.watches.get(&copy).is_some_and(|watch| watch.outdates.is_some())
    }
}

impl Watch {
    fn note_presence(&mut self, seen: &Sighting, now: Instant) {
        let is_lost = !seen.answers && (seen.duty == Duty::Answers || self.is_wanted);
        self.away_since = (!seen.answers).then(|| self.away_since.unwrap_or(now));
        self.lost_since = is_lost.then(|| self.lost_since.unwrap_or(now));
        if seen.answers {
            (self.has_streams, self.next_will) = (false, Duration::ZERO);
        }
    }

    /// Adds the messages for the present start of the copy's node.
    fn talk(&mut self, copy: &KeptCopy, seen: &Sighting, steps: &mut Vec<KeeperStep>, now: Instant) {
        let is_due =
            |last: Option<Instant>| last.is_none_or(|at| now >= at + TELL_EVERY + 2 * seen.round_trip);
        let Some(present) = seen.present.clone().filter(|_| is_due(self.told_at)) else { return };
        let is_same = present == copy.head.of;
        if is_same
            && copy.head.stage > CopyStage::Intact
            && copy.head.parent.is_none()
            && is_due(self.refused_at)
        {
            self.refused_at = Some(now);
            steps.push(KeeperStep::Refuse);
        }
        let outdates = self.outdates.filter(|(start, _)| *start == present.incarnation).map(|(_, it)| it);
        steps.push(match outdates.or(is_same.then_some(Outdated::Nothing)) {
            None => KeeperStep::AskDisk(present),
            Some(outdates) if copy.has_news() => KeeperStep::Tell(present, outdates),
            Some(_) => return,
        });
        self.told_at = Some(now);
    }

    /// Adds the work that the keeper does in the place of the copy's node.
    fn stand_in(&mut self, copy: &KeptCopy, seen: &Sighting, steps: &mut Vec<KeeperStep>, now: Instant) {
        // The next start may have the state on its disk.
        let is_back = seen.present.as_ref().is_some_and(|present| *present != copy.head.of);
        let is_undecided = is_back && self.outdates.is_none() && !self.is_wanted;
        let lost_for = passed(self.lost_since.filter(|_| !is_undecided), now);
        if copy.is_untaken() && passed(self.away_since, now) >= STREAMS_AFTER && !self.has_streams {
            self.has_streams = true;
            steps.push(KeeperStep::InheritStreams);
        }
        if copy.has_wills && lost_for >= WILLS_AFTER + self.next_will {
            steps.push(KeeperStep::PublishWills(lost_for - WILLS_AFTER));
        }
        if copy.is_untaken() && (self.is_wanted || seen.has_left || lost_for >= Keeper::TAKE_AFTER) {
            steps.push(KeeperStep::TakeOver);
        }
    }

    fn is_done(&self, copy: &KeptCopy, seen: &Sighting, forget_after: Duration, now: Instant) -> bool {
        // A node that the operator has had forgotten may only be cut off.
        let is_gone = seen.has_left && !copy.has_published || passed(self.away_since, now) >= forget_after;
        !copy.is_untaken() && !copy.has_wills && (is_gone || !copy.has_news())
    }
}

/// Returns whether any of these copies needs the routes of a start before this one.
fn need_routes(copies: &[KeptCopy], start: &ReplicaId) -> bool {
    let mut heads = copies.iter().filter(|copy| copy.is_untaken()).map(|copy| &copy.head);
    heads.any(|head| head.of.name == start.name && head.of < *start && head.parent.is_none())
}

fn passed(since: Option<Instant>, now: Instant) -> Duration {
    since.map_or(Duration::ZERO, |since| now.saturating_duration_since(since))
}
