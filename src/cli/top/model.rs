//! The data of the cluster, and the part of it that is on the screen. It is pure: answers, keys and the time are its
//! input.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Instant;

use rumormq::admin::view::{ClusterState, ConvergenceView, MemberState, NodeStats, PeerStats, StatsView};

/// Number of rates that are kept for the graph.
const RATE_GRAPH_SAMPLES_MAX: usize = 200;

/// The panes, in the order of their keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pane {
    Overview,
    Links,
    Convergence,
    Buffers,
}

impl Pane {
    pub(super) const ALL: [Pane; 4] = [Pane::Overview, Pane::Links, Pane::Convergence, Pane::Buffers];

    pub(super) fn name(self) -> &'static str {
        match self {
            Pane::Overview => "Overview",
            Pane::Links => "Links",
            Pane::Convergence => "Convergence",
            Pane::Buffers => "Buffers",
        }
    }
}

/// A key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum KeyPress {
    Pane(usize),
    Next,
    Previous,
    Up(usize),
    Down(usize),
    Left,
    Right,
}

/// The rates of a node, in a second.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct NodeRatesPerSecond {
    pub(super) received: f64,
    pub(super) delivered: f64,
    pub(super) dropped: f64,
    pub(super) bytes_in: f64,
    pub(super) bytes_out: f64,
}

/// The rates between two nodes, in a second.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct PeerRates {
    pub(super) sent: f64,
    pub(super) received: f64,
    pub(super) dropped: f64,
}

/// A node that does not answer: since when, and the last error.
#[derive(Clone, Debug)]
pub(super) struct Outage {
    pub(super) since: Instant,
    pub(super) error: String,
}

/// The content of the screen.
pub(super) struct TopScreenModel {
    /// The URL of the node that is asked.
    pub(super) base: String,
    pub(super) pane: Pane,
    /// The first visible row and column.
    pub(super) row: usize,
    pub(super) column: usize,
    /// The last answer.
    pub(super) stats: Option<StatsView>,
    pub(super) overview: Option<rumormq::admin::view::OverviewView>,
    pub(super) outage: Option<Outage>,
    /// Messages that all nodes delivered in a second, the oldest first.
    pub(super) history: VecDeque<u64>,
    rates: BTreeMap<String, NodeRatesPerSecond>,
    peer_rates: BTreeMap<(String, String), PeerRates>,
}

impl TopScreenModel {
    /// Creates a model without data.
    pub(super) fn new(base: String) -> TopScreenModel {
        TopScreenModel {
            base,
            pane: Pane::Overview,
            row: 0,
            column: 0,
            stats: None,
            overview: None,
            outage: None,
            history: VecDeque::new(),
            rates: BTreeMap::new(),
            peer_rates: BTreeMap::new(),
        }
    }

    /// Handles an answer.
    pub(super) fn handle_stats(&mut self, stats: StatsView) {
        self.outage = None;
        let former = self.stats.take();
        self.rates.clear();
        self.peer_rates.clear();
        for node in &stats.nodes {
            let same =
                |former: &&NodeStats| former.node == node.node && former.incarnation == node.incarnation;
            if let Some(former) = former.iter().flat_map(|former| &former.nodes).find(same) {
                self.handle_progress(former, node);
            }
        }
        if !self.rates.is_empty() {
            let delivered: f64 = self.rates.values().map(|rates| rates.delivered).sum();
            self.history.push_back(delivered as u64);
            self.history.drain(..self.history.len().saturating_sub(RATE_GRAPH_SAMPLES_MAX));
        }
        self.stats = Some(stats);
    }

    fn handle_progress(&mut self, former: &NodeStats, node: &NodeStats) {
        let secs = node.uptime_seconds - former.uptime_seconds;
        if secs <= 0.0 {
            return;
        }
        let rate = |now: u64, then: u64| now.saturating_sub(then) as f64 / secs;
        let sum = |totals: &[u64; 3]| totals.iter().sum::<u64>();
        let rates = NodeRatesPerSecond {
            received: rate(sum(&node.received_total), sum(&former.received_total)),
            delivered: rate(sum(&node.delivered_total), sum(&former.delivered_total)),
            dropped: rate(node.dropped_total, former.dropped_total),
            bytes_in: rate(node.bytes_in_total, former.bytes_in_total),
            bytes_out: rate(node.bytes_out_total, former.bytes_out_total),
        };
        self.rates.insert(node.node.clone(), rates);
        for peer in &node.peers {
            if let Some(then) = former.peers.iter().find(|then| then.node == peer.node) {
                let rates = PeerRates {
                    sent: rate(peer.sent_total, then.sent_total),
                    received: rate(peer.received_total, then.received_total),
                    dropped: rate(peer.dropped_total, then.dropped_total),
                };
                self.peer_rates.insert((node.node.clone(), peer.node.clone()), rates);
            }
        }
    }

    /// Handles an error, or the lack of an answer. The last data stays on the screen.
    pub(super) fn handle_failure(&mut self, error: String, now: Instant) {
        let since = self.outage.take().map_or(now, |outage| outage.since);
        self.outage = Some(Outage { since, error });
    }

    /// Handles a key.
    pub(super) fn handle_key(&mut self, key: KeyPress) {
        let place = Pane::ALL.iter().position(|pane| *pane == self.pane).unwrap_or(0);
        let to = match key {
            KeyPress::Up(rows) => return self.row = self.row.saturating_sub(rows),
            // Drawing corrects the position if it is beyond the last row.
            KeyPress::Down(rows) => return self.row = self.row.saturating_add(rows),
            KeyPress::Left => return self.column = self.column.saturating_sub(1),
            KeyPress::Right => return self.column = self.column.saturating_add(1),
            KeyPress::Pane(place) => place,
            KeyPress::Next => place + 1,
            KeyPress::Previous => place + Pane::ALL.len() - 1,
        };
        self.pane = Pane::ALL[to % Pane::ALL.len()];
        (self.row, self.column) = (0, 0);
    }

    /// Returns the names of all known nodes, sorted. They are the rows and columns of the matrices.
    pub(super) fn names(&self) -> Vec<&str> {
        let Some(stats) = &self.stats else { return Vec::new() };
        let nodes = stats.nodes.iter().map(|node| node.node.as_str());
        let peers = stats.nodes.iter().flat_map(|node| &node.peers).map(|peer| peer.node.as_str());
        let missing = stats.missing.iter().map(|missing| missing.node.as_str());
        nodes.chain(peers).chain(missing).collect::<BTreeSet<&str>>().into_iter().collect()
    }

    /// Returns the data that a node has of itself, if it has answered.
    pub(super) fn node(&self, name: &str) -> Option<&NodeStats> {
        self.stats.as_ref()?.nodes.iter().find(|node| node.node == name)
    }

    /// Returns the data that one node has of another.
    pub(super) fn peer(&self, of: &str, name: &str) -> Option<&PeerStats> {
        self.node(of)?.peers.iter().find(|peer| peer.node == name)
    }

    /// Returns the rates of a node, once there are two answers.
    pub(super) fn rates(&self, name: &str) -> Option<NodeRatesPerSecond> {
        self.rates.get(name).copied()
    }

    /// Returns the rates between two nodes, as the first one reports them.
    pub(super) fn peer_rates(&self, of: &str, name: &str) -> Option<PeerRates> {
        self.peer_rates.get(&(of.to_owned(), name.to_owned())).copied()
    }

    /// Returns the worst state that any node reports of a node.
    pub(super) fn state(&self, name: &str) -> Option<MemberState> {
        let seen = self.stats.as_ref()?.nodes.iter().filter_map(|node| self.peer(&node.node, name));
        seen.map(|peer| peer.state).chain(self.node(name).map(|_| MemberState::Alive)).max()
    }

    /// Returns the state of the cluster, if the node has told it.
    pub(super) fn convergence(&self) -> Option<&ConvergenceView> {
        self.overview.as_ref()?.convergence.as_ref()
    }

    /// Returns how many changes of `origin` a node is known to lack, and for how long in seconds.
    pub(super) fn lag(&self, node: &str, origin: &str) -> (u64, f64) {
        let own = self.peer(node, origin).map_or((0, 0.0), |it| (it.lag_ops, it.lag_seconds));
        let lags = self.convergence().into_iter().flat_map(|it| &it.lags);
        let overdue = lags.filter(|it| it.node == node && it.origin == origin);
        overdue.map(|it| (it.changes, it.seconds)).reduce(|a, b| (a.0 + b.0, a.1.max(b.1))).unwrap_or(own)
    }

    /// Returns the state of the cluster as one node knows it.
    pub(super) fn cluster_state_on(&self, name: &str) -> Option<ClusterState> {
        let node = self.overview.as_ref()?.nodes.iter().find(|node| node.name == name)?;
        Some(node.report.as_ref()?.convergence.as_ref()?.state)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn stats(uptime_seconds: f64, delivered: u64) -> StatsView {
        let delivered_total = [delivered, 0, 0];
        let node = NodeStats {
            node: "a".to_owned(),
            incarnation: 1,
            uptime_seconds,
            delivered_total,
            ..Default::default()
        };
        StatsView { nodes: vec![node], missing: Vec::new() }
    }

    #[test]
    fn two_answers_make_a_rate_unless_the_node_has_started_again() {
        let mut model = TopScreenModel::new(String::new());
        model.handle_stats(stats(10.0, 100));
        assert_eq!(model.rates("a"), None);
        model.handle_stats(stats(12.0, 150));
        assert_eq!(model.rates("a").map(|rates| rates.delivered), Some(25.0));
        let mut restarted = stats(1.0, 5);
        restarted.nodes[0].incarnation = 2;
        model.handle_stats(restarted);
        assert_eq!(model.rates("a"), None);
        assert_eq!(model.history, [25]);
    }

    #[test]
    fn values_stay_while_the_node_is_away() {
        let (mut model, now) = (TopScreenModel::new(String::new()), Instant::now());
        assert!(model.convergence().is_none(), "nothing is known yet");
        model.handle_stats(stats(10.0, 100));
        model.handle_failure("gone".to_owned(), now);
        model.handle_failure("still gone".to_owned(), now + Duration::from_secs(5));
        let outage = model.outage.as_ref().expect("it is away");
        assert_eq!((outage.since, outage.error.as_str()), (now, "still gone"));
        assert_eq!(model.names(), ["a"]);
        model.handle_stats(stats(20.0, 100));
        assert!(model.outage.is_none());
    }

    #[test]
    fn keys_change_the_pane_and_what_is_seen_of_it() {
        let mut model = TopScreenModel::new(String::new());
        for (key, pane) in [
            (KeyPress::Next, Pane::Links),
            (KeyPress::Pane(3), Pane::Buffers),
            (KeyPress::Next, Pane::Overview),
            (KeyPress::Previous, Pane::Buffers),
        ] {
            model.handle_key(KeyPress::Down(3));
            model.handle_key(key);
            assert_eq!((model.pane, model.row), (pane, 0));
        }
        model.handle_key(KeyPress::Up(1));
        model.handle_key(KeyPress::Right);
        assert_eq!((model.row, model.column), (0, 1));
    }
}
