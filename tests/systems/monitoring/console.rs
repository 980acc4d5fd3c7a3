//! Uses the console in a browser, and compares it with the answers of the API.

mod convergence;
mod histories;
mod queues;
mod rules;
mod team;
mod topics;

use std::path::Path;
use std::time::{Duration, Instant};

use rumormq::codec::packet::Packet;
use serde_json::{Value, json};
use support::client::{Client, Q1, connect, lasting, options, publish};
use support::needs::has_program;
use support::processes::netns::Network;
use support::processes::{self, Launch, Process};

use crate::monitoring::browser::Browser;

/// Longest time until the page shows a change.
const PATIENCE: Duration = Duration::from_secs(30);
/// A text that would change the page if it were taken for markup.
const MARKUP: &str = "<img src=x onerror=\"document.title='taken'\"><i id=taken>";

impl Browser {
    fn on(name: &str, node: &Process) -> Browser {
        let mut browser = Browser::start(name, node.host().as_ref());
        browser.open(&format!("http://{}/", node.http_addr()));
        browser
    }

    #[track_caller]
    fn awaits(&mut self, expression: &str) {
        let began = Instant::now();
        while self.evaluate(expression) != true {
            assert!(began.elapsed() < PATIENCE, "{expression}\n{}", self.evaluate("document.body.innerText"));
            std::thread::sleep(Duration::from_millis(50));
        }
    }

    #[track_caller]
    fn shows(&mut self, text: &str) {
        self.awaits(&format!("document.getElementById('console').textContent.includes({})", json!(text)));
    }

    #[track_caller]
    fn click(&mut self, text: &str) {
        let find = format!(
            "[...document.querySelectorAll('a, button:enabled')].find(it => it.textContent === {})",
            json!(text)
        );
        self.awaits(&format!("{{ const it = {find}; it?.click(); it !== undefined }}"));
    }

    #[track_caller]
    fn fill(&mut self, field: &str, text: &str) {
        let find = format!("document.querySelector('[id^=field-{field}]')");
        self.awaits(&format!(
            "{{ const it = {find}; it && (it.value = {}, it.dispatchEvent(new Event('input'))) }}",
            json!(text)
        ));
    }

    /// Waits until the sentence and the picture are those of the API, and the sentence has these words.
    #[track_caller]
    fn agrees_with(&mut self, node: &Process, words: &str) {
        const SHOWN: &str = "[document.querySelector('h1').textContent, Object.fromEntries(\
            [...document.querySelectorAll('.node')].map(it => [it.dataset.name, it.dataset.state]))]";
        processes::awaits(words, PATIENCE, || {
            let view = node.call("GET", "/api/v1/overview", "").1;
            let states = view["nodes"]
                .as_array()
                .into_iter()
                .flatten()
                .filter_map(|it| Some((it["name"].as_str()?, it["state"].clone())));
            view["summary"].as_str().is_some_and(|it| it.contains(words))
                && self.evaluate(SHOWN) == json!([view["summary"], states.collect::<Value>()])
        });
    }

    /// Checks the present page in both colour schemes and on a phone.
    #[track_caller]
    fn is_accessible(&mut self) {
        const SERIOUS: &str = "axe.run().then(it => it.violations.filter(it => ['serious', 'critical'].includes(it.impact))\
            .map(it => `${it.id}: ${it.nodes[0].html} ${it.nodes[0].failureSummary}`))";
        let axe = std::fs::read_to_string(
            Path::new(env!("CARGO_TARGET_TMPDIR")).with_file_name("clients/node_modules/axe-core/axe.min.js"),
        );
        let (true, Ok(axe)) = (support::needs::has("axe-core", axe.is_ok()), axe) else { return };
        self.evaluate(&format!("if (!window.axe) {{ {axe}\n}}; 0"));
        for (scheme, width) in [("dark", 360), ("light", 1200)] {
            self.call(
                "Emulation.setEmulatedMedia",
                json!({"features": [{"name": "prefers-color-scheme", "value": scheme}]}),
            );
            self.set_width(width);
            self.awaits(&format!("document.documentElement.scrollWidth <= {width} && !document.getAnimations().some(it => it instanceof CSSTransition)"));
            assert_eq!(self.evaluate(SERIOUS), json!([]), "{scheme}");
        }
    }
}

fn subscriber(node: &Process, id: &str, filter: &str) -> Client {
    let mut client = node.beside(|| Client::connect(node.mqtt_addr(), lasting(id, 600)));
    client.subscribes(&[(filter, options(Q1))], "0x01");
    client
}

fn apply(node: &Process, text: &str) {
    let (status, answer) = node.call("POST", "/api/v1/config", &json!({"text": text}).to_string());
    assert_eq!(status, 200, "{answer}");
}

/// Starts three nodes in these sites, cuts the third off, and heals that.
fn follow_a_cut(name: &str, sites: [&str; 3], during: impl FnOnce(&mut Browser)) {
    let Some(network) = has_program("chromium").then(Network::new).flatten() else { return };
    let (hosts, mut nodes) = ([network.host(), network.host(), network.host()], Vec::<Process>::new());
    for (number, (host, site)) in hosts.iter().zip(sites).enumerate() {
        let launch = Launch::within(host, &format!("n{}", number + 1))
            .cookie("a cookie for a test")
            .flag("--site", site);
        nodes.push(nodes.first().map_or(launch.clone(), |first| launch.join(first.cluster_addr())).start());
    }
    let _far = subscriber(&nodes[2], "far", "kept/#");
    processes::awaits("the route is there", PATIENCE, || !nodes[0].matches("kept/x").is_empty());
    let mut browser = Browser::on(name, &nodes[0]);
    browser.agrees_with(&nodes[0], "All is well: 3 nodes");
    browser.shows_state(&nodes[0], "converged", "good");

    hosts[2].isolate();
    browser.agrees_with(&nodes[0], "unreachable");
    browser.shows_state(&nodes[0], "partitioned", "bad");
    browser.awaits("document.querySelectorAll('td.pair.unreachable').length === 4");
    let mut publisher = nodes[0].beside(|| Client::connect(nodes[0].mqtt_addr(), connect("publisher")));
    (1..=5).for_each(|id| publisher.publishes(publish(id, Q1, "kept/x", "for later")));
    browser.awaits("document.querySelector('.island.away')?.textContent.includes('5 messages wait')");
    browser.is_accessible();
    during(&mut browser);

    hosts[2].heal();
    browser.click("Cluster");
    browser.agrees_with(&nodes[0], "All is well: 3 nodes");
    browser.awaits("document.querySelector('.island.away, .island.behind') === null");
    browser.shows_state(&nodes[0], "converged", "good");
    browser.shows("the heal of a partition of");
    assert_eq!(browser.complaints, [""; 0]);
}

#[test]
#[ignore = "slow"]
fn the_console_follows_a_cut_and_finds_a_client_beyond_it() {
    follow_a_cut("cut", ["default"; 3], |browser| {
        browser.click("Clients");
        browser.click("far");
        browser.shows("Its node is unreachable.");
    });
}

#[test]
#[ignore = "needs chromium"]
fn the_console_draws_a_chain_with_its_lossy_link() {
    let Some(network) = has_program("chromium").then(Network::new).flatten() else { return };
    let (hosts, mut nodes) = ([(); 4].map(|()| network.host()), Vec::<Process>::new());
    for (one, other) in [(0, 2), (0, 3), (1, 3)] {
        hosts[one].separate(&hosts[other]);
    }
    for (name, host) in ["c", "a", "d", "b"].iter().zip(&hosts) {
        let launch = Launch::within(host, name).cookie("a cookie for a test");
        nodes.push(nodes.last().map_or(launch.clone(), |last| launch.join(last.cluster_addr())).start());
    }
    let mut browser = Browser::on("chain", &nodes[0]);
    browser.agrees_with(&nodes[0], "All is well: 4 nodes");
    browser.shows("3 links");
    browser.awaits(
        "['cadb', 'bdac'].includes([...document.querySelectorAll('.node .body')]\
         .sort((one, other) => one.getBoundingClientRect().x - other.getBoundingClientRect().x)\
         .map(it => it.closest('a').dataset.name[0]).join(''))",
    );
    hosts[3].lose(0.2);
    browser.awaits("document.querySelector('.edge.quic.lossy') !== null");
    browser.awaits("document.querySelector('.link-label')?.textContent.includes('%')");
    browser.is_accessible();
    assert_eq!(browser.complaints, [""; 0]);
}

#[test]
#[ignore = "slow"]
fn the_console_follows_a_cut_between_two_sites() {
    follow_a_cut("sites", ["land", "land", "ship"], |browser| browser.shows("Site ship is unreachable"));
}

#[test]
#[ignore = "needs chromium"]
fn a_fleet_shows_its_most_urgent_edges_and_finds_the_others() {
    if !has_program("chromium") {
        return;
    }
    let node = Launch::new("n1").start();
    apply(&node, "[[grant]]\nname = 'g'\nprefix = 'e/${edge}/'\nup = ['a']");
    for number in 0..120 {
        let edge =
            json!({"name": format!("shop{number:03}"), "grant": "g", "addresses": ["wss://hub.example.org"]});
        assert_eq!(node.call("POST", "/api/v1/edges", &edge.to_string()).0, 200);
    }
    let mut browser = Browser::on("edges", &node);
    browser.click("Edges");
    browser.shows("50 most urgent of 120");
    browser.is_accessible();
    browser.fill("search", "shop119");
    browser.click("shop119");
}

#[test]
#[ignore = "needs chromium"]
fn two_clicks_say_why_a_client_gets_no_messages() {
    if !has_program("chromium") {
        return;
    }
    let nodes = processes::start_cluster(2);
    let cases = [
        ("misspelt", "Farm/+/air", "The nearest one is farm/barn/air"),
        ("denied", "farm/#", "line 3 of the ACL file denies it"),
        ("behind", "farm/#", "It is far behind."),
        ("gone", "farm/#", "it or the network closed the connection"),
    ];
    apply(&nodes[0], "[access]\nacl = '''\npattern #\nclient denied\ntopic deny farm/#\n'''");
    let mut clients: Vec<_> = cases.iter().map(|(id, filter, _)| subscriber(&nodes[1], id, filter)).collect();
    clients.pop();
    let mut reading = publish(1, Q1, "farm/barn/air", "21 degrees");
    reading.retain = true;
    Client::connect(nodes[0].mqtt_addr(), connect("sensor")).publishes(reading);
    let mut browser = Browser::on("why", &nodes[0]);
    for (id, _, reason) in cases {
        browser.click("Clients");
        browser.click(id);
        browser.shows(reason);
    }
    browser.shows("21 degrees");
    browser.is_accessible();
    browser.evaluate("window.confirm = () => true");
    browser.click("End the session");
    browser.shows("It has no session.");
    assert_eq!(browser.complaints, [""; 0]);
}

#[test]
#[ignore = "needs chromium"]
fn markup_stays_text_and_a_rule_is_tried_before_it_is_saved() {
    if !has_program("chromium") {
        return;
    }
    let node = Launch::new("n1").start();
    apply(&node, "[[sink]]\nname = 'out'\nrepublish = 'out'");
    let (_client, payload) = (subscriber(&node, MARKUP, MARKUP), json!({"t": MARKUP}).to_string());
    let mut message = publish(1, Q1, MARKUP, &payload);
    message.retain = true;
    Client::connect(node.mqtt_addr(), connect("p")).publishes(message);
    let mut browser = Browser::on("markup", &node);
    for page in ["Clients", MARKUP, "Topics", "Rules"] {
        browser.click(page);
        browser.shows(if page == "Clients" { MARKUP } else { "{\"t\":\"<img src=x" });
        assert_eq!(
            browser.evaluate("document.querySelector('#taken, img') === null && document.title !== 'taken'"),
            true
        );
        browser.is_accessible();
    }
    browser.fill("statement", "SELECT uper(topic) FROM \"#\"");
    browser.shows("did you mean upper?");
    browser.fill("statement", "SELECT qos + 41 AS answer FROM \"#\"");
    browser.shows("answer: 4");
    browser.fill("name-of-the-rule", "tried");
    browser.click("Check on all nodes");
    browser.shows("+name = \"tried\"");
    browser.click("Apply");
    browser.shows("is in force");
    assert_eq!(node.call("GET", "/api/v1/sinks", "").1["rules"][0]["name"], "tried");
    for (page, text) in [("Config", "by the console"), ("Access", "Nobody is banned")] {
        browser.click(page);
        browser.shows(text);
        browser.is_accessible();
    }
    assert_eq!(browser.complaints, [""; 0]);
}

#[test]
#[ignore = "needs chromium"]
fn a_guest_sees_and_a_token_changes() {
    if !has_program("chromium") {
        return;
    }
    let file = |token: &str| {
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{token}-{}", std::process::id()));
        std::fs::write(&path, token).expect("a writable folder");
        path.to_string_lossy().into_owned()
    };
    let (read, change) = ("the-token-for-reading", "the-token-for-changes");
    let node = Launch::new("n1")
        .flag("--http-read-token-file", &file(read))
        .flag("--http-token-file", &file(change))
        .start();
    let mut client = subscriber(&node, "c", "t");
    let mut browser = Browser::on("token", &node);
    for (token, text) in [("not this one", "neither"), (read, "All is well")] {
        browser.fill("token", token);
        browser.click("Use it");
        browser.shows(text);
    }
    browser.click("Clients");
    browser.click("c");
    browser.shows("Log in to see this.");
    assert_eq!(browser.evaluate("document.querySelector('main button:enabled')"), Value::Null);
    browser.click("Log in");
    browser.fill("token", change);
    browser.click("Use it");
    browser.shows("You may make changes");
    browser.click("Clients");
    browser.click("c");
    browser.click("Disconnect");
    assert!(matches!(client.frame().expect("a packet").packet(), Packet::Disconnect(_)));
    node.terminate();
    browser.shows("The console's node is unreachable.");
}

/// Gives the page two nodes with generated names on hosts of one name, and a loss report. Clearing it misses one of them.
const LOSS: &str = "{
    const real = fetch, node = 'n7bdc8407@raspberrypi';
    let findings = [{critical: true, subject: 'losses', text: 'Lost', advice: '', help: '#a-loss-is-reported'}];
    window.fetch = async (to, request) => {
        if (request.method === 'DELETE' && to === 'api/v1/backlogs/losses?scope=cluster') {
            findings = [];
            return Response.json({seen_losses: 3, missing: [{node, reason: 'it is down'}]});
        }
        const answer = await real(to, request);
        if (!to.includes('overview')) return answer;
        const view = await answer.json();
        view.nodes.push({...view.nodes[0], name: node, address: '192.0.2.7:7946'});
        view.nodes.push({...view.nodes[0], name: 'n0c41d9e2@raspberrypi', address: '192.0.2.8:7946'});
        return Response.json({...view, findings});
    };
}";

#[test]
#[ignore = "needs chromium"]
fn one_button_clears_a_loss_report_and_names_the_nodes_that_it_missed() {
    if !has_program("chromium") {
        return;
    }
    let node = Launch::new("n1").start();
    let mut browser = Browser::on("loss", &node);
    browser.evaluate(LOSS);
    browser.click("Clear on all nodes");
    browser.awaits("document.querySelector('.banner.bad') === null");
    browser.shows("not cleared on raspberrypi (192.0.2.7:7946): it is down");
    browser.is_accessible();
    assert_eq!(browser.complaints, [""; 0]);
}

/// Gives the page 60 nodes in three sites, each with the recorded report of a real one. `window.cut` takes a site away.
const SIXTY: &str = "{
    const real = fetch;
    window.fetch = async (...request) => {
        const answer = await real(...request);
        if (!request[0].includes('overview')) return answer;
        const view = await answer.json(), name = at => `n${at % 60 + 1}@h`, { report } = view.nodes[0];
        if (!report?.stats.peers[0]) return Response.json(view);
        view.node = name(0);
        view.nodes = Array.from({length: 60}, (_, at) => {
            const isAway = window.cut && at >= 40, stats = {...report.stats};
            stats.peers = [3, 7, 20].map(step => ({...stats.peers[0], node: name(at + step), sent_total: 50 * stats.uptime_seconds}));
            return {name: name(at), site: `site${Math.floor(at / 20)}`, state: isAway ? 'dead' : 'alive', report: isAway ? null : {...report, stats}};
        });
        return Response.json(view);
    };
}";

#[test]
#[ignore = "needs chromium"]
fn sixty_nodes_do_not_overlap_and_the_memory_stays_level() {
    if !has_program("chromium") {
        return;
    }
    const ARE_APART: &str = "{
        const all = [...document.querySelectorAll('.node .body')].map(it => it.getBoundingClientRect());
        !all.some((a, at) => all.slice(0, at).some(b => Math.hypot(a.x - b.x, a.y - b.y) < a.width))
    }";
    let nodes = processes::start_cluster(2);
    let mut browser = Browser::on("sixty", &nodes[0]);
    browser.evaluate(SIXTY);
    // The charts take their memory once, when the nodes have two samples.
    browser.awaits("document.querySelector('.chart canvas') !== null");
    let mut used = Vec::new();
    for _ in 0..4 {
        for (is_cut, away) in [(true, 20), (false, 0)] {
            browser.evaluate(&format!("window.cut = {is_cut}"));
            browser.awaits(&format!("document.querySelectorAll('.node').length === 60 && document.querySelectorAll('.node.bad').length === {away}"));
        }
        browser.awaits(ARE_APART);
        browser.call("HeapProfiler.collectGarbage", json!({}));
        used.push(browser.call("Runtime.getHeapUsage", json!({}))["usedSize"].as_f64().expect("a number"));
    }
    assert!(used[3] < used[1] * 1.25, "{used:?}");
    browser.is_accessible();
    assert_eq!(browser.complaints, [""; 0]);
}
