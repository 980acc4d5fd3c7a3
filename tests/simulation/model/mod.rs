//! The model of moves: the machine [`Moves`](rumormq_custody::Moves) on three nodes, without brokers, sockets or tasks.
//!
//! One client hops between the nodes, which publish to it. Their work interleaves in any order, while they starve, crash
//! and are cut off. In some histories, the messages of moves are lost, too. These laws hold:
//!
//! - The client gets a new session only if each node that has its first one was judged dead.
//! - After the faults, one node has the session, with every message that was published.
//! - Then no machine has anything left, and each machine's invariants have held at each rest.

mod driver;
mod node;
mod world;

use support::random::{Random, seed};

use world::{PlantedFault, World};

/// Runs one history. Returns the number of transfers that have ended with a receipt, or the broken law.
fn run(mut world: World) -> Result<usize, String> {
    (0..250).for_each(|_| world.step());
    world.settle()
}

fn run_all(seed: u64, histories: u64) {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let run_part = |first: usize| {
        let judged = (first as u64..histories).step_by(threads).map(|history| {
            let world = || World::new(Random::of(seed, history), None);
            std::panic::catch_unwind(|| run(world())).ok().and_then(Result::ok).unwrap_or_else(|| {
                let mut again = world();
                again.is_traced = true;
                panic!("SEED={seed}, history {history}: {:?}", run(again))
            })
        });
        judged.sum::<usize>()
    };
    let moves: usize = std::thread::scope(|scope| {
        let parts = Vec::from_iter((0..threads).map(|first| scope.spawn(move || run_part(first))));
        parts.into_iter().map(|part| part.join().expect("the laws hold")).sum()
    });
    println!("SEED={seed}: {histories} histories with {moves} moves and merges");
    assert!(moves as u64 > histories / 2, "too few sessions move");
}

#[test]
fn moves_keep_the_session_and_its_messages() {
    run_all(seed(), 200);
}

#[test]
#[ignore = "slow"]
fn moves_keep_the_session_and_its_messages_in_many_histories() {
    run_all(1, 100_000);
}

#[test]
#[ignore = "slow"]
fn the_model_finds_each_planted_fault() {
    use PlantedFault::*;
    for fault in [ReceiptBeforeStoring, FenceWithoutStreams, SilenceAsVerdict, ForgetWithoutReceipt] {
        let found = (0..100_000)
            .find_map(|history| Some((history, run(World::new(Random::of(1, history), Some(fault))).err()?)));
        let (history, law) = found.unwrap_or_else(|| panic!("{fault:?} is not found"));
        println!("{fault:?}: history {history}: {law}");
    }
}
