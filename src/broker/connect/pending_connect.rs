//! A CONNECT that cannot be answered at once, because something has to be awaited before CONNACK.

use std::future::Future;
use std::net::SocketAddr;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use rumormq_access::Identity;
use rumormq_access::method::AuthExchange;
use rumormq_access::password::hashing::Verification;
use rumormq_machine::clock;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{Auth, Connect, Packet, ProtocolVersion, ReasonCode};
use rumormq_mqtt::topic::discouraged_character;
use rumormq_router::observation::trace::Happening;
use rumormq_session::outbox::Outbox;

use super::ClientConnector;
use super::open::AcceptedConnection;
use super::session_user::EarlierSession;
use super::takeover_order::QueuedTakeover;
use crate::broker::auth::{AuthMethodAnswer, ConnectRefused, ProvedIdentity, auth, step_auth_exchange};
use crate::broker::client::AttachedConnection;
use crate::broker::context::{BrokerContext, FlushAndMetricsBatch};
use crate::cluster::custody::handover::{ConnectionSuperseded, PendingSession};
use crate::cluster::sets::RequestedSessionKind;

/// The future that a connect waits for. Dropping it cancels the wait. The error is the reason code for CONNACK.
pub type Wait<T> = Pin<Box<dyn Future<Output = Result<T, ReasonCode>> + Send>>;

/// A waiting CONNECT. The client's session is not changed yet.
pub struct PendingConnect {
    frame: Box<[u8]>,
    version: ProtocolVersion,
    max_packet_size: u32,
    /// The handle to the client's connection. The session takes it when the client is accepted.
    attachment: Option<AttachedConnection>,
    stage: ConnectStage,
    /// AUTH packets for the client.
    outbox: Outbox,
}

/// The guards that a CONNECT holds until its connection is open: its place in the queue of the client's connects, and
/// the session that has arrived from another node.
pub type ConnectGuards = (Option<QueuedTakeover>, Option<PendingSession>);

/// The steps from CONNECT to CONNACK, in their order.
pub(super) enum ConnectStage {
    /// The client's password is being checked.
    Hashing(Verification),
    /// The client authenticates with AUTH packets, and the next one is awaited.
    Exchanging(Box<dyn AuthExchange>),
    /// The client's identity is known.
    Known(ProvedIdentity),
    /// The CONNECT waits for the client's former connections to handle their input, and for the session to move here.
    Opening(ProvedIdentity, Wait<ConnectGuards>),
    /// The connect is complete.
    Over,
}

impl PendingConnect {
    /// Returns whether the client is authenticated, and waits for its session.
    pub fn awaits_session(&self) -> bool {
        matches!(self.stage, ConnectStage::Opening(..))
    }

    /// Creates a waiting CONNECT at this stage.
    pub(super) fn new(
        connect: &Connect<'_>,
        frame: &[u8],
        attachment: AttachedConnection,
        stage: ConnectStage,
    ) -> Box<PendingConnect> {
        Box::new(PendingConnect {
            frame: frame.into(),
            version: connect.version,
            max_packet_size: connect.properties.maximum_packet_size.map_or(u32::MAX, |size| size.get()),
            attachment: Some(attachment),
            stage,
            outbox: Outbox::default(),
        })
    }

    /// Returns the client's protocol version.
    pub fn version(&self) -> ProtocolVersion {
        self.version
    }

    /// Returns the client's Maximum Packet Size in bytes.
    pub fn max_packet_size(&self) -> u32 {
        self.max_packet_size
    }

    /// Returns the client identifier in the CONNECT.
    pub fn client_id(&self) -> &str {
        self.connect().map(|connect| connect.client_id).unwrap_or_default()
    }

    /// Returns the number of bytes that are kept of the CONNECT.
    pub fn size(&self) -> usize {
        self.frame.len()
    }

    /// Returns whether the client has to send an AUTH packet, and all packets for it are written.
    pub fn awaits_auth(&self) -> bool {
        matches!(self.stage, ConnectStage::Exchanging(_)) && self.outbox.is_empty()
    }

    /// Returns the AUTH packets to write.
    pub fn outbox(&mut self) -> &mut Outbox {
        &mut self.outbox
    }

    /// Queues an AUTH packet for the client.
    pub(super) fn ask(&mut self, data: &[u8], context: &BrokerContext) -> Result<(), ConnectRefused> {
        let mut outbox = std::mem::take(&mut self.outbox);
        let connect = self.connect()?;
        let method = connect.properties.authentication_method.unwrap_or_default();
        let packet = auth(ReasonCode::ContinueAuthentication, method, data); // [MQTT-4.12.0-2]
        codec::encode(&packet, self.version, self.max_packet_size, outbox.buffer())
            .map_err(|_| ConnectRefused(ReasonCode::PacketTooLarge))?;
        context.metrics.packets_out.auth.inc();
        context.trace_auth(Happening::Sent, connect.client_id, &packet);
        drop(connect);
        self.outbox = outbox;
        Ok(())
    }

    fn peer(&self) -> Option<SocketAddr> {
        self.attachment.as_ref().and_then(|attachment| attachment.peer)
    }

    fn connect(&self) -> Result<Box<Connect<'_>>, ConnectRefused> {
        match codec::decode(&self.frame, self.version) {
            Ok(Packet::Connect(connect)) => Ok(connect),
            _ => Err(ConnectRefused(ReasonCode::UnspecifiedError)), // It was a valid CONNECT when it arrived.
        }
    }
}

impl ClientConnector {
    /// Returns what has to be awaited before the session of an authenticated client is opened: its former connection
    /// must handle the data that it has received, and the session must be on this node. Reasons to refuse the client
    /// are checked first, so that no session moves for nothing.
    pub(super) fn session_open_prerequisites(
        &self,
        connect: &Connect<'_>,
        identity: &Identity,
        attachment: &AttachedConnection,
    ) -> Result<Option<Wait<ConnectGuards>>, ConnectRefused> {
        let AttachedConnection { signal, peer, .. } = attachment;
        let id = connect.client_id;
        self.permissions.check_bans(connect, id, identity, *peer)?;
        if id.len() > self.context.limits().max_client_id_len || discouraged_character(id).is_some() {
            return Err(ConnectRefused(ReasonCode::ClientIdentifierNotValid));
        }
        if id.is_empty() {
            // The client will be assigned a new identifier, so there is no former connection or session to wait for.
            return Ok(after_will_authorization(
                self.permissions.request_will_authorization(connect, identity, attachment),
                None,
            ));
        }
        let identity = self.permissions.scoped(identity, id, connect, attachment)?;
        let whole_id = self.permissions.whole_id(&identity, id)?;
        if whole_id != id {
            self.permissions.check_bans(connect, &whole_id, &identity, *peer)?;
        }
        self.permissions.check_user_connection_limit(connect, &whole_id, &identity, *peer)?;
        self.check_will(connect, id, &identity, attachment)?;
        let wanted = match self.check_session_user(&whole_id, &identity, *peer)? {
            EarlierSession::Permitted => self.wanted(connect, &identity),
            // Fetch the session as it is, even for a clean start.
            EarlierSession::OfUnknownUser => RequestedSessionKind::default(),
        };
        let will = self.permissions.request_will_authorization(connect, &identity, attachment);
        let cluster = self.context.cluster().cloned();
        let permit = cluster.as_ref().and_then(|cluster| cluster.handovers.move_permit(&whole_id));
        let ask = move |id: &str| cluster?.handovers.ask_for_session(id, wanted, clock::now());
        let awaited: Option<Wait<ConnectGuards>> = match self.intake.follow(&whole_id, signal) {
            Some(mut follower) => Some(Box::pin(async move {
                follower.wait().await;
                let arrival = await_session_arrival(ask(follower.id())).await?;
                Ok((Some(follower), arrival))
            })),
            None if let Some(permit) = permit => {
                let id = whole_id.to_string();
                Some(Box::pin(async move {
                    let _permit = permit.await;
                    Ok((None, await_session_arrival(ask(&id)).await?))
                }))
            }
            None => ask(&whole_id).map(|arrival| -> Wait<ConnectGuards> {
                Box::pin(async { Ok((None, await_session_arrival(Some(arrival)).await?)) })
            }),
        };
        Ok(after_will_authorization(will, awaited))
    }

    /// Handles an AUTH packet of a client that is connecting. Call [`ClientConnector::poll_connect`] after it.
    pub fn handle_connect_auth(
        &self,
        pending: &mut PendingConnect,
        auth: &Auth<'_>,
    ) -> Result<(), ConnectRefused> {
        let connect = pending.connect()?;
        self.context.trace_auth(Happening::Received, connect.client_id, &Packet::Auth(auth.clone()));
        let same_method = auth.properties.authentication_method == connect.properties.authentication_method;
        // [MQTT-4.12.0-3], [MQTT-4.12.0-5]
        if auth.reason != ReasonCode::ContinueAuthentication || !same_method {
            return Err(ConnectRefused(ReasonCode::ProtocolError));
        }
        drop(connect);
        let ConnectStage::Exchanging(exchange) = &mut pending.stage else {
            return Err(ConnectRefused(ReasonCode::ProtocolError));
        };
        match step_auth_exchange(
            &mut **exchange,
            Some(auth.properties.authentication_data.unwrap_or_default()),
        ) {
            Ok(AuthMethodAnswer::Ask(data)) => pending.ask(&data, &self.context),
            Ok(AuthMethodAnswer::Proved(proof)) => {
                pending.stage = ConnectStage::Known(proof);
                Ok(())
            }
            Err(denial) => Err(self.permissions.deny(denial, &*pending.connect()?, pending.peer())),
        }
    }

    /// Continues a waiting connect. The task is woken when there is more to do.
    pub fn poll_connect(
        &self,
        pending: &mut PendingConnect,
        cx: &mut Context<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Poll<Result<AcceptedConnection, ConnectRefused>> {
        // The session that has arrived for this connection is kept until the connection is open.
        let mut _awaited = None;
        loop {
            match &mut pending.stage {
                ConnectStage::Hashing(verification) => match ready!(verification.as_mut().poll(cx)) {
                    Ok(identity) => {
                        pending.stage = ConnectStage::Known(ProvedIdentity { identity, said: None })
                    }
                    Err(denial) => {
                        return Poll::Ready(Err(self.permissions.deny(
                            denial,
                            &*pending.connect()?,
                            pending.peer(),
                        )));
                    }
                },
                ConnectStage::Exchanging(_) => return Poll::Pending,
                ConnectStage::Opening(_, wait) => {
                    _awaited = Some(ready!(wait.as_mut().poll(cx)).map_err(ConnectRefused)?);
                    break;
                }
                ConnectStage::Known(_) => {
                    let ConnectStage::Known(proof) =
                        std::mem::replace(&mut pending.stage, ConnectStage::Over)
                    else {
                        break;
                    };
                    let attachment =
                        pending.attachment.as_ref().ok_or(ConnectRefused(ReasonCode::UnspecifiedError))?;
                    match self.session_open_prerequisites(
                        &*pending.connect()?,
                        &proof.identity,
                        attachment,
                    )? {
                        Some(wait) => pending.stage = ConnectStage::Opening(proof, wait),
                        None => {
                            pending.stage = ConnectStage::Known(proof);
                            break;
                        }
                    }
                }
                ConnectStage::Over => break,
            }
        }
        let stage = std::mem::replace(&mut pending.stage, ConnectStage::Over);
        let (ConnectStage::Known(proof) | ConnectStage::Opening(proof, _)) = stage else {
            return Poll::Ready(Err(ConnectRefused(ReasonCode::UnspecifiedError)));
        };
        let attachment = pending.attachment.take().ok_or(ConnectRefused(ReasonCode::UnspecifiedError))?;
        let connected = self.open(&*pending.connect()?, proof, attachment, batch)?;
        Poll::Ready(Ok(connected.with_bridge_bit_from(&pending.frame)))
    }
}

/// Returns a future that first waits for the authorization of the client's will, and then for `awaited`.
fn after_will_authorization(
    will: Option<impl Future<Output = Result<(), ReasonCode>> + Send + 'static>,
    awaited: Option<Wait<ConnectGuards>>,
) -> Option<Wait<ConnectGuards>> {
    let Some(will) = will else { return awaited };
    Some(Box::pin(async move {
        will.await?;
        match awaited {
            Some(awaited) => awaited.await,
            None => Ok((None, None)),
        }
    }))
}

/// Waits for a session that is on its way to this node, if there is one.
async fn await_session_arrival(
    mut arrival: Option<PendingSession>,
) -> Result<Option<PendingSession>, ReasonCode> {
    if let Some(arrival) = &mut arrival {
        // Another connection of the client was faster, or is newer than this one.
        arrival.wait().await.map_err(|ConnectionSuperseded| ReasonCode::ServerBusy)?;
    }
    Ok(arrival)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::task::Waker;

    use rumormq_mqtt::codec::packet::Properties;
    use tokio::sync::oneshot;

    use super::*;
    use crate::broker::client::ConnectionSignal;
    use crate::broker::tests::{batch, broker};

    /// Returns a connect that waits until the test sends the result.
    fn waiting() -> (Box<PendingConnect>, oneshot::Sender<Result<ConnectGuards, ReasonCode>>) {
        let connect = Connect {
            version: ProtocolVersion::V500,
            clean_start: true,
            keep_alive_secs: 10,
            client_id: "c",
            will: None,
            username: None,
            password: None,
            properties: Properties::NONE,
        };
        let mut frame = Vec::new();
        let packet = Packet::Connect(Box::new(connect));
        codec::encode(&packet, ProtocolVersion::V500, u32::MAX, &mut frame).expect("a CONNECT");
        let attachment = AttachedConnection {
            direct: None,
            signal: Arc::new(ConnectionSignal::default()),
            peer: None,
            listener: None,
            port: None,
            certificate: None,
            waits_since: None,
        };
        let (done, outcome) = oneshot::channel();
        let wait: Wait<ConnectGuards> = Box::pin(async { outcome.await.expect("the test sends it") });
        let Ok(Packet::Connect(connect)) = codec::decode(&frame, ProtocolVersion::V500) else {
            panic!("a CONNECT");
        };
        let proof = ProvedIdentity { identity: Identity::ANONYMOUS, said: None };
        (PendingConnect::new(&connect, &frame, attachment, ConnectStage::Opening(proof, wait)), done)
    }

    #[test]
    fn a_session_is_opened_when_the_wait_is_over() {
        let (broker, mut cx) = (broker(), Context::from_waker(Waker::noop()));
        let (mut pending, done) = waiting();
        assert!(broker.connector.poll_connect(&mut pending, &mut cx, &mut batch()).is_pending());
        assert_eq!(broker.census.take().connected, 0);
        assert!(done.send(Ok((None, None))).is_ok(), "awaited");
        let Poll::Ready(Ok(connected)) = broker.connector.poll_connect(&mut pending, &mut cx, &mut batch())
        else {
            panic!("not accepted");
        };
        assert_eq!((connected.client.id(), broker.census.take().connected), ("c", 1));
    }

    #[test]
    fn a_wait_may_end_in_a_refusal() {
        let (broker, mut cx) = (broker(), Context::from_waker(Waker::noop()));
        let (mut pending, done) = waiting();
        assert!(done.send(Err(ReasonCode::ServerBusy)).is_ok(), "awaited");
        let refused = broker.connector.poll_connect(&mut pending, &mut cx, &mut batch());
        assert!(matches!(refused, Poll::Ready(Err(ConnectRefused(ReasonCode::ServerBusy)))));
        assert_eq!(broker.census.take().connected + broker.census.take().disconnected, 0);
    }
}
