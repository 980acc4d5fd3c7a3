//! Draws the model.

use std::collections::BTreeSet;
use std::time::Instant;

use ratatui::Frame;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::{Color, Modifier, Style};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Cell, Paragraph, Row, Sparkline, Table};
use rumormq::admin::view::{ClusterState, Finding, LinkKind, MemberState};

use super::model::{Pane, TopScreenModel};
use crate::cli::remote::ask::state_name;
use crate::cli::table::printable;

const GOOD: Style = Style::new().fg(Color::Green);
const DOUBTFUL: Style = Style::new().fg(Color::Yellow);
const BAD: Style = Style::new().fg(Color::Red);
const FAINT: Style = Style::new().fg(Color::DarkGray);
const HEADING: Style = Style::new().add_modifier(Modifier::BOLD);

/// Draws the screen, and corrects the position if there is less to see.
pub(super) fn draw(frame: &mut Frame<'_>, model: &mut TopScreenModel, now: Instant) {
    let findings = findings(model);
    let areas = Layout::vertical([
        Constraint::Length(1),
        Constraint::Length(findings.len() as u16),
        Constraint::Length(1),
        Constraint::Length(1),
        Constraint::Fill(1),
        Constraint::Length(1),
    ]);
    let [title, verdict, health, panes, body, keys] = areas.areas(frame.area());
    frame.render_widget(Paragraph::new(findings), verdict);
    frame.render_widget(
        Line::from(vec![
            Span::styled("RumorMQ", HEADING),
            " according to ".into(),
            model.base.clone().into(),
        ]),
        title,
    );
    frame.render_widget(summary(model, now), health);
    frame.render_widget(tabs(model.pane), panes);
    frame.render_widget(Line::styled("q quit   Tab or 1-4 pane   arrows, PgUp, PgDn move", FAINT), keys);
    if model.stats.is_none() {
        return frame.render_widget(Paragraph::new("\nwaiting for the first answer"), body);
    }
    match model.pane {
        Pane::Overview => overview(frame, model, body),
        Pane::Links => draw_node_matrix(frame, model, body, 7, LINKS_LEGEND, link),
        Pane::Convergence => draw_node_matrix(frame, model, body, 11, CONVERGENCE_LEGEND, lag),
        Pane::Buffers => buffers(frame, model, body),
    }
}

/// Returns the sentence of the console with its advice and its link, and the next findings.
fn findings(model: &TopScreenModel) -> Vec<Line<'static>> {
    let Some(overview) = model.overview.as_ref().filter(|_| model.outage.is_none()) else {
        return Vec::new();
    };
    let Some((worst, others)) = overview.findings.split_first() else {
        return vec![Line::styled(printable(&overview.summary), GOOD)];
    };
    let fact = |finding: &Finding| {
        Line::styled(printable(&finding.text), if finding.critical { BAD } else { DOUBTFUL })
    };
    let help = Line::styled(format!("See {}", printable(&worst.help)), FAINT);
    [fact(worst), Line::raw(printable(&worst.advice)), help]
        .into_iter()
        .chain(others.iter().take(2).map(fact))
        .collect()
}

fn summary(model: &TopScreenModel, now: Instant) -> Line<'static> {
    if let Some(outage) = &model.outage {
        let secs = now.saturating_duration_since(outage.since).as_secs();
        return Line::styled(format!("no answer for {secs} s: {}", outage.error), BAD);
    }
    let names = model.names().len();
    if names == 0 {
        return Line::default();
    }
    let stats = model.stats.as_ref();
    let diverged: u64 = stats.iter().flat_map(|stats| &stats.nodes).map(|node| node.divergence_total).sum();
    let state = model.convergence().map_or(Span::styled("state unknown", FAINT), |it| {
        Span::styled(printable(&it.text), cluster_state_style(it.state))
    });
    let mut line = vec![Span::raw(format!("{names} nodes, ")), state];
    if diverged > 0 {
        line.push(Span::styled(format!(", {diverged} DIVERGENCES"), BAD));
    }
    line.into()
}

fn tabs(current: Pane) -> Line<'static> {
    let tab = |(place, pane): (usize, &Pane)| {
        let style =
            if *pane == current { Style::new().add_modifier(Modifier::REVERSED) } else { Style::new() };
        [Span::styled(format!(" {} {} ", place + 1, pane.name()), style), Span::raw(" ")]
    };
    Pane::ALL.iter().enumerate().flat_map(tab).collect::<Vec<_>>().into()
}

/// Number of lines that are reserved below a list.
const LINES_RESERVED_BELOW_LIST: u16 = 5;

fn overview(frame: &mut Frame<'_>, model: &mut TopScreenModel, area: Rect) {
    let [list, totals, curve, notes] = Layout::vertical([
        Constraint::Fill(1),
        Constraint::Length(1),
        Constraint::Length(2),
        Constraint::Length(LINES_RESERVED_BELOW_LIST - 3),
    ])
    .areas(area);
    let names: Vec<String> = model.names().into_iter().map(str::to_owned).collect();
    clamp_scroll_position(model, names.len(), list);
    const NUMBERS: [u16; 8] = [11, 7, 5, 5, 6, 6, 4, 11];
    let left =
        usize::from(list.width).saturating_sub(NUMBERS.iter().map(|width| usize::from(width + 1)).sum());
    let titles = fit_node_names_to_width(&names, left);
    let shown = names.iter().zip(titles).skip(model.row);
    let rows = shown.map(|(name, title)| node_row(model, name, title));
    let widths = std::iter::once(Constraint::Fill(1)).chain(NUMBERS.map(Constraint::Length));
    let header = ["NODE", "STATE", "CLIENTS", "IN/S", "OUT/S", "DROP/S", "BUFFER", "LAG", "CLUSTER"];
    frame.render_widget(Table::new(rows, widths).header(Row::new(header).style(HEADING)), list);
    frame.render_widget(cluster_totals_line(model, &names), totals);
    let width = usize::from(curve.width);
    let recent: Vec<u64> =
        model.history.iter().skip(model.history.len().saturating_sub(width)).copied().collect();
    frame.render_widget(Sparkline::default().data(recent).style(GOOD), curve);
    let stats = model.stats.iter();
    let silent = stats
        .flat_map(|stats| &stats.missing)
        .map(|it| Line::styled(format!("{}: {}", it.node, it.reason), BAD));
    frame.render_widget(Paragraph::new(silent.collect::<Vec<_>>()), notes);
}

/// Returns the names of nodes so that they fit into this number of columns: complete, or without their hosts if they
/// still differ.
fn fit_node_names_to_width(names: &[String], width: usize) -> Vec<&str> {
    let whole = || names.iter().map(String::as_str);
    let without_host = || whole().map(|name| name.split_once('@').map_or(name, |(name, _)| name));
    let distinct = without_host().collect::<BTreeSet<_>>().len() == names.len();
    if distinct && whole().any(|name| name.chars().count() > width) {
        return without_host().collect();
    }
    whole().collect()
}

fn node_row(model: &TopScreenModel, name: &str, title: &str) -> Row<'static> {
    let state = match model.state(name) {
        None => Cell::from("unknown").style(BAD),
        Some(state) => Cell::from(member_state_word(state)).style(state_style(state)),
    };
    let Some(node) = model.node(name) else {
        return Row::new(vec![Cell::from(title.to_owned()), state]);
    };
    let rate = |of: fn(super::model::NodeRatesPerSecond) -> f64| {
        model.rates(name).map_or("-".to_owned(), |rates| format_compact_number(of(rates)))
    };
    let buffered: u64 = node.peers.iter().map(|peer| peer.unacked_bytes).sum();
    let lag = node.peers.iter().map(|peer| peer.lag_seconds).fold(0.0, f64::max);
    let dropped = model.rates(name).is_some_and(|rates| rates.dropped > 0.0);
    Row::new(vec![
        Cell::from(title.to_owned()),
        state,
        Cell::from(format_compact_number(node.connections as f64)),
        Cell::from(rate(|rates| rates.received)),
        Cell::from(rate(|rates| rates.delivered)),
        Cell::from(rate(|rates| rates.dropped)).style(if dropped { DOUBTFUL } else { Style::new() }),
        Cell::from(bytes(buffered)),
        Cell::from(seconds(lag)).style(if lag > 0.0 { DOUBTFUL } else { Style::new() }),
        model
            .cluster_state_on(name)
            .map_or(Cell::from("-"), |it| Cell::from(it.label()).style(cluster_state_style(it))),
    ])
}

fn cluster_totals_line(model: &TopScreenModel, names: &[String]) -> Line<'static> {
    let nodes = || names.iter().filter_map(|name| model.node(name));
    let rates = || names.iter().filter_map(|name| model.rates(name));
    let sum =
        |of: fn(super::model::NodeRatesPerSecond) -> f64| format_compact_number(rates().map(of).sum::<f64>());
    let connections: u64 = nodes().map(|node| node.connections).sum();
    let sessions: u64 = nodes().map(|node| node.sessions).sum();
    let queued: u64 = nodes().map(|node| node.queued).sum();
    let text = format!(
        "all: {} in/s {}B/s, {} out/s {}B/s, {} clients, {} sessions, {} queued",
        sum(|rates| rates.received),
        sum(|rates| rates.bytes_in),
        sum(|rates| rates.delivered),
        sum(|rates| rates.bytes_out),
        format_compact_number(connections as f64),
        format_compact_number(sessions as f64),
        format_compact_number(queued as f64),
    );
    Line::styled(text, HEADING)
}

const LINKS_LEGEND: [&str; 2] = [
    "How the row's node reaches the column's: round trip in ms, >N through node N,",
    "-- not at all. ? the row's node has not answered.",
];
const CONVERGENCE_LEGEND: [&str; 2] = [
    "What the row's node has applied of the column's changes: ok all it knows of,",
    "else how many are missing and for how long. ? it has not answered.",
];

/// Draws a matrix with the data that each node has of each other.
fn draw_node_matrix(
    frame: &mut Frame<'_>,
    model: &mut TopScreenModel,
    area: Rect,
    width: u16,
    legend: [&'static str; 2],
    cell: fn(&TopScreenModel, &[String], &str, &str) -> (String, Style),
) {
    let [grid, below] = Layout::vertical([Constraint::Fill(1), Constraint::Length(3)]).areas(area);
    let names: Vec<String> = model.names().into_iter().map(str::to_owned).collect();
    clamp_scroll_position(model, names.len(), grid);
    let longest = names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
    let named = u16::try_from(longest + 5).unwrap_or(u16::MAX).min(area.width / 2);
    let columns = usize::from(area.width.saturating_sub(named) / (width + 1)).max(1);
    model.column = model.column.min(names.len().saturating_sub(columns));
    let shown = || names.iter().enumerate().skip(model.column).take(columns);
    let header = std::iter::once(String::new()).chain(shown().map(|(place, _)| (place + 1).to_string()));
    let rows = names.iter().enumerate().skip(model.row).map(|(place, from)| {
        let title = Cell::from(format!("{:>3} {from}", place + 1));
        let cells = shown().map(|(_, to)| {
            let (text, style) =
                if from == to { ("·".to_owned(), FAINT) } else { cell(model, &names, from, to) };
            Cell::from(text).style(style)
        });
        Row::new(std::iter::once(title).chain(cells).collect::<Vec<_>>())
    });
    let widths = std::iter::once(Constraint::Length(named)).chain(shown().map(|_| Constraint::Length(width)));
    let table = Table::new(rows, widths.collect::<Vec<_>>());
    frame.render_widget(table.header(Row::new(header.collect::<Vec<_>>()).style(HEADING)), grid);
    let legend: Vec<Line<'_>> =
        std::iter::once("").chain(legend).map(|text| Line::styled(text, FAINT)).collect();
    frame.render_widget(Paragraph::new(legend), below);
}

fn link(model: &TopScreenModel, names: &[String], from: &str, to: &str) -> (String, Style) {
    let Some(peer) = model.peer(from, to) else { return ("?".to_owned(), FAINT) };
    match peer.link {
        LinkKind::Own | LinkKind::Direct => (
            peer.rtt_ms.map_or("up".to_owned(), |rtt| {
                if rtt < 10.0 { format!("{rtt:.1}") } else { format!("{rtt:.0}") }
            }),
            GOOD,
        ),
        LinkKind::Relayed => {
            let via = names.iter().position(|name| Some(name) == peer.via.as_ref());
            (via.map_or(">?".to_owned(), |place| format!(">{}", place + 1)), GOOD)
        }
        LinkKind::None => ("--".to_owned(), BAD),
    }
}

fn lag(model: &TopScreenModel, _: &[String], from: &str, to: &str) -> (String, Style) {
    match (model.peer(from, to).map(|peer| peer.state), model.lag(from, to)) {
        (Some(state), _) if state >= MemberState::Dead => {
            (member_state_word(state).to_owned(), state_style(state))
        }
        (None, (0, _)) => ("?".to_owned(), FAINT),
        (_, (0, 0.0)) => ("ok".to_owned(), GOOD),
        (_, (changes, age)) => {
            (format!("{} {}", format_compact_number(changes as f64), seconds(age)), DOUBTFUL)
        }
    }
}

fn buffers(frame: &mut Frame<'_>, model: &mut TopScreenModel, area: Rect) {
    let stats = model.stats.iter().flat_map(|stats| &stats.nodes);
    let mut pairs: Vec<_> =
        stats.flat_map(|node| node.peers.iter().map(move |peer| (node.node.clone(), peer.clone()))).collect();
    pairs.sort_by_key(|(_, peer)| std::cmp::Reverse((peer.unacked_bytes, peer.unacked)));
    clamp_scroll_position(model, pairs.len(), area);
    let rows = pairs.iter().skip(model.row).map(|(from, peer)| {
        let rates = model.peer_rates(from, &peer.node);
        let rate = |of: fn(super::model::PeerRates) -> f64| {
            rates.map_or("-".to_owned(), |rates| format_compact_number(of(rates)))
        };
        let style = if peer.oldest_seconds > 1.0 { DOUBTFUL } else { Style::new() };
        Row::new([
            from.clone(),
            peer.node.clone(),
            format_compact_number(peer.unacked as f64),
            bytes(peer.unacked_bytes),
            seconds(peer.oldest_seconds),
            rate(|rates| rates.sent),
            rate(|rates| rates.received),
            rate(|rates| rates.dropped),
        ])
        .style(style)
    });
    let number = Constraint::Length(7);
    let widths = [Constraint::Fill(1), Constraint::Fill(1), number, number, number, number, number, number];
    let header = ["FROM", "TO", "UNACKED", "BYTES", "OLDEST", "SENT/S", "RECV/S", "DROP/S"];
    frame.render_widget(Table::new(rows, widths).header(Row::new(header).style(HEADING)), area);
}

/// Corrects the position so that the last rows stay visible.
fn clamp_scroll_position(model: &mut TopScreenModel, rows: usize, area: Rect) {
    let visible = usize::from(area.height.saturating_sub(1)).max(1);
    model.row = model.row.min(rows.saturating_sub(visible));
}

fn member_state_word(state: MemberState) -> &'static str {
    if state == MemberState::Dead { "unreachable" } else { state_name(state) }
}

fn cluster_state_style(state: ClusterState) -> Style {
    match state {
        ClusterState::Converged => GOOD,
        ClusterState::CatchingUp => DOUBTFUL,
        ClusterState::Partitioned => BAD,
    }
}

fn state_style(state: MemberState) -> Style {
    match state {
        MemberState::Alive => GOOD,
        MemberState::Suspect | MemberState::Stopped => DOUBTFUL,
        MemberState::Dead | MemberState::Left => BAD,
    }
}

/// Returns a number in a few characters.
fn format_compact_number(number: f64) -> String {
    let (scaled, unit) = match number {
        n if n >= 999.5e6 => (n / 1e9, "G"),
        n if n >= 999.5e3 => (n / 1e6, "M"),
        n if n >= 999.5 => (n / 1e3, "k"),
        n => {
            return if n > 0.0 && n < 9.95 && n.fract() != 0.0 {
                format!("{n:.1}")
            } else {
                format!("{n:.0}")
            };
        }
    };
    if scaled < 9.95 { format!("{scaled:.1}{unit}") } else { format!("{scaled:.0}{unit}") }
}

fn bytes(number: u64) -> String {
    if number == 0 { "-".to_owned() } else { format!("{}B", format_compact_number(number as f64)) }
}

fn seconds(secs: f64) -> String {
    match secs {
        0.0 => "-".to_owned(),
        secs if secs < 9.95 => format!("{secs:.1}s"),
        secs if secs < 600.0 => format!("{secs:.0}s"),
        secs => format!("{:.0}m", secs / 60.0),
    }
}

#[cfg(test)]
mod tests;
