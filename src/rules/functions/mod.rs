//! The functions, with EMQX's arguments and results. Most give null if an argument is null.

mod binary;
mod catalog;
mod collections;
mod compression;
mod date_parsing;
mod hashes;
mod numbers;
mod sprintf;
#[cfg(test)]
mod tests;
mod text;
pub mod time;

use std::borrow::Cow;
use std::cell::Cell;
use std::fmt;
use std::ops::RangeInclusive;

use catalog::FUNCTIONS;
pub(super) use catalog::IS_NULL;
pub(super) use collections::{decode_if_json_string, element};
use regex_lite::Regex;

use super::{RowId, RuleFailure, RuleInput, Value, most_similar_name, operators};

type FunctionResult = Result<Value, RuleFailure>;

/// The most bytes that functions which expand their arguments make, for one rule and one message.
pub(super) const FUNCTION_EXPANSION_BYTES_MAX: usize = 256 << 20;

/// A function.
pub(super) struct SqlFunction {
    pub name: &'static str,
    arguments: RangeInclusive<usize>,
    /// Whether it is called with arguments that are null.
    pub takes_null: bool,
    /// Whether its result can be true or false.
    pub may_give_truth: bool,
    /// Whether its result depends on the time or the row. Whether it fails does not.
    pub varies: bool,
    run: fn(&SqlFunctionCall<'_>) -> FunctionResult,
}

/// The arguments of one call.
pub(super) struct SqlFunctionCall<'a> {
    pub arguments: &'a [Value],
    pub regex: Option<&'a Regex>,
    pub now_ns: u64,
    /// The row for which it is called.
    pub row: RowId,
    /// The byte of the statement at which the call stands.
    pub at: usize,
    /// The rest of [`FUNCTION_EXPANSION_BYTES_MAX`].
    pub expansion_left: &'a Cell<usize>,
    /// The message, unless the arguments are constants.
    pub input: Option<&'a RuleInput<'a>>,
}

/// Returns the function with this name, if it takes so many arguments.
pub(super) fn find_sql_function(name: &str, count: usize) -> Result<&'static SqlFunction, String> {
    let Some(function) = FUNCTIONS.iter().find(|function| function.name.eq_ignore_ascii_case(name)) else {
        let known =
            most_similar_name(name, FUNCTIONS.iter().map(|function| function.name)).unwrap_or_default();
        return Err(match strsim::jaro_winkler(&name.to_lowercase(), known) > 0.85 {
            true => format!("there is no function {name}: did you mean {known}?"),
            false => format!("there is no function {name}: docs/reference/rules.md lists all"),
        });
    };
    match (*function.arguments.start(), *function.arguments.end()) {
        _ if function.arguments.contains(&count) => Ok(function),
        (1, 1) => Err(format!("{name} takes 1 argument, not {count}")),
        (least, most) if least == most => Err(format!("{name} takes {least} arguments, not {count}")),
        (least, most) => Err(format!("{name} takes {least} to {most} arguments, not {count}")),
    }
}

impl SqlFunction {
    /// Returns whether its second argument is a regular expression.
    pub fn takes_regex(&self) -> bool {
        self.name.starts_with("regex_")
    }

    pub fn call(&self, call: &SqlFunctionCall<'_>) -> FunctionResult {
        if !self.takes_null && call.arguments.iter().any(Value::is_null) {
            return Ok(Value::Null);
        }
        (self.run)(call).map_err(|RuleFailure(reason)| RuleFailure(format!("{}: {reason}", self.name)))
    }
}

impl fmt::Debug for SqlFunction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

impl SqlFunctionCall<'_> {
    /// Returns an argument, or null if the call has fewer.
    fn value(&self, index: usize) -> &Value {
        self.arguments.get(index).unwrap_or(&Value::Null)
    }

    fn has_argument(&self, index: usize) -> bool {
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

    fn float(&self, index: usize) -> Result<f64, RuleFailure> {
        Ok(operators::number(self.value(index))?.as_float().unwrap_or_default())
    }

    fn count(&self, index: usize) -> Result<usize, RuleFailure> {
        usize::try_from(self.int(index)?).map_err(|_| "a position or a length is out of range".into())
    }

    fn array(&self, index: usize) -> Result<std::sync::Arc<[Value]>, RuleFailure> {
        match decode_if_json_string(self.value(index)) {
            Value::Array(elements) => Ok(elements),
            _ => Err(self.value(index).is_no("an array")),
        }
    }

    /// Returns an argument that is one of these words, or the first word if the call has fewer.
    fn keyword_argument(&self, index: usize, words: &[&'static str]) -> Result<&'static str, RuleFailure> {
        let given = if self.has_argument(index) { self.text(index)? } else { words[0].into() };
        let found = words.iter().copied().find(|word| *word == given);
        found.ok_or_else(|| RuleFailure(format!("argument {} is none of {words:?}", index + 1)))
    }

    /// Counts a result that can be far longer than the arguments, so that a short message cannot cause long work.
    fn charge_expansion_budget(&self, result: Value) -> FunctionResult {
        let left = self.expansion_left.get().checked_sub(result.as_bytes().map_or(0, <[u8]>::len));
        self.expansion_left.set(left.unwrap_or(0));
        let too_much = || {
            RuleFailure(format!(
                "the rule makes more than {} MiB of one message",
                FUNCTION_EXPANSION_BYTES_MAX >> 20
            ))
        };
        left.map(|_| result).ok_or_else(too_much)
    }
}
