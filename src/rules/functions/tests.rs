use std::cell::Cell;

use serde_json::json;

use super::{FUNCTION_EXPANSION_BYTES_MAX, FUNCTIONS, SqlFunctionCall};
use crate::tests::{all_give, run};
use crate::{RowId, RowIdGenerator, RuleEvent, RuleInput, Statement, Value};

#[track_caller]
fn all_fail(cases: &[(&str, &str)]) {
    for (expression, reason) in cases {
        let failure = run(&format!("SELECT {expression} AS v FROM 't'"), b"").expect_err(expression);
        assert!(failure.contains(reason), "{expression}: {failure}");
    }
}

#[test]
fn mathematics_and_bits() {
    all_give(&[
        ("[sqrt(16), power(2, 10), power('4', -0.5), fmod(-7, 2.5)]", json!([4.0, 1024.0, 0.5, -2.0])),
        ("[exp(0), log(1), log2(32), log10(1000), sqrt(payload.none)]", json!([1.0, 0.0, 5.0, 3.0, null])),
        ("[float(sin(1), 4), float(cos(1), 4), float(tan(1), 4)]", json!([0.8415, 0.5403, 1.5574])),
        ("[float(asin(0.3), 4), float(acos(0.3), 4), float(atan(2), 4)]", json!([0.3047, 1.2661, 1.1071])),
        ("[float(sinh(1), 4), float(cosh(1), 4), float(tanh(1), 4)]", json!([1.1752, 1.5431, 0.7616])),
        ("[float(asinh(2), 4), float(acosh(2), 4), float(atanh(0.3), 4)]", json!([1.4436, 1.317, 0.3095])),
        ("[asinh(0), asinh(-1.0e-200), float(asinh(-1.0e200), 4)]", json!([0.0, -1e-200, -461.2102])),
        (
            "[bitor(12, 10), bitxor(12, 10), bitnot(5), bitsl(-3, 4), bitsl(8, -2)]",
            json!([14, 6, -6, -48, 2]),
        ),
        ("[bitsr(20, 2), bitsr(-20, 500), bitsr(20, 500), bitsl(0, 500)]", json!([5, -1, 0, 0])),
    ]);
    all_fail(&[
        ("sqrt(-1)", "no finite number"),
        ("log(0)", "no finite number"),
        ("power(10, 400)", "no finite number"),
        ("fmod(1, 0)", "no finite number"),
        ("bitsl(1, 127)", "too large"),
        ("bitsl(-1, 128)", "too large"),
    ]);
}

#[test]
fn types_and_conversions() {
    all_give(&[
        (
            "[is_int(1), is_float(1.0), is_bool(false), is_str(''), is_array([]), is_map(payload.o)]",
            json!(vec![true; 6]),
        ),
        (
            "[is_int(1.0), is_float(1), is_bool('true'), is_str(null), is_array('[]'), is_map('{}')]",
            json!(vec![false; 6]),
        ),
        (
            "[is_null_var(payload.null), is_not_null_var(payload.none), is_empty('{}'), is_empty(payload.a)]",
            json!([true, false, true, false]),
        ),
        (
            "[bool(1), bool(0), bool('true'), bool(false), coalesce_ne('', null, 0)]",
            json!([true, false, true, false, 0]),
        ),
        (
            "[float2str(0.125, 2), float2str(2.675, 2), float2str(-0.375, 2), float2str(100.0, 2), float2str(99.5, 0)]",
            json!(["0.13", "2.67", "-0.38", "100.0", "100"]),
        ),
        (
            "[str_utf8(1.50), sqlserver_bin2hexstr(str_utf16_le('a€')), bytesize('ä'), bitsize('ä')]",
            json!(["1.5", "0x6100AC20", 2, 16]),
        ),
    ]);
    all_fail(&[
        ("bool(2)", "none of"),
        ("bool('True')", "none of"),
        ("str_utf8(hexstr2bin('FF'))", "not UTF-8"),
    ]);
}

#[test]
fn texts_arrays_and_objects() {
    all_give(&[
        (
            "[ltrim(' a '), rtrim(' a '), ltrim('xax', 'x'), reverse('äb'), ascii('Az')]",
            json!(["a ", " a", "ax", "bä", 65]),
        ),
        (
            "[pad('ä', 3), pad('7', 3, 'leading', '0'), pad('a', 4, 'both', '<>'), pad('abc', -1)]",
            json!(["ä  ", "007", "<>a<><>", "abc"]),
        ),
        ("[find('a=b=c', '='), find('a=b=c', '=', 'trailing'), find('a', 'b')]", json!(["=b=c", "=c", ""])),
        (
            "[rm_prefix('a/b', 'a/'), rm_prefix('a/b', 'b'), unescape('a\\tb\\x20ac\\\\n')]",
            json!(["b", "a/b", "a\tb€\\n"]),
        ),
        (
            "[join_to_string(['a', 1, 0.50]), join_to_string('', payload.a), join_to_string([])]",
            json!(["a, 1, 0.5", "102030", ""]),
        ),
        (
            r"[regex_extract('t=21', '(\w)=(-)?(\d+)(C)?'), regex_extract('t', '(\d)')]",
            json!([["t", "", "21"], []]),
        ),
        (
            "[sublist(2, payload.a), sublist(2, 9, payload.a), sublist(9, 1, payload.a)]",
            json!([[10, 20], [20, 30], []]),
        ),
        (
            "[map_keys(payload.o), map_values(payload.inner), map_size(payload.o), map(payload.inner)]",
            json!([["a-b", "x"], [5], 2, {"z": 5}]),
        ),
        (
            "[mget(['x', 'y'], payload.o), mget('x.y', payload.o, 0), mput('a.b', 1, map_new()), mput(['a', 'b'], 1, null)]",
            json!([1, 0, {"a.b": 1}, {"a": {"b": 1}}]),
        ),
    ]);
    all_fail(&[
        ("unescape('\\q')", "backslash"),
        ("unescape('\\xD800')", "backslash"),
        ("sublist(0, 1, [1])", "from 1"),
        ("map_keys([1])", "an object"),
    ]);
}

/// The results are those of `io_lib:format` in Erlang/OTP 25, but for the last case.
#[test]
fn sprintf_formats_as_erlang_does() {
    all_give(&[
        (
            "sprintf('~5s|~-5s|~2s|~5.2s|~-5.2.*s|~.4s|~6.4._ts', 'abc', 'abc', 'abc', 'abc', 120, 'abc', 'ab', 'ab')",
            json!("  abc|abc  |ab|   ab|abxxx|ab  |__ab__"),
        ),
        (
            "sprintf('~f ~.2f ~8.2f ~8.2.0f ~-8.2f| ~3.2f', 1.5, 2.675, -1.5, -1.5, 1.5, 12.5)",
            json!("1.500000 2.67    -1.50 000-1.50 1.50    | ***"),
        ),
        (
            "sprintf('~.1f ~.1f ~*.*f ~*s|', 0.25, 2.5e20, 6, 2, 1.5, -4, 'a')",
            json!("0.3 250000000000000000000.0   1.50 a   |"),
        ),
        (
            "sprintf('~e ~.3e ~.2e ~e', 1234.5678, 0.00012345, 99.9, 0.0)",
            json!("1.23457e+3 1.23e-4 1.0e+2 0.00000e+0"),
        ),
        (
            "sprintf('~g ~g ~g ~g ~.3g ~g ~.1g ~.2g', 1.5, 0.05, 12345.0, 0.5, 123.456, 1234.5, 0.5, 12.5)",
            json!("1.50000 5.00000e-2 1.23450e+4 0.500000 1.23e+2 1234.50 0.5 1.3e+1"),
        ),
        (
            "sprintf('~b ~.16B ~.16b ~4.16.0B ~.2b ~2b ~5..0b ~-5b|', 12, 255, 255, 255, -5, 123, -12, 3)",
            json!("12 FF ff 00FF -101 ** 00-12 3    |"),
        ),
        ("sprintf('~.16X ~.16x ~.16# ~.16+', -31, '0x', 31, '0x', 31, 31)", json!("-0x1F 0x1f 16#1F 16#1f")),
        ("sprintf('~c ~3c ~5.2c ~-5.2c|~i~~ ~2n', 97, 97, 97, 97, 1)", json!("a aaa    aa aa   |~ \n\n")),
        (
            "sprintf('~p ~p ~p ~5w|~2w|~5p|', 1.0, [1, 2], true, 12, 123, 12)",
            json!("1.0 [1,2] true    12|**|12|"),
        ),
        ("sprintf('~p ~s ~.1f ~2s', 'a', 12, 3, 'äöü')", json!("\"a\" 12 3.0 äö")),
    ]);
    all_fail(&[
        ("sprintf('~s')", "more placeholders"),
        ("sprintf('%s', 1)", "more values"),
        ("sprintf('~d', 1)", "~d has no meaning"),
        ("sprintf('a~')", "ends within"),
        ("sprintf('~.1b', 1)", "base"),
    ]);
}

#[test]
fn dates_are_read_by_a_pattern() {
    let read = |arguments: &str| format!("date_to_unix_ts({arguments})");
    all_give(&[
        (&read("'second', '%Y-%m-%d %H:%M:%S%:z', '2026-09-21 16:13:20+02:00'"), json!(1790000000)),
        (&read("'second', '+02:00', '%Y-%m-%d %H-%M-%S.%3N%:z', '2026-09-21 16:13:20'"), json!(1790000000)),
        (
            &read("'millisecond', 7200, '%Y%m%dT%H%M%S.%6N%z', '20260921T141320.123999Z'"),
            json!(1790000000123u64),
        ),
        (&read("'second', '%d.%m.%Y', '31.12.1969'"), json!(-86400)),
        ("[timezone_to_offset_seconds('-03:30'), timezone_to_offset_seconds('local')]", json!([-12600, 0])),
    ]);
    for text in ["2026-02-29 00:00", "2026-01-01 00:60", "2026-01-01", "2026-1-1 00:00", "20ä6-01-01 00:00"]
    {
        all_fail(&[(&read(&format!("'second', '%Y-%m-%d %H:%M', '{text}'")), "not a date of this pattern")]);
    }
}

#[test]
fn hashes() {
    all_give(&[
        ("md5('abc')", json!("900150983cd24fb0d6963f7d28e17f72")),
        ("sha('abc')", json!("a9993e364706816aba3e25717850c26c9cd0d89d")),
        ("sha256('abc')", json!("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")),
        (
            "[hash_to_range('abc', 1, 1000), map_to_range('ab', 0, 99), map_to_range(-1, 10, 13)]",
            json!([966, 30, 13]),
        ),
    ]);
    all_fail(&[("hash_to_range('a', 2, 1)", "range is empty")]);
}

#[test]
fn compressed_data_is_read_whole_or_not_at_all() {
    // From zlib, and from the reference implementation of LZ4.
    for (pack, unpack, packed) in [
        ("gzip", "gunzip", "1f8b08000000000002034b4a2cca534882110082d0c6630e000000"),
        ("zip", "unzip", "4b4a2cca5348821100"),
        ("zip_compress", "zip_uncompress", "789c4b4a2cca53488211002672052a"),
        ("lz4_compress", "lz4_uncompress", "04224d186040820e0000806261726e206261726e206261726e00000000"),
    ] {
        all_give(&[
            (&format!("{unpack}(hexstr2bin('{packed}'))"), json!("barn barn barn")),
            (&format!("[{unpack}({pack}(payload)) = payload, {unpack}({pack}(''))]"), json!([true, ""])),
        ]);
        for end in (0..packed.len()).step_by(2) {
            all_fail(&[(&format!("{unpack}(hexstr2bin('{}'))", &packed[..end]), "damaged")]);
        }
    }
    all_give(&[(
        "[gunzip(gzip('a') + gzip('b')), lz4_uncompress(lz4_compress('a') + lz4_compress('b'))]",
        json!(["ab", "ab"]),
    )]);
}

#[test]
fn a_short_message_does_not_expand_beyond_the_limits() {
    all_fail(&[
        ("pad('', 1e30)", "15 MiB"),
        ("pad('', 8000000, 'both', 'ä')", "15 MiB"),
        ("sprintf('~99999999999999999999999999999999999999999s', '')", "15 MiB"),
        ("sprintf('~.70000f', 1)", "253 decimals"),
        ("join_to_string(pad('', 8000000), [1, 2, 3])", "15 MiB"),
    ]);
    for (pack, unpack) in [("gzip", "gunzip"), ("lz4_compress", "lz4_uncompress")] {
        let sql = format!(
            "SELECT {pack}(pad('', 262144)) AS a, {unpack}(concat({})) AS b FROM 't'",
            ["a"; 64].join(",")
        );
        assert!(
            run(&sql, b"")
                .unwrap_err()
                .contains(&format!("{unpack}: a value or a row would have more than 15 MiB"))
        );
    }
    let lengths = json!(vec![15_000_000; 20]).to_string();
    let failure = run("FOREACH payload DO item INCASE pad('', item) = '' FROM 't'", lengths.as_bytes());
    assert!(failure.unwrap_err().contains("256 MiB"));
}

#[test]
fn random_values_differ_by_row_and_call_and_repeat_with_the_identifier() {
    let sql = "FOREACH payload DO uuid_v4() AS a, uuid_v4() AS b, a AS c, uuid_v4_no_hyphen() AS d, random() AS r FROM 't'";
    let (statement, payload) = (Statement::parse(sql).unwrap(), json!(vec![0; 200]).to_string());
    let rows_of = |letter: RowId| {
        let (mut ids, mut rows) = (letter.retry_row_ids(), Vec::new());
        let input = RuleInput::new(RuleEvent::Publish, payload.as_bytes(), &|_| Value::Null, 0);
        let mut take = |_, fields| {
            rows.push(fields);
            Ok(())
        };
        statement.run(&input, &mut || ids.next().unwrap(), &mut take).unwrap();
        rows
    };
    let [letter, other] = [1, 2].map(|node| RowIdGenerator::new(node).next(5));
    assert_eq!(rows_of(letter), rows_of(letter));
    let rows = [rows_of(letter), rows_of(other)].concat();
    let form =
        regex_lite::Regex::new("^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$")
            .unwrap();
    let uuids: std::collections::BTreeSet<_> =
        rows.iter().flat_map(|row| [&row["a"], &row["b"]]).map(|it| it.to_text().unwrap()).collect();
    assert!(uuids.len() == 800 && uuids.iter().all(|uuid| form.is_match(uuid)));
    assert!(rows.iter().all(|row| row["a"] == row["c"] && row["d"].to_text().unwrap().len() == 32));
    let within = |range: std::ops::Range<f64>| {
        rows.iter().filter(|row| range.contains(&row["r"].as_float().unwrap())).count()
    };
    assert!(within(0.0..1.0) == 400 && (160..240).contains(&within(0.0..0.5)));
}

/// Calls each function with all combinations of awkward arguments, at two times and for two rows.
#[test]
fn no_function_panics_and_each_is_what_the_catalog_says() {
    let json = r#"[null, true, 0, -1, 3, 170141183460469231731687303715884105727, -170141183460469231731687303715884105728,
        -1.7e308, "", "ä~*.*f%Y\\x", "true", "second", [true], {"0": true}]"#;
    let Ok(Value::Array(values)) = Value::parse_json(json.as_bytes()) else { panic!("no array") };
    let values = [&values[..], &[Value::of_bytes(b"\xff\x00")]].concat();
    let regex = regex_lite::Regex::new("(.)").unwrap();
    for function in FUNCTIONS {
        for count in function.arguments.clone().take_while(|count| *count <= 3) {
            for combination in 0..values.len().pow(count as u32) {
                let pick = |place| values[combination / values.len().pow(place) % values.len()].clone();
                let arguments: Vec<_> = (0..count as u32).map(pick).collect();
                let [one, other] = [0, u64::MAX / 2].map(|now_ns| {
                    let (row, expansion_left) =
                        (RowIdGenerator::new(1).next(now_ns), &Cell::new(FUNCTION_EXPANSION_BYTES_MAX));
                    function.call(&SqlFunctionCall {
                        arguments: &arguments,
                        regex: Some(&regex),
                        now_ns,
                        row,
                        at: 0,
                        expansion_left,
                        input: None,
                    })
                });
                assert!(
                    function.may_give_truth || !matches!(one, Ok(Value::Bool(_))),
                    "{function:?} {arguments:?}"
                );
                assert!(
                    one == other || function.varies && one.is_ok() && other.is_ok(),
                    "{function:?} {arguments:?}"
                );
            }
        }
    }
}

#[test]
fn the_manual_names_each_function() {
    let manual = include_str!("../../../docs/reference/rules.md");
    for name in FUNCTIONS.iter().map(|function| function.name) {
        assert!(manual.contains(&format!("`{name}(")) || manual.contains(&format!("`{name}`")), "{name}");
    }
}
