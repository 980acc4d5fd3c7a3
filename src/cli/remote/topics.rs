//! `rumormq topics`: lists the topics with the most publishes.

use std::time::Duration;

use clap::{Args, ValueEnum};
use rumormq::admin::view::{RankingView, TopTopicsView};
use rumormq_machine::unit::duration;

use super::ask::print;
use super::lists::print_unresponsive_nodes;
use crate::cli::client::{ApiClient, RequestNodeScope, parse_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::{TextTable, terminal_width};

/// Arguments of `rumormq topics`.
#[derive(Debug, Args)]
pub(in crate::cli) struct TopicsArgs {
    /// How long to count, from 1s to 60s
    #[arg(long = "for", value_name = "DURATION", default_value = "5s", value_parser = parse_sampling_duration)]
    time: Duration,
    /// The unit in which topics are compared
    #[arg(long, value_enum, default_value = "messages")]
    by: TopicOrder,
    /// How many topics to show
    #[arg(long, value_name = "N", default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=1000))]
    limit: u32,
    /// The nodes whose messages are counted
    #[arg(long, value_enum, default_value = "cluster")]
    scope: RequestNodeScope,
    #[command(flatten)]
    client: ApiClient,
}

/// The order of the topics.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum TopicOrder {
    /// Number of publishes
    Messages,
    /// Number of bytes
    Bytes,
}

fn parse_sampling_duration(text: &str) -> Result<Duration, String> {
    let time = duration(text).filter(|time| (1..=60).contains(&time.as_secs()) && time.subsec_nanos() == 0);
    time.ok_or_else(|| "write whole seconds, from 1s to 60s".to_owned())
}

impl TopicsArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let (seconds, limit) = (self.time.as_secs().to_string(), self.limit.to_string());
        let parameters = [("seconds", &*seconds), ("limit", &*limit), ("scope", self.scope.name())];
        let body = self.client.target.get_with_extra_timeout(self.time, "/api/v1/top-topics", &parameters)?;
        if self.client.json {
            return print(&body);
        }
        let view: TopTopicsView = parse_api_response(&body)?;
        let ranking = if self.by == TopicOrder::Messages { &view.by_messages } else { &view.by_bytes };
        print(&table(ranking, view.seconds, self.by).within(terminal_width()).to_string())?;
        print_unresponsive_nodes(&view.missing);
        Ok(())
    }
}

fn table(ranking: &RankingView, seconds: f64, by: TopicOrder) -> TextTable {
    let heading = if by == TopicOrder::Messages { "MESSAGES" } else { "BYTES" };
    let mut table = TextTable::new(&["TOPIC", heading, "A SECOND", "SHARE", "TOO MANY BY"]);
    for topic in &ranking.topics {
        let share = 100.0 * topic.count as f64 / ranking.total.max(1) as f64;
        let error = if topic.error == 0 { "-".to_owned() } else { format!("{} at most", topic.error) };
        table.push(vec![
            topic.topic.clone(),
            topic.count.to_string(),
            format!("{:.1}", topic.count as f64 / seconds.max(0.001)),
            format!("{share:.1} %"),
            error,
        ]);
    }
    table
}

#[cfg(test)]
mod tests {
    use rumormq::admin::view::TopTopicView;

    use super::*;

    #[test]
    fn topics_are_shown_with_their_rate_and_share() {
        let topic = |topic: &str, count, error| TopTopicView { topic: topic.to_owned(), count, error };
        let ranking =
            RankingView { topics: vec![topic("a/b", 60, 0), topic("c", 20, 5)], total: 80, unlisted_max: 5 };
        assert_eq!(
            table(&ranking, 10.0, TopicOrder::Messages).to_string(),
            "TOPIC  MESSAGES  A SECOND  SHARE   TOO MANY BY\n\
             a/b    60        6.0       75.0 %  -\n\
             c      20        2.0       25.0 %  5 at most\n"
        );
        assert!(
            table(&RankingView::default(), 0.0, TopicOrder::Bytes).to_string().starts_with("TOPIC  BYTES")
        );
    }
}
