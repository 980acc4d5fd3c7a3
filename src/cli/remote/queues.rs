//! `rumormq queues`: lists the queues, and deals with their jobs and dead letters.

use bytesize::ByteSize;
use clap::Args;
use rumormq::admin::view::{
    PurgedQueueView, QueueActedView, QueueAction, QueueStateView, QueueStatesView, queue_request,
};

use super::ask::{print, print_to_stderr};
use super::lists::print_unresponsive_nodes;
use super::slow::format_duration_ms;
use crate::cli::client::{ApiClient, parse_api_response, percent_encoded, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::{TextTable, printable, terminal_width};

const QUEUES_API_PATH: &str = "/api/v1/queues";

/// Arguments of `rumormq queues`.
#[derive(Debug, Args)]
pub(in crate::cli) struct QueuesArgs {
    /// Print the oldest jobs that wait in a queue, without removing them
    #[arg(long, value_name = "QUEUE", group = "action")]
    peek: Option<String>,
    /// Print the oldest dead letters of a queue, without removing them
    #[arg(long, value_name = "QUEUE", group = "action")]
    show: Option<String>,
    /// Deliver the dead letters of a queue to its workers again, on all nodes
    #[arg(long, value_name = "QUEUE", group = "action")]
    retry: Option<String>,
    /// Drop the dead letters of a queue, on all nodes
    #[arg(long, value_name = "QUEUE", group = "action")]
    discard: Option<String>,
    /// Drop the jobs that wait in a queue, on all nodes, and forget the queue if it is no longer declared
    #[arg(long, value_name = "QUEUE", group = "action")]
    purge: Option<String>,
    #[command(flatten)]
    client: ApiClient,
}

impl QueuesArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let names = [&self.peek, &self.show, &self.retry, &self.discard];
        let actions = [QueueAction::Peek, QueueAction::Show, QueueAction::Retry, QueueAction::Discard];
        if let Some((Some(name), action)) = names.into_iter().zip(actions).find(|(name, _)| name.is_some()) {
            return self.act(name, action);
        }
        let body = match &self.purge {
            Some(name) => {
                self.client.target.delete(&format!("{QUEUES_API_PATH}/{}", percent_encoded(name)), &[])?
            }
            None => self.client.ask(QUEUES_API_PATH, &[])?,
        };
        if self.client.json {
            return print(&body);
        }
        let (text, missing) = match self.purge {
            Some(_) => parse_api_response(&body).map(|PurgedQueueView { count, missing }| {
                (format!("{count} messages are dropped"), missing)
            })?,
            None => parse_api_response(&body)
                .map(|QueueStatesView { queues, missing, .. }| (table(queues), missing))?,
        };
        print(&text)?;
        print_unresponsive_nodes(&missing);
        Ok(())
    }

    fn act(&self, name: &str, action: QueueAction) -> Result<(), CommandFailure> {
        let path = format!("{QUEUES_API_PATH}/{}", percent_encoded(name));
        let body = self.client.target.post(&path, &serialize_api_response(&queue_request(action))?)?;
        if self.client.json {
            return print(&body);
        }
        let QueueActedView { count, jobs, missing, .. } = parse_api_response(&body)?;
        jobs.iter().try_for_each(|job| print(&printable(&serialize_api_response(job)?)))?;
        match action {
            QueueAction::Peek => print_to_stderr(&format!("{} of {count} jobs that wait", jobs.len())),
            QueueAction::Show => print_to_stderr(&format!("{} of {count} dead letters", jobs.len())),
            QueueAction::Retry => print(&format!("{count} dead letters are tried again"))?,
            QueueAction::Discard => print(&format!("{count} dead letters are dropped"))?,
            _ => unreachable!("the command sends no other action"),
        }
        print_unresponsive_nodes(&missing);
        Ok(())
    }
}

fn table(queues: Vec<QueueStateView>) -> String {
    if queues.is_empty() {
        return "there is no queue".to_owned();
    }
    let mut table = TextTable::new(&[
        "QUEUE",
        "FILTER",
        "COLLECTS",
        "WORKERS",
        "WAITING",
        "SIZE",
        "OLDEST",
        "IN FLIGHT",
        "DEAD LETTERS",
        "STUCK FOR",
    ]);
    for QueueStateView { queue, in_flight, dead_letters, stuck_ms, .. } in queues {
        table.push(vec![
            queue.name,
            queue.filter,
            if queue.declared { "yes" } else { "no" }.to_owned(),
            queue.workers.to_string(),
            queue.waiting.to_string(),
            ByteSize(queue.waiting_bytes).to_string(),
            if queue.waiting > 0 { format_duration_ms(queue.oldest_ms) } else { "-".to_owned() },
            in_flight.to_string(),
            dead_letters.to_string(),
            stuck_ms.map_or_else(|| "-".to_owned(), format_duration_ms),
        ]);
    }
    table.within(terminal_width()).to_string()
}
