//! Makes, lists, revokes and honours invitations.

use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use ipnet::IpNet;
use parking_lot::Mutex;
use rumormq_access::single_user_network_of;
use rumormq_access::token_text::digest;
use rumormq_gossip::NodeName;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};
use rumormq_machine::{SimulatedFuture, clock};
use rumormq_network::protocol::Halves;
use rumormq_network::setup::InvitationHandler;

use super::Cookies;
use super::claims::InvitationClaims;
use super::exchange::{Acceptance, JoinAnswer, JoinChannel, JoinHello, JoinRefusal, JoinRequest};
use super::invitation::{INVITATION_ADDRESSES_MAX, Invitation};
use crate::admin::view::{InvitationRequest, InvitationState, InvitationView, NewInvitationView};
use crate::broker::{Broker, InvitationRecord};
use crate::cluster::Cluster;
use crate::cluster::requests::NoResponseReason;
use crate::node::blocking::blocking;
use crate::node::configuration::ConfigApplier;
use crate::node::requests::GetClaims;

/// The most invitations that are remembered.
const INVITATIONS_MAX: usize = 10_000;
/// After this many wrong invitations, an address has to pause.
const INVITATION_GUESSES_MAX: u32 = 10;
const INVITATION_GUESS_LOCKOUT: Duration = Duration::from_secs(10);
/// The most addresses whose wrong invitations are counted.
const TRACKED_GUESSING_ADDRESSES_MAX: usize = 4096;
/// The longest wait until a change is on disk and on the other nodes.
const INVITATION_REPLICATION_TIMEOUT: Duration = Duration::from_secs(1);

/// A new node that is refused for now has tried again within this time, unless it has given up.
const REFUSED_NODE_RETRIES_WITHIN: Duration = Duration::from_secs(60);

/// A member's side of invitations.
pub(in crate::node) struct Inviter {
    broker: Arc<Broker>,
    cluster: Arc<Cluster>,
    configuration: Arc<ConfigApplier>,
    cookies: Arc<Cookies>,
    /// The invitation and the claim of each running decision. The limit of handshakes bounds them.
    pending: Mutex<Vec<Weak<(String, String)>>>,
    guesses: Mutex<ExpiringMap<IpNet, u32>>,
    /// The member that may have revoked the last invitation which was shown, and when that was.
    refused: Mutex<Option<(NodeName, Instant)>>,
}

impl Inviter {
    /// Begins to honour invitations on the cluster port.
    pub fn start(
        broker: Arc<Broker>,
        cluster: Arc<Cluster>,
        configuration: Arc<ConfigApplier>,
        cookies: Arc<Cookies>,
    ) -> Arc<Inviter> {
        let guesses = Mutex::new(ExpiringMap::new(TRACKED_GUESSING_ADDRESSES_MAX, WhenFull::ReplaceEarliest));
        let inviter = Arc::new(Inviter {
            broker,
            cluster,
            configuration,
            cookies,
            pending: Mutex::default(),
            guesses,
            refused: Mutex::default(),
        });
        inviter.cluster.transport.set_invitation_handler(Arc::<Inviter>::downgrade(&inviter));
        inviter
    }

    /// Makes an invitation on all nodes. One for an image is honoured even if an unreachable member may have revoked it.
    pub async fn invite(
        &self,
        request: InvitationRequest,
        is_for_image: bool,
    ) -> Result<NewInvitationView, String> {
        self.answer_with_cookies().await.map_err(|refusal| match refusal {
            JoinRefusal::Busy => "the cookie is being changed: try again in a moment",
            _ => "this node has no cookie as text to pass on: start it with --new-cluster, or with a file from `rumormq cookie`",
        })?;
        if self.broker.tables.invitations().len() >= INVITATIONS_MAX {
            return Err(format!(
                "there can be {INVITATIONS_MAX} invitations: each counts until a day after its expiry"
            ));
        }
        let InvitationRequest { seconds, nodes, addresses } = request;
        let addresses = if addresses.is_empty() { self.addresses() } else { addresses };
        let invitation = Invitation::new(self.cluster.context.name().to_owned(), addresses)?;
        let (id, expires_ms) = (invitation.id(), clock::cluster_ms() + seconds * 1000);
        let record =
            InvitationRecord { secret: invitation.key(), nodes, expires_ms, is_revoked: false, is_for_image };
        let absent = self.cluster.requests.absent_members();
        if !absent.is_empty() {
            self.broker.tables.write_missed_invitation_row(
                &id,
                absent.iter().map(ToString::to_string).collect(),
                expires_ms,
            );
        }
        self.broker.tables.write_invitation(&id, &record);
        tracing::info!(id, nodes, seconds, is_for_image, "an invitation is made");
        Ok(NewInvitationView { id, invitation: invitation.to_text(), addresses: invitation.addresses })
    }

    /// Returns the invitations, without their secrets.
    pub fn list(&self) -> Vec<InvitationView> {
        let view = |(id, record): (String, InvitationRecord)| {
            let used_by = Vec::from_iter(self.broker.tables.invitation_uses(&id).into_values());
            let state = match () {
                () if used_by.len() >= record.nodes => InvitationState::Used,
                () if record.is_revoked => InvitationState::Revoked,
                () if record.expires_ms <= clock::cluster_ms() => InvitationState::Expired,
                () => InvitationState::Open,
            };
            InvitationView { id, state, expires_ms: record.expires_ms, nodes: record.nodes, used_by }
        };
        self.broker.tables.invitations().into_iter().map(view).collect()
    }

    /// Revokes an invitation on all nodes. Returns false if there is none.
    pub fn revoke(&self, id: &str) -> bool {
        let Some(record) = self.broker.tables.invitation(id) else { return false };
        if !record.is_revoked {
            self.broker.tables.write_invitation(id, &InvitationRecord { is_revoked: true, ..record });
            tracing::info!(id, "an invitation is revoked");
        }
        true
    }

    pub(super) async fn revoke_all(&self) {
        self.broker.tables.invitations().keys().for_each(|id| _ = self.revoke(id));
        self.wait_stored_and_replicated().await;
    }

    /// Returns the claims on an invitation that this node knows.
    pub fn claims(&self, id: &str) -> InvitationClaims {
        // A claim is granted before it stops being pending, so this order misses none.
        let running = Vec::from_iter(self.pending.lock().iter().filter_map(Weak::upgrade));
        let pending = running.iter().filter(|it| it.0 == id).map(|it| it.1.clone()).collect();
        let is_revoked = self.broker.tables.invitation(id).is_some_and(|it| it.is_revoked);
        InvitationClaims {
            pending,
            is_revoked,
            granted: self.broker.tables.invitation_uses(id).into_keys().collect(),
        }
    }

    /// Returns the addresses of this node, and one of each member as far as there is room. Live members come first.
    fn addresses(&self) -> Vec<String> {
        let (transport, live) = (&self.cluster.transport, self.cluster.context.roster().live_names());
        let mut addresses = vec![transport.locator.advertised().cluster];
        let own = transport.locator.own();
        let mut peers = transport.known_peers();
        peers.sort_by_key(|it| !live.contains(&it.name));
        let own = own.iter().take(INVITATION_ADDRESSES_MAX / 2).map(ToString::to_string);
        for address in own.chain(peers.into_iter().map(|it| it.address)) {
            if addresses.len() < INVITATION_ADDRESSES_MAX && !addresses.contains(&address) {
                addresses.push(address);
            }
        }
        addresses
    }

    /// Checks the first message of a new node, unless its address has to pause.
    fn verify(&self, opening: &JoinHello, remote: SocketAddr) -> Result<Acceptance, JoinRefusal> {
        let (mut guesses, network, now) =
            (self.guesses.lock(), single_user_network_of(remote.ip()), clock::now());
        let count = guesses.get(&network, now).copied().unwrap_or(0);
        if count >= INVITATION_GUESSES_MAX || !self.cluster.transport.is_ready() {
            return Err(JoinRefusal::Busy);
        }
        let record = self.broker.tables.invitation(&opening.id);
        record.and_then(|it| opening.verify(it.secret)).ok_or_else(|| {
            guesses.insert(network, count + 1, now + INVITATION_GUESS_LOCKOUT, now);
            tracing::warn!(%remote, "a node has shown an unknown invitation: give it a new one, if it is yours");
            JoinRefusal::Unknown
        })
    }

    async fn decide(&self, id: &str, request: &JoinRequest) -> JoinAnswer {
        if let Some(theirs) = request.founded_ms
            && theirs != self.cluster.age.founded().ok_or(JoinRefusal::Busy)?
        {
            return Err(JoinRefusal::OtherCluster);
        }
        let claim = digest(format!("{} {}", request.node, request.nonce).as_bytes());
        let _pending = self.note_pending(id, &claim);
        let (claims, silent) = self.claims_of_all(id).await?;
        let cookies = self.answer_with_cookies().await?;
        let record = self.broker.tables.invitation(id).ok_or(JoinRefusal::Expired)?;
        claims.judge(&claim, &record, clock::cluster_ms())?;
        if !record.is_for_image {
            self.refuse_if_possibly_revoked(id, &silent)?;
        }
        *self.refused.lock() = None;
        self.broker.tables.use_invitation(id, &claim, request.node.to_string(), record.expires_ms);
        self.wait_stored_and_replicated().await;
        Ok(cookies)
    }

    /// Refuses an invitation that one of these silent members may have revoked: it knows the invitation, and may have run on
    /// after the last contact.
    fn refuse_if_possibly_revoked(&self, id: &str, silent: &[NodeName]) -> Result<(), JoinRefusal> {
        let may_have_revoked = |it: &&NodeName| {
            self.broker.tables.may_know_invitation(it.as_str(), id)
                && !self.cluster.context.has_seen_end_of(it, clock::now())
        };
        let Some(member) = silent.iter().find(may_have_revoked) else { return Ok(()) };
        tracing::warn!(id, %member, "an invitation is not honoured, because a member that is down or unreachable may have revoked it: bring that member back, or make a new invitation");
        *self.refused.lock() = Some((member.clone(), clock::now()));
        Err(JoinRefusal::MayBeRevoked)
    }

    /// Returns the unreachable member because of which a new node is being refused.
    pub fn waits_for(&self, now: Instant) -> Option<NodeName> {
        let (member, at) = self.refused.lock().clone()?;
        let is_absent = self.cluster.context.is_member_responsive(&member) == Some(false);
        (is_absent && now < at + REFUSED_NODE_RETRIES_WITHIN).then_some(member)
    }

    /// Notes a claim as pending until the result is dropped.
    fn note_pending(&self, id: &str, claim: &str) -> Arc<(String, String)> {
        let (mut pending, entry) = (self.pending.lock(), Arc::new((id.to_owned(), claim.to_owned())));
        pending.retain(|it| it.strong_count() > 0);
        pending.push(Arc::downgrade(&entry));
        entry
    }

    /// Returns the claims that the reachable members know, and the other members.
    async fn claims_of_all(&self, id: &str) -> Result<(InvitationClaims, Vec<NodeName>), JoinRefusal> {
        let (mut claims, mut silent) = (self.claims(id), Vec::new());
        for (member, answer) in
            self.cluster.requests.ask(&GetClaims { invitation: id.to_owned() }, &|_| true).await
        {
            match answer {
                Ok(theirs) => claims.merge(theirs),
                Err(NoResponseReason::Late | NoResponseReason::Busy | NoResponseReason::Malformed) => {
                    return Err(JoinRefusal::Busy);
                }
                Err(NoResponseReason::Dead | NoResponseReason::Stopped | NoResponseReason::NoWay) => {
                    silent.push(member)
                }
                Err(NoResponseReason::Unknown) => {}
            }
        }
        Ok((claims, silent))
    }

    async fn answer_with_cookies(&self) -> JoinAnswer {
        let (cookies, in_force) = (self.cookies.clone(), self.configuration.in_force());
        blocking(move || match cookies.are_changing() {
            true => Err(JoinRefusal::Busy),
            false => cookies.lines(&in_force.own).ok_or(JoinRefusal::NoCookie),
        })
        .await
    }

    async fn wait_stored_and_replicated(&self) {
        let spread = tokio::time::timeout(INVITATION_REPLICATION_TIMEOUT, self.cluster.sets.spread_access());
        let _ = tokio::join!(self.broker.storage.stored(INVITATION_REPLICATION_TIMEOUT), spread);
    }

    async fn answer_invited(self: Arc<Self>, mut stream: Halves, remote: SocketAddr) -> io::Result<()> {
        let opening = JoinHello::read(&mut stream).await?;
        let mut channel = JoinChannel::accept(stream, self.verify(&opening, remote)).await?;
        let request: JoinRequest = channel.receive().await?;
        let (id, node) = (&opening.id, &request.node);
        let answer = self.decide(id, &request).await;
        match &answer {
            Ok(_) => tracing::info!(id, %node, %remote, "a node joins by invitation"),
            Err(refusal) => tracing::info!(id, %node, %remote, ?refusal, "an invitation is not honoured"),
        }
        channel.send(&answer).await
    }
}

impl InvitationHandler for Inviter {
    fn handle(self: Arc<Self>, stream: Halves, remote: SocketAddr) -> SimulatedFuture<io::Result<()>> {
        Box::pin(self.answer_invited(stream, remote))
    }
}
