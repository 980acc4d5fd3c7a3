//! Drives one line, from the end of its handshake to its end.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::task::JoinSet;

use super::line_reader::Reader;
use crate::cluster::Cluster;
use crate::cluster::line::{Line, PollSets, Writer};
use crate::cluster::link::{Carrier, Established, Halves, Hello, LinkError};
use crate::cluster::sites::MEMBERS_MAX;
use crate::cluster::wire::origin_of;
use crate::machine::{clock, spawn_in};

/// A connection whose handshake has shown that its ends are in different sites.
pub struct Opening {
    pub established: Established<Halves>,
    /// This node's HELLO.
    pub own: Hello,
    pub dialled: bool,
    /// The time that the handshake has taken.
    pub took: Duration,
    pub carrier: Carrier,
}

/// Tells the cluster when the line's task ends, in whichever way.
struct Up<'a>(&'a Cluster, &'a Arc<Line>);

/// Runs a line until it ends.
pub async fn run(
    cluster: Arc<Cluster>,
    Opening { mut established, own, dialled, took, carrier }: Opening,
) -> Result<(), LinkError> {
    let link = cluster.admit_link(&own.replica, &mut established, &carrier, dialled, took)?.0;
    let Established { stream, sealer, opener, input, plain, hello, .. } = established;
    let opened_ms = own.wall_clock_ms.max(hello.wall_clock_ms);
    let ends =
        origin_of(&own.replica) ^ origin_of(&hello.replica) ^ own.wall_clock_ms.min(hello.wall_clock_ms);
    let line = Arc::new(Line::new(
        link,
        hello.site.name.clone(),
        opened_ms << 16 | ends & 0xffff,
        cluster.context.sites.counters_of(&hello.site.name),
    ));
    cluster.handle_line_up(&own.replica, &hello, &line)?;
    let _up = Up(&cluster, &line);
    // The handshake takes at least one round trip. The first ping tells more.
    line.link.shortest_round_trip.store((took.as_micros() as u64 / 2).max(1), Ordering::Relaxed);
    line.counters.round_trip_micros.store((took.as_micros() as u64 / 2).max(1), Ordering::Relaxed);
    line.counters.opened.fetch_add(1, Ordering::Relaxed);
    let _carrier = carrier.into_line();
    let is_compressed = own.site.compresses && hello.site.compresses;
    let rate = [own.site.line_rate, hello.site.line_rate].into_iter().filter(|rate| *rate > 0).min();
    let (read, write) = stream.into_halves();
    let sets = cluster.sets.clone();
    let poll_sets: PollSets = Box::new(move |line, is_urgent, now| sets.poll_line(line, is_urgent, now));
    let writer = Writer::new(poll_sets, line.clone(), (write, sealer), is_compressed, rate, dialled)?;
    let reader = Reader::new(&cluster, &line, opener, is_compressed)?;
    let mut writing = JoinSet::new();
    spawn_in(&mut writing, writer.run());
    tokio::select! {
        result = reader.run(read, input, plain) => result,
        Some(result) = writing.join_next() => result.map_err(io::Error::from)?,
        () = line.link.closed.notified() => Err(LinkError::Superseded),
    }
}

impl Drop for Up<'_> {
    fn drop(&mut self) {
        let (cluster, line, now) = (self.0, self.1, clock::now());
        cluster.sets.with_replication(now, |replication| {
            if cluster.context.sites.remove_line(line) {
                replication.node.handle_line_down(&line.link.replica, now);
                tracing::info!(site = %line.site, peer = %line.link.replica, "WAN link is down");
            }
        });
        cluster.paths.handle_carrier_down(&line.link, now);
    }
}

impl Cluster {
    /// Handles a line that has opened while this node was `me`. Returns an error if it is not wanted.
    fn handle_line_up(
        &self,
        me: &rumormq_gossip::ReplicaId,
        hello: &Hello,
        line: &Arc<Line>,
    ) -> Result<(), LinkError> {
        let (now, sites, theirs) = (clock::now(), &self.context.sites, &hello.replica);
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
        tracing::info!(site = %line.site, peer = %theirs, "WAN link is up");
        self.handle_met(hello, &line.link, now);
        Ok(())
    }
}
