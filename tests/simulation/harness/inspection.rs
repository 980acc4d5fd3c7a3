//! Asks the nodes for the state in which a scenario has left them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq::admin::view::{ClusterView, MemberState, QueueAction};
use rumormq::codec::Packet;
use rumormq::codec::packet::{PacketId, ProtocolVersion, QoS};
use tokio::time::timeout;

use crate::harness::device::Plant;
use crate::harness::features::Feature;
use crate::harness::history::{EndState, History};
use crate::harness::journal::Journal;
use crate::harness::mqtt::{self, Connection, Login};
use crate::harness::nodes::{Nodes, name_of};
use crate::harness::operator::Operator;
use crate::harness::world::{HostId, Millis};

/// The machine of the client that reads the retained messages.
const INSPECTOR: HostId = 255;
/// The time that it waits for its CONNACK, and for its SUBACK.
const PATIENCE: Millis = 120_000;

/// Returns the history so far, with the present state of the nodes as its end.
pub fn inspect(operator: &mut Operator, plant: &Arc<Mutex<Plant>>) -> History {
    let (nodes, mut end) = (&mut operator.nodes, EndState::default());
    let members = nodes.members();
    let views = BTreeMap::from_iter(
        members
            .iter()
            .map(|node| (*node, nodes.ask(*node, |view| view.cluster()).expect("the node answers"))),
    );
    let site_of = {
        let layout = nodes.layout;
        move |node| layout.map_or(0, |it| it.site_of(node))
    };
    for (&node, view) in &views {
        let shown = Vec::from_iter(
            view.members.iter().filter(|it| it.state != MemberState::Left).map(|it| it.name.clone()),
        );
        end.unsettled.extend((shown.len() > BTreeSet::from_iter(&shown).len()).then_some(node));
        let is_live =
            |name: &String| view.members.iter().any(|it| it.name == *name && it.state < MemberState::Dead);
        let expected = members.iter().map(|it| name_of(*it).to_string());
        end.apart.extend(shown.into_iter().chain(expected).filter(|it| !is_live(it)).map(|it| (node, it)));

        let neighbour = members.iter().find(|it| **it != node && site_of(**it) == site_of(node));
        end.diverged.extend((!view.converged).then(|| format!("n{node} has not converged")));
        if let Some(other) = neighbour {
            let (own, theirs) = (lanes(view), lanes(&views[other]));
            end.diverged
                .extend(own.difference(&theirs).map(|lane| format!("n{node} has {lane}, unlike n{other}")));
            end.copies.insert(node, nodes.metric(node, "session_copies").expect("the node answers") as u64);
        }
        let decisions = operator.decisions.in_force(nodes, node).into_iter();
        end.decisions.extend(decisions.map(|(decision, is_in_force)| (node, decision, is_in_force)));
        end.shown_unknown.insert(node, nodes.unknown_losses(node).into_iter().map(|it| it.node).collect());
        let losses = nodes.metric(node, "unseen_losses").expect("the node answers");
        end.shown_losses.insert(node, (nodes.world.now(), losses as u64));
    }
    // Records stay, and count towards the budget of backlogs.
    if !nodes.features.contains(&Feature::Histories) {
        end.leaks = leaks(nodes);
    }
    if nodes.features.contains(&Feature::FlawedWorkers) {
        let shown = nodes.inspect(members[0], |it| it.act_on_queue("orders".to_owned(), QueueAction::Show));
        let letters = shown.expect("a queue").jobs.into_iter();
        end.dead_letters = letters.map(|it| it.message.payload.parse().expect("a message")).collect();
    }
    plant.lock().history.retained.clear();
    for node in members {
        nodes.world.start(INSPECTOR, read_retained(node, plant.clone()));
        assert!(
            nodes.run_until(2 * PATIENCE, |nodes| !nodes.world.is_running(INSPECTOR)),
            "n{node} answers no client"
        );
    }
    History { journal: Journal::so_far(), end, ..plant.lock().history.clone() }
}

/// Returns the state of each lane of a live member that is not empty.
fn lanes(view: &ClusterView) -> BTreeSet<String> {
    let live = view.members.iter().filter(|member| member.state == MemberState::Alive);
    let lanes = live.flat_map(|member| {
        member.sets.iter().filter_map(|(set, view)| {
            let head = view.applied.as_ref().filter(|head| head.seq > 0)?;
            Some(format!("{set} of {} at {} ({})", member.name, head.seq, head.hash))
        })
    });
    lanes.collect()
}

/// Describes the nodes that count bytes of backlogs in memory, although nothing waits anywhere.
fn leaks(nodes: &mut Nodes) -> Vec<String> {
    let views = nodes
        .members()
        .into_iter()
        .filter_map(|node| Some((node, nodes.ask(node, |view| view.backlogs(1))?)));
    let views: Vec<_> = views.collect();
    let is_idle = views.iter().all(|(_, view)| view.backlogs.is_empty());
    // A history without any record still has a page for each gap.
    let gaps = |node| {
        nodes
            .cluster(node)
            .shared
            .with_backlogs(|it| it.parts().map(|(_, pages)| pages.loose_bytes() as u64).sum())
    };
    let leaking = views.iter().filter(|(node, view)| is_idle && view.memory.used > gaps(*node));
    Vec::from_iter(leaking.map(|(node, view)| {
        let peers = nodes.cluster(*node).context.peers();
        let kept = Vec::from_iter(peers.iter().map(|it| (it.name().as_str(), it.stream().kept_bytes())));
        format!("n{node} counts {} bytes of backlogs; its own streams keep {kept:?}", view.memory.used)
    }))
}

async fn read_retained(node: HostId, plant: Arc<Mutex<Plant>>) {
    let id = format!("inspector{node}");
    let login = Login { id: &id, version: ProtocolVersion::V500, lasts: false, will: None };
    let (mut connection, _) = Connection::open_within(node, login, QoS::AtMostOnce, PATIENCE)
        .await
        .expect("the node lets clients in");
    let subscribe = mqtt::subscribe(&["status/+", "reading/+"], QoS::AtMostOnce, PacketId::MIN);
    connection.send(subscribe).await.expect("the connection is open");
    // The first packet is the SUBACK, which waits for the other nodes.
    let (mut retained, mut patience) = (BTreeMap::new(), Duration::from_millis(PATIENCE));
    while let Ok(Ok(frame)) = timeout(patience, connection.receive()).await {
        patience = Duration::from_millis(500);
        if let Packet::Publish(publish) = frame.packet() {
            let topic = publish.topic.expect("no aliases").as_str().to_owned();
            retained.insert(topic, String::from_utf8_lossy(publish.payload).into_owned());
        }
    }
    plant.lock().history.retained.insert(node, retained);
}
