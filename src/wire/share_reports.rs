//! Reports to an origin what happened to messages of shared subscriptions of which it keeps copies. Each report is
//! repeated until the origin has confirmed it.

use std::collections::VecDeque;

use rumormq_gossip::IncarnationId;
use rumormq_mqtt::message::SharedDeliveryOutcome;
use serde::{Deserialize, Serialize};

/// The maximum number of reports that one origin has not confirmed. Beyond that the oldest are forgotten. The
/// origin then keeps its copy for longer, and may choose another member for the message when this node is gone.
const UNCONFIRMED_SHARE_REPORTS_MAX: usize = 1 << 20;
/// The maximum number of reports in one frame.
const SHARE_REPORTS_PER_FRAME_MAX: usize = 4096;

/// Tells an origin the outcomes of its messages for shared subscriptions, such as acknowledged or returned.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SharedDeliveryReport {
    /// The number of the first report.
    pub first: u64,
    /// For each message, the number under which the origin keeps it, and its outcome.
    pub outcomes: Vec<(u64, SharedDeliveryOutcome)>,
}

/// Confirms all reports up to a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SharedDeliveryReportAck {
    /// The number of the last confirmed report, counted like [`SharedDeliveryReport::first`].
    pub through: u64,
}

impl SharedDeliveryReport {
    /// Returns the confirmation of these reports.
    pub fn ack(&self) -> SharedDeliveryReportAck {
        SharedDeliveryReportAck {
            through: self.first.saturating_add(self.outcomes.len() as u64).saturating_sub(1),
        }
    }
}

/// The outcomes of one origin's messages for shared subscriptions, kept until the origin confirms them.
#[derive(Debug, Default)]
pub struct SharedDeliveryReportOutbox {
    origin: Option<IncarnationId>,
    log: VecDeque<(u64, SharedDeliveryOutcome)>,
    /// The number of confirmed reports, which are those before the first in the log.
    heard: u64,
    /// How many reports of the log were sent on the current link.
    sent: usize,
}

impl SharedDeliveryReportOutbox {
    /// Returns whether there is no report to send or to confirm.
    pub fn is_empty(&self) -> bool {
        self.log.is_empty()
    }

    /// Queues the outcome of the message that `origin` keeps as number `copy`. Returns how many older reports were
    /// dropped for lack of room.
    pub fn push(&mut self, origin: &IncarnationId, copy: u64, outcome: SharedDeliveryOutcome) -> u64 {
        match &self.origin {
            Some(current) if current == origin => {}
            // An earlier incarnation needs no report: the messages that it kept are gone with it.
            Some(current) if current.incarnation > origin.incarnation => return 0,
            _ => {
                *self = SharedDeliveryReportOutbox {
                    origin: Some(origin.clone()),
                    ..SharedDeliveryReportOutbox::default()
                }
            }
        }
        self.log.push_back((copy, outcome));
        if self.log.len() <= UNCONFIRMED_SHARE_REPORTS_MAX {
            return 0;
        }
        self.forget_first();
        1
    }

    /// Notes that a link to this incarnation is up. Everything that it has not confirmed is sent again.
    pub fn handle_link_up(&mut self, incarnation_id: &IncarnationId) {
        if self.origin.as_ref() != Some(incarnation_id) {
            // Each incarnation numbers its messages anew, so it must get no report that was meant for an earlier one.
            *self = SharedDeliveryReportOutbox {
                origin: Some(incarnation_id.clone()),
                ..SharedDeliveryReportOutbox::default()
            };
        }
        self.sent = 0;
    }

    /// Sends unconfirmed reports again, because they may not have arrived.
    pub fn rewind(&mut self) {
        self.sent = 0;
    }

    /// Returns whether reports were sent that are not confirmed.
    pub fn awaits_confirmation(&self) -> bool {
        self.sent > 0
    }

    /// Returns the next frame of reports. If the path may lose frames, only one is sent at a time, because the
    /// confirmation of a later frame would also confirm all frames before it.
    pub fn poll_send(&mut self, is_lossy: bool) -> Option<SharedDeliveryReport> {
        debug_assert!(self.sent <= self.log.len(), "more reports count as sent than are kept");
        if self.sent == self.log.len() || (is_lossy && self.sent > 0) {
            return None;
        }
        let outcomes: Vec<_> =
            self.log.range(self.sent..).take(SHARE_REPORTS_PER_FRAME_MAX).copied().collect();
        let first = self.heard + self.sent as u64 + 1;
        self.sent += outcomes.len();
        Some(SharedDeliveryReport { first, outcomes })
    }

    /// Handles a confirmation of reports.
    pub fn handle_ack(&mut self, ack: SharedDeliveryReportAck) {
        while self.heard < ack.through && self.sent > 0 {
            self.forget_first();
        }
    }

    fn forget_first(&mut self) {
        debug_assert!(!self.log.is_empty(), "there is no report to forget");
        self.log.pop_front();
        self.heard += 1;
        self.sent = self.sent.saturating_sub(1);
        if self.log.is_empty() && self.log.capacity() > 1024 {
            self.log = VecDeque::new();
        }
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    fn incarnation_id(incarnation: u64) -> IncarnationId {
        let name = NodeName::parse("a@h").expect("a name");
        IncarnationId { name, incarnation: Incarnation(incarnation) }
    }

    #[test]
    fn what_was_not_confirmed_is_told_again_on_the_next_link() {
        let (origin, mut reports) = (incarnation_id(1), SharedDeliveryReportOutbox::default());
        for copy in 1..=3 {
            reports.push(&origin, copy, SharedDeliveryOutcome::Consumed);
        }
        let told = reports.poll_send(false).expect("three");
        assert_eq!(
            told,
            SharedDeliveryReport {
                first: 1,
                outcomes: vec![
                    (1, SharedDeliveryOutcome::Consumed),
                    (2, SharedDeliveryOutcome::Consumed),
                    (3, SharedDeliveryOutcome::Consumed)
                ]
            }
        );
        assert_eq!(reports.poll_send(false), None);
        reports.handle_ack(SharedDeliveryReportAck { through: 2 });
        reports.push(&origin, 4, SharedDeliveryOutcome::Returned);
        reports.handle_link_up(&origin);
        assert_eq!(
            reports.poll_send(false),
            Some(SharedDeliveryReport {
                first: 3,
                outcomes: vec![(3, SharedDeliveryOutcome::Consumed), (4, SharedDeliveryOutcome::Returned)]
            })
        );
        reports.handle_ack(SharedDeliveryReportAck { through: 4 });
        reports.handle_link_up(&origin);
        assert_eq!(reports.poll_send(false), None);
    }

    #[test]
    fn a_new_incarnation_hears_nothing_of_the_former_ones_copies() {
        let mut reports = SharedDeliveryReportOutbox::default();
        reports.push(&incarnation_id(1), 1, SharedDeliveryOutcome::Consumed);
        reports.handle_link_up(&incarnation_id(2));
        reports.push(&incarnation_id(2), 7, SharedDeliveryOutcome::Returned);
        reports.push(&incarnation_id(1), 2, SharedDeliveryOutcome::Consumed);
        assert_eq!(
            reports.poll_send(false),
            Some(SharedDeliveryReport { first: 1, outcomes: vec![(7, SharedDeliveryOutcome::Returned)] })
        );
    }

    /// A peer may send any confirmation.
    #[test]
    fn acknowledgements_of_what_was_not_sent_confirm_nothing() {
        let mut reports = SharedDeliveryReportOutbox::default();
        reports.push(&incarnation_id(1), 1, SharedDeliveryOutcome::Consumed);
        reports.handle_ack(SharedDeliveryReportAck { through: u64::MAX });
        assert_eq!(reports.poll_send(false).map(|told| told.outcomes.len()), Some(1));
    }

    #[test]
    fn a_new_incarnation_gets_no_report_on_a_copy_of_the_one_before() {
        let mut reports = SharedDeliveryReportOutbox::default();
        reports.handle_link_up(&incarnation_id(2));
        reports.push(&incarnation_id(1), 1, SharedDeliveryOutcome::Consumed);
        assert_eq!(reports.poll_send(false), None);
    }
}
