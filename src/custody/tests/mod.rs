//! Three or four nodes with their machines, in a world without sockets and clocks. Their work interleaves in any order, while
//! they stop, crash and are cut off, and one loses its disk or is forgotten.

mod node;
mod world;

use std::time::Duration;

use proptest::prelude::Rng;
use proptest::test_runner::{RngAlgorithm, TestRng};

use world::{Fault, Task, World};

/// Runs one history, and checks the laws after each step.
fn run(seed: u64) {
    println!("seed {seed}");
    let mut random = TestRng::from_seed(RngAlgorithm::ChaCha, &seed.to_le_bytes().repeat(4));
    let mut below = |end: usize| random.next_u32() as usize % end;
    let count = 3 + below(2);
    let mut world = World::new(count);
    for _ in 0..20 {
        // Most faults hit one node and its first keeper.
        let node = [0, 0, 1, below(count)][below(4)];
        world.suffer(node, Fault::ALL[below(Fault::ALL.len())]);
        // Some work is late for a while.
        let (late, pause) =
            (below(2 * count * Task::ALL.len()), Duration::from_millis([50, 400, 4000][below(3)]));
        for _ in 0..[0, 5, 40][below(3)] {
            let turn = below(count * Task::ALL.len());
            if turn != late {
                world.work(turn % count, Task::ALL[turn / count], pause);
            }
        }
    }
    world.heal();
}

#[test]
fn nothing_goes_that_is_needed_and_each_start_is_accounted_for() {
    (0..120).for_each(run);
}

#[test]
#[ignore = "long"]
fn long_many_more_histories() {
    (120..10_000).for_each(run);
}
