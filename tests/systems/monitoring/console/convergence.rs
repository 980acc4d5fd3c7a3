//! The state of the cluster on the first page, the spread of changes, and the labels of the network graph.

use serde_json::json;
use support::needs::has_program;
use support::processes::{self, Launch, Process};

use super::{PATIENCE, subscriber};
use crate::monitoring::browser::Browser;

impl Browser {
    /// Waits until the API and the page have this state, the same unreachable nodes, and as many recent convergences.
    #[track_caller]
    pub(super) fn shows_state(&mut self, node: &Process, state: &str, tone: &str) {
        const SHOWN: &str = "[document.querySelector('.cluster-state')?.textContent,\
            document.querySelector('.cluster-state')?.classList[1],\
            [...document.querySelectorAll('.names')].filter(it => it.textContent.startsWith('Unreachable'))\
                .flatMap(it => [...it.querySelectorAll('a')].map(it => it.title)),\
            document.querySelectorAll('.recent tbody tr').length]";
        processes::awaits(state, PATIENCE, || {
            let view = &node.call("GET", "/api/v1/overview", "").1["convergence"];
            let recent = view["recent"].as_array().map(Vec::len);
            view["state"] == state
                && self.evaluate(SHOWN) == json!([state, tone, view["unreachable"], recent])
        });
    }

    /// Waits until the matrix has a cell with this explanation.
    #[track_caller]
    fn shows_pair(&mut self, kind: &str, explanation: &str) {
        self.awaits(&format!("document.querySelector('td.pair.{kind}[title=\"{explanation}\"]') !== null"));
    }

    /// Changes each overview by this statement before the page gets it as `view`.
    fn alter_overviews(&mut self, statement: &str) {
        self.evaluate(&format!(
            "window.real ??= fetch;
            window.fetch = async (...request) => {{
                const answer = await real(...request);
                if (!request[0].includes('overview')) return answer;
                const view = await answer.json();
                {statement};
                return Response.json(view);
            }}; 0"
        ));
    }
}

#[test]
#[ignore = "needs chromium"]
fn a_change_spreads_and_a_lag_is_named() {
    if !has_program("chromium") {
        return;
    }
    let nodes = processes::start_cluster(2);
    let mut browser = Browser::on("spread", &nodes[0]);
    browser.shows_state(&nodes[0], "converged", "good");
    browser.shows_pair("confirmed", "n1 has all changes of n2");

    // A new route shows for one report only, so routes are added until the page has shown one.
    let mut clients = Vec::new();
    processes::awaits("a new route is shown", PATIENCE, || {
        clients.push(subscriber(&nodes[1], &format!("c{}", clients.len()), &format!("t/{}", clients.len())));
        std::thread::sleep(std::time::Duration::from_millis(200));
        browser
            .evaluate("document.querySelector('td.pair.new[title^=\"n1 has all changes of n2\"]') !== null")
            == true
    });

    browser.alter_overviews("view.nodes[1].report.unconfirmed_changes = {[view.node]: 3}");
    browser.shows_pair("transit", "n1 lacks 3 changes of n2, in transit");
    browser.shows_state(&nodes[0], "converged", "good");

    browser.alter_overviews(
        "Object.assign(view.convergence, {state: 'catching up', lags:
            [{node: view.node, origin: view.nodes[1].name, table: 'routes', changes: 900, seconds: 14}]})",
    );
    browser.awaits("document.querySelector('.cluster-state.warn')?.textContent === 'catching up'");
    browser.shows("n1lacks 900 changes of n2in routes14 s");
    browser.shows_pair("overdue", "n1 lacks 900 changes of n2, overdue");
    browser.is_accessible();
    assert_eq!(browser.complaints, [""; 0]);
}

#[test]
#[ignore = "needs chromium"]
fn rates_are_blank_at_first_and_the_state_is_unknown_without_the_node() {
    /// Records each text that the figure of received messages has had.
    const RECORD: &str = "window.rates = new Set();
        new MutationObserver(() => document.querySelectorAll('.figures dt').forEach(it =>
            it.textContent === 'Received a second' && rates.add(it.nextSibling.textContent)
        )).observe(document, {subtree: true, childList: true, characterData: true})";
    const IS_UNKNOWN: &str = "document.querySelector('.cluster-state').textContent === 'unknown'\
        && ![...document.querySelectorAll('h1, .badge')].some(it => /converged|All is well/.test(it.textContent))";
    if !has_program("chromium") {
        return;
    }
    let node = Launch::new("n1").start();
    let mut browser = Browser::start("blank", None);
    browser.call("Page.addScriptToEvaluateOnNewDocument", json!({"source": RECORD}));
    browser.open(&format!("http://{}/", node.http_addr()));
    browser.awaits("[...rates].join() === '–,0'");
    browser.shows_state(&node, "converged", "good");

    // A request into a partition gets neither an answer nor an error.
    browser.alter_overviews("await new Promise(resume => window.resume = resume)");
    browser.awaits(IS_UNKNOWN);
    browser.evaluate("window.fetch = real; window.resume?.()");
    browser.shows_state(&node, "converged", "good");

    node.terminate();
    browser.shows("The console's node is unreachable.");
    browser.awaits(IS_UNKNOWN);
}

#[test]
#[ignore = "needs chromium"]
fn the_labels_of_eight_nodes_do_not_collide() {
    /// Makes eight nodes with generated names, and lossy links between the pairs that `isLinked` accepts.
    const EIGHT: &str = "const { report } = view.nodes[0], all = [0, 1, 2, 3, 4, 5, 6, 7];
        const name = at => `n0000000${7 - at}@broker-eu-west-${at}`;
        if (report) view.node = name(0), view.nodes = all.map(at => ({...view.nodes[0], name: name(at), report: {...report,
            links: all.filter(to => to !== at && isLinked(Math.min(at, to), Math.max(at, to)))
                .map(to => ({from: name(at), to: name(to), transport: 'quic', rtt_ms: 1, loss: 0.2, silent: false}))}}))";
    const ARE_APART: &str = "{
        const boxes = it => [...document.querySelectorAll(it)].map(it => it.getBoundingClientRect());
        const [labels, nodes] = [boxes('.picture text'), boxes('.picture .body')];
        const overlap = (a, b) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1
            && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 2;
        labels.every((a, at) => a.left >= 0 && a.right <= innerWidth && ![...labels.slice(0, at), ...nodes].some(b => overlap(a, b)))
            && document.querySelector('.link-label') !== null
            && [...document.querySelectorAll('.node .name')].filter(it => /^b.*\\d$/.test(it.textContent)).length === 8
    }";
    if !has_program("chromium") {
        return;
    }
    let node = Launch::new("n1").start();
    let mut browser = Browser::on("labels", &node);
    // Without motion, the nodes are at their places at once.
    let motion = json!({"features": [{"name": "prefers-reduced-motion", "value": "reduce"}]});
    browser.call("Emulation.setEmulatedMedia", motion);
    let shapes = [
        ("true", 28),
        ("b - a === 1", 7),
        ("b - a === 1 || b - a === 7", 8),
        ("b - a === 4 || b - a === 1 && a !== 3", 10),
        ("a === 0", 7),
    ];
    for (is_linked, links) in shapes {
        browser.alter_overviews(&format!("const isLinked = (a, b) => {is_linked}; {EIGHT}"));
        browser.awaits(&format!("document.querySelectorAll('.edge').length === {links}"));
        for width in [1360, 390] {
            browser.set_width(width);
            browser.evaluate("new Promise(done => setTimeout(done, 300))");
            browser.awaits(ARE_APART);
            browser.awaits("document.querySelectorAll('td.pair').length === 64");
        }
    }
    browser.shows("seen from broker-eu-west-0");
    assert_eq!(browser.complaints, [""; 0]);
}
