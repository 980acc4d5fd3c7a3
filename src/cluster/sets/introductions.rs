//! Introduces nodes of release 0.1.2 to each other where a firewall allows connections but no datagrams. Their
//! membership does not use links. A node with links to two nodes tells each the address of the other. The file can go
//! with that release.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::IncarnationId;
use serde::{Deserialize, Serialize};

use super::ReplicatedSets;
use crate::backoff::Backoff;
use crate::cluster::link::AdvertisedAddresses;
use crate::cluster::membership::{Link, Peer};
use crate::cluster::wire::forward::append_skippable;
use crate::cluster::wire::kind;

/// Most members in a message. A cluster has fewer.
const INTRODUCTIONS_PER_MESSAGE_MAX: usize = 1000;
/// The pauses until an introduction is repeated. The peer ignores introductions of members that it has not heard of
/// yet.
const MEMBER_INTRODUCTION_BACKOFF: Backoff = Backoff::from_millis(500, 30_000);

/// A member to which the sender has a link.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberIntroduction {
    /// The member.
    pub incarnation_id: IncarnationId,
    /// Its addresses.
    pub addresses: AdvertisedAddresses,
}

/// The introductions that were sent on each link, and when to repeat them. Limited by the number of links and members.
#[derive(Debug, Default)]
pub struct SentMemberIntroductions {
    /// By link, then by the number that stands for the member.
    links: HashMap<u64, HashMap<u64, IntroductionTimer>>,
}

#[derive(Debug)]
struct IntroductionTimer {
    next: Instant,
    count: u32,
}

impl SentMemberIntroductions {
    /// Returns whether it is time to introduce a member to the peer on this link. If so, the next time is set.
    fn poll_introduction_due(&mut self, link: u64, member: u64, now: Instant) -> bool {
        let first = || IntroductionTimer { next: now, count: 0 };
        let turn = self.links.entry(link).or_default().entry(member).or_insert_with(first);
        let due = now >= turn.next;
        if due {
            turn.count = turn.count.saturating_add(1);
            turn.next = now + MEMBER_INTRODUCTION_BACKOFF.pause(turn.count);
        }
        due
    }

    /// Forgets the introductions on links that are not up any more.
    fn retain(&mut self, is_up: impl Fn(u64) -> bool) {
        self.links.retain(|link, _| is_up(*link));
    }
}

impl ReplicatedSets {
    /// Introduces linked members whose heartbeats do not arrive here to all other linked members, and the other way
    /// round. Pairs that report a link between them are left out.
    pub(crate) fn introduce(&self, introduced: &mut SentMemberIntroductions, now: Instant) {
        let links = self.context.peers.all().into_iter().filter_map(|peer| Some((peer.link()?, peer)));
        let linked: Vec<(Arc<Link>, Arc<Peer>)> = links.collect();
        introduced.retain(|id| linked.iter().any(|(link, _)| link.id == id));
        let known = self.context.members.look_up(linked.iter().map(|(link, _)| &link.incarnation_id));
        if known.iter().flatten().all(|(_, alive)| *alive) {
            return;
        }
        let is_silent = |place: usize| known[place].as_ref().is_none_or(|(_, alive)| !alive);
        for (to, (link, peer)) in linked.iter().enumerate() {
            let mut due: Vec<usize> = (0..linked.len())
                .filter(|place| *place != to && (is_silent(to) || is_silent(*place)))
                .filter(|place| introduced.poll_introduction_due(link.id, linked[*place].0.origin, now))
                .collect();
            if due.is_empty() {
                continue;
            }
            let node = self.node();
            let graph = node.link_graph();
            due.retain(|place| {
                !graph.is_reported(&link.incarnation_id, &linked[*place].0.incarnation_id, now)
            });
            drop(node);
            let introductions: Vec<MemberIntroduction> = due
                .into_iter()
                .filter_map(|place| {
                    let (addresses, _) = known[place].clone()?;
                    Some(MemberIntroduction {
                        incarnation_id: linked[place].0.incarnation_id.clone(),
                        addresses,
                    })
                })
                .collect();
            if !introductions.is_empty() {
                peer.send_on_link(&link.incarnation_id, |out| {
                    append_skippable(out, kind::INTRODUCTIONS, &introductions);
                });
            }
        }
    }

    /// Handles introductions of members to which a peer has links. Only members that the replicated sets have admitted
    /// get an address, so that a peer cannot invent members.
    pub(crate) fn handle_introductions(&self, introductions: Vec<MemberIntroduction>) {
        let node = self.node();
        for introduction in introductions.into_iter().take(INTRODUCTIONS_PER_MESSAGE_MAX) {
            if node.is_member(&introduction.incarnation_id) {
                self.context.members.note_introduction(introduction.incarnation_id, introduction.addresses);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unchanged_introduction_is_sent_less_and_less_often() {
        let (mut introduced, start) = (SentMemberIntroductions::default(), Instant::now());
        let mut said = Vec::new();
        for half_secs in 0..300 {
            if introduced.poll_introduction_due(1, 7, start + MEMBER_INTRODUCTION_BACKOFF.first * half_secs) {
                said.push(half_secs);
            }
        }
        assert_eq!(said, [0, 1, 3, 7, 15, 31, 63, 123, 183, 243]);
        assert!(introduced.poll_introduction_due(2, 7, start), "over another link");
        assert!(introduced.poll_introduction_due(1, 8, start), "of another member");
        introduced.retain(|link| link == 2);
        assert!(introduced.poll_introduction_due(1, 7, start), "the link is a new one");
        assert_eq!(introduced.links.len(), 2);
    }
}
