//! Decides when subscribers need a correction: a topic's retained message, sent as a live publish. It starts from a
//! lapse, in which the retained message differs from the last one that subscribers have got. A fence is a wait for all
//! publishes that another node has sent so far.
//!
//! | a [lapse](crate::broker::retained::MissedRetainedUpdate) | what happens |
//! |---|---|
//! | has no subscriber here | It ends. |
//! | is of a message from a node that is reached | A fence waits for all that this node has sent. Usually the forward ends the lapse. |
//! | is of a QoS 1 or 2 message from a member that is not reached | It waits, because the publish may still come. |
//! | has passed its fence, or needs none | Subscribers get a correction. |

use std::collections::{BTreeMap, VecDeque};
use std::ops::Bound;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{IncarnationId, Winner};
use rumormq_mqtt::codec::packet::QoS;
use rumormq_router::{MatchOptions, Router};
use tokio::sync::oneshot::error::TryRecvError;
use tokio::sync::oneshot::{self};

use super::Deliverer;
use super::corrections::topic_of_retained_key;
use super::last_publishes::{LastRetainedPublish, PublishArrival};
use crate::broker::client::Subscriber;
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::record::RetainedCorrection;
use crate::broker::retained::{LapseId, MissedRetainedUpdate, RETAINED_FORWARD_TIMEOUT, value};
use crate::cluster::Cluster;
use crate::cluster::sets::SILENT_RETAINED_REMOVAL_MARK;

/// The most topics and subscribers that one tick handles.
const RETAINED_RESEND_WORK_PER_TICK: usize = 5000;
/// The time until a changed retained message is examined again, if its publish may still arrive.
const RETAINED_CHANGE_RECHECK_AFTER: Duration = Duration::from_secs(2);
/// How long the replicated retained message may lag behind a forwarded publish. After that, subscribers get the older,
/// replicated message again.
const RETAINED_REPLICATION_LAG_MAX: Duration = Duration::from_secs(30);

/// Sends subscribers a topic's retained message if it has changed and the publish has not reached them.
pub struct MissedRetainedResender {
    router: Arc<Router<Subscriber>>,
    delivery: Arc<Deliverer>,
    /// Only the broker's tick takes this lock, and before all others.
    steps: Mutex<MissedRetainedStages>,
}

/// The lapses (retained messages that changed without a publish), each in exactly one of these stages. A fence waits
/// for an origin's publishes in transit. The number beside a lapse is the change that its fence covers.
#[derive(Default)]
struct MissedRetainedStages {
    waiting: VecDeque<(Instant, LapseId)>,
    unfenced: BTreeMap<IncarnationId, LapseChanges>,
    fences: BTreeMap<IncarnationId, (oneshot::Receiver<()>, LapseChanges)>,
    fenced: VecDeque<(LapseId, u64)>,
}

type LapseChanges = Vec<(LapseId, u64)>;

impl MissedRetainedResender {
    pub(crate) fn new(router: Arc<Router<Subscriber>>, delivery: Arc<Deliverer>) -> MissedRetainedResender {
        MissedRetainedResender { router, delivery, steps: Mutex::default() }
    }

    /// Returns whether the next tick has work.
    pub(crate) fn has_work(&self, now: Instant) -> bool {
        let steps = self.steps.lock();
        !steps.fences.is_empty()
            || !steps.fenced.is_empty()
            || self.delivery.retained.missed_updates().has_overdue(now)
    }

    /// Examines a limited number of changed retained messages, and sends them to subscribers that missed the publish.
    pub(crate) fn handle_tick(&self, batch: &mut FlushAndMetricsBatch) {
        let Some(cluster) = self.delivery.context.cluster() else { return };
        let (steps, now, mut work) = (&mut *self.steps.lock(), batch.now, 0);
        steps.fences.retain(|_, (fence, lapses)| {
            match fence.try_recv() {
                Err(TryRecvError::Empty) => return true,
                Err(TryRecvError::Closed) => steps
                    .waiting
                    .extend(lapses.drain(..).map(|(id, _)| (now + RETAINED_CHANGE_RECHECK_AFTER, id))),
                Ok(()) => steps.fenced.extend(lapses.drain(..)),
            }
            false
        });
        while work < RETAINED_RESEND_WORK_PER_TICK {
            let next = steps.fenced.pop_front().map(|(id, change)| (id, Some(change))).or_else(|| {
                let again = || steps.waiting.pop_front_if(|(due, _)| *due <= now).map(|(_, id)| id);
                Some((self.delivery.retained.poll_missed_update(now).or_else(again)?, None))
            });
            let Some((id, fenced)) = next else { break };
            let lapse = self.delivery.retained.missed_updates().get(&id).cloned();
            if let Some(lapse) = lapse {
                work += 1 + self.resend_or_await_publish(
                    cluster,
                    steps,
                    (id, &lapse),
                    fenced == Some(lapse.change),
                    batch,
                );
            }
        }
        let unfenced =
            Vec::from_iter(steps.unfenced.extract_if(.., |origin, _| !steps.fences.contains_key(origin)));
        for (origin, lapses) in unfenced {
            steps.fences.insert(origin.clone(), (cluster.handovers.await_publishes_of(origin), lapses));
        }
        self.resend_after_late_publishes(cluster, batch);
    }

    /// Decides about a retained message that changed without its publish: waits for the publish, or sends the message
    /// to the subscribers. `is_fenced` says that all publishes of its origin have arrived. Returns the number of
    /// subscribers.
    fn resend_or_await_publish(
        &self,
        cluster: &Cluster,
        steps: &mut MissedRetainedStages,
        (id, lapse): (LapseId, &MissedRetainedUpdate),
        is_fenced: bool,
        batch: &mut FlushAndMetricsBatch,
    ) -> usize {
        let (retained, topic, now) = (&self.delivery.retained, topic_of_retained_key(&id.0), batch.now);
        let locals = topic.map(|topic| self.router.matches(topic, None).locals).unwrap_or_default();
        let Some(topic) = topic.filter(|_| !locals.is_empty()) else {
            steps.waiting.extend(
                (!retained.clear_missed_update(&id, lapse.change))
                    .then_some((now + RETAINED_CHANGE_RECHECK_AFTER, id)),
            );
            return 0;
        };
        let (shown, latest) =
            (retained.find(topic, now).map(|it| it.entry), cluster.sets.retained_or_cleared(&id.0));
        let qos = shown.as_ref().and_then(value::summary).map(|it| it.qos);
        let writer =
            latest.as_ref().map(|it| &it.replica).filter(|it| it.name != *cluster.context.name_of_node());
        let origin = writer
            .and_then(|it| cluster.context.peer(&it.name)?.destination())
            .filter(|it| cluster.context.is_reachable(it));
        if let Some(origin) = origin.as_ref().filter(|_| !is_fenced) {
            steps.unfenced.entry(origin.clone()).or_default().push((id, lapse.change));
            return locals.len();
        }
        let may_come = !is_fenced
            && lapse.is_unsent
            && qos > Some(QoS::AtMostOnce)
            && writer.is_some_and(|it| cluster.context.roster().has_start(it));
        if may_come
            || lapse.is_delivered_newer_than_stored() && now < lapse.changed + RETAINED_REPLICATION_LAG_MAX
            || !retained.clear_missed_update(&id, lapse.change)
        {
            steps.waiting.push_back((now + RETAINED_CHANGE_RECHECK_AFTER, id));
            return locals.len();
        }
        if shown.is_some() || latest.as_ref().is_none_or(is_subscriber_visible_tombstone) {
            let is_given = value::payload(lapse.given.as_ref()) == value::payload(shown.as_ref());
            // Only the incarnation that took the publish counts. A later one has merely restored the message, and
            // another node may still deliver the publish for the earlier one.
            let is_publisher =
                origin.as_ref() == writer && writer.is_some_and(|it| it.incarnation.0 <= lapse.stamp.ms());
            let correction = Arc::new(RetainedCorrection {
                topic: id.0,
                stamp: lapse.stamp,
                qos,
                subscribed: if is_given { lapse.given_at } else { 0 }..lapse.change,
                is_only_copy: is_fenced && is_publisher && lapse.is_unsent && !is_given,
            });
            cluster.context.activity.note();
            for local in locals.iter().filter(|_| !correction.subscribed.is_empty()) {
                self.delivery.schedule_retained_resend(&local.subscriber.0, local.qos, &correction, batch);
            }
        }
        locals.len()
    }

    /// Sends the current retained messages to sessions that have got older ones out of order, once they have caught up.
    fn resend_after_late_publishes(&self, cluster: &Cluster, batch: &mut FlushAndMetricsBatch) {
        let (all, now, mut work) = (&self.delivery.corrections.last, batch.now, 0);
        let clients = all.due(|noted| noted + RETAINED_FORWARD_TIMEOUT <= now);
        if clients.is_empty() || !cluster.sets.has_converged() {
            return;
        }
        let live = cluster.context.live_origins();
        for client in clients {
            let state = client.lock();
            let behind = state.session.positions().map(|it| it.behind()).unwrap_or_default();
            if let Some(notes) = all.lock().get_mut(client.id()) {
                if state.attachment.is_none() {
                    // Forget the queued publishes of an offline client. They are recorded again when it connects.
                    notes.topics.retain(|_, it| it.arrival != PublishArrival::Queued);
                }
                notes.awaits_runs &=
                    state.attachment.is_some() && state.session.backlog().has_messages_in_blocks();
                if notes.awaits_runs || behind.iter().any(|origin| live.contains(origin)) {
                    continue;
                }
            }
            drop(state);
            let next = |after: Bound<Arc<[u8]>>| {
                all.lock()
                    .get(client.id())?
                    .topics
                    .range((after, Bound::Unbounded))
                    .next()
                    .map(|(key, it)| (key.clone(), *it))
            };
            let mut after = Bound::Unbounded;
            while let Some((key, last)) = next(after) {
                after = Bound::Excluded(key.clone());
                let correction = self.correction_if_outdated(cluster, &key, last, now);
                // The topic's retained message has changed, and its publish may still arrive. Check again later.
                if self.delivery.retained.missed_updates().of(&key).is_some() {
                    continue;
                }
                let take = |topics: &mut BTreeMap<Arc<[u8]>, LastRetainedPublish>| {
                    topics.get(&key) == Some(&last) && topics.remove(&key).is_some()
                };
                let is_last = all.lock().get_mut(client.id()).is_some_and(|it| take(&mut it.topics));
                if let Some(correction) = correction.filter(|_| is_last) {
                    cluster.context.activity.note();
                    self.delivery.schedule_retained_resend(
                        &client,
                        QoS::AtLeastOnce,
                        &Arc::new(correction),
                        batch,
                    );
                }
                work += 1;
                if work == RETAINED_RESEND_WORK_PER_TICK {
                    return;
                }
            }
        }
    }

    /// Returns a correction if the topic's retained message differs from `last`, the last publish that a session has
    /// got, and the session is owed the current value.
    fn correction_if_outdated(
        &self,
        cluster: &Cluster,
        key: &Arc<[u8]>,
        last: LastRetainedPublish,
        now: Instant,
    ) -> Option<RetainedCorrection> {
        let latest = cluster.sets.retained_or_cleared(key)?;
        let shown = self.delivery.retained.find(topic_of_retained_key(key)?, now).map(|it| it.entry);
        let qos = shown.as_ref().and_then(value::summary).map(|it| it.qos);
        let is_owed = match last.arrival {
            PublishArrival::Live => false,
            // An offline client is owed no QoS 0 message, and the publish that cleared a topic may have had QoS 0.
            PublishArrival::Queued => qos.map_or(last.has_cleared, |it| it > QoS::AtMostOnce),
            PublishArrival::Late | PublishArrival::PutOff => true,
        };
        let differs = Some(crc32fast::hash(value::payload(shown.as_ref()))) != last.checksum;
        (is_owed && differs && (shown.is_some() || is_subscriber_visible_tombstone(&latest))).then(|| {
            RetainedCorrection {
                topic: key.clone(),
                stamp: latest.entry.stamp(),
                qos,
                subscribed: 0..MatchOptions::UNCORRECTED,
                is_only_copy: false,
            }
        })
    }
}

/// Returns whether an entry is a tombstone of which subscribers are told.
fn is_subscriber_visible_tombstone(latest: &Winner) -> bool {
    latest.entry.value().is_none() && latest.entry.remark() != SILENT_RETAINED_REMOVAL_MARK
}
