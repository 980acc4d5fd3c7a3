//! The paths and the links that `rumormq nodes` shows.

use std::collections::BTreeMap;

use rumormq::admin::view::{LinkView, MeshView, PathView};

use crate::cli::table::TextTable;

/// The most links in the table.
const LINK_TABLE_ROWS_MAX: usize = 60;
/// The most nodes that a path names.
const PATH_NODES_SHOWN_MAX: usize = 4;

/// Returns the number of links on a path, and the nodes in between.
pub(super) fn describe(PathView { through, .. }: &PathView) -> String {
    let nodes = match &through[..] {
        [] => return "1 hop".to_owned(),
        [first, second, .., last] if through.len() > PATH_NODES_SHOWN_MAX => {
            format!("{first} > {second} > ... > {last}")
        }
        all => all.join(" > "),
    };
    format!("{} hops: {nodes}", through.len() + 1)
}

/// Returns a table with one row for each link, and the notes below it.
pub(super) fn links(mesh: &MeshView, width: Option<usize>) -> String {
    let mut pairs: BTreeMap<(&str, &str), [Option<&LinkView>; 2]> = BTreeMap::new();
    for link in &mesh.links {
        let (from, to) = (&*link.from, &*link.to);
        pairs.entry((from.min(to), from.max(to))).or_default()[usize::from(from > to)] = Some(link);
    }
    let (count, mut rows) = (pairs.len(), Vec::from_iter(pairs));
    let trouble = |ends: &[Option<&LinkView>; 2]| {
        ends.iter().flatten().map(|it| it.loss + f64::from(it.silent)).fold(0.0, f64::max)
    };
    rows.sort_by(|(_, one), (_, other)| trouble(other).total_cmp(&trouble(one)));
    rows.truncate(LINK_TABLE_ROWS_MAX);
    rows.sort_by_key(|(pair, _)| *pair);
    let mut table = TextTable::new(&["FROM", "TO", "TRANSPORT", "RTT MS", "LOSS", "LOSS BACK"]);
    for ((from, to), ends) in rows {
        let Some(link) = ends[0].or(ends[1]) else { continue };
        let [there, back] = ends.map(|end| match end {
            None => "-".to_owned(),
            Some(end) if end.silent => "silent".to_owned(),
            Some(end) => format!("{:.0} %", 100.0 * end.loss),
        });
        table.push(vec![
            from.to_owned(),
            to.to_owned(),
            link.transport.clone(),
            format!("{:.1}", link.rtt_ms),
            there,
            back,
        ]);
    }
    let mut text = if count == 0 { String::new() } else { format!("\n{}", table.within(width)) };
    if count > LINK_TABLE_ROWS_MAX {
        text += &format!(
            "These are the {LINK_TABLE_ROWS_MAX} of {count} links with the most loss; --json has all.\n"
        );
    }
    if !mesh.missing.is_empty() {
        let mut missing = TextTable::new(&["NO LINKS FROM", "BECAUSE"]);
        mesh.missing.iter().for_each(|it| missing.push(vec![it.node.clone(), it.reason.clone()]));
        text += &format!("\n{}", missing.within(width));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    fn link(from: &str, to: &str, loss: f64) -> LinkView {
        let mut link = LinkView::default();
        [link.from, link.to, link.transport] = [from, to, "quic"].map(str::to_owned);
        (link.rtt_ms, link.loss, link.silent) = (1.5, loss, loss == 1.0);
        link
    }

    fn mesh(links: Vec<LinkView>) -> MeshView {
        let mut mesh = MeshView::default();
        mesh.links = links;
        mesh
    }

    #[test]
    fn a_link_has_one_row_with_the_loss_at_both_ends() {
        let all = vec![link("a", "b", 0.2), link("b", "a", 0.031), link("c", "b", 1.0)];
        assert_eq!(
            links(&mesh(all), None),
            "\nFROM  TO  TRANSPORT  RTT MS  LOSS  LOSS BACK\n\
             a     b   quic       1.5     20 %  3 %\n\
             b     c   quic       1.5     -     silent\n"
        );
    }

    #[test]
    fn of_many_links_the_worst_are_shown() {
        let all = (0..100).map(|it| link("a", &format!("n{it:02}"), f64::from(it) / 1e3)).collect();
        let text = links(&mesh(all), None);
        assert!(text.contains("n40") && !text.contains("n39") && text.contains("60 of 100"), "{text}");
    }

    #[test]
    fn a_long_path_is_shortened() {
        let path = |nodes: &str| {
            let mut path = PathView::default();
            path.through = nodes.chars().map(String::from).collect();
            describe(&path)
        };
        assert_eq!(["", "ab", "abcde"].map(path), ["1 hop", "3 hops: a > b", "6 hops: a > b > ... > e"]);
    }
}
