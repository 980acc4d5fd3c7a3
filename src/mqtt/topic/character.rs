/// Returns the first character of `text` that MQTT strings should not contain (1.5.4): a control character (U+0001 to
/// U+001F, U+007F to U+009F) or a code point that Unicode defines as a non-character.
///
/// A receiver may treat a packet with such a character as malformed. libmosquitto does: it closes the connection,
/// reconnects, and gets the same message again. So the broker refuses topics, filters and client identifiers that
/// contain one. [`Topic`] and [`TopicFilter`] allow them, because other nodes may have accepted such strings before.
///
/// [`Topic`]: super::Topic
/// [`TopicFilter`]: super::TopicFilter
#[inline]
pub fn discouraged_character(text: &str) -> Option<char> {
    if is_plain(text.as_bytes()) { None } else { find_control_or_noncharacter(text) }
}

/// Returns whether all bytes are printable ASCII characters. It checks eight at a time, because it runs for every
/// publish.
#[inline]
fn is_plain(bytes: &[u8]) -> bool {
    const EACH: u64 = u64::from_ne_bytes([1; 8]);
    // The highest bit of a byte is set in the first term if it is not ASCII, in the second one also if it is 0x7F, and
    // in the third one also if it is below 0x20, or if that is true of a byte before it.
    let is_plain = |eight: u64| {
        (eight | eight.wrapping_add(EACH) | eight.wrapping_sub(EACH * 0x20)) & (EACH * 0x80) == 0
    };
    let load = |eight: &[u8; 8]| u64::from_le_bytes(*eight);
    match bytes.last_chunk() {
        Some(last) => is_plain(load(last)) && bytes.as_chunks().0.iter().all(|eight| is_plain(load(eight))),
        None => bytes.iter().all(|byte| matches!(byte, 0x20..=0x7E)),
    }
}

fn find_control_or_noncharacter(text: &str) -> Option<char> {
    // Without an early exit the compiler turns the loop into vector instructions. U+0080 to U+00BF begin with 0xC2, and
    // all non-characters with 0xEF or more.
    let may_have = text
        .bytes()
        .fold(false, |found, byte| found | (byte < 0x20) | (byte == 0x7F) | (byte == 0xC2) | (byte >= 0xEF));
    if !may_have {
        return None;
    }
    let is_noncharacter = |character: char| {
        matches!(u32::from(character) & 0xFFFF, 0xFFFE..) || ('\u{FDD0}'..='\u{FDEF}').contains(&character)
    };
    text.chars().find(|&character| character.is_control() || is_noncharacter(character))
}

/// Checks the name of a rule, a sink, a queue, a grant or an edge, which is a level of topics and a label of metrics.
#[doc(hidden)]
pub fn check_name(name: &str) -> Result<(), String> {
    let fits = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    match (1..=64).contains(&name.len()) && name.bytes().all(fits) && !name.starts_with('.') {
        true => Ok(()),
        false => Err(format!("name {name:?} is not 1 to 64 letters, digits, -, _ and .")),
    }
}
