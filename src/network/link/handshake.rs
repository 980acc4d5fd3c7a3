//! Turns a connected stream into a link: preamble, keys, HELLO.

use std::io;
use std::sync::Arc;

use bytes::BytesMut;
use rumormq_gossip::NodeName;
use rumormq_gossip::seal::LinkPsk;
use rumormq_machine::pki::revocation::CertificateId;
use rumormq_wire::frame::{self, FrameError, LinkFrame};
use rumormq_wire::kind;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio_rustls::rustls;

use super::hello::{self, HelloError, LinkHello};
use super::identity::CertifiedNodeNames;
use super::preamble::{LinkSecurityPreamble, PreambleError};
use super::secure::{
    self, NOISE_HANDSHAKE_MESSAGE_LEN, NoiseInitiator, RecordOpener, RecordSealer, SecureChannel,
    SecureChannelError, respond_to_noise_handshake,
};
use super::tls::{LinkStream, LinkTls};

/// The credentials that both ends must have in common.
#[derive(Clone)]
pub struct LinkCredentials {
    /// Name of the cluster.
    pub cluster: String,
    /// Keys of the accepted cookies; the first one is used. Empty on a trusted network.
    pub psks: Vec<LinkPsk>,
    /// This node's certificate and the authorities for those of others, if links use TLS.
    pub tls: Option<Arc<LinkTls>>,
}

impl LinkCredentials {
    /// Returns the bytes that one end sends in a handshake with this HELLO, without those of encryption.
    pub fn handshake_len(&self, hello: &LinkHello) -> usize {
        let mut body = Vec::new();
        hello.encode(&mut body);
        let proof = if self.psks.is_empty() { 0 } else { NOISE_HANDSHAKE_MESSAGE_LEN };
        LinkSecurityPreamble::LEN + proof + frame::HEAD_LEN + body.len()
    }

    fn preamble(&self) -> LinkSecurityPreamble {
        LinkSecurityPreamble::new(self.tls.is_some(), !self.psks.is_empty())
    }
}

/// The reason why a stream did not become a link. All but the last two are the peer's fault.
#[derive(Debug, thiserror::Error)]
pub enum HandshakeError {
    /// The stream did not begin with the expected preamble.
    #[error(transparent)]
    Preamble(#[from] PreambleError),
    /// The peer does not have the key, or its records cannot be decrypted.
    #[error(transparent)]
    Secure(#[from] SecureChannelError),
    /// The peer shows no valid certificate, or refuses the certificate of this node.
    #[error("TLS with the peer fails: {}", rumormq_machine::pki::explain_tls_error(.0))]
    Tls(rustls::Error),
    /// The peer's certificate belongs to another node.
    #[error("the peer calls itself {name}, and its certificate is for {identity}")]
    OtherNode {
        /// The name in the peer's HELLO.
        name: NodeName,
        /// The nodes that the certificate is for.
        identity: CertifiedNodeNames,
    },
    /// The peer's first frame is not valid.
    #[error(transparent)]
    Frame(#[from] FrameError),
    /// The peer's first frame is not HELLO.
    #[error("the peer began with a frame of type {0}")]
    NotHello(u8),
    /// The peer's HELLO is not acceptable.
    #[error(transparent)]
    Hello(#[from] HelloError),
    /// Another node than the wanted one has answered. It may have got the address since.
    #[error("{0} has answered, and is not the wanted node")]
    Unwanted(NodeName),
    /// The connection failed.
    #[error("the connection failed: {0}")]
    Io(io::Error),
}

impl From<io::Error> for HandshakeError {
    /// Errors of TLS arrive as errors of the stream.
    fn from(error: io::Error) -> HandshakeError {
        match error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>()) {
            Some(inner) => HandshakeError::Tls(inner.clone()),
            None => HandshakeError::Io(error),
        }
    }
}

impl HandshakeError {
    /// Returns the value of the `reason` label of `gossip_rejected_total`, or `None` if the peer is not to blame.
    pub fn rejection(&self) -> Option<&'static str> {
        match self {
            HandshakeError::Preamble(PreambleError::Unknown)
            | HandshakeError::NotHello(_)
            | HandshakeError::Frame(_) => Some("link_malformed"),
            HandshakeError::Preamble(_) => Some("link_mode"),
            HandshakeError::Tls(_) => Some("link_tls"),
            HandshakeError::OtherNode { .. } => Some("link_other_node"),
            HandshakeError::Secure(_) => Some("link_wrong_key"),
            HandshakeError::Hello(HelloError::OtherCluster { .. }) => Some("link_other_cluster"),
            HandshakeError::Hello(HelloError::NoCommonProtocol { .. }) => Some("link_no_common_protocol"),
            HandshakeError::Hello(_) => Some("link_hello"),
            HandshakeError::Unwanted(_) | HandshakeError::Io(_) => None,
        }
    }
}

/// A stream after the handshake, with the peer's HELLO.
pub struct EstablishedStream<S> {
    /// The stream.
    pub stream: LinkStream<S>,
    /// Encrypts outgoing frames. `None` on a trusted network and with TLS.
    pub sealer: Option<RecordSealer>,
    /// Decrypts incoming frames.
    pub opener: Option<RecordOpener>,
    /// The bytes that were read after the HELLO, as they arrived.
    pub input: BytesMut,
    /// The bytes after the HELLO that are decrypted already.
    pub plain: Vec<u8>,
    /// The peer's HELLO.
    pub hello: LinkHello,
    /// The protocol version of the link.
    pub protocol: u16,
    /// The peer's certificate with TLS, and those that lead to its authority.
    pub certificates: Box<[CertificateId]>,
}

/// Runs the handshake from either end. `hello` is called when the keys are agreed on, so that its content is fresh.
pub async fn shake_hands<S: AsyncRead + AsyncWrite + Unpin>(
    mut stream: S,
    dialled: bool,
    credentials: &LinkCredentials,
    hello: impl FnOnce() -> LinkHello,
) -> Result<EstablishedStream<S>, HandshakeError> {
    let theirs = exchange_preambles(&mut stream, credentials).await?;
    handshake_after_preambles(stream, theirs, dialled.then_some(&|_| true), credentials, hello).await
}

/// Sends this node's preamble, and returns that of the peer.
pub async fn exchange_preambles(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    credentials: &LinkCredentials,
) -> Result<[u8; LinkSecurityPreamble::LEN], HandshakeError> {
    stream.write_all(&credentials.preamble().bytes()).await?;
    let mut theirs = [0; LinkSecurityPreamble::LEN];
    stream.read_exact(&mut theirs).await?;
    Ok(theirs)
}

/// Returns whether the node that has dialled wants a link to the node with this HELLO.
pub type Accepts<'a> = &'a (dyn Fn(&LinkHello) -> bool + Sync);

/// Like [`shake_hands`], after [`exchange_preambles`] has returned `theirs`.
///
/// `accepts` is given if this node has dialled. It sends its own HELLO only to a node that it accepts,
/// because that node would replace a working link with the new one.
pub async fn handshake_after_preambles<S: AsyncRead + AsyncWrite + Unpin>(
    stream: S,
    theirs: [u8; LinkSecurityPreamble::LEN],
    accepts: Option<Accepts<'_>>,
    credentials: &LinkCredentials,
    hello: impl FnOnce() -> LinkHello,
) -> Result<EstablishedStream<S>, HandshakeError> {
    let (mut established, mine) = match accepts {
        None => {
            let mut mine = None;
            let established = handshake_until_peer_hello(stream, theirs, false, credentials, || {
                Some(mine.insert(hello()).clone())
            })
            .await?;
            (established, mine)
        }
        Some(accepts) => {
            let mut established =
                handshake_until_peer_hello(stream, theirs, true, credentials, || None).await?;
            if !accepts(&established.hello) {
                return Err(HandshakeError::Unwanted(established.hello.incarnation_id.name));
            }
            let mine = hello();
            send_hello(&mut established.stream, &mut established.sealer, &mine).await?;
            (established, Some(mine))
        }
    };
    if let Some(mine) = &mine {
        established.protocol = hello::negotiate_protocol_version(mine, &established.hello)?;
    }
    Ok(established)
}

async fn send_hello(
    stream: &mut (impl AsyncWrite + Unpin),
    sealer: &mut Option<RecordSealer>,
    hello: &LinkHello,
) -> Result<(), HandshakeError> {
    let mut out = Vec::new();
    frame::append(&mut out, kind::HELLO, false, |out| hello.encode(out))?;
    if let Some(sealer) = sealer {
        let plain = std::mem::take(&mut out);
        sealer.seal(&plain, &mut out)?;
    }
    stream.write_all(&out).await?;
    Ok(stream.flush().await?)
}

/// Returns the HELLO of a node that this one has dialled, and closes the stream. That node learns nothing of this one.
pub async fn probe_peer_hello<S: AsyncRead + AsyncWrite + Unpin>(
    mut stream: S,
    credentials: &LinkCredentials,
) -> Result<LinkHello, HandshakeError> {
    let theirs = exchange_preambles(&mut stream, credentials).await?;
    let hello = handshake_until_peer_hello(stream, theirs, true, credentials, || None).await?.hello;
    match hello.cluster == credentials.cluster {
        true => Ok(hello),
        false => {
            Err(HelloError::OtherCluster { mine: credentials.cluster.clone(), theirs: hello.cluster }.into())
        }
    }
}

/// Runs the handshake until the peer's HELLO has arrived. If `hello` returns this node's HELLO, that is sent first.
async fn handshake_until_peer_hello<S: AsyncRead + AsyncWrite + Unpin>(
    stream: S,
    theirs: [u8; LinkSecurityPreamble::LEN],
    dialled: bool,
    credentials: &LinkCredentials,
    hello: impl FnOnce() -> Option<LinkHello>,
) -> Result<EstablishedStream<S>, HandshakeError> {
    let preamble = credentials.preamble();
    preamble.expect(&theirs)?;
    let mut certificates = Box::default();
    let (mut stream, identity, binding) = match &credentials.tls {
        None => (LinkStream::Clear(stream), None, Vec::new()),
        Some(tls) => {
            let encrypted = tls.shake_hands(stream, dialled).await?;
            certificates = encrypted.certificates;
            let stream = LinkStream::Tls(Box::new(encrypted.stream));
            (stream, Some(encrypted.identity), encrypted.binding.to_vec())
        }
    };
    let prologue = secure::prologue(preamble, &credentials.cluster, &binding);
    let channel = prove_cookie(&mut stream, dialled, &prologue, &credentials.psks).await?;
    // With TLS, only the proof of the cookie is needed, not the keys.
    let channel = channel.filter(|_| identity.is_none());
    let (mut sealer, mut opener) = channel.map(|channel| (channel.sealer, channel.opener)).unzip();

    match hello() {
        Some(mine) => send_hello(&mut stream, &mut sealer, &mine).await?,
        None => stream.flush().await?,
    }

    let (mut input, mut plain) = (BytesMut::new(), Vec::new());
    let hello = loop {
        if stream.read_buf(&mut input).await? == 0 {
            return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
        }
        decrypt_received_into(&mut opener, &mut input, &mut plain)?;
        if let Some((frame, length)) = LinkFrame::parse(&plain)? {
            if frame.kind != kind::HELLO {
                return Err(HandshakeError::NotHello(frame.kind));
            }
            let hello = LinkHello::decode(frame.body)?;
            plain.drain(..length);
            break hello;
        }
        if plain.len() + input.len() > hello::HELLO_LEN_MAX + frame::HEAD_LEN + 4096 {
            return Err(HelloError::TooLong(plain.len()).into());
        }
    };
    if let Some(identity) = identity
        && !identity.names(&hello.incarnation_id.name)
    {
        return Err(HandshakeError::OtherNode { name: hello.incarnation_id.name, identity });
    }
    let protocol = hello.protocol.max;
    Ok(EstablishedStream { stream, sealer, opener, input, plain, hello, protocol, certificates })
}

/// Proves with a Noise handshake that both ends have a cookie in common, and returns its keys. Does nothing without
/// cookies.
async fn prove_cookie<S: AsyncRead + AsyncWrite + Unpin>(
    stream: &mut S,
    dialled: bool,
    prologue: &[u8],
    psks: &[LinkPsk],
) -> Result<Option<SecureChannel>, HandshakeError> {
    let Some(first) = psks.first() else { return Ok(None) };
    let mut message = [0; NOISE_HANDSHAKE_MESSAGE_LEN];
    if !dialled {
        stream.read_exact(&mut message).await?;
        let (reply, channel) = respond_to_noise_handshake(prologue, psks, &message)?;
        stream.write_all(&reply).await?;
        stream.flush().await?;
        return Ok(Some(channel));
    }
    let (initiator, proof) = NoiseInitiator::new(prologue, first)?;
    stream.write_all(&proof).await?;
    stream.flush().await?;
    match stream.read_exact(&mut message).await {
        Ok(_) => Ok(Some(initiator.finish(&message)?)),
        // A responder that does not accept the cookie closes the connection.
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Err(SecureChannelError::Refused.into()),
        Err(error) => Err(error.into()),
    }
}

/// Moves the received bytes into `plain`, and decrypts them if the link is encrypted.
pub fn decrypt_received_into(
    opener: &mut Option<RecordOpener>,
    input: &mut BytesMut,
    plain: &mut Vec<u8>,
) -> Result<(), SecureChannelError> {
    match opener {
        None => {
            plain.extend_from_slice(input);
            input.clear();
        }
        Some(opener) => {
            let used = opener.open(input, plain)?;
            bytes::Buf::advance(input, used);
        }
    }
    Ok(())
}
