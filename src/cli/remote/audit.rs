//! `rumormq audit`: lists the requests of operators on all nodes.

use clap::Args;
use clap::builder::PossibleValuesParser;
use rumormq::admin::MAX_LIMIT;
use rumormq::admin::view::{AuditEntry, AuditKind, AuditPage, Missing};

use super::ask::{print, print_to_stderr};
use crate::cli::client::{ApiClient, parse_api_response, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::moment::{format_utc_from_millis, moment};
use crate::cli::table::{TextTable, terminal_width};

/// Arguments of `rumormq audit`.
#[derive(Debug, Args)]
pub(in crate::cli) struct AuditArgs {
    /// Only entries with this text in their action, subject or address, such as a client, a user or a sink
    text: Option<String>,
    /// Only entries of this operator
    #[arg(long, value_name = "NAME")]
    operator: Option<String>,
    /// Only entries of this kind
    #[arg(long, value_parser = PossibleValuesParser::new(AuditKind::ALL.map(AuditKind::name)))]
    kind: Option<String>,
    /// Only entries of nodes with this text in their name
    #[arg(long, value_name = "NAME")]
    node: Option<String>,
    /// Only entries from this time on: an age such as 2h, yesterday, or a local time such as '2027-01-31 08:00'
    #[arg(long, value_name = "TIME", value_parser = moment, allow_hyphen_values = true)]
    since: Option<u64>,
    /// Only entries up to this time
    #[arg(long, value_name = "TIME", value_parser = moment, allow_hyphen_values = true)]
    until: Option<u64>,
    /// The number of entries; the latest ones are listed
    #[arg(long, value_name = "N", default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..))]
    last: u32,
    #[command(flatten)]
    client: ApiClient,
}

impl AuditArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let mut all = self.page(None, self.last as usize)?;
        while let Some(cursor) = all.next.take_if(|_| all.entries.len() < self.last as usize) {
            let page = self.page(Some(cursor), self.last as usize - all.entries.len())?;
            all.entries.extend(page.entries);
            all.next = page.next;
        }
        if self.client.json {
            return print(&serialize_api_response(&all)?);
        }
        print(&table(&all.entries).within(terminal_width()).to_string())?;
        if all.next.is_some() {
            print_to_stderr(&format!(
                "rumormq: these are the latest {} entries: --last N lists more",
                self.last
            ));
        }
        for Missing { node, reason } in &all.missing {
            print_to_stderr(&format!("rumormq: the latest entries of {node} may be missing: {reason}"));
        }
        Ok(())
    }

    fn page(&self, cursor: Option<String>, limit: usize) -> Result<AuditPage, CommandFailure> {
        let given = [
            ("text", self.text.clone()),
            ("operator", self.operator.clone()),
            ("kind", self.kind.clone()),
            ("node", self.node.clone()),
            ("since_ms", self.since.map(|ms| ms.to_string())),
            ("until_ms", self.until.map(|ms| ms.to_string())),
            ("limit", Some(limit.min(MAX_LIMIT).to_string())),
            ("cursor", cursor),
        ];
        let given: Vec<_> =
            given.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?))).collect();
        parse_api_response(&self.client.ask("/api/v1/audit", &given)?)
    }
}

/// Returns the entries, the oldest first.
fn table(entries: &[AuditEntry]) -> TextTable {
    let mut table = TextTable::new(&["TIME", "OPERATOR", "ADDRESS", "NODE", "ACTION", "RESULT", "SUBJECT"]);
    for AuditEntry { at_ms, operator, address, node, action, subject, result, count, .. } in
        entries.iter().rev().cloned()
    {
        let result =
            if count > 1 { format!("{} {count} times", result.name()) } else { result.name().to_owned() };
        table.push(vec![
            format_utc_from_millis(at_ms - at_ms % 1000),
            operator,
            address,
            node,
            action,
            result,
            subject,
        ]);
    }
    table
}
