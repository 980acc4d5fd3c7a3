//! The rules of a link between two sites: which one counts, and how its ends know that the other site is there.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use crate::cluster::Cluster;
use crate::cluster::hop::Control;
use crate::cluster::line::{Line, PING_EVERY};
use crate::cluster::link::{Hello, LinkError};
use crate::cluster::membership::Link;
use crate::cluster::sites::MEMBERS_MAX;
use crate::cluster::wire::origin_of;
use crate::machine::clock;

/// A line on which nothing arrives for two pings and this many round trips is closed.
const SILENT_ROUND_TRIPS: u32 = 8;

/// Pings a line that this node has dialled, and counts its packets, until it has been silent for too long.
pub async fn watch(line: &Line, dialled: bool) -> LinkError {
    let (link, mut next_ping, mut packets) = (&line.link, clock::now(), (0, 0));
    loop {
        let (now, round_trip) = (clock::now(), line.round_trip());
        let silent_at = link.heard() + 2 * PING_EVERY + SILENT_ROUND_TRIPS * round_trip;
        // If this process has not run, bytes may wait in its socket.
        if now > next_ping + PING_EVERY / 4 {
            link.note_heard(now);
        } else if now >= silent_at {
            return LinkError::Silent;
        }
        if now >= next_ping {
            next_ping = now + PING_EVERY;
            if dialled {
                line.send_control(Control::Ping(0, round_trip.as_micros() as u64));
            }
            link.pings.lock().network.delay = round_trip;
            let (sent, lost) = packets;
            packets = link.packets.read().unwrap_or(packets);
            line.counters.packets.fetch_add(packets.0.saturating_sub(sent), Ordering::Relaxed);
            line.counters.lost_packets.fetch_add(packets.1.saturating_sub(lost), Ordering::Relaxed);
        }
        tokio::time::sleep_until(next_ping.min(silent_at).into()).await;
    }
}

impl Cluster {
    /// Handles a link to another site, on which this node has greeted with `own`. Returns an error if it is not wanted.
    pub(super) fn handle_line_up(
        &self,
        own: &Hello,
        hello: &Hello,
        link: &Arc<Link>,
    ) -> Result<Arc<Line>, LinkError> {
        let (now, sites, me, theirs) = (clock::now(), &self.context.sites, &own.replica, &hello.replica);
        let ends = origin_of(me) ^ origin_of(theirs) ^ own.wall_clock_ms.min(hello.wall_clock_ms);
        let id = own.wall_clock_ms.max(hello.wall_clock_ms) << 16 | ends & 0xffff;
        let rate = [own.site.line_rate, hello.site.line_rate].into_iter().filter(|rate| *rate > 0).min();
        let site = &hello.site.name;
        let line = Arc::new(Line::new(link.clone(), site.clone(), id, rate, sites.counters_of(site)));
        self.sets.with_replication(now, |replication| {
            // Both ends keep the same one of two lines that cross.
            let is_older = sites.line_to(theirs).is_some_and(|present| present.id > line.id);
            let is_ending = self.copies.is_stopping() && self.context.peers.links().next().is_some();
            if self.transport.has_ended() || is_ending || replication.node.me() != me || is_older {
                return Err(LinkError::Superseded);
            }
            replication.node.allow_members(MEMBERS_MAX);
            let is_admitted = replication.node.handle_line_up(theirs.clone(), now);
            if !is_admitted {
                return Err(LinkError::NotAdmitted(theirs.clone()));
            }
            sites.insert_line(line.clone()).inspect(|former| former.link.closed.notify_one());
            if replication.node.replicas().all(|other| other.name != theirs.name || other <= theirs) {
                self.context.peers.note_site(&theirs.name, Some(&line.site));
            }
            Ok(())
        })?;
        link.wake.notify_one();
        tracing::info!(site = %line.site, peer = %theirs, "WAN link is up");
        // The handshake takes at least one round trip. The first ping tells more.
        let micros = (link.handshake.as_micros() as u64 / 2).max(1);
        link.shortest_round_trip.store(micros, Ordering::Relaxed);
        line.counters.round_trip_micros.store(micros, Ordering::Relaxed);
        line.counters.opened.fetch_add(1, Ordering::Relaxed);
        self.handle_met(hello, link, now);
        Ok(line)
    }

    pub(super) fn handle_line_down(&self, line: &Arc<Line>) {
        let now = clock::now();
        self.sets.with_replication(now, |replication| {
            if self.context.sites.remove_line(line) {
                replication.node.handle_line_down(&line.link.replica, now);
                tracing::info!(site = %line.site, peer = %line.link.replica, "WAN link is down");
            }
        });
        self.paths.handle_carrier_down(&line.link, now);
    }

    pub(super) fn handle_control(
        &self,
        line: &Line,
        control: Control,
        now: Instant,
    ) -> Result<(), LinkError> {
        let micros = now.saturating_duration_since(line.link.started).as_micros() as u64;
        match control {
            Control::Ping(sent, round_trip) => {
                line.note_round_trip(Duration::from_micros(round_trip));
                line.send_control(Control::Pong(sent.wrapping_sub(micros)));
            }
            Control::Pong(sent) => line.note_round_trip(Duration::from_micros(micros.saturating_sub(sent))),
            Control::Gossip(message) => {
                self.sets.with_replication(now, |it| {
                    it.node.handle_line_message(&line.link.replica, message, now)
                })?;
            }
        }
        Ok(())
    }
}
