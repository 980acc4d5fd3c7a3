//! Prometheus observes a cluster that is partitioned, heals, and then loses one link. Every panel has data or says why it
//! has none, every alert has data, and the data is correct where that can be known.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;
use std::time::Duration;

use support::certificates::Authority;
use support::needs::has_program;
use support::processes::netns::Network;
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits};

use crate::monitoring::load::Load;
use crate::monitoring::panels::{DASHBOARDS, Kind, Panel, UNKNOWN};
use crate::monitoring::prometheus::{Condition, Prometheus, Series};
use crate::monitoring::with_tls;

/// When the cluster was in each state, in seconds.
struct Moments {
    before: f64,
    during: f64,
    after: f64,
    relayed: f64,
    end: f64,
}

#[test]
#[ignore = "timed"]
fn timed_every_panel_and_alert_shows_what_happens() {
    let (Some(network), true) = (Network::new(), has_program("prometheus")) else { return };
    let hosts: Vec<_> = (0..3).map(|_| network.host()).collect();
    let authority = Authority::new();
    let identity = authority.server();
    let mut nodes: Vec<Process> = Vec::new();
    for (number, host) in hosts.iter().enumerate() {
        let launch = Launch::within(host, &format!("n{}", number + 1)).cookie("a secret for tests only");
        let launch = nodes.last().into_iter().fold(launch, |launch, last| launch.join(last.cluster_addr()));
        nodes.push(with_tls(launch, &identity).start());
    }
    await_converged(&nodes.iter().collect::<Vec<_>>());
    // Prometheus can reach all nodes at all times. It is only told of one.
    let prometheus = Prometheus::start(&network.host(), nodes[1].http_addr());
    let holds_for = |secs| std::thread::sleep(Duration::from_secs(secs)); // Time to record the state.
    let moment = |what: &str, conditions: &[Condition]| prometheus.awaits(what, conditions);
    moment("it finds all three", &[("count(up{job=\"rumormq\"} == 1)", |count| count == 3.0)]);

    let load = Load::default();
    let well: &[Condition] = &[
        ("min(rumormq_members{state=\"alive\"})", |count| count == 3.0),
        ("min(rumormq_link_up)", |up| up == 1.0),
        ("count(count_values(\"hash\", rumormq_route_set_hash))", |count| count == 1.0),
        ("max(rumormq_route_lag_seconds)", |lag| lag == 0.0),
        ("min(rumormq_cluster_state{state=\"converged\"})", |converged| converged == 1.0),
        ("min(rumormq_converged_seconds)", |secs| secs > 1.0),
        ("max(rumormq_forward_unacked)", |count| count < 20.0),
        ("max(rumormq_forward_oldest_seconds)", |secs| secs < 1.0),
    ];
    let moments = load.during(&nodes, || {
        load.churn.store(true, Ordering::Relaxed);
        holds_for(8);
        load.churn.store(false, Ordering::Relaxed);
        let before = moment("all is well", well);

        load.churn.store(true, Ordering::Relaxed);
        hosts[2].separate(&hosts[0]);
        hosts[2].separate(&hosts[1]);
        holds_for(5);
        load.churn.store(false, Ordering::Relaxed);
        let partitioned: &[Condition] = &[
            ("min(rumormq_members{state=\"alive\"})", |count| count == 1.0),
            ("max(rumormq_members{state=\"alive\"})", |count| count == 2.0),
            ("max(rumormq_members{state=\"suspect\"})", |count| count == 0.0),
            ("sum(rumormq_link_up)", |up| up == 2.0),
            ("sum(rumormq_link_relayed)", |relayed| relayed == 0.0),
            ("count(count_values(\"hash\", rumormq_route_set_hash))", |count| count == 2.0),
            ("min(rumormq_converged_seconds)", |secs| secs > 1.0),
            ("count(rumormq_forward_oldest_seconds > 4)", |count| count == 4.0),
            ("sum(rumormq_partition_info)", |unreachable| unreachable == 4.0),
            ("count(ALERTS{alertname=\"RumorMQPartitioned\"})", |count| count == 1.0),
        ];
        let during = moment("each side is one", partitioned);

        hosts[2].heal();
        let after = moment("all is well again", well);

        hosts[2].separate(&hosts[0]);
        let round: &[Condition] = &[
            ("sum(rumormq_link_relayed)", |relayed| relayed == 2.0),
            ("sum(rumormq_link_up)", |up| up == 4.0),
            ("count(rumormq_member_reach == 2)", |relayed| relayed == 2.0),
            ("min(rumormq_cluster_state{state=\"converged\"})", |converged| converged == 1.0),
            ("min(rumormq_members{state=\"alive\"})", |count| count == 3.0),
            ("min(rumormq_converged_seconds)", |secs| secs > 1.0),
        ];
        let relayed = moment("there is a way round", round);
        holds_for(2);
        hosts[2].heal();
        moment("the direct way is back", well);
        holds_for(2);
        let end = moment("and stays", well);
        Moments { before, during, after, relayed, end }
    });
    let view = View { prometheus, moments };
    view.every_panel_has_data_or_a_reason();
    view.known_values_are_right();
    view.alerts_are_in_order();
}

struct View {
    prometheus: Prometheus,
    moments: Moments,
}

impl View {
    /// Replaces the variables that Grafana would replace.
    fn fill_in(&self, expression: &str) -> String {
        expression
            .replace("$cluster", "rumormq")
            .replace("$node", ".*")
            .replace("$__rate_interval", "8s")
            .replace("$__range", "60s")
            .replace("$__interval_ms", "5000")
            .replace("$__interval", "5s")
    }

    fn every_panel_has_data_or_a_reason(&self) {
        let Moments { before, during, after, relayed, .. } = self.moments;
        for panel in DASHBOARDS.iter().flat_map(|dashboard| dashboard.panels) {
            for at in [before, during, after, relayed] {
                let mut is_empty = panel.kind != Kind::Fold;
                for query in panel.queries {
                    let legend = query.legend();
                    let mut labels: Vec<&str> =
                        legend.split("{{").skip(1).filter_map(|rest| rest.split("}}").next()).collect();
                    if let Kind::Table { columns, sort_by, .. } = panel.kind {
                        labels.extend(columns.iter().map(|column| column.field).chain([sort_by]));
                        labels.retain(|field| *field != "Value");
                    }
                    for series in self.prometheus.query(&self.fill_in(&query.expression()), at) {
                        is_empty = false;
                        assert!(series.value().is_finite(), "{}: {series:?}", panel.title);
                        let missing = labels.iter().find(|label| series.label(label).is_empty());
                        assert_eq!(missing, None, "{}: {series:?}", panel.title);
                    }
                }
                assert!(!is_empty || panel.if_empty != UNKNOWN, "{} has no data", panel.title);
            }
        }
    }

    /// Returns the values of a panel's query, by the values of these labels.
    fn panel(&self, title: &str, query: usize, labels: &[&str], at: f64) -> BTreeMap<String, f64> {
        let panels = DASHBOARDS.iter().flat_map(|dashboard| dashboard.panels);
        let panel: &Panel = panels.into_iter().find(|panel| panel.title == title).expect("a panel");
        let found = self.prometheus.query(&self.fill_in(&panel.queries[query].expression()), at);
        // The hosts have addresses for names, which differ from run to run.
        let without_hosts = |names: String| {
            names.split(' ').map(|name| name.split('@').next().unwrap_or(name)).collect::<Vec<_>>().join(" ")
        };
        let name = |series: &Series| {
            let names = labels.iter().map(|label| series.label(label));
            names.collect::<Vec<_>>().join(" | ")
        };
        found.iter().map(|series| (without_hosts(name(series)), series.value())).collect()
    }

    fn known_values_are_right(&self) {
        let Moments { before, during, after, relayed, end } = self.moments;
        let number = |title, at| self.panel(title, 0, &[], at)[""];
        let rows =
            |rows: &[(&str, f64)]| BTreeMap::from_iter(rows.iter().map(|&(name, it)| (name.to_owned(), it)));
        for (at, state, unreachable) in
            [(before, 0.0, 0.0), (during, 2.0, 1.0), (after, 0.0, 0.0), (relayed, 0.0, 0.0)]
        {
            assert_eq!(number("State", at), state);
            assert_eq!(number("Unreachable", at), unreachable);
            assert_eq!(number("Nodes that answer", at), 3.0, "Prometheus reaches all");
        }
        assert_eq!(number("State over time", during), 2.0);
        let sides = |at| self.panel("Sides", 0, &["side", "unreachable"], at);
        assert_eq!(sides(during), rows(&[("n1 n2 | n3", 1.0), ("n3 | n1 n2", 2.0)]));
        assert_eq!(sides(after), rows(&[]));
        assert_eq!(self.panel("Missing nodes", 0, &["node"], during), rows(&[("n3", 5.0)]));
        let recent = self.panel("Recent convergences", 0, &["cause"], after);
        assert_eq!(recent["heal"], number("Last convergence", after));

        let (direct, through_2, unreachable) = (1.0, 2.0, 5.0);
        for (at, between_1_and_3, between_2_and_3) in [
            (before, direct, direct),
            (during, unreachable, unreachable),
            (after, direct, direct),
            (relayed, through_2, direct),
            (end, direct, direct),
        ] {
            let expected = rows(&[
                ("n1 | n1", 0.0),
                ("n1 | n2", direct),
                ("n1 | n3", between_1_and_3),
                ("n2 | n1", direct),
                ("n2 | n2", 0.0),
                ("n2 | n3", between_2_and_3),
                ("n3 | n1", between_1_and_3),
                ("n3 | n2", between_2_and_3),
                ("n3 | n3", 0.0),
            ]);
            assert_eq!(self.panel("Who reaches whom", 0, &["row", "column"], at), expected);
        }
        let indirect = self.panel("Paths that are not direct", 0, &["node", "peer"], relayed);
        assert_eq!(indirect, rows(&[("n1 | n3", 2.0), ("n3 | n1", 2.0)]));

        let waiting = |title, at| self.panel(title, 0, &["peer"], at);
        for peer in ["n1", "n2", "n3"] {
            assert!(waiting("Messages that wait for a node", during)[peer] > 5.0, "{peer}");
            assert!(waiting("Fullest forward buffer", during)[peer] > 50.0, "{peer}");
            assert!(waiting("Oldest message in a forward buffer", during)[peer] > 4.0, "{peer}");
        }
        for at in [before, after, end] {
            assert_eq!(waiting("Oldest message in a forward buffer", at), rows(&[]));
            assert_eq!(self.panel("Who lags", 0, &["lagging"], at), rows(&[]));
        }
        let p50 = number("Round trip of a change of routes", before);
        assert!(p50 > 0.0 && p50 < 1.0, "{p50}");
        // Three publishers send up to 2 * 50 messages a second, and each message goes to two other nodes.
        let (received, delivered) = (number("Messages in", before), number("Messages out", before));
        assert!(received > 3.0 && received < 300.0, "{received}");
        assert!((delivered / received - 3.0).abs() < 1.0, "{delivered} of {received}");
        assert_eq!(number("Messages lost", end), 0.0);
        let dropped = self.panel("Publishes dropped between nodes", 0, &["reason"], during);
        assert!(dropped["no_link"] > 0.0, "QoS 0 does not wait: {dropped:?}");
        assert!(!dropped.contains_key("overflow") && !dropped.contains_key("age"), "{dropped:?}");
    }

    fn alerts_are_in_order(&self) {
        let Moments { during, end, .. } = self.moments;
        let inactive = || self.prometheus.rules().iter().all(|rule| rule["state"] == "inactive");
        awaits("no alert is left", PATIENCE, inactive);
        let rules = self.prometheus.rules();
        assert!(rules.len() >= 6);
        for rule in &rules {
            assert_eq!(rule["health"], "ok", "{rule}");
            let expression = rule["query"].as_str().expect("a query");
            if ["site_backlog", "sink_", "edge_", "queue_"]
                .iter()
                .any(|it| expression.contains(&format!("rumormq_{it}")))
            {
                continue; // This cluster has no sites, sinks, edges and queues.
            }
            // Without the comparison, the expression always has a value.
            let bound = [" > ", " < ", " == ", " != "].iter().find_map(|sign| expression.split_once(sign));
            let (value, _) = bound.expect("a bound");
            let found = self.prometheus.query(value, end);
            assert!(found.iter().any(|series| series.value().is_finite()), "nothing for {value}");
            assert!(found.iter().all(|series| series.label("cluster") == "rumormq"), "{found:?}");
        }
        let pending = self
            .prometheus
            .query("ALERTS{alertname=\"RumorMQMembersDisagree\", alertstate=\"pending\"}", during);
        let nodes: BTreeSet<&str> = pending.iter().map(|series| series.label("node")).collect();
        assert_eq!(nodes.len(), 3, "none sees all three: {pending:?}");
        let others = "ALERTS{alertname!~\"RumorMQMembersDisagree|RumorMQPartitioned\"}";
        assert!(self.prometheus.query(others, during).is_empty(), "a short partition is no more than that");
    }
}
