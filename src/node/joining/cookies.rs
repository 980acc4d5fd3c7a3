//! The cookies of a running node, and its part in changing them.

use std::io;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_access::token_text::digest;
use rumormq_gossip::seal::{ClusterKeys, Cookie, KeyError};
use rumormq_machine::text_file::{self, TextFileKind};
use rumormq_machine::{clock, spawn};
use rumormq_storage::store::{COOKIE_FILE, DataDir, StoreError, StoredMembership};
use serde::{Deserialize, Serialize};

use super::rotation::OLD_COOKIE_IN_FLIGHT_WAIT;
use crate::cluster::Cluster;
use crate::config::{Config, Sources, unquoted};

/// For this long after a step, a node takes no step of another coordinator.
const COOKIE_COORDINATOR_LEASE: Duration = Duration::from_secs(30);

/// The cookies of a node. Its methods block.
pub(in crate::node) struct Cookies {
    cluster: Arc<Cluster>,
    /// `None` if the operator gives the cookies. A view that outlives its node must not keep the directory locked.
    stored: Option<(Weak<DataDir>, Mutex<CookieList>)>,
}

/// Valid cookies as text. The first one is used, and all are accepted.
#[derive(Clone)]
pub(in crate::node) struct CookieList {
    lines: Vec<String>,
    /// The node that is changing them, and the end of its lease.
    coordinator: Option<(String, Instant)>,
}

/// A step towards a new cookie. All nodes take one step before any takes the next. Each may be repeated.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(in crate::node) enum CookieRotationStep {
    /// Changes nothing.
    Check,
    /// Accepts the new cookie beside those with these digests, which nodes use.
    Accept { cookie: String, in_use: Vec<String> },
    /// Uses the cookie with this digest.
    Use(String),
    /// Accepts only the cookie with this digest.
    DropOthers(String),
}

impl Cookies {
    pub fn new(cluster: Arc<Cluster>, stored: Option<(Arc<DataDir>, CookieList)>) -> Arc<Cookies> {
        Arc::new(Cookies {
            cluster,
            stored: stored.map(|(dir, list)| (Arc::downgrade(&dir), Mutex::new(list))),
        })
    }

    /// Takes a step for a coordinator, and ends the links of all nodes but `keeps`. Returns the digest of the cookie in use.
    pub fn take_step(
        &self,
        step: &CookieRotationStep,
        by: &str,
        keeps: Option<Vec<String>>,
    ) -> Result<String, String> {
        let (dir, list) = self
            .stored
            .as_ref()
            .ok_or("its cookie comes from --cookie-file or RUMORMQ_COOKIE, or it has none")?;
        let mut list = list.lock();
        let next = list.after(step, by, clock::now())?;
        self.replace(&*dir.upgrade().ok_or("it has stopped")?, &mut list, next)?;
        if let Some(keeps) = keeps {
            let transport = self.cluster.transport.clone();
            spawn(async move {
                // A node that is locked out may still relay this step and its answers.
                tokio::time::sleep(OLD_COOKIE_IN_FLIGHT_WAIT).await;
                transport.end_links_except(&keeps);
            });
        }
        Ok(digest(list.lines[0].as_bytes()))
    }

    /// Takes the cookies that a member has given for the invitation with this identifier.
    pub(super) fn adopt_from_invitation(&self, id: String, lines: Vec<String>) -> Result<(), String> {
        let (dir, list) = self.stored.as_ref().ok_or("it has a cookie of the operator")?;
        let dir = dir.upgrade().ok_or("it has stopped")?;
        self.replace(&dir, &mut list.lock(), CookieList::new(lines)?)?;
        let note = |stored| StoredMembership { invitation: Some(id), ..stored }.save(&dir);
        StoredMembership::load(&dir).and_then(|it| it.map_or(Ok(()), note)).map_err(|error| error.to_string())
    }

    /// Removes the stored membership with its cookies, because the node has left. It would otherwise rejoin by mDNS.
    pub fn discard(&self) {
        let dir = self.stored.as_ref().and_then(|(dir, _)| dir.upgrade());
        if let Some(Err(error)) = dir.map(|dir| StoredMembership::remove(&dir)) {
            tracing::error!(%error, "the node has left its cluster and still has the cookie: remove its data directory");
        }
    }

    fn replace(&self, dir: &DataDir, list: &mut CookieList, next: CookieList) -> Result<(), String> {
        if next.lines != list.lines {
            let keys = next.keys(self.cluster.context.name()).map_err(|error| error.to_string())?;
            next.save(dir).map_err(|error| error.to_string())?;
            let replaced = self.cluster.transport.change_secrets(|_, tls| (Some(keys), tls));
            replaced.map_err(|error| error.to_string())?;
        }
        *list = next;
        Ok(())
    }

    /// Returns whether a coordinator is changing the cookies. It would miss a node that joins meanwhile.
    pub(super) fn are_changing(&self) -> bool {
        self.stored.as_ref().is_some_and(|(_, list)| list.lock().coordinator(clock::now()).is_some())
    }

    /// Returns the cookies for a new node, if this node has any as text.
    pub(super) fn lines(&self, config: &Config) -> Option<Vec<String>> {
        match &self.stored {
            Some((_, list)) => Some(list.lock().lines.clone()),
            None => read_configured_cookies(config).filter(|lines| !lines.is_empty()),
        }
    }
}

/// Finds the operator's cookies in their sources again, because a [`Cookie`] never shows its content.
fn read_configured_cookies(config: &Config) -> Option<Vec<String>> {
    let files = config.secret_files.iter().filter(|path| path.is_file());
    let mut sources =
        Vec::from_iter(files.filter_map(|path| text_file::read(path, TextFileKind::SECRET).ok()));
    if let Ok(variable) = std::env::var(Sources::COOKIE_VARIABLE) {
        sources.extend([unquoted(&variable).to_owned(), variable]);
    }
    let line_of = |cookie: &Cookie| {
        let mut lines = sources.iter().flat_map(|text| text.lines()).map(str::trim_ascii);
        lines.find(|line| Cookie::new(line.as_bytes()).as_ref() == Ok(cookie)).map(str::to_owned)
    };
    config.cookies.iter().map(line_of).collect()
}

impl CookieList {
    pub(super) fn new(lines: Vec<String>) -> Result<CookieList, String> {
        let cookies = Cookie::parse_file(lines.join("\n").as_bytes()).map_err(|error| error.to_string())?;
        match cookies.len() == lines.len() {
            true => Ok(CookieList { lines, coordinator: None }),
            false => Err("a cookie is empty, or begins with #".to_owned()),
        }
    }

    pub(super) fn load(dir: &DataDir) -> Result<Option<CookieList>, StoreError> {
        let path = dir.path().join(COOKIE_FILE);
        match dir.files().read(COOKIE_FILE) {
            Ok(bytes) => {
                CookieList::new(String::from_utf8_lossy(&bytes).lines().map(str::to_owned).collect())
                    .map(Some)
                    .map_err(|reason| StoreError::Damaged { path, reason })
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(StoreError::Io { action: "read", path, error }),
        }
    }

    pub(super) fn save(&self, dir: &DataDir) -> Result<(), StoreError> {
        dir.replace(COOKIE_FILE, (self.lines.join("\n") + "\n").as_bytes())
    }

    /// Derives the keys of the cluster with this name.
    pub fn keys(&self, cluster: &str) -> Result<ClusterKeys, KeyError> {
        let cookies = Cookie::parse_file(self.lines.join("\n").as_bytes()).expect("the list is valid");
        ClusterKeys::derive(cluster, &cookies)
    }

    fn coordinator(&self, now: Instant) -> Option<&str> {
        self.coordinator.as_ref().filter(|(_, until)| now < *until).map(|(name, _)| name.as_str())
    }

    /// Returns the list after a step.
    fn after(&self, step: &CookieRotationStep, by: &str, now: Instant) -> Result<CookieList, String> {
        let other = self.coordinator(now).filter(|it| *it != by);
        let mut lines = self.lines.clone();
        match step {
            CookieRotationStep::Check => return Ok(self.clone()),
            _ if let Some(other) = other => return Err(format!("{other} is changing the cookie, too")),
            CookieRotationStep::Accept { cookie, in_use } => {
                lines.retain(|line| *line == self.lines[0] || in_use.contains(&digest(line.as_bytes())));
                lines.push(cookie.clone());
            }
            CookieRotationStep::Use(new) | CookieRotationStep::DropOthers(new) => {
                let at = lines.iter().position(|line| digest(line.as_bytes()) == *new);
                lines.swap(0, at.ok_or("it does not have the new cookie")?);
            }
        }
        if matches!(step, CookieRotationStep::DropOthers(_)) {
            lines.truncate(1);
            return CookieList::new(lines);
        }
        Ok(CookieList {
            coordinator: Some((by.to_owned(), now + COOKIE_COORDINATOR_LEASE)),
            ..CookieList::new(lines)?
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interrupted_changes_keep_the_cookies_in_use_and_exclude_other_coordinators() {
        let (cookie, now) = (|number: u8| format!("{number:016}"), Instant::now());
        let id = |number| digest(cookie(number).as_bytes());
        let accept =
            |number| CookieRotationStep::Accept { cookie: cookie(number), in_use: vec![id(0), id(1)] };
        let mut list = CookieList::new(vec![cookie(0), cookie(1)]).unwrap();
        for number in [2, 3, 4, 5, 5] {
            list = list.after(&accept(number), "a", now).unwrap();
            assert_eq!(list.lines, [0, 1, number].map(cookie));
        }
        assert!(
            list.after(&accept(6), "b", now).is_err()
                && list.after(&accept(6), "b", now + COOKIE_COORDINATOR_LEASE).is_ok()
        );
        assert!(list.after(&CookieRotationStep::Use(id(4)), "a", now).is_err());
        list = list.after(&CookieRotationStep::Use(id(5)), "a", now).unwrap();
        assert_eq!(list.lines, [5, 1, 0].map(cookie));
        list = list.after(&CookieRotationStep::DropOthers(id(5)), "a", now).unwrap();
        assert_eq!((list.lines, list.coordinator), (vec![cookie(5)], None));
    }
}
