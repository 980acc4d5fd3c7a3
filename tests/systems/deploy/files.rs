//! Checks files and documentation pages without running a node.

use std::path::{Path, PathBuf};
use std::process::Command;

use rumormq::config::SETTINGS;
use saphyr::{LoadableYamlNode, Yaml};
use support::needs::has_program;

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("examples/deploy")
}

fn read(path: &str) -> String {
    std::fs::read_to_string(folder().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Returns the folder of the documentation.
fn docs() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("docs")
}

/// Returns all files for deployment and all documentation pages, with their names.
fn all() -> Vec<(String, String)> {
    let mut files = Vec::new();
    let mut folders = vec![folder(), docs()];
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).expect("a folder") {
            let path = entry.expect("an entry").path();
            match path.is_dir() {
                true => folders.push(path),
                false => {
                    files.push((path.display().to_string(), std::fs::read_to_string(&path).expect("text")))
                }
            }
        }
    }
    assert!(files.len() >= 25, "not only some of them");
    files
}

/// Returns whether this is a setting, written with underscores.
fn is_setting(name: &str) -> bool {
    SETTINGS.iter().any(|setting| setting.name == name)
}

/// Returns the words of a text that have this beginning, followed by these characters.
fn words<'a>(text: &'a str, beginning: &'a str, of: fn(char) -> bool) -> impl Iterator<Item = &'a str> {
    text.match_indices(beginning).map(move |(at, _)| {
        let rest = &text[at + beginning.len()..];
        &rest[..rest.find(|character| !of(character)).unwrap_or(rest.len())]
    })
}

#[test]
fn every_variable_is_that_of_a_setting() {
    // These are read in addition to the settings, as docs/reference/configuration.md says.
    const OTHERS: [&str; 2] = ["CONFIG", "COOKIE"];
    let mut count = 0;
    for (file, text) in all() {
        for name in words(&text, "RUMORMQ_", |c| c.is_ascii_uppercase() || c == '_') {
            // "`RUMORMQ_` and the setting's name" has nothing after the prefix.
            let known = name.is_empty() || OTHERS.contains(&name) || is_setting(&name.to_lowercase());
            assert!(known, "{file}: RUMORMQ_{name}");
            count += 1;
        }
    }
    assert!(count > 10, "{count}");
}

#[test]
fn every_flag_of_a_node_is_that_of_a_setting() {
    let mut count = 0;
    for (file, text) in all() {
        let text = text.replace("\\\n", " ");
        // Lines that start a node, its arguments in a pod, and flags in prose.
        let lines = text.lines().map(str::trim).filter(|line| {
            (line.contains("rumormq run") || line.starts_with("- --") || line.starts_with("- `--"))
                && !line.contains("leave")
        });
        for line in lines {
            // In prose, the command ends with its backtick.
            let line = line
                .split_once("rumormq run")
                .map_or(line, |(_, rest)| rest.split('`').next().unwrap_or(rest));
            for name in words(line, "--", |c| c.is_ascii_lowercase() || c == '-') {
                let other = ["config", "help", "read-only", "cap-drop"].contains(&name);
                assert!(other || is_setting(&name.replace('-', "_")), "{file}: --{name} in {line:?}");
                count += usize::from(!other);
            }
        }
    }
    assert!(count > 10, "{count}");
}

/// In tables that compare settings, RumorMQ's are in the second column.
#[test]
fn the_settings_beside_those_of_others_exist() {
    const TABLES: [&str; 8] =
        ["bridge", "listener", "queue", "history", "rewrite", "auto_subscribe", "rule", "sink"];
    let text = std::fs::read_to_string(docs().join("reference/coming-from.md")).expect("a page");
    let mut count = 0;
    // The keys of a bridge are not settings. tests/systems/bridge reads them.
    let tables = text.split("\n\n").filter(|part| !part.starts_with("| Mosquitto | `[[bridge]]`"));
    let lines = tables.flat_map(str::lines);
    for line in lines.filter(|line| line.starts_with("| ") && line.matches(" | ").count() == 2) {
        let ours = line.split(" | ").nth(1).expect("three columns");
        for quoted in ours.split('`').skip(1).step_by(2) {
            let name = quoted.split(" = ").next().unwrap_or(quoted); // Some have a value.
            let table = name.strip_prefix("[[").and_then(|name| name.strip_suffix("]]"));
            let section = name.strip_prefix('[').and_then(|name| name.strip_suffix(']'));
            let known = match (table, section) {
                (Some(table), _) => TABLES.contains(&table),
                (None, Some(section)) => SETTINGS.iter().any(|setting| setting.section.name() == section),
                (None, None) => is_setting(name),
            };
            assert!(known, "{name} in {line:?}");
            count += 1;
        }
    }
    assert!(count > 40, "{count}");
}

/// Checks the names of limits and similar settings in the text.
#[test]
fn settings_in_prose_exist() {
    for (file, text) in all() {
        for name in text.split('`').skip(1).step_by(2) {
            let looks_like_one =
                ["drain_", "forget_", "join_", "trusted_"].iter().any(|it| name.starts_with(it));
            let is_function = name.contains('(');
            assert!(!looks_like_one || is_function || is_setting(name), "{file}: {name}");
        }
    }
}

#[test]
fn the_configuration_for_systemd_resolves() {
    let text = read("systemd/rumormq.toml");
    let place = std::env::temp_dir().join(format!("rumormq-deploy-{}", std::process::id()));
    std::fs::create_dir_all(&place).expect("there is room");
    std::fs::write(place.join("cookie"), "0123456789abcdef\n").expect("there is room");
    std::fs::write(place.join("users"), "").expect("there is room");
    let here = text.replace("/etc/rumormq", place.to_str().expect("a readable path"));
    assert_ne!(here, text);
    std::fs::write(place.join("rumormq.toml"), here).expect("there is room");
    let mut command = Command::new(env!("CARGO_BIN_EXE_rumormq"));
    let output =
        command.arg("check").arg("--config").arg(place.join("rumormq.toml")).output().expect("it runs");
    std::fs::remove_dir_all(&place).expect("it is there");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn the_manifest_for_kubernetes_fits_together() {
    let text = read("kubernetes/rumormq.yaml");
    let documents = Yaml::load_from_str(&text).expect("YAML");
    let of_kind = |kind: &str| {
        let found = documents.iter().filter(|document| document["kind"].as_str() == Some(kind));
        found.collect::<Vec<_>>()
    };
    let [headless, clients] = of_kind("Service")[..] else { panic!("two services") };
    let [set] = of_kind("StatefulSet")[..] else { panic!("a set") };
    let [budget] = of_kind("PodDisruptionBudget")[..] else { panic!("a budget") };
    let template = &set["spec"]["template"];
    let labels = &template["metadata"]["labels"];
    assert_eq!(set["spec"]["serviceName"], headless["metadata"]["name"]);
    assert_eq!(headless["spec"]["clusterIP"].as_str(), Some("None"));
    assert_eq!(headless["spec"]["publishNotReadyAddresses"].as_bool(), Some(true));
    for selector in [
        &headless["spec"]["selector"],
        &clients["spec"]["selector"],
        &budget["spec"]["selector"]["matchLabels"],
        &set["spec"]["selector"]["matchLabels"],
    ] {
        assert_eq!(selector, labels);
    }
    let pod = &template["spec"];
    let container = &pod["containers"][0];
    assert_eq!(container["image"].as_str(), Some(concat!("rumormq:", env!("CARGO_PKG_VERSION"))));
    assert_eq!(container["imagePullPolicy"].as_str(), Some("IfNotPresent"));
    let arguments: Vec<&str> =
        container["args"].as_vec().expect("a list").iter().filter_map(|it| it.as_str()).collect();
    let service = headless["metadata"]["name"].as_str().expect("a name");
    assert!(
        arguments.iter().any(|it| it.starts_with(&format!("--join={service}.")) && it.ends_with(":7883"))
    );
    assert!(arguments.iter().any(|it| it.starts_with("--node=") && it.contains(&format!(").{service}."))));
    let mounts = container["volumeMounts"].as_vec().expect("a list");
    let volumes = pod["volumes"].as_vec().expect("a list").iter();
    let claims = set["spec"]["volumeClaimTemplates"].as_vec().expect("a list").iter();
    let mut there: Vec<&str> = volumes.filter_map(|it| it["name"].as_str()).collect();
    there.extend(claims.filter_map(|it| it["metadata"]["name"].as_str()));
    for mount in mounts {
        assert!(there.contains(&mount["name"].as_str().expect("a name")), "{mount:?}");
    }
    for (flag, mounted) in [("--cookie-file=", "/run/secrets/rumormq"), ("--data-dir=", "/var/lib/rumormq")] {
        let path = arguments.iter().find_map(|it| it.strip_prefix(flag)).expect("the flag");
        assert!(path.starts_with(mounted));
        assert!(mounts.iter().any(|it| it["mountPath"].as_str() == Some(mounted)), "{mounted}");
    }
    assert!(
        !read("kubernetes/rumormq.yaml").contains("preStop"),
        "a pod with a volume is stopped, not drained"
    );
    for probe in ["livenessProbe", "startupProbe", "readinessProbe"] {
        let path = container[probe]["httpGet"]["path"].as_str();
        assert_eq!(path, Some(if probe == "readinessProbe" { "/readyz" } else { "/healthz" }));
    }
    assert!(read("kubernetes/README.md").contains(&format!(
        "create secret generic {}",
        pod["volumes"][0]["secret"]["secretName"].as_str().expect("a name")
    )));
}

#[test]
fn the_image_has_what_it_runs() {
    let text = read("container/Dockerfile");
    let copied = text.lines().find(|line| line.contains("--from=build /rumormq")).expect("the command");
    let command = copied.split_whitespace().last().expect("a path");
    assert!(text.contains(&format!("ENTRYPOINT [\"{command}\"]")));
    let version = env!("CARGO_PKG_RUST_VERSION");
    assert!(text.contains(&format!("FROM rust:{version}-")), "the toolchain is the one of Cargo.toml");
    let kept = read("container/Dockerfile.dockerignore");
    for part in ["Cargo.toml", "Cargo.lock", "src", "gossip", "README.md"] {
        assert!(kept.lines().any(|line| line == format!("!{part}")), "{part}");
        assert!(Path::new(env!("CARGO_MANIFEST_DIR")).join(part).exists(), "{part}");
    }
}

#[test]
#[ignore = "needs systemd-analyze"]
fn systemd_takes_the_unit_and_finds_it_closed() {
    if !has_program("systemd-analyze") {
        return;
    }
    // The program that the unit starts has to exist.
    let unit = read("systemd/rumormq.service").replace("/usr/bin/rumormq", env!("CARGO_BIN_EXE_rumormq"));
    let place = std::env::temp_dir().join(format!("rumormq-unit-{}", std::process::id()));
    std::fs::create_dir_all(&place).expect("there is room");
    let file = place.join("rumormq.service");
    std::fs::write(&file, unit).expect("there is room");
    let run = |arguments: &[&str]| {
        let output = Command::new("systemd-analyze").args(arguments).arg(&file).output().expect("it runs");
        let text = [output.stdout, output.stderr].concat();
        (output.status.success(), String::from_utf8_lossy(&text).into_owned())
    };
    let (valid, says) = run(&["verify", "--man=no"]);
    let closed = run(&["security", "--offline=true", "--threshold=20", "--no-pager"]);
    std::fs::remove_dir_all(&place).expect("it is there");
    // The output may have messages about other units of this machine.
    let about_it: Vec<&str> = says.lines().filter(|line| line.contains("rumormq.service")).collect();
    assert!(about_it.is_empty(), "{valid}: {says}");
    assert!(closed.0, "{}", closed.1);
}

#[test]
#[ignore = "needs haproxy"]
fn haproxy_takes_its_configuration() {
    if !has_program("haproxy") {
        return;
    }
    let file = folder().join("haproxy/haproxy.cfg");
    let output =
        Command::new(super::haproxy::PROGRAM).arg("-c").arg("-f").arg(file).output().expect("it runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

/// Returns the anchor that GitHub creates for a heading.
fn anchor(heading: &str) -> String {
    let kept = heading
        .to_lowercase()
        .chars()
        .filter(|it| it.is_alphanumeric() || " -_".contains(*it))
        .collect::<String>();
    kept.trim().replace(' ', "-")
}

/// Returns the lines of a text that are not code.
fn prose(text: &str) -> impl Iterator<Item = &str> {
    let mut is_code = false;
    text.lines().filter(move |line| {
        let is_fence = line.starts_with("```");
        is_code ^= is_fence;
        !is_code && !is_fence
    })
}

/// Returns the anchors of a page's headings.
fn anchors(page: &Path) -> Vec<String> {
    let text = std::fs::read_to_string(page).expect("a page");
    prose(&text).filter_map(|line| Some(anchor(line.strip_prefix('#')?.trim_start_matches('#')))).collect()
}

/// Returns the targets of a page's links.
fn links(page: &Path) -> Vec<String> {
    let text = std::fs::read_to_string(page).expect("a page");
    let targets = prose(&text).flat_map(|line| line.split("](").skip(1));
    targets.map(|rest| rest.split(')').next().expect("something before it").to_owned()).collect()
}

/// Returns whether a file exists and has the anchor, which may be empty.
fn leads(file: &Path, anchor: &str) -> bool {
    file.exists() && (anchor.is_empty() || anchors(file).iter().any(|it| it == anchor))
}

#[test]
fn links_lead_somewhere() {
    let top = Path::new(env!("CARGO_MANIFEST_DIR"));
    let others =
        ["README.md", "CONTRIBUTING.md", "dashboards/README.md", "tests/processes/operator/mistakes.md"];
    let mut pages: Vec<PathBuf> = others.iter().map(|page| top.join(page)).collect();
    pages.extend(
        all()
            .into_iter()
            .map(|(name, _)| PathBuf::from(name))
            .filter(|path| path.extension() == Some("md".as_ref())),
    );
    let mut count = 0;
    for page in &pages {
        for target in links(page).iter().filter(|target| !target.contains("://")) {
            let (file, heading) = target.split_once('#').unwrap_or((target, ""));
            let file = match file {
                "" => page.clone(),
                file => page.parent().expect("a folder").join(file),
            };
            assert!(leads(&file, heading), "{}: {target}", page.display());
            count += 1;
        }
    }
    assert!(count > 50, "only {count} links: is this the way to look for them?");
}

/// The folders of the manual, one for each kind of page.
const KINDS: [&str; 4] = ["guides", "concepts", "reference", "internals"];

/// Returns the pages of a folder of the manual, as paths from `docs`.
fn pages_of(kind: &str) -> Vec<String> {
    let entries = std::fs::read_dir(docs().join(kind)).expect("a folder");
    entries.map(|entry| format!("{kind}/{}", entry.expect("an entry").file_name().display())).collect()
}

#[test]
fn the_readme_is_short_and_the_index_names_every_page() {
    let readme = Path::new(env!("CARGO_MANIFEST_DIR")).join("README.md");
    let lines = std::fs::read_to_string(&readme).expect("a page").lines().count();
    assert!(lines <= 120, "{lines} lines: what is to be looked up belongs on a page of docs/");
    assert!(links(&readme).iter().any(|link| link == "docs/README.md"));
    let index = links(&docs().join("README.md"));
    for page in KINDS.into_iter().flat_map(pages_of) {
        assert!(index.contains(&page), "docs/README.md lacks {page}");
    }
}

#[test]
fn guides_and_concepts_stay_short() {
    let read = |page: String| std::fs::read_to_string(docs().join(page)).expect("a page");
    let pages = ["guides", "concepts"].into_iter().flat_map(pages_of).map(read);
    let words: usize = pages.map(|page| page.split_whitespace().count()).sum();
    assert!(words <= 15_000, "{words} words: rare cases belong in docs/reference");
}

/// Checks the pages that messages, comments, alerts and panels name.
#[test]
fn pages_that_code_names_exist() {
    let top = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut paths = ["src", "gossip/src", "dashboards", "examples"].map(|folder| top.join(folder)).to_vec();
    let mut count = 0;
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            let entries = std::fs::read_dir(&path).expect("a folder").map(|it| it.expect("an entry").path());
            paths.extend(entries.filter(|it| !it.ends_with("node_modules")));
            continue;
        }
        let text = String::from_utf8_lossy(&std::fs::read(&path).expect("a file")).into_owned();
        for name in words(&text, "docs/", |c| c.is_ascii_alphanumeric() || "/-.#".contains(c)) {
            let name = name.trim_end_matches('.');
            let (page, heading) = name.split_once('#').unwrap_or((name, ""));
            if page.ends_with(".md") {
                assert!(leads(&docs().join(page), heading), "{}: docs/{name}", path.display());
                count += 1;
            }
        }
    }
    assert!(count > 50, "{count}");
}

#[test]
fn reason_codes_have_their_names() {
    let mut count = 0;
    for (file, text) in all().into_iter().filter(|(file, _)| file.ends_with(".md")) {
        let text = prose(&text).flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ");
        for rest in text.split(" 0x").skip(1) {
            let name = rest.get(2..).and_then(|rest| rest.strip_prefix(" ("));
            assert!(name.is_some_and(|name| name.starts_with(char::is_uppercase)), "{file}: 0x{rest:.40}");
            count += 1;
        }
    }
    assert!(count > 50, "{count}");
}
