//! Functions that convert and round.

use super::{Call, Outcome};
use crate::rules::Value;
use crate::rules::operators::{number, whole};

pub fn str(call: &Call<'_>) -> Outcome {
    let Value::Float(number) = call.value(0) else { return Ok(Value::of_bytes(&call.bytes(0)?)) };
    let text = format!("{number:.10}");
    let text = text.trim_end_matches('0');
    Ok(if text.ends_with('.') { format!("{text}0").into() } else { text.into() })
}

pub fn rounded(call: &Call<'_>, round: fn(f64) -> f64) -> Outcome {
    match number_of(call.value(0))? {
        Value::Float(number) => whole(round(number)),
        other => Ok(other),
    }
}

pub fn abs(call: &Call<'_>) -> Outcome {
    Ok(match number_of(call.value(0))? {
        Value::Float(number) => Value::Float(number.abs()),
        Value::Int(number) => Value::Int(number.saturating_abs()),
        other => other,
    })
}

pub fn float(call: &Call<'_>) -> Outcome {
    let number = number_of(call.value(0))?.as_float().unwrap_or_default();
    if !call.has(1) {
        return Value::finite(number);
    }
    Value::finite(format!("{number:.*}", call.count(1)?.min(253)).parse().unwrap_or(number))
}

fn number_of(value: &Value) -> Outcome {
    if let Value::Bool(truth) = value { Ok(u64::from(*truth).into()) } else { number(value) }
}
