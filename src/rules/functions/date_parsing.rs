//! `date_to_unix_ts`, which reads a time by a pattern.

use ::time::{Date, Month};

use super::time::{offset_argument, offset_of, unit};
use super::{FunctionResult, SqlFunctionCall};
use crate::Value;

/// The codes of numbers, each with its digits and its highest value.
const DATE_NUMBER_SPECIFIERS: [(&str, usize, u32); 9] = [
    ("%Y", 4, 9999),
    ("%m", 2, 12),
    ("%d", 2, 31),
    ("%H", 2, 24),
    ("%M", 2, 59),
    ("%S", 2, 60),
    ("%3N", 3, 999),
    ("%6N", 6, 999_999),
    ("%N", 9, 999_999_999),
];
/// The codes of offsets, each with its characters.
const UTC_OFFSET_SPECIFIERS: [(&str, usize); 3] = [("%z", 5), ("%:z", 6), ("%::z", 9)];

/// Takes `(unit, [offset,] pattern, text)`. The offset counts if the text has none.
pub fn date_to_unix_ts(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let (offset, pattern) =
        if call.has_argument(3) { (offset_argument(call, 1)?.whole_seconds(), 2) } else { (0, 1) };
    let time = parse_date_to_unix_ns(&call.text(pattern)?, &call.text(pattern + 1)?, offset);
    Ok(Value::Int(time.ok_or("the string is not a date of this pattern")?.div_euclid(unit(call, 0)?.0)))
}

/// Returns nanoseconds since 1970. As in EMQX, any character stands for a separator, the text may go on after the
/// pattern, and it may end before a fraction or an offset.
fn parse_date_to_unix_ns(mut pattern: &str, mut text: &str, mut offset: i32) -> Option<i128> {
    let mut numbers = [None::<u32>; DATE_NUMBER_SPECIFIERS.len()];
    while let Some(first) = pattern.chars().next() {
        let mut length = first.len_utf8();
        if let Some(index) = DATE_NUMBER_SPECIFIERS.iter().position(|(code, ..)| pattern.starts_with(code)) {
            let (code, digits, highest) = DATE_NUMBER_SPECIFIERS[index];
            if !(text.is_empty() && code.ends_with('N')) {
                let (number, rest) = text.split_at_checked(digits)?;
                let number =
                    number.parse::<u32>().ok().filter(|it| *it <= highest && !number.starts_with('+'))?;
                (numbers[index], text) = (Some(number), rest);
            }
            length = code.len();
        } else if let Some((code, characters)) =
            UTC_OFFSET_SPECIFIERS.iter().find(|(code, _)| pattern.starts_with(code))
        {
            if !text.is_empty() {
                let (given, rest) =
                    text.split_at_checked(if text.starts_with(['Z', 'z']) { 1 } else { *characters })?;
                (offset, text) = (offset_of(&given.into())?.whole_seconds(), rest);
            }
            length = code.len();
        } else {
            text = &text[text.chars().next().map_or(0, char::len_utf8)..];
        }
        pattern = &pattern[length..];
    }
    let [year, month, day, time @ ..] = numbers;
    let date =
        Date::from_calendar_date(year? as i32, Month::try_from(month? as u8).ok()?, day? as u8).ok()?;
    let [hour, minute, second, milli, micro, nano] = time.map(|number| i128::from(number.unwrap_or(0)));
    let midnight = i128::from(date.midnight().assume_utc().unix_timestamp());
    let seconds = midnight + hour * 3600 + minute * 60 + second - i128::from(offset);
    Some(seconds * 1_000_000_000 + milli * 1_000_000 + micro * 1000 + nano)
}
