//! The packet types that allow each reason code (table 2-6), and the return codes of the older versions.

use super::error::{DecodeError, EncodeError};
use super::fixed_header::{
    AUTH, CONNACK, Carriers, DISCONNECT, PUBACK, PUBCOMP, PUBREC, PUBREL, SUBACK, UNSUBACK,
};
use super::packet::ReasonCode::{self, *};

const PUBACK_OR_PUBREC: Carriers = PUBACK | PUBREC;
const SUBACK_OR_UNSUBACK: Carriers = SUBACK | UNSUBACK;

const PACKETS_BY_REASON_CODE: [(ReasonCode, Carriers); 43] = [
    (Success, CONNACK | PUBACK_OR_PUBREC | PUBREL | PUBCOMP | SUBACK_OR_UNSUBACK | DISCONNECT | AUTH),
    (GrantedQoS1, SUBACK),
    (GrantedQoS2, SUBACK),
    (DisconnectWithWill, DISCONNECT),
    (NoMatchingSubscribers, PUBACK_OR_PUBREC),
    (NoSubscriptionExisted, UNSUBACK),
    (ContinueAuthentication, AUTH),
    (ReAuthenticate, AUTH),
    (UnspecifiedError, CONNACK | PUBACK_OR_PUBREC | SUBACK_OR_UNSUBACK | DISCONNECT),
    (MalformedPacket, CONNACK | DISCONNECT),
    (ProtocolError, CONNACK | DISCONNECT),
    (ImplementationSpecificError, CONNACK | PUBACK_OR_PUBREC | SUBACK_OR_UNSUBACK | DISCONNECT),
    (UnsupportedProtocolVersion, CONNACK),
    (ClientIdentifierNotValid, CONNACK),
    (BadUserNameOrPassword, CONNACK),
    (NotAuthorized, CONNACK | PUBACK_OR_PUBREC | SUBACK_OR_UNSUBACK | DISCONNECT),
    (ServerUnavailable, CONNACK),
    (ServerBusy, CONNACK | DISCONNECT),
    (Banned, CONNACK),
    (ServerShuttingDown, DISCONNECT),
    (BadAuthenticationMethod, CONNACK | DISCONNECT),
    (KeepAliveTimeout, DISCONNECT),
    (SessionTakenOver, DISCONNECT),
    (TopicFilterInvalid, SUBACK_OR_UNSUBACK | DISCONNECT),
    (TopicNameInvalid, CONNACK | PUBACK_OR_PUBREC | DISCONNECT),
    (PacketIdentifierInUse, PUBACK_OR_PUBREC | SUBACK_OR_UNSUBACK),
    (PacketIdentifierNotFound, PUBREL | PUBCOMP),
    (ReceiveMaximumExceeded, DISCONNECT),
    (TopicAliasInvalid, DISCONNECT),
    (PacketTooLarge, CONNACK | DISCONNECT),
    (MessageRateTooHigh, DISCONNECT),
    (QuotaExceeded, CONNACK | PUBACK_OR_PUBREC | SUBACK | DISCONNECT),
    (AdministrativeAction, DISCONNECT),
    (PayloadFormatInvalid, CONNACK | PUBACK_OR_PUBREC | DISCONNECT),
    (RetainNotSupported, CONNACK | DISCONNECT),
    (QoSNotSupported, CONNACK | DISCONNECT),
    (UseAnotherServer, CONNACK | DISCONNECT),
    (ServerMoved, CONNACK | DISCONNECT),
    (SharedSubscriptionsNotSupported, SUBACK | DISCONNECT),
    (ConnectionRateExceeded, CONNACK | DISCONNECT),
    (MaximumConnectTime, DISCONNECT),
    (SubscriptionIdentifiersNotSupported, SUBACK | DISCONNECT),
    (WildcardSubscriptionsNotSupported, SUBACK | DISCONNECT),
];

#[allow(clippy::indexing_slicing, reason = "a wrong index does not compile")]
static BY_VALUE: [Option<(ReasonCode, Carriers)>; 256] = {
    let mut by_value = [None; 256];
    let mut index = 0;
    while index < PACKETS_BY_REASON_CODE.len() {
        by_value[PACKETS_BY_REASON_CODE[index].0 as usize] = Some(PACKETS_BY_REASON_CODE[index]);
        index += 1;
    }
    by_value
};

/// Returns the reason code with this value, if it is allowed in `carrier`.
#[inline]
pub(super) fn decode(value: u8, carrier: Carriers) -> Result<ReasonCode, DecodeError> {
    match BY_VALUE.get(usize::from(value)) {
        Some(Some((reason, carriers))) if carriers & carrier != 0 => Ok(*reason),
        _ => Err(DecodeError::ReasonCodeNotAllowed(value)),
    }
}

#[inline]
pub(super) fn encode(reason: ReasonCode, carrier: Carriers) -> Result<u8, EncodeError> {
    decode(reason as u8, carrier).map(|reason| reason as u8).map_err(|_| EncodeError::ReasonCodeNotAllowed)
}

/// Translates a CONNACK return code of 3.1 and 3.1.1 (table 3.1 there).
pub(super) fn decode_return_code(value: u8) -> Result<ReasonCode, DecodeError> {
    Ok(match value {
        0 => Success,
        1 => UnsupportedProtocolVersion,
        2 => ClientIdentifierNotValid,
        3 => ServerUnavailable,
        4 => BadUserNameOrPassword,
        5 => NotAuthorized,
        _ => return Err(DecodeError::ReasonCodeNotAllowed(value)),
    })
}

/// Returns the closest return code. If there is none, the connection is closed without a CONNACK [MQTT-3.2.2-6 of
/// 3.1.1].
pub(super) fn encode_return_code(reason: ReasonCode) -> Result<u8, EncodeError> {
    Ok(match reason {
        Success => 0,
        UnsupportedProtocolVersion => 1,
        ClientIdentifierNotValid => 2,
        UnspecifiedError
        | ImplementationSpecificError
        | ServerUnavailable
        | ServerBusy
        | QuotaExceeded
        | UseAnotherServer
        | ServerMoved
        | ConnectionRateExceeded => 3,
        BadUserNameOrPassword => 4,
        NotAuthorized | Banned | BadAuthenticationMethod => 5,
        _ => return Err(EncodeError::NotInVersion),
    })
}

/// Translates a SUBACK return code of 3.1.1 [MQTT-3.9.3-2 of 3.1.1].
pub(super) fn decode_suback_return_code(value: u8) -> Result<ReasonCode, DecodeError> {
    match value {
        0..=2 | 0x80 => decode(value, SUBACK),
        _ => Err(DecodeError::ReasonCodeNotAllowed(value)),
    }
}

/// Returns the SUBACK return code. 3.1.1 has one code for all failures. 3.1 has none, so its clients get the one of
/// 3.1.1.
pub(super) fn encode_suback_return_code(reason: ReasonCode) -> Result<u8, EncodeError> {
    encode(reason, SUBACK).map(|value| if reason.is_error() { UnspecifiedError as u8 } else { value })
}
