//! Functions that convert, round and shift.

use super::{FunctionResult, SqlFunctionCall};
use crate::operators::{number, whole};
use crate::{RuleFailure, Value};

/// The most decimals of a number in a text.
pub const FORMATTED_DECIMALS_MAX: usize = 253;

pub fn str(value: &Value) -> FunctionResult {
    let Value::Float(number) = value else { return Ok(Value::of_bytes(&value.to_bytes()?)) };
    Ok(trim_fraction_zeros(&format!("{number:.10}")))
}

pub fn str_utf8(call: &SqlFunctionCall<'_>) -> FunctionResult {
    Ok((*str(call.value(0))?.to_text()?).into())
}

pub fn str_utf16_le(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let bytes: Vec<u8> = str(call.value(0))?.to_text()?.encode_utf16().flat_map(u16::to_le_bytes).collect();
    Value::of_parts([&*bytes])
}

pub fn float2str(call: &SqlFunctionCall<'_>) -> FunctionResult {
    Ok(trim_fraction_zeros(&format_fixed_point(call.float(0)?, call.count(1)?.min(FORMATTED_DECIMALS_MAX))))
}

/// Returns the inverse hyperbolic sine. `f64::asinh` calls `hypot`, with which the packages would need glibc 2.35.
pub fn asinh(number: f64) -> f64 {
    let (size, inverse) = (number.abs(), number.abs().recip());
    (size + size / ((1.0 + inverse * inverse).sqrt() + inverse)).ln_1p().copysign(number)
}

/// Returns a number with so many decimals. A half is rounded away from zero, as in Erlang.
pub fn format_fixed_point(number: f64, decimals: usize) -> String {
    if decimals == 0 {
        return format!("{:.0}", number.round());
    }
    if (number.abs() * 2f64.powi(decimals as i32 + 1)) % 2.0 != 1.0 {
        return format!("{number:.decimals$}");
    }
    // All digits of such a half end with 25 or 75.
    let exact = format!("{number:.*}", decimals + 1);
    format!("{}{}", &exact[..exact.len() - 2], if exact.ends_with("25") { 3 } else { 8 })
}

/// Removes the zeros at the end of a fraction, but for its first digit.
fn trim_fraction_zeros(number: &str) -> Value {
    let text = if number.contains('.') { number.trim_end_matches('0') } else { number };
    if text.ends_with('.') { format!("{text}0").into() } else { text.into() }
}

pub fn bool(call: &SqlFunctionCall<'_>) -> FunctionResult {
    match call.value(0) {
        Value::Bool(truth) => Some(*truth),
        Value::Text(text) => text.parse().ok(),
        other => other.as_float().filter(|number| [0.0, 1.0].contains(number)).map(|number| number == 1.0),
    }
    .map(Value::Bool)
    .ok_or("it is none of true, false, 1 and 0".into())
}

/// Applies a function of mathematics.
pub fn apply_float_function(call: &SqlFunctionCall<'_>, function: fn(f64) -> f64) -> FunctionResult {
    Value::finite(function(call.float(0)?))
}

/// Shifts to the left, or to the right if `bits` is negative.
pub fn shift_bits_left(number: i128, bits: i128) -> FunctionResult {
    let distance = bits.unsigned_abs().min(127) as u32;
    if bits < 0 || number == 0 {
        return Ok(Value::Int(number >> distance));
    }
    let result = Some(number << distance).filter(|result| bits < 128 && result >> distance == number);
    result.map(Value::Int).ok_or_else(|| RuleFailure::from("the result is too large"))
}

pub fn rounded(call: &SqlFunctionCall<'_>, round: fn(f64) -> f64) -> FunctionResult {
    match number_of(call.value(0))? {
        Value::Float(number) => whole(round(number)),
        other => Ok(other),
    }
}

pub fn abs(call: &SqlFunctionCall<'_>) -> FunctionResult {
    Ok(match number_of(call.value(0))? {
        Value::Float(number) => Value::Float(number.abs()),
        Value::Int(number) => Value::Int(number.saturating_abs()),
        other => other,
    })
}

pub fn float(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let number = number_of(call.value(0))?.as_float().unwrap_or_default();
    if !call.has_argument(1) {
        return Value::finite(number);
    }
    Value::finite(
        format!("{number:.*}", call.count(1)?.min(FORMATTED_DECIMALS_MAX)).parse().unwrap_or(number),
    )
}

fn number_of(value: &Value) -> FunctionResult {
    if let Value::Bool(truth) = value { Ok(u64::from(*truth).into()) } else { number(value) }
}
