//! Gives the data directory a name and a cookie, before the node starts.
//!
//! The file `membership` is written last. A start that fails or crashes before that can be repeated.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use rumormq_access::token_text::{digest, new_secret};
use rumormq_gossip::NodeName;
use rumormq_machine::text_file::{self, TextFileKind};
use rumormq_network::setup::MDNS_SEED;
use rumormq_storage::store::{DataDir, JOIN_NONCE_FILE, StoreError, StoredIdentity, StoredMembership};

use super::cookies::{CookieList, Cookies};
use super::exchange::{JoinRefusal, JoinRequest};
use super::invitation::Invitation;
use super::newcomer::set_access_decisions_aside;
use super::redemption::{InvitationRedeemError, redeem};
use crate::config::{Config, ConfigError, Origin};
use crate::node::blocking::blocking;
use crate::node::{StartError, identity_file};

/// The values that a node starts with beside its settings.
#[derive(Default)]
pub(in crate::node) struct EnrolmentOutcome {
    /// The cookies of the data directory, unless the operator gives others.
    pub cookies: Option<CookieList>,
    /// The member to contact first.
    pub seed: Option<String>,
    /// A member's new invitation, if no other member has answered in time.
    pub open: Option<UnredeemedInvitation>,
}

/// An invitation that a running member has still to redeem. The cookie of its cluster may have changed.
pub(in crate::node) struct UnredeemedInvitation(Invitation, JoinRequest);

impl UnredeemedInvitation {
    /// Asks until a member decides, and then takes the cookies.
    pub async fn redeem(self, cookies: Arc<Cookies>) {
        let taken = match redeem(&self.0, &self.1, Duration::MAX).await {
            Ok(welcome) => {
                blocking(move || cookies.adopt_from_invitation(self.0.id(), welcome.cookies)).await
            }
            Err(error) => Err(error.to_string()),
        };
        if let Err(error) = taken {
            tracing::warn!(%error, "the node keeps the cookie that it has: remove the invitation, or replace it");
        }
    }
}

/// A data directory with the files that enrolment reads.
struct EnrolmentFiles {
    dir: Arc<DataDir>,
    identity: Option<StoredIdentity>,
    membership: Option<StoredMembership>,
    cookies: Option<CookieList>,
    open: Option<UnredeemedInvitation>,
}

/// Makes or joins a cluster, if the settings ask for that and it is not done yet. Puts the stored names into `config`.
pub(in crate::node) async fn enrol(config: &mut Config) -> Result<EnrolmentOutcome, StartError> {
    let Some(path) = config.data_dir.clone().filter(|_| config.stores_name_and_cookie()) else {
        return Ok(EnrolmentOutcome::default());
    };
    let mut found = blocking(move || EnrolmentFiles::open(&path)).await?;
    let has_joined = match config.invite_file.clone() {
        Some(path) => found.join(config, blocking(move || read_invitation(&path)).await).await?,
        None => false,
    };
    if !found.is_complete(config) {
        found.make_cluster(config).await?;
    }
    found.membership.iter().for_each(|stored| config.adopt_stored_names(stored));
    let needs_seed = has_joined || found.identity.is_none_or(|it| !it.has_met_cluster());
    Ok(EnrolmentOutcome {
        cookies: found.cookies.filter(|_| config.cookies.is_empty()),
        seed: found.membership.and_then(|it| it.seed).filter(|_| needs_seed),
        open: found.open,
    })
}

/// Reads the invitation of a node that has not joined yet.
pub(in crate::node) fn check_invitation(config: &Config) -> Result<(), StartError> {
    let needed = config.invite_file.as_ref().filter(|_| !config.has_membership);
    needed.map(|path| read_invitation(path)).transpose().map(drop).map_err(|it| mistake("--invite-file", it))
}

impl EnrolmentFiles {
    fn open(path: &Path) -> Result<EnrolmentFiles, StoreError> {
        let dir = Arc::new(DataDir::open(path)?);
        let (identity, membership) = (identity_file::load(&dir)?, StoredMembership::load(&dir)?);
        Ok(EnrolmentFiles { identity, membership, cookies: CookieList::load(&dir)?, open: None, dir })
    }

    fn is_complete(&self, config: &Config) -> bool {
        self.membership.is_some() && (self.cookies.is_some() || !config.cookies.is_empty())
    }

    async fn make_cluster(&mut self, config: &Config) -> Result<(), StartError> {
        let needs_cookie = config.cookies.is_empty() && self.cookies.is_none();
        let has_peers = self.identity.as_ref().is_some_and(|it| !it.members.peers.is_empty());
        if needs_cookie && (has_peers || !config.new_cluster) {
            let reason = "it belongs to a cluster whose cookie it does not have: give --cookie-file, or --invite-file with an \
                          invitation of that cluster; a new cluster needs an empty directory";
            return Err(mistake("--data-dir", reason));
        }
        if needs_cookie && self.identity.as_ref().is_some_and(|it| it.has_left) {
            let reason = "this node has left its cluster, and would found a second one at the same address: give --invite-file to \
                          join again, or an empty directory for a new cluster";
            return Err(mistake("--new-cluster", reason));
        }
        let secret = || new_secret().map_err(|error| mistake("--new-cluster", error));
        let cookies = if needs_cookie { CookieList::new(vec![secret()?]).ok() } else { None };
        let (node, cluster_name) = (self.name(config, &secret()?)?, config.cluster_name.clone());
        self.save(StoredMembership { node, cluster_name, invitation: None, seed: None }, cookies).await?;
        tracing::info!("this node has made a new cluster: `rumormq invite` lets further nodes join");
        Ok(())
    }

    /// Redeems an invitation that the node has not used yet. Returns whether it has done so. A member starts without
    /// that, because its settings may name a stale file for years.
    async fn join(&mut self, config: &Config, read: io::Result<Invitation>) -> Result<bool, StartError> {
        let is_member = self.is_complete(config);
        let failed = |error: String| {
            if !is_member {
                return Err(mistake("--invite-file", error));
            }
            tracing::warn!(%error, "the node starts with the cookie that it has: remove the invitation, or replace it");
            Ok(false)
        };
        let mut invitation = match read {
            Ok(invitation) => invitation,
            Err(error) if is_member && error.kind() == io::ErrorKind::NotFound => return Ok(false),
            Err(error) => return failed(error.to_string()),
        };
        let (id, cluster_name) = (Some(invitation.id()), invitation.cluster_name.clone());
        if is_member && self.membership.as_ref().is_some_and(|it| it.invitation == id) {
            return Ok(false);
        }
        if ![&cluster_name, &Config::default().cluster_name].contains(&&config.cluster_name) {
            let own = &config.cluster_name;
            return failed(format!("it is for the cluster {cluster_name:?}, and this node's is {own:?}"));
        }
        let dir = self.dir.clone();
        let nonce = blocking(move || stored_nonce(&dir)).await?;
        let was_invited = self.membership.as_ref().is_some_and(|it| it.invitation.is_some());
        let has_run_alone =
            !was_invited && self.identity.as_ref().is_some_and(StoredIdentity::has_run_only_alone);
        let founded_ms = self.identity.as_ref().and_then(|it| it.founded_ms).filter(|_| !has_run_alone);
        let request = JoinRequest { node: self.name(config, &nonce)?, nonce, founded_ms };
        // The members may have other addresses by now.
        invitation.addresses.extend(config.join.iter().map(ToString::to_string).filter(|it| it != MDNS_SEED));
        let patience = if is_member { config.join_grace } else { Duration::MAX };
        let welcome = match redeem(&invitation, &request, patience).await {
            Ok(welcome) => welcome,
            Err(InvitationRedeemError::Undecided(reasons)) if has_run_alone => {
                return failed(format!(
                    "no member has answered, so restart this node when one runs: {}",
                    reasons.join("; ")
                ));
            }
            // The others may be waiting for this member in the same way.
            Err(InvitationRedeemError::Undecided(_)) => {
                self.open = Some(UnredeemedInvitation(invitation, request));
                return Ok(false);
            }
            Err(error @ InvitationRedeemError::Refused(JoinRefusal::OtherCluster)) => {
                return Err(mistake("--invite-file", error));
            }
            Err(error) => return failed(error.to_string()),
        };
        let cookies = CookieList::new(welcome.cookies).map_err(|error| mistake("--invite-file", error))?;
        if has_run_alone {
            let (dir, identity) = (self.dir.clone(), self.identity.clone());
            blocking(move || {
                set_access_decisions_aside(&dir)?;
                identity
                    .iter()
                    .try_for_each(|it| dir.save_identity(&StoredIdentity { founded_ms: None, ..it.clone() }))
            })
            .await?;
        }
        let stored =
            StoredMembership { node: request.node, cluster_name, invitation: id, seed: Some(welcome.seed) };
        self.save(stored, Some(cookies)).await?;
        tracing::info!("this node has joined by invitation: later starts do not need it");
        Ok(true)
    }

    /// Returns the name that the directory or the operator gives, or else one that follows from `random`. The default name of a
    /// node that has run alone does not count, because other nodes may have it, too.
    fn name(&self, config: &Config, random: &str) -> Result<NodeName, StoreError> {
        let stored = self.identity.as_ref().filter(|it| !identity_file::has_provisional_name(it));
        match (stored.map(|it| &it.node), config.node.as_ref()) {
            (Some(owner), Some(node)) if owner != node => {
                let (path, owner, node) = (self.dir.path().to_owned(), owner.to_string(), node.to_string());
                Err(StoreError::OtherNode { path, owner, node })
            }
            (stored, given) => Ok(stored.or(given).cloned().unwrap_or_else(|| generated_name(random))),
        }
    }

    async fn save(
        &mut self,
        membership: StoredMembership,
        cookies: Option<CookieList>,
    ) -> Result<(), StoreError> {
        self.membership = Some(membership.clone());
        self.cookies = cookies.clone().or(self.cookies.take());
        let dir = self.dir.clone();
        blocking(move || {
            cookies.iter().try_for_each(|cookies| cookies.save(&dir))?;
            membership.save(&dir)
        })
        .await
    }
}

fn read_invitation(path: &Path) -> io::Result<Invitation> {
    text_file::read(path, TextFileKind::SECRET)
        .and_then(|text| Invitation::parse(&text).map_err(io::Error::other))
        .map_err(|error| io::Error::new(error.kind(), format!("{}: {error}", path.display())))
}

/// Returns the node's nonce, which is on disk before any member sees it.
fn stored_nonce(dir: &DataDir) -> Result<String, StartError> {
    if let Ok(stored) = dir.files().read(JOIN_NONCE_FILE) {
        return Ok(digest(&stored));
    }
    let random = new_secret().map_err(|error| mistake("--invite-file", error))?;
    dir.replace(JOIN_NONCE_FILE, random.as_bytes())?;
    Ok(digest(random.as_bytes()))
}

/// Returns a name such as `n3f9a2c1b@raspberrypi`. Its host is only a label for people.
fn generated_name(random: &str) -> NodeName {
    let host = hostname::get().unwrap_or_default().to_string_lossy().into_owned();
    let label: String =
        host.chars().take_while(|it| it.is_ascii_alphanumeric() || *it == '-').take(32).collect();
    let label = if label.is_empty() { "host" } else { &label };
    NodeName::parse(&format!("n{}@{label}", &digest(random.as_bytes())[..8])).expect("letters and digits")
}

fn mistake(flag: &str, reason: impl ToString) -> StartError {
    ConfigError::Value { origin: Origin::Flag(flag.to_owned()), reason: reason.to_string() }.into()
}
