//! The trait for requests between nodes, and their encoding. The format of each request is part of the link protocol.

use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;

/// The default time that a node has to answer a request.
pub(super) const DEFAULT_PEER_REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

/// A request to another node.
pub trait InterNodeRequest: Serialize + DeserializeOwned + Send + Sync + 'static {
    /// The type of the response to this request.
    type Response: Serialize + DeserializeOwned + Send + 'static;
    /// The encoding of the request. Its prefix must differ from those of all other request types.
    const FORMAT: RequestFormat;
    /// The encoding of the response.
    const RESPONSE_FORMAT: RequestFormat = RequestFormat::Json(&[]);
    /// The class whose limit on concurrent requests applies.
    const CLASS: RequestClass = RequestClass::Operator;

    /// Returns the time that the other node may take, without the time on the network.
    fn patience(&self) -> Duration {
        DEFAULT_PEER_REQUEST_TIMEOUT
    }

    /// Changes the request to ask for less, after its response was too long. Returns `false` if that is not possible.
    fn shrink(&mut self) -> bool {
        false
    }
}

/// A group of requests with its own limit on concurrency, so that one kind of request cannot starve another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestClass {
    /// Commands, the console and the HTTP API.
    Operator,
    /// Reads of histories.
    History,
    /// Scrapes of a member's metrics.
    Metrics,
    /// Rows that another node writes to a sink's target.
    Rows,
}

/// The encoding of a request or a response.
#[derive(Clone, Copy, Debug)]
pub enum RequestFormat {
    /// JSON within nested objects that have these keys.
    Json(&'static [&'static str]),
    /// This string in JSON, for a unit struct.
    Name(&'static str),
    /// A JSON object whose first key is this one.
    Fields(&'static str),
    /// The postcard encoding, prefixed with these bytes.
    Postcard(&'static [u8]),
}

impl RequestFormat {
    /// Returns the bytes with which each value begins.
    pub(super) fn prefix(self) -> Vec<u8> {
        match self {
            RequestFormat::Json(keys) => {
                keys.iter().flat_map(|key| RequestFormat::Fields(key).prefix()).collect()
            }
            RequestFormat::Name(name) => format!("\"{name}\"").into(),
            RequestFormat::Fields(key) => format!("{{\"{key}\":").into(),
            RequestFormat::Postcard(mark) => mark.into(),
        }
    }

    const fn is_binary(self) -> bool {
        matches!(self, RequestFormat::Postcard(_))
    }

    fn wrap(self, body: Option<Vec<u8>>) -> Vec<u8> {
        let body = body.expect("requests and responses are plain data");
        match self {
            RequestFormat::Json(keys) => [self.prefix(), body, vec![b'}'; keys.len()]].concat(),
            RequestFormat::Name(_) => self.prefix(),
            RequestFormat::Fields(_) | RequestFormat::Postcard([]) => body,
            RequestFormat::Postcard(mark) => [mark, &body].concat(),
        }
    }

    fn body(self, bytes: &[u8]) -> Option<&[u8]> {
        let rest = bytes.strip_prefix(&*self.prefix())?;
        match self {
            RequestFormat::Json(keys) => rest.strip_suffix(&*vec![b'}'; keys.len()]),
            RequestFormat::Name(_) => Some(b"null"),
            RequestFormat::Fields(_) => Some(bytes),
            RequestFormat::Postcard(_) => Some(rest),
        }
    }
}

// These are macros so that the format is a constant, and each type gets the code of only one library.
macro_rules! encode {
    ($format:expr, $value:expr) => {
        $format.wrap(if const { $format.is_binary() } {
            postcard::to_vec($value).ok()
        } else {
            serde_json::to_vec($value).ok()
        })
    };
}

macro_rules! decode {
    ($format:expr, $bytes:expr) => {
        $format.body($bytes).and_then(|body| {
            if const { $format.is_binary() } {
                postcard::from_bytes(body).ok()
            } else {
                serde_json::from_slice(body).ok()
            }
        })
    };
}

/// The response to a request that a node does not know.
pub(super) const UNKNOWN_REQUEST_RESPONSE: &[u8] = b"\"unknown\"";

/// The reason why there is no response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoResponseReason {
    /// The node is not alive, as far as this node knows.
    #[error("it is unreachable")]
    Dead,
    /// The node has announced its stop.
    #[error("it is stopped")]
    Stopped,
    /// The node is alive, but no link or path leads to it.
    #[error("there is no way to it, neither a link nor a node that relays")]
    NoWay,
    /// The node was asked, and has not answered in time.
    #[error("the request has timed out")]
    Late,
    /// The node has too many requests, is ending, or its response is too long.
    #[error("it cannot answer now")]
    Busy,
    /// The node says that it does not know the request.
    #[error("its version answers no such question")]
    Unknown,
    /// The response cannot be decoded.
    #[error("its answer is malformed")]
    Malformed,
}

/// Returns the bytes of a request.
pub fn encode_request<R: InterNodeRequest>(request: &R) -> Vec<u8> {
    encode!(R::FORMAT, request)
}

pub(super) fn decode_request<R: InterNodeRequest>(bytes: &[u8]) -> Option<R> {
    decode!(R::FORMAT, bytes)
}

pub(super) fn encode_response<R: InterNodeRequest>(response: &R::Response) -> Vec<u8> {
    encode!(R::RESPONSE_FORMAT, response)
}

/// Reads the response to a request.
pub fn decode_response<R: InterNodeRequest>(bytes: &[u8]) -> Result<R::Response, NoResponseReason> {
    match bytes {
        UNKNOWN_REQUEST_RESPONSE => Err(NoResponseReason::Unknown),
        _ => decode!(R::RESPONSE_FORMAT, bytes).ok_or(NoResponseReason::Malformed),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, PartialEq, Serialize, serde::Deserialize)]
    struct Samples {
        after: u64,
    }

    impl InterNodeRequest for Samples {
        type Response = Vec<u8>;
        const FORMAT: RequestFormat = RequestFormat::Json(&["inspect", "history"]);
        const RESPONSE_FORMAT: RequestFormat = RequestFormat::Json(&["history"]);
    }

    #[test]
    fn a_request_and_its_response_have_the_bytes_of_the_release_before() {
        let (request, response) = (br#"{"inspect":{"history":{"after":7}}}"#, br#"{"history":[1]}"#);
        assert_eq!(encode_request(&Samples { after: 7 }), request);
        assert_eq!(decode_request(request), Some(Samples { after: 7 }));
        assert_eq!(encode_response::<Samples>(&vec![1]), response);
        assert_eq!(decode_response::<Samples>(response), Ok(vec![1]));
    }

    #[test]
    fn only_a_node_that_says_so_is_taken_for_another_release() {
        assert_eq!(decode_response::<Samples>(UNKNOWN_REQUEST_RESPONSE), Err(NoResponseReason::Unknown));
        for response in ["", r#"{"history":"#, r#"{"history":3}"#, r#"{"count":[1]}"#] {
            assert_eq!(decode_response::<Samples>(response.as_bytes()), Err(NoResponseReason::Malformed));
        }
    }
}
