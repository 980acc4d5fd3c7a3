//! Lets Prometheus scrape all members through one node.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use rumormq_gossip::NodeName;
use serde::{Deserialize, Serialize};
use serde_bytes::ByteBuf;

use crate::admin::view::TargetGroup;
use crate::cluster::Cluster;
use crate::cluster::requests::{InterNodeRequest, NoResponseReason, RequestClass, RequestFormat};

/// The most bytes of a page.
const METRICS_PAGE_BYTES_MAX: u64 = 64 << 20;
/// The level of zstd. Higher ones take much longer, and save little.
const METRICS_ZSTD_LEVEL: i32 = 6;

/// The request for a member's metrics. The response is the page without its help texts, compressed.
#[derive(Serialize, Deserialize)]
pub(in crate::node) struct GetMetrics;

impl InterNodeRequest for GetMetrics {
    type Response = ByteBuf;
    const FORMAT: RequestFormat = RequestFormat::Name("metrics");
    const RESPONSE_FORMAT: RequestFormat = RequestFormat::Postcard(&[]);
    const CLASS: RequestClass = RequestClass::Metrics;

    /// Prometheus waits ten seconds by default.
    fn patience(&self) -> Duration {
        Duration::from_secs(9)
    }
}

/// Returns a page as the response to [`GetMetrics`].
pub(in crate::node) fn compress_metrics_page(page: &str) -> Option<ByteBuf> {
    let bare: String = page.split_inclusive('\n').filter(|line| !line.starts_with("# HELP ")).collect();
    zstd::bulk::compress(bare.as_bytes(), METRICS_ZSTD_LEVEL).ok().map(Into::into)
}

/// Fetches the page of another member. Returns `None` if there is no such member.
pub(in crate::node) async fn fetch_member_metrics(
    cluster: &Cluster,
    member: &str,
) -> Option<Result<String, NoResponseReason>> {
    let unpack = |packed: &[u8]| {
        let length = zstd::zstd_safe::get_frame_content_size(packed)
            .ok()?
            .filter(|it| *it <= METRICS_PAGE_BYTES_MAX)?;
        String::from_utf8(zstd::bulk::decompress(packed, length as usize).ok()?).ok()
    };
    Some(
        cluster
            .requests
            .ask_one(&GetMetrics, member)
            .await?
            .and_then(|it| unpack(&it).ok_or(NoResponseReason::Malformed)),
    )
}

/// Returns the targets for Prometheus, sorted by name. Those with the label `__param_node` are served by this node.
pub(in crate::node) fn targets(cluster: &Cluster) -> Vec<TargetGroup> {
    let (me, advertised) = (cluster.context.name_of_node(), cluster.transport.locator.advertised());
    let mut members = cluster.sets.http_addresses();
    members.extend(cluster.context.roster().outside_sets().map(|name| (name.clone(), None)));
    let hosts = cluster
        .transport
        .known_peers()
        .into_iter()
        .map(|it| (it.name, it.address))
        .collect::<BTreeMap<_, _>>();
    // An address is its own if no other machine can have it. This must not depend on whether the member is alive.
    let is_own = |name: &NodeName, address: &str| match is_loopback(address) {
        true => hosts.get(name).is_some_and(|it| is_loopback(it)),
        false => !cluster.transport.is_behind_nat(name),
    };
    let is_on_network = |name: &NodeName| {
        cluster.transport.hints_of(name).was_linked
            || cluster.context.is_far(name)
            || !cluster.sets.is_full_mesh()
    };
    let group = |(name, address): (NodeName, Option<String>)| {
        let address = address.filter(|it| name == *me || is_own(&name, it));
        let direct = address.as_ref().filter(|it| name == *me || is_loopback(it) || is_on_network(&name));
        let mut labels = vec![("cluster", cluster.context.name()), ("node", name.as_str())];
        if direct.is_none() {
            labels.extend([
                ("__param_node", name.as_str()),
                ("instance", address.as_deref().unwrap_or(name.as_str())),
            ]);
        }
        let labels = labels
            .into_iter()
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .collect::<BTreeMap<_, _>>();
        TargetGroup { targets: Vec::from_iter(direct.or(advertised.http.as_ref()).cloned()), labels }
    };
    members.into_iter().map(group).collect()
}

fn is_loopback(address: &str) -> bool {
    address.starts_with("localhost:") || address.parse::<SocketAddr>().is_ok_and(|it| it.ip().is_loopback())
}
