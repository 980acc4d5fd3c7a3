//! The position of the next page.

/// The last filter of a page, encoded so that clients do not rely on its meaning. It stays valid when entries are added
/// or removed between two pages: the next page has the entries that then follow it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PageCursor(pub String);

impl PageCursor {
    pub(super) fn encode(&self) -> String {
        hex::encode(&self.0)
    }

    /// Reads the cursor that a page has given as `next`.
    pub fn decode(text: &str) -> Option<PageCursor> {
        String::from_utf8(hex::decode(text).ok()?).ok().map(PageCursor)
    }
}
