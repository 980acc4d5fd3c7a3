//! Measures the cost of ACL rules: nanoseconds for a decision, bytes for a rule. `cargo bench --bench acl`.

use std::hint::black_box;
use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use rumormq::topic::{Topic, TopicFilter};
use rumormq_access::acl::Acl;
use rumormq_access::actions::TopicActionSet;
use rumormq_access::origin::ClientConnectionInfo;
use rumormq_access::pattern::AclSubject;

const LIVE: TopicActionSet = TopicActionSet::publish(1, false);

fn main() {
    for count in [10, 100_000] {
        let content = rules(count);
        let (before, start) = (resident_bytes(), Instant::now());
        let acl = Acl::parse(&content).expect("rules");
        let (took, bytes) = (start.elapsed(), resident_bytes().saturating_sub(before));
        println!("{count} rules for one user: read in {took:?}, {} bytes each", bytes / count);
        decide(&acl, count);
    }
    for count in [10, 100_000] {
        println!("{count} rules for one address each, and for some QoS");
        decide_by_connection(count);
    }
}

/// One rule in ten denies.
fn rules(count: usize) -> String {
    let rule = |i| match i % 10 {
        9 => format!("topic deny site/{}/secret\n", i - 1),
        _ => format!("topic readwrite site/{i}/#\n"),
    };
    std::iter::once("user alice\n".to_owned()).chain((0..count).map(rule)).collect()
}

fn decide(acl: &Acl, count: usize) {
    let subject = AclSubject { username: Some("alice"), client_id: "c", conditional: &[] };
    measure("publish to one topic", |_| {
        let _ = black_box(acl.check_publish(subject, topic("site/3/state"), LIVE));
    });
    measure("publish to a new topic each time, below one filter", |i| {
        let name = format!("site/3/{i}");
        assert!(black_box(acl.check_publish(subject, topic(&name), LIVE)).is_ok());
    });
    measure("publish to a new topic each time, below all filters in turn", |i| {
        let name = format!("site/{}/{i}", i * 7919 % count / 10 * 10);
        assert!(black_box(acl.check_publish(subject, topic(&name), LIVE)).is_ok());
    });
    measure("publish where no rule is", |i| {
        let name = format!("elsewhere/{i}");
        assert!(black_box(acl.check_publish(subject, topic(&name), LIVE)).is_err());
    });
    let (whole, wide) = (filter("site/3/state/+"), filter("site/#"));
    measure("subscribe to what is allowed", |_| {
        assert!(black_box(acl.check_subscribe(subject, &whole, 0, usize::MAX)).is_ok());
    });
    measure("subscribe to more", |_| {
        assert!(black_box(acl.check_subscribe(subject, &wide, 0, usize::MAX)).is_err());
    });
}

fn decide_by_connection(count: usize) {
    let rule = |i: usize| {
        let address = Ipv4Addr::from_bits(0x0a00_0000 + i as u32);
        format!("pattern from {address} qos 0,1 write site/{i}/#\npattern from {address} read site/{i}/#\n")
    };
    let acl = Acl::parse(&(0..count).map(rule).collect::<String>()).expect("rules");
    let subject = AclSubject { username: Some("alice"), client_id: "c", conditional: &[] };
    let origin =
        ClientConnectionInfo { address: "10.0.0.3".parse().ok(), certificate: Some("gateway".into()) };
    measure("connect", |_| assert_eq!(black_box(acl.conditional(subject, &[], Some(&origin))).len(), 2));
    let conditional = acl.conditional(subject, &[], Some(&origin));
    let subject = AclSubject { conditional: &conditional, ..subject };
    measure("publish to a new topic each time", |i| {
        let name = format!("site/3/{i}");
        assert!(black_box(acl.check_publish(subject, topic(&name), LIVE)).is_ok());
    });
}

/// Runs the operation for about 300 ms after a warm-up, and prints the time for one.
fn measure(name: &str, mut operation: impl FnMut(usize)) {
    let run = |operation: &mut dyn FnMut(usize), count: usize| {
        let start = Instant::now();
        (0..count).for_each(operation);
        start.elapsed()
    };
    let mut count = 16;
    while run(&mut operation, count) < Duration::from_millis(100) {
        count *= 2;
    }
    let elapsed = run(&mut operation, count * 3);
    println!("{:>8.1} ns  {name}", elapsed.as_nanos() as f64 / (count * 3) as f64);
}

/// Returns the memory of this process, or 0 if /proc does not show it.
fn resident_bytes() -> usize {
    let pages = std::fs::read_to_string("/proc/self/statm").ok();
    let resident = pages.and_then(|text| text.split(' ').nth(1)?.parse::<usize>().ok());
    resident.unwrap_or(0) * 4096
}

fn topic(text: &str) -> Topic<'_> {
    Topic::new(text).expect("a valid topic")
}

fn filter(text: &str) -> TopicFilter {
    TopicFilter::parse(text).expect("a valid filter")
}
