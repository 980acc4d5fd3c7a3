//! Draining a node: its clients are sent to other nodes, and its sessions are moved there.
//!
//! This module handles one client at a time. The code that drains the node decides on the pace, and when the drain is
//! complete.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::RwLock;
use rumormq_mqtt::codec::packet::ReasonCode;

use super::ClientAdmission;
use crate::broker::client::{BrokerCloseReason, Client};
use crate::cluster::custody::handover::{DrainTarget, preferred_node};

/// The nodes that clients are sent to while this node is drained.
#[derive(Debug, Default)]
pub struct DrainTargets {
    /// Whether the node is drained.
    on: AtomicBool,
    /// The nodes that take this node's clients. The lock is held for one access at a time.
    drain_targets: RwLock<Arc<[DrainTarget]>>,
}

/// The state of a client on a node that is drained.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientDrainState {
    /// The client is connected.
    Here,
    /// The client is not connected, and its session is on this node.
    Offline,
    /// The session has moved to another node.
    Moved,
    /// The session has ended.
    Over,
}

impl ClientAdmission {
    /// Starts to redirect clients to these nodes, both new clients and those that this node disconnects.
    pub fn start_redirecting(&self, drain_targets: Vec<DrainTarget>) {
        *self.drain.drain_targets.write() = drain_targets.into();
        self.drain.on.store(true, Ordering::Release);
    }

    /// Returns whether clients are sent to other nodes.
    pub fn is_redirecting(&self) -> bool {
        self.drain.on.load(Ordering::Acquire)
    }

    /// Returns the reason code for a client that should connect to another server for now, or `otherwise` if there is
    /// none.
    pub fn reason_to_go(&self, otherwise: ReasonCode) -> ReasonCode {
        match self.is_redirecting() {
            true => ReasonCode::UseAnotherServer,
            false => self.context.limits().capabilities.reason_to_go(otherwise),
        }
    }

    /// Returns the reason code for a client that should use another server from now on, or `otherwise` if there is
    /// none.
    pub fn reason_to_move(&self, otherwise: ReasonCode) -> ReasonCode {
        match self.is_redirecting() {
            true => ReasonCode::ServerMoved,
            false => self.context.limits().capabilities.reason_to_move(otherwise),
        }
    }

    /// Returns the Server Reference for a client and a reason code, if there is one. It is the one from the
    /// configuration, or while the node is drained, the address of another node. That address is for `plain` TCP, so
    /// other clients do not get it, and neither does a CONNECT that is refused, which has no `client`.
    pub fn server_reference(&self, reason: ReasonCode, client: Option<&str>, plain: bool) -> Option<String> {
        if !matches!(reason, ReasonCode::UseAnotherServer | ReasonCode::ServerMoved) {
            return None;
        }
        match &self.context.limits().capabilities.server_reference {
            Some(reference) => Some(reference.to_string()),
            None => preferred_node(&self.drain.drain_targets.read(), client?)?.mqtt.clone().filter(|_| plain),
        }
    }

    /// Returns whether the client is connected or offline, or its session has moved or ended.
    pub fn client_drain_state(&self, client: &Client) -> ClientDrainState {
        let Ok(state) = client.lock_without_unpacking() else { return ClientDrainState::Offline };
        match (state.record.ended, state.record.shipped, &state.attachment) {
            (true, true, _) => ClientDrainState::Moved,
            (true, false, _) => ClientDrainState::Over,
            (false, _, Some(_)) => ClientDrainState::Here,
            (false, _, None) => ClientDrainState::Offline,
        }
    }

    /// Disconnects a client so that it connects to another node.
    pub fn send_off(&self, client: &Client) {
        if let Some(attachment) = &client.lock().attachment {
            attachment.signal.close(BrokerCloseReason::Leaving);
        }
    }

    /// Offers the session of a client that is not connected to the node that is to take it.
    pub fn offer_session(&self, client: &Client, drain_targets: &[DrainTarget]) {
        if let Some((cluster, target)) =
            self.context.cluster().zip(preferred_node(drain_targets, client.id()))
        {
            cluster.handovers.offer_session(target, client.id());
        }
    }
}
