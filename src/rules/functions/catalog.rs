//! All functions, by name.

use std::ops::RangeInclusive;

use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, SHA256};

use super::collections::{self, dotted_path_argument, element, key_list_argument, to_object_fields};
use super::{
    FunctionResult, SqlFunction, SqlFunctionCall, binary, compression, date_parsing, hashes, numbers,
    sprintf, text, time,
};
use crate::{ObjectFields, Value};

pub const IS_NULL: SqlFunction =
    null_accepting("is_null", 1..=1, |call| Ok(call.value(0).is_null().into())).returning_boolean();

pub static FUNCTIONS: &[SqlFunction] = &[
    // JSON
    null_propagating("json_decode", 1..=1, collections::json_decode).returning_boolean(),
    null_accepting("json_encode", 1..=1, |call| Ok(Value::of_bytes(&call.value(0).to_json()?))),
    null_propagating("is_json", 1..=1, |call| Ok(Value::parse_json(&call.bytes(0)?).is_ok().into()))
        .returning_boolean(),
    // Arrays
    null_propagating("nth", 2..=2, |call| element(&call.array(1)?, call.int(0)?)).returning_boolean(),
    null_propagating("first", 1..=1, |call| element(&call.array(0)?, 1)).returning_boolean(),
    null_propagating("last", 1..=1, |call| element(&call.array(0)?, -1)).returning_boolean(),
    null_propagating("length", 1..=1, collections::length),
    null_propagating("sublist", 2..=3, collections::sublist),
    null_propagating("contains", 2..=2, collections::contains).returning_boolean(),
    null_propagating("is_empty", 1..=1, collections::is_empty).returning_boolean(),
    // Objects
    null_propagating("map", 1..=1, |call| to_object_fields(call.value(0)).map(Value::Object)),
    null_propagating("map_new", 0..=0, |_| Ok(ObjectFields::new().into())),
    null_accepting("map_get", 2..=3, |call| collections::get_at_path(call, &dotted_path_argument(call)?))
        .returning_boolean(),
    null_accepting("map_put", 3..=3, |call| collections::put_at_path(call, &dotted_path_argument(call)?)),
    null_accepting("mget", 2..=3, |call| collections::get_at_path(call, &key_list_argument(call)?))
        .returning_boolean(),
    null_accepting("mput", 3..=3, |call| collections::put_at_path(call, &key_list_argument(call)?)),
    null_propagating("map_keys", 1..=1, |call| {
        Ok(to_object_fields(call.value(0))?.keys().cloned().map(Value::Text).collect())
    }),
    null_propagating("map_values", 1..=1, |call| {
        Ok(to_object_fields(call.value(0))?.values().cloned().collect())
    }),
    null_propagating("map_size", 1..=1, |call| Ok((to_object_fields(call.value(0))?.len() as u64).into())),
    null_propagating("map_to_entries", 1..=1, collections::map_to_entries),
    // Texts
    null_propagating("concat", 1..=100, text::concat),
    null_propagating("join_to_string", 1..=2, text::join_to_string),
    null_propagating("sprintf", 1..=100, sprintf::sprintf),
    null_propagating("strlen", 1..=1, |call| Ok((call.text(0)?.chars().count() as u64).into())),
    null_propagating("upper", 1..=1, |call| Ok(call.text(0)?.to_uppercase().into())),
    null_propagating("lower", 1..=1, |call| Ok(call.text(0)?.to_lowercase().into())),
    null_propagating("reverse", 1..=1, |call| Ok(call.text(0)?.chars().rev().collect::<String>().into())),
    null_propagating("trim", 1..=2, |call| text::trim(call, true, true)),
    null_propagating("ltrim", 1..=2, |call| text::trim(call, true, false)),
    null_propagating("rtrim", 1..=2, |call| text::trim(call, false, true)),
    null_propagating("pad", 2..=4, text::pad),
    null_propagating("replace", 3..=4, text::replace),
    null_propagating("unescape", 1..=1, text::unescape),
    null_propagating("ascii", 1..=1, text::ascii),
    null_propagating("substr", 2..=3, text::substr),
    null_propagating("find", 2..=3, text::substring_from_match),
    null_propagating("rm_prefix", 2..=2, text::rm_prefix),
    null_propagating("split", 1..=3, text::split),
    null_propagating("tokens", 2..=3, text::tokens),
    null_propagating("regex_match", 2..=2, text::regex_match).returning_boolean(),
    null_propagating("regex_extract", 2..=2, text::regex_extract),
    null_propagating("regex_replace", 3..=3, text::regex_replace),
    // Conversions
    null_propagating("str", 1..=1, |call| numbers::str(call.value(0))),
    null_propagating("str_utf8", 1..=1, numbers::str_utf8),
    null_propagating("str_utf16_le", 1..=1, numbers::str_utf16_le),
    null_propagating("bool", 1..=1, numbers::bool).returning_boolean(),
    null_propagating("int", 1..=1, |call| numbers::rounded(call, f64::floor)),
    null_propagating("float", 1..=2, numbers::float),
    null_propagating("float2str", 2..=2, numbers::float2str),
    // Mathematics
    null_propagating("floor", 1..=1, |call| numbers::rounded(call, f64::floor)),
    null_propagating("round", 1..=1, |call| numbers::rounded(call, f64::round)),
    null_propagating("ceil", 1..=1, |call| numbers::rounded(call, f64::ceil)),
    null_propagating("abs", 1..=1, numbers::abs),
    null_propagating("fmod", 2..=2, |call| Value::finite(call.float(0)? % call.float(1)?)),
    null_propagating("power", 2..=2, |call| Value::finite(call.float(0)?.powf(call.float(1)?))),
    null_propagating("sqrt", 1..=1, |call| numbers::apply_float_function(call, f64::sqrt)),
    null_propagating("exp", 1..=1, |call| numbers::apply_float_function(call, f64::exp)),
    null_propagating("log", 1..=1, |call| numbers::apply_float_function(call, f64::ln)),
    null_propagating("log2", 1..=1, |call| numbers::apply_float_function(call, f64::log2)),
    null_propagating("log10", 1..=1, |call| numbers::apply_float_function(call, f64::log10)),
    null_propagating("sin", 1..=1, |call| numbers::apply_float_function(call, f64::sin)),
    null_propagating("cos", 1..=1, |call| numbers::apply_float_function(call, f64::cos)),
    null_propagating("tan", 1..=1, |call| numbers::apply_float_function(call, f64::tan)),
    null_propagating("asin", 1..=1, |call| numbers::apply_float_function(call, f64::asin)),
    null_propagating("acos", 1..=1, |call| numbers::apply_float_function(call, f64::acos)),
    null_propagating("atan", 1..=1, |call| numbers::apply_float_function(call, f64::atan)),
    null_propagating("sinh", 1..=1, |call| numbers::apply_float_function(call, f64::sinh)),
    null_propagating("cosh", 1..=1, |call| numbers::apply_float_function(call, f64::cosh)),
    null_propagating("tanh", 1..=1, |call| numbers::apply_float_function(call, f64::tanh)),
    null_propagating("asinh", 1..=1, |call| numbers::apply_float_function(call, numbers::asinh)),
    null_propagating("acosh", 1..=1, |call| numbers::apply_float_function(call, f64::acosh)),
    null_propagating("atanh", 1..=1, |call| numbers::apply_float_function(call, f64::atanh)),
    // Bits
    null_propagating("bitand", 2..=2, |call| Ok(Value::Int(call.int(0)? & call.int(1)?))),
    null_propagating("bitor", 2..=2, |call| Ok(Value::Int(call.int(0)? | call.int(1)?))),
    null_propagating("bitxor", 2..=2, |call| Ok(Value::Int(call.int(0)? ^ call.int(1)?))),
    null_propagating("bitnot", 1..=1, |call| Ok(Value::Int(!call.int(0)?))),
    null_propagating("bitsl", 2..=2, |call| numbers::shift_bits_left(call.int(0)?, call.int(1)?)),
    null_propagating("bitsr", 2..=2, |call| {
        numbers::shift_bits_left(call.int(0)?, call.int(1)?.saturating_neg())
    }),
    // Null and types
    IS_NULL,
    SqlFunction { name: "is_null_var", ..IS_NULL },
    IS_NOT_NULL,
    SqlFunction { name: "is_not_null_var", ..IS_NOT_NULL },
    null_accepting("coalesce", 1..=100, |call| collections::first_present_argument(call, Value::is_null))
        .returning_boolean(),
    null_accepting("coalesce_ne", 1..=100, |call| {
        collections::first_present_argument(call, |it| it.is_null() || *it == "".into())
    })
    .returning_boolean(),
    null_accepting("is_bool", 1..=1, |call| Ok(matches!(call.value(0), Value::Bool(_)).into()))
        .returning_boolean(),
    null_accepting("is_int", 1..=1, |call| Ok(matches!(call.value(0), Value::Int(_)).into()))
        .returning_boolean(),
    null_accepting("is_float", 1..=1, |call| Ok(matches!(call.value(0), Value::Float(_)).into()))
        .returning_boolean(),
    null_accepting("is_num", 1..=1, |call| {
        Ok(matches!(call.value(0), Value::Int(_) | Value::Float(_)).into())
    })
    .returning_boolean(),
    null_accepting("is_str", 1..=1, |call| {
        Ok(matches!(call.value(0), Value::Text(_) | Value::Binary(_)).into())
    })
    .returning_boolean(),
    null_accepting("is_array", 1..=1, |call| Ok(matches!(call.value(0), Value::Array(_)).into()))
        .returning_boolean(),
    null_accepting("is_map", 1..=1, |call| Ok(matches!(call.value(0), Value::Object(_)).into()))
        .returning_boolean(),
    // Times
    null_propagating("now_timestamp", 0..=1, time::now_timestamp).non_deterministic(),
    null_propagating("now_rfc3339", 0..=1, time::now_rfc3339).non_deterministic(),
    null_propagating("format_date", 3..=4, time::format_date).non_deterministic(),
    null_propagating("date_to_unix_ts", 3..=4, date_parsing::date_to_unix_ts),
    null_propagating("unix_ts_to_rfc3339", 1..=2, time::unix_ts_to_rfc3339),
    null_propagating("rfc3339_to_unix_ts", 1..=2, time::rfc3339_to_unix_ts),
    null_propagating("timezone_to_offset_seconds", 1..=1, time::timezone_to_offset_seconds),
    // Bytes
    null_propagating("bytesize", 1..=1, |call| Ok((call.bytes(0)?.len() as u64).into())),
    null_propagating("bitsize", 1..=1, |call| Ok((8 * call.bytes(0)?.len() as u64).into())),
    null_propagating("base64_encode", 1..=3, binary::base64_encode),
    null_propagating("base64_decode", 1..=3, binary::base64_decode),
    null_propagating("bin2hexstr", 1..=2, binary::bin2hexstr),
    null_propagating("sqlserver_bin2hexstr", 1..=1, binary::sqlserver_bin2hexstr),
    null_propagating("hexstr2bin", 1..=2, binary::hexstr2bin),
    null_propagating("subbits", 2..=6, binary::subbits),
    null_propagating("gzip", 1..=1, compression::gzip),
    null_propagating("gunzip", 1..=1, compression::gunzip),
    null_propagating("zip", 1..=1, compression::zip),
    null_propagating("unzip", 1..=1, compression::unzip),
    null_propagating("zip_compress", 1..=1, compression::zip_compress),
    null_propagating("zip_uncompress", 1..=1, compression::zip_uncompress),
    null_propagating("lz4_compress", 1..=1, compression::lz4_compress),
    null_propagating("lz4_uncompress", 1..=1, compression::lz4_uncompress),
    // Hashes and random values
    null_propagating("md5", 1..=1, hashes::md5),
    null_propagating("sha", 1..=1, |call| hashes::sha(call, &SHA1_FOR_LEGACY_USE_ONLY)),
    null_propagating("sha256", 1..=1, |call| hashes::sha(call, &SHA256)),
    null_propagating("hash_to_range", 3..=3, hashes::hash_to_range),
    null_propagating("map_to_range", 3..=3, hashes::map_to_range),
    null_propagating("spb_decode", 1..=1, binary::spb_decode).non_deterministic(),
    null_propagating("sparkplug_decode", 1..=1, binary::spb_decode).non_deterministic(),
    null_propagating("random", 0..=0, hashes::random).non_deterministic(),
    null_propagating("uuid_v4", 0..=0, |call| hashes::uuid_v4(call, "-")).non_deterministic(),
    null_propagating("uuid_v4_no_hyphen", 0..=0, |call| hashes::uuid_v4(call, "")).non_deterministic(),
];

const IS_NOT_NULL: SqlFunction =
    null_accepting("is_not_null", 1..=1, |call| Ok((!call.value(0).is_null()).into())).returning_boolean();

/// Returns a function that gives null if an argument is null.
const fn null_propagating(
    name: &'static str,
    arguments: RangeInclusive<usize>,
    run: fn(&SqlFunctionCall<'_>) -> FunctionResult,
) -> SqlFunction {
    SqlFunction { name, arguments, takes_null: false, may_give_truth: false, varies: false, run }
}

const fn null_accepting(
    name: &'static str,
    arguments: RangeInclusive<usize>,
    run: fn(&SqlFunctionCall<'_>) -> FunctionResult,
) -> SqlFunction {
    SqlFunction { takes_null: true, ..null_propagating(name, arguments, run) }
}

impl SqlFunction {
    const fn returning_boolean(self) -> SqlFunction {
        SqlFunction { may_give_truth: true, ..self }
    }

    const fn non_deterministic(self) -> SqlFunction {
        SqlFunction { varies: true, ..self }
    }
}
