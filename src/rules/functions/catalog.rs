//! All functions, by name.

use std::ops::RangeInclusive;

use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, SHA256};

use super::collections::{self, dotted_path, element, listed_path, object};
use super::{
    FunctionResult, SqlFunction, SqlFunctionCall, binary, compression, date_parsing, hashes, numbers,
    sprintf, text, time,
};
use crate::rules::{ObjectFields, Value};

pub const IS_NULL: SqlFunction = lenient("is_null", 1..=1, |call| Ok(call.value(0).is_null().into())).truth();

pub static FUNCTIONS: &[SqlFunction] = &[
    // JSON
    strict("json_decode", 1..=1, collections::json_decode).truth(),
    lenient("json_encode", 1..=1, |call| Ok(Value::of_bytes(&call.value(0).to_json()?))),
    strict("is_json", 1..=1, |call| Ok(Value::parse_json(&call.bytes(0)?).is_ok().into())).truth(),
    // Arrays
    strict("nth", 2..=2, |call| element(&call.array(1)?, call.int(0)?)).truth(),
    strict("first", 1..=1, |call| element(&call.array(0)?, 1)).truth(),
    strict("last", 1..=1, |call| element(&call.array(0)?, -1)).truth(),
    strict("length", 1..=1, collections::length),
    strict("sublist", 2..=3, collections::sublist),
    strict("contains", 2..=2, collections::contains).truth(),
    strict("is_empty", 1..=1, collections::is_empty).truth(),
    // Objects
    strict("map", 1..=1, |call| object(call.value(0)).map(Value::Object)),
    strict("map_new", 0..=0, |_| Ok(ObjectFields::new().into())),
    lenient("map_get", 2..=3, |call| collections::get_at(call, &dotted_path(call)?)).truth(),
    lenient("map_put", 3..=3, |call| collections::put_at(call, &dotted_path(call)?)),
    lenient("mget", 2..=3, |call| collections::get_at(call, &listed_path(call)?)).truth(),
    lenient("mput", 3..=3, |call| collections::put_at(call, &listed_path(call)?)),
    strict("map_keys", 1..=1, |call| Ok(object(call.value(0))?.keys().cloned().map(Value::Text).collect())),
    strict("map_values", 1..=1, |call| Ok(object(call.value(0))?.values().cloned().collect())),
    strict("map_size", 1..=1, |call| Ok((object(call.value(0))?.len() as u64).into())),
    strict("map_to_entries", 1..=1, collections::map_to_entries),
    // Texts
    strict("concat", 1..=100, text::concat),
    strict("join_to_string", 1..=2, text::join_to_string),
    strict("sprintf", 1..=100, sprintf::sprintf),
    strict("strlen", 1..=1, |call| Ok((call.text(0)?.chars().count() as u64).into())),
    strict("upper", 1..=1, |call| Ok(call.text(0)?.to_uppercase().into())),
    strict("lower", 1..=1, |call| Ok(call.text(0)?.to_lowercase().into())),
    strict("reverse", 1..=1, |call| Ok(call.text(0)?.chars().rev().collect::<String>().into())),
    strict("trim", 1..=2, |call| text::trim(call, true, true)),
    strict("ltrim", 1..=2, |call| text::trim(call, true, false)),
    strict("rtrim", 1..=2, |call| text::trim(call, false, true)),
    strict("pad", 2..=4, text::pad),
    strict("replace", 3..=4, text::replace),
    strict("unescape", 1..=1, text::unescape),
    strict("ascii", 1..=1, text::ascii),
    strict("substr", 2..=3, text::substr),
    strict("find", 2..=3, text::find),
    strict("rm_prefix", 2..=2, text::rm_prefix),
    strict("split", 1..=3, text::split),
    strict("tokens", 2..=3, text::tokens),
    strict("regex_match", 2..=2, text::regex_match).truth(),
    strict("regex_extract", 2..=2, text::regex_extract),
    strict("regex_replace", 3..=3, text::regex_replace),
    // Conversions
    strict("str", 1..=1, |call| numbers::str(call.value(0))),
    strict("str_utf8", 1..=1, numbers::str_utf8),
    strict("str_utf16_le", 1..=1, numbers::str_utf16_le),
    strict("bool", 1..=1, numbers::bool).truth(),
    strict("int", 1..=1, |call| numbers::rounded(call, f64::floor)),
    strict("float", 1..=2, numbers::float),
    strict("float2str", 2..=2, numbers::float2str),
    // Mathematics
    strict("floor", 1..=1, |call| numbers::rounded(call, f64::floor)),
    strict("round", 1..=1, |call| numbers::rounded(call, f64::round)),
    strict("ceil", 1..=1, |call| numbers::rounded(call, f64::ceil)),
    strict("abs", 1..=1, numbers::abs),
    strict("fmod", 2..=2, |call| Value::finite(call.float(0)? % call.float(1)?)),
    strict("power", 2..=2, |call| Value::finite(call.float(0)?.powf(call.float(1)?))),
    strict("sqrt", 1..=1, |call| numbers::real(call, f64::sqrt)),
    strict("exp", 1..=1, |call| numbers::real(call, f64::exp)),
    strict("log", 1..=1, |call| numbers::real(call, f64::ln)),
    strict("log2", 1..=1, |call| numbers::real(call, f64::log2)),
    strict("log10", 1..=1, |call| numbers::real(call, f64::log10)),
    strict("sin", 1..=1, |call| numbers::real(call, f64::sin)),
    strict("cos", 1..=1, |call| numbers::real(call, f64::cos)),
    strict("tan", 1..=1, |call| numbers::real(call, f64::tan)),
    strict("asin", 1..=1, |call| numbers::real(call, f64::asin)),
    strict("acos", 1..=1, |call| numbers::real(call, f64::acos)),
    strict("atan", 1..=1, |call| numbers::real(call, f64::atan)),
    strict("sinh", 1..=1, |call| numbers::real(call, f64::sinh)),
    strict("cosh", 1..=1, |call| numbers::real(call, f64::cosh)),
    strict("tanh", 1..=1, |call| numbers::real(call, f64::tanh)),
    strict("asinh", 1..=1, |call| numbers::real(call, numbers::asinh)),
    strict("acosh", 1..=1, |call| numbers::real(call, f64::acosh)),
    strict("atanh", 1..=1, |call| numbers::real(call, f64::atanh)),
    // Bits
    strict("bitand", 2..=2, |call| Ok(Value::Int(call.int(0)? & call.int(1)?))),
    strict("bitor", 2..=2, |call| Ok(Value::Int(call.int(0)? | call.int(1)?))),
    strict("bitxor", 2..=2, |call| Ok(Value::Int(call.int(0)? ^ call.int(1)?))),
    strict("bitnot", 1..=1, |call| Ok(Value::Int(!call.int(0)?))),
    strict("bitsl", 2..=2, |call| numbers::shifted(call.int(0)?, call.int(1)?)),
    strict("bitsr", 2..=2, |call| numbers::shifted(call.int(0)?, call.int(1)?.saturating_neg())),
    // Null and types
    IS_NULL,
    SqlFunction { name: "is_null_var", ..IS_NULL },
    IS_NOT_NULL,
    SqlFunction { name: "is_not_null_var", ..IS_NOT_NULL },
    lenient("coalesce", 1..=100, |call| collections::coalesce(call, Value::is_null)).truth(),
    lenient("coalesce_ne", 1..=100, |call| {
        collections::coalesce(call, |it| it.is_null() || *it == "".into())
    })
    .truth(),
    lenient("is_bool", 1..=1, |call| Ok(matches!(call.value(0), Value::Bool(_)).into())).truth(),
    lenient("is_int", 1..=1, |call| Ok(matches!(call.value(0), Value::Int(_)).into())).truth(),
    lenient("is_float", 1..=1, |call| Ok(matches!(call.value(0), Value::Float(_)).into())).truth(),
    lenient("is_num", 1..=1, |call| Ok(matches!(call.value(0), Value::Int(_) | Value::Float(_)).into()))
        .truth(),
    lenient("is_str", 1..=1, |call| Ok(matches!(call.value(0), Value::Text(_) | Value::Binary(_)).into()))
        .truth(),
    lenient("is_array", 1..=1, |call| Ok(matches!(call.value(0), Value::Array(_)).into())).truth(),
    lenient("is_map", 1..=1, |call| Ok(matches!(call.value(0), Value::Object(_)).into())).truth(),
    // Times
    strict("now_timestamp", 0..=1, time::now_timestamp).varying(),
    strict("now_rfc3339", 0..=1, time::now_rfc3339).varying(),
    strict("format_date", 3..=4, time::format_date).varying(),
    strict("date_to_unix_ts", 3..=4, date_parsing::date_to_unix_ts),
    strict("unix_ts_to_rfc3339", 1..=2, time::unix_ts_to_rfc3339),
    strict("rfc3339_to_unix_ts", 1..=2, time::rfc3339_to_unix_ts),
    strict("timezone_to_offset_seconds", 1..=1, time::timezone_to_offset_seconds),
    // Bytes
    strict("bytesize", 1..=1, |call| Ok((call.bytes(0)?.len() as u64).into())),
    strict("bitsize", 1..=1, |call| Ok((8 * call.bytes(0)?.len() as u64).into())),
    strict("base64_encode", 1..=3, binary::base64_encode),
    strict("base64_decode", 1..=3, binary::base64_decode),
    strict("bin2hexstr", 1..=2, binary::bin2hexstr),
    strict("sqlserver_bin2hexstr", 1..=1, binary::sqlserver_bin2hexstr),
    strict("hexstr2bin", 1..=2, binary::hexstr2bin),
    strict("subbits", 2..=6, binary::subbits),
    strict("gzip", 1..=1, compression::gzip),
    strict("gunzip", 1..=1, compression::gunzip),
    strict("zip", 1..=1, compression::zip),
    strict("unzip", 1..=1, compression::unzip),
    strict("zip_compress", 1..=1, compression::zip_compress),
    strict("zip_uncompress", 1..=1, compression::zip_uncompress),
    strict("lz4_compress", 1..=1, compression::lz4_compress),
    strict("lz4_uncompress", 1..=1, compression::lz4_uncompress),
    // Hashes and random values
    strict("md5", 1..=1, hashes::md5),
    strict("sha", 1..=1, |call| hashes::sha(call, &SHA1_FOR_LEGACY_USE_ONLY)),
    strict("sha256", 1..=1, |call| hashes::sha(call, &SHA256)),
    strict("hash_to_range", 3..=3, hashes::hash_to_range),
    strict("map_to_range", 3..=3, hashes::map_to_range),
    strict("spb_decode", 1..=1, binary::spb_decode).varying(),
    strict("sparkplug_decode", 1..=1, binary::spb_decode).varying(),
    strict("random", 0..=0, hashes::random).varying(),
    strict("uuid_v4", 0..=0, |call| hashes::uuid_v4(call, "-")).varying(),
    strict("uuid_v4_no_hyphen", 0..=0, |call| hashes::uuid_v4(call, "")).varying(),
];

const IS_NOT_NULL: SqlFunction =
    lenient("is_not_null", 1..=1, |call| Ok((!call.value(0).is_null()).into())).truth();

/// Returns a function that gives null if an argument is null.
const fn strict(
    name: &'static str,
    arguments: RangeInclusive<usize>,
    run: fn(&SqlFunctionCall<'_>) -> FunctionResult,
) -> SqlFunction {
    SqlFunction { name, arguments, takes_null: false, may_give_truth: false, varies: false, run }
}

const fn lenient(
    name: &'static str,
    arguments: RangeInclusive<usize>,
    run: fn(&SqlFunctionCall<'_>) -> FunctionResult,
) -> SqlFunction {
    SqlFunction { takes_null: true, ..strict(name, arguments, run) }
}

impl SqlFunction {
    const fn truth(self) -> SqlFunction {
        SqlFunction { may_give_truth: true, ..self }
    }

    const fn varying(self) -> SqlFunction {
        SqlFunction { varies: true, ..self }
    }
}
