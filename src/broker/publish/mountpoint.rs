//! Topics of clients with a mountpoint. It is put in front of their topics as soon as a packet arrives, and removed
//! when a message is written for them ([`Session::set_mountpoint`]). So everything in between knows only whole topics.
//!
//! Topics below `$SYS` are the same for all clients. `$share/GROUP/`, `$exclusive/` and `$delayed/SECONDS/` stay in
//! front of the mountpoint.
//!
//! [`Session::set_mountpoint`]: rumormq_session::Session::mount

use rumormq_mqtt::codec::packet::Properties;
use rumormq_mqtt::topic::{Topic, TopicError};

use super::resolved_topic::TopicResolver;
use crate::broker::naming::SYS_TOPIC_ROOT;

impl TopicResolver {
    /// Calls `then` with the topic and the properties of a publish or will, after putting the mountpoint in front of
    /// the topic and the Response Topic.
    pub(crate) fn with_mounted<R>(
        &self,
        mountpoint: &str,
        topic: Option<Topic<'_>>,
        properties: &Properties<'_>,
        then: impl FnOnce(Option<Topic<'_>>, Properties<'_>) -> R,
    ) -> Result<R, TopicError> {
        if mountpoint.is_empty() {
            return Ok(then(topic, properties.clone()));
        }
        let mount = |topic| self.mounted_topic(mountpoint, topic);
        let (topic, response_topic) = (topic.map(mount), properties.response_topic.map(mount));
        let mut properties: Properties<'_> = properties.clone();
        if let Some(response_topic) = &response_topic {
            properties.response_topic = Some(Topic::new(response_topic)?);
        }
        Ok(then(topic.as_deref().map(Topic::new).transpose()?, properties))
    }

    fn mounted_topic(&self, mountpoint: &str, topic: Topic<'_>) -> String {
        let text = topic.as_str();
        match self.split_delay(topic) {
            Ok((_, named)) if named.levels().next() != Some(SYS_TOPIC_ROOT) => {
                let (before, named) = text.split_at(text.len() - named.as_str().len());
                format!("{before}{mountpoint}{named}")
            }
            // A `$SYS` topic or a malformed `$delayed/` topic gets no mountpoint. `resolve_topic` decides about it.
            _ => text.to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::broker::Broker;
    use crate::broker::settings::{Extras, Limits};

    #[test]
    fn a_mountpoint_follows_what_is_no_part_of_the_topic() {
        let with = |max_delayed_messages| {
            Broker::with_extras(Limits::default(), Extras { max_delayed_messages, ..Extras::default() })
        };
        let (plain, delaying) = (with(0), with(1));
        let mounted =
            |broker: &Broker, topic| broker.topics.mounted_topic("t/", Topic::new(topic).expect("a topic"));
        for (topic, whole) in [("a", "t/a"), ("/a", "t//a"), ("$SYS/x", "$SYS/x"), ("$SYSTEM", "t/$SYSTEM")] {
            assert_eq!((&*mounted(&plain, topic), &*mounted(&delaying, topic)), (whole, whole));
        }
        assert_eq!(mounted(&plain, "$delayed/5/a"), "t/$delayed/5/a");
        assert_eq!(mounted(&delaying, "$delayed/5/a"), "$delayed/5/t/a");
        assert_eq!(mounted(&delaying, "$delayed/soon/a"), "$delayed/soon/a", "it will be refused");
    }
}
