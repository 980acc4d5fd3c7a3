//! Functions of bytes.

use base64::Engine;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD, URL_SAFE, URL_SAFE_NO_PAD};

use super::{FunctionResult, SqlFunctionCall};
use crate::{ROW_BYTES_MAX, RuleFailure, RuleInput, Value, sparkplug};

pub fn base64_encode(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let engine = match (has_option(call, "urlsafe")?, has_option(call, "no_padding")?) {
        (false, false) => STANDARD,
        (false, true) => STANDARD_NO_PAD,
        (true, false) => URL_SAFE,
        (true, true) => URL_SAFE_NO_PAD,
    };
    Value::of_parts([engine.encode(call.bytes(0)?).as_bytes()])
}

pub fn base64_decode(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let engine = if has_option(call, "urlsafe")? { URL_SAFE_NO_PAD } else { STANDARD_NO_PAD };
    let digits: String = call.text(0)?.split_whitespace().collect();
    engine
        .decode(digits.trim_end_matches('='))
        .map(|bytes| Value::of_bytes(&bytes))
        .map_err(|_| "it is no Base64".into())
}

fn has_option(call: &SqlFunctionCall<'_>, option: &str) -> Result<bool, RuleFailure> {
    let given = |index| call.keyword_argument(index, &["", "urlsafe", "no_padding"]);
    Ok([given(1)?, given(2)?].contains(&option))
}

pub fn bin2hexstr(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let prefix = if call.has_argument(1) { call.bytes(1)? } else { Default::default() };
    Value::of_parts([&*prefix, hex::encode_upper(call.bytes(0)?).as_bytes()])
}

pub fn sqlserver_bin2hexstr(call: &SqlFunctionCall<'_>) -> FunctionResult {
    Value::of_parts([b"0x", hex::encode_upper(call.bytes(0)?).as_bytes()])
}

pub fn hexstr2bin(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (digits, prefix) =
        (call.bytes(0)?, if call.has_argument(1) { call.bytes(1)? } else { Default::default() });
    let bytes = digits.strip_prefix(&*prefix).and_then(|digits| hex::decode(digits).ok());
    bytes.map(|bytes| Value::of_bytes(&bytes)).ok_or_else(|| "it is not pairs of hexadecimal digits".into())
}

/// Takes `(bytes, length)`, or `(bytes, start, length, type, signedness, order)` with bits counted from 1.
pub fn subbits(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let bytes = call.bytes(0)?;
    let (start, length) =
        if call.has_argument(2) { (call.count(1)?, call.count(2)?) } else { (1, call.count(1)?) };
    let start = start.checked_sub(1).ok_or("bits count from 1, and the start is 0")?;
    let Some(left @ 1..) = (8 * bytes.len()).checked_sub(start) else { return Ok(Value::Null) };
    let length = length.min(left);
    let bit = |at: usize| bytes[(start + at) / 8] >> (7 - (start + at) % 8) & 1;
    // Each piece has eight bits, but the last may have fewer.
    let piece = |from: usize| {
        ((from..length.min(from + 8)).fold(0, |byte, at| byte << 1 | bit(at)), (length - from).min(8))
    };
    let pieces = (0..length).step_by(8).map(piece);
    let kind = call.keyword_argument(3, &["integer", "float", "bits"])?;
    if kind == "bits" {
        return Ok(Value::of_bytes(&pieces.map(|(byte, _)| byte).collect::<Vec<_>>()));
    }
    if !(1..=64).contains(&length) {
        return Err("a number has 1 to 64 bits".into());
    }
    let append = |number: u64, (byte, bits): (u8, usize)| number << bits | u64::from(byte);
    let number = if call.keyword_argument(5, &["big", "little"])? == "big" {
        pieces.fold(0, append)
    } else {
        pieces.rev().fold(0, append)
    };
    let is_negative =
        call.keyword_argument(4, &["unsigned", "signed"])? == "signed" && number >> (length - 1) == 1;
    match (kind, length) {
        ("integer", _) => Ok(Value::Int(i128::from(number) - (i128::from(is_negative) << length))),
        (_, 16) => Value::finite(f16_bits_to_f64(number)),
        (_, 32) => Value::finite(f32::from_bits(number as u32).into()),
        (_, 64) => Value::finite(f64::from_bits(number)),
        _ => Err("a float has 16, 32 or 64 bits".into()),
    }
}

/// Returns the value of IEEE 754's binary16.
fn f16_bits_to_f64(bits: u64) -> f64 {
    let (sign, fraction) = (if bits >> 15 == 1 { -1.0 } else { 1.0 }, (bits & 0x3ff) as f64);
    match (bits >> 10 & 0x1f) as i32 {
        0 => sign * fraction * 2f64.powi(-24),
        31 => f64::NAN,
        exponent => sign * (1024.0 + fraction) * 2f64.powi(exponent - 25),
    }
}

pub(super) fn spb_decode(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let birth = call.input.and_then(RuleInput::sparkplug_birth);
    let json = sparkplug::to_json(&call.bytes(0)?, birth.as_deref(), ROW_BYTES_MAX).map_err(RuleFailure)?;
    let json = call.charge_expansion_budget(json.into())?;
    Value::parse_json(json.as_bytes().unwrap_or_default()).map_err(|error| RuleFailure(error.to_string()))
}
