//! The application's interface to stamped sets, and their periodic maintenance.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Instant;

use super::slot::MemberSlot;
use super::{LinkSync, Node};
use crate::delta::SetId;
use crate::element::Element;
use crate::entry::Entry;
use crate::event::Event;
use crate::incarnation_id::{IncarnationId, NodeName};
use crate::registers::{StampedSetIndex, TombstoneExpiry, Winner};
use crate::set::ReplicatedSet;
use crate::stamp::Stamp;

/// The result of a write to a stamped set.
#[derive(Clone, Debug, PartialEq)]
pub struct Written {
    /// The sequence number of the write in this node's lane, for [`Node::await_settled`].
    pub seq: u64,
    /// The stamp of the write. It is above the stamps of all earlier writes to the key that are known here.
    pub stamp: Stamp,
    /// The previous value; its field `incarnation_id` is the writer.
    pub replaced: Option<Winner>,
}

impl Node {
    // ---- Commands ----

    /// Writes a value to a stamped set. It counts from now on, here and on every node that learns of it, until a later
    /// write. `wall_ms` is the time in milliseconds since 1970. No event reports this write: the result says what it
    /// replaced.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn write(&mut self, set: SetId, key: &[u8], value: &[u8], wall_ms: u64, now: Instant) -> Written {
        let stamp = self.next_stamp(set, key, wall_ms);
        self.write_element(set, Entry::write(key, Some(value), stamp, None), stamp, now)
    }

    /// Writes a value with the stamp that directly follows the known one. It replaces the known value of the key and
    /// nothing else: any other write made meanwhile by the time of a clock wins, even if neither writer has heard of
    /// the other. Does nothing and returns `None` if nothing is known of the key.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn write_next(&mut self, set: SetId, key: &[u8], value: &[u8], now: Instant) -> Option<Written> {
        let stamp = Stamp(self.latest(set, key)?.entry.stamp().0.saturating_add(1));
        self.clock.absorb(stamp);
        Some(self.write_element(set, Entry::write(key, Some(value), stamp, None), stamp, now))
    }

    /// Writes a tombstone. From now on the key has no value, and no older value comes back for
    /// [`Config::tombstone_ttl`](crate::Config::tombstone_ttl). The tombstone is written even if there is no value,
    /// because it must beat a value that is still on its way. A caller that wants to avoid this cost asks for the
    /// winner first.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn clear(&mut self, set: SetId, key: &[u8], wall_ms: u64, now: Instant) -> Written {
        self.clear_saying(set, key, &[], wall_ms, now)
    }

    /// Like [`clear`](Node::clear), with a remark in the tombstone, which [`latest`](Node::latest) returns.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn clear_saying(
        &mut self,
        set: SetId,
        key: &[u8],
        remark: &[u8],
        wall_ms: u64,
        now: Instant,
    ) -> Written {
        let stamp = self.next_stamp(set, key, wall_ms);
        let written = self.write_element(set, Entry::write_tombstone(key, remark, stamp, None), stamp, now);
        let until = now + self.config.tombstone_ttl;
        let (lanes, registers) = self.stamped_set_mut(set);
        registers.cleared(lanes, written.seq, until);
        written
    }

    /// Withdraws a value of this node that counts, because its subject has ended. Does nothing and returns `None` if
    /// the value that counts is not in this node's lane.
    ///
    /// Like [`clear`](Node::clear) it writes a tombstone, because a node that is cut off may still have an older value.
    /// This tombstone is removed [`Config::retired_ttl`](crate::Config::retired_ttl) after every known incarnation has
    /// acknowledged it and has removed its own entries of the key.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn retire(&mut self, set: SetId, key: &[u8], wall_ms: u64, now: Instant) -> Option<Written> {
        self.retire_saying(set, key, &[], wall_ms, now)
    }

    /// Like [`retire`](Node::retire), with a remark in the tombstone, which [`latest`](Node::latest) returns.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn retire_saying(
        &mut self,
        set: SetId,
        key: &[u8],
        remark: &[u8],
        wall_ms: u64,
        now: Instant,
    ) -> Option<Written> {
        let (lanes, registers) = self.stamped_set(set);
        if !registers.holds(lanes, key) {
            return None;
        }
        let replaced = registers.latest(lanes, key).map(|latest| latest.entry.stamp());
        let stamp = self.clock.tick(wall_ms, replaced);
        let written = self.write_element(set, Entry::write_tombstone(key, remark, stamp, None), stamp, now);
        let at_most = now + self.config.tombstone_ttl;
        let (lanes, registers) = self.stamped_set_mut(set);
        registers.retired(lanes, written.seq, at_most, now);
        Some(written)
    }

    /// Ends a value whose time is over. Does nothing and returns `None` unless the value counts, has this stamp, and is
    /// in this node's lane. Every node is expected to treat the value as ended by itself.
    ///
    /// The tombstone has the stamp of the value. So it hides the same older entries, and no later write, even one in a
    /// part of the cluster that is cut off. It is removed like those of [`retire`](Node::retire).
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn expire(&mut self, set: SetId, key: &[u8], stamp: Stamp, now: Instant) -> Option<Written> {
        let (lanes, registers) = self.stamped_set(set);
        let ended = registers.winner(lanes, key).filter(|winner| winner.entry.stamp() == stamp)?;
        if !registers.holds(lanes, key) {
            return None;
        }
        let writer = (ended.replica != self.me).then_some(&ended.replica);
        let tombstone = Entry::write(key, None, stamp, writer);
        let prune_at = now + self.config.prune_after;
        let at_most = now + self.config.tombstone_ttl;
        let (lanes, registers) = self.stamped_set_mut(set);
        let (seq, replaced) = registers.write(lanes, tombstone, prune_at);
        registers.retired(lanes, seq, at_most, now);
        self.handle_local_write(set, seq, now);
        Some(Written { seq, stamp, replaced })
    }

    /// Keeps tombstones beyond [`Config::tombstone_ttl`](crate::Config::tombstone_ttl) until this time, because a
    /// node may return that has been away for longer.
    pub fn hold_tombstones(&mut self, until: Instant) {
        self.tombstones_until = Some(until);
    }

    /// Notes the time of the wall clock, in milliseconds since 1970. Call this regularly. Stamps that are more than a
    /// day ahead of it are compared as usual, and a write here is later than the entry it replaces; but they do not
    /// push all stamps of this node ahead. Before the first call all stamps are believed.
    pub fn handle_wall_clock(&mut self, wall_ms: u64) {
        self.clock.look(wall_ms);
    }

    /// Follows only stamps that are ahead by at most `lead`, in place of a day. If the wall clock is set back by more than twice
    /// that, new stamps go back with it. This suits an application that keeps the clocks of its nodes together.
    pub fn limit_lead(&mut self, lead: std::time::Duration) {
        self.clock.lead_max_ms = Some(lead.as_millis() as u64);
    }

    /// Notes a stamp that was seen outside of the sets. Later writes of this node have higher stamps, unless this one
    /// is more than a day ahead.
    pub fn absorb(&mut self, stamp: Stamp) {
        self.clock.absorb(stamp);
    }

    /// Restores an entry that this node had written before its restart, with the same stamp; `None` is a tombstone.
    /// Call this before the first greeting. Returns the sequence number, or `None` if a later entry is known already.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn restore(
        &mut self,
        set: SetId,
        key: &[u8],
        value: Option<&[u8]>,
        stamp: Stamp,
        now: Instant,
    ) -> Option<u64> {
        let (lanes, registers) = self.stamped_set(set);
        if registers.latest(lanes, key).is_some_and(|latest| latest.entry.stamp() >= stamp) {
            return None;
        }
        self.clock.absorb(stamp);
        let (until, prune_at) = (now + self.config.tombstone_ttl, now + self.config.prune_after);
        let (lanes, registers) = self.stamped_set_mut(set);
        let (seq, _) = registers.write(lanes, Entry::write(key, value, stamp, None), prune_at);
        if value.is_none() {
            registers.cleared(lanes, seq, until);
        }
        self.handle_local_write(set, seq, now);
        Some(seq)
    }

    fn next_stamp(&mut self, set: SetId, key: &[u8], wall_ms: u64) -> Stamp {
        let replaced = self.latest(set, key).map(|latest| latest.entry.stamp());
        self.clock.tick(wall_ms, replaced)
    }

    fn write_element(&mut self, set: SetId, element: Element, stamp: Stamp, now: Instant) -> Written {
        let prune_at = now + self.config.prune_after;
        let (lanes, registers) = self.stamped_set_mut(set);
        let (seq, replaced) = registers.write(lanes, element, prune_at);
        self.handle_local_write(set, seq, now);
        Written { seq, stamp, replaced }
    }

    // ---- Queries ----

    /// Returns the value that counts for a key of a stamped set, or `None` if there is none or it was cleared. A value
    /// also counts while its writer is dead or stopped: use [`is_visible`](Node::is_visible) where that matters.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn winner(&self, set: SetId, key: &[u8]) -> Option<Winner> {
        let (lanes, registers) = self.stamped_set(set);
        registers.winner(lanes, key)
    }

    /// Returns the latest entry of a key of a stamped set, which may be a tombstone, or `None` if nothing is known of
    /// the key.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn latest(&self, set: SetId, key: &[u8]) -> Option<Winner> {
        let (lanes, registers) = self.stamped_set(set);
        registers.latest(lanes, key)
    }

    /// Returns the values that count for all keys of a stamped set, in no order.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn winners(&self, set: SetId) -> impl Iterator<Item = Winner> {
        let (lanes, registers) = self.stamped_set(set);
        registers.winners(lanes, |_| true)
    }

    /// Returns the first `limit` winners by key, of the keys that begin with `prefix` and come after `after`. It reads
    /// all keys and copies few.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn winners_page(&self, set: SetId, prefix: &[u8], after: Option<&[u8]>, limit: usize) -> Vec<Winner> {
        let (lanes, registers) = self.stamped_set(set);
        let wanted = |key: &[u8]| key.starts_with(prefix) && after.is_none_or(|after| key > after);
        let mut page: BTreeMap<Vec<u8>, Winner> = BTreeMap::new();
        for winner in registers.winners(lanes, wanted) {
            let key = winner.entry.key();
            let is_full = page.len() >= limit;
            if is_full && page.last_key_value().is_none_or(|(last, _)| key > last.as_slice()) {
                continue;
            }
            page.insert(key.to_vec(), winner);
            if is_full {
                page.pop_last();
            }
        }
        page.into_values().collect()
    }

    /// Returns the number of keys of a stamped set that have a value.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn winner_count(&self, set: SetId) -> u64 {
        self.stamped_set(set).1.count()
    }

    /// Returns the number of entries of dropped incarnations that no node has taken over yet, as far as is known here.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn orphan_count(&self, set: SetId) -> usize {
        self.stamped_set(set).1.orphans()
    }

    /// Takes over the entries of dropped incarnations from now on without waiting for this node's turn. A node that is
    /// about to end calls this, because nodes that have started since an incarnation was dropped lack its entries.
    pub fn adopt_at_once(&mut self) {
        self.config.adoption_patience = std::time::Duration::ZERO;
    }

    /// Returns the number of tombstones in this node's lane.
    ///
    /// # Panics
    /// If there is no such set, or it is not stamped.
    pub fn tombstone_count(&self, set: SetId) -> usize {
        self.stamped_set(set).1.tombstones()
    }

    /// Returns how far other nodes' clocks have pushed the stamps ahead of this node's wall clock, in milliseconds.
    pub fn stamps_ahead_ms(&self, wall_ms: u64) -> u64 {
        self.clock.ahead_ms(wall_ms)
    }

    fn stamped_set(&self, set: SetId) -> (&ReplicatedSet, &StampedSetIndex) {
        let index = usize::from(set.0);
        (&self.sets[index], self.registers[index].as_ref().expect("the set is stamped"))
    }

    fn stamped_set_mut(&mut self, set: SetId) -> (&mut ReplicatedSet, &mut StampedSetIndex) {
        let index = usize::from(set.0);
        (&mut self.sets[index], self.registers[index].as_mut().expect("the set is stamped"))
    }

    // ---- Time ----

    /// Maintains this node's lanes: removes beaten entries and old tombstones, and takes over orphans.
    pub(super) fn upkeep(&mut self, now: Instant) {
        for set in self.set_ids() {
            let index = usize::from(set.0);
            let due = self.registers[index].as_ref().and_then(StampedSetIndex::next_upkeep);
            let too_many = self.registers[index]
                .as_ref()
                .is_some_and(|own| own.tombstones() > self.config.max_tombstones);
            if due.is_none_or(|due| due > now) && !too_many {
                continue;
            }
            let has_set =
                |member: &super::MemberRecord| member.far.is_none() || self.wan_link_sets.contains(set);
            let acknowledged = self
                .members
                .values()
                .filter(|it| has_set(it))
                .map(|it| it.acked(set))
                .min()
                .unwrap_or(u64::MAX);
            let others: Vec<NodeName> = self
                .live_members()
                .filter(|(_, it)| has_set(it))
                .map(|(incarnation_id, _)| incarnation_id.name.clone())
                .collect();
            let config = &self.config;
            let (lanes, Some(registers)) = (&mut self.sets[index], &mut self.registers[index]) else {
                continue;
            };
            let before = lanes.head().seq;
            let silent = RefCell::new(BTreeSet::new());
            let is_everywhere = |owner: &IncarnationId, dot: u64| {
                let (slot, changed) = match self.members.get(owner) {
                    _ if *owner == self.me => (Some(MemberSlot::OWN), 0),
                    Some(member) => (Some(member.slot), member.changed_round()),
                    None => (None, 0),
                };
                let has = |link: &LinkSync| slot.map_or(0, |slot| link.has(set, slot));
                let others = self.links.iter().filter(|(peer, _)| *peer != owner);
                let mut lacking = others.filter(|(_, link)| has(link) < dot).peekable();
                let all_have_it = lacking.peek().is_none();
                // The peer should have named the lane by now. Its digest was lost, or it never named the lane.
                let in_doubt = lacking.filter(|(_, link)| {
                    link.told.is_some() || has(link) == 0 || link.exchange.heard_after(changed)
                });
                silent.borrow_mut().extend(in_doubt.map(|(peer, _)| peer.clone()));
                all_have_it
            };
            {
                let sink = &mut winner_event_callback(&mut self.events, set);
                registers.prune(lanes, is_everywhere, now, sink);
                let expiry = TombstoneExpiry {
                    acknowledged,
                    retired_ttl: config.retired_ttl,
                    max: config.max_tombstones,
                    is_held: self.tombstones_until > Some(now),
                };
                self.counters.tombstones_early += registers.expire(lanes, expiry, now, sink);
            }
            let tidied = lanes.head().seq;
            registers.adopt(lanes, &others, config.adoption_patience, config.tombstone_ttl, now);
            self.request_silent_peer_digest(&silent.into_inner());
            if self.sets[index].head().seq > tidied {
                self.push_own_change(set, before, now);
            } else if tidied > before {
                self.lazily(|node| node.push_own_change(set, before, now));
            }
        }
    }

    pub(super) fn next_upkeep(&self) -> Option<Instant> {
        self.registers.iter().flatten().filter_map(StampedSetIndex::next_upkeep).min()
    }
}

/// Returns a callback that turns changes of winners into events.
pub(super) fn winner_event_callback(
    events: &mut VecDeque<Event>,
    set: SetId,
) -> impl FnMut(Option<Winner>, Option<Winner>) {
    move |before, after| match (before, after) {
        (replaced, Some(winner)) => {
            events.push_back(Event::Won { set, winner, replaced: replaced.map(Box::new) });
        }
        (Some(replaced), None) => events.push_back(Event::Cleared { set, replaced }),
        (None, None) => {}
    }
}
