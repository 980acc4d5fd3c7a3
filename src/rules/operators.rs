//! The operators. Null is unknown, as in SQL: arithmetic and comparisons with it give null.

use std::cmp::Ordering;

use rumormq_mqtt::topic::{Topic, TopicFilter};

use super::{RuleFailure, Value};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SqlOperator {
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

impl SqlOperator {
    /// Returns whether this left operand decides the result.
    pub fn is_short_circuited_by(self, left: &Value) -> bool {
        matches!((self, left), (SqlOperator::Or, Value::Bool(true)) | (SqlOperator::And, Value::Bool(false)))
    }

    /// Returns whether it calculates or joins, and so never gives true or false.
    pub fn is_arithmetic(self) -> bool {
        use SqlOperator::{Add, Divide, Multiply, Quotient, Remainder, Subtract};
        matches!(self, Add | Subtract | Multiply | Divide | Quotient | Remainder)
    }

    pub fn apply(self, left: &Value, right: &Value) -> Result<Value, RuleFailure> {
        let ordered = |holds: fn(Ordering) -> bool| Ok(order(left, right).map(holds).into());
        match self {
            SqlOperator::Or | SqlOperator::And => {
                let (truths, deciding) = ([truth(left)?, truth(right)?], self == SqlOperator::Or);
                let undecided = (!truths.contains(&None)).then_some(!deciding);
                Ok(if truths.contains(&Some(deciding)) { Some(deciding) } else { undecided }.into())
            }
            _ if left.is_null() || right.is_null() => Ok(Value::Null),
            SqlOperator::Equal | SqlOperator::Unequal => {
                Ok((are_equal(left, right) == (self == SqlOperator::Equal)).into())
            }
            SqlOperator::Less => ordered(Ordering::is_lt),
            SqlOperator::AtMost => ordered(Ordering::is_le),
            SqlOperator::Greater => ordered(Ordering::is_gt),
            SqlOperator::AtLeast => ordered(Ordering::is_ge),
            SqlOperator::Matches => {
                let (topic, filter) = (left.to_text()?, TopicFilter::parse(&right.to_text()?));
                Ok(Topic::new(&topic)
                    .ok()
                    .zip(filter.ok())
                    .is_some_and(|(topic, it)| it.matches(topic))
                    .into())
            }
            SqlOperator::Add if left.as_bytes().or(right.as_bytes()).is_some() => {
                Value::of_parts([&*left.to_bytes()?, &*right.to_bytes()?])
            }
            _ => self.calculate(&number(left)?, &number(right)?),
        }
    }

    fn calculate(self, left: &Value, right: &Value) -> Result<Value, RuleFailure> {
        let (one, other) = (left.as_float().unwrap_or_default(), right.as_float().unwrap_or_default());
        if other == 0.0
            && matches!(self, SqlOperator::Divide | SqlOperator::Quotient | SqlOperator::Remainder)
        {
            return Err("division by zero".into());
        }
        let whole = match (self, left, right) {
            (SqlOperator::Add, Value::Int(one), Value::Int(other)) => one.checked_add(*other),
            (SqlOperator::Subtract, Value::Int(one), Value::Int(other)) => one.checked_sub(*other),
            (SqlOperator::Multiply, Value::Int(one), Value::Int(other)) => one.checked_mul(*other),
            (SqlOperator::Quotient, Value::Int(one), Value::Int(other)) => one.checked_div(*other),
            (SqlOperator::Remainder, Value::Int(one), Value::Int(other)) => one.checked_rem(*other),
            (SqlOperator::Add, ..) => return Value::finite(one + other),
            (SqlOperator::Subtract, ..) => return Value::finite(one - other),
            (SqlOperator::Multiply, ..) => return Value::finite(one * other),
            (SqlOperator::Quotient, ..) => return whole((one / other).trunc()),
            (SqlOperator::Remainder, ..) => return Value::finite(one % other),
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
