//! The findings about messages that are lost, may be lost, or were dropped.

use std::cmp::Reverse;

use rumormq_storage::backlog::{LossReason, UnknownLoss};

use super::{HealthFindings, format_count_with_noun, guide, join_names};
use crate::admin::view::NodeReport;

/// The drops that clients and access rules ask for: QoS 0 for a client that is offline or a node that is down, expiry, and
/// denial.
const INTENDED_DROP_REASONS: [&str; 4] = ["offline", "no_link", "expired", "denied"];
/// The drops of QoS 0 messages, for which there is no promise. They are a finding only while they go on.
const QOS_0_DROP_REASONS: [&str; 3] = ["slow_consumer", "link_full", "overtaken"];
/// The most nodes whose unknown losses each get a finding.
const UNKNOWN_LOSSES_SHOWN_MAX: usize = 8;
const SEEN: &str = "`rumormq backlogs --seen` clears this warning.";

impl HealthFindings<'_> {
    pub(super) fn add_loss_findings(&mut self, unknown: &[UnknownLoss]) {
        let mut named = Vec::from_iter(self.reports().flat_map(|it| &it.losses));
        named.sort_by_key(|it| Reverse(it.messages));
        let texts = Vec::from_iter(
            named.iter().map(|it| format!("{} for {:?} ({})", it.messages, it.receiver, it.reason)),
        );
        let receivers =
            join_names(texts.iter().map(String::as_str)).map(|all| format!("{all}. ")).unwrap_or_default();
        let advice = &format!("{receivers}The log there names the receivers and the cause. {SEEN}");
        let bound = if named.iter().all(|it| LossReason::is_bounded(&it.reason)) { "up to " } else { "" };
        let certain =
            self.sum(|it| it.unseen_losses.saturating_sub(it.possible_losses)).map(|sum| ("Lost", "", sum));
        let possible = self.sum(|it| it.possible_losses).map(|sum| ("Possibly lost", bound, sum));
        for (verdict, bound, (lost, nodes)) in certain.into_iter().chain(possible) {
            self.add(
                true,
                guide::LOSS,
                format!(
                    "{verdict} on {nodes}: {bound}{}.",
                    format_count_with_noun(lost, "acknowledged message")
                ),
                advice,
            );
        }
        for notice in unknown.iter().take(UNKNOWN_LOSSES_SHOWN_MAX) {
            let advice = format!("No message is lost unless clients published in that time. {SEEN}");
            self.add(false, guide::LOSS, notice.text(), &advice);
        }
        if let Some(more) = unknown.len().checked_sub(UNKNOWN_LOSSES_SHOWN_MAX).filter(|it| *it > 0) {
            let text =
                format!("Messages may be gone with {}.", format_count_with_noun(more as u64, "further node"));
            self.add(false, guide::LOSS, text, "`rumormq backlogs` lists them.");
        }
    }

    pub(super) fn add_drop_findings(&mut self) {
        let unintended = |report: &NodeReport| {
            report
                .dropped
                .clone()
                .into_iter()
                .filter(|(reason, _)| !INTENDED_DROP_REASONS.contains(&reason.as_str()))
                .filter(|(reason, _)| {
                    !QOS_0_DROP_REASONS.contains(&reason.as_str())
                        || report.traffic.first().is_none_or(|it| it.dropped.contains_key(reason))
                })
                .collect::<Vec<_>>()
                .into_iter()
        };
        if let Some((dropped, nodes)) = self.sum(|it| unintended(it).map(|(_, count)| count).sum()) {
            let reason =
                self.reports().flat_map(unintended).max_by_key(|(_, count)| *count).unwrap_or_default().0;
            let advice = match reason.as_str() {
                "slow_consumer" => {
                    "Subscribers with QoS 0 were too slow: give them QoS 1, so that messages wait.".to_owned()
                }
                "disk_full" => {
                    "They were refused while the disk was full, failed or hung, so their publishers know."
                        .to_owned()
                }
                "bridge" => "One side of a bridge has refused them: the log there has the reason.".to_owned(),
                "link_full" | "overtaken" => {
                    "Messages with QoS 0 do not wait for a slow node: publish with QoS 1.".to_owned()
                }
                _ => format!(
                    "Most have the reason {reason}: docs/reference/limits.md names the limit to raise."
                ),
            };
            self.add(
                false,
                guide::DROPPED,
                format!(
                    "Dropped on {nodes} in the last hour: {}.",
                    format_count_with_noun(dropped, "message")
                ),
                &advice,
            );
        }
    }
}
