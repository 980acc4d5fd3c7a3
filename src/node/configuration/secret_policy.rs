//! Decides which of the node's files and variables the cluster's configuration may name.
//!
//! A sink or a bridge sends what it names to a server of its author's choice. So a file is judged by what it is, and
//! not by its name: links are followed, files are compared by their inodes, and the cookie and the tokens by content, too.

use std::fs::{self, Metadata};
use std::os::unix::fs::MetadataExt;
use std::path::{Component, Path, PathBuf};

use rumormq_machine::text_file::{self, TextFileKind};
use rumormq_storage::store::COOKIE_FILE;
use zeroize::Zeroizing;

use crate::config::{AdminToken, BridgeConfig, Config, Cookie, SETTINGS, SecretSource, Sources, unquoted};
use crate::sink::{SecretAccessPolicy, SecretUse, SinkSecretSource};

/// The usual places for secrets, beside the credentials that systemd gives to the service.
const DEFAULT_SECRET_DIRECTORIES: [&str; 2] = ["/etc/rumormq", "/run/secrets/rumormq"];
const DEFAULT_SECRET_VARIABLES: [&str; 2] = ["SINK_*", "PGPASSWORD"];
/// Docker and Podman put a container's secrets here. Its subdirectories have the platform's own, such as Kubernetes' token.
const CONTAINER_SECRETS_DIRECTORY: &str = "/run/secrets";

const FILE_UNLISTED_ERROR: &str = "it, or the target of its link, is not among the node's secret_sources (by default /etc/rumormq, \
    /run/secrets and systemd's credentials): move it there, or set secret_sources = [\"default\", \"file:/PATH\"] on each node";
const VARIABLE_UNLISTED_ERROR: &str = "it is not among the node's secret_sources (by default SINK_* and PGPASSWORD): rename it, or \
    set secret_sources = [\"default\", \"env:NAME\"] on each node";
const NODE_OWN_SECRET_ERROR: &str = "it has a secret of the node itself: give the target a secret of its own";
const SECRET_IN_DATA_DIR_ERROR: &str = "it is in the node's data directory: keep secrets elsewhere";
const SECRET_NOT_PLAIN_FILE_ERROR: &str = "it is not a plain file";

/// The node's own secrets, and the sources that its operator allows.
pub(super) struct SecretSourcePolicy {
    /// The files, directories and variables that may be named.
    files: Vec<PathBuf>,
    variables: Vec<String>,
    allows_container_secrets: bool,
    own_files: Vec<PathBuf>,
    /// The keys of its certificates. A sink or a bridge may use them for TLS, and for nothing else.
    own_keys: Vec<PathBuf>,
    data_dir: Option<PathBuf>,
    cookies: Vec<Cookie>,
    tokens: Vec<AdminToken>,
}

impl SecretSourcePolicy {
    /// Returns the policy of a node whose own sources give this configuration.
    pub fn of(own: &Config) -> SecretSourcePolicy {
        let of_listeners =
            own.listener.iter().filter_map(|it| it.override_text("tls_key_file")).map(PathBuf::from);
        let keys = own.tls_key_file.iter().chain(&own.cluster_tls_key_file);
        let has_default =
            own.secret_sources.is_empty() || own.secret_sources.contains(&SecretSource::Default);
        let (mut files, mut variables) = (Vec::new(), Vec::new());
        if has_default {
            let of_systemd = std::env::var_os("CREDENTIALS_DIRECTORY").map(PathBuf::from);
            files.extend(DEFAULT_SECRET_DIRECTORIES.map(PathBuf::from));
            files.extend(of_systemd.filter(|path| path.is_absolute()));
            variables.extend(DEFAULT_SECRET_VARIABLES.map(str::to_owned));
        }
        for source in &own.secret_sources {
            match source {
                SecretSource::File(path) => files.push(path.clone()),
                SecretSource::Variable(name) => variables.push(name.clone()),
                SecretSource::Default | SecretSource::Nothing => {}
            }
        }
        SecretSourcePolicy {
            files,
            variables,
            allows_container_secrets: has_default,
            own_files: own.secret_files.clone(),
            own_keys: keys.cloned().chain(of_listeners).collect(),
            data_dir: own.data_dir.clone(),
            cookies: own.cookies.clone(),
            tokens: own.http_token.iter().chain(&own.http_read_token).cloned().collect(),
        }
    }

    /// Checks all files of a bridge. It blocks.
    pub fn check_bridge(&self, bridge: &BridgeConfig) -> Result<(), String> {
        let identity =
            bridge.tls.iter().flat_map(|tls| &tls.identity).flat_map(|(certificate, key)| [certificate, key]);
        let authorities = bridge.tls.iter().map(|tls| (&tls.ca_file, SecretUse::Authorities));
        let password = bridge.password_file.iter().map(|path| (path, SecretUse::Sent));
        let checked = identity
            .map(|path| (path, SecretUse::Identity))
            .chain(authorities)
            .chain(password)
            .try_for_each(|(path, usage)| self.check(&SinkSecretSource::File(path.clone()), usage));
        checked.map_err(|reason| format!("bridge {}: {reason}", bridge.name))
    }

    fn check_variable(&self, name: &str) -> Result<(), &'static str> {
        let is_meant = |listed: &String| {
            listed.strip_suffix('*').map_or(name == listed, |prefix| name.starts_with(prefix))
        };
        if !self.variables.iter().any(is_meant) {
            return Err(VARIABLE_UNLISTED_ERROR);
        }
        // The C library answers `A=b` with the rest of a variable A that begins with `b=`.
        if name.contains('=') {
            return Err("that is not the name of a variable");
        }
        let is_own = name == Sources::COOKIE_VARIABLE || SETTINGS.iter().any(|it| it.variable() == name);
        let value = std::env::var(name).map(Zeroizing::new);
        if is_own || value.is_ok_and(|value| self.has_own_secret(value.as_bytes())) {
            Err(NODE_OWN_SECRET_ERROR)
        } else {
            Ok(())
        }
    }

    /// Checks a file. One that is missing passes if its place does, and fails when it is read.
    fn check_file(&self, path: &Path, usage: SecretUse) -> Result<(), &'static str> {
        let real = canonicalize_allow_missing(path);
        // The name counts, too: another account could redirect a link in another place between this check and the reading.
        let places = [std::path::absolute(path).ok(), real.clone()];
        if usage != SecretUse::Authorities
            && !places.iter().all(|it| it.as_ref().is_some_and(|it| self.is_listed(it)))
        {
            return Err(FILE_UNLISTED_ERROR);
        }
        let real = real.ok_or("its directory is missing")?;
        if ["/proc", "/sys"].iter().any(|system| real.starts_with(system)) {
            return Err(SECRET_NOT_PLAIN_FILE_ERROR);
        }
        if self.data_dir.iter().any(|data| real.ancestors().any(|above| is_same_file(above, data))) {
            return Err(SECRET_IN_DATA_DIR_ERROR);
        }
        let Ok(file) = fs::metadata(path) else { return Ok(()) };
        // The links in /proc lead to other files than their texts say.
        if !file.is_file() || !is_same_file(path, &real) {
            return Err(SECRET_NOT_PLAIN_FILE_ERROR);
        }
        if file.nlink() > 1 && self.data_dir.iter().any(|data| has_file(data, &file)) {
            return Err(SECRET_IN_DATA_DIR_ERROR);
        }
        let content = text_file::read_bytes(path, TextFileKind::SECRET).map(Zeroizing::new);
        let keys = self.own_keys.iter().filter(|_| usage == SecretUse::Sent);
        let is_own = self.own_files.iter().chain(keys).any(|own| is_same_file(own, path));
        if is_own || content.is_ok_and(|content| self.has_own_secret(&content)) {
            Err(NODE_OWN_SECRET_ERROR)
        } else {
            Ok(())
        }
    }

    /// Returns whether an absolute path is in an allowed place. It does not follow the links of that path.
    fn is_listed(&self, path: &Path) -> bool {
        let is_below = |listed: &PathBuf| {
            path.starts_with(listed)
                || canonicalize_allow_missing(listed).is_some_and(|real| path.starts_with(real))
        };
        let is_of_container =
            self.allows_container_secrets && path.parent() == Some(Path::new(CONTAINER_SECRETS_DIRECTORY));
        path.components().all(|part| part != Component::ParentDir)
            && (is_of_container || self.files.iter().any(is_below))
    }

    /// Returns whether a line is a cookie or a token, or ends with one as in a header or a file of variables.
    fn has_own_secret(&self, content: &[u8]) -> bool {
        // The stored cookie changes without a new configuration.
        let stored = self.data_dir.as_ref().and_then(|dir| fs::read(dir.join(COOKIE_FILE)).ok());
        let stored = stored.and_then(|file| Cookie::parse_file(&file).ok()).unwrap_or_default();
        let is_own = |text: &[u8]| {
            let text = str::from_utf8(text).map_or(text.trim_ascii(), |text| unquoted(text).as_bytes());
            self.tokens.iter().any(|token| token.is(text))
                || Cookie::new(text)
                    .is_ok_and(|cookie| self.cookies.contains(&cookie) || stored.contains(&cookie))
        };
        content.split(|byte| b"\r\n".contains(byte)).map(<[u8]>::trim_ascii).any(|line| {
            let value = line.splitn(2, |byte| b"=:".contains(byte)).last();
            let last_word = line.rsplit(u8::is_ascii_whitespace).next();
            [line].into_iter().chain(value).chain(last_word).any(is_own)
        })
    }
}

impl SecretAccessPolicy for SecretSourcePolicy {
    fn check(&self, secret: &SinkSecretSource, usage: SecretUse) -> Result<(), String> {
        let checked = match secret {
            SinkSecretSource::File(path) => self.check_file(path, usage),
            SinkSecretSource::Variable(name) => self.check_variable(name),
        };
        checked
            .map_err(|reason| format!("the cluster's configuration may not name {secret}, because {reason}"))
    }
}

/// Returns an absolute path without links and `..`. Its end may be missing, unless that has `..`.
fn canonicalize_allow_missing(path: &Path) -> Option<PathBuf> {
    let path = std::path::absolute(path).ok()?;
    let (real, missing) = path
        .ancestors()
        .find_map(|above| Some((above.canonicalize().ok()?, path.strip_prefix(above).ok()?)))?;
    missing
        .components()
        .try_fold(real, |real, part| matches!(part, Component::Normal(_)).then(|| real.join(part)))
}

fn is_same_file(one: &Path, other: &Path) -> bool {
    fs::metadata(one).is_ok_and(|one| fs::metadata(other).is_ok_and(|other| inode(&one) == inode(&other)))
}

/// Returns whether a file is below a directory, under any name.
fn has_file(directory: &Path, file: &Metadata) -> bool {
    fs::read_dir(directory).into_iter().flatten().flatten().any(|entry| {
        entry
            .metadata()
            .is_ok_and(|it| inode(&it) == inode(file) || it.is_dir() && has_file(&entry.path(), file))
    })
}

fn inode(file: &Metadata) -> (u64, u64) {
    (file.dev(), file.ino())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_places_do_not_have_the_tokens_of_the_platform() {
        let policy = SecretSourcePolicy::of(&Config::default());
        let is_listed = |path| policy.is_listed(Path::new(path));
        assert_eq!(
            ["/etc/rumormq/sinks/a", "/run/secrets/a", "/run/secrets/rumormq/a"].map(is_listed),
            [true; 3]
        );
        let others =
            ["/run/secrets/kubernetes.io/serviceaccount/token", "/etc/rumormq/../shadow", "/etc/rumormq-a"];
        assert_eq!(others.map(is_listed), [false; 3]);
    }
}
