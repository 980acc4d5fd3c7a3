//! Links with TLS. Both ends show a certificate of an authority that the other end trusts.
//!
//! Only TLS 1.3 is used, because all nodes know it. Sessions are not resumed, so that each link is checked
//! against the files as they were last read.

use std::io;
use std::path::PathBuf;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, SystemTime};

use rumormq_gossip::NodeName;
use rumormq_machine::clock;
use rumormq_machine::pki::revocation::{CertificateId, RevokedCertificates};
use rumormq_machine::pki::{PkiFileError, certificate, files, tls_cryptography};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, ReadBuf};
use tokio::time::timeout;
use tokio_rustls::rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use tokio_rustls::rustls::client::{Resumption, verify_server_cert_signed_by_trust_anchor};
use tokio_rustls::rustls::crypto::{
    WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature,
};
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use tokio_rustls::rustls::server::danger::ClientCertVerifier;
use tokio_rustls::rustls::server::{NoServerSessionStorage, ParsedCertificate, WebPkiClientVerifier};
use tokio_rustls::rustls::version::TLS13;
use tokio_rustls::rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, Error as TlsError, RootCertStore, ServerConfig,
    SignatureScheme,
};
use tokio_rustls::{TlsAcceptor, TlsConnector, TlsStream};

use super::connection::Halves;
use super::identity::CertifiedNodeNames;

/// The label of the value that both ends derive from a TLS session. It binds the proof of the cookie to the session.
const TLS_CHANNEL_BINDING_LABEL: &[u8] = b"EXPORTER-rumormq-link";

/// Time for a refused peer to read the reason.
const TLS_REFUSAL_LINGER: Duration = Duration::from_millis(500);

/// The files for links with TLS, in PEM.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkTlsFiles {
    /// The node's certificate, followed by those that lead to an authority that the other nodes trust.
    pub certificate: PathBuf,
    /// The private key of the node's certificate.
    pub key: PathBuf,
    /// The authorities whose nodes are accepted.
    pub ca: PathBuf,
    /// The lists of revoked node certificates. `None` if there are none.
    pub crl: Option<PathBuf>,
}

/// The reason why the files cannot be used. The operator must correct them.
#[derive(Debug, thiserror::Error)]
pub enum LinkTlsError {
    /// A file cannot be used.
    #[error(transparent)]
    File(#[from] PkiFileError),
    /// Certificate and key are not a pair, or the other nodes would refuse the certificate.
    #[error("nodes cannot use the certificate {} with the key {}: {reason}; give both with --cluster-tls-certificate-file and --cluster-tls-key-file", files.certificate.display(), files.key.display())]
    Unfit {
        /// The files.
        files: LinkTlsFiles,
        /// The reason.
        reason: String,
    },
    /// The certificate is for other nodes.
    #[error(
        "the certificate {} is for {identity}, not for {node}: it needs the host of the node's name as a DNS name or an \
         address, or the URI rumormq:{node}, among its alternative names",
        path.display()
    )]
    OtherNode {
        /// The certificate's file.
        path: PathBuf,
        /// The nodes that the certificate is for.
        identity: CertifiedNodeNames,
        /// The name of this node.
        node: NodeName,
    },
}

/// The certificates and keys for handshakes, as the files were when they were last read.
pub struct LinkTls {
    connector: TlsConnector,
    acceptor: TlsAcceptor,
    /// The node certificates that are revoked.
    pub revoked: RevokedCertificates,
    /// The end of the validity of the node's certificate.
    pub expires: Option<SystemTime>,
}

/// A stream with TLS whose peer has shown a certificate.
pub struct TlsPeerStream<S> {
    /// The stream.
    pub stream: TlsStream<S>,
    /// The nodes that the peer's certificate is for.
    pub identity: CertifiedNodeNames,
    /// The peer's certificate, and those that lead to its authority.
    pub certificates: Box<[CertificateId]>,
    /// A value that is the same at both ends, and different in every session.
    pub binding: [u8; 32],
}

impl LinkTls {
    /// Reads the files of the node `me`, and checks that its peers will accept them.
    pub fn load(files: &LinkTlsFiles, me: &NodeName) -> Result<LinkTls, LinkTlsError> {
        let tls = LinkTls::load_unchecked(files)?;
        let identity = CertifiedNodeNames::of(&tls.1);
        if identity.names(me) {
            return Ok(tls.0);
        }
        Err(LinkTlsError::OtherNode { path: files.certificate.clone(), identity, node: me.clone() })
    }

    /// Reads the files without checking which node they are for. Returns them with the node's certificate.
    fn load_unchecked(files: &LinkTlsFiles) -> Result<(LinkTls, CertificateDer<'static>), LinkTlsError> {
        let unfit = |reason: String| LinkTlsError::Unfit { files: files.clone(), reason };
        let chain = files::chain(&files.certificate, "--cluster-tls-certificate-file")?;
        let key = files::private_key(&files.key, "--cluster-tls-key-file")?;
        let roots = Arc::new(files::authorities(&files.ca, "--cluster-tls-ca-file")?);
        let provider = tls_cryptography();
        let mut clients = WebPkiClientVerifier::builder_with_provider(roots.clone(), provider.clone());
        let mut revoked = RevokedCertificates::default();
        if let Some(path) = &files.crl {
            let read = files::revocation_lists(path, "--cluster-tls-crl-file")?;
            // Authorities without a list do not revoke certificates.
            clients = clients.with_crls(read.lists).allow_unknown_revocation_status();
            revoked = read.revoked;
        }
        let clients = clients.build().map_err(|error| unfit(error.to_string()))?;
        let algorithms = provider.signature_verification_algorithms;
        let unrevoked = files.crl.is_some().then(|| clients.clone());
        let servers = Arc::new(AnyNameCertVerifier { roots, algorithms, unrevoked });

        let (own, intermediates) = chain.split_first().ok_or_else(|| unfit("there is none".to_owned()))?;
        if let Some(warning) = certificate::validity_warning(own, clock::wall()) {
            tracing::warn!("the certificate in {} {warning}: replace the file", files.certificate.display());
        }
        let now = UnixTime::now();
        let checks = [
            servers.verify(own, intermediates, now),
            clients.verify_client_cert(own, intermediates, now).map(drop),
        ];
        if let Some(error) =
            checks.into_iter().filter_map(Result::err).find(|error| !is_validity_period_error(error))
        {
            let hint = "it has to be of an authority in --cluster-tls-ca-file, for servers and for clients";
            return Err(unfit(format!("{error}; {hint}")));
        }
        let own = own.clone();

        let mut server = ServerConfig::builder_with_provider(provider.clone())
            .with_protocol_versions(&[&TLS13])
            .map_err(|error| unfit(error.to_string()))?
            .with_client_cert_verifier(clients)
            .with_single_cert(chain.clone(), key.clone_key())
            .map_err(|error| unfit(error.to_string()))?;
        server.session_storage = Arc::new(NoServerSessionStorage {});
        server.send_tls13_tickets = 0;
        let mut client = ClientConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])
            .map_err(|error| unfit(error.to_string()))?
            .dangerous()
            .with_custom_certificate_verifier(servers)
            .with_client_auth_cert(chain, key)
            .map_err(|error| unfit(error.to_string()))?;
        client.resumption = Resumption::disabled();
        client.enable_sni = false;
        let (connector, acceptor) = (Arc::new(client).into(), Arc::new(server).into());
        let tls =
            LinkTls { connector, acceptor, revoked, expires: certificate::expiry(&own).map(|it| it.at) };
        Ok((tls, own))
    }

    /// Runs the TLS handshake from either end. The peer's name is not known yet: it follows with HELLO.
    pub async fn shake_hands<S>(&self, stream: S, dialled: bool) -> io::Result<TlsPeerStream<S>>
    where
        S: AsyncRead + AsyncWrite + Unpin,
    {
        if dialled {
            // The name is neither sent nor compared with anything.
            let nobody = ServerName::IpAddress(std::net::Ipv4Addr::UNSPECIFIED.into());
            let stream = self.connector.connect(nobody, stream).await?;
            let session = stream.get_ref().1;
            let binding = session.export_keying_material([0; 32], TLS_CHANNEL_BINDING_LABEL, None);
            TlsPeerStream::new(TlsStream::Client(stream), binding)
        } else {
            let accepted = self.acceptor.accept(stream).into_fallible().await;
            let stream = match accepted {
                Ok(stream) => stream,
                Err((error, stream)) => {
                    linger_after_refusal(stream).await;
                    return Err(error);
                }
            };
            let session = stream.get_ref().1;
            let binding = session.export_keying_material([0; 32], TLS_CHANNEL_BINDING_LABEL, None);
            TlsPeerStream::new(TlsStream::Server(stream), binding)
        }
    }
}

impl<S> TlsPeerStream<S> {
    fn new(stream: TlsStream<S>, binding: Result<[u8; 32], TlsError>) -> io::Result<TlsPeerStream<S>> {
        let binding = binding.map_err(io::Error::other)?;
        let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
        let shown = chain.first().ok_or_else(|| io::Error::from(io::ErrorKind::InvalidData))?;
        let identity = CertifiedNodeNames::of(shown);
        let certificates = chain.iter().filter_map(CertificateId::of).collect();
        Ok(TlsPeerStream { stream, identity, certificates, binding })
    }
}

/// Keeps the stream open for a moment after the peer's certificate was refused. The peer may still be sending. If the
/// connection were closed at once, the peer's system would drop the alert with the reason.
async fn linger_after_refusal<S: AsyncRead + AsyncWrite + Unpin>(mut stream: S) {
    const UNREAD_MAX: u64 = 64 << 10;
    let until_closed = async {
        stream.shutdown().await?;
        tokio::io::copy(&mut stream.take(UNREAD_MAX), &mut tokio::io::sink()).await
    };
    // The connection ends in either case.
    let _ = timeout(TLS_REFUSAL_LINGER, until_closed).await;
}

/// Accepts any certificate of the authorities. Nodes are dialled at addresses, before their names are known. The names
/// in the certificate are checked after the peer's HELLO.
#[derive(Debug)]
struct AnyNameCertVerifier {
    roots: Arc<RootCertStore>,
    algorithms: WebPkiSupportedAlgorithms,
    /// Checks whether a certificate is revoked, if there are revocation lists. Nodes have certificates for both ends of
    /// a connection, so the check for clients serves for both.
    unrevoked: Option<Arc<dyn ClientCertVerifier>>,
}

impl AnyNameCertVerifier {
    fn verify(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), TlsError> {
        if let Some(unrevoked) = &self.unrevoked {
            unrevoked.verify_client_cert(certificate, intermediates, now)?;
        }
        let certificate = ParsedCertificate::try_from(certificate)?;
        let algorithms = self.algorithms.all;
        verify_server_cert_signed_by_trust_anchor(&certificate, &self.roots, intermediates, now, algorithms)
    }
}

impl ServerCertVerifier for AnyNameCertVerifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, TlsError> {
        self.verify(certificate, intermediates, now).map(|()| ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, TlsError> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, TlsError> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// Returns whether the error concerns only the dates of the certificate. The operator gets a warning for it, because a
/// node whose certificate has expired keeps the links that it has.
fn is_validity_period_error(error: &TlsError) -> bool {
    use CertificateError::{Expired, ExpiredContext, NotValidYet, NotValidYetContext};
    matches!(
        error,
        TlsError::InvalidCertificate(
            Expired | ExpiredContext { .. } | NotValidYet | NotValidYetContext { .. }
        )
    )
}

/// The stream of a link, with or without TLS.
pub enum LinkStream<S> {
    /// Without TLS: frames or encrypted records.
    Clear(S),
    /// With TLS.
    Tls(Box<TlsStream<S>>),
}

/// The reading half of a link's stream.
pub type ReadHalf = Box<dyn AsyncRead + Send + Unpin>;
/// The writing half of a link's stream. Bytes are sent only after a flush.
pub type WriteHalf = Box<dyn AsyncWrite + Send + Unpin>;

impl LinkStream<Halves> {
    /// Divides the stream between a reader and a writer.
    pub fn into_halves(self) -> (ReadHalf, WriteHalf) {
        match self {
            LinkStream::Clear(stream) => stream.into_inner(),
            LinkStream::Tls(stream) => {
                let (read, write) = tokio::io::split(*stream);
                (Box::new(read), Box::new(write))
            }
        }
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncRead for LinkStream<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        match &mut *self {
            LinkStream::Clear(stream) => Pin::new(stream).poll_read(cx, buffer),
            LinkStream::Tls(stream) => Pin::new(stream).poll_read(cx, buffer),
        }
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> AsyncWrite for LinkStream<S> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        match &mut *self {
            LinkStream::Clear(stream) => Pin::new(stream).poll_write(cx, bytes),
            LinkStream::Tls(stream) => Pin::new(stream).poll_write(cx, bytes),
        }
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        match &mut *self {
            LinkStream::Clear(stream) => Pin::new(stream).poll_flush(cx),
            LinkStream::Tls(stream) => Pin::new(stream).poll_flush(cx),
        }
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        match &mut *self {
            LinkStream::Clear(stream) => Pin::new(stream).poll_shutdown(cx),
            LinkStream::Tls(stream) => Pin::new(stream).poll_shutdown(cx),
        }
    }
}
