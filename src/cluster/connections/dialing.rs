//! Dials seeds, and members to which there is no working link.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;

use super::dial_host::{dial_host, dial_node};
use crate::cluster::addresses::MDNS_SEED;
use crate::cluster::mesh::Transport;
use crate::cluster::sets::Introduced;
use crate::cluster::transport::{DialOutcome, DialPlan, MemberTarget, SEED, Target};
use crate::cluster::{Cluster, wakeups};
use crate::machine::{clock, spawn};

const NOTE_EVERY: Duration = Duration::from_secs(1);
const INTRODUCE_EVERY: Duration = Duration::from_millis(500);

/// Dials until the task is dropped.
pub async fn keep_dialling(cluster: Arc<Cluster>) {
    let (mut reached_at, mut whole_at) = (clock::now(), clock::now());
    let (mut next_note, mut next_introductions) = (clock::now(), clock::now());
    let mut introduced = Introduced::default();
    while !cluster.transport.has_ended() {
        let now = clock::now();
        cluster.paths.review(now);
        for (key, head) in cluster.sets.handle_round(now) {
            cluster.transport.announce_within_site(&key, head);
        }
        cluster.transport.serve_if_synced(&cluster.sets.node(), now);
        if now >= next_introductions {
            next_introductions = wakeups::next(now, INTRODUCE_EVERY);
            cluster.sets.introduce(&mut introduced, now);
        }
        if now >= next_note {
            next_note = wakeups::next(now, NOTE_EVERY);
            cluster.transport.note_present(now);
        }
        cluster.sets.with_replication(now, |it| cluster.transport.review_links(&mut it.node, now));
        cluster.transport.locator.redirect_gossip();
        let members = cluster.transport.members_to_dial(&cluster.sets.node(), now);
        cluster.transport.dialer().forget(|name| members.contains_key(name));
        for (name, member) in members {
            dial_member(&cluster, name, member, now);
        }
        // A node that reaches all members needs no seeds. A node without links also tries the members that it knew.
        if !cluster.transport.lacks_member(&cluster.sets.node()) {
            whole_at = now;
        }
        if !cluster.context.sites.round_trip().is_zero() || !cluster.context.sites.lines().is_empty() {
            reached_at = now;
        }
        let [cut_off_for, lacking_for] = [reached_at, whole_at].map(|at| now.saturating_duration_since(at));
        if let Some(seeds) = cluster.transport.seeds_to_dial(cut_off_for, lacking_for) {
            cluster.transport.dialer().retain_seeds(&seeds);
            for seed in seeds {
                dial_seed(&cluster, seed, now);
            }
        }
        wakeups::sleep(cluster.transport.round()).await;
    }
}

fn dial_seed(cluster: &Arc<Cluster>, seed: String, now: Instant) {
    let target = Target::Seed(seed.clone());
    let Some(turn) = cluster.transport.dialer().begin(&target, SEED, now) else { return };
    let cluster = cluster.clone();
    spawn(async move {
        let outcome = match &*seed {
            MDNS_SEED => {
                DialOutcome::Failed("no node with this cookie has answered on the local network".to_owned())
            }
            host => dial_host(&cluster, host, turn).await,
        };
        // A member whose former address this node has got is still awaited.
        let config = &cluster.context.config;
        let itself =
            outcome == DialOutcome::Itself && (config.seeds.contains(&seed) || !config.addressing.announces);
        cluster.transport.dialer().note_outcome(seed, outcome);
        cluster.transport.dialer().end(&target, clock::since(now), itself);
    });
}

fn dial_member(
    cluster: &Arc<Cluster>,
    name: NodeName,
    MemberTarget { address, status, plan }: MemberTarget,
    now: Instant,
) {
    let target = Target::Member(name.clone());
    let Some(_) = cluster.transport.dialer().begin(&target, status, now) else { return };
    let candidates = cluster.transport.locator.book().candidates(&name, address);
    let cluster = cluster.clone();
    spawn(async move {
        let is_answered = || cluster.context.is_answered(&name, now);
        let is_wanted = || match plan {
            DialPlan::Change(to) => {
                cluster.context.peers.link_to(&name).is_none_or(|link| link.transport != to)
            }
            _ => !is_answered(),
        };
        let outcome = dial_node(&cluster, &name, &candidates, plan, is_wanted).await;
        if let (DialPlan::Change(Transport::Quic), DialOutcome::Failed(_)) = (plan, &outcome)
            && is_wanted()
            && is_answered()
            && let Some(address) = candidates.first()
        {
            cluster.transport.warn_of_quic(&name, *address);
        }
        cluster.transport.dialer().end(&target, clock::since(now), outcome == DialOutcome::Itself);
    });
}
