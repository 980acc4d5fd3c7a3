//! Checks the marks of ignored tests. `tests/run` and `tests/soak` select by name, so a wrong name would hide a test.

use std::fs;
use std::path::Path;

use crate::layers::files;

/// The folders in which `tests/soak` finds timed tests.
const SOAKED: [&str; 3] = ["tests/quick/", "tests/processes/", "tests/systems/"];

/// Returns the ignored tests of a source file whose name does not fit their reason.
fn wrongly_marked(source: &str) -> Vec<&str> {
    let mut lines = source.lines().map(str::trim);
    let mut wrong = Vec::new();
    while let Some(mark) = lines.find(|line| line.starts_with("#[ignore")) {
        let name = lines.find_map(|line| line.split_once("fn ")?.1.split('(').next()).expect("a function");
        let kinds: &[&str] = match name.split_once('_') {
            Some(("long", _)) => &["\"long"],
            Some(("timed", _)) => &["\"timed\""],
            _ => &["\"slow", "\"needs "],
        };
        if !kinds.iter().any(|kind| mark.contains(kind)) {
            wrong.push(name);
        }
    }
    wrong
}

#[test]
fn an_ignored_test_is_slow_or_needs_something_or_is_named_long_or_timed() {
    let top = Path::new(env!("CARGO_MANIFEST_DIR"));
    let all = ["src", "gossip", "tests"].iter().flat_map(|folder| files(&top.join(folder)));
    for file in all.filter(|file| file.extension().is_some_and(|extension| extension == "rs")) {
        let source = fs::read_to_string(&file).expect("text");
        assert_eq!(wrongly_marked(&source), [""; 0], "{}: CONTRIBUTING.md has the marks", file.display());
        let path = file.strip_prefix(top).expect("inside").to_string_lossy();
        let is_named_like_a_mark = path.contains("/long_") || path.contains("/timed_");
        assert!(!is_named_like_a_mark || !source.contains("#[ignore"), "{path}: rename the module");
        let is_soaked = SOAKED.iter().any(|folder| path.starts_with(folder));
        assert!(
            is_soaked || !source.contains("#[ignore = \"timed"),
            "{path}: `tests/soak` does not look here"
        );
    }
}

#[test]
fn wrong_marks_are_found() {
    let source =
        "#[ignore = \"slow\"]\nfn long_a() {}\n#[ignore = \"long\"]\nfn b() {}\n#[ignore]\nfn c() {}";
    assert_eq!(wrongly_marked(source), ["long_a", "b", "c"]);
    let source = "#[ignore = \"slow\"]\nfn timed_a() {}\n#[ignore = \"timed\"]\nfn b() {}";
    assert_eq!(wrongly_marked(source), ["timed_a", "b"]);
    assert_eq!(wrongly_marked("#[ignore = \"timed\"]\nfn timed_a() {}"), [""; 0]);
}
