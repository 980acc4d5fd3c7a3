//! Checks the name that this node joins with, and reports links that have failed.

use std::net::SocketAddr;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rumormq_gossip::{Digest, ReplicaId};

use super::ClusterTransport;
use super::handshakes::Handshakes;
use super::life::NameTaken;
use super::refusal_log::advice;
use crate::cluster::link::LinkError;
use crate::machine::clock;

impl ClusterTransport {
    pub(crate) fn handshakes(&self) -> &Handshakes {
        &self.handshakes
    }

    /// Checks that no other node answers under this node's name. The peer may not have noticed yet that an earlier start of this
    /// node has ended. It tests its link now, and is asked again later. `handshake` is the time that this contact has taken.
    pub(crate) fn check_name(
        &self,
        gossip: &Digest,
        me: &ReplicaId,
        handshake: Duration,
        now: Instant,
    ) -> Result<(), LinkError> {
        const ASK_AGAIN_AFTER: Duration = Duration::from_millis(2500);
        // Answers of this node itself are those on a link that crosses this one, or on one from before this node took a
        // later incarnation.
        let own = [me.incarnation, self.context.config.replica.incarnation];
        let is_other = |peer: &&ReplicaId| peer.name == me.name && !own.contains(&peer.incarnation);
        let Some(holder) = gossip.links.iter().map(|link| &link.peer).find(is_other) else { return Ok(()) };
        let first = *self.life.name_contested.get_or_init(|| now);
        match now.saturating_duration_since(first) < ASK_AGAIN_AFTER + 8 * handshake {
            true => Err(LinkError::NameContested(holder.clone())),
            false => Err(LinkError::SameName(holder.clone())),
        }
    }

    /// Handles the end of a link, or of an attempt at one.
    pub(crate) fn handle_link_end(&self, address: SocketAddr, dialled: bool, result: Result<(), LinkError>) {
        let Err(error) = result else { return };
        match error {
            LinkError::Superseded | LinkError::Itself => {}
            // If two nodes have the same name, the one that has just started stops, and the one that serves clients
            // goes on.
            LinkError::SameName(holder)
                if (dialled || self.life.name_contested.get().is_some()) && !self.is_ready() =>
            {
                self.give_up_name(NameTaken { holder, address });
            }
            error => match error.rejection() {
                Some(reason) => {
                    self.context.counters.rejected.with_label_values(&[reason]).inc();
                    let (log, now) = (&self.refusal_log, clock::now());
                    let counts = !self.context.config.addressing.discovers || log.persists(address.ip(), now);
                    if counts && log.is_news(address, dialled, reason, now) {
                        tracing::warn!(%address, dialled, %error, reason, "peer turned away: {}", advice(reason));
                    } else {
                        tracing::debug!(%address, dialled, %error, "peer turned away again");
                    }
                }
                None => tracing::debug!(%address, %error, "link lost"),
            },
        }
    }

    /// Returns the number for a new link.
    pub(crate) fn next_link(&self) -> u64 {
        self.link_count.fetch_add(1, Ordering::Relaxed)
    }
}
