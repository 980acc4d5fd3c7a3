//! No withdrawn right returns: random grants and withdrawals, with partitions, old disks, long absences, imports and rollbacks.

use rumormq::admin::view::{BackupList, BackupPage, InvitationState};
use rumormq::admin::{Ban, BanTarget, NodeView, PageRange};
use rumormq::broker::UserEdit;
use rumormq::config::Config;
use serde_json::{from_value, json};
use support::random::Random;

use crate::harness::decisions::{configuration, revise};
use crate::harness::isolation::isolated;
use crate::harness::script::{SOON, Script};
use crate::harness::world::{HostId, Millis};
use crate::scenarios::networks::named;

const HASH: &str = "$argon2id$v=19$m=8,t=1,p=1$c29tZXNhbHQxMjM$FHbg11hZxV5vd6C5JDpfFg";
const NODES: [HostId; 3] = [1, 2, 3];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    User,
    Role,
    Enabled,
    Unbanned,
    Operator,
    Edge,
    Invitation,
    Grant,
}
use Kind::*;

#[derive(Debug)]
struct Right {
    kind: Kind,
    name: String,
    is_withdrawn: bool,
}

fn grant_table(name: &str) -> String {
    format!("[[grant]]\nname = '{name}'\nprefix = '{name}/${{edge}}/'\nup = ['#']\n")
}

impl Right {
    fn is_in_force(&self, script: &mut Script, node: HostId) -> bool {
        let (name, text) = (&*self.name, configuration(&mut script.nodes, node));
        let holds = |view: &dyn NodeView| {
            let it = view.inspection().unwrap();
            match self.kind {
                User => it.has_password(name),
                Role => it.user(name).is_some_and(|user| !user.roles.is_empty()),
                Enabled => it.user(name).is_none_or(|user| !user.disabled),
                Unbanned => {
                    !json!(view.bans(&PageRange { after: None, limit: 1000 })).to_string().contains(name)
                }
                Operator => it.team().operators.find(name).is_some(),
                Edge => it.is_known_name(name),
                Invitation => {
                    it.invitations().iter().any(|it| it.id == name && it.state == InvitationState::Open)
                }
                Grant => text.contains(name),
            }
        };
        script.nodes.ask(node, holds).unwrap()
    }

    fn set(&mut self, script: &mut Script, node: HostId, grants: bool) {
        self.is_withdrawn = !grants;
        match (self.kind, grant_table(&self.name)) {
            (Invitation, _) if grants => {
                self.name = script
                    .nodes
                    .inspect(node, |it| it.invite(from_value(json!({"seconds": 31_000_000})).unwrap()))
                    .unwrap()
                    .id
            }
            (Grant, table) => assert!(revise(&mut script.nodes, node, |text| if grants {
                text + &table
            } else {
                text.replace(&table, "")
            })),
            _ => script.nodes.ask(node, |view| self.write(view, grants)).unwrap(),
        }
    }

    fn write(&self, view: &dyn NodeView, grants: bool) {
        let (it, name) = (view.inspection().unwrap(), &*self.name);
        let edit = |roles, disabled| {
            drop(
                it.change_users(vec![UserEdit {
                    name: name.to_owned(),
                    roles,
                    disabled,
                    ..UserEdit::default()
                }])
                .unwrap(),
            )
        };
        let (operators, client) = (&it.team().operators, BanTarget::Client(name.into()));
        match (self.kind, grants) {
            (User, true) => view.add_user(name, vec![HASH.to_owned()]).unwrap(),
            (User, false) => assert!(view.remove_user(name)),
            (Role, _) => edit(Some(Vec::from_iter(grants.then(|| "boss".to_owned()))), None),
            (Enabled, _) => edit(None, Some(!grants)),
            (Unbanned, true) => _ = view.unban(&client),
            (Unbanned, false) => {
                view.ban(&client, &Ban { reason: None, since_ms: 0, until_ms: None }).unwrap()
            }
            (Operator, true) => it.write_team(
                operators
                    .add(name, (from_value(json!({"role": "admin"})).unwrap(), None), false, 0)
                    .unwrap()
                    .1,
            ),
            (Operator, false) => it.write_team(operators.remove(name).unwrap()),
            (Edge, true) => {
                _ = it
                    .add_edge(
                        &from_value(json!({"name": name, "grant": "edges", "addresses": ["wss://hub"]}))
                            .unwrap(),
                    )
                    .unwrap()
            }
            (Edge, false) => assert!(it.revoke_edge(name)),
            (Invitation, _) => assert!(it.revoke_invitation(name)),
            (Grant, _) => unreachable!("it is part of the configuration"),
        }
    }
}

/// Makes one random change on a node, which may be behind the others.
fn change(script: &mut Script, random: &mut Random, rights: &mut Vec<Right>, backups: &mut Vec<BackupPage>) {
    let (node, known) = (*random.one_of(&NODES), rights.len());
    match random.below(10) {
        0..4 => {
            let kind = [User, Role, Enabled, Unbanned, Operator, Edge, Invitation, Grant][known % 8];
            rights.push(Right { kind, name: format!("right{known}x"), is_withdrawn: false });
            rights[known].set(script, node, true);
        }
        4..7 if known > 0 => {
            let right = &mut rights[random.below(known)];
            if right.is_in_force(script, node) {
                right.set(script, node, false);
            }
        }
        7 => {
            let former = configuration(&mut script.nodes, node);
            assert!(revise(&mut script.nodes, node, |text| text + &grant_table("mistake")));
            assert!(revise(&mut script.nodes, node, |_| former));
        }
        8 if !backups.is_empty() => {
            _ = script
                .nodes
                .ask(node, |view| view.inspection().unwrap().import(random.one_of(backups)).unwrap())
        }
        _ => backups.extend(script.nodes.ask(node, |view| view.back_up(BackupList::Access, None))),
    }
    script.nodes.world.run(200);
}

#[test]
#[ignore = "slow"]
fn no_withdrawn_right_returns() {
    isolated(|seed| {
        let (script, random) = (&mut Script::new(seed, 3, configure), &mut Random::of(seed, 77));
        assert!(revise(&mut script.nodes, 1, |_| grant_table("edges")));
        script.nodes.world.run(SOON);
        let (mut rights, mut backups, mut disks) = (Vec::new(), Vec::new(), Vec::new());
        for round in 0..8 {
            disks.push(NODES.map(|node| script.nodes.world.disk(node).snapshot()));
            let alone = *random.one_of(&NODES);
            let others = Vec::from_iter(NODES.into_iter().filter(|it| *it != alone));
            script.separate(&[alone], &others, true);
            if round % 2 == 1 {
                script.nodes.world.kill(alone);
                script.nodes.world.disk(alone).restore(random.one_of(&disks)[alone - 1].clone());
                // The others expire what they may, and then drop their tombstones.
                for _ in 0..2 {
                    script.nodes.world.skip(31 * 24 * 3_600_000);
                    script.nodes.world.run(6 * SOON);
                }
                script.nodes.start(alone);
                script.awaits("it is ready", 20 * SOON, |it| it.nodes.is_ready(alone));
            }
            (0..30).for_each(|_| change(script, random, &mut rights, &mut backups));
            script.separate(&[alone], &others, false);
            script.await_converged(40 * SOON);
            script.nodes.world.run(SOON);
            for right in &mut rights {
                for node in NODES {
                    assert_eq!(
                        right.is_in_force(script, node),
                        !right.is_withdrawn,
                        "round {round}, node {node}: {right:?}"
                    );
                }
                if right.is_withdrawn && random.below(8) == 0 {
                    right.set(script, alone, true);
                }
            }
            script.nodes.world.run(SOON);
        }
    });
}

/// Cuts a returning node off at each moment of its start.
#[test]
#[ignore = "slow"]
fn a_link_that_breaks_does_not_count_as_catching_up() {
    isolated(|seed| {
        let script = &mut Script::configured_on(seed, 3, named("radio"), 12 * SOON, configure);
        let join_grace = Config::default().join_grace.as_millis() as Millis;
        let mut has_missed = Vec::new();
        for cut_after in (0..30).map(|step| 10 * step * step) {
            let name = format!("right{cut_after}x");
            let mut right = Right { kind: Operator, name, is_withdrawn: false };
            right.set(script, 1, true);
            script.awaits("node 3 has the operator", 4 * SOON, |it| right.is_in_force(it, 3));
            script.nodes.world.run(SOON);
            script.nodes.world.kill(3);
            right.set(script, 1, false);
            script.awaits("node 2 has the removal", 4 * SOON, |it| !right.is_in_force(it, 2));

            let started = script.nodes.world.now();
            script.nodes.start(3);
            script.nodes.world.run(cut_after);
            script.separate(&[3], &[1, 2], true);
            script.awaits("it is ready", 8 * SOON, |it| it.nodes.is_ready(3));
            let waited = script.nodes.world.now() - started;
            script.nodes.world.run(SOON);
            let is_stale = right.is_in_force(script, 3);
            let obeys_operators =
                script.nodes.ask(3, |view| view.inspection().unwrap().has_joined()).unwrap();
            assert!(
                !is_stale || !obeys_operators,
                "cut after {cut_after} ms: a removed operator may make changes"
            );
            assert!(!is_stale || waited >= join_grace, "cut after {cut_after} ms: ready after {waited} ms");
            has_missed.push(is_stale);

            script.separate(&[3], &[1, 2], false);
            script.await_converged(24 * SOON);
            script.awaits("it obeys operators", SOON, |it| {
                it.nodes.ask(3, |view| view.inspection().unwrap().has_joined()).unwrap()
            });
        }
        assert!(has_missed.contains(&true) && has_missed.contains(&false), "{has_missed:?}");
    });
}

fn configure(config: &mut Config) {
    const COOKIE: &str = "the cookie of a simulated cluster";
    // A node invites only if it can read its cookie as text.
    let file = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("simulated-cookie");
    if !file.exists() {
        std::fs::write(&file, COOKIE).unwrap();
    }
    (config.cookies, config.secret_files) =
        (vec![rumormq_gossip::seal::Cookie::new(COOKIE.as_bytes()).unwrap()], vec![file]);
    config.password_file = Some(Default::default());
}

#[test]
#[ignore = "slow"]
fn a_withdrawal_beats_a_later_grant_that_did_not_know_of_it() {
    isolated(|seed| {
        let script = &mut Script::new(seed, 3, configure);
        assert!(revise(&mut script.nodes, 1, |_| grant_table("edges")));
        script.nodes.world.run(SOON);
        let right = |kind| Right { kind, name: format!("{kind:?}").to_lowercase(), is_withdrawn: false };
        let mut rights = [User, Role, Enabled, Unbanned].map(right);
        for _ in 0..3 {
            rights.iter_mut().for_each(|it| it.set(script, 1, true));
            script.nodes.world.run(SOON);
            assert!(
                rights.iter().all(|it| it.is_in_force(script, 3)),
                "a grant that knows of the withdrawal wins"
            );
            script.separate(&[1, 2], &[3], true);
            rights.iter_mut().for_each(|it| it.set(script, 3, false));
            script.nodes.world.run(60_000);
            rights.iter_mut().for_each(|it| it.set(script, 1, true));
            script.separate(&[1, 2], &[3], false);
            script.await_converged(6 * SOON);
            rights
                .iter()
                .for_each(|it| assert!(NODES.iter().all(|node| !it.is_in_force(script, *node)), "{it:?}"));
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_short_ban_does_not_end_a_longer_one_that_it_did_not_know_of() {
    isolated(|seed| {
        let (script, target) = (&mut Script::new(seed, 2, configure), BanTarget::Client("x".into()));
        script.separate(&[1], &[2], true);
        let since_ms = crate::harness::world::EPOCH_MS + script.nodes.world.now();
        for (node, until_ms) in [(1, None), (2, Some(since_ms + 30_000))] {
            script
                .nodes
                .ask(node, |view| view.ban(&target, &Ban { reason: None, since_ms, until_ms }).unwrap());
            script.nodes.world.run(SOON);
        }
        script.separate(&[1], &[2], false);
        script.nodes.world.run(60_000);
        assert_eq!(script.nodes.ask(2, |view| view.bans(&PageRange::default()).bans.len()), Some(1));
    });
}
