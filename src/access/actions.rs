//! The actions that access rules are about.

/// A set of actions: reading through a subscription with each QoS, and publishing with each QoS, with and without the
/// retain flag.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct TopicActionSet(u16);

impl TopicActionSet {
    /// No action.
    pub const NONE: TopicActionSet = TopicActionSet(0);
    /// Every publish.
    pub const PUBLISH: TopicActionSet = TopicActionSet(0b11_1111);
    /// To subscribe, and to get messages.
    pub const READ: TopicActionSet = TopicActionSet(0b1_1100_0000);
    /// Every action.
    pub const ALL: TopicActionSet = TopicActionSet(0b1_1111_1111);

    /// Returns the publishes with this QoS and retain flag.
    pub const fn publish(qos: u8, retain: bool) -> TopicActionSet {
        TopicActionSet(1 << (2 * if qos < 2 { qos } else { 2 } + retain as u8))
    }

    /// Returns the reading through a subscription with this QoS.
    pub const fn read(qos: u8) -> TopicActionSet {
        TopicActionSet(1 << (6 + if qos < 2 { qos } else { 2 }))
    }

    /// Returns the publishes and the reading with this QoS.
    pub fn with_qos(qos: u8) -> TopicActionSet {
        TopicActionSet::publish(qos, false)
            .or(TopicActionSet::publish(qos, true))
            .or(TopicActionSet::read(qos))
    }

    /// Returns the publishes with this retain flag.
    pub fn with_retain(retain: bool) -> TopicActionSet {
        (0..=2).fold(TopicActionSet::NONE, |all, qos| all.or(TopicActionSet::publish(qos, retain)))
    }

    /// Returns the actions that are in either set.
    pub fn or(self, other: TopicActionSet) -> TopicActionSet {
        TopicActionSet(self.0 | other.0)
    }

    /// Returns the actions that are in both sets.
    pub fn and(self, other: TopicActionSet) -> TopicActionSet {
        TopicActionSet(self.0 & other.0)
    }

    /// Returns the actions that are in this set only.
    pub fn without(self, other: TopicActionSet) -> TopicActionSet {
        TopicActionSet(self.0 & !other.0)
    }

    /// Returns whether an action is in both sets.
    pub fn overlaps(self, other: TopicActionSet) -> bool {
        self.and(other) != TopicActionSet::NONE
    }

    /// Returns whether the set has some publishes, but not all.
    pub fn depends_on_publish(self) -> bool {
        !matches!(self.and(TopicActionSet::PUBLISH), TopicActionSet::NONE | TopicActionSet::PUBLISH)
    }

    /// Returns whether the set has the reading with some QoS, but not with all.
    pub fn depends_on_subscription(self) -> bool {
        !matches!(self.and(TopicActionSet::READ), TopicActionSet::NONE | TopicActionSet::READ)
    }

    /// Returns each kind of publish as a set.
    pub fn each_publish() -> impl Iterator<Item = TopicActionSet> {
        (0..=2).flat_map(|qos| [false, true].map(|retain| TopicActionSet::publish(qos, retain)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_publish_is_one_of_its_qos_and_one_of_its_retain_flag() {
        for (at, publish) in TopicActionSet::each_publish().enumerate() {
            for qos in 0..=2 {
                assert_eq!(TopicActionSet::with_qos(qos).overlaps(publish), at / 2 == usize::from(qos));
            }
            assert_eq!(TopicActionSet::with_retain(true).overlaps(publish), at % 2 == 1);
            assert!(publish.depends_on_publish() && !publish.overlaps(TopicActionSet::READ));
        }
        let all = TopicActionSet::each_publish().fold(TopicActionSet::READ, TopicActionSet::or);
        assert!(
            all == TopicActionSet::ALL
                && !all.depends_on_publish()
                && !TopicActionSet::READ.depends_on_publish()
        );
    }
}
