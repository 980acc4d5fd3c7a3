//! The table of the requests that a node answers.

use std::sync::Arc;

use futures_util::future::BoxFuture;
use parking_lot::RwLock;
use rumormq_machine::spawn_blocking;

use super::request::{
    InterNodeRequest, RequestClass, UNKNOWN_REQUEST_RESPONSE, decode_request, encode_response,
};

/// The longest response, in bytes. It must not hold up the other traffic of a link.
pub const PEER_RESPONSE_BYTES_MAX: usize = 1 << 20;

/// Makes the response to a request. It returns `None` if the node cannot answer now.
pub type Handler = Arc<dyn Fn(Vec<u8>) -> BoxFuture<'static, Option<Vec<u8>>> + Send + Sync>;
type BlockingHandler = Arc<dyn Fn(&[u8]) -> Option<Vec<u8>> + Send + Sync>;

/// The handlers for other nodes' requests, each with the byte prefix and the class of its requests. It holds only weak
/// references to the objects that answer.
#[derive(Default)]
pub struct PeerRequestDispatcher(RwLock<Vec<(Vec<u8>, RequestClass, Handler)>>);

impl PeerRequestDispatcher {
    /// Registers `answer` as the handler for requests of type `R`. It runs on a thread where it may block.
    pub fn serve<R: InterNodeRequest, S: ?Sized + Send + Sync + 'static>(
        &self,
        server: &Arc<S>,
        answer: fn(&R, &S) -> Option<R::Response>,
    ) {
        let server = Arc::downgrade(server);
        let handler = move |bytes: &[u8]| {
            let Some(mut request) = decode_request::<R>(bytes) else {
                return Some(UNKNOWN_REQUEST_RESPONSE.to_vec());
            };
            loop {
                let response = encode_response::<R>(&answer(&request, &*server.upgrade()?)?);
                if response.len() <= PEER_RESPONSE_BYTES_MAX || !request.shrink() {
                    return Some(response);
                }
            }
        };
        self.insert(R::FORMAT.prefix(), R::CLASS, on_own_thread(Arc::new(handler)));
    }

    /// Like [`PeerRequestDispatcher::serve`], for an asynchronous handler, which must not block.
    pub fn serve_async<R: InterNodeRequest, S: Send + Sync + 'static>(
        &self,
        server: &Arc<S>,
        answer: fn(R, Arc<S>) -> BoxFuture<'static, R::Response>,
    ) {
        let server = Arc::downgrade(server);
        let handler: Handler = Arc::new(move |bytes| {
            let (server, request) = (server.upgrade(), decode_request::<R>(&bytes));
            Box::pin(async move {
                let Some(request) = request else { return Some(UNKNOWN_REQUEST_RESPONSE.to_vec()) };
                Some(encode_response::<R>(&answer(request, server?).await))
            })
        });
        self.insert(R::FORMAT.prefix(), R::CLASS, handler);
    }

    /// Returns the class and the handler of a request that has come in a frame of this type.
    pub fn find(&self, frame: u8, request: &[u8]) -> Option<(RequestClass, Handler)> {
        let all = self.0.read();
        let found = all
            .iter()
            .find(|(prefix, class, _)| class.request_frame_kind() == frame && request.starts_with(prefix));
        found.map(|(_, class, handler)| (*class, handler.clone()))
    }

    fn insert(&self, prefix: Vec<u8>, class: RequestClass, handler: Handler) {
        assert!(self.find(class.request_frame_kind(), &prefix).is_none(), "two types of request begin alike");
        self.0.write().push((prefix, class, handler));
    }
}

fn on_own_thread(handler: BlockingHandler) -> Handler {
    Arc::new(move |bytes| {
        let handler = handler.clone();
        Box::pin(async move { spawn_blocking(move || handler(&bytes)).await.ok()? })
    })
}
