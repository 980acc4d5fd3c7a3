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
mod tests {
    #[test]
    fn what_was_found_before_does_no_harm() {
        for (name, run) in super::TARGETS {
            let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("fuzz/corpus").join(name);
            let files = Vec::from_iter(
                std::fs::read_dir(folder).expect("a corpus").map(|it| it.expect("a file").path()),
            );
            assert!(!files.is_empty(), "{name} has no corpus");
            for file in files {
                println!("{}", file.display());
                run(&std::fs::read(file).expect("a readable file"));
            }
        }
    }
}
