//! The lock of a client. An idle offline session *sleeps*: it is packed to save memory. Taking the lock unpacks (wakes)
//! it, and releasing the lock packs it again if possible.

use std::ops::{Deref, DerefMut};

use parking_lot::MutexGuard;

use super::sleeper::PackedOfflineSession;
use super::{Client, ClientState};

/// A client's state: ready for use, or packed to save memory while the client is offline.
pub(super) enum PackableClientState {
    Awake(Box<ClientState>),
    Asleep(Box<PackedOfflineSession>),
    /// A placeholder while the holder of the lock packs or unpacks the session.
    Changing,
}

/// A locked client whose session is unpacked and ready for use.
pub struct ClientGuard<'a>(MutexGuard<'a, PackableClientState>);

/// A locked offline client whose session stays packed.
pub struct PackedSessionGuard<'a>(MutexGuard<'a, PackableClientState>);

impl Client {
    /// Locks the client, and unpacks its session if it is packed. Code that runs under the lock must not lock a second
    /// client.
    #[inline(always)]
    pub fn lock(&self) -> ClientGuard<'_> {
        let mut form = self.state.lock();
        if !matches!(*form, PackableClientState::Awake(_)) {
            form.wake();
        }
        ClientGuard(form)
    }

    /// Like [`Client::lock`], but does not unpack a sleeping (packed offline) session.
    ///
    /// # Errors
    /// The session sleeps.
    #[inline(always)]
    pub fn lock_without_unpacking(&self) -> Result<ClientGuard<'_>, PackedSessionGuard<'_>> {
        let form = self.state.lock();
        if matches!(*form, PackableClientState::Awake(_)) {
            Ok(ClientGuard(form))
        } else {
            Err(PackedSessionGuard(form))
        }
    }
}

impl PackableClientState {
    #[cold]
    fn wake(&mut self) {
        *self = match std::mem::replace(self, PackableClientState::Changing) {
            PackableClientState::Asleep(sleeper) => PackableClientState::Awake(sleeper.wake()),
            awake => awake,
        };
    }

    #[inline(never)]
    fn pack_if_idle(&mut self) {
        *self = match std::mem::replace(self, PackableClientState::Changing) {
            PackableClientState::Awake(state) => PackedOfflineSession::try_from(state)
                .map_or_else(PackableClientState::Awake, |it| PackableClientState::Asleep(Box::new(it))),
            asleep => asleep,
        };
    }
}

impl ClientGuard<'_> {
    /// Releases the lock for the time of `work`.
    pub(super) fn unlocked<T>(&mut self, work: impl FnOnce() -> T) -> T {
        let result = MutexGuard::unlocked(&mut self.0, work);
        if !matches!(*self.0, PackableClientState::Awake(_)) {
            self.0.wake();
        }
        result
    }
}

impl Drop for ClientGuard<'_> {
    #[inline(always)]
    fn drop(&mut self) {
        if let PackableClientState::Awake(state) = &*self.0
            && matches!(
                **state,
                ClientState { attachment: None, save_state: Some(_), .. }
                    | ClientState { woken: Some(_), .. }
            )
        {
            self.0.pack_if_idle();
        }
    }
}

impl Deref for ClientGuard<'_> {
    type Target = ClientState;

    #[inline(always)]
    fn deref(&self) -> &ClientState {
        let PackableClientState::Awake(state) = &*self.0 else {
            unreachable!("a locked session has fallen asleep")
        };
        state
    }
}

impl DerefMut for ClientGuard<'_> {
    #[inline(always)]
    fn deref_mut(&mut self) -> &mut ClientState {
        let PackableClientState::Awake(state) = &mut *self.0 else {
            unreachable!("a locked session has fallen asleep")
        };
        state
    }
}

impl<'a> PackedSessionGuard<'a> {
    /// Unpacks the offline session, and keeps the lock.
    pub fn wake(mut self) -> ClientGuard<'a> {
        self.0.wake();
        ClientGuard(self.0)
    }

    /// Returns the offline session in its packed form.
    pub fn sleeper(&mut self) -> &mut PackedOfflineSession {
        let PackableClientState::Asleep(sleeper) = &mut *self.0 else {
            unreachable!("a locked session has woken")
        };
        sleeper
    }
}
