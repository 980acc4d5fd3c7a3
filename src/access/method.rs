//! Methods of enhanced authentication (4.12). Client and server exchange data until the server knows the client's
//! identity.

use super::{ConnectDenial, Identity};

/// A method of enhanced authentication.
pub trait AuthMethod: Send + Sync {
    /// Returns the name that clients use in the Authentication Method.
    fn name(&self) -> &str;

    /// Begins an exchange with the client that has this identifier.
    fn begin(&self, client_id: &str) -> Box<dyn AuthExchange>;
}

/// The running exchange with one client. It runs on the threads that serve all clients, so it must not block.
pub trait AuthExchange: Send {
    /// Handles the client's data. `None` means that the client sent none, which is possible only in the first step.
    fn step(&mut self, data: Option<&[u8]>) -> AuthStep;
}

/// The server's next step.
#[derive(Debug, PartialEq, Eq)]
pub enum AuthStep {
    /// Send this data, and wait for the client.
    Continue(Vec<u8>),
    /// The client has proved this identity. Send the data with the acceptance.
    Done(Identity, Vec<u8>),
    /// The client is refused, and the exchange is over.
    Refused(ConnectDenial),
}
