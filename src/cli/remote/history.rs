//! `rumormq history`: lists the histories, or prints the recorded messages of one.

use std::collections::BTreeMap;
use std::io::{self, BufWriter, Write};

use clap::Args;
use rumormq::admin::MAX_LIMIT;
use rumormq::admin::view::{
    GapView, HistoriesView, Missing, PurgedHistoryView, RecordView, RecordsPage, joined_gaps,
};

use super::ask::{print, print_to_stderr};
use crate::cli::client::{ApiClient, parse_api_response, percent_encoded};
use crate::cli::failure::CommandFailure;
use crate::cli::moment::{format_utc_from_micros, format_utc_from_millis, moment};
use crate::cli::table::{TextTable, escape_controls_on_terminal, printable, terminal_width};

const HISTORIES_API_PATH: &str = "/api/v1/histories";

/// Arguments of `rumormq history`.
#[derive(Debug, Args)]
pub(in crate::cli) struct HistoryArgs {
    /// The history whose messages are printed, the oldest first [default: list all histories]
    name: Option<String>,
    /// Only messages whose topic matches this filter
    #[arg(long, value_name = "FILTER", requires = "name")]
    topic: Option<String>,
    /// Only messages from this time on: an age such as 2h, yesterday, or a local time such as '2027-01-31 08:00'
    #[arg(long, value_name = "TIME", value_parser = moment, allow_hyphen_values = true, requires = "name")]
    since: Option<u64>,
    /// Only messages up to this time
    #[arg(long, value_name = "TIME", value_parser = moment, allow_hyphen_values = true, requires = "name")]
    until: Option<u64>,
    /// Only the newest of those messages, up to 10000
    #[arg(long, value_name = "N", requires = "name")]
    last: Option<usize>,
    /// Print CSV for a spreadsheet
    #[arg(long, conflicts_with = "json", requires = "name")]
    csv: bool,
    /// Delete all records of this history, on all nodes
    #[arg(long, value_name = "NAME", conflicts_with = "name")]
    purge: Option<String>,
    #[command(flatten)]
    client: ApiClient,
}

impl HistoryArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        if let Some(name) = &self.purge {
            return self.purge(name);
        }
        let Some(name) = &self.name else { return self.list() };
        let path = format!("{HISTORIES_API_PATH}/{}/messages", percent_encoded(name));
        let (mut cursor, mut missing, mut gaps, mut is_first) = (None, BTreeMap::new(), Vec::new(), true);
        loop {
            let page = self.page(&path, cursor)?;
            gaps.extend(page.gaps);
            missing.extend(page.missing.into_iter().map(|it| (it.node, it.reason)));
            match self.write(&page.messages, std::mem::take(&mut is_first)) {
                // The reader has seen enough, as with `head`.
                Err(error) if error.kind() == io::ErrorKind::BrokenPipe => return Ok(()),
                written => written.map_err(|error| CommandFailure::System("cannot print", error))?,
            }
            cursor = page.next;
            if cursor.is_none() {
                break;
            }
        }
        for (node, reason) in missing {
            print_to_stderr(&format!(
                "rumormq: the messages that {node} has recorded may be missing: {reason}"
            ));
        }
        let is_any_lost = gaps.iter().any(|gap| gap.lost);
        for GapView { after_us, until_us, lost, possible, .. } in joined_gaps(gaps) {
            let cause = if lost {
                "are lost"
            } else if possible {
                "may be incomplete: a node was lost while it was unreachable, or has lost power"
            } else {
                "were deleted early: by max_bytes, for lack of room, or by a purge"
            };
            print_to_stderr(&format!(
                "rumormq: gap: records between {} and {} {cause}",
                format_utc_from_micros(after_us),
                format_utc_from_micros(until_us)
            ));
        }
        if is_any_lost {
            Err(CommandFailure::Answer("the output is incomplete, because records are lost".to_owned()))
        } else {
            Ok(())
        }
    }

    fn purge(&self, name: &str) -> Result<(), CommandFailure> {
        let body =
            self.client.target.delete(&format!("{HISTORIES_API_PATH}/{}", percent_encoded(name)), &[])?;
        let PurgedHistoryView { count, missing, .. } = parse_api_response(&body)?;
        print(&if self.client.json { body } else { format!("{count} records are deleted") })?;
        super::lists::print_unresponsive_nodes(&missing);
        if missing.is_empty() {
            Ok(())
        } else {
            Err(CommandFailure::Answer(
                "these nodes keep their records: purge again when they are back".to_owned(),
            ))
        }
    }

    fn page(&self, path: &str, cursor: Option<String>) -> Result<RecordsPage, CommandFailure> {
        let given = [
            ("topic", self.topic.clone()),
            ("since_ms", self.since.map(|ms| ms.to_string())),
            ("until_ms", self.until.map(|ms| ms.to_string())),
            self.last.map_or(("limit", Some(MAX_LIMIT.to_string())), |last| ("last", Some(last.to_string()))),
            ("cursor", cursor),
        ];
        let given: Vec<_> =
            given.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?))).collect();
        parse_api_response(&self.client.ask(path, &given)?)
    }

    /// Prints a line for each message.
    fn write(&self, messages: &[RecordView], is_first: bool) -> io::Result<()> {
        let mut out = BufWriter::new(io::stdout().lock());
        if self.csv && is_first {
            out.write_all(&csv_line(["time", "topic", "client", "payload", "payload_base64"]))?;
        }
        for message in messages {
            let RecordView { at_us, topic, client, payload, payload_base64, sparkplug, .. } = message;
            let (time, shown) = (format_utc_from_micros(*at_us), sparkplug.as_ref().unwrap_or(payload));
            if self.client.json {
                writeln!(out, "{}", escape_controls_on_terminal(&serde_json::json!(message).to_string()))?;
            } else if self.csv {
                let shown = if payload_base64.is_some() && sparkplug.is_none() { "" } else { shown };
                out.write_all(&csv_line([
                    &time,
                    topic,
                    client,
                    shown,
                    payload_base64.as_deref().unwrap_or(""),
                ]))?;
            } else {
                writeln!(out, "{time} {} {}", printable(topic), printable(shown))?;
            }
        }
        out.flush()
    }

    fn list(&self) -> Result<(), CommandFailure> {
        let body = self.client.ask(HISTORIES_API_PATH, &[])?;
        if self.client.json {
            return print(&body);
        }
        let HistoriesView { histories, missing, .. } = parse_api_response(&body)?;
        let mut table = TextTable::new(&["HISTORY", "FILTER", "BYTES", "OLDEST", "NEWEST", "READERS"]);
        let time = |ms: Option<u64>| ms.map_or("-".to_owned(), |ms| format_utc_from_millis(ms - ms % 1000));
        for it in &histories {
            let filter = if it.declared { it.filter.clone() } else { "(not declared)".to_owned() };
            let (bytes, readers) = (it.bytes.to_string(), it.readers.to_string());
            table.push(vec![it.name.clone(), filter, bytes, time(it.oldest_ms), time(it.newest_ms), readers]);
        }
        print(&table.within(terminal_width()).to_string())?;
        for name in histories.iter().filter(|it| it.cut_by_budget).map(|it| &it.name) {
            print_to_stderr(&format!(
                "rumormq: records of {name} end early, because a node is short of room: free disk space, raise backlog_disk, or set max_bytes"
            ));
        }
        for Missing { node, reason } in missing {
            print_to_stderr(&format!("rumormq: the numbers of {node} are missing: {reason}"));
        }
        Ok(())
    }
}

/// Returns a line of CSV. Each text is in quotation marks, because a spreadsheet may split cells at a semicolon.
fn csv_line(cells: [&str; 5]) -> Vec<u8> {
    let mut line = csv::WriterBuilder::new().quote_style(csv::QuoteStyle::NonNumeric).from_writer(Vec::new());
    line.write_record(cells.map(|cell| escape_spreadsheet_formula(&escape_controls_on_terminal(cell))))
        .expect("a line can be written to memory");
    line.into_inner().unwrap_or_default()
}

/// Returns a cell that no spreadsheet takes for a formula: an apostrophe stands before each character with which one could
/// begin, at the start or after a character at which a spreadsheet may split the cell. A negative number stays a number.
fn escape_spreadsheet_formula(cell: &str) -> String {
    if cell.parse::<f64>().is_ok_and(f64::is_finite) {
        return cell.to_owned();
    }
    let (mut text, mut is_at_start) = (String::new(), true);
    for character in cell.chars() {
        if is_at_start && "=+-@＝＋－＠".contains(character) {
            text.push('\'');
        }
        is_at_start =
            ";\t\r\n".contains(character) || is_at_start && (character.is_whitespace() || character == '"');
        text.push(character);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_cell_is_a_formula() {
        let line = csv_line(["-1.5", "=1+1", " @SUM(A1)", "a;-2+3", "{\"t\": -1}"]);
        assert_eq!(
            str::from_utf8(&line),
            Ok("-1.5,\"'=1+1\",\" '@SUM(A1)\",\"a;'-2+3\",\"{\"\"t\"\": -1}\"\n")
        );
    }
}
