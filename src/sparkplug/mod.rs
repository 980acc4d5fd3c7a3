//! Sparkplug B: its topics, and its payloads as JSON. This module is pure.
//!
//! A birth names the metrics of an edge node or of a device. Later messages may have only numbers for them, their aliases,
//! and no types. So a broker that is aware retains each birth as a *certificate*, which all nodes then have.

// Clients write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

mod schema;
mod witness;

use std::collections::HashMap;

use prost::Message;
use serde::Serialize;

use schema::{Metric, Payload};
pub use witness::BirthWitness;

/// The beginning of the topics of certificates. The topic of the birth follows.
pub const CERTIFICATES: &str = "$sparkplug/certificates/";
/// The user property with which data that crosses the link of an edge names its birth, by [`birth_id`]. It is empty if the
/// birth is not known.
pub const BIRTH_MARK: &str = "rumormq-birth";
/// The most bytes of a payload that is decoded. Its metrics may take a hundred times as much memory.
const PAYLOAD_MAX: usize = 4 << 20;

/// The topic of a message of an edge node or a device. A mountpoint or the prefix of an edge may stand before it.
struct SparkplugTopic<'a> {
    /// All up to the kind of the message, that kind, and all behind it.
    parts: (&'a str, &'a str, &'a str),
}

impl<'a> SparkplugTopic<'a> {
    fn parse(topic: &'a str) -> Option<SparkplugTopic<'a>> {
        let (before, rest) = topic.split_once("spBv1.0/")?;
        let (kind, sender) = rest.split_once('/')?.1.split_once('/')?;
        let (level, action) = kind.split_at_checked(1)?;
        let is_valid = (before.is_empty() || before.ends_with('/'))
            && matches!((level, sender.split('/').count()), ("N", 1) | ("D", 2))
            && ["BIRTH", "DATA", "CMD", "DEATH"].contains(&action);
        let group = topic.get(..topic.len() - sender.len() - kind.len() - 1)?;
        is_valid.then_some(SparkplugTopic { parts: (group, kind, sender) })
    }
}

/// Returns the topic of the certificate that has the names for a message with this topic, and whether that message is
/// the birth itself.
pub fn certificate_for(topic: &str) -> Option<(String, bool)> {
    let (group, kind, sender) = SparkplugTopic::parse(topic).filter(|_| !topic.starts_with('$'))?.parts;
    Some((format!("{CERTIFICATES}{group}{}BIRTH/{sender}", kind.get(..1)?), kind.ends_with("BIRTH")))
}

/// Returns the topic of the birth, if this is the topic of a certificate.
pub fn certified_birth(topic: &str) -> Option<&str> {
    topic.strip_prefix(CERTIFICATES).filter(|birth| matches!(certificate_for(birth), Some((_, true))))
}

/// Returns whether a message with this topic and these user properties is data without a [`BIRTH_MARK`].
pub fn is_unmarked_data(topic: &str, users: &[(&str, &str)]) -> bool {
    SparkplugTopic::parse(topic).is_some_and(|it| it.parts.1.ends_with("DATA"))
        && users.iter().all(|(name, _)| *name != BIRTH_MARK)
}

/// Returns a digest of the payload of a birth. It is the same in all releases.
pub fn birth_id(payload: &[u8]) -> String {
    hex::encode(ring::digest::digest(&ring::digest::SHA256, payload).as_ref().split_at(8).0)
}

/// The metrics that a birth has announced.
#[derive(Debug, Default)]
pub struct Birth {
    /// Its [`birth_id`].
    pub id: String,
    names: HashMap<u64, String>,
    types: HashMap<String, u32>,
}

impl Birth {
    /// Reads a birth. One that cannot be read has no metrics.
    pub fn read(payload: &[u8]) -> Birth {
        let mut birth = Birth { id: birth_id(payload), ..Birth::default() };
        for Metric { name, alias, datatype, .. } in decode(payload).unwrap_or_default().metrics {
            birth.names.extend(alias.zip(name.clone()));
            birth.types.extend(name.zip(datatype));
        }
        birth
    }
}

/// A payload with the names of Sparkplug's schema, and with one name for the value of each metric.
#[derive(Serialize)]
struct Shown<'a> {
    #[serde(flatten)]
    rest: &'a Payload,
    metrics: Vec<ShownMetric<'a>>,
}

#[derive(Serialize)]
struct ShownMetric<'a> {
    #[serde(flatten)]
    metric: &'a Metric,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<Scalar<'a>>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Scalar<'a> {
    Signed(i64),
    Unsigned(u64),
    Float(f32),
    Double(f64),
    Truth(bool),
    Text(&'a str),
}

/// Returns a payload as JSON. Its metrics get the names and the types that they lack from the birth.
///
/// # Errors
/// It is no such payload, or the names would make it longer than `most` bytes.
pub fn to_json(payload: &[u8], birth: Option<&Birth>, most: usize) -> Result<String, String> {
    let mut rest = decode(payload)?;
    let (mut metrics, mut added) = (std::mem::take(&mut rest.metrics), 0);
    for (metric, birth) in metrics.iter_mut().filter_map(|metric| Some((metric, birth?))) {
        if metric.name.as_ref().is_none_or(String::is_empty) {
            metric.name = metric.alias.and_then(|alias| birth.names.get(&alias)).cloned();
            added += metric.name.as_ref().map_or(0, String::len);
        }
        metric.datatype =
            metric.datatype.filter(|it| *it != 0).or_else(|| birth.types.get(metric.name.as_ref()?).copied());
        if added > most {
            return Err("the names of its metrics are too long".to_owned());
        }
    }
    let metrics = metrics.iter().map(|metric| ShownMetric { metric, value: value(metric) }).collect();
    serde_json::to_string(&Shown { rest: &rest, metrics }).map_err(|error| error.to_string())
}

/// Returns a payload as JSON for people, if its topic is one of Sparkplug and it has at most so many bytes.
pub fn shown(topic: &str, payload: &[u8], payload_max: usize) -> Option<String> {
    SparkplugTopic::parse(topic).filter(|_| (1..=payload_max).contains(&payload.len()))?;
    to_json(payload, None, 0).ok()
}

fn decode(payload: &[u8]) -> Result<Payload, String> {
    match payload.len() {
        ..=PAYLOAD_MAX => Payload::decode(payload).map_err(|_| "it is no payload of Sparkplug B".to_owned()),
        _ => Err(format!("it has more than {} MiB", PAYLOAD_MAX >> 20)),
    }
}

/// Returns the value of a metric that is a number, a truth or a text. Signed numbers travel as unsigned ones.
fn value(metric: &Metric) -> Option<Scalar<'_>> {
    let whole = metric.long_value.or(metric.int_value.map(u64::from)).map(|bits| match metric.datatype {
        Some(1) => Scalar::Signed((bits as i8).into()),
        Some(2) => Scalar::Signed((bits as i16).into()),
        Some(3) => Scalar::Signed((bits as i32).into()),
        Some(4) => Scalar::Signed(bits as i64),
        _ => Scalar::Unsigned(bits),
    });
    let number = whole.or(metric.float_value.map(Scalar::Float)).or(metric.double_value.map(Scalar::Double));
    let any = number
        .or(metric.boolean_value.map(Scalar::Truth))
        .or(metric.string_value.as_deref().map(Scalar::Text));
    any.filter(|_| metric.is_null != Some(true))
}

/// Reads any bytes as a topic, and as a birth that names its own metrics.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    certificate_for(&String::from_utf8_lossy(data));
    let _ = to_json(data, Some(&Birth::read(data)), 1 << 20);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_finds_the_birth_of_its_sender() {
        for (topic, birth) in [
            ("spBv1.0/g/NDATA/n", Some(("spBv1.0/g/NBIRTH/n", false))),
            ("spBv1.0/g/DBIRTH/n/d", Some(("spBv1.0/g/DBIRTH/n/d", true))),
            ("shops/7/spBv1.0/g/DCMD/n/d", Some(("shops/7/spBv1.0/g/DBIRTH/n/d", false))),
            ("spBv1.0/STATE/host", None),
            ("spBv1.0/g/NBIRTH/n/d", None),
            ("xspBv1.0/g/NBIRTH/n", None),
            ("$sparkplug/certificates/spBv1.0/g/NBIRTH/n", None),
        ] {
            assert_eq!(
                certificate_for(topic),
                birth.map(|(topic, is_it)| (format!("{CERTIFICATES}{topic}"), is_it))
            );
        }
    }

    #[test]
    fn data_gets_its_names_and_signs_from_the_birth() {
        // A metric `t` of the type Int16 with the alias 7. Then that alias with -2, and the unknown one 8 with 0.1.
        let birth = Birth::read(b"\x12\x07\x0a\x01t\x10\x07\x20\x02");
        let data = b"\x12\x06\x10\x07\x50\xfe\xff\x03\x12\x07\x10\x08\x65\xcd\xcc\xcc\x3d\x18\x01";
        let metrics = r#"{"name":"t","alias":7,"datatype":2,"int_value":65534,"value":-2},{"alias":8,"float_value":0.1,"value":0.1}"#;
        assert_eq!(to_json(data, Some(&birth), 1), Ok(format!(r#"{{"seq":1,"metrics":[{metrics}]}}"#)));
        assert!(to_json(data, Some(&birth), 0).is_err() && to_json(b"{}", None, 0).is_err());
    }
}
