//! Everything that reads what members and strangers send, as functions of any bytes. See `fuzz` in the broker's crate.

/// A function with its name. The folder `fuzz/corpus` has one of this name.
pub type NamedFuzzTarget = (&'static str, fn(&[u8]));

/// All functions.
pub const TARGETS: &[NamedFuzzTarget] = &[
    ("gossip_datagram", crate::chitchat::codec::fuzz),
    ("gossip_probe", crate::chitchat::codec::fuzz_probes),
];

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use super::*;

    #[test]
    fn what_was_found_before_does_no_harm() {
        for (name, run) in TARGETS {
            let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../fuzz/corpus").join(name);
            for file in fs::read_dir(&folder).expect("a corpus") {
                run(&fs::read(file.expect("a file").path()).expect("a readable file"));
            }
        }
    }
}
