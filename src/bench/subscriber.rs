//! A client that subscribes.

use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{Packet, ProtocolVersion, QoS};
use tokio::sync::watch;

use super::connection::{BenchClientError, BenchConnection};
use super::plan::BenchPlan;
use super::publisher::{PublisherProgress, answer};
use super::stamp::MonotonicUnixClock;
use super::tally::SubscriberTally;

/// A subscriber that is connected and subscribed.
pub struct BenchSubscriber {
    connection: BenchConnection,
    version: ProtocolVersion,
    /// The lock is held while the messages of one read are counted.
    tally: Arc<Mutex<SubscriberTally>>,
    /// The flows of all publishers, by number.
    flows: Arc<Vec<Arc<PublisherProgress>>>,
    clock: MonotonicUnixClock,
}

impl BenchSubscriber {
    /// Creates a subscriber that counts the messages on this connection.
    pub fn new(
        plan: &BenchPlan,
        connection: BenchConnection,
        tally: Arc<Mutex<SubscriberTally>>,
        flows: Arc<Vec<Arc<PublisherProgress>>>,
        clock: MonotonicUnixClock,
    ) -> BenchSubscriber {
        BenchSubscriber { connection, version: plan.version, tally, flows, clock }
    }

    /// Receives messages until `end` changes.
    ///
    /// # Errors
    /// The connection was lost.
    pub async fn run(mut self, mut end: watch::Receiver<bool>) -> Result<(), BenchClientError> {
        loop {
            tokio::select! {
                read = self.connection.progress() => if read? {
                    self.handle_messages()?;
                },
                _ = end.changed() => break,
            }
        }
        self.connection.close().await;
        Ok(())
    }

    fn handle_messages(&mut self) -> Result<(), BenchClientError> {
        let now = self.clock.unix_nanos(Instant::now());
        let mut tally = self.tally.lock();
        let flows = &self.flows;
        // Messages of one publisher mostly arrive together.
        let (mut publisher, mut delivered) = (None, 0);
        let credit = |publisher: Option<u32>, delivered| {
            if let Some(flow) = publisher.and_then(|publisher| flows.get(publisher as usize)) {
                flow.deliver(delivered);
            }
        };
        let version = self.version;
        let handled = self.connection.handle_input(|packet, output| {
            let answer = match packet {
                Packet::Publish(publish) => {
                    if let Some(from) = tally.note(publish.payload, now) {
                        if publisher != Some(from) {
                            credit(publisher, std::mem::take(&mut delivered));
                            publisher = Some(from);
                        }
                        delivered += 1;
                    }
                    match (publish.qos, publish.packet_id) {
                        (QoS::AtLeastOnce, Some(packet_id)) => Packet::PubAck(answer(packet_id)),
                        (QoS::ExactlyOnce, Some(packet_id)) => Packet::PubRec(answer(packet_id)),
                        _ => return Ok(()),
                    }
                }
                Packet::PubRel(ack) => Packet::PubComp(answer(ack.packet_id)),
                _ => return Err(BenchClientError::Protocol("it sent a packet that subscribers do not get")),
            };
            Ok(codec::encode(&answer, version, u32::MAX, output)?)
        });
        credit(publisher, delivered);
        handled
    }
}
