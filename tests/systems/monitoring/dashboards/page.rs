//! A dashboard in Grafana's JSON: its variables, and the places of its panels.

use serde_json::{Value, json};

use super::panel;
use crate::monitoring::panels::{Dashboard, Kind, Panel, with_display_name};

/// The version of Grafana 10. Later ones read it, too.
const SCHEMA_VERSION: u32 = 39;
/// Number of columns in Grafana's grid.
pub const COLUMNS: usize = 24;
/// Grafana's number for sorting a variable's values in natural order.
const NATURAL_ORDER: u32 = 7;

/// Returns the content of a dashboard's file.
pub fn render(dashboard: &Dashboard) -> Value {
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
            "title": "RumorMQ dashboards",
            "tags": ["rumormq"],
            "asDropdown": true,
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
            variable("cluster", "Cluster", "label_values(rumormq_incarnation, cluster)"),
            node_variable(),
        ]},
        "panels": panels(dashboard.panels),
    })
}

fn panels(panels: &[Panel]) -> Vec<Value> {
    let mut grid = Grid::default();
    let rendered = panels.iter().zip(1..).map(|(panel, id)| panel::render(panel, id, grid.place(panel)));
    let mut rendered: Vec<Value> = rendered.collect();
    if let Some(fold) = panels.iter().position(|panel| panel.kind == Kind::Fold) {
        rendered[fold]["panels"] = rendered.split_off(fold + 1).into();
    }
    rendered
}

/// The height to which each column is filled.
#[derive(Default)]
struct Grid([u32; COLUMNS]);

impl Grid {
    /// Returns the highest free place for a panel, and fills it.
    fn place(&mut self, panel: &Panel) -> Value {
        let width = panel.width as usize;
        let tops = self.0.windows(width).map(|columns| columns.iter().copied().max().expect("a width"));
        let (y, x) = tops.zip(0..).min().expect("a panel is no wider than the grid");
        self.0[x..x + width].fill(y + panel.height);
        json!({"x": x, "y": y, "w": width, "h": panel.height})
    }
}

/// Returns a selection above the panels.
fn variable(name: &str, label: &str, query: &str) -> Value {
    json!({
        "type": "query",
        "name": name,
        "label": label,
        "datasource": panel::datasource(),
        "definition": query,
        "query": {"query": query, "refId": "PrometheusVariableQueryEditor-VariableQuery"},
        "regex": "",
        "hide": 0,
        "refresh": 2,
        "sort": NATURAL_ORDER,
        "skipUrlSync": false,
        "multi": false,
        "includeAll": false,
        "current": {},
        "options": [],
    })
}

/// Returns the selection of nodes, which offers display names and yields full names.
fn node_variable() -> Value {
    let nodes = r#"group by (node) (last_over_time(rumormq_incarnation{cluster="$cluster"}[$__range]))"#;
    let mut variable =
        variable("node", "Node", &format!("query_result({})", with_display_name(nodes, "node")));
    variable["regex"] = json!(r#"/node="(?<value>[^"]+)".*node_name="(?<text>[^"]+)"/"#);
    variable["multi"] = json!(true);
    variable["includeAll"] = json!(true);
    variable["allValue"] = json!(".*");
    variable["current"] = json!({"selected": true, "text": ["All"], "value": ["$__all"]});
    variable
}
