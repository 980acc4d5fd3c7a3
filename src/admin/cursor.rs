//! The position of the next page.

/// The last filter of a page, encoded so that clients do not rely on its meaning. It stays valid when entries are added
/// or removed between two pages: the next page has the entries that then follow it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub struct PageCursor(pub String);

impl PageCursor {
    pub(super) fn encode(&self) -> String {
        self.0.bytes().map(|byte| format!("{byte:02x}")).collect()
    }

    #[doc(hidden)]
    pub fn decode(text: &str) -> Option<PageCursor> {
        let bytes = text.as_bytes().chunks(2).map(|digits| match digits {
            [high, low] => {
                let digit = |byte: &u8| char::from(*byte).to_digit(16);
                u8::try_from(digit(high)? * 16 + digit(low)?).ok()
            }
            _ => None,
        });
        String::from_utf8(bytes.collect::<Option<_>>()?).ok().map(PageCursor)
    }
}
