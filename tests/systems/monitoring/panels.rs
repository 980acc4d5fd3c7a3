//! The panels of the dashboards, as a table for each dashboard.
//!
//! Green means well, orange is a warning, and red means that an operator must act. Blue is a figure without a verdict,
//! and grey is a figure that is not known. A panel without series says in words what that means.

mod broker;
mod cluster;
mod convergence;
mod edges;
mod matrix;
mod mesh;
mod query;
mod sinks;
mod sites;
mod state;

pub use query::{Query, with_display_name};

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

/// The colour of a figure that is not known.
pub const GREY: &str = "#6e6e6e";
const PURPLE: &str = "#b877d9";
const TEAL: &str = "#3fc1c9";
const SAND: &str = "#cdbb8f";

/// A page of panels.
pub struct Dashboard {
    /// The name of its file.
    pub name: &'static str,
    pub title: &'static str,
    pub description: &'static str,
    /// Each panel takes the highest free place that is wide enough.
    pub panels: &'static [Panel],
}

/// How a panel draws its series.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Kind {
    /// The current value of one series.
    Stat,
    Lines,
    /// Lines that add up.
    Stacked,
    /// Counts of events, as bars that add up.
    Bars,
    /// One row for each series, coloured by named values.
    States,
    /// One row for each current series, sorted by a label or by `Value`.
    Table {
        columns: &'static [Column],
        sort_by: &'static str,
        descending: bool,
    },
    /// One cell for each current series, placed by the labels `row` and `column`. Both are sorted by `_order`.
    Matrix,
    /// A closed row that holds all panels after it.
    Fold,
}

/// A column of a table.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Column {
    /// A label, or `Value`.
    pub field: &'static str,
    pub title: &'static str,
    /// The unit of a number, or `None` for a string.
    pub unit: Option<&'static str>,
    /// The width in pixels. Columns without one share the rest.
    pub width: Option<u32>,
    /// Whether the text has the colour of the panel's values and thresholds.
    pub colored: bool,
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
    pub values: &'static [(&'static str, &'static str, &'static str)],
    /// Colours for values from a threshold on.
    pub thresholds: &'static [(Option<f64>, &'static str)],
    /// Colours of the series whose legend ends in a match of a regular expression. The last match counts.
    pub colors: &'static [(&'static str, &'static str)],
    /// The colour whose shades the other series have. Grafana's own palette has red, which would look like an alarm.
    pub tint: &'static str,
    /// The axis reaches at least this value. Otherwise, Grafana ends the axis of a constant 0 at 100.
    pub axis_reaches: f64,
    /// The text in place of "No data". A timeline ignores it, and needs [`query::or_placeholder`].
    pub if_empty: &'static str,
    /// The meaning of the panel.
    pub shows: &'static str,
    /// The normal values.
    pub healthy: &'static str,
}

/// The text of an empty panel whose metrics every node has.
pub const UNKNOWN: &str = "unknown";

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
    colors: &[],
    tint: "blue",
    axis_reaches: 1.0,
    if_empty: UNKNOWN,
    shows: "",
    healthy: "",
};

const STAT: Panel = Panel { kind: Kind::Stat, width: 4, height: 3, ..LINES };

/// Bars of events that should not happen.
const WARNINGS: Panel = Panel { kind: Kind::Bars, tint: "orange", ..LINES };

/// Lines whose legends end in the name of a node, site, sink or edge. The last character selects the colour, so a name
/// has the same colour in all panels.
const LINES_BY_NAME: Panel = Panel {
    colors: &[
        ("[19aiqy]", "blue"),
        ("[20bjrz]", PURPLE),
        ("[3cks]", TEAL),
        ("[4dlt]", SAND),
        ("[5emu]", "#a9c8ff"),
        ("[6fnv]", "#7a5fe0"),
        ("[7gow]", "#2a8591"),
        ("[8hpx]", "#9aa0ad"),
    ],
    ..LINES
};

const ZERO_OR_RED: &[(Option<f64>, &str)] = &[(None, "green"), (Some(1.0), "red")];
const ZERO_OR_ORANGE: &[(Option<f64>, &str)] = &[(None, "green"), (Some(1.0), "orange")];

const fn label(field: &'static str, title: &'static str) -> Column {
    Column { field, title, unit: None, width: None, colored: false }
}

const fn number(field: &'static str, title: &'static str, unit: &'static str) -> Column {
    Column { unit: Some(unit), ..label(field, title) }
}

impl Column {
    const fn colored(self) -> Column {
        Column { colored: true, ..self }
    }

    const fn width(self, pixels: u32) -> Column {
        Column { width: Some(pixels), ..self }
    }
}
