//! The requests that end a membership, and their progress.

use std::time::Duration;

use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::http::StatusCode;
use rumormq_machine::text_file::without_rust_type;

use crate::admin::authorization::Requester;
use crate::admin::body::read_whole_body;
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{ForgetRefused, ForgetRequest, ForgottenView, LeaveRequest, LeavingView};

/// Longest time of grace, in seconds.
const LEAVE_GRACE_SECS_MAX: f64 = 3600.0;
/// Longest time for which a request waits until a member is forgotten.
const FORGET_MEMBER_TIMEOUT: Duration = Duration::from_secs(4);

/// Reads the request from the body of `POST /api/v1/leave`.
fn read(body: &[u8]) -> Result<LeaveRequest, String> {
    if body.is_empty() {
        return Ok(LeaveRequest::default());
    }
    let request: LeaveRequest = serde_json::from_slice(body).map_err(without_rust_type)?;
    match request.grace_seconds {
        Some(seconds) if !(0.0..=LEAVE_GRACE_SECS_MAX).contains(&seconds) => {
            Err(format!("grace_seconds is from 0 to {LEAVE_GRACE_SECS_MAX}"))
        }
        _ if !request.drain && request != LeaveRequest::default() => {
            Err("rate and grace_seconds are for a drain".to_owned())
        }
        _ => Ok(request),
    }
}

pub(in crate::admin) async fn leave(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<(StatusCode, Json<LeavingView>), ApiError> {
    let request = read(&read_whole_body(body).await?).map_err(ApiError::bad_request)?;
    requester.begins(format_args!(
        "{}{}",
        shared.view.name(),
        if request.drain { " with a drain" } else { "" }
    ));
    shared.view.leave(&request).map_err(|refused| ApiError(StatusCode::CONFLICT, refused.to_string()))?;
    Ok((StatusCode::ACCEPTED, Json(shared.view.leaving())))
}

pub(in crate::admin) async fn leaving(State(shared): ApiView) -> Json<LeavingView> {
    Json(shared.view.leaving())
}

pub(in crate::admin) async fn forget(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<ForgottenView>, ApiError> {
    let ForgetRequest { node } = serde_json::from_slice(&read_whole_body(body).await?)
        .map_err(|error| ApiError::bad_request(without_rust_type(error)))?;
    requester.begins(&node);
    let forgotten = shared.view.forget(&node).map_err(|refused| match refused {
        ForgetRefused::Unknown => ApiError(StatusCode::NOT_FOUND, refused.to_string()),
        ForgetRefused::Answers => ApiError(StatusCode::CONFLICT, refused.to_string()),
    })?;
    let done = tokio::time::timeout(FORGET_MEMBER_TIMEOUT, forgotten).await.is_ok();
    Ok(Json(ForgottenView { node, done }))
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroU32;

    use super::*;

    #[test]
    fn malformed_requests_are_refused() {
        assert_eq!(read(b""), Ok(LeaveRequest::default()));
        assert_eq!(read(b"{}"), Ok(LeaveRequest::default()));
        let drain = read(br#"{"drain": true, "rate": 5, "grace_seconds": 0.5}"#).unwrap();
        assert_eq!((drain.drain, drain.rate.map(NonZeroU32::get)), (true, Some(5)));
        assert_eq!(drain.grace(), Some(Duration::from_millis(500)));
        for wrong in [
            r#"{"drain": true, "rate": 0}"#,
            r#"{"drain": true, "rates": 1}"#,
            r#"{"drain": true, "grace_seconds": -1}"#,
            r#"{"drain": true, "grace_seconds": 3601}"#,
            r#"{"rate": 5}"#,
            "drain",
        ] {
            assert!(read(wrong.as_bytes()).is_err(), "{wrong}");
        }
    }
}
