//! The secrets and certificates of a sink. They are read for each new connection, so they can be replaced at any time.

use std::path::PathBuf;

use tokio_rustls::rustls::ClientConfig;
use zeroize::Zeroizing;

use crate::http_client::ServiceHeaders;
use crate::pki;
use crate::text_file::{self, Kind};

/// The places of a sink's secrets and certificates.
#[derive(Clone, Debug)]
pub(super) struct Credentials {
    pub username: Option<String>,
    pub password: Option<Secret>,
    pub token: Option<Secret>,
    pub header_file: Option<PathBuf>,
    pub ca_file: Option<PathBuf>,
    /// The certificate and its key.
    pub identity: Option<(PathBuf, PathBuf)>,
}

#[derive(Clone, Debug)]
pub(super) enum Secret {
    /// The first line of a file.
    File(PathBuf),
    Variable(String),
}

/// Their content.
pub(super) struct Secrets {
    pub username: Option<String>,
    pub password: Option<Zeroizing<String>>,
    pub token: Option<Zeroizing<String>>,
    pub headers: ServiceHeaders,
    pub tls: ClientConfig,
}

impl Credentials {
    /// Reads the files and variables. It blocks.
    pub fn read(&self) -> Result<Secrets, String> {
        let headers = self.header_file.as_ref().map(|path| {
            let text = text_file::read(path, Kind::SECRET).map_err(|error| error.to_string());
            let headers =
                text.and_then(|text| ServiceHeaders::parse(&text).map_err(|error| error.to_string()));
            headers.map_err(|reason| format!("cannot use {}: {reason}", path.display()))
        });
        Ok(Secrets {
            username: self.username.clone(),
            password: self.password.as_ref().map(Secret::read).transpose()?,
            token: self.token.as_ref().map(Secret::read).transpose()?,
            headers: headers.transpose()?.unwrap_or_default(),
            tls: pki::client_config(self.ca_file.as_deref(), self.identity.as_ref())
                .map_err(|error| error.to_string())?,
        })
    }
}

impl Secret {
    /// Returns the secret that the keys `NAME_file` and `NAME_env` give.
    pub fn of(
        name: &str,
        file: &Option<PathBuf>,
        variable: &Option<String>,
    ) -> Result<Option<Secret>, String> {
        match (file, variable) {
            (Some(_), Some(_)) => Err(format!("give {name}_file or {name}_env, and not both")),
            _ => Ok(file.clone().map(Secret::File).or(variable.clone().map(Secret::Variable))),
        }
    }

    fn read(&self) -> Result<Zeroizing<String>, String> {
        let secret = match self {
            Secret::File(path) => {
                let line = text_file::read_first_line(path).map_err(|error| error.to_string());
                let line =
                    line.and_then(|line| String::from_utf8(line).map_err(|_| "it is not UTF-8".to_owned()));
                line.map_err(|reason| format!("cannot read {}: {reason}", path.display()))
            }
            Secret::Variable(name) => {
                std::env::var(name).map_err(|_| format!("the environment has no variable {name}"))
            }
        };
        secret.map(Zeroizing::new)
    }
}
