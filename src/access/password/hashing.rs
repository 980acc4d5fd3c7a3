//! Checks passwords on separate threads, a few at a time. A hash takes about 20 ms, which the threads that serve all
//! clients must not spend.

use std::future::Future;
use std::net::IpAddr;
use std::pin::Pin;
use std::sync::Arc;

use ring::hmac;
use rumormq_machine::spawn_blocking;

use super::fair_queue::FairQueue;
use super::file::PasswordFile;
use super::shared_check::{PasswordCheckKey, SharedPasswordChecks};
use crate::{ConnectDenial, Identity};

/// The queue of password checks. Its length is limited, and a client that finds it full is refused. Clients that give
/// the same user name and password at the same time share one check.
#[derive(Clone)]
pub struct PasswordHashingQueue {
    queue: FairQueue,
    waiting_max: usize,
    checks: SharedPasswordChecks,
}

/// A running or waiting password check. If it is dropped before its turn, it leaves the queue.
pub type Verification = Pin<Box<dyn Future<Output = Result<Identity, ConnectDenial>> + Send>>;

impl PasswordHashingQueue {
    /// Creates a queue for up to `waiting_max` passwords. Half of the cores compute hashes.
    pub fn new(waiting_max: usize) -> PasswordHashingQueue {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        PasswordHashingQueue {
            queue: FairQueue::new(cores.div_ceil(2)),
            waiting_max,
            checks: SharedPasswordChecks::default(),
        }
    }

    /// Returns the same queue with another limit.
    pub fn with_waiting_max(&self, waiting_max: usize) -> PasswordHashingQueue {
        PasswordHashingQueue { waiting_max, ..self.clone() }
    }

    /// Checks the password of a user. If there is no such user, the check takes as long. `digest` is remembered if the
    /// password is right. Clients from one address wait for each other before other clients wait for them. Of the
    /// clients that ask the same question, the first one to get its turn does the check for all. A client that arrives
    /// while that check runs needs no place in the queue. Returns `None` if too many clients wait. Poll the result on a
    /// tokio runtime.
    pub fn verify(
        &self,
        passwords: &Arc<PasswordFile>,
        name: &str,
        password: &[u8],
        digest: Option<hmac::Tag>,
        peer: Option<IpAddr>,
    ) -> Option<Verification> {
        let question = digest.as_ref().and_then(|digest| {
            let digest = digest.as_ref().try_into().ok()?;
            Some(PasswordCheckKey { file: *passwords.fingerprint(), username: name.into(), digest })
        });
        let check = self.checks.enter(question, password);
        let place = match check.has_begun() {
            true => None,
            false => Some(self.queue.enter(peer, self.waiting_max)?),
        };
        let passwords = passwords.clone();
        let name = passwords.user(name).map_or_else(|| name.into(), |(name, _)| name.clone());
        Some(Box::pin(async move {
            if let Some(place) = place {
                let permit = tokio::select! {
                    biased;
                    _ = check.outcome() => None,
                    permit = place.wait() => permit,
                };
                if let Some(permit) = permit
                    && let Some(run) = check.begin()
                {
                    let name = name.clone();
                    // The check continues if the client that began it gives up, because others may wait for it.
                    spawn_blocking(move || {
                        let is_right = is_password_of(&passwords, &name, run.password(), digest);
                        drop((permit, place));
                        run.finish(is_right);
                    });
                }
            }
            match check.outcome().await {
                Some(true) => Ok(Identity::user_with_password(name)),
                Some(false) => Err(ConnectDenial::WrongPassword),
                None => Err(ConnectDenial::Busy), // The runtime is ending.
            }
        }))
    }
}

fn is_password_of(passwords: &PasswordFile, name: &str, password: &[u8], digest: Option<hmac::Tag>) -> bool {
    match passwords.user(name).and_then(|(_, user)| user.password.as_ref()) {
        Some(verifier) => verifier.verify(password, digest),
        None => {
            // The time must not reveal that there is no such user.
            if let Some(verifier) = passwords.decoy_password(name) {
                verifier.matches(password);
            }
            false
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::time::timeout;

    use super::*;
    use crate::password::PasswordVerifier;

    fn passwords() -> Arc<PasswordFile> {
        let content = "alice:$argon2id$v=19$m=8,t=1,p=1$c29tZXNhbHQxMjM$AAAAAAAAAAAAAAAAAAAAAA";
        Arc::new(PasswordFile::parse(content).expect("a password file"))
    }

    #[tokio::test]
    async fn the_queue_is_bounded_and_places_are_given_back() {
        let (hashing, passwords) = (PasswordHashingQueue::new(2), passwords());
        let verify = || hashing.verify(&passwords, "alice", b"x", None, None);
        let (first, second) = (verify().expect("a place"), verify().expect("a place"));
        assert!(verify().is_none());
        drop(first);
        let third = verify().expect("the place of the first");
        assert!(verify().is_none());
        assert_eq!(second.await, Err(ConnectDenial::WrongPassword));
        assert_eq!(third.await, Err(ConnectDenial::WrongPassword));
        assert!(verify().is_some());
    }

    /// The queue has room for one. All other clients get the result of that one's check.
    #[tokio::test]
    async fn a_fleet_with_one_account_is_checked_once() {
        let hash = PasswordVerifier::hash(b"fleet").expect("hashed");
        let passwords = Arc::new(PasswordFile::parse(&format!("fleet:{hash}")).expect("a password file"));
        let (hashing, key) = (PasswordHashingQueue::new(1), hmac::Key::new(hmac::HMAC_SHA256, b"key"));
        let verify = |name, password: &[u8]| {
            hashing.verify(&passwords, name, password, Some(hmac::sign(&key, password)), None)
        };
        for (name, password, outcome) in [
            ("fleet", &b"fleet"[..], Ok(Identity::user("fleet".into()))),
            ("fleet", b"wrong", Err(ConnectDenial::WrongPassword)),
            ("nobody", b"fleet", Err(ConnectDenial::WrongPassword)),
        ] {
            let mut first = verify(name, password).expect("a place");
            assert!(timeout(Duration::ZERO, &mut first).await.is_err(), "it has begun");
            let others: Vec<_> = (0..200).map(|_| verify(name, password).expect("no place needed")).collect();
            assert!(verify("fleet", b"another").is_none(), "the one place is taken");
            drop(first); // Its device gives up.
            for other in others {
                assert_eq!(other.await, outcome);
            }
        }
    }
}
