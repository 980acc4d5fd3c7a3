//! A worker for tests that say each step. It does one job at a time, and connects again when its connection ends.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq::codec::Packet;
use rumormq::codec::packet::{Ack, Connect, PacketId, PropertySet, QoS, ReasonCode};
use support::packets;
use tokio::time::sleep;

use crate::harness::mqtt::{self, Connection};
use crate::harness::world::{self, HostId, Millis, World};

/// The reaction of a worker to a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reaction {
    Do,
    Refuse,
    Crash,
    Hang,
}

#[derive(Clone, Copy)]
pub struct Worker {
    pub node: HostId,
    pub filters: &'static [&'static str],
    pub receive_maximum: Option<u16>,
    pub is_persistent: bool,
    /// The time for a job, and the time until it connects again.
    pub takes: Millis,
    pub restarts_in: Millis,
    /// The number of jobs that it acknowledges together.
    pub batch: usize,
    /// Returns the reaction to the job with this number.
    pub reacts: fn(usize) -> Reaction,
}

/// A job that a worker has reacted to.
#[derive(Clone, Copy, Debug)]
pub struct Delivery {
    pub job: usize,
    pub worker: HostId,
    pub at: Millis,
    /// Its `x-delivery-count`.
    pub count: Option<u32>,
    pub reaction: Reaction,
}

pub type Deliveries = Arc<Mutex<Vec<Delivery>>>;

impl Worker {
    pub fn on(node: HostId) -> Worker {
        Worker {
            node,
            filters: &["$queue/jobs"],
            receive_maximum: None,
            is_persistent: false,
            takes: 10,
            restarts_in: 100,
            batch: 1,
            reacts: |_| Reaction::Do,
        }
    }

    pub fn start(self, world: &mut World, host: HostId, log: Deliveries) {
        world.start(host, async move {
            loop {
                let _ = self.work(host, &log).await;
                sleep(Duration::from_millis(self.restarts_in)).await;
            }
        });
    }

    async fn work(&self, host: HostId, log: &Deliveries) -> io::Result<()> {
        let (id, mut finished) = (format!("w{host}"), Vec::new());
        let properties = PropertySet {
            receive_maximum: self.receive_maximum.and_then(|it| it.try_into().ok()),
            session_expiry_interval_secs: self.is_persistent.then_some(3600),
            ..PropertySet::EMPTY
        };
        let (clean_start, properties) = (!self.is_persistent, properties.into());
        let connect = Connect { clean_start, keep_alive_secs: 0, properties, ..packets::connect(&id) };
        let (mut connection, _) = Connection::open_with(self.node, connect).await?;
        connection.send(mqtt::subscribe(self.filters, QoS::AtLeastOnce, PacketId::MIN)).await?;
        loop {
            let frame = connection.receive().await?;
            let Packet::Publish(publish) = frame.packet() else { continue };
            let job = String::from_utf8_lossy(publish.payload).parse().expect("a number");
            let count = match publish.properties.user_properties[..] {
                [] => None,
                [("x-delivery-count", count)] => Some(count.parse().expect("a number")),
                ref others => panic!("{others:?}"),
            };
            sleep(Duration::from_millis(self.takes)).await;
            let (reaction, at) = ((self.reacts)(job), world::running().expect("a machine").1);
            log.lock().push(Delivery { job, worker: host, at, count, reaction });
            let reason = match reaction {
                Reaction::Do => ReasonCode::Success,
                Reaction::Refuse => ReasonCode::UnspecifiedError,
                Reaction::Crash => return Ok(()),
                Reaction::Hang => loop {
                    connection.receive().await?;
                },
            };
            finished.push(Ack { reason, ..mqtt::ack(publish.packet_id.expect("QoS 1")) });
            if finished.len() == self.batch {
                for ack in finished.drain(..) {
                    connection.send(Packet::PubAck(ack)).await?;
                }
            }
        }
    }
}
