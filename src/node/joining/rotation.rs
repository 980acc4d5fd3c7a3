//! Takes all nodes through the [steps](CookieRotationStep) to a new cookie. Wherever that ends, each node that takes part accepts
//! the cookies that the others use.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use rumormq_access::token_text::{digest, new_secret};

use super::{CookieRotationStep, Cookies, Inviter};
use crate::admin::view::{Missing, RotatedCookieView};
use crate::cluster::Cluster;
use crate::node::blocking::blocking;
use crate::node::requests::ChangeCookie;

/// How often the nodes are asked to take a step.
const COOKIE_ROTATION_STEP_ATTEMPTS: usize = 3;
/// The time for datagrams and handshakes with the former cookie to arrive.
pub(super) const OLD_COOKIE_IN_FLIGHT_WAIT: Duration = Duration::from_millis(250);

/// The coordinator of changes of the cookie.
pub(in crate::node) struct CookieRotationCoordinator {
    cluster: Arc<Cluster>,
    cookies: Arc<Cookies>,
    running: tokio::sync::Mutex<()>,
}

impl CookieRotationCoordinator {
    pub fn new(cluster: Arc<Cluster>, cookies: Arc<Cookies>) -> CookieRotationCoordinator {
        CookieRotationCoordinator { cluster, cookies, running: tokio::sync::Mutex::default() }
    }

    /// Changes the cookie. With `force`, running nodes that cannot take part are locked out like those that are down.
    pub async fn run(&self, inviter: &Inviter, force: bool) -> Result<RotatedCookieView, String> {
        let _running = self.running.try_lock().map_err(|_| "the cookie is being changed already")?;
        let (able, mut unable) =
            self.request_step_from_nodes(&CookieRotationStep::Check, &[], |_| true).await;
        let live = self.cluster.context.roster().live_names();
        unable.retain(|node, _| live.iter().any(|it| it.as_str() == node));
        if unable.contains_key(&self.local_node_name()) || !unable.is_empty() && !force {
            return Err(format!(
                "nothing has changed, because running nodes cannot take a new cookie ({}): start them with --invite-file in \
                 place of their cookie, or lock them out with --force on another node",
                format_reasons_by_node(&unable)
            ));
        }
        // A node that is to be locked out knows the secrets of the invitations.
        inviter.revoke_all().await;
        let cookie = new_secret()?;
        let (new, mut in_use) = (digest(cookie.as_bytes()), Vec::from_iter(able.values().cloned()));
        in_use.dedup();
        let nodes = Vec::from_iter(able.into_keys());
        self.complete_step_on_nodes(CookieRotationStep::Accept { cookie, in_use }, &nodes).await?;
        self.complete_step_on_nodes(CookieRotationStep::Use(new.clone()), &nodes).await?;
        tokio::time::sleep(OLD_COOKIE_IN_FLIGHT_WAIT).await;
        self.complete_step_on_nodes(CookieRotationStep::DropOthers(new), &nodes).await?;
        // The nodes end their other links meanwhile. Until then, a node that is locked out can make invitations.
        tokio::time::sleep(2 * OLD_COOKIE_IN_FLIGHT_WAIT).await;
        inviter.revoke_all().await;
        let known = self.cluster.transport.known_peers().into_iter().map(|it| it.name.to_string());
        for node in known.filter(|it| !nodes.contains(it)) {
            unable.entry(node).or_insert_with(|| "it is down or unreachable".to_owned());
        }
        tracing::info!(nodes = nodes.len(), locked_out = unable.len(), "the cookie is changed");
        let missing = unable.into_iter().map(|(node, reason)| Missing { node, reason }).collect();
        Ok(RotatedCookieView { nodes, missing })
    }

    /// Has all these nodes take a step.
    async fn complete_step_on_nodes(&self, step: CookieRotationStep, nodes: &[String]) -> Result<(), String> {
        let mut open = BTreeMap::from_iter(nodes.iter().map(|it| (it.clone(), "it has stopped".to_owned())));
        for _ in 0..COOKIE_ROTATION_STEP_ATTEMPTS {
            let (done, failed) =
                self.request_step_from_nodes(&step, nodes, |node| open.contains_key(node)).await;
            open.retain(|node, _| !done.contains_key(node));
            open.extend(failed);
            if open.is_empty() {
                return Ok(());
            }
        }
        Err(format!(
            "the change is incomplete, and nodes still accept the former cookie ({}): repeat it",
            format_reasons_by_node(&open)
        ))
    }

    /// Asks this node and some others. Returns the digests of those that have taken the step, and the reasons of the rest.
    async fn request_step_from_nodes(
        &self,
        step: &CookieRotationStep,
        nodes: &[String],
        is_asked: impl Fn(&str) -> bool + Sync,
    ) -> (BTreeMap<String, String>, BTreeMap<String, String>) {
        let (cookies, step, by) = (self.cookies.clone(), step.clone(), self.local_node_name());
        let keeps = matches!(step, CookieRotationStep::DropOthers(_)).then(|| nodes.to_vec());
        let question = ChangeCookie { step: step.clone(), by: by.clone(), keeps: keeps.clone() };
        let own = blocking(move || cookies.take_step(&step, &by, keeps)).await;
        let others = self.cluster.requests.ask(&question, &|it| is_asked(it.as_str())).await;
        let others = others
            .into_iter()
            .map(|(node, answer)| (node.to_string(), answer.map_err(|why| why.to_string())));
        let (mut done, mut failed) = (BTreeMap::new(), BTreeMap::new());
        for (node, answer) in others.chain([(self.local_node_name(), Ok(own))]) {
            match answer.flatten() {
                Ok(in_use) => done.insert(node, in_use),
                Err(reason) => failed.insert(node, reason),
            };
        }
        (done, failed)
    }

    fn local_node_name(&self) -> String {
        self.cluster.context.name_of_node().to_string()
    }
}

fn format_reasons_by_node(reasons: &BTreeMap<String, String>) -> String {
    Vec::from_iter(reasons.iter().map(|(node, reason)| format!("{node}: {reason}"))).join("; ")
}
