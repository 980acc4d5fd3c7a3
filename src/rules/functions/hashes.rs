//! Hashes, and the random values that are hashes of a row's identifier.

use md5::{Digest, Md5};
use ring::digest::{self, Algorithm, SHA256};

use super::{FunctionResult, SqlFunctionCall};
use crate::{RuleFailure, Value};

pub fn md5(call: &SqlFunctionCall<'_>) -> FunctionResult {
    Ok(hex::encode(Md5::digest(call.bytes(0)?)).into())
}

pub fn sha(call: &SqlFunctionCall<'_>, algorithm: &'static Algorithm) -> FunctionResult {
    Ok(hex::encode(digest::digest(algorithm, &call.bytes(0)?)).into())
}

pub fn hash_to_range(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (least, size) = range_start_and_len(call)?;
    Ok(Value::Int(least + big_endian_remainder(digest::digest(&SHA256, &call.bytes(0)?).as_ref(), size)))
}

pub fn map_to_range(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (least, size) = range_start_and_len(call)?;
    let place = match call.value(0).as_bytes() {
        Some(bytes) => big_endian_remainder(bytes, size),
        None => call.int(0)?.rem_euclid(size),
    };
    Ok(Value::Int(least + place))
}

/// Returns the least number of the range in the second and third argument, and how many numbers it has.
fn range_start_and_len(call: &SqlFunctionCall<'_>) -> Result<(i128, i128), RuleFailure> {
    let least = call.int(1)?;
    let span = call.int(2)?.checked_sub(least).and_then(|span| u64::try_from(span).ok());
    Ok((least, i128::from(span.ok_or("the range is empty, or has more than 2^64 numbers")?) + 1))
}

/// Returns the remainder of a big-endian number.
fn big_endian_remainder(number: &[u8], divisor: i128) -> i128 {
    number.iter().fold(0, |rest, byte| (rest << 8 | i128::from(*byte)) % divisor)
}

pub fn random(call: &SqlFunctionCall<'_>) -> FunctionResult {
    const BITS: u32 = f64::MANTISSA_DIGITS;
    Ok(Value::Float((repeatable_random_bits(call) >> (128 - BITS)) as f64 / (1u64 << BITS) as f64))
}

/// Returns a UUID with the version and variant of RFC 9562, section 5.4.
pub fn uuid_v4(call: &SqlFunctionCall<'_>, hyphen: &str) -> FunctionResult {
    let digits =
        format!("{:032x}", repeatable_random_bits(call) & !(0xf << 76 | 0b11 << 62) | 4 << 76 | 0b10 << 62);
    Ok([0..8, 8..12, 12..16, 16..20, 20..32].map(|group| &digits[group]).join(hyphen).into())
}

/// Returns bits that differ for each row and each call in a statement, and are the same when a row is made again.
fn repeatable_random_bits(call: &SqlFunctionCall<'_>) -> u128 {
    let hash = digest::digest(&SHA256, format!("{} {}", call.row, call.at).as_bytes());
    hash.as_ref().iter().fold(0, |bits, byte| bits << 8 | u128::from(*byte))
}
