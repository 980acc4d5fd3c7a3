//! The tree of a statement.

use regex_lite::Regex;
use rumormq_mqtt::topic::TopicFilter;
use smol_str::SmolStr;

use super::functions::SqlFunction;
use super::mistake::SqlErrorAtOffset;
use super::operators::SqlOperator;
use super::{RuleEvent, SqlStatementError, Value, names, parser};

/// The longest statement, in bytes.
const STATEMENT_BYTES_MAX: usize = 64 << 10;
/// The most levels of an expression, with those of the aliases that it uses.
pub(super) const EXPRESSION_DEPTH_MAX: usize = 64;

/// A statement in which all names are known.
#[derive(Debug, Default)]
pub struct Statement {
    /// The topics of the messages on which it runs.
    pub filters: Vec<TopicFilter>,
    /// The other occasions on which it runs.
    pub events: Vec<RuleEvent>,
    /// The fields of FOREACH, and then those of SELECT or DO.
    pub(super) columns: Vec<StatementColumn>,
    /// The number of fields of FOREACH. The last of them is the array.
    pub(super) outer: usize,
    pub(super) incase: Option<Expr>,
    pub(super) condition: Option<Expr>,
    pub(super) places: SqlClauseOffsets,
}

/// The bytes of a statement at which the contents of its clauses begin.
#[derive(Debug, Default)]
pub(super) struct SqlClauseOffsets {
    pub from: usize,
    pub incase: usize,
    pub condition: usize,
}

/// A field of SELECT, FOREACH or DO.
#[derive(Debug)]
pub(super) struct StatementColumn {
    /// Its place in the row. It is empty for `*`, and for `object.*`, whose expression is the object.
    pub path: Vec<SmolStr>,
    /// Whether later fields and conditions know it by its path.
    pub is_alias: bool,
    pub expr: Expr,
    /// The byte of the statement at which it begins.
    pub at: usize,
}

#[derive(Debug)]
pub(super) enum Expr {
    Constant(Value),
    /// A name at this byte, and whether it is in double quotes. None is left in a finished statement.
    Name(usize, SmolStr, bool),
    /// A field of the input.
    Field(&'static str),
    /// The value of the column with this index.
    Column(usize),
    /// The object that these columns build below the first name of their paths.
    Columns(Vec<usize>),
    /// The element of FOREACH.
    Item,
    Path(Box<Expr>, Vec<FieldPathStep>),
    Array(Vec<Expr>),
    Not(Box<Expr>),
    /// Operators of one precedence, from left to right.
    Chain(Box<Expr>, Vec<(SqlOperator, Expr)>),
    In(Box<Expr>, Vec<Expr>),
    Case {
        subject: Option<Box<Expr>>,
        branches: Vec<(Expr, Expr)>,
        otherwise: Box<Expr>,
    },
    /// A function with its arguments, its regular expression if it takes one, and its byte in the statement.
    Call(&'static SqlFunction, Vec<Expr>, Option<Regex>, usize),
}

/// A step of a path. Indexes count from 1, or from -1 at the end.
#[derive(Debug)]
pub(super) enum FieldPathStep {
    Key(SmolStr),
    Index(Expr),
    Range(i128, i128),
}

impl Statement {
    /// Parses a statement, and checks its names.
    pub fn parse(sql: &str) -> Result<Statement, SqlStatementError> {
        if sql.len() > STATEMENT_BYTES_MAX {
            return Err(SqlErrorAtOffset(
                0,
                format!("it has more than {STATEMENT_BYTES_MAX} bytes: split the rule"),
            )
            .within(sql));
        }
        parser::parse(sql).and_then(names::resolve_statement_names).map_err(|mistake| mistake.within(sql))
    }

    /// Like [`Statement::parse`], and refuses a statement that gives no row on any node.
    pub fn parse_and_check_satisfiable(sql: &str) -> Result<Statement, SqlStatementError> {
        let statement = Statement::parse(sql)?;
        statement.futility(sql, false).map_or(Ok(statement), Err)
    }

    /// Returns `SELECT *` for these topics.
    pub fn select_all_from(filters: Vec<TopicFilter>) -> Statement {
        Statement { filters, columns: vec![StatementColumn::star()], ..Statement::default() }
    }

    /// Returns the publish if FROM has a topic, and otherwise its first event.
    pub fn first_event(&self) -> RuleEvent {
        self.events.first().copied().filter(|_| self.filters.is_empty()).unwrap_or(RuleEvent::Publish)
    }
}

impl StatementColumn {
    pub fn star() -> StatementColumn {
        StatementColumn { path: Vec::new(), is_alias: false, expr: Expr::Field("*"), at: 0 }
    }

    /// Returns whether it is `*`, and not `object.*`.
    pub fn is_star(&self) -> bool {
        matches!(self.expr, Expr::Field("*"))
    }

    /// Returns whether it is `object.*`.
    pub fn is_spread(&self) -> bool {
        self.path.is_empty() && !self.is_star()
    }
}

impl Expr {
    /// Returns the expressions that are directly in this one.
    pub fn children(&mut self) -> Vec<&mut Expr> {
        match self {
            Expr::Constant(_)
            | Expr::Name(..)
            | Expr::Field(_)
            | Expr::Column(_)
            | Expr::Columns(_)
            | Expr::Item => Vec::new(),
            Expr::Path(root, steps) => {
                let indexes = steps.iter_mut().filter_map(|step| {
                    if let FieldPathStep::Index(index) = step { Some(index) } else { None }
                });
                indexes.chain([&mut **root]).collect()
            }
            Expr::Array(list) | Expr::Call(_, list, ..) => list.iter_mut().collect(),
            Expr::Not(operand) => vec![operand],
            Expr::Chain(first, rest) => {
                [&mut **first].into_iter().chain(rest.iter_mut().map(|(_, it)| it)).collect()
            }
            Expr::In(first, list) => [&mut **first].into_iter().chain(list).collect(),
            Expr::Case { subject, branches, otherwise } => {
                let branches = branches.iter_mut().flat_map(|(when, then)| [when, then]);
                subject.as_deref_mut().into_iter().chain(branches).chain([&mut **otherwise]).collect()
            }
        }
    }
}
