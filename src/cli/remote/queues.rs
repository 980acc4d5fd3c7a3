//! `rumormq queues`: lists the queues, and purges one.

use clap::Args;

use super::ask::print;
use super::backlogs::size;
use super::lists::name_missing;
use super::slow::shown;
use crate::admin::view::{PurgedQueueView, QueueView, QueuesView};
use crate::cli::client::{ApiClient, parse, percent_encoded};
use crate::cli::failure::Failure;
use crate::cli::table::{TextTable, terminal_width};

const QUEUES: &str = "/api/v1/queues";

/// Arguments of `rumormq queues`.
#[derive(Debug, Args)]
pub(in crate::cli) struct Queues {
    /// Drop the messages that wait in a queue, on all nodes, and forget the queue if it is no longer declared
    #[arg(long, value_name = "QUEUE")]
    purge: Option<String>,
    #[command(flatten)]
    client: ApiClient,
}

impl Queues {
    pub(in crate::cli) fn execute(self) -> Result<(), Failure> {
        let body = match &self.purge {
            Some(name) => self.client.target.delete(&format!("{QUEUES}/{}", percent_encoded(name)), &[])?,
            None => self.client.ask(QUEUES, &[])?,
        };
        if self.client.json {
            return print(&body);
        }
        let (text, missing) = match self.purge {
            Some(_) => parse(&body).map(|PurgedQueueView { count, missing }| {
                (format!("{count} messages are dropped"), missing)
            })?,
            None => parse(&body).map(|QueuesView { queues, missing }| (table(queues), missing))?,
        };
        print(&text)?;
        name_missing(&missing);
        Ok(())
    }
}

fn table(queues: Vec<QueueView>) -> String {
    if queues.is_empty() {
        return "there is no queue".to_owned();
    }
    let mut table = TextTable::new(&["QUEUE", "FILTER", "COLLECTS", "WORKERS", "WAITING", "SIZE", "OLDEST"]);
    for QueueView { name, filter, declared, workers, waiting, waiting_bytes, oldest_ms } in queues {
        let collects = if declared { "yes" } else { "no" }.to_owned();
        let oldest = if waiting > 0 { shown(oldest_ms) } else { "-".to_owned() };
        table.push(vec![
            name,
            filter,
            collects,
            workers.to_string(),
            waiting.to_string(),
            size(waiting_bytes),
            oldest,
        ]);
    }
    table.within(terminal_width()).to_string()
}
