//! `rumormq rules test`: prints the rows that a statement makes of a message, without a node.

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;

use clap::{Args, Subcommand};
use rumormq_machine::clock;
use rumormq_machine::text_file::{self, TextFileKind};
use rumormq_rules::{RuleTrialError, TrialMessage};

use super::client::serialize_api_response;
use super::failure::CommandFailure;
use super::remote::ask::{print, print_to_stderr};
use super::table::printable;

/// Arguments of `rumormq rules`.
#[derive(Debug, Args)]
pub(super) struct RulesArgs {
    #[command(subcommand)]
    command: RulesCommand,
}

#[derive(Debug, Subcommand)]
enum RulesCommand {
    /// Print the rows that an SQL statement makes from a message; no node is needed
    Test(SqlRuleTestArgs),
}

#[derive(Debug, Args)]
struct SqlRuleTestArgs {
    /// The statement
    #[arg(long, allow_hyphen_values = true)]
    sql: String,
    /// The topic of the message; not needed for a statement that has only events
    #[arg(long)]
    topic: Option<String>,
    /// The identifier of the publisher
    #[arg(long, value_name = "ID", allow_hyphen_values = true)]
    client: Option<String>,
    /// The user name of the publisher
    #[arg(long, value_name = "NAME")]
    username: Option<String>,
    /// The QoS of the message
    #[arg(long, default_value_t = 0)]
    qos: u8,
    /// The payload
    #[arg(long, allow_hyphen_values = true)]
    payload: Option<OsString>,
    /// A file with the payload
    #[arg(long, value_name = "FILE", conflicts_with = "payload")]
    payload_file: Option<PathBuf>,
    /// Print the rows as one JSON array, instead of one row per line
    #[arg(long)]
    json: bool,
}

impl RulesArgs {
    pub(super) fn execute(self) -> Result<(), CommandFailure> {
        let RulesCommand::Test(test) = self.command;
        let payload = match test.payload_file {
            Some(path) => text_file::read_bytes(&path, TextFileKind::PAYLOAD)
                .map_err(|error| CommandFailure::File { path, error })?,
            None => test.payload.unwrap_or_default().as_bytes().to_vec(),
        };
        let (topic, client, username) = (test.topic.unwrap_or_default(), test.client, test.username);
        let rows = TrialMessage { topic, client, username, qos: test.qos }.run(
            &test.sql,
            &payload,
            clock::cluster_ns(),
        );
        let rows = rows.map_err(|error| match &error {
            RuleTrialError::Sql(mistake) => {
                let line = test.sql.lines().nth(mistake.line - 1).unwrap_or_default().replace('\t', " ");
                CommandFailure::Usage(format!(
                    "{error}\n{}\n{}^",
                    printable(&line),
                    " ".repeat(mistake.column - 1)
                ))
            }
            RuleTrialError::Message(_) => CommandFailure::Usage(format!("{error}: check --topic and --qos")),
            RuleTrialError::Failed(_) => CommandFailure::Answer(error.to_string()),
        })?;
        match &rows {
            None => print_to_stderr("no filter in FROM matches the topic"),
            Some(rows) if rows.is_empty() && !test.json => print_to_stderr("the message gives no row"),
            Some(_) => {}
        }
        let rows = rows.unwrap_or_default();
        if test.json {
            print(&serialize_api_response(&rows)?)
        } else {
            rows.iter().try_for_each(|row| print(&serialize_api_response(row)?))
        }
    }
}
