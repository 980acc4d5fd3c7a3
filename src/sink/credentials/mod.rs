//! The secrets and certificates of a sink. They are read for each new connection, so they can be replaced at any time.

mod literal;
mod redaction;
mod reference;
#[cfg(test)]
mod tests;

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine};
use hyper::HeaderMap;
use tokio_rustls::rustls::ClientConfig;
use zeroize::Zeroizing;

pub(super) use self::literal::literal_secrets;
pub(super) use self::redaction::SecretRedactor;
pub(super) use self::reference::{
    ResolvedSecretReferences, URL_ESCAPED_CHARS, replace_references, secret_references_in,
};
use rumormq_machine::http_client::ServiceHeaders;
use rumormq_machine::pki::{self, ServerCheck};
use rumormq_machine::text_file::{self, TextFileKind};

/// The places of a sink's secrets and certificates.
#[derive(Clone)]
pub(super) struct SinkCredentials {
    pub username: Option<String>,
    pub password: Option<SinkSecretSource>,
    pub token: Option<SinkSecretSource>,
    pub header_file: Option<PathBuf>,
    pub ca_file: Option<PathBuf>,
    /// The check against `ca_file`. With the system's authorities, the check is the standard one.
    pub server_check: ServerCheck,
    /// The certificate and its key.
    pub identity: Option<(PathBuf, PathBuf)>,
    /// The secrets to which the address and the headers refer.
    pub references: Vec<SinkSecretSource>,
    /// The gate for all of these, if the sink is one of the cluster's configuration.
    pub gate: Option<Arc<dyn SecretAccessPolicy>>,
}

/// The place of a secret.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SinkSecretSource {
    /// A file. A password or a token is its first line.
    File(PathBuf),
    Variable(String),
}

/// A limit on the files and variables that a sink may read.
pub trait SecretAccessPolicy: Send + Sync {
    /// Returns the reason why a secret must not be read, if there is one. It blocks.
    fn check(&self, secret: &SinkSecretSource, usage: SecretUse) -> Result<(), String>;
}

/// The use of a file or variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SecretUse {
    /// The server gets its content.
    Sent,
    /// The certificate or the key of a TLS client. The server sees proof of the key, and not the key.
    Identity,
    /// The certificates that a server is checked against. Nothing of them is sent.
    Authorities,
}

/// The content of a sink's secrets and certificates.
pub(super) struct SinkSecrets {
    pub username: Option<String>,
    pub password: Option<Zeroizing<String>>,
    pub token: Option<Zeroizing<String>>,
    pub headers: ServiceHeaders,
    pub tls: ClientConfig,
    pub references: ResolvedSecretReferences,
}

impl SinkCredentials {
    /// Reads the files and variables. It blocks.
    pub fn read(&self) -> Result<SinkSecrets, String> {
        if let Some(gate) = &self.gate {
            self.all().try_for_each(|(secret, usage)| gate.check(&secret, usage))?;
        }
        let headers = self.header_file.as_ref().map(|path| {
            let text = text_file::read(path, TextFileKind::SECRET).map_err(|error| error.to_string());
            let headers =
                text.and_then(|text| ServiceHeaders::parse(&text).map_err(|error| error.to_string()));
            headers.map_err(|reason| format!("cannot use {}: {reason}", path.display()))
        });
        let tls = match &self.ca_file {
            Some(path) => {
                pki::client_config_with_server_check(path, self.server_check, self.identity.as_ref())
            }
            None => pki::client_config(None, self.identity.as_ref()),
        };
        Ok(SinkSecrets {
            username: self.username.clone(),
            password: self.password.as_ref().map(SinkSecretSource::read).transpose()?,
            token: self.token.as_ref().map(SinkSecretSource::read).transpose()?,
            headers: headers.transpose()?.unwrap_or_default(),
            tls: tls.map_err(|error| error.to_string())?,
            references: ResolvedSecretReferences::read(&self.references)?,
        })
    }

    /// Returns all files and variables that are read, each with its use.
    fn all(&self) -> impl Iterator<Item = (SinkSecretSource, SecretUse)> {
        // A new field does not compile until it is listed here.
        let SinkCredentials {
            username: _,
            password,
            token,
            header_file,
            ca_file,
            server_check: _,
            identity,
            references,
            gate: _,
        } = self;
        let file = |path: &PathBuf| SinkSecretSource::File(path.clone());
        let sent =
            password.iter().chain(token).chain(references).cloned().chain(header_file.iter().map(file));
        let identity = identity.iter().flat_map(|(certificate, key)| [certificate, key]);
        sent.map(|secret| (secret, SecretUse::Sent))
            .chain(identity.map(move |path| (file(path), SecretUse::Identity)))
            .chain(ca_file.iter().map(move |path| (file(path), SecretUse::Authorities)))
    }
}

impl SinkSecrets {
    /// Returns what hides these secrets in the answers of a target.
    pub fn redaction(&self) -> SecretRedactor {
        let login = self.username.as_ref().zip(self.password.as_deref());
        let basic = login.map(|(user, password)| BASE64_STANDARD.encode(format!("{user}:{password}")));
        let headers = HeaderMap::from(self.headers.clone());
        // The secret of a header may follow a scheme.
        let of_headers = headers.values().filter_map(|value| value.to_str().ok()?.rsplit(' ').next());
        let own = self.password.iter().chain(&self.token).map(|secret| secret.trim());
        SecretRedactor::of(own.chain(basic.as_deref()).chain(of_headers).chain(self.references.values()))
    }
}

impl SinkSecretSource {
    /// Returns the secret that the keys `NAME_file` and `NAME_env` give.
    pub(super) fn of(
        name: &str,
        file: &Option<PathBuf>,
        variable: &Option<String>,
    ) -> Result<Option<SinkSecretSource>, String> {
        match (file, variable) {
            (Some(_), Some(_)) => Err(format!("give {name}_file or {name}_env, and not both")),
            _ => Ok(file
                .clone()
                .map(SinkSecretSource::File)
                .or(variable.clone().map(SinkSecretSource::Variable))),
        }
    }

    fn read(&self) -> Result<Zeroizing<String>, String> {
        let secret = match self {
            SinkSecretSource::File(path) => {
                let line = text_file::read_first_line(path).map_err(|error| error.to_string());
                let line = line.and_then(|line| {
                    String::from_utf8(line).map_err(|_| "it is not UTF-8: save the file as UTF-8".to_owned())
                });
                line.map_err(|reason| format!("cannot read {}: {reason}", self.shown_name()))
            }
            SinkSecretSource::Variable(name) => std::env::var(name)
                .map_err(|_| format!("the environment has no variable {}", self.shown_name())),
        };
        secret.map(Zeroizing::new)
    }

    /// Returns the name of the file or variable, unless it may be the secret itself, typed in place of its name.
    fn shown_name(&self) -> String {
        let is_usual = |name: &str| {
            name.bytes()
                .all(|it| it.is_ascii_uppercase() || it == b'_' || it.is_ascii_digit() && name.contains('_'))
        };
        match self {
            SinkSecretSource::File(path)
                if path.exists() || path.parent().is_some_and(|it| it != Path::new("/") && it.is_dir()) =>
            {
                path.display().to_string()
            }
            SinkSecretSource::File(path) if path.is_absolute() && path.components().count() > 2 => {
                path.display().to_string()
            }
            SinkSecretSource::Variable(name) if is_usual(name) || std::env::var_os(name).is_some() => {
                name.clone()
            }
            _ => {
                "*** (not shown, because it may be the secret itself: give the name of its file or variable)"
                    .to_owned()
            }
        }
    }
}

impl fmt::Display for SinkSecretSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SinkSecretSource::File(_) => write!(f, "the file {}", self.shown_name()),
            SinkSecretSource::Variable(_) => write!(f, "the variable {}", self.shown_name()),
        }
    }
}
