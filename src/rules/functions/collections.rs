//! Functions of arrays and objects.

use std::sync::Arc;

use smol_str::SmolStr;

use super::{FunctionResult, SqlFunctionCall};
use crate::evaluation::set_field_at_path;
use crate::operators::are_equal;
use crate::syntax::EXPRESSION_DEPTH_MAX;
use crate::{ObjectFields, RuleFailure, Value};

/// Returns the value that a path enters: a text that is JSON stands for its content.
pub fn decode_if_json_string(value: &Value) -> Value {
    match value {
        Value::Text(text) => Value::parse_json(text.as_bytes()).unwrap_or_else(|_| value.clone()),
        other => other.clone(),
    }
}

/// Returns the element with this index, counted from 1, or from -1 at the end. Beyond the array it is null.
pub fn element(elements: &[Value], index: i128) -> FunctionResult {
    let at = match index {
        0 => return Err("arrays count from 1, and the index is 0".into()),
        1.. => index - 1,
        _ => index.saturating_add(elements.len() as i128),
    };
    Ok(usize::try_from(at).ok().and_then(|at| elements.get(at)).cloned().unwrap_or_default())
}

pub fn json_decode(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let Some(json) = call.value(0).as_bytes() else { return Ok(call.value(0).clone()) };
    Value::parse_json(json).map_err(|error| RuleFailure(format!("it is no JSON: {error}")))
}

pub fn length(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let length = match call.value(0) {
        Value::Array(elements) => elements.len(),
        Value::Object(fields) => fields.len(),
        Value::Text(text) => text.chars().count(),
        Value::Binary(bytes) => bytes.len(),
        other => return Err(other.is_no("an array")),
    };
    Ok((length as u64).into())
}

pub fn contains(call: &SqlFunctionCall<'_>) -> FunctionResult {
    Ok(call.array(1)?.iter().any(|element| are_equal(element, call.value(0))).into())
}

pub fn is_empty(call: &SqlFunctionCall<'_>) -> FunctionResult {
    match decode_if_json_string(call.value(0)) {
        Value::Array(elements) => Ok(elements.is_empty().into()),
        Value::Object(fields) => Ok(fields.is_empty().into()),
        _ => Err(call.value(0).is_no("an array or an object")),
    }
}

/// Takes `([start,] length, array)` with elements counted from 1.
pub fn sublist(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (start, length) = if call.has_argument(2) { (call.count(0)?, 1) } else { (1, 0) };
    let skipped = start.checked_sub(1).ok_or("arrays count from 1, and the start is 0")?;
    Ok(call.array(length + 1)?.iter().skip(skipped).take(call.count(length)?).cloned().collect())
}

/// Returns the first argument that is not missing.
pub fn first_present_argument(call: &SqlFunctionCall<'_>, is_missing: fn(&Value) -> bool) -> FunctionResult {
    let candidates = if let [Value::Array(elements)] = call.arguments { elements } else { call.arguments };
    Ok(candidates.iter().find(|value| !is_missing(value)).cloned().unwrap_or_default())
}

pub fn get_at_path(call: &SqlFunctionCall<'_>, path: &[SmolStr]) -> FunctionResult {
    let step = |value: Value, key: &SmolStr| match decode_if_json_string(&value) {
        Value::Object(fields) => fields.get(key).cloned(),
        _ => None,
    };
    let found = path.iter().try_fold(call.value(1).clone(), step);
    Ok(found.filter(|found| !found.is_null()).unwrap_or_else(|| call.value(2).clone()))
}

pub fn put_at_path(call: &SqlFunctionCall<'_>, path: &[SmolStr]) -> FunctionResult {
    let mut fields = Arc::unwrap_or_clone(to_object_fields(call.value(2))?);
    set_field_at_path(&mut fields, path, call.value(1).clone());
    Ok(fields.into())
}

pub fn map_to_entries(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let entry = |(key, value): (&SmolStr, &Value)| {
        Value::object([("key", Value::Text(key.clone())), ("value", value.clone())])
    };
    Ok(to_object_fields(call.value(0))?.iter().map(entry).collect())
}

pub fn to_object_fields(value: &Value) -> Result<Arc<ObjectFields>, RuleFailure> {
    match decode_if_json_string(value) {
        Value::Object(fields) => Ok(fields),
        Value::Null => Ok(Arc::default()),
        _ => Err(value.is_no("an object")),
    }
}

/// Returns the names between the dots of the first argument.
pub fn dotted_path_argument(call: &SqlFunctionCall<'_>) -> Result<Vec<SmolStr>, RuleFailure> {
    Ok(call.text(0)?.splitn(EXPRESSION_DEPTH_MAX, '.').map(SmolStr::from).collect())
}

/// Returns the names in the first argument, which is one name or an array of them.
pub fn key_list_argument(call: &SqlFunctionCall<'_>) -> Result<Vec<SmolStr>, RuleFailure> {
    let names = if let Value::Array(names) = call.value(0) { names } else { &call.arguments[..1] };
    if !(1..=EXPRESSION_DEPTH_MAX).contains(&names.len()) {
        return Err(RuleFailure(format!("a path has 1 to {EXPRESSION_DEPTH_MAX} names")));
    }
    names.iter().map(|name| name.to_text().map(SmolStr::from)).collect()
}
