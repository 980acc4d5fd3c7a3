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

pub use chain::{completed, has_issuer, is_root};
pub use client::{ClientTlsError, checking_client_config, client_config, client_config_with};
pub use files::PkiFileError;
pub use handshake_failure::{explain, explain_to_bridge, explain_to_client};
pub use server_check::ServerCheck;
use tokio_rustls::rustls::crypto::{CryptoProvider, ring};

/// Returns the cryptography for TLS. The library deprecates it, because it has no key exchange that resists quantum
/// computers. But it builds in seconds, and needs only a C compiler.
#[allow(deprecated)]
pub fn tls_cryptography() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}
