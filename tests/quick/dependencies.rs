//! Checks the crates that the broker is linked with: their licences, and which of them are there in two versions.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use serde_json::Value;

/// Licences that ask for no more than a notice.
const LICENCES: [&str; 11] = [
    "Apache-2.0",
    "Apache-2.0 WITH LLVM-exception",
    "BSD-2-Clause",
    "BSD-3-Clause",
    "BSL-1.0",
    "CDLA-Permissive-2.0",
    "ISC",
    "MIT",
    "Unicode-3.0",
    "Unlicense",
    "Zlib",
];

/// Crates in several versions, by the crate that needs the old one. A new one needs a reason: it costs time to build
/// and bytes in the program.
const SEVERAL_VERSIONS: [(&str, &[&str]); 10] = [
    ("ring", &["getrandom"]),
    ("hyper and parking_lot", &["smallvec"]),
    ("mdns-sd", &["if-addrs"]),
    ("chitchat", &["itertools", "lru", "zstd", "zstd-safe"]),
    ("rumqttc, which only tests and the fuzzer link", &["flume"]),
    (
        "krafka",
        &[
            "base64",
            "block-buffer",
            "cpufeatures",
            "crypto-common",
            "digest",
            "hmac",
            "lz4_flex",
            "rand",
            "rand_core",
            "sha2",
            "socket2",
            "thiserror",
            "thiserror-impl",
        ],
    ),
    ("tokio-postgres-rustls", &["const-oid", "der", "der_derive", "spki", "x509-cert"]),
    ("prometheus", &["linux-raw-sys", "lock_api", "parking_lot", "parking_lot_core", "rustix"]),
    ("ratatui", &["unicode-truncate"]),
    ("derive macros", &["syn"]),
];

/// Returns the packages that the broker is linked with on Linux.
fn linked() -> Vec<Value> {
    let cargo = std::env::var("CARGO").unwrap_or_else(|_| "cargo".to_owned());
    let mut command = Command::new(cargo);
    command.args(["metadata", "--format-version=1", "--locked", "--offline"]);
    command.args(["--filter-platform", "x86_64-unknown-linux-gnu"]);
    let output = command.current_dir(env!("CARGO_MANIFEST_DIR")).output().expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let metadata: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let list = |value: &Value| value.as_array().cloned().expect("a list");
    let nodes: BTreeMap<String, Value> =
        list(&metadata["resolve"]["nodes"]).into_iter().map(|node| (node["id"].to_string(), node)).collect();
    let (mut ids, mut next) = (BTreeSet::new(), vec![metadata["resolve"]["root"].to_string()]);
    while let Some(id) = next.pop() {
        if ids.insert(id.clone()) {
            let is_linked = |of: &Value| list(&of["dep_kinds"]).iter().any(|kind| kind["kind"].is_null());
            next.extend(
                list(&nodes[&id]["deps"]).iter().filter(|of| is_linked(of)).map(|of| of["pkg"].to_string()),
            );
        }
    }
    list(&metadata["packages"])
        .into_iter()
        .filter(|package| ids.contains(&package["id"].to_string()))
        .collect()
}

/// Returns whether one of the ways to fulfil a licence expression is allowed. AND binds more tightly than OR.
fn is_allowed(expression: &str) -> bool {
    // No expression nests more than one level, so a group can be decided on its own.
    let mut text = expression.replace('/', " OR ");
    while let Some((from, to)) = text.find('(').zip(text.find(')')) {
        let decided = if is_allowed(&text[from + 1..to]) { "MIT" } else { "no" };
        text.replace_range(from..=to, decided);
    }
    text.split(" OR ").any(|way| way.split(" AND ").all(|licence| LICENCES.contains(&licence.trim())))
}

#[test]
#[ignore = "slow"]
fn all_licences_are_allowed() {
    assert!(is_allowed("(MIT OR GPL-3.0) AND Unicode-3.0") && !is_allowed("MIT AND GPL-3.0"));
    let packages = linked();
    assert!(packages.len() > 50, "{} packages", packages.len());
    let licence = |package: &Value| package["license"].as_str().unwrap_or_default().to_owned();
    let refused = packages.iter().filter(|package| !is_allowed(&licence(package)));
    let refused: Vec<String> =
        refused.map(|package| format!("{}: {}", package["name"], licence(package))).collect();
    assert!(refused.is_empty(), "licences to look at: {refused:#?}");
}

#[test]
fn no_further_crate_is_there_twice() {
    let mut versions: BTreeMap<String, usize> = BTreeMap::new();
    for package in linked() {
        *versions.entry(package["name"].as_str().expect("a name").to_owned()).or_default() += 1;
    }
    let several: Vec<String> =
        versions.into_iter().filter(|(_, count)| *count > 1).map(|(name, _)| name).collect();
    let mut known: Vec<&str> = SEVERAL_VERSIONS.iter().flat_map(|(_, crates)| *crates).copied().collect();
    known.sort_unstable();
    assert_eq!(several, known, "the list in this test has to fit");
}

/// Otherwise the second command of the README compiles the program again.
#[test]
#[ignore = "slow"]
fn the_command_and_the_tests_share_their_libraries() {
    let features = |arguments: &[&str]| {
        let mut command = Command::new(std::env::var("CARGO").unwrap_or_else(|_| "cargo".to_owned()));
        command.args(["tree", "--locked", "--offline", "--prefix=none", "--format={p} {f}"]).args(arguments);
        let output = command.current_dir(env!("CARGO_MANIFEST_DIR")).output().expect("cargo runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let text = String::from_utf8_lossy(&output.stdout).replace(" (*)", "");
        text.lines().filter(|line| !line.is_empty()).map(str::to_owned).collect::<BTreeSet<_>>()
    };
    let (of_command, of_tests) = (features(&["--edges=no-dev"]), features(&["--workspace"]));
    let different: Vec<_> = of_command.difference(&of_tests).collect();
    assert!(different.is_empty(), "add what the tests need to tests/support/Cargo.toml: {different:?}");
}
