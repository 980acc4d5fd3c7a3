//! Changes of the cluster's configuration can be seen and undone.

use std::fs::File;
use std::io::Write;
use std::process::Command;

use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
use support::directory::Directory;
use support::processes::{Launch, Process, start_cluster_with};

use super::{add_operator, apply, run, says};

const RULES: &str = "# The plant.\n[access]\nacl = 'topic plant/#'\n";
const GRANT: &str = "[[grant]]\nname = 'shop'\nprefix = 'shops/${edge}/'\nup = ['sales/#']\n";

fn text(node: &Process) -> String {
    run(node, &["get"], "").1
}

#[test]
#[ignore = "slow"]
fn a_wrong_apply_is_announced_traced_to_its_operator_and_undone_on_any_node() {
    let directory = Directory::new("team-rollback");
    let own_rules = directory.write("own-rules", "");
    let nodes = start_cluster_with(2, |launch| launch.flag("--acl-file", &own_rules));
    let (token, grant) = (
        directory.write("token", &add_operator(&nodes[0], "ada", &["--role", "admin"])),
        directory.write("grant", GRANT),
    );
    apply(&nodes[0], RULES);
    let said = says(&nodes[0], &["apply", &grant, "--by", "Anybody", "--http-token-file", &token]);
    assert!(said.contains("this removes the access rules") && !text(&nodes[1]).contains("acl"), "{said}");
    for arguments in [&["audit", "access rules"][..], &["revisions"]] {
        let said = says(&nodes[1], arguments);
        let last = said.lines().last().expect("a line");
        assert!(
            last.contains(" ada ")
                && last.contains("removes the access rules; adds [[grant]] shop")
                && !said.contains("Anybody"),
            "{said}"
        );
    }
    says(&nodes[1], &["rollback"]);
    assert_eq!(text(&nodes[0]).trim_end(), RULES.trim_end());
    let said = says(&nodes[0], &["apply", "--merge", &grant]);
    assert!(!said.contains("removes"), "{said}");
    assert_eq!(text(&nodes[1]).trim_end(), format!("{RULES}\n{GRANT}").trim_end());
}

#[test]
#[ignore = "slow"]
fn the_last_50_revisions_outlive_a_restart_and_can_be_compared_and_restored() {
    let directory = Directory::new("team-revisions");
    let mut node = Launch::new("n1").flag("--data-dir", &directory.path("data")).start();
    apply(&node, GRANT);
    says(&node, &["rollback"]);
    assert_eq!(text(&node).trim(), "", "before the first revision there was none");
    (1..=52).for_each(|number| apply(&node, &format!("[limits]\nmax_bans = {number}\n")));
    node.kill();
    node.restart();
    let listed = says(&node, &["revisions"]);
    let ids: Vec<&str> = listed.lines().skip(1).filter_map(|line| line.split(' ').next()).collect();
    assert_eq!(ids.len(), 50, "{listed}");
    let compared = says(&node, &["revisions", ids[0], ids[49]]);
    assert!(compared.contains("-max_bans = 3\n+max_bans = 52"), "{compared}");
    assert!(says(&node, &["get", "--revision", ids[1]]).contains("max_bans = 4"));
    says(&node, &["rollback", ids[0]]);
    assert!(text(&node).contains("max_bans = 3\n"));
    assert_eq!(run(&node, &["rollback", ids[0]], "").0, Some(1), "it was the oldest");
}

#[test]
fn on_a_terminal_a_removal_needs_a_yes() {
    let (directory, node) = (Directory::new("team-terminal"), Launch::new("n1").start());
    apply(&node, GRANT);
    for (typed, keeps) in [("\n", true), ("y\n", false)] {
        let keyboard = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).expect("a terminal");
        grantpt(&keyboard).and_then(|()| unlockpt(&keyboard)).expect("a terminal");
        let name = ptsname(&keyboard, Vec::new()).expect("a name").into_string().expect("text");
        let terminal = || File::options().read(true).write(true).open(&name).expect("it opens");
        let (mut command, mut keyboard) = (Command::new(env!("CARGO_BIN_EXE_rumormq")), File::from(keyboard));
        command.args(["apply", &directory.write("rules", RULES), "--http", &node.http_addr().to_string()]);
        let mut child =
            command.stdin(terminal()).stdout(terminal()).stderr(terminal()).spawn().expect("it starts");
        keyboard.write_all(typed.as_bytes()).expect("typed");
        assert_eq!(
            (!child.wait().expect("it ends").success(), text(&node).contains("grant")),
            (keeps, keeps)
        );
    }
}
