//! Functions that compress and decompress.

use std::io::{self, Read, Write};

use flate2::Compression;
use flate2::bufread::{DeflateDecoder, DeflateEncoder, GzEncoder, MultiGzDecoder, ZlibDecoder, ZlibEncoder};
use lz4_flex::frame::{FrameDecoder, FrameEncoder};

use super::{FunctionResult, SqlFunctionCall};
use crate::value::BoundedBuffer;
use crate::{RuleFailure, Value};

pub fn gzip(call: &SqlFunctionCall<'_>) -> FunctionResult {
    read(call, GzEncoder::new(&*call.bytes(0)?, Compression::default()))
}

pub fn gunzip(call: &SqlFunctionCall<'_>) -> FunctionResult {
    read(call, MultiGzDecoder::new(&*call.bytes(0)?))
}

pub fn zip(call: &SqlFunctionCall<'_>) -> FunctionResult {
    read(call, DeflateEncoder::new(&*call.bytes(0)?, Compression::default()))
}

pub fn unzip(call: &SqlFunctionCall<'_>) -> FunctionResult {
    read(call, DeflateDecoder::new(&*call.bytes(0)?))
}

pub fn zip_compress(call: &SqlFunctionCall<'_>) -> FunctionResult {
    read(call, ZlibEncoder::new(&*call.bytes(0)?, Compression::default()))
}

pub fn zip_uncompress(call: &SqlFunctionCall<'_>) -> FunctionResult {
    read(call, ZlibDecoder::new(&*call.bytes(0)?))
}

pub fn lz4_compress(call: &SqlFunctionCall<'_>) -> FunctionResult {
    let mut encoder = FrameEncoder::new(BoundedBuffer::default());
    encoder.write_all(&call.bytes(0)?).map_err(failure)?;
    Ok(Value::of_bytes(&encoder.finish().map_err(|_| RuleFailure::too_long())?.0))
}

pub fn lz4_uncompress(call: &SqlFunctionCall<'_>) -> FunctionResult {
    // The decoder takes the end of its input for the end of a frame. With these bytes behind it, a frame that is cut
    // off has an invalid block instead.
    const GUARD: [u8; 4] = [0xff; 4];
    let guarded = [&*call.bytes(0)?, &GUARD].concat();
    let (mut decoder, mut plain) = (FrameDecoder::new(&*guarded), BoundedBuffer::default());
    loop {
        io::copy(&mut decoder, &mut plain).map_err(failure)?;
        match decoder.get_ref().len() {
            left if left == GUARD.len() => return call.charge_expansion_budget(Value::of_bytes(&plain.0)),
            left if left < GUARD.len() => return Err(failure(io::ErrorKind::UnexpectedEof.into())),
            _ => {}
        }
    }
}

fn read(call: &SqlFunctionCall<'_>, mut reader: impl Read) -> FunctionResult {
    let mut bytes = BoundedBuffer::default();
    io::copy(&mut reader, &mut bytes).map_err(failure)?;
    call.charge_expansion_budget(Value::of_bytes(&bytes.0))
}

fn failure(error: io::Error) -> RuleFailure {
    match error.kind() {
        io::ErrorKind::FileTooLarge => RuleFailure::too_long(),
        _ => RuleFailure(format!("the data is damaged, or in another format: {error}")),
    }
}
