//! Tables for people.

use std::borrow::Cow;
use std::fmt;
use std::io::{IsTerminal, Write};

use tabwriter::TabWriter;
use unicode_truncate::UnicodeTruncateStr;
use unicode_width::UnicodeWidthStr;

/// Rows under headings. Columns are as wide as their content, or narrower if the terminal has less room.
pub(super) struct TextTable {
    rows: Vec<Vec<String>>,
    /// Longest line, in columns of the terminal.
    width: Option<usize>,
}

/// Width between two columns.
const TABLE_COLUMN_GAP: usize = 2;
/// Columns are not made narrower than this.
const TABLE_COLUMN_WIDTH_MIN: usize = 8;

impl TextTable {
    /// Creates a table without rows.
    pub(super) fn new(headings: &[&str]) -> TextTable {
        let headings = headings.iter().map(|heading| printable(heading)).collect();
        TextTable { rows: vec![headings], width: None }
    }

    /// Adds a row with a cell for each heading.
    pub(super) fn push(&mut self, cells: Vec<String>) {
        self.rows.push(cells.iter().map(|cell| printable(cell)).collect());
    }

    /// Limits the table to this width. Cells that do not fit are cut and marked. Without a width, for programs,
    /// everything is shown.
    pub(super) fn within(self, width: Option<usize>) -> TextTable {
        TextTable { width, ..self }
    }

    fn widths(&self) -> Vec<usize> {
        let columns = self.rows.iter().map(Vec::len).max().unwrap_or(0);
        let widest =
            |column: usize| self.rows.iter().filter_map(|row| row.get(column)).map(|it| it.width()).max();
        let mut widths: Vec<usize> = (0..columns).map(|column| widest(column).unwrap_or(0)).collect();
        let Some(limit) = self.width else { return widths };
        let mut excess = (widths.iter().sum::<usize>() + TABLE_COLUMN_GAP * columns.saturating_sub(1))
            .saturating_sub(limit);
        // The widest column is narrowed first.
        while excess > 0 {
            let Some(widest) = widths.iter_mut().filter(|width| **width > TABLE_COLUMN_WIDTH_MIN).max()
            else {
                break;
            };
            *widest -= 1;
            excess -= 1;
        }
        widths
    }
}

/// Returns the width of the terminal that the results go to, if there is one.
pub(super) fn terminal_width() -> Option<usize> {
    terminal_size::terminal_size_of(std::io::stdout()).map(|(width, _)| usize::from(width.0))
}

/// Returns whether a character can move the cursor, or reverse the rest of its line.
fn is_control(character: char) -> bool {
    character.is_control() || matches!(character, '\u{202A}'..='\u{202E}' | '\u{2066}'..='\u{2069}')
}

/// Replaces control characters, because texts chosen by clients must not change what else the reader sees.
pub(super) fn printable(cell: &str) -> String {
    cell.chars().map(|c| if is_control(c) { char::REPLACEMENT_CHARACTER } else { c }).collect()
}

/// Escapes the control characters of a text as JSON does, if standard output is a terminal. Line ends and tabs stay.
pub(super) fn escape_controls_on_terminal(text: &str) -> Cow<'_, str> {
    let is_unsafe = |it: char| is_control(it) && !matches!(it, '\n' | '\t');
    match text.contains(is_unsafe) && std::io::stdout().is_terminal() {
        true => text
            .chars()
            .map(|it| if is_unsafe(it) { format!("\\u{:04x}", u32::from(it)) } else { it.to_string() })
            .collect(),
        false => text.into(),
    }
}

/// Cuts a text that is too long for its column.
fn cut(cell: &str, width: usize) -> String {
    if cell.width() <= width { cell.to_owned() } else { format!("{}…", cell.unicode_truncate(width - 1).0) }
}

impl fmt::Display for TextTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let widths = self.widths();
        let mut aligned = TabWriter::new(Vec::new()).minwidth(0).padding(TABLE_COLUMN_GAP);
        for row in &self.rows {
            // A row with fewer cells would end the alignment of the other columns.
            let cells = row.iter().map(String::as_str).chain(std::iter::repeat(""));
            let cells = cells.zip(&widths).map(|(cell, &width)| cut(cell, width) + "\t");
            writeln!(aligned, "{}", String::from_iter(cells)).map_err(|_| fmt::Error)?;
        }
        let text = aligned.into_inner().map_err(|_| fmt::Error)?;
        String::from_utf8_lossy(&text).lines().try_for_each(|line| writeln!(f, "{}", line.trim_end()))
    }
}

#[cfg(test)]
mod tests {
    use super::TextTable;

    #[test]
    fn columns_are_as_wide_as_their_widest_cell() {
        let mut table = TextTable::new(&["FILTER", "NODES"]);
        table.push(vec!["t/#".to_owned(), "node2@host".to_owned()]);
        table.push(vec!["größer/als/überschrift".to_owned(), "a@b, c@d".to_owned()]);
        assert_eq!(
            table.to_string(),
            "FILTER                  NODES\n\
             t/#                     node2@host\n\
             größer/als/überschrift  a@b, c@d\n"
        );
    }

    #[test]
    fn a_wide_character_takes_two_places() {
        let mut table = TextTable::new(&["TOPIC", "N"]);
        table.push(vec!["厨房".to_owned(), "1".to_owned()]);
        assert_eq!(table.to_string(), "TOPIC  N\n厨房   1\n");
        table.push(vec!["厨房".repeat(4), "2".to_owned()]);
        assert_eq!(table.within(Some(12)).to_string(), "TOPIC      N\n厨房       1\n厨房厨房…  2\n");
    }

    #[test]
    fn on_a_terminal_the_widest_columns_give_way() {
        let mut table = TextTable::new(&["CLIENT", "NODE", "N"]);
        table.push(vec![
            "a-very-long-client-identifier".to_owned(),
            "node1@host".to_owned(),
            "12".to_owned(),
        ]);
        table.push(vec!["short".to_owned(), "n".to_owned(), "1".to_owned()]);
        let table = table.within(Some(30));
        assert_eq!(
            table.to_string(),
            "CLIENT          NODE        N\n\
             a-very-long-c…  node1@host  12\n\
             short           n           1\n"
        );
        assert!(table.to_string().lines().all(|line| line.chars().count() <= 30));
        // A table that cannot fit is as narrow as possible, and the terminal wraps it.
        assert!(
            table.within(Some(5)).to_string().starts_with("CLIENT    NODE      N\na-very-…  node1@h…  12\n")
        );
    }

    #[test]
    fn a_cell_may_be_of_any_length() {
        let mut table = TextTable::new(&["FILTER", "N"]);
        table.push(vec!["a".repeat(70_000), "1".to_owned()]);
        assert_eq!(table.to_string().lines().map(str::len).max(), Some(70_003));
    }

    #[test]
    fn an_empty_table_is_its_headings() {
        assert_eq!(TextTable::new(&["NAME", "STATE"]).to_string(), "NAME  STATE\n");
    }

    #[test]
    fn control_characters_are_not_printed() {
        let mut table = TextTable::new(&["FILTER"]);
        table.push(vec!["a\x1b[2Jb\n\u{202E}".to_owned()]);
        assert_eq!(table.to_string(), "FILTER\na\u{fffd}[2Jb\u{fffd}\u{fffd}\n");
    }
}
