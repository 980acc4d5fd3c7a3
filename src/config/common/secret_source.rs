//! The files and variables that a node lets the cluster's configuration name.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

/// An entry of the setting `secret_sources`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum SecretSource {
    /// `file:PATH`: this file, or all files below this directory.
    File(PathBuf),
    /// `env:NAME`: this variable. A name that ends with `*` stands for all that begin like it.
    Variable(String),
    /// `default`: the usual places for secrets, which an empty list stands for.
    Default,
    /// `none`: it allows nothing, and makes a list that is not empty.
    Nothing,
}

/// The text is not a source of secrets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not one of file:/ABSOLUTE/PATH, env:NAME, env:PREFIX*, default and none")]
pub struct InvalidSecretSource;

impl FromStr for SecretSource {
    type Err = InvalidSecretSource;

    fn from_str(text: &str) -> Result<SecretSource, InvalidSecretSource> {
        let (kind, name) = text.split_once(':').unwrap_or((text, ""));
        match kind.to_ascii_lowercase().as_str() {
            "file" if name.starts_with('/') && !name.contains('*') => Ok(SecretSource::File(name.into())),
            "env" if !name.is_empty() && !name.strip_suffix('*').unwrap_or(name).contains('*') => {
                Ok(SecretSource::Variable(name.to_owned()))
            }
            "default" if name.is_empty() => Ok(SecretSource::Default),
            "none" if name.is_empty() => Ok(SecretSource::Nothing),
            _ => Err(InvalidSecretSource),
        }
    }
}

impl fmt::Display for SecretSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            SecretSource::File(path) => write!(f, "file:{}", path.display()),
            SecretSource::Variable(name) => write!(f, "env:{name}"),
            SecretSource::Default => f.write_str("default"),
            SecretSource::Nothing => f.write_str("none"),
        }
    }
}
