//! Keeps the members in step: chitchat says which exist, the detector which are alive, and the observer reports both.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

use ::chitchat::{Chitchat, ChitchatId, NodeState};

use super::{KnownMember, MembershipDriver};
use crate::IncarnationId;
use crate::chitchat::observer::{Liveness, MemberSighting};
use crate::chitchat::{generation, session};
use crate::probe::{MemberConnectionKind, MemberId, MemberLiveness};

impl MembershipDriver {
    /// Takes over the application's present ways.
    pub(super) fn refresh_member_connections(&mut self, now: Instant) {
        let ways = self
            .links
            .ways()
            .into_iter()
            .map(|(incarnation_id, way)| (MemberId::of(&incarnation_id), (incarnation_id, way)));
        let former = std::mem::replace(&mut self.ways, ways.collect());
        for id in former.keys().chain(self.ways.keys()) {
            self.shared.detector().handle_way(*id, self.ways.get(id).map(|(_, way)| *way), now);
        }
        let new = self.ways.iter().filter(|(id, _)| !former.contains_key(id));
        for (id, kind) in Vec::from_iter(new.map(|(id, (_, way))| (*id, way.kind))) {
            self.shared.codec().admission.readmit(id);
            // The first peer tells of the other members.
            if kind == MemberConnectionKind::Link && former.is_empty() {
                self.want_exchange(id);
            }
        }
        self.is_stale = true;
    }

    /// Reads chitchat's state, and reports what has changed.
    pub(super) fn review(&mut self, chitchat: &mut Chitchat, now: Instant) {
        self.remove_long_dead(chitchat, now);
        self.version = chitchat.self_node_state().max_version();
        self.shared.codec().admission.retain_known(chitchat.node_states().keys());
        let named = chitchat
            .node_states()
            .iter()
            .filter_map(|(id, state)| Some((generation::incarnation_id(id)?, state)));
        let states: Vec<_> = named
            .map(|(incarnation_id, state)| (MemberId::of(&incarnation_id), incarnation_id, state))
            .collect();
        self.add_members(&states, now);
        self.process_detector_output(None, now);
        self.is_stale = false;
        let sightings = states.into_iter().map(|(id, incarnation_id, state)| MemberSighting {
            replica: incarnation_id,
            generation: state.chitchat_id().generation_id,
            health: self.health(id),
            cluster_addr: state.chitchat_id().gossip_advertise_addr,
            version: state.max_version(),
            keys: state,
        });
        let sightings = Vec::from_iter(sightings);
        let hash = |it: &MemberSighting| {
            MemberId::of(&it.replica).hash_with(it.version << 1 | u64::from(it.health.is_live()))
        };
        self.hash = sightings.iter().fold(0, |all, sighting| all ^ hash(sighting) as u32);
        self.observer.handle_state(now, sightings.into_iter());
        self.report();

        let running = self
            .members
            .keys()
            .filter(|id| self.health(**id) != MemberLiveness::Dead)
            .chain(self.ways.keys());
        let receivers = running.map(|id| (*id, self.ways.get(id).map(|(_, way)| *way))).collect();
        self.pushes.handle_receivers(receivers);
        let is_alone =
            self.ways.is_empty() && self.members.keys().all(|id| self.health(*id) == MemberLiveness::Dead);
        self.seeds.handle_members(
            &self.members.values().map(|member| member.address).collect(),
            is_alone,
            now,
        );
    }

    fn add_members(&mut self, states: &[(MemberId, IncarnationId, &NodeState)], now: Instant) {
        let mut detector = self.shared.detector();
        // chitchat orders the starts of a node by their generation.
        let newest: BTreeMap<_, _> =
            states.iter().map(|(id, incarnation_id, _)| (&incarnation_id.name, *id)).collect();
        for (id, incarnation_id, state) in states.iter().filter(|(id, ..)| *id != self.me) {
            self.members.entry(*id).or_insert_with(|| KnownMember {
                incarnation_id: incarnation_id.clone(),
                address: state.chitchat_id().gossip_advertise_addr,
                trickles: Default::default(),
            });
            detector.handle_member(*id, now);
            detector.handle_way(*id, self.ways.get(id).map(|(_, way)| *way), now);
            if newest.get(&incarnation_id.name) != Some(id) {
                detector.handle_superseded(*id, now);
            }
        }
    }

    /// Stops telling other nodes of members that have been dead for long. Newcomers would otherwise pass them on for ever.
    fn remove_long_dead(&mut self, chitchat: &mut Chitchat, now: Instant) {
        let long_dead = self.observer.long_dead(now).map(MemberId::of);
        let gone: BTreeSet<_> = long_dead.filter(|id| !self.health(*id).is_live()).collect();
        if !gone.is_empty() {
            gone.iter().for_each(|id| self.shared.codec().admission.exclude(*id));
            let goes = |id: &ChitchatId| {
                generation::incarnation_id(id).is_some_and(|it| gone.contains(&MemberId::of(&it)))
            };
            session::remove_members(chitchat, goes);
        }
    }

    fn report(&mut self) {
        self.is_blocked = true;
        while let Ok(permit) = self.observations.try_reserve() {
            let Some(observation) = self.observer.poll_observation() else {
                self.is_blocked = false;
                return;
            };
            if observation.liveness == Liveness::Forgotten {
                let id = MemberId::of(&observation.replica);
                self.members.remove(&id);
                self.shared.detector().forget(id);
            }
            permit.send(observation);
        }
    }

    fn health(&self, id: MemberId) -> MemberLiveness {
        let own = (id == self.me).then_some(MemberLiveness::Alive);
        own.or(self.shared.detector().health(id)).unwrap_or_default()
    }
}
