//! A cluster in four sites around a hub: what its lines carry, and how long a change takes.

use std::time::Duration;

use rumormq_gossip::Config;

use crate::scale::traffic::Traffic;
use crate::scale::world::World;

const SITES: usize = 4;
const CHANGES: usize = 40;

#[test]
fn a_change_crosses_each_line_once() {
    run(48, 10);
}

/// `cargo test --release -p rumormq-gossip long_a_thousand_nodes -- --ignored --nocapture`
#[test]
#[ignore = "long: takes minutes and gigabytes"]
fn long_a_thousand_nodes_in_four_sites() {
    run(1000, Config::default().full_mesh_up_to);
}

fn run(nodes: usize, full_mesh_up_to: usize) {
    let world =
        &mut World::new(nodes, SITES, 0, Config { max_members: 2000, full_mesh_up_to, ..Config::default() });
    world.run_for(Duration::from_secs(3));
    world.set_lines(true);
    (0..nodes).for_each(|host| {
        world.change_after(Duration::from_secs(2) * host as u32 / nodes as u32, host, false)
    });
    world.run_for(Duration::from_secs(3));
    converge(world);
    println!("{nodes} nodes: at most {:?} links for each", world.links().max());

    let idle = on_a_line(world, |world| world.run_for(Duration::from_secs(10)));
    assert_eq!(idle.bytes(), 0, "{idle:?}");

    let busy = on_a_line(world, |world| change(world, true));
    let slowest = world.tracked.iter().flat_map(|change| change.applied.values()).max().expect("changes");
    let settled = world.tracked.iter().map(|change| change.settled.expect("it has settled")).max();
    println!(
        "a change: {} bytes on a line; everywhere after {slowest:?}; SUBACK {settled:?}",
        busy.bytes() as usize / CHANGES
    );
    assert!(world.tracked.iter().all(|change| change.applied.len() + 1 == nodes));
    assert!(*slowest < Duration::from_millis(200));
    assert!(busy.deltas as usize <= CHANGES && busy.acks == 0, "{busy:?}");
    assert!(settled.is_some_and(|(after, missed)| after < Duration::from_millis(75) && missed == 0));
    world.tracked.clear();

    world.set_lines(false);
    change(world, false);
    let mut took = Duration::ZERO;
    let heal = on_a_line(world, |world| {
        world.set_lines(true);
        took = converge(world);
    });
    println!("heal: converged after {took:?}, with {} bytes on a line", heal.bytes());
    assert!(took < Duration::from_secs(2) && heal.deltas as usize <= CHANGES, "{heal:?}");
}

fn change(world: &mut World, is_tracked: bool) {
    for number in 0..CHANGES {
        let host = world.some_host();
        world.change_after(Duration::from_millis(50) * number as u32, host, is_tracked);
    }
    world.run_for(Duration::from_secs(3));
}

fn converge(world: &mut World) -> Duration {
    let heads = world.heads();
    let is_whole = |world: &World| world.is_linked() && world.have(&heads);
    world
        .run_until(Duration::from_millis(100), Duration::from_secs(60), is_whole)
        .expect("all nodes converge")
}

/// Returns the traffic of an outer site's line meanwhile.
fn on_a_line(world: &mut World, work: impl FnOnce(&mut World)) -> Traffic {
    let before = world.wan_links.traffic[1];
    work(world);
    world.wan_links.traffic[1].since(&before)
}
