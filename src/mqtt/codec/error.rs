use super::packet::ReasonCode;
use crate::topic::TopicError;

/// The error that a peer made in one packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecodeError {
    /// The packet is longer than the limit of this side.
    #[error("the packet has {len} bytes, and the limit is {max}")]
    PacketTooLarge {
        /// Length of the whole packet, in bytes.
        len: usize,
        /// The limit, in bytes.
        max: u32,
    },
    /// A variable byte integer continues after its fourth byte (1.5.5).
    #[error("a variable byte integer of more than four bytes")]
    VariableByteIntegerTooLong,
    /// A variable byte integer has more bytes than its value needs [MQTT-1.5.5-1].
    #[error("a variable byte integer that is longer than necessary")]
    VariableByteIntegerNotMinimal,
    /// The protocol version has no such packet type (2.1.2).
    #[error("packet type {0} does not exist")]
    PacketType(u8),
    /// The flags of the fixed header are not those of the packet type [MQTT-2.1.3-1].
    #[error("reserved flags in the fixed header")]
    FixedHeaderFlags,
    /// A field extends beyond the end of the packet, or of the properties.
    #[error("the packet ends too early")]
    Truncated,
    /// Bytes follow the last field.
    #[error("the packet has bytes after its last field")]
    TrailingBytes,
    /// A string is not UTF-8 [MQTT-1.5.4-1].
    #[error("a string is not UTF-8")]
    StringNotUtf8,
    /// A string contains U+0000 [MQTT-1.5.4-2].
    #[error("a string contains U+0000")]
    StringHasNull,
    /// A packet identifier is zero [MQTT-2.2.1-3].
    #[error("packet identifier 0")]
    PacketIdZero,
    /// A PUBLISH [MQTT-3.3.1-4] or a will [MQTT-3.1.2-12] has a QoS of 3.
    #[error("QoS 3")]
    QoS,

    /// CONNECT states another protocol [MQTT-3.1.2-1].
    #[error("not the name of an MQTT protocol")]
    ProtocolName,
    /// CONNECT states MQTT with an unsupported protocol level [MQTT-3.1.2-2]. A bridge that marks itself with the high
    /// bit of the level gets this answer, too, and then connects without the bit.
    #[error("protocol level {0} is not supported")]
    ProtocolLevel(u8),
    /// The reserved connect flag is set [MQTT-3.1.2-3].
    #[error("the reserved connect flag is set")]
    ConnectFlagReserved,
    /// Will QoS or Will Retain is set without Will Flag [MQTT-3.1.2-11, MQTT-3.1.2-13].
    #[error("will QoS or will retain without a will")]
    WillFlags,
    /// There is a password without a user name, which is not allowed before 5.0 [MQTT-3.1.2-22 of 3.1.1].
    #[error("a password without a user name")]
    PasswordWithoutUserName,
    /// The client identifier is empty. 3.1.1 allows that only with Clean Session [MQTT-3.1.3-8 of 3.1.1], and 3.1 never
    /// does.
    #[error("a persistent session without a client identifier")]
    ClientIdEmpty,
    /// The will topic is not a valid topic name [MQTT-4.7.0-1, MQTT-4.7.3-1].
    #[error("will topic: {0}")]
    WillTopic(#[source] TopicError),
    /// The will's payload is not UTF-8, although its Payload Format Indicator says so (3.1.3.2.3).
    #[error("a will that is declared as text and is not UTF-8")]
    WillPayloadFormat,

    /// Reserved flags of a CONNACK are set [MQTT-3.2.2-1].
    #[error("reserved CONNACK flags are set")]
    ConnAckFlags,
    /// A CONNACK that refuses the connection has Session Present [MQTT-3.2.2-6].
    #[error("a CONNACK with an error and Session Present")]
    SessionPresentOnRefusal,

    /// A PUBLISH of QoS 0 has DUP [MQTT-3.3.1-2].
    #[error("a PUBLISH of QoS 0 marked as a duplicate")]
    DupAtQoS0,
    /// A PUBLISH has neither a topic nor a topic alias (3.3.2.1).
    #[error("a PUBLISH without a topic")]
    TopicMissing,
    /// The topic is not a valid topic name [MQTT-3.3.2-2].
    #[error("topic: {0}")]
    Topic(#[source] TopicError),
    /// The response topic is not a valid topic name [MQTT-3.3.2-14].
    #[error("response topic: {0}")]
    ResponseTopic(#[source] TopicError),
    /// The topic alias is 0 [MQTT-3.3.2-8].
    #[error("topic alias 0")]
    TopicAliasZero,

    /// A SUBSCRIBE [MQTT-3.8.3-2] or an UNSUBSCRIBE [MQTT-3.10.3-2] has no filter.
    #[error("a request without a topic filter")]
    NoFilters,
    /// Reserved bits of the subscription options are set [MQTT-3.8.3-5].
    #[error("reserved subscription options are set")]
    SubscriptionOptions,
    /// The subscription options have a maximum QoS of 3 (3.8.3.1).
    #[error("a subscription of QoS 3")]
    SubscriptionQoS,
    /// The retain handling is 3 (3.8.3.1).
    #[error("retain handling 3")]
    RetainHandling,
    /// No Local is set for a shared subscription [MQTT-3.8.3-4].
    #[error("no local on a shared subscription")]
    NoLocalOnShared,
    /// A SUBACK or an UNSUBACK has no reason code [MQTT-3.8.4-6].
    #[error("an answer without a reason code")]
    NoReasonCodes,

    /// The reason code does not exist, or not for this packet type (2.4).
    #[error("reason code {0:#04x} is not allowed here")]
    ReasonCodeNotAllowed(u8),
    /// The property does not exist (2.2.2.2).
    #[error("property {0:#04x} does not exist")]
    PropertyUnknown(u32),
    /// The property is not allowed in this packet type (2.2.2.2).
    #[error("property {0:#04x} is not allowed here")]
    PropertyNotAllowed(u8),
    /// The property occurs more than once (2.2.2.2).
    #[error("property {0:#04x} appears twice")]
    PropertyRepeated(u8),
    /// The value of the property is not allowed.
    #[error("property {0:#04x} has a value out of its range")]
    PropertyValue(u8),
    /// There is authentication data without an authentication method (3.1.2.11.10).
    #[error("authentication data without a method")]
    AuthenticationDataAlone,
    /// An AUTH has no authentication method (3.15.2.2.2).
    #[error("an AUTH without a method")]
    AuthenticationMethodMissing,
}

impl DecodeError {
    /// Returns the reason code for a CONNACK or a DISCONNECT of 5.0 (4.13).
    pub fn reason_code(&self) -> ReasonCode {
        use DecodeError::*;
        match self {
            PacketTooLarge { .. } => ReasonCode::PacketTooLarge,
            ProtocolName | ProtocolLevel(_) => ReasonCode::UnsupportedProtocolVersion,
            ClientIdEmpty => ReasonCode::ClientIdentifierNotValid,
            Topic(_) | WillTopic(_) | ResponseTopic(_) => ReasonCode::TopicNameInvalid,
            WillPayloadFormat => ReasonCode::PayloadFormatInvalid,
            TopicAliasZero => ReasonCode::TopicAliasInvalid,
            PacketIdZero
            | SessionPresentOnRefusal
            | TopicMissing
            | NoFilters
            | SubscriptionQoS
            | RetainHandling
            | NoLocalOnShared
            | NoReasonCodes
            | ReasonCodeNotAllowed(_)
            | PropertyRepeated(_)
            | PropertyValue(_)
            | AuthenticationDataAlone
            | AuthenticationMethodMissing => ReasonCode::ProtocolError,
            VariableByteIntegerTooLong
            | VariableByteIntegerNotMinimal
            | PacketType(_)
            | FixedHeaderFlags
            | Truncated
            | TrailingBytes
            | StringNotUtf8
            | StringHasNull
            | QoS
            | ConnectFlagReserved
            | WillFlags
            | PasswordWithoutUserName
            | ConnAckFlags
            | DupAtQoS0
            | SubscriptionOptions
            | PropertyUnknown(_)
            | PropertyNotAllowed(_) => ReasonCode::MalformedPacket,
        }
    }
}

/// The reason why a packet cannot be written. The fault is on this side.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EncodeError {
    /// The packet is larger than the receiver or the protocol allows.
    #[error("the packet is larger than the receiver accepts")]
    TooLarge,
    /// The protocol version has no such packet, or no such meaning of it.
    #[error("the protocol version has no such packet")]
    NotInVersion,
    /// A string has more than 65,535 bytes, or a number is above the range of its property.
    #[error("a field is longer than its length field allows")]
    FieldTooLarge,
    /// A PUBLISH above QoS 0 has no packet identifier.
    #[error("a PUBLISH above QoS 0 without a packet identifier")]
    PacketIdMissing,
    /// A PUBLISH has neither a topic nor a topic alias.
    #[error("a PUBLISH without a topic")]
    TopicMissing,
    /// A SUBSCRIBE, an UNSUBSCRIBE or the answer to one has no entries.
    #[error("a request or answer without a topic filter")]
    NothingListed,
    /// The reason code is not allowed in this packet type.
    #[error("the reason code is not allowed in this packet")]
    ReasonCodeNotAllowed,
}
