//! Questions about members that need both the roster and the state of the links.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_custody::{IncarnationEnd, NodePhase, Verdict};
use rumormq_gossip::{IncarnationId, MemberState, NodeName};
use rumormq_network::Standing;
use rumormq_network::protocol::SUPPORTED_PROTOCOLS;

use super::ClusterContext;

impl ClusterContext {
    /// Returns whether the routes and claims of a member that was dead or unknown may still be on their way.
    pub(crate) fn expects_member_changes(&self) -> bool {
        let roster = self.roster();
        // A link is back a moment before the verdict that its member is alive.
        let is_back = |(start, state)| state == Some(MemberState::Dead) && self.answers(start);
        self.phase() < NodePhase::Serving
            || roster.names_in(Standing::Arriving).next().is_some()
            || roster.starts().any(is_back)
    }

    /// Returns whether the gossip of an arriving member is still missing. That member may hold undelivered messages of
    /// origins that this node does not know yet.
    pub(crate) fn awaits_new_member_gossip(&self, now: Instant) -> bool {
        let is_in_time = |at: Instant| now < at + self.config.takeover_timeout + self.session_move_timeout();
        self.roster().last_return().is_some_and(is_in_time) && self.lacks_member_announcements()
    }

    /// Returns whether a start may still deliver its messages: it has announced no stop, and is not dead.
    pub(crate) fn is_running(&self, start: &IncarnationId) -> bool {
        !matches!(self.roster().state(start), Some(MemberState::Stopped | MemberState::Left))
            && self.verdict(start) != Verdict::Dead
    }

    /// Returns whether a member is behind a slow path, while this node shares a LAN with another one. Clients of that LAN
    /// wait for such a member only for a limited time.
    pub(crate) fn is_slow_beside_lan(&self, name: &NodeName) -> bool {
        self.peers.find(name).is_some_and(|it| !it.is_on_lan())
            && self.peers.all().iter().any(|it| it.is_on_lan() && it.is_reachable())
    }

    /// Returns whether the member with this name answers, or `None` if there is no such member.
    pub fn is_member_responsive(&self, name: &NodeName) -> Option<bool> {
        let roster = self.roster();
        let answers = || roster.starts_of(name).iter().any(|start| self.answers(start));
        match name == self.name_of_node() {
            true => Some(true),
            false => roster.all(rumormq_machine::clock::now()).contains(name).then(answers),
        }
    }

    /// Returns whether a member's last start in the replicated sets was seen to stop or crash, and has not just fallen silent.
    pub fn has_seen_end_of(&self, name: &NodeName, now: Instant) -> bool {
        self.roster().starts_of(name).last().is_some_and(|it| self.end_of(it, now) >= IncarnationEnd::Crashed)
    }

    /// Returns how a start has ended, assuming that it has.
    pub(in crate::cluster) fn end_of(&self, start: &IncarnationId, now: Instant) -> IncarnationEnd {
        let roster = self.roster();
        let stopped = match roster.stop_of(&start.name).filter(|it| it.start == start.incarnation) {
            Some(stop) if stop.is_empty => IncarnationEnd::Empty,
            Some(_) => IncarnationEnd::Stopped,
            None if roster.starts().any(|it| it == (start, Some(MemberState::Stopped))) => {
                IncarnationEnd::Stopped
            }
            None => IncarnationEnd::Untold,
        };
        self.members.end_of(start, now).max(stopped)
    }

    /// Returns whether the client of a session with this expiry interval may be connected to a member that this node
    /// does not reach, or whose claims are still on their way. That doubt ends after `forward_buffer_age`.
    pub fn may_have_unseen_connection(&self, expiry: Duration, now: Instant) -> bool {
        let (age, roster) = (self.config.forward.age, self.roster());
        let is_unreached = |name: &NodeName| {
            (roster.standing(name) != Some(Standing::Stopped) || roster.starts_of(name).is_empty())
                && self.peers.find(name).is_none_or(|it| !it.was_just_reachable())
        };
        expiry < age && (self.expects_member_changes() || roster.met_within(age, now).any(is_unreached))
    }

    /// Returns the current members that have not stopped, each with its newest live start, or `None` if it should be alive
    /// and is not.
    pub(crate) fn members_to_ask(&self, now: Instant) -> BTreeMap<NodeName, Option<IncarnationId>> {
        let roster = self.roster();
        let running =
            roster.current(now).into_iter().filter(|it| roster.standing(it) != Some(Standing::Stopped));
        let live = |name: &NodeName| roster.starts_of(name).into_iter().rfind(|it| roster.is_live(it));
        running.map(|name| (name.clone(), live(&name))).collect::<BTreeMap<_, _>>()
    }

    /// Returns the members whose last start is known to run the previous release.
    pub fn members_on_previous_release(&self) -> BTreeSet<NodeName> {
        let is_old =
            |it: &&IncarnationId| self.protocol_of(it).is_some_and(|it| it < SUPPORTED_PROTOCOLS.max);
        self.roster().latest_starts().filter(is_old).map(|it| it.name.clone()).collect::<BTreeSet<_>>()
    }
}
