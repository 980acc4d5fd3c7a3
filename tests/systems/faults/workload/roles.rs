//! The actions of a client from its first connection to its last.

use std::sync::PoisonError;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rumormq::codec::packet::QoS;

use super::Stage;
use super::agent::Agent;
use crate::faults::history::Node;

const Q: [QoS; 3] = [QoS::AtMostOnce, QoS::AtLeastOnce, QoS::ExactlyOnce];

/// Number of topics of a publisher.
const TOPICS: usize = 4;
/// Most unacknowledged publishes of a publisher.
const IN_FLIGHT_MAX: usize = 64;
/// One in this many publishes is retained.
const RETAINED_EVERY: usize = 20;
/// Time between two checks whether there is something to do.
const LOOK_EVERY: Duration = Duration::from_millis(50);

#[derive(Clone, Debug)]
pub enum Role {
    /// Publishes one message in this time.
    Publisher {
        interval: Duration,
    },
    Subscriber,
    Lasting,
    Mover,
    Restless,
    Member,
}

impl Role {
    pub fn name(&self) -> &'static str {
        match self {
            Role::Publisher { .. } => "publisher",
            Role::Subscriber => "subscriber",
            Role::Lasting => "lasting",
            Role::Mover => "mover",
            Role::Restless => "restless",
            Role::Member => "member",
        }
    }

    /// Returns whether the session of the client with this number outlives its connections.
    pub fn lasts(&self, number: usize) -> bool {
        match self {
            Role::Publisher { .. } => number % 2 == 1,
            Role::Lasting | Role::Mover => true,
            Role::Subscriber | Role::Restless | Role::Member => false,
        }
    }

    /// Returns the filters that the client always has.
    fn filters(&self, agent: &mut Agent, publishers: usize) -> Vec<(String, QoS)> {
        let publisher = agent.random.below(publishers.max(1));
        let topic = agent.random.below(TOPICS);
        match self {
            Role::Publisher { .. } => Vec::new(),
            Role::Subscriber => match agent.random.below(3) {
                0 => vec![(format!("t/+/{topic}"), Q[1])],
                1 => vec![(format!("t/{publisher}/{topic}"), Q[0]), (format!("r/{publisher}/#"), Q[1])],
                _ => vec![(format!("t/{publisher}/{topic}"), Q[2]), (format!("t/{publisher}/+"), Q[1])],
            },
            Role::Lasting => vec![(format!("t/{publisher}/#"), Q[2])],
            Role::Mover => vec![(format!("t/+/{topic}"), Q[2])],
            Role::Restless => vec![("r/#".to_owned(), Q[1])],
            Role::Member => vec![("$share/g/t/#".to_owned(), Q[2])],
        }
    }
}

/// Runs the client from its first connection, on `home`, until the end.
pub fn live(mut agent: Agent, role: &Role, home: Node, publishers: usize, stage: &Stage) {
    for (filter, qos) in role.filters(&mut agent, publishers) {
        agent.subscribe(&filter, qos);
    }
    agent.connect(home);
    let (mut is_ready, mut is_settled) = (false, false);
    let mut due = Instant::now();
    let mut place = home;
    while !stage.over.load(Ordering::Acquire) {
        if agent.node().is_none() {
            agent.reconnect(None);
            continue;
        }
        if !is_ready && agent.is_idle() {
            is_ready = true;
            stage.ready.fetch_add(1, Ordering::AcqRel);
        }
        let settles = stage.settles.load(Ordering::Acquire);
        if settles && !is_settled {
            let mut unsettled = stage.unsettled.lock().unwrap_or_else(PoisonError::into_inner);
            if agent.is_idle() {
                is_settled = true;
                unsettled.remove(&agent.number);
                stage.settled.fetch_add(1, Ordering::AcqRel);
            } else {
                unsettled.insert(agent.number, agent.waits_for());
            }
        }
        if is_ready && !settles && Instant::now() >= due {
            due += act(&mut agent, role, &mut place, publishers);
            // Publishes that were not possible in time are left out.
            due = due.max(Instant::now() - Duration::from_secs(1));
        }
        let look = Instant::now() + LOOK_EVERY;
        agent.serve(if settles { look } else { look.min(due.max(Instant::now())) });
    }
    agent.finish();
}

/// Performs an action of the role. Returns the time until the next one.
fn act(agent: &mut Agent, role: &Role, place: &mut Node, publishers: usize) -> Duration {
    match role {
        Role::Publisher { interval } => {
            if agent.in_flight() < IN_FLIGHT_MAX {
                publish(agent, publishers);
            }
            // Clients do not act at the same time, or in step.
            interval.mul_f64(0.5 + agent.random.share())
        }
        Role::Mover => {
            moves(agent, place);
            Duration::from_millis(4000).mul_f64(0.5 + agent.random.share())
        }
        Role::Restless => {
            flits(agent, publishers);
            Duration::from_millis(600).mul_f64(0.5 + agent.random.share())
        }
        Role::Subscriber | Role::Lasting | Role::Member => Duration::from_secs(1),
    }
}

fn publish(agent: &mut Agent, publishers: usize) {
    let own = agent.number % publishers.max(1);
    let topic = agent.random.below(TOPICS);
    let qos = Q[agent.random.below(3)];
    if agent.random.below(RETAINED_EVERY) == 0 {
        agent.publish(&format!("r/{own}/{topic}"), qos, true);
    } else {
        agent.publish(&format!("t/{own}/{topic}"), qos, false);
    }
}

/// Moves to another node: with a takeover, after DISCONNECT, or after losing the connection.
fn moves(agent: &mut Agent, place: &mut Node) {
    let nodes = agent.nodes();
    if nodes < 2 {
        return;
    }
    let next = (*place + 1 + agent.random.below(nodes - 1)) % nodes;
    match agent.random.below(3) {
        0 => {}
        1 => agent.leave(),
        _ => agent.hangs_up(),
    }
    agent.connect(next);
    *place = next;
}

/// Adds a subscription and removes another one, or disconnects and returns.
fn flits(agent: &mut Agent, publishers: usize) {
    let held: Vec<String> =
        agent.wanted().filter(|filter| filter.starts_with("t/")).map(str::to_owned).collect();
    if !agent.is_idle() {
        return;
    }
    if held.len() >= 3 {
        let filter = agent.random.one_of(&held).clone();
        agent.unsubscribe(&filter);
        return;
    }
    match agent.random.below(12) {
        0 => agent.leave(),
        1 => agent.hangs_up(),
        _ => {
            let (publisher, topic) = (agent.random.below(publishers.max(1)), agent.random.below(TOPICS));
            let filter = match agent.random.below(3) {
                0 => format!("t/{publisher}/{topic}"),
                1 => format!("t/{publisher}/+"),
                _ => format!("+/{publisher}/{topic}"),
            };
            let qos = Q[agent.random.below(3)];
            agent.subscribe(&filter, qos);
        }
    }
}
