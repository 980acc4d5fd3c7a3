//! The refusal of a CONNECT.

use crate::codec::packet::ReasonCode;

/// The reason code for CONNACK.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Refused(pub ReasonCode);
