//! Dials the addresses of a host name or of a member.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use rumormq_gossip::NodeName;
use rumormq_machine::{SimulatedFuture, socket, spawn_in};
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::link;
use crate::dialer::DialOutcome;
use crate::link::{Accepts, LinkError, LinkHello, UnauthenticatedConnection};
use crate::link_state::{FAST, LinkTransport, UNMEASURED_PATH_ROUND_TRIP};
use crate::local_node::LocalNode;
use crate::sites::SiteName;
use crate::transport::{Dial, DialPlan, advice_for_failed_connect, advice_for_link_refusal};
use crate::wan_link::WanLink;

/// Longest time for resolving a name.
const DNS_RESOLVE_TIMEOUT: Duration = Duration::from_secs(5);
/// Most addresses of a name that are tried in one attempt.
const ADDRESSES_PER_DIAL_MAX: usize = 16;
/// The next address of a name is tried if the one before has not led to a link in this time.
const DIAL_NEXT_ADDRESS_AFTER: Duration = Duration::from_millis(250);
/// The most attempts side by side when a link on a fast network changes to QUIC. A handshake doubles its wait with each
/// lost packet, so a new one is often done sooner.
const PARALLEL_QUIC_SWITCH_DIALS_MAX: usize = 5;

/// Resolves a host name and dials its addresses one after the other, with a short wait in between, until a link is up.
/// Returns when all of these attempts have ended. The result is [`DialOutcome::Itself`] if every address leads to this
/// node. Each `turn` with the same name begins with another address.
pub async fn dial_host(local: &Arc<dyn LocalNode>, host: &str, turn: usize) -> DialOutcome {
    let mut addresses = match resolve(host).await {
        Ok(found) => found,
        Err(reason) => {
            return DialOutcome::Failed(format!(
                "the name cannot be resolved: {reason}; give --join an address, or correct the name"
            ));
        }
    };
    let own = own_addresses(local);
    let mut itself = addresses.iter().any(|address| own.contains(address));
    addresses.retain(|address| !own.contains(address));
    if local.context.has_sites() || local.context.has_links() {
        let mut members = local.context.members.addresses();
        members.retain(|(member, ..)| local.context.peers.link_to(&member.name).is_some());
        for (member, advertised, _) in members {
            let answered = local.transport.locator.book().last_link_address(&member.name);
            addresses.retain(|address| *address != advertised && Some(*address) != answered);
        }
    }
    // The order changes with each attempt, because only some of many addresses are tried.
    let first = turn.checked_rem(addresses.len()).unwrap_or(0);
    addresses.rotate_left(first);
    let mut attempts = JoinSet::new();
    let mut others = None;
    let mut note = |ended: Result<DialOutcome, _>| match ended {
        Ok(DialOutcome::Itself) => itself = true,
        Ok(DialOutcome::Linked) => others = Some(DialOutcome::Linked),
        Ok(failed) => {
            others.get_or_insert(failed);
        }
        Err(_) => {}
    };
    for address in socket::interleave_families(addresses).into_iter().take(ADDRESSES_PER_DIAL_MAX) {
        let dialling = local.clone();
        spawn_in(&mut attempts, async move {
            let dial = Dial {
                plan: dialling.transport.seed_plan(),
                round_trip: None,
                is_metered: dialling.context.has_sites(),
            };
            let opened = dialling.transport.connect(address, dial).await;
            run_dialed_connection(&dialling, address, opened, dial, &|_| true).await
        });
        if let Ok(Some(ended)) = timeout(DIAL_NEXT_ADDRESS_AFTER, attempts.join_next()).await {
            note(ended);
        }
        if local.context.has_links() {
            break;
        }
    }
    while let Some(ended) = attempts.join_next().await {
        note(ended);
    }
    match others {
        Some(outcome) => outcome,
        None if itself => DialOutcome::Itself,
        None => DialOutcome::Failed("the name stands for no address".to_owned()),
    }
}

/// Dials the addresses of a node side by side, a moment apart (RFC 8305), and runs the first link to that node. Returns
/// when it has ended. A connection is closed if another node answers, or if it is not wanted any more.
pub async fn dial_node(
    local: &Arc<dyn LocalNode>,
    name: &NodeName,
    addresses: &[SocketAddr],
    plan: DialPlan,
    is_wanted: impl Fn() -> bool + Sync,
) -> DialOutcome {
    let dial = Dial { plan, round_trip: local.transport.round_trip_to(name), is_metered: false };
    let is_found = AtomicBool::new(false);
    let is_open = || is_wanted() && !is_found.load(Ordering::Relaxed);
    let accepts = |hello: &LinkHello| {
        hello.incarnation_id.name == *name && is_wanted() && !is_found.swap(true, Ordering::Relaxed)
    };
    let is_urgent = plan == DialPlan::Change(LinkTransport::Quic)
        && dial.delay() <= FAST
        && local.transport.dialer().failures(name) == 0;
    let count = addresses.len().max(if is_urgent { PARALLEL_QUIC_SWITCH_DIALS_MAX } else { 0 });
    let is_worthwhile = |at: usize| at < addresses.len() || !local.transport.conditions().may_be_full();
    let untried = addresses.iter().copied().cycle().take(count).enumerate();
    let (mut attempts, mut untried) = (FuturesUnordered::new(), untried.peekable());
    let mut outcome = DialOutcome::Failed("no address is known".to_owned());
    loop {
        if let Some((_, address)) = untried.next().filter(|(at, _)| is_open() && is_worthwhile(*at)) {
            let (is_open, accepts) = (&is_open, &accepts);
            attempts.push(async move {
                match local.transport.connect(address, dial).await {
                    Ok(_) if !is_open() => DialOutcome::Linked,
                    opened => run_dialed_connection(local, address, opened, dial, accepts).await,
                }
            });
        }
        tokio::select! {
            biased;
            ended = attempts.next() => match ended {
                Some(ended) if outcome != DialOutcome::Linked => outcome = ended,
                Some(_) => {}
                None => return outcome,
            },
            () = tokio::time::sleep(DIAL_NEXT_ADDRESS_AFTER), if untried.peek().is_some() => {}
        }
    }
}

/// Dials an address of a member that is missing, and runs the link if one comes up.
pub async fn dial_missing(local: Arc<dyn LocalNode>, name: NodeName, host: String) {
    let (transport, own) = (&local.transport, own_addresses(&local));
    let mut found = resolve(&host).await.unwrap_or_default();
    found.retain(|it| !own.contains(it));
    let dial = Dial { plan: DialPlan::Tcp, round_trip: None, is_metered: true };
    let accepts =
        |hello: &LinkHello| hello.incarnation_id.name == name && transport.should_search_for_member(&name);
    if let Ok((address, opened)) = socket::connect_to_any(found, |it| transport.connect(it, dial)).await
        && transport.should_search_for_member(&name)
    {
        run_dialed_connection(&local, address, Ok(opened), dial, &accepts).await;
    }
}

/// Returns the addresses that are known to lead to this node.
fn own_addresses(local: &Arc<dyn LocalNode>) -> Vec<SocketAddr> {
    match local.context.config.addressing.announces {
        true => local.transport.locator.book().own().to_vec(),
        false => vec![local.context.config.advertise_socket],
    }
}

/// Dials a node of another site, and runs the WAN link if one comes up. Returns when the link has ended.
pub async fn dial_site(local: &Arc<dyn LocalNode>, site: &SiteName, host: &str) {
    let mut found = resolve(host).await.unwrap_or_default();
    let own = own_addresses(local);
    found.retain(|it| !own.contains(it));
    let gauge = local.context.sites.gauge_of(site);
    let (best, measured) = {
        let gauge = gauge.lock();
        (gauge.best_transport(), gauge.round_trip())
    };
    let plan = if best == LinkTransport::Quic {
        local.transport.plan_for(best)
    } else {
        local.transport.seed_plan()
    };
    // Expect at least the default round trip: a WAN link that has failed may return on a slower network.
    let dial = Dial { plan, round_trip: Some(measured.max(UNMEASURED_PATH_ROUND_TRIP)), is_metered: true };
    // The other site may have dialled meanwhile. A second WAN link would replace the first, and lose its frames.
    let sites = &local.context.sites;
    let has_wan_link = || {
        sites.wan_links().iter().any(|wan_link| wan_link.site == *site)
            || sites.statuses().iter().any(|it| {
                it.name == *site && it.wan_link.as_ref().is_some_and(|wan_link| wan_link.through.is_none())
            })
    };
    if let Ok((address, opened)) = socket::connect_to_any(found, |it| local.transport.connect(it, dial)).await
        && !has_wan_link()
    {
        run_dialed_connection(local, address, Ok(opened), dial, &|_| true).await;
    }
}

/// Replaces a working WAN link by one over the transport `to`. The future ends when the new link has ended.
///
/// The old link loses its last frames, which breaks off a session's move. With `may_yield`, the old link stays if a
/// session is moving.
pub fn change_transport(
    local: Arc<dyn LocalNode>,
    wan_link: &WanLink,
    to: LinkTransport,
    may_yield: bool,
) -> SimulatedFuture<()> {
    let dial =
        Dial { plan: DialPlan::Change(to), round_trip: Some(wan_link.link.round_trip()), is_metered: false };
    let (end, address, id) = (wan_link.link.incarnation_id.clone(), wan_link.link.remote, wan_link.id);
    Box::pin(async move {
        let is_wanted = || local.context.sites.wan_link_to(&end).is_some_and(|present| present.id == id);
        let accepts =
            |hello: &LinkHello| hello.incarnation_id == end && !(may_yield && local.has_transfers());
        match local.transport.connect(address, dial).await {
            _ if !is_wanted() => {}
            Err(_) if to == LinkTransport::Quic => local.transport.warn_quic_blocked(&end.name, address),
            opened => drop(run_dialed_connection(&local, address, opened, dial, &accepts).await),
        }
    })
}

async fn resolve(host: &str) -> Result<Vec<SocketAddr>, String> {
    let found = match timeout(DNS_RESOLVE_TIMEOUT, socket::resolve(host)).await {
        Ok(found) => found.map_err(|error| error.to_string()),
        Err(_) => Err("no answer in time".to_owned()),
    };
    found.inspect_err(|error| tracing::debug!(%host, %error, "cannot resolve"))
}

pub(super) async fn run_dialed_connection(
    local: &Arc<dyn LocalNode>,
    address: SocketAddr,
    opened: std::io::Result<UnauthenticatedConnection>,
    dial: Dial,
    accepts: Accepts<'_>,
) -> DialOutcome {
    match opened {
        Ok(stream) => {
            let result = link::run(local.clone(), stream, address, dial.delay(), Some(accepts)).await;
            let outcome = match &result {
                Ok(()) | Err(LinkError::Superseded) => DialOutcome::Linked,
                Err(LinkError::Itself) => DialOutcome::Itself,
                Err(error) => {
                    let advice = advice_for_link_refusal(error)
                        .unwrap_or("check that --join names the cluster address (port 7883) of a node, and see that node's log");
                    DialOutcome::Failed(format!("{error}; {advice}"))
                }
            };
            local.transport.handle_link_end(address, true, result);
            outcome
        }
        Err(error) => {
            tracing::debug!(%address, %error, "cannot reach");
            DialOutcome::Failed(format!("{error}; {}", advice_for_failed_connect(&error, address)))
        }
    }
}
