//! Compares the maps in `src/lib.rs`, `broker`, `cluster` and `network` with the code: modules depend only on those below them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

/// The modules of the library and the command, lowest first. Each may use those before it.
const LAYERS: [&str; 13] = [
    "cluster",
    "broker",
    "net",
    "edge",
    "sink",
    "bridge",
    "bench",
    "config",
    "admin",
    "node",
    "emulation",
    "cli",
    "fuzz",
];

#[test]
fn modules_use_only_modules_below_them() {
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut found = 0;
    for (height, module) in LAYERS.iter().enumerate() {
        let place = source.join(module);
        for file in files(&place).into_iter().chain(file(place.with_extension("rs"))) {
            let text = fs::read_to_string(&file).unwrap();
            for (place, _) in text.match_indices("crate::") {
                let name = first_name(&text[place + "crate::".len()..]);
                let used = LAYERS.iter().position(|layer| *layer == name);
                assert!(used.is_some_and(|used| used <= height), "{} uses {name}", file.display());
                found += 1;
            }
        }
    }
    assert!(found > 100, "{found} uses were found: is this the way to look for them?");
}

/// The subsystems that consist of parts, each with the type that composes these and the modules that may name it.
const COMPOSED: [(&str, &str, &[&str]); 4] = [
    ("broker", "Broker", &["host", "connection"]),
    ("cluster", "Cluster", &["driver"]),
    ("cluster::custody", "Cluster", &[]),
    ("network", "Network", &["connections", "paths", "local_node"]),
];

/// A file of a subsystem, without its tests and comments.
struct Source {
    path: PathBuf,
    /// The path of its module within the subsystem.
    module: Vec<String>,
    code: String,
}

#[test]
fn parts_use_only_those_below_them_in_their_table() {
    for (subsystem, whole, composers) in COMPOSED {
        let rows = rows_of(subsystem);
        for Source { path, module, code } in sources(subsystem) {
            let row = rows.get(&module[0]).unwrap_or_else(|| panic!("{} is in no row", path.display()));
            let own = if root_of(subsystem).ends_with("lib.rs") {
                "crate::".to_owned()
            } else {
                format!("crate::{subsystem}::")
            };
            let roots = [own, format!(" {}", "super::".repeat(module.len()))];
            for name in roots.iter().flat_map(|root| names_after(&code, root)) {
                let is_allowed = match rows.get(name) {
                    _ if composers.contains(&&*module[0]) => name == whole || rows.contains_key(name),
                    Some(used) => used > row || name == module[0],
                    None => false,
                };
                assert!(is_allowed, "{} uses {name}", path.display());
            }
        }
    }
}

/// A call of a method needs no import, so it could otherwise lead upward unnoticed.
#[test]
fn methods_are_in_the_module_of_their_type() {
    for (subsystem, whole, _) in COMPOSED {
        let all = sources(subsystem);
        let mut with_whole = Vec::new();
        for Source { path, module, code } in &all {
            let blocks = code.lines().filter(|line| !line.contains(" for "));
            for name in blocks.filter_map(|line| line.strip_prefix("impl ")).map(first_name) {
                let defines = |other: &Source| {
                    ["struct ", "enum "].iter().any(|kind| names_after(&other.code, kind).contains(&name))
                };
                let is_own = all.iter().any(|other| other.module[0] == module[0] && defines(other));
                // The methods of `dyn LocalNode` drive the whole network.
                let is_whole = name == whole || name == "dyn";
                assert!(is_own || is_whole, "{} has methods of {name}", path.display());
                with_whole.extend(is_whole.then_some(path));
            }
        }
        assert!(with_whole.len() <= 12, "{with_whole:?}");
    }
}

#[test]
fn every_module_has_its_layer() {
    let roots = [include_str!("../../src/main.rs"), include_str!("../../src/lib.rs")];
    let declared =
        |line: &'static str| line.trim_start_matches("pub ").strip_prefix("mod ")?.strip_suffix(';');
    let modules = BTreeSet::from_iter(roots.iter().flat_map(|it| it.lines()).filter_map(declared));
    let layers = BTreeSet::from(LAYERS);
    assert_eq!(modules, layers);
}

#[test]
fn no_folder_has_more_than_25_files() {
    let mut counts: BTreeMap<PathBuf, usize> = BTreeMap::new();
    for file in files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src")) {
        *counts.entry(file.parent().unwrap().to_owned()).or_default() += 1;
    }
    assert!(counts.len() > LAYERS.len(), "{counts:?}");
    counts.retain(|_, count| *count > 25);
    assert!(counts.is_empty(), "{counts:?}");
}

fn folder_of(subsystem: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src").join(subsystem.replace("::", "/"))
}

/// Returns the first file of a subsystem, which is a crate or a module.
fn root_of(subsystem: &str) -> PathBuf {
    let folder = folder_of(subsystem);
    file(folder.join("lib.rs")).unwrap_or_else(|| folder.join("mod.rs"))
}

/// Returns the row of each module in the table at the top of a subsystem.
fn rows_of(subsystem: &str) -> BTreeMap<String, usize> {
    let text = fs::read_to_string(root_of(subsystem)).unwrap();
    let cells = text.lines().filter_map(|line| line.strip_prefix("//! |")?.split('|').next());
    let named = cells
        .enumerate()
        .flat_map(|(row, cell)| cell.split('`').skip(1).step_by(2).map(move |it| (it.to_owned(), row)));
    named.collect()
}

/// Returns the files of a subsystem, except for its first one.
fn sources(subsystem: &str) -> Vec<Source> {
    let root = folder_of(subsystem);
    let read = |path: PathBuf| {
        let within = path.strip_prefix(&root).unwrap().with_extension("");
        let module =
            within.iter().map(|it| it.to_str().unwrap().to_owned()).filter(|it| it != "mod").collect();
        let text = fs::read_to_string(&path).unwrap();
        let lines = text.lines().take_while(|line| *line != "mod tests {");
        let code = lines.filter(|line| !line.trim_start().starts_with("//")).collect::<Vec<_>>().join("\n");
        Source { path, module, code }
    };
    let is_code =
        |path: &PathBuf| path.extension().is_some_and(|it| it == "rs") && *path != root_of(subsystem);
    let mut sources: Vec<Source> = files(&root).into_iter().filter(is_code).map(read).collect();
    sources.retain(|it| !it.module.iter().any(|name| name == "tests"));
    assert!(sources.len() > 25, "{subsystem} has {} files", sources.len());
    sources
}

/// Returns the names that follow a text, also those in a list such as `{a, b}`.
fn names_after<'a>(code: &'a str, text: &str) -> Vec<&'a str> {
    let names = |rest: &'a str| match rest.strip_prefix('{') {
        Some(list) => list[..list.find('}').unwrap()].split(',').map(|it| first_name(it.trim())).collect(),
        None => vec![first_name(rest)],
    };
    code.split(text).skip(1).flat_map(names).filter(|name| !name.is_empty()).collect()
}

fn first_name(text: &str) -> &str {
    &text[..text.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(text.len())]
}

pub fn files(directory: &Path) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(directory) else { return Vec::new() };
    let paths = entries.map(|entry| entry.unwrap().path());
    paths.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

fn file(path: PathBuf) -> Option<PathBuf> {
    path.is_file().then_some(path)
}
