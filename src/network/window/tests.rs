//! Links that share a modelled channel.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use super::turns::SendWindow;
use super::{SendClass, SendDemand, SentPiece};

const SECONDS: u64 = 60;
const RADIO: (f64, u64) = (18_750.0, 40);

/// A link with endless traffic of one class.
#[derive(Clone, Copy)]
enum Sender {
    /// It uses the channel.
    Slow(SendClass),
    /// It uses the channel, and gets no answers.
    Silent,
    /// It has a LAN of its own.
    Prompt,
}

const BULK: Sender = Sender::Slow(SendClass::Background);

/// Runs links on a channel with these bytes a second and this round trip in milliseconds. Returns the bytes of each link as a
/// share of the channel, and the longest queue.
fn run((bytes_a_second, millis): (f64, u64), senders: &[Sender]) -> (Vec<f64>, Duration) {
    let (began, shortest) = (Instant::now(), Duration::from_millis(millis));
    let (mut window, mut answers) = (SendWindow::new(began), VecDeque::<(Instant, u64, Instant)>::new());
    let (mut shares, mut free_at, mut queue) = (vec![0.0; senders.len()], began, Duration::ZERO);
    for now in (0..1000 * SECONDS).step_by(10).map(|millis| began + Duration::from_millis(millis)) {
        window.handle_time(now);
        answers.make_contiguous().sort_unstable();
        while let Some((_, link, asked)) = answers.pop_front_if(|(at, ..)| *at <= now) {
            window.handle_answer(link, asked, now - asked, now);
        }
        for (link, sender) in (0..).zip(senders) {
            let class = if let Sender::Slow(class) = sender { *class } else { SendClass::Messages };
            let demand = SendDemand {
                classes: SendClass::ALL.map(|it| it == class),
                shortest,
                ..SendDemand::default()
            };
            for _ in 0..4 {
                let Some(grant) = window.poll_grant(link, demand, now) else { break };
                window.handle_written(link, SentPiece { class, bytes: grant.bytes, has_ping: true }, now);
                let takes = grant.bytes as f64 / bytes_a_second;
                shares[link as usize] += takes / SECONDS as f64;
                if let Sender::Prompt = sender {
                    answers.push_back((now, link, now));
                    continue;
                }
                queue = queue.max(free_at - now);
                free_at = free_at.max(now) + Duration::from_secs_f64(takes);
                answers.extend(matches!(sender, Sender::Slow(_)).then_some((free_at + shortest, link, now)));
            }
        }
    }
    (shares, queue)
}

#[test]
fn links_share_a_channel_and_keep_its_queue_short() {
    for channel in [RADIO, (125_000.0, 20), (1_250_000.0, 80)] {
        for sender in [BULK, Sender::Slow(SendClass::Messages)] {
            let (shares, queue) = run(channel, &[sender; 7]);
            assert!(shares.iter().all(|it| (0.12..0.16).contains(it)), "{shares:?}");
            assert!(queue < Duration::from_millis(800), "{queue:?}");
        }
    }
}

#[test]
fn a_long_round_trip_is_no_queue() {
    let (shares, _) = run((32_000.0, 1600), &[BULK]);
    assert!(shares[0] > 0.8, "{shares:?}");
}

#[test]
fn silent_links_get_no_more_and_do_not_hold_up_the_others() {
    let (shares, _) = run(RADIO, &[Sender::Silent, Sender::Silent, Sender::Silent, BULK]);
    assert!(shares[..3].iter().sum::<f64>() < 0.01 && shares[3] > 0.9, "{shares:?}");
}

#[test]
fn messages_go_first_and_each_class_keeps_a_share() {
    let (shares, _) =
        run(RADIO, &[SendClass::Messages, SendClass::Replicas, SendClass::Background].map(Sender::Slow));
    assert!(shares[0] > 0.5 && shares[1..].iter().all(|it| *it > 0.02), "{shares:?}");
}

#[test]
fn a_prompt_link_does_not_wait_for_a_slow_one() {
    let (shares, queue) = run(RADIO, &[Sender::Slow(SendClass::Messages), Sender::Prompt]);
    assert!(shares[0] > 0.9 && shares[1] > 1000.0, "{shares:?}");
    assert!(queue < Duration::from_millis(800), "{queue:?}");
}

#[test]
fn an_unused_window_begins_anew() {
    let began = Instant::now();
    let mut window = SendWindow::new(began);
    let initial = std::mem::replace(&mut window.size.bytes, 1 << 20);
    window.handle_time(began + Duration::from_secs(SECONDS));
    assert_eq!(window.size.bytes, initial);
}

#[test]
fn only_short_messages_on_a_full_network_are_gathered() {
    let (began, ms) = (Instant::now(), Duration::from_millis);
    for (class, bytes, queueing, wait) in [
        (SendClass::Messages, 30, Some(ms(100)), 600),
        (SendClass::Messages, 30, Some(ms(4000)), 800),
        (SendClass::Messages, 30, None, 0),
        (SendClass::Messages, 1000, Some(ms(200)), 0),
        (SendClass::Control, 30, Some(ms(200)), 0),
    ] {
        let mut window = SendWindow::new(began);
        let demand =
            SendDemand { classes: SendClass::ALL.map(|it| it == class), queueing, ..SendDemand::default() };
        window.poll_grant(1, demand, began).expect("an empty window has room");
        window.handle_written(1, SentPiece { class, bytes, has_ping: false }, began);
        let mut now = began;
        while window.poll_grant(1, demand, now).is_none() {
            now = window.poll_timeout(now).expect("a time to ask again");
        }
        assert_eq!(now - began, ms(wait), "{bytes} bytes of {class:?} behind {queueing:?}");
    }
}

#[test]
fn a_transport_that_sends_less_neither_inflates_nor_resets_the_window() {
    // Each piece waits in the socket, so the transport's own round trip shows no queue.
    let (began, shortest, bytes_a_second) = (Instant::now(), Duration::from_millis(1600), 20_000.0);
    let (mut window, mut answers, mut free_at) = (SendWindow::new(began), VecDeque::new(), began);
    let class = SendClass::Messages;
    let demand =
        SendDemand { classes: SendClass::ALL.map(|it| it == class), shortest, ..SendDemand::default() };
    for millis in (0..5000 * SECONDS).step_by(10) {
        let now = began + Duration::from_millis(millis);
        window.handle_time(now);
        while let Some((_, asked)) = answers.pop_front_if(|(at, _)| *at <= now) {
            window.handle_answer(1, asked, shortest, now);
        }
        if let Some(grant) = window.poll_grant(1, demand, now) {
            window.handle_written(1, SentPiece { class, bytes: grant.bytes, has_ping: true }, now);
            free_at = free_at.max(now) + Duration::from_secs_f64(grant.bytes as f64 / bytes_a_second);
            answers.push_back((free_at + shortest, now));
        }
        let bytes = window.size.bytes;
        assert!(millis < 30_000 || (32_000..320_000).contains(&bytes), "{bytes} bytes after {millis} ms");
    }
}

#[test]
fn retransmissions_let_a_small_window_grow_only_if_probes_see_no_queue() {
    let (class, shortest) = (SendClass::Messages, Duration::from_millis(200));
    for (queueing, sizes) in [(None, 32_000..70_000), (Some(Duration::ZERO), 1000..3000)] {
        let mut now = Instant::now();
        let mut window = SendWindow::new(now);
        let demand = SendDemand {
            classes: SendClass::ALL.map(|it| it == class),
            shortest,
            queueing,
            ..SendDemand::default()
        };
        for _ in 0..10 {
            while let Some(grant) = window.poll_grant(1, demand, now) {
                window.handle_written(1, SentPiece { class, bytes: grant.bytes, has_ping: true }, now);
            }
            let asked = now;
            now += Duration::from_secs(3);
            window.handle_time(now);
            window.handle_answer(1, asked, shortest, now);
        }
        assert!(sizes.contains(&window.size.bytes), "{} bytes with {queueing:?}", window.size.bytes);
    }
}
