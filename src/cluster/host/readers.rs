//! The interface to the broker for sessions that catch up on messages which they have missed during a move.

use std::sync::Arc;

use rumormq_custody::{
    CatchUpReplyEffect, CatchUpRequest, CatchUpStreamSelection, FinishedCatchUpRange, StreamReadReply,
    StreamToCurrentOwner,
};
use rumormq_mqtt::message::Message;

/// A reply with missed messages, and the context that a session needs to apply it.
pub struct CatchUpReply<'a> {
    /// The request that the reply answers.
    pub read: &'a CatchUpRequest,
    /// This node's position in the origin's stream when the request was made.
    pub own: StreamToCurrentOwner<'a>,
    /// The missed messages that the asked node has found.
    pub reply: &'a StreamReadReply<Arc<Message>>,
    /// Whether no other node has further messages of this origin.
    pub is_last_source: bool,
}

/// The [positions](rumormq_custody::SessionCatchUpPositions) of the sessions on this node.
pub trait CatchUpHost {
    /// Returns the origins for which a session tracks its own stream position, and whether it lacks messages of any of
    /// them. Returns `None` while the session is being handed over, which may still fail.
    fn origins(&self, id: &str) -> Option<(Vec<u64>, bool)>;

    /// Returns the streams, positions and filters for which a session lacks messages of `origin`. Returns `None` if the
    /// session cannot take a reply now.
    fn wants(
        &self,
        id: &str,
        origin: u64,
        own: StreamToCurrentOwner<'_>,
    ) -> Option<Vec<CatchUpStreamSelection>>;

    /// Gives a session its messages from a reply. Returns its progress, and notices for the former owners whose streams
    /// it no longer needs.
    fn apply_catch_up_reply(
        &self,
        id: &str,
        step: &CatchUpReply<'_>,
    ) -> (CatchUpReplyEffect, Vec<FinishedCatchUpRange>);

    /// Returns a session that has caught up with `origin` to normal delivery. With `gives_up`, does so even if messages
    /// are missing. Returns notices for the former owners whose streams it no longer needs.
    fn rejoin(&self, id: &str, origin: u64, gives_up: bool) -> Vec<FinishedCatchUpRange>;

    /// Makes a session that is catching up fetch missed messages from these origins, too.
    fn meet_origins(&self, id: &str, origins: &[u64]);

    /// Returns the origins whose streams to a former owner a session here still needs.
    fn needed_origins(&self, id: &str, former: &str) -> Vec<u64>;

    /// Returns whether a session still needs messages that `origin` has sent to its `former` owner. Without an origin,
    /// any counts. Returns `None` if the session is not here.
    fn needs(&self, id: &str, former: &str, claim: u64, origin: Option<u64>) -> Option<bool>;
}
