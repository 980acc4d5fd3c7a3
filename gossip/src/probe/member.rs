//! The failure detector's knowledge of one member.

use std::time::{Duration, Instant};

use super::check::LivenessCheck;
use super::conditions::ProbeRoundTrips;
use super::outlier::OutlierMeter;
use super::transit::TransitBaseline;

/// After this many unanswered datagrams in a row, a member does not count as reached by datagrams.
pub(super) const UNANSWERED_DATAGRAMS_MAX: u32 = 3;

/// The verdict on a member.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum MemberLiveness {
    /// Its first check has not ended.
    #[default]
    Unknown,
    /// It answers.
    Alive,
    /// It has neither answered nor refuted a suspicion, and its time is nearly over.
    Suspect,
    /// It has not answered in time.
    Dead,
}

/// The application's working connection to a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MemberConnection {
    /// A number that changes whenever messages may have been lost.
    pub id: u64,
    /// The kind of connection.
    pub kind: MemberConnectionKind,
    /// Whether other members are reached through this one. It is then probed regularly.
    pub is_relay: bool,
    /// Whether a link to the member has had an answer as quickly as on a LAN.
    pub is_of_lan: bool,
    /// The time that a question and its answer take on a path. Zero for a link.
    pub round_trip: Duration,
}

/// The kinds of [`MemberConnection`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberConnectionKind {
    /// A direct link, which loses nothing.
    Link,
    /// A path through other nodes, because the direct link is silent.
    Detour,
    /// A path through other nodes to a member without a link. The last of those nodes watches it.
    Path,
}

#[derive(Debug, Default)]
pub(super) struct ProbedMember {
    pub health: MemberLiveness,
    pub check: Option<LivenessCheck>,
    pub way: Option<MemberConnection>,
    /// Its highest known epoch.
    pub epoch: u64,
    /// The highest [`Packet::sent`](super::ProbePacket::sent) that has arrived from it.
    pub last_sent: u64,
    /// The time of its last sign of life.
    pub heard: Option<Instant>,
    /// When its next probe is overdue.
    pub expected: Option<Instant>,
    /// The time since which it answers datagrams.
    pub answers_since: Option<Instant>,
    /// The datagrams since its last answer to one, and [`Packet::sent`](super::ProbePacket::sent) of the last of them.
    pub misses: u32,
    pub last_datagram: u64,
    /// The regular probes that have gone on its link only, since the last datagram.
    pub spared_datagrams: u32,
    /// The time stamp of the last datagram that the member has answered.
    pub last_echo: u64,
    /// The time stamp at which the member was last found to have stood still.
    pub resumed: u64,
    /// The time stamp of the member's last death. Only the answer to a later probe revives the member.
    pub died: u64,
    pub round_trips: ProbeRoundTrips,
    pub outlier: OutlierMeter,
    pub transit: TransitBaseline,
    /// When this node last spread a suspicion of the present epoch.
    pub accused: Option<Instant>,
    /// Whether a later start of its node is known.
    pub is_superseded: bool,
}

impl MemberLiveness {
    /// Returns whether the member counts as running.
    pub fn is_live(self) -> bool {
        matches!(self, MemberLiveness::Alive | MemberLiveness::Suspect)
    }
}

impl ProbedMember {
    pub fn has_connection_of_kind(&self, kind: MemberConnectionKind) -> bool {
        self.way.is_some_and(|way| way.kind == kind)
    }

    /// Returns whether it is alive and reached without another node.
    pub fn is_neighbour(&self) -> bool {
        self.health.is_live()
            && (self.has_connection_of_kind(MemberConnectionKind::Link) || self.answers_since.is_some())
    }

    /// Returns whether the member seems to run, and its first answer is still expected.
    pub fn is_new(&self) -> bool {
        let is_beyond_reach =
            self.health.is_live() && self.has_connection_of_kind(MemberConnectionKind::Path);
        self.outlier.awaits_first_answer()
            && self.health != MemberLiveness::Dead
            && !is_beyond_reach
            && !self.way.is_some_and(|way| way.is_of_lan)
    }

    /// Returns whether a message for it should take its way, and not a datagram.
    pub fn prefers_connection(&self) -> bool {
        self.way.is_some() && self.answers_since.is_none()
    }
}
