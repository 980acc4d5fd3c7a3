//! HELLO, the first frame in each direction: the node, its protocol versions, and its position in the streams of
//! forwards.
//!
//! The format of the body is the same in all protocol versions: entries of tag (2 bytes), length (4 bytes) and value,
//! all little endian, in ascending order of tags. Unknown tags are skipped. The values of known tags are encoded with
//! postcard.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use rumormq_gossip::IncarnationId;
use serde::{Deserialize, Serialize};

use crate::addresses::NODE_ADDRESSES_PER_SOURCE_MAX;
use crate::link_state::TransportChoice;
use crate::sites::SiteHandshakeSettings;
use crate::time::{ClockReading, ClockState};

/// Longest HELLO, in bytes. The version vectors of 500 members take a tenth of it.
pub const HELLO_LEN_MAX: usize = 1024 * 1024;

/// Most streams in a HELLO. Each incarnation of a member that is live, or has forwards in a buffer, has one.
const HELLO_STREAMS_MAX: usize = 4096;

/// Longest `HOST:PORT`, in bytes.
const MAX_ADDRESS_LEN: usize = 261;
/// Longest cluster name, in bytes.
const CLUSTER_NAME_LEN_MAX: usize = 255;

/// The first message of a node on a link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkHello {
    /// Name of the cluster.
    pub cluster: String,
    /// The protocol versions that the node speaks.
    pub protocol: ProtocolRange,
    /// The node.
    pub incarnation_id: IncarnationId,
    /// The addresses of the node.
    pub addresses: AdvertisedAddresses,
    /// The encoded digest that says how far the node has the replicated sets. It is opaque here.
    pub gossip: Vec<u8>,
    /// The number of the last forward that the node received in each stream towards it, by the stream's origin.
    pub forwards_received: BTreeMap<IncarnationId, u64>,
    /// The cluster's time when the HELLO was sent, in milliseconds since 1970.
    pub time_ms: u64,
    /// The state of the node's clocks, such as the offset of its wall clock from the cluster's time.
    pub clock: ClockState,
    /// The node's site. Between two sites, the connection becomes a WAN link.
    pub site: SiteHandshakeSettings,
    /// The transport that the node wants for links.
    pub transport: TransportChoice,
    /// The node's current addresses for links, if it listens on all interfaces.
    pub listens_at: Vec<SocketAddr>,
}

/// The protocol versions that this node speaks. `max` is raised with every change that a node of the version before
/// would not understand. Newer messages are then sent only on links that negotiated the version. `min` is the
/// highest version of the release before, from which a cluster is upgraded node by node.
pub const SUPPORTED_PROTOCOLS: ProtocolRange = ProtocolRange { min: 9, max: 10 };

/// A range of protocol versions, both ends included.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProtocolRange {
    /// The oldest version.
    pub min: u16,
    /// The newest version.
    pub max: u16,
}

/// The addresses of a node that it tells to others, each as `HOST:PORT`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AdvertisedAddresses {
    /// For other nodes.
    pub cluster: String,
    /// For MQTT clients over TCP.
    pub mqtt: Option<String>,
    /// For Prometheus and administrators.
    pub http: Option<String>,
}

/// The peer's HELLO is not acceptable.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum HelloError {
    /// It is longer than [`HELLO_LEN_MAX`].
    #[error("the peer's hello has {0} bytes, more than {HELLO_LEN_MAX}")]
    TooLong(usize),
    /// It ends within an entry.
    #[error("the peer's hello is truncated")]
    Truncated,
    /// A tag comes twice, or after a higher one.
    #[error("the peer's hello has tag {0} out of order")]
    OutOfOrder(u16),
    /// The value of a known tag cannot be decoded, or exceeds a limit.
    #[error("the peer's hello has no valid value for tag {0}")]
    Malformed(u16),
    /// A required entry is missing.
    #[error("the peer's hello lacks tag {0}")]
    Missing(u16),
    /// The peer belongs to another cluster.
    #[error("the peer belongs to cluster {theirs:?}, this node to {mine:?}")]
    OtherCluster {
        /// This node's cluster.
        mine: String,
        /// The peer's cluster.
        theirs: String,
    },
    /// The two nodes have no protocol version in common.
    #[error(
        "the peer speaks protocol {} to {}, this node {} to {}{}", theirs.min, theirs.max, mine.min, mine.max,
        if theirs.max < mine.min { "; upgrade the peer one release at a time, see docs/reference/upgrades.md" } else { "" }
    )]
    NoCommonProtocol {
        /// The versions of this node.
        mine: ProtocolRange,
        /// The versions of the peer.
        theirs: ProtocolRange,
    },
}

const HELLO_TAG_CLUSTER: u16 = 1;
const HELLO_TAG_PROTOCOL: u16 = 2;
const HELLO_TAG_INCARNATION: u16 = 3;
const HELLO_TAG_ADDRESSES: u16 = 4;
const HELLO_TAG_GOSSIP: u16 = 5;
const HELLO_TAG_FORWARDS_RECEIVED: u16 = 6;
const HELLO_TAG_TIME_MS: u16 = 7;
const HELLO_TAG_SITE: u16 = 8;
const HELLO_TAG_TRANSPORT: u16 = 9;
const HELLO_TAG_LISTENS_AT: u16 = 10;
const HELLO_TAG_CLOCK: u16 = 11;

impl LinkHello {
    /// Appends the encoded HELLO to `out`.
    pub fn encode(&self, out: &mut Vec<u8>) {
        entry(out, HELLO_TAG_CLUSTER, &self.cluster);
        entry(out, HELLO_TAG_PROTOCOL, &self.protocol);
        entry(out, HELLO_TAG_INCARNATION, &self.incarnation_id);
        entry(out, HELLO_TAG_ADDRESSES, &self.addresses);
        append_tagged_entry(out, HELLO_TAG_GOSSIP, &self.gossip);
        entry(out, HELLO_TAG_FORWARDS_RECEIVED, &self.forwards_received);
        entry(out, HELLO_TAG_TIME_MS, &self.time_ms);
        if self.site != SiteHandshakeSettings::default() {
            entry(out, HELLO_TAG_SITE, &self.site);
        }
        if self.transport != TransportChoice::Tcp {
            entry(out, HELLO_TAG_TRANSPORT, &Some(self.transport));
        }
        if !self.listens_at.is_empty() {
            entry(out, HELLO_TAG_LISTENS_AT, &self.listens_at);
        }
        if self.clock != ClockState::default() {
            entry(out, HELLO_TAG_CLOCK, &self.clock);
        }
    }

    /// Returns the node's clocks.
    pub fn clock_reading(&self) -> ClockReading {
        ClockReading { time_us: self.time_ms.saturating_mul(1000), state: self.clock }
    }

    /// Decodes a HELLO.
    pub fn decode(body: &[u8]) -> Result<LinkHello, HelloError> {
        let entries = entries(body)?;
        let hello = LinkHello {
            cluster: decode_required_entry(&entries, HELLO_TAG_CLUSTER)?,
            protocol: decode_required_entry(&entries, HELLO_TAG_PROTOCOL)?,
            incarnation_id: decode_required_entry(&entries, HELLO_TAG_INCARNATION)?,
            addresses: decode_required_entry(&entries, HELLO_TAG_ADDRESSES)?,
            gossip: entries.get(&HELLO_TAG_GOSSIP).map_or_else(Vec::new, |value| value.to_vec()),
            forwards_received: decode_optional_entry(&entries, HELLO_TAG_FORWARDS_RECEIVED)?,
            time_ms: decode_optional_entry(&entries, HELLO_TAG_TIME_MS)?,
            clock: decode_optional_entry(&entries, HELLO_TAG_CLOCK)?,
            site: decode_optional_entry(&entries, HELLO_TAG_SITE)?,
            transport: decode_optional_entry::<Option<_>>(&entries, HELLO_TAG_TRANSPORT)?
                .unwrap_or(TransportChoice::Tcp),
            listens_at: decode_optional_entry(&entries, HELLO_TAG_LISTENS_AT)?,
        };
        let bounds = [
            (HELLO_TAG_CLUSTER, hello.cluster.len() <= CLUSTER_NAME_LEN_MAX),
            (HELLO_TAG_PROTOCOL, hello.protocol.min <= hello.protocol.max),
            (HELLO_TAG_ADDRESSES, hello.addresses.are_valid()),
            (HELLO_TAG_FORWARDS_RECEIVED, hello.forwards_received.len() <= HELLO_STREAMS_MAX),
            (HELLO_TAG_LISTENS_AT, hello.listens_at.len() <= NODE_ADDRESSES_PER_SOURCE_MAX),
            (HELLO_TAG_SITE, SiteHandshakeSettings::is_name(&hello.site.name)),
        ];
        match bounds.iter().find(|(_, holds)| !holds) {
            Some((tag, _)) => Err(HelloError::Malformed(*tag)),
            None => Ok(hello),
        }
    }
}

/// Returns the highest protocol version that both nodes speak, or the reason why they cannot have a link.
pub fn negotiate_protocol_version(mine: &LinkHello, theirs: &LinkHello) -> Result<u16, HelloError> {
    if mine.cluster != theirs.cluster {
        return Err(HelloError::OtherCluster { mine: mine.cluster.clone(), theirs: theirs.cluster.clone() });
    }
    let highest = mine.protocol.max.min(theirs.protocol.max);
    if highest < mine.protocol.min.max(theirs.protocol.min) {
        return Err(HelloError::NoCommonProtocol { mine: mine.protocol, theirs: theirs.protocol });
    }
    Ok(highest)
}

impl AdvertisedAddresses {
    /// Returns whether each address is a `HOST:PORT` of bounded length.
    pub fn are_valid(&self) -> bool {
        [Some(&self.cluster), self.mqtt.as_ref(), self.http.as_ref()].into_iter().flatten().all(|address| {
            let port = address.rsplit_once(':').filter(|(host, _)| !host.is_empty()).map(|(_, port)| port);
            address.len() <= MAX_ADDRESS_LEN
                && address.bytes().all(|byte| byte.is_ascii_graphic())
                && port.is_some_and(|port| port.parse::<u16>().is_ok())
        })
    }
}

fn entries(body: &[u8]) -> Result<BTreeMap<u16, &[u8]>, HelloError> {
    if body.len() > HELLO_LEN_MAX {
        return Err(HelloError::TooLong(body.len()));
    }
    let mut entries = BTreeMap::new();
    let mut rest = body;
    while !rest.is_empty() {
        let ([t0, t1, l0, l1, l2, l3], after) = rest.split_first_chunk::<6>().ok_or(HelloError::Truncated)?;
        let tag = u16::from_le_bytes([*t0, *t1]);
        if entries.last_key_value().is_some_and(|(last, _)| *last >= tag) {
            return Err(HelloError::OutOfOrder(tag));
        }
        let len = u32::from_le_bytes([*l0, *l1, *l2, *l3]) as usize;
        let (value, after) = after.split_at_checked(len).ok_or(HelloError::Truncated)?;
        entries.insert(tag, value);
        rest = after;
    }
    Ok(entries)
}

fn decode_required_entry<'a, T: Deserialize<'a>>(
    entries: &BTreeMap<u16, &'a [u8]>,
    tag: u16,
) -> Result<T, HelloError> {
    let value = entries.get(&tag).ok_or(HelloError::Missing(tag))?;
    // A newer version may append fields to a value. They are ignored.
    postcard::take_from_bytes(value).map(|(value, _)| value).map_err(|_| HelloError::Malformed(tag))
}

fn decode_optional_entry<'a, T: Deserialize<'a> + Default>(
    entries: &BTreeMap<u16, &'a [u8]>,
    tag: u16,
) -> Result<T, HelloError> {
    if entries.contains_key(&tag) { decode_required_entry(entries, tag) } else { Ok(T::default()) }
}

#[allow(clippy::expect_used, reason = "the value is this node's own")]
fn entry(out: &mut Vec<u8>, tag: u16, value: &impl Serialize) {
    let value = postcard::to_vec(value).expect("the fields of a hello are all of kinds that postcard writes");
    append_tagged_entry(out, tag, &value);
}

fn append_tagged_entry(out: &mut Vec<u8>, tag: u16, value: &[u8]) {
    out.extend_from_slice(&tag.to_le_bytes());
    out.extend_from_slice(&(value.len() as u32).to_le_bytes());
    out.extend_from_slice(value);
}

#[cfg(test)]
mod tests {
    use proptest::collection::{btree_map, vec};
    use proptest::prelude::*;
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    fn incarnation_id(name: &str, incarnation: u64) -> IncarnationId {
        IncarnationId { name: NodeName::parse(name).unwrap(), incarnation: Incarnation(incarnation) }
    }

    fn hello() -> LinkHello {
        LinkHello {
            site: SiteHandshakeSettings::default(),
            transport: TransportChoice::Tcp,
            listens_at: Vec::new(),
            cluster: "blue".into(),
            protocol: ProtocolRange { min: 1, max: 3 },
            incarnation_id: incarnation_id("a@host", 7),
            addresses: AdvertisedAddresses {
                cluster: "host:7883".into(),
                mqtt: Some("[::1]:1883".into()),
                http: None,
            },
            gossip: vec![1, 2, 3],
            forwards_received: BTreeMap::from([(incarnation_id("b@host", 1), 9)]),
            time_ms: 1234,
            clock: Default::default(),
        }
    }

    fn encoded(hello: &LinkHello) -> Vec<u8> {
        let mut out = Vec::new();
        hello.encode(&mut out);
        out
    }

    #[test]
    fn unknown_tags_and_appended_fields_are_passed_over() {
        let mut body = encoded(&hello());
        append_tagged_entry(&mut body, 900, b"of a later version");
        assert_eq!(LinkHello::decode(&body), Ok(hello()));

        let mut longer = Vec::new();
        let addresses = postcard::to_vec(&(hello().addresses, "more")).unwrap();
        entry(&mut longer, HELLO_TAG_CLUSTER, &"blue");
        entry(&mut longer, HELLO_TAG_PROTOCOL, &hello().protocol);
        entry(&mut longer, HELLO_TAG_INCARNATION, &hello().incarnation_id);
        append_tagged_entry(&mut longer, HELLO_TAG_ADDRESSES, &addresses);
        let read = LinkHello::decode(&longer).unwrap();
        assert_eq!(read.addresses, hello().addresses);
        assert_eq!((read.time_ms, read.gossip.len(), read.forwards_received.len()), (0, 0, 0));
    }

    #[test]
    fn duplicates_are_refused() {
        let mut body = encoded(&hello());
        entry(&mut body, HELLO_TAG_TIME_MS, &5_u64);
        assert_eq!(LinkHello::decode(&body), Err(HelloError::OutOfOrder(HELLO_TAG_TIME_MS)));
        body = encoded(&hello());
        entry(&mut body, HELLO_TAG_CLUSTER, &"green");
        assert_eq!(LinkHello::decode(&body), Err(HelloError::OutOfOrder(HELLO_TAG_CLUSTER)));
    }

    #[test]
    fn forged_values_are_refused() {
        let refused = |forge: &dyn Fn(&mut LinkHello), tag| {
            let mut hello = hello();
            forge(&mut hello);
            assert_eq!(LinkHello::decode(&encoded(&hello)), Err(HelloError::Malformed(tag)));
        };
        refused(&|h| h.protocol = ProtocolRange { min: 2, max: 1 }, HELLO_TAG_PROTOCOL);
        refused(&|h| h.cluster = "x".repeat(256), HELLO_TAG_CLUSTER);
        refused(&|h| h.addresses.cluster = "host".into(), HELLO_TAG_ADDRESSES);
        refused(&|h| h.addresses.mqtt = Some("ho st:1".into()), HELLO_TAG_ADDRESSES);
        refused(&|h| h.addresses.http = Some("host:70000".into()), HELLO_TAG_ADDRESSES);
        let mut body = Vec::new();
        entry(&mut body, HELLO_TAG_CLUSTER, &"blue");
        entry(&mut body, HELLO_TAG_PROTOCOL, &hello().protocol);
        entry(&mut body, HELLO_TAG_INCARNATION, &("no name", 1_u64));
        assert_eq!(LinkHello::decode(&body), Err(HelloError::Malformed(HELLO_TAG_INCARNATION)));
        assert_eq!(LinkHello::decode(&[]), Err(HelloError::Missing(HELLO_TAG_CLUSTER)));
        assert_eq!(
            LinkHello::decode(&vec![0; HELLO_LEN_MAX + 1]),
            Err(HelloError::TooLong(HELLO_LEN_MAX + 1))
        );
    }

    #[test]
    fn the_highest_common_protocol_is_spoken_within_one_cluster() {
        let with = |min, max| LinkHello { protocol: ProtocolRange { min, max }, ..hello() };
        assert_eq!(negotiate_protocol_version(&with(1, 3), &with(2, 5)), Ok(3));
        assert_eq!(negotiate_protocol_version(&with(2, 5), &with(1, 3)), Ok(3));
        assert!(matches!(
            negotiate_protocol_version(&with(1, 2), &with(3, 4)),
            Err(HelloError::NoCommonProtocol { .. })
        ));
        let green = LinkHello { cluster: "green".into(), ..hello() };
        assert!(matches!(negotiate_protocol_version(&hello(), &green), Err(HelloError::OtherCluster { .. })));
    }

    proptest! {
        #[test]
        fn a_hello_is_read_as_it_was_written(
            cluster in "[a-z]{0,20}", min in any::<u16>(), more in 0_u16..9, incarnation in any::<u64>(),
            gossip in vec(any::<u8>(), 0..100), streams in btree_map(("[a-z]{1,9}@h", any::<u64>()), any::<u64>(), 0..9),
        ) {
            let hello = LinkHello {
                cluster,
                protocol: ProtocolRange { min, max: min.saturating_add(more) },
                incarnation_id: incarnation_id("a@host", incarnation),
                gossip,
                forwards_received: streams.into_iter().map(|((name, n), seq)| (incarnation_id(&name, n), seq)).collect(),
                ..hello()
            };
            prop_assert_eq!(LinkHello::decode(&encoded(&hello)), Ok(hello));
        }

        #[test]
        fn a_truncated_hello_is_refused(cut in any::<prop::sample::Index>()) {
            let body = encoded(&hello());
            prop_assert_ne!(LinkHello::decode(&body[..cut.index(body.len())]), Ok(hello()));
        }

        #[test]
        fn arbitrary_and_damaged_bytes_do_no_harm(
            noise in vec(any::<u8>(), 0..300), position in any::<prop::sample::Index>(), byte in any::<u8>(),
        ) {
            let _ = LinkHello::decode(&noise);
            let mut body = encoded(&hello());
            let position = position.index(body.len());
            body[position] = byte;
            let _ = LinkHello::decode(&body);
        }
    }
}
