//! Passes on the connections of new nodes that have an invitation in place of the cookie.

use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Weak};

use rumormq_machine::SimulatedFuture;

use super::ClusterTransport;
use crate::link::Halves;

/// Serves new nodes that join with an invitation in place of the cookie.
pub trait InvitationHandler: Send + Sync {
    /// Serves an invited node's connection after the protocol preambles, within the timeout and the permit of a
    /// handshake.
    ///
    /// The future is boxed by hand. With `async_trait`, the compiler proves hundreds of times that a whole node is
    /// `Send`, which takes a tenth of `cargo check`.
    // With `async_trait`, the compiler proves hundreds of times that a whole node is `Send`: a tenth of `cargo check`.
    fn handle(self: Arc<Self>, stream: Halves, remote: SocketAddr) -> SimulatedFuture<io::Result<()>>;
}

impl ClusterTransport {
    /// Sets the handler for invitations, once.
    pub fn set_invitation_handler(&self, handler: Weak<dyn InvitationHandler>) {
        assert!(self.invitations.set(handler).is_ok(), "a node has one handler for invitations");
    }

    /// Serves a connection that has begun with the preamble of an invitation.
    pub(crate) async fn handle_invited(&self, stream: Halves, remote: SocketAddr) {
        if let Some(handler) = self.invitations.get().and_then(Weak::upgrade)
            && let Err(error) = handler.handle(stream, remote).await
        {
            tracing::debug!(%remote, %error, "the connection of an invited node has ended");
        }
    }
}
