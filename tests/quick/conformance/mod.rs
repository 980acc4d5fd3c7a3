//! Tests for the statements of MQTT. `mqtt_5_0.md` and `mqtt_3_1_1.md` list every numbered statement with the tests
//! that cover it, in any directory. [`table`] checks that none is missing. The tests here cover only statements. They
//! use sockets, and most run in both versions.

mod connack;
mod connect;
mod delivery;
mod disconnect;
mod limits;
mod mqtt_3_1;
mod publish;
mod retained;
mod subscribe;
mod table;
mod web_socket;
mod will;

use rumormq::codec::packet::{Connect, ProtocolVersion};
use support::client::{Client, Q1, Q2, V311, V500, connect, lasting, publish};

const BOTH: [ProtocolVersion; 2] = [V311, V500];

/// Returns a client of this version whose session ends with its connection.
fn passing(version: ProtocolVersion, client_id: &str) -> Connect<'_> {
    Connect { version, ..connect(client_id) }
}

/// Returns a client of this version whose session outlives its connection, and is resumed if it exists.
fn staying(version: ProtocolVersion, client_id: &str) -> Connect<'_> {
    match version {
        V500 => lasting(client_id, 100),
        _ => Connect { clean_start: false, ..passing(version, client_id) },
    }
}

/// Publishes "1" with QoS 1 and "2" with QoS 2 to `a`. The client receives both and acknowledges neither.
fn one_of_each_qos(publisher: &mut Client, client: &mut Client) {
    publisher.publishes(publish(1, Q1, "a", "1"));
    publisher.publishes(publish(1, Q2, "a", "2"));
    client.gets("PUBLISH 1 q1 a 1");
    client.gets("PUBLISH 2 q2 a 2");
}
