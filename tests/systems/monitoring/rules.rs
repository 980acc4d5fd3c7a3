//! Checks the alerts, and the metrics that they and the panels use.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use support::certificates::Authority;
use support::needs::has_program;
use support::processes;

use crate::monitoring::dashboards::folder;
use crate::monitoring::exposition::Exposition;
use crate::monitoring::panels::DASHBOARDS;
use crate::monitoring::with_tls;

#[test]
#[ignore = "needs promtool"]
fn promtool_accepts_the_configuration_and_tests_the_alerts() {
    if !has_program("promtool") {
        return;
    }
    for arguments in [
        ["check", "config", "prometheus.yml"],
        ["check", "rules", "rumormq.rules.yml"],
        ["test", "rules", "rumormq.rules.test.yml"],
    ] {
        let folder = folder().join("prometheus");
        let output =
            Command::new("promtool").args(arguments).current_dir(folder).output().expect("it is there");
        let said = String::from_utf8_lossy(&output.stdout);
        assert!(output.status.success(), "promtool {}: {said}", arguments.join(" "));
    }
}

#[test]
fn every_alert_is_tested_to_fire_and_not_to() {
    let rules = fs::read_to_string(folder().join("prometheus/rumormq.rules.yml")).expect("rules");
    let tests = fs::read_to_string(folder().join("prometheus/rumormq.rules.test.yml")).expect("tests");
    let alerts: Vec<&str> = rules.lines().filter_map(|line| line.trim().strip_prefix("- alert: ")).collect();
    assert!(alerts.len() >= 6, "{alerts:?}");
    for alert in alerts {
        assert!(tests.contains(&format!("        alertname: {alert}\n        exp_alerts:")), "{alert} fires");
        assert!(tests.contains(&format!("alertname: {alert}}}\n")), "{alert} does not");
    }
}

#[test]
fn every_alert_links_to_a_heading_of_the_troubleshooting_guide() {
    let rules = fs::read_to_string(folder().join("prometheus/rumormq.rules.yml")).expect("rules");
    let guide = fs::read_to_string(folder().join("../docs/guides/troubleshooting.md")).expect("a page");
    let links: Vec<String> = guide
        .lines()
        .filter(|line| line.starts_with("##"))
        .map(|line| line.trim_start_matches('#').trim().to_lowercase().replace(' ', "-"))
        .map(|anchor| format!("runbook: \"docs/guides/troubleshooting.md#{anchor}\""))
        .collect();
    for alert in rules.split("- alert: ").skip(1) {
        assert!(links.iter().any(|link| alert.contains(link.as_str())), "{alert}");
    }
}

/// Returns the names of metrics in a PromQL text.
fn names(text: &str) -> BTreeSet<String> {
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
    words
        .filter(|word| word.starts_with("rumormq_") || word.starts_with("process_"))
        .map(str::to_owned)
        .collect()
}

/// A sink, a queue and a grant, each of which has metrics of its own.
const TABLES: &str = "[[sink]]\nname = 's'\ntopics = ['a']\nrepublish = 'b'\n[[queue]]\nname = 'q'\nfilter = 'a'\n\
                      [[history]]\nname = 'h'\nfilter = 'a'\n[[grant]]\nname = 'g'\nprefix = 'e/${edge}/'\nup = ['a']\n";

#[test]
fn the_metrics_of_panels_and_alerts_exist() {
    let authority = Authority::new();
    let identity = authority.server();
    let file = identity.key.with_file_name("sink.toml");
    fs::write(&file, TABLES).expect("a writable directory");
    let config = file.to_string_lossy();
    let nodes =
        processes::start_cluster_with(2, |launch| with_tls(launch, &identity).flag("--config", &config));
    let _far = processes::Launch::new("far").flag("--site", "plant").join(nodes[0].cluster_addr()).start();
    let edge = serde_json::json!({"name": "e", "grant": "g", "addresses": [format!("mqtt://{}", nodes[0].mqtt_addr())]});
    let (_, added) = nodes[0].call("POST", "/api/v1/edges", &edge.to_string());
    let [token, data] = ["token", "box"].map(|name| file.with_file_name(name).to_string_lossy().into_owned());
    fs::write(&token, added["token"].as_str().expect("a token")).expect("a writable directory");
    let _box =
        processes::Launch::new("box").flag("--edge-token-file", &token).flag("--data-dir", &data).start();
    processes::awaits("the site and the edge are known", processes::PATIENCE, || {
        ["rumormq_site_up", "rumormq_edge_info{", "rumormq_convergence_duration_seconds{"]
            .iter()
            .all(|name| nodes[0].page("/metrics").contains(name))
    });
    let page = Exposition::parse(&nodes[0].page("/metrics"));
    let mut known: BTreeSet<&str> = page.samples.iter().map(|sample| sample.name.as_str()).collect();
    // A healthy node lacks these. The tests in `tests/systems/convergence` find them in their panels.
    known.extend(["rumormq_partition_info", "rumormq_table_lag_changes", "rumormq_table_lag_seconds"]);
    let queries = DASHBOARDS.iter().flat_map(|dashboard| dashboard.panels).flat_map(|panel| panel.queries);
    let rules = fs::read_to_string(folder().join("prometheus/rumormq.rules.yml")).expect("rules");
    let expressions = rules.lines().filter(|line| !line.contains("/") && !line.contains("rules"));
    let asked = queries.map(|query| names(&query.expression())).chain(expressions.map(names));
    let missing: Vec<String> = asked.flatten().filter(|name| !known.contains(name.as_str())).collect();
    assert_eq!(missing, [] as [&str; 0], "no node has these");
}
