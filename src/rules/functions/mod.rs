//! The functions, with EMQX's arguments and results. Most give null if an argument is null.

mod binary;
mod collections;
mod numbers;
mod text;
pub mod time;

use std::borrow::Cow;
use std::fmt;
use std::ops::RangeInclusive;

pub(super) use collections::{element, entered};
use regex_lite::Regex;

use super::{RuleFailure, Value, nearest, operators};

type Outcome = Result<Value, RuleFailure>;

/// A function.
pub(super) struct Function {
    pub name: &'static str,
    arguments: RangeInclusive<usize>,
    /// Whether it is called with arguments that are null.
    takes_null: bool,
    run: fn(&Call<'_>) -> Outcome,
}

/// The arguments of one call.
pub(super) struct Call<'a> {
    pub arguments: &'a [Value],
    pub regex: Option<&'a Regex>,
    pub now_ns: u64,
}

pub(super) const IS_NULL: Function = lenient("is_null", 1..=1, |call| Ok(call.value(0).is_null().into()));

static FUNCTIONS: [Function; 44] = [
    strict("json_decode", 1..=1, collections::json_decode),
    lenient("json_encode", 1..=1, |call| Ok(Value::of_bytes(&call.value(0).to_json()?))),
    strict("is_json", 1..=1, |call| Ok(Value::parse_json(&call.bytes(0)?).is_ok().into())),
    strict("nth", 2..=2, |call| element(&call.array(1)?, call.int(0)?)),
    strict("first", 1..=1, |call| element(&call.array(0)?, 1)),
    strict("last", 1..=1, |call| element(&call.array(0)?, -1)),
    strict("length", 1..=1, collections::length),
    strict("contains", 2..=2, collections::contains),
    lenient("map_get", 2..=3, collections::map_get),
    lenient("map_put", 3..=3, collections::map_put),
    strict("map_to_entries", 1..=1, collections::map_to_entries),
    strict("split", 1..=3, text::split),
    strict("tokens", 2..=3, text::tokens),
    strict("concat", 1..=100, text::concat),
    strict("upper", 1..=1, |call| Ok(call.text(0)?.to_uppercase().into())),
    strict("lower", 1..=1, |call| Ok(call.text(0)?.to_lowercase().into())),
    strict("strlen", 1..=1, |call| Ok((call.text(0)?.chars().count() as u64).into())),
    strict("trim", 1..=2, text::trim),
    strict("substr", 2..=3, text::substr),
    strict("replace", 3..=4, text::replace),
    strict("regex_match", 2..=2, text::regex_match),
    strict("regex_replace", 3..=3, text::regex_replace),
    strict("str", 1..=1, numbers::str),
    strict("int", 1..=1, |call| numbers::rounded(call, f64::floor)),
    strict("floor", 1..=1, |call| numbers::rounded(call, f64::floor)),
    strict("round", 1..=1, |call| numbers::rounded(call, f64::round)),
    strict("ceil", 1..=1, |call| numbers::rounded(call, f64::ceil)),
    strict("abs", 1..=1, numbers::abs),
    strict("float", 1..=2, numbers::float),
    strict("bitand", 2..=2, |call| Ok(Value::Int(call.int(0)? & call.int(1)?))),
    IS_NULL,
    lenient("is_not_null", 1..=1, |call| Ok((!call.value(0).is_null()).into())),
    lenient("is_num", 1..=1, |call| Ok(call.value(0).as_float().is_some().into())),
    lenient("coalesce", 1..=100, collections::coalesce),
    strict("now_timestamp", 0..=1, time::now_timestamp),
    strict("now_rfc3339", 0..=1, time::now_rfc3339),
    strict("unix_ts_to_rfc3339", 1..=2, time::unix_ts_to_rfc3339),
    strict("rfc3339_to_unix_ts", 1..=2, time::rfc3339_to_unix_ts),
    strict("format_date", 3..=4, time::format_date),
    strict("base64_encode", 1..=3, binary::base64_encode),
    strict("base64_decode", 1..=3, binary::base64_decode),
    strict("bin2hexstr", 1..=2, binary::bin2hexstr),
    strict("hexstr2bin", 1..=2, binary::hexstr2bin),
    strict("subbits", 2..=6, binary::subbits),
];

const fn strict(
    name: &'static str,
    arguments: RangeInclusive<usize>,
    run: fn(&Call<'_>) -> Outcome,
) -> Function {
    Function { name, arguments, takes_null: false, run }
}

const fn lenient(
    name: &'static str,
    arguments: RangeInclusive<usize>,
    run: fn(&Call<'_>) -> Outcome,
) -> Function {
    Function { name, arguments, takes_null: true, run }
}

/// Returns the function with this name, if it takes so many arguments.
pub(super) fn find(name: &str, count: usize) -> Result<&'static Function, String> {
    let Some(function) = FUNCTIONS.iter().find(|function| function.name.eq_ignore_ascii_case(name)) else {
        let known = nearest(name, FUNCTIONS.iter().map(|function| function.name)).unwrap_or_default();
        return Err(match strsim::jaro_winkler(&name.to_lowercase(), known) > 0.85 {
            true => format!("there is no function {name}: did you mean {known}?"),
            false => format!("there is no function {name}: docs/rules.md lists all"),
        });
    };
    match (*function.arguments.start(), *function.arguments.end()) {
        _ if function.arguments.contains(&count) => Ok(function),
        (1, 1) => Err(format!("{name} takes 1 argument, not {count}")),
        (least, most) if least == most => Err(format!("{name} takes {least} arguments, not {count}")),
        (least, most) => Err(format!("{name} takes {least} to {most} arguments, not {count}")),
    }
}

impl Function {
    /// Returns whether its second argument is a regular expression.
    pub fn takes_regex(&self) -> bool {
        self.name.starts_with("regex_")
    }

    pub fn call(&self, call: &Call<'_>) -> Outcome {
        if !self.takes_null && call.arguments.iter().any(Value::is_null) {
            return Ok(Value::Null);
        }
        (self.run)(call).map_err(|RuleFailure(reason)| RuleFailure(format!("{}: {reason}", self.name)))
    }
}

impl fmt::Debug for Function {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

impl Call<'_> {
    /// Returns an argument, or null if the call has fewer.
    fn value(&self, index: usize) -> &Value {
        self.arguments.get(index).unwrap_or(&Value::Null)
    }

    fn has(&self, index: usize) -> bool {
        index < self.arguments.len()
    }

    fn text(&self, index: usize) -> Result<Cow<'_, str>, RuleFailure> {
        self.value(index).to_text()
    }

    fn bytes(&self, index: usize) -> Result<Cow<'_, [u8]>, RuleFailure> {
        self.value(index).to_bytes()
    }

    fn int(&self, index: usize) -> Result<i128, RuleFailure> {
        match operators::number(self.value(index))? {
            Value::Int(number) => Ok(number),
            Value::Float(number) if number.fract() == 0.0 => Ok(number as i128),
            other => Err(other.is_no("a whole number")),
        }
    }

    fn count(&self, index: usize) -> Result<usize, RuleFailure> {
        usize::try_from(self.int(index)?).map_err(|_| "a position or a length is out of range".into())
    }

    fn array(&self, index: usize) -> Result<std::sync::Arc<[Value]>, RuleFailure> {
        match entered(self.value(index)) {
            Value::Array(elements) => Ok(elements),
            _ => Err(self.value(index).is_no("an array")),
        }
    }

    /// Returns an argument that is one of these words, or the first word if the call has fewer.
    fn word(&self, index: usize, words: &[&'static str]) -> Result<&'static str, RuleFailure> {
        let given = if self.has(index) { self.text(index)? } else { words[0].into() };
        let found = words.iter().copied().find(|word| *word == given);
        found.ok_or_else(|| RuleFailure(format!("argument {} is none of {words:?}", index + 1)))
    }
}
