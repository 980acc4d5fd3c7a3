//! Runs a statement. Conditions come first, and a field is worked out once, when a condition or the row needs it.

use std::cell::{Cell, OnceCell};
use std::sync::Arc;

use smallvec::SmallVec;
use smol_str::SmolStr;

use super::functions::{self, SqlFunctionCall};
use super::operators::{SqlOperator, are_equal, truth};
use super::syntax::{Expr, FieldPathStep, Statement};
use super::{ObjectFields, RowId, RuleFailure, RuleInput, Value};

type Evaluated = Result<Value, RuleFailure>;
type ColumnCache = SmallVec<OnceCell<Value>, 8>;

impl Statement {
    /// Passes each row of the input to `take`. Stops at the first failure, also of `take`.
    pub fn run(
        &self,
        input: &RuleInput<'_>,
        next_id: &mut dyn FnMut() -> RowId,
        take: &mut dyn FnMut(RowId, ObjectFields) -> Result<(), RuleFailure>,
    ) -> Result<(), RuleFailure> {
        let unknown =
            |count: usize| -> ColumnCache { std::iter::repeat_with(OnceCell::new).take(count).collect() };
        let (outer, inner) = (unknown(self.outer), unknown(self.columns.len() - self.outer));
        let expansion_left = &Cell::new(functions::FUNCTION_EXPANSION_BYTES_MAX);
        let message = RowScope {
            statement: self,
            input,
            id: next_id(),
            item: &Value::Null,
            known: [&outer, &inner],
            expansion_left,
        };
        if !message.holds(self.condition.as_ref())? {
            return Ok(());
        }
        let Some(array) = self.outer.checked_sub(1) else { return take(message.id, message.row()?) };
        let items = match message.evaluate_decoding_json(&self.columns[array].expr)? {
            Value::Array(items) => items,
            Value::Null => return Ok(()),
            other => return Err(other.is_no("an array after FOREACH")),
        };
        for item in items.iter() {
            let inner = unknown(inner.len());
            let element = RowScope { id: next_id(), item, known: [&outer, &inner], ..message };
            if element.holds(self.incase.as_ref())? {
                take(element.id, element.row()?)?;
            }
        }
        Ok(())
    }
}

/// The values of the names for one row.
#[derive(Clone, Copy)]
struct RowScope<'a, 'i> {
    statement: &'a Statement,
    input: &'a RuleInput<'i>,
    id: RowId,
    item: &'a Value,
    /// The columns that are worked out: those of FOREACH, and the others.
    known: [&'a ColumnCache; 2],
    expansion_left: &'a Cell<usize>,
}

impl RowScope<'_, '_> {
    fn holds(&self, condition: Option<&Expr>) -> Result<bool, RuleFailure> {
        condition.map_or(Ok(true), |condition| Ok(truth(&self.evaluate(condition)?)? == Some(true)))
    }

    /// Returns the fields. Those of `object.*` give way to all others, so a payload cannot replace `clientid`.
    fn row(&self) -> Result<ObjectFields, RuleFailure> {
        let (mut spread, mut row) = (self.wildcard_fields()?, ObjectFields::new());
        for (index, column) in self.statement.columns.iter().enumerate().skip(self.statement.outer) {
            if let [name, below @ ..] = &column.path[..] {
                if let Some(object) = spread.get(name).filter(|_| !below.is_empty()) {
                    row.entry(name.clone()).or_insert_with(|| object.clone());
                }
                set_field_at_path(&mut row, &column.path, self.column(index)?);
            } else if column.is_star() {
                self.input
                    .fields()
                    .into_iter()
                    .for_each(|(name, value)| _ = row.entry(name).or_insert(value));
                row.entry("id".into()).or_insert_with(|| self.id.to_string().into());
            }
        }
        spread.append(&mut row);
        Ok(spread)
    }

    /// Returns the fields of all `object.*`. Of two with one name, the later one counts.
    fn wildcard_fields(&self) -> Result<ObjectFields, RuleFailure> {
        let mut fields = ObjectFields::new();
        for column in self.statement.columns.iter().filter(|column| column.is_spread()) {
            match self.evaluate_decoding_json(&column.expr)? {
                Value::Object(object) => fields.append(&mut Arc::unwrap_or_clone(object)),
                Value::Null => {}
                other => return Err(other.is_no("an object before .*")),
            }
        }
        Ok(fields)
    }

    fn column(&self, index: usize) -> Evaluated {
        let cell = match index.checked_sub(self.statement.outer) {
            None => &self.known[0][index],
            Some(inner) => &self.known[1][inner],
        };
        if let Some(value) = cell.get() {
            return Ok(value.clone());
        }
        let value = self.evaluate(&self.statement.columns[index].expr)?;
        Ok(cell.get_or_init(|| value).clone())
    }

    fn evaluate(&self, expr: &Expr) -> Evaluated {
        match expr {
            Expr::Constant(value) => Ok(value.clone()),
            Expr::Name(..) => Ok(Value::Null),
            Expr::Field("id") => Ok(self.id.to_string().into()),
            Expr::Field(name) => Ok(self.input.field(name)),
            Expr::Column(index) => self.column(*index),
            Expr::Columns(indexes) => self.object_of(indexes),
            Expr::Item => Ok(self.item.clone()),
            Expr::Path(root, steps) if steps.is_empty() => self.evaluate(root),
            Expr::Path(root, steps) => {
                steps.iter().try_fold(self.evaluate_decoding_json(root)?, |value, step| {
                    self.apply_path_step(&value, step)
                })
            }
            Expr::Array(elements) => elements.iter().map(|element| self.evaluate(element)).collect(),
            Expr::Not(operand) => Ok(truth(&self.evaluate(operand)?)?.map(|truth| !truth).into()),
            Expr::Chain(first, rest) => self.chain(first, rest),
            Expr::In(operand, list) => self.is_in(&self.evaluate(operand)?, list),
            Expr::Case { subject, branches, otherwise } => self.case(subject.as_deref(), branches, otherwise),
            Expr::Call(function, arguments, ..)
                if function.name == "json_decode" && is_payload(&arguments[0]) =>
            {
                self.input.json().cloned()
            }
            Expr::Call(function, arguments, regex, at) => {
                let arguments: SmallVec<Value, 4> =
                    arguments.iter().map(|it| self.evaluate(it)).collect::<Result<_, _>>()?;
                function.call(&SqlFunctionCall {
                    arguments: &arguments,
                    regex: regex.as_ref(),
                    now_ns: self.input.now_ns,
                    row: self.id,
                    at: *at,
                    expansion_left: self.expansion_left,
                    input: Some(self.input),
                })
            }
        }
    }

    /// Returns the value of an expression that a path enters. A text is read as JSON.
    fn evaluate_decoding_json(&self, expr: &Expr) -> Evaluated {
        match expr {
            Expr::Column(index) if is_payload(&self.statement.columns[*index].expr) => {
                self.input.json().cloned()
            }
            _ if is_payload(expr) => self.input.json().cloned(),
            _ => Ok(functions::decode_if_json_string(&self.evaluate(expr)?)),
        }
    }

    fn apply_path_step(&self, value: &Value, step: &FieldPathStep) -> Evaluated {
        let found = match (functions::decode_if_json_string(value), step) {
            (Value::Object(fields), FieldPathStep::Key(key)) => fields.get(key).cloned(),
            (Value::Array(elements), FieldPathStep::Range(from, to)) => {
                let place = |index: i128| {
                    if index < 0 { index.saturating_add(elements.len() as i128) } else { index - 1 }
                };
                let places = place(*from)..=place(*to);
                Some(
                    (0..)
                        .zip(elements.iter())
                        .filter(|(at, _)| places.contains(at))
                        .map(|it| it.1.clone())
                        .collect(),
                )
            }
            (value, FieldPathStep::Index(index)) => match (value, self.evaluate(index)?) {
                (Value::Object(fields), Value::Text(key)) => fields.get(&key).cloned(),
                (Value::Array(elements), Value::Int(index)) => Some(functions::element(&elements, index)?),
                _ => None,
            },
            _ => None,
        };
        Ok(found.unwrap_or_default())
    }

    fn object_of(&self, indexes: &[usize]) -> Evaluated {
        let mut fields = ObjectFields::new();
        for index in indexes {
            set_field_at_path(&mut fields, &self.statement.columns[*index].path[1..], self.column(*index)?);
        }
        Ok(fields.into())
    }

    fn chain(&self, first: &Expr, rest: &[(SqlOperator, Expr)]) -> Evaluated {
        rest.iter().try_fold(self.evaluate(first)?, |left, (operator, right)| {
            match operator.is_short_circuited_by(&left) {
                true => Ok(left),
                false => operator.apply(&left, &self.evaluate(right)?),
            }
        })
    }

    fn is_in(&self, value: &Value, list: &[Expr]) -> Evaluated {
        for element in list.iter().filter(|_| !value.is_null()) {
            if are_equal(value, &self.evaluate(element)?) {
                return Ok(true.into());
            }
        }
        Ok((!value.is_null()).then_some(false).into())
    }

    fn case(&self, subject: Option<&Expr>, branches: &[(Expr, Expr)], otherwise: &Expr) -> Evaluated {
        let subject = subject.map(|subject| self.evaluate(subject)).transpose()?;
        for (when, then) in branches {
            let is_chosen = match &subject {
                Some(subject) => !subject.is_null() && are_equal(subject, &self.evaluate(when)?),
                None => self.holds(Some(when))?,
            };
            if is_chosen {
                return self.evaluate(then);
            }
        }
        self.evaluate(otherwise)
    }
}

fn is_payload(expr: &Expr) -> bool {
    matches!(expr, Expr::Field("payload"))
}

/// Sets the value at a path, and makes the objects on the way.
pub(super) fn set_field_at_path(fields: &mut ObjectFields, path: &[SmolStr], value: Value) {
    match path {
        [] => {}
        [name] => drop(fields.insert(name.clone(), value)),
        [name, rest @ ..] => {
            let mut inner = match fields.remove(name).map(|former| functions::decode_if_json_string(&former))
            {
                Some(Value::Object(inner)) => Arc::unwrap_or_clone(inner),
                _ => ObjectFields::new(),
            };
            set_field_at_path(&mut inner, rest, value);
            fields.insert(name.clone(), inner.into());
        }
    }
}
