//! Births of Sparkplug that happen while a box cannot reach its hub.

use rumormq::codec::packet::QoS;
use support::client::{Client, Q0, Q1, connect, publish};
use support::processes::{Launch, PATIENCE, Process, awaits, released};

use super::{GRANT, Hub, client, next, reader, retained_at, subscriber};

const NAMES: &str = "[[rule]]\nname = 'r'\nto = ['s']\n\
    sql = \"FOREACH spb_decode(payload).metrics DO concat(coalesce(item.name, 'none'), ' ', item.value) AS v FROM 'shops/+/spBv1.0/+/NDATA/+'\"\n\
    [[sink]]\nname = 's'\nrepublish = 'name'\nvalue = 'v'\n[[queue]]\nname = 'q'\nfilter = 'name'\n";
const BIRTH: &str = "spBv1.0/g/NBIRTH/n";

fn start_hub(test: &str, change: impl Fn(Launch) -> Launch) -> Hub {
    let hub = Hub::start_with(test, 1, "", |it| change(it.variable("RUMORMQ_SPARKPLUG_AWARE", "true")));
    hub.apply(&(GRANT.replace("sales/#", "spBv1.0/#") + NAMES));
    hub
}

fn await_bridge(shop: &Process, is_up: bool) {
    awaits("the state of the line", 3 * PATIENCE, || shop.metric("bridge_up", &[]) == f64::from(is_up));
}

/// Publishes a value of the metric with the alias 2.
fn reports(device: &mut Client, qos: QoS, value: u8) {
    device.publishes(publish(
        1,
        qos,
        "spBv1.0/g/NDATA/n",
        &format!("\x12\x04\x10\x02\x50{}", char::from(value)),
    ));
}

/// Returns the name that the hub gives this value. Earlier values may come again.
fn name_of(worker: &mut Client, value: u8) -> String {
    let name = |row: String| Some(row.strip_prefix("name ")?.strip_suffix(&format!(" {value}"))?.to_owned());
    std::iter::repeat_with(|| next(worker)).find_map(name).expect("it has no end")
}

/// Publishes a birth that gives the alias 2 a name of four letters, and then data with QoS 1.
fn is_born(shop: &Process, name: &str, value: u8) {
    let mut device = client(shop);
    device.publishes(publish(1, Q0, BIRTH, &format!("\x12\x08\x0a\x04{name}\x10\x02")));
    // The answer shows that the box has handled the birth.
    device.publishes(publish(1, Q1, "local", ""));
    // The times that a box claims have milliseconds.
    std::thread::sleep(std::time::Duration::from_millis(2));
    reports(&mut device, Q1, value);
}

/// Returns the names at the hub of data from before an outage, of two births during it, and from after it.
fn names_around_an_outage(hub: &mut Hub, shop: &Process) -> Vec<String> {
    await_bridge(shop, true);
    let mut first = subscriber(&hub.nodes[0], "name");
    is_born(shop, "heat", 1);
    let mut names = vec![name_of(&mut first, 1)];
    hub.nodes[0].terminate();
    hub.nodes[0].wait();
    await_bridge(shop, false);
    is_born(shop, "tilt", 2);
    is_born(shop, "flow", 3);
    hub.nodes[0].restart();
    await_bridge(shop, true);
    let mut worker = reader(&hub.nodes[0], connect(""), "$queue/q");
    names.extend([2, 3].map(|value| name_of(&mut worker, value)));
    reports(&mut client(shop), Q0, 4);
    names.push(name_of(&mut worker, 4));
    names
}

fn has_certificate(hub: &Hub, name: &str) -> bool {
    let found = retained_at(&hub.nodes[0], &format!("$sparkplug/certificates/shops/a/{BIRTH}"));
    found.concat().contains(name)
}

#[test]
fn data_gets_the_names_of_its_own_birth_across_an_outage() {
    let mut hub = start_hub("births", |launch| launch);
    let shop = hub.connected(hub.add("a"));
    assert_eq!(names_around_an_outage(&mut hub, &shop), ["heat", "tilt", "flow", "flow"]);
    assert!(has_certificate(&hub, "flow"));
}

#[test]
#[ignore = "slow"]
fn a_birth_outside_the_grant_replaces_the_certificate_too() {
    let hub = start_hub("births-grant", |launch| launch);
    let shop = hub.connected(hub.add("a"));
    is_born(&shop, "heat", 1);
    awaits("the first certificate", PATIENCE, || has_certificate(&hub, "heat"));
    hub.apply(GRANT);
    shop.logs(&["has changed the grant"]);
    hub.awaits("a", "state", "connected");
    is_born(&shop, "tilt", 2);
    hub.apply(&(GRANT.replace("sales/#", "spBv1.0/#") + NAMES));
    awaits("the second certificate", 3 * PATIENCE, || has_certificate(&hub, "tilt"));
}

#[test]
#[ignore = "needs the last release"]
fn data_of_a_released_box_gets_the_names_of_its_own_birth() {
    let Some(command) = released() else { return };
    let mut hub = start_hub("births-released-box", |launch| launch);
    let shop = hub.connected(hub.add("a").command(&command));
    assert_eq!(names_around_an_outage(&mut hub, &shop), ["heat", "tilt", "flow", "flow"]);
}

#[test]
#[ignore = "needs the last release"]
fn a_released_hub_has_the_certificates_before_and_after_its_upgrade() {
    let Some(command) = released() else { return };
    let mut hub = start_hub("births-released-hub", |launch| launch.command(&command));
    let shop = hub.connected(hub.add("a"));
    names_around_an_outage(&mut hub, &shop);
    assert!(has_certificate(&hub, "flow"));
    assert_eq!(shop.metric("bridge_dropped_total", &[]), 0.0);
    hub.nodes[0].kill();
    hub.nodes[0].restart_with(Launch::present_command);
    awaits("the certificate is still there", 3 * PATIENCE, || has_certificate(&hub, "flow"));
}
