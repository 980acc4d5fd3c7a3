//! A set of publish identifiers that takes little memory for long sequences.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use roaring::RoaringTreemap;
use rumormq_mqtt::message::PublishId;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_bytes::ByteBuf;

/// A compressed set of publish identifiers. Each takes two bytes at most, and consecutive ones take nearly nothing.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PublishSet(BTreeMap<u64, RoaringTreemap>);

impl Eq for PublishSet {}

impl PublishSet {
    /// Adds a publish identifier. Returns whether it is new.
    pub fn insert(&mut self, publish: PublishId) -> bool {
        self.0.entry(publish.origin).or_default().insert(publish.number)
    }

    /// Adds a range of one origin's publish numbers. Returns how many are new.
    pub fn insert_range(&mut self, origin: u64, numbers: RangeInclusive<u64>) -> u64 {
        self.0.entry(origin).or_default().insert_range(numbers)
    }

    /// Adds all publish identifiers of another set.
    pub fn add(&mut self, other: &PublishSet) {
        other.0.iter().for_each(|(origin, numbers)| *self.0.entry(*origin).or_default() |= numbers);
    }

    /// Returns the publish identifiers that are not in `other`.
    pub fn without(&self, other: &PublishSet) -> PublishSet {
        let rest = |(origin, own): (&u64, &RoaringTreemap)| {
            (*origin, other.0.get(origin).map_or_else(|| own.clone(), |numbers| own - numbers))
        };
        PublishSet(self.0.iter().map(rest).filter(|(_, numbers)| !numbers.is_empty()).collect())
    }

    /// Returns whether the set has this publish.
    pub fn contains(&self, publish: PublishId) -> bool {
        self.0.get(&publish.origin).is_some_and(|numbers| numbers.contains(publish.number))
    }

    /// Returns whether the set has no publish.
    pub fn is_empty(&self) -> bool {
        self.0.values().all(RoaringTreemap::is_empty)
    }

    /// Returns all publishes.
    pub fn iter(&self) -> impl Iterator<Item = PublishId> {
        self.0
            .iter()
            .flat_map(|(&origin, numbers)| numbers.iter().map(move |number| PublishId { origin, number }))
    }
}

impl FromIterator<PublishId> for PublishSet {
    fn from_iter<I: IntoIterator<Item = PublishId>>(names: I) -> PublishSet {
        let mut set = PublishSet::default();
        names.into_iter().for_each(|name| _ = set.insert(name));
        set
    }
}

impl Serialize for PublishSet {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        let write = |(origin, numbers): (&u64, &RoaringTreemap)| {
            let mut bytes = Vec::new();
            // Writing to memory does not fail.
            let _ = numbers.serialize_into(&mut bytes);
            (*origin, ByteBuf::from(bytes))
        };
        self.0.iter().map(write).collect::<Vec<_>>().serialize(to)
    }
}

impl<'de> Deserialize<'de> for PublishSet {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<PublishSet, D::Error> {
        let read =
            |(origin, bytes): (u64, ByteBuf)| Ok((origin, RoaringTreemap::deserialize_from(&bytes[..])?));
        let origins: std::io::Result<_> = Vec::deserialize(from)?.into_iter().map(read).collect();
        origins.map(PublishSet).map_err(serde::de::Error::custom)
    }
}
