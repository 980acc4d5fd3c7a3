//! Leaves out the parts of a scenario that its failure does not need: steps, features, devices and nodes.
//!
//! Any change gives a scenario another history, so a failure that needs a race may vanish although its cause is still there.
//! Later rounds therefore try each cut again, with other seeds.

use std::collections::{BTreeSet, VecDeque};

use crate::harness::device::ROW_READER;
use crate::harness::history::DeviceId;
use crate::harness::scenario::{HABITS, Room, Scenario};

/// The shrinking ends after so many rounds in a row in which no cut has kept the failure.
const IDLE_ROUNDS_MAX: usize = 3;

/// A part of the original scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    /// The step with this index. Its time passes all the same, unless no step follows.
    Step(usize),
    /// The time before the step with this index.
    Wait(usize),
    Feature(usize),
    Device(DeviceId),
    /// The node with this number, or another one.
    Node(usize),
    Sites,
    Room,
    DeadNode,
}

/// Returns a scenario with fewer parts that still fails.
///
/// `fail` gets up to `width` scenarios at a time, and returns which of them fail like the original. If it returns `None`, the
/// time is over.
pub fn shrink(
    original: &Scenario,
    width: usize,
    mut fail: impl FnMut(&[Scenario]) -> Option<Vec<bool>>,
) -> Scenario {
    let (mut smallest, mut gone, mut idle_rounds) = (original.clone(), BTreeSet::new(), 0);
    for round in 0.. {
        let mut cuts = VecDeque::from_iter(groups(original).into_iter().flat_map(|mut group| {
            group.retain(|part| !gone.contains(part));
            halves_of(&group)
        }));
        idle_rounds += 1;
        loop {
            cuts.retain(|cut| !gone.is_superset(cut));
            let tried = Vec::from_iter(cuts.drain(..width.min(cuts.len())));
            if tried.is_empty() {
                break;
            }
            let seed = if idle_rounds > 1 { original.seed.wrapping_add(round) } else { smallest.seed };
            let smaller = |cut: &BTreeSet<Part>| Scenario { seed, ..without(original, &(&gone | cut)) };
            let candidates = Vec::from_iter(tried.iter().map(smaller));
            let Some(failures) = fail(&candidates) else { return smallest };
            let mut kept = tried.into_iter().zip(candidates).zip(failures).filter(|(_, fails)| *fails);
            let Some(((cut, candidate), _)) = kept.next() else { continue };
            (smallest, idle_rounds) = (candidate, 0);
            gone.extend(cut);
            // Two cuts that each keep the failure may not keep it together.
            kept.rev().for_each(|((cut, _), _)| cuts.push_front(cut));
        }
        if idle_rounds >= IDLE_ROUNDS_MAX {
            break;
        }
    }
    smallest
}

/// Returns the parts of a scenario, by kind. The last steps come first, because the history before them stays the same.
fn groups(scenario: &Scenario) -> [Vec<Part>; 5] {
    let indexes = || (0..scenario.steps.len()).rev();
    let settings = [
        (scenario.layout.is_some(), Part::Sites),
        (scenario.room != Room::Default, Part::Room),
        (scenario.loses_node, Part::DeadNode),
    ];
    let settings = settings.into_iter().filter(|(has, _)| *has).map(|(_, part)| part);
    // The first devices watch the others.
    let devices = (ROW_READER + 1..HABITS.len()).filter(|it| !scenario.absent.contains(it));
    [
        indexes().filter(|it| scenario.steps[*it].1.is_some()).map(Part::Step).collect(),
        (0..scenario.features.len()).map(Part::Feature).chain(settings).collect(),
        devices.map(Part::Device).collect(),
        (3..=scenario.nodes).map(Part::Node).collect(),
        indexes().map(Part::Wait).collect(),
    ]
}

/// Returns all parts together, then their halves, their quarters, and so on down to single parts.
fn halves_of(parts: &[Part]) -> Vec<BTreeSet<Part>> {
    let sizes = std::iter::successors(Some(parts.len().max(1)), |size| (*size > 1).then(|| size.div_ceil(2)));
    let mut seen = BTreeSet::new();
    let cuts = sizes.flat_map(|size| parts.chunks(size)).map(|cut| BTreeSet::from_iter(cut.iter().copied()));
    cuts.filter(|cut| seen.insert(cut.clone())).collect()
}

fn without(original: &Scenario, gone: &BTreeSet<Part>) -> Scenario {
    let has = |part| !gone.contains(&part);
    let (mut steps, mut waited) = (Vec::new(), 0);
    for (index, (after, step)) in original.steps.iter().enumerate() {
        waited += if has(Part::Wait(index)) { *after } else { 0 };
        if step.is_some() && has(Part::Step(index)) {
            steps.push((std::mem::take(&mut waited), *step));
        }
    }
    let layout = original.layout.filter(|_| has(Part::Sites));
    let features = original.features.iter().enumerate();
    let features =
        features.filter(|(index, it)| has(Part::Feature(*index)) && (layout.is_some() || !it.needs_sites()));
    Scenario {
        steps,
        layout,
        features: features.map(|(_, it)| *it).collect(),
        absent: (0..HABITS.len())
            .filter(|it| original.absent.contains(it) || !has(Part::Device(*it)))
            .collect(),
        nodes: (1..=original.nodes).filter(|it| has(Part::Node(*it))).count(),
        room: if has(Part::Room) { original.room } else { Room::Default },
        loses_node: original.loses_node && has(Part::DeadNode),
        ..original.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::harness::features::Feature;

    fn numbers(scenario: &Scenario) -> Vec<u64> {
        scenario.steps.iter().filter_map(|(_, step)| Some(step.as_ref()?.number)).collect()
    }

    fn large() -> Scenario {
        Scenario::random(7, 600_000).with_sites().with_features(vec![
            Feature::Sink,
            Feature::Twins,
            Feature::Urgent,
        ])
    }

    #[test]
    fn only_the_parts_stay_that_the_failure_needs() {
        let fails = |it: &Scenario| {
            [2, 9].iter().all(|step| numbers(it).contains(step))
                && it.features.contains(&Feature::Urgent)
                && !it.absent.contains(&4)
                && it.nodes >= 3
        };
        let shrunk = shrink(&large(), 2, |all| Some(all.iter().map(fails).collect()));
        assert_eq!((numbers(&shrunk), &shrunk.features[..]), (vec![2, 9], &[Feature::Urgent][..]));
        assert_eq!(
            (shrunk.nodes, shrunk.layout.is_some(), shrunk.absent),
            (3, false, vec![2, 3, 5, 6, 7, 8, 9, 10])
        );
    }

    #[test]
    fn a_failure_that_needs_luck_shrinks_with_another_seed() {
        let (original, all_steps) = (large(), numbers(&large()));
        let fails = |it: &Scenario| {
            numbers(it).contains(&3) && (it.seed != original.seed || numbers(it) == all_steps)
        };
        assert_eq!(numbers(&shrink(&original, 2, |all| Some(all.iter().map(fails).collect()))), [3]);
    }

    #[test]
    fn the_original_stays_if_there_is_no_time() {
        assert_eq!(shrink(&large(), 2, |_| None).to_string(), large().to_string());
    }
}
