//! Finds decomposed Unicode. macOS and some PDFs write `ü` as `u` and a combining mark, and keyboards as one character. The two
//! look alike, but MQTT compares bytes.

use unicode_normalization::is_nfc;

/// Returns whether a text has a letter that is usually written in another, composed form.
pub fn is_decomposed(text: &str) -> bool {
    !text.is_ascii() && !is_nfc(text)
}

/// Returns the number of the first line that is [decomposed](is_decomposed) and no comment.
pub fn first_decomposed_line(text: &str) -> Option<usize> {
    let is_found = |line: &str| !line.trim_start().starts_with('#') && is_decomposed(line);
    text.lines().position(is_found).map(|index| index + 1)
}

/// Returns the warning for decomposed text. `what` names the text, such as "the password".
pub fn decomposed_warning(what: &str) -> String {
    format!(
        "{what} has decomposed Unicode (a letter and its accent as two characters), which does not match the usual form: type it \
         again, unless the clients send the same bytes"
    )
}
