//! Decides what becomes of the copies on this node.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::{Duration, Instant};

use rumormq_gossip::{Incarnation, ReplicaId};

use super::Copies;
use super::own::CopyScope;
use crate::cluster::host::{CopyStage, KeptCopy};
use crate::cluster::observe::Work;
use crate::cluster::wire::custody::{CopyId, CustodyMessage, DiskState, Outdated};

/// The keeper delivers the streams of a node that is away for this time.
const STREAMS_AFTER: Duration = Duration::from_secs(2);
/// The connections of a node that is away for this time count as lost.
const WILLS_AFTER: Duration = Duration::from_secs(10);
/// A node that is away for this time is not expected back soon. Its keeper takes its sessions.
const TAKE_AFTER: Duration = Duration::from_secs(60);
/// The time after a split in which a keeper has told which wills it has published.
const TOLD_WITHIN: Duration = Duration::from_secs(5);
/// The time between two messages about one copy.
const TELL_EVERY: Duration = Duration::from_millis(300);

/// This node's observations of the nodes whose copies it has.
#[derive(Debug, Default)]
pub(super) struct Watches {
    pub copies: BTreeMap<CopyId, Watch>,
    /// Since when this node sees fewer than half of the members.
    minority_since: Option<Instant>,
    /// The last time in which it has assumed that it is itself cut off, with the time until keepers have reported.
    cut_off: Option<Range<Instant>>,
    /// The last time in which a member of this site could not be reached, with the time until keepers have reported.
    apart: Option<Range<Instant>>,
    /// The starts that have settled without knowing of a copy here.
    settled_early: BTreeSet<ReplicaId>,
    last_tick: Option<Instant>,
}

/// This node's observations of a copy's node.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Watch {
    /// Since when the node does not answer.
    away_since: Option<Instant>,
    /// As `away_since`, without the time in which this node assumed that it is itself cut off.
    lost_since: Option<Instant>,
    /// Since when the node's next start can be reached.
    back_since: Option<Instant>,
    told_at: Option<Instant>,
    has_streams: bool,
    /// The time after [`WILLS_AFTER`] at which the next will is due.
    next_will: Duration,
    /// The latest start of the node that has said what its disk has, and how much of that the copy outdates. That holds
    /// for no later start, whose disk also has what this one has acknowledged.
    pub outdates: Option<(Incarnation, Outdated)>,
    /// Whether the copy is to be taken over now.
    pub is_wanted: bool,
}

impl Copies {
    /// Notes that a start has settled. Returns whether the routes of its earlier starts may go now. The sessions in a copy
    /// here need them until they are taken over.
    pub(in crate::cluster) fn admit_settled(&self, start: &ReplicaId) -> bool {
        let is_untaken = |KeptCopy { head, .. }: &KeptCopy| {
            head.of.name == start.name
                && head.of < *start
                && head.parent.is_none()
                && head.stage < CopyStage::Taken
        };
        let waits = self.context.host.copies().iter().any(is_untaken);
        if waits {
            self.watches.lock().settled_early.insert(start.clone());
        }
        !waits
    }

    /// Returns whether a client that was last heard at this time has fallen silent together with most other nodes. Then
    /// this node has probably lost its network, and its keeper publishes the client's will.
    pub fn is_cut_off_from(&self, heard: Instant, now: Instant) -> bool {
        self.watches.lock().cut_off.as_ref().is_some_and(|time| heard <= time.start && now < time.end)
    }

    /// Returns whether a copy was compared with the disk of its node's next start.
    pub(in crate::cluster) fn is_judged(&self, copy: CopyId) -> bool {
        self.watches.lock().copies.get(&copy).is_some_and(|it| it.outdates.is_some())
    }

    /// Handles the copies on this node. Called periodically. Returns whether a takeover has run out of time.
    pub(in crate::cluster) fn handle_tick(&self, now: Instant) -> bool {
        let copies = self.context.host.copies();
        self.announce_declined(&copies);
        let is_any_away = copies.iter().any(|copy| !self.context.answers(&copy.head.of));
        let is_minority = (is_any_away || !self.context.reaches_all()) && self.is_minority(now);
        let mut mates = self
            .context
            .peers
            .all()
            .into_iter()
            .filter(|it| !it.is_far() && it.name() != self.context.name_of_node());
        let is_apart = mates.any(|mate| !mate.is_reachable());
        let (waits, last_tick) = {
            let mut watches = self.watches.lock();
            watches.copies.retain(|id, _| copies.iter().any(|copy| copy.id == *id));
            watches.minority_since = is_minority.then(|| watches.minority_since.unwrap_or(now));
            let waits =
                watches.minority_since.is_some_and(|since| now < since + self.context.config.minority_wait);
            if let Some(since) = watches.minority_since.filter(|_| waits) {
                watches.cut_off = Some(since..now + TOLD_WITHIN);
            }
            if is_apart {
                let since = watches.apart.take().filter(|time| now < time.end).map_or(now, |time| time.start);
                watches.apart = Some(since..now + TOLD_WITHIN);
            }
            (waits, watches.last_tick.replace(now))
        };
        let (mut untaken, mut is_cut_short) = (0, false);
        for copy in &copies {
            // The silence of another site is no sign that its nodes are lost.
            if self.review_copy(copy, waits || self.context.is_far(&copy.head.of.name), now) {
                untaken += copy.sessions;
                is_cut_short |= self.take_over(copy, now);
            }
        }
        let settled = std::mem::take(&mut self.watches.lock().settled_early);
        for start in settled.iter().filter(|start| self.admit_settled(start)) {
            self.sets.with_replication(now, |it| it.node.handle_settled(start, now));
        }
        self.context.work.note(Work::Takeover, untaken, now);
        self.incoming
            .retain(|from| copies.iter().any(|copy| copy.head.of == *from) || self.context.has_way_to(from));
        let wants_copy = self.own.lock().scope == Some(CopyScope::Sessions);
        if wants_copy
            && self.whole_keeper().is_none()
            && (self.has_site_mates() || self.context.site().copies_across)
        {
            let time = now.saturating_duration_since(last_tick.unwrap_or(now));
            self.context.counters.single_copy_seconds.inc_by(time.as_secs_f64());
        }
        is_cut_short
    }

    /// Returns whether a keeper may be about to say that it has taken over this node's state: after a start, or a long split.
    pub fn awaits_notice(&self, now: Instant) -> bool {
        let is_long = |time: &Range<Instant>| now < time.end && time.end >= time.start + TAKE_AFTER;
        let was_apart = self.watches.lock().apart.as_ref().is_some_and(is_long);
        self.context.is_returning() || was_apart && self.sets.has_met_lately(now)
    }

    /// Returns whether this node sees fewer than half of the members of its site. Those that have announced a stop do not count.
    pub fn is_minority(&self, now: Instant) -> bool {
        let mut others = self.sets.askable(self.transport.recent_members(now));
        others.retain(|name, _| !self.context.is_far(name));
        let seen = others.values().flatten().filter(|replica| self.context.answers(replica)).count();
        2 * (seen + 1) < others.len() + 1
    }

    /// Returns whether this node answers for a copy: no keeper that has passed it on does. A keeper that stops does not.
    pub(super) fn answers_for(&self, copy: &KeptCopy) -> bool {
        let me = self.context.me();
        let is_away = |node: &ReplicaId| {
            *node != me && !(self.context.answers(node) && self.context.is_reachable(node))
        };
        !copy.head.is_arriving && copy.head.of != me && copy.nodes.iter().skip(1).all(is_away)
    }

    /// Does what is due for a copy. With `waits`, this node assumes that it is itself cut off. Returns whether
    /// the copy is to be taken over.
    fn review_copy(&self, copy: &KeptCopy, waits: bool, now: Instant) -> bool {
        let (host, head) = (&self.context.host, &copy.head);
        let is_alone =
            !head.is_arriving && copy.nodes.last().is_some_and(|node| !self.context.is_reachable(node));
        // A node that stops takes no further batch, and ends its links.
        if !self.is_stopping() {
            host.note_silent(copy.id, is_alone);
        }
        host.pass_on(copy.id, is_alone);
        if head.stage < CopyStage::Retired && self.is_replaced(copy) {
            host.retire_copy(copy.id);
            return false;
        }
        if head.parent.is_none() && head.of == self.context.me() {
            host.forget_copy(copy.id);
            return false;
        }
        if !self.answers_for(copy) || self.is_stopping() {
            self.watches.lock().copies.remove(&copy.id);
            return false;
        }
        let present = match head.of.name == *self.context.name_of_node() {
            true => Some(self.context.me()),
            false => self.context.peers.destination(head.of.name.as_str()),
        };
        let watch = self.note_presence(copy, present.as_ref().is_some_and(|it| *it != head.of), waits, now);
        if let Some(present) = &present
            && watch.told_at.is_none_or(|told_at| now >= told_at + TELL_EVERY)
            && self.talk_to(present, copy, watch)
        {
            self.change_watch(copy.id, |watch| watch.told_at = Some(now));
        }
        let since = |since: Option<Instant>| {
            since.map_or(Duration::ZERO, |since| now.saturating_duration_since(since))
        };
        let (lost_for, has_left) = (since(watch.lost_since), self.sets.node().has_left(&head.of));
        // The next start may have the state on its disk.
        let is_undecided = watch.back_since.is_some() && watch.outdates.is_none() && !watch.is_wanted;
        if head.stage < CopyStage::Taken && since(watch.away_since) >= STREAMS_AFTER && !watch.has_streams {
            host.inherit_streams(copy.id);
            self.change_watch(copy.id, |watch| watch.has_streams = true);
        }
        if copy.has_wills && !is_undecided && lost_for >= WILLS_AFTER + watch.next_will {
            let next = host.publish_wills(copy.id, lost_for - WILLS_AFTER).unwrap_or_default();
            self.change_watch(copy.id, |watch| watch.next_will = next);
        }
        if head.stage < CopyStage::Taken {
            return watch.is_wanted || has_left || lost_for >= TAKE_AFTER && !is_undecided;
        }
        if !copy.has_wills {
            // A node that the operator has had forgotten may only be cut off.
            let is_gone = has_left && !copy.has_published
                || since(watch.away_since) >= self.context.config.gossip.forget_after;
            if is_gone || !copy.has_published && !head.has_to_report {
                host.forget_copy(copy.id);
            }
        }
        false
    }

    /// Returns whether the copy's node has a complete copy with a higher number.
    fn is_replaced(&self, copy: &KeptCopy) -> bool {
        let published = self.context.members.published_by(&copy.head.of);
        if published.copied == Some(copy.head.series) && !copy.head.is_complete {
            self.context.host.change_copy(copy.id, |head| head.is_complete = true);
        }
        published.copied.is_some_and(|complete| copy.head.series < complete)
    }

    fn note_presence(&self, copy: &KeptCopy, is_back: bool, waits: bool, now: Instant) -> Watch {
        let is_away = !self.context.answers(&copy.head.of);
        self.change_watch(copy.id, |watch| {
            watch.away_since = is_away.then(|| watch.away_since.unwrap_or(now));
            watch.lost_since =
                (is_away && (!waits || watch.is_wanted)).then(|| watch.lost_since.unwrap_or(now));
            watch.back_since = is_back.then(|| watch.back_since.unwrap_or(now));
            if !is_away {
                (watch.has_streams, watch.next_will) = (false, Duration::ZERO);
            }
            *watch
        })
    }

    pub(super) fn change_watch<T>(&self, copy: CopyId, change: impl FnOnce(&mut Watch) -> T) -> T {
        change(self.watches.lock().copies.entry(copy).or_default())
    }

    /// Tells or asks the present incarnation of a copy's node what is due. Returns whether anything was.
    fn talk_to(&self, present: &ReplicaId, copy: &KeptCopy, watch: Watch) -> bool {
        let is_same = *present == copy.head.of;
        if is_same && copy.head.stage > CopyStage::Intact && copy.head.parent.is_none() {
            self.context.tell(present, &CustodyMessage::Refused(copy.head.series));
        }
        let outdates = watch.outdates.filter(|(start, _)| *start == present.incarnation).map(|(_, it)| it);
        if is_same || outdates.is_some() {
            return self.tell_taken(present, copy, outdates.unwrap_or(Outdated::Nothing));
        }
        if present.name == *self.context.name_of_node() {
            self.judge_copy(copy, present.incarnation, &self.disk_state());
        } else {
            self.context.tell(present, &CustodyMessage::AskReturned);
        }
        true
    }

    /// Compares a copy with the state that a later start of its node has. Drops the copy if that has all of it.
    pub(super) fn judge_copy(&self, copy: &KeptCopy, start: Incarnation, disk: &DiskState) {
        if self.change_watch(copy.id, |watch| watch.outdates.is_some_and(|(judged, _)| judged >= start)) {
            return;
        }
        let on_disk = disk.batches.iter().find(|(of, _)| *of == copy.head.of).map(|(_, batch)| *batch);
        let is_covered = if copy.batch.is_some() { on_disk >= copy.batch } else { disk.is_restored };
        tracing::debug!(of = %copy.head.of, copy = ?copy.batch, ?on_disk, is_covered, "the node of a copy is back");
        if copy.head.stage < CopyStage::Taken {
            match on_disk {
                _ if is_covered => self.context.host.retire_copy(copy.id),
                Some(batch) => self.context.host.skip_unchanged(copy.id, batch),
                None => {}
            }
        }
        let outdates =
            self.context.host.outdates(copy.id, disk.batches.iter().max()).unwrap_or(Outdated::Nothing);
        self.change_watch(copy.id, |watch| {
            (watch.outdates, watch.is_wanted, watch.told_at) = (Some((start, outdates)), !is_covered, None);
        });
    }
}
