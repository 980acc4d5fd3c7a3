//! The edges of the cluster, as the HTTP API and the metrics show them.

use std::collections::BTreeMap;

use base64::prelude::{BASE64_STANDARD, Engine};
use rumormq_access::edge::edge_session_client_id;
use rumormq_access::lane::EdgePriorityLane;
use serde::{Deserialize, Serialize};

use crate::admin::view::{EdgeRequest, EdgeState, EdgeView};
use crate::broker::{AddEdgeError, Broker, UnrevokedEdge};
use crate::edge::{EdgeToken, last_report};

/// The session of an edge on one node: whether it is connected, since when that is so, and the messages that wait in it.
/// It is a tuple, so that those of all edges fit into one answer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(in crate::node) struct EdgeSessionStatus(bool, Option<u64>, u64);

/// The sessions on one node, by the names of their edges. The name for an urgent session ends like its client identifier.
pub(in crate::node) type EdgeSessions = BTreeMap<String, EdgeSessionStatus>;

/// Returns the sessions that edges have on this node.
pub(in crate::node) fn sessions(broker: &Broker) -> EdgeSessions {
    let session = |name: &str, lane: EdgePriorityLane| {
        let it = broker.sessions.find(&edge_session_client_id(name, lane))?.summary()?;
        let since = it.connection.map(|connection| connection.since_ms);
        Some((lane.session(name), EdgeSessionStatus(it.connected, since, (it.inflight + it.queued) as u64)))
    };
    broker
        .tables
        .edges()
        .iter()
        .flat_map(|edge| EdgePriorityLane::BOTH.map(|lane| session(&edge.name, lane)))
        .flatten()
        .collect()
}

/// Returns all edges, with their sessions on these nodes.
pub(in crate::node) fn list(broker: &Broker, nodes: &[(String, EdgeSessions)]) -> Vec<EdgeView> {
    let view = |UnrevokedEdge { name, grant, added_ms, is_enrolled, fault }| {
        let [found, urgent] = EdgePriorityLane::BOTH.map(|lane| {
            let key = lane.session(&name);
            nodes.iter().filter_map(|(node, sessions)| Some((*sessions.get(&key)?, node))).max()
        });
        let (state, since_ms) = match found {
            _ if !is_enrolled => (EdgeState::New, Some(added_ms)),
            Some((EdgeSessionStatus(true, since, _), _)) => (EdgeState::Connected, since),
            _ => (EdgeState::Away, found.and_then(|(session, _)| session.1)),
        };
        let report = last_report(broker, &name);
        EdgeView {
            name,
            grant,
            state,
            since_ms,
            node: found.map(|(_, node)| node.clone()),
            waiting_down: found.iter().chain(&urgent).map(|(session, _)| session.2).sum(),
            waiting_up: report.as_ref().map(|report| report.waiting),
            version: report.map(|report| report.version),
            fault: fault.map(str::to_owned),
        }
    };
    broker.tables.edges().into_iter().map(view).collect()
}

/// Adds an edge, and returns its token.
pub(super) fn add_edge_and_issue_token(
    broker: &Broker,
    request: &EdgeRequest,
) -> Result<String, AddEdgeError> {
    let EdgeRequest { name, grant, addresses, authorities, replace } = request;
    let topics = broker.tables.topics_by_grant(name, grant)?;
    let authorities: Result<Vec<_>, _> = authorities.iter().map(|it| BASE64_STANDARD.decode(it)).collect();
    let authorities =
        authorities.map_err(|_| AddEdgeError::Invalid("authorities are not in Base64".to_owned()))?;
    let token = EdgeToken::new(name, addresses, &authorities, topics).map_err(AddEdgeError::Invalid)?;
    broker.tables.add_edge(name, grant, &token.secret, *replace)?;
    Ok(token.to_text())
}
