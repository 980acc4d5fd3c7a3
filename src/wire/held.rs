//! The one form in which the answers to all [questions of custody](super::custody::CustodyQuestion) travel. The asker
//! knows which kind it is.

use std::collections::BTreeSet;

use rumormq_custody::{
    ClaimsAnswer, ForgetMemberAnswer, HeirSearchAnswer, MessagesNeededAnswer, NeededBlocks, RecoveryAnswer,
    SafeToStopAnswer, TakeoverAnswer, UnmovedSessions,
};
use rumormq_gossip::NodeName;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::store::KnownPeer;
use serde::{Deserialize, Serialize};

/// The common wire format of the answers to all `CustodyQuestion`s. Each [`CustodyAnswer`] gives the fields its own meaning.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WireCustodyAnswer {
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
    fn write(self) -> WireCustodyAnswer;

    /// Converts the common wire format to this kind of answer.
    fn read(held: WireCustodyAnswer) -> Self;
}

impl CustodyAnswer for TakeoverAnswer {
    fn write(self) -> WireCustodyAnswer {
        WireCustodyAnswer { is_busy: self.is_busy, numbers: self.needs, ..WireCustodyAnswer::default() }
    }

    fn read(held: WireCustodyAnswer) -> TakeoverAnswer {
        TakeoverAnswer { is_busy: held.is_busy, needs: held.numbers }
    }
}

impl CustodyAnswer for RecoveryAnswer {
    fn write(self) -> WireCustodyAnswer {
        let RecoveryAnswer { holdings, is_whole, keepers, has_awaited, reaches, unknown, groups } = self;
        let keepers = keepers.map(|names| names.iter().map(NodeName::to_string).collect());
        WireCustodyAnswer { is_whole, keepers, has_awaited, reaches, unknown, groups, ..holdings.write() }
    }

    fn read(held: WireCustodyAnswer) -> RecoveryAnswer {
        let WireCustodyAnswer {
            is_busy,
            numbers: needs,
            is_whole,
            keepers,
            has_awaited,
            reaches,
            unknown,
            groups,
        } = held;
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

impl CustodyAnswer for SafeToStopAnswer {
    fn write(self) -> WireCustodyAnswer {
        WireCustodyAnswer {
            is_busy: self.is_returning,
            is_whole: self.is_whole,
            ..WireCustodyAnswer::default()
        }
    }

    fn read(held: WireCustodyAnswer) -> SafeToStopAnswer {
        SafeToStopAnswer { is_returning: held.is_busy, is_whole: held.is_whole }
    }
}

impl CustodyAnswer for MessagesNeededAnswer {
    fn write(self) -> WireCustodyAnswer {
        WireCustodyAnswer { reaches: self.reaches, ..self.holdings.write() }
    }

    fn read(held: WireCustodyAnswer) -> MessagesNeededAnswer {
        MessagesNeededAnswer { reaches: held.reaches, holdings: TakeoverAnswer::read(held) }
    }
}

impl CustodyAnswer for HeirSearchAnswer {
    fn write(self) -> WireCustodyAnswer {
        WireCustodyAnswer { is_busy: self.may_inherit, numbers: self.origins, ..WireCustodyAnswer::default() }
    }

    fn read(held: WireCustodyAnswer) -> HeirSearchAnswer {
        HeirSearchAnswer { origins: held.numbers, may_inherit: held.is_busy }
    }
}

impl CustodyAnswer for NeededBlocks {
    fn write(self) -> WireCustodyAnswer {
        WireCustodyAnswer { numbers: self.0, ..WireCustodyAnswer::default() }
    }

    fn read(held: WireCustodyAnswer) -> NeededBlocks {
        NeededBlocks(held.numbers)
    }
}

impl CustodyAnswer for UnmovedSessions {
    fn write(self) -> WireCustodyAnswer {
        WireCustodyAnswer { numbers: self.0, ..WireCustodyAnswer::default() }
    }

    fn read(held: WireCustodyAnswer) -> UnmovedSessions {
        UnmovedSessions(held.numbers)
    }
}

impl CustodyAnswer for ClaimsAnswer {
    fn write(self) -> WireCustodyAnswer {
        WireCustodyAnswer {
            is_busy: !self.reaches_asker,
            numbers: [self.last].into(),
            ..WireCustodyAnswer::default()
        }
    }

    fn read(held: WireCustodyAnswer) -> ClaimsAnswer {
        ClaimsAnswer { last: held.numbers.last().copied().unwrap_or(0), reaches_asker: !held.is_busy }
    }
}

impl CustodyAnswer for ForgetMemberAnswer {
    fn write(self) -> WireCustodyAnswer {
        WireCustodyAnswer::default()
    }

    fn read(_: WireCustodyAnswer) -> ForgetMemberAnswer {
        ForgetMemberAnswer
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
        assert_eq!(postcard::to_vec(&answer.write()).unwrap(), b"\x01\x01\x07\0\x01\x01\x03k@h\x01\x02\0\0");
    }
}
