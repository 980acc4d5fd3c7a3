//! Claims: which node owns a session. They are in a stamped set that all nodes have, and the newest claim counts.

use std::collections::BTreeSet;
use std::time::Instant;

use rumormq_access::SessionUser;
use rumormq_gossip::{Entry, IncarnationId, NodeName, Stamp, Winner, Written};
use rumormq_machine::clock;
use rumormq_wire::gossip::SESSION_CLAIMS_SET;
use serde::{Deserialize, Serialize};

use super::ReplicatedSets;

/// The content of a claim beside its stamp. The tombstone of a claim that was taken back has it, too.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClaimValue {
    /// Sessions with older claims than this have ended. There has been a clean start since, or the session has
    /// continued elsewhere and has ended.
    pub discard_below: Stamp,
    /// Whether the node has claimed the session without a CONNECT, for example from a node that leaves. In a tombstone,
    /// it tells nodes of 0.1.3 that the session may continue on its former node.
    pub adopts: bool,
    /// The wills of sessions with older claims than this must not be published. The client has been connected since, so
    /// they are no longer true. Later claims keep this limit, because the node that has such a session may only see the
    /// last of them.
    pub cancel_wills_below: Stamp,
    /// If `adopts` is set, the stamp of the claim that was made for the client's last CONNECT.
    pub connected: Stamp,
    /// Whether the session ends with its connection.
    pub is_transient: bool,
    /// The session's user. `discard_below` ends no persistent session that this user may not have. `None` if the
    /// claiming node did not know the user: then only the session can tell.
    pub user: Option<SessionUser>,
}

/// The kind of session for which a client connects.
#[derive(Clone, Debug, Default)]
pub struct RequestedSessionKind {
    /// Whether the client's earlier sessions end.
    pub discard: bool,
    /// Whether the session ends with its connection.
    pub is_transient: bool,
    /// The client's user, unless the session is only fetched to learn its user.
    pub user: Option<SessionUser>,
}

impl ClaimValue {
    /// Reads the content of a claim, which may lack the last fields: claims outlive the versions that wrote them.
    fn read(bytes: &[u8]) -> ClaimValue {
        let Ok((discard_below, rest)) = postcard::take_from_bytes(bytes) else {
            return ClaimValue::default();
        };
        let (adopts, rest) = postcard::take_from_bytes(rest).unwrap_or_default();
        let (cancel_wills_below, rest) = postcard::take_from_bytes(rest).unwrap_or_default();
        let (connected, rest) = postcard::take_from_bytes(rest).unwrap_or_default();
        let (is_transient, rest) = postcard::take_from_bytes(rest).unwrap_or_default();
        let (user, _) = postcard::take_from_bytes(rest).unwrap_or_default();
        ClaimValue { discard_below, adopts, cancel_wills_below, connected, is_transient, user }
    }

    /// Returns the content of a claim that is made at the time `at` and ends all older sessions. `former` is the last
    /// claim that is known.
    pub(crate) fn discarding_older_sessions(
        former: Option<&Claim>,
        at: Stamp,
        is_let_in: bool,
    ) -> ClaimValue {
        // The limit must be above all known claims, but not above the new claim itself.
        let above = former.map_or(Stamp(0), |former| Stamp(former.stamp.0.saturating_add(1)));
        let discard_below = at.max(above);
        let former = former.map_or(Stamp(0), |former| former.value.cancel_wills_below);
        let cancel_wills_below = if is_let_in { discard_below } else { former };
        ClaimValue { discard_below, cancel_wills_below, ..ClaimValue::default() }
    }

    /// Returns the content for a claim of `user` that follows this one. It does not take over another user's clean start.
    fn continued_by(self, user: Option<SessionUser>) -> ClaimValue {
        let is_other = self.user.is_some() && user.is_some() && self.user != user;
        let discard_below = if is_other { Stamp::default() } else { self.discard_below };
        ClaimValue { discard_below, user, ..self }
    }

    /// Encodes the content. Writing to memory does not fail.
    fn write(self) -> Vec<u8> {
        postcard::to_vec(&self).expect("a claim can be encoded")
    }
}

/// The result of a claim of this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OwnClaimResult {
    /// The timestamp of the new claim.
    pub stamp: Stamp,
    /// Whether another node had the session and has not handed it over.
    pub expects_stale_session: bool,
}

/// A node's claim to own a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Claim {
    /// The node that has made the claim.
    pub owner: IncarnationId,
    /// The time at which it was made.
    pub stamp: Stamp,
    /// Its content.
    pub value: ClaimValue,
}

impl Claim {
    pub(in crate::cluster) fn of(winner: &Winner) -> Claim {
        let value = ClaimValue::read(winner.entry.value().unwrap_or(winner.entry.remark()));
        Claim { owner: winner.replica.clone(), stamp: winner.entry.stamp(), value }
    }

    /// Returns the stamp of the claim that was made for the client's last CONNECT, as far as this claim tells.
    pub(in crate::cluster) fn connected(&self) -> Stamp {
        if self.value.adopts { self.value.connected } else { self.stamp }
    }

    /// Returns whether this claim ends a session with the claim `own`. A session that is just being claimed has no
    /// stamp yet, and its claim will be later.
    pub(crate) fn discards(&self, own: Stamp) -> bool {
        own > Stamp::default() && own < self.value.discard_below
    }

    /// Returns the claim as it applies to an older session. `user` returns that session's user, if it is persistent.
    /// A node that did not know of the session, as in a partition, may have let another user make a clean start.
    pub(crate) fn applied_to(mut self, user: impl FnOnce() -> Option<SessionUser>) -> Claim {
        let by = self.value.user.as_ref().filter(|_| self.value.discard_below > Stamp::default());
        if by.is_some_and(|by| user().is_some_and(|user| !user.admits(by))) {
            self.value.discard_below = Stamp::default();
        }
        self
    }

    /// Returns whether this claim cancels the will of a session with the claim `own`: the client has connected since.
    pub(crate) fn cancels_will(&self, own: Stamp) -> bool {
        own > Stamp::default() && own < self.value.cancel_wills_below
    }
}

impl ReplicatedSets {
    /// Ends the session that was claimed with `claim`. Stale sessions on other nodes end, too, unless they have the
    /// claim `spares` or a later one. Nothing happens if the session belongs to another claim by now.
    pub fn retire_session(&self, id: &str, claim: Stamp, spares: Option<Stamp>, now: Instant) {
        self.retire_claim(id, claim, spares.map_or(claim, |spares| spares.min(claim)), now);
    }

    /// Takes back this node's claim on a session, if it is still the newest. The tombstone tells other nodes that the
    /// client's sessions with claims older than `discard_below` have ended.
    pub(crate) fn retire_claim(&self, id: &str, claim: Stamp, discard_below: Stamp, now: Instant) {
        self.with_replication(now, |replication| {
            let (key, node) = (id.as_bytes(), &mut replication.node);
            let own = node.winner(SESSION_CLAIMS_SET, key).filter(|winner| winner.entry.stamp() == claim);
            let Some(own) = own.map(|winner| Claim::of(&winner)) else { return };
            let remark = ClaimValue {
                discard_below: discard_below.max(own.value.discard_below),
                cancel_wills_below: discard_below.max(own.value.cancel_wills_below),
                adopts: own.value.adopts && (Stamp(1)..claim).contains(&discard_below),
                user: own.value.user,
                ..ClaimValue::default()
            };
            let remark = remark.write();
            node.lazily(|it| it.retire_saying(SESSION_CLAIMS_SET, key, &remark, clock::cluster_ms(), now));
            if !own.value.is_transient {
                node.release_gathered(SESSION_CLAIMS_SET);
            }
        });
    }

    /// Claims a session for a client that connects. With `discard`, the client's older sessions end, and `waits` tells
    /// whether the client waits until the session has ended on the node that is known to have it.
    ///
    /// The new claim is later than `own`, the claim of the session that this node already has. The set may lack `own`
    /// if the session comes from a replica, and a clock that was ahead may have stamped it.
    pub(crate) fn write_claim(
        &self,
        id: &str,
        RequestedSessionKind { discard, is_transient, user }: RequestedSessionKind,
        waits: bool,
        own: Stamp,
        now: Instant,
    ) -> Written {
        let at = Stamp::at(clock::cluster_time());
        self.with_replication(now, |replication| {
            let key = id.as_bytes();
            // The claim must be later than that of a node to which the client was connected just before.
            replication.node.absorb(at);
            let former = replication.node.latest(SESSION_CLAIMS_SET, key).map(|latest| Claim::of(&latest));
            let owner = replication.node.winner(SESSION_CLAIMS_SET, key).map(|winner| Claim::of(&winner));
            let is_elsewhere = owner.as_ref().is_some_and(|it| it.owner != *replication.node.me());
            // If no node is known to have the session, there is nothing to wait for.
            let is_let_in = !waits || !is_elsewhere;
            // Other nodes need the claim at once if they have the session, or would not know where to fetch it.
            let persistent = owner.filter(|it| !it.value.is_transient);
            let is_urgent = is_elsewhere || !is_transient && persistent.is_none();
            // A session that is only being fetched still belongs to its former user.
            let user = persistent.filter(|_| waits && !discard).map_or(user, |it| it.value.user);
            let value = match (discard, former) {
                (true, former) => ClaimValue {
                    user,
                    ..ClaimValue::discarding_older_sessions(former.as_ref(), at, is_let_in)
                },
                (false, Some(former)) => ClaimValue { adopts: false, ..former.value.continued_by(user) },
                (false, None) => ClaimValue { user, ..ClaimValue::default() },
            };
            let (value, node) = (ClaimValue { is_transient, ..value }.write(), &mut replication.node);
            let written = node.lazily(|it| it.write(SESSION_CLAIMS_SET, key, &value, at.ms(), now));
            if is_urgent {
                node.release_gathered(SESSION_CLAIMS_SET);
            }
            let stamp = Stamp(own.0.saturating_add(1));
            if written.stamp < stamp
                && let Some(seq) = node.restore(SESSION_CLAIMS_SET, key, Some(&value), stamp, now)
            {
                return Written { seq, stamp, ..written };
            }
            written
        })
    }

    /// Claims a session for which no client has connected. If anything is known of the session, the claim gives way to
    /// that of a node to which the client connects.
    pub(in crate::cluster) fn write_adoption_claim(&self, id: &str, now: Instant) -> Written {
        let wall_ms = clock::cluster_ms();
        self.with_replication(now, |replication| {
            let (key, node) = (id.as_bytes(), &mut replication.node);
            let owner = node.winner(SESSION_CLAIMS_SET, key).map(|it| Claim::of(&it));
            let connected = owner.as_ref().map(Claim::connected).unwrap_or_default();
            let user = owner.filter(|it| !it.value.is_transient).and_then(|it| it.value.user);
            let former = node.latest(SESSION_CLAIMS_SET, key).map(|latest| Claim::of(&latest).value);
            let value = ClaimValue { adopts: true, connected, user, ..former.unwrap_or_default() }.write();
            let next = node.write_next(SESSION_CLAIMS_SET, key, &value, now);
            next.unwrap_or_else(|| node.write(SESSION_CLAIMS_SET, key, &value, wall_ms, now))
        })
    }

    /// Claims a session again that is on this node or in a replica here. `own` is its previous claim, and `connected`
    /// the claim of its client's last CONNECT. The new stamp is as low as possible, so a node to which the client
    /// connects wins. Do not call this while a client is locked.
    pub(crate) fn reclaim(&self, id: &str, own: Stamp, connected: Stamp, now: Instant) -> Stamp {
        let user = self.context.host.session_user(id);
        self.with_replication(now, |replication| {
            let (key, node) = (id.as_bytes(), &mut replication.node);
            let former = node.latest(SESSION_CLAIMS_SET, key).map(|latest| Claim::of(&latest));
            let stamp =
                Stamp(former.as_ref().map_or(own, |former| former.stamp.max(own)).0.saturating_add(1));
            let former = former.map(|it| it.value).unwrap_or_default();
            let is_transient = former.is_transient && user.is_none();
            let value = ClaimValue { adopts: true, connected, is_transient, ..former.continued_by(user) };
            node.restore(SESSION_CLAIMS_SET, key, Some(&value.write()), stamp, now);
            stamp
        })
    }

    /// Claims a client's session for this node if no node has one. Returns the stamp of the claim.
    pub fn claim_if_unowned(&self, id: &str, now: Instant) -> Option<Stamp> {
        let is_missing = self.session_owner(id).is_none() && self.context.host.session_claim(id).is_none();
        is_missing.then(|| self.write_adoption_claim(id, now).stamp)
    }

    /// Restores the claim with which the node had a session before it was restarted. If another node has claimed the
    /// session since, that claim is later, and this node's session is offered to it. Call this before the node
    /// communicates with others.
    pub fn restore_claim(
        &self,
        id: &str,
        claim: Stamp,
        connected: Stamp,
        discard_below: Stamp,
        user: Option<SessionUser>,
        now: Instant,
    ) {
        let value = ClaimValue {
            discard_below,
            adopts: connected != claim,
            connected,
            user,
            ..ClaimValue::default()
        }
        .write();
        self.with_replication(now, |replication| {
            replication.node.restore(SESSION_CLAIMS_SET, id.as_bytes(), Some(&value), claim, now);
        });
    }

    /// Returns the last claim on a session, which may have been taken back.
    fn latest_claim(&self, id: &str) -> Option<Claim> {
        self.node().latest(SESSION_CLAIMS_SET, id.as_bytes()).map(|latest| Claim::of(&latest))
    }

    /// Returns the stamp below which a client's sessions have ended, as far as this node knows. `user` is that of
    /// [`Claim::applied_to`]. Do not call this while a client is locked.
    pub fn sessions_discarded_below(&self, id: &str, user: impl FnOnce() -> Option<SessionUser>) -> Stamp {
        self.latest_claim(id).map(|claim| claim.applied_to(user).value.discard_below).unwrap_or_default()
    }

    /// Returns whether the will of a session with the claim `own` must not be published, because the client has
    /// connected since. Do not call this while a client is locked.
    pub fn is_will_cancelled(&self, id: &str, own: Stamp) -> bool {
        self.latest_claim(id).is_some_and(|claim| claim.cancels_will(own))
    }

    /// Returns the stamp of the last claim on a session, which may have ended. Do not call this while a client is
    /// locked.
    pub fn last_claim(&self, id: &str) -> Stamp {
        self.latest_claim(id).map(|claim| claim.stamp).unwrap_or_default()
    }

    /// Returns the newest claim on a session, unless it was taken back.
    pub(in crate::cluster) fn session_owner(&self, id: &str) -> Option<Claim> {
        self.node().winner(SESSION_CLAIMS_SET, id.as_bytes()).map(|winner| Claim::of(&winner))
    }

    /// Returns the newest claim on a session, if the session is persistent. Do not call this while a client is locked.
    pub fn persistent_claim(&self, id: &str) -> Option<ClaimValue> {
        self.session_owner(id).map(|claim| claim.value).filter(|it| !it.is_transient)
    }

    /// Returns whether another node owns a session. Do not call this while a client is locked.
    pub fn is_owned_elsewhere(&self, id: &str) -> bool {
        self.owner_elsewhere(id).is_some()
    }

    /// Returns whether a CONNECT may be outdated: it may have waited in its socket while this process was suspended,
    /// and the client has connected to another node meanwhile. Do not call this while a client is locked.
    pub fn may_be_obsolete_connect(&self, id: &str) -> bool {
        self.context.recent_process_suspension().is_some_and(|standstill| {
            self.owner_elsewhere(id)
                .is_some_and(|claim| standstill.queued_connect_may_precede(claim.connected()))
        })
    }

    /// Returns the client identifiers of claimed sessions that begin with `prefix`. It reads all claims. Do not call
    /// this while a client is locked.
    pub fn claimed_sessions(&self, prefix: &str) -> Vec<String> {
        let claims = self.node().winners_page(SESSION_CLAIMS_SET, prefix.as_bytes(), None, usize::MAX);
        claims.iter().map(|claim| String::from_utf8_lossy(claim.entry.key()).into_owned()).collect()
    }

    /// Returns up to `limit` client identifiers that begin with `prefix` and whose owners are down or unreachable, in
    /// order, each with the owner's name. It reads only the claims of these nodes.
    pub fn sessions_of_absent_nodes(&self, prefix: &str, limit: usize) -> Vec<(String, String)> {
        let (live, node) = (self.context.roster().live_names(), self.node());
        let absent = node.replicas().filter(|incarnation_id| !live.contains(&incarnation_id.name));
        let keys = absent
            .flat_map(|incarnation_id| node.elements_of(SESSION_CLAIMS_SET, incarnation_id))
            .map(|claim| claim.key());
        let mut first = BTreeSet::new();
        for key in keys.filter(|key| key.starts_with(prefix.as_bytes())) {
            if (first.len() < limit || first.last() > Some(&key)) && first.insert(key) && first.len() > limit
            {
                first.pop_last();
            }
        }
        let claims = first.into_iter().filter_map(|key| node.winner(SESSION_CLAIMS_SET, key));
        claims
            .filter(|claim| !live.contains(&claim.replica.name))
            .map(|claim| {
                (String::from_utf8_lossy(claim.entry.key()).into_owned(), claim.replica.name.to_string())
            })
            .collect()
    }

    /// Returns the clients whose persistent sessions live nodes own. It takes the lock once for each client.
    pub fn persistent_sessions_of_live_nodes(&self) -> Vec<String> {
        let live = self.context.roster().live_names();
        let incarnation_ids: BTreeSet<_> = self.node().replicas().cloned().collect();
        // A session that moves during this scan is not missed: its previous claim is pruned only later.
        let claims = incarnation_ids
            .into_iter()
            .chain([self.context.me()])
            .flat_map(|it| self.persistent_sessions_of(&it));
        let clients: BTreeSet<String> = claims.map(|(id, _)| id).collect();
        let is_persistent = |claim: Claim| live.contains(&claim.owner.name) && !claim.value.is_transient;
        clients.into_iter().filter(|id| self.session_owner(id).is_some_and(is_persistent)).collect()
    }

    /// Returns roughly how many sessions an incarnation owns. It reads all claims of that incarnation.
    pub fn claims_of(&self, incarnation_id: &IncarnationId) -> usize {
        self.node()
            .elements_of(SESSION_CLAIMS_SET, incarnation_id)
            .filter_map(Entry::read)
            .filter(|it| it.value().is_some())
            .count()
    }

    /// Returns the persistent sessions that an incarnation has claimed, with the stamps. Other nodes may have newer
    /// claims.
    pub(in crate::cluster) fn persistent_sessions_of(
        &self,
        incarnation_id: &IncarnationId,
    ) -> Vec<(String, Stamp)> {
        let node = self.node();
        let claims = node.elements_of(SESSION_CLAIMS_SET, incarnation_id).filter_map(Entry::read);
        let persistent =
            claims.filter(|it| it.value().is_some_and(|value| !ClaimValue::read(value).is_transient));
        persistent.map(|claim| (String::from_utf8_lossy(claim.key()).into_owned(), claim.stamp())).collect()
    }

    /// Returns whether a session on this node has no owner and has to be claimed again. Without a claim, two persistent
    /// sessions of a client would never meet, and other sites would find no session at all. Do not call this while a
    /// client is locked.
    pub(crate) fn lacks_claim(&self, id: &str) -> bool {
        self.session_owner(id).is_none() && (self.context.has_sites() || self.context.host.is_persistent(id))
    }

    /// Returns the name of the node that owns a session. Do not call this while a client is locked.
    pub fn session_node(&self, id: &str) -> Option<NodeName> {
        self.session_owner(id).map(|claim| claim.owner.name)
    }

    /// Returns the claim that has ended a session which is still here. The session has continued on another node and
    /// has ended there.
    pub(crate) fn end_of(&self, id: &str, own: Stamp) -> Option<Claim> {
        let latest = self.node().latest(SESSION_CLAIMS_SET, id.as_bytes())?;
        let end = latest.entry.value().is_none().then(|| Claim::of(&latest))?;
        Some(end.applied_to(|| self.context.host.session_user(id))).filter(|end| end.discards(own))
    }

    /// Returns the newest claim on a session, if another node has made it.
    pub(crate) fn owner_elsewhere(&self, id: &str) -> Option<Claim> {
        let me = self.context.me();
        self.session_owner(id).filter(|claim| claim.owner != me)
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::Incarnation;

    use super::*;

    fn claim(stamp: u64, value: ClaimValue) -> Claim {
        let owner =
            IncarnationId { name: NodeName::parse("a@h").expect("a name"), incarnation: Incarnation(1) };
        Claim { owner, stamp: Stamp(stamp), value }
    }

    /// The node with the session may see only the last of several claims.
    #[test]
    fn a_void_will_stays_void_after_further_claims() {
        let first =
            ClaimValue::discarding_older_sessions(Some(&claim(3, ClaimValue::default())), Stamp(7), true);
        assert_eq!((first.discard_below, first.cancel_wills_below), (Stamp(7), Stamp(7)));
        let next = claim(11, ClaimValue::discarding_older_sessions(Some(&claim(9, first)), Stamp(8), false));
        assert!(next.discards(Stamp(3)) && next.cancels_will(Stamp(3)));
        assert!(next.discards(Stamp(9)) && !next.cancels_will(Stamp(9)), "the client has waited for its end");
    }
}
