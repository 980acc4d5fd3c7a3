//! The matrix of who reaches whom. Its form follows the number of members.

use super::query::{CLUSTER, built, with_copy, with_order};
use super::{GREY, Kind, LINES, Panel};

/// The most members for which a cell has room for a word.
const MOST_WITH_WORDS: u32 = 8;
/// The most columns that fit beside each other. Grafana gives a column at least 50 pixels.
const MOST_IN_VIEW: u32 = 14;
/// The most members for which all pairs are shown.
const MOST_IN_MATRIX: u32 = 30;

pub const MATRIX: Panel = Panel {
    title: "Who reaches whom",
    kind: Kind::Matrix,
    width: 16,
    height: 10,
    queries: &[built(|| cells(MOST_IN_VIEW), "")],
    // The values of `member_reach`, and 10 more for their symbols.
    values: &[
        ("0", "·", "transparent"),
        ("1", "direct", "green"),
        ("2", "relayed", "blue"),
        ("3", "catching up", "orange"),
        ("4", "stopped", GREY),
        ("5", "unreachable", "red"),
        ("10", "·", "transparent"),
        ("11", "✓", "green"),
        ("12", "→", "blue"),
        ("13", "~", "orange"),
        ("14", "–", GREY),
        ("15", "×", "red"),
    ],
    if_empty: "No node reports a troubled pair",
    shows: "How the node of each row reaches the member of each column: direct (✓), relayed by other nodes or another site \
           (→), catching up with its changes (~), stopped (–) or unreachable (×). The row of a node that does not answer \
           mirrors what the others say of it, and the rest is unknown (?). With more than 14 members, the troubled \
           ones come first. With more than 30, only the troubled pairs are listed.",
    healthy: "direct or relayed. *Mesh* has the paths.",
    ..LINES
};

pub const FULL_MATRIX: Panel = Panel {
    title: "Who reaches whom, at full size",
    width: 24,
    height: 31,
    queries: &[built(|| cells(MOST_IN_MATRIX), "")],
    shows: "*Who reaches whom* with room for 30 members, in the order of their names.",
    ..MATRIX
};

/// Returns the cells. If there are more members than `in_view`, the troubled ones come first.
fn cells(in_view: u32) -> String {
    let reach = format!("rumormq_member_reach{{{CLUSTER}}}");
    let reported = format!("max by (from, to) ({reach})");
    let members = format!("group by (to) ({reach})");
    let if_members = |bound: String| format!("and on () count({members}) {bound}");

    // Grafana orders rows and columns as they first appear. Only the diagonal is complete, so it is sorted first.
    let diagonal = with_order(&with_copy(&format!("0 * {members}"), "to", "from"), "to");
    let missing = format!("count by (to) ({reported} == 5) >= count by (to) ({reported}) / 2");
    let first = format!(
        r#"label_replace({diagonal} and on (to) ({missing} or {reported} == 3) {}, "_order", "0 $1", "_order", "(.*)")"#,
        if_members(format!("> {in_view}"))
    );
    let swapped = [("from", "swap"), ("to", "from"), ("swap", "to")]
        .iter()
        .fold(format!("{reported} >= 4"), |series, (from, to)| with_copy(&series, from, to));
    let pairs = [first, diagonal, reported.clone(), swapped].join(" or on (from, to) ");

    let wide = with_copy(&format!("0 * {members}"), "to", "column");
    let narrow =
        with_copy(&format!("10 * topk by (to) (1, group by (to, to_short) ({reach}))"), "to_short", "column");
    let columns = format!(
        "{wide} {} or on (to) {narrow} {}",
        if_members(format!("<= {MOST_WITH_WORDS}")),
        if_members(format!("<= {MOST_IN_MATRIX}"))
    );
    let matrix = with_copy(&format!("({pairs}) + on (to) group_left (column) ({columns})"), "from", "row");

    let troubled = format!(r#"label_join({reported} == 3 or {reported} == 5, "row", " → ", "from", "to")"#);
    let troubled = format!(r#"label_replace({troubled}, "column", "troubled pairs", "", "")"#);
    let troubled = with_order(&with_copy(&with_order(&troubled, "to"), "_order", "second"), "from");
    let troubled = format!(r#"label_join({troubled}, "_order", " ", "_order", "second")"#);
    format!("{matrix} or {troubled} {}", if_members(format!("> {MOST_IN_MATRIX}")))
}
