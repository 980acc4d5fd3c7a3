//! Watches the cluster, and reports changes: paths to members, convergence, repairs.

use std::collections::BTreeMap;

use rumormq_gossip::{Counters, LinkState, MemberStatus, NodeName};

use super::status::ClusterStatus;
use crate::cluster::observe::{ClusterState, Convergence, EventSubject, NewClusterEvent};

/// Remembers the cluster's last status, to report changes of paths, repairs and convergence as events.
#[derive(Debug, Default)]
pub struct ClusterStatusWatcher {
    ways: BTreeMap<NodeName, LinkState>,
    counters: Counters,
    state: Option<ClusterState>,
}

impl ClusterStatusWatcher {
    /// Returns whether the cluster was catching up at the last call.
    pub fn is_catching_up(&self) -> bool {
        self.state == Some(ClusterState::CatchingUp)
    }

    /// Returns the changes since the last call.
    pub fn poll_news(&mut self, snapshot: &ClusterStatus, convergence: &Convergence) -> Vec<NewClusterEvent> {
        let mut news = Vec::new();
        self.report_path_changes(snapshot, &mut news);
        self.report_repairs(&snapshot.counters, &mut news);
        self.report_convergence(convergence, &mut news);
        news
    }

    /// Reports changed paths to members. If a node has several incarnations, the one that can be reached counts.
    fn report_path_changes(&mut self, snapshot: &ClusterStatus, news: &mut Vec<NewClusterEvent>) {
        let mut ways: BTreeMap<NodeName, LinkState> = BTreeMap::new();
        let others = snapshot.members.iter().filter(|member| member.replica.name != snapshot.me.name);
        for MemberStatus { replica: incarnation_id, link, .. } in others {
            let way = ways.entry(incarnation_id.name.clone()).or_insert(LinkState::None);
            if *link != LinkState::None {
                *way = link.clone();
            }
        }
        for (name, way) in &ways {
            let before = self.ways.get(name).unwrap_or(&LinkState::None);
            if before == way {
                continue;
            }
            let text = match (before, way) {
                (_, LinkState::Direct) => "linked".to_owned(),
                (LinkState::Direct, LinkState::Relayed(via)) => {
                    format!("link lost; reached through {}", via.name)
                }
                (_, LinkState::Relayed(via)) => format!("reached through {}", via.name),
                (LinkState::Direct, LinkState::None) => "link lost".to_owned(),
                (_, LinkState::None) => "unreachable".to_owned(),
            };
            news.push(NewClusterEvent { subject: EventSubject::Link, node: Some(name.clone()), text });
        }
        self.ways = ways;
    }

    fn report_repairs(&mut self, counters: &Counters, news: &mut Vec<NewClusterEvent>) {
        let before = std::mem::replace(&mut self.counters, *counters);
        let counts = |it: &Counters| {
            [it.repair_range_origin, it.repair_range_peer, it.repair_snapshot_origin, it.repair_snapshot_peer]
        };
        let words = [
            "missing changes fetched from their owner",
            "missing changes fetched from a third node",
            "full snapshot fetched from its owner",
            "full snapshot fetched from a third node",
        ];
        for ((now, before), words) in counts(counters).into_iter().zip(counts(&before)).zip(words) {
            let text = match now.saturating_sub(before) {
                0 => continue,
                1 => words.to_owned(),
                times => format!("{words}, {times} times"),
            };
            news.push(NewClusterEvent { subject: EventSubject::Repair, node: None, text });
        }
    }

    fn report_convergence(&mut self, convergence: &Convergence, news: &mut Vec<NewClusterEvent>) {
        let state = convergence.state;
        if self.state.replace(state).is_none_or(|before| before == state) {
            return;
        }
        let text = match convergence.just_finished() {
            Some(it) => format!("converged {:.1} s after the {}", it.took.as_secs_f64(), it.cause.label()),
            None => state.label().to_owned(),
        };
        news.push(NewClusterEvent { subject: EventSubject::Convergence, node: None, text });
    }
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, Instant};

    use rumormq_gossip::{Incarnation, IncarnationId};

    use super::*;
    use crate::cluster::observe::{ClusterEvidence, ConvergenceTracker, MemberEvidence};

    fn incarnation_id(name: &str) -> IncarnationId {
        IncarnationId { name: NodeName::parse(name).unwrap(), incarnation: Incarnation(1) }
    }

    fn snapshot(links: &[(&str, LinkState)]) -> ClusterStatus {
        let member = |(name, link): &(&str, LinkState)| MemberStatus {
            replica: incarnation_id(name),
            link: link.clone(),
            state: None,
            visible: true,
            rtt: None,
            lanes: Vec::new(),
        };
        ClusterStatus {
            me: incarnation_id("a@h"),
            heads: Vec::new(),
            members: links.iter().map(member).collect(),
            name_conflicts: 0,
            converged: true,
            converged_for: Duration::ZERO,
            stamps_ahead_ms: 0,
            counters: Counters::default(),
        }
    }

    fn texts(news: Vec<NewClusterEvent>) -> Vec<String> {
        let text = |news: NewClusterEvent| match news.node {
            Some(node) => format!("{node}: {}", news.text),
            None => news.text,
        };
        news.into_iter().map(text).collect()
    }

    #[test]
    fn a_changed_way_is_reported_once() {
        let mut health_watch = ClusterStatusWatcher::default();
        let mut poll_news = |links: &[(&str, LinkState)]| {
            texts(health_watch.poll_news(&snapshot(links), &Convergence::default()))
        };
        let direct = || LinkState::Direct;
        assert_eq!(poll_news(&[("b@h", direct()), ("c@h", LinkState::None)]), ["b@h: linked"]);
        assert_eq!(poll_news(&[("b@h", direct()), ("c@h", LinkState::None)]), [""; 0]);
        let relayed = || LinkState::Relayed(incarnation_id("c@h"));
        assert_eq!(
            poll_news(&[("b@h", relayed()), ("c@h", direct())]),
            ["b@h: link lost; reached through c@h", "c@h: linked"]
        );
        assert_eq!(
            poll_news(&[("b@h", LinkState::None), ("c@h", LinkState::None)]),
            ["b@h: unreachable", "c@h: link lost"]
        );
        // Members that are forgotten are reported elsewhere.
        assert_eq!(poll_news(&[]), [""; 0]);
    }

    #[test]
    fn each_change_of_the_state_is_reported() {
        let (mut health_watch, begin) = (ClusterStatusWatcher::default(), Instant::now());
        let mut tracker = ConvergenceTracker::new(begin);
        let mut poll_news = |member: Option<MemberEvidence>, at: u64| {
            let now = begin + Duration::from_millis(at);
            let members = member.map(|it| (incarnation_id("b@h").name, it)).into_iter().collect();
            tracker.handle_evidence(ClusterEvidence { members, ..ClusterEvidence::default() }, now, at);
            texts(health_watch.poll_news(&snapshot(&[]), &tracker.convergence(now)))
        };
        assert_eq!(poll_news(Some(MemberEvidence::Silent), 0), [""; 0]);
        assert_eq!(poll_news(Some(MemberEvidence::Reached), 2500), ["converged 2.5 s after the join"]);
        assert_eq!(poll_news(Some(MemberEvidence::Reached), 3000), [""; 0]);
        assert_eq!(poll_news(Some(MemberEvidence::Dead), 4000), ["partitioned"]);
        assert_eq!(poll_news(None, 5000), ["converged"]);
    }

    #[test]
    fn repairs_are_counted() {
        let mut health_watch = ClusterStatusWatcher::default();
        let counters = Counters { repair_range_peer: 3, repair_snapshot_origin: 1, ..Counters::default() };
        let snapshot = ClusterStatus { counters, ..snapshot(&[]) };
        let expected =
            ["missing changes fetched from a third node, 3 times", "full snapshot fetched from its owner"];
        assert_eq!(texts(health_watch.poll_news(&snapshot, &Convergence::default())), expected);
        assert_eq!(health_watch.poll_news(&snapshot, &Convergence::default()), []);
    }
}
