//! Functions of texts.

use std::io::Write;

use super::{FunctionResult, SqlFunctionCall, numbers};
use crate::value::BoundedBuffer;
use crate::{ROW_BYTES_MAX, RuleFailure, Value};

pub fn split(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (text, separator) = (call.text(0)?, if call.has_argument(1) { call.text(1)? } else { " ".into() });
    let option = call
        .keyword_argument(2, &["", "notrim", "leading", "leading_notrim", "trailing", "trailing_notrim"])?;
    let two = |parts: Option<(_, _)>| parts.map_or(vec![&*text], |(before, after)| vec![before, after]);
    let parts = match option {
        _ if separator.is_empty() => vec![&*text],
        "leading" | "leading_notrim" => two(text.split_once(&*separator)),
        "trailing" | "trailing_notrim" => two(text.rsplit_once(&*separator)),
        _ => text.split(&*separator).collect(),
    };
    Ok(parts
        .into_iter()
        .filter(|part| !part.is_empty() || option.ends_with("notrim"))
        .map(Value::from)
        .collect())
}

pub fn tokens(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let line_ends = if call.keyword_argument(2, &["", "nocrlf"])?.is_empty() { "" } else { "\r\n" };
    let separators = characters(&(call.text(1)? + line_ends));
    let text = call.text(0)?;
    Ok(text
        .split(|c| separators.binary_search(&c).is_ok())
        .filter(|part| !part.is_empty())
        .map(Value::from)
        .collect())
}

pub fn concat(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let values = if let [Value::Array(elements)] = call.arguments { elements } else { call.arguments };
    let parts = values.iter().map(Value::to_bytes).collect::<Result<Vec<_>, _>>()?;
    Value::of_parts(parts.iter().map(AsRef::as_ref))
}

pub fn join_to_string(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (separator, elements) = if call.has_argument(1) {
        (call.bytes(0)?, call.array(1)?)
    } else {
        (b", "[..].into(), call.array(0)?)
    };
    let mut joined = BoundedBuffer::default();
    for (index, element) in elements.iter().enumerate() {
        let text = numbers::str(element)?;
        let parts = [if index == 0 { &[] } else { &*separator }, text.as_bytes().unwrap_or_default()];
        parts.iter().try_for_each(|part| joined.write_all(part)).map_err(|_| RuleFailure::too_long())?;
    }
    call.charge_expansion_budget(Value::of_bytes(&joined.0))
}

/// Removes white space, or the characters of the second argument, at the given ends.
pub fn trim(call: &SqlFunctionCall<'_>, at_start: bool, at_end: bool) -> FunctionResult {
    let given = call.has_argument(1).then(|| call.text(1).map(|text| characters(&text))).transpose()?;
    let is_unwanted =
        |c: char| given.as_ref().map_or(c.is_whitespace(), |given| given.binary_search(&c).is_ok());
    let text = call.text(0)?;
    let text = if at_start { text.trim_start_matches(is_unwanted) } else { &text };
    Ok(if at_end { text.trim_end_matches(is_unwanted) } else { text }.into())
}

/// The filling counts as one character, however many it has.
pub fn pad(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (text, filling) = (call.text(0)?, if call.has_argument(3) { call.text(3)? } else { " ".into() });
    let length = usize::try_from(call.int(1)?.max(0)).unwrap_or(usize::MAX);
    let missing = length.saturating_sub(text.chars().count());
    if missing.saturating_mul(filling.len()).saturating_add(text.len()) > ROW_BYTES_MAX {
        return Err(RuleFailure::too_long());
    }
    let before = match call.keyword_argument(2, &["trailing", "leading", "both"])? {
        "leading" => missing,
        "both" => missing / 2,
        _ => 0,
    };
    call.charge_expansion_budget((filling.repeat(before) + &text + &filling.repeat(missing - before)).into())
}

/// Returns the text from the first or the last place of a part on.
pub fn substring_from_match(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (text, part) = (call.text(0)?, call.text(1)?);
    let is_leading = call.keyword_argument(2, &["leading", "trailing"])? == "leading" || part.is_empty();
    let at = if is_leading { text.find(&*part) } else { text.rfind(&*part) };
    Ok(at.map_or("", |at| &text[at..]).into())
}

pub fn rm_prefix(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let bytes = call.bytes(0)?;
    Ok(Value::of_bytes(bytes.strip_prefix(&*call.bytes(1)?).unwrap_or(&bytes)))
}

pub fn ascii(call: &SqlFunctionCall<'_>) -> FunctionResult {
    Ok(u64::from(*call.bytes(0)?.first().ok_or("the string is empty")?).into())
}

/// Replaces the escape sequences of C.
pub fn unescape(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let text = call.text(0)?;
    let (mut result, mut rest) = (String::new(), &*text);
    while let Some((before, after)) = rest.split_once('\\') {
        let (character, length) =
            parse_escape_sequence(after).ok_or("a backslash begins no sequence such as \\n or \\x41")?;
        result.push_str(before);
        result.push(character);
        rest = &after[length..];
    }
    Ok((result + rest).into())
}

/// Returns the character that the text after a backslash begins with, and the bytes that it takes.
fn parse_escape_sequence(text: &str) -> Option<(char, usize)> {
    let character = match text.chars().next()? {
        'a' => '\x07',
        'b' => '\x08',
        't' => '\t',
        'n' => '\n',
        'v' => '\x0b',
        'f' => '\x0c',
        'r' => '\r',
        same @ ('\\' | '\'' | '"' | '?') => same,
        'x' => {
            let end = 1 + text[1..].bytes().take_while(u8::is_ascii_hexdigit).count();
            return Some((char::from_u32(u32::from_str_radix(&text[1..end], 16).ok()?)?, end));
        }
        _ => return None,
    };
    Some((character, 1))
}

pub fn substr(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let length = if call.has_argument(2) { call.count(2)? } else { usize::MAX };
    Ok(call.text(0)?.chars().skip(call.count(1)?).take(length).collect::<String>().into())
}

pub fn replace(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (text, pattern, replacement) = (call.text(0)?, call.text(1)?, call.text(2)?);
    let parts: Vec<&str> = match call.keyword_argument(3, &["all", "leading", "trailing"])? {
        _ if pattern.is_empty() => vec![&text],
        "leading" => text.splitn(2, &*pattern).collect(),
        "trailing" => text.rsplit_once(&*pattern).map_or(vec![&text], |(before, after)| vec![before, after]),
        _ => text.split(&*pattern).collect(),
    };
    Value::of_parts(parts.iter().flat_map(|part| [replacement.as_bytes(), part.as_bytes()]).skip(1))
}

pub fn regex_match(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let text = call.text(0)?;
    Ok(call.regex.is_some_and(|regex| regex.is_match(&text)).into())
}

/// Returns the groups of the first match, up to the last one that takes part in it.
pub fn regex_extract(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let text = call.text(0)?;
    let captures = call.regex.and_then(|regex| regex.captures(&text));
    let groups: Vec<_> = captures.iter().flat_map(|captures| captures.iter().skip(1)).collect();
    let count = groups.iter().rposition(Option::is_some).map_or(0, |last| last + 1);
    groups[..count]
        .iter()
        .map(|group| call.charge_expansion_budget(group.map_or("", |it| it.as_str()).into()))
        .collect()
}

/// In the replacement, `&` is the match and `\1` to `\9` are its groups.
pub fn regex_replace(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (text, replacement) = (call.text(0)?, call.text(2)?);
    let (mut result, mut copied) = (String::new(), 0);
    for captures in call.regex.into_iter().flat_map(|regex| regex.captures_iter(&text)) {
        let Some(found) = captures.get(0) else { continue };
        result.push_str(&text[copied..found.start()]);
        copied = found.end();
        let mut template = replacement.chars();
        while let Some(character) = template.next() {
            match (character, (character == '\\').then(|| template.next()).flatten()) {
                ('&', _) => result.push_str(found.as_str()),
                (_, Some(digit @ '1'..='9')) => {
                    result.extend(captures.get(digit as usize - '0' as usize).map(|it| it.as_str()))
                }
                (_, parse_escape_sequence) => result.push(parse_escape_sequence.unwrap_or(character)),
            }
            if result.len() > ROW_BYTES_MAX {
                return Err(RuleFailure::too_long());
            }
        }
    }
    Ok((result + &text[copied..]).into())
}

/// Returns the characters of a text, sorted.
fn characters(text: &str) -> Vec<char> {
    let mut characters: Vec<char> = text.chars().collect();
    characters.sort_unstable();
    characters
}
