//! Rules of custody that the devices of a [`Scenario`](crate::scenario::Scenario) do not notice.

use rumormq::broker::Kick;
use rumormq::codec::packet::ProtocolVersion;

use crate::isolation::isolated;
use crate::mqtt::Login;
use crate::nodes::name_of;
use crate::script::{SOON, Script};
use crate::world::{Contents, HostId};

fn lasting(id: &'static str) -> Login<'static> {
    Login { id, version: ProtocolVersion::V500, lasts: true, will: None }
}

/// Leaves a session on the first node that has subscribed to `a`.
fn leave_session(script: &mut Script, id: &'static str) {
    let client = script.connect(1, lasting(id));
    script.subscribe(&client, "a");
    script.nodes.world.kill(client.host);
    script.nodes.world.run(1000);
}

fn restart_with(script: &mut Script, node: HostId, disk: Contents) {
    script.nodes.world.kill(node);
    script.nodes.world.disk(node).restore(disk);
    script.start(node);
    script.nodes.world.run(1000);
}

#[test]
fn a_session_that_has_ended_does_not_return_with_an_older_disk() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        for restarts in [false, true] {
            ["ends", "stays"].into_iter().for_each(|id| leave_session(script, id));
            let older = script.nodes.world.disk(1).snapshot();
            if restarts {
                restart_with(script, 1, older.clone());
            }
            assert_eq!(script.nodes.ask(1, |view| view.kick("ends", Kick::Session)), Some(true));
            let publisher = script.client(2, "p");
            script.publish(&publisher, "a", "later", false);
            restart_with(script, 1, older);
            assert!(!script.connect(1, lasting("ends")).had_session, "restarts: {restarts}");
            let stays = script.connect(1, lasting("stays"));
            assert_eq!(script.payloads(&stays), ["later"], "restarts: {restarts}");
        }
    });
}

/// All nodes were started once without their volumes.
#[test]
fn a_copy_of_an_empty_start_ends_no_session() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 2, |_| {});
        leave_session(script, "c");
        let disk = script.nodes.world.disk(1).snapshot();
        script.nodes.world.kill(1);
        restart_with(script, 2, Contents::new());
        restart_with(script, 1, Contents::new());
        leave_session(script, "other");
        restart_with(script, 1, disk);
        assert!(
            script.connect(1, lasting("c")).had_session && script.connect(1, lasting("other")).had_session
        );
    });
}

#[test]
fn a_minority_publishes_no_wills_of_others_until_it_is_told_to_forget_them() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, |_| {});
        let watcher = script.subscriber(1, "w", "will");
        for (node, id) in [(2, "b"), (3, "c")] {
            script.connect(node, Login { will: Some(("will", id, None)), ..lasting(id) });
        }
        script.nodes.world.run(1000);
        script.separate(&[1], &[2, 3], true);
        script.nodes.world.run(70_000);
        assert_eq!(script.payloads(&watcher), [""; 0]);
        for node in [2, 3] {
            assert_eq!(script.nodes.ask(1, |view| view.forget(name_of(node).as_str()).err()), Some(None));
        }
        script.nodes.world.run(3 * SOON);
        assert_eq!(script.payloads(&watcher).len(), 1, "it is the keeper of one of them");
    });
}

#[test]
fn sessions_outlive_their_zone() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 4, |config| {
            let is_west = (1..=3).any(|node| config.node == Some(name_of(node)));
            config.zone = Some(if is_west { "west" } else { "east" }.to_owned());
        });
        let ids = [(1, "a"), (2, "b"), (3, "c")];
        script.nodes.world.run(SOON);
        for (node, id) in ids {
            let client = script.connect(node, lasting(id));
            script.subscribe(&client, "a");
            script.nodes.world.kill(client.host);
        }
        let publisher = script.client(1, "p");
        script.publish(&publisher, "a", "x", false);
        (1..=3).for_each(|node| script.nodes.world.power_off(node));
        script.nodes.world.run(SOON);
        for (_, id) in ids {
            let client = script.connect(4, lasting(id));
            assert_eq!(script.payloads(&client), ["x"], "{id}");
        }
    });
}
