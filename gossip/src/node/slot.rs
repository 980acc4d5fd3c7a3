//! Small numbers for incarnations. Data that a node keeps for every combination of link and lane is in tables. Maps by
//! name would take most of the memory and time of a node in a large cluster.

use crate::delta::SetId;

/// The number of an incarnation in tables, for as long as it is a member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct MemberSlot(u32);

impl MemberSlot {
    /// The slot of this node itself.
    pub const OWN: MemberSlot = MemberSlot(0);
}

/// Assigns slots. Slots that were given back are assigned first.
#[derive(Debug, Default)]
pub(super) struct MemberSlots {
    allocated: u32,
    free: Vec<MemberSlot>,
}

impl MemberSlots {
    pub fn take(&mut self) -> MemberSlot {
        self.free.pop().unwrap_or_else(|| {
            self.allocated += 1;
            MemberSlot(self.allocated)
        })
    }

    /// Releases a slot. No table may have data of it any more.
    pub fn give_back(&mut self, slot: MemberSlot) {
        self.free.push(slot);
    }
}

/// The sequence numbers that a peer has applied of each incarnation's lane, for each set.
#[derive(Debug)]
pub(super) struct PeerAppliedSequences {
    sets: usize,
    seqs: Vec<u64>,
}

impl PeerAppliedSequences {
    /// Creates a table with room for all current slots. Every link has one of these, and growing slot by slot would
    /// cost more than using it.
    pub fn new(sets: usize, slots: &MemberSlots) -> PeerAppliedSequences {
        PeerAppliedSequences { sets, seqs: Vec::with_capacity((slots.allocated as usize + 1) * sets) }
    }

    pub fn sets(&self) -> impl Iterator<Item = SetId> + use<> {
        (0..self.sets).map(|index| SetId(index as u8))
    }

    pub fn get(&self, set: SetId, slot: MemberSlot) -> u64 {
        self.seqs.get(self.index(set, slot)).copied().unwrap_or(0)
    }

    /// Raises the sequence number to `seq` if it is lower.
    pub fn raise(&mut self, set: SetId, slot: MemberSlot, seq: u64) {
        let index = self.index(set, slot);
        if self.seqs.len() <= index {
            self.seqs.resize((slot.0 as usize + 1) * self.sets, 0);
        }
        self.seqs[index] = self.seqs[index].max(seq);
    }

    pub fn forget(&mut self, slot: MemberSlot) {
        let of_slot = slot.0 as usize * self.sets..(slot.0 as usize + 1) * self.sets;
        if let Some(seqs) = self.seqs.get_mut(of_slot) {
            seqs.fill(0);
        }
    }

    fn index(&self, set: SetId, slot: MemberSlot) -> usize {
        slot.0 as usize * self.sets + usize::from(set.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reused_slot_begins_at_zero() {
        let mut slots = MemberSlots::default();
        let (a, b) = (slots.take(), slots.take());
        let mut versions = PeerAppliedSequences::new(2, &slots);
        assert!(a != b && a != MemberSlot::OWN && b != MemberSlot::OWN);
        for (slot, seq) in [(a, 1), (b, 2), (MemberSlot::OWN, 3)] {
            versions.raise(SetId(1), slot, seq);
            versions.raise(SetId(1), slot, 0);
            assert_eq!((versions.get(SetId(0), slot), versions.get(SetId(1), slot)), (0, seq));
        }
        versions.forget(a);
        slots.give_back(a);
        let next = slots.take();
        assert_eq!((next, versions.get(SetId(1), next)), (a, 0));
        assert_eq!((versions.get(SetId(1), b), versions.get(SetId(1), MemberSlot::OWN)), (2, 3));
        assert_eq!(versions.get(SetId(1), slots.take()), 0, "nothing was noted of it");
    }
}
