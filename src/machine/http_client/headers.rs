//! Headers that the operator has a node send to a service.

use std::fmt;

use hyper::HeaderMap;
use hyper::header::{CONTENT_LENGTH, CONTENT_TYPE, HeaderName, HeaderValue, TRANSFER_ENCODING};

/// Most headers in a file.
const HEADERS_PER_FILE_MAX: usize = 32;

/// Headers for the requests to a service. They may have credentials, and are never printed.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct ServiceHeaders(pub(super) HeaderMap);

/// The reason why a file of headers cannot be used. It shows no part of the file. Lines are counted from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum HeaderError {
    /// The file has no header.
    #[error("it has no header: write a line such as `Authorization: Bearer TOKEN`")]
    Empty,
    /// This line is no header.
    #[error("line {0} is not a header: write it as `Name: value`, such as `Authorization: Bearer TOKEN`")]
    Invalid(usize),
    /// This line would describe the body wrongly.
    #[error("line {0} describes the body, which is JSON and which the node describes itself: remove it")]
    Body(usize),
    /// The file has too many headers.
    #[error("it has more than {HEADERS_PER_FILE_MAX} headers: is this the right file?")]
    TooMany,
}

impl ServiceHeaders {
    /// Parses lines of the form `Name: value`. Empty lines and lines that begin with `#` are ignored.
    ///
    /// # Errors
    /// If there is no header, or a line is none that a node can send.
    pub fn parse(text: &str) -> Result<ServiceHeaders, HeaderError> {
        let mut headers = HeaderMap::new();
        let lines = (1..).zip(text.lines().map(str::trim));
        for (number, line) in lines.filter(|(_, line)| !line.is_empty() && !line.starts_with('#')) {
            let (name, value) = header(line).ok_or(HeaderError::Invalid(number))?;
            let is_other_type = name == CONTENT_TYPE && !value.as_bytes().starts_with(b"application/json");
            if name == CONTENT_LENGTH || name == TRANSFER_ENCODING || is_other_type {
                return Err(HeaderError::Body(number));
            }
            if headers.len() == HEADERS_PER_FILE_MAX {
                return Err(HeaderError::TooMany);
            }
            headers.append(name, value);
        }
        if headers.is_empty() { Err(HeaderError::Empty) } else { Ok(ServiceHeaders(headers)) }
    }
}

fn header(line: &str) -> Option<(HeaderName, HeaderValue)> {
    let (name, value) = line.split_once(':')?;
    let mut value: HeaderValue = Some(value.trim()).filter(|value| !value.is_empty())?.parse().ok()?;
    value.set_sensitive(true);
    Some((name.trim().parse().ok()?, value))
}

impl From<HeaderMap> for ServiceHeaders {
    fn from(headers: HeaderMap) -> ServiceHeaders {
        ServiceHeaders(headers)
    }
}

impl From<ServiceHeaders> for HeaderMap {
    fn from(headers: ServiceHeaders) -> HeaderMap {
        headers.0
    }
}

impl fmt::Debug for ServiceHeaders {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ServiceHeaders")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_has_one_header_a_line() {
        let text = "# of the broker\n\n X-API-Key :  a:b#c \r\ncontent-type: application/json\n";
        let headers = ServiceHeaders::parse(text).expect("headers");
        assert_eq!((headers.0.len(), headers.0["x-api-key"].as_bytes()), (2, &b"a:b#c"[..]));
        for (text, expected) in [
            ("# nothing\n", HeaderError::Empty),
            ("A: b\nBearer secret", HeaderError::Invalid(2)),
            ("Authorization:", HeaderError::Invalid(1)),
            ("A b: c", HeaderError::Invalid(1)),
            ("A: b\rC: d", HeaderError::Invalid(1)),
            ("Content-Length: 0", HeaderError::Body(1)),
            ("Content-Type: application/x-www-form-urlencoded", HeaderError::Body(1)),
            (&"A: b\n".repeat(33), HeaderError::TooMany),
        ] {
            assert_eq!(ServiceHeaders::parse(text), Err(expected), "{text}");
        }
    }
}
