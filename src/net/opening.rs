//! Turns an accepted TCP connection into a stream of MQTT. It handles the PROXY protocol and the handshakes of TLS and
//! WebSocket, whose time and number are limited.

use std::future::Future;
use std::net::SocketAddr;
use std::sync::Arc;

use rumormq_machine::clock;
use rumormq_machine::socket::SocketStream;

use super::admission::{ConnectionAdmission, ConnectionPermit};
use super::connection::ConnectionTask;
use super::opening_error::TransportHandshakeError;
use super::protocol::ListenerTransportProtocol;
use super::transport::{ClientTransport, TcpTransport};
use super::web_socket::WebSocket;

/// Serves an accepted connection on its own task.
pub(super) fn serve(
    admission: &Arc<ConnectionAdmission>,
    protocol: &ListenerTransportProtocol,
    stream: SocketStream,
    peer: SocketAddr,
    mut permit: ConnectionPermit,
) {
    permit.is_local = peer.ip().is_loopback() && !admission.proxies.trusts(peer.ip());
    let is_http = matches!(protocol, ListenerTransportProtocol::Ws(_) | ListenerTransportProtocol::Wss(..));
    // A reverse proxy for HTTP need not name itself, but it has an account of its own.
    if is_http
        && permit.is_local
        && admission.broker().permissions.relies_on_loopback(permit.listener.as_deref())
    {
        let protocol = protocol.clone();
        let lookup = async move { Ok((stream.peer_is_own_account_or_root().await, stream)) };
        return open(admission, permit, lookup, move |admission, (is_own_account, stream), mut permit| {
            permit.is_local = is_own_account;
            introduce(admission, &protocol, stream, peer, permit);
        });
    }
    permit.is_local &= !is_http;
    introduce(admission, protocol, stream, peer, permit);
}

/// Lets a proxy name its client, if the node has proxies.
fn introduce(
    admission: &Arc<ConnectionAdmission>,
    protocol: &ListenerTransportProtocol,
    stream: SocketStream,
    peer: SocketAddr,
    permit: ConnectionPermit,
) {
    if admission.proxies.is_empty() {
        return begin_protocol(admission, protocol, TcpTransport::new(stream, peer), permit);
    }
    let (proxies, protocol) = (admission.clone(), protocol.clone());
    let introduction = async move { proxies.proxies.introduce(stream, peer).await };
    open(admission, permit, introduction, move |admission, tcp, permit| {
        if let Some(tcp) = tcp {
            begin_protocol(admission, &protocol, tcp, permit);
        }
    });
}

/// Begins the protocol of the listener, after a proxy has named the client.
fn begin_protocol(
    admission: &Arc<ConnectionAdmission>,
    protocol: &ListenerTransportProtocol,
    tcp: TcpTransport,
    permit: ConnectionPermit,
) {
    let Some(permit) = admission.admit_from_address(tcp.peer_address(), permit, clock::now()) else { return };
    match protocol {
        ListenerTransportProtocol::Mqtt => connect(admission, tcp, permit),
        ListenerTransportProtocol::Mqtts(tls) => {
            let tls = tls.clone();
            open(admission, permit, async move { tls.accept(tcp).await }, connect);
        }
        ListenerTransportProtocol::Ws(origins) => {
            open(admission, permit, WebSocket::accept(tcp, origins.clone()), connect_web_socket);
        }
        ListenerTransportProtocol::Wss(tls, origins) => {
            let (tls, origins) = (tls.clone(), origins.clone());
            let handshake = async move { WebSocket::accept(tls.accept(tcp).await?, origins).await };
            open(admission, permit, handshake, connect_web_socket);
        }
    }
}

/// Runs a handshake on a task of its own, and passes the result to `then`.
fn open<T: Send + 'static>(
    admission: &Arc<ConnectionAdmission>,
    permit: ConnectionPermit,
    handshake: impl Future<Output = Result<T, TransportHandshakeError>> + Send + 'static,
    then: impl FnOnce(&Arc<ConnectionAdmission>, T, ConnectionPermit) + Send + 'static,
) {
    let admission = admission.clone();
    let timeout = admission.broker().context.limits().connect_timeout;
    tokio::spawn(async move {
        let waiting = admission.handshakes.enter();
        let result = tokio::select! {
            result = tokio::time::timeout(timeout, handshake) => result.unwrap_or(Err(TransportHandshakeError::Timeout)),
            () = waiting.lost() => Err(TransportHandshakeError::CrowdedOut),
        };
        drop(waiting);
        match result {
            Ok(opened) => then(&admission, opened, permit),
            Err(error) => {
                let listener = permit.listener.as_deref().unwrap_or_default();
                admission.handle_failure(listener, &error, clock::now());
            }
        }
    });
}

fn connect_web_socket<S: ClientTransport>(
    admission: &Arc<ConnectionAdmission>,
    (socket, is_local_request): (WebSocket<S>, bool),
    mut permit: ConnectionPermit,
) {
    permit.is_local &= is_local_request;
    connect(admission, socket, permit);
}

fn connect<T: ClientTransport>(admission: &Arc<ConnectionAdmission>, transport: T, permit: ConnectionPermit) {
    let admission = admission.clone();
    let mut connection = ConnectionTask::new(admission.broker().clone(), transport, permit);
    rumormq_machine::spawn_unboxed(async move {
        (&mut connection).await;
        // The box keeps the task small while the connection is open.
        Box::pin(admission.close(connection)).await;
    });
}
