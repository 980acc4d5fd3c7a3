//! Checks the name that this node joins with, and reports links that have failed.

use std::net::SocketAddr;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rumormq_gossip::{Digest, IncarnationId};
use rumormq_machine::clock;
use rumormq_machine::event::{self, PartEvent};

use super::ClusterTransport;
use super::handshakes::Handshakes;
use super::life::{NameContest, NameTaken};
use super::refusal_log::{LinkConfigConflict, advice_for_link_refusal};
use crate::link::LinkError;

impl ClusterTransport {
    pub(crate) fn handshakes(&self) -> &Handshakes {
        &self.handshakes
    }

    /// Checks that a peer has no link to another node with this node's name. That link may be a dead one to an earlier
    /// incarnation, so the error is temporary at first, while the peer tests the link. `handshake` is how long this
    /// handshake has taken. A node that serves clients keeps its name in any case.
    pub(crate) fn check_name(
        &self,
        gossip: &Digest,
        me: &IncarnationId,
        handshake: Duration,
        now: Instant,
    ) -> Result<(), LinkError> {
        // The longest time in which the peer notices a silent death, on a LAN that loses many packets.
        const ASK_AGAIN_AFTER: Duration = Duration::from_secs(5);
        // The peer may list this process itself: on a link that was dialled at the same time, or on one from before
        // this node took a later incarnation number.
        let own = [me.incarnation, self.context.config.incarnation_id.incarnation];
        let is_other = |peer: &&IncarnationId| peer.name == me.name && !own.contains(&peer.incarnation);
        let Some(holder) = gossip.links.iter().map(|link| &link.peer).find(is_other) else { return Ok(()) };
        if self.is_ready() {
            self.note_duplicate_name(holder, now);
            return Ok(());
        }
        // A peer that has not answered for so long may have been suspended, and has then not tested its link.
        let contested = &mut *self.life.name_contested.lock();
        let ongoing = contested.filter(|it| now < it.last + ASK_AGAIN_AFTER);
        let (first, slowest) = ongoing.map_or((now, handshake), |it| (it.first, it.slowest.max(handshake)));
        *contested = Some(NameContest { first, last: now, slowest });
        match now.saturating_duration_since(first) < ASK_AGAIN_AFTER + 8 * slowest {
            true => Err(LinkError::NameContested(holder.clone())),
            false => Err(LinkError::SameName(holder.clone())),
        }
    }

    /// Notes that the incarnation `start` seems to run at the same time as another node with the same name.
    pub(crate) fn note_duplicate_name(&self, start: &IncarnationId, now: Instant) {
        self.refusal_log.note(LinkConfigConflict::SameName, start.to_string(), now);
    }

    /// Returns the causes of links that are refused again and again: hosts of another cluster, or duplicate node names.
    pub fn conflicts(&self, of: LinkConfigConflict, now: Instant) -> Vec<String> {
        let mut subjects = self.refusal_log.conflicts(of, 20 * self.context.round_trip(), now);
        // An incarnation is written as `NAME#INCARNATION`. Only the name is kept.
        subjects.iter_mut().for_each(|it| it.truncate(it.find('#').unwrap_or(it.len())));
        subjects
    }

    /// Handles the end of a link, or of an attempt at one.
    pub(crate) fn handle_link_end(&self, address: SocketAddr, dialled: bool, result: Result<(), LinkError>) {
        let Err(error) = result else { return };
        match error {
            LinkError::Superseded | LinkError::Itself => {}
            // If two nodes have the same name, the one that has just started stops, and the one that serves clients
            // goes on.
            LinkError::SameName(holder)
                if (dialled || self.life.name_contested.lock().is_some()) && !self.is_ready() =>
            {
                self.fail_startup_on_name_clash(NameTaken { holder, address });
            }
            error => match error.rejection() {
                Some(reason) => {
                    self.context.counters.rejected.with_label_values(&[reason]).inc();
                    if reason == "link_protocol" {
                        event::emit(|| PartEvent::PeerBrokeProtocol(error.to_string()));
                    }
                    let (log, now) = (&self.refusal_log, clock::now());
                    match &error {
                        LinkError::SameName(holder) => self.note_duplicate_name(holder, now),
                        _ if matches!(reason, "link_wrong_key" | "link_other_cluster") => {
                            log.note(LinkConfigConflict::OtherCluster, address.ip().to_string(), now)
                        }
                        _ => {}
                    }
                    let counts = !self.context.config.addressing.discovers
                        || log.note_and_check_persistent(address.ip(), now);
                    if counts && log.is_news(address, dialled, reason, now) {
                        tracing::warn!(%address, dialled, %error, reason, "peer turned away: {}", advice_for_link_refusal(&error).unwrap_or_default());
                    } else {
                        tracing::debug!(%address, dialled, %error, "peer turned away again");
                    }
                }
                None => tracing::debug!(%address, %error, "link lost"),
            },
        }
    }

    /// Returns the number for a new link.
    pub(crate) fn next_link_number(&self) -> u64 {
        self.link_count.fetch_add(1, Ordering::Relaxed)
    }
}
