//! The timers, the limits and the TLS of QUIC between nodes.

use std::io;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use quinn::crypto::rustls::{QuicClientConfig, QuicServerConfig};
use quinn::{
    AckFrequencyConfig, ClientConfig, ConnectionId, ConnectionIdGenerator, EndpointConfig, ServerConfig,
    TimeSource, TransportConfig, VarInt,
};
use ring::rand::SystemRandom;
use ring::signature::Ed25519KeyPair;
use rumormq_machine::clock;
use rumormq_machine::pki::tls_cryptography;
use tokio_rustls::rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer, ServerName, UnixTime};
use tokio_rustls::rustls::sign::{CertifiedKey, SingleCertAndKey};
use tokio_rustls::rustls::version::TLS13;
use tokio_rustls::rustls::{self, DigitallySignedStruct, SignatureScheme};

use super::congestion::LossTolerantCubicFactory;
use super::port::QUIC_CONNECTION_ID_PREFIX;
use crate::link_state::FAST;

/// The ALPN protocol name, which is also the TLS server name of every node.
pub(super) const QUIC_ALPN_AND_SERVER_NAME: &str = "rumormq";
/// The receive window for an authenticated peer, and the largest send buffer, in bytes.
pub(super) const AUTHENTICATED_RECEIVE_WINDOW: VarInt = VarInt::from_u32(4 << 20);
/// The receive window for a peer that has not authenticated yet, in bytes.
const UNAUTHENTICATED_RECEIVE_WINDOW: VarInt = VarInt::from_u32(64 << 10);
/// The most connections that wait to be accepted, and the bytes of their further datagrams.
const QUIC_ACCEPT_QUEUE_LIMITS: (usize, u64) = (256, 1 << 20);
/// The lowest initial estimate of the round trip. The first packet is retransmitted after three times the estimate.
const INITIAL_ROUND_TRIP_MIN: Duration = Duration::from_millis(10);
/// The longest time for which an acknowledgement is held back. A lost packet is repeated that much later.
const QUIC_ACK_DELAY_MAX: Duration = Duration::from_millis(1);
/// The round trips after which an overtaken packet counts as lost on a long path.
const PACKET_LOST_AFTER_ROUND_TRIPS: f32 = 1.4;
/// QUIC's idle timeout. It is long, because the link protocol itself pings idle connections and closes silent ones.
const QUIC_IDLE_TIMEOUT_MS: VarInt = VarInt::from_u32(300_000);

pub(super) fn endpoint() -> EndpointConfig {
    let mut config = EndpointConfig::default();
    // The shared UDP port tells QUIC from gossip by the fixed bit, the version and the prefix of connection
    // identifiers.
    config
        .grease_quic_bit(false)
        .supported_versions(vec![1])
        .cid_generator(|| Box::new(PrefixedConnectionIdGenerator));
    config
}

pub(super) fn server() -> io::Result<ServerConfig> {
    let provider = tls_cryptography();
    let key = Ed25519KeyPair::generate_pkcs8(&SystemRandom::new())
        .map_err(|_| io::Error::other("no random bytes"))?;
    let key = provider.key_provider.load_private_key(PrivatePkcs8KeyDer::from(key.as_ref().to_vec()).into());
    let certified =
        CertifiedKey::new(vec![QUIC_ALPN_AND_SERVER_NAME.as_bytes().into()], key.map_err(io::Error::other)?);
    let builder = rustls::ServerConfig::builder_with_provider(provider).with_protocol_versions(&[&TLS13]);
    let builder = builder.map_err(io::Error::other)?.with_no_client_auth();
    let mut tls = builder.with_cert_resolver(Arc::new(SingleCertAndKey::from(certified)));
    (tls.alpn_protocols, tls.send_tls13_tickets) = (vec![QUIC_ALPN_AND_SERVER_NAME.into()], 0);
    let mut config =
        ServerConfig::with_crypto(Arc::new(QuicServerConfig::try_from(tls).map_err(io::Error::other)?));
    config.migration(false).time_source(Arc::new(MachineClock));
    config.max_incoming(QUIC_ACCEPT_QUEUE_LIMITS.0).incoming_buffer_size_total(QUIC_ACCEPT_QUEUE_LIMITS.1);
    Ok(config)
}

pub(super) fn client() -> io::Result<ClientConfig> {
    let builder =
        rustls::ClientConfig::builder_with_provider(tls_cryptography()).with_protocol_versions(&[&TLS13]);
    let builder = builder.map_err(io::Error::other)?.dangerous();
    let mut tls =
        builder.with_custom_certificate_verifier(Arc::new(AcceptAnyServerVerifier)).with_no_client_auth();
    (tls.alpn_protocols, tls.resumption) =
        (vec![QUIC_ALPN_AND_SERVER_NAME.into()], rustls::client::Resumption::disabled());
    Ok(ClientConfig::new(Arc::new(QuicClientConfig::try_from(tls).map_err(io::Error::other)?)))
}

/// Returns the settings for a connection whose round trip probes have measured as `delay`. The initial estimate is
/// twice that, because QUIC's first packets are ten times as large as probes.
pub(super) fn transport(delay: Duration) -> Arc<TransportConfig> {
    let (mut config, mut acks) = (TransportConfig::default(), AckFrequencyConfig::default());
    acks.max_ack_delay(Some(QUIC_ACK_DELAY_MAX));
    config
        .initial_rtt(INITIAL_ROUND_TRIP_MIN.max(2 * delay))
        .max_idle_timeout(Some(QUIC_IDLE_TIMEOUT_MS.into()));
    config.max_concurrent_bidi_streams(1_u8.into()).max_concurrent_uni_streams(0_u8.into());
    // On a long path, any number of packets may overtake one, so loss is detected only by time. An unmeasured path may
    // be long.
    if delay > FAST || delay.is_zero() {
        config.packet_threshold(u32::MAX).time_threshold(PACKET_LOST_AFTER_ROUND_TRIPS);
        acks.reordering_threshold(0_u8.into());
    }
    config.ack_frequency_config(Some(acks));
    config.datagram_receive_buffer_size(None);
    config
        .receive_window(UNAUTHENTICATED_RECEIVE_WINDOW)
        .stream_receive_window(AUTHENTICATED_RECEIVE_WINDOW)
        .send_window(AUTHENTICATED_RECEIVE_WINDOW.into());
    // All datagrams have at most 1,200 bytes, which every network carries. Loss would spoil MTU discovery.
    config.mtu_discovery_config(None).congestion_controller_factory(Arc::new(LossTolerantCubicFactory));
    Arc::new(config)
}

/// Makes connection identifiers that begin with the [`QUIC_CONNECTION_ID_PREFIX`].
struct PrefixedConnectionIdGenerator;

impl ConnectionIdGenerator for PrefixedConnectionIdGenerator {
    fn generate_cid(&mut self) -> ConnectionId {
        use std::hash::{BuildHasher, RandomState};
        ConnectionId::new(
            &[&QUIC_CONNECTION_ID_PREFIX[..], &RandomState::new().hash_one(()).to_le_bytes()].concat(),
        )
    }

    fn cid_len(&self) -> usize {
        QUIC_CONNECTION_ID_PREFIX.len() + size_of::<u64>()
    }

    fn cid_lifetime(&self) -> Option<Duration> {
        None
    }
}

struct MachineClock;

impl TimeSource for MachineClock {
    fn now(&self) -> SystemTime {
        clock::wall()
    }
}

/// Accepts any server, as TCP does. The handshake of the link then proves who has answered, and encrypts the frames.
#[derive(Debug)]
struct AcceptAnyServerVerifier;

impl ServerCertVerifier for AcceptAnyServerVerifier {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Err(rustls::PeerIncompatible::Tls13RequiredForQuic.into())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        vec![SignatureScheme::ED25519]
    }
}
