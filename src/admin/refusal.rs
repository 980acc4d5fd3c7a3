//! Error answers.

use axum::Json;
use axum::extract::rejection::{PathRejection, QueryRejection};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};

use super::view::ErrorView;
use crate::broker::{DetailedPublishError, Unpublished};

/// The reason why a request is not fulfilled.
#[derive(Debug)]
pub(super) struct ApiError(pub(super) StatusCode, pub(super) String);

impl ApiError {
    /// Returns the answer for work that has ended without a result.
    pub(super) fn cannot_answer() -> ApiError {
        ApiError(StatusCode::SERVICE_UNAVAILABLE, "the node cannot answer now".to_owned())
    }

    /// Creates the answer to an invalid request.
    pub(super) fn bad_request(why: impl Into<String>) -> ApiError {
        ApiError(StatusCode::BAD_REQUEST, why.into())
    }

    /// Creates the answer to a request for something that does not exist.
    pub(super) fn not_found(why: impl Into<String>) -> ApiError {
        ApiError(StatusCode::NOT_FOUND, why.into())
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let challenge =
            (self.0 == StatusCode::UNAUTHORIZED).then_some([(header::WWW_AUTHENTICATE, "Bearer")]);
        (self.0, challenge, Json(ErrorView { error: self.1 })).into_response()
    }
}

impl From<QueryRejection> for ApiError {
    fn from(rejection: QueryRejection) -> ApiError {
        ApiError::bad_request(rejection.body_text())
    }
}

impl From<PathRejection> for ApiError {
    fn from(rejection: PathRejection) -> ApiError {
        ApiError::bad_request(rejection.body_text())
    }
}

impl From<DetailedPublishError> for ApiError {
    fn from(error: DetailedPublishError) -> ApiError {
        let status = match Unpublished::from(error) {
            Unpublished::QoS(_) | Unpublished::Retain | Unpublished::PayloadFormat | Unpublished::Topic => {
                StatusCode::BAD_REQUEST
            }
            Unpublished::SystemTopic => StatusCode::FORBIDDEN,
            Unpublished::TooLarge(_) => StatusCode::PAYLOAD_TOO_LARGE,
            Unpublished::DelayedFull | Unpublished::ForwardFull => StatusCode::SERVICE_UNAVAILABLE,
        };
        ApiError(status, error.to_string())
    }
}
