//! The interface to the broker, which has the sessions and their positions.

use std::sync::Arc;

use crate::custody::{NotNeeded, OwnStream, Progress, Read, ReadStream, Reply};
use crate::message::Message;

/// A reply with what a session needs to take it.
pub struct StepReply<'a> {
    /// The request.
    pub read: &'a Read,
    /// The stream to this node when the request was made.
    pub own: OwnStream<'a>,
    /// The reply.
    pub reply: &'a Reply<Arc<Message>>,
    /// Whether no other source has further entries.
    pub is_last_source: bool,
}

/// The [positions](crate::custody::Positions) of the sessions on this node.
pub trait ReaderHost {
    /// Returns the origins in which a session has a position of its own, and whether it is behind in any. `None` if the
    /// session is on its way to another node. Then it may still stay here.
    fn origins(&self, id: &str) -> Option<(Vec<u64>, bool)>;

    /// Returns what a session has to read of an origin. `None` if it cannot take a reply now.
    fn wants(&self, id: &str, origin: u64, own: OwnStream<'_>) -> Option<Vec<ReadStream>>;

    /// Gives a session its part of a reply. Also returns the parts that it does not need any more.
    fn take_reply(&self, id: &str, step: &StepReply<'_>) -> (Progress, Vec<NotNeeded>);

    /// Lets a session forget its position in an origin, unless it is behind. With `gives_up`, it is not behind any more.
    fn rejoin(&self, id: &str, origin: u64, gives_up: bool) -> Vec<NotNeeded>;

    /// Lets a session that is behind read these origins, too.
    fn meet_origins(&self, id: &str, origins: &[u64]);

    /// Returns the origins whose streams to a former owner a session here still needs.
    fn needed_origins(&self, id: &str, former: &str) -> Vec<u64>;

    /// Returns whether a session still needs a part of an origin's stream to a former owner. Without an origin, any counts.
    /// `None` if the session is not here.
    fn needs(&self, id: &str, former: &str, claim: u64, origin: Option<u64>) -> Option<bool>;
}
