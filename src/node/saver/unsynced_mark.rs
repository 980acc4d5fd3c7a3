//! Shares the state of the [mark](rumormq_custody::saver::SyncPolicy) in the file `identity` between the saver, which
//! wants it, and the task that writes that file.

use parking_lot::Mutex;

/// Whether the node may acknowledge changes before they are synced.
#[derive(Debug, Default)]
pub(in crate::node) struct UnsyncedMark(Mutex<MarkState>);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum MarkState {
    #[default]
    Unwanted,
    Wanted,
    Written,
}

impl UnsyncedMark {
    /// Sets whether the file is to have the mark. Returns whether that has changed.
    pub(super) fn set_wanted(&self, is_wanted: bool) -> bool {
        let mut state = self.0.lock();
        let has_changed = is_wanted == (*state == MarkState::Unwanted);
        if has_changed {
            *state = if is_wanted { MarkState::Wanted } else { MarkState::Unwanted };
        }
        has_changed
    }

    /// Returns whether the file is to have the mark.
    pub fn is_wanted(&self) -> bool {
        *self.0.lock() != MarkState::Unwanted
    }

    /// Notes that the file has the mark.
    pub fn note_written(&self) {
        let mut state = self.0.lock();
        if *state == MarkState::Wanted {
            *state = MarkState::Written;
        }
    }

    /// Returns whether the file has the mark, and keeps it.
    pub(super) fn is_written(&self) -> bool {
        *self.0.lock() == MarkState::Written
    }
}
