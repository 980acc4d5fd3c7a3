//! Everything that reads what strangers, peers and people write, as functions of any bytes. They end without a panic.
//! `fuzz/run` looks for input that breaks this, and the tests here replay what it has found. The other crates and the command have further ones.

use std::time::Instant;

use postcard::from_bytes;
use rumormq_custody::HandoverMessage;
use rumormq_gossip::Message;
use rumormq_network::protocol::LinkHello;
use rumormq_wire::forward::{self, ForwardAck, ForwardSkip};
use rumormq_wire::frame::LinkFrame;
use rumormq_wire::{GroupRebalanceMessage, SharedDeliveryReport, relay};

/// A function with its name. The folder `fuzz/corpus` has one of this name.
pub type FuzzTarget = (&'static str, fn(&[u8]));

/// All functions.
pub const TARGETS: &[FuzzTarget] = &[
    ("compressed", crate::net::compression::fuzz),
    ("configuration", crate::config::fuzz),
    ("edge", crate::edge::fuzz),
    ("http_parameters", crate::admin::parameters::fuzz),
    ("invitation", crate::node::fuzz_invitation),
    ("link", link),
    ("proxy_header", crate::net::proxy::fuzz),
    ("session_of_peer", crate::broker::record::fuzz),
    ("web_socket", crate::net::web_socket::fuzz),
];

/// Reads the frames of a link, and each body as every message that it could be.
fn link(mut data: &[u8]) {
    let name = rumormq_gossip::NodeName::parse("a@h").expect("a name");
    let sender = rumormq_gossip::IncarnationId { name, incarnation: rumormq_gossip::Incarnation(1) };
    let mut letters = rumormq_wire::ReliableFrameReceiver::default();
    while let Ok(Some((frame, length))) = LinkFrame::parse(data) {
        let body = frame.body;
        let _ = LinkHello::decode(body);
        let _ = forward::read(body, Instant::now(), |_, _, _| ());
        let _ = ForwardAck::read(body);
        relay::read(body).inspect(|(head, _)| _ = letters.admit(&sender, *head));
        let _ = postcard::from_bytes::<ForwardSkip>(body);
        let _ = from_bytes::<HandoverMessage>(body);
        let _ = rumormq_wire::custody::ReplicaMessage::read(body);
        let _ = from_bytes::<Message>(body);
        let _ = from_bytes::<SharedDeliveryReport>(body);
        let _ = from_bytes::<GroupRebalanceMessage>(body);
        data = &data[length..];
    }
}

#[cfg(test)]
#[path = "../fuzz/replay.rs"]
mod replay;
