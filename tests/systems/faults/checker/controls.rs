//! Negative controls: each rule finds its violation, and excuses apply only to their own case.

use super::agreement::{Shown, differences};
use super::{Promises, Verdict, check};
use crate::faults::history::{
    Acked, ClientNumber, Connected, Connection, Delivered, Disconnected, Ending, Event, Fault, FaultKind,
    History, MessageId, Moment, Node, Published, RoutesShown, Sent, Subscribed, Unsubscribed,
};

const SECOND: Moment = 1_000_000;
const PUBLISHER: ClientNumber = 0;
const SUBSCRIBER: ClientNumber = 1;
const OTHER: ClientNumber = 2;

/// Builds a history. Times are in seconds. Each connection has the number of its client, plus ten for each earlier
/// connection.
struct Tale(History);

/// Returns a history with a publisher on the first node, and a subscriber on the second one. The subscriber has
/// `filter` with QoS 2 from second 2 on.
fn tale(filter: &str) -> Tale {
    let names = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    let mut tale = Tale(History {
        seed: 0,
        nodes: names(&["n1", "n2", "n3"]),
        clients: names(&["publisher", "subscriber", "other"]),
        events: Vec::new(),
    });
    tale.connects(PUBLISHER, 0, 1).connects(SUBSCRIBER, 1, 1).subscribes(SUBSCRIBER, 1, filter, 2);
    tale
}

impl Tale {
    fn connects(&mut self, client: ClientNumber, node: Node, at: u64) -> &mut Tale {
        self.connects_as(client, client as Connection, node, at, false)
    }

    fn connects_as(
        &mut self,
        client: ClientNumber,
        connection: Connection,
        node: Node,
        at: u64,
        session_present: bool,
    ) -> &mut Tale {
        let at = at * SECOND;
        let (clean_start, lasting, asked_at) = (false, true, at);
        let connected =
            Connected { client, connection, node, clean_start, lasting, session_present, asked_at, at };
        self.tells(Event::Connected(connected))
    }

    fn loses(&mut self, client: ClientNumber, node: Node, why: Ending, at: u64) -> &mut Tale {
        let connection = client as Connection;
        self.tells(Event::Disconnected(Disconnected { client, connection, node, why, at: at * SECOND }))
    }

    fn subscribes(&mut self, client: ClientNumber, node: Node, filter: &str, at: u64) -> &mut Tale {
        self.subscribes_as(client, node, filter, at, false)
    }

    fn subscribes_as(
        &mut self,
        client: ClientNumber,
        node: Node,
        filter: &str,
        at: u64,
        unconfirmed: bool,
    ) -> &mut Tale {
        let (filter, at) = (filter.to_owned(), at * SECOND);
        let connection = client as Connection;
        let subscribed = Subscribed {
            client,
            connection,
            node,
            filter,
            qos: 2,
            asked_at: at,
            at: Some(at),
            unconfirmed,
            cannot_report: false,
        };
        self.tells(Event::Subscribed(subscribed))
    }

    fn unsubscribes(&mut self, client: ClientNumber, filter: &str, at: u64) -> &mut Tale {
        let (connection, filter, at) = (client as Connection, filter.to_owned(), at * SECOND);
        let unsubscribed = Unsubscribed { client, connection, filter, asked_at: at, at: Some(at) };
        self.tells(Event::Unsubscribed(unsubscribed))
    }

    /// Publishes to `a/b` on the first node.
    fn publishes(&mut self, counter: u64, qos: u8, at: u64) -> &mut Tale {
        let (connection, node, sent_at) = (PUBLISHER as Connection, 0, at * SECOND + counter);
        let acked = (qos > 0).then(|| Acked { connection, node, at: sent_at + 1000, reason: 0 });
        self.tells(Event::Published(Published {
            id: MessageId { publisher: PUBLISHER, counter },
            topic: "a/b".to_owned(),
            qos,
            retain: false,
            sent: vec![Sent { connection, node, at: sent_at }],
            acked,
        }))
    }

    /// Publishes like [`Tale::publishes`], with the retain flag.
    fn retains(&mut self, counter: u64, qos: u8, at: u64) -> &mut Tale {
        self.publishes(counter, qos, at);
        let Some(Event::Published(published)) = self.0.events.last_mut() else { panic!("no message") };
        published.retain = true;
        self
    }

    /// The publisher has lost its connection before the last message was acknowledged. It sends the message again on
    /// the third node.
    fn publishes_again(&mut self, at: u64) -> &mut Tale {
        let Some(Event::Published(published)) = self.0.events.last_mut() else { panic!("no message") };
        let (connection, node, sent_at) = (PUBLISHER as Connection + 10, 2, at * SECOND);
        published.sent.push(Sent { connection, node, at: sent_at });
        published.acked = Some(Acked { connection, node, at: sent_at + 1000, reason: 0 });
        self
    }

    fn gets(&mut self, client: ClientNumber, counter: u64, qos: u8, at: u64) -> &mut Tale {
        self.tells(Event::Delivered(Delivered {
            client,
            connection: client as Connection,
            node: 1,
            id: Some(MessageId { publisher: PUBLISHER, counter }),
            topic: "a/b".to_owned(),
            qos,
            dup: false,
            retained: false,
            at: at * SECOND + counter,
        }))
    }

    fn suffers(&mut self, kind: FaultKind, from: u64, until: Option<u64>) -> &mut Tale {
        let until = until.map(|until| until * SECOND);
        self.tells(Event::Fault(Fault { kind, from: from * SECOND, until }))
    }

    fn tells(&mut self, event: Event) -> &mut Tale {
        self.0.events.push(event);
        self
    }

    fn verdict(&self) -> Verdict {
        check(&self.0, &Promises { no_disconnects: true, no_exemptions: false })
    }

    /// Expects exactly one violation, of this kind.
    #[track_caller]
    fn is_caught(&self, kind: &str) {
        let verdict = self.verdict();
        assert_eq!((verdict.count(kind), verdict.violations.len()), (1, 1), "{verdict}");
    }

    #[track_caller]
    fn is_kept(&self) -> Verdict {
        let verdict = self.verdict();
        assert!(verdict.is_kept(), "{verdict}");
        verdict
    }
}

const OWED: &str = "what is owed is delivered";
const ONCE: &str = "QoS 2 and QoS 0 come once";
const PUBLISHED: &str = "what comes was published";
const WANTED: &str = "what comes is wanted";

#[test]
fn a_correct_history_passes() {
    let mut tale = tale("a/+");
    for counter in 1..=3 {
        tale.publishes(counter, 2, 3).gets(SUBSCRIBER, counter, 2, 3);
    }
    let verdict = tale.is_kept();
    assert_eq!((verdict.owed, verdict.exempt.len(), verdict.not_owed.len()), (3, 0, 0));
}

#[test]
fn a_lost_message_is_caught() {
    for qos in [1, 2] {
        tale("a/+").publishes(1, qos, 3).is_caught(OWED);
    }
    // QoS 0 messages are not owed.
    tale("a/+").publishes(1, 0, 3).is_kept();
    tale("a/c").publishes(1, 2, 3).is_kept();
    tale("a/+").publishes(1, 2, 1).is_kept();
}

#[test]
fn during_packet_loss_only_a_suback_that_can_report_a_timeout_binds_other_nodes() {
    let lost = |cannot_report, lossy_node| {
        let mut tale = tale("a/+");
        let Some(Event::Subscribed(subscribed)) = tale.0.events.last_mut() else { panic!("a SUBACK") };
        subscribed.cannot_report = cannot_report;
        tale.suffers(FaultKind::Loss { node: lossy_node, share: 0.3 }, 1, Some(5)).publishes(1, 1, 3);
        tale
    };
    lost(true, 0).is_kept();
    lost(false, 0).is_caught(OWED);
    lost(true, 2).is_caught(OWED);
}

#[test]
fn an_unacknowledged_message_may_arrive_or_not() {
    let mut tale = tale("a/+");
    tale.publishes(1, 1, 3);
    let Some(Event::Published(published)) = tale.0.events.last_mut() else { panic!("a publish") };
    published.acked = None;
    assert_eq!(tale.is_kept().owed, 0);
    tale.gets(SUBSCRIBER, 1, 1, 3).is_kept();
}

#[test]
fn a_second_copy_is_caught_or_counted() {
    tale("a/+").publishes(1, 2, 3).gets(SUBSCRIBER, 1, 2, 3).gets(SUBSCRIBER, 1, 2, 4).is_caught(ONCE);
    tale("a/+").publishes(1, 0, 3).gets(SUBSCRIBER, 1, 0, 3).gets(SUBSCRIBER, 1, 0, 4).is_caught(ONCE);
    let mut twice = tale("a/+");
    twice.publishes(1, 1, 3).gets(SUBSCRIBER, 1, 1, 3).gets(SUBSCRIBER, 1, 1, 4);
    assert_eq!(twice.is_kept().duplicates, 1);
}

#[test]
fn another_order_is_caught() {
    let mut swapped = tale("a/+");
    swapped.publishes(1, 1, 3).publishes(2, 1, 3).gets(SUBSCRIBER, 2, 1, 4).gets(SUBSCRIBER, 1, 1, 5);
    swapped.is_caught("messages of a publisher come in order");
    // A repeated message may arrive after newer ones.
    let mut again = tale("a/+");
    again.publishes(1, 1, 3).publishes(2, 1, 3);
    again.gets(SUBSCRIBER, 1, 1, 4).gets(SUBSCRIBER, 2, 1, 5).gets(SUBSCRIBER, 1, 1, 6).is_kept();
    // The order counts for each QoS separately.
    let mut mixed = tale("a/+");
    mixed.publishes(1, 1, 3).publishes(2, 2, 3).gets(SUBSCRIBER, 2, 2, 4).gets(SUBSCRIBER, 1, 1, 5).is_kept();
}

#[test]
fn corrections_keep_the_order_of_their_topic_and_repeat_no_qos_2() {
    let retained = |qos, arrivals: &[(u64, u64)]| {
        let mut tale = tale("a/+");
        tale.retains(1, qos, 3).retains(2, qos, 4);
        for &(counter, at) in arrivals {
            tale.gets(SUBSCRIBER, counter, qos, at);
        }
        tale
    };
    retained(0, &[(1, 5), (2, 6), (2, 7)]).is_kept();
    retained(0, &[(2, 5), (1, 6)]).is_caught("messages of a publisher come in order");
    retained(2, &[(1, 5), (2, 6), (2, 7)]).is_caught(ONCE);
    // The newer message came at once, as no correction can.
    let mut stale = tale("a/+");
    stale.retains(1, 0, 2).gets(SUBSCRIBER, 1, 0, 2).retains(2, 0, 3).retains(3, 0, 3);
    stale.gets(SUBSCRIBER, 3, 0, 3).gets(SUBSCRIBER, 2, 0, 4);
    stale.is_caught("messages of a publisher come in order");
}

#[test]
fn a_correction_comes_early_only_if_the_publish_before_it_was_missed() {
    let overtaken = |has_first: bool| {
        let mut tale = tale("a/+");
        tale.retains(1, 0, 3);
        if has_first {
            tale.gets(SUBSCRIBER, 1, 0, 3);
        }
        tale.retains(2, 0, 4).publishes(3, 0, 4).gets(SUBSCRIBER, 3, 0, 4);
        for event in tale.0.events.iter_mut().rev().take(2) {
            if let Event::Published(Published { topic, .. }) | Event::Delivered(Delivered { topic, .. }) =
                event
            {
                "a/c".clone_into(topic);
            }
        }
        tale.gets(SUBSCRIBER, 2, 0, 4);
        tale
    };
    overtaken(false).is_kept();
    overtaken(true).is_caught("messages of a publisher come in order");
}

#[test]
fn a_message_that_nobody_published_is_caught() {
    tale("a/+").gets(SUBSCRIBER, 1, 1, 3).is_caught(PUBLISHED);
    let mut early = tale("a/+");
    early.gets(SUBSCRIBER, 1, 1, 3).publishes(1, 1, 4).is_caught(PUBLISHED);
    let mut elsewhere = tale("#");
    elsewhere.publishes(1, 1, 3).gets(SUBSCRIBER, 1, 1, 3);
    let mut wrong = elsewhere.gets(SUBSCRIBER, 1, 1, 3).0.events.pop().expect("a delivery");
    if let Event::Delivered(delivered) = &mut wrong {
        delivered.topic = "a/c".to_owned();
    }
    elsewhere.tells(wrong).is_caught(PUBLISHED);
}

#[test]
fn a_delivery_without_a_subscription_is_caught() {
    tale("a/c").publishes(1, 1, 3).gets(SUBSCRIBER, 1, 1, 3).is_caught(WANTED);
    tale("a/+")
        .unsubscribes(SUBSCRIBER, "a/+", 3)
        .publishes(1, 1, 4)
        .gets(SUBSCRIBER, 1, 1, 4)
        .is_caught(WANTED);
    // The message was on its way.
    tale("a/+").publishes(1, 1, 3).unsubscribes(SUBSCRIBER, "a/+", 4).gets(SUBSCRIBER, 1, 1, 5).is_kept();
    // A message published with QoS 0 must not arrive with QoS 1.
    let raised = "a message has the lower of two QoS";
    tale("a/+").publishes(1, 0, 3).gets(SUBSCRIBER, 1, 1, 3).is_caught(raised);
}

#[test]
fn a_lost_connection_is_caught() {
    let lost = "nobody is disconnected";
    tale("a/+").loses(SUBSCRIBER, 1, Ending::Closed, 9).is_caught(lost);
    tale("a/+").loses(SUBSCRIBER, 1, Ending::Told(0x8E), 9).is_caught(lost);
    tale("a/+").loses(SUBSCRIBER, 1, Ending::Client, 9).is_kept();
    let cut = FaultKind::cut(&[0], &[1]);
    tale("a/+").suffers(cut, 8, Some(10)).loses(SUBSCRIBER, 1, Ending::Closed, 9).is_caught(lost);
    let kill = FaultKind::Kill { node: 1, data_dir: false };
    tale("a/+").suffers(kill, 8, Some(10)).loses(SUBSCRIBER, 1, Ending::Closed, 9).is_kept();
    // The client has caused this itself.
    let mut taken = tale("a/+");
    taken.loses(SUBSCRIBER, 1, Ending::Told(0x8E), 9).connects_as(SUBSCRIBER, 11, 2, 9, true).is_kept();
}

/// The publisher's node is cut off from the subscriber's after the message, and is killed before it hears of it.
#[test]
fn a_message_that_a_killed_node_has_on_disk_may_arrive_twice() {
    let twice = || {
        let mut twice = tale("a/+");
        twice.publishes(1, 2, 3).gets(SUBSCRIBER, 1, 2, 3).gets(SUBSCRIBER, 1, 2, 12);
        twice
    };
    let kill = || FaultKind::Kill { node: 0, data_dir: true };
    twice().is_caught("QoS 2 and QoS 0 come once");
    twice().suffers(kill(), 8, Some(9)).is_caught("QoS 2 and QoS 0 come once");
    twice().suffers(FaultKind::cut(&[0], &[1]), 4, Some(9)).suffers(kill(), 8, Some(9)).is_kept();
}

#[test]
fn a_lost_session_is_caught() {
    let mut lost = tale("a/+");
    lost.loses(SUBSCRIBER, 1, Ending::Client, 9).connects_as(SUBSCRIBER, 11, 1, 10, false);
    lost.is_caught("a session is found again");
    // The session may have gone back to the other side, from where it cannot reach the client.
    let moved = || {
        let mut moved = tale("a/+");
        moved.suffers(FaultKind::cut(&[0], &[1]), 3, Some(9)).loses(SUBSCRIBER, 1, Ending::Client, 4);
        moved.connects_as(SUBSCRIBER, 11, 0, 5, false);
        let (filter, asked_at, at) = ("a/+".to_owned(), 6 * SECOND, Some(6 * SECOND));
        moved.tells(Event::Subscribed(Subscribed {
            client: SUBSCRIBER,
            connection: 11,
            node: 0,
            filter,
            qos: 2,
            asked_at,
            at,
            unconfirmed: false,
            cannot_report: false,
        }));
        moved.connects_as(SUBSCRIBER, 21, 2, 10, false);
        moved
    };
    moved().is_caught("a session is found again");
    moved().suffers(FaultKind::cut(&[1], &[2]), 3, Some(20)).is_kept();
}

#[test]
fn a_group_gets_one_copy() {
    let shared = "$share/g/a/+";
    let group = || {
        let mut group = tale(shared);
        group.connects(OTHER, 2, 1).subscribes(OTHER, 2, shared, 2).publishes(1, 2, 3);
        group
    };
    group().is_caught(OWED);
    group().gets(OTHER, 1, 2, 3).is_kept();
    group().gets(OTHER, 1, 2, 3).gets(SUBSCRIBER, 1, 2, 3).is_caught("a group gets a QoS 2 message once");
    // The first node dies before its member could confirm the message.
    let kill = FaultKind::Kill { node: 1, data_dir: false };
    let kill = Fault { kind: kill, from: 3 * SECOND + 500, until: Some(9 * SECOND) };
    let mut twice = group();
    twice.gets(SUBSCRIBER, 1, 2, 3).tells(Event::Fault(kill)).gets(OTHER, 1, 2, 5);
    twice.is_kept();
    // The node of the member counts as dead, and later gets the message again.
    let mut again = group();
    again.gets(SUBSCRIBER, 1, 2, 3).gets(SUBSCRIBER, 1, 2, 6).is_caught("QoS 2 and QoS 0 come once");
    let verdict = again.suffers(FaultKind::cut(&[0], &[1]), 4, Some(5)).is_kept();
    assert_eq!(verdict.exempt["twice, for the node of a group's member was cut off"].count, 1);
}

/// The last node acknowledges it without a second message.
#[test]
fn a_qos_2_message_belongs_to_the_first_node_that_got_it() {
    tale("a/+").publishes(1, 2, 3).publishes_again(6).is_caught(OWED);
    let mut later = tale("b");
    later.publishes(1, 2, 3).publishes_again(6).subscribes(SUBSCRIBER, 1, "a/+", 4).is_kept();

    let shared = "$share/g/a/+";
    tale(shared).publishes(1, 2, 3).publishes_again(6).is_caught(OWED);
    let mut apart = tale(shared);
    apart.suffers(FaultKind::cut(&[0], &[1]), 2, Some(5)).publishes(1, 2, 3).publishes_again(6);
    assert_eq!(apart.is_kept().exempt["a member of its group went, or was out of reach"].count, 1);
}

#[test]
fn a_partition_excuses_only_deliveries_that_it_made_impossible() {
    let cut = || FaultKind::cut(&[0], &[1]);
    // The route was known before the cut, so the message is kept for the subscriber.
    tale("a/+").suffers(cut(), 3, Some(9)).publishes(1, 1, 5).is_caught(OWED);
    // This route was not known.
    let mut late = tale("b");
    late.suffers(cut(), 3, Some(9)).subscribes(SUBSCRIBER, 1, "a/+", 4).publishes(1, 1, 5);
    assert_eq!(late.is_kept().not_owed["no route where it was published"], 1);
    // The route arrived through another node, and was shown.
    late.tells(Event::RoutesShown(RoutesShown {
        node: 0,
        added: vec![("a/+".to_owned(), 1)],
        removed: Vec::new(),
        asked_at: 6 * SECOND,
        at: 6 * SECOND,
    }));
    late.is_kept();
    late.publishes(2, 1, 7).is_caught(OWED);
    // The route may be that of an earlier subscriber, if the nodes could not reach each other when that one left.
    let mut again = late;
    again.connects(OTHER, 1, 1).subscribes(OTHER, 1, "a/+", 1).unsubscribes(OTHER, "a/+", 3).is_kept();
    // SUBACK reported that the route was not confirmed.
    tale("b").subscribes_as(SUBSCRIBER, 1, "a/+", 3, true).publishes(1, 1, 4).is_kept();
    // Neither packet loss nor a cut elsewhere excuses anything.
    let loss = FaultKind::Loss { node: 1, share: 0.3 };
    tale("a/+").suffers(loss, 0, Some(9)).publishes(1, 1, 3).is_caught(OWED);
    let elsewhere = FaultKind::cut(&[2], &[1]);
    tale("a/+").suffers(elsewhere, 0, Some(9)).publishes(1, 1, 3).is_caught(OWED);
}

/// The client was on the other side of a cut, whose clock was ahead. The claim from there arrives late, and wins.
#[test]
fn a_late_claim_excuses_what_was_on_its_way() {
    let verdict = |cut| {
        let mut tale = tale("a/+");
        if cut {
            tale.suffers(FaultKind::cut(&[0], &[2]), 3, Some(6));
        }
        tale.connects_as(SUBSCRIBER, 11, 2, 4, true)
            .connects_as(SUBSCRIBER, 21, 0, 7, true)
            .publishes(1, 1, 8);
        let (connection, why, at) = (21, Ending::Told(0x8E), 9 * SECOND);
        tale.tells(Event::Disconnected(Disconnected { client: SUBSCRIBER, connection, node: 0, why, at }));
        tale.connects_as(SUBSCRIBER, 31, 0, 10, true);
        check(&tale.0, &Promises::default())
    };
    assert_eq!(verdict(true).exempt["session moved while nodes were apart"].count, 1);
    assert_eq!(verdict(false).count(OWED), 1);
}

#[test]
fn a_death_excuses_only_losses_of_the_dead_node() {
    let kill = |node| FaultKind::Kill { node, data_dir: false };
    // The dead node had the session.
    let mut held = tale("a/+");
    held.publishes(1, 1, 3).suffers(kill(1), 4, Some(6)).loses(SUBSCRIBER, 1, Ending::Closed, 4);
    held.connects_as(SUBSCRIBER, 11, 2, 7, false);
    let verdict = held.is_kept();
    assert_eq!(verdict.exempt["session on a node that died"].count, 1);
    assert!(verdict.exempt_share() > 0.99);
    // The message had enough time to arrive before.
    let mut long_before = tale("a/+");
    long_before.publishes(1, 1, 3).suffers(kill(1), 60, Some(62)).loses(SUBSCRIBER, 1, Ending::Closed, 60);
    long_before.connects_as(SUBSCRIBER, 11, 2, 63, false).is_caught(OWED);
    // The publisher's node died after PUBACK. At that time, the subscriber's node had the message.
    tale("a/+").publishes(1, 1, 3).suffers(kill(0), 4, Some(6)).is_caught(OWED);
    // The message was only in the dead node's buffer for the other one.
    let mut buffered = tale("a/+");
    buffered.suffers(FaultKind::cut(&[0], &[1]), 3, Some(9)).publishes(1, 1, 4).suffers(kill(0), 5, Some(7));
    assert_eq!(buffered.is_kept().exempt["buffered on a node that died"].count, 1);
    // A node that was not involved dies.
    tale("a/+").publishes(1, 1, 3).suffers(kill(2), 4, Some(6)).is_caught(OWED);
}

#[test]
fn nothing_is_exempt_where_that_is_promised() {
    let mut tale = tale("a/+");
    tale.publishes(1, 1, 3).suffers(FaultKind::Kill { node: 1, data_dir: false }, 4, None);
    tale.loses(SUBSCRIBER, 1, Ending::Closed, 4).connects_as(SUBSCRIBER, 11, 2, 7, false);
    let promises = Promises { no_disconnects: true, no_exemptions: true };
    assert_eq!(check(&tale.0, &promises).count("nothing is exempt"), 1);
}

#[test]
fn nodes_that_disagree_are_caught() {
    let shown = |name: &str| -> Shown {
        let member = serde_json::json!({
            "name": "n1", "incarnation": 5, "state": "alive", "link": "direct", "via": null, "rtt_ms": null, "routes": 1,
            "head": null, "applied": null, "lag_ops": 0, "lag_seconds": 0.0,
            "sets": {"sessions": {"head": null, "applied": {"seq": 3, "hash": "ab"}, "lag_ops": 0, "lag_seconds": 0.0}},
        });
        let cluster =
            serde_json::json!({"node": name, "incarnation": 5, "converged": true, "members": [member]});
        let route = serde_json::json!([{"filter": "a", "nodes": ["n1"]}]);
        let retained =
            serde_json::json!([{"topic": "t", "qos": 1, "payload_size": 2, "node": "n1", "published_ms": 7}]);
        Shown {
            cluster: serde_json::from_value(cluster).expect("a view"),
            routes: serde_json::from_value(route).expect("routes"),
            retained: serde_json::from_value(retained).expect("retained messages"),
            divergences: 0.0,
            has_panicked: false,
        }
    };
    assert_eq!(differences(&[shown("n1"), shown("n2")]), Vec::<String>::new());
    let harms: [fn(&mut Shown); 7] = [
        |shown| shown.routes.clear(),
        |shown| shown.routes[0].nodes.push("n2".to_owned()),
        |shown| shown.retained[0].published_ms += 1,
        |shown| {
            let sessions = shown.cluster.members[0].sets.get_mut("sessions").expect("the set");
            sessions.applied.as_mut().expect("a head").hash.push('c');
        },
        |shown| shown.cluster.converged = false,
        |shown| shown.divergences = 1.0,
        |shown| shown.has_panicked = true,
    ];
    for (number, harm) in harms.into_iter().enumerate() {
        let mut harmed = shown("n2");
        harm(&mut harmed);
        assert_eq!(differences(&[shown("n1"), harmed]).len(), 1, "harm {number}");
    }
}

#[test]
fn a_move_excuses_a_second_copy_only_while_nodes_are_apart() {
    let cut = || FaultKind::cut(&[1], &[2]);
    let moves = |tale: &mut Tale| {
        tale.publishes(1, 2, 3).gets(SUBSCRIBER, 1, 2, 3);
        tale.loses(SUBSCRIBER, 1, Ending::Client, 4).connects_as(SUBSCRIBER, 11, 2, 5, true);
        let Some(Event::Delivered(first)) = tale.0.events.iter().find(|e| matches!(e, Event::Delivered(_)))
        else {
            panic!("a delivery")
        };
        let second = Delivered { connection: 11, node: 2, at: 6 * SECOND, ..first.clone() };
        tale.tells(Event::Delivered(second));
    };
    let mut quiet = tale("a/+");
    moves(&mut quiet);
    quiet.is_caught(ONCE);
    let mut apart = tale("a/+");
    apart.suffers(cut(), 3, Some(5));
    moves(&mut apart);
    assert_eq!(apart.is_kept().exempted(&[]), 1);
    let mut long_ago = tale("a/+");
    long_ago.suffers(cut(), 0, Some(1));
    long_ago.publishes(1, 2, 30).gets(SUBSCRIBER, 1, 2, 30).gets(SUBSCRIBER, 1, 2, 31).is_caught(ONCE);
}
