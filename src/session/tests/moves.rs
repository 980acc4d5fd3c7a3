//! A session continues with its client's next connection on another node.

use proptest::prelude::*;

use super::script::{run, transcript};
use crate::SessionLimits;

/// Messages in both directions, at each step of their delivery.
#[test]
fn messages_in_flight_continue_on_the_next_node() {
    run("
        * connect
        * message q1 a id=7
        = Sent
        < PUBLISH 1 q1 a id=7
        * message q2 b
        = Sent
        < PUBLISH 2 q2 b
        * message q2 c
        = Sent
        < PUBLISH 3 q2 c
        > PUBREC 3
        < PUBREL 3
        > PUBLISH 9 q2
        < PUBREC 9
        * move
        * connect
        < PUBREL 3
        < PUBLISH 1 q1 a dup id=7
        < PUBLISH 2 q2 b dup
        > PUBLISH 9 q2
        = Duplicate
        < PUBREC 9
        > PUBREL 9
        < PUBCOMP 9
        > PUBCOMP 3
        * message q1 d
        = Sent
        < PUBLISH 4 q1 d
        * state
        = in flight 3, queued 0, unacknowledged 0, expired 0
    ");
}

#[test]
fn queued_messages_keep_the_rest_of_their_expiry() {
    run("
        * connect
        * lost
        * message q1 a expiry=100
        = Queued
        * message q1 b expiry=2
        = Queued
        * message q2 c retain id=3 id=4
        = Queued
        * wait 3
        * move
        * connect
        < PUBLISH 1 q1 a expiry=97
        < PUBLISH 2 q2 c retain id=3 id=4
        * state
        = in flight 2, queued 0, unacknowledged 0, expired 1
    ");
}

/// Without PUBREL, the client would take new messages with these identifiers for repeated ones.
#[test]
fn identifiers_that_another_copy_has_used_are_released() {
    run("
        * connect
        * message q2 a
        = Sent
        < PUBLISH 1 q2 a
        * elsewhere 1 2 3 4
        < PUBREL 2
        < PUBREL 3
        < PUBREL 4
        > PUBCOMP 3
        * message q2 b
        = Sent
        < PUBLISH 2 q2 b
        * move
        * connect
        < PUBREL 4
        < PUBLISH 1 q2 a dup
        < PUBLISH 2 q2 b dup
        > PUBCOMP 2
        > PUBCOMP 4
        > PUBREC 2
        < PUBREL 2
        * move
        * connect
        < PUBREL 2
        < PUBLISH 1 q2 a dup
    ");
}

#[test]
fn such_identifiers_are_released_on_the_next_connection() {
    run("
        * connect
        * lost
        * elsewhere 65535
        * move
        * connect
        < PUBREL 65535
        > PUBCOMP 65535 0x92
        * lost
        * connect
    ");
}

/// The first absorbed message is the last queued one. It has arrived on both nodes.
#[test]
fn absorbed_messages_follow_the_queue_and_none_is_sent_twice() {
    run("
        * connect
        * lost
        * message q1 a
        = Queued
        * message q2 b
        = Queued
        * move
        * absorb q2 b c d
        * connect
        < PUBLISH 1 q1 a
        < PUBLISH 2 q2 b
        < PUBLISH 3 q2 c
        < PUBLISH 4 q2 d
    ");
}

/// The session notes the messages that it has, that arrive, and that it absorbs. The rest of a stale session may
/// include any of them.
#[test]
fn publishes_are_noted_while_an_older_session_may_turn_up() {
    run("
        * connect
        * message q1 a
        = Sent
        < PUBLISH 1 q1 a
        * lost
        * message q2 b
        = Queued
        * noted
        = []
        * note
        * noted
        = [1, 2]
        * message q1 c
        = Queued
        * move
        * absorb q2 c d
        * noted
        = [1, 2, 3, 4]
    ");
}

/// A message that was sent and not acknowledged may have been lost, so it does not count as delivered.
#[test]
fn a_stale_session_knows_what_the_client_has_got() {
    run("
        * connect
        * note
        * message q2 a
        = Sent
        < PUBLISH 1 q2 a
        * message q1 b
        = Sent
        < PUBLISH 2 q1 b
        * message q2 c
        = Sent
        < PUBLISH 3 q2 c
        > PUBACK 2
        > PUBREC 3
        < PUBREL 3
        * lost
        * message q2 d
        = Queued
        * message q0 e
        = Dropped(Offline)
        * delivered
        = [2, 3]
    ");
}

#[test]
fn messages_that_the_client_has_got_from_a_stale_session_are_not_sent_again() {
    run("
        * message q2 a
        = Queued
        * message q2 b
        = Queued
        * message q2 c retain
        = Queued
        * note
        * had 1 3 7
        * noted
        = [1, 2, 3, 7]
        * connect
        < PUBLISH 1 q2 b
    ");
}

fn step() -> impl Strategy<Value = Vec<String>> {
    let id = 1..6u16;
    let one = |line: String| vec![line];
    prop_oneof![
        4 => (1..3u8, "[a-z]{1,3}").prop_map(move |(qos, payload)| one(format!("* message q{qos} {payload}"))),
        2 => id.clone().prop_map(move |id| one(format!("> PUBACK {id}"))),
        2 => id.clone().prop_map(move |id| one(format!("> PUBREC {id}"))),
        2 => id.clone().prop_map(move |id| one(format!("> PUBCOMP {id}"))),
        2 => id.clone().prop_map(move |id| one(format!("> PUBLISH {id} q2"))),
        1 => id.prop_map(move |id| one(format!("> PUBREL {id}"))),
        2 => ("[a-z]{1,3}", 1..4u8).prop_map(|(payload, receive)| vec![
            "* lost".into(),
            format!("* message q2 {payload}"),
            format!("* connect receive={receive}"),
        ]),
    ]
}

proptest! {
    #[test]
    fn a_session_continues_on_another_node_as_if_it_had_not_moved(steps in prop::collection::vec(step(), 0..60)) {
        let stays: Vec<String> =
            std::iter::once("* connect receive=3".to_owned()).chain(steps.into_iter().flatten()).collect();
        let moves: Vec<String> = stays.iter().map(|line| line.replace("* lost", "* move")).collect();
        let run = |script: &[String]| {
            let lines: Vec<&str> = script.iter().map(String::as_str).collect();
            transcript(SessionLimits::default(), &lines).join("\n").replace("* move", "* lost")
        };
        prop_assert_eq!(run(&stays), run(&moves));
    }
}

/// The client has a QoS 2 message under the identifier 2 that only another node knows of.
#[test]
fn identifiers_that_another_node_may_have_used_are_left_out() {
    run("
        * connect
        * message q2 a
        = Sent
        < PUBLISH 1 q2 a
        * lost
        * avoid
        * message q2 b
        = Queued
        * connect
        < PUBLISH 1 q2 a dup
        > PUBREC 1
        < PUBREL 1
        > PUBCOMP 1
        < PUBLISH 25035 q2 b
        * message q1 c
        = Sent
        < PUBLISH 25036 q1 c
    ");
}
