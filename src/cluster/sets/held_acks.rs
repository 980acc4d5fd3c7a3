//! Holds a SUBACK, or the PUBACK of a retained message, until it is true: each member of the site has the change, or is
//! [dead](Verdict::Dead). The gossip layer reports a change as settled when a member's time is over, too.
//!
//! For example, node C is starved, and client `display` subscribes on node A. The SUBACK waits until C has confirmed the
//! route, because a publish on C would miss `display` before that.
//!
//! | a member that | is awaited after its time is over |
//! |---|---|
//! | is silent, and not dead yet | yes |
//! | answers on a LAN | yes |
//! | answers on a slow path | for a route, unless this node has a LAN. Retained messages can take minutes there |
//! | is in another site | no |

use std::collections::BTreeMap;

use rumormq_custody::Verdict;
use rumormq_gossip::{IncarnationId, MemberState, Node, SetId};
use rumormq_stream::Receipt;
use rumormq_wire::gossip::{RETAINED_SET, ROUTES_SET, SITE_LOCAL_RETAINED_SET};

use super::replication::WhenSettled;
use crate::cluster::context::ClusterContext;

/// The acknowledgements whose changes have settled, by set and sequence number.
#[derive(Default)]
pub(super) struct HeldAcks(BTreeMap<SetId, BTreeMap<u64, Vec<HeldAck>>>);

/// An acknowledgement for a client.
pub(super) enum HeldAck {
    Route(WhenSettled),
    Retained(Receipt),
}

/// A member that lacks a change.
struct LaggingMember {
    acknowledged: u64,
    is_awaited: bool,
}

impl HeldAcks {
    pub fn hold(&mut self, set: SetId, sequence: u64, ack: HeldAck) {
        self.0.entry(set).or_default().entry(sequence).or_default().push(ack);
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Removes the acknowledgements that wait for no member any more. Gives each to `release`, with the number of members
    /// that lack its change and are not awaited.
    pub fn release(
        &mut self,
        node: &Node,
        context: &ClusterContext,
        mut release: impl FnMut(HeldAck, usize),
    ) {
        self.0.retain(|set, held| {
            // A new incarnation of this node numbers its changes anew.
            let last = held.last_key_value().map_or(0, |(last, _)| *last).min(node.head(*set).seq);
            let members = node.members_in(|state| state.is_live() || state == MemberState::Dead);
            let lagging =
                Vec::from_iter(members.filter_map(|it| lagging_member(it, *set, last, node, context)));
            let confirmed = lagging.iter().filter(|it| it.is_awaited).map(|it| it.acknowledged).min();
            for (sequence, acks) in held.extract_if(..=confirmed.unwrap_or(u64::MAX), |_, _| true) {
                let missing = lagging.iter().filter(|it| it.acknowledged < sequence).count();
                acks.into_iter().for_each(|ack| release(ack, missing));
            }
            !held.is_empty()
        });
    }
}

fn lagging_member(
    member: &IncarnationId,
    set: SetId,
    sequence: u64,
    node: &Node,
    context: &ClusterContext,
) -> Option<LaggingMember> {
    let acknowledged = Some(node.acknowledged_by(set, member)).filter(|it| *it < sequence)?;
    let is_live = node.member_state(member).is_some_and(MemberState::is_live);
    let is_awaited = match context.verdict(member) {
        Verdict::Dead => return None,
        _ if node.is_far(member) || context.is_far(&member.name) => {
            let gets_it =
                is_live && matches!(set, ROUTES_SET | RETAINED_SET) && context.is_awaited(&member.name);
            gets_it.then_some(false)?
        }
        Verdict::Unknown => true,
        Verdict::Alive if !is_live => return None,
        Verdict::Alive if matches!(set, RETAINED_SET | SITE_LOCAL_RETAINED_SET) => {
            context.peers.find(&member.name).is_some_and(|it| it.is_on_lan())
        }
        Verdict::Alive => !context.is_slow_beside_lan(&member.name),
    };
    Some(LaggingMember { acknowledged, is_awaited })
}
