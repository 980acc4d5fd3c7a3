//! `sprintf`, with the control sequences of Erlang's `io:format`: `~WIDTH.PRECISION.FILL` and a letter.

use std::io::Write;
use std::iter::Peekable;
use std::str::Chars;

use super::numbers::{FORMATTED_DECIMALS_MAX, format_fixed_point};
use super::{FunctionResult, SqlFunctionCall};
use crate::value::BoundedBuffer;
use crate::{ROW_BYTES_MAX, RuleFailure, Value};

type Formatted = Result<String, RuleFailure>;

pub fn sprintf(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let format = call.text(0)?;
    let mut reader = SprintfReader { call, format: format.chars().peekable(), used: 0 };
    let mut result = BoundedBuffer::default();
    while let Some(character) = reader.format.next() {
        let written = match character {
            '~' => result.write_all(reader.format_control_sequence()?.as_bytes()),
            _ => write!(result, "{character}"),
        };
        written.map_err(|_| RuleFailure::too_long())?;
    }
    if call.has_argument(reader.used + 1) {
        return Err("there are more values than the format has placeholders".into());
    }
    call.charge_expansion_budget(Value::of_bytes(&result.0))
}

struct SprintfReader<'a> {
    call: &'a SqlFunctionCall<'a>,
    format: Peekable<Chars<'a>>,
    /// The index of the last argument that is used.
    used: usize,
}

/// The layout of one value.
#[derive(Default)]
struct FormatSpec {
    is_left: bool,
    width: Option<usize>,
    precision: Option<usize>,
    fill: Option<char>,
}

impl SprintfReader<'_> {
    /// Reads a control sequence after its `~`, and returns its text.
    fn format_control_sequence(&mut self) -> Formatted {
        let (call, layout) = (self.call, self.read_format_spec()?);
        while self.consume_char('t') || self.consume_char('l') {}
        let letter = self.format.next().ok_or("the format ends within a ~ sequence: write ~~ for a tilde")?;
        let precision = layout.precision;
        let text = match letter {
            's' => return layout.fit_and_align(&call.text(self.next_argument_index()?)?),
            'c' => return layout.repeated(self.character()?),
            '~' => return layout.repeated('~'),
            'n' => return layout.repeated('\n'),
            'i' => return self.next_argument_index().map(|_| String::new()),
            // The width of ~p is that of a line, and JSON needs no line breaks.
            'p' => return self.format_next_as_json(),
            'w' => self.format_next_as_json()?,
            'f' | 'e' | 'g' => {
                sprintf_float(call.float(self.next_argument_index()?)?, letter, precision.unwrap_or(6))?
            }
            'b' | 'B' | 'x' | 'X' | '+' | '#' => {
                self.format_next_as_integer(letter, precision.unwrap_or(10))?
            }
            _ => return Err(RuleFailure(format!("~{letter} has no meaning: write such as ~s, ~b or ~.2f"))),
        };
        match layout.width {
            Some(width) if text.chars().count() > width => Ok("*".repeat(width)),
            _ => Ok(layout.aligned(text)),
        }
    }

    fn read_format_spec(&mut self) -> Result<FormatSpec, RuleFailure> {
        let (has_minus, width) = (self.consume_char('-'), self.read_number_or_star()?);
        let precision = if self.consume_char('.') { self.read_number_or_star()? } else { None };
        let fill = match self.consume_char('.').then(|| self.format.next()).flatten() {
            Some('*') => Some(self.character()?),
            fill => fill,
        };
        let size = |number: i128| {
            let size = usize::try_from(number.unsigned_abs()).ok().filter(|size| *size <= ROW_BYTES_MAX);
            size.ok_or_else(RuleFailure::too_long)
        };
        Ok(FormatSpec {
            is_left: has_minus != width.is_some_and(i128::is_negative),
            width: width.map(size).transpose()?,
            precision: precision.map(size).transpose()?,
            fill,
        })
    }

    /// Reads digits, or a `*` that stands for the next argument.
    fn read_number_or_star(&mut self) -> Result<Option<i128>, RuleFailure> {
        if self.consume_char('*') {
            return self.call.int(self.next_argument_index()?).map(Some);
        }
        let digits = std::iter::from_fn(|| self.format.next_if(char::is_ascii_digit)?.to_digit(10));
        Ok(digits.map(i128::from).reduce(|number, digit| number.saturating_mul(10).saturating_add(digit)))
    }

    fn consume_char(&mut self, character: char) -> bool {
        self.format.next_if_eq(&character).is_some()
    }

    /// Returns the index of the next argument.
    fn next_argument_index(&mut self) -> Result<usize, RuleFailure> {
        self.used += 1;
        self.call
            .has_argument(self.used)
            .then_some(self.used)
            .ok_or("the format has more placeholders than there are values".into())
    }

    fn character(&mut self) -> Result<char, RuleFailure> {
        let code = u32::try_from(self.call.int(self.next_argument_index()?)?).ok();
        code.and_then(char::from_u32).ok_or("the number is no code of a character".into())
    }

    fn format_next_as_json(&mut self) -> Formatted {
        Ok(String::from_utf8_lossy(&self.call.value(self.next_argument_index()?).to_json()?).into_owned())
    }

    fn format_next_as_integer(&mut self, letter: char, base: usize) -> Formatted {
        if !(2..=36).contains(&base) {
            return Err("a base is 2 to 36".into());
        }
        let number = self.call.int(self.next_argument_index()?)?;
        let prefix = match letter {
            'x' | 'X' => self.call.text(self.next_argument_index()?)?.into_owned(),
            '+' | '#' => format!("{base}#"),
            _ => String::new(),
        };
        let base = base as u128;
        let quotients = std::iter::successors(Some(number.unsigned_abs()), |rest| {
            Some(rest / base).filter(|rest| *rest > 0)
        });
        let digits: String =
            quotients.filter_map(|rest| char::from_digit((rest % base) as u32, 36)).collect();
        let mut digits: String = digits.chars().rev().collect();
        if matches!(letter, 'B' | 'X' | '#') {
            digits.make_ascii_uppercase();
        }
        Ok(format!("{}{prefix}{digits}", if number < 0 { "-" } else { "" }))
    }
}

impl FormatSpec {
    /// Returns a text that is cut or filled to the precision, and then aligned.
    fn fit_and_align(&self, text: &str) -> Formatted {
        let Some(length) = self.text_len_limit()? else { return Ok(text.to_owned()) };
        let filled = text.chars().chain(self.precision.into_iter().flat_map(|_| self.padding_chars()));
        Ok(self.aligned(filled.take(length).collect()))
    }

    fn repeated(&self, character: char) -> Formatted {
        Ok(self.aligned(std::iter::repeat_n(character, self.text_len_limit()?.unwrap_or(1)).collect()))
    }

    /// Returns the most characters of a text.
    fn text_len_limit(&self) -> Result<Option<usize>, RuleFailure> {
        match self.precision.zip(self.width) {
            Some((precision, width)) if precision > width => {
                Err("the precision of a string is above its width".into())
            }
            _ => Ok(self.precision.or(self.width)),
        }
    }

    fn aligned(&self, text: String) -> String {
        let filling: String =
            self.padding_chars().take(self.width.unwrap_or(0).saturating_sub(text.chars().count())).collect();
        if self.is_left { text + &filling } else { filling + &text }
    }

    fn padding_chars(&self) -> impl Iterator<Item = char> {
        std::iter::repeat(self.fill.unwrap_or(' '))
    }
}

/// The precision counts decimals for `f`, and all digits for `e` and `g`.
fn sprintf_float(number: f64, letter: char, precision: usize) -> Formatted {
    if precision > FORMATTED_DECIMALS_MAX {
        return Err(RuleFailure(format!("a number has at most {FORMATTED_DECIMALS_MAX} decimals")));
    }
    let whole_digits = [1.0, 10.0, 100.0, 1000.0].iter().filter(|power| number.abs() >= **power).count();
    Ok(match letter {
        'f' => format_fixed_point(number, precision),
        'g' if (0.1..10_000.0).contains(&number.abs()) && precision > whole_digits => {
            format_fixed_point(number, precision - whole_digits)
        }
        _ => format_scientific(number, precision.max(2) - 1),
    })
}

/// Returns such as `1.23e+4`. A half is rounded away from zero, within the digits that a float has.
fn format_scientific(number: f64, decimals: usize) -> String {
    let is_half = decimals < 14 && format!("{number:.*e}", decimals + 20).contains("50000000000000000000e");
    let number = if is_half { number.abs().next_up().copysign(number) } else { number };
    format!("{number:.decimals$e}").replace('e', "e+").replace("+-", "-")
}
