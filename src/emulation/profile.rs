//! The named networks.

use std::collections::BTreeMap;
use std::sync::LazyLock;
use std::time::Duration;

use serde::Deserialize;

static TABLE: LazyLock<BTreeMap<String, NetworkProfile>> =
    LazyLock::new(|| toml::from_str(include_str!("networks.toml")).expect("a test reads the table"));

/// The properties of a network. The default has no limit, delay or loss.
#[derive(Clone, Copy, Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct NetworkProfile {
    /// The usual size of a cluster.
    pub nodes: u16,
    /// The rate in whole Ethernet frames, if it is limited.
    pub bits_per_second: Option<u64>,
    /// Whether all nodes take turns on one channel. Otherwise each node sends at the whole rate.
    pub shared: bool,
    /// The delay that the network adds, half of it in each direction.
    pub round_trip_ms: u64,
    /// How far a round trip differs from that delay, at most.
    pub jitter_ms: u64,
    /// The share of frames that are lost.
    pub loss_percent: f64,
    /// How many nodes can only dial. They follow the first node.
    pub behind_nat: usize,
    /// The size above which IP packets vanish.
    pub mtu: Option<usize>,
}

impl NetworkProfile {
    /// Returns the network with this name.
    pub fn named(name: &str) -> Option<NetworkProfile> {
        TABLE.get(name).copied()
    }

    /// Returns the names of all networks.
    pub fn names() -> impl Iterator<Item = &'static str> {
        TABLE.keys().map(String::as_str)
    }

    /// Returns how long these bytes occupy the channel.
    pub fn time_for(&self, bytes: usize) -> Duration {
        Duration::from_nanos(self.bits_per_second.map_or(0, |rate| bytes as u64 * 8_000_000_000 / rate))
    }

    pub(super) fn is_behind_nat(&self, node: usize) -> bool {
        (2..2 + self.behind_nat).contains(&node)
    }
}
