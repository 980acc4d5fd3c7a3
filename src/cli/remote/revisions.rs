//! `rumormq revisions` and `rumormq rollback`: list, compare and restore the earlier texts of the cluster's configuration.

use clap::Args;
use rumormq::admin::view::{ComparedRevisionView, RevisionsView, rollback_request};

use super::ask::{print, print_to_stderr};
use super::configuration::{ConfigChangeFlags, author_of, print_difference};
use crate::cli::client::{ApiClient, parse_api_response, percent_encoded, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::moment::format_utc_from_millis;
use crate::cli::table::{TextTable, terminal_width};

pub(super) const REVISIONS_API_PATH: &str = "/api/v1/config/revisions";

/// Arguments of `rumormq revisions`.
#[derive(Debug, Args)]
pub(in crate::cli) struct RevisionsArgs {
    /// With one revision, print the lines that it has changed. With two, print the difference from the first to the second
    #[arg(value_name = "ID", num_args = 0..=2)]
    compared: Vec<String>,
    #[command(flatten)]
    client: ApiClient,
}

/// Arguments of `rumormq rollback`.
#[derive(Debug, Args)]
pub(in crate::cli) struct RollbackArgs {
    /// The revision to restore [default: the revision before the current one]
    #[arg(value_name = "ID")]
    revision: Option<String>,
    #[command(flatten)]
    flags: ConfigChangeFlags,
}

impl RevisionsArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let Some((to, from)) = self.compared.split_last() else { return self.list() };
        let from: Vec<_> = from.iter().map(|from| ("from", from.as_str())).collect();
        let body = self.client.ask(&format!("{REVISIONS_API_PATH}/{}", percent_encoded(to)), &from)?;
        if self.client.json {
            return print(&body);
        }
        let ComparedRevisionView { revision, from, difference, .. } = parse_api_response(&body)?;
        let same = if difference.is_empty() { ": no line differs" } else { "" };
        print_to_stderr(&format!(
            "from {} to {}{same}",
            from.as_deref().unwrap_or("an empty text"),
            revision.id
        ));
        print_difference(&difference)
    }

    fn list(&self) -> Result<(), CommandFailure> {
        let body = self.client.ask(REVISIONS_API_PATH, &[])?;
        if self.client.json {
            return print(&body);
        }
        let RevisionsView { revisions, in_force, .. } = parse_api_response(&body)?;
        if revisions.is_empty() {
            return print("nothing has been applied");
        }
        let mut table = TextTable::new(&["REVISION", "", "TIME", "BY", "CHANGES"]);
        for it in revisions.iter().rev() {
            let state = if in_force.as_ref() == Some(&it.id) { "in force" } else { "" };
            let restores = it.restores.as_ref().map(|id| format!("restores {id}: ")).unwrap_or_default();
            let time = format_utc_from_millis(it.at_ms - it.at_ms % 1000);
            table.push(vec![it.id.clone(), state.to_owned(), time, author_of(it), restores + &it.changes]);
        }
        print(&table.within(terminal_width()).to_string())
    }
}

impl RollbackArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        self.flags.change("/api/v1/config/rollback", |by, dry_run, base| {
            serialize_api_response(&rollback_request(self.revision.clone(), by, dry_run, base))
        })
    }
}
