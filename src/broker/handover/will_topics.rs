//! Corrects a session whose former node may have published the wills of live clients to it.
//!
//! For example, node A is isolated, and tells `monitor` that `pump` on node B is "offline". A is then lost, and `monitor`
//! continues on B, from a replica that knows nothing of that will. It gets the retained "online" again.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;
use rumormq_machine::clock;

use super::SessionInstaller;
use crate::broker::client::Client;

/// How long the sessions of a takeover share one collection. A client that has connected since has announced itself to them.
const WILL_TOPICS_SHARED_FOR: Duration = Duration::from_secs(1);

/// The topics of the retained wills that this node knows, except those of the clients of one node.
pub(super) struct WillTopics {
    collected: Instant,
    except: NodeName,
    topics: Arc<BTreeSet<String>>,
}

impl SessionInstaller {
    /// Sends a session from the replica of `former` the retained messages that wills may have replaced there.
    pub(super) fn correct_unseen_wills(&self, client: &Arc<Client>, former: &NodeName) {
        let now = clock::now();
        let is_current =
            |it: &&WillTopics| it.except == *former && now < it.collected + WILL_TOPICS_SHARED_FOR;
        let shared = self.will_topics.lock().as_ref().filter(is_current).map(|it| it.topics.clone());
        let topics = shared.unwrap_or_else(|| {
            let mut topics = self.storage.replicated_will_topics(former);
            for client in self.sessions.awake() {
                let state = client.lock();
                let will =
                    state.record.will.as_ref().filter(|it| it.message.retain && state.attachment.is_some());
                topics.extend(will.map(|it| it.message.topic().to_owned()));
            }
            let topics = Arc::new(topics);
            *self.will_topics.lock() =
                Some(WillTopics { collected: now, except: former.clone(), topics: topics.clone() });
            topics
        });
        self.delivery.send_missed_retained(client, &topics);
    }
}
