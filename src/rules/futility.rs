//! Finds statements that can never give a row.
//!
//! It errs on one side only: an expression is taken to have any value that is not ruled out. No failure is caught in a
//! statement, so a message on which an expression may fail needs no thought: it gives no row either.

use std::cell::Cell;

use rumormq_mqtt::topic::TopicFilter;

use super::functions::{FUNCTION_EXPANSION_BYTES_MAX, SqlFunction, SqlFunctionCall, decode_if_json_string};
use super::mistake::SqlErrorAtOffset;
use super::operators::{SqlOperator, are_equal, truth};
use super::syntax::{Expr, Statement};
use super::{RowId, RuleEvent, RuleFailure, SqlStatementError, Value};

/// The most bytes of a constant that is followed further.
const FOLDED_CONSTANT_BYTES_MAX: usize = 4096;
/// A value of each kind that conditions tell apart. The number stands for all other values.
const SAMPLE_VALUE_PER_KIND: [Value; 4] = [Value::Bool(true), Value::Bool(false), Value::Null, Value::Int(0)];
const ANY_SQL_VALUE: PossibleValues = PossibleValues::Kinds([true; 4]);
const BOOLEAN_OR_NULL: PossibleValues = PossibleValues::Kinds([true, true, true, false]);
const ANY_NON_BOOLEAN: PossibleValues = PossibleValues::Kinds([false, false, true, true]);

/// The values that an expression may have.
#[derive(Clone)]
enum PossibleValues {
    Only(Value),
    /// For each of [`SAMPLE_VALUE_PER_KIND`], whether it may be of that kind.
    Kinds([bool; 4]),
}

/// The values of an expression, or the reason why it fails on every message.
type ForecastResult = Result<PossibleValues, RuleFailure>;

impl Statement {
    /// Returns the reason why the statement never gives a row, with its place in `sql`. `delays` is whether all
    /// publishes to `$delayed/` are known to lose that prefix.
    pub fn futility(&self, sql: &str, delays: bool) -> Option<SqlStatementError> {
        let SqlErrorAtOffset(at, cause) =
            self.unreachable_source_error(delays).or_else(|| SqlStaticAnalyzer::of(self).err())?;
        Some(SqlErrorAtOffset(at, format!("no message can give a row, because {cause}")).within(sql))
    }

    fn unreachable_source_error(&self, delays: bool) -> Option<SqlErrorAtOffset> {
        let causes: Vec<_> = self
            .filters
            .iter()
            .map(|filter| why_filter_never_reaches_rule(filter, delays))
            .collect::<Option<_>>()?;
        causes
            .into_iter()
            .next()
            .filter(|_| self.events.is_empty())
            .map(|cause| SqlErrorAtOffset(self.places.from, cause))
    }
}

/// Returns the reason why the messages that a filter is written for never reach a rule.
pub fn why_filter_never_reaches_rule(filter: &TopicFilter, delays: bool) -> Option<String> {
    let cause = match filter.literal_prefix().next()? {
        "$bridges" => "is a source of EMQX: name the local topics of a [[bridge]]",
        "$delayed" if delays && filter.as_str() != "$delayed" => {
            "is not the topic of a delayed message when that is due: leave out $delayed/SECONDS/"
        }
        _ => return None,
    };
    Some(format!("{:?} {cause}", filter.as_str()))
}

struct SqlStaticAnalyzer {
    columns: Vec<ForecastResult>,
    expansion_left: Cell<usize>,
}

impl SqlStaticAnalyzer {
    /// Checks the clauses in the order in which they run.
    fn of(statement: &Statement) -> Result<(), SqlErrorAtOffset> {
        let mut forecast = SqlStaticAnalyzer {
            columns: Vec::new(),
            expansion_left: Cell::new(FUNCTION_EXPANSION_BYTES_MAX),
        };
        for column in &statement.columns {
            forecast.columns.push(forecast.possible_values_of(&column.expr));
        }
        let Statement { condition, incase, places, outer, columns, .. } = statement;
        forecast
            .check_condition("WHERE", condition.as_ref())
            .map_err(|cause| SqlErrorAtOffset(places.condition, cause))?;
        if let Some(array) = outer.checked_sub(1) {
            forecast.check_array(array).map_err(|cause| SqlErrorAtOffset(columns[array].at, cause))?;
        }
        forecast
            .check_condition("INCASE", incase.as_ref())
            .map_err(|cause| SqlErrorAtOffset(places.incase, cause))?;
        for (column, outlook) in columns.iter().zip(&forecast.columns).skip(*outer) {
            let failure = match outlook {
                Err(failure) => failure.clone(),
                Ok(PossibleValues::Only(value))
                    if column.is_spread()
                        && !matches!(decode_if_json_string(value), Value::Object(_) | Value::Null) =>
                {
                    value.is_no("an object before .*")
                }
                Ok(_) => continue,
            };
            return Err(SqlErrorAtOffset(column.at, format!("this field always fails: {failure}")));
        }
        Ok(())
    }

    fn check_condition(&self, keyword: &str, condition: Option<&Expr>) -> Result<(), String> {
        match condition
            .map_or(Ok(ANY_SQL_VALUE), |condition| self.possible_values_of(condition))
            .map(|it| it.kinds())
        {
            Ok([true, ..]) => Ok(()),
            Ok([_, false, _, true]) => {
                Err(format!("the condition of {keyword} is neither true nor false: compare it with a value"))
            }
            Ok(_) => Err(format!("the condition of {keyword} is never true: change it, or leave it out")),
            Err(failure) => Err(format!("the condition of {keyword} always fails: {failure}")),
        }
    }

    fn check_array(&self, column: usize) -> Result<(), String> {
        match &self.columns[column] {
            Ok(PossibleValues::Only(value)) if matches!(decode_if_json_string(value), Value::Array(items) if !items.is_empty()) => {
                Ok(())
            }
            Ok(PossibleValues::Kinds([.., true])) => Ok(()),
            Ok(_) => Err("this is never an array with elements: name one such as payload.sensors".to_owned()),
            Err(failure) => Err(format!("the array of FOREACH always fails: {failure}")),
        }
    }

    fn possible_values_of(&self, expr: &Expr) -> ForecastResult {
        match expr {
            Expr::Constant(value) => Ok(PossibleValues::Only(value.clone())),
            Expr::Field(name) if !RuleEvent::TRUTH_FIELDS.contains(name) => Ok(ANY_NON_BOOLEAN),
            Expr::Field(_) | Expr::Name(..) | Expr::Item | Expr::Columns(_) => Ok(ANY_SQL_VALUE),
            Expr::Column(index) => self.columns[*index].clone(),
            Expr::Path(root, steps) => {
                self.possible_values_of(root).map(|root| if steps.is_empty() { root } else { ANY_SQL_VALUE })
            }
            Expr::Array(elements) => Ok(values_if_all_constant(&self.all(elements)?)
                .map_or(ANY_NON_BOOLEAN, |values| PossibleValues::of(values.into_iter().collect()))),
            Expr::Not(operand) => {
                let negated =
                    |value: Value| Ok(PossibleValues::Only(truth(&value)?.map(|truth| !truth).into()));
                union_of_possible_values(self.possible_values_of(operand)?.samples().into_iter().map(negated))
            }
            Expr::Chain(first, rest) => {
                rest.iter().try_fold(self.possible_values_of(first)?, |left, (operator, right)| {
                    analyze_operator(*operator, &left, &self.possible_values_of(right))
                })
            }
            Expr::In(operand, list) => self.analyze_in_list(&self.possible_values_of(operand)?, list),
            Expr::Case { subject, branches, otherwise } => {
                self.analyze_case(subject.as_deref(), branches, otherwise)
            }
            Expr::Call(function, arguments, regex, _) => {
                self.call(function, &self.all(arguments)?, regex.as_ref())
            }
        }
    }

    fn all(&self, list: &[Expr]) -> Result<Vec<PossibleValues>, RuleFailure> {
        list.iter().map(|expr| self.possible_values_of(expr)).collect()
    }

    fn analyze_in_list(&self, operand: &PossibleValues, list: &[Expr]) -> ForecastResult {
        let PossibleValues::Only(value) = operand else { return Ok(BOOLEAN_OR_NULL) };
        if value.is_null() {
            return Ok(operand.clone());
        }
        let Some(list) = self.all(list).ok().and_then(|list| values_if_all_constant(&list)) else {
            return Ok(BOOLEAN_OR_NULL);
        };
        Ok(PossibleValues::Only(list.iter().any(|element| are_equal(value, element)).into()))
    }

    fn analyze_case(
        &self,
        subject: Option<&Expr>,
        branches: &[(Expr, Expr)],
        otherwise: &Expr,
    ) -> ForecastResult {
        let subject = subject.map(|subject| self.possible_values_of(subject)).transpose()?;
        let mut reachable = Vec::new();
        for (when, then) in branches {
            let when = self.possible_values_of(when);
            let chosen = subject
                .as_ref()
                .map_or(when.clone(), |subject| analyze_operator(SqlOperator::Equal, subject, &when));
            match chosen.map(|chosen| chosen.kinds()) {
                Ok([true, false, false, _]) => {
                    return union_of_possible_values(
                        reachable.into_iter().chain([self.possible_values_of(then)]),
                    );
                }
                Ok([true, ..]) => reachable.push(self.possible_values_of(then)),
                // With a subject that is null, the branches are not looked at.
                Err(failure) if subject.is_none() => {
                    return union_of_possible_values(reachable.into_iter().chain([Err(failure)]));
                }
                _ => {}
            }
        }
        union_of_possible_values(reachable.into_iter().chain([self.possible_values_of(otherwise)]))
    }

    fn call(
        &self,
        function: &SqlFunction,
        arguments: &[PossibleValues],
        regex: Option<&regex_lite::Regex>,
    ) -> ForecastResult {
        if !function.takes_null && arguments.iter().any(PossibleValues::is_null) {
            return Ok(PossibleValues::Only(Value::Null));
        }
        let (unknown, expansion_left) =
            (if function.may_give_truth { ANY_SQL_VALUE } else { ANY_NON_BOOLEAN }, &self.expansion_left);
        let Some(arguments) = values_if_all_constant(arguments).filter(|_| expansion_left.get() > 0) else {
            return Ok(unknown);
        };
        let call = SqlFunctionCall {
            arguments: &arguments,
            regex,
            now_ns: 0,
            row: RowId::default(),
            at: 0,
            expansion_left,
            input: None,
        };
        match function.call(&call) {
            // A message does not take all branches, and may stay within the limit.
            _ if expansion_left.get() == 0 => Ok(unknown),
            result => result.map(|value| if function.varies { unknown } else { PossibleValues::of(value) }),
        }
    }
}

fn analyze_operator(operator: SqlOperator, left: &PossibleValues, right: &ForecastResult) -> ForecastResult {
    if matches!(operator, SqlOperator::And | SqlOperator::Or) {
        let with = |left: Value| match operator.is_short_circuited_by(&left) {
            true => Ok(PossibleValues::Only(left)),
            false => union_of_possible_values(
                right.clone()?.samples().iter().map(|it| operator.apply(&left, it).map(PossibleValues::Only)),
            ),
        };
        return union_of_possible_values(left.samples().into_iter().map(with));
    }
    match (left, &right.clone()?) {
        (PossibleValues::Only(left), PossibleValues::Only(right)) => {
            operator.apply(left, right).map(PossibleValues::of)
        }
        (left, right) if left.is_null() || right.is_null() => Ok(PossibleValues::Only(Value::Null)),
        _ => Ok(if operator.is_arithmetic() { ANY_NON_BOOLEAN } else { BOOLEAN_OR_NULL }),
    }
}

/// Returns the outlook of an expression that has one of these. There is at least one.
fn union_of_possible_values(outlooks: impl Iterator<Item = ForecastResult>) -> ForecastResult {
    let joined = outlooks.reduce(|one, other| match (one, other) {
        (Ok(one), Ok(other)) => {
            Ok(PossibleValues::Kinds(std::array::from_fn(|at| one.kinds()[at] || other.kinds()[at])))
        }
        (one, other) => one.or(other),
    });
    joined.unwrap_or(Ok(ANY_SQL_VALUE))
}

fn values_if_all_constant(list: &[PossibleValues]) -> Option<Vec<Value>> {
    list.iter()
        .map(|it| if let PossibleValues::Only(value) = it { Some(value.clone()) } else { None })
        .collect()
}

impl PossibleValues {
    /// Returns a result of constants. A long one is forgotten, so that the check stays quick.
    fn of(value: Value) -> PossibleValues {
        match value.to_bytes().is_ok_and(|bytes| bytes.len() <= FOLDED_CONSTANT_BYTES_MAX) {
            true => PossibleValues::Only(value),
            false => ANY_NON_BOOLEAN,
        }
    }

    fn is_null(&self) -> bool {
        matches!(self, PossibleValues::Only(Value::Null))
    }

    fn kinds(&self) -> [bool; 4] {
        match self {
            PossibleValues::Kinds(kinds) => *kinds,
            PossibleValues::Only(value) => {
                let kind = SAMPLE_VALUE_PER_KIND
                    .iter()
                    .position(|kind| kind == value)
                    .unwrap_or(SAMPLE_VALUE_PER_KIND.len() - 1);
                std::array::from_fn(|at| at == kind)
            }
        }
    }

    /// Returns a value of each possible kind.
    fn samples(&self) -> Vec<Value> {
        match self {
            PossibleValues::Only(value) => vec![value.clone()],
            PossibleValues::Kinds(kinds) => {
                SAMPLE_VALUE_PER_KIND.into_iter().zip(kinds).filter(|it| *it.1).map(|it| it.0).collect()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use crate::Statement;
    use crate::tests::run;

    fn futility(sql: &str, delays: bool) -> Option<String> {
        Statement::parse(sql).unwrap().futility(sql, delays).map(|mistake| mistake.to_string())
    }

    #[test]
    fn a_statement_without_rows_has_its_place_and_cause() {
        for (sql, column, cause) in [
            ("SELECT * FROM 'm' WHERE 1", 25, "WHERE is neither true nor false"),
            ("SELECT * FROM 'm' WHERE topic", 25, "neither true nor false"),
            ("SELECT * FROM 'm' WHERE bitand(payload.a, 4)", 25, "neither true nor false"),
            ("SELECT * FROM 'm' WHERE null", 25, "never true"),
            ("SELECT * FROM 'm' WHERE qos = 1 AND 'a' IN ('b')", 25, "never true"),
            ("SELECT * FROM 'm' WHERE NOT (payload.a OR true)", 25, "never true"),
            ("SELECT 2 AS n FROM 'm' WHERE n > 3", 30, "never true"),
            ("SELECT * FROM 'm' WHERE qos > 1 / 0", 25, "always fails: division by zero"),
            ("SELECT qos, now_timestamp('ms') FROM 'm'", 13, "field always fails: now_timestamp: argument 1"),
            ("SELECT upper('a').* FROM 'm'", 8, "expected an object"),
            ("FOREACH [] FROM 'm'", 9, "never an array"),
            ("FOREACH payload.a INCASE item + 1 FROM 'm'", 26, "INCASE is neither"),
            ("SELECT * FROM \"$bridges/mqtt:in\"", 15, "local topics of a [[bridge]]"),
            ("SELECT * FROM '$delayed/#', '$bridges/#'", 15, "leave out $delayed/SECONDS/"),
        ] {
            let found = futility(sql, true).unwrap_or_default();
            assert!(
                found.starts_with(&format!("line 1, column {column} ")) && found.contains(cause),
                "{sql}: {found}"
            );
        }
    }

    #[test]
    fn a_statement_that_may_give_a_row_passes() {
        for sql in [
            "SELECT * FROM 'm' WHERE true",
            "SELECT * FROM 'm' WHERE payload.on OR 1",
            "SELECT * FROM 'm' WHERE flags.retain AND random() < 0.1 AND now_timestamp() > 1800000000",
            "SELECT * FROM '$events/client_connected' WHERE clean_start",
            "SELECT payload.a / 0 AS null_if_missing, CASE WHEN qos = 2 THEN 1 / 0 END AS b FROM 'm'",
            "FOREACH 1 / 0 AS unused, '[1]' FROM 'm'",
            "SELECT * FROM '$bridges/#', 'm'",
            "SELECT * FROM '$bridges/#', '$events/#'",
            "SELECT * FROM '$SYS/#'",
            "SELECT * FROM '$delayed/#'",
        ] {
            assert_eq!(futility(sql, false), None, "{sql}");
        }
    }

    fn expression() -> impl Strategy<Value = String> {
        let leaves =
            &["true", "false", "(1 + null)", "0", "1", "'true'", "topic", "qos", "payload.a", "payload.b"];
        let forms = &[
            "(A and B)",
            "(A or B)",
            "(not A)",
            "(A = B)",
            "(A < B)",
            "(A + B)",
            "(A / B)",
            "(A in (B, C))",
            "[A, B]",
            "(A is null)",
            "coalesce(A, B)",
            "bool(A)",
            "int(A)",
            "first(A)",
            "case when A then B else C end",
            "case A when B then C else true end",
        ];
        let leaf = prop::sample::select(&leaves[..]).prop_map(str::to_owned);
        leaf.prop_recursive(3, 12, 3, move |inner| {
            (prop::sample::select(&forms[..]), [inner.clone(), inner.clone(), inner])
                .prop_map(|(form, [a, b, c])| form.replace('A', &a).replace('B', &b).replace('C', &c))
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(2000))]

        #[test]
        fn no_message_gives_a_row_of_a_futile_statement(expression in expression(), clause in 0..3usize) {
            let sql = ["SELECT qos FROM 'm' WHERE ?", "SELECT ? AS a FROM 'm'", "FOREACH ? FROM 'm'"][clause];
            let sql = sql.replace('?', &expression);
            if futility(&sql, false).is_some() {
                let values = ["true", "false", "null", "1", "[true]"];
                for payload in values.iter().flat_map(|a| values.map(|b| format!("{{\"a\":{a},\"b\":{b}}}"))) {
                    let rows = run(&sql, payload.as_bytes()).unwrap_or_default();
                    prop_assert!(rows[0].is_null(), "{} with {}", sql, payload);
                }
            }
        }
    }
}
