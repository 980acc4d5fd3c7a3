//! Runs real nodes as processes of the command, which tests start, query and disturb.
//!
//! A node never outlives its test. It is killed when its [`Process`] is dropped, and stops by itself when its standard
//! input ends, so even if the test is killed. Tests never wait for a fixed time: [`awaits`] checks a condition until it
//! holds.

pub mod http;
pub mod launch;
pub mod netns;
pub mod nginx;
pub mod ports;
mod process;

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

pub use launch::Launch;
use ports::KeptPort;
pub use process::Process;
use rumormq::admin::view::{MemberState, MemberView};

/// Longest time to wait for something that must happen, on a machine that has other work to do.
pub const PATIENCE: Duration = Duration::from_secs(10);

/// How often a condition is checked.
const LOOK_EVERY: Duration = Duration::from_millis(5);

/// Waits until `condition` holds. Returns the time that took.
#[track_caller]
pub fn awaits(what: &str, limit: Duration, mut condition: impl FnMut() -> bool) -> Duration {
    let began = Instant::now();
    while !condition() {
        assert!(began.elapsed() < limit, "waited {limit:?} in vain: {what}");
        std::thread::sleep(LOOK_EVERY);
    }
    began.elapsed()
}

/// Starts nodes `n1`, `n2` and so on. Each joins the previous one. Returns when all of them see all others.
#[track_caller]
pub fn start_cluster(size: usize) -> Vec<Process> {
    start_cluster_with(size, |launch| launch)
}

/// Like [`start_cluster`], with other settings.
#[track_caller]
pub fn start_cluster_with(size: usize, settings: impl Fn(Launch) -> Launch) -> Vec<Process> {
    let mut nodes: Vec<Process> = Vec::new();
    for number in 1..=size {
        let launch = settings(Launch::new(&format!("n{number}")));
        let launch = match nodes.last() {
            Some(last) => launch.join(last.cluster_addr()),
            None => launch,
        };
        nodes.push(launch.start());
    }
    await_converged(&nodes.iter().collect::<Vec<_>>());
    nodes
}

/// Waits until each of these nodes is linked to all others and has their routes. Returns the time that took.
#[track_caller]
pub fn await_converged(nodes: &[&Process]) -> Duration {
    awaits("the nodes converge", PATIENCE, || nodes.iter().all(|node| has_converged(node, nodes)))
}

/// Returns whether `node` sees exactly these nodes alive, is linked to them and has their newest heads.
fn has_converged(node: &Process, nodes: &[&Process]) -> bool {
    let Some(view) = node.try_cluster() else { return false };
    let live = view.members.iter().filter(|member| member.state == MemberState::Alive);
    let names: Vec<&str> = live.map(|member| member.name.as_str()).collect();
    let mut expected: Vec<&str> = nodes.iter().map(|node| node.name()).collect();
    expected.sort_unstable();
    view.converged
        && names == expected
        && nodes.iter().all(|other| {
            let Some(own) = other.own_head() else { return false };
            let member = view.members.iter().find(|member| {
                member.name == other.name() && member.incarnation == own.incarnation && member.is_linked()
            });
            let applied = |member: &MemberView| {
                member.sets.iter().map(|(name, set)| (name.clone(), set.applied.clone())).collect::<Vec<_>>()
            };
            // Compare all replicated sets. The routes are one of them.
            let named = ["retained", "routes", "sessions"].iter().all(|set| own.sets.contains_key(*set));
            named
                && member.is_some_and(|member| {
                    applied(member) == applied(&own) && member.routes_set.applied == own.routes_set.applied
                })
        })
}

trait Linked {
    fn is_linked(&self) -> bool;
}

impl Linked for MemberView {
    fn is_linked(&self) -> bool {
        use rumormq::admin::view::LinkKind::{Direct, Own};
        matches!(self.link, Direct | Own)
    }
}

/// Returns an address on which nothing listens. No other test gets it.
#[track_caller]
pub fn free_address() -> SocketAddr {
    static KEPT: Mutex<Vec<KeptPort>> = Mutex::new(Vec::new());
    let port = KeptPort::new(Ipv4Addr::LOCALHOST.into());
    let address = port.address();
    KEPT.lock().unwrap_or_else(PoisonError::into_inner).push(port);
    address
}

/// Returns the command of the released version. If it was not built, prints that and returns `None`, and the test has
/// to end.
pub fn released() -> Option<String> {
    let command = std::env::var("RUMORMQ_RELEASED").ok();
    if command.as_deref() == Some("") {
        eprintln!("SKIPPED: the history does not go back to the released version");
        return None;
    }
    crate::needs::has("the last release in RUMORMQ_RELEASED", command.is_some()).then_some(command?)
}
