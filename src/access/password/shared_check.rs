//! Shared password checks: clients that give the same credentials at the same time share one check. So a fleet with one
//! account logs in at the cost of one hash.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use tokio::sync::watch;
use zeroize::Zeroizing;

/// The waiting and running checks, by question. There are no more of them than clients that wait for them.
#[derive(Clone, Debug, Default)]
pub struct SharedPasswordChecks(Arc<Mutex<HashMap<PasswordCheckKey, Weak<SharedPasswordCheck>>>>);

/// The question whether a password belongs to a user. It holds the keyed digest of the password. The key is secret, so
/// the time of a comparison reveals nothing about the password.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PasswordCheckKey {
    /// The hash of the password file.
    pub file: [u8; 32],
    /// The user name that the client gives, whether or not there is such a user.
    pub username: Box<str>,
    /// The keyed digest of the password.
    pub digest: [u8; 32],
}

/// A check that several clients may wait for.
pub struct SharedPasswordCheck {
    /// The password.
    pub password: Zeroizing<Vec<u8>>,
    progress: watch::Sender<PasswordCheckProgress>,
    /// The map that this check is entered in, and its question. `None` if it is not shared.
    entry: Option<(SharedPasswordChecks, PasswordCheckKey)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PasswordCheckProgress {
    Waiting,
    Running,
    /// Whether the password is right; `None` if the check was aborted.
    Done(Option<bool>),
}

/// The task to do a check. One of the waiting clients has it.
pub struct PasswordCheckRun(Arc<SharedPasswordCheck>);

impl SharedPasswordChecks {
    /// Returns the check for this question, which may be running already. Without a question the caller gets its own
    /// check.
    pub fn enter(&self, question: Option<PasswordCheckKey>, password: &[u8]) -> Arc<SharedPasswordCheck> {
        let new = |entry| {
            let password = Zeroizing::new(password.to_vec());
            Arc::new(SharedPasswordCheck {
                password,
                progress: watch::Sender::new(PasswordCheckProgress::Waiting),
                entry,
            })
        };
        let Some(question) = question else { return new(None) };
        let check = new(Some((self.clone(), question.clone())));
        match self.0.lock().entry(question) {
            Entry::Occupied(mut entry) => match entry.get().upgrade() {
                Some(under_way) => return under_way,
                None => {
                    entry.insert(Arc::downgrade(&check));
                }
            },
            Entry::Vacant(entry) => {
                entry.insert(Arc::downgrade(&check));
            }
        }
        check
    }
}

impl SharedPasswordCheck {
    /// Returns whether the check is running or done.
    pub fn has_begun(&self) -> bool {
        *self.progress.borrow() != PasswordCheckProgress::Waiting
    }

    /// Begins the check, unless it has begun already.
    pub fn begin(self: &Arc<Self>) -> Option<PasswordCheckRun> {
        let begins = self.progress.send_if_modified(|progress| {
            let begins = *progress == PasswordCheckProgress::Waiting;
            if begins {
                *progress = PasswordCheckProgress::Running;
            }
            begins
        });
        begins.then(|| PasswordCheckRun(self.clone()))
    }

    /// Waits for the result: whether the password is right, or `None` if the check was aborted.
    pub async fn outcome(&self) -> Option<bool> {
        let mut progress = self.progress.subscribe();
        let done = progress.wait_for(|progress| matches!(progress, PasswordCheckProgress::Done(_))).await;
        match done.as_deref() {
            Ok(PasswordCheckProgress::Done(outcome)) => *outcome,
            _ => None,
        }
    }
}

impl PasswordCheckRun {
    /// Returns the password to check.
    pub fn password(&self) -> &[u8] {
        &self.0.password
    }

    /// Reports to all waiting clients whether the password is right.
    pub fn finish(self, is_right: bool) {
        self.0.progress.send_replace(PasswordCheckProgress::Done(Some(is_right)));
    }
}

/// Aborts the check if it has no result, so that no client waits for it any longer.
impl Drop for PasswordCheckRun {
    fn drop(&mut self) {
        self.0.progress.send_if_modified(|progress| {
            let broken_off = *progress == PasswordCheckProgress::Running;
            if broken_off {
                *progress = PasswordCheckProgress::Done(None);
            }
            broken_off
        });
    }
}

impl Drop for SharedPasswordCheck {
    fn drop(&mut self) {
        let Some((checks, question)) = self.entry.take() else { return };
        let mut checks = checks.0.lock();
        // A new check for the same question may have replaced this one.
        if checks.get(&question).is_some_and(|entered| std::ptr::eq(entered.as_ptr(), self)) {
            checks.remove(&question);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn question(username: &str, digest: u8) -> Option<PasswordCheckKey> {
        Some(PasswordCheckKey { file: [0; 32], username: username.into(), digest: [digest; 32] })
    }

    #[tokio::test]
    async fn equal_questions_are_answered_once() {
        let checks = SharedPasswordChecks::default();
        let first = checks.enter(question("a", 1), b"x");
        let second = checks.enter(question("a", 1), b"x");
        let others = [checks.enter(question("b", 1), b"x"), checks.enter(question("a", 2), b"y")];
        let alone = checks.enter(None, b"x");
        assert!(Arc::ptr_eq(&first, &second) && others.iter().all(|other| !Arc::ptr_eq(&first, other)));
        assert!(!Arc::ptr_eq(&alone, &checks.enter(None, b"x")));
        let run = first.begin().expect("nobody has begun");
        assert!(second.has_begun() && second.begin().is_none());
        run.finish(true);
        assert_eq!((first.outcome().await, second.outcome().await), (Some(true), Some(true)));
        drop((first, second, others));
        assert!(checks.0.lock().is_empty(), "nothing is kept of what nobody waits for");
    }

    #[tokio::test]
    async fn a_check_that_is_broken_off_keeps_nobody_waiting() {
        let checks = SharedPasswordChecks::default();
        let check = checks.enter(question("a", 1), b"x");
        drop(check.begin().expect("nobody has begun"));
        assert_eq!(check.outcome().await, None);
    }
}
