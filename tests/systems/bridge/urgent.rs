//! Topics that overtake the backlog of a bridge.

use support::client::Q1;

use crate::bridge::site::{SYNC, Site, Topics, send, until, watcher, with_both_versions};

const TOPICS: Topics<'_> =
    &[("up/#", "out", 1), ("down/reading", "in", 1), ("down/alarm", "in", 1), SYNC[0], SYNC[1]];

fn send_both_ways(site: &Site, level: &str, payload: &str) {
    send(site.near(), Q1, &format!("up/{level}"), payload);
    send(site.far(), Q1, &format!("down/{level}"), payload);
}

#[test]
#[ignore = "slow"]
fn urgent_messages_come_first_and_once_and_outlast_the_removal_of_their_filter() {
    with_both_versions("urgent", "", TOPICS, |site| {
        site.sync();
        site.stop();
        site.start_with_keys(TOPICS, "urgent = ['+/alarm']");
        for is_removed in [false, true] {
            site.await_up(true);
            site.sync();
            site.cut();
            let expected: Vec<_> = (0..200).map(|number| number.to_string()).collect();
            expected.iter().for_each(|payload| send_both_ways(site, "reading", payload));
            send_both_ways(site, "alarm", "alarm");
            send_both_ways(site, "reading", "end");
            if is_removed {
                site.stop();
                site.start_with(TOPICS);
            }
            let mut watchers = [watcher(site.far(), "up/#"), watcher(site.near(), "down/#")];
            site.line.heal();
            site.await_up(true);
            for watcher in &mut watchers {
                let mut got = until(watcher, "end");
                got.remove(got[..200].iter().position(|it| it == "alarm").expect("it overtakes"));
                assert_eq!(got, expected);
            }
            site.sync();
            send_both_ways(site, "alarm", "later");
            watchers.iter_mut().for_each(|watcher| assert!(until(watcher, "later").is_empty()));
        }
    });
}
