//! Functions of texts.

use super::{Call, Outcome};
use crate::rules::{ROW_BYTES_MAX, RuleFailure, Value};

pub fn split(call: &Call<'_>) -> Outcome {
    let (text, separator) = (call.text(0)?, if call.has(1) { call.text(1)? } else { " ".into() });
    let option = call.word(2, &["", "notrim", "leading", "leading_notrim", "trailing", "trailing_notrim"])?;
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

pub fn tokens(call: &Call<'_>) -> Outcome {
    let line_ends = if call.word(2, &["", "nocrlf"])?.is_empty() { "" } else { "\r\n" };
    let separators = characters(&(call.text(1)? + line_ends));
    let text = call.text(0)?;
    Ok(text
        .split(|c| separators.binary_search(&c).is_ok())
        .filter(|part| !part.is_empty())
        .map(Value::from)
        .collect())
}

pub fn concat(call: &Call<'_>) -> Outcome {
    let values = if let [Value::Array(elements)] = call.arguments { elements } else { call.arguments };
    let parts = values.iter().map(Value::to_bytes).collect::<Result<Vec<_>, _>>()?;
    Value::of_parts(parts.iter().map(AsRef::as_ref))
}

pub fn trim(call: &Call<'_>) -> Outcome {
    if !call.has(1) {
        return Ok(call.text(0)?.trim().into());
    }
    let unwanted = characters(&call.text(1)?);
    Ok(call.text(0)?.trim_matches(|c| unwanted.binary_search(&c).is_ok()).into())
}

pub fn substr(call: &Call<'_>) -> Outcome {
    let length = if call.has(2) { call.count(2)? } else { usize::MAX };
    Ok(call.text(0)?.chars().skip(call.count(1)?).take(length).collect::<String>().into())
}

pub fn replace(call: &Call<'_>) -> Outcome {
    let (text, pattern, replacement) = (call.text(0)?, call.text(1)?, call.text(2)?);
    let parts: Vec<&str> = match call.word(3, &["all", "leading", "trailing"])? {
        _ if pattern.is_empty() => vec![&text],
        "leading" => text.splitn(2, &*pattern).collect(),
        "trailing" => text.rsplit_once(&*pattern).map_or(vec![&text], |(before, after)| vec![before, after]),
        _ => text.split(&*pattern).collect(),
    };
    Value::of_parts(parts.iter().flat_map(|part| [replacement.as_bytes(), part.as_bytes()]).skip(1))
}

pub fn regex_match(call: &Call<'_>) -> Outcome {
    let text = call.text(0)?;
    Ok(call.regex.is_some_and(|regex| regex.is_match(&text)).into())
}

/// In the replacement, `&` is the match and `\1` to `\9` are its groups.
pub fn regex_replace(call: &Call<'_>) -> Outcome {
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
                (_, escaped) => result.push(escaped.unwrap_or(character)),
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
