//! Whether other nodes live, and whether this process has run for long enough to tell.

mod verdicts;
mod waking;

pub use verdicts::{SignsOfLife, Verdict, Verdicts};
pub use waking::{ProcessSuspension, SuspensionDetector, WaitAfterSuspension};
