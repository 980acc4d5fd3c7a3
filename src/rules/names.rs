//! Looks up the names of a statement: aliases, the element of FOREACH, and the fields of its messages and events.

use super::RuleEvent;
use super::mistake::{SqlErrorAtOffset, most_similar_name};
use super::syntax::{EXPRESSION_DEPTH_MAX, Expr, FieldPathStep, Statement, StatementColumn};

/// Replaces each name by its meaning.
pub(super) fn resolve_statement_names(mut statement: Statement) -> Result<Statement, SqlErrorAtOffset> {
    let publish = (!statement.filters.is_empty()).then_some(RuleEvent::Publish);
    let fields: Vec<_> =
        statement.events.iter().copied().chain(publish).flat_map(RuleEvent::fields).collect();
    let (outer, mut depths) = (statement.outer, Vec::new());
    for index in 0..statement.columns.len() {
        let (before, rest) = statement.columns.split_at_mut(index);
        let names = NamesInScope { fields: &fields, columns: before, outer, depths: &depths };
        depths.push(names.resolve(&mut rest[0].expr)?);
    }
    // WHERE is about the message, and knows no element.
    let of_message = outer.checked_sub(1).unwrap_or(statement.columns.len());
    for (condition, known) in
        [(&mut statement.incase, statement.columns.len()), (&mut statement.condition, of_message)]
    {
        let names =
            NamesInScope { fields: &fields, columns: &statement.columns[..known], outer, depths: &depths };
        condition.as_mut().map(|condition| names.resolve(condition)).transpose()?;
    }
    Ok(statement)
}

/// The names that an expression knows.
struct NamesInScope<'a> {
    fields: &'a [&'static str],
    columns: &'a [StatementColumn],
    outer: usize,
    /// The levels of each column's expression.
    depths: &'a [usize],
}

impl NamesInScope<'_> {
    /// Returns the levels of the expression.
    fn resolve(&self, expr: &mut Expr) -> Result<usize, SqlErrorAtOffset> {
        let mut no_steps = Vec::new();
        let (root, steps) = match &mut *expr {
            Expr::Path(root, steps) => (&mut **root, steps),
            other => (other, &mut no_steps),
        };
        if let Expr::Name(at, name, is_quoted) = root {
            let at = *at;
            *root = self
                .find(name, steps)
                .ok_or_else(|| SqlErrorAtOffset(at, self.unknown_name_message(name, *is_quoted)))?;
            if self.depth_of(root) >= EXPRESSION_DEPTH_MAX {
                return Err(SqlErrorAtOffset(
                    at,
                    format!("with its aliases, this is more than {EXPRESSION_DEPTH_MAX} levels deep"),
                ));
            }
        }
        let own = self.depth_of(expr);
        expr.children().into_iter().try_fold(own, |depth, child| Ok(depth.max(self.resolve(child)? + 1)))
    }

    fn depth_of(&self, expr: &Expr) -> usize {
        match expr {
            Expr::Column(index) => self.depths[*index] + 1,
            Expr::Columns(indexes) => indexes.iter().map(|index| self.depths[*index] + 1).max().unwrap_or(0),
            _ => 0,
        }
    }

    /// Returns the meaning of a name. The steps that are part of a dotted alias are removed.
    fn find(&self, name: &str, steps: &mut Vec<FieldPathStep>) -> Option<Expr> {
        let aliases = || self.columns.iter().enumerate().filter(|(_, it)| it.is_alias && it.path[0] == name);
        let is_meant = |(_, column): &(usize, &StatementColumn)| {
            let is_step = |(at, key)| matches!(steps.get(at), Some(FieldPathStep::Key(step)) if step == key);
            column.path[1..].iter().enumerate().all(is_step)
        };
        if let Some((index, column)) = aliases().rfind(is_meant) {
            steps.drain(..column.path.len() - 1);
            return Some(if index + 1 == self.outer { Expr::Item } else { Expr::Column(index) });
        }
        let field = self.fields.iter().find(|field| **field == name).map(|field| Expr::Field(field));
        field.or_else(|| aliases().next().map(|_| Expr::Columns(aliases().map(|(index, _)| index).collect())))
    }

    fn unknown_name_message(&self, name: &str, is_quoted: bool) -> String {
        if is_quoted {
            return format!("there is no field {name:?}: for a string, write '{name}' in single quotes");
        }
        let aliases =
            self.columns.iter().filter(|column| column.is_alias).map(|column| column.path[0].as_str());
        let known = most_similar_name(name, self.fields.iter().copied().chain(aliases)).unwrap_or_default();
        match self.fields.contains(&"payload") {
            true => format!("there is no field {name}: did you mean {known}, or payload.{name}?"),
            false => format!("there is no field {name}: did you mean {known}?"),
        }
    }
}
