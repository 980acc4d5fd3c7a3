//! A publisher and a consumer of numbered QoS 1 messages. They speak just enough MQTT 3.1.1.

use std::io::{BufReader, Read, Write};
use std::net::TcpStream;
use std::time::{Duration, Instant};

/// The most publishes that wait for their acknowledgement.
const WINDOW: u64 = 1000;
/// The longest silence of a broker.
const PATIENCE: Duration = Duration::from_secs(60);
const TOPIC: &[u8] = b"\x00\x04data";

pub struct Client {
    reader: BufReader<TcpStream>,
    unsent: Vec<u8>,
    body: Vec<u8>,
    deadline: Option<Instant>,
}

impl Client {
    /// Connects without Keep Alive. With `lasts`, the session outlives the connection.
    pub fn connect(port: u16, id: &str, lasts: bool) -> Client {
        let stream = TcpStream::connect(("127.0.0.1", port)).expect("the broker listens");
        stream.set_nodelay(true).and_then(|()| stream.set_read_timeout(Some(PATIENCE))).expect("a socket");
        let mut client = Client {
            reader: BufReader::with_capacity(1 << 16, stream),
            unsent: Vec::new(),
            body: Vec::new(),
            deadline: None,
        };
        client.send(
            0x10,
            &[b"\x00\x04MQTT\x04", &[if lasts { 0 } else { 2 }, 0, 0, 0, id.len() as u8], id.as_bytes()],
        );
        assert_eq!((client.receive(), client.body[1]), (Some(0x20), 0), "the client is let in");
        client
    }

    /// Lets it publish or consume for at most this time.
    pub fn within(self, time: Duration) -> Client {
        Client { deadline: Some(Instant::now() + time), ..self }
    }

    fn is_late(&self, done: u64) -> bool {
        done.is_multiple_of(1024) && self.deadline.is_some_and(|deadline| Instant::now() > deadline)
    }

    pub fn subscribe(self) -> Client {
        self.subscribe_to(TOPIC)
    }

    /// Subscribes as a member of a group.
    pub fn join(self) -> Client {
        self.subscribe_to(b"\x00\x0d$share/g/data")
    }

    fn subscribe_to(mut self, filter: &[u8]) -> Client {
        self.send(0x82, &[&[0, 1], filter, &[1]]);
        assert_eq!(self.receive(), Some(0x90), "SUBACK");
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
                self.send(
                    0x32,
                    &[TOPIC, &id.to_be_bytes(), &sent.to_be_bytes(), &noise[from..from + size - 8]],
                );
                sent += 1;
            }
            assert_eq!(self.receive(), Some(0x40), "PUBACK");
        }
        count
    }

    /// Takes `count` messages, and pauses after each. Returns how many have come in order, without repeats.
    pub fn consume(mut self, count: u64, pause: Duration) -> u64 {
        let mut next = 0;
        while next < count && !self.is_late(next) && self.receive().is_some_and(|kind| kind & 0xf6 == 0x32) {
            let (id, payload) = self.body[TOPIC.len()..].split_at(2);
            let (id, number) =
                ([id[0], id[1]], u64::from_be_bytes(*payload.first_chunk().expect("a number")));
            if number > next {
                break;
            }
            next = next.max(number + 1);
            if !pause.is_zero() {
                std::thread::sleep(pause);
            }
            self.send(0x40, &[&id]);
        }
        self.send(0xc0, &[]);
        while self.receive().is_some_and(|kind| kind != 0xd0) {}
        next
    }

    fn send(&mut self, kind: u8, parts: &[&[u8]]) {
        let mut len: usize = parts.iter().map(|part| part.len()).sum();
        self.unsent.push(kind);
        while len > 127 {
            self.unsent.push(len as u8 | 0x80);
            len >>= 7;
        }
        self.unsent.push(len as u8);
        parts.iter().for_each(|part| self.unsent.extend_from_slice(part));
    }

    /// Reads the next packet into `body`, and returns its first byte. Sends first, if the read may wait.
    fn receive(&mut self) -> Option<u8> {
        if self.reader.buffer().len() < self.body.len() + 4 {
            self.reader.get_mut().write_all(&self.unsent).ok()?;
            self.unsent.clear();
        }
        let mut bytes = self.reader.by_ref().bytes().map_while(Result::ok);
        let (kind, mut len) = (bytes.next()?, 0);
        for (byte, shift) in bytes.zip([0, 7, 14, 21]) {
            len |= usize::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                break;
            }
        }
        self.body.resize(len, 0);
        self.reader.read_exact(&mut self.body).ok().map(|()| kind)
    }
}
