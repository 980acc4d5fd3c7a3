//! The operators. Null is unknown, as in SQL: arithmetic and comparisons with it give null.

use std::cmp::Ordering;

use super::{RuleFailure, Value};
use crate::topic::{Topic, TopicFilter};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operator {
    Or,
    And,
    Equal,
    Unequal,
    Less,
    AtMost,
    Greater,
    AtLeast,
    /// The topic on the left matches the filter on the right.
    Matches,
    Add,
    Subtract,
    Multiply,
    Divide,
    Quotient,
    Remainder,
}

impl Operator {
    /// Returns whether this left operand decides the result.
    pub fn is_decided_by(self, left: &Value) -> bool {
        matches!((self, left), (Operator::Or, Value::Bool(true)) | (Operator::And, Value::Bool(false)))
    }

    /// Returns whether it calculates or joins, and so never gives true or false.
    pub fn is_arithmetic(self) -> bool {
        use Operator::{Add, Divide, Multiply, Quotient, Remainder, Subtract};
        matches!(self, Add | Subtract | Multiply | Divide | Quotient | Remainder)
    }

    pub fn apply(self, left: &Value, right: &Value) -> Result<Value, RuleFailure> {
        let ordered = |holds: fn(Ordering) -> bool| Ok(order(left, right).map(holds).into());
        match self {
            Operator::Or | Operator::And => {
                let (truths, deciding) = ([truth(left)?, truth(right)?], self == Operator::Or);
                let undecided = (!truths.contains(&None)).then_some(!deciding);
                Ok(if truths.contains(&Some(deciding)) { Some(deciding) } else { undecided }.into())
            }
            _ if left.is_null() || right.is_null() => Ok(Value::Null),
            Operator::Equal | Operator::Unequal => {
                Ok((are_equal(left, right) == (self == Operator::Equal)).into())
            }
            Operator::Less => ordered(Ordering::is_lt),
            Operator::AtMost => ordered(Ordering::is_le),
            Operator::Greater => ordered(Ordering::is_gt),
            Operator::AtLeast => ordered(Ordering::is_ge),
            Operator::Matches => {
                let (topic, filter) = (left.to_text()?, TopicFilter::parse(&right.to_text()?));
                Ok(Topic::new(&topic)
                    .ok()
                    .zip(filter.ok())
                    .is_some_and(|(topic, it)| it.matches(topic))
                    .into())
            }
            Operator::Add if left.as_bytes().or(right.as_bytes()).is_some() => {
                Value::of_parts([&*left.to_bytes()?, &*right.to_bytes()?])
            }
            _ => self.calculate(&number(left)?, &number(right)?),
        }
    }

    fn calculate(self, left: &Value, right: &Value) -> Result<Value, RuleFailure> {
        let (one, other) = (left.as_float().unwrap_or_default(), right.as_float().unwrap_or_default());
        if other == 0.0 && matches!(self, Operator::Divide | Operator::Quotient | Operator::Remainder) {
            return Err("division by zero".into());
        }
        let whole = match (self, left, right) {
            (Operator::Add, Value::Int(one), Value::Int(other)) => one.checked_add(*other),
            (Operator::Subtract, Value::Int(one), Value::Int(other)) => one.checked_sub(*other),
            (Operator::Multiply, Value::Int(one), Value::Int(other)) => one.checked_mul(*other),
            (Operator::Quotient, Value::Int(one), Value::Int(other)) => one.checked_div(*other),
            (Operator::Remainder, Value::Int(one), Value::Int(other)) => one.checked_rem(*other),
            (Operator::Add, ..) => return Value::finite(one + other),
            (Operator::Subtract, ..) => return Value::finite(one - other),
            (Operator::Multiply, ..) => return Value::finite(one * other),
            (Operator::Quotient, ..) => return whole((one / other).trunc()),
            (Operator::Remainder, ..) => return Value::finite(one % other),
            _ => return Value::finite(one / other),
        };
        whole.map(Value::Int).ok_or_else(|| "the result is too large".into())
    }
}

/// Returns a number without a fraction as a whole one.
pub(super) fn whole(number: f64) -> Result<Value, RuleFailure> {
    (number.abs() < i128::MAX as f64)
        .then_some(Value::Int(number as i128))
        .ok_or_else(|| "the result is too large".into())
}

/// Returns a number, or the number that a text spells.
pub(super) fn number(value: &Value) -> Result<Value, RuleFailure> {
    value.to_number().ok_or_else(|| value.is_no("a number"))
}

/// Returns the truth of a condition, or `None` for null.
pub(super) fn truth(value: &Value) -> Result<Option<bool>, RuleFailure> {
    match value {
        Value::Null => Ok(None),
        Value::Bool(truth) => Ok(Some(*truth)),
        other => Err(other.is_no("true or false")),
    }
}

/// Returns whether two values are equal. A text equals the number or the truth that it spells.
pub(super) fn are_equal(left: &Value, right: &Value) -> bool {
    match (left, right) {
        (Value::Bool(truth), Value::Text(text)) | (Value::Text(text), Value::Bool(truth)) => {
            text.parse() == Ok(*truth)
        }
        _ => order(left, right).map_or_else(|| left == right, Ordering::is_eq),
    }
}

fn order(left: &Value, right: &Value) -> Option<Ordering> {
    if let Some((left, right)) = left.as_bytes().zip(right.as_bytes()) {
        return Some(left.cmp(right));
    }
    match (left.to_number()?, right.to_number()?) {
        (Value::Int(left), Value::Int(right)) => Some(left.cmp(&right)),
        (left, right) => left.as_float()?.partial_cmp(&right.as_float()?),
    }
}
