//! Finds the secrets that are written out in a table. This module is pure.
//!
//! A value is a secret if its name says so, or if it looks generated. Services name their credentials as they like, so
//! neither test is enough alone.

use percent_encoding::percent_decode_str;

use super::reference::{LiteralOrSecretReference, parts};
use crate::sink::keys::SinkTable;

/// The ends of words that name a credential, as in `apikey`.
const CREDENTIAL_NAME_SUFFIXES: [&str; 15] = [
    "key",
    "token",
    "secret",
    "password",
    "passwd",
    "passphrase",
    "passcode",
    "pwd",
    "auth",
    "authorization",
    "authentication",
    "signature",
    "credential",
    "credentials",
    "cookie",
];
/// The words that name a credential, and are also the ends of other words.
const CREDENTIAL_NAME_WORDS: [&str; 9] = ["sig", "sign", "pass", "pw", "pin", "sas", "jwt", "hmac", "bearer"];
/// The last words of names that describe a credential, as in `X-Key-Id`.
const CREDENTIAL_METADATA_WORDS: [&str; 12] = [
    "id",
    "name",
    "user",
    "username",
    "email",
    "type",
    "method",
    "mode",
    "version",
    "format",
    "algorithm",
    "field",
];
/// The words before `key` that make it the key of a record.
const NON_SECRET_KEY_QUALIFIERS: [&str; 8] =
    ["idempotency", "partition", "routing", "ordering", "sort", "shard", "message", "cache"];
/// The schemes of the header `Authorization`, which give a value away under any name.
const HTTP_AUTH_SCHEMES: [&str; 5] = ["bearer", "basic", "token", "apikey", "sharedaccesssignature"];
/// The fewest letters and digits of a text that counts as generated.
const GENERATED_SECRET_LEN_MIN: usize = 20;

/// Returns a sentence for each secret in a table, with its remedy. It shows no part of the secret.
pub fn literal_secrets(table: &SinkTable) -> Vec<String> {
    let by_reference = "write ${env:NAME} or ${file:/path} instead";
    let mut found = Vec::new();
    for place in table.http.http.iter().flat_map(|address| secret_locations_in_url(address)) {
        found.push(format!("{place} of http: {by_reference}"));
    }
    for (name, value) in table.headers.headers.iter().flatten() {
        if is_secret(name, &literal(value)) {
            found.push(format!("the header {name}: {by_reference}"));
        }
    }
    if table.postgres.postgres.as_deref().is_some_and(has_password) {
        found.push("the address of postgres: give password_file or password_env instead".to_owned());
    }
    found.iter().map(|found| format!("sink {} has a secret in {found}", table.name)).collect()
}

/// Returns a text with a space in place of each reference and field.
fn literal(text: &str) -> String {
    parts(text)
        .map(|part| if let LiteralOrSecretReference::Literal(text) = part { text } else { " " })
        .collect()
}

fn percent_decoded_lossy(text: &str) -> String {
    percent_decode_str(text).decode_utf8_lossy().into_owned()
}

fn secret_locations_in_url(address: &str) -> Vec<String> {
    let address = literal(address);
    let (path, query) = address.split_once(['?', '#', ';']).unwrap_or((&address, ""));
    // Hexadecimal digits in a path usually name a resource.
    let is_token =
        |segment: &str| !is_hexadecimal(segment) && looks_like_random_token(&percent_decoded_lossy(segment));
    let mut places = Vec::from_iter(path.split('/').skip(3).any(is_token).then(|| "the path".to_owned()));
    let pairs = query.split(['&', ';', '#', '?']).map(|pair| pair.split_once('=').unwrap_or((pair, "")));
    let pairs: Vec<_> =
        pairs.map(|(name, value)| (percent_decoded_lossy(name), percent_decoded_lossy(value))).collect();
    let has_user = pairs.iter().any(|(name, _)| name == "u");
    for (name, value) in &pairs {
        // These are the key of Azure Functions, and the password of InfluxDB 1.
        let is_known = name.eq_ignore_ascii_case("code") || name == "p" && has_user;
        if looks_like_random_token(name) {
            places.push("the query".to_owned());
        } else if is_secret(name, value) || is_known && !value.trim().is_empty() {
            places.push(format!("the parameter {}", name.escape_debug()));
        }
    }
    places
}

/// Returns whether an address of PostgreSQL has a password, as a URL or as pairs of keys and values.
fn has_password(address: &str) -> bool {
    let login = address.split_once("://").and_then(|(_, rest)| rest.split_once('@'));
    login.is_some_and(|(login, _)| login.contains(':'))
        || percent_decoded_lossy(address)
            .to_ascii_lowercase()
            .replace(char::is_whitespace, "")
            .contains("password=")
}

/// Returns whether the literal text of a header or a parameter is a secret.
fn is_secret(name: &str, value: &str) -> bool {
    let (words, value) = (words_of(name), value.trim_start());
    let first =
        value.split_once(' ').filter(|(first, _)| HTTP_AUTH_SCHEMES.contains(&&*first.to_ascii_lowercase()));
    if let Some((_, rest)) = first {
        return has_value_besides_references(rest);
    }
    let is_description = words.last().is_some_and(|last| CREDENTIAL_METADATA_WORDS.contains(&last.as_str()));
    let names_credential = words.iter().enumerate().any(|(index, word)| {
        let is_of_record =
            word == "key" && index > 0 && NON_SECRET_KEY_QUALIFIERS.contains(&words[index - 1].as_str());
        !is_of_record
            && (CREDENTIAL_NAME_WORDS.contains(&word.as_str())
                || CREDENTIAL_NAME_SUFFIXES.iter().any(|end| word.ends_with(end)))
    });
    match is_description {
        true => !is_hexadecimal(value) && looks_like_random_token(value),
        false => names_credential && has_value_besides_references(value) || looks_like_random_token(value),
    }
}

/// Returns whether a literal text has more than the frame of references, such as `session=` before a space.
fn has_value_besides_references(text: &str) -> bool {
    let is_value = |word: &str| {
        let is_label = word.ends_with(['=', ':']) && text.contains(&format!("{word} "));
        word.contains(char::is_alphanumeric) && !is_label && !["true", "false"].contains(&word)
    };
    // The first of several words is a scheme, such as `Splunk`.
    let rest =
        text.split_once(' ').filter(|(first, _)| first.chars().all(|it| it.is_alphabetic() || it == '-'));
    rest.map_or(text, |(_, rest)| rest).split(' ').any(is_value)
}

/// Splits a name such as `X-Api-Key` or `sasToken` into words in lower case.
fn words_of(name: &str) -> Vec<String> {
    let (mut spaced, mut former) = (String::new(), ' ');
    for character in name.chars() {
        if former.is_lowercase() && character.is_uppercase() {
            spaced.push(' ');
        }
        spaced.push(if character.is_alphabetic() { character.to_ascii_lowercase() } else { ' ' });
        former = character;
    }
    spaced.split_whitespace().map(str::to_owned).collect()
}

fn is_hexadecimal(text: &str) -> bool {
    text.chars().all(|character| character.is_ascii_hexdigit() || "-@".contains(character))
}

/// Returns whether a text has a long run of hexadecimal or Base64 digits. Small letters, capitals and digits take
/// turns at almost every second position of such a run, and at every fifth or fewer in a name such as `JSONEachRow`.
fn looks_like_random_token(text: &str) -> bool {
    text.split(|character: char| !character.is_ascii_alphanumeric() && !"-_+/".contains(character)).any(
        |run| {
            let class = |byte: &u8| (byte.is_ascii_lowercase(), byte.is_ascii_uppercase());
            let is_turn = |pair: &&[u8]| {
                let begins_word = pair[0].is_ascii_uppercase() && pair[1].is_ascii_lowercase();
                pair.iter().all(u8::is_ascii_alphanumeric)
                    && class(&pair[0]) != class(&pair[1])
                    && !begins_word
            };
            let length = run.bytes().filter(u8::is_ascii_alphanumeric).count();
            let turns = run.as_bytes().windows(2).filter(is_turn).count();
            length >= GENERATED_SECRET_LEN_MIN && 10 * turns >= 3 * length
                || length >= 32 && is_hexadecimal(run)
        },
    )
}
