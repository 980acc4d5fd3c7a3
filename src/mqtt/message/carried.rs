//! The properties that are forwarded with a message, in the form for other nodes.

use serde::{Deserialize, Serialize};

use super::forwarded;
use crate::codec::packet::{Properties, PropertySet};
use crate::topic::{Topic, TopicError};

/// The forwarded part of a [`PropertySet`]. The expiry interval is not included, because only the rest of it is sent.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub struct ForwardedProperties<'a> {
    payload_format_indicator: Option<bool>,
    content_type: Option<&'a str>,
    response_topic: Option<&'a str>,
    #[serde(borrow, with = "serde_bytes")]
    correlation_data: Option<&'a [u8]>,
    #[serde(borrow)]
    user_properties: Vec<(&'a str, &'a str)>,
}

impl<'a> ForwardedProperties<'a> {
    /// Returns the forwarded properties of a publish, or `None` if it has none of them.
    pub fn of(set: &PropertySet<'a>) -> Option<ForwardedProperties<'a>> {
        forwarded(set).then(|| ForwardedProperties {
            payload_format_indicator: set.payload_format_indicator,
            content_type: set.content_type,
            response_topic: set.response_topic.map(Topic::as_str),
            correlation_data: set.correlation_data,
            user_properties: set.user_properties.clone(),
        })
    }

    /// Returns the properties for delivering the message. Fails if a peer has sent an invalid response topic.
    pub fn read(carried: Option<ForwardedProperties<'a>>) -> Result<Properties<'a>, TopicError> {
        let Some(carried) = carried else { return Ok(Properties::NONE) };
        Ok(Properties::from(PropertySet {
            payload_format_indicator: carried.payload_format_indicator,
            content_type: carried.content_type,
            response_topic: carried.response_topic.map(Topic::new).transpose()?,
            correlation_data: carried.correlation_data,
            user_properties: carried.user_properties,
            ..PropertySet::EMPTY
        }))
    }
}
