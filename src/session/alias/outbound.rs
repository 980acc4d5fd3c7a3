//! Topic aliases that the broker sets on a connection, if the client accepts them and they save bytes (3.3.2.3.4).
//!
//! Each alias is a slot, and the hash of a topic selects its slot. If another topic has the slot, the new topic takes
//! it when it is sent a second time and the other one was not sent in between. So topics that are sent once do not
//! displace a repeated one.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hasher};
use std::num::NonZeroU16;

use rumormq_mqtt::topic::Topic;

/// Most aliases on a connection, even if the client accepts more.
pub const OUTBOUND_TOPIC_ALIASES_MAX: u16 = 64;
/// Longer topics get no alias, because this limits the memory for a connection.
pub const ALIASED_TOPIC_LEN_MAX: usize = 512;
/// An alias takes three bytes in a packet, so shorter topics save nothing.
const ALIASED_TOPIC_LEN_MIN: usize = 4;

/// Aliases by topic, for one connection [MQTT-3.3.2-7].
#[derive(Debug)]
pub struct OutboundAliases {
    /// Alias n is slot n - 1. The slots are created with the first message.
    slots: Vec<AliasSlot>,
    maximum: u16,
}

#[derive(Clone, Debug, Default)]
struct AliasSlot {
    topic: Box<str>,
    /// The hash of the last other topic for this slot, if it came after the slot's own topic.
    candidate: Option<u64>,
}

/// How a packet identifies its topic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum TopicAliasUse {
    /// By its name, without an alias.
    #[default]
    Name,
    /// By its name, and sets the alias for later packets.
    Set(NonZeroU16),
    /// By the alias alone.
    Alias(NonZeroU16),
}

impl OutboundAliases {
    /// Creates the aliases for a client with this Topic Alias Maximum. Returns `None` if it accepts no aliases
    /// [MQTT-3.1.2-27].
    pub fn new(topic_alias_maximum: u16) -> Option<Box<OutboundAliases>> {
        let maximum = topic_alias_maximum.min(OUTBOUND_TOPIC_ALIASES_MAX); // [MQTT-3.1.2-26]
        (maximum > 0).then(|| Box::new(OutboundAliases { slots: Vec::new(), maximum }))
    }

    /// Calls `append` to write a packet with this topic. If the packet is too large with a new alias, calls it again
    /// without one. `hash` is the [`hash`] of the topic.
    pub fn append<E>(
        &mut self,
        topic: Topic<'_>,
        hash: u64,
        mut append: impl FnMut(TopicAliasUse) -> Result<(), E>,
    ) -> Result<(), E> {
        let naming = self.choose_alias_use(topic.as_str(), hash);
        let TopicAliasUse::Set(alias) = naming else { return append(naming) };
        match append(naming) {
            // Store the alias only now, when the client will learn of it.
            Ok(()) => self.slots[usize::from(alias.get()) - 1].topic = topic.as_str().into(),
            Err(_) => append(TopicAliasUse::Name)?,
        }
        Ok(())
    }

    /// Returns the aliases that are set, with their topics.
    pub fn topics(&self) -> HashMap<u16, Box<str>> {
        let set = (1..).zip(&self.slots).filter(|(_, slot)| !slot.topic.is_empty());
        set.map(|(alias, slot)| (alias, slot.topic.clone())).collect()
    }

    fn choose_alias_use(&mut self, topic: &str, hash: u64) -> TopicAliasUse {
        if !(ALIASED_TOPIC_LEN_MIN..=ALIASED_TOPIC_LEN_MAX).contains(&topic.len()) {
            return TopicAliasUse::Name;
        }
        if self.slots.is_empty() {
            self.slots = vec![AliasSlot::default(); self.maximum.into()];
        }
        let at = (hash % u64::from(self.maximum)) as u16;
        let slot = &mut self.slots[usize::from(at)];
        let alias = NonZeroU16::MIN.saturating_add(at);
        if *slot.topic == *topic {
            slot.candidate = None;
            return TopicAliasUse::Alias(alias);
        }
        if slot.topic.is_empty() || slot.candidate == Some(hash) {
            slot.candidate = None;
            return TopicAliasUse::Set(alias);
        }
        slot.candidate = Some(hash);
        TopicAliasUse::Name
    }
}

/// Returns the hash of a topic for [`OutboundAliases::append`]. It is the same on all nodes. If a publisher chooses
/// topics that collide, they only save no bytes.
pub fn hash(topic: Topic<'_>) -> u64 {
    let mut hasher = DefaultHasher::new();
    hasher.write(topic.as_str().as_bytes());
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn aliases(maximum: u16) -> Box<OutboundAliases> {
        OutboundAliases::new(maximum).expect("some aliases")
    }

    /// Returns how packets with these topics identify them, in order. Topics that begin with `LARGE` do not fit
    /// together with a new alias.
    fn namings(aliases: &mut OutboundAliases, topics: &[&str]) -> Vec<TopicAliasUse> {
        let said = topics.iter().map(|text| {
            let topic = Topic::new(text).expect("a topic");
            let mut last = TopicAliasUse::Name;
            let result = aliases.append(topic, hash(topic), |naming| {
                last = naming;
                let fits = !text.starts_with("LARGE") || !matches!(naming, TopicAliasUse::Set(_));
                if fits { Ok(()) } else { Err(()) }
            });
            assert_eq!(result, Ok(()));
            last
        });
        said.collect()
    }

    const ONE: NonZeroU16 = NonZeroU16::MIN;

    #[test]
    fn a_topic_is_named_once() {
        use TopicAliasUse::{Alias, Set};
        assert_eq!(
            namings(&mut aliases(1), &["topic", "topic", "topic"]),
            [Set(ONE), Alias(ONE), Alias(ONE)]
        );
    }

    #[test]
    fn a_topic_that_is_sent_twice_in_a_row_takes_the_slot() {
        use TopicAliasUse::{Alias, Name, Set};
        let mut aliases = aliases(1);
        let once = namings(&mut aliases, &["topic", "passing", "other", "topic", "passing", "topic"]);
        assert_eq!(once, [Set(ONE), Name, Name, Alias(ONE), Name, Alias(ONE)]);
        assert_eq!(namings(&mut aliases, &["other", "other", "topic"]), [Name, Set(ONE), Name]);
    }

    #[test]
    fn a_packet_that_does_not_fit_with_an_alias_is_sent_without() {
        assert_eq!(namings(&mut aliases(1), &["LARGE", "LARGE"]), [TopicAliasUse::Name, TopicAliasUse::Name]);
    }

    #[test]
    fn short_and_very_long_topics_are_written_out() {
        let long = "x".repeat(ALIASED_TOPIC_LEN_MAX + 1);
        assert_eq!(namings(&mut aliases(9), &["a/b", "a/b", &long, &long]), [TopicAliasUse::Name; 4]);
    }

    /// [MQTT-3.1.2-26], [MQTT-3.1.2-27].
    #[test]
    fn no_alias_is_above_the_maximum() {
        assert!(OutboundAliases::new(0).is_none());
        for (asked, highest) in [
            (1, 1),
            (5, 5),
            (OUTBOUND_TOPIC_ALIASES_MAX, OUTBOUND_TOPIC_ALIASES_MAX),
            (u16::MAX, OUTBOUND_TOPIC_ALIASES_MAX),
        ] {
            let mut aliases = aliases(asked);
            let mut seen = 0;
            for n in 0..10_000 {
                match namings(&mut aliases, &[&format!("topic/{n}")])[0] {
                    TopicAliasUse::Set(alias) | TopicAliasUse::Alias(alias) => seen = seen.max(alias.get()),
                    TopicAliasUse::Name => {}
                }
            }
            assert_eq!(seen, highest);
        }
    }
}
