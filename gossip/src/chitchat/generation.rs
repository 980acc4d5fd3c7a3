//! Converts this crate's incarnations to chitchat's ids and back.
//!
//! chitchat tells the starts of a node apart by a generation. It needs a new one also when only chitchat itself is
//! restarted. So the generation has the incarnation in its upper 44 bits, and counts those restarts in the lower 19. A
//! higher incarnation is always a higher generation, and a member's incarnation is known from its id.

use ::chitchat::ChitchatId;

use crate::{Incarnation, IncarnationId, NodeName};

const GENERATION_RESTART_BITS: u32 = 20;

/// The highest incarnation that fits into a generation.
pub(super) const MAX_INCARNATION: u64 = Incarnation::MAX.0;
const _: () = assert!(MAX_INCARNATION == u64::MAX >> GENERATION_RESTART_BITS);

/// Returns the generation of a restart. All restarts beyond a million share one generation.
pub(super) fn generation(incarnation: Incarnation, restart: u32) -> u64 {
    let restart = restart.min((1 << GENERATION_RESTART_BITS) - 1);
    incarnation.0.min(MAX_INCARNATION) << GENERATION_RESTART_BITS | u64::from(restart)
}

/// Returns the incarnation of an id, or `None` if its name is not a valid node name.
pub(super) fn incarnation_id(id: &ChitchatId) -> Option<IncarnationId> {
    let name = NodeName::parse(&id.node_id).ok()?;
    Some(IncarnationId { name, incarnation: Incarnation(id.generation_id >> GENERATION_RESTART_BITS) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generations_order_as_incarnation_then_restart() {
        let ordered = [(1, 0), (1, 1), (1, u32::MAX), (2, 0), (MAX_INCARNATION, 0), (MAX_INCARNATION, 7)];
        let generations = ordered.map(|(incarnation, restart)| generation(Incarnation(incarnation), restart));
        assert!(generations.is_sorted_by(|a, b| a < b));
        let id = ChitchatId::new("a@h", generation(Incarnation(77), 5), ([127, 0, 0, 1], 1).into());
        assert_eq!(incarnation_id(&id).unwrap().incarnation, Incarnation(77));
    }
}
