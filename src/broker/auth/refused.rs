//! The refusal of a CONNECT.

use rumormq_mqtt::codec::packet::ReasonCode;

/// The refusal of a CONNECT, with the reason code for CONNACK.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConnectRefused(pub ReasonCode);
