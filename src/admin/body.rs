//! Reads the body of a request, with limits of size and time.

use std::time::Duration;

use axum::body::{Body, Bytes, to_bytes};
use axum::http::StatusCode;
use rumormq_machine::text_file::without_rust_type;
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use super::refusal::ApiError;

/// Most bytes of a request's body.
const REQUEST_BODY_BYTES_MAX: usize = 2 << 20;
/// Longest time for receiving a request's body.
const REQUEST_BODY_TIMEOUT: Duration = Duration::from_secs(30);

/// Returns the whole body.
pub(super) async fn read_whole_body(body: Body) -> Result<Bytes, ApiError> {
    read_whole_body_up_to(body, REQUEST_BODY_BYTES_MAX).await
}

/// Returns the whole body, which has at most `max` bytes.
pub(super) async fn read_whole_body_up_to(body: Body, max: usize) -> Result<Bytes, ApiError> {
    let late = |_| ApiError(StatusCode::REQUEST_TIMEOUT, "the body did not come in time".to_owned());
    let too_large = |_| {
        let why = format!("the body cannot be read, or has more than {max} bytes");
        ApiError(StatusCode::PAYLOAD_TOO_LARGE, why)
    };
    timeout(REQUEST_BODY_TIMEOUT, to_bytes(body, max)).await.map_err(late)?.map_err(too_large)
}

/// Parses a body in JSON.
pub(super) fn json<T: DeserializeOwned>(body: &[u8]) -> Result<T, ApiError> {
    serde_json::from_slice(body)
        .map_err(|error| ApiError::bad_request(format!("body: {}", without_rust_type(error))))
}
