//! The connection between an edge node and its hub, at both ends. The hub checks each publish against the edge's grant.
//!
//! Messages to [`EDGE_CONTROL_TOPIC`] wait in the inbox of their link, for the module `edge`.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_access::acl::AclRefusal;
use rumormq_access::lane::EdgePriorityLane;
use rumormq_machine::log_throttle::LogThrottle;
use rumormq_mqtt::codec::packet::{PropertySet, ReasonCode};
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::{Topic, TopicFilter};
use rumormq_rules::EDGE_TIME_USER_PROPERTY;
use rumormq_rules::sparkplug::{BIRTH_ID_USER_PROPERTY, SparkplugBirthTracker, birth_topic_of_certificate};
use tokio::sync::Notify;

use super::auth::ClientAccessControl;
use super::client::{BrokerCloseReason, Client};
use super::context::BrokerContext;
use super::naming::{EDGE_CONTROL_TOPIC, UPLINK_CLIENT_ID_PREFIX};
use super::retained::{RetainedMessages, value};
use super::tables::EdgeRights;

/// The user property in which the hub records which edge node a message came from.
const SOURCE_EDGE_PROPERTY: &str = "rumormq-edge";
/// The most bytes and control messages in the inbox of an edge link. Further messages are dropped; the next comparison
/// of retained messages between edge node and hub makes up for them.
const EDGE_CONTROL_INBOX_MAX: (usize, usize) = (8 << 20, 1024);
/// The shortest time between two counts of an edge's retained messages.
const EDGE_RETAINED_COUNT_EVERY: Duration = Duration::from_secs(10);
/// The bytes that a retained message takes beside its topic, its payload and its properties.
const RETAINED_OVERHEAD_BYTES: usize = 250;

/// The open links of this node: to its edges, and to its hub.
pub struct EdgeLinks {
    context: Arc<BrokerContext>,
    permissions: Arc<ClientAccessControl>,
    retained: Arc<RetainedMessages>,
    opened: Mutex<Vec<Weak<EdgeLink>>>,
    changed: Notify,
    /// The change counter of the edges and grants, as the last tick has seen it.
    version: AtomicU64,
}

/// One connection between an edge node and its hub. The value is dropped when the connection ends.
pub struct EdgeLink {
    /// The session that serves the connection on this node.
    pub client: Arc<Client>,
    /// The rights with which the edge was let in. `None` if this node is the edge.
    pub rights: Option<EdgeRights>,
    /// Whether the edge node has said that its second session has the urgent topics of its grant.
    pub has_urgent_lane: bool,
    epoch: u64,
    inbox: Mutex<(usize, Vec<Vec<u8>>)>,
    is_full: AtomicBool,
}

/// Checks the publishes that arrive on one connection between an edge node and its hub.
pub(super) struct EdgePublishChecker {
    link: Arc<EdgeLink>,
    /// The change counter of the edges and grants when this edge's rights were last found unchanged.
    version: Option<u64>,
    /// The number and the bytes of the edge's retained messages, and when they were counted.
    retained: Option<(usize, usize, Instant)>,
    warnings: LogThrottle<600>,
    births: SparkplugBirthTracker,
}

/// The decision of an [`EdgePublishChecker`] about a publish.
pub(super) enum EdgePublishVerdict<'a> {
    /// The message is published as it is.
    Unchanged,
    /// The message is published with these properties and this retain flag.
    Stamped(Box<PropertySet<'a>>, bool),
    /// The message is only acknowledged, with this reason code. It is a control message, or is ignored or refused.
    Answered(ReasonCode),
}

impl EdgeLinks {
    pub(super) fn new(
        context: Arc<BrokerContext>,
        permissions: Arc<ClientAccessControl>,
        retained: Arc<RetainedMessages>,
    ) -> EdgeLinks {
        EdgeLinks {
            context,
            permissions,
            retained,
            opened: Mutex::default(),
            changed: Notify::new(),
            version: 0.into(),
        }
    }

    /// Registers a new connection between an edge node and its hub, and returns its guard. `None` for other clients.
    pub(super) fn open(
        &self,
        client: &Arc<Client>,
        epoch: u64,
        rights: Option<Box<EdgeRights>>,
        has_urgent_lane: bool,
    ) -> Option<Box<EdgePublishChecker>> {
        if rights.is_none() && !client.id().starts_with(UPLINK_CLIENT_ID_PREFIX) {
            return None;
        }
        let (client, rights) = (client.clone(), rights.map(|rights| *rights));
        let link = Arc::new(EdgeLink {
            client,
            rights,
            has_urgent_lane,
            epoch,
            inbox: Mutex::default(),
            is_full: false.into(),
        });
        self.opened.lock().push(Arc::downgrade(&link));
        self.changed.notify_one();
        Some(Box::new(EdgePublishChecker {
            link,
            version: None,
            retained: None,
            warnings: LogThrottle::default(),
            births: SparkplugBirthTracker::default(),
        }))
    }

    /// Takes the links that have opened since the last call.
    pub fn take_opened(&self) -> Vec<Weak<EdgeLink>> {
        std::mem::take(&mut self.opened.lock())
    }

    /// Resolves when a link has opened or has got a message, or when edges or grants have changed. Only one task waits for this.
    pub async fn changed(&self) {
        self.changed.notified().await;
    }

    /// Returns whether the edge of a link has retained about as much as its grant allows.
    pub fn is_full(&self, link: &EdgeLink, now: Instant) -> bool {
        let is_near = |rights: &EdgeRights| {
            let (messages, bytes) = self.retained_usage_of(rights, now);
            messages >= rights.grant.max_retained_messages
                || bytes >= rights.grant.max_retained_bytes / 10 * 9
        };
        link.is_full.load(Ordering::Relaxed) || link.rights.as_ref().is_some_and(is_near)
    }

    /// Returns the number and the bytes of an edge's retained messages.
    fn retained_usage_of(&self, rights: &EdgeRights, now: Instant) -> (usize, usize) {
        let (mut messages, mut bytes) = (0, 0);
        if let Ok(all) = TopicFilter::parse(&format!("{}#", rights.topics.prefix)) {
            self.retained.for_each_full_message(&all, now, |held, _| {
                let size = retained_size(held).filter(|_| rights.topics.edge_may_publish(held.topic));
                (messages, bytes) = (messages + size.iter().count(), bytes + size.unwrap_or(0));
            });
        }
        (messages, bytes)
    }

    /// Notices changes of edges and grants. Call this periodically.
    pub(super) fn handle_tick(&self) {
        let version = self.permissions.tables.edges_version();
        if self.version.swap(version, Ordering::Relaxed) != version {
            self.changed.notify_one();
        }
    }
}

impl EdgeLink {
    /// Returns whether this connection carries the edge's ordinary or its urgent topics.
    pub fn lane(&self) -> EdgePriorityLane {
        EdgePriorityLane::of_session(self.client.id()).0
    }

    /// Returns the filters that the edge's ordinary session has to leave to its urgent session. Returns `None` unless
    /// this is the current connection of the ordinary session, at the hub.
    pub fn urgent_session_filters(&self) -> Option<Vec<String>> {
        let is_current = self.lane() == EdgePriorityLane::Ordinary && self.client.lock().epoch == self.epoch;
        let rights = self.rights.as_ref().filter(|_| is_current)?;
        Some(if self.has_urgent_lane { rights.topics.urgent_filters_to_edge() } else { Vec::new() })
    }

    /// Takes the payloads that the other end has sent to [`EDGE_CONTROL_TOPIC`].
    pub fn take_control_payloads(&self) -> Vec<Vec<u8>> {
        std::mem::take(&mut *self.inbox.lock()).1
    }

    /// Closes the connection, because the rights of its edge have changed.
    pub fn close(&self) {
        let state = self.client.lock();
        state
            .attachment
            .iter()
            .filter(|_| state.epoch == self.epoch)
            .for_each(|it| it.signal.close(BrokerCloseReason::Forbidden));
    }
}

impl EdgePublishChecker {
    pub fn link(&self) -> &EdgeLink {
        &self.link
    }

    /// Returns whether the edge's rights have changed or were revoked since it connected. Then the edge node must
    /// connect again before it publishes.
    pub fn have_rights_changed(&mut self, links: &EdgeLinks) -> bool {
        let (Some(rights), version) = (&self.link.rights, Some(links.permissions.tables.edges_version()))
        else {
            return false;
        };
        let is_outdated = self.version != version
            && links.permissions.tables.edge_rights(&rights.name).as_ref() != Some(rights);
        self.version = version.filter(|_| !is_outdated);
        is_outdated
    }

    /// Decides whether a message from the other end is published, and with which properties. `is_aware` says whether
    /// this node retains Sparkplug births as certificates.
    pub fn admit<'a>(
        &'a mut self,
        links: &EdgeLinks,
        message: &ApplicationMessage<'a>,
        is_aware: bool,
        now: Instant,
    ) -> EdgePublishVerdict<'a> {
        let EdgePublishChecker { link, retained, warnings, births, .. } = self;
        if message.topic.as_str() == EDGE_CONTROL_TOPIC {
            let (bytes, inbox) = &mut *link.inbox.lock();
            if *bytes < EDGE_CONTROL_INBOX_MAX.0 && inbox.len() < EDGE_CONTROL_INBOX_MAX.1 {
                *bytes += message.payload.len();
                inbox.push(message.payload.to_vec());
            }
            links.changed.notify_one();
            return EdgePublishVerdict::Answered(ReasonCode::Success);
        }
        let published_ms = || {
            message
                .properties
                .user_properties
                .iter()
                .find(|it| it.0 == EDGE_TIME_USER_PROPERTY)?
                .1
                .parse()
                .ok()
        };
        let birth = if is_aware { births.handle(message, published_ms) } else { None };
        let marked = || {
            let mut set = Box::new(message.properties.clone());
            set.user_properties.extend(birth.map(|birth| (BIRTH_ID_USER_PROPERTY, birth)));
            set
        };
        let Some(rights) = &link.rights else {
            return birth.map_or(EdgePublishVerdict::Unchanged, |_| {
                EdgePublishVerdict::Stamped(marked(), message.retain)
            });
        };
        let (edge, topic) = (&*rights.name, message.topic.as_str());
        let certified = birth_topic_of_certificate(topic).and_then(|birth| Topic::new(birth).ok());
        if !rights.topics.edge_may_publish(certified.unwrap_or(message.topic)) {
            links.context.metrics.messages_dropped.with_label_values(&["denied"]).inc();
            links.permissions.report_denied(&link.client, "publish", topic, AclRefusal::NotGranted);
            return EdgePublishVerdict::Answered(ReasonCode::NotAuthorized);
        }
        if certified.is_some() && !is_aware {
            return EdgePublishVerdict::Answered(ReasonCode::Success);
        }
        let mut set = marked();
        set.user_properties.retain(|(name, _)| *name != SOURCE_EDGE_PROPERTY);
        set.user_properties.push((SOURCE_EDGE_PROPERTY, edge));
        // Remove a response topic outside the grant. With it, an edge could make a hub's service write to another edge.
        if let Some(response) =
            set.response_topic.take_if(|response| !rights.topics.allows_response_topic(*response))
            && warnings.admit(now).is_some()
        {
            tracing::warn!(
                edge,
                response = ?response.as_str(),
                "a request goes on without its response topic: give the edge's [[grant]] that topic in down"
            );
        }
        // A Sparkplug certificate is exempt from the grant's limits: publishing the birth would create it anyway.
        let retain = message.retain
            && (certified.is_some() || try_reserve_edge_retained(retained, links, rights, message, now));
        if message.retain && !retain {
            // The new message is not retained, so the topic's retained message is out of date.
            links.retained.clear(message.topic, now);
            links.context.metrics.messages_dropped.with_label_values(&["retained_full"]).inc();
            if !link.is_full.swap(true, Ordering::Relaxed) {
                tracing::warn!(
                    edge,
                    ?topic,
                    "a message of an edge is not retained: raise max_retained_messages or max_retained_bytes of its [[grant]]"
                );
            }
        }
        EdgePublishVerdict::Stamped(set, retain)
    }
}

/// Returns whether the edge may retain this message, and counts it if so.
fn try_reserve_edge_retained(
    counted: &mut Option<(usize, usize, Instant)>,
    links: &EdgeLinks,
    rights: &EdgeRights,
    message: &ApplicationMessage<'_>,
    now: Instant,
) -> bool {
    let count = || {
        let (messages, bytes) = links.retained_usage_of(rights, now);
        (messages, bytes, now)
    };
    let held = links.retained.find(message.topic, now);
    let former = held.and_then(|held| value::with_decoded_retained(&held.entry, None, retained_size)?);
    let new = retained_size(message);
    loop {
        let (messages, bytes, at) = counted.get_or_insert_with(count);
        let rest =
            (messages.saturating_sub(former.iter().count()), bytes.saturating_sub(former.unwrap_or(0)));
        let after = (rest.0 + new.iter().count(), rest.1 + new.unwrap_or(0));
        let fits = new.is_none()
            || after.0 <= rights.grant.max_retained_messages && after.1 <= rights.grant.max_retained_bytes;
        // An old count may be too high, as retained messages expire or are cleared. So count again before refusing.
        if fits || now.saturating_duration_since(*at) < EDGE_RETAINED_COUNT_EVERY {
            (*messages, *bytes) = if fits { after } else { rest };
            return fits;
        }
        *counted = None;
    }
}

/// Returns about the memory of a retained message, or `None` if it clears its topic.
fn retained_size(message: &ApplicationMessage<'_>) -> Option<usize> {
    let set = message.properties;
    let users = set.user_properties.iter().filter(|(name, _)| *name != SOURCE_EDGE_PROPERTY);
    let users: usize = users.map(|(name, value)| name.len() + value.len() + 5).sum();
    let others = set.correlation_data.map_or(0, <[u8]>::len) + set.content_type.map_or(0, str::len);
    let topics = message.topic.as_str().len() + set.response_topic.map_or(0, |topic| topic.as_str().len());
    (!message.payload.is_empty())
        .then_some(RETAINED_OVERHEAD_BYTES + topics + message.payload.len() + users + others)
}
