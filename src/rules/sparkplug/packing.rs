//! Reads a payload, which Eclipse Tahu may have compressed into the body of another.

use std::io::Read;

use flate2::bufread::{MultiGzDecoder, ZlibDecoder};
use prost::Message;

use super::schema::SparkplugPayload;

/// The `uuid` of a payload whose body is the real one.
const SPARKPLUG_COMPRESSED_UUID: &str = "SPBV1.0_COMPRESSED";

/// Returns a payload and its size, both after unpacking. Fails if it has more than `most` bytes.
pub(super) fn decode(bytes: &[u8], most: usize) -> Result<(SparkplugPayload, usize), String> {
    let outer = decode_plain(bytes, most)?;
    if !is_compressed(&outer) {
        return Ok((outer, bytes.len()));
    }
    let algorithm = outer.metrics.iter().find(|metric| metric.name.as_deref() == Some("algorithm"));
    let algorithm = algorithm.and_then(|metric| metric.string_value.as_deref()).unwrap_or("DEFLATE");
    let body = outer.body.as_deref().unwrap_or_default();
    let reader: Box<dyn Read> = match &*algorithm.to_ascii_uppercase() {
        "GZIP" => Box::new(MultiGzDecoder::new(body)),
        "DEFLATE" => Box::new(ZlibDecoder::new(body)),
        _ => return Err("its compression is neither GZIP nor DEFLATE".to_owned()),
    };
    let mut plain = Vec::new();
    let read = reader.take(most as u64 + 1).read_to_end(&mut plain);
    read.map_err(|error| format!("its body cannot be unpacked: {error}"))?;
    match decode_plain(&plain, most)? {
        inner if is_compressed(&inner) => Err("it is compressed twice".to_owned()),
        inner => Ok((inner, plain.len())),
    }
}

fn decode_plain(bytes: &[u8], most: usize) -> Result<SparkplugPayload, String> {
    if bytes.len() > most {
        return Err(format!("it has more than {} KiB", most >> 10));
    }
    SparkplugPayload::decode(bytes).map_err(|_| "it is no payload of Sparkplug B".to_owned())
}

fn is_compressed(payload: &SparkplugPayload) -> bool {
    payload.uuid.as_deref() == Some(SPARKPLUG_COMPRESSED_UUID)
}
