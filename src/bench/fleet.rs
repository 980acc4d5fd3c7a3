//! The load of a fleet: many devices with persistent sessions that are mostly offline, and commands that wait for them.
//!
//! The names of devices and topics do not depend on the run, so each step can be a run of its own.

use std::num::NonZeroU16;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use rumormq_machine::spawn_in;
use rumormq_mqtt::codec::packet::{
    Ack, Packet, PacketId, Properties, ProtocolVersion, Publish, QoS, ReasonCode,
};
use rumormq_mqtt::topic::Topic;
use serde::Serialize;
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::connection::{BenchClientError, BenchConnection};
use super::histogram::Histogram;
use super::plan::BenchPlan;
use super::report::LatencyPercentiles;

/// How often a device tries to connect to a broker that says it is busy.
const BUSY_CONNECT_ATTEMPTS_MAX: u32 = 10;

/// A step of a fleet's life.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum FleetBenchStep {
    /// Each device connects, subscribes and disconnects
    Enroll,
    /// Each device is sent its commands
    Command,
    /// All devices are sent the broadcasts
    Broadcast,
    /// Each device connects to the next broker, and receives its queued messages
    Return,
}

/// The settings of a fleet, beside those of its [`BenchPlan`].
#[derive(Clone)]
pub struct FleetBench {
    /// The brokers, the number of devices, and how they connect.
    pub plan: BenchPlan,
    /// The messages for each device alone.
    pub commands: u32,
    /// The messages for all devices. With any, each device has a second subscription.
    pub broadcasts: u32,
}

/// The result of a step.
#[derive(Clone, Debug, Serialize)]
pub struct FleetStepReport {
    /// The step.
    pub step: FleetBenchStep,
    /// The devices or the publishes.
    pub count: u64,
    /// The time for all of them.
    pub seconds: f64,
    /// The times for each: until a device is done, or until a window of publishes is acknowledged.
    pub times_us: LatencyPercentiles,
    /// The broken promises.
    #[serde(flatten)]
    pub faults: GuaranteeViolations,
}

/// The broken promises of a step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct GuaranteeViolations {
    /// Devices that were told that they have no session.
    pub sessions_missing: u64,
    /// Publishes that the broker has refused.
    pub refused: u64,
    /// Messages that did not arrive.
    pub lost: u64,
    /// Messages that arrived again.
    pub duplicates: u64,
    /// Commands that arrived after a later one.
    pub out_of_order: u64,
    /// Messages that are not for this device.
    pub unexpected: u64,
}

/// The work of one task.
#[derive(Default)]
struct FleetTaskOutcome {
    count: u64,
    times: Histogram,
    faults: GuaranteeViolations,
}

/// The messages that one device has got.
struct DeviceInbox {
    device: usize,
    commands: usize,
    /// Whether each command has arrived, and then each broadcast.
    has: Vec<bool>,
    faults: GuaranteeViolations,
}

impl FleetBench {
    /// Does a step for all devices.
    ///
    /// # Errors
    /// A client cannot connect or subscribe, or loses its connection.
    pub async fn run(self: &Arc<Self>, step: FleetBenchStep) -> Result<FleetStepReport, BenchClientError> {
        let (began, next, mut tasks) = (Instant::now(), Arc::new(AtomicUsize::new(0)), JoinSet::new());
        let count = match step {
            FleetBenchStep::Enroll | FleetBenchStep::Return => self.plan.connecting,
            FleetBenchStep::Command => self.plan.publish_at.len(),
            FleetBenchStep::Broadcast => 1,
        };
        for task in 0..count {
            let (fleet, next) = (self.clone(), next.clone());
            spawn_in(&mut tasks, async move {
                match step {
                    FleetBenchStep::Enroll | FleetBenchStep::Return => {
                        fleet.run_step_for_devices(step, &next).await
                    }
                    FleetBenchStep::Command | FleetBenchStep::Broadcast => {
                        fleet.publish_all(step, task).await
                    }
                }
            });
        }
        let mut all = FleetTaskOutcome::default();
        while let Some(joined) = tasks.join_next().await {
            let part = joined.unwrap_or_else(|panic| std::panic::resume_unwind(panic.into_panic()))?;
            all.count += part.count;
            all.times.add(&part.times);
            all.faults.add(part.faults);
        }
        let (seconds, times_us) = (began.elapsed().as_secs_f64(), LatencyPercentiles::from(&all.times));
        Ok(FleetStepReport { step, count: all.count, seconds, times_us, faults: all.faults })
    }

    async fn run_step_for_devices(
        &self,
        step: FleetBenchStep,
        next: &AtomicUsize,
    ) -> Result<FleetTaskOutcome, BenchClientError> {
        let mut part = FleetTaskOutcome::default();
        while let device = next.fetch_add(1, Ordering::Relaxed)
            && device < self.plan.publishers
        {
            let began = Instant::now();
            match step {
                FleetBenchStep::Enroll => self.create_subscribed_session(device).await?,
                _ => part.faults.add(self.reconnect_and_verify(device).await?),
            }
            part.times.record(began.elapsed());
            part.count += 1;
        }
        Ok(part)
    }

    /// Connects a device to the broker with this number, and tries again while that is busy.
    async fn connect(
        &self,
        device: usize,
        broker: usize,
        is_new: bool,
    ) -> Result<BenchConnection, BenchClientError> {
        let (plan, id) = (&self.plan, format!("{}-{device}", self.plan.topic));
        let address = &plan.subscribe_at[broker % plan.subscribe_at.len()];
        // In 3.1.1, a session that starts clean does not last.
        let clean_start = is_new && plan.version == ProtocolVersion::V500;
        for attempt in 1..BUSY_CONNECT_ATTEMPTS_MAX {
            match BenchConnection::open_session(plan, address, &id, true, clean_start).await {
                Err(
                    BenchClientError::Refused(_, ReasonCode::ServerBusy | ReasonCode::ServerUnavailable)
                    | BenchClientError::Lost(_),
                ) => {
                    tokio::time::sleep(attempt * Duration::from_millis(200)).await;
                }
                opened => return opened,
            }
        }
        BenchConnection::open_session(plan, address, &id, true, clean_start).await
    }

    async fn create_subscribed_session(&self, device: usize) -> Result<(), BenchClientError> {
        let mut connection = self.connect(device, device, true).await?;
        let filters = [Some(device), None].map(|to| self.topic_of(to));
        connection.subscribe(&filters[..1 + usize::from(self.broadcasts > 0)], QoS::AtLeastOnce).await?;
        connection.leave(|_| {}).await
    }

    async fn reconnect_and_verify(&self, device: usize) -> Result<GuaranteeViolations, BenchClientError> {
        let mut connection = self.connect(device, device + 1, false).await?;
        let (commands, all) = (self.commands as usize, (self.commands + self.broadcasts) as usize);
        let mut inbox =
            DeviceInbox { device, commands, has: vec![false; all], faults: GuaranteeViolations::default() };
        inbox.faults.sessions_missing = u64::from(!connection.had_session);
        loop {
            let mut received = Vec::new();
            connection.handle_input(|packet, _| {
                if let Packet::Publish(publish) = packet {
                    inbox.take(publish.payload);
                    received.extend(publish.packet_id);
                }
                Ok(())
            })?;
            for packet_id in received {
                let ack = Ack { packet_id, reason: ReasonCode::Success, properties: Properties::NONE };
                connection.append(&Packet::PubAck(ack))?;
            }
            if !connection.had_session || !inbox.has.contains(&false) {
                break;
            }
            let Ok(progress) = timeout(self.plan.patience, connection.progress()).await else { break };
            progress?;
        }
        connection.leave(|publish| inbox.take(publish.payload)).await?;
        Ok(GuaranteeViolations { lost: inbox.has.iter().filter(|has| !**has).count() as u64, ..inbox.faults })
    }

    /// Publishes at the broker with this number: the broadcasts, or the commands for the devices of the next broker.
    async fn publish_all(
        &self,
        step: FleetBenchStep,
        broker: usize,
    ) -> Result<FleetTaskOutcome, BenchClientError> {
        let (plan, brokers) = (&self.plan, self.plan.publish_at.len());
        let id = plan.client_id("fleet", broker);
        let transient = BenchPlan { session_expiry: None, ..plan.clone() };
        let mut connection = BenchConnection::open(&transient, &plan.publish_at[broker], &id, false).await?;
        let devices = ((broker + 1) % brokers..plan.publishers).step_by(brokers);
        let commands =
            (0..self.commands).flat_map(|number| devices.clone().map(move |it| (Some(it), number)));
        let mut messages: Box<dyn Iterator<Item = _> + Send> = match step {
            FleetBenchStep::Command => Box::new(commands),
            _ => Box::new((0..self.broadcasts).map(|number| (None, number))),
        };
        let window = plan.window.min(connection.receive_maximum.into());
        let mut part = FleetTaskOutcome::default();
        loop {
            let (began, mut open) = (Instant::now(), 0);
            for ((to, number), id) in messages.by_ref().take(window).zip((1..).map_while(NonZeroU16::new)) {
                self.append_publish(&mut connection, to, number, id)?;
                open += 1;
            }
            if open == 0 {
                return connection.leave(|_| {}).await.map(|()| part);
            }
            part.count += open;
            let is_last = |packet: &Packet<'_>| {
                if let Packet::PubAck(ack) = packet {
                    part.faults.refused += u64::from(ack.reason.is_error());
                    open -= 1;
                }
                Ok(open == 0)
            };
            connection.answer(is_last).await?;
            part.times.record(began.elapsed());
        }
    }

    fn append_publish(
        &self,
        connection: &mut BenchConnection,
        to: Option<usize>,
        number: u32,
        packet_id: PacketId,
    ) -> Result<(), BenchClientError> {
        let (topic, mut payload) =
            (self.topic_of(to), device_payload_prefix(to, number as usize).into_bytes());
        payload.resize(self.plan.size.max(payload.len()), b'.');
        connection.append(&Packet::Publish(Publish {
            dup: false,
            qos: QoS::AtLeastOnce,
            retain: false,
            topic: Some(Topic::new(&topic).expect("the plan is checked")),
            packet_id: Some(packet_id),
            properties: Properties::NONE,
            payload: &payload,
        }))
    }

    fn topic_of(&self, device: Option<usize>) -> String {
        device.map_or_else(|| format!("{}/all", self.plan.topic), |it| format!("{}/{it}", self.plan.topic))
    }
}

/// Returns the beginning of a payload for a device, or for all.
fn device_payload_prefix(device: Option<usize>, number: usize) -> String {
    device.map_or_else(|| format!("all {number} "), |device| format!("{device} {number} "))
}

impl DeviceInbox {
    fn take(&mut self, payload: &[u8]) {
        let mut words =
            payload.splitn(3, |byte| *byte == b' ').filter_map(|word| std::str::from_utf8(word).ok());
        let (to, number) = (words.next(), words.next().and_then(|word| word.parse::<usize>().ok()));
        let kind = match to {
            Some("all") => self.commands..self.has.len(),
            Some(device) if device.parse() == Ok(self.device) => 0..self.commands,
            _ => 0..0,
        };
        match number.and_then(|number| self.has[kind].get_mut(number..)?.split_first_mut()) {
            None => self.faults.unexpected += 1,
            Some((true, _)) => self.faults.duplicates += 1,
            Some((has, later)) => {
                *has = true;
                self.faults.out_of_order += u64::from(later.contains(&true));
            }
        }
    }
}

impl GuaranteeViolations {
    /// Describes each kind that has happened.
    pub fn describe(&self) -> Vec<String> {
        let kinds = [
            (self.sessions_missing, "devices had no session"),
            (self.refused, "publishes were refused"),
            (self.lost, "messages did not arrive"),
            (self.duplicates, "messages arrived again"),
            (self.out_of_order, "messages arrived after a later one"),
            (self.unexpected, "messages arrived that were not expected"),
        ];
        kinds.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{count} {what}")).collect()
    }

    fn add(&mut self, other: GuaranteeViolations) {
        self.sessions_missing += other.sessions_missing;
        self.refused += other.refused;
        self.lost += other.lost;
        self.duplicates += other.duplicates;
        self.out_of_order += other.out_of_order;
        self.unexpected += other.unexpected;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_inbox_tells_each_kind_of_wrong_message() {
        let mut inbox = DeviceInbox {
            device: 7,
            commands: 3,
            has: vec![false; 4],
            faults: GuaranteeViolations::default(),
        };
        for (to, number) in [(Some(7), 1), (None, 0), (Some(7), 0), (Some(7), 1), (Some(8), 2), (None, 1)] {
            inbox.take(device_payload_prefix(to, number).as_bytes());
        }
        assert_eq!(inbox.has, [true, true, false, true]);
        assert_eq!(
            inbox.faults,
            GuaranteeViolations {
                duplicates: 1,
                out_of_order: 1,
                unexpected: 2,
                ..GuaranteeViolations::default()
            }
        );
    }
}
