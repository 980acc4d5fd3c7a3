//! The nodes that a fault touches, and for how long.

use std::ops::Range;

use crate::harness::features::Feature;
use crate::harness::history::{History, Incident};
use crate::harness::operator::Fault;
use crate::harness::wiring::LINKED_WITHIN;
use crate::harness::world::{HostId, Millis};

/// The time in which another WAN link replaces one whose end is gone, or in which a WAN link is back after a partition.
pub const NEW_LINE: Millis = 20_000;
/// A break of the network that is shorter than this only loses some packets.
const UNNOTICED: Millis = 200;

pub fn overlap(one: &Range<Millis>, other: &Range<Millis>) -> bool {
    one.start < other.end && other.start < one.end
}

/// Returns whether a fault leaves running nodes that do not reach each other, for long enough that they can notice it.
pub fn is_apart(incident: &Incident) -> bool {
    use Fault::*;
    if incident.time.end < incident.time.start + UNNOTICED && !incident.fault.ends_process() {
        return false;
    }
    incident.is_relay
        || matches!(
            incident.fault,
            Cut | CutSite | Unplug | CutFrom(_) | Pause | Stutter | Readdress | Split(_)
        )
}

/// Returns whether the node starts without any state after this fault.
pub fn starts_empty(incident: &Incident) -> bool {
    matches!(incident.fault, Fault::Add | Fault::LoseDisk)
        || incident.fault.ends_process() && !incident.has_disk
}

impl History {
    /// Returns the time from a fault until all nodes have noticed its end.
    pub(super) fn lasting(&self, incident: &Incident) -> Range<Millis> {
        incident.time.start
            ..incident.time.end + self.notice + if incident.is_relay { LINKED_WITHIN } else { 0 }
    }

    /// Returns the end of the pause or the broken cable that a node has at this time, or else this time.
    pub(super) fn runs_again(&self, node: HostId, at: Millis) -> Millis {
        let own = self.incidents.iter().filter(|it| it.node == node && it.time.contains(&at));
        own.filter(|it| matches!(it.fault, Fault::Pause | Fault::Stutter | Fault::Unplug))
            .map(|it| it.time.end)
            .fold(at, Millis::max)
    }

    /// Returns the faults that last in this time.
    pub(super) fn faults_in(&self, time: Range<Millis>) -> impl Iterator<Item = &Incident> + Clone {
        self.incidents.iter().filter(move |it| overlap(&self.lasting(it), &time))
    }

    /// Returns whether a fault may keep one node from reaching another. It parts a node from itself if that does not run.
    pub(super) fn parts(&self, incident: &Incident, one: HostId, other: HostId) -> bool {
        let node = incident.node;
        let is_between = |partner: HostId| [(node, partner), (partner, node)].contains(&(one, other));
        let is_relayed = self.site_of(one) != self.site_of(other) || self.has(Feature::Mesh);
        match incident.fault {
            fault if one == other => node == one && (fault.ends_process() || fault.suspends()),
            _ if incident.is_relay => true,
            // The node may be on the way between the two.
            fault if is_relayed => fault.ends_process() || is_apart(incident),
            Fault::CutSite => false,
            Fault::CutFrom(partner) => is_between(partner),
            Fault::Split(partner) if is_between(partner) => false,
            fault => (fault.ends_process() || is_apart(incident)) && [one, other].contains(&node),
        }
    }

    /// Returns whether a fault may make a running node look dead to its keeper, and the keeper may then act. A node that is cut
    /// off alone does not act while it misses most of its site.
    pub(super) fn isolates(&self, incident: &Incident, node: HostId) -> bool {
        let site = self.site_of(node);
        let is_one_of_two = || incident.others.iter().filter(|it| self.site_of(**it) == site).count() < 2;
        is_apart(incident)
            && incident.fault != Fault::CutSite
            && self.site_of(incident.node) == site
            && (incident.node == node
                || incident.is_relay
                || matches!(incident.fault, Fault::Split(_))
                || is_one_of_two()
                || self.has_company(incident))
    }

    /// Returns whether a fault may keep a node from all current replicas of a session of its site. One node that is down or silent
    /// does not, nor does one broken link: the keeper has all that the client has seen.
    pub(super) fn hides_replicas(&self, incident: &Incident) -> bool {
        let is_alone = incident.had_replica && !incident.is_relay && !self.has_company(incident);
        match incident.fault {
            Fault::CutSite => false,
            Fault::CutFrom(_)
                if incident.others.len() < 2 || self.has(Feature::Mesh) || self.layout.is_some() =>
            {
                true
            }
            Fault::Pause | Fault::Stutter | Fault::Unplug | Fault::CutFrom(_) => !is_alone,
            fault if fault.ends_process() => !is_alone,
            _ => is_apart(incident),
        }
    }

    /// Returns whether another fault overlaps this one, in which a node is down or apart.
    pub(super) fn has_company(&self, incident: &Incident) -> bool {
        let mut others = self.faults_in(self.lasting(incident)).filter(|it| !std::ptr::eq(*it, incident));
        others.any(|it| it.fault.ends_process() || is_apart(it))
    }

    /// Returns the time since which nodes have been down or apart without a break, less the time that a replica may lag. No
    /// replica is older.
    pub(super) fn troubled_since(&self, at: Millis) -> Millis {
        let faults = self.incidents.iter().rev().filter(|it| it.fault.ends_process() || is_apart(it));
        let since = faults
            .fold(at, |since, it| if self.lasting(it).contains(&since) { it.time.start } else { since });
        since.saturating_sub(self.notice)
    }
}
