//! Decides whether to accept a CONNECT, and what has to be awaited before.

use rumormq_access::Identity;
use rumormq_access::client_id::split_mounted_client_id;
use rumormq_mqtt::codec::packet::{Connect, ReasonCode};

use super::ClientConnector;
use super::open::AcceptedConnection;
use super::pending_connect::{ConnectStage, PendingConnect};
use crate::broker::auth::{ConnectRefused, InitialAuthResult, ProvedIdentity};
use crate::broker::client::AttachedConnection;
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::naming::BRIDGE_CLIENT_ID_PREFIX;

/// A CONNECT with its connection.
pub struct ConnectRequest<'a> {
    /// The packet.
    pub connect: &'a Connect<'a>,
    /// The bytes of the packet.
    pub frame: &'a [u8],
    /// The connection on which the CONNECT arrived.
    pub attachment: AttachedConnection,
    /// The name in the client's certificate, if the transport has checked one.
    pub certificate: Option<&'a str>,
    /// Whether the client is a part of this node, which need not authenticate.
    pub internal: bool,
    /// Whether the client is a program on this machine, and no proxy or foreign web page.
    pub is_local: bool,
}

/// The state of a CONNECT.
pub enum ConnectProgress {
    /// The client is accepted, and its connection is open.
    Open(AcceptedConnection),
    /// The CONNECT cannot be answered yet. Continue with [`ClientConnector::poll_connect`].
    Pending(Box<PendingConnect>),
}

impl ClientConnector {
    /// Handles the CONNECT of a client. If nothing has to be awaited, the client is accepted at once.
    pub fn connect(
        &self,
        request: ConnectRequest<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<ConnectProgress, ConnectRefused> {
        let connect = request.connect;
        if !request.internal {
            self.permissions.check_bans(
                connect,
                connect.client_id,
                &Identity::ANONYMOUS,
                request.attachment.peer,
            )?;
        }
        let authentication = match request.internal {
            true => InitialAuthResult::Proved(ProvedIdentity { identity: Identity::NODE, said: None }),
            false if is_reserved_client_id(connect.client_id) => {
                return Err(ConnectRefused(ReasonCode::ClientIdentifierNotValid));
            }
            false => self.permissions.authenticate(
                connect,
                request.certificate,
                &request.attachment,
                request.is_local,
            )?,
        };
        let (stage, question) = match authentication {
            InitialAuthResult::Proved(proof) => {
                match self.session_open_prerequisites(connect, &proof.identity, &request.attachment)? {
                    None => {
                        let connected = self.open(connect, proof, request.attachment, batch)?;
                        return Ok(ConnectProgress::Open(connected.with_bridge_bit_from(request.frame)));
                    }
                    Some(wait) => (ConnectStage::Opening(proof, wait), None),
                }
            }
            InitialAuthResult::Asking(exchange, question) => {
                (ConnectStage::Exchanging(exchange), Some(question))
            }
            InitialAuthResult::Hashing(verification) => (ConnectStage::Hashing(verification), None),
        };
        let attachment = AttachedConnection { waits_since: Some(batch.now), ..request.attachment };
        let mut pending = PendingConnect::new(connect, request.frame, attachment, stage);
        if let Some(question) = question {
            pending.ask(&question, &self.context)?;
        }
        Ok(ConnectProgress::Pending(pending))
    }
}

/// Returns whether only the node itself may give a session this identifier.
fn is_reserved_client_id(id: &str) -> bool {
    id.starts_with(BRIDGE_CLIENT_ID_PREFIX) || split_mounted_client_id(id).is_some()
}
