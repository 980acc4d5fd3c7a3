//! Names each excuse with its place in the manual, and counts how often a history needs it.

use std::cell::RefCell;
use std::collections::BTreeMap;

macro_rules! excuses {
    ($($name:ident: $page:literal, $words:literal;)*) => {
        /// A documented exception from a promise.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Excuse {
            $(#[doc = $words] $name),*
        }

        #[test]
        fn each_excuse_is_in_the_manual() {
            $(assert!(include_str!(concat!("../../../docs/reference/", $page, ".md")).contains($words), $words);)*
        }
    };
}

excuses! {
    ReportedByName: "delivery", "is delivered, or its loss is [reported]";
    ReportedWithNode: "delivery", "No second machine is lost before the new replica is complete.";
    ReportedUnjoined: "delivery", "A new or wiped node reaches a member before clients publish.";
    SessionEnded: "delivery", "the session is not persistent and its connection ends";
    OlderReplica: "delivery", "It finds an older replica, or none.";
    DestroyedReplica: "delivery", "A machine is lost while its keeper crashes or is unreachable.";
    Damage: "backlogs", "Wills and messages may then arrive twice";
    Resent: "delivery", "The publisher resends a message that another node may already have.";
    SharedAgain: "delivery", "The message is sent to a member again.";
    OtherConnection: "delivery", "Messages from one publisher connection arrive in order";
    RecorderUnreachable: "histories", "Its records arrive later, out of";
    NoCommonTime: "clustering", "The side whose clock is ahead wins.";
    LateArrival: "delivery", "the one that reached its node last wins";
    SlowAfterFault: "delivery", "A PUBACK waits up to `puback_timeout`";
}

/// The deliveries of one history that were owed, and the excuses that they have needed.
#[derive(Debug, Default)]
pub struct Tally {
    pub deliveries: u64,
    pub taken: RefCell<BTreeMap<Excuse, u64>>,
}

impl Tally {
    /// Returns `applies`, and counts the excuse if it does. Call this only where a promise is otherwise broken.
    pub fn take(&self, excuse: Excuse, applies: bool) -> bool {
        if applies {
            *self.taken.borrow_mut().entry(excuse).or_default() += 1;
        }
        applies
    }
}
