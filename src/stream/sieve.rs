//! The filter of a stream whose destination had unknown routes.

use std::sync::Arc;

use rumormq_gossip::IncarnationId;

/// Decides which forwards a stream may send, after it has queued messages without knowing the destination's routes.
#[derive(Clone, Default)]
pub enum UnroutedForwardFilter {
    /// All forwards are sent.
    #[default]
    Off,
    /// Nothing is sent until the destination's routes are known.
    Closed,
    /// Only the forwards that match the routes of this incarnation of the destination are sent. The function says
    /// whether a topic matches.
    Open(IncarnationId, Arc<dyn Fn(&str) -> bool + Send + Sync>),
}

impl UnroutedForwardFilter {
    /// Returns whether nothing may be sent to this incarnation.
    #[inline]
    pub fn is_closed_for(&self, to: Option<&IncarnationId>) -> bool {
        match self {
            UnroutedForwardFilter::Off => false,
            UnroutedForwardFilter::Closed => true,
            UnroutedForwardFilter::Open(incarnation_id, ..) => to != Some(incarnation_id),
        }
    }

    /// Returns whether a message with this topic is left out.
    #[inline]
    pub fn drops(&self, topic: &str) -> bool {
        matches!(self, UnroutedForwardFilter::Open(_, is_routed) if !is_routed(topic))
    }

    /// Returns the name of the state.
    pub fn name(&self) -> &'static str {
        match self {
            UnroutedForwardFilter::Off => "off",
            UnroutedForwardFilter::Closed => "closed",
            UnroutedForwardFilter::Open(..) => "open",
        }
    }
}

impl std::fmt::Debug for UnroutedForwardFilter {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.name())
    }
}
