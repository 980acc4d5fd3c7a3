//! The roster: what this node knows of each member, in one record. It is pure: `now` is an argument.
//!
//! For example, node `b` crashes and is [`Standing::Unreachable`]. After `forget_after`, it is [`Standing::Awaited`] if it
//! owns a persistent session, and otherwise [`Standing::Missing`]. When it starts again, it is [`Standing::Arriving`]
//! until this node has its changes, and then [`Standing::Present`].
//!
//! A member with a data directory keeps its record until it leaves, or an operator has it forgotten. So both sides of a
//! partition find each other after any time. `handle_*` takes input, and the other methods only read.

mod contacts;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{Incarnation, IncarnationId, MemberState, NodeName};
use rumormq_storage::store::{CleanStop, StoredMembers};

use crate::sites::MULTI_SITE_MEMBERS_MAX;
use contacts::Contact;

/// The time between two checks whether a member that has long been unreachable still owns a persistent session.
const AWAITED_SESSIONS_CHECK_EVERY: Duration = Duration::from_secs(10);
/// How long tombstones are kept after the last unreachable member has returned, so that it receives them.
const TOMBSTONE_TTL_AFTER_NODE_RETURN: Duration = Duration::from_secs(600);

/// The members of the cluster. The record under this node's own name has its earlier starts.
#[derive(Clone, Debug)]
pub struct Roster {
    me: NodeName,
    times: RosterTimes,
    members: BTreeMap<NodeName, Member>,
    /// The last start of each node that has left. A later start of that name is a member again.
    left: BTreeMap<NodeName, Incarnation>,
    epoch: u64,
    last_return: Option<Instant>,
    last_end: Option<Instant>,
    has_seen_departure: bool,
    /// Whether any member has been down for `forget_after` since this node started.
    has_had_overdue: bool,
    /// Until when tombstones are kept for members that are down, or have been.
    tombstones_until: Option<Instant>,
    is_any_down: bool,
}

/// The settings that the roster goes by.
#[derive(Clone, Copy, Debug)]
pub struct RosterTimes {
    /// How long the routes of a member that is down count.
    pub forget_after: Duration,
    /// How long messages wait for the persistent sessions of a member that is down.
    pub wait_for: Duration,
    /// How long this node looks for a member without a data directory.
    pub search_for: Duration,
}

/// The state of a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// It is alive. It was dead or unknown before, and its routes and claims may still be on their way.
    Arriving,
    /// It is alive, and this node has had all its routes and claims.
    Present,
    /// It has announced its stop, and no later start is known.
    Stopped,
    /// It does not answer, and its routes count.
    Unreachable,
    /// It has not answered for `forget_after`, or since this node started. Messages wait for its persistent sessions.
    Awaited,
    /// It is remembered, but nothing waits for it.
    Missing,
    /// It has left, or an operator has had it forgotten.
    Left,
}

/// The verdict on a start that has been down for `forget_after`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OverdueVerdict {
    /// Begin to wait for its persistent sessions only.
    Await,
    /// Go on waiting.
    Keep,
    /// Drop it from the replicated sets.
    Forget,
}

#[derive(Clone, Debug, Default)]
struct Member {
    /// Its starts that are in the replicated sets, the oldest first.
    starts: Vec<Start>,
    /// Its last start, if this process has not seen that alive, or the replicated sets have dropped it.
    missing: Option<Incarnation>,
    /// The last value of `missing`, after the member has come back.
    was_missing: Option<Incarnation>,
    contact: Option<Contact>,
    stop: Option<CleanStop>,
    is_arriving: bool,
    /// Whether its whole site is unreachable. It may well be alive.
    is_behind_silent_site: bool,
    /// Whether no node can tell its routes.
    has_unknown_routes: bool,
    /// Whether it may have sessions that no other node has. Dropping their messages is then a loss.
    has_only_sessions: bool,
}

#[derive(Clone, Debug)]
struct Start {
    id: IncarnationId,
    state: Option<MemberState>,
    /// Whether this process has seen it alive.
    was_live: bool,
    /// If it is awaited, when to check next whether it still has persistent sessions.
    next_check: Option<Instant>,
}

impl Roster {
    /// Creates the roster of a node that starts, with the members from before its restart.
    pub(crate) fn new(me: NodeName, stored: &StoredMembers, times: RosterTimes, now: Instant) -> Roster {
        let mut members = BTreeMap::<NodeName, Member>::new();
        for (name, contact) in Contact::restore(stored, times.search_for, now) {
            let stop = stored.stops.get(&name).cloned();
            members.insert(name, Member { contact: Some(contact), stop, ..Member::default() });
        }
        for start in &stored.last_starts {
            members.entry(start.name.clone()).or_default().note_missing(start.incarnation);
        }
        let mut roster = Roster {
            me,
            times,
            members,
            left: BTreeMap::new(),
            epoch: 0,
            last_return: None,
            last_end: None,
            has_seen_departure: false,
            has_had_overdue: false,
            tombstones_until: None,
            is_any_down: false,
        };
        roster.handle_starts([], stored.departed.iter().cloned(), now);
        roster
    }

    /// Handles a change of the replicated sets: all their `starts` in order, and the starts that have `left`.
    pub fn handle_starts(
        &mut self,
        starts: impl IntoIterator<Item = (IncarnationId, Option<MemberState>)>,
        left: impl IntoIterator<Item = IncarnationId>,
        now: Instant,
    ) {
        self.left = left.into_iter().map(|it| (it.name, it.incarnation)).collect::<BTreeMap<_, _>>();
        let mut new = BTreeMap::<NodeName, Vec<Start>>::new();
        for (id, state) in starts {
            self.members.entry(id.name.clone()).or_default();
            new.entry(id.name.clone()).or_default().push(Start {
                id,
                state,
                was_live: false,
                next_check: None,
            });
        }
        let (mut has_return, mut has_end) = (false, false);
        for (name, member) in &mut self.members {
            let former = std::mem::replace(&mut member.starts, new.remove(name).unwrap_or_default());
            let mut is_back = false;
            for start in &mut member.starts {
                let before = former.iter().find(|it| it.id == start.id);
                start.next_check = before.and_then(|it| it.next_check).filter(|_| !start.is_live());
                start.was_live = start.is_live() || before.is_some_and(|it| it.was_live);
                is_back |= start.is_live() && !before.is_some_and(Start::is_live);
            }
            for ended in former.iter().filter(|it| member.starts.iter().all(|start| start.id != it.id)) {
                has_end = true;
                let is_last = member.starts.is_empty() && *name != self.me;
                if is_last && !member.is_diskless() {
                    member.missing = member.missing.max(Some(ended.id.incarnation));
                } else if member.missing <= Some(ended.id.incarnation) {
                    member.was_missing = member.missing.take().or(member.was_missing);
                }
            }
            if member.is_live() {
                (member.was_missing, member.has_only_sessions) =
                    (member.missing.take().or(member.was_missing), false);
            }
            member.is_arriving = member.is_live() && (member.is_arriving || is_back);
            let last = member.last_start();
            member.stop.take_if(|stop| last > Some(stop.start));
            has_return |= is_back;
        }
        self.epoch += u64::from(has_return || has_end);
        self.last_return = has_return.then_some(now).or(self.last_return);
        self.last_end = has_end.then_some(now).or(self.last_end);
        for name in Vec::from_iter(self.members.keys().filter(|name| self.has_left(name)).cloned()) {
            self.has_seen_departure = true;
            self.members.remove(&name);
        }
        self.remove_empty_records();
    }

    /// Handles the news that this node has the routes and claims of an arriving member.
    pub fn handle_arrived(&mut self, name: &NodeName) {
        self.update(name, |member| member.is_arriving = false);
    }

    /// Handles the last start that a peer knows of a member that is down.
    pub fn handle_hearsay(&mut self, start: &IncarnationId) {
        let is_news = start.name != self.me
            && start.incarnation <= Incarnation::MAX_HEARSAY
            && self.left.get(&start.name) < Some(&start.incarnation)
            && self.members.get(&start.name).map_or(self.members.len() < MULTI_SITE_MEMBERS_MAX, |it| {
                it.starts.is_empty() && it.missing < Some(start.incarnation)
            });
        if is_news {
            self.members.entry(start.name.clone()).or_default().note_missing(start.incarnation);
        }
    }

    /// Handles what a member has left behind at its stop. It counts until a later start is known.
    pub fn handle_stop(&mut self, name: &NodeName, stop: CleanStop) {
        self.update(name, |member| member.stop = (member.last_start() <= Some(stop.start)).then_some(stop));
    }

    /// Handles the members of the sites that cannot be reached.
    pub(crate) fn handle_silent_sites(&mut self, names: &BTreeSet<NodeName>) {
        self.members.iter_mut().for_each(|(name, it)| it.is_behind_silent_site = names.contains(name));
    }

    /// Handles the beginning or the end of the time in which no node can tell a member's routes.
    pub fn handle_unknown_routes(&mut self, name: &NodeName, are_unknown: bool) {
        if !self.has_left(name) {
            let member = self.members.entry(name.clone()).or_default();
            member.has_unknown_routes = are_unknown;
            member.has_only_sessions |= are_unknown && member.starts.is_empty() && *name != self.me;
            self.remove_empty_records();
        }
    }

    /// Handles a start that has been down for this long, which is at least `forget_after`. `has_sessions` says whether
    /// its node owns a persistent session with a route.
    pub fn handle_overdue(
        &mut self,
        id: &IncarnationId,
        down_for: Duration,
        has_sessions: bool,
        now: Instant,
    ) -> OverdueVerdict {
        self.has_had_overdue = true;
        let Some(member) = self.members.get_mut(&id.name) else { return OverdueVerdict::Forget };
        let Some(start) = member.starts.iter_mut().find(|it| it.id == *id) else {
            return OverdueVerdict::Forget;
        };
        member.has_only_sessions = member.is_behind_silent_site || has_sessions;
        match member.has_only_sessions && down_for < self.times.wait_for {
            false => OverdueVerdict::Forget,
            true if start.next_check.replace(now + AWAITED_SESSIONS_CHECK_EVERY).is_some() => {
                OverdueVerdict::Keep
            }
            true => OverdueVerdict::Await,
        }
    }

    /// Handles the end of the stream to a member. Returns whether the messages in it are lost.
    pub fn handle_stream_end(&mut self, name: &NodeName) -> bool {
        let is_lost = self.members.get_mut(name).is_some_and(|it| std::mem::take(&mut it.has_only_sessions));
        self.remove_empty_records();
        is_lost
    }

    /// Handles the passing of time, for a process that has `started` then. Awaited members count as met, so that they are
    /// members after a restart, too. Returns until when to keep tombstones, if that has changed.
    pub fn handle_tick(&mut self, started: Instant, now: Instant, now_ms: u64) -> Option<Instant> {
        let (is_in_time, mut is_any_down) = (now < started + self.times.wait_for, false);
        for (_, member) in self.members.iter_mut().filter(|(name, _)| **name != self.me) {
            let is_awaited = member.has_awaited_start() || member.is_unheard() && is_in_time;
            let is_down = member.starts.last().is_none_or(|it| it.state.is_some_and(|it| !it.is_live()));
            is_any_down |= is_awaited || member.is_unheard() || is_down && member.is_persistent();
            member.contact.iter_mut().filter(|_| is_awaited).for_each(|it| it.renew(now, now_ms));
        }
        let hold = match (std::mem::replace(&mut self.is_any_down, is_any_down), is_any_down) {
            // The process may be suspended for long before the next call.
            (_, true) => self.times.wait_for.max(TOMBSTONE_TTL_AFTER_NODE_RETURN),
            (true, false) => TOMBSTONE_TTL_AFTER_NODE_RETURN,
            (false, false) => return None,
        };
        self.tombstones_until = Some(now + hold);
        self.tombstones_until
    }

    /// Returns the state of a member, or `None` if the name is not known.
    pub fn standing(&self, name: &NodeName) -> Option<Standing> {
        let Some(member) = self.members.get(name) else {
            return self.has_left(name).then_some(Standing::Left);
        };
        let has_stopped = member.starts.last().map_or(member.stop.is_some(), Start::has_stopped);
        Some(match () {
            () if member.is_arriving => Standing::Arriving,
            () if member.is_live() => Standing::Present,
            () if has_stopped => Standing::Stopped,
            () if member.has_awaited_start() || member.is_unheard() => Standing::Awaited,
            () if member.starts.is_empty() => Standing::Missing,
            () => Standing::Unreachable,
        })
    }

    /// Returns the other members in this state.
    pub fn names_in(&self, standing: Standing) -> impl Iterator<Item = &NodeName> {
        self.members.keys().filter(move |name| **name != self.me && self.standing(name) == Some(standing))
    }

    /// Returns a number that grows whenever a start comes alive or leaves the replicated sets. An answer from all members
    /// holds only while it stays the same.
    pub fn epoch(&self) -> u64 {
        self.epoch
    }

    /// Returns when a start last came alive.
    pub fn last_return(&self) -> Option<Instant> {
        self.last_return
    }

    /// Returns when a start last left the replicated sets.
    pub fn last_end(&self) -> Option<Instant> {
        self.last_end
    }

    /// Returns whether a node has left, and no later start of it is known.
    pub fn has_left(&self, name: &NodeName) -> bool {
        let is_last = |left: &Incarnation| {
            self.members.get(name).is_none_or(|it| it.starts.is_empty() && it.missing <= Some(*left))
        };
        *name != self.me && self.left.get(name).is_some_and(is_last)
    }

    /// Returns the starts in the replicated sets, by name and number. This node's present start is not among them.
    pub fn starts(&self) -> impl Iterator<Item = (&IncarnationId, Option<MemberState>)> {
        self.members.values().flat_map(|it| &it.starts).map(|it| (&it.id, it.state))
    }

    /// Returns the starts of a node that are in the replicated sets, the oldest first.
    pub fn starts_of(&self, name: &NodeName) -> Vec<IncarnationId> {
        self.members.get(name).into_iter().flat_map(|it| &it.starts).map(|it| it.id.clone()).collect()
    }

    /// Returns the latest start in the replicated sets of each other member.
    pub fn latest_starts(&self) -> impl Iterator<Item = &IncarnationId> {
        self.others().filter_map(|(_, member)| Some(&member.starts.last()?.id))
    }

    /// Returns whether a start is in the replicated sets.
    pub fn has_start(&self, id: &IncarnationId) -> bool {
        self.start(id).is_some()
    }

    /// Returns the state of a start that is in the replicated sets.
    pub fn state(&self, id: &IncarnationId) -> Option<MemberState> {
        self.start(id)?.state
    }

    /// Returns whether a start is alive.
    pub fn is_live(&self, id: &IncarnationId) -> bool {
        self.start(id).is_some_and(Start::is_live)
    }

    /// Returns whether it is time to call [`Roster::handle_overdue`] for a start that has been down for this long.
    pub fn is_due_for_check(&self, id: &IncarnationId, down_for: Duration, now: Instant) -> bool {
        down_for >= self.times.wait_for
            || self.start(id).and_then(|it| it.next_check).is_none_or(|next| now >= next)
    }

    /// Returns whether this process has seen a start alive.
    pub fn was_live(&self, id: &IncarnationId) -> bool {
        self.start(id).is_some_and(|it| it.was_live)
    }

    /// Returns whether a node recovers its earlier start. Its sessions may then be only on its disk or in a replica.
    pub fn is_any_recovering(&self) -> bool {
        self.members.values().any(|it| it.starts.len() > 1)
    }

    /// Returns the last known start of a node, in or outside the replicated sets.
    pub fn last_start(&self, name: &NodeName) -> Option<IncarnationId> {
        Some(IncarnationId { name: name.clone(), incarnation: self.members.get(name)?.last_start()? })
    }

    /// Returns the start with which a member was last missing, even if the member is back.
    pub fn last_missing_start(&self, name: &NodeName) -> Option<Incarnation> {
        self.members.get(name).and_then(|it| it.missing.or(it.was_missing))
    }

    /// Returns what a member has left behind, if its last known start has stopped cleanly.
    pub fn stop_of(&self, name: &NodeName) -> Option<&CleanStop> {
        self.members.get(name)?.stop.as_ref()
    }

    /// Returns whether no node can tell the routes of a member, or of this node's earlier starts.
    pub fn has_unknown_routes(&self, name: &NodeName) -> bool {
        self.members.get(name).is_some_and(|it| it.has_unknown_routes)
    }

    /// Returns whether messages wait for a member that is not in the replicated sets.
    pub fn is_unheard(&self, name: &NodeName) -> bool {
        *name != self.me && self.members.get(name).is_some_and(Member::is_unheard)
    }

    /// Returns whether a member's whole site is unreachable.
    pub fn is_behind_silent_site(&self, name: &NodeName) -> bool {
        self.members.get(name).is_some_and(|it| it.is_behind_silent_site)
    }

    /// Returns the names of the live members, and that of this node.
    pub fn live_names(&self) -> BTreeSet<NodeName> {
        self.others()
            .filter(|(_, it)| it.is_live())
            .map(|(name, _)| name)
            .chain([&self.me])
            .cloned()
            .collect::<BTreeSet<_>>()
    }

    /// Returns the other members that count now: those in the replicated sets, and those that were met within
    /// `forget_after`.
    pub fn current(&self, now: Instant) -> BTreeSet<NodeName> {
        let counts = |it: &Member| !it.starts.is_empty() || it.is_met_within(self.times.forget_after, now);
        self.others().filter(|(_, it)| counts(it)).map(|(name, _)| name.clone()).collect::<BTreeSet<_>>()
    }

    /// Returns the members that are not in the replicated sets, and that the operator still has to bring back or forget.
    pub fn outside_sets(&self) -> impl Iterator<Item = &NodeName> {
        let is_outside = |it: &Member| it.starts.is_empty() && (it.is_persistent() || it.has_unknown_routes);
        self.others().filter(move |(_, it)| is_outside(it)).map(|(name, _)| name)
    }

    /// Returns whether a member has been down for `forget_after` while this node ran, and tombstones are still kept for
    /// any.
    pub fn had_long_absence(&self, now: Instant) -> bool {
        self.has_had_overdue && self.tombstones_until.is_some_and(|until| now < until)
    }

    /// Returns whether a member has left since this node started.
    pub(crate) fn has_seen_departure(&self) -> bool {
        self.has_seen_departure
    }

    fn others(&self) -> impl Iterator<Item = (&NodeName, &Member)> {
        self.members.iter().filter(|(name, _)| **name != self.me)
    }

    fn start(&self, id: &IncarnationId) -> Option<&Start> {
        self.members.get(&id.name)?.starts.iter().find(|it| it.id == *id)
    }

    fn update(&mut self, name: &NodeName, change: impl FnOnce(&mut Member)) {
        self.members.get_mut(name).map(change);
    }

    fn remove_empty_records(&mut self) {
        self.members.retain(|_, it| {
            let is_known = !it.starts.is_empty() || it.missing.is_some() || it.contact.is_some();
            is_known || it.has_unknown_routes || it.has_only_sessions
        });
    }
}

impl Member {
    fn is_live(&self) -> bool {
        self.starts.iter().any(Start::is_live)
    }

    fn has_awaited_start(&self) -> bool {
        self.starts.iter().any(|it| it.next_check.is_some())
    }

    fn is_unheard(&self) -> bool {
        self.has_unknown_routes && self.starts.is_empty()
    }

    fn last_start(&self) -> Option<Incarnation> {
        self.starts.last().map(|it| it.id.incarnation).max(self.missing)
    }

    fn note_missing(&mut self, start: Incarnation) {
        self.missing = Some(start);
        self.stop.take_if(|stop| stop.start < start);
    }
}

impl Start {
    fn is_live(&self) -> bool {
        self.state.is_some_and(MemberState::is_live)
    }

    fn has_stopped(&self) -> bool {
        self.state == Some(MemberState::Stopped)
    }
}
