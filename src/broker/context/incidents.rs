//! The latest disconnects and refusals of clients, so that an operator can ask for them afterwards.

use std::borrow::Cow;
use std::collections::VecDeque;
use std::hash::{BuildHasher, RandomState};

use parking_lot::Mutex;
use rumormq_machine::clock;

/// The most incidents that a node keeps for all clients together, and the most that it returns for one client.
const CLIENT_INCIDENTS_MAX: (usize, usize) = (32_768, 10);
/// The length in bytes at which the reason of an incident is cut off.
const INCIDENT_REASON_BYTES_MAX: usize = 200;

/// The kind of an incident.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum IncidentKind {
    /// A connection has ended.
    Disconnected,
    /// A CONNECT was refused.
    Refused,
    /// A subscription was denied.
    Denied,
}

/// The time of an incident in milliseconds since 1970, its kind, and its reason.
pub type Incident = (u64, IncidentKind, Cow<'static, str>);

/// The incidents of a node, each with the hash of its client's identifier.
#[derive(Debug, Default)]
pub struct ClientIncidentLog {
    hasher: RandomState,
    latest: Mutex<VecDeque<(u64, Incident)>>,
}

impl ClientIncidentLog {
    /// Adds an incident. The oldest one makes room.
    pub fn note(&self, client: &str, kind: IncidentKind, reason: impl Into<Cow<'static, str>>) {
        let reason = match reason.into() {
            long if long.len() > INCIDENT_REASON_BYTES_MAX => {
                format!("{}…", &long[..long.floor_char_boundary(INCIDENT_REASON_BYTES_MAX)]).into()
            }
            short => short,
        };
        let entry = (self.hasher.hash_one(client), (clock::cluster_ms(), kind, reason));
        let mut latest = self.latest.lock();
        if latest.len() == CLIENT_INCIDENTS_MAX.0 {
            latest.pop_front();
        }
        latest.push_back(entry);
    }

    /// Returns the incidents of a client, the latest first.
    pub fn of(&self, client: &str) -> Vec<Incident> {
        let (hash, latest) = (self.hasher.hash_one(client), self.latest.lock());
        latest
            .iter()
            .rev()
            .filter(|(of, _)| *of == hash)
            .take(CLIENT_INCIDENTS_MAX.1)
            .map(|(_, incident)| incident.clone())
            .collect()
    }
}
