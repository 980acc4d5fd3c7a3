//! The task behind a [`Membership`](super::Membership). It feeds the failure detector and chitchat, and carries out what they say.

mod roster;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use ::chitchat::ChitchatId;
use tokio::sync::{mpsc, watch};

use super::config::MembershipConfig;
use super::exchanges::{GossipExchangeQueue, GossipPartner};
use super::generation::generation;
use super::links::{ApplicationLinks, LinkNews};
use super::membership::MembershipShared;
use super::message::{MembershipMessage, MembershipNotice};
use super::observer::{MembershipObserver, Observation};
use super::pushes::{DueKeyPush, KeyPushes};
use super::seeds::Seeds;
use super::session::{self, ChitchatFailed, ChitchatSession};
use crate::IncarnationId;
use crate::probe::{
    DetectorEvent, HashMismatchRepairTimer, MemberConnection, MemberConnectionKind, MemberId, MemberLiveness,
    ProbeFirstHop, StateHashes,
};
use crate::seal::MAX_DATAGRAM_LEN;

/// Pause after the socket failed to receive, so that a lasting failure does not cause a busy loop.
const RECEIVE_ERROR_BACKOFF: Duration = Duration::from_millis(50);
/// Pause before chitchat is restarted. No probe is answered meanwhile.
const CHITCHAT_RESTART_DELAY: Duration = Duration::from_millis(100);
/// A node that stops goes on for so many gossip intervals, in which its last keys arrive.
const SHUTDOWN_GOSSIP_INTERVALS: u32 = 2;
/// Changes of keys within this time after a push go together.
const KEY_PUSH_COALESCE_WINDOW: Duration = Duration::from_millis(5);

pub(super) struct MembershipDriver {
    config: MembershipConfig,
    me: MemberId,
    shared: Arc<MembershipShared>,
    links: Arc<dyn ApplicationLinks>,
    members: BTreeMap<MemberId, KnownMember>,
    ways: BTreeMap<MemberId, (IncarnationId, MemberConnection)>,
    observer: MembershipObserver,
    observations: mpsc::Sender<Observation>,
    pushes: KeyPushes,
    exchanges: GossipExchangeQueue,
    seeds: Seeds,
    /// The version of this node's keys.
    version: u64,
    /// [`StateHashes::members`] of this node.
    hash: u32,
    /// Whether keys, members, ways or verdicts have changed since the last review.
    is_stale: bool,
    /// Whether observations may be waiting for room in their channel.
    is_blocked: bool,
}

struct KnownMember {
    incarnation_id: IncarnationId,
    address: SocketAddr,
    /// The comparisons of the two hashes in its summaries.
    trickles: [HashMismatchRepairTimer; 2],
}

/// The channels from the handle.
pub(super) struct MembershipDriverInputs {
    pub messages: mpsc::Receiver<(IncarnationId, Vec<u8>)>,
    pub stopping: watch::Receiver<bool>,
}

pub(super) fn now() -> Instant {
    tokio::time::Instant::now().into_std()
}

impl MembershipDriver {
    pub fn new(
        config: MembershipConfig,
        shared: Arc<MembershipShared>,
        links: Arc<dyn ApplicationLinks>,
        seeds: Seeds,
        observations: mpsc::Sender<Observation>,
    ) -> MembershipDriver {
        MembershipDriver {
            me: MemberId::of(&config.me),
            members: BTreeMap::new(),
            ways: BTreeMap::new(),
            observer: MembershipObserver::new(config.me.clone(), config.forget_after, now()),
            pushes: KeyPushes::default(),
            exchanges: GossipExchangeQueue::default(),
            version: 0,
            hash: 0,
            is_stale: true,
            is_blocked: false,
            config,
            shared,
            links,
            seeds,
            observations,
        }
    }

    /// Runs chitchat, and restarts it whenever it fails, until the node stops.
    pub async fn run(mut self, mut inputs: MembershipDriverInputs) {
        let mut former = None;
        for restart in 0.. {
            let MembershipConfig { me, advertise, cluster, .. } = &self.config;
            let id = ChitchatId::new(me.name.as_str(), generation(me.incarnation, restart), *advertise);
            if let Ok(session) = ChitchatSession::start(id, cluster, former.take()).await {
                self.pushes = KeyPushes::default();
                self.shared.keys_changed.store(true, Ordering::Release);
                if self.run_session(former.insert(session), &mut inputs).await.is_ok() {
                    return;
                }
            }
            self.shared.counters.restarted();
            tracing::error!(
                restart,
                "the membership protocol failed on a message from a peer and is started again: upgrade the oldest \
                 nodes, and please report this"
            );
            tokio::time::sleep(CHITCHAT_RESTART_DELAY).await;
        }
    }

    /// Returns `Ok` only when the node stops.
    async fn run_session(
        &mut self,
        session: &mut ChitchatSession,
        inputs: &mut MembershipDriverInputs,
    ) -> Result<(), ChitchatFailed> {
        let (socket, observations) = (self.config.socket.clone(), self.observations.clone());
        let (mut buffer, mut ends) = (vec![0; MAX_DATAGRAM_LEN + 1], None);
        let mut timer = std::pin::pin!(tokio::time::sleep(Duration::ZERO));
        while ends.is_none_or(|at| now() < at) {
            self.do_due_work(session, now()).await?;
            if self.is_stale {
                continue;
            }
            let due = self.poll_timeout(now()).into_iter().chain(ends).min();
            due.into_iter().for_each(|due| timer.as_mut().reset(due.into()));
            tokio::select! {
                biased;
                asked = async { inputs.stopping.wait_for(|it| *it).await.is_ok() }, if ends.is_none() => {
                    // Without any handle, the membership ends like a crash.
                    ends = Some(now() + self.config.gossip_interval * if asked { SHUTDOWN_GOSSIP_INTERVALS } else { 0 });
                }
                output = session.next_output() => match output? {
                    Some((to, message)) => self.send(to.into(), None, &MembershipMessage::Exchange(message)),
                    None => self.is_stale = true,
                },
                Some((from, bytes)) = inputs.messages.recv() => {
                    let message = self.shared.codec().unpack(&from, &bytes, now());
                    self.handle_message(session, GossipPartner::Way(MemberId::of(&from)), Some(&from), message).await?;
                }
                received = socket.recv_from(&mut buffer) => match received {
                    Ok((len, from)) => {
                        let message = self.shared.codec().decode(from, &buffer[..len], now());
                        message.iter().for_each(|_| self.shared.heard.note(from, now().into()));
                        self.handle_message(session, GossipPartner::Datagram(from), None, message).await?;
                    }
                    Err(error) => {
                        tracing::warn!(%error, "the gossip socket failed to receive: check the network interface, and restart the node if this continues");
                        tokio::time::sleep(RECEIVE_ERROR_BACKOFF).await;
                    }
                },
                () = self.shared.wake.notified() => {}
                () = self.seeds.changed() => self.is_stale = true,
                Ok(_) = observations.reserve(), if self.is_blocked => self.is_stale = true,
                () = &mut timer, if due.is_some() => {}
            }
        }
        Ok(())
    }

    fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        let mut detector = self.shared.detector();
        let pause = detector.conditions().pause();
        let timeouts = [
            detector.poll_timeout(),
            self.pushes.poll_timeout(self.version, KEY_PUSH_COALESCE_WINDOW + pause / 2, now),
            self.exchanges.poll_timeout(pause, now),
            self.seeds.poll_timeout(pause, now),
            self.observer.poll_timeout(),
        ];
        timeouts.into_iter().flatten().min()
    }

    async fn do_due_work(&mut self, session: &ChitchatSession, now: Instant) -> Result<(), ChitchatFailed> {
        if self.shared.ways_changed.swap(false, Ordering::AcqRel) {
            self.refresh_member_connections(now);
        }
        if self.shared.keys_changed.swap(false, Ordering::AcqRel) {
            let keys = self.shared.keys().clone();
            session
                .with(|it| keys.iter().for_each(|(key, value)| it.self_node_state().set(key, value)))
                .await?;
            self.is_stale = true;
        }
        for start in std::mem::take(&mut *self.shared.recovered()) {
            self.observer.handle_recovered(start);
            self.is_stale = true;
        }
        if self.is_stale || self.observer.poll_timeout().is_some_and(|at| at <= now) {
            session.with(|chitchat| self.review(chitchat, now)).await?;
        }
        // The keys go before the first probe, so that its receiver knows the sender.
        let pause = self.shared.detector().conditions().pause();
        for DueKeyPush { to, after, way } in
            self.pushes.poll_pushes(self.version, KEY_PUSH_COALESCE_WINDOW + pause / 2, now)
        {
            let keys = session
                .with(|it| {
                    session::own_keys_changed_after(it, after, way != Some(MemberConnectionKind::Link))
                })
                .await?;
            self.exchange_partner_for(to)
                .inspect(|to| self.send(*to, None, &MembershipMessage::Notice(MembershipNotice::Keys(keys))));
        }
        self.exchanges.poll_partner(pause, now).inspect(|partner| session.gossip((*partner).into()));
        self.seeds.poll_targets(&self.shared.heard, pause, now).into_iter().for_each(|to| session.gossip(to));
        let checked = Vec::from_iter(self.shared.detector().checked());
        for (id, at) in
            checked.into_iter().filter_map(|id| Some((id, self.links.heard(self.incarnation_id(id)?)?)))
        {
            self.shared.detector().handle_traffic(id, at, now);
        }
        self.shared.detector().handle_timeout(now);
        self.process_detector_output(None, now);
        Ok(())
    }

    /// Handles a message, unless the codec has refused it. The application names the `sender` of one that it has carried.
    async fn handle_message(
        &mut self,
        session: &ChitchatSession,
        from: GossipPartner,
        sender: Option<&IncarnationId>,
        message: Option<MembershipMessage>,
    ) -> Result<(), ChitchatFailed> {
        match message {
            None => {}
            Some(MembershipMessage::Exchange(message)) => {
                self.exchanges.handle_begun(from);
                session.handle_message(from.into(), message);
            }
            Some(MembershipMessage::Notice(MembershipNotice::Probe(packet))) => {
                packet.members_claimed_alive().for_each(|id| self.shared.codec().admission.readmit(id));
                let summary = || StateHashes { members: self.hash, application: self.links.summary() };
                self.shared.detector().handle_packet(packet, sender.is_none(), &summary, now());
                self.process_detector_output(Some((from, sender)), now());
            }
            Some(MembershipMessage::Notice(MembershipNotice::Keys(push))) => {
                let (generation, after, wants_receipt) = (push.generation, push.after, push.wants_receipt);
                let version = session.with(|chitchat| session::merge_keys(chitchat, push)).await?;
                if wants_receipt || version < after {
                    self.send(
                        from,
                        sender,
                        &MembershipMessage::Notice(MembershipNotice::Receipt {
                            from: self.me,
                            generation,
                            version,
                        }),
                    );
                }
                self.is_stale = true;
            }
            Some(MembershipMessage::Notice(MembershipNotice::Receipt { from, generation, version }))
                if generation == session.id().generation_id =>
            {
                self.pushes.handle_receipt(from, version);
            }
            Some(MembershipMessage::Notice(MembershipNotice::Receipt { .. })) => {}
        }
        Ok(())
    }

    /// Handles the detector's events and sends its packets. `back` is the origin of the packet that it has just handled.
    fn process_detector_output(
        &mut self,
        back: Option<(GossipPartner, Option<&IncarnationId>)>,
        now: Instant,
    ) {
        let shared = self.shared.clone();
        for event in std::iter::from_fn(|| shared.detector().poll_event()) {
            match event {
                DetectorEvent::Health(id, former, health) => {
                    self.is_stale = true;
                    match (former, health) {
                        (MemberLiveness::Alive | MemberLiveness::Suspect, MemberLiveness::Dead) => {
                            self.report_link_news(id, LinkNews::Dead)
                        }
                        (MemberLiveness::Dead, MemberLiveness::Alive) => self.want_exchange(id),
                        _ => {}
                    }
                }
                DetectorEvent::Doubt(id) => self.report_link_news(id, LinkNews::Doubt),
                DetectorEvent::Reached(id) => self.report_link_news(id, LinkNews::Reached),
                DetectorEvent::Summary(id, summary) => self.compare_state_hashes(id, summary, now),
                DetectorEvent::Stranger => back.into_iter().for_each(|(from, _)| self.exchanges.want(from)),
            }
        }
        for (hop, packet) in std::iter::from_fn(|| shared.detector().poll_transmit()) {
            let to = match hop {
                ProbeFirstHop::Datagram(id) => {
                    self.members.get(&id).map(|it| (GossipPartner::Datagram(it.address), None))
                }
                ProbeFirstHop::Way(id) => Some((GossipPartner::Way(id), None)),
                ProbeFirstHop::Back => back,
            };
            to.inspect(|(to, receiver)| {
                self.send(*to, *receiver, &MembershipMessage::Notice(MembershipNotice::Probe(packet)))
            });
        }
    }

    /// Compares a member's summary with that of this node, and repairs a difference that lasts.
    fn compare_state_hashes(&mut self, id: MemberId, theirs: StateHashes, now: Instant) {
        let application = theirs.application ^ self.links.summary();
        let Some(KnownMember { trickles, .. }) = self.members.get_mut(&id) else { return };
        let mut detector = self.shared.detector();
        let grace = detector.period() / 2 + 2 * detector.conditions().pause();
        let members_differ = trickles[0].handle_difference(theirs.members ^ self.hash, grace, now);
        let application_differs =
            trickles[1].handle_difference(application, grace + detector.conditions().gathering(), now);
        if members_differ {
            detector.compare_with(id, now);
        }
        // The last keys of a member must be known when it is taken for dead.
        let is_urgent = theirs.members != self.hash && detector.expects_death();
        drop(detector);
        if members_differ || is_urgent {
            self.want_exchange(id);
        }
        if application_differs {
            // In a large cluster, most members have no link. Any peer can tell this node what it lacks.
            let linked = self
                .ways
                .iter()
                .filter(|(_, (_, way))| way.kind == MemberConnectionKind::Link)
                .map(|(it, _)| *it);
            let peer = linked.min_by_key(|it| (*it != id, it.hash_with(application.into())));
            self.report_link_news(peer.unwrap_or(id), LinkNews::Differs);
        }
    }

    fn want_exchange(&mut self, with: MemberId) {
        self.exchange_partner_for(with).into_iter().for_each(|partner| self.exchanges.want(partner));
    }

    fn report_link_news(&self, id: MemberId, news: LinkNews) {
        self.incarnation_id(id).inspect(|incarnation_id| self.links.handle_news(incarnation_id, news));
    }

    /// Returns how keys get to a member: on the way if there is one, because that repeats lost packets.
    fn exchange_partner_for(&self, id: MemberId) -> Option<GossipPartner> {
        let by_datagram = || Some(GossipPartner::Datagram(self.members.get(&id)?.address));
        self.ways.contains_key(&id).then_some(GossipPartner::Way(id)).or_else(by_datagram)
    }

    fn incarnation_id(&self, id: MemberId) -> Option<&IncarnationId> {
        self.members.get(&id).map(|member| &member.incarnation_id).or_else(|| Some(&self.ways.get(&id)?.0))
    }

    /// Never waits and never fails. A datagram that the socket does not accept at once is lost, as on any network.
    fn send(&self, to: GossipPartner, receiver: Option<&IncarnationId>, message: &MembershipMessage) {
        let (mut codec, counters) = (self.shared.codec(), &self.shared.counters);
        match to {
            GossipPartner::Way(id) => {
                if let Some((incarnation_id, bytes)) =
                    receiver.or(self.incarnation_id(id)).zip(codec.pack(message))
                {
                    self.links.send(incarnation_id, bytes);
                }
            }
            GossipPartner::Datagram(to) => {
                codec.encode(message, |datagram| match self.config.socket.try_send_to(datagram, to) {
                    Ok(()) => counters.sent(datagram.len()),
                    Err(error) => {
                        tracing::debug!(%to, %error, "a gossip datagram was not sent");
                    }
                })
            }
        }
    }
}
