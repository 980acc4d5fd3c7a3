//! Grafana's dashboards. They are created from the tables of [`panels`](crate::monitoring::panels), and compared with them and with
//! the metrics.
//!
//! After a change of the tables: `RUMORMQ_WRITE=1 cargo test --test systems dashboards_are`.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::monitoring::panels::{DASHBOARDS, Dashboard, Kind, Panel};

/// The version of Grafana 10. Later ones read it, too.
const SCHEMA_VERSION: u32 = 39;
/// Number of columns in Grafana's grid.
const COLUMNS: u32 = 24;
/// The colour of a figure that is not known.
const GREY: &str = "#6e6e6e";
/// The smallest step of a rate. Grafana takes a rate over four steps, which must hold two scrapes that are 30 s apart.
const RATE_STEP: &str = "20s";

pub fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("dashboards")
}

fn file(dashboard: &Dashboard) -> PathBuf {
    folder().join("grafana/dashboards").join(format!("{}.json", dashboard.name))
}

/// Returns the content of a dashboard's file.
fn render(dashboard: &Dashboard) -> Value {
    let datasource = json!({"type": "prometheus", "uid": "${datasource}"});
    let mut panels = Vec::new();
    let (mut x, mut y, mut row_height) = (0, 0, 0);
    for (number, panel) in dashboard.panels.iter().enumerate() {
        if x + panel.width > COLUMNS {
            (x, y, row_height) = (0, y + row_height, 0);
        }
        let place = json!({"x": x, "y": y, "w": panel.width, "h": panel.height});
        panels.push(render_panel(panel, number + 1, place, &datasource));
        x += panel.width;
        row_height = row_height.max(panel.height);
    }
    json!({
        "uid": format!("rumormq-{}", dashboard.name),
        "title": format!("RumorMQ: {}", dashboard.title),
        "description": dashboard.description,
        "tags": ["rumormq", "mqtt"],
        "schemaVersion": SCHEMA_VERSION,
        "version": 1,
        "editable": true,
        "fiscalYearStartMonth": 0,
        "graphTooltip": 1,
        "refresh": "5s",
        "time": {"from": "now-15m", "to": "now"},
        "timepicker": {},
        "timezone": "",
        "weekStart": "",
        "annotations": {"list": [{
            "builtIn": 1,
            "datasource": {"type": "grafana", "uid": "-- Grafana --"},
            "enable": true,
            "hide": true,
            "iconColor": "rgba(0, 211, 255, 1)",
            "name": "Annotations & Alerts",
            "type": "dashboard",
        }]},
        "links": [{
            "type": "dashboards",
            "title": "RumorMQ",
            "tags": ["rumormq"],
            "asDropdown": false,
            "includeVars": true,
            "keepTime": true,
            "targetBlank": false,
            "icon": "external link",
            "tooltip": "",
            "url": "",
        }],
        "templating": {"list": [
            {
                "type": "datasource",
                "name": "datasource",
                "label": "Prometheus",
                "query": "prometheus",
                "regex": "",
                "hide": 0,
                "includeAll": false,
                "multi": false,
                "refresh": 1,
                "skipUrlSync": false,
                "current": {},
                "options": [],
            },
            variable("cluster", "Cluster", "label_values(rumormq_incarnation, cluster)", false, &datasource),
            variable(
                "node",
                "Node",
                "label_values(rumormq_incarnation{cluster=\"$cluster\"}, node)",
                true,
                &datasource,
            ),
        ]},
        "panels": panels,
    })
}

/// Returns a selection above the panels, with the values of a label.
fn variable(name: &str, label: &str, query: &str, multi: bool, datasource: &Value) -> Value {
    let mut variable = json!({
        "type": "query",
        "name": name,
        "label": label,
        "datasource": datasource,
        "definition": query,
        "query": {"query": query, "refId": "PrometheusVariableQueryEditor-VariableQuery"},
        "regex": "",
        "hide": 0,
        "refresh": 2,
        "sort": 1,
        "skipUrlSync": false,
        "multi": multi,
        "includeAll": multi,
        "current": {},
        "options": [],
    });
    if multi {
        variable["allValue"] = json!(".*");
        variable["current"] = json!({"selected": true, "text": ["All"], "value": ["$__all"]});
    }
    variable
}

fn render_panel(panel: &Panel, id: usize, place: Value, datasource: &Value) -> Value {
    let instant = panel.kind == Kind::Stat;
    let targets = panel.queries.iter().zip('A'..).map(|(query, letter)| {
        json!({
            "refId": letter.to_string(),
            "datasource": datasource,
            "editorMode": "code",
            "expr": query.expression(),
            "interval": if query.expression().contains("$__rate_interval") { RATE_STEP } else { "" },
            "legendFormat": query.legend,
            "instant": instant,
            "range": !instant,
        })
    });
    let (kind, options, custom) = match panel.kind {
        Kind::Stat => (
            "stat",
            json!({
                "reduceOptions": {"calcs": ["lastNotNull"], "fields": "", "values": false},
                "orientation": "auto",
                "textMode": "auto",
                "colorMode": "background",
                "graphMode": "none",
                "justifyMode": "auto",
                "wideLayout": true,
            }),
            json!({}),
        ),
        Kind::Lines | Kind::Stacked => (
            "timeseries",
            json!({
                "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true, "calcs": []},
                "tooltip": {"mode": "multi", "sort": "desc"},
            }),
            json!({
                "drawStyle": "line",
                "lineInterpolation": "linear",
                "lineWidth": 1,
                "fillOpacity": if panel.kind == Kind::Stacked { 30 } else { 5 },
                "gradientMode": "none",
                "showPoints": "never",
                "spanNulls": false,
                "stacking": {"group": "A", "mode": if panel.kind == Kind::Stacked { "normal" } else { "none" }},
                "axisPlacement": "auto",
                "axisLabel": "",
                "axisSoftMin": 0,
                "scaleDistribution": {"type": "linear"},
                "thresholdsStyle": {"mode": if panel.thresholds.len() > 1 { "dashed" } else { "off" }},
            }),
        ),
        Kind::Heatmap { max } => (
            "heatmap",
            json!({
                "calculate": false,
                "cellGap": 1,
                "cellValues": {"unit": panel.unit},
                "color": {
                    "mode": "scheme",
                    // Grafana reverses diverging schemes by itself, so the lowest value is green.
                    "scheme": "RdYlGn",
                    "reverse": false,
                    "exponent": 0.5,
                    "fill": "dark-orange",
                    "scale": "exponential",
                    "steps": 64,
                    "min": 0,
                    "max": max,
                },
                "exemplars": {"color": "rgba(255,0,255,0.7)"},
                // Zero is a value that has to be shown.
                "filterValues": {"le": -1},
                "legend": {"show": true},
                "rowsFrame": {"layout": "auto"},
                "showValue": "never",
                "tooltip": {"mode": "single", "showColorScale": true, "yHistogram": false},
                "yAxis": {"axisPlacement": "left", "reverse": false},
            }),
            json!({"hideFrom": {"legend": false, "tooltip": false, "viz": false}}),
        ),
        // `status-history` draws a box for each sample, and refuses ranges with more samples than it has room for.
        Kind::States => (
            "state-timeline",
            json!({
                "mergeValues": true,
                "alignValue": "left",
                "perPage": 20,
                "rowHeight": 0.9,
                "showValue": "never",
                "legend": {"displayMode": "list", "placement": "bottom", "showLegend": true},
                "tooltip": {"mode": "single", "sort": "none"},
            }),
            json!({"fillOpacity": 80, "lineWidth": 0}),
        ),
    };
    let mut thresholds = panel.thresholds.to_vec();
    if panel.kind == Kind::Stat {
        // Grafana paints "No data" in the colour of the base step.
        thresholds[0].0 = Some(0.0);
        thresholds.insert(0, (None, GREY));
    }
    let steps = thresholds.iter().map(|(from, color)| json!({"value": from, "color": color}));
    let mappings = match panel.values {
        [] => json!([]),
        values => {
            let named = values
                .iter()
                .map(|(value, text, color)| (value.to_string(), json!({"text": text, "color": color})));
            json!([{"type": "value", "options": named.collect::<serde_json::Map<_, _>>()}])
        }
    };
    let color = match panel.kind {
        // The palette has red and orange, which would look like alarms.
        Kind::Stat => "thresholds",
        // With thresholds, the timeline shows their ranges ("2+") in place of the names of the values.
        Kind::States => "fixed",
        // With thresholds, all lines would have the same colour.
        Kind::Lines | Kind::Stacked | Kind::Heatmap { .. } => "palette-classic",
    };
    json!({
        "id": id,
        "type": kind,
        "title": panel.title,
        "description": format!("{}\n\nHealthy: {}", panel.shows, panel.healthy),
        "datasource": datasource,
        "gridPos": place,
        "targets": targets.collect::<Vec<_>>(),
        "options": options,
        "fieldConfig": {
            "defaults": {
                "unit": panel.unit,
                "min": 0,
                "color": {"mode": color, "fixedColor": "blue"},
                "custom": custom,
                "mappings": mappings,
                "thresholds": {"mode": "absolute", "steps": steps.collect::<Vec<_>>()},
            },
            "overrides": [],
        },
        "transparent": false,
    })
}

#[test]
fn dashboards_are_what_their_tables_say() {
    for dashboard in DASHBOARDS {
        let (file, wanted) = (file(dashboard), render(dashboard));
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
    for panel in DASHBOARDS.iter().flat_map(|dashboard| dashboard.panels) {
        let title = panel.title;
        match panel.kind {
            Kind::Stat => {
                let rendered = render_panel(panel, 1, Value::Null, &Value::Null);
                let base = &rendered["fieldConfig"]["defaults"]["thresholds"]["steps"][0];
                assert_eq!(base["color"], GREY, "{title} without data");
                let has = |color: &str| panel.thresholds.iter().any(|step| step.1 == color);
                assert!(!has("green") || has("orange") || has("red"), "{title} never warns");
            }
            Kind::Heatmap { .. } => assert!(panel.healthy.starts_with('0'), "{title} paints 0 green"),
            Kind::States => assert!(!panel.values.is_empty(), "{title} names its states"),
            Kind::Lines | Kind::Stacked => {}
        }
    }
}

/// Grafana is not available here, so the required parts of the files are checked.
#[test]
fn dashboards_are_what_grafana_reads() {
    for dashboard in DASHBOARDS {
        let text = fs::read_to_string(file(dashboard)).expect("a dashboard");
        let page: Value = serde_json::from_str(&text).expect("JSON");
        assert!(page["uid"].as_str().is_some_and(|uid| uid.len() <= 40), "Grafana takes no longer one");
        assert_eq!(page.get("id"), None, "an id is given by Grafana");
        let panels = page["panels"].as_array().expect("panels");
        let mut taken: Vec<[u64; 4]> = Vec::new();
        for (number, panel) in panels.iter().enumerate() {
            let title = panel["title"].as_str().expect("a title");
            assert_eq!(panel["id"], number + 1, "{title}");
            let [x, y, w, h] =
                ["x", "y", "w", "h"].map(|side| panel["gridPos"][side].as_u64().expect("a place"));
            assert!(w > 0 && h > 0 && x + w <= u64::from(COLUMNS), "{title} is on the grid");
            let overlaps = |other: &&[u64; 4]| {
                let [ox, oy, ow, oh] = **other;
                x < ox + ow && ox < x + w && y < oy + oh && oy < y + h
            };
            assert_eq!(taken.iter().find(overlaps), None, "{title} covers another panel");
            taken.push([x, y, w, h]);
            assert!(
                panel["description"].as_str().is_some_and(|text| text.contains("\n\nHealthy: ")),
                "{title}"
            );
            let color = &panel["fieldConfig"]["defaults"]["color"]["mode"];
            match panel["type"].as_str().expect("a type") {
                "heatmap" => assert_eq!(panel["options"]["color"]["reverse"], false, "{title}: 0 is green"),
                "stat" => assert_eq!(color, "thresholds", "{title}: red means trouble"),
                "state-timeline" | "timeseries" => assert_ne!(color, "thresholds", "{title} has a legend"),
                other => panic!("{title}: the options of {other} have not been checked against Grafana"),
            }
            let targets = panel["targets"].as_array().expect("targets");
            assert!(!targets.is_empty(), "{title} shows something");
            for (target, letter) in targets.iter().zip('A'..) {
                assert_eq!(target["refId"], letter.to_string(), "{title}");
                assert_eq!(target["datasource"]["uid"], "${datasource}", "{title}: the reader chooses it");
            }
        }
        let titles: Vec<_> = panels.iter().map(|panel| &panel["title"]).collect();
        for title in &titles {
            assert_eq!(titles.iter().filter(|other| other == &title).count(), 1, "{title} is there once");
        }
    }
}
