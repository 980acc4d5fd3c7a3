//! Sparkplug B: its topics, and its payloads as JSON. This module is pure.
//!
//! A birth names the metrics of an edge node or of a device. Later messages may have only numbers for them, their aliases,
//! and no types. So a broker that is aware retains each birth as a *certificate*, which all nodes then have.

// Clients write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

mod announced;
mod packing;
mod schema;
mod value;
mod witness;

use std::io::{self, Write};

use announced::SparkplugBirthMetrics;
use packing::decode;
use schema::SparkplugPayload;
pub use witness::SparkplugBirthTracker;

/// The beginning of the topics of certificates. The topic of the birth follows.
pub const SPARKPLUG_CERTIFICATE_PREFIX: &str = "$sparkplug/certificates/";
/// The user property with which data that crosses the link of an edge names its birth, by [`birth_id`]. It is empty if the
/// birth is not known.
pub const BIRTH_ID_USER_PROPERTY: &str = "rumormq-birth";
/// The most bytes of a payload that is decoded, also after it is unpacked. Its metrics may take a hundred times as much memory.
const SPARKPLUG_PAYLOAD_BYTES_MAX: usize = 4 << 20;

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
pub fn birth_certificate_topic_for(topic: &str) -> Option<(String, bool)> {
    let (group, kind, sender) = SparkplugTopic::parse(topic).filter(|_| !topic.starts_with('$'))?.parts;
    Some((
        format!("{SPARKPLUG_CERTIFICATE_PREFIX}{group}{}BIRTH/{sender}", kind.get(..1)?),
        kind.ends_with("BIRTH"),
    ))
}

/// Returns the topic of the birth, if this is the topic of a certificate.
pub fn birth_topic_of_certificate(topic: &str) -> Option<&str> {
    topic
        .strip_prefix(SPARKPLUG_CERTIFICATE_PREFIX)
        .filter(|birth| matches!(birth_certificate_topic_for(birth), Some((_, true))))
}

/// Returns whether a message with this topic and these user properties is data without a [`BIRTH_ID_USER_PROPERTY`].
pub fn is_data_without_birth_id(topic: &str, users: &[(&str, &str)]) -> bool {
    SparkplugTopic::parse(topic).is_some_and(|it| it.parts.1.ends_with("DATA"))
        && users.iter().all(|(name, _)| *name != BIRTH_ID_USER_PROPERTY)
}

/// Returns a digest of the payload of a birth. It is the same in all releases.
pub fn birth_id(payload: &[u8]) -> String {
    hex::encode(ring::digest::digest(&ring::digest::SHA256, payload).as_ref().split_at(8).0)
}

/// The metrics that a birth has announced.
#[derive(Debug, Default)]
pub struct SparkplugBirth {
    /// Its [`birth_id`].
    pub id: String,
    /// Its size, after it is unpacked.
    pub bytes: usize,
    metrics: SparkplugBirthMetrics,
}

impl SparkplugBirth {
    /// Reads a birth. One that cannot be read has no metrics.
    pub fn read(payload: &[u8]) -> SparkplugBirth {
        let (birth, bytes) = decode(payload, SPARKPLUG_PAYLOAD_BYTES_MAX).unwrap_or_default();
        SparkplugBirth {
            id: birth_id(payload),
            bytes,
            metrics: SparkplugBirthMetrics::of(birth.metrics, Vec::new()),
        }
    }
}

/// Returns a payload as JSON. Its metrics get the names and the types that they lack from the birth.
///
/// # Errors
/// It is no such payload, a value cannot be read, or the JSON would be longer than `most` bytes.
pub fn to_json(payload: &[u8], birth: Option<&SparkplugBirth>, most: usize) -> Result<String, String> {
    let (mut payload, _) = decode(payload, SPARKPLUG_PAYLOAD_BYTES_MAX)?;
    let unknown = SparkplugBirthMetrics::default();
    birth.map_or(&unknown, |birth| &birth.metrics).complete(&mut payload.metrics, &mut { most })?;
    bounded_payload_json(&payload, most)
}

/// Returns a payload as JSON for people, if its topic is one of Sparkplug and it has at most so many bytes.
pub fn sparkplug_json_for_display(topic: &str, payload: &[u8], payload_max: usize) -> Option<String> {
    SparkplugTopic::parse(topic).filter(|_| (1..=payload_max).contains(&payload.len()))?;
    let unpacked_max = payload_max.saturating_mul(16).min(SPARKPLUG_PAYLOAD_BYTES_MAX);
    bounded_payload_json(&decode(payload, unpacked_max).ok()?.0, 16 * unpacked_max).ok()
}

fn bounded_payload_json(payload: &SparkplugPayload, most: usize) -> Result<String, String> {
    let mut json = BoundedText(Vec::new(), most);
    serde_json::to_writer(&mut json, payload).map_err(|error| error.to_string())?;
    String::from_utf8(json.0).map_err(|error| error.to_string())
}

/// A text, and the most bytes that it may have.
struct BoundedText(Vec<u8>, usize);

impl Write for BoundedText {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self.0.len() + bytes.len() <= self.1 {
            true => self.0.write(bytes),
            false => Err(io::Error::other(format!("as JSON it has more than {} bytes", self.1))),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Reads any bytes as a topic, and as a birth that names its own metrics.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    birth_certificate_topic_for(&String::from_utf8_lossy(data));
    let _ = to_json(data, Some(&SparkplugBirth::read(data)), 1 << 20);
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
                birth_certificate_topic_for(topic),
                birth.map(|(topic, is_it)| (format!("{SPARKPLUG_CERTIFICATE_PREFIX}{topic}"), is_it))
            );
        }
    }

    #[test]
    fn data_gets_its_names_and_signs_from_the_birth() {
        // A metric `t` of the type Int16 with the alias 7. Then that alias with -2, and the unknown one 8 with 0.1.
        let birth = SparkplugBirth::read(b"\x12\x07\x0a\x01t\x10\x07\x20\x02");
        let data = b"\x12\x06\x10\x07\x50\xfe\xff\x03\x12\x07\x10\x08\x65\xcd\xcc\xcc\x3d\x18\x01";
        let metrics = r#"{"name":"t","alias":7,"datatype":2,"int_value":65534,"value":-2},{"alias":8,"float_value":0.1,"value":0.1}"#;
        assert_eq!(to_json(data, Some(&birth), 200), Ok(format!(r#"{{"metrics":[{metrics}],"seq":1}}"#)));
        assert!(to_json(data, Some(&birth), 100).is_err() && to_json(b"{}", None, 200).is_err());
    }

    fn with_metric(metric: schema::Metric) -> Vec<u8> {
        prost::Message::encode_to_vec(&SparkplugPayload {
            metrics: vec![metric],
            ..SparkplugPayload::default()
        })
    }

    fn packed(algorithm: &str, plain: &[u8]) -> Vec<u8> {
        let mut body = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        body.write_all(plain).unwrap();
        let (name, string_value) = (Some("algorithm".to_owned()), Some(algorithm.to_owned()));
        prost::Message::encode_to_vec(&SparkplugPayload {
            uuid: Some("SPBV1.0_COMPRESSED".to_owned()),
            metrics: vec![schema::Metric { name, string_value, ..Default::default() }],
            body: Some(body.finish().unwrap()),
            ..SparkplugPayload::default()
        })
    }

    #[test]
    fn a_value_that_cannot_be_read_is_an_error() {
        let array = |datatype, bytes: &[u8]| {
            with_metric(schema::Metric {
                datatype: Some(datatype),
                bytes_value: Some(bytes.to_vec()),
                ..Default::default()
            })
        };
        let untyped = |bits| with_metric(schema::Metric { int_value: Some(bits), ..Default::default() });
        assert!(to_json(&packed("gzip", &untyped(5)), None, 200).is_ok_and(|it| it.contains(r#""value":5"#)));
        for (payload, reason) in [
            (array(24, b"\x01\x02\x03"), "an array is truncated"),
            (array(32, b"\x09\0\0\0\xff"), "an array is truncated"),
            (array(33, b"a\0\xff\0"), "not UTF-8"),
            (untyped(-5_i32 as u32), "has no type"),
            (packed("LZ4", &untyped(5)), "neither GZIP nor DEFLATE"),
            (packed("DEFLATE", &untyped(5)), "cannot be unpacked"),
            (packed("GZIP", &packed("GZIP", &untyped(5))), "compressed twice"),
            (packed("GZIP", &vec![0; SPARKPLUG_PAYLOAD_BYTES_MAX + 1]), "more than 4096 KiB"),
        ] {
            let error = to_json(&payload, None, 1000).unwrap_err();
            assert!(error.contains(reason), "{error}");
        }
    }
}
