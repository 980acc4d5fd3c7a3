//! The certificates with which a node connects to other servers.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use tokio_rustls::rustls::client::WantsClientCert;
use tokio_rustls::rustls::{ClientConfig, ConfigBuilder, RootCertStore, WantsVerifier};

use super::server_check::{LenientServerCertVerifier, ServerCheck};
use super::{PkiFileError, files, tls_cryptography};

/// The reason why the files of a client cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ClientTlsError {
    /// A file cannot be used.
    #[error(transparent)]
    File(#[from] PkiFileError),
    /// The certificate and the key do not fit.
    #[error(transparent)]
    Unfit(#[from] tokio_rustls::rustls::Error),
}

/// Reads the authorities, and the client's certificate and key if it has any. Without a file, the authorities are those of
/// the system.
pub fn client_config(
    ca_file: Option<&Path>,
    identity: Option<&(PathBuf, PathBuf)>,
) -> Result<ClientConfig, ClientTlsError> {
    let mut roots = RootCertStore::empty();
    match ca_file {
        Some(path) => roots = files::authorities(path, "tls_ca_file")?,
        None => _ = roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs),
    }
    client_config_with(roots, identity)
}

/// Like [`client_config`], with these authorities.
pub fn client_config_with(
    roots: RootCertStore,
    identity: Option<&(PathBuf, PathBuf)>,
) -> Result<ClientConfig, ClientTlsError> {
    with_identity(builder()?.with_root_certificates(roots), identity)
}

/// Like [`client_config`], and checks the server against the certificates in `trusted` in this way.
pub fn client_config_with_server_check(
    trusted: &Path,
    check: ServerCheck,
    identity: Option<&(PathBuf, PathBuf)>,
) -> Result<ClientConfig, ClientTlsError> {
    if check == ServerCheck::Standard {
        return client_config(Some(trusted), identity);
    }
    let verifier = Arc::new(LenientServerCertVerifier::read(trusted, check)?);
    with_identity(builder()?.dangerous().with_custom_certificate_verifier(verifier), identity)
}

fn builder() -> Result<ConfigBuilder<ClientConfig, WantsVerifier>, ClientTlsError> {
    Ok(ClientConfig::builder_with_provider(tls_cryptography()).with_safe_default_protocol_versions()?)
}

fn with_identity(
    builder: ConfigBuilder<ClientConfig, WantsClientCert>,
    identity: Option<&(PathBuf, PathBuf)>,
) -> Result<ClientConfig, ClientTlsError> {
    let Some((certificate, key)) = identity else { return Ok(builder.with_no_client_auth()) };
    let (chain, key) =
        (files::chain(certificate, "tls_certificate_file")?, files::private_key(key, "tls_key_file")?);
    Ok(builder.with_client_auth_cert(chain, key)?)
}
