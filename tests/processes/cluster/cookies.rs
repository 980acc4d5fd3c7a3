//! Cookies and certificates are replaced, with and without a restart.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use support::certificates::{Authority, Identity};
use support::client::Q1;
use support::processes::{Launch, PATIENCE, Process, await_converged, awaits};

use crate::cluster::clients::{connect, message, numbers, publish_numbers, subscriber, time_of_puback};

const OLD: &str = "the old secret of tests";
const NEW: &str = "the new secret of tests";

/// A directory for the files of one test.
struct Directory(PathBuf);

impl Directory {
    fn new(test: &str) -> Directory {
        let name = format!("{test}-{}", std::process::id());
        let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        fs::create_dir_all(&directory).expect("a writable target directory");
        Directory(directory)
    }

    /// Writes a node's cookies, one on each line.
    fn write(&self, node: &str, cookies: &[&str]) -> String {
        let path = self.0.join(node);
        fs::write(&path, cookies.join("\n")).expect("a writable directory");
        path.display().to_string()
    }
}

impl Drop for Directory {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Makes a node read its files again, and waits until it has.
fn reload(node: &Process) {
    let count = || node.log().matches("have been read again").count();
    let before = count();
    node.hang_up();
    awaits("the files are read again", PATIENCE, || count() > before);
}

/// A change has three steps: the new cookie is accepted, then used, and then the old one is removed. After each step a
/// node is restarted, so that links have to open between nodes that are at different steps.
#[test]
#[ignore = "slow"]
fn cookies_rotate_without_downtime() {
    let directory = Directory::new("rotation");
    let names = ["n1", "n2", "n3"];
    let launch = |name: &str| Launch::new(name).flag("--cookie-file", &directory.write(name, &[OLD]));
    let one = launch("n1").start();
    let [mut two, three] = ["n2", "n3"].map(|name| launch(name).join(one.cluster_addr()).start());
    await_converged(&[&one, &two, &three]);

    let mut receiver = subscriber(&three, "c", &["t"], Q1);
    let mut publisher = connect(&one, "p");
    let done = AtomicBool::new(false);
    std::thread::scope(|scope| {
        let publishing = scope.spawn(|| {
            let mut next = 0;
            while !done.load(Ordering::Relaxed) {
                publish_numbers(&mut publisher, "t", Q1, next..next + 20, 20);
                next += 20;
                std::thread::sleep(Duration::from_millis(1));
            }
            time_of_puback(&mut publisher, "t", "the end");
            next
        });
        let receiving = scope.spawn(|| crate::cluster::clients::messages_until(&mut receiver, "the end"));
        for cookies in [&[OLD, NEW][..], &[NEW, OLD], &[NEW]] {
            for name in names {
                directory.write(name, cookies);
                match name {
                    "n1" => reload(&one),
                    "n2" => reload(&two),
                    _ => reload(&three),
                }
                two.kill();
                two.restart();
                await_converged(&[&one, &two, &three]);
            }
        }
        done.store(true, Ordering::Relaxed);
        let published = publishing.join().expect("every message is acknowledged");
        assert_eq!(receiving.join().expect("every message arrives"), numbers(0..published));
        assert!(published > 200, "{published} messages");
    });
    one.logs(&["link down", "peer=n2@"]);
    assert!(!one.has_logged(&["link down", "peer=n3@"]));
    for node in [&one, &two, &three] {
        assert_eq!(node.metric("gossip_rejected_total", &[]), 0.0, "on {}", node.name());
    }
    // A node with only the old cookie is refused, and both ends log that once.
    let file = directory.write("n4", &[OLD]);
    let outside = Launch::new("n4").flag("--cookie-file", &file).flag("--join-grace", "300ms");
    // A node that waits for its cluster sends no gossip, so this one founds its own.
    let outside = outside.flag("--new-cluster", "true").flag("--data-dir", &format!("{file}.data"));
    let outside = outside.join(one.cluster_addr()).start();
    awaits("it tries again", PATIENCE, || outside.rejected("link_wrong_key") >= 3.0);
    assert!(one.rejected("link_wrong_key") >= 2.0 && one.rejected("wrong_key") > 0.0);
    let is_warning = |line: &&str| line.contains(" WARN ") && line.contains("peer turned away:");
    for (node, words) in [
        (&outside, "the peer does not accept this node's cookie"),
        (&one, "the peer has no accepted cookie of this cluster"),
    ] {
        awaits("it is told", PATIENCE, || node.has_logged(&["WARN", words]));
        assert_eq!(node.log().lines().filter(is_warning).count(), 1);
    }
}

/// A comment in a cookie file is no secret. People may copy it to a ticket or a repository.
#[test]
#[ignore = "slow"]
fn a_node_that_knows_only_the_comment_stays_outside() {
    const COMMENT: &str = "# cookie of plant 7";
    let directory = Directory::new("comment");
    let launch = |name: &str, lines: &[&str]| {
        Launch::new(name).flag("--cookie-file", &directory.write(name, lines)).flag("--join-grace", "300ms")
    };
    let one = launch("n1", &[COMMENT, OLD]).start();
    let two = launch("n2", &[OLD, "# to be changed in May"]).join(one.cluster_addr()).start();
    await_converged(&[&one, &two]);
    let outside = launch("n3", &[COMMENT]).join(one.cluster_addr()).start_waiting();
    awaits("it is turned away", PATIENCE, || outside.rejected("link_wrong_key") >= 1.0);
    assert!(one.rejected("link_wrong_key") >= 1.0);
    launch("n4", &[COMMENT]).start().logs(&["WARN", "the cookie begins with #, like a comment"]);
}

/// Settings that cannot be applied change nothing.
#[test]
fn a_failed_reload_changes_nothing() {
    let directory = Directory::new("bad-reload");
    let launch = |name: &str| Launch::new(name).flag("--cookie-file", &directory.write(name, &[OLD]));
    let one = launch("n1").start();
    for content in [&["short"][..], &[], &[OLD; 9]] {
        let before = one.log().matches("cannot reload").count();
        directory.write("n1", content);
        one.hang_up();
        awaits("it complains", PATIENCE, || one.log().matches("cannot reload").count() > before);
    }
    let two = launch("n2").join(one.cluster_addr()).start();
    await_converged(&[&one, &two]);
}

/// Waits until a node that has just started has a stable link with this one, because both may have dialled each other.
/// Returns how many links have ended here.
fn settled_links(node: &Process) -> usize {
    let (ended, mut last) = (|| node.log().matches("link down").count(), None);
    awaits("the link lasts", PATIENCE, || {
        std::thread::sleep(Duration::from_millis(500));
        last.replace(ended()) == Some(ended())
    });
    ended()
}

/// All nodes change to another authority, one after the other: its certificates are accepted, then used, and then the
/// only ones.
#[test]
#[ignore = "slow"]
fn certificates_are_replaced_without_downtime() {
    let (old, new) = (Authority::new(), Authority::new());
    let directory = Directory::new("certificates");
    let path = |file: &str| directory.0.join(file);
    let copy = |identity: &Identity, node: &str| {
        fs::copy(&identity.certificate, path(&format!("{node}.pem"))).expect("copied");
        fs::copy(&identity.key, path(&format!("{node}.key"))).expect("copied");
    };
    let trust = |node: &str, authorities: &[&Authority]| {
        let pem = authorities.iter().map(|it| fs::read_to_string(it.certificate()).expect("written"));
        fs::write(path(&format!("{node}.ca")), pem.collect::<String>()).expect("written");
    };
    let identity = |authority: &Authority| authority.node("n", &["127.0.0.1"], None);
    let launch = |node: &str| {
        copy(&identity(&old), node);
        trust(node, &[&old]);
        let flag = |launch: Launch, flag: &str, kind: &str| {
            launch.flag(flag, &path(&format!("{node}.{kind}")).display().to_string())
        };
        let launch = flag(Launch::new(node).cookie(OLD), "--cluster-tls-certificate-file", "pem");
        flag(flag(launch, "--cluster-tls-key-file", "key"), "--cluster-tls-ca-file", "ca")
    };
    let one = launch("n1").start();
    let mut two = launch("n2").join(one.cluster_addr()).start();
    await_converged(&[&one, &two]);
    let mut client = subscriber(&one, "c", &["t"], Q1);
    let rounds: [&dyn Fn(&str); 3] =
        [&|node| trust(node, &[&old, &new]), &|node| copy(&identity(&new), node), &|node| {
            trust(node, &[&new])
        }];
    for round in rounds {
        for node in ["n1", "n2"] {
            round(node);
            let links = settled_links(&one);
            reload(if node == "n1" { &one } else { &two });
            time_of_puback(&mut connect(&two, "p"), "t", "x");
            assert_eq!(message(&mut client), "x");
            assert_eq!(one.log().matches("link down").count(), links, "links stay up");
            two.kill();
            two.restart();
            await_converged(&[&one, &two]);
        }
    }
    assert_eq!(one.rejected("link_tls") + two.rejected("link_tls"), 0.0);
    // A certificate for another node is refused.
    copy(&new.node("other", &["10.0.0.1"], None), "n2");
    two.hang_up();
    awaits("it complains", PATIENCE, || {
        two.has_logged(&["cannot reload", "is for 10.0.0.1, not for n2@127.0.0.1"])
    });
    await_converged(&[&one, &two]);
}
