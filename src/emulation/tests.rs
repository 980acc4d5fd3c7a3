use std::time::Duration;

use super::*;

/// An emulator with its clock.
struct Bench {
    network: NetworkEmulator<usize>,
    now: Duration,
}

fn named(name: &str) -> NetworkProfile {
    NetworkProfile::named(name).unwrap()
}

fn lossless(name: &str) -> NetworkProfile {
    NetworkProfile { loss_percent: 0.0, ..named(name) }
}

impl Bench {
    fn new(profile: NetworkProfile) -> Bench {
        Bench { network: NetworkEmulator::new(profile, 1), now: Duration::ZERO }
    }

    /// Opens a stream from node 2 to node 1.
    fn connected(profile: NetworkProfile) -> Bench {
        let mut bench = Bench::new(profile);
        bench.network.connect(bench.now, (2, 1), 0);
        assert_eq!(bench.run(), [0, 1].map(|id| EmulatorOutput::Stream(id, StreamEvent::Opened)));
        bench
    }

    /// Sends datagrams, numbered from 0.
    fn send(&mut self, nodes: NodePair, count: usize, len: usize) -> &mut Bench {
        (0..count).for_each(|number| self.network.send_datagram(self.now, nodes, len, number));
        self
    }

    /// Returns all deliveries until the network is idle.
    fn run(&mut self) -> Vec<EmulatorOutput<usize>> {
        let mut all = Vec::new();
        while let Some(at) = self.network.poll_timeout() {
            self.now = self.now.max(at);
            all.extend(self.network.poll(self.now, |_, _| true));
        }
        all
    }
}

#[test]
fn the_table_has_the_named_networks() {
    assert!(NetworkProfile::names().eq(["lan", "mobile", "narrow", "radio", "satellite", "wifi"]));
    assert_eq!(named("lan"), NetworkProfile { nodes: 3, ..NetworkProfile::default() });
    assert_eq!(NetworkProfile::named("pigeon"), None);
}

#[test]
fn a_datagram_takes_the_time_of_its_whole_frame_and_half_a_round_trip() {
    let mut bench = Bench::new(lossless("narrow"));
    bench.send((1, 2), 1, 358).run();
    assert_eq!(bench.now, Duration::from_millis(100 + 100));
    assert_eq!(bench.network.take_sent()[&1], EthernetBytes { datagrams: 400, streams: 0 });
}

#[test]
fn nodes_take_turns_and_a_frame_waits_for_less_than_a_second() {
    let flood = |profile| Bench::new(profile).send((1, 2), 50, 358).send((2, 3), 50, 358).run();
    assert_eq!(flood(lossless("narrow")), [0, 1, 0, 2, 1, 3, 2, 4, 3, 5].map(EmulatorOutput::Datagram));
    assert_eq!(flood(NetworkProfile { shared: false, ..lossless("narrow") }).len(), 20);
}

#[test]
fn a_datagram_is_lost_with_any_of_its_fragments() {
    let mut bench = Bench::new(NetworkProfile { loss_percent: 30.0, ..named("lan") });
    assert!((6800..7200).contains(&bench.send((1, 2), 10_000, 1472).run().len()));
    assert!((4700..5100).contains(&bench.send((1, 2), 10_000, 1473).run().len()));
}

#[test]
fn jitter_reorders_and_large_packets_vanish() {
    let mut bench = Bench::new(lossless("mobile"));
    let arrived = bench.send((2, 1), 10, 1372).run();
    assert!(arrived.len() == 10 && !arrived.into_iter().eq((0..10).map(EmulatorOutput::Datagram)));
    assert!((30..62).contains(&bench.now.as_millis()));
    assert_eq!(bench.send((2, 1), 10, 1373).run(), []);
}

#[test]
fn nat_lets_in_only_timely_answers() {
    let mut bench = Bench::new(lossless("mobile"));
    assert_eq!([(1, 2), (2, 1), (1, 2)].map(|nodes| bench.send(nodes, 1, 9).run().len()), [0, 1, 1]);
    bench.network.connect(bench.now, (1, 2), 0);
    assert_eq!(bench.run(), [EmulatorOutput::Stream(0, StreamEvent::Reset)]);
    assert_eq!(bench.send((1, 2), 1, 9).run(), []);
}

#[test]
fn handshakes_headers_and_acknowledgements_cost_bytes() {
    let mut bench = Bench::connected(named("lan"));
    bench.network.write(bench.now, 0, &[0; 100]);
    bench.run();
    let sent = bench.network.take_sent();
    assert_eq!((sent[&2].streams, sent[&1].streams), (74 + 66 + 166, 74 + 66));
}

#[test]
fn a_stream_arrives_whole_and_near_the_rate_despite_loss() {
    for (name, slowdown_max) in [("wifi", 5), ("radio", 2), ("narrow", 2), ("satellite", 8)] {
        let mut bench = Bench::connected(named(name));
        let (began, bytes) =
            (bench.now, Vec::from_iter((0..STREAM_UNREAD_BYTES_MAX).map(|it| (it % 251) as u8)));
        bytes.chunks(1000).for_each(|chunk| bench.network.write(began, 0, chunk));
        let received = bench.run().into_iter().flat_map(|delivery| match delivery {
            EmulatorOutput::Stream(1, StreamEvent::Received(bytes)) => bytes,
            other => panic!("{other:?}"),
        });
        assert!(received.eq(bytes), "{name}");
        let (time, least) = (bench.now - began, named(name).time_for(STREAM_UNREAD_BYTES_MAX));
        assert!((least..slowdown_max * least).contains(&time), "{name}: {time:?} for {least:?}");
    }
}

#[test]
fn retransmissions_back_off_and_end_after_a_quarter_of_an_hour() {
    let mut bench = Bench::connected(named("lan"));
    bench.network.take_sent();
    bench.network.set_loss(100.0);
    bench.network.write(bench.now, 0, &[0; 34]);
    assert_eq!(bench.run(), [EmulatorOutput::Stream(0, StreamEvent::Reset)]);
    assert_eq!((bench.now.as_secs() / 60, bench.network.take_sent()[&2].streams), (15, 22 * 100));
}

#[test]
fn a_syn_is_repeated_as_by_linux() {
    let mut bench = Bench::new(NetworkProfile { loss_percent: 100.0, ..named("lan") });
    bench.network.connect(bench.now, (2, 1), 0);
    let mut seconds = Vec::new();
    while let Some(at) = bench.network.poll_timeout() {
        seconds.extend(bench.network.take_sent().get(&2).map(|_| bench.now.as_secs()));
        bench.now = bench.now.max(at);
        bench.network.poll(bench.now, |_, _| true);
    }
    assert_eq!((seconds, bench.now.as_secs()), (vec![0, 1, 2, 3, 4, 5, 7, 11, 19, 35, 67], 131));
}

#[test]
fn a_stream_goes_on_at_the_rate_of_a_new_network() {
    let mut bench = Bench::connected(named("lan"));
    bench.network.set_profile(lossless("narrow"));
    let began = bench.now;
    bench.network.write(began, 0, &[0; 334]);
    assert_eq!(bench.run(), [EmulatorOutput::Stream(1, StreamEvent::Received(vec![0; 334]))]);
    assert!(bench.now - began >= Duration::from_millis(200));
}

#[test]
fn a_stream_that_both_ends_finish_is_removed() {
    let mut bench = Bench::connected(lossless("radio"));
    for id in [0, 1] {
        bench.network.write(bench.now, id, &[]);
        assert_eq!(bench.run(), [EmulatorOutput::Stream(id ^ 1, StreamEvent::Received(Vec::new()))]);
    }
    assert_eq!([0, 1].map(|id| bench.network.packets(id)), [None, None]);
}

#[test]
fn a_forgotten_end_answers_with_a_reset() {
    let mut bench = Bench::connected(named("lan"));
    bench.network.forget(1);
    assert_eq!(bench.run(), []);
    bench.network.write(bench.now, 0, b"x");
    assert_eq!(bench.run(), [EmulatorOutput::Stream(0, StreamEvent::Reset)]);
}
