//! `$SYS/sites/NAME/state`: `1` while another site can be reached, and `0` while it is unreachable.

use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::Topic;

use super::SystemTopics;
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::delivery::PublishArrivalPath;

impl SystemTopics {
    /// Publishes `$SYS/sites/NAME/state` for each site whose reachability has changed. A forgotten site's payload is
    /// empty.
    pub(super) fn publish_site_states(&self, batch: &mut FlushAndMetricsBatch) {
        let Some(cluster) = self.context.cluster().filter(|it| it.context.has_sites()) else { return };
        let statuses = cluster.context.sites.statuses();
        let states = statuses.iter().map(|it| {
            (format!("$SYS/sites/{}/state", it.name), if it.wan_link.is_some() { "1" } else { "0" })
        });
        let states: Vec<_> = states.collect();
        let former = std::mem::replace(&mut self.state.lock().sites, states.clone());
        let gone = former
            .iter()
            .filter(|it| states.iter().all(|(topic, _)| *topic != it.0))
            .map(|it| (it.0.clone(), ""));
        for state in states.iter().filter(|it| !former.contains(it)).cloned().chain(gone) {
            message(&state).inspect(|it| {
                drop(self.delivery.deliver(
                    it,
                    (None, PublishArrivalPath::Local),
                    &self.router.matches(it.topic, None),
                    batch,
                ))
            });
        }
    }
}

/// Returns the message for a topic and a state.
pub(super) fn message<'a>((topic, state): &'a (String, &'static str)) -> Option<ApplicationMessage<'a>> {
    let plain = ApplicationMessage::plain(Topic::new(topic).ok()?, state.as_bytes(), QoS::AtLeastOnce);
    Some(ApplicationMessage { retain: true, ..plain })
}
