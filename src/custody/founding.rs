//! Notices that a node has served clients outside its cluster.
//!
//! A node that starts without state knows no subscriptions, and neither do other such nodes that it meets. It cannot
//! tell whether they are a new cluster or a part of an older one. So each node remembers when its cluster was founded.
//! If another member has an earlier founding time, this node's publishes so far have missed that member's subscribers.

/// The founding time of a node's cluster, in milliseconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClusterFoundingTime {
    /// The node has started without state, and has not served clients outside a cluster yet.
    Joining,
    /// The node belongs to a cluster whose founding time it knows.
    Member {
        /// When the cluster was founded, in milliseconds since 1970.
        founded: u64,
        /// The number of this incarnation's publishes that were already reported as possibly lost.
        announced: u64,
        /// Whether an earlier incarnation may have accepted publishes whose possible loss was not reported.
        has_earlier: bool,
        /// How far the node is with joining an older cluster that it has met.
        late: LateClusterJoinStage,
    },
}

/// The progress of a node that joins an older cluster after it has already served clients. Until the join is complete,
/// the node's publishes may miss subscribers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LateClusterJoinStage {
    /// The node has not met an older cluster.
    Unmet,
    /// The node still has to learn which members of the older cluster are unreachable.
    Asking,
    /// The node knows the unreachable members of the older cluster, and keeps its publishes for them.
    Answered,
}

/// This node's knowledge of the founding time of a reachable member's cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberClusterAge {
    /// The member's gossip has not arrived yet.
    Unheard,
    /// The member belongs to no cluster yet. The value is the time at which the member started.
    Joining(u64),
    /// The member belongs to the cluster that was founded at this time.
    Founded(u64),
}

/// The publishes that a node has accepted apart from an older cluster, and has not reported yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnjoinedPublishes {
    /// The number of those of this incarnation.
    pub count: u64,
    /// Whether an earlier incarnation may have accepted further ones.
    pub has_earlier: bool,
    /// The index of a member of the older cluster.
    pub member: usize,
}

impl ClusterFoundingTime {
    /// Returns the initial state of a node. `stored` is the cluster's founding time from the node's disk, if any.
    pub fn new(stored: Option<u64>) -> ClusterFoundingTime {
        stored.map_or(ClusterFoundingTime::Joining, |founded| ClusterFoundingTime::Member {
            founded,
            announced: 0,
            has_earlier: true,
            late: LateClusterJoinStage::Unmet,
        })
    }

    /// Returns the founding time, unless the node is joining.
    pub fn founded(&self) -> Option<u64> {
        match self {
            ClusterFoundingTime::Joining => None,
            ClusterFoundingTime::Member { founded, .. } => Some(*founded),
        }
    }

    /// Returns whether the node has met an older cluster, and has to ask its members.
    pub fn has_to_ask(&self) -> bool {
        matches!(self, ClusterFoundingTime::Member { late: LateClusterJoinStage::Asking, .. })
    }

    /// Returns whether the node is in the middle of joining an older cluster.
    pub fn has_met_older(&self) -> bool {
        matches!(self, ClusterFoundingTime::Member { late, .. } if *late != LateClusterJoinStage::Unmet)
    }

    /// Notes that all reachable members have answered since this node met the older cluster.
    pub fn handle_answered(&mut self) {
        if let ClusterFoundingTime::Member { late: late @ LateClusterJoinStage::Asking, .. } = self {
            *late = LateClusterJoinStage::Answered;
        }
    }

    /// Compares this node's founding time with those of the reachable `members`. `serves_since` is the node's start
    /// time if it accepts clients, and `publishes` counts their QoS 1 and 2 publishes. If a member's cluster is older,
    /// returns the publishes that may have missed subscribers.
    pub fn handle_members(
        &mut self,
        members: &[MemberClusterAge],
        serves_since: Option<u64>,
        publishes: u64,
    ) -> Option<UnjoinedPublishes> {
        let own = self.founded().unwrap_or(u64::MAX);
        let founded = |(index, member): (usize, &MemberClusterAge)| match *member {
            MemberClusterAge::Founded(founded) => Some((founded, index)),
            _ => None,
        };
        let oldest = members.iter().enumerate().filter_map(founded).min().filter(|(it, _)| *it < own);
        let member = |founded, announced, late| ClusterFoundingTime::Member {
            founded,
            announced,
            has_earlier: false,
            late,
        };
        match (*self, oldest) {
            (ClusterFoundingTime::Member { announced, has_earlier, late, .. }, Some((founded, index))) => {
                assert!(announced <= publishes, "the count of publishes has fallen");
                *self = match late {
                    LateClusterJoinStage::Answered => member(founded, publishes, LateClusterJoinStage::Unmet),
                    _ => member(own, publishes, LateClusterJoinStage::Asking),
                };
                return Some(UnjoinedPublishes { count: publishes - announced, has_earlier, member: index });
            }
            (ClusterFoundingTime::Joining, Some((founded, _))) => {
                *self = member(founded, 0, LateClusterJoinStage::Unmet)
            }
            // Nodes that start together choose the earliest start time as the founding time, whichever is ready first.
            (ClusterFoundingTime::Joining, None) if !members.contains(&MemberClusterAge::Unheard) => {
                let start = |member: &MemberClusterAge| match member {
                    MemberClusterAge::Joining(start) => Some(*start),
                    _ => None,
                };
                if let Some(own) = serves_since {
                    *self = member(
                        members.iter().filter_map(start).fold(own, u64::min),
                        0,
                        LateClusterJoinStage::Unmet,
                    );
                }
            }
            (_, None) => {}
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::MemberClusterAge::*;
    use super::*;

    fn missed(count: u64, member: usize) -> Option<UnjoinedPublishes> {
        Some(UnjoinedPublishes { count, has_earlier: false, member })
    }

    #[test]
    fn a_node_that_joins_before_it_serves_takes_the_time_of_its_cluster_whatever_its_clock_says() {
        let mut founding = ClusterFoundingTime::new(None);
        assert_eq!(founding.handle_members(&[], None, 0), None);
        assert_eq!(founding.handle_members(&[Unheard], Some(1), 5), None);
        assert_eq!(founding.handle_members(&[Founded(70)], Some(1), 9), None);
        assert_eq!(founding.founded(), Some(70));
    }

    #[test]
    fn empty_nodes_that_have_met_only_each_other_announce_their_publishes_once() {
        let mut founding = ClusterFoundingTime::new(None);
        assert_eq!(founding.handle_members(&[Joining(80)], Some(90), 0), None);
        assert_eq!(founding.handle_members(&[Founded(80), Founded(85)], Some(90), 4), None);
        assert_eq!(founding.handle_members(&[Founded(80), Founded(30)], Some(90), 7), missed(7, 1));
        founding.handle_answered();
        assert_eq!(founding.handle_members(&[Founded(30)], Some(90), 7), missed(0, 0));
        assert_eq!(founding.handle_members(&[Founded(30)], Some(90), 8), None);
        assert_eq!(founding.handle_members(&[Founded(20)], Some(90), 9), missed(2, 0));
        founding.handle_answered();
        assert_eq!(founding.handle_members(&[Founded(20)], Some(90), 9), missed(0, 0));
        assert_eq!(founding.founded(), Some(20));
    }

    #[test]
    fn publishes_are_announced_until_the_older_cluster_has_answered() {
        let mut founding = ClusterFoundingTime::new(None);
        founding.handle_members(&[], Some(90), 0);
        assert_eq!(founding.handle_members(&[Founded(30)], Some(90), 0), missed(0, 0));
        assert_eq!(founding.handle_members(&[Founded(30)], Some(90), 2), missed(2, 0));
        assert_eq!((founding.has_to_ask(), founding.founded()), (true, Some(90)));
        founding.handle_answered();
        assert_eq!(founding.handle_members(&[Founded(30)], Some(90), 3), missed(1, 0));
        assert_eq!((founding.has_to_ask(), founding.founded()), (false, Some(30)));
    }

    #[test]
    fn the_publishes_of_earlier_starts_are_unknown() {
        assert_eq!(
            ClusterFoundingTime::new(Some(80)).handle_members(&[Founded(30)], None, 0),
            Some(UnjoinedPublishes { count: 0, has_earlier: true, member: 0 })
        );
        assert_eq!(
            ClusterFoundingTime::new(Some(30)).handle_members(&[Founded(30), Founded(80)], None, 0),
            None
        );
    }
}
