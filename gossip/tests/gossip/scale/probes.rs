//! The cost of the membership in an idle cluster: real failure detectors, with datagrams that arrive at once.

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use rumormq_gossip::probe::{FailureDetector, MemberId, MemberLiveness, ProbeFirstHop, StateHashes};
use rumormq_gossip::{Incarnation, IncarnationId, NodeName};

use crate::scale::traffic::size;

/// The bytes of a sealed Ethernet frame around a message, and those of the message around a packet.
const OVERHEAD: usize = 94 + 8;
/// The default `gossip_interval` times `phi`.
const HORIZON: Duration = Duration::from_millis(1800);
/// Packets have the running time of their sender, which takes more bytes as it grows.
const UPTIME: Duration = Duration::from_secs(3600);
const SETTLING: Duration = Duration::from_millis(2700);
const MEASURED: Duration = Duration::from_secs(18);

/// Returns the bytes a second that a node sends on average.
pub fn idle_bytes_a_second(nodes: usize) -> f64 {
    let name = |host| NodeName::parse(&format!("rumormq@host{host}")).expect("is a name");
    let id = |host| MemberId::of(&IncarnationId { name: name(host), incarnation: Incarnation(1) });
    let (ids, started) = (Vec::from_iter((0..nodes).map(id)), Instant::now());
    let begin = started + UPTIME;
    let mut detectors =
        BTreeMap::from_iter(ids.iter().map(|id| (*id, (FailureDetector::new(*id, HORIZON, started), begin))));
    for (detector, _) in detectors.values_mut() {
        ids.iter().for_each(|id| detector.handle_member(*id, begin));
    }
    let mut bytes = 0;
    while let Some((now, id)) = detectors.iter().map(|(id, (_, due))| (*due, *id)).min()
        && now < begin + SETTLING + MEASURED
    {
        let mut inputs = VecDeque::from([(id, id, None)]);
        while let Some((from, host, packet)) = inputs.pop_front() {
            let (detector, due) = detectors.get_mut(&host).expect("is a member");
            match packet {
                Some(packet) => detector.handle_packet(packet, true, &StateHashes::default, now),
                None => detector.handle_timeout(now),
            }
            while detector.poll_event().is_some() {}
            while let Some((hop, packet)) = detector.poll_transmit() {
                bytes += if now >= begin + SETTLING { OVERHEAD + size(&packet) } else { 0 };
                inputs.push_back((
                    host,
                    if let ProbeFirstHop::Datagram(to) = hop { to } else { from },
                    Some(packet),
                ));
            }
            // At the start all nodes probe all others, and a timeout for each packet would take long.
            if now > begin || host == id && inputs.is_empty() {
                *due = detector.poll_timeout().expect("it has members").max(now);
            }
        }
    }
    for (me, (detector, _)) in &detectors {
        assert!(ids.iter().all(|id| id == me || detector.health(*id) == Some(MemberLiveness::Alive)));
    }
    bytes as f64 / nodes as f64 / MEASURED.as_secs_f64()
}
