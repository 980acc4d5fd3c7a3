//! The panels of the dashboards, as a table for each dashboard.
//!
//! Green means well, orange is a warning, and red means that an operator must act. Blue is a figure without a verdict,
//! and grey is a figure that is not known. The colours of lines only tell the series apart.

mod broker;
mod cluster;
mod convergence;
mod edges;
mod mesh;
mod sinks;
mod sites;

/// All dashboards.
pub const DASHBOARDS: &[Dashboard] = &[
    convergence::DASHBOARD,
    cluster::DASHBOARD,
    mesh::DASHBOARD,
    broker::DASHBOARD,
    sites::DASHBOARD,
    sinks::DASHBOARD,
    edges::DASHBOARD,
];

/// A page of panels.
pub struct Dashboard {
    /// The name of its file.
    pub name: &'static str,
    pub title: &'static str,
    pub description: &'static str,
    pub panels: &'static [Panel],
}

/// How a panel draws its series.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Kind {
    /// One number for each series, with its current value.
    Stat,
    Lines,
    /// Lines that add up.
    Stacked,
    /// One row for each series, from green at 0 to red at `max`.
    Heatmap {
        max: u32,
    },
    /// One row for each series, coloured by named values. Other values are blue.
    States,
}

pub struct Panel {
    pub title: &'static str,
    pub kind: Kind,
    /// The unit, by Grafana's name.
    pub unit: &'static str,
    /// The width in columns, of 24.
    pub width: u32,
    pub height: u32,
    pub queries: &'static [Query],
    /// Names and colours of some values.
    pub values: &'static [(u32, &'static str, &'static str)],
    /// Colours for values from a threshold on.
    pub thresholds: &'static [(Option<f64>, &'static str)],
    /// The meaning of the panel.
    pub shows: &'static str,
    /// The normal values.
    pub healthy: &'static str,
}

pub struct Query {
    /// The query in PromQL. `@` stands for the cluster and nodes that are selected above the panels.
    expression: &'static str,
    pub legend: &'static str,
}

impl Query {
    /// Returns the query for Grafana.
    pub fn expression(&self) -> String {
        self.expression.replace('@', "cluster=\"$cluster\", node=~\"$node\"")
    }
}

const fn query(expression: &'static str, legend: &'static str) -> Query {
    Query { expression, legend }
}

/// A panel of half the width with lines. Other panels change some fields of it.
const LINES: Panel = Panel {
    title: "",
    kind: Kind::Lines,
    unit: "short",
    width: 12,
    height: 8,
    queries: &[],
    values: &[],
    thresholds: &[(None, "blue")],
    shows: "",
    healthy: "",
};

const STAT: Panel = Panel { kind: Kind::Stat, width: 4, height: 4, ..LINES };

/// A node that does not answer has no other series, so the other panels leave it out.
const NODES_UP: Panel = Panel {
    title: "Nodes that answer",
    kind: Kind::States,
    width: 24,
    height: 6,
    queries: &[query("min by (node) (up{@, job=\"rumormq\"})", "{{node}}")],
    values: &[(0, "down or unreachable", "red"), (1, "up", "green")],
    shows: "Whether Prometheus gets each node's metrics, directly or through another node. The other panels have no \
           figures from a node that does not answer.",
    healthy: "up. If all nodes fail at once, check the node through which Prometheus scrapes them.",
    ..LINES
};
