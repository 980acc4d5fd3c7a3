//! Decisions of operators about clients while the nodes run. They are in a replicated set, so all nodes have them.
//!
//! A key of the set says what its value is: `ban/TARGET` has a [`Ban`] in JSON, `user/NAME` a [`SavedUser`], and
//! `config/ID` a [`Revision`]. [`super::queues`], [`super::edges`], [`super::invitations`], [`super::user_rights`] and
//! [`crate::team`] have further keys.
//! An empty value takes the decision back. Other keys, and fields that are not known here, belong to later versions:
//! they are kept and have no effect.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::Stamp;
use serde::{Deserialize, Serialize};

use super::Permissions;
use super::edges::{EDGE, EdgeRegister};
use super::invitations::InvitationRegister;
use super::queues::{KnownQueues, QUEUE};
use super::revisions::{REVISION, Revision, Revisions};
use super::user_rights::{RIGHTS, RightsRegister};
use crate::access::AddedUsers;
use crate::access::bans::{Ban, BanTarget, Bans};
use crate::access::password::file::{Fault, User};
use crate::machine::clock;
use crate::team::{OperatorRefused, Operators, Team, TeamEntry};

/// The prefix of the keys of bans.
pub(super) const BAN: &str = "ban/";
/// The prefix of the keys of users.
pub(super) const USER: &str = "user/";

/// How long a decision that was taken back is remembered. A node that was away for longer brings back the decision.
const WITHDRAWN_KEPT_MS: u64 = 30 * 24 * 3600 * 1000;
/// Most of these. Beyond it the oldest are forgotten early.
const WITHDRAWN_MAX: usize = 10_000;
/// Time between two searches for entries whose time is over.
const TIDY_EVERY: Duration = Duration::from_secs(1);
/// Time until an entry that is over is tried again. Another node has to remove it, and may be away.
const AGAIN_MS: u64 = 60_000;

/// The decisions in force.
#[derive(Debug, Default)]
pub(crate) struct ReplicatedAccess {
    /// The bans.
    pub bans: Bans,
    /// Bans whose clients may still be connected.
    pub new_bans: Mutex<Vec<BanTarget>>,
    /// The users that were added.
    users: Mutex<Users>,
    /// Held while changed users are given to the access control. Taken before any other lock.
    pub applying_users: Mutex<()>,
    /// The revisions of the cluster's configuration.
    pub(super) revisions: Revisions,
    pub(super) queues: KnownQueues,
    pub(super) edges: EdgeRegister,
    pub(super) invitations: InvitationRegister,
    pub(super) rights: RightsRegister,
    team: Team,
    /// The entries of the set that end by themselves.
    ending: Mutex<Ending>,
}

#[derive(Debug, Default)]
struct Users {
    added: AddedUsers,
    /// Whether clients cannot log in with the last changes yet.
    changed: bool,
}

#[derive(Debug, Default)]
struct Ending {
    entries: HashMap<Box<[u8]>, EndingEntry>,
    tidied: Option<Instant>,
}

#[derive(Clone, Copy, Debug)]
struct EndingEntry {
    stamp: Stamp,
    /// When it is over, in milliseconds since 1970.
    due_ms: u64,
    /// Whether it takes back a decision.
    withdraws: bool,
}

/// The value of a user in the replicated set.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedUser {
    /// As in a password file.
    pub verifiers: Vec<String>,
}

/// The reason why a user is not added.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UserRefused {
    /// The name or a verifier is not valid.
    #[error(transparent)]
    Invalid(#[from] Fault),
    /// There are as many users as there may be: this number.
    #[error("there can be {0} added users: remove some with `rumormq users remove`, or raise max_users")]
    Full(usize),
    /// No client is asked for a password.
    #[error(
        "this node asks no client for a password: start all nodes with --password-file; the file may be empty"
    )]
    NoPasswords,
}

/// There are as many bans as there may be: this number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there can be {0} bans: lift some with `rumormq unban`, ban an address range, or raise max_bans")]
pub struct BansFull(pub usize);

/// The reason why a user or a ban is not taken from a backup.
#[derive(Debug, thiserror::Error)]
pub enum AccessNotRestored {
    /// It is neither a user, a ban nor a configuration.
    #[error("the backup has something that this version does not know: upgrade the nodes first")]
    Unknown,
    /// The value cannot be read.
    #[error("a user or a ban in the backup cannot be read: {0}")]
    Malformed(#[from] serde_json::Error),
    /// The ban is refused.
    #[error(transparent)]
    Ban(#[from] BansFull),
    /// The user is refused.
    #[error(transparent)]
    User(#[from] UserRefused),
    /// The operator is refused.
    #[error(transparent)]
    Operator(#[from] OperatorRefused),
}

impl ReplicatedAccess {
    /// Returns the bans that were added since the last call.
    pub fn take_new_bans(&self) -> Vec<BanTarget> {
        std::mem::take(&mut *self.new_bans.lock())
    }

    /// Returns the users that were added.
    pub fn users(&self) -> Arc<HashMap<Arc<str>, Arc<User>>> {
        self.users.lock().added.users.clone()
    }

    /// Returns these users if they have changed since the last call.
    pub fn take_changed_users(&self) -> Option<AddedUsers> {
        let mut users = self.users.lock();
        std::mem::take(&mut users.changed).then(|| users.added.clone())
    }

    /// Adds, replaces or removes a user.
    fn set_user(&self, name: &str, user: Option<User>) {
        let mut users = self.users.lock();
        // The map is copied if clients log in with it. So many changes at a time cost one copy.
        let map = Arc::make_mut(&mut users.added.users);
        match user {
            Some(user) => drop(map.insert(name.into(), Arc::new(user))),
            None => drop(map.remove(name)),
        }
        users.added.version += 1;
        users.changed = true;
    }

    fn show(&self, key: &[u8], value: &[u8], stamp: Stamp) {
        let withdraws = value.is_empty();
        let mut due_ms = (withdraws || key.starts_with(crate::cluster::sets::TAKEN.as_bytes()))
            .then(|| stamp.ms().saturating_add(WITHDRAWN_KEPT_MS));
        if let Some(target) = ban_target(key) {
            match serde_json::from_slice::<Ban>(value) {
                Ok(ban) => {
                    due_ms = ban.until_ms;
                    if self.bans.get(&target).as_ref() != Some(&ban) {
                        self.bans.insert(target.clone(), ban);
                        self.new_bans.lock().push(target);
                    }
                }
                Err(_) => self.bans.remove(&target),
            }
        }
        if let Some(name) = user_name(key) {
            let saved = serde_json::from_slice::<SavedUser>(value).ok();
            self.set_user(name, saved.and_then(|saved| User::parse(name, &saved.verifiers).ok()));
        }
        let due_ms = self.show_to_parts(key, value, stamp).or(due_ms);
        let mut ending = self.ending.lock();
        match due_ms {
            Some(due_ms) => drop(ending.entries.insert(key.into(), EndingEntry { stamp, due_ms, withdraws })),
            None => drop(ending.entries.remove(key)),
        }
    }

    /// Returns when to forget the value, if its part says so.
    fn show_to_parts(&self, key: &[u8], value: &[u8], stamp: Stamp) -> Option<u64> {
        self.revisions.show(key, value);
        let text = std::str::from_utf8(key).ok()?;
        self.queues.show(text, value);
        self.edges.show(text, value);
        self.invitations.show(key, value).or(self.team.show(text, value, stamp))
    }

    fn hide(&self, key: &[u8]) {
        self.ending.lock().entries.remove(key);
        self.show_to_parts(key, &[], Stamp::default());
        if let Some(target) = ban_target(key) {
            self.bans.remove(&target);
        }
        if let Some(name) = user_name(key) {
            self.set_user(name, None);
        }
    }

    /// Returns the entries whose time is over, with their stamps.
    fn take_ended(&self, now: Instant, now_ms: u64) -> Vec<(Box<[u8]>, Stamp)> {
        let mut ending = self.ending.lock();
        if ending.tidied.is_some_and(|tidied| now.saturating_duration_since(tidied) < TIDY_EVERY) {
            return Vec::new();
        }
        ending.tidied = Some(now);
        let withdrawn = ending.entries.values().filter(|entry| entry.withdraws);
        let mut stamps: Vec<Stamp> = withdrawn.map(|entry| entry.stamp).collect();
        let surplus = stamps.len().saturating_sub(WITHDRAWN_MAX);
        let oldest_kept = (surplus > 0).then(|| *stamps.select_nth_unstable(surplus).1);
        let is_over = |entry: &EndingEntry| {
            entry.due_ms <= now_ms || entry.withdraws && oldest_kept.is_some_and(|kept| entry.stamp < kept)
        };
        let surplus = self.team.surplus().into_iter();
        let mut ended: Vec<_> = surplus.map(|(key, stamp)| (key.into_bytes().into(), stamp)).collect();
        for (key, entry) in ending.entries.iter_mut().filter(|(_, entry)| is_over(entry)) {
            entry.due_ms = now_ms + AGAIN_MS;
            ended.push((key.clone(), entry.stamp));
        }
        ended
    }
}

impl Permissions {
    /// Notes the value that a key has on all nodes.
    pub(crate) fn show_access(&self, key: &[u8], value: &[u8], stamp: Stamp) {
        self.replicated.show(key, value, stamp);
        self.show_rights(key, value);
    }

    /// Notes that a key has no value any more.
    pub(crate) fn hide_access(&self, key: &[u8]) {
        self.replicated.hide(key);
        self.show_rights(key, &[]);
    }

    fn show_rights(&self, key: &[u8], value: &[u8]) {
        if std::str::from_utf8(key).is_ok_and(|key| self.replicated.rights.show(key, value)) {
            self.generation.fetch_add(1, Ordering::Release);
        }
    }

    /// Returns the operators and the audit log.
    pub fn team(&self) -> &Team {
        &self.replicated.team
    }

    /// Writes entries for operators or for the audit log on all nodes.
    pub fn write_team(&self, entries: Vec<TeamEntry>) {
        entries.iter().for_each(|(key, value)| self.write_encoded(key, value));
    }

    /// Sets the value of a key on all nodes. `None` takes the decision back.
    pub(super) fn write_access(&self, key: &str, value: Option<&impl Serialize>) {
        // Plain data can always be converted to JSON.
        self.write_encoded(key, &value.and_then(|value| serde_json::to_vec(value).ok()).unwrap_or_default());
    }

    fn write_encoded(&self, key: &str, value: &[u8]) {
        match self.context.cluster() {
            Some(cluster) => cluster.sets.write_access(key.as_bytes(), value, clock::now()),
            None => self.show_access(key.as_bytes(), value, Stamp::at_ms(clock::cluster_ms())),
        }
    }

    /// Returns the keys of the decisions in force, in no order.
    pub fn access_keys(&self) -> Vec<String> {
        let mut keys: Vec<_> = self.replicated.users().keys().map(|name| format!("{USER}{name}")).collect();
        self.for_each_ban(|target, _| keys.push(format!("{BAN}{target}")));
        keys.extend(self.revisions().first().map(|revision| format!("{REVISION}{}", revision.id())));
        keys.extend(self.replicated.queues.keys());
        keys.extend(self.replicated.edges.keys());
        keys.extend(self.replicated.rights.keys());
        keys.extend(self.team().operators.backup_keys());
        keys
    }

    /// Returns the value of a decision, for a backup.
    pub fn back_up_access(&self, key: &str) -> Option<String> {
        let stored = || String::from_utf8(self.context.cluster()?.sets.access_value(key.as_bytes())?).ok();
        if Operators::is_key(key) { self.team().operators.back_up(key) } else { stored() }
    }

    /// Takes back a decision from a backup, unless there is one for the same user or target, or it has ended. Returns
    /// whether it is in force now.
    ///
    /// # Errors
    /// It cannot be read, or there are too many.
    pub fn restore_access_backup(&self, key: &str, value: &str) -> Result<bool, AccessNotRestored> {
        if let Some(target) = ban_target(key.as_bytes()) {
            let ban: Ban = serde_json::from_str(value)?;
            let is_new = self.replicated.bans.get(&target).is_none() && !ban.has_ended(clock::cluster_ms());
            if is_new {
                self.ban(&target, &ban)?;
            }
            return Ok(is_new);
        }
        if Revision::is_key(key) {
            let Revision { text, by, .. } = serde_json::from_str(value)?;
            let draft =
                Revision { text, by, changes: "imported from a backup".to_owned(), ..Revision::default() };
            let is_new = self.revisions().is_empty();
            if is_new {
                self.revise(draft);
            }
            return Ok(is_new);
        }
        if let Some(entries) = self.team().operators.restore(key, value).transpose()? {
            let is_new = !entries.is_empty();
            self.write_team(entries);
            return Ok(is_new);
        }
        // The rights of a user precede it in a backup. One that is here has the rights that it is meant to have.
        let user = key.strip_prefix(RIGHTS).and_then(|rest| rest.split_once('/'));
        if user.is_some_and(|(_, name)| self.added_user(name).is_some()) {
            return Ok(false);
        }
        if [QUEUE, EDGE, RIGHTS].iter().any(|prefix| key.starts_with(prefix)) {
            let (value, is_new): (serde_json::Value, _) =
                (serde_json::from_str(value)?, self.back_up_access(key).is_none_or(|it| it.is_empty()));
            if is_new {
                self.write_access(key, Some(&value));
            }
            return Ok(is_new);
        }
        let name = user_name(key.as_bytes()).ok_or(AccessNotRestored::Unknown)?;
        let user: SavedUser = serde_json::from_str(value)?;
        let is_new = !self.replicated.users().contains_key(name);
        if is_new {
            self.add_user(name, user.verifiers)?;
        }
        Ok(is_new)
    }

    /// Removes the entries whose time is over.
    pub(crate) fn tidy_access(&self, now: Instant) {
        let ended = self.replicated.take_ended(now, clock::cluster_ms());
        if ended.is_empty() {
            return;
        }
        for target in ended.iter().filter_map(|(key, _)| ban_target(key)) {
            if self.replicated.bans.get(&target).is_some_and(|ban| ban.has_ended(clock::cluster_ms())) {
                self.replicated.bans.remove(&target);
            }
        }
        match self.context.cluster() {
            Some(cluster) => {
                cluster.sets.expire_access(ended.iter().map(|(key, stamp)| (&**key, *stamp)), now)
            }
            None => ended.iter().for_each(|(key, _)| self.hide_access(key)),
        }
    }
}

fn ban_target(key: &[u8]) -> Option<BanTarget> {
    BanTarget::parse(std::str::from_utf8(key).ok()?.strip_prefix(BAN)?)
}

fn user_name(key: &[u8]) -> Option<&str> {
    std::str::from_utf8(key).ok()?.strip_prefix(USER)
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY_MS: u64 = 24 * 3600 * 1000;

    fn stamp(ms: u64) -> Stamp {
        Stamp::at_ms(ms)
    }

    /// Returns the keys that are over at this time.
    fn ended(shared: &ReplicatedAccess, begin: Instant, now_ms: u64) -> Vec<String> {
        let ended = shared.take_ended(begin + Duration::from_millis(now_ms), now_ms);
        ended.into_iter().map(|(key, _)| String::from_utf8_lossy(&key).into_owned()).collect()
    }

    #[test]
    fn entries_end_when_they_say_and_are_tried_again() {
        let (shared, begin) = (ReplicatedAccess::default(), Instant::now());
        shared.show(b"ban/client/a", br#"{"until_ms": 5000, "later": true}"#, stamp(1000));
        shared.show(b"ban/client/b", b"{}", stamp(1000));
        shared.show(b"ban/client/c", b"", stamp(1000));
        shared.show(b"later/version", b"x", stamp(1000));
        assert_eq!(shared.bans.len(), 2);
        assert_eq!(shared.take_new_bans().len(), 2);
        assert_eq!(ended(&shared, begin, 4000), [""; 0]);
        assert_eq!(ended(&shared, begin, 5000), ["ban/client/a"]);
        assert_eq!(ended(&shared, begin, 6000), [""; 0], "another node may remove it first");
        assert_eq!(ended(&shared, begin, 5000 + AGAIN_MS), ["ban/client/a"]);
        shared.hide(b"ban/client/a");
        assert_eq!(ended(&shared, begin, 30 * DAY_MS), [""; 0]);
        assert_eq!(ended(&shared, begin, 1000 + 30 * DAY_MS), ["ban/client/c"]);
        assert_eq!(shared.bans.len(), 1);
    }

    #[test]
    fn a_repeated_entry_is_no_new_ban() {
        let shared = ReplicatedAccess::default();
        for (value, expected) in
            [("{}", 1), ("{}", 0), (r#"{"reason": "x"}"#, 1), ("", 0), ("?", 0), ("{}", 1)]
        {
            shared.show(b"ban/user/u", value.as_bytes(), stamp(1));
            assert_eq!(shared.take_new_bans().len(), expected, "{value}");
        }
    }

    #[test]
    fn only_the_latest_withdrawals_are_remembered() {
        let (shared, begin) = (ReplicatedAccess::default(), Instant::now());
        for number in 0..WITHDRAWN_MAX as u64 + 2 {
            shared.show(format!("ban/client/{number}").as_bytes(), b"", stamp(number + 1));
        }
        let mut early = ended(&shared, begin, 2000);
        early.sort();
        assert_eq!(early, ["ban/client/0", "ban/client/1"]);
    }
}
