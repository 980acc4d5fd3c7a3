//! Names each excuse with its place in the manual, and counts what it covers.
//!
//! The *share* of an excuse is the part of all outcomes that were bad and needed it. Its *width* is the part of the good outcomes that
//! it would have covered, had they gone wrong. Both count only the outcomes for which the excuse is considered at all.

use std::cell::RefCell;
use std::collections::BTreeMap;

use super::Broken;

macro_rules! excuses {
    ($($name:ident: $widths:expr, $page:literal, $words:literal;)*) => {
        /// A documented exception from a promise.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Excuse {
            $(#[doc = $words] $name),*
        }

        /// The name of each excuse, with its greatest width in the fixed small seeds and in the fixed full ones, in percent.
        pub const WIDTHS_MAX: &[(&str, [u64; 2])] = &[$((stringify!($name), $widths)),*];

        #[test]
        fn each_excuse_is_in_the_manual() {
            $(assert!(include_str!(concat!("../../../docs/", $page, ".md")).contains($words), $words);)*
        }
    };
}

excuses! {
    ReportedByName: [4, 9], "reference/delivery", "is delivered, or its loss is [reported]";
    ReportedWithNode: [24, 15], "reference/delivery", "No second machine is lost before the new replica is complete.";
    ReportedUnjoined: [4, 4], "reference/delivery", "A new or wiped node reaches a member before clients publish.";
    SessionEnded: [40, 39], "reference/delivery", "the session is not persistent and its connection ends";
    Expired: [10, 36], "reference/delivery", "The message or its session expires";
    Replaced: [20, 68], "reference/delivery", "a newer message replaces it.";
    Evicted: [69, 69], "reference/histories", "Records are deleted early when";
    OlderReplica: [74, 46], "reference/delivery", "It finds an older replica, or none.";
    DestroyedReplica: [41, 31], "reference/delivery", "A machine is lost while its keeper crashes or is unreachable.";
    AllStateLost: [9, 7], "reference/delivery", "They begin a new cluster, and none of them can report that.";
    OldDirectory: [10, 10], "reference/delivery", "A node starts from an old copy of its data directory.";
    Imported: [6, 4], "reference/operations", "Clients may get messages again that were delivered after the export.";
    Damage: [22, 8], "reference/backlogs", "Wills and messages may then arrive twice";
    Resent: [3, 3], "reference/delivery", "The publisher resends a message that another node may already have.";
    SharedAgain: [25, 16], "reference/delivery", "The message is sent to a member again.";
    OtherConnection: [10, 15], "reference/delivery", "Messages from one publisher connection arrive in order";
    RecorderUnreachable: [14, 5], "reference/histories", "Its records arrive later, out of";
    NoCommonTime: [8, 6], "reference/clustering", "The side whose clock is ahead wins.";
    LateArrival: [13, 11], "reference/delivery", "the one that reached its node last wins";
    HeldInTransit: [60, 15], "reference/delivery", "The time that a message waits on a node or a relay counts";
    NodeDown: [9, 7], "reference/delivery", "After a crash, the restarted node publishes the wills of the clients that were connected";
    FullDisk: [4, 3], "reference/delivery", "It refuses QoS 1 and 2 publishes that are retained";
    WillInPartition: [11, 10], "concepts/sessions", "The will of a connected client may be published";
    SecondWill: [3, 3], "reference/delivery", "A will may be published twice in these cases";
    NoCorrection: [3, 3], "reference/delivery", "if it could repeat a delivery with QoS 2";
    MissedCorrection: [9, 9], "reference/delivery", "in the seconds after a heal may miss a correction";
    UnspreadReport: [36, 17], "reference/backlogs", "A report that has reached no other node";
}

/// Judges one outcome, as in `is_unexcused!(tally, Lost, is_bad, { Expired => has_expired() })`. Returns whether it is bad, and
/// none of the excuses applies.
macro_rules! is_unexcused {
    ($tally:expr, $promise:ident, $is_bad:expr, { $($excuse:ident $(if $is_considered:expr)? => $applies:expr),* $(,)? }) => {
        $tally.is_unexcused(
            $crate::checker::Broken::$promise,
            $is_bad,
            &[$(($crate::checker::tally::Excuse::$excuse, true $(&& $is_considered)?, &|| $applies)),*],
        )
    };
}
pub(super) use is_unexcused;

/// The outcomes for which an excuse was considered.
#[derive(Clone, Copy, Debug, Default)]
pub struct Uses {
    pub good: u64,
    /// The good ones to which it applies.
    pub covered: u64,
    pub bad: u64,
    /// The bad ones that have needed it.
    pub taken: u64,
}

#[derive(Debug, Default)]
pub struct Tally {
    /// Whether good outcomes are counted, which takes time.
    pub measures_widths: bool,
    pub uses: RefCell<BTreeMap<(Broken, Excuse), Uses>>,
}

impl Tally {
    /// See [`is_unexcused`]. Each excuse comes with whether it is considered, and whether it applies.
    pub fn is_unexcused(
        &self,
        promise: Broken,
        is_bad: bool,
        excuses: &[(Excuse, bool, &dyn Fn() -> bool)],
    ) -> bool {
        let mut is_unexcused = is_bad;
        for (excuse, _, applies) in excuses.iter().filter(|it| it.1 && (is_bad || self.measures_widths)) {
            let applies = (is_unexcused || !is_bad) && applies();
            let mut all = self.uses.borrow_mut();
            let uses = all.entry((promise, *excuse)).or_default();
            let (outcomes, applied) =
                if is_bad { (&mut uses.bad, &mut uses.taken) } else { (&mut uses.good, &mut uses.covered) };
            (*outcomes, *applied) = (*outcomes + 1, *applied + u64::from(applies));
            is_unexcused &= !applies;
        }
        is_unexcused
    }
}
