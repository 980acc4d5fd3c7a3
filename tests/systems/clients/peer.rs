//! The interface that scenarios use for clients of every library.

use serde::{Deserialize, Serialize};

/// How a client connects.
#[derive(Clone, Debug, Serialize)]
pub struct Options {
    pub port: u16,
    pub transport: Transport,
    /// The file with the authority that TLS trusts.
    pub ca: String,
    /// 4 for 3.1.1, 5 for 5.0.
    pub version: u8,
    pub id: String,
    /// Clean start, or clean session in 3.1.1.
    pub clean: bool,
    /// The session expiry interval of 5.0.
    pub expiry: Option<u32>,
    pub keep_alive: u16,
    pub will: Option<Will>,
    pub user: Option<String>,
    pub password: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Transport {
    Tcp,
    Tls,
    Ws,
    Wss,
}

#[derive(Clone, Debug, Serialize)]
pub struct Will {
    pub topic: String,
    pub payload: String,
    pub qos: u8,
    pub retain: bool,
}

/// A requested subscription.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Wanted {
    pub filter: String,
    pub qos: u8,
    pub no_local: bool,
    pub retain_as_published: bool,
    pub identifier: Option<u32>,
}

/// A message to publish.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Outgoing {
    /// Empty if the alias replaces it.
    pub topic: String,
    pub payload: String,
    pub qos: u8,
    pub retain: bool,
    pub alias: Option<u16>,
    pub expiry: Option<u32>,
    pub content_type: Option<String>,
    pub response_topic: Option<String>,
    pub correlation: Option<String>,
    pub user: Vec<(String, String)>,
}

/// A received message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
pub struct Incoming {
    pub topic: String,
    pub payload: String,
    pub qos: u8,
    pub retain: bool,
    pub expiry: Option<u32>,
    pub content_type: Option<String>,
    pub response_topic: Option<String>,
    pub correlation: Option<String>,
    pub user: Vec<(String, String)>,
    pub identifiers: Vec<u32>,
}

/// The data of a CONNACK, as the library reports it.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct Connected {
    /// The Session Present flag, if the library reports it.
    pub present: Option<bool>,
    pub reason: u8,
    /// The client identifier that the broker assigned, if the library reports it.
    pub assigned: Option<String>,
}

/// A library that can connect clients.
pub trait Library {
    /// Returns whether the library is installed; false if the test may be skipped.
    fn is_installed(&self) -> bool;
    /// Returns the transport of its clients.
    fn transport(&self) -> Transport;
    /// Connects a client, which must be accepted.
    fn connect(&mut self, options: Options) -> Box<dyn Peer>;
}

/// A client. All methods panic if the library reports a failure, or nothing for a long time.
pub trait Peer {
    /// Returns the contents of the CONNACK.
    fn connected(&self) -> Connected;
    /// Subscribes, and returns the reason code.
    fn subscribe(&mut self, wanted: Wanted) -> u8;
    /// Adds several subscriptions, one after the other if the library supports it.
    fn subscribe_all(&mut self, wanted: Vec<Wanted>) {
        for wanted in wanted {
            self.subscribe(wanted);
        }
    }
    fn unsubscribe(&mut self, filter: &str);
    /// Publishes messages. Returns when all are acknowledged.
    fn publish(&mut self, messages: Vec<Outgoing>);
    /// Returns the next message.
    fn message(&mut self) -> Incoming;
    /// Waits until the broker ends the connection. Returns the reason code, if there is one and the library reports it.
    fn ended(&mut self) -> Option<u8>;
    /// Sends DISCONNECT with reason 0.
    fn disconnect(self: Box<Self>);
    /// Returns whether [`Peer::disconnect`] can keep the broker from publishing the will.
    fn can_say_goodbye(&self) -> bool {
        true
    }
    /// Closes the connection without DISCONNECT.
    fn lose_power(self: Box<Self>);
    /// Prepares to read queued messages after returning to a session. Libraries that have to subscribe after connecting
    /// do so here.
    fn come_back(&mut self, wanted: Wanted) {
        drop(wanted);
    }
}
