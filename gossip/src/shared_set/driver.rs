//! The task of a member. It gives the node what arrives, and sends what the node asks for.

use std::net::SocketAddr;
use std::sync::Arc;

use tokio::net::UdpSocket;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::sleep_until;

use super::links::{DatagramLinks, LEFT_KEY};
use super::socket::FrameSocket;
use super::{SharedNode, SharedSetConfig, incarnation_after, now};
use crate::chitchat::{Membership, MembershipConfig, Observation, StartError};
use crate::{Event, Incarnation};

pub(super) struct SetDriver {
    config: SharedSetConfig,
    address: SocketAddr,
    shared: Arc<SharedNode>,
    socket: FrameSocket,
    links: DatagramLinks,
    membership: Membership,
    observations: mpsc::Receiver<Observation>,
    changes: watch::Sender<()>,
}

impl SetDriver {
    pub async fn start(
        config: SharedSetConfig,
        address: SocketAddr,
        udp: UdpSocket,
        shared: Arc<SharedNode>,
        changes: watch::Sender<()>,
    ) -> Result<SetDriver, StartError> {
        let socket = FrameSocket::new(udp, &config)?;
        let (membership, observations) = start_membership(&config, address, &socket, &shared).await?;
        let links = DatagramLinks::new(now());
        Ok(SetDriver { config, address, shared, socket, links, membership, observations, changes })
    }

    /// Runs until `leave` gets a value, or its sender is dropped.
    pub async fn run(mut self, mut leave: oneshot::Receiver<()>) {
        loop {
            if let Some(after) = self.flush() {
                self.restart(after).await;
            }
            let due = self.shared.node().poll_timeout().into_iter().fold(self.links.poll_timeout(), Ord::min);
            tokio::select! {
                frame = self.socket.receive() => self.links.handle_frame(&mut self.shared.node(), frame, now()),
                Some(seen) = self.observations.recv() => self.links.handle_observation(&mut self.shared.node(), seen, now()),
                () = self.shared.changed.notified() => {}
                () = sleep_until(due.into()) => {
                    let mut node = self.shared.node();
                    node.handle_tick(now());
                    self.links.handle_tick(&node, now());
                }
                asked = &mut leave => return if asked.is_ok() { self.leave().await },
            }
        }
    }

    /// Sends the node's frames, and reports its events. Returns an incarnation if the node needs a later one.
    fn flush(&mut self) -> Option<Incarnation> {
        let (mut node, mut outdated) = (self.shared.node(), None);
        while let Some((to, frame)) = self.links.poll_transmit(&mut node) {
            self.socket.send(to, &frame);
        }
        while let Some(event) = node.poll_event() {
            match event {
                Event::Changed { .. } => self.changes.send_replace(()),
                Event::RestartLane { after, .. } => outdated = Some(after),
                Event::Conflict { newer, .. } => {
                    tracing::warn!(name = %newer.name, "two members have the same name: give each its own")
                }
                Event::Diverged { replica, .. } => {
                    tracing::error!(%replica, "a copy has differed, and is fetched again: report this as a bug")
                }
                _ => {}
            }
        }
        outdated
    }

    /// Goes on as a new incarnation with the same elements, because the other members no longer accept this one.
    async fn restart(&mut self, after: Incarnation) {
        self.shared.node().restart_lane(incarnation_after(after), now());
        self.links = DatagramLinks::new(now());
        self.membership.clone().stop().await;
        match start_membership(&self.config, self.address, &self.socket, &self.shared).await {
            Ok(started) => (self.membership, self.observations) = started,
            Err(error) => {
                tracing::error!(%error, "this member cannot join again, and stays alone: restart it")
            }
        }
    }

    async fn leave(mut self) {
        self.shared.node().announce_left();
        self.flush();
        self.membership.publish(LEFT_KEY, String::new()).expect("it is the only key");
        self.membership.stop().await;
    }
}

async fn start_membership(
    config: &SharedSetConfig,
    address: SocketAddr,
    socket: &FrameSocket,
    shared: &SharedNode,
) -> Result<(Membership, mpsc::Receiver<Observation>), StartError> {
    let (me, seeds, keys) = (shared.node().me().clone(), config.seeds.clone(), config.keys.clone());
    let defaults = MembershipConfig::new(&config.set, me.clone(), address, socket.shared.clone());
    let started = Membership::start(MembershipConfig { seeds, keys, ..defaults }).await?;
    started.0.forget_starts_before(&me);
    Ok(started)
}
