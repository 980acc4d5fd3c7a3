//! Lets the large lanes of a node that has restarted or is lost come and go in turns.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use super::Node;
use crate::delta::{Delta, SetId};
use crate::incarnation_id::{IncarnationId, NodeName};
use crate::lane::Change;

/// The time between two turns.
const LANE_WITHDRAWAL_STEP_EVERY: Duration = Duration::from_millis(10);

/// A turn withdraws one element of each lane for this many bytes of [`Config::max_delta_bytes`](crate::Config::max_delta_bytes).
const WITHDRAWAL_BYTES_PER_ELEMENT: usize = 256;

/// The incarnations whose elements are being withdrawn, each with the time of its next turn.
pub(super) type Withdrawals = BTreeMap<IncarnationId, (Instant, IncarnationDropReason)>;

/// The reason why an incarnation is dropped. Of two reasons, the greater one counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum IncarnationDropReason {
    Superseded,
    Forgotten,
    Left,
}

impl Node {
    /// Spreads the events of large lanes over many calls. This is for applications in which other work waits for a call.
    ///
    /// - Each piece of a lane's first interval counts when it arrives. If the transfer fails, its pieces are taken back.
    /// - An incarnation that a later one has superseded loses its elements part by part, and is dropped then.
    /// - So does one that is forgotten or said to have left, as long as it is the only node that is not live.
    ///
    /// Heads and acknowledgements still tell only of whole states. Sets with [adopted](crate::Orphans::Adopted) entries come
    /// piece by piece, but go at once. An entry that such a piece beats is kept until the transfer is complete.
    pub fn work_in_turns(&mut self) {
        self.withdrawals.get_or_insert_default();
    }

    fn changes_set_in_steps(&self, set: SetId) -> bool {
        self.withdrawals.is_some()
            && self.registers[usize::from(set.0)].as_ref().is_none_or(|it| !it.adopts())
    }

    /// Reports a piece that was staged, if it counts already.
    pub(super) fn report_piece(
        &mut self,
        Delta { set, replica: incarnation_id, interval }: &Delta,
        now: Instant,
    ) {
        if self.withdrawals.is_some()
            && let Some(lane) = self.sets[usize::from(set.0)].get_or_create_lane_copy(incarnation_id)
        {
            let change = lane.make_piece_visible(interval);
            self.report(*set, incarnation_id, change, now);
        }
    }

    /// Reports the end of a transfer, which has made this change of the state, if any.
    pub(super) fn report_transfer(
        &mut self,
        set: SetId,
        incarnation_id: &IncarnationId,
        change: Change,
        now: Instant,
    ) {
        let index = usize::from(set.0);
        let Some(lane) = self.sets[index].get_or_create_lane_copy(incarnation_id) else { return };
        let (had_pieces, change) = (lane.has_visible_pieces(), lane.count_change(change));
        self.report(set, incarnation_id, change, now);
        if let Some(registers) = self.registers[index].as_mut().filter(|it| had_pieces && it.adopts()) {
            registers.remove_beaten_by(&self.sets[index], incarnation_id, now + self.config.prune_after);
        }
    }

    /// Drops an incarnation, or takes the next step towards that if one is due.
    pub(super) fn drop_incarnation_in_steps(
        &mut self,
        incarnation_id: &IncarnationId,
        ending: IncarnationDropReason,
        now: Instant,
    ) {
        let begun = self.withdrawals.as_ref().and_then(|it| it.get(incarnation_id));
        let (due, ending) = begun.map_or((now, ending), |(due, earlier)| (*due, ending.max(*earlier)));
        let has_more = (ending == IncarnationDropReason::Superseded
            || self.is_only_unreachable_member(incarnation_id))
            && (now < due || self.withdraw_element_batch(incarnation_id, now));
        match self.withdrawals.as_mut().filter(|_| has_more) {
            Some(all) => {
                _ = all.insert(
                    incarnation_id.clone(),
                    (if now < due { due } else { now + LANE_WITHDRAWAL_STEP_EVERY }, ending),
                )
            }
            None => self.end_member(incarnation_id, ending, now),
        }
    }

    /// Returns whether an incarnation is not live, and all other nodes are. Another node that is down may have the
    /// elements that replace the incarnation's, so the application must learn at once that these go.
    fn is_only_unreachable_member(&self, incarnation_id: &IncarnationId) -> bool {
        self.members.get(incarnation_id).is_some_and(|member| !member.is_live())
            && self
                .members
                .iter()
                .all(|(other, member)| other.name == incarnation_id.name || member.is_live())
    }

    /// Withdraws a turn's elements from each lane that has more. Returns whether there is such a lane.
    fn withdraw_element_batch(&mut self, incarnation_id: &IncarnationId, now: Instant) -> bool {
        let (max, mut has_more) = (self.config.max_delta_bytes.div_ceil(WITHDRAWAL_BYTES_PER_ELEMENT), false);
        for set in self.set_ids() {
            if self.changes_set_in_steps(set)
                && let Some(change) = self.sets[usize::from(set.0)]
                    .get_or_create_lane_copy(incarnation_id)
                    .and_then(|it| it.withdraw(max))
            {
                self.report(set, incarnation_id, change, now);
                has_more = true;
            }
        }
        has_more
    }

    /// Returns whether an incarnation of this node is being dropped [in turns](Node::work_in_turns).
    pub fn withdraws(&self, name: &NodeName) -> bool {
        self.withdrawals.iter().flat_map(BTreeMap::keys).any(|incarnation_id| incarnation_id.name == *name)
    }

    /// Takes the turns that are due.
    pub(super) fn take_turns(&mut self, now: Instant) {
        for (incarnation_id, (_, ending)) in self.withdrawals.clone().unwrap_or_default() {
            self.drop_incarnation_in_steps(&incarnation_id, ending, now);
        }
    }

    /// Returns when the next turn is due.
    pub(super) fn next_withdrawal_step_at(&self) -> Option<Instant> {
        self.withdrawals.as_ref()?.values().map(|(due, _)| *due).min()
    }
}
