//! `rumormq apply` and `rumormq get`: change and print the configuration of the cluster.

use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Args;
use rumormq::admin::view::{
    AppliedView, ComparedRevisionView, ConfigView, Missing, RevisionView, apply_request,
};
use rumormq::config::CommonConfig;
use rumormq_machine::clock;
use rumormq_machine::text_file::{self, TextFileKind};

use super::ask::{print, print_to_stderr};
use super::revisions::REVISIONS_API_PATH;
use super::slow::format_duration_ms;
use crate::cli::client::{ApiClient, parse_api_response, percent_encoded, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::printable;

const CONFIG_API_PATH: &str = "/api/v1/config";

/// Arguments of `rumormq apply`.
#[derive(Debug, Args)]
pub(in crate::cli) struct ApplyConfigArgs {
    /// A TOML file with access rules, SQL rules, sinks, bridges and limits. Without --merge, it replaces all that was applied
    /// before
    file: PathBuf,
    /// Add or replace only the settings and tables that the file names, and keep all others
    #[arg(long)]
    merge: bool,
    #[command(flatten)]
    flags: ConfigChangeFlags,
}

/// The flags of the commands that make a revision.
#[derive(Debug, Args)]
pub(super) struct ConfigChangeFlags {
    /// Check the change on all nodes and print the difference, but change nothing
    #[arg(long)]
    dry_run: bool,
    /// Do not ask for confirmation before access rules or tables are removed, or data is deleted
    #[arg(long, short)]
    yes: bool,
    /// The author of the change, unless you are a named operator [default: your user name]
    #[arg(long, value_name = "NAME")]
    by: Option<String>,
    #[command(flatten)]
    client: ApiClient,
}

/// Arguments of `rumormq get`.
#[derive(Debug, Args)]
pub(in crate::cli) struct GetConfigArgs {
    /// Print this revision, one of those that `rumormq revisions` lists
    #[arg(long, value_name = "ID")]
    revision: Option<String>,
    #[command(flatten)]
    client: ApiClient,
}

impl ApplyConfigArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let given = text_file::read(&self.file, TextFileKind::CONFIGURATION)
            .map_err(|error| CommandFailure::File { path: self.file.clone(), error })?;
        let text = CommonConfig::with_acl_included(&given, self.file.parent().unwrap_or(Path::new("")))
            .map_err(CommandFailure::Usage)?;
        let mistakes = CommonConfig::mistakes_of_file(&self.file.to_string_lossy(), &given, &text);
        if !mistakes.is_empty() {
            return Err(CommandFailure::Usage(mistakes.join("\n")));
        }
        self.flags.change(CONFIG_API_PATH, |by, dry_run, base| {
            serialize_api_response(&apply_request(text.clone(), self.merge, by, dry_run, base))
        })
    }
}

impl ConfigChangeFlags {
    /// Makes a revision. `body` returns the request for an author, for whether it is a dry run, and for a base.
    pub(super) fn change(
        &self,
        path: &str,
        body: impl Fn(Option<String>, bool, Option<String>) -> Result<String, CommandFailure>,
    ) -> Result<(), CommandFailure> {
        let by =
            self.by.clone().or_else(|| std::env::var("SUDO_USER").or_else(|_| std::env::var("USER")).ok());
        let by = by.or_else(|| Some("the command".to_owned()));
        let send = |dry_run, base| {
            self.client.target.post_with_extra_timeout(
                path,
                &body(by.clone(), dry_run, base)?,
                Duration::from_secs(20),
            )
        };
        let mut answer = send(true, None)?;
        let AppliedView { revision, removes, deletes, warnings, .. } = parse_api_response(&answer)?;
        if !removes.is_empty() {
            print_to_stderr(&printable(&format!("rumormq: this removes {}", removes.join(", "))));
        }
        deletes.iter().for_each(|data| print_to_stderr(&printable(&format!("rumormq: this deletes {data}"))));
        warnings.iter().for_each(|it| print_to_stderr(&printable(&format!("rumormq: warning: {it}"))));
        if !self.dry_run {
            let asks = removes.len() + deletes.len() > 0
                && !self.yes
                && io::stdin().is_terminal()
                && io::stderr().is_terminal();
            if asks && !is_confirmed_at_prompt()? {
                return Err(CommandFailure::Answer(
                    "nothing has changed; `apply --merge` keeps what its file does not name".to_owned(),
                ));
            }
            // The answer holds only for the revision about which the question was.
            answer = send(false, asks.then(|| revision.unwrap_or_default()))?;
        }
        self.report(&answer)
    }

    fn report(&self, answer: &str) -> Result<(), CommandFailure> {
        if self.client.json {
            return print(answer);
        }
        let AppliedView { revision, difference, missing, .. } = parse_api_response(answer)?;
        print_difference(&difference)?;
        let names: Vec<&str> = missing.iter().map(|missing| missing.node.as_str()).collect();
        let but = if names.is_empty() { String::new() } else { format!(" but {}", names.join(", ")) };
        let same = if difference.is_empty() { "no line differs; " } else { "" };
        match revision.filter(|_| !self.dry_run) {
            Some(revision) => print(&format!("{same}revision {revision} is in force on all nodes{but}"))?,
            None => print(&format!("{same}all nodes{but} would accept this; nothing has changed"))?,
        }
        for Missing { node, reason } in &missing {
            print_to_stderr(&format!(
                "rumormq: {node} has not checked it, and gets what is applied as soon as it can: {reason}"
            ));
        }
        Ok(())
    }
}

impl GetConfigArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let body = self.client.ask(CONFIG_API_PATH, &[])?;
        if self.client.json {
            return print(&body);
        }
        let ConfigView { revision, lost, overridden, .. } = parse_api_response(&body)?;
        let about = |it: &RevisionView| {
            let age = format_duration_ms(clock::cluster_ms().saturating_sub(it.at_ms));
            printable(&format!("revision {} by {} on {}, {age} ago", it.id, author_of(it), it.node))
        };
        let current =
            revision.iter().chain(&lost).find(|it| self.revision.as_ref().is_none_or(|id| *id == it.id));
        let wanted = match (current, &self.revision) {
            (None, Some(id)) => {
                let body = self.client.ask(&format!("{REVISIONS_API_PATH}/{}", percent_encoded(id)), &[])?;
                Some(parse_api_response::<ComparedRevisionView>(&body)?.revision)
            }
            (current, _) => current.cloned(),
        };
        match wanted {
            Some(wanted) => {
                print_to_stderr(&about(&wanted));
                print(&wanted.text)?;
            }
            None => print_to_stderr("nothing has been applied: each node has only its own configuration"),
        }
        lost.iter().for_each(|it| print_to_stderr(&format!("{} has lost against a later change", about(it))));
        overridden
            .iter()
            .for_each(|setting| print_to_stderr(&format!("this beats the node's own {setting}")));
        Ok(())
    }
}

/// Returns the author of a revision. A name that a caller has only stated is marked as such.
pub(super) fn author_of(revision: &RevisionView) -> String {
    match revision.operator.strip_prefix('(') {
        Some(caller) => format!("{} (name not verified, {caller}", revision.by),
        None => revision.by.clone(),
    }
}

pub(super) fn print_difference(difference: &str) -> Result<(), CommandFailure> {
    difference.lines().try_for_each(|line| print(&printable(&line.replace('\t', "    "))))
}

/// Asks on the terminal whether to go on.
fn is_confirmed_at_prompt() -> Result<bool, CommandFailure> {
    eprint!("Go on? [y/N] ");
    // A terminal limits its lines. The reader of files would wait for more than an empty line, to tell the encoding.
    let mut answer = String::new();
    io::stdin()
        .read_line(&mut answer)
        .map_err(|error| CommandFailure::System("cannot read the answer", error))?;
    Ok(["y", "yes"].contains(&answer.trim().to_lowercase().as_str()))
}
