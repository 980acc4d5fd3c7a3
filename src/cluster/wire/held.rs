//! The one form in which the answers to all [questions of custody](super::custody::CustodyQuestion) travel. The asker
//! knows which kind it is.

use std::collections::BTreeSet;

use rumormq_gossip::NodeName;
use serde::{Deserialize, Serialize};

use crate::custody::{
    ClaimsAnswer, Forgotten, HeirsAnswer, LossesAnswer, NeededBlocks, NeedsAnswer, RecoveryAnswer,
    StopAnswer, TakeoverAnswer,
};
use crate::store::KnownPeer;
use crate::topic::SubscriptionFilter;

/// The common wire format of the answers to all `CustodyQuestion`s. Each [`CustodyAnswer`] gives the fields its own meaning.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WireAnswer {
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
pub trait CustodyAnswer {
    /// Converts the answer to the common wire format.
    fn write(self) -> WireAnswer;

    /// Converts the common wire format to this kind of answer.
    fn read(held: WireAnswer) -> Self;
}

impl CustodyAnswer for TakeoverAnswer {
    fn write(self) -> WireAnswer {
        WireAnswer { is_busy: self.is_busy, numbers: self.needs, ..WireAnswer::default() }
    }

    fn read(held: WireAnswer) -> TakeoverAnswer {
        TakeoverAnswer { is_busy: held.is_busy, needs: held.numbers }
    }
}

impl CustodyAnswer for RecoveryAnswer {
    fn write(self) -> WireAnswer {
        let RecoveryAnswer { holdings, is_whole, keepers, has_awaited, reaches, unknown, groups } = self;
        let keepers = keepers.map(|names| names.iter().map(NodeName::to_string).collect());
        WireAnswer { is_whole, keepers, has_awaited, reaches, unknown, groups, ..holdings.write() }
    }

    fn read(held: WireAnswer) -> RecoveryAnswer {
        let WireAnswer { is_busy, numbers: needs, is_whole, keepers, has_awaited, reaches, unknown, groups } =
            held;
        let keepers =
            keepers.map(|names| names.iter().filter_map(|name| NodeName::parse(name).ok()).collect());
        RecoveryAnswer {
            holdings: TakeoverAnswer { is_busy, needs },
            is_whole,
            keepers,
            has_awaited,
            reaches,
            unknown,
            groups,
        }
    }
}

impl CustodyAnswer for StopAnswer {
    fn write(self) -> WireAnswer {
        WireAnswer { is_busy: self.is_returning, is_whole: self.is_whole, ..WireAnswer::default() }
    }

    fn read(held: WireAnswer) -> StopAnswer {
        StopAnswer { is_returning: held.is_busy, is_whole: held.is_whole }
    }
}

impl CustodyAnswer for NeedsAnswer {
    fn write(self) -> WireAnswer {
        WireAnswer { reaches: self.reaches, ..self.holdings.write() }
    }

    fn read(held: WireAnswer) -> NeedsAnswer {
        NeedsAnswer { reaches: held.reaches, holdings: TakeoverAnswer::read(held) }
    }
}

impl CustodyAnswer for HeirsAnswer {
    fn write(self) -> WireAnswer {
        WireAnswer { is_busy: self.may_inherit, numbers: self.origins, ..WireAnswer::default() }
    }

    fn read(held: WireAnswer) -> HeirsAnswer {
        HeirsAnswer { origins: held.numbers, may_inherit: held.is_busy }
    }
}

impl CustodyAnswer for NeededBlocks {
    fn write(self) -> WireAnswer {
        WireAnswer { numbers: self.0, ..WireAnswer::default() }
    }

    fn read(held: WireAnswer) -> NeededBlocks {
        NeededBlocks(held.numbers)
    }
}

impl CustodyAnswer for LossesAnswer {
    fn write(self) -> WireAnswer {
        WireAnswer { is_busy: !self.has_taken, ..WireAnswer::default() }
    }

    fn read(held: WireAnswer) -> LossesAnswer {
        LossesAnswer { has_taken: !held.is_busy }
    }
}

impl CustodyAnswer for ClaimsAnswer {
    fn write(self) -> WireAnswer {
        WireAnswer { is_busy: !self.reaches_asker, numbers: [self.last].into(), ..WireAnswer::default() }
    }

    fn read(held: WireAnswer) -> ClaimsAnswer {
        ClaimsAnswer { last: held.numbers.last().copied().unwrap_or(0), reaches_asker: !held.is_busy }
    }
}

impl CustodyAnswer for Forgotten {
    fn write(self) -> WireAnswer {
        WireAnswer::default()
    }

    fn read(_: WireAnswer) -> Forgotten {
        Forgotten
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_keeps_its_bytes() {
        let answer = RecoveryAnswer {
            holdings: TakeoverAnswer { is_busy: true, needs: [7].into() },
            keepers: Some([NodeName::parse("k@h").unwrap()].into()),
            has_awaited: true,
            reaches: 2,
            ..RecoveryAnswer::default()
        };
        assert_eq!(
            postcard::to_stdvec(&answer.write()).unwrap(),
            b"\x01\x01\x07\0\x01\x01\x03k@h\x01\x02\0\0"
        );
    }
}
