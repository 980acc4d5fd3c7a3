//! Runs the function that the environment variable `TARGET` names with the input of libFuzzer.

#![no_main]

use std::sync::LazyLock;

static TARGET: LazyLock<fn(&[u8])> = LazyLock::new(|| {
    let name = std::env::var("TARGET").expect("TARGET names a function, see fuzz/run");
    let crates = [
        rumormq::cli::fuzz::TARGETS,
        rumormq::fuzz::TARGETS,
        rumormq_access::fuzz::TARGETS,
        rumormq_machine::fuzz::TARGETS,
        rumormq_mqtt::fuzz::TARGETS,
        rumormq_network::fuzz::TARGETS,
        rumormq_router::fuzz::TARGETS,
        rumormq_rules::fuzz::TARGETS,
        rumormq_session::fuzz::TARGETS,
    ];
    let mut all = crates.into_iter().flatten().chain(rumormq_gossip::fuzz::TARGETS);
    all.find(|(known, _)| *known == name).unwrap_or_else(|| panic!("no target {name}")).1
});

libfuzzer_sys::fuzz_target!(|data: &[u8]| TARGET(data));
