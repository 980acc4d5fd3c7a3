//! Reads the tokens of a statement, by recursive descent.

use regex_lite::Regex;
use rumormq_mqtt::topic::{SubscriptionFilter, Topic, TopicFilter};
use smol_str::SmolStr;

use super::lexer::{SqlToken, tokens};
use super::mistake::{SqlErrorAtOffset, most_similar_name};
use super::operators::SqlOperator;
use super::syntax::{EXPRESSION_DEPTH_MAX, Expr, FieldPathStep, Statement, StatementColumn};
use super::{RuleEvent, Value, functions};

/// The most fields of a statement.
const STATEMENT_COLUMNS_MAX: usize = 1000;
/// The words that are no names, unless they follow a dot or AS.
const SQL_RESERVED_WORDS: [&str; 19] = [
    "select", "foreach", "do", "incase", "from", "where", "as", "and", "or", "not", "in", "is", "case",
    "when", "then", "else", "end", "div", "mod",
];
/// The operators between two operands, the loosest first. NOT binds between the second and the third.
const OPERATORS_BY_PRECEDENCE: [&[(&str, SqlOperator)]; 5] = [
    &[("or", SqlOperator::Or)],
    &[("and", SqlOperator::And)],
    &[
        ("=", SqlOperator::Equal),
        ("==", SqlOperator::Equal),
        ("!=", SqlOperator::Unequal),
        ("<>", SqlOperator::Unequal),
        ("<", SqlOperator::Less),
        ("<=", SqlOperator::AtMost),
        (">", SqlOperator::Greater),
        (">=", SqlOperator::AtLeast),
        ("=~", SqlOperator::Matches),
    ],
    &[("+", SqlOperator::Add), ("-", SqlOperator::Subtract)],
    &[
        ("*", SqlOperator::Multiply),
        ("/", SqlOperator::Divide),
        ("div", SqlOperator::Quotient),
        ("mod", SqlOperator::Remainder),
    ],
];
const COMPARISON_PRECEDENCE: usize = 2;

type ParseResult<T> = Result<T, SqlErrorAtOffset>;

/// Returns the statement, whose names are not looked up yet.
pub(super) fn parse(sql: &str) -> ParseResult<Statement> {
    let mut parser = SqlParser { tokens: tokens(sql)?, next: 0, depth: 0 };
    let mut statement = Statement::default();
    if parser.consume_token("foreach") {
        parser.foreach(&mut statement)?;
    } else if parser.consume_token("select") {
        statement.columns = parser.columns(false)?;
    } else {
        return Err(parser.expected("SELECT or FOREACH"));
    }
    if !parser.consume_token("from") {
        return Err(parser.expected("a comma, AS or FROM"));
    }
    statement.places.from = parser.next_token_offset();
    parser.list(|parser| parser.source(&mut statement))?;
    statement.places.condition = parser.second_token_offset();
    statement.condition = parser.optional_clause("where")?;
    parser.consume_token(";");
    match (parser.peek(), &statement.condition) {
        (SqlToken::End, _) => Ok(statement),
        (_, None) => Err(parser.expected("WHERE or the end")),
        (_, Some(_)) => Err(parser.expected("AND, OR or the end")),
    }
}

struct SqlParser {
    tokens: Vec<(usize, SqlToken)>,
    next: usize,
    depth: usize,
}

impl SqlParser {
    // ---- Clauses ----

    fn foreach(&mut self, statement: &mut Statement) -> ParseResult<()> {
        let (at, mut columns) = (self.next_token_offset(), self.columns(true)?);
        let Some(array) = columns.last_mut().filter(|it| !it.path.is_empty()) else {
            return Err(SqlErrorAtOffset(at, "FOREACH needs an array, such as payload.sensors".to_owned()));
        };
        if !std::mem::replace(&mut array.is_alias, true) {
            array.path = vec!["item".into()];
        }
        let item = StatementColumn { path: array.path.clone(), is_alias: false, expr: Expr::Item, at };
        statement.outer = columns.len();
        columns.extend(if self.consume_token("do") {
            self.columns(false)?
        } else {
            vec![StatementColumn::star(), item]
        });
        statement.places.incase = self.second_token_offset();
        (statement.columns, statement.incase) = (columns, self.optional_clause("incase")?);
        Ok(())
    }

    /// Reads fields. Those that are not `in_foreach` need a name.
    fn columns(&mut self, in_foreach: bool) -> ParseResult<Vec<StatementColumn>> {
        let columns = self.list(|parser| parser.column(in_foreach))?;
        match columns.len() > STATEMENT_COLUMNS_MAX {
            true => Err(SqlErrorAtOffset(
                self.next_token_offset(),
                format!("there are more than {STATEMENT_COLUMNS_MAX} fields: select an object"),
            )),
            false => Ok(columns),
        }
    }

    fn column(&mut self, in_foreach: bool) -> ParseResult<StatementColumn> {
        if self.consume_token("*") {
            return Ok(StatementColumn::star());
        }
        let (at, expr) = (self.next_token_offset(), self.expression()?);
        if self.is_at_spread() {
            self.next += 2;
            let reason = match expr {
                _ if in_foreach => "FOREACH needs an array, such as payload.sensors: .* belongs after DO",
                _ if self.is_at("as") => "the fields of .* keep their names: leave out .* or AS",
                Expr::Name(..) | Expr::Path(..) | Expr::Call(..) => {
                    return Ok(StatementColumn { path: Vec::new(), is_alias: false, expr, at });
                }
                _ => ".* follows a path or a function, as in payload.*",
            };
            return Err(SqlErrorAtOffset(at, reason.to_owned()));
        }
        if self.consume_token("as") {
            let mut path = vec![self.name()?];
            while path.len() < EXPRESSION_DEPTH_MAX && self.consume_token(".") {
                path.push(self.name()?);
            }
            return Ok(StatementColumn { path, is_alias: true, expr, at });
        }
        let key =
            |step: &FieldPathStep| if let FieldPathStep::Key(key) = step { Some(key.clone()) } else { None };
        let path = match &expr {
            Expr::Name(_, name, _) => Some(vec![name.clone()]),
            Expr::Path(root, steps)
                if let Expr::Name(_, name, _) = &**root
                    && steps.len() < EXPRESSION_DEPTH_MAX =>
            {
                [Some(name.clone())].into_iter().chain(steps.iter().map(key)).collect()
            }
            Expr::Call(function, ..) => Some(vec![function.name.into()]),
            _ => None,
        };
        let path = path.or(in_foreach.then(|| vec!["item".into()]));
        let path =
            path.ok_or_else(|| SqlErrorAtOffset(at, "this field has no name: add AS and a name".to_owned()))?;
        Ok(StatementColumn { path, is_alias: false, expr, at })
    }

    fn source(&mut self, statement: &mut Statement) -> ParseResult<()> {
        let (at, SqlToken::Quoted(text) | SqlToken::Text(text)) =
            (self.next_token_offset(), self.peek().clone())
        else {
            return Err(self.expected("a topic filter in quotes, such as \"farm/#\","));
        };
        self.next += 1;
        let filter = match SubscriptionFilter::parse(&text) {
            Ok(SubscriptionFilter { share: None, filter }) => filter,
            Ok(shared) => {
                return Err(SqlErrorAtOffset(
                    at,
                    format!("a rule runs once in the cluster: write \"{}\"", shared.filter),
                ));
            }
            Err(error) => return Err(SqlErrorAtOffset(at, format!("{text:?} is no topic filter: {error}"))),
        };
        if filter.literal_prefix().next() != Some("$events") {
            statement.filters.push(filter);
            return Ok(());
        }
        let matches = |topic: &str| Topic::new(topic).is_ok_and(|topic| filter.matches(topic));
        let is_meant = |event: &RuleEvent| matches(event.names().1) || matches(&event.newer_emqx_topic());
        let events: Vec<_> = RuleEvent::NAMED.into_iter().filter(is_meant).collect();
        if events.is_empty() {
            let known =
                most_similar_name(&text, RuleEvent::NAMED.map(|event| event.names().1)).unwrap_or_default();
            return Err(SqlErrorAtOffset(at, format!("there is no event {text:?}: did you mean {known:?}?")));
        }
        statement.events.retain(|event| !events.contains(event));
        statement.events.extend(events);
        Ok(())
    }

    // ---- Expressions ----

    fn optional_clause(&mut self, keyword: &str) -> ParseResult<Option<Expr>> {
        self.consume_token(keyword).then(|| self.expression()).transpose()
    }

    fn expression(&mut self) -> ParseResult<Expr> {
        self.nested(|parser| parser.chain(0))
    }

    fn nested(&mut self, read: impl FnOnce(&mut SqlParser) -> ParseResult<Expr>) -> ParseResult<Expr> {
        if self.depth == EXPRESSION_DEPTH_MAX {
            return Err(SqlErrorAtOffset(
                self.next_token_offset(),
                format!("this is nested more than {EXPRESSION_DEPTH_MAX} levels deep"),
            ));
        }
        self.depth += 1;
        let expr = read(self);
        self.depth -= 1;
        expr
    }

    fn chain(&mut self, level: usize) -> ParseResult<Expr> {
        let Some(operators) = OPERATORS_BY_PRECEDENCE.get(level) else { return self.parse_signed_operand() };
        if level == COMPARISON_PRECEDENCE && self.consume_token("not") {
            return Ok(Expr::Not(Box::new(self.nested(|parser| parser.chain(level))?)));
        }
        let (first, mut rest) = (self.chain(level + 1)?, Vec::new());
        while let Some((_, operator)) = operators.iter().find(|(text, _)| self.consume_token(text)) {
            let (at, operand) = (self.next_token_offset(), self.chain(level + 1)?);
            if level == COMPARISON_PRECEDENCE {
                check_comparison(*operator, &operand, rest.is_empty())
                    .map_err(|reason| SqlErrorAtOffset(at, reason))?;
            }
            rest.push((*operator, operand));
        }
        match rest.is_empty() {
            true if level == COMPARISON_PRECEDENCE => self.parse_in_or_is_null(first),
            true => Ok(first),
            false => Ok(Expr::Chain(Box::new(first), rest)),
        }
    }

    /// Reads `[NOT] IN (...)` or `IS [NOT] NULL`, if one follows.
    fn parse_in_or_is_null(&mut self, operand: Expr) -> ParseResult<Expr> {
        let (is_null_test, is_negated) = (self.consume_token("is"), self.consume_token("not"));
        let test = if is_null_test {
            self.expect("null")?;
            Expr::Call(&functions::IS_NULL, vec![operand], None, self.next_token_offset())
        } else if self.consume_token("in") {
            self.expect("(")?;
            Expr::In(Box::new(operand), self.arguments(")")?)
        } else if is_negated {
            return Err(self.expected("IN"));
        } else {
            operand
        };
        Ok(if is_negated { Expr::Not(Box::new(test)) } else { test })
    }

    fn parse_signed_operand(&mut self) -> ParseResult<Expr> {
        if !self.consume_token("-") {
            self.consume_token("+");
            return self.path();
        }
        Ok(match self.nested(SqlParser::parse_signed_operand)? {
            Expr::Constant(Value::Int(number)) => Expr::Constant(Value::Int(-number)),
            other => {
                Expr::Chain(Box::new(Expr::Constant(Value::Int(0))), vec![(SqlOperator::Subtract, other)])
            }
        })
    }

    fn path(&mut self) -> ParseResult<Expr> {
        let (root, mut steps) = (self.operand()?, Vec::new());
        loop {
            if !self.is_at_spread() && self.consume_token(".") {
                steps.push(FieldPathStep::Key(self.name()?));
            } else if self.consume_token("[") {
                steps.push(self.index()?);
                self.expect("]")?;
            } else {
                return Ok(if steps.is_empty() { root } else { Expr::Path(Box::new(root), steps) });
            }
        }
    }

    fn index(&mut self) -> ParseResult<FieldPathStep> {
        let at = self.next_token_offset();
        match (self.expression()?, self.optional_clause("..")?) {
            (Expr::Constant(Value::Int(0)), _) | (_, Some(Expr::Constant(Value::Int(0)))) => {
                Err(SqlErrorAtOffset(at, "arrays count from 1: write [1] for the first element".to_owned()))
            }
            (Expr::Constant(Value::Int(from)), Some(Expr::Constant(Value::Int(to)))) => {
                Ok(FieldPathStep::Range(from, to))
            }
            (_, Some(_)) => Err(SqlErrorAtOffset(at, "a range has two numbers, as in [1..3]".to_owned())),
            (index, None) => Ok(FieldPathStep::Index(index)),
        }
    }

    fn operand(&mut self) -> ParseResult<Expr> {
        let (at, token) = (self.next_token_offset(), self.peek().clone());
        if self.consume_token("case") {
            return self.case();
        }
        if matches!(token, SqlToken::End) || SQL_RESERVED_WORDS.iter().any(|keyword| self.is_at(keyword)) {
            return Err(self.expected("a field or a value"));
        }
        self.next += 1;
        match token {
            SqlToken::Number(number) => Ok(Expr::Constant(number)),
            SqlToken::Text(text) => Ok(Expr::Constant(Value::Text(text))),
            SqlToken::Quoted(name) => Ok(Expr::Name(at, name, true)),
            SqlToken::Word(name) if self.consume_token("(") => self.call(at, &name),
            SqlToken::Word(name) => Ok(match &*name.to_ascii_lowercase() {
                "null" => Expr::Constant(Value::Null),
                truth @ ("true" | "false") => Expr::Constant((truth == "true").into()),
                _ => Expr::Name(at, name, false),
            }),
            SqlToken::Symbol("[") => Ok(Expr::Array(self.arguments("]")?)),
            SqlToken::Symbol("(") => self.expression().and_then(|inner| self.expect(")").map(|()| inner)),
            SqlToken::Symbol(_) | SqlToken::End => {
                self.next -= 1;
                Err(self.expected("a field or a value"))
            }
        }
    }

    fn case(&mut self) -> ParseResult<Expr> {
        let subject = (!self.is_at("when")).then(|| self.expression().map(Box::new)).transpose()?;
        let mut branches = Vec::new();
        while branches.is_empty() || self.is_at("when") {
            self.expect("when")?;
            let when = self.expression()?;
            self.expect("then")?;
            branches.push((when, self.expression()?));
        }
        let otherwise = Box::new(self.optional_clause("else")?.unwrap_or(Expr::Constant(Value::Null)));
        self.expect("end")?;
        Ok(Expr::Case { subject, branches, otherwise })
    }

    fn call(&mut self, at: usize, name: &str) -> ParseResult<Expr> {
        let arguments = self.arguments(")")?;
        let function = functions::find_sql_function(name, arguments.len())
            .map_err(|reason| SqlErrorAtOffset(at, reason))?;
        let regex = match arguments.get(1) {
            _ if !function.takes_regex() => None,
            Some(Expr::Constant(Value::Text(pattern))) => Some(
                Regex::new(pattern)
                    .map_err(|error| SqlErrorAtOffset(at, format!("the pattern of {name}: {error}")))?,
            ),
            _ => {
                return Err(SqlErrorAtOffset(
                    at,
                    format!("write the pattern of {name} as a string in 'single quotes'"),
                ));
            }
        };
        Ok(Expr::Call(function, arguments, regex, at))
    }

    /// Reads expressions between commas, and the symbol after them.
    fn arguments(&mut self, end: &str) -> ParseResult<Vec<Expr>> {
        let arguments = if self.is_at(end) { Vec::new() } else { self.list(SqlParser::expression)? };
        self.expect(end).map(|()| arguments)
    }

    // ---- Tokens ----

    fn list<T>(&mut self, mut read: impl FnMut(&mut SqlParser) -> ParseResult<T>) -> ParseResult<Vec<T>> {
        let mut list = vec![read(self)?];
        while self.consume_token(",") {
            list.push(read(self)?);
        }
        Ok(list)
    }

    fn name(&mut self) -> ParseResult<SmolStr> {
        let (SqlToken::Word(name) | SqlToken::Quoted(name) | SqlToken::Text(name)) = self.peek().clone()
        else {
            return Err(self.expected("a name"));
        };
        self.next += 1;
        Ok(name)
    }

    fn peek(&self) -> &SqlToken {
        &self.tokens[self.next].1
    }

    fn next_token_offset(&self) -> usize {
        self.tokens[self.next].0
    }

    /// Returns the first byte of the token after the next one.
    fn second_token_offset(&self) -> usize {
        self.tokens.get(self.next + 1).map_or(self.next_token_offset(), |token| token.0)
    }

    /// Returns whether this keyword or symbol is next.
    fn is_at(&self, text: &str) -> bool {
        match self.peek() {
            SqlToken::Word(word) => word.eq_ignore_ascii_case(text),
            SqlToken::Symbol(symbol) => *symbol == text,
            _ => false,
        }
    }

    fn is_at_spread(&self) -> bool {
        self.is_at(".") && self.tokens[self.next + 1].1 == SqlToken::Symbol("*")
    }

    fn consume_token(&mut self, text: &str) -> bool {
        let is_next = self.is_at(text);
        self.next += usize::from(is_next);
        is_next
    }

    fn expect(&mut self, text: &str) -> ParseResult<()> {
        if self.consume_token(text) { Ok(()) } else { Err(self.expected(&text.to_ascii_uppercase())) }
    }

    fn expected(&self, what: &str) -> SqlErrorAtOffset {
        let found = match self.peek() {
            SqlToken::Word(text) | SqlToken::Quoted(text) | SqlToken::Text(text) => format!("{text:?}"),
            SqlToken::Symbol(symbol) => format!("{symbol:?}"),
            SqlToken::Number(_) => "a number".to_owned(),
            SqlToken::End => "the end".to_owned(),
        };
        let advice = match () {
            () if self.is_at("like") => ": write regex_match(text, 'pattern'), or =~ for topics",
            () if self.is_at("between") => ": write two comparisons with AND",
            () if ["join", "group", "order", "limit"].iter().any(|word| self.is_at(word)) => {
                ": a rule sees one message at a time"
            }
            () if self.is_at_spread() => ": .* stands only at the end of a field of SELECT or DO",
            () => "",
        };
        SqlErrorAtOffset(self.next_token_offset(), format!("expected {what} but found {found}{advice}"))
    }
}

fn check_comparison(operator: SqlOperator, operand: &Expr, is_first: bool) -> Result<(), String> {
    match (operator, operand) {
        _ if !is_first => Err("comparisons do not chain: join them with AND".to_owned()),
        (_, Expr::Constant(Value::Null)) => {
            Err("a comparison with null is never true: write is_null(...)".to_owned())
        }
        (SqlOperator::Matches, Expr::Constant(Value::Text(filter))) => TopicFilter::parse(filter)
            .map(drop)
            .map_err(|error| format!("{filter:?} is no topic filter: {error}")),
        _ => Ok(()),
    }
}
