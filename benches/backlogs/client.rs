//! A publisher and a consumer of numbered QoS 1 messages, with MQTT 3.1.1.

use std::io::Write;
use std::time::{Duration, Instant};

use rumormq::codec::packet::{Connect, Packet, Publish};
use support::client::{self, Frame, Q1, V311, ack, connect, encode, options, publish};

/// The most publishes that wait for their acknowledgement.
const WINDOW: u64 = 1000;
/// The longest silence of a broker.
const PATIENCE: Duration = Duration::from_secs(60);

pub struct Client {
    connection: client::Client,
    unsent: Vec<u8>,
    deadline: Option<Instant>,
}

impl Client {
    /// Connects without Keep Alive. With `lasts`, the session outlives the connection.
    pub fn connect(port: u16, id: &str, lasts: bool) -> Client {
        let stream = client::tcp(([127, 0, 0, 1], port).into());
        stream.set_read_timeout(Some(PATIENCE)).and(stream.set_write_timeout(None)).expect("a socket");
        let connect = Connect { version: V311, clean_start: !lasts, ..connect(id) };
        Client {
            connection: client::Client::connect_over(stream, connect),
            unsent: Vec::new(),
            deadline: None,
        }
    }

    /// Lets it publish or consume for at most this time.
    pub fn within(self, time: Duration) -> Client {
        Client { deadline: Some(Instant::now() + time), ..self }
    }

    fn is_late(&self, done: u64) -> bool {
        done.is_multiple_of(1024) && self.deadline.is_some_and(|deadline| Instant::now() > deadline)
    }

    pub fn subscribe(mut self) -> Client {
        self.connection.subscribes(&[("data", options(Q1))], "0x01");
        self
    }

    /// Subscribes as a member of a group.
    pub fn join(mut self) -> Client {
        self.connection.subscribes(&[("$share/g/data", options(Q1))], "0x01");
        self
    }

    /// Publishes messages with the numbers below `count`, and returns how many are acknowledged.
    pub fn publish(mut self, count: u64, size: usize) -> u64 {
        // The payloads cannot be compressed.
        let noise: Vec<u8> = (0..1u64 << 21)
            .map(|at| (at.wrapping_pow(3).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 56) as u8)
            .collect();
        let mut sent = 0;
        for acknowledged in 0..count {
            if self.is_late(acknowledged) {
                return acknowledged;
            }
            while sent < count && sent < acknowledged + WINDOW {
                let (id, from) = ((sent % 60_000 + 1) as u16, sent as usize * size % (noise.len() - size));
                let payload = &[&sent.to_be_bytes(), &noise[from..from + size - 8]].concat();
                self.send(Packet::Publish(Publish { payload, ..publish(id, Q1, "data", "") }));
                sent += 1;
            }
            assert!(
                self.receive().is_some_and(|frame| matches!(frame.packet(), Packet::PubAck(_))),
                "PUBACK"
            );
        }
        count
    }

    /// Takes `count` messages, and pauses after each. Returns how many have come in order, without repeats.
    pub fn consume(mut self, count: u64, pause: Duration) -> u64 {
        let mut next = 0;
        while next < count && !self.is_late(next) {
            let Some(frame) = self.receive() else { break };
            let Packet::Publish(Publish { packet_id: Some(id), payload, .. }) = frame.packet() else { break };
            let number = u64::from_be_bytes(*payload.first_chunk().expect("a number"));
            if number > next {
                break;
            }
            next = next.max(number + 1);
            if !pause.is_zero() {
                std::thread::sleep(pause);
            }
            self.send(Packet::PubAck(ack(id.get())));
        }
        self.send(Packet::PingReq);
        while self.receive().is_some_and(|frame| !matches!(frame.packet(), Packet::PingResp)) {}
        next
    }

    fn send(&mut self, packet: Packet<'_>) {
        self.unsent.extend(encode([packet], V311));
    }

    /// Returns the next packet. Sends first, if the read may wait.
    fn receive(&mut self) -> Option<Frame> {
        self.connection.received_frame().or_else(|| {
            self.connection.stream_mut().write_all(&self.unsent).ok()?;
            self.unsent.clear();
            self.connection.try_frame().ok()
        })
    }
}
