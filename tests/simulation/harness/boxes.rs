//! The boxes of a scenario with edges. They reach the cluster through a load balancer, and have faults of their own. These
//! are no incidents of the history, so the checker excuses nothing for them.

use std::sync::Arc;

use parking_lot::Mutex;
use rumormq::admin::view::EdgeRequest;
use rumormq::config::{Config, EdgeToken};
use rumormq_machine::socket::{self, SocketListener};
use support::random::Random;

use crate::harness::device::Plant;
use crate::harness::history::DeviceId;
use crate::harness::nodes::{MQTT_PORT, Nodes};
use crate::harness::world::{HostId, Line, Millis, address_of};

/// The machine of the load balancer. Those of the boxes follow it.
pub const BALANCER: HostId = 200;
/// The group of the queue, and the filter with which its worker reads it.
pub const QUEUE_GROUP: &str = "$share/$queued/q";
pub const QUEUE: &str = "$queue/q";
/// All messages that boxes send up, at the hub.
pub const FROM_BOXES: &str = "edges/+/up";
/// A WAN link of 256 kbit/s with a round trip of 600 ms.
const UPLINK: Line = Line { delay: 300, loss: 0.02, rate: 32 };

pub struct Boxes {
    random: Random,
    all: Vec<OneBox>,
    /// Whether further faults happen.
    pub is_troubled: bool,
}

struct OneBox {
    host: HostId,
    token: EdgeToken,
    state: State,
    until: Millis,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Whole,
    Cut,
    Killed,
    CutAndKilled,
}

/// Gives a node of the hub the grants and the queue.
pub fn configure_hub(config: &mut Config) {
    let grant = "name = 'g'\nprefix = 'edges/${edge}/'\nup = ['up']\ndown = ['down']";
    config.grant.push(toml::from_str(grant).expect("a grant"));
    let urgent = grant.replace("'g'", "'urgent'") + "\nurgent = ['#']";
    config.grant.push(toml::from_str(&urgent).expect("a grant"));
    config.queue.push(toml::from_str(&format!("name = 'q'\nfilter = '{FROM_BOXES}'")).expect("a queue"));
}

/// Returns the machine of a device's box, and the name of its edge.
pub fn box_of(device: DeviceId) -> (HostId, String) {
    (BALANCER + 1 + device, format!("e{device}"))
}

impl Boxes {
    /// Adds an edge for each of these devices, and starts its box.
    pub fn start(nodes: &mut Nodes, devices: &[DeviceId], plant: Arc<Mutex<Plant>>, seed: u64) -> Boxes {
        let mut all = Vec::new();
        if !devices.is_empty() {
            nodes.world.start(BALANCER, balance(plant, Random::of(seed, 6)));
        }
        for (host, name) in devices.iter().copied().map(box_of) {
            let addresses = vec![format!("mqtt://{}", address_of(BALANCER, MQTT_PORT))];
            let grant = if (host as u64 + seed).is_multiple_of(2) { "urgent" } else { "g" }.to_owned();
            let request = EdgeRequest { name, grant, addresses, ..EdgeRequest::default() };
            let token = nodes.ask(1, |view| view.inspection().expect("a whole node").add_edge(&request));
            let token = EdgeToken::parse(&token.expect("it answers").expect("it is added")).expect("a token");
            if host % 2 == 0 {
                nodes.world.network().lines.extend([((host, BALANCER), UPLINK), ((BALANCER, host), UPLINK)]);
            }
            // The command that adds an edge returns when all nodes have it.
            nodes.world.run(3_000);
            nodes.start_box(host, token.clone());
            all.push(OneBox { host, token, state: State::Whole, until: 0 });
        }
        Boxes { random: Random::of(seed, 7), all, is_troubled: false }
    }

    /// Causes and mends the faults whose time has come.
    pub fn review(&mut self, nodes: &mut Nodes) {
        use State::*;
        let now = nodes.world.now();
        for one in self.all.iter_mut().filter(|it| it.until <= now || !self.is_troubled) {
            let next = match self.is_troubled {
                true => *self.random.one_of(&[Whole, Whole, Whole, Cut, Cut, Killed, CutAndKilled]),
                false => Whole,
            };
            let [was_cut, is_cut] = [one.state, next].map(|it| matches!(it, Cut | CutAndKilled));
            let [was_dead, is_dead] = [one.state, next].map(|it| matches!(it, Killed | CutAndKilled));
            for way in [(one.host, BALANCER), (BALANCER, one.host)].into_iter().filter(|_| was_cut != is_cut)
            {
                nodes.world.network().cut(way, is_cut);
            }
            match (was_dead, is_dead) {
                (false, true) => nodes.world.kill(one.host),
                (true, false) => nodes.start_box(one.host, one.token.clone()),
                _ => {}
            }
            let lasts = if self.is_troubled { *self.random.one_of(&[500, 3_000, 15_000, 70_000]) } else { 0 };
            (one.state, one.until) = (next, now + lasts);
        }
    }
}

/// Passes each connection on to any member of the cluster.
async fn balance(plant: Arc<Mutex<Plant>>, mut random: Random) {
    let listener = SocketListener::bind(address_of(BALANCER, MQTT_PORT)).expect("the port is free");
    while let Ok((mut near, from)) = listener.accept().await {
        let node = *random.one_of(&plant.lock().nodes);
        let is_behind = |device: DeviceId| address_of(box_of(device).0, from.port()) == from;
        assert!((0..plant.lock().history.devices.len()).any(is_behind), "only boxes connect");
        tokio::spawn(async move {
            let mut far = socket::connect(address_of(node, MQTT_PORT)).await?;
            tokio::io::copy_bidirectional(&mut near, &mut far).await
        });
    }
}
