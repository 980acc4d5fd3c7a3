//! Certificates, keys and authorities, mostly for TLS: it reads them from PEM files, and reads names and times from
//! certificates.
//!
//! It must not know the purpose of a connection.

pub mod certificate;
pub mod files;
pub mod public_key;
pub mod revocation;

mod chain;
mod client;
mod handshake_failure;
mod pem;
mod server_check;

use std::sync::Arc;

pub use chain::{complete_chain_from_pool, has_issuer, is_root};
pub use client::{ClientTlsError, client_config, client_config_with, client_config_with_server_check};
pub use files::PkiFileError;
pub use handshake_failure::{explain_bridge_tls_error, explain_client_tls_error, explain_tls_error};
pub use server_check::ServerCheck;
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};

/// Returns the cryptography for TLS. The library deprecates it, because it has no key exchange that resists quantum
/// computers. But it builds in seconds, and needs only a C compiler.
#[allow(deprecated)]
pub fn tls_cryptography() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}
