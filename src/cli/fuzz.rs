//! The fuzz targets of the command. `rumormq::fuzz` describes them.

/// A function with its name. The folder `fuzz/corpus` has one of this name.
pub type FuzzTarget = (&'static str, fn(&[u8]));

/// All functions.
pub const TARGETS: &[FuzzTarget] = &[
    ("backup", crate::cli::backup::fuzz),
    ("import", crate::cli::import::fuzz),
    ("mosquitto", crate::cli::import::fuzz_mosquitto),
];

#[cfg(test)]
#[path = "../../fuzz/replay.rs"]
mod replay;
