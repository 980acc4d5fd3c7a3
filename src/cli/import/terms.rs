//! A parser for Erlang terms, as far as `acl.conf` needs them: tuples, lists, atoms, strings, binaries and whole
//! numbers.

/// A term.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum ErlangTerm {
    Tuple(Vec<ErlangTerm>),
    List(Vec<ErlangTerm>),
    Atom(String),
    /// A string, or a binary with a string.
    Text(String),
    Number(i64),
}

/// A term that ends with a full stop, and the line in which it begins.
pub(super) type LocatedTerm = (usize, ErlangTerm);

/// The text is not a valid sequence of rules.
#[derive(Debug, PartialEq, thiserror::Error)]
#[error("line {line}: {fault}")]
pub(super) struct ErlangTermError {
    line: usize,
    fault: &'static str,
}

impl ErlangTermError {
    /// Creates the error for a line.
    pub fn new(line: usize, fault: &'static str) -> ErlangTermError {
        ErlangTermError { line, fault }
    }
}

/// Greatest depth of terms. Rules have four levels.
const ERLANG_TERM_DEPTH_MAX: usize = 16;

/// Parses terms that each end with a full stop.
pub(super) fn parse_erlang_terms(text: &str) -> Result<Vec<LocatedTerm>, ErlangTermError> {
    let mut reader = ErlangTermReader { text, rest: text, counted: 0, line: 1 };
    let mut statements = Vec::new();
    while reader.peek().is_some() {
        let line = reader.line();
        let term = reader.term(ERLANG_TERM_DEPTH_MAX)?;
        reader.expect(".", "a rule ends with a full stop")?;
        statements.push((line, term));
    }
    Ok(statements)
}

struct ErlangTermReader<'a> {
    text: &'a str,
    rest: &'a str,
    /// The number of bytes whose line ends were counted.
    counted: usize,
    line: usize,
}

impl ErlangTermReader<'_> {
    fn line(&mut self) -> usize {
        let read = self.text.len() - self.rest.len();
        self.line += self.text[self.counted..read].matches('\n').count();
        self.counted = read;
        self.line
    }

    fn fail<T>(&mut self, fault: &'static str) -> Result<T, ErlangTermError> {
        Err(ErlangTermError { line: self.line(), fault })
    }

    /// Returns the next character after blanks and comments.
    fn peek(&mut self) -> Option<char> {
        loop {
            self.rest = self.rest.trim_start();
            match self.rest.strip_prefix('%') {
                Some(comment) => self.rest = comment.split_once('\n').map_or("", |(_, rest)| rest),
                None => return self.rest.chars().next(),
            }
        }
    }

    fn consume_if_next(&mut self, sign: &str) -> bool {
        self.peek();
        let rest = self.rest.strip_prefix(sign);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }

    fn expect(&mut self, sign: &str, fault: &'static str) -> Result<(), ErlangTermError> {
        if self.consume_if_next(sign) { Ok(()) } else { self.fail(fault) }
    }

    fn term(&mut self, depth: usize) -> Result<ErlangTerm, ErlangTermError> {
        if depth == 0 {
            return self.fail("brackets are nested too deeply");
        }
        match self.peek() {
            Some('{') => Ok(ErlangTerm::Tuple(self.sequence("{", "}", depth)?)),
            Some('[') => Ok(ErlangTerm::List(self.sequence("[", "]", depth)?)),
            Some('"') => Ok(ErlangTerm::Text(self.quoted('"')?)),
            Some('\'') => Ok(ErlangTerm::Atom(self.quoted('\'')?)),
            Some('<') => {
                self.expect("<<", "a binary begins with <<")?;
                if self.peek() != Some('"') {
                    return self.fail("a binary must contain a string");
                }
                let text = self.quoted('"')?;
                // Without it, Erlang keeps one byte of each character.
                if !self.consume_if_next("/utf8") && !text.is_ascii() {
                    return self.fail("a binary with characters beyond ASCII needs /utf8 behind its string");
                }
                self.expect(">>", "a binary ends with >>")?;
                Ok(ErlangTerm::Text(text))
            }
            Some(c) if c.is_ascii_alphanumeric() || c == '-' => {
                let is_part = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '@' | '-');
                let end = self.rest.find(|c| !is_part(c)).unwrap_or(self.rest.len());
                let (word, rest) = self.rest.split_at(end);
                self.rest = rest;
                Ok(word.parse().map_or_else(|_| ErlangTerm::Atom(word.to_owned()), ErlangTerm::Number))
            }
            Some(_) => self.fail("a rule is like {allow, {username, \"alice\"}, publish, [\"home/#\"]}."),
            None => self.fail("the file ends within a rule"),
        }
    }

    fn sequence(&mut self, begin: &str, end: &str, depth: usize) -> Result<Vec<ErlangTerm>, ErlangTermError> {
        let mut terms = Vec::new();
        self.consume_if_next(begin);
        while !self.consume_if_next(end) {
            if !terms.is_empty() {
                self.expect(",", "a comma or a closing bracket is missing")?;
            }
            terms.push(self.term(depth - 1)?);
        }
        Ok(terms)
    }

    fn quoted(&mut self, quote: char) -> Result<String, ErlangTermError> {
        let mut text = String::new();
        let mut chars = self.rest.char_indices().skip(1);
        while let Some((at, c)) = chars.next() {
            match c {
                _ if c == quote => {
                    self.rest = &self.rest[at + 1..];
                    return Ok(text);
                }
                '\\' => match chars.next() {
                    Some((_, c)) if !c.is_ascii_alphanumeric() && c != '^' => text.push(c),
                    _ => return self.fail("a backslash before a letter, a digit or ^ is not supported"),
                },
                _ => text.push(c),
            }
        }
        self.fail("a quotation mark is missing")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rules_are_read_with_their_lines() {
        let text = "%% {allow, all}.\n\n{allow, {'and', [{user, <<\"a%b\"/utf8>>}]}, % here\n [\"x\\\"y\", 1, []]}.\n{deny,all}.";
        let atom = |name: &str| ErlangTerm::Atom(name.to_owned());
        let user = ErlangTerm::Tuple(vec![atom("user"), ErlangTerm::Text("a%b".to_owned())]);
        let who = ErlangTerm::Tuple(vec![atom("and"), ErlangTerm::List(vec![user])]);
        let topics = ErlangTerm::List(vec![
            ErlangTerm::Text("x\"y".to_owned()),
            ErlangTerm::Number(1),
            ErlangTerm::List(vec![]),
        ]);
        let rules = vec![
            (3, ErlangTerm::Tuple(vec![atom("allow"), who, topics])),
            (5, ErlangTerm::Tuple(vec![atom("deny"), atom("all")])),
        ];
        assert_eq!(parse_erlang_terms(text), Ok(rules));
    }

    #[test]
    fn faults_have_a_line() {
        for (text, expected) in [
            ("{allow, all}\n{deny, all}.", "line 2: a rule ends with a full stop"),
            ("{allow all}.", "line 1: a comma or a closing bracket is missing"),
            ("{allow,\n\"a}.", "line 2: a quotation mark is missing"),
            ("{allow,", "line 1: the file ends within a rule"),
            ("{allow, \"\\x41\"}.", "line 1: a backslash before a letter, a digit or ^ is not supported"),
            ("<<\"é\">>.", "line 1: a binary with characters beyond ASCII needs /utf8 behind its string"),
            (&"[".repeat(100_000), "line 1: brackets are nested too deeply"),
        ] {
            assert_eq!(parse_erlang_terms(text).expect_err(text).to_string(), expected);
        }
    }
}
