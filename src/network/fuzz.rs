//! Reads any bytes as what peers send. See `fuzz/run`.

/// A function with its name. The folder `fuzz/corpus` has one of this name.
pub type FuzzTarget = (&'static str, fn(&[u8]));

/// All functions.
pub const TARGETS: &[FuzzTarget] = &[
    ("line", crate::hop::fuzz),
    ("link_graph", crate::link_state::fuzz),
    ("mdns", crate::addresses::fuzz),
    ("quic_datagram", crate::quic::fuzz),
];

#[cfg(test)]
#[path = "../../fuzz/replay.rs"]
mod replay;
