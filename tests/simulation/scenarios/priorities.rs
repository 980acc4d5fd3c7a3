//! The settings `urgent` and `latest_only`. All other settings have their defaults, and each test prints its figures.

use rumormq::admin::view::MemberState;
use rumormq::config::{Config, TopicFilter};
use rumormq::emulation::NetworkProfile;
use support::random::Random;

use crate::harness::decisions::revise;
use crate::harness::isolation::isolated;
use crate::harness::script::{Client, SOON, Script};
use crate::harness::world::{HostId, Line, Millis};
use crate::scenarios::networks::{MINUTE, as_site, named};
use crate::scenarios::rules::lasting;

fn with_classes(config: &mut Config) {
    let filter = |text| vec![TopicFilter::parse(text).expect("a filter")];
    (config.urgent, config.latest_only) = (filter("plant/alarm"), filter("plant/+/position"));
}

fn on(network: &str, seed: u64, nodes: u16, configure: fn(&mut Config)) -> Script {
    let network = NetworkProfile { nodes, ..named(network) };
    let mut script = Script::configured_on(seed, nodes.into(), network, 3 * MINUTE, configure);
    script.nodes.world.run(MINUTE);
    script
}

fn office(script: &mut Script, node: HostId) -> Client {
    let office = script.connect(node, lasting("office"));
    script.subscribe(&office, "plant/#");
    script.nodes.world.run(SOON);
    office
}

/// Publishes readings that compress little, and waits for their acknowledgements. Returns their payloads.
fn send_readings(script: &mut Script, node: HostId, count: usize) -> Vec<String> {
    let (sensor, mut random) = (script.client(node, "sensor"), Random::of(count as u64, 0));
    let noise =
        |random: &mut Random| String::from_iter((0..90).map(|_| char::from(b'#' + random.below(57) as u8)));
    let readings =
        Vec::from_iter((0..count).map(|number| format!("reading {number} {}", noise(&mut random))));
    for (sent, some) in readings.chunks(100).enumerate() {
        some.iter().for_each(|it| sensor.send("plant/level", it));
        script.awaits("all PUBACKs", MINUTE, |_| sensor.answers() > 100 * sent + some.len());
    }
    readings
}

/// Returns the time in which an alarm arrives.
fn raise_alarm(script: &mut Script, panel: &Client, office: &Client, payload: &str) -> Millis {
    let began = script.nodes.world.now();
    panel.send("plant/alarm", payload);
    script.awaits("the alarm", MINUTE, |_| office.has_got(payload));
    script.nodes.world.now() - began
}

/// Lets alarms overtake a backlog from the last node to the first, which is not through by then.
fn alarms_overtake(script: &mut Script, node: HostId, count: usize, time_max: Millis) {
    let (office, panel, cut) = (office(script, 1), script.client(node, "panel"), Vec::from_iter(1..node));
    script.separate(&[node], &cut, true);
    script.nodes.world.run(MINUTE);
    let readings = send_readings(script, node, count);
    script.separate(&[node], &cut, false);
    script.awaits("the first readings", MINUTE, |_| office.messages() > 100);
    let alarms = ["alarm 1", "alarm 2", "alarm 3"];
    let times = alarms.map(|alarm| raise_alarm(script, &panel, &office, alarm));
    println!("the alarms take {times:?} ms, after {} of {count} readings", office.messages());
    assert!(office.messages() < count / 2 && times.iter().all(|time| *time <= time_max));
    script.awaits("all readings", 10 * MINUTE, |_| office.messages() >= count + alarms.len());
    script.nodes.world.run(SOON);
    let (urgent, ordinary): (Vec<_>, Vec<_>) =
        script.payloads(&office).into_iter().partition(|it| it.starts_with("alarm"));
    assert_eq!(urgent, alarms);
    assert!(ordinary == readings);
}

#[test]
#[ignore = "slow"]
fn an_alarm_overtakes_a_backlog_on_a_radio_channel() {
    isolated(|seed| alarms_overtake(&mut on("radio", seed, 8, with_classes), 8, 6000, 2000));
}

#[test]
#[ignore = "slow"]
fn an_alarm_overtakes_a_backlog_between_sites() {
    let configure = |config: &mut Config| {
        with_classes(config);
        as_site(config);
    };
    isolated(|seed| alarms_overtake(&mut on("radio", seed, 2, configure), 2, 6000, 4000));
}

#[test]
#[ignore = "slow"]
fn an_alarm_overtakes_a_backlog_at_a_relay() {
    isolated(|seed| {
        let mut script = Script::new(seed, 3, with_classes);
        script.separate(&[1], &[3], true);
        let thin = Line { delay: 20, loss: 0.0, rate: 8 };
        script.nodes.world.network().lines.extend([((1, 2), thin), ((2, 1), thin)]);
        script.nodes.world.run(2 * MINUTE);
        alarms_overtake(&mut script, 3, 3000, 2000);
    });
}

#[test]
#[ignore = "slow"]
fn alarms_are_prompt_for_as_long_as_a_backlog_arrives_from_the_keeper() {
    isolated(|seed| {
        let network = NetworkProfile { nodes: 2, ..named("radio") };
        let mut script = Script::configured_on(seed, 2, network, 3 * MINUTE, with_classes);
        // A new cluster notes the subscription for a merge, and drops that note while the keeper is far behind.
        let office = script.connect(1, lasting("office"));
        script.subscribe(&office, "plant/#");
        let panels = [1, 2].map(|node| script.client(node, format!("panel{node}").leak()));
        script.separate(&[2], &[1], true);
        send_readings(&mut script, 2, 4000);
        script.separate(&[2], &[1], false);
        script.awaits("the first readings", MINUTE, |_| office.messages() > 0);
        for number in (0..).take_while(|_| office.messages() < 4000) {
            let time = raise_alarm(&mut script, &panels[number % 2], &office, &format!("alarm {number}"));
            assert!(time <= 4000, "alarm {number} takes {time} ms");
            script.nodes.world.run(1000);
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_topic_in_both_lists_never_goes_back_to_an_older_value() {
    isolated(|seed| {
        let mut script = on("radio", seed, 3, |config| {
            with_classes(config);
            config.urgent.clone_from(&config.latest_only);
        });
        let (office, car) = (office(&mut script, 1), script.client(3, "car"));
        script.separate(&[3], &[1, 2], true);
        for number in 0..40 {
            (0..40).for_each(|at| car.send("plant/level", &format!("reading {number} {at}")));
            car.send("plant/3/position", &number.to_string());
            script.nodes.world.run(300);
            script.awaits("room below the Receive Maximum", MINUTE, |_| car.answers() + 500 > 41 * number);
        }
        script.separate(&[3], &[1, 2], false);
        script.awaits("all readings", 2 * MINUTE, |_| office.has_got("reading 39 39"));
        let positions =
            Vec::from_iter(script.payloads(&office).iter().filter_map(|it| it.parse::<u8>().ok()));
        assert!(positions.is_sorted() && positions.last() == Some(&39), "{positions:?}");
    });
}

/// Paths change several times after the heal, so the vehicle sends its stream again while a hop still has the first copy.
#[test]
#[ignore = "slow"]
fn the_last_position_arrives_although_its_stream_is_sent_twice() {
    isolated(|seed| {
        let mut script = on("radio", seed, 4, with_classes);
        let (office, car) = (office(&mut script, 1), script.client(2, "car"));
        for trip in 1..=60 {
            script.separate(&[2], &[1, 3, 4], true);
            for topic in ["plant/2/position", "plant/2/log"] {
                for number in 1..=200 {
                    car.send(topic, &format!("{topic} {trip} {number}"));
                    script.nodes.world.run(10);
                }
            }
            script.awaits("all acknowledgements", MINUTE, |_| car.answers() >= 400 * trip);
            script.awaits("the partition", MINUTE, |it| it.state(1, 2) == Some(MemberState::Dead));
            script.separate(&[2], &[1, 3, 4], false);
            script.awaits("the log", MINUTE, |_| office.has_got(&format!("plant/2/log {trip} 200")));
            assert!(office.has_got(&format!("plant/2/position {trip} 200")), "trip {trip}");
            script.nodes.world.run(MINUTE);
        }
        assert!(script.nodes.metric(1, "forward_duplicate_total") > Some(0.0), "no stream was sent twice");
    });
}

/// `WITH` names another network.
#[test]
#[ignore = "slow"]
fn the_office_has_every_current_position_soon_after_a_long_partition() {
    isolated(|seed| {
        let network = std::env::var("WITH").unwrap_or_else(|_| "lan".to_owned());
        let mut script = on(&network, seed, 9, with_classes);
        let office = office(&mut script, 1);
        let vehicles =
            Vec::from_iter((2..=9).map(|node| (node, script.client(node, format!("car{node}").leak()))));
        let panel = script.client(9, "panel");
        let mut step = 0;
        let mut drive = |script: &mut Script, steps: usize| {
            for _ in 0..steps {
                step += 1;
                vehicles.iter().for_each(|(node, it)| {
                    it.send(&format!("plant/{node}/position"), &format!("{node} {step}"))
                });
                script.nodes.world.run(200);
            }
            step
        };
        script.separate(&[1], &Vec::from_iter(2..=9), true);
        let healed = drive(&mut script, 3000);
        script.separate(&[1], &Vec::from_iter(2..=9), false);
        let (began, mut seen, mut times) = (script.nodes.world.now(), Vec::new(), [None; 2]);
        panel.send("plant/alarm", "alarm");
        while times.contains(&None) {
            drive(&mut script, 1);
            seen.append(&mut office.take_payloads());
            let is_current = |node| {
                seen.iter()
                    .filter_map(|it| it.strip_prefix(&format!("{node} "))?.parse().ok())
                    .any(|it: usize| it >= healed)
            };
            let arrived = [(2..=9).all(is_current), seen.iter().any(|it| it == "alarm")];
            let passed = script.nodes.world.now() - began;
            times.iter_mut().zip(arrived).for_each(|(time, has)| *time = time.or(has.then_some(passed)));
            assert!(passed < MINUTE, "{times:?}");
        }
        println!("positions and alarm take {times:?} ms; {} messages have arrived", seen.len());
        assert!(times[0] <= Some(5000) && times[1] <= Some(2000));
        assert!(script.nodes.metric(9, "messages_replaced_total") > Some(2900.0));
        assert_eq!(script.nodes.metric(9, "unseen_losses"), Some(0.0));
    });
}

#[test]
fn an_offline_client_gets_alarms_first_and_only_the_last_positions_after_a_restart_and_a_move() {
    isolated(|seed| {
        let mut script = Script::new(seed, 3, |config| {
            with_classes(config);
            config.backlog_memory = 4 << 20;
        });
        let away = office(&mut script, 1);
        script.nodes.world.kill(away.host);
        script.nodes.world.run(MINUTE / 2);
        let (car, mut readings) = (script.client(2, "car"), Vec::new());
        for round in 0..3 {
            (0..50).for_each(|number| {
                script.publish(&car, &format!("plant/{number}/position"), &format!("at {round}"), false)
            });
            readings.extend(send_readings(&mut script, 2, 300));
            script.publish(&car, "plant/alarm", &format!("alarm {round}"), false);
        }
        assert_eq!(script.nodes.metric(1, "messages_replaced_total"), Some(100.0));
        script.nodes.world.kill(1);
        script.start(1);
        script.await_converged(2 * SOON);
        let back = script.connect(3, lasting("office"));
        script.nodes.world.run(SOON);
        let mut expected = Vec::from_iter((0..3).map(|round| format!("alarm {round}")));
        readings.splice(600..600, vec!["at 2".to_owned(); 50]);
        expected.append(&mut readings);
        let got = script.payloads(&back);
        assert!(
            got == expected,
            "{:?}",
            got.iter().zip(&expected).position(|(got, expected)| got != expected)
        );
    });
}

#[test]
#[ignore = "slow"]
fn an_alarm_that_has_overtaken_does_not_come_again_after_a_move_or_a_crash() {
    isolated(|seed| {
        let mut script = on("radio", seed, 3, with_classes);
        let (mut office, panel) = (office(&mut script, 1), script.client(3, "panel"));
        script.separate(&[3], &[1, 2], true);
        script.nodes.world.run(MINUTE);
        let readings = send_readings(&mut script, 3, 9000);
        script.separate(&[3], &[1, 2], false);
        script.awaits("the first readings", MINUTE, |_| office.messages() > 100);
        let mut got = Vec::new();
        for (alarm, next) in [("alarm 1", 1), ("alarm 2", 2)] {
            raise_alarm(&mut script, &panel, &office, alarm);
            assert!(office.messages() < 4000, "{alarm} has not overtaken");
            // The acknowledgement reaches the disk, so QoS 1 has no reason to repeat.
            script.nodes.world.run(1000);
            if next == 1 {
                script.nodes.world.kill(1);
                script.nodes.start(1);
                script.awaits("the node is ready", MINUTE, |it| it.nodes.is_ready(1));
            }
            let former = std::mem::replace(&mut office, script.connect(next, lasting("office")));
            got.append(&mut former.take_payloads());
            script.awaits("further readings", 10 * MINUTE, |_| office.messages() > 100);
        }
        panel.send("plant/alarm", "alarm 3");
        script.awaits("the last reading", 20 * MINUTE, |_| {
            office.has_got(&readings[8999]) && office.has_got("alarm 3")
        });
        script.nodes.world.run(MINUTE);
        got.append(&mut office.take_payloads());
        assert!(readings.iter().all(|it| got.contains(it)));
        got.retain(|it| it.starts_with("alarm"));
        assert_eq!(got, ["alarm 1", "alarm 2", "alarm 3"]);
    });
}

#[test]
#[ignore = "slow"]
fn both_settings_change_while_a_backlog_waits_and_nothing_else_is_lost() {
    isolated(|seed| {
        let mut script = on("radio", seed, 3, |_| {});
        let (office, car) = (office(&mut script, 1), script.client(3, "car"));
        script.separate(&[3], &[1, 2], true);
        script.nodes.world.run(MINUTE);
        let mut expected = Vec::new();
        for (round, text) in
            ["", "broker.urgent = ['plant/alarm']\nbroker.latest_only = ['plant/+/position']", ""]
                .into_iter()
                .enumerate()
        {
            assert!(revise(&mut script.nodes, 3, |_| format!("# {round}\n{text}")));
            script.nodes.world.run(1000);
            expected.append(&mut send_readings(&mut script, 3, 1000));
            for number in 0..3 {
                let (position, alarm) = (format!("at {round}.{number}"), format!("alarm {round}.{number}"));
                script.publish(&car, "plant/3/position", &position, false);
                script.publish(&car, "plant/alarm", &alarm, false);
                expected.extend((round == 2 || (round, number) == (1, 2)).then_some(position));
                expected.extend((round != 1).then_some(alarm));
            }
        }
        script.separate(&[3], &[1, 2], false);
        script.awaits("the last message", 10 * MINUTE, |_| office.has_got("alarm 2.2"));
        let (urgent, ordinary): (Vec<_>, Vec<_>) =
            script.payloads(&office).into_iter().enumerate().partition(|it| it.1.starts_with("alarm 1"));
        assert!(
            urgent.iter().map(|it| &it.1).eq(["alarm 1.0", "alarm 1.1", "alarm 1.2"]) && urgent[2].0 < 1000,
            "{urgent:?}"
        );
        assert!(ordinary.iter().map(|it| &it.1).eq(&expected));
    });
}
