//! The one form in which the answers to all [questions of custody](super::custody::CustodyQuestion) travel. The asker
//! knows which kind it is.

use std::collections::BTreeSet;

use rumormq_gossip::NodeName;
use serde::{Deserialize, Serialize};

use crate::custody::{
    ClaimsAnswer, Forgotten, HeirsAnswer, Holdings, LossesAnswer, NeededBlocks, NeedsAnswer, ReturnAnswer,
    StopAnswer,
};
use crate::store::KnownPeer;
use crate::topic::SubscriptionFilter;

/// The common wire format of the answers to all `CustodyQuestion`s. Each [`Answer`] gives the fields its own meaning.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Held {
    is_busy: bool,
    numbers: BTreeSet<u64>,
    is_whole: bool,
    keepers: Option<Vec<String>>,
    has_awaited: bool,
    reaches: usize,
    unknown: Vec<KnownPeer>,
    groups: Vec<SubscriptionFilter>,
}

/// The typed answer to one kind of `CustodyQuestion`, which converts to and from the common wire format.
pub trait Answer {
    /// Converts the answer to the common wire format.
    fn write(self) -> Held;

    /// Converts the common wire format to this kind of answer.
    fn read(held: Held) -> Self;
}

impl Answer for Holdings {
    fn write(self) -> Held {
        Held { is_busy: self.is_busy, numbers: self.needs, ..Held::default() }
    }

    fn read(held: Held) -> Holdings {
        Holdings { is_busy: held.is_busy, needs: held.numbers }
    }
}

impl Answer for ReturnAnswer {
    fn write(self) -> Held {
        let ReturnAnswer { holdings, is_whole, keepers, has_awaited, reaches, unknown, groups } = self;
        let keepers = keepers.map(|names| names.iter().map(NodeName::to_string).collect());
        Held { is_whole, keepers, has_awaited, reaches, unknown, groups, ..holdings.write() }
    }

    fn read(held: Held) -> ReturnAnswer {
        let Held { is_busy, numbers: needs, is_whole, keepers, has_awaited, reaches, unknown, groups } = held;
        let keepers =
            keepers.map(|names| names.iter().filter_map(|name| NodeName::parse(name).ok()).collect());
        ReturnAnswer {
            holdings: Holdings { is_busy, needs },
            is_whole,
            keepers,
            has_awaited,
            reaches,
            unknown,
            groups,
        }
    }
}

impl Answer for StopAnswer {
    fn write(self) -> Held {
        Held { is_busy: self.is_returning, is_whole: self.is_whole, ..Held::default() }
    }

    fn read(held: Held) -> StopAnswer {
        StopAnswer { is_returning: held.is_busy, is_whole: held.is_whole }
    }
}

impl Answer for NeedsAnswer {
    fn write(self) -> Held {
        Held { reaches: self.reaches, ..self.holdings.write() }
    }

    fn read(held: Held) -> NeedsAnswer {
        NeedsAnswer { reaches: held.reaches, holdings: Holdings::read(held) }
    }
}

impl Answer for HeirsAnswer {
    fn write(self) -> Held {
        Held { is_busy: self.may_inherit, numbers: self.origins, ..Held::default() }
    }

    fn read(held: Held) -> HeirsAnswer {
        HeirsAnswer { origins: held.numbers, may_inherit: held.is_busy }
    }
}

impl Answer for NeededBlocks {
    fn write(self) -> Held {
        Held { numbers: self.0, ..Held::default() }
    }

    fn read(held: Held) -> NeededBlocks {
        NeededBlocks(held.numbers)
    }
}

impl Answer for LossesAnswer {
    fn write(self) -> Held {
        Held { is_busy: !self.has_taken, ..Held::default() }
    }

    fn read(held: Held) -> LossesAnswer {
        LossesAnswer { has_taken: !held.is_busy }
    }
}

impl Answer for ClaimsAnswer {
    fn write(self) -> Held {
        Held { is_busy: !self.reaches_asker, numbers: [self.last].into(), ..Held::default() }
    }

    fn read(held: Held) -> ClaimsAnswer {
        ClaimsAnswer { last: held.numbers.last().copied().unwrap_or(0), reaches_asker: !held.is_busy }
    }
}

impl Answer for Forgotten {
    fn write(self) -> Held {
        Held::default()
    }

    fn read(_: Held) -> Forgotten {
        Forgotten
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_keeps_its_bytes() {
        let answer = ReturnAnswer {
            holdings: Holdings { is_busy: true, needs: [7].into() },
            keepers: Some([NodeName::parse("k@h").unwrap()].into()),
            has_awaited: true,
            reaches: 2,
            ..ReturnAnswer::default()
        };
        assert_eq!(
            postcard::to_stdvec(&answer.write()).unwrap(),
            b"\x01\x01\x07\0\x01\x01\x03k@h\x01\x02\0\0"
        );
    }
}
