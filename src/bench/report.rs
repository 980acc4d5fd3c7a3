//! The result of a run.

use std::time::Duration;

use rumormq_mqtt::codec::packet::QoS;
use serde::Serialize;

use super::histogram::Histogram;
use super::plan::{BenchPlan, BenchTopology};
use super::tally::ReceivedTotals;

/// Times in microseconds. `None` if nothing was measured.
#[derive(Clone, Debug, Default, Serialize)]
pub struct LatencyPercentiles {
    /// Half of the times are not longer.
    pub p50: Option<u64>,
    /// 99 of 100 times are not longer.
    pub p99: Option<u64>,
    /// 999 of 1000 times are not longer.
    pub p999: Option<u64>,
    /// The longest time.
    pub max: Option<u64>,
}

impl From<&Histogram> for LatencyPercentiles {
    fn from(histogram: &Histogram) -> LatencyPercentiles {
        let micros = |time: Option<Duration>| Some(time?.as_micros() as u64);
        LatencyPercentiles {
            p50: micros(histogram.percentile(0.5)),
            p99: micros(histogram.percentile(0.99)),
            p999: micros(histogram.percentile(0.999)),
            max: micros(histogram.max()),
        }
    }
}

/// The result of a run.
#[derive(Clone, Debug, Default, Serialize)]
pub struct BenchReport {
    /// Time from the first publish to the last message.
    pub seconds: f64,
    /// Connections that were opened.
    pub connections: u64,
    /// Connections that could not be opened.
    pub connections_failed: u64,
    /// Connections that ended early.
    pub connections_lost: u64,
    /// Connections a second while they were opened.
    pub connections_per_second: f64,
    /// Times for opening a connection, until CONNACK.
    pub connect_us: LatencyPercentiles,
    /// Messages sent.
    pub published: u64,
    /// Messages sent a second.
    pub published_per_second: f64,
    /// Messages acknowledged, at QoS 1 and 2.
    pub acknowledged: u64,
    /// Messages refused, at QoS 1 and 2.
    pub refused: u64,
    /// Times from PUBLISH to PUBACK or PUBCOMP.
    pub acknowledged_us: LatencyPercentiles,
    /// Number of deliveries that the sent messages need.
    pub expected: u64,
    /// Messages received, without repeated ones.
    pub received: u64,
    /// Messages received a second, without repeated ones.
    pub received_per_second: f64,
    /// Bytes of payload received a second.
    pub bytes_per_second: f64,
    /// Times from sending a message to receiving it. With a rate, they count from when the message was due.
    pub latency_us: LatencyPercentiles,
    /// Deliveries that did not arrive.
    pub lost: u64,
    /// Lost deliveries of messages that were not acknowledged. The broker had not promised them.
    pub lost_unacknowledged: u64,
    /// Messages that arrived again.
    pub duplicates: u64,
    /// Messages that arrived after a later one of the same publisher.
    pub out_of_order: u64,
    /// Messages that are not from this run, or not for this subscriber.
    pub unexpected: u64,
    /// Descriptions of the promises that the broker broke.
    pub broken: Vec<String>,
}

/// The numbers from which a report is created.
#[derive(Debug, Default)]
pub struct ReportCounts {
    /// Time for opening the connections.
    pub connecting: Duration,
    /// Number of connections.
    pub connections: u64,
    /// Errors of connections that could not be opened.
    pub failed: Vec<String>,
    /// Errors of connections that ended early.
    pub lost: Vec<String>,
    /// Times for opening a connection.
    pub connect: Histogram,
    /// Time for which messages were published.
    pub publishing: Duration,
    /// Time from the beginning to the last message.
    pub receiving: Duration,
    /// Messages sent.
    pub sent: u64,
    /// Messages acknowledged.
    pub acknowledged: u64,
    /// Messages refused.
    pub refused: u64,
    /// Times from PUBLISH to the acknowledgement.
    pub acknowledgement: Histogram,
    /// Numbers of received messages.
    pub sums: ReceivedTotals,
    /// Times from sending a message to receiving it.
    pub latency: Histogram,
}

impl BenchReport {
    /// Creates the report.
    pub fn new(plan: &BenchPlan, counts: &ReportCounts) -> BenchReport {
        let receivers = plan.receivers() as u64;
        let sums = &counts.sums;
        let a_second = |count: u64, time: Duration| count as f64 / time.as_secs_f64().max(1e-9);
        let acknowledges = plan.qos != QoS::AtMostOnce && plan.shape != BenchTopology::Subscribe;
        // A refused message need not arrive, although it may have.
        let expected = (counts.sent - counts.refused.min(counts.sent)) * receivers;
        let lost = match plan.shape {
            BenchTopology::Subscribe => sums.missing,
            _ => expected.saturating_sub(sums.received),
        };
        let in_doubt = match acknowledges {
            true => counts.sent.saturating_sub(counts.acknowledged + counts.refused) * receivers,
            false => 0,
        };
        let mut report = BenchReport {
            seconds: counts.publishing.max(counts.receiving).as_secs_f64(),
            connections: counts.connections,
            connections_failed: counts.failed.len() as u64,
            connections_lost: counts.lost.len() as u64,
            connections_per_second: a_second(counts.connections, counts.connecting),
            connect_us: LatencyPercentiles::from(&counts.connect),
            published: counts.sent,
            published_per_second: a_second(counts.sent, counts.publishing),
            acknowledged: counts.acknowledged,
            refused: counts.refused,
            acknowledged_us: LatencyPercentiles::from(&counts.acknowledgement),
            expected,
            received: sums.received,
            received_per_second: a_second(sums.received, counts.receiving),
            bytes_per_second: a_second(sums.bytes, counts.receiving),
            latency_us: LatencyPercentiles::from(&counts.latency),
            lost,
            lost_unacknowledged: lost.min(in_doubt),
            duplicates: sums.duplicates,
            out_of_order: sums.out_of_order,
            unexpected: sums.unexpected,
            broken: Vec::new(),
        };
        report.broken = report.find_violations(plan, counts);
        report
    }

    fn find_violations(&self, plan: &BenchPlan, counts: &ReportCounts) -> Vec<String> {
        let mut broken = Vec::new();
        let mut find = |count: u64, what: &str| {
            if count > 0 {
                broken.push(format!("{count} {what}"));
            }
        };
        if plan.qos != QoS::AtMostOnce {
            find(self.lost - self.lost_unacknowledged, "messages were acknowledged and did not arrive");
        }
        if plan.qos == QoS::ExactlyOnce {
            find(self.duplicates, "QoS 2 messages arrived more than once");
        }
        find(self.out_of_order, "messages arrived after a later one of the same publisher");
        if plan.shape != BenchTopology::Subscribe {
            find(self.unexpected, "messages were not from this run, or reached the wrong subscriber");
        }
        for (what, reasons) in [("could not be opened", &counts.failed), ("ended early", &counts.lost)] {
            let mut reasons: Vec<&String> = reasons.iter().collect();
            reasons.sort_unstable();
            for same in reasons.chunk_by(|one, other| one == other) {
                find(same.len() as u64, &format!("connections {what}: {}", same[0]));
            }
        }
        broken
    }
}
