//! The errors of serde in an operator's words.

/// Returns an error of serde without the name of the Rust type that was expected.
pub fn without_rust_type(error: impl ToString) -> String {
    let message = error.to_string();
    // The value that was given comes first, and may have the same words.
    let Some((found, rest)) = message.rsplit_once(", expected ") else { return message };
    let (expected, place) = rest.split_at(rest.find(" at line ").unwrap_or(rest.len()));
    let plain = match expected {
        "u8" => "a whole number from 0 to 255",
        "u16" => "a whole number from 0 to 65535",
        "u32" => "a whole number from 0 to 4294967295",
        "u64" | "usize" => "a whole number, 0 or more",
        "i32" | "i64" => "a whole number",
        "f32" | "f64" => "a number",
        _ if expected.starts_with("a nonzero u") => "a whole number, 1 or more",
        _ if expected.starts_with("struct ") || expected.contains("tagged enum ") => "keys with values",
        _ if expected.starts_with("enum ") => "a name",
        _ => expected,
    };
    format!("{found}, expected {plain}{place}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, serde::Deserialize)]
    struct Table {
        #[serde(rename = "rows")]
        _rows: usize,
    }

    #[test]
    fn an_error_names_no_rust_type_and_keeps_the_value_and_its_place() {
        let error = |json| without_rust_type(serde_json::from_str::<Table>(json).expect_err("it is wrong"));
        assert_eq!(error("7"), "invalid type: integer `7`, expected keys with values at line 1 column 1");
        let of_text = error(r#"{"rows": ", expected u8"}"#);
        assert!(
            of_text.contains(r#"", expected u8", expected a whole number, 0 or more at line 1"#),
            "{of_text}"
        );
    }
}
