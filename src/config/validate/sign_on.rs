//! The settings for operators at the HTTP API: TLS and single sign-on.

use hyper::header::HeaderName;

use super::invalid_field_error;
use crate::config::{ClientCertificates, Config, ConfigError};
use crate::net::tls::TlsFiles;

impl Config {
    /// Returns the files for `https`, if that is on. Browsers are not asked for certificates.
    pub(crate) fn https_files(&self) -> Result<Option<TlsFiles>, ConfigError> {
        if self.https.is_none() {
            return Ok(None);
        }
        let missing = |flag| ConfigError::NoTlsFile { listener: "https", flag };
        Ok(Some(TlsFiles {
            certificate: self
                .tls_certificate_file
                .clone()
                .ok_or_else(|| missing("--tls-certificate-file"))?,
            key: self.tls_key_file.clone().ok_or_else(|| missing("--tls-key-file"))?,
            chain: self.tls_chain_file.clone(),
            min_version: self.tls_min_version,
            client_ca: None,
            client_crl: None,
            client_crl_required: false,
            client_certificates: ClientCertificates::Optional,
        }))
    }

    /// Returns whether operators may prove their names with JWTs.
    pub(crate) fn accepts_operator_tokens(&self) -> bool {
        self.http_jwt_key_file.is_some() || self.http_jwt_key_url.is_some()
    }

    /// Returns the settings of these two that cannot work, or have no effect.
    pub(super) fn mistakes_in_sign_on(&self) -> Vec<ConfigError> {
        let (has_keys, has_proxies) = (self.accepts_operator_tokens(), !self.http_trusted_proxies.is_empty());
        let keys = "--http-jwt-key-file FILE or --http-jwt-key-url URL";
        let needs = [
            (
                "http_operator_header",
                self.http_operator_header.is_some(),
                has_proxies || has_keys,
                "--http-trusted-proxies NETWORK",
            ),
            (
                "http_role_header",
                self.http_role_header.is_some(),
                self.http_operator_header.is_some() && has_proxies,
                "--http-operator-header NAME and --http-trusted-proxies NETWORK",
            ),
            (
                "http_roles",
                !self.http_roles.is_empty(),
                self.http_role_header.is_some() || self.http_jwt_role_claim.is_some(),
                "--http-role-header NAME or --http-jwt-role-claim NAME",
            ),
            (
                "http_role_separator",
                self.http_role_separator.is_some(),
                self.http_role_header.is_some(),
                "--http-role-header NAME",
            ),
            ("http_jwt_issuer", self.http_jwt_issuer.is_some(), has_keys, keys),
            ("http_jwt_audience", self.http_jwt_audience.is_some(), has_keys, keys),
            ("http_jwt_name_claim", self.http_jwt_name_claim.is_some(), has_keys, keys),
            ("http_jwt_role_claim", self.http_jwt_role_claim.is_some(), has_keys, keys),
        ];
        let idle = needs.into_iter().filter(|(_, is_set, is_met, _)| *is_set && !is_met);
        let idle = idle.map(|(name, _, _, needed)| {
            invalid_field_error(name, format!("it has no effect without {needed}"))
        });
        let headers = [
            ("http_operator_header", &self.http_operator_header),
            ("http_role_header", &self.http_role_header),
        ];
        let invalid = headers.into_iter().filter_map(|(name, header)| {
            let header = header.as_deref().filter(|header| header.parse::<HeaderName>().is_err())?;
            Some(invalid_field_error(
                name,
                format!("{header:?} is not the name of a header, such as X-Forwarded-User"),
            ))
        });
        idle.chain(invalid).chain(self.https_files().err()).collect()
    }
}
