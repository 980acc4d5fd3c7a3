//! Splits a statement into tokens.

use smol_str::SmolStr;

use super::Value;
use super::mistake::SqlErrorAtOffset;

/// Longer symbols come before their beginnings.
const SQL_SYMBOLS: [&str; 21] = [
    "..", "<=", ">=", "<>", "!=", "=~", "==", "<", ">", "=", "+", "-", "*", "/", "(", ")", "[", "]", ",",
    ".", ";",
];

#[derive(Clone, Debug, PartialEq)]
pub(super) enum SqlToken {
    /// A keyword or a name.
    Word(SmolStr),
    /// A name in double quotes.
    Quoted(SmolStr),
    /// A text in single quotes.
    Text(SmolStr),
    Number(Value),
    Symbol(&'static str),
    End,
}

/// Returns the tokens, each with its first byte. The last one is [`SqlToken::End`].
pub(super) fn tokens(sql: &str) -> Result<Vec<(usize, SqlToken)>, SqlErrorAtOffset> {
    let (mut tokens, mut rest) = (Vec::new(), sql);
    loop {
        rest = rest.trim_start_matches(|c: char| c.is_whitespace() || c == '\u{feff}');
        let at = sql.len() - rest.len();
        let mistake = |reason: &str| SqlErrorAtOffset(at, reason.to_owned());
        let follows_dot = matches!(tokens.last(), Some((_, SqlToken::Symbol("."))));
        let (token, length) = match rest.chars().next() {
            None => {
                tokens.push((at, SqlToken::End));
                return Ok(tokens);
            }
            _ if rest.starts_with("--") => {
                rest = rest.split_once('\n').map_or("", |(_, after)| after);
                continue;
            }
            _ if rest.starts_with("/*") => {
                rest =
                    rest[2..].split_once("*/").ok_or_else(|| mistake("this comment has no end: add */"))?.1;
                continue;
            }
            Some(quote @ ('\'' | '"')) => {
                let (text, length) = read_quoted_text(rest, quote)
                    .ok_or_else(|| mistake("this quote is not closed: add the second one"))?;
                (if quote == '"' { SqlToken::Quoted(text) } else { SqlToken::Text(text) }, length)
            }
            Some('0'..='9') if !follows_dot => {
                let length = number_length(rest.as_bytes());
                let number = Value::from(&rest[..length]).to_number();
                (SqlToken::Number(number.ok_or_else(|| mistake("this number is too large"))?), length)
            }
            Some(first) if is_identifier_char(first) => {
                let length = rest.find(|c| !is_identifier_char(c)).unwrap_or(rest.len());
                (SqlToken::Word(rest[..length].into()), length)
            }
            Some(other) => match SQL_SYMBOLS.iter().find(|symbol| rest.starts_with(**symbol)) {
                Some(symbol) => (SqlToken::Symbol(symbol), symbol.len()),
                None => {
                    return Err(mistake(&format!(
                        "{other:?} has no meaning here: {}",
                        unexpected_character_hint(other)
                    )));
                }
            },
        };
        tokens.push((at, token));
        rest = &rest[length..];
    }
}

fn unexpected_character_hint(character: char) -> &'static str {
    match character {
        '%' => "write mod for the remainder",
        '|' => "write OR, or + to join strings",
        '&' => "write AND, or bitand(a, b)",
        '!' => "write NOT",
        '#' | '$' => "write a topic filter in quotes, as in FROM \"farm/#\"",
        _ => "write a string in 'single quotes', and a name with such a character in \"double quotes\"",
    }
}

fn is_identifier_char(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

/// Returns the text between two quotes, in which a doubled quote stands for one, and the bytes that it takes.
fn read_quoted_text(source: &str, quote: char) -> Option<(SmolStr, usize)> {
    let (mut text, mut rest) = (String::new(), &source[1..]);
    loop {
        let (part, after) = rest.split_once(quote)?;
        text.push_str(part);
        match after.strip_prefix(quote) {
            Some(after) => rest = after,
            None => return Some((text.into(), source.len() - after.len())),
        }
        text.push(quote);
    }
}

fn number_length(bytes: &[u8]) -> usize {
    let after_digits =
        |from: usize| from + bytes.iter().skip(from).take_while(|byte| byte.is_ascii_digit()).count();
    let mut end = after_digits(0);
    if bytes.get(end) == Some(&b'.') && after_digits(end + 1) > end + 1 {
        end = after_digits(end + 1);
    }
    let exponent = end + 1 + usize::from(matches!(bytes.get(end + 1), Some(b'+' | b'-')));
    match bytes.get(end) {
        Some(b'e' | b'E') if after_digits(exponent) > exponent => after_digits(exponent),
        _ => end,
    }
}
