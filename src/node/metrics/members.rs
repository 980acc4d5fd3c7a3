//! Metrics of the cluster's members and of the links to them.

use rumormq_gossip::{LinkState, MemberState, MemberStatus};
use rumormq_network::{Roster, Standing};

use super::page::MetricsPage;
use crate::cluster::{Cluster, ClusterStatus, state_label};

impl MetricsPage {
    /// Adds the metrics of the members. `unheard` more of them are not in the replicated sets.
    pub fn members(&mut self, snapshot: &ClusterStatus, roster: &Roster) {
        let has_stopped = |name: &&_| roster.standing(name) == Some(Standing::Stopped);
        let stopped = roster.outside_sets().filter(has_stopped).count();
        let states = [
            MemberState::Alive,
            MemberState::Suspect,
            MemberState::Dead,
            MemberState::Stopped,
            MemberState::Left,
        ];
        self.gauges(
            "members",
            "Members by state, this node included.",
            &["state"],
            states.map(|state| {
                let others = snapshot.members.iter().filter(|member| member.state == Some(state)).count();
                let count = others
                    + match state {
                        MemberState::Alive => 1,
                        MemberState::Dead => roster.outside_sets().count() - stopped,
                        MemberState::Stopped => stopped,
                        _ => 0,
                    };
                (vec![state_label(Some(state))], count as f64)
            }),
        );
        self.gauge(
            "name_conflicts",
            "Names that more than one live node has. Must be 0.",
            snapshot.name_conflicts as f64,
        );
        self.gauge(
            "incarnation",
            "Number that identifies this start of the node. A later start has a higher number.",
            snapshot.me.incarnation.0 as f64,
        );
        // Of several starts of one node, which follow each other here, the last one counts.
        let known = || snapshot.members.iter().filter(|member| member.state.is_some_and(is_link_expected));
        let is_up = |member: &MemberStatus| member.link == LinkState::Direct;
        let is_relayed = |member: &MemberStatus| matches!(member.link, LinkState::Relayed(_));
        let links = |is: fn(&MemberStatus) -> bool| {
            known().map(move |member| (vec![member.replica.name.as_str()], f64::from(u8::from(is(member)))))
        };
        self.gauges(
            "link_up",
            "1 if a link to the peer is up, and the peer is not considered dead.",
            &["peer"],
            links(is_up),
        );
        self.gauges(
            "link_relayed",
            "1 if the peer is reached through other nodes, and not over a direct link.",
            &["peer"],
            links(is_relayed),
        );
        let linked = known().filter(|member| is_up(member));
        self.gauges(
            "link_rtt_seconds",
            "Round trip of the last ping over the link.",
            &["peer"],
            linked.filter_map(|member| Some((vec![member.replica.name.as_str()], member.rtt?.as_secs_f64()))),
        );
    }

    pub fn clock_skews(&mut self, cluster: &Cluster) {
        let help = "How far this machine's clock is ahead of the cluster's time.";
        self.gauge(
            "clock_offset_seconds",
            help,
            (rumormq_machine::clock::wall_offset_us() / 1000) as f64 / 1e3,
        );
        let skews = cluster.context.clock_skews();
        self.gauges(
            "clock_skew_seconds",
            "How far a member's clock was ahead when its link came up.",
            &["peer"],
            skews
                .iter()
                .map(|(incarnation_id, skew)| (vec![incarnation_id.name.as_str()], *skew as f64 / 1e3)),
        );
    }

    pub fn gossip(&mut self, cluster: &Cluster) {
        cluster.transport.with_gossip_counters(|counters| {
            self.sizes(
                "gossip_packet_bytes",
                "Sizes of gossip datagrams.",
                "direction",
                [("in", counters.incoming()), ("out", counters.outgoing())],
            );
            self.counters(
                "gossip_rejected_total",
                "Peers and datagrams that were refused.",
                &["reason"],
                (counters.rejected().by_reason())
                    .chain([("too_many_members", counters.members_refused())])
                    .map(|(reason, count)| (vec![reason], count)),
            );
            self.counter(
                "gossip_restarts_total",
                "Restarts of the membership protocol after it failed.",
                counters.restarts(),
            );
        });
    }
}

/// Returns whether a link to a member in this state is wanted, now or later.
fn is_link_expected(state: MemberState) -> bool {
    state != MemberState::Left
}
