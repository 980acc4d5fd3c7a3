//! The task of a node for all links of edges. It does one link's work at a time, off the threads that serve clients.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use rumormq_access::edge::{EdgeTopics, edge_session_client_id};
use rumormq_access::lane::EdgePriorityLane;
use rumormq_machine::{clock, spawn_blocking};
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::topic::{Topic, TopicFilter};
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

use super::mirror::{EdgeRetainedMirror, RetainedMirrorOutput, RetainedMirrorStore};
use super::{EdgeControlMessage, EdgeSelfReport};
use crate::broker::{
    Broker, EDGE_CONTROL_TOPIC, EdgeLink, EdgeRights, Kick, RetainedMessages, edge_status_topic,
};

/// The shortest time between two turns, and the time between two reviews of the edges' sessions.
const EDGE_SERVICE_LOOP_PAUSE: Duration = Duration::from_millis(50);
const ENFORCE_EDGE_GRANTS_EVERY: Duration = Duration::from_secs(1);
/// The shortest time between two reports of one connection that are kept.
const STORE_EDGE_REPORT_EVERY: Duration = Duration::from_secs(5);
/// The most bytes of the version in a report.
const EDGE_VERSION_LEN_MAX: usize = 32;

struct EdgeService {
    broker: Arc<Broker>,
    /// The topics of this node, if it is an edge.
    own: Option<watch::Receiver<EdgeTopics>>,
    links: Vec<ServedEdgeLink>,
    /// The version of the edges at which the rights of all links were checked.
    version: u64,
    /// The topics to which each session of an edge on this node is held.
    subscribed: BTreeMap<String, EdgeTopics>,
    next_review: Option<Instant>,
}

struct ServedEdgeLink {
    link: Weak<EdgeLink>,
    mirror: EdgeRetainedMirror,
    next_report: Instant,
    /// Whether the session leaves all that it should to the urgent one.
    has_diverted: bool,
}

/// The payload of the retained message with the last report of an edge.
#[derive(PartialEq, Serialize, Deserialize)]
struct RetainedEdgeReport {
    #[serde(flatten)]
    report: EdgeSelfReport,
    /// A checksum of the box's secret, which differs for another box of the same edge.
    enrolment: u32,
}

/// Serves the links for ever. `own` has the topics of this node, if it is an edge.
pub async fn serve_edge_links(broker: Arc<Broker>, own: Option<watch::Receiver<EdgeTopics>>) {
    let (links, subscribed) = (Vec::new(), BTreeMap::new());
    let mut service =
        EdgeService { broker: broker.clone(), own, links, version: 0, subscribed, next_review: None };
    let mut due: Option<Instant> = None;
    loop {
        match due {
            Some(due) => _ = tokio::time::timeout_at(clock::timer(due), broker.edges.changed()).await,
            None => broker.edges.changed().await,
        }
        let Ok(turn) = spawn_blocking(move || (service.poll(), service)).await else { return };
        (due, service) = turn;
        tokio::time::sleep(EDGE_SERVICE_LOOP_PAUSE).await;
    }
}

/// Ends the connections and the sessions that revoked edges have on this node.
pub fn end_revoked_edge_sessions(broker: &Broker) {
    for name in broker.tables.revoked_edges() {
        broker.endings.kick(&edge_session_client_id(&name, EdgePriorityLane::Urgent), Kick::Session);
        if broker.endings.kick(&edge_session_client_id(&name, EdgePriorityLane::Ordinary), Kick::Session) {
            for topic in ["state", "report"].map(|subject| edge_status_topic(&name, subject)) {
                Topic::new(&topic)
                    .into_iter()
                    .for_each(|topic| _ = broker.retained.clear(topic, clock::now()));
            }
        }
    }
}

/// Gives the sessions of edges on this node the subscriptions of their grants, without waiting for the next review.
pub fn apply_grants(broker: &Broker) {
    let edges =
        broker.tables.edges().into_iter().filter(|edge| broker.tables.edge_rights(&edge.name).is_some());
    let sessions = edges
        .flat_map(|edge| {
            EdgePriorityLane::BOTH.map(|lane| broker.sessions.find(&edge_session_client_id(&edge.name, lane)))
        })
        .flatten();
    sessions
        .filter(|client| client.summary().is_some())
        .for_each(|client| broker.subscriptions.apply_grant(&client));
}

/// Returns the last report of an edge, at any node of its hub.
pub fn last_report(broker: &Broker, name: &str) -> Option<EdgeSelfReport> {
    retained_edge_report(broker, name).map(|kept| kept.report)
}

fn retained_edge_report(broker: &Broker, name: &str) -> Option<RetainedEdgeReport> {
    let topic = edge_status_topic(name, "report");
    broker
        .retained
        .with_payload(Topic::new(&topic).ok()?, clock::now(), |it| serde_json::from_slice(it).ok())?
}

impl EdgeService {
    /// Does the work that is due. Returns when to call it again.
    fn poll(&mut self) -> Option<Instant> {
        let (broker, now) = (self.broker.clone(), clock::now());
        let (version, known) = (broker.tables.edges_version(), self.links.len());
        for link in broker.edges.take_opened().iter().filter_map(Weak::upgrade) {
            let own = || self.own.as_ref().map(|own| own.borrow().clone());
            let Some(mut topics) = link.rights.as_ref().map(|rights| rights.topics.clone()).or_else(own)
            else {
                continue;
            };
            if link.rights.is_some() && link.lane() == EdgePriorityLane::Ordinary && !link.has_urgent_lane {
                topics.urgent.clear();
            }
            let mut mirror = EdgeRetainedMirror::new(
                &topics,
                link.lane(),
                link.rights.is_some(),
                getrandom::u32().unwrap_or_default(),
                now,
            );
            if link.rights.is_none() || broker.topics.certifies {
                mirror.include_sparkplug_births(link.rights.is_some());
            }
            self.links.push(ServedEdgeLink {
                link: Arc::downgrade(&link),
                mirror,
                next_report: now,
                has_diverted: false,
            });
        }
        let has_changed = std::mem::replace(&mut self.version, version) != version;
        for link in
            self.links[if has_changed { 0 } else { known }..].iter().filter_map(|it| it.link.upgrade())
        {
            if link.rights.as_ref().is_some_and(|it| broker.tables.edge_rights(&it.name).as_ref() != Some(it))
            {
                link.close();
            }
        }
        if has_changed || self.next_review.is_some_and(|due| due <= now) {
            self.next_review = self.enforce_grants().then_some(now + ENFORCE_EDGE_GRANTS_EVERY);
        }
        self.links
            .retain_mut(|served| served.link.upgrade().map(|link| served.poll(&broker, &link)).is_some());
        self.links.iter().filter_map(|served| served.mirror.due(now)).chain(self.next_review).min()
    }

    /// Holds the sessions of edges on this node to their grants. Returns whether the cluster has or had any edge.
    fn enforce_grants(&mut self) -> bool {
        let (broker, mut former) = (&self.broker, std::mem::take(&mut self.subscribed));
        end_revoked_edge_sessions(broker);
        let edges = broker.tables.edges();
        for (edge, lane) in edges.iter().flat_map(|edge| EdgePriorityLane::BOTH.map(|lane| (edge, lane))) {
            let id = edge_session_client_id(&edge.name, lane);
            let Some(client) = broker.sessions.find(&id) else {
                continue;
            };
            let Some(EdgeRights { grant, topics, .. }) = broker.tables.edge_rights(&edge.name) else {
                continue;
            };
            let is_unused = || {
                client
                    .summary()
                    .is_some_and(|it| !it.connected && it.subscriptions + it.inflight + it.queued == 0)
            };
            if lane == EdgePriorityLane::Urgent && topics.urgent.is_empty() && is_unused() {
                broker.endings.kick(&id, Kick::Session);
                continue;
            }
            broker.budgets.limit_backlog(&client, grant.max_backlog_bytes);
            if former.remove(&id).as_ref() != Some(&topics) {
                // A session that is moving is reviewed where it arrives.
                if client.summary().is_none() {
                    continue;
                }
                broker.subscriptions.apply_grant(&client);
            }
            self.subscribed.insert(id, topics);
        }
        // The session of a revoked edge may still come from a replica.
        !edges.is_empty() || !broker.tables.revoked_edges().is_empty()
    }
}

impl ServedEdgeLink {
    fn poll(&mut self, broker: &Broker, link: &EdgeLink) {
        let now = clock::now();
        self.has_diverted = self.has_diverted
            || link
                .urgent_session_filters()
                .is_none_or(|filters| broker.subscriptions.divert_to_urgent_session(&link.client, &filters));
        for control in
            link.take_control_payloads().iter().filter_map(|payload| postcard::from_bytes(payload).ok())
        {
            match (control, &link.rights) {
                (EdgeControlMessage::Report(report), Some(rights)) if now >= self.next_report => {
                    self.next_report = now + STORE_EDGE_REPORT_EVERY;
                    retain_edge_report(broker, rights, report);
                }
                (control, _) => self.mirror.handle_control(control, now),
            }
        }
        if self.mirror.due(now).is_none_or(|due| due > now) || !link.client.lock().session.is_idle() {
            return;
        }
        self.mirror.poll(&*broker.retained, || broker.edges.is_full(link, now), now);
        let offer = |output: &mut RetainedMirrorOutput| {
            let (topic, payload) = match output {
                RetainedMirrorOutput::Control(control) => (EDGE_CONTROL_TOPIC, Some(control.encode())),
                RetainedMirrorOutput::Value(topic) => (&**topic, None),
            };
            let offer =
                |topic| broker.delivery.offer(&link.client, topic, payload.as_deref(), QoS::AtLeastOnce, now);
            Topic::new(topic).ok().is_none_or(offer)
        };
        while self.mirror.output.pop_front_if(offer).is_some() {}
        if self.mirror.output.is_empty() {
            self.mirror.output.shrink_to_fit();
        }
    }
}

fn retain_edge_report(broker: &Broker, rights: &EdgeRights, mut report: EdgeSelfReport) {
    report.version.retain(|character| character.is_ascii_alphanumeric() || ".-+".contains(character));
    report.version.truncate(EDGE_VERSION_LEN_MAX);
    let new = RetainedEdgeReport { report, enrolment: crc32fast::hash(rights.secret.as_bytes()) };
    let former =
        retained_edge_report(broker, &rights.name).filter(|former| former.enrolment == new.enrolment);
    // One box counts its starts upward.
    if former
        .as_ref()
        .is_some_and(|it| it.report.start != new.report.start && it.report.start.0 >= new.report.start.0)
    {
        broker.tables.note_cloned_edge(rights);
    }
    if former.as_ref() != Some(&new) {
        let payload = serde_json::to_vec(&new).expect("texts and numbers are JSON");
        broker.publishing.publish_retained_broker_state(&edge_status_topic(&rights.name, "report"), &payload);
    }
}

impl RetainedMirrorStore for RetainedMessages {
    fn for_each(&self, filter: &TopicFilter, visit: &mut dyn FnMut(Topic<'_>, &[u8], u64)) {
        self.for_each_full_message(filter, clock::now(), |message, change| {
            visit(message.topic, message.payload, change)
        });
    }

    fn last_change(&self) -> u64 {
        RetainedMessages::last_change(self)
    }
}
