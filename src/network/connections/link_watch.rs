//! Runs the timers of one link: it asks for pings, notices silence, and has the link judged.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::probe::NetworkConditions;
use rumormq_machine::backoff::Backoff;
use rumormq_machine::clock;
use rumormq_wire::forward::append_small_frame;
use rumormq_wire::kind;

use crate::link::{LinkError, PingVerdict};
use crate::link_state::{FAST, LinkTransport, is_slow};
use crate::local_node::LocalNode;
use crate::membership::{Link, Peer};

/// The time between two pings while their answers are needed.
const BUSY_LINK_PING_EVERY: Duration = Duration::from_millis(550);
/// The time between pings on an idle link is this, times the number of peers. So a node's idle traffic does not grow
/// with the cluster.
const IDLE_PING_INTERVAL_PER_PEER: Duration = Duration::from_secs(4);
/// The longest time between pings on an idle link. Firewalls forget an idle TCP connection after some minutes.
const IDLE_PING_INTERVAL_MAX: Duration = Duration::from_secs(120);
/// The longest time between pings on an idle QUIC link through NAT, which forgets an idle UDP flow after about 30 s.
const NAT_PING_INTERVAL_MAX: Duration = Duration::from_secs(20);

/// The extra round trips, and the cap on their time, before a link counts as silent. They apply to TCP on a recently
/// congested network, and to a slow, lossy network while the peer answers probes. The link is then most likely
/// retransmitting, and a detour would burden the network twice.
const SLOW_LINK_EXTRA_SILENCE_TIMEOUT: (u32, Duration) = (200, Duration::from_secs(10));

/// The least time before a repeat on a QUIC link that has lost nothing, or has left its LAN. TCP waits as long.
const QUIC_REPEAT_PAUSE_MIN: Duration = Duration::from_millis(200);
/// That time on a LAN that loses packets. A busy link hardly waits for it, because each new packet reveals a loss.
const LOSSY_LAN_QUIC_REPEAT_PAUSE: Duration = Duration::from_millis(40);

/// The attempts to replace one link by a link over the other transport.
#[derive(Default)]
pub struct TransportSwitchAttempts {
    count: u32,
    next: Option<Instant>,
}

impl TransportSwitchAttempts {
    const PAUSES: Backoff = Backoff::from_millis(10_000, 3_600_000);

    /// Returns whether this attempt to change the transport may be dropped because a session is moving. Only the first
    /// two may, since a node may always have a moving session.
    pub fn may_yield_to_session_move(&self) -> bool {
        self.count <= 2
    }

    /// Returns the transport to change to now, if any. `best` is the one that the measurements recommend.
    pub fn poll(&mut self, link: &Link, best: LinkTransport, now: Instant) -> Option<LinkTransport> {
        let wanted = link.forced.unwrap_or(best);
        if wanted == link.transport || self.next.is_some_and(|next| now < next) {
            return None;
        }
        self.count += 1;
        self.next = Some(now + Self::PAUSES.pause(self.count) + 16 * link.round_trip());
        Some(wanted)
    }
}

/// Watches a link until it has been silent for too long. `is_peer_behind_nat` says that the peer is behind NAT.
pub async fn watch(
    local: &Arc<dyn LocalNode>,
    peer: &Peer,
    link: &Link,
    is_peer_behind_nat: bool,
    acknowledgements: &(dyn Fn() -> u64 + Sync),
) -> LinkError {
    let (mut acknowledged, mut changes) = (0, TransportSwitchAttempts::default());
    let (mut answering, mut judged) = (PingVerdict::Yes, None);
    loop {
        let (network, now) = (local.transport.conditions_of_link(peer, link), clock::now());
        let interval = match busy_ping_interval(peer, network) {
            Some(interval) => interval,
            None => idle_ping_interval(local, link, network, is_peer_behind_nat),
        };
        if let Some(quic) = &link.quic {
            quic.space_repeats(pause_before_quic_repeat(
                quic.round_trip(),
                network,
                peer.gauge.lock().loss(),
            ));
        }
        let answers_probes = local.transport.answers_since(&link.incarnation_id).is_some();
        let is_only_slow = network.is_thin && link.transport == LinkTransport::Tcp
            || network.is_lan_doubtful
            || network.loss > 0.0 && network.shortest() > FAST && answers_probes;
        let slack = peer.gauge.lock().extra_ping_timeout()
            + if is_only_slow {
                (SLOW_LINK_EXTRA_SILENCE_TIMEOUT.0 * network.delay).min(SLOW_LINK_EXTRA_SILENCE_TIMEOUT.1)
            } else if answers_probes {
                Duration::ZERO
            } else {
                // The probes may wait in the same queue as the ping.
                network.unseen_queue()
            };
        // Keep pinging a peer that owes an acknowledgement: publishers wait for it only while it is heard.
        let is_awaited =
            peer.destination_and_first_relay().is_none() && peer.stream().waiting_since().is_some();
        let has_progress =
            is_slow(network) && std::mem::replace(&mut acknowledged, acknowledgements()) != acknowledged;
        let state = link.with_pings(|pings| {
            if has_progress {
                pings.handle_transport_ack(now);
            }
            if is_awaited {
                pings.expect_answer(now);
            }
            if std::mem::replace(&mut pings.network, network).may_be_full() != network.may_be_full() {
                link.wake.notify_one();
            }
            pings.handle_timeout(interval, slack, now)
        });
        match (std::mem::replace(&mut answering, state), state) {
            (_, PingVerdict::Never) => return LinkError::Silent,
            (PingVerdict::Yes, PingVerdict::Late) => {
                local.transport.doubt(&link.incarnation_id);
                // Another member's answer shows whether the whole network has become slow, before this link counts as silent.
                let is_other = |it: &Arc<Link>| !is_slow(network) && it.id != link.id && !it.is_silent();
                let other = local.context.peers.links().filter(is_other).max_by_key(|it| it.heard());
                other.inspect(|it| local.transport.doubt(&it.incarnation_id));
            }
            _ => {}
        }
        let entry = local.paths.judge(peer, now).map(|(_, entry)| entry);
        // The link changes to QUIC only once the member has shown that the losses are not those of a slower network.
        if link.transport == LinkTransport::Tcp
            && !network.may_be_full()
            && peer.gauge.lock().is_loss_doubtful()
        {
            local.transport.doubt(&link.incarnation_id);
        }
        // Timeouts depend on the queueing delay and the round trip. Review them whenever either has doubled or halved.
        let queue = network.is_network_congested().then(|| network.queueing.as_millis().ilog2());
        let round_trip = (network.measured.as_millis() / 100).checked_ilog2();
        let present = (entry, peer.gauge.lock().best_transport(), queue, round_trip, network.is_thin);
        if judged.replace(present) != Some(present) {
            local.transport.wake_topology_task();
        }
        let cannot_dial = || is_peer_behind_nat || local.transport.dialer().failures(peer.name()) > 0;
        if present.1 == LinkTransport::Quic
            && link.dialled_by == *peer.name()
            && cannot_dial()
            && changes.poll(link, present.1, now) == Some(LinkTransport::Quic)
        {
            peer.send_on_link(&link.incarnation_id, |out| append_small_frame(out, kind::WANT_QUIC, &()));
        }
        let due = link.pings.lock().poll_timeout();
        let _ = tokio::time::timeout_at(clock::timer(due), link.wake_watch.notified()).await;
    }
}

/// Returns the least time before a further repeat of a QUIC connection that has measured `round_trip`.
fn pause_before_quic_repeat(round_trip: Duration, network: NetworkConditions, loss: f64) -> Duration {
    let is_lan = !is_slow(network) && !network.may_be_full();
    match () {
        () if round_trip > FAST && 2 * round_trip > network.delay => Duration::ZERO,
        () if is_lan && loss.max(network.loss) > 0.0 => LOSSY_LAN_QUIC_REPEAT_PAUSE,
        () => (2 * network.delay).max(QUIC_REPEAT_PAUSE_MIN),
    }
}

/// Returns the time between two pings, if anything depends on their answers.
fn busy_ping_interval(peer: &Peer, network: NetworkConditions) -> Option<Duration> {
    let is_avoided = peer.destination_and_first_relay().is_some();
    peer.gauge.lock().needs_idle_pings(is_avoided).then(|| BUSY_LINK_PING_EVERY + 16 * network.pause())
}

fn idle_ping_interval(
    local: &Arc<dyn LocalNode>,
    link: &Link,
    network: NetworkConditions,
    is_peer_behind_nat: bool,
) -> Duration {
    // Each end sends its own pings, so each waits twice as long.
    let for_all =
        2 * (IDLE_PING_INTERVAL_PER_PEER + 4 * network.pause()) * local.context.peers.count().max(1) as u32;
    let longest = if is_peer_behind_nat && link.transport == LinkTransport::Quic {
        NAT_PING_INTERVAL_MAX
    } else {
        IDLE_PING_INTERVAL_MAX
    };
    // Links that have opened together must not ping together.
    for_all.min(longest) / 256 * (192 + ((link.origin ^ link.id) % 64) as u32)
}
