//! `rumormq sinks`: lists the sinks and the rules, and deals with dead letters.

use clap::Args;
use rumormq::admin::view::{RuleView, SinkActedView, SinkAction, SinkRequest, SinkView, SinksView};
use rumormq_machine::clock;

use super::ask::{print, print_to_stderr};
use super::lists::print_unresponsive_nodes;
use super::slow::format_duration_ms;
use crate::cli::client::{
    ApiClient, RequestNodeScope, parse_api_response, percent_encoded, serialize_api_response,
};
use crate::cli::failure::CommandFailure;
use crate::cli::table::{TextTable, printable, terminal_width};

const SINKS_API_PATH: &str = "/api/v1/sinks";

/// Arguments of `rumormq sinks`.
#[derive(Debug, Args)]
pub(in crate::cli) struct SinksArgs {
    /// Print the oldest dead letters of a sink, without removing them
    #[arg(long, value_name = "SINK", group = "action")]
    show: Option<String>,
    /// Retry the dead letters of a sink, on all nodes
    #[arg(long, value_name = "SINK", group = "action")]
    retry: Option<String>,
    /// Drop the dead letters of a sink on all nodes
    #[arg(long, value_name = "SINK", group = "action")]
    discard: Option<String>,
    /// Drop the rows that wait for a sink that is no longer configured, on all nodes
    #[arg(long, value_name = "SINK", group = "action")]
    discard_rows: Option<String>,
    /// The nodes whose numbers are listed
    #[arg(long, value_enum, default_value = "cluster", conflicts_with = "action")]
    scope: RequestNodeScope,
    #[command(flatten)]
    client: ApiClient,
}

impl SinksArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let orders = [
            (&self.show, SinkAction::Show),
            (&self.retry, SinkAction::Retry),
            (&self.discard, SinkAction::Discard),
            (&self.discard_rows, SinkAction::DiscardRows),
        ];
        if let Some((sink, action)) =
            orders.into_iter().find_map(|(sink, action)| Some((sink.as_ref()?, action)))
        {
            return self.act(sink, action);
        }
        let body = self.client.ask(SINKS_API_PATH, &[("scope", self.scope.name())])?;
        if self.client.json {
            return print(&body);
        }
        let view: SinksView = parse_api_response(&body)?;
        match view.sinks.is_empty() {
            true => print("there is no sink")?,
            false => {
                print(&format!("{}\n{}{}", sinks(&view.sinks), rules(&view.rules), errors(&view.sinks)))?
            }
        }
        print_unresponsive_nodes(&view.missing);
        Ok(())
    }

    fn act(&self, sink: &str, action: SinkAction) -> Result<(), CommandFailure> {
        let path = format!("{SINKS_API_PATH}/{}", percent_encoded(sink));
        let body = self.client.target.post(&path, &serialize_api_response(&SinkRequest { action })?)?;
        if self.client.json {
            return print(&body);
        }
        let SinkActedView { count, letters, missing, .. } = parse_api_response(&body)?;
        letters.iter().try_for_each(|letter| print(&printable(&letter.to_string())))?;
        match action {
            SinkAction::Show => print_to_stderr(&format!("{} of {count} dead letters", letters.len())),
            SinkAction::Retry => print(&format!("{count} dead letters are tried again"))?,
            SinkAction::Discard => print(&format!("{count} dead letters are dropped"))?,
            SinkAction::DiscardRows if count == 0 => {
                print("no row is dropped: none waits, or the sink is still configured")?
            }
            SinkAction::DiscardRows => print(&format!("{count} rows are dropped"))?,
            _ => unreachable!("the command sends no other action"),
        }
        print_unresponsive_nodes(&missing);
        Ok(())
    }
}

/// Returns the rows that `status` has for the sinks of a node that are in trouble. There are none if the request fails.
pub(super) fn sink_problem_rows(client: &ApiClient) -> Vec<Vec<String>> {
    let view: SinksView = client
        .ask(SINKS_API_PATH, &[])
        .ok()
        .and_then(|body| parse_api_response(&body).ok())
        .unwrap_or_default();
    let row = |it: &SinkView| {
        let text = format!(
            "{}: {} rows and {} dead letters wait; see `rumormq sinks`",
            it.name, it.waiting, it.dead_letters
        );
        vec!["SINK".to_owned(), text]
    };
    view.sinks.iter().filter(|sink| !sink.failing.is_empty() || sink.dead_letters > 0).map(row).collect()
}

fn sinks(sinks: &[SinkView]) -> TextTable {
    let mut table = TextTable::new(&[
        "SINK",
        "TARGET",
        "STATE",
        "WRITTEN",
        "WAITING",
        "OLDEST",
        "ERRORS",
        "REFUSED",
        "DEAD LETTERS",
        "SKIPPED",
    ]);
    for sink in sinks {
        table.push(vec![
            sink.name.clone(),
            sink.kind.clone().unwrap_or_else(|| "not configured".to_owned()),
            match (sink.failing.is_empty(), sink.dead_letters) {
                (false, _) => "failing",
                (true, 0) => "ok",
                (true, _) => "dead letters",
            }
            .to_owned(),
            sink.written.to_string(),
            sink.waiting.to_string(),
            if sink.waiting > 0 { format_duration_ms(sink.oldest_ms) } else { "-".to_owned() },
            sink.errors.to_string(),
            sink.refused.to_string(),
            sink.dead_letters.to_string(),
            sink.skipped.to_string(),
        ]);
    }
    table.within(terminal_width())
}

fn rules(rules: &[RuleView]) -> TextTable {
    let mut table = TextTable::new(&["RULE", "TO", "MATCHED", "ROWS", "FAILED", "CIRCLES"]);
    for rule in rules {
        let counts = [rule.matched, rule.rows, rule.failed, rule.circles].map(|count| count.to_string());
        table.push([rule.name.clone(), rule.to.join(", ")].into_iter().chain(counts).collect());
    }
    table.within(terminal_width())
}

fn errors(sinks: &[SinkView]) -> String {
    let line = |sink: &SinkView| {
        let error = sink.last_error.as_ref()?;
        let ago = format_duration_ms(clock::cluster_ms().saturating_sub(error.at_ms));
        Some(format!(
            "\nlast error of {}, {ago} ago on {}: {}",
            sink.name,
            error.node,
            printable(&error.text)
        ))
    };
    sinks.iter().filter_map(line).collect()
}
