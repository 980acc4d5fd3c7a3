//! Checks the marks of ignored tests. `tests/run` selects by name, so a wrong name would hide a test from CI.

use std::fs;
use std::path::Path;

use crate::layers::files;

/// Returns the ignored tests of a source file whose name does not fit their reason.
fn wrongly_marked(source: &str) -> Vec<&str> {
    let mut lines = source.lines().map(str::trim);
    let mut wrong = Vec::new();
    while let Some(mark) = lines.find(|line| line.starts_with("#[ignore")) {
        let name = lines.find_map(|line| line.split_once("fn ")?.1.split('(').next()).expect("a function");
        let kinds: &[&str] = if name.starts_with("long_") { &["\"long"] } else { &["\"slow", "\"needs "] };
        if !kinds.iter().any(|kind| mark.contains(kind)) {
            wrong.push(name);
        }
    }
    wrong
}

#[test]
fn an_ignored_test_is_slow_or_needs_something_or_is_named_long() {
    let top = Path::new(env!("CARGO_MANIFEST_DIR"));
    let all = ["src", "gossip", "tests"].iter().flat_map(|folder| files(&top.join(folder)));
    for file in all.filter(|file| file.extension().is_some_and(|extension| extension == "rs")) {
        let source = fs::read_to_string(&file).expect("text");
        assert_eq!(wrongly_marked(&source), [""; 0], "{}: CONTRIBUTING.md has the marks", file.display());
        let is_named_long = file.strip_prefix(top).expect("inside").to_string_lossy().contains("/long_");
        assert!(!is_named_long || !source.contains("#[ignore"), "{}: rename the module", file.display());
    }
}

#[test]
fn wrong_marks_are_found() {
    let source =
        "#[ignore = \"slow\"]\nfn long_a() {}\n#[ignore = \"long\"]\nfn b() {}\n#[ignore]\nfn c() {}";
    assert_eq!(wrongly_marked(source), ["long_a", "b", "c"]);
}
