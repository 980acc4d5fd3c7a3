//! The panels of the dashboards, as a table for each dashboard.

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
    /// One row for each series, coloured by value up to `max`.
    Heatmap {
        max: u32,
    },
    /// One row for each series, coloured by named values.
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
    thresholds: &[(None, "green")],
    shows: "",
    healthy: "",
};

const STAT: Panel = Panel { kind: Kind::Stat, width: 4, height: 4, ..LINES };
