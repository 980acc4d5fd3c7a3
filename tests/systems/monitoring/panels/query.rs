//! The queries of the panels, and the names by which they show nodes.

/// The selector of the cluster that is chosen above the panels, with all of its nodes.
pub const CLUSTER: &str = r#"cluster="$cluster""#;

/// The labels whose values are full names of nodes.
const NODE_LABELS: [&str; 4] = ["node", "peer", "lagging", "origin"];

pub struct Query {
    source: Source,
    legend: &'static str,
}

/// PromQL in which `@` at the start of a selector stands for the cluster and the nodes that are chosen above the panels.
enum Source {
    Text(&'static str),
    Built(fn() -> String),
    Events { counter: &'static str, by: &'static str },
}

pub const fn query(expression: &'static str, legend: &'static str) -> Query {
    Query { source: Source::Text(expression), legend }
}

/// Returns a query that a function puts together.
pub const fn built(expression: fn() -> String, legend: &'static str) -> Query {
    Query { source: Source::Built(expression), legend }
}

/// Returns a query for the growth of a counter in each step, summed by some labels. Steps without events have no value.
pub const fn events(counter: &'static str, by: &'static str, legend: &'static str) -> Query {
    Query { source: Source::Events { counter, by }, legend }
}

impl Query {
    /// Returns the query for Grafana. It adds the display names of the nodes in the legend, and sorts by the first one.
    pub fn expression(&self) -> String {
        let source = match self.source {
            Source::Text(text) => text.to_owned(),
            Source::Built(build) => build(),
            // `increase` extrapolates, so it serves only where a restart has reset the counter.
            Source::Events { counter, by } => format!(
                "sum by ({by}) ({counter} - {counter} offset $__interval >= 0 or round(increase({counter}[$__interval]))) > 0"
            ),
        };
        let selected = source.replace("{@", &format!(r#"{{{CLUSTER}, node=~"$node""#));
        let named = self.node_labels().fold(selected, |inner, label| with_display_name(&inner, label));
        match self.node_labels().next() {
            Some(label) => with_order(&named, &format!("{label}_name")),
            None => named,
        }
    }

    /// Returns the legend for Grafana, with display names in place of full names.
    pub fn legend(&self) -> String {
        self.node_labels().fold(self.legend.to_owned(), |legend, label| {
            legend.replace(&in_braces(label), &in_braces(&format!("{label}_name")))
        })
    }

    fn node_labels(&self) -> impl Iterator<Item = &'static str> {
        NODE_LABELS.into_iter().filter(|label| self.legend.contains(&in_braces(label)))
    }
}

fn in_braces(label: &str) -> String {
    ["{{", label, "}}"].concat()
}

/// Adds the label `LABEL_name`: HOST for a generated name `n1234abcd@HOST`, NAME for `NAME@127.0.0.1`, and otherwise the
/// full name. The full name stays, so two nodes on one host remain two series.
pub fn with_display_name(series: &str, label: &str) -> String {
    let forms = "n[0-9a-f]{8}@(.*)|(.*)@(?:127[.]0[.]0[.]1|localhost)|(.*)";
    format!(r#"label_replace({series}, "{label}_name", "$1$2$3", "{label}", "{forms}")"#)
}

/// Adds the label `_order`, which is `label` with its last number padded, so that broker-2 comes before broker-10.
/// Prometheus sorts the series of a range by their labels, and this one is the first.
pub fn with_order(series: &str, label: &str) -> String {
    let padded =
        format!(r#"label_replace({series}, "_order", "${{1}}0000$2", "{label}", "(.*?)([0-9]*[^0-9]*)")"#);
    // The padding of a name without a number is at its start, where it does no harm.
    format!(r#"label_replace({padded}, "_order", "$1$2", "_order", "(.*?)0*([0-9]{{4}}[^0-9]*)")"#)
}

/// Sets the label `to` to the value of the label `from`.
pub fn with_copy(series: &str, from: &str, to: &str) -> String {
    format!(r#"label_replace({series}, "{to}", "$1", "{from}", "(.*)")"#)
}

/// Returns the highest value of a gauge in each step, so that a short event shows in a long time range. A step that is
/// shorter than the scrape interval has the last value.
pub fn highest_in_step(gauge: &str) -> String {
    format!("(max_over_time({gauge}[$__interval]) or {gauge})")
}

/// Like [`highest_in_step`], for the lowest value.
pub fn lowest_in_step(gauge: &str) -> String {
    format!("(min_over_time({gauge}[$__interval]) or {gauge})")
}

/// Adds a series with the value -1 and this label, for the steps in which nodes answer and `rows` is empty. Grafana shows
/// an error for a timeline without series.
pub fn or_placeholder(rows: &str, label: &str, name: &str) -> String {
    let placeholder = format!("-group(rumormq_incarnation{{{CLUSTER}}})");
    format!(r#"{rows} or on () label_replace({placeholder}, "{label}", "{name}", "", "")"#)
}
