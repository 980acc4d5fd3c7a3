//! Subscriptions that every client gets when it connects, without a SUBSCRIBE.

use rumormq_mqtt::codec::packet::{QoS, RetainHandling, SubscriptionOptions};
use rumormq_mqtt::topic::SubscriptionFilter;
use serde::Deserialize;

use crate::broker::naming::{ClientIdAndUsername, TopicTemplate};

/// A subscription that every client gets.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "RawAutoSubscriptionConfig")]
pub struct AutoSubscription {
    pub(crate) topic: TopicTemplate,
    /// The subscription's options.
    pub options: SubscriptionOptions,
}

/// A subscription as it is written in the configuration file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawAutoSubscriptionConfig {
    topic: String,
    #[serde(default)]
    qos: u8,
    #[serde(default)]
    no_local: bool,
    #[serde(default)]
    retain_as_published: bool,
    #[serde(default)]
    retain_handling: u8,
}

impl TryFrom<RawAutoSubscriptionConfig> for AutoSubscription {
    type Error = String;

    fn try_from(fields: RawAutoSubscriptionConfig) -> Result<AutoSubscription, String> {
        let refused = |why: &str| format!("topic {:?} {why}", fields.topic);
        let topic =
            TopicTemplate::parse(&fields.topic, 0).map_err(|_| refused("names a group of no expression"))?;
        // Validate with sample names: any name that fills exactly one level gives an equally valid filter.
        let names = ClientIdAndUsername { client_id: "c", user_name: Some("u") };
        let example = topic.fill(names, None).and_then(|text| SubscriptionFilter::parse(&text).ok());
        example.ok_or_else(|| refused("is not a topic filter"))?;
        let options = SubscriptionOptions {
            qos: QoS::from_bits(fields.qos).ok_or("qos is 0, 1 or 2")?,
            no_local: fields.no_local,
            retain_as_published: fields.retain_as_published,
            retain_handling: match fields.retain_handling {
                0 => RetainHandling::Send,
                1 => RetainHandling::SendIfNew,
                2 => RetainHandling::DoNotSend,
                _ => return Err("retain_handling is 0, 1 or 2".to_owned()),
            },
        };
        Ok(AutoSubscription { topic, options })
    }
}
