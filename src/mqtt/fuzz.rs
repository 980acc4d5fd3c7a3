//! The fuzz targets of this crate. `rumormq::fuzz` describes them.

mod other_codec;

use crate::codec::packet::{Packet, ProtocolVersion};
use crate::codec::{decode, encode};

/// A function with its name. The folder `fuzz/corpus` has one of this name.
pub type FuzzTarget = (&'static str, fn(&[u8]));

/// All functions.
pub const TARGETS: &[FuzzTarget] = &[("packet", packet)];

/// Decodes a packet, compares it with the result of another codec, and encodes and decodes it again. The
/// first byte is the version.
fn packet(data: &[u8]) {
    let Some((version, frame)) = data.split_first() else { return };
    let version = if version & 1 == 0 { ProtocolVersion::V311 } else { ProtocolVersion::V500 };
    let Ok(packet) = decode(frame, version) else { return };
    // CONNECT states its own version.
    let version = if let Packet::Connect(connect) = &packet { connect.version } else { version };
    let mut again = Vec::new();
    encode(&packet, version, u32::MAX, &mut again).expect("what was decoded can be encoded");
    for frame in [frame, &again] {
        other_codec::assert_agrees(&packet, frame, version);
    }
    assert_eq!(decode(&again, version), Ok(packet));
}

#[cfg(test)]
#[path = "../../fuzz/replay.rs"]
mod replay;
