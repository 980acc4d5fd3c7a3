//! `rumormq apply` and `rumormq get`: change and print the configuration of the cluster.

use std::path::{Path, PathBuf};

use clap::Args;

use super::ask::{print, tell};
use super::slow::shown;
use crate::admin::view::{AppliedView, ApplyRequest, ConfigView, Missing, RevisionView};
use crate::cli::client::{ApiClient, parse, unparse};
use crate::cli::failure::Failure;
use crate::cli::table::printable;
use crate::cluster::wall_clock_ms;
use crate::config::CommonConfig;
use crate::text_file::{self, Kind};

const CONFIG: &str = "/api/v1/config";

/// Arguments of `rumormq apply`.
#[derive(Debug, Args)]
pub(in crate::cli) struct Apply {
    /// A TOML file with access rules, rules, sinks, bridges and limits. It replaces all that was applied before
    file: PathBuf,
    /// Have all nodes check it, and print the difference, but change nothing
    #[arg(long)]
    dry_run: bool,
    /// The author of the change [default: your user name]
    #[arg(long, value_name = "NAME")]
    by: Option<String>,
    #[command(flatten)]
    client: ApiClient,
}

/// Arguments of `rumormq get`.
#[derive(Debug, Args)]
pub(in crate::cli) struct Get {
    /// Print this revision, which has lost against the one in force
    #[arg(long, value_name = "ID")]
    revision: Option<String>,
    #[command(flatten)]
    client: ApiClient,
}

impl Apply {
    pub(in crate::cli) fn execute(self) -> Result<(), Failure> {
        let given = text_file::read(&self.file, Kind::CONFIGURATION)
            .map_err(|error| Failure::File { path: self.file.clone(), error })?;
        let text = CommonConfig::with_acl_included(&given, self.file.parent().unwrap_or(Path::new("")))
            .map_err(Failure::Usage)?;
        let mistakes = CommonConfig::mistakes_of_file(&self.file.to_string_lossy(), &given, &text);
        if !mistakes.is_empty() {
            return Err(Failure::Usage(mistakes.join("\n")));
        }
        let by = self.by.or_else(|| std::env::var("SUDO_USER").or_else(|_| std::env::var("USER")).ok());
        let request = ApplyRequest {
            text,
            by: by.or_else(|| Some("rumormq apply".to_owned())),
            dry_run: self.dry_run,
            base: None,
        };
        let body =
            self.client.target.post_for(CONFIG, &unparse(&request)?, std::time::Duration::from_secs(20))?;
        if self.client.json {
            return print(&body);
        }
        let AppliedView { revision, difference, missing } = parse(&body)?;
        difference.lines().try_for_each(|line| print(&printable(&line.replace('\t', "    "))))?;
        let names: Vec<&str> = missing.iter().map(|missing| missing.node.as_str()).collect();
        let but = if names.is_empty() { String::new() } else { format!(" but {}", names.join(", ")) };
        let same = if difference.is_empty() { "no line differs; " } else { "" };
        match revision.filter(|_| !self.dry_run) {
            Some(revision) => print(&format!("{same}revision {revision} is in force on all nodes{but}"))?,
            None => print(&format!("{same}all nodes{but} would accept this; nothing has changed"))?,
        }
        for Missing { node, reason } in &missing {
            tell(&format!(
                "rumormq: {node} has not checked it, and gets what is applied as soon as it can: {reason}"
            ));
        }
        Ok(())
    }
}

impl Get {
    pub(in crate::cli) fn execute(self) -> Result<(), Failure> {
        let body = self.client.ask(CONFIG, &[])?;
        if self.client.json {
            return print(&body);
        }
        let ConfigView { revision, lost, overridden } = parse(&body)?;
        let about = |it: &RevisionView| {
            printable(&format!(
                "revision {} by {} on {}, {} ago",
                it.id,
                it.by,
                it.node,
                shown(wall_clock_ms().saturating_sub(it.at_ms))
            ))
        };
        let wanted =
            revision.iter().chain(&lost).find(|it| self.revision.as_ref().is_none_or(|id| *id == it.id));
        match (wanted, &self.revision) {
            (Some(wanted), _) => {
                tell(&about(wanted));
                print(&wanted.text)?;
            }
            (None, Some(id)) => {
                return Err(Failure::Answer(format!(
                    "there is no revision {id}: only the one in force is kept, and those that have lost against it"
                )));
            }
            (None, None) => tell("nothing has been applied: each node has only its own configuration"),
        }
        lost.iter().for_each(|it| tell(&format!("{} has lost against a later change", about(it))));
        overridden.iter().for_each(|setting| tell(&format!("this beats the node's own {setting}")));
        Ok(())
    }
}
