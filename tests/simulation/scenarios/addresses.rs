//! The addresses of nodes change, while they run and while they are down. Clients are on another network, which stays.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};

use rumormq::config::Config;
use rumormq_gossip::seal::Cookie;
use support::random::Random;

use crate::harness::isolation::isolated;
use crate::harness::mqtt::Login;
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{HostId, Millis};
use crate::scenarios::laws::{gets, lost, publish, stop};
use crate::scenarios::rules::lasting;

/// The time within which nodes have direct links again.
pub const RELINKED: Millis = 15_000;

pub fn v4(number: usize) -> IpAddr {
    [192, 0, 2, number as u8].into()
}

fn v6(number: usize) -> IpAddr {
    [0x2001, 0xdb8, 0, 0, 0, 0, 0, number as u16].into()
}

/// Gives a node the settings of one that was invited by the node at the first address.
pub fn invited(config: &mut Config) {
    config.cluster.set_ip(Ipv6Addr::UNSPECIFIED.into());
    config.cookies = vec![Cookie::new(b"the cookie of a simulated cluster").expect("a cookie")];
    config.join = vec![SocketAddr::new(v4(1), config.cluster.port()).into()];
    (config.has_generated_name, config.finds_members) = (true, true);
}

fn without_multicast(config: &mut Config) {
    invited(config);
    config.finds_members = false;
}

/// A cluster, and on each node a client with a will on the topic that all of them have subscribed to.
struct Lan {
    script: Script,
    clients: Vec<Client>,
    published: usize,
}

impl Lan {
    fn new(seed: u64, count: usize, configure: fn(&mut Config)) -> Lan {
        let mut lan = Lan { script: Script::new(seed, 0, configure), clients: Vec::new(), published: 0 };
        for node in 1..=count {
            lan.script.nodes.world.network().leases.insert(node, v4(node));
            lan.script.start(node);
        }
        lan.script.await_converged(SOON);
        for (node, id) in (1..=count).zip(["a", "b", "c"]) {
            let client = lan.script.connect(node, Login { will: Some(("t", "a will", None)), ..lasting(id) });
            lan.script.subscribe(&client, "t");
            lan.clients.push(client);
        }
        lan
    }

    /// Changes addresses, and checks that links return and that each client gets all that is published meanwhile.
    #[track_caller]
    fn renumber(&mut self, leases: &[(HostId, IpAddr)]) {
        let (script, numbers) = (&mut self.script, self.published..self.published + 20);
        let deadline = script.nodes.world.now() + RELINKED;
        script.nodes.world.network().leases.extend(leases.iter().copied());
        publish(script, leases[0].0, "t", numbers.clone());
        script.nodes.world.run(deadline - script.nodes.world.now());
        assert!(are_linked(script), "after {leases:?}");
        self.clients.iter().for_each(|client| gets(script, client, numbers.clone(), 0));
        assert_eq!(lost(script, ""), 0);
        self.published = numbers.end;
    }
}

/// Returns whether each node takes all others for alive, and has a working direct link to each.
fn are_linked(script: &mut Script) -> bool {
    let members = script.nodes.members();
    members.iter().all(|node| {
        let view = serde_json::to_value(script.view(*node)).expect("JSON");
        let all = view["members"].as_array().expect("members");
        all.iter().filter(|it| it["state"] == "alive" && it["link"] == "direct").count() == members.len() - 1
    })
}

#[test]
#[ignore = "slow"]
fn nodes_follow_each_other_without_multicast_and_remember_where() {
    isolated(|seed| {
        let mut lan = Lan::new(seed, 3, without_multicast);
        lan.renumber(&[(1, v4(11))]);
        lan.renumber(&[(2, v4(12))]);
        stop(&mut lan.script, 3);
        lan.script.nodes.world.network().leases.insert(3, v4(13));
        lan.script.start(3);
        lan.script.awaits("direct links", RELINKED, are_linked);
    });
}

#[test]
#[ignore = "slow"]
fn two_nodes_swap_their_addresses_and_change_to_ipv6() {
    isolated(|seed| {
        let mut lan = Lan::new(seed, 2, invited);
        lan.renumber(&[(1, v4(2)), (2, v4(1))]);
        lan.renumber(&[(1, v6(1)), (2, v6(2))]);
    });
}

#[test]
#[ignore = "slow"]
fn nodes_get_each_others_addresses_at_random() {
    isolated(|seed| {
        let (mut lan, mut random) = (Lan::new(seed, 3, invited), Random::of(seed, 8));
        let mut pool = Vec::from_iter((1..=6).map(v4));
        for _ in 0..6 {
            (0..=random.below(3)).for_each(|node| pool.swap(node, random.below(6)));
            lan.renumber(&Vec::from_iter((1..=3).zip(pool.iter().copied())));
        }
    });
}

#[test]
#[ignore = "slow"]
fn nodes_find_each_other_after_all_addresses_have_changed_while_they_were_down() {
    isolated(|seed| {
        let script = &mut Lan::new(seed, 3, invited).script;
        crate::scenarios::laws::leave_session(script, 1, "d", "kept");
        publish(script, 2, "kept", 0..20);
        (1..=3).for_each(|node| script.nodes.world.kill(node));
        script.nodes.world.network().leases.extend((1..=3).map(|node| (node, v4(20 + node))));
        (1..=3).for_each(|node| script.nodes.start(node));
        script.awaits("direct links", RELINKED, |it| {
            (1..=3).all(|node| it.nodes.is_ready(node)) && are_linked(it)
        });
        let client = script.connect(3, lasting("d"));
        gets(script, &client, 0..20, SOON);
    });
}
