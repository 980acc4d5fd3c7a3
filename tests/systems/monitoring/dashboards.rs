//! Grafana's dashboards. They are created from the tables of [`panels`](crate::monitoring::panels), and compared with them and with
//! the metrics.
//!
//! After a change of the tables: `RUMORMQ_WRITE=1 cargo test --test systems dashboards_are`.

mod page;
mod panel;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::monitoring::panels::{DASHBOARDS, Dashboard, GREY, Kind, Panel, UNKNOWN};

pub fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("dashboards")
}

fn file(dashboard: &Dashboard) -> PathBuf {
    folder().join("grafana/dashboards").join(format!("{}.json", dashboard.name))
}

fn panels() -> impl Iterator<Item = &'static Panel> {
    DASHBOARDS.iter().flat_map(|dashboard| dashboard.panels).filter(|panel| panel.kind != Kind::Fold)
}

#[test]
fn dashboards_are_what_their_tables_say() {
    for dashboard in DASHBOARDS {
        let (file, wanted) = (file(dashboard), page::render(dashboard));
        let text = format!("{wanted:#}\n");
        if std::env::var("RUMORMQ_WRITE").is_ok_and(|value| value == "1") {
            fs::write(&file, &text).expect("a writable folder");
        }
        let found = fs::read_to_string(&file).unwrap_or_default();
        assert!(found == text, "{} is not what its table says: see the head of this test", file.display());
    }
}

#[test]
fn only_a_healthy_value_is_green() {
    for panel in panels() {
        let title = panel.title;
        if panel.kind == Kind::Stat {
            let rendered = panel::render(panel, 1, Value::Null);
            let base = &rendered["fieldConfig"]["defaults"]["thresholds"]["steps"][0];
            assert_eq!(base["color"], GREY, "{title} without data");
            let has = |color: &str| panel.thresholds.iter().any(|step| step.1 == color);
            assert!(!has("green") || has("orange") || has("red"), "{title} never warns");
        }
        assert!(panel.kind != Kind::States || !panel.values.is_empty(), "{title} names its states");
        assert_ne!(panel.tint, "green", "{title} paints any series green");
    }
}

#[test]
fn every_panel_explains_itself() {
    for panel in panels() {
        let title = panel.title;
        assert!(!panel.queries.is_empty() && !panel.shows.is_empty() && !panel.healthy.is_empty(), "{title}");
        assert!(panel.kind != Kind::Bars || panel.if_empty != UNKNOWN, "{title} is empty without events");
        // This much fits on a screen of 1366 pixels.
        assert!(title.len() <= 6 * panel.width as usize - 7, "{title} is cut");
    }
}

#[test]
fn dashboards_of_the_whole_cluster_begin_with_its_state() {
    for name in ["convergence", "cluster", "mesh", "sites"] {
        let first =
            &DASHBOARDS.iter().find(|dashboard| dashboard.name == name).expect("a dashboard").panels[0];
        assert_eq!(first.title, "State", "{name}");
        assert!(!first.queries[0].expression().contains("$node"), "a choice of nodes could hide a partition");
    }
}

#[test]
fn panels_fill_the_grid_and_have_their_own_titles() {
    for dashboard in DASHBOARDS {
        let page = page::render(dashboard);
        let (mut area, mut bottom) = (0, 0);
        for panel in page["panels"].as_array().expect("panels") {
            let [y, w, h] = ["y", "w", "h"].map(|side| panel["gridPos"][side].as_u64().expect("a place"));
            (area, bottom) = (area + w * h, bottom.max(y + h));
        }
        assert_eq!(area, bottom * page::COLUMNS as u64, "{} has a hole", dashboard.name);
        let titles: BTreeSet<_> = dashboard.panels.iter().map(|panel| panel.title).collect();
        assert_eq!(titles.len(), dashboard.panels.len(), "{} repeats a title", dashboard.name);
    }
}
