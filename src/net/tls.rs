//! TLS for clients: certificates and keys from files, and the encrypted stream.

use std::io::{self, IoSlice};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::SystemTime;

use parking_lot::RwLock;
use rumormq_machine::clock;
use rumormq_machine::pki::revocation::{RevokedCertificates, VerifiedClientCertificate};
use rumormq_machine::pki::{
    PkiFileError, certificate, complete_chain_from_pool, files, has_issuer, tls_cryptography,
};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio_rustls::rustls::crypto::ring::Ticketer;
use tokio_rustls::rustls::server::danger::ClientCertVerifier;
use tokio_rustls::rustls::server::{VerifierBuilderError, WebPkiClientVerifier};
use tokio_rustls::rustls::{DEFAULT_VERSIONS, ServerConfig, SupportedProtocolVersion, version};
use tokio_rustls::{TlsAcceptor, server};

use super::opening_error::TransportHandshakeError;
use super::transport::{ClientTransport, TcpTransport};

static ONLY_NEWEST: [&SupportedProtocolVersion; 1] = [&version::TLS13];

/// The files of a node's TLS listeners.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TlsFiles {
    /// The node's certificate, followed by those that lead to an authority that clients trust; PEM.
    pub certificate: PathBuf,
    /// Certificates that complete this chain; PEM.
    pub chain: Option<PathBuf>,
    /// The oldest version that clients may use.
    pub min_version: TlsVersion,
    /// The private key of the first certificate; PEM.
    pub key: PathBuf,
    /// The authorities whose client certificates are accepted; PEM. `None` if clients are not asked for certificates.
    pub client_ca: Option<PathBuf>,
    /// The lists of revoked client certificates. `None` if there are none.
    pub client_crl: Option<PathBuf>,
    /// Whether a certificate is refused if there is no list of its issuer.
    pub client_crl_required: bool,
    /// Whether clients must have a certificate.
    pub client_certificates: ClientCertificates,
}

/// A version of TLS.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TlsVersion {
    /// TLS 1.2.
    #[default]
    V12,
    /// TLS 1.3.
    V13,
}

impl TlsVersion {
    /// All versions.
    pub const ALL: [TlsVersion; 2] = [TlsVersion::V12, TlsVersion::V13];

    /// Returns the number of the version.
    pub fn name(self) -> &'static str {
        match self {
            TlsVersion::V12 => "1.2",
            TlsVersion::V13 => "1.3",
        }
    }
}

/// Whether a client that is asked for a certificate must have one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum ClientCertificates {
    /// Without a certificate the handshake fails.
    Required,
    /// A client without a certificate is accepted without a name. A client with an invalid one is refused.
    Optional,
}

/// The reason why the files cannot be used for a TLS listener. The operator must correct all of these.
#[derive(Debug, thiserror::Error)]
pub enum ListenerTlsFileError {
    /// A file cannot be used.
    #[error(transparent)]
    File(#[from] PkiFileError),
    /// The certificate and the key do not belong together, or are of an unsupported kind.
    #[error("the certificate {} and the key {} cannot be used: {error}; give the key that belongs to the certificate with --tls-key-file", certificate.display(), key.display())]
    Pair {
        /// The file of the certificate.
        certificate: PathBuf,
        /// The file of the key.
        key: PathBuf,
        /// The error.
        error: tokio_rustls::rustls::Error,
    },
}

/// The configuration of handshakes, from the last time the files were read.
pub struct ReloadableTlsConfig(RwLock<TlsConfig>);

/// Files, and what was read from them.
#[derive(Clone)]
pub(crate) struct TlsConfig {
    files: TlsFiles,
    config: Arc<ServerConfig>,
    revoked: Arc<RevokedCertificates>,
    /// The end of the certificate's validity.
    expires: Option<SystemTime>,
}

impl ReloadableTlsConfig {
    /// Reads the files.
    pub fn load(files: TlsFiles) -> Result<ReloadableTlsConfig, ListenerTlsFileError> {
        Ok(ReloadableTlsConfig::new(TlsConfig::read(files)?))
    }

    /// Uses files that were read.
    pub(crate) fn new(read: TlsConfig) -> ReloadableTlsConfig {
        ReloadableTlsConfig(RwLock::new(read))
    }

    /// Reads the files again. Later connections use their contents. After an error nothing has changed.
    pub fn reload(&self) -> Result<(), ListenerTlsFileError> {
        self.replace(self.read_again()?);
        Ok(())
    }

    /// Reads the files again for [`ReloadableTlsConfig::replace`].
    pub(crate) fn read_again(&self) -> Result<TlsConfig, ListenerTlsFileError> {
        let files = self.0.read().files.clone();
        let next = TlsConfig::read(files)?;
        self.check_renewal(&next).map(|()| next)
    }

    /// Checks that a configuration may replace the present one.
    pub(crate) fn check_renewal(&self, next: &TlsConfig) -> Result<(), ListenerTlsFileError> {
        Ok(files::check_certificate_renewal(&next.files.certificate, self.0.read().expires, next.expires)?)
    }

    /// Uses a configuration for all later connections.
    pub(crate) fn replace(&self, read: TlsConfig) {
        *self.0.write() = read;
    }

    /// Returns the client certificates that are revoked. New connections with them are refused.
    pub fn revoked(&self) -> Arc<RevokedCertificates> {
        self.0.read().revoked.clone()
    }

    /// Returns the present configuration for a handshake.
    pub(crate) fn acceptor(&self) -> TlsAcceptor {
        TlsAcceptor::from(self.0.read().config.clone())
    }

    /// Runs the handshake with a client.
    pub(super) async fn accept(&self, stream: TcpTransport) -> Result<TlsStream, TransportHandshakeError> {
        let stream = self.acceptor().accept(stream).await.map_err(TransportHandshakeError::Tls)?;
        let shown = stream.get_ref().1.peer_certificates();
        let certificate = shown.map(|chain| Arc::new(VerifiedClientCertificate::of(chain)));
        Ok(TlsStream { stream, certificate })
    }
}

impl TlsConfig {
    /// Reads these files for [`ReloadableTlsConfig::replace`].
    pub(crate) fn read(files: TlsFiles) -> Result<TlsConfig, ListenerTlsFileError> {
        files.read()
    }

    /// Returns the files.
    pub(crate) fn files(&self) -> &TlsFiles {
        &self.files
    }
}

impl TlsFiles {
    /// Reads the files into a configuration.
    fn read(&self) -> Result<TlsConfig, ListenerTlsFileError> {
        let mut chain = files::chain(&self.certificate, "--tls-certificate-file")?;
        if let Some(path) = &self.chain {
            let (pool, flag) = (files::certificates(path, "--tls-chain-file")?, "--tls-chain-file");
            // Half of a renewal would lock out all clients.
            if chain.len() == 1 && !has_issuer(&pool, &chain[0]) {
                let reason =
                    format!("none of them has issued the certificate in {}", self.certificate.display());
                return Err(PkiFileError::Authorities { path: path.clone(), reason, flag }.into());
            }
            chain = complete_chain_from_pool(chain, pool);
        }
        if let Some(warning) = certificate::validity_warning(&chain[0], clock::wall()) {
            tracing::warn!("the certificate in {} {warning}: replace the file", self.certificate.display());
        }
        let expires = certificate::expiry(&chain[0]).map(|it| it.at);
        let key = files::private_key(&self.key, "--tls-key-file")?;
        let provider = tls_cryptography();
        let pair = |error| ListenerTlsFileError::Pair {
            certificate: self.certificate.clone(),
            key: self.key.clone(),
            error,
        };
        let (verifier, revoked) = self.client_verifier()?;
        let mut config = ServerConfig::builder_with_provider(provider)
            .with_protocol_versions(if self.min_version == TlsVersion::V13 {
                &ONLY_NEWEST
            } else {
                DEFAULT_VERSIONS
            })
            .map_err(pair)?
            .with_client_cert_verifier(verifier)
            .with_single_cert(chain, key)
            .map_err(pair)?;
        // Returning clients prove their identity with a ticket, which saves both sides a signature.
        config.ticketer = Ticketer::new().map_err(pair)?;
        Ok(TlsConfig { files: self.clone(), config: Arc::new(config), revoked: Arc::new(revoked), expires })
    }

    /// Returns the check of client certificates, with those that are revoked.
    fn client_verifier(
        &self,
    ) -> Result<(Arc<dyn ClientCertVerifier>, RevokedCertificates), ListenerTlsFileError> {
        let Some(path) = &self.client_ca else {
            return Ok((WebPkiClientVerifier::no_client_auth(), RevokedCertificates::default()));
        };
        let flag = "--tls-client-ca-file";
        let roots = files::authorities(path, flag)?;
        let provider = tls_cryptography();
        let mut verifier = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider);
        if self.client_certificates == ClientCertificates::Optional {
            verifier = verifier.allow_unauthenticated();
        }
        let mut revoked = RevokedCertificates::default();
        if let Some(path) = &self.client_crl {
            let read = files::revocation_lists(path, "--tls-client-crl-file")?;
            verifier = match self.client_crl_required {
                true => verifier.with_crls(read.lists).only_check_end_entity_revocation(),
                false => verifier.with_crls(read.lists).allow_unknown_revocation_status(),
            };
            revoked = read.revoked;
        }
        let built = verifier.build().map_err(|error| match (&self.client_crl, error) {
            (Some(path), error @ VerifierBuilderError::InvalidCrl(_)) => {
                let (path, flag) = (path.clone(), "--tls-client-crl-file");
                PkiFileError::Lists { path, reason: error.to_string(), flag }
            }
            (_, error) => PkiFileError::Authorities { path: path.clone(), reason: error.to_string(), flag },
        });
        Ok((built?, revoked))
    }
}

/// The encrypted connection of a client. The part of a write that the socket does not accept at once is kept, at most
/// 64 KiB, until [`AsyncWrite::poll_flush`].
pub struct TlsStream {
    stream: server::TlsStream<TcpTransport>,
    certificate: Option<Arc<VerifiedClientCertificate>>,
}

impl ClientTransport for TlsStream {
    fn tune_for_wan_link(&self) {
        self.stream.get_ref().0.tune_for_wan_link();
    }

    fn has_unread(&self) -> bool {
        self.stream.get_ref().0.has_unread()
    }

    fn peer(&self) -> Option<SocketAddr> {
        self.stream.get_ref().0.peer()
    }

    fn certificate(&self) -> Option<&Arc<VerifiedClientCertificate>> {
        self.certificate.as_ref()
    }
}

impl AsyncRead for TlsStream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buffer)
    }
}

impl AsyncWrite for TlsStream {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, slices)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}
