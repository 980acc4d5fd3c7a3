//! Drives one link, from a connected stream to its end.

// This module handles input from other nodes, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use rumormq_custody::saver::KEEPER_SILENT_AFTER;
use rumormq_machine::{clock, spawn_in};
use tokio::task::JoinSet;

use super::link_reader::{LinkInput, LinkReader};
use super::link_watch::watch;
use super::link_writer::LinkWriter;
use crate::counters::TcpWireMeter;
use crate::link::{
    Accepts, EstablishedStream, LinkError, LinkSecurityPreamble, UnauthenticatedConnection,
    exchange_preambles, handshake_after_preambles,
};
use crate::link_state::LinkTransport;
use crate::local_node::LocalNode;
use crate::membership::{Link, Peer};
use crate::wan_link::WanLink;

/// The time limit for a link's handshake, before the network's round trips are added.
const LINK_HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
/// The round trips that are added to the handshake's time limit. They are many, because a handshake that is given up on
/// a congested network has only added to the load.
const HANDSHAKE_TIMEOUT_ROUND_TRIPS: u32 = 32;

/// The other end of a link.
#[derive(Clone)]
pub enum RemoteEnd {
    /// A node of this site.
    Peer(Arc<Peer>),
    /// Another site.
    Site(Arc<WanLink>),
}

/// Runs a link until it ends. `delay` is the expected round trip. `accepts` is given if this node has dialled `remote`.
pub async fn run(
    local: Arc<dyn LocalNode>,
    UnauthenticatedConnection { mut stream, carrier }: UnauthenticatedConnection,
    remote: SocketAddr,
    delay: Duration,
    accepts: Option<Accepts<'_>>,
) -> Result<(), LinkError> {
    let (began, dialled) = (clock::now(), accepts.is_some());
    let credentials = local.transport.credentials();
    let (mut greeted_as, mut first_round_trip) = (None, None);
    let wire = Arc::new(TcpWireMeter::new(carrier.packets(), local.context.counters.wire_bytes.clone()));
    let shake = async {
        let theirs = exchange_preambles(&mut stream, &credentials).await?;
        // The node that accepts has the other's preamble at once.
        first_round_trip = dialled.then(|| clock::since(began));
        if theirs == LinkSecurityPreamble::INVITATION && !dialled {
            local.transport.handle_invited(stream, remote).await;
            return Ok(None);
        }
        let hello = || greeted_as.insert(local.hello()).clone();
        handshake_after_preambles(stream, theirs, accepts, &credentials, hello).await.map(Some)
    };
    let shake = local.transport.within(LINK_HANDSHAKE_TIMEOUT, HANDSHAKE_TIMEOUT_ROUND_TRIPS, delay, shake);
    let established = if dialled {
        shake.await.map_err(|_| LinkError::Silent)
    } else {
        let place = local.transport.handshakes().enter();
        tokio::select! {
            established = shake => established.map_err(|_| LinkError::Late),
            () = place.lost() => return Err(LinkError::CrowdedOut),
        }
    };
    wire.update();
    let established = established??;
    greeted_as.iter().for_each(|own| {
        local.context.counters.sent.membership().inc_by(credentials.handshake_len(own) as u64)
    });
    let Some(mut established) = established else { return Ok(()) };
    let Some(own) = greeted_as else { return Err(LinkError::Superseded) };
    let (link, gossip) = local.admit_link(
        &own.incarnation_id,
        &mut established,
        (&carrier, wire),
        remote,
        dialled,
        clock::since(began),
    )?;
    let EstablishedStream { stream, sealer, opener, input, plain, hello, .. } = established;
    let is_compressed = own.site.compresses && hello.site.compresses;
    let mut reader = LinkReader::new(&local, &link, is_compressed);
    carrier.prepare(hello.site.name != own.site.name);
    let end = if hello.site.name == own.site.name {
        // This may be the only measurement before the node's own traffic queues. A whole handshake takes up to three round
        // trips, but counts as one: too short a guess would make all later ones look like congestion.
        let round_trip = first_round_trip.unwrap_or(link.handshake);
        local.transport.handle_round_trip(&link.incarnation_id, round_trip);
        let opened = local.handle_link_up(&own.incarnation_id, &hello, &link, gossip);
        local.transport.note_handshake(&hello, remote, dialled);
        let (peer, received) = opened?;
        peer.gauge.lock().round_trips.handle_handshake(round_trip);
        local.transport.locator.handle_link(&hello, remote, dialled);
        local.transport.refresh_present_members(clock::now());
        reader.accept_frames_from(peer.clone(), received);
        local.paths.review(local.as_ref(), clock::now());
        RemoteEnd::Peer(peer)
    } else {
        let opened = local.handle_line_up(&own, &hello, &link);
        local.transport.note_handshake(&hello, remote, dialled);
        let wan_link = opened?;
        // Add the WAN link to this node's entry in the set of sites before the entry is sent. Otherwise the other end
        // finds no path to this site, and takes its members for dead.
        local.review_sites(clock::now());
        RemoteEnd::Site(wan_link)
    };
    let _up = LinkUpGuard { local: &local, end: &end, link: &link };
    let advertised = local.context.members.address_of(&link.incarnation_id);
    // Check whether the peer connects from an address that it announces. The source port of TCP is arbitrary.
    let is_known = hello
        .listens_at
        .iter()
        .chain(&advertised)
        .any(|it| it.ip() == remote.ip() && (link.transport == LinkTransport::Tcp || *it == remote));
    drop((own, hello));
    let acknowledgements = carrier.acknowledgements();
    let watching = async {
        match &end {
            RemoteEnd::Peer(peer) => {
                watch(&local, peer, &link, !dialled && !is_known, &*acknowledgements).await
            }
            RemoteEnd::Site(wan_link) => super::wan_link::watch(&local, wan_link, dialled).await,
        }
    };
    // The reader wakes the writer for each answer. If they were one task, that task would wake itself, and for that the
    // runtime wakes another thread. The writer ends when the set is dropped.
    let ((read, write), mut writing) = (stream.into_halves(), JoinSet::new());
    let writer = LinkWriter::new(&local, link.clone(), end.clone(), carrier, is_compressed);
    spawn_in(&mut writing, writer.run(write, sealer));
    let result = tokio::select! {
        result = reader.run(&end, LinkInput { read, opener, sealed: input, plain }) => result,
        error = watching => Err(error),
        Some(result) = writing.join_next() => result.map_err(io::Error::from)?,
        () = link.closed.notified() => Err(LinkError::Superseded),
    };
    link.wire.update();
    if let (RemoteEnd::Peer(peer), Ok(()) | Err(LinkError::Io(_))) = (&end, &result)
        && has_worked_until_closed(&link, &result)
        && !local.is_waking()
        && peer.link().is_some_and(|it| it.id == link.id)
    {
        local.context.members.note_link_closed_by_peer(&link.incarnation_id, clock::now());
    }
    if let (RemoteEnd::Site(wan_link), Err(LinkError::Io(_))) = (&end, &result) {
        drop(writing);
        super::wan_link::await_replacement_wan_link(&local, wan_link).await;
    }
    result
}

/// Returns whether a link has worked until its other end closed it. Otherwise that node may have gone on without its keeper.
fn has_worked_until_closed(link: &Link, result: &Result<(), LinkError>) -> bool {
    // The end of a stream follows all of its bytes. A reset may come from a machine that has rebooted behind a partition.
    let is_reset =
        matches!(result, Err(LinkError::Io(error)) if error.kind() != io::ErrorKind::UnexpectedEof);
    link.transport == LinkTransport::Tcp
        && !link.pings.lock().was_recently_silent(clock::now())
        && (!is_reset || clock::since(link.heard()) < KEEPER_SILENT_AFTER)
}

/// Tells the cluster when the link's task ends, in whichever way.
struct LinkUpGuard<'a> {
    local: &'a Arc<dyn LocalNode>,
    end: &'a RemoteEnd,
    link: &'a Link,
}

impl Drop for LinkUpGuard<'_> {
    fn drop(&mut self) {
        match self.end {
            RemoteEnd::Peer(peer) => self.local.handle_link_down(peer, self.link),
            RemoteEnd::Site(wan_link) => self.local.handle_line_down(wan_link),
        }
    }
}
