//! References to secrets in addresses and headers: `${env:NAME}` and `${file:/path}`.
//!
//! They are found in the configuration's text before any row fills it, so a row cannot name one.

use std::collections::BTreeMap;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use zeroize::Zeroizing;

use super::SinkSecretSource;

/// The characters that are escaped in a path or a query.
pub const URL_ESCAPED_CHARS: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');

/// The values of the references of a sink.
pub struct ResolvedSecretReferences(BTreeMap<SinkSecretSource, Zeroizing<String>>);

/// A part of a text.
pub enum LiteralOrSecretReference<'a> {
    Literal(&'a str),
    /// The place for a field of a row, with its braces.
    Field(&'a str),
    Reference(SinkSecretSource),
}

impl ResolvedSecretReferences {
    /// Reads the files and variables. It blocks.
    pub(super) fn read(secrets: &[SinkSecretSource]) -> Result<ResolvedSecretReferences, String> {
        let read = |secret: &SinkSecretSource| match secret.read()?.trim() {
            "" => Err(format!("{secret} is empty")),
            value if value.contains(char::is_control) => Err(format!("{secret} has a control character")),
            value => Ok((secret.clone(), Zeroizing::new(value.to_owned()))),
        };
        secrets.iter().map(read).collect::<Result<_, _>>().map(ResolvedSecretReferences)
    }

    /// Returns a text with the values in place of its references.
    pub fn fill(&self, text: &str) -> String {
        replace_references(text, |secret| self.0[secret].to_string())
    }

    /// Like [`ResolvedSecretReferences::fill`], with percent-encoded values.
    pub fn fill_address(&self, text: &str) -> String {
        replace_references(text, |secret| utf8_percent_encode(&self.0[secret], URL_ESCAPED_CHARS).to_string())
    }

    pub(super) fn values(&self) -> impl Iterator<Item = &str> {
        self.0.values().map(|value| value.as_str())
    }
}

/// Splits a text at its references and fields.
pub fn parts(mut text: &str) -> impl Iterator<Item = LiteralOrSecretReference<'_>> {
    std::iter::from_fn(move || {
        let place = text.find("${").and_then(|start| Some((start, start + text[start..].find('}')? + 1)));
        let (part, rest) = text.split_at(match place {
            Some((0, end)) => end,
            Some((start, _)) => start,
            None => text.len(),
        });
        text = rest;
        let Some(name) = part.strip_prefix("${").and_then(|rest| rest.strip_suffix('}')) else {
            return (!part.is_empty()).then_some(LiteralOrSecretReference::Literal(part));
        };
        Some(match name.split_once(':') {
            Some(("env", name)) => {
                LiteralOrSecretReference::Reference(SinkSecretSource::Variable(name.trim().to_owned()))
            }
            Some(("file", path)) => {
                LiteralOrSecretReference::Reference(SinkSecretSource::File(path.trim().into()))
            }
            _ => LiteralOrSecretReference::Field(part),
        })
    })
}

/// Returns the files and variables to which a text refers.
pub fn secret_references_in(text: &str) -> impl Iterator<Item = SinkSecretSource> {
    parts(text).filter_map(|part| {
        if let LiteralOrSecretReference::Reference(secret) = part { Some(secret) } else { None }
    })
}

/// Returns a text with another text in place of each reference.
pub fn replace_references(text: &str, value: impl Fn(&SinkSecretSource) -> String) -> String {
    let replace = |part| match part {
        LiteralOrSecretReference::Literal(text) | LiteralOrSecretReference::Field(text) => text.to_owned(),
        LiteralOrSecretReference::Reference(secret) => value(&secret),
    };
    parts(text).map(replace).collect()
}
