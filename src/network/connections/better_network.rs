//! Moves links to [better networks](crate::addresses::NetworkRanks).

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::stream::{FuturesUnordered, StreamExt};
use rumormq_machine::{clock, spawn};

use super::dial_host::run_dialed_connection;
use crate::Network;
use crate::addresses::PresentNetwork;
use crate::dialer::{DialTargetStatus, DialUrgency, NodeDialTarget};
use crate::link::LinkHello;
use crate::link_state::is_slow;
use crate::local_node::LocalNode;
use crate::membership::Link;
use crate::transport::Dial;
use crate::window::{DialTurns, SendClass};

/// Tries the other addresses of linked members, where that is due. The node that has dialled a link does this, because the other
/// end lets only that node replace it.
pub fn seek_better_networks(local: &Arc<dyn LocalNode>, turns: &mut DialTurns, now: Instant) {
    let Network { context, transport, .. } = local.network();
    let (ranks, mut sought) = (&context.config.addressing.ranks, Vec::new());
    for link in context.peers.links().filter(|link| link.dialled_by == *context.name_of_node()) {
        let (name, network) = (&link.incarnation_id.name, link.pings.lock().network);
        let is_silent = link.is_silent();
        if !is_slow(network) && !is_silent && ranks.0.is_empty() {
            continue;
        }
        let (advertised, has_moved) =
            (context.members.address_of(&link.incarnation_id), transport.is_redial_due(name, now));
        let addresses = transport.locator.book().candidates(name, advertised);
        let addresses = ranks.worth_trying(present_network(&link), addresses, has_moved);
        if addresses.is_empty() {
            continue;
        }
        sought.push(name.clone());
        let (urgency, class) = match (is_silent, network.is_thin) {
            (true, _) => (DialUrgency::Reached, SendClass::Control),
            (false, true) => (DialUrgency::Full, SendClass::Background),
            (false, false) => (DialUrgency::Improvable, SendClass::Background),
        };
        let status = DialTargetStatus { urgency, heard: has_moved, held: false, courtesy: Duration::ZERO };
        let take_room = || turns.take(class, network, now);
        let target = NodeDialTarget::BetterNetwork(name.clone());
        if transport.dialer().begin(&target, status, network, take_room, now).is_some() {
            let local = local.clone();
            spawn(async move {
                replace_by_better(&local, &link, addresses).await;
                local.transport.dialer().end(&target, Duration::ZERO, false);
                local.transport.wake_topology_task();
            });
        }
    }
    transport.dialer().retain_better_networks(&sought);
}

fn present_network(link: &Link) -> PresentNetwork {
    let network = link.pings.lock().network;
    // A link keeps its address when its network turns slow, so its shortest round trip may be that of a former network.
    let shortest = link.round_trip().max(network.shortest());
    PresentNetwork {
        address: link.remote,
        is_slow: is_slow(network),
        is_silent: link.is_silent(),
        shortest,
        queueing: network.queueing,
    }
}

/// Connects to all `addresses`, and starts a link on each connection that is better than `link`. The first one to the member stays.
async fn replace_by_better(local: &Arc<dyn LocalNode>, link: &Link, addresses: Vec<SocketAddr>) {
    let (transport, began) = (&local.transport, clock::now());
    let dial = Dial {
        plan: transport.seed_plan(),
        round_trip: (!link.is_silent()).then(|| link.round_trip()),
        is_metered: true,
    };
    let connect = async |address| (address, transport.connect(address, dial).await);
    let mut attempts = FuturesUnordered::from_iter(addresses.into_iter().map(connect));
    while let Some((address, opened)) = attempts.next().await {
        let ranks = &local.context.config.addressing.ranks;
        if opened.is_err() || !ranks.is_better(present_network(link), address, clock::since(began)) {
            continue;
        }
        let (local, end, id, former) = (local.clone(), link.incarnation_id.clone(), link.id, link.remote);
        spawn(async move {
            let accepts = |hello: &LinkHello| {
                let present = local.context.peers.link_to(&end.name);
                let is_wanted = hello.incarnation_id == end && present.is_none_or(|it| it.id == id);
                if is_wanted {
                    tracing::info!(peer = %end, from = %former, to = %address, "the link changes to a better network");
                }
                is_wanted
            };
            run_dialed_connection(&local, address, opened, dial, &accepts).await;
        });
    }
}
