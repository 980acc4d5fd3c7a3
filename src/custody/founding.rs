//! Notices that a node has served clients outside its cluster.
//!
//! A node that starts without state knows no subscriptions, and neither do other such nodes that it meets. It cannot tell
//! whether they are a new cluster or a part of an older one. So each node has the time at which its cluster was founded.
//! When a member has an earlier time, the publishes so far have missed that member's subscribers.

/// The founding time of a node's cluster, in milliseconds since 1970.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Founding {
    /// The node has started without state, and has not served clients outside a cluster yet.
    Joining,
    /// It belongs to the cluster that was founded at this time.
    Member {
        /// The time.
        founded: u64,
        /// The publishes of this start whose loss is announced.
        announced: u64,
        /// Whether an earlier start may have taken publishes that are not.
        has_earlier: bool,
        /// How far it has joined an older cluster.
        late: LateJoin,
    },
}

/// The way of a member into an older cluster that it has met. Its publishes may miss subscribers until the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LateJoin {
    /// It has met none.
    Unmet,
    /// It has still to learn which members of that cluster are away.
    Asking,
    /// It keeps its publishes for these.
    Answered,
}

/// A node's knowledge of a member that it reaches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberAge {
    /// Its announcements have not arrived.
    Unheard,
    /// It is joining, too, and has started at this time.
    Joining(u64),
    /// It belongs to the cluster that was founded at this time.
    Founded(u64),
}

impl Founding {
    /// Returns the state of a node that has stored this time.
    pub fn new(stored: Option<u64>) -> Founding {
        stored.map_or(Founding::Joining, |founded| Founding::Member {
            founded,
            announced: 0,
            has_earlier: true,
            late: LateJoin::Unmet,
        })
    }

    /// Returns the founding time, unless the node is joining.
    pub fn founded(&self) -> Option<u64> {
        match self {
            Founding::Joining => None,
            Founding::Member { founded, .. } => Some(*founded),
        }
    }

    /// Returns whether the node has met an older cluster, and has to ask its members.
    pub fn has_to_ask(&self) -> bool {
        matches!(self, Founding::Member { late: LateJoin::Asking, .. })
    }

    /// Notes that all members that the node reaches have answered since then.
    pub fn handle_answered(&mut self) {
        if let Founding::Member { late: late @ LateJoin::Asking, .. } = self {
            *late = LateJoin::Answered;
        }
    }

    /// Handles the ages of the members that the node reaches. `serves_since` is the node's start if it lets clients in, and
    /// `publishes` counts their QoS 1 and 2 publishes. Returns the number of those that may have missed subscribers, with the
    /// index of a member of the older cluster.
    pub fn handle_members(
        &mut self,
        members: &[MemberAge],
        serves_since: Option<u64>,
        publishes: u64,
    ) -> Option<(u64, usize)> {
        let own = self.founded().unwrap_or(u64::MAX);
        let founded = |(index, member): (usize, &MemberAge)| match *member {
            MemberAge::Founded(founded) => Some((founded, index)),
            _ => None,
        };
        let oldest = members.iter().enumerate().filter_map(founded).min().filter(|(it, _)| *it < own);
        let member =
            |founded, announced, late| Founding::Member { founded, announced, has_earlier: false, late };
        match (*self, oldest) {
            (Founding::Member { announced, has_earlier, late, .. }, Some((founded, index))) => {
                assert!(announced <= publishes, "the count of publishes has fallen");
                *self = match late {
                    LateJoin::Answered => member(founded, publishes, LateJoin::Unmet),
                    _ => member(own, publishes, LateJoin::Asking),
                };
                return Some((publishes - announced + u64::from(has_earlier), index)).filter(|it| it.0 > 0);
            }
            (Founding::Joining, Some((founded, _))) => *self = member(founded, 0, LateJoin::Unmet),
            // Nodes that start together take the same time, whichever is ready first.
            (Founding::Joining, None) if !members.contains(&MemberAge::Unheard) => {
                let start = |member: &MemberAge| match member {
                    MemberAge::Joining(start) => Some(*start),
                    _ => None,
                };
                if let Some(own) = serves_since {
                    *self = member(members.iter().filter_map(start).fold(own, u64::min), 0, LateJoin::Unmet);
                }
            }
            (_, None) => {}
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::MemberAge::*;
    use super::*;

    #[test]
    fn a_node_that_joins_before_it_serves_takes_the_time_of_its_cluster_whatever_its_clock_says() {
        let mut founding = Founding::new(None);
        assert_eq!(founding.handle_members(&[], None, 0), None);
        assert_eq!(founding.handle_members(&[Unheard], Some(1), 5), None);
        assert_eq!(founding.handle_members(&[Founded(70)], Some(1), 9), None);
        assert_eq!(founding.founded(), Some(70));
    }

    #[test]
    fn empty_nodes_that_have_met_only_each_other_announce_their_publishes_once() {
        let mut founding = Founding::new(None);
        assert_eq!(founding.handle_members(&[Joining(80)], Some(90), 0), None);
        assert_eq!(founding.handle_members(&[Founded(80), Founded(85)], Some(90), 4), None);
        assert_eq!(founding.handle_members(&[Founded(80), Founded(30)], Some(90), 7), Some((7, 1)));
        founding.handle_answered();
        assert_eq!(founding.handle_members(&[Founded(30)], Some(90), 7), None);
        assert_eq!(founding.handle_members(&[Founded(30)], Some(90), 8), None);
        assert_eq!(founding.handle_members(&[Founded(20)], Some(90), 9), Some((2, 0)));
        founding.handle_answered();
        assert_eq!(founding.handle_members(&[Founded(20)], Some(90), 9), None);
        assert_eq!(founding.founded(), Some(20));
    }

    #[test]
    fn publishes_are_announced_until_the_older_cluster_has_answered() {
        let mut founding = Founding::new(None);
        founding.handle_members(&[], Some(90), 0);
        assert_eq!(founding.handle_members(&[Founded(30)], Some(90), 0), None);
        assert_eq!(founding.handle_members(&[Founded(30)], Some(90), 2), Some((2, 0)));
        assert_eq!((founding.has_to_ask(), founding.founded()), (true, Some(90)));
        founding.handle_answered();
        assert_eq!(founding.handle_members(&[Founded(30)], Some(90), 3), Some((1, 0)));
        assert_eq!((founding.has_to_ask(), founding.founded()), (false, Some(30)));
    }

    #[test]
    fn the_publishes_of_earlier_starts_count_as_one() {
        assert_eq!(Founding::new(Some(80)).handle_members(&[Founded(30)], None, 0), Some((1, 0)));
        assert_eq!(Founding::new(Some(30)).handle_members(&[Founded(30), Founded(80)], None, 0), None);
    }
}
