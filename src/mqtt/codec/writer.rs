//! Appends the data types of section 1.5 to a byte vector, and puts frames around packets.

use super::error::EncodeError;
use super::fixed_header::PacketType;
use super::variable_byte_integer::{MAX_VARIABLE_BYTE_INTEGER, variable_byte_integer_len};

#[inline]
pub(super) fn put_u16(value: u16, out: &mut Vec<u8>) {
    out.extend_from_slice(&value.to_be_bytes());
}

#[inline]
pub(super) fn put_binary(bytes: &[u8], out: &mut Vec<u8>) -> Result<(), EncodeError> {
    let len = u16::try_from(bytes.len()).map_err(|_| EncodeError::FieldTooLarge)?;
    put_u16(len, out);
    out.extend_from_slice(bytes);
    Ok(())
}

#[inline]
pub(super) fn put_string(text: &str, out: &mut Vec<u8>) -> Result<(), EncodeError> {
    put_binary(text.as_bytes(), out)
}

/// Appends `len` as a variable byte integer, and returns its width.
#[inline]
pub(super) fn put_length(len: usize, out: &mut Vec<u8>) -> Result<usize, EncodeError> {
    if len > MAX_VARIABLE_BYTE_INTEGER {
        return Err(EncodeError::TooLarge);
    }
    let mut rest = len;
    while rest > 0x7F {
        out.push(rest as u8 | 0x80);
        rest >>= 7;
    }
    out.push(rest as u8);
    Ok(variable_byte_integer_len(len))
}

/// Appends the fixed header of a packet, and then the output of `body`.
pub(super) fn frame(
    packet_type: PacketType,
    out: &mut Vec<u8>,
    body: impl FnOnce(&mut Vec<u8>) -> Result<(), EncodeError>,
) -> Result<(), EncodeError> {
    out.push(packet_type.first_byte());
    length_prefixed(out, body)
}

/// Appends the output of `body`, preceded by its length as a variable byte integer.
pub(super) fn length_prefixed(
    out: &mut Vec<u8>,
    body: impl FnOnce(&mut Vec<u8>) -> Result<(), EncodeError>,
) -> Result<(), EncodeError> {
    let at = out.len();
    out.push(0);
    body(out)?;
    let len = out.len() - at - 1;
    set_length(out, at, 1, len).map(drop)
}

/// Writes `len` as a variable byte integer at `at`, where `reserved` bytes are kept for it. If it needs another number
/// of bytes, the bytes after it move. Returns the width that was written.
#[inline]
pub(super) fn set_length(
    out: &mut Vec<u8>,
    at: usize,
    reserved: usize,
    len: usize,
) -> Result<usize, EncodeError> {
    if len > MAX_VARIABLE_BYTE_INTEGER {
        return Err(EncodeError::TooLarge);
    }
    let width = variable_byte_integer_len(len);
    if width != reserved {
        out.splice(at..at + reserved, [0; 4].into_iter().take(width));
    }
    let mut rest = len;
    for byte in out.iter_mut().skip(at).take(width) {
        *byte = rest as u8 & 0x7F;
        rest >>= 7;
        if rest > 0 {
            *byte |= 0x80;
        }
    }
    Ok(width)
}
