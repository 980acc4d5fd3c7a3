//! The HTTP request that opens a WebSocket.

use tokio_tungstenite::accept_hdr_async_with_config;
use tokio_tungstenite::tungstenite::Error;
use tokio_tungstenite::tungstenite::handshake::server::{ErrorResponse, Request, Response};
use tokio_tungstenite::tungstenite::http::header::{CONNECTION, CONTENT_TYPE, SEC_WEBSOCKET_PROTOCOL};
use tokio_tungstenite::tungstenite::http::{HeaderMap, HeaderValue, StatusCode};
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;

use crate::net::origins::AllowedWebOrigins;
use crate::net::transport::ClientTransport;

/// Reads and answers the request, and returns the stream and whether the request is local. The path does not matter. The
/// library limits the request to 64 KiB and 124 headers.
pub(super) async fn accept<S: ClientTransport>(
    stream: S,
    origins: &AllowedWebOrigins,
) -> Result<(S, bool), Error> {
    // The library's reader and writer are not used, so they need no buffers.
    let config = WebSocketConfig::default().read_buffer_size(0).write_buffer_size(0);
    let mut is_local = false;
    let answer = |request: &Request, response| {
        is_local = origins.is_local(request.headers());
        answer(request, response, origins)
    };
    let socket = accept_hdr_async_with_config(stream, answer, Some(config)).await?;
    Ok((socket.into_inner(), is_local))
}

fn answer(
    request: &Request,
    mut response: Response,
    origins: &AllowedWebOrigins,
) -> Result<Response, ErrorResponse> {
    if !origins.admit(request.headers()) {
        return Err(refusal(StatusCode::FORBIDDEN, "pages from there may not connect: see ws_origins\n"));
    }
    let Some(protocol) = sub_protocol(request.headers()) else {
        let why = "MQTT is spoken here: ask for the sub-protocol \"mqtt\" (Sec-WebSocket-Protocol)\n";
        return Err(refusal(StatusCode::BAD_REQUEST, why));
    };
    response.headers_mut().insert(SEC_WEBSOCKET_PROTOCOL, protocol);
    Ok(response)
}

fn refusal(status: StatusCode, why: &str) -> ErrorResponse {
    let mut refusal = ErrorResponse::new(Some(why.to_owned()));
    *refusal.status_mut() = status;
    refusal.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("text/plain"));
    refusal.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
    refusal
}

/// Returns the client's name for MQTT. That is `mqtt` if it offers that [MQTT-6.0.0-3] [MQTT-6.0.0-4]. Otherwise it is
/// the first name that begins so, such as `mqttv3.1`; older clients use such names.
fn sub_protocol(headers: &HeaderMap) -> Option<HeaderValue> {
    let offers = || {
        let lines = headers.get_all(SEC_WEBSOCKET_PROTOCOL).iter().filter_map(|line| line.to_str().ok());
        lines.flat_map(|line| line.split(',')).map(str::trim)
    };
    let chosen =
        offers().find(|name| *name == "mqtt").or_else(|| offers().find(|name| name.starts_with("mqtt")));
    HeaderValue::from_str(chosen?).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_subprotocol_is_one_that_the_client_offered() {
        for (offers, chosen) in [
            (&["mqtt"][..], Some("mqtt")),
            (&["mqttv3.1"], Some("mqttv3.1")),
            (&["mqttv3.1, mqtt"], Some("mqtt")),
            (&["chat,mqtt-v5", "mqttv3.1"], Some("mqtt-v5")),
            (&["chat", " mqtt "], Some("mqtt")),
            (&["chat"], None),
            (&["MQTT"], None),
            (&[""], None),
            (&[], None),
        ] {
            let mut headers = HeaderMap::new();
            for offer in offers {
                headers.append(SEC_WEBSOCKET_PROTOCOL, HeaderValue::from_static(offer));
            }
            assert_eq!(
                sub_protocol(&headers).as_ref().map(|name| name.to_str().unwrap()),
                chosen,
                "{offers:?}"
            );
        }
    }
}
