//! References to secrets in addresses and headers: `${env:NAME}` and `${file:/path}`.
//!
//! They are found in the configuration's text before any row fills it, so a row cannot name one.

use std::collections::BTreeMap;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use zeroize::Zeroizing;

use super::Secret;

/// The characters that are escaped in a path or a query.
pub const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');

/// The values of the references of a sink.
pub struct References(BTreeMap<Secret, Zeroizing<String>>);

/// A part of a text.
pub enum TextPart<'a> {
    Literal(&'a str),
    /// The place for a field of a row, with its braces.
    Field(&'a str),
    Reference(Secret),
}

impl References {
    /// Reads the files and variables. It blocks.
    pub(super) fn read(secrets: &[Secret]) -> Result<References, String> {
        let read = |secret: &Secret| match secret.read()?.trim() {
            "" => Err(format!("{secret} is empty")),
            value if value.contains(char::is_control) => Err(format!("{secret} has a control character")),
            value => Ok((secret.clone(), Zeroizing::new(value.to_owned()))),
        };
        secrets.iter().map(read).collect::<Result<_, _>>().map(References)
    }

    /// Returns a text with the values in place of its references.
    pub fn fill(&self, text: &str) -> String {
        replace_references(text, |secret| self.0[secret].to_string())
    }

    /// Like [`References::fill`], with percent-encoded values.
    pub fn fill_address(&self, text: &str) -> String {
        replace_references(text, |secret| utf8_percent_encode(&self.0[secret], RESERVED).to_string())
    }

    pub(super) fn values(&self) -> impl Iterator<Item = &str> {
        self.0.values().map(|value| value.as_str())
    }
}

/// Splits a text at its references and fields.
pub fn parts(mut text: &str) -> impl Iterator<Item = TextPart<'_>> {
    std::iter::from_fn(move || {
        let place = text.find("${").and_then(|start| Some((start, start + text[start..].find('}')? + 1)));
        let (part, rest) = text.split_at(match place {
            Some((0, end)) => end,
            Some((start, _)) => start,
            None => text.len(),
        });
        text = rest;
        let Some(name) = part.strip_prefix("${").and_then(|rest| rest.strip_suffix('}')) else {
            return (!part.is_empty()).then_some(TextPart::Literal(part));
        };
        Some(match name.split_once(':') {
            Some(("env", name)) => TextPart::Reference(Secret::Variable(name.trim().to_owned())),
            Some(("file", path)) => TextPart::Reference(Secret::File(path.trim().into())),
            _ => TextPart::Field(part),
        })
    })
}

/// Returns the files and variables to which a text refers.
pub fn references_in(text: &str) -> impl Iterator<Item = Secret> {
    parts(text).filter_map(|part| if let TextPart::Reference(secret) = part { Some(secret) } else { None })
}

/// Returns a text with another text in place of each reference.
pub fn replace_references(text: &str, value: impl Fn(&Secret) -> String) -> String {
    let replace = |part| match part {
        TextPart::Literal(text) | TextPart::Field(text) => text.to_owned(),
        TextPart::Reference(secret) => value(&secret),
    };
    parts(text).map(replace).collect()
}
