//! `rumormq slow`: lists clients that are slow to acknowledge messages.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use clap::Args;
use rumormq::admin::view::{SlowSubscriberView, SlowSubscribersPage};
use rumormq_machine::unit::duration;

use crate::cli::client::{ApiClient, RequestNodeScope};
use crate::cli::failure::CommandFailure;
use crate::cli::table::TextTable;

/// Arguments of `rumormq slow`.
#[derive(Debug, Args)]
pub(in crate::cli) struct SlowClientsArgs {
    /// Only clients that take at least this long, such as 200ms; by default slow_subscriber_threshold of each node, or
    /// 1s
    #[arg(long, value_name = "DURATION", value_parser = parse_slow_client_threshold)]
    threshold: Option<Duration>,
    /// The nodes whose clients are listed
    #[arg(long, value_enum, default_value = "cluster")]
    scope: RequestNodeScope,
    #[command(flatten)]
    client: ApiClient,
}

fn parse_slow_client_threshold(text: &str) -> Result<Duration, String> {
    duration(text).ok_or_else(|| "write a time, such as 200ms or 5s".to_owned())
}

impl SlowClientsArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let threshold = self.threshold.map(|threshold| threshold.as_millis().to_string());
        let parameters = [("threshold_ms", threshold.as_deref()), ("scope", Some(self.scope.name()))];
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let table = |all: &[SlowSubscriberView]| table(all, now);
        self.client.print_list::<SlowSubscribersPage>("/api/v1/slow-subscribers", &parameters, table)
    }
}

fn table(all: &[SlowSubscriberView], now: Duration) -> TextTable {
    let mut table = TextTable::new(&[
        "CLIENT", "NODE", "WORST", "WAITING", "SINCE", "QUEUED", "INFLIGHT", "UNSENT", "TOPIC",
    ]);
    for it in all {
        let or_dash = |text: Option<String>| text.unwrap_or_else(|| "-".to_owned());
        let since = now.saturating_sub(Duration::from_millis(it.since_ms));
        table.push(vec![
            it.client.clone(),
            it.node.clone(),
            format_duration_ms(it.worst_ms),
            or_dash(it.waiting_ms.map(format_duration_ms)),
            format!("{} ago", format_duration_ms(since.as_millis() as u64)),
            it.queued.to_string(),
            it.inflight.to_string(),
            format!("{} B", it.outbox_bytes),
            or_dash(it.worst_topic.clone()),
        ]);
    }
    table
}

/// Returns a time in a suitable unit.
pub(super) fn format_duration_ms(ms: u64) -> String {
    match ms {
        0..1000 => format!("{ms} ms"),
        1000..120_000 => format!("{}.{} s", ms / 1000, ms % 1000 / 100),
        120_000..7_200_000 => format!("{} min", ms / 60_000),
        _ => format!("{} h", ms / 3_600_000),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_subscribers_are_a_table() {
        let slow = SlowSubscriberView {
            client: "c".to_owned(),
            node: "node1@h".to_owned(),
            worst_ms: 65_432,
            worst_topic: Some("t/a".to_owned()),
            waiting_ms: Some(7),
            since_ms: 1000,
            late: 3,
            queued: 12,
            inflight: 1,
            outbox_bytes: 9,
        };
        let away = SlowSubscriberView { client: "d".to_owned(), node: "n".to_owned(), ..Default::default() };
        assert_eq!(
            table(&[slow, away], Duration::from_secs(7201 + 3600)).to_string(),
            "CLIENT  NODE     WORST   WAITING  SINCE    QUEUED  INFLIGHT  UNSENT  TOPIC\n\
             c       node1@h  65.4 s  7 ms     3 h ago  12      1         9 B     t/a\n\
             d       n        0 ms    -        3 h ago  0       0         0 B     -\n"
        );
    }
}
