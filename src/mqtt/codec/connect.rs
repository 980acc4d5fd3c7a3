//! CONNECT (3.1).

use super::error::{DecodeError, EncodeError};
use super::fixed_header::{CONNECT, FixedHeader, PacketType, WILL};
use super::packet::{Connect, ProtocolVersion, QoS, Will};
use super::property::{self, OmittedProperties};
use super::reader::PacketReader;
use super::variable_byte_integer::variable_byte_integer;
use super::writer::{frame, put_binary, put_string, put_u16};

const RESERVED_CONNECT_FLAG: u8 = 0b0000_0001;
const CLEAN_START: u8 = 0b0000_0010;
const WILL_FLAG: u8 = 0b0000_0100;
const WILL_QOS_SHIFT: u32 = 3;
const WILL_RETAIN: u8 = 0b0010_0000;
const PASSWORD_FLAG: u8 = 0b0100_0000;
const USER_NAME_FLAG: u8 = 0b1000_0000;

/// Bridges of 3.1 and 3.1.1 set this bit in the protocol level. It requests two subscription options of 5.0 for every
/// subscription of the connection: No Local and Retain As Published.
const BRIDGE_BIT: u8 = 0b1000_0000;

/// The protocol that the name and the level at the start of a CONNECT state.
enum StatedProtocol {
    Spoken(ProtocolVersion),
    UnknownLevel { level: u8, answer: ProtocolVersion },
}

/// Returns whether a CONNECT sets the bridge bit, which [`Connect`] does not have.
pub fn has_bridge_bit(connect: &[u8]) -> bool {
    protocol_level_index(connect).and_then(|at| connect.get(at)).is_some_and(|level| level & BRIDGE_BIT != 0)
}

/// Sets the bridge bit in an encoded CONNECT of 3.1 or 3.1.1.
pub fn set_bridge_bit(connect: &mut [u8]) {
    if let Some(level) = protocol_level_index(connect).and_then(|at| connect.get_mut(at)) {
        *level |= BRIDGE_BIT;
    }
}

/// Returns the index of the protocol level. It follows the fixed header and the protocol name with its length.
fn protocol_level_index(connect: &[u8]) -> Option<usize> {
    let (_, width) = variable_byte_integer(connect.get(1..)?).ok()??;
    let name = 1 + width;
    let len = u16::from_be_bytes([*connect.get(name)?, *connect.get(name + 1)?]);
    Some(name + 2 + usize::from(len))
}

/// Returns the version in which to answer a refused CONNECT, as far as its beginning tells, or `None` if it is not a
/// CONNECT of MQTT. An unsupported protocol level is answered as 3.1.1 if it is below 5, and as 5.0 otherwise.
pub fn connect_version(beginning: &[u8]) -> Option<ProtocolVersion> {
    let (&first, rest) = beginning.split_first()?;
    let (_, width) = variable_byte_integer(rest).ok()??;
    if first != PacketType::Connect.first_byte() {
        return None;
    }
    match read_protocol(&mut PacketReader::new(rest.get(width..)?)).ok()? {
        StatedProtocol::Spoken(version) | StatedProtocol::UnknownLevel { answer: version, .. } => {
            Some(version)
        }
    }
}

fn read_protocol(body: &mut PacketReader<'_>) -> Result<StatedProtocol, DecodeError> {
    let name = body.binary()?;
    if name != b"MQTT" && name != b"MQIsdp" {
        return Err(DecodeError::ProtocolName);
    }
    let level = body.u8()?;
    Ok(match (name, level) {
        (b"MQTT", 5) => StatedProtocol::Spoken(ProtocolVersion::V500),
        (b"MQTT", 4 | 0x84) => StatedProtocol::Spoken(ProtocolVersion::V311),
        (b"MQIsdp", 3 | 0x83) => StatedProtocol::Spoken(ProtocolVersion::V310),
        _ => {
            let newer = level & !BRIDGE_BIT >= ProtocolVersion::V500 as u8;
            let answer = if newer { ProtocolVersion::V500 } else { ProtocolVersion::V311 };
            StatedProtocol::UnknownLevel { level, answer }
        }
    })
}

pub(super) fn decode<'a>(
    header: &FixedHeader,
    mut body: PacketReader<'a>,
) -> Result<Connect<'a>, DecodeError> {
    let version = match read_protocol(&mut body)? {
        StatedProtocol::Spoken(version) => version,
        StatedProtocol::UnknownLevel { level, .. } => return Err(DecodeError::ProtocolLevel(level)),
    };
    header.check_shortest_length_form(version)?;
    let flags = body.u8()?;
    let will_flags = parse_will_flags(flags, version)?;
    let clean_start = flags & CLEAN_START != 0;
    let keep_alive_secs = body.u16()?;
    let properties = property::decode(&mut body, CONNECT, version)?;
    if properties.authentication_data.is_some() && properties.authentication_method.is_none() {
        return Err(DecodeError::AuthenticationDataAlone);
    }
    let client_id = body.string()?;
    let may_be_empty = match version {
        ProtocolVersion::V310 => false,
        ProtocolVersion::V311 => clean_start, // [MQTT-3.1.3-7 of 3.1.1]
        ProtocolVersion::V500 => true,
    };
    if client_id.is_empty() && !may_be_empty {
        return Err(DecodeError::ClientIdEmpty);
    }
    let will = match will_flags {
        Some((qos, retain)) => Some(decode_will(&mut body, qos, retain, version)?),
        None => None,
    };
    // In 3.1 the flags may announce fields that a packet of the first MQTT version does not have.
    let has = |flag, body: &PacketReader<'_>| {
        flags & flag != 0 && !(version == ProtocolVersion::V310 && body.is_empty())
    };
    let username = if has(USER_NAME_FLAG, &body) { Some(body.string()?) } else { None };
    let password = if has(PASSWORD_FLAG, &body) { Some(body.binary()?) } else { None };
    body.finish(Connect {
        version,
        clean_start,
        keep_alive_secs,
        client_id,
        will,
        username,
        password,
        properties,
    })
}

/// Returns Will QoS and Will Retain if there is a will.
fn parse_will_flags(flags: u8, version: ProtocolVersion) -> Result<Option<(QoS, bool)>, DecodeError> {
    if flags & RESERVED_CONNECT_FLAG != 0 {
        return Err(DecodeError::ConnectFlagReserved);
    }
    // [MQTT-3.1.2-22 of 3.1.1]; 5.0 allows a password alone.
    if flags & PASSWORD_FLAG != 0 && flags & USER_NAME_FLAG == 0 && version != ProtocolVersion::V500 {
        return Err(DecodeError::PasswordWithoutUserName);
    }
    let (qos, retain) = (flags >> WILL_QOS_SHIFT & 0b11, flags & WILL_RETAIN != 0);
    if flags & WILL_FLAG != 0 {
        let qos = QoS::from_bits(qos).ok_or(DecodeError::QoS)?;
        Ok(Some((qos, retain)))
    } else if (qos != 0 || retain) && version != ProtocolVersion::V310 {
        Err(DecodeError::WillFlags)
    } else {
        Ok(None)
    }
}

fn decode_will<'a>(
    body: &mut PacketReader<'a>,
    qos: QoS,
    retain: bool,
    version: ProtocolVersion,
) -> Result<Will<'a>, DecodeError> {
    let properties = property::decode(body, WILL, version)?;
    let topic = body.topic(DecodeError::WillTopic)?;
    let payload = body.binary()?;
    if properties.payload_format_indicator == Some(true) && std::str::from_utf8(payload).is_err() {
        return Err(DecodeError::WillPayloadFormat);
    }
    Ok(Will { topic, payload, qos, retain, properties })
}

pub(super) fn encode(connect: &Connect<'_>, out: &mut Vec<u8>) -> Result<(), EncodeError> {
    let version = connect.version;
    if version != ProtocolVersion::V500 && connect.password.is_some() && connect.username.is_none() {
        return Err(EncodeError::NotInVersion);
    }
    frame(PacketType::Connect, out, |out| {
        put_string(if version == ProtocolVersion::V310 { "MQIsdp" } else { "MQTT" }, out)?;
        out.extend_from_slice(&[version as u8, flags(connect)]);
        put_u16(connect.keep_alive_secs, out);
        property::encode(&connect.properties, CONNECT, version, OmittedProperties::Nothing, out)?;
        put_string(connect.client_id, out)?;
        if let Some(will) = &connect.will {
            property::encode(&will.properties, WILL, version, OmittedProperties::Nothing, out)?;
            put_string(will.topic.as_str(), out)?;
            put_binary(will.payload, out)?;
        }
        if let Some(username) = connect.username {
            put_string(username, out)?;
        }
        connect.password.map_or(Ok(()), |password| put_binary(password, out))
    })
}

fn flags(connect: &Connect<'_>) -> u8 {
    let mut flags = 0;
    let mut set_if = |condition: bool, flag: u8| flags |= if condition { flag } else { 0 };
    set_if(connect.clean_start, CLEAN_START);
    set_if(connect.username.is_some(), USER_NAME_FLAG);
    set_if(connect.password.is_some(), PASSWORD_FLAG);
    if let Some(will) = &connect.will {
        set_if(true, WILL_FLAG | (will.qos as u8) << WILL_QOS_SHIFT);
        set_if(will.retain, WILL_RETAIN);
    }
    flags
}
