//! The fuzz targets of this crate. `rumormq::fuzz` describes them.

/// A function with its name. The folder `fuzz/corpus` has one of this name.
pub type FuzzTarget = (&'static str, fn(&[u8]));

/// All functions.
pub const TARGETS: &[FuzzTarget] = &[("text_file", crate::text_file::fuzz)];

#[cfg(test)]
#[path = "../../fuzz/replay.rs"]
mod replay;
