//! Installs the packages, which have the command that is tested here.

use std::path::Path;

use support::needs::{has, has_program};

use std::process::Command;

fn run(program: &str, prepare: impl FnOnce(&mut Command)) -> String {
    let top = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut command = Command::new(top.join(program));
    command.env("BINARY", env!("CARGO_BIN_EXE_rumormq")).env("LEVEL", "1");
    prepare(&mut command);
    let output = command.output().expect("it runs");
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert!(output.status.success(), "{text}");
    text
}

#[test]
#[ignore = "needs mmdebstrap"]
fn a_package_is_installed_upgraded_and_removed() {
    let is_root = rustix::process::geteuid().is_root();
    if !has("root", is_root) || !has_program("mmdebstrap") || !has_program("dpkg-deb") {
        return;
    }
    let said = run("tests/systems/deploy/install", |_| {});
    assert!(said.contains("removed and purged"), "{said}");
}

#[test]
#[ignore = "needs rpmbuild"]
fn the_same_source_gives_the_same_packages() {
    if !has_program("rpmbuild") {
        return;
    }
    let place = std::env::temp_dir().join(format!("rumormq-packages-{}", std::process::id()));
    let build = |name: &str| {
        let out = place.join(name);
        run("examples/deploy/packages/build", |command| {
            command.env("OUT", &out).env("SOURCE_DATE_EPOCH", "86400").args(["rpm", "image"]);
        });
        let files = std::fs::read_dir(out).expect("a folder").map(|entry| entry.expect("an entry"));
        let mut files: Vec<_> =
            files.map(|file| (file.file_name(), std::fs::read(file.path()).expect("a file"))).collect();
        files.sort();
        files
    };
    let (first, second) = (build("1"), build("2"));
    std::fs::remove_dir_all(&place).expect("it is there");
    assert_eq!(first.len(), 3, "two packages and the debug information");
    for (first, second) in first.iter().zip(&second) {
        assert!(first == second, "{:?}", first.0);
    }
}

#[test]
#[ignore = "needs objcopy"]
fn the_tarball_is_installed_as_its_page_says() {
    if !has_program("objcopy") {
        return;
    }
    let place = std::env::temp_dir().join(format!("rumormq-tarball-{}", std::process::id()));
    run("examples/deploy/packages/build", |command| {
        command.env("OUT", &place).env("SOURCE_DATE_EPOCH", "86400").arg("tar");
    });
    let page = include_str!("../../../examples/deploy/packages/README.md");
    let line = page.lines().find(|line| line.starts_with("tar ")).expect("the command");
    assert!(line.contains(" -C / "), "{line}");
    std::fs::create_dir(place.join("root")).expect("there is room");
    let line = line.replace(" -C / ", " -C root ");
    assert!(Command::new("sh").args(["-c", &line]).current_dir(&place).status().expect("it runs").success());
    let version =
        Command::new(place.join("root/usr/bin/rumormq")).arg("--version").output().expect("it runs");
    assert!(version.status.success());
    assert!(place.join("root/usr/lib/systemd/system/rumormq.service").exists());
    let manual = place.join("root/usr/share/doc/rumormq");
    for file in
        ["dashboards/grafana/dashboards/convergence.json", "examples/deploy/keepalived/keepalived.conf"]
    {
        assert!(manual.join(file).exists(), "{file}");
    }
    assert!(checked_links(&manual) > 500);
    assert!(!place.join("root/etc").exists(), "an upgrade keeps the settings");
    std::fs::remove_dir_all(&place).expect("it is there");
}

/// Checks that each link of the pages in a folder leads to a file. Returns the number of links.
fn checked_links(path: &Path) -> usize {
    if let Ok(entries) = std::fs::read_dir(path) {
        return entries.map(|entry| checked_links(&entry.expect("an entry").path())).sum();
    }
    let text =
        path.extension().is_some_and(|it| it == "md").then(|| std::fs::read_to_string(path).expect("a page"));
    let links =
        text.iter().flat_map(|text| text.split("](").skip(1)).filter_map(|it| it.split([')', '#']).next());
    let files = links.filter(|link| !link.is_empty() && !link.contains(':'));
    files.inspect(|link| assert!(path.with_file_name(link).exists(), "{}: {link}", path.display())).count()
}
