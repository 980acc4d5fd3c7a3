//! Keeps the messages of `local_topics` in their site when a session goes to another one.

use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::topic::TopicFilter;
use rumormq_session::image::SessionProtocolSnapshot;
use rumormq_storage::backlog::CountedPublishIds;

use super::BrokerContext;
use crate::broker::record::SessionSnapshotHeader;

impl BrokerContext {
    /// Returns whether the messages of a topic never leave their site.
    pub(crate) fn is_local(&self, topic: &str) -> bool {
        self.cluster.get().is_some_and(|cluster| cluster.context.site().is_local(topic))
    }

    /// Removes the messages and the will that match `local_topics` from the snapshot of a session that goes to another
    /// site. `filters` are its subscriptions. Returns the removed messages, or `None` if stored bodies still have to be
    /// fetched.
    pub(in crate::broker) fn remove_local_topics(
        &self,
        head: &mut SessionSnapshotHeader,
        body: &mut SessionProtocolSnapshot,
        filters: &[TopicFilter],
    ) -> Option<CountedPublishIds> {
        head.will.take_if(|will| self.is_local(will.topic()));
        let local = &self.cluster.get()?.context.site().local_topics;
        // Read the stored message bodies only if a subscription overlaps `local_topics`. Otherwise a match is unlikely.
        let is_subscribed = local.iter().any(|local| filters.iter().any(|filter| filter.overlaps(local)));
        let spared = if is_subscribed { Vec::new() } else { std::mem::take(&mut body.runs) };
        let gone =
            body.retain_topics(|topic| !self.is_local(topic), &self.blocks, InstantWallConverter::read());
        body.runs.extend(spared);
        gone
    }
}
