//! The interface to an application that has its own connections between nodes.

use std::time::Instant;

use crate::IncarnationId;
use crate::probe::MemberConnection;

/// The application's links and paths. The membership uses them for keys, and for probes where datagrams do not pass.
///
/// The task that answers probes calls these methods, so none of them may wait.
pub trait ApplicationLinks: Send + Sync + 'static {
    /// Returns the working ways. Call [`Membership::handle_ways`](super::Membership::handle_ways) when they change.
    fn ways(&self) -> Vec<(IncarnationId, MemberConnection)>;

    /// Sends a message on the way to a member, whose application gives it to
    /// [`Membership::handle_message`](super::Membership::handle_message).
    fn send(&self, to: &IncarnationId, message: &[u8]);

    /// Returns when anything last arrived on the link to a member.
    fn heard(&self, from: &IncarnationId) -> Option<Instant>;

    /// Returns a hash of the state that all members should have in common.
    fn summary(&self) -> u32;

    /// Handles news of a member.
    fn handle_news(&self, of: &IncarnationId, news: LinkNews);
}

/// News that concerns the link to a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkNews {
    /// The member does not answer, so the link should be tested.
    Doubt,
    /// The member is dead. This comes before its [`Observation`](super::Observation).
    Dead,
    /// The member has begun to answer datagrams, so a link may be possible.
    Reached,
    /// The member's [summary](ApplicationLinks::summary) has differed for a while, so the two nodes should compare their state.
    Differs,
}

/// The links of an application that has none.
pub(super) struct NoLinks;

impl ApplicationLinks for NoLinks {
    fn ways(&self) -> Vec<(IncarnationId, MemberConnection)> {
        Vec::new()
    }

    fn send(&self, _to: &IncarnationId, _message: &[u8]) {}

    fn heard(&self, _from: &IncarnationId) -> Option<Instant> {
        None
    }

    fn summary(&self) -> u32 {
        0
    }

    fn handle_news(&self, _of: &IncarnationId, _news: LinkNews) {}
}
