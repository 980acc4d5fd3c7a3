//! One will has one owner. A node gives up a will when it learns that another node has published it, and closes the
//! connection, so that its client announces itself again. [`WillNews`] has the four ways to learn that.

use std::time::Duration;

use rumormq_gossip::Stamp;

/// News that other nodes have published wills which this node still has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WillNews<'a> {
    /// The publishing node names a client, and the claim of its connection.
    Named(&'a str, Stamp),
    /// A keeper has recorded for all nodes that it has published the wills up to this claim and this will delay.
    Recorded {
        /// The newest claim.
        claim: Stamp,
        /// The longest will delay.
        delay: Duration,
        /// Whether the keeper had the wills of persistent sessions apart from these sessions.
        of_persistent: bool,
    },
    /// A keeper has taken over a replica that is newer than this node's disk.
    DiskOutdated,
    /// A long partition has healed. The keeper may have dropped its replica, so only the retained messages tell.
    Reunited,
}

/// A will that this node would publish.
#[derive(Clone, Copy, Debug)]
pub struct HeldWill<'a> {
    /// The client identifier.
    pub client: &'a str,
    /// The claim with which the client has connected.
    pub connected: Stamp,
    /// The session's present claim.
    pub claim: Stamp,
    /// The Will Delay Interval.
    pub delay: Duration,
    /// Whether its session outlives the connection.
    pub is_persistent: bool,
    /// Whether it was found on the disk, without a session.
    pub is_orphan: bool,
}

impl WillNews<'_> {
    /// Returns whether another node has published this will. `is_retained` returns whether the will has become the retained
    /// message of its topic since its client connected.
    pub fn covers(self, will: HeldWill<'_>, is_retained: impl FnOnce() -> bool) -> bool {
        match self {
            WillNews::Named(client, claim) => will.client == client && will.connected <= claim,
            WillNews::Recorded { claim, delay, of_persistent } => {
                will.claim <= claim && will.delay <= delay && (of_persistent || !will.is_persistent)
            }
            WillNews::DiskOutdated => will.is_orphan,
            WillNews::Reunited => is_retained(),
        }
    }
}

/// Turns the state of the replicated sets into [`WillNews`], each once.
#[derive(Debug, Default)]
pub struct WillWatch {
    recorded: Option<WillNews<'static>>,
    /// The roster's epoch at the last look.
    epoch: u64,
    is_reuniting: bool,
}

impl WillWatch {
    /// Handles the keepers' present record for this node. Returns it if it has changed.
    pub fn handle_record(&mut self, record: Option<WillNews<'static>>) -> Option<WillNews<'static>> {
        (std::mem::replace(&mut self.recorded, record) != record).then_some(record).flatten()
    }

    /// Handles the roster's `epoch`. If members have changed after a long absence, returns news once this node `has_all`
    /// their retained messages.
    pub fn handle_members(
        &mut self,
        epoch: u64,
        had_long_absence: bool,
        has_all: impl FnOnce() -> bool,
    ) -> Option<WillNews<'static>> {
        self.is_reuniting |= std::mem::replace(&mut self.epoch, epoch) != epoch && had_long_absence;
        let is_over = self.is_reuniting && has_all();
        self.is_reuniting &= !is_over;
        is_over.then_some(WillNews::Reunited)
    }

    /// Returns whether the watch waits for retained messages.
    pub fn is_reuniting(&self) -> bool {
        self.is_reuniting
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);
    const WILL: HeldWill<'_> = HeldWill {
        client: "c",
        connected: Stamp(5),
        claim: Stamp(5),
        delay: SECOND,
        is_persistent: false,
        is_orphan: false,
    };

    #[test]
    fn news_covers_only_the_wills_that_were_published() {
        let recorded = |claim, delay| WillNews::Recorded { claim: Stamp(claim), delay, of_persistent: false };
        let (persistent, orphan) =
            (HeldWill { is_persistent: true, ..WILL }, HeldWill { is_orphan: true, ..WILL });
        for (news, will, expected) in [
            (WillNews::Named("c", Stamp(5)), WILL, true),
            (WillNews::Named("c", Stamp(4)), WILL, false),
            (WillNews::Named("d", Stamp(5)), WILL, false),
            (recorded(5, SECOND), WILL, true),
            (recorded(5, SECOND), orphan, true),
            (recorded(4, SECOND), WILL, false),
            (recorded(5, Duration::ZERO), WILL, false),
            (recorded(5, SECOND), persistent, false),
            (WillNews::DiskOutdated, orphan, true),
            (WillNews::DiskOutdated, WILL, false),
            (WillNews::Reunited, WILL, false),
        ] {
            assert_eq!(news.covers(will, || false), expected, "{news:?} {will:?}");
        }
        assert!(WillNews::Reunited.covers(WILL, || true));
    }

    #[test]
    fn a_reunion_is_news_once_and_only_with_all_retained_messages() {
        let mut watch = WillWatch::default();
        assert_eq!(watch.handle_members(1, false, || true), None);
        assert_eq!(watch.handle_members(2, true, || false), None);
        assert_eq!(watch.handle_members(2, true, || true), Some(WillNews::Reunited));
        assert_eq!(watch.handle_members(2, true, || true), None);
    }
}
