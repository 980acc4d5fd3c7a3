use std::time::Duration;

use ratatui::Terminal;
use ratatui::backend::TestBackend;
use rumormq::admin::view::{
    ConvergenceView, Missing, NodeOverview, NodeReport, NodeStats, OverviewView, PeerStats, StatsView,
};

use super::super::model::KeyPress;
use super::*;

fn peer(node: &str, link: LinkKind) -> PeerStats {
    PeerStats {
        node: node.to_owned(),
        state: MemberState::Alive,
        link,
        via: (link == LinkKind::Relayed).then(|| "n2@host".to_owned()),
        rtt_ms: (link == LinkKind::Direct).then_some(0.34),
        lag_ops: 0,
        lag_seconds: 0.0,
        unacked: 0,
        unacked_bytes: 0,
        oldest_seconds: 0.0,
        sent_total: 0,
        received_total: 0,
        dropped_total: 0,
    }
}

fn node(name: &str, secs: u64, peers: Vec<PeerStats>) -> NodeStats {
    NodeStats {
        node: name.to_owned(),
        uptime_seconds: secs as f64,
        converged: true,
        connections: 12_000,
        received_total: [1500 * secs, 0, 0],
        delivered_total: [0, 2_500_000 * secs, 0],
        peers,
        ..NodeStats::default()
    }
}

/// Returns the data of four nodes. The first and the third reach each other through the second, and the fourth is dead.
fn stats(secs: u64) -> StatsView {
    let behind = PeerStats { lag_ops: 5, lag_seconds: 1.25, ..peer("n3@host", LinkKind::Relayed) };
    let dead = PeerStats {
        state: MemberState::Dead,
        unacked: 7,
        unacked_bytes: 70_000,
        oldest_seconds: 12.0,
        ..peer("n4@host", LinkKind::None)
    };
    let first = vec![peer("n2@host", LinkKind::Direct), behind, dead];
    let second = vec![
        peer("n1@host", LinkKind::Direct),
        peer("n3@host", LinkKind::Direct),
        peer("n4@host", LinkKind::Direct),
    ];
    let missing = Missing { node: "n4@host".to_owned(), reason: "it is unreachable".to_owned() };
    StatsView {
        nodes: vec![node("n1@host", secs, first), node("n2@host", secs, second)],
        missing: vec![missing],
    }
}

fn model() -> TopScreenModel {
    let mut model = TopScreenModel::new("http://127.0.0.1:18083".to_owned());
    model.handle_stats(stats(10));
    model.handle_stats(stats(12));
    let (mut convergence, mut report, mut overview) =
        <(ConvergenceView, NodeReport, OverviewView)>::default();
    convergence.state = ClusterState::Partitioned;
    convergence.text = "partitioned for 9 s: n4@host is unreachable".to_owned();
    report.convergence = Some(convergence.clone());
    let node =
        serde_json::json!({"name": "n1@host", "site": "", "state": MemberState::Alive, "report": report});
    overview.nodes = vec![serde_json::from_value::<NodeOverview>(node).unwrap()];
    (overview.convergence, overview.summary) = (Some(convergence), "n4".to_owned());
    model.overview = Some(overview);
    model
}

/// Returns the lines that a terminal of this size shows.
fn screen(model: &mut TopScreenModel, now: Instant, (width, height): (u16, u16)) -> Vec<String> {
    let mut terminal = Terminal::new(TestBackend::new(width, height)).expect("memory");
    terminal.draw(|frame| draw(frame, model, now)).expect("memory");
    let buffer = terminal.backend().buffer();
    let line = |y| (0..width).map(|x| buffer[(x, y)].symbol()).collect::<String>().trim_end().to_owned();
    (0..height).map(line).collect()
}

fn shows(lines: &[String], words: &[&str]) {
    let found = lines.iter().any(|line| {
        let mut rest = line.as_str();
        words.iter().all(|word| match rest.split_once(word) {
            Some((_, behind)) => {
                rest = behind;
                true
            }
            None => false,
        })
    });
    assert!(found, "{words:?} in\n{}", lines.join("\n"));
}

const USUAL: (u16, u16) = (80, 24);

#[test]
fn the_overview_fits_the_usual_terminal() {
    let lines = screen(&mut model(), Instant::now(), USUAL);
    assert_eq!(lines[0], "RumorMQ according to http://127.0.0.1:18083");
    assert_eq!(lines[2], "4 nodes, partitioned for 9 s: n4@host is unreachable");
    assert!(lines[3].starts_with(" 1 Overview   2 Links   3 Convergence   4 Buffers"), "{}", lines[3]);
    shows(&lines, &["NODE", "STATE", "CLIENTS", "IN/S", "OUT/S", "DROP/S", "BUFFER", "LAG", "CLUSTER"]);
    shows(&lines, &["n1@host", "alive", "12k", "1.5k", "2.5M", "0", "70kB", "1.2s", "partitioned"]);
    shows(&lines, &["n3@host", "alive"]);
    shows(&lines, &["n4@host", "unreachable"]);
    shows(&lines, &["all: 3.0k in/s", "5.0M out/s", "24k clients", "0 sessions, 0 queued"]);
    shows(&lines, &["n4@host: it is unreachable"]);
    assert!(lines[23].starts_with("q quit"), "{}", lines[23]);
}

#[test]
fn long_names_and_legends_fit_the_usual_terminal() {
    let long = |number: u8| format!("rumormq-{number}@rumormq-{number}.rumormq.default.svc.cluster.local");
    let mut model = TopScreenModel::new(String::new());
    let nodes =
        vec![node(&long(0), 1, vec![peer(&long(1), LinkKind::Direct)]), node(&long(1), 1, Vec::new())];
    model.handle_stats(StatsView { nodes, missing: Vec::new() });
    let lines = screen(&mut model, Instant::now(), USUAL);
    shows(&lines, &["rumormq-0 ", "alive", "12k"]);
    shows(&lines, &["rumormq-1 ", "alive", "12k"]);
    let same = ["n@a", "n@b"].map(str::to_owned);
    assert_eq!(fit_node_names_to_width(&same, 1), same, "without their hosts they would be one");
    for line in LINKS_LEGEND.iter().chain(&CONVERGENCE_LEGEND) {
        assert!(line.len() <= usize::from(USUAL.0), "{line}");
    }
}

#[test]
fn the_matrices_show_what_each_node_reports_of_each() {
    let mut model = model();
    model.handle_key(KeyPress::Pane(1));
    let lines = screen(&mut model, Instant::now(), USUAL);
    shows(&lines, &["1", "2", "3", "4"]);
    shows(&lines, &["1 n1@host", "·", "0.3", ">2", "--"]);
    shows(&lines, &["2 n2@host", "0.3", "·", "0.3", "0.3"]);
    shows(&lines, &["3 n3@host", "?", "?", "·", "?"]);
    model.handle_key(KeyPress::Next);
    let lines = screen(&mut model, Instant::now(), USUAL);
    shows(&lines, &["1 n1@host", "·", "ok", "5 1.2s", "unreachable"]);
    model.handle_key(KeyPress::Next);
    let lines = screen(&mut model, Instant::now(), USUAL);
    shows(&lines, &["n1@host", "n4@host", "7", "70kB", "12s", "0"]);
}

#[test]
fn a_silent_node_is_reported_and_its_values_stay() {
    let (mut model, now) = (model(), Instant::now());
    model.handle_failure("no answer from http://127.0.0.1:18083".to_owned(), now);
    let lines = screen(&mut model, now + Duration::from_secs(7), USUAL);
    assert_eq!(lines[1], "no answer for 7 s: no answer from http://127.0.0.1:18083");
    shows(&lines, &["n1@host", "alive"]);
    let lines = screen(&mut TopScreenModel::new("x".to_owned()), now, USUAL);
    shows(&lines, &["waiting for the first answer"]);
}

#[test]
#[ignore = "slow"]
fn hundreds_of_nodes_are_scrolled_through() {
    let mut model = TopScreenModel::new(String::new());
    let names: Vec<String> = (0..300).map(|i| format!("n{i:03}@host")).collect();
    let peers =
        |own: &String| names.iter().filter(|it| *it != own).map(|it| peer(it, LinkKind::Direct)).collect();
    let nodes = names.iter().map(|name| node(name, 1, peers(name))).collect();
    model.handle_stats(StatsView { nodes, missing: Vec::new() });
    for pane in 0..4 {
        model.handle_key(KeyPress::Pane(pane));
        shows(&screen(&mut model, Instant::now(), USUAL), &["n000@host"]);
        model.handle_key(KeyPress::Down(usize::MAX));
        (0..1000).for_each(|_| model.handle_key(KeyPress::Right));
        let lines = screen(&mut model, Instant::now(), USUAL);
        shows(&lines, &["n299@host"]);
        assert!(model.row < 300 * 299);
    }
}

/// Drawing does not fail, however small the terminal is and whatever data there is.
#[test]
fn any_terminal_size_works() {
    let mut model = model();
    for pane in 0..4 {
        model.handle_key(KeyPress::Pane(pane));
        for size in [(1, 1), (5, 3), (20, 5), (40, 10), (300, 100)] {
            screen(&mut model, Instant::now(), size);
        }
    }
}

#[test]
fn numbers_are_short() {
    for (number, text) in [
        (0.0, "0"),
        (0.4, "0.4"),
        (7.0, "7"),
        (999.4, "999"),
        (1000.0, "1.0k"),
        (12_345.0, "12k"),
        (5.5e6, "5.5M"),
    ] {
        assert_eq!(format_compact_number(number), text);
    }
    assert_eq!(
        (seconds(0.0), seconds(1.25), seconds(75.0), seconds(1200.0)),
        ("-".into(), "1.2s".into(), "75s".into(), "20m".into())
    );
}
