//! Watches the cluster, and reports changes: paths to members, convergence, repairs.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use rumormq_gossip::{Counters, LinkState, MemberStatus, NodeName};

use super::status::ClusterStatus;
use crate::cluster::observe::{EventSubject, NewClusterEvent};

/// A node that lacks changes of other nodes is reported only after this time. A shorter lag is normal.
const LAG_REPORTED_AFTER: Duration = Duration::from_secs(1);

/// Remembers the cluster's last status, to report changes of paths, repairs and convergence as events.
#[derive(Debug, Default)]
pub struct ClusterStatusWatcher {
    ways: BTreeMap<NodeName, LinkState>,
    counters: Counters,
    /// Since when the node lacks writes that it knows of, and whether that was reported.
    lag: Option<(Instant, bool)>,
}

impl ClusterStatusWatcher {
    /// Returns whether the node lacked changes of other nodes at the last call.
    pub fn is_behind(&self) -> bool {
        self.lag.is_some()
    }

    /// Returns the changes since the last call.
    pub fn poll_news(&mut self, snapshot: &ClusterStatus, now: Instant) -> Vec<NewClusterEvent> {
        let mut news = Vec::new();
        self.report_path_changes(snapshot, &mut news);
        self.report_repairs(&snapshot.counters, &mut news);
        self.report_convergence(snapshot.converged, now, &mut news);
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
                (_, LinkState::None) => "no longer reached".to_owned(),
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

    fn report_convergence(&mut self, converged: bool, now: Instant, news: &mut Vec<NewClusterEvent>) {
        let text = match (converged, &mut self.lag) {
            (true, None) => return,
            (true, lag) => match lag.take() {
                Some((since, true)) => {
                    let took = now.saturating_duration_since(since);
                    format!("converged again after {:.1} s", took.as_secs_f64())
                }
                _ => return,
            },
            (false, Some((since, told @ false)))
                if now.saturating_duration_since(*since) >= LAG_REPORTED_AFTER =>
            {
                *told = true;
                "behind: changes of other nodes have not arrived yet".to_owned()
            }
            (false, Some(_)) => return,
            (false, lag @ None) => {
                *lag = Some((now, false));
                return;
            }
        };
        news.push(NewClusterEvent { subject: EventSubject::Convergence, node: None, text });
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, IncarnationId};

    use super::*;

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
        let now = Instant::now();
        let mut poll_news =
            |links: &[(&str, LinkState)]| texts(health_watch.poll_news(&snapshot(links), now));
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
            ["b@h: no longer reached", "c@h: link lost"]
        );
        // Members that are forgotten are reported elsewhere.
        assert_eq!(poll_news(&[]), [""; 0]);
    }

    #[test]
    fn lasting_lag_is_reported() {
        let mut health_watch = ClusterStatusWatcher::default();
        let begin = Instant::now();
        let mut poll_news = |converged, at: u64| {
            let snapshot = ClusterStatus { converged, ..snapshot(&[]) };
            texts(health_watch.poll_news(&snapshot, begin + Duration::from_millis(at)))
        };
        assert_eq!(poll_news(true, 0), [""; 0]);
        assert_eq!(poll_news(false, 100), [""; 0]);
        assert_eq!(poll_news(true, 900), [""; 0]);
        assert_eq!(poll_news(false, 1000), [""; 0]);
        assert_eq!(poll_news(false, 2000), ["behind: changes of other nodes have not arrived yet"]);
        assert_eq!(poll_news(false, 3000), [""; 0]);
        assert_eq!(poll_news(true, 3500), ["converged again after 2.5 s"]);
        assert_eq!(poll_news(true, 3600), [""; 0]);
    }

    #[test]
    fn repairs_are_counted() {
        let mut health_watch = ClusterStatusWatcher::default();
        let counters = Counters { repair_range_peer: 3, repair_snapshot_origin: 1, ..Counters::default() };
        let snapshot = ClusterStatus { counters, ..snapshot(&[]) };
        let expected =
            ["missing changes fetched from a third node, 3 times", "full snapshot fetched from its owner"];
        assert_eq!(texts(health_watch.poll_news(&snapshot, Instant::now())), expected);
        assert_eq!(health_watch.poll_news(&snapshot, Instant::now()), []);
    }
}
