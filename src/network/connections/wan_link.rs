//! The rules of a WAN link: which of two links is kept, and how its ends know that the other site is alive.

// This module handles input from other nodes, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rumormq_gossip::probe::NetworkConditions;
use rumormq_machine::{clock, spawn, wakeups};
use rumormq_wire::origin_id_of;

use super::dial_host::change_transport;
use super::link_watch::TransportSwitchAttempts;
use super::site_status::SITE_BACKLOG_MEASURE_EVERY;
use crate::hop::WanControl;
use crate::link::{LinkError, LinkHello};
use crate::link_state::{LinkLivenessProof, LinkMeasurements, LinkTransport};
use crate::local_node::LocalNode;
use crate::membership::Link;
use crate::sites::MULTI_SITE_MEMBERS_MAX;
use crate::wan_link::{WAN_LINK_PING_EVERY, WanLink};

/// A WAN link is closed if nothing arrives for two ping intervals and this many round trips.
const WAN_SILENCE_TIMEOUT_ROUND_TRIPS: u32 = 8;
/// A WAN link with waiting messages gets an extra ping if it has sent this many packets since the last check. The ping
/// then adds little traffic.
const WAN_EXTRA_PING_AFTER_PACKETS: u64 = 4;

/// Pings a WAN link and chooses its transport. Returns when the link has been silent for too long.
pub async fn watch(local: &Arc<dyn LocalNode>, wan_link: &Arc<WanLink>, dialled: bool) -> LinkError {
    if !dialled {
        wan_link.ping();
    }
    let mut changes = TransportSwitchAttempts::default();
    let (link, mut next_ping, mut packets) = (&wan_link.link, clock::now(), (0, 0));
    loop {
        let (now, round_trip) = (clock::now(), wan_link.round_trip());
        let silent_at = link.heard() + 2 * WAN_LINK_PING_EVERY + WAN_SILENCE_TIMEOUT_ROUND_TRIPS * round_trip;
        // A late wake-up means that this process was suspended. Bytes may wait in its socket, so the link is not
        // silent.
        if now > next_ping + WAN_LINK_PING_EVERY / 4 {
            link.note_heard(now);
        } else if now >= silent_at {
            return LinkError::Silent;
        }
        if now >= next_ping {
            next_ping = now + WAN_LINK_PING_EVERY;
            // The accepting end pings only while messages stall, to tell a blocked WAN link from a slow node.
            if dialled
                || link
                    .carried
                    .peers()
                    .iter()
                    .any(|it| it.forward_stall_reason(WAN_LINK_PING_EVERY / 2, now).is_some())
            {
                wan_link.ping();
            }
        }
        let (sent, lost) = packets;
        packets = link.packets.read().unwrap_or(packets);
        wan_link.counters.packets.fetch_add(packets.0.saturating_sub(sent), Ordering::Relaxed);
        wan_link.counters.lost_packets.fetch_add(packets.1.saturating_sub(lost), Ordering::Relaxed);
        // Ping more often under load, to notice congestion before the network's queue is seconds long.
        let has_messages = || link.carried.peers().iter().any(|it| it.backlog(now).messages > 0);
        if packets.0 >= sent + WAN_EXTRA_PING_AFTER_PACKETS && has_messages() {
            wan_link.ping();
        }
        match changes.poll(link, best_transport(wan_link, packets, now), now) {
            Some(to) if dialled => drop(spawn(change_transport(
                local.clone(),
                wan_link,
                to,
                changes.may_yield_to_session_move(),
            ))),
            Some(LinkTransport::Quic) => wan_link.send_control(WanControl::WantQuic),
            _ => {}
        }
        let due = next_ping.min(silent_at).min(wakeups::next_aligned_tick(now, SITE_BACKLOG_MEASURE_EVERY));
        let _ = tokio::time::timeout_at(clock::timer(due), link.wake_watch.notified()).await;
    }
}

/// Waits briefly for a replacement of a WAN link that the other end has closed. That end has the new link first, and
/// without any link its whole site would count as dead here.
pub async fn await_replacement_wan_link(local: &Arc<dyn LocalNode>, wan_link: &WanLink) {
    let (link, best) = (&wan_link.link, wan_link.gauge.lock().best_transport());
    if link.forced.unwrap_or(best) != link.transport || !local.transport.handshakes().is_empty() {
        let patience = (2 * WAN_SILENCE_TIMEOUT_ROUND_TRIPS * link.round_trip())
            .clamp(wakeups::BUSY_JOB_TICK_EVERY, 2 * WAN_LINK_PING_EVERY);
        let _ = tokio::time::timeout(patience, link.closed.notified()).await;
    }
}

/// Returns the transport that suits a WAN link. `packets` has the numbers of its sent and its lost packets.
fn best_transport(wan_link: &WanLink, packets: (u64, u64), now: Instant) -> LinkTransport {
    let (link, delay) = (&wan_link.link, wan_link.round_trip());
    let network = NetworkConditions { delay, measured: delay, ..NetworkConditions::default() };
    link.pings.lock().network = network;
    let is_busy = link.is_busy(None, wan_link.conditions().is_thin, now);
    let mut gauge = wan_link.gauge.lock();
    let reading = LinkMeasurements {
        id: link.id,
        end: link.origin,
        moved: None,
        transport: link.transport,
        // A placeholder: the gauge gets each round trip of a WAN link directly, when it is measured.
        proof: LinkLivenessProof { answered: link.started, asked: link.started },
        silent_since: None,
        network,
        lan_confirmed: Some(now),
        packets: &|| Some(packets),
        is_heard: true,
        is_busy,
    };
    gauge.handle_reading(Some(reading), now);
    gauge.best_transport()
}

impl dyn LocalNode {
    /// Registers a new WAN link. `own` is this node's HELLO, and `hello` the peer's. Fails if the link is not wanted.
    pub(super) fn handle_line_up(
        &self,
        own: &LinkHello,
        hello: &LinkHello,
        link: &Arc<Link>,
    ) -> Result<Arc<WanLink>, LinkError> {
        let (now, sites, me, theirs) =
            (clock::now(), &self.context.sites, &own.incarnation_id, &hello.incarnation_id);
        let ends = origin_id_of(me) ^ origin_id_of(theirs) ^ own.time_ms.min(hello.time_ms);
        let id = own.time_ms.max(hello.time_ms) << 16 | ends & 0xffff;
        let rate = [own.site.line_rate, hello.site.line_rate].into_iter().filter(|rate| *rate > 0).min();
        let site = &hello.site.name;
        let wan_link = Arc::new(WanLink::new(
            link.clone(),
            site.clone(),
            id,
            rate,
            sites.counters_of(site),
            sites.gauge_of(site),
        ));
        self.with_sets(now, |replication| {
            // If both ends have dialled at once, both keep the WAN link with the higher id.
            let is_older = sites.wan_link_to(theirs).is_some_and(|present| present.id > wan_link.id);
            let is_ending = self.is_stopping() && self.context.peers.links().next().is_some();
            if self.transport.has_ended() || is_ending || replication.node().me() != me || is_older {
                return Err(LinkError::Superseded);
            }
            replication.node().allow_members(MULTI_SITE_MEMBERS_MAX);
            let is_admitted = replication.node().handle_line_up(theirs.clone(), now);
            if !is_admitted {
                return Err(LinkError::NotAdmitted(theirs.clone()));
            }
            sites.insert_wan_link(wan_link.clone()).inspect(|former| former.link.closed.notify_one());
            if replication.node().replicas().all(|other| other.name != theirs.name || other <= theirs) {
                self.context.peers.note_site(&theirs.name, Some(&wan_link.site));
            }
            Ok(())
        })?;
        link.wake.notify_one();
        tracing::info!(site = %wan_link.site, peer = %theirs, transport = link.transport.name(), "WAN link is up");
        // Use the handshake, which takes at least one round trip, as the estimate until the first ping is answered.
        wan_link.gauge.lock().round_trips = Default::default();
        wan_link.note_round_trip(link.handshake, now);
        wan_link.counters.opened.fetch_add(1, Ordering::Relaxed);
        self.handle_peer_connected(hello, link, now);
        Ok(wan_link)
    }

    pub(super) fn handle_line_down(&self, wan_link: &Arc<WanLink>) {
        let now = clock::now();
        self.with_sets(now, |replication| {
            if self.context.sites.remove_wan_link(wan_link) {
                replication.node().handle_line_down(&wan_link.link.incarnation_id, now);
                tracing::info!(site = %wan_link.site, peer = %wan_link.link.incarnation_id, "WAN link is down");
            }
        });
        self.paths.handle_any_link_down(self, &wan_link.link, now);
    }

    pub(super) fn handle_control(
        &self,
        wan_link: &WanLink,
        control: WanControl,
        now: Instant,
    ) -> Result<(), LinkError> {
        let micros = now.saturating_duration_since(wan_link.link.started).as_micros() as u64;
        match control {
            WanControl::Ping(sent, round_trip) => {
                wan_link.note_round_trip(Duration::from_micros(round_trip), now);
                wan_link.send_control(WanControl::Pong(sent.wrapping_sub(micros)));
            }
            WanControl::Pong(sent) => wan_link.note_round_trip(wan_link.link.handle_pong(sent, now), now),
            WanControl::WantQuic => {
                wan_link.gauge.lock().handle_quic_request(now);
                wan_link.link.wake_watch.notify_one();
            }
            WanControl::Gossip(message) => {
                self.with_sets(now, |it| {
                    it.node().handle_line_message(&wan_link.link.incarnation_id, message, now)
                })?;
            }
        }
        Ok(())
    }
}
