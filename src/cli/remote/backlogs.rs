//! `rumormq backlogs`: lists who has how many messages waiting on a node.

use std::time::{Duration, Instant};

use bytesize::ByteSize;
use clap::Args;
use rumormq::admin::view::{BacklogView, BacklogsView, BudgetView, ClearedLossesView, ReceiverKind};

use super::ask::print;
use super::slow::format_duration_ms;
use crate::cli::client::{ApiClient, parse_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::{TextTable, terminal_width};

/// The path of a node's backlogs.
pub(super) const BACKLOGS_API_PATH: &str = "/api/v1/backlogs";
/// The time between the two requests by which the rates are measured.
const BACKLOG_RATE_SAMPLE_TIME: Duration = Duration::from_secs(1);

/// Arguments of `rumormq backlogs`.
#[derive(Debug, Args)]
pub(in crate::cli) struct BacklogsArgs {
    /// Mark the reported losses of all nodes as seen, so that `status` and the console no longer show them
    #[arg(long)]
    seen: bool,
    #[command(flatten)]
    client: ApiClient,
}

impl BacklogsArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        if self.seen {
            let body =
                self.client.target.delete(&format!("{BACKLOGS_API_PATH}/losses"), &[("scope", "cluster")])?;
            let ClearedLossesView { seen_losses, missing, .. } = parse_api_response(&body)?;
            super::lists::print_unresponsive_nodes(&missing);
            return print(&if self.client.json {
                body
            } else {
                super::ask::print_to_stderr("warnings of unknown losses are cleared, too");
                format!("lost messages that are now marked as seen: {seen_losses}")
            });
        }
        let (body, began) = (self.client.ask(BACKLOGS_API_PATH, &[])?, Instant::now());
        if self.client.json {
            return print(&body);
        }
        let before: BacklogsView = parse_api_response(&body)?;
        if before.backlogs.is_empty() {
            return print(&budgets(&before).to_string());
        }
        std::thread::sleep(BACKLOG_RATE_SAMPLE_TIME);
        let after: BacklogsView = parse_api_response(&self.client.ask(BACKLOGS_API_PATH, &[])?)?;
        let table = table(&before.backlogs, &after.backlogs, began.elapsed());
        print(&format!("{}\n{}", budgets(&after), table.within(terminal_width())))
    }
}

fn budgets(view: &BacklogsView) -> TextTable {
    let used = |BudgetView { used, budget }| format!("{} of {}", ByteSize(used), ByteSize(budget));
    let mut table = TextTable::new(&["node", &view.node]);
    table.push(vec!["memory".to_owned(), used(view.memory)]);
    table.push(vec!["disk".to_owned(), view.disk.map_or_else(|| "no data directory".to_owned(), used)]);
    losses(view).into_iter().for_each(|row| table.push(row));
    view.losses.iter().for_each(|it| {
        table.push(vec![String::new(), format!("{} for {} ({})", it.messages, it.receiver, it.reason)])
    });
    view.unknown_losses.iter().for_each(|it| table.push(vec!["unknown".to_owned(), it.text.clone()]));
    table
}

/// Returns the row that tells of the losses which no operator has seen, if there are any.
pub(super) fn losses(view: &BacklogsView) -> Option<Vec<String>> {
    let doubt = match view.possible_losses {
        0 => String::new(),
        possible => format!(", {possible} of them only possibly"),
    };
    let text = format!(
        "{} acknowledged messages{doubt}: see the log, then run `rumormq backlogs --seen`",
        view.unseen_losses
    );
    (view.unseen_losses > 0).then(|| vec!["LOST".to_owned(), text])
}

fn table(before: &[BacklogView], after: &[BacklogView], between: Duration) -> TextTable {
    let mut table =
        TextTable::new(&["FOR", "KIND", "STATE", "MESSAGES", "SIZE", "OLDEST", "CHANGE", "EMPTY IN"]);
    for it in after {
        let former = before.iter().find(|former| (former.kind, &former.receiver) == (it.kind, &it.receiver));
        let rate = former.map(|former| (it.messages as f64 - former.messages as f64) / between.as_secs_f64());
        let left = rate
            .filter(|rate| *rate < 0.0)
            .map(|rate| format_duration_ms((it.messages as f64 / -rate * 1000.0) as u64));
        table.push(vec![
            it.receiver.clone(),
            match it.kind {
                ReceiverKind::Client => "client",
                ReceiverKind::Group => "group",
                ReceiverKind::Node => "node",
                ReceiverKind::Sink => "sink",
                _ => "other",
            }
            .to_owned(),
            if it.connected { "connected" } else { "away" }.to_owned(),
            it.messages.to_string(),
            ByteSize(it.bytes).to_string(),
            format_duration_ms(it.oldest_ms),
            rate.map_or_else(|| "-".to_owned(), |rate| format!("{rate:+.0}/s")),
            left.unwrap_or_else(|| "-".to_owned()),
        ]);
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backlog_that_shrinks_has_a_time_until_it_is_empty() {
        let backlog = |receiver: &str, messages| BacklogView {
            kind: ReceiverKind::Client,
            receiver: receiver.to_owned(),
            connected: true,
            messages,
            bytes: 3 << 19,
            oldest_ms: 7,
        };
        assert_eq!(
            table(&[backlog("c", 1200)], &[backlog("c", 1000), backlog("d", 1)], Duration::from_secs(2))
                .to_string(),
            "FOR  KIND    STATE      MESSAGES  SIZE     OLDEST  CHANGE  EMPTY IN\n\
             c    client  connected  1000      1.5 MiB  7 ms    -100/s  10.0 s\n\
             d    client  connected  1         1.5 MiB  7 ms    -       -\n"
        );
    }
}
