//! Makes packets, and splits what a broker sends into packets. It does no I/O, so simulated clients use it, too.

use std::num::{NonZeroU16, NonZeroU32};

use rumormq::codec;
use rumormq::codec::packet::{
    Ack, Connect, Packet, Properties, PropertySet, ProtocolVersion, Publish, QoS, ReasonCode, RetainHandling,
    Subscribe, SubscriptionOptions, Unsubscribe,
};
use rumormq::topic::Topic;

pub const V310: ProtocolVersion = ProtocolVersion::V310;
pub const V311: ProtocolVersion = ProtocolVersion::V311;
pub const V500: ProtocolVersion = ProtocolVersion::V500;
pub const Q0: QoS = QoS::AtMostOnce;
pub const Q1: QoS = QoS::AtLeastOnce;
pub const Q2: QoS = QoS::ExactlyOnce;

/// The bytes that a broker has sent, and that are not read yet.
pub struct Input {
    pub version: ProtocolVersion,
    bytes: Vec<u8>,
    /// Number of bytes that have been read already.
    taken: usize,
}

/// A packet as it was received.
pub struct Frame {
    bytes: Vec<u8>,
    version: ProtocolVersion,
}

impl Frame {
    #[track_caller]
    pub fn packet(&self) -> Packet<'_> {
        codec::decode(&self.bytes, self.version).expect("the broker sends what the codec reads")
    }

    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }
}

impl Input {
    pub fn new(version: ProtocolVersion) -> Input {
        Input { version, bytes: Vec::new(), taken: 0 }
    }

    pub fn push(&mut self, bytes: &[u8]) {
        self.bytes.drain(..std::mem::take(&mut self.taken));
        self.bytes.extend_from_slice(bytes);
    }

    pub fn rest(&self) -> &[u8] {
        &self.bytes[self.taken..]
    }

    /// Returns the next packet, if it is complete.
    #[track_caller]
    pub fn pop(&mut self) -> Option<Frame> {
        let length = codec::frame_len(self.rest(), u32::MAX).expect("a frame")?;
        let bytes = self.rest().get(..length)?.to_vec();
        self.taken += length;
        Some(Frame { bytes, version: self.version })
    }
}

/// Returns the bytes of these packets.
#[track_caller]
pub fn encode<'a>(packets: impl IntoIterator<Item = Packet<'a>>, version: ProtocolVersion) -> Vec<u8> {
    let mut bytes = Vec::new();
    for packet in packets {
        codec::encode(&packet, version, u32::MAX, &mut bytes).expect("a packet of this version");
    }
    bytes
}

/// Returns a CONNECT of 5.0 with clean start and no keep alive.
pub fn connect(client_id: &str) -> Connect<'_> {
    Connect {
        version: V500,
        clean_start: true,
        keep_alive_secs: 0,
        client_id,
        will: None,
        username: None,
        password: None,
        properties: Properties::NONE,
    }
}

/// Returns a CONNECT that asks for a session with this expiry, and resumes it if it exists.
pub fn lasting(client_id: &str, expiry_secs: u32) -> Connect<'_> {
    let properties =
        PropertySet { session_expiry_interval_secs: Some(expiry_secs), ..PropertySet::EMPTY }.into();
    Connect { clean_start: false, properties, ..connect(client_id) }
}

/// Returns a publish without flags and properties, with this packet identifier if the QoS needs one.
pub fn publish<'a>(id: u16, qos: QoS, topic: &'a str, payload: &'a str) -> Publish<'a> {
    Publish {
        dup: false,
        qos,
        retain: false,
        topic: Some(Topic::new(topic).expect("a topic name")),
        packet_id: (qos != QoS::AtMostOnce).then(|| NonZeroU16::new(id).expect("not zero")),
        properties: Properties::NONE,
        payload: payload.as_bytes(),
    }
}

pub fn subscribe<'a>(id: u16, filters: &[(&'a str, SubscriptionOptions)]) -> Subscribe<'a> {
    Subscribe {
        packet_id: NonZeroU16::new(id).expect("not zero"),
        filters: filters.to_vec(),
        properties: Properties::NONE,
    }
}

/// Returns a SUBSCRIBE with this subscription identifier.
pub fn subscribe_as<'a>(identifier: u32, filter: &'a str, options: SubscriptionOptions) -> Subscribe<'a> {
    let identifiers = vec![NonZeroU32::new(identifier).expect("not zero")];
    let set = PropertySet { subscription_identifiers: identifiers, ..PropertySet::EMPTY };
    Subscribe { properties: set.into(), ..subscribe(1, &[(filter, options)]) }
}

pub fn unsubscribe<'a>(id: u16, filters: &[&'a str]) -> Unsubscribe<'a> {
    Unsubscribe {
        packet_id: NonZeroU16::new(id).expect("not zero"),
        filters: filters.to_vec(),
        properties: Properties::NONE,
    }
}

/// Returns subscription options with this QoS and defaults otherwise.
pub fn options(qos: QoS) -> SubscriptionOptions {
    SubscriptionOptions {
        qos,
        no_local: false,
        retain_as_published: false,
        retain_handling: RetainHandling::Send,
    }
}

pub fn ack(id: u16) -> Ack<'static> {
    Ack {
        packet_id: NonZeroU16::new(id).expect("not zero"),
        reason: ReasonCode::Success,
        properties: Properties::NONE,
    }
}
