//! Real boxes at a hub.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use rumormq::codec::packet::{Packet, PropertySet, Publish};
use rumormq::topic::Topic;
use support::certificates::Authority;
use support::client::{Client, Q0, Q1, connect, lasting, options, publish};
use support::processes::{PATIENCE, Process, awaits};

use super::{GRANT, Hub, client, next, reader, retained, retained_at, subscriber};
use crate::operator::confirmed::asks;

/// Passes connections on to a node, and counts their bytes.
struct Proxy {
    address: SocketAddr,
    bytes: Arc<AtomicUsize>,
}

impl Proxy {
    /// `limits` gives the most bytes of a connection up and down, by its number. With `is_http`, it expects CONNECT.
    fn start(to: SocketAddr, is_http: bool, limits: fn(usize) -> [u64; 2]) -> Proxy {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let proxy = Proxy { address: listener.local_addr().expect("bound"), bytes: Arc::default() };
        let bytes = proxy.bytes.clone();
        std::thread::spawn(move || {
            for (number, mut near) in listener.incoming().flatten().enumerate() {
                if is_http {
                    let head: Vec<_> = BufReader::new(&near)
                        .lines()
                        .map_while(Result::ok)
                        .take_while(|it| !it.is_empty())
                        .collect();
                    assert!(head[0].starts_with("CONNECT hub.invalid:443 "), "{head:?}");
                    near.write_all(b"HTTP/1.1 200 OK\r\n\r\n").expect("it waits");
                }
                let Ok(far) = TcpStream::connect(to) else { continue };
                for ((from, to), limit) in [(&near, &far), (&far, &near)].into_iter().zip(limits(number)) {
                    let [from, to] = [from, to].map(|it| it.try_clone().expect("a socket"));
                    let bytes = bytes.clone();
                    std::thread::spawn(move || carry(from.take(limit), to, &bytes));
                }
            }
        });
        proxy
    }
}

fn carry(mut from: impl Read, mut to: TcpStream, bytes: &AtomicUsize) {
    let mut buffer = [0; 4096];
    while let Ok(count @ 1..) = from.read(&mut buffer)
        && to.write_all(&buffer[..count]).is_ok()
    {
        bytes.fetch_add(count, Ordering::Relaxed);
    }
    let _ = to.shutdown(Shutdown::Both);
}

pub fn publish_numbers(node: &Process, topic: &str, numbers: std::ops::Range<usize>) {
    let mut client = client(node);
    numbers.for_each(|number| client.publishes(publish(1, Q1, topic, &number.to_string())));
}

/// Expects the numbers up to this one in order. One that has come may come again.
#[track_caller]
pub fn gets_numbers(client: &mut Client, topic: &str, count: usize) {
    let mut expected = 0;
    while expected < count {
        let message = next(client);
        let number: usize =
            message.strip_prefix(topic).and_then(|it| it.trim().parse().ok()).expect(&message);
        assert!(number <= expected, "{number} before {expected}");
        expected += usize::from(number == expected);
    }
}

#[test]
#[ignore = "slow"]
fn boxes_share_the_topics_of_their_grant_with_the_hub_and_nothing_with_each_other() {
    let rule = "[[rule]]\nname = 'r'\nto = ['s']\n\
                sql = \"SELECT concat(edge, ' ', edge_clientid, ' ', edge_timestamp <= timestamp) AS v FROM 'shops/+/sales/#'\"\n\
                [[sink]]\nname = 's'\nrepublish = 'seen'\nvalue = 'v'\n";
    let hub = Hub::start("topics-of-boxes", 2, rule);
    let boxes = ["a", "b"].map(|name| hub.connected(hub.add(name)));
    let (mut service, mut seen) =
        (subscriber(&hub.nodes[1], "shops/+/sales/#"), subscriber(&hub.nodes[0], "seen"));
    let mut tills = boxes.each_ref().map(|it| Client::connect(it.mqtt_addr(), connect("till-1")));
    for (till, name) in tills.iter_mut().zip(["a", "b"]) {
        till.subscribes(&[("cmd/#", options(Q1)), ("prices/#", options(Q1))], "0x01 0x01");
        till.publishes(publish(1, Q1, "private", "x"));
        let properties =
            PropertySet { response_topic: Topic::new("cmd/reply").ok(), ..PropertySet::EMPTY }.into();
        till.publishes(Publish { properties, ..publish(1, Q1, "sales/1", name) });
        let request = service.frame().expect("a request");
        let Packet::Publish(request) = request.packet() else { panic!("no message") };
        assert_eq!(request.topic.expect("no alias").as_str(), format!("shops/{name}/sales/1"));
        let response = request.properties.response_topic.expect("a response topic");
        service.publishes(publish(1, Q1, response.as_str(), name));
        assert_eq!(next(till), format!("cmd/reply {name}"));
        assert_eq!(next(&mut seen), format!("seen {name} till-1 true"));
    }
    service.publishes(publish(1, Q1, "prices/milk", "1"));
    tills.iter_mut().for_each(|till| assert_eq!(next(till), "prices/milk 1"));
    hub.awaits("a", "version", env!("CARGO_PKG_VERSION"));
    assert!(asks(&hub.nodes[1], "edges").0.contains("2 of 2 connected"));
}

#[test]
#[ignore = "slow"]
fn nothing_acknowledged_is_lost_when_both_sides_are_killed_while_apart() {
    let mut hub = Hub::start("kills", 1, "[[queue]]\nname = 'q'\nfilter = 'shops/+/sales/#'\n");
    let launch = hub.add("a");
    hub.nodes[0].kill();
    // It has never reached its hub.
    let mut shop = launch.start();
    let mut till = Client::connect(shop.mqtt_addr(), lasting("till", 1000));
    till.subscribes(&[("cmd/#", options(Q1))], "0x01");
    till.disconnects();
    publish_numbers(&shop, "sales/1", 0..50);
    shop.kill();
    hub.nodes[0].restart();
    shop.restart();
    hub.awaits("a", "state", "connected");
    publish_numbers(&shop, "sales/1", 50..100);
    shop.kill();
    publish_numbers(&hub.nodes[0], "shops/a/cmd/1", 0..100);
    hub.nodes[0].kill();
    shop.restart();
    hub.nodes[0].restart();
    gets_numbers(&mut reader(&hub.nodes[0], connect(""), "$queue/q"), "shops/a/sales/1", 100);
    gets_numbers(&mut Client::connect(shop.mqtt_addr(), lasting("till", 1000)), "cmd/1", 100);
}

#[test]
#[ignore = "slow"]
fn retained_messages_converge_and_cost_little_if_none_has_changed() {
    let hub = Hub::start("retained", 1, "");
    let (node, proxy) = (&hub.nodes[0], Proxy::start(hub.nodes[0].mqtt_addr(), false, |_| [u64::MAX; 2]));
    let mut service = client(node);
    (0..300).for_each(|number| {
        service.publishes(retained(
            &format!("prices/{number}"),
            &format!("{:x}", crc32fast::hash(&[number as u8])),
        ))
    });
    let mut shop = hub.connected(hub.add_at("a", &format!("mqtt://{}", proxy.address)));
    client(&shop).publishes(retained("sales/total", "1"));
    let are_equal = |shop: &Process| retained_at(shop, "prices/#") == retained_at(node, "prices/#");
    awaits("all have come", 3 * PATIENCE, || are_equal(&shop) && hub.edge("a")["waiting_down"] == 0);
    assert_eq!(retained_at(node, "shops/#"), ["shops/a/sales/total 1"]);

    shop.terminate();
    shop.wait();
    proxy.bytes.store(0, Ordering::Relaxed);
    shop.restart();
    hub.awaits("a", "state", "connected");
    // The comparison begins within a second.
    std::thread::sleep(std::time::Duration::from_secs(3));
    assert!(proxy.bytes.load(Ordering::Relaxed) < 1500, "{:?} bytes", proxy.bytes);

    shop.kill();
    hub.awaits("a", "state", "away");
    for (topic, payload) in [("prices/1", "new"), ("prices/2", "")] {
        service.publishes(Publish { retain: true, ..publish(1, Q0, topic, payload) });
    }
    shop.restart();
    awaits("changes with QoS 0 have come", 3 * PATIENCE, || are_equal(&shop));
}

#[test]
#[ignore = "slow"]
fn a_lost_answer_to_an_enrolment_and_resets_within_a_large_message_cost_nothing() {
    let hub = Hub::start("resets", 1, "");
    let limits = |number| match number {
        0 => [u64::MAX, 0],
        1..5 => [20_000, u64::MAX],
        _ => [u64::MAX; 2],
    };
    let proxy = Proxy::start(hub.nodes[0].mqtt_addr(), false, limits);
    let mut service = subscriber(&hub.nodes[0], "shops/#");
    let shop = hub.add_at("a", &format!("mqtt://{}", proxy.address)).start();
    let noise: String =
        (0..20_000_u32).map(|it| format!("{:x}", crc32fast::hash(&it.to_le_bytes()))).collect();
    client(&shop).publishes(publish(1, Q1, "sales/1", &noise));
    service.stream().set_read_timeout(Some(9 * PATIENCE)).expect("above zero");
    assert!(next(&mut service) == format!("shops/a/sales/1 {noise}"));
}

#[test]
fn a_box_verifies_its_hub_through_an_http_proxy() {
    let (authority, stranger) = (Authority::new(), Authority::new());
    let identity = authority.node("hub", &["hub.invalid"], None);
    let hub = Hub::start_with("proxy", 1, "", |launch| {
        let launch = launch
            .flag("--wss", "127.0.0.1:0")
            .flag("--tls-certificate-file", &identity.certificate.to_string_lossy());
        launch.flag("--tls-key-file", &identity.key.to_string_lossy())
    });
    let proxy = Proxy::start(hub.nodes[0].listener("wss"), true, |_| [u64::MAX; 2]);
    let add = |name, authority: &Authority| {
        let launch =
            hub.add_at(name, &format!("wss://hub.invalid --ca-file {}", authority.certificate().display()));
        launch.variable("HTTPS_PROXY", &format!("http://{}", proxy.address)).variable("NO_PROXY", "")
    };
    let (shop, mut service) = (hub.connected(add("a", &authority)), subscriber(&hub.nodes[0], "shops/#"));
    client(&shop).publishes(publish(1, Q1, "sales/1", "x"));
    assert_eq!(next(&mut service), "shops/a/sales/1 x");
    add("b", &stranger).start().logs(&["certificate", "--ca-file"]);
    assert_eq!(hub.edge("b")["state"], "new");
}

#[test]
fn a_changed_grant_reaches_a_box_and_a_dead_box_has_one_will() {
    let hub = Hub::start("changed", 1, "");
    let (node, mut shop) = (&hub.nodes[0], hub.connected(hub.add("a")));
    hub.apply(&GRANT.replace("'sales/#'", "'sales/#', 'stock/#'"));
    shop.logs(&["has changed the grant"]);
    hub.awaits("a", "state", "connected");
    client(&shop).publishes(retained("stock/1", "x"));
    awaits("it arrives", 3 * PATIENCE, || retained_at(node, "shops/#") == ["shops/a/stock/1 x"]);
    let mut states = reader(node, connect(""), "$SYS/edges/+/state");
    assert_eq!(next(&mut states), "$SYS/edges/a/state 1");
    shop.kill();
    assert_eq!(next(&mut states), "$SYS/edges/a/state 0");
}

#[test]
#[ignore = "slow"]
fn a_cloned_disk_names_its_edge_and_a_new_token_ends_that() {
    let hub = Hub::start("cloned", 1, "");
    let mut shop = hub.connected(hub.add("a"));
    shop.terminate();
    shop.wait();
    let copied = Command::new("cp").args(["-a", &hub.files.path("a"), &hub.files.path("clone")]).status();
    assert!(copied.expect("it runs").success());
    shop.restart();
    let clone = support::processes::Launch::new("a").flag("--edge-token-file", &hub.files.path("a.token"));
    let _clone = clone.flag("--data-dir", &hub.files.path("clone")).start();
    hub.awaits("a", "fault", "two edge nodes have its secret");
    let address = hub.nodes[0].mqtt_addr();
    let (token, _) =
        asks(&hub.nodes[0], &format!("edges add a --grant shop --address mqtt://{address} --replace"));
    shop.kill();
    hub.files.write("a.token", &token);
    shop.restart();
    hub.awaits("a", "state", "connected");
    assert!(hub.edge("a")["fault"].is_null());
}

#[test]
#[ignore = "slow"]
fn messages_that_a_changed_grant_strands_are_announced_on_either_side() {
    let hub = Hub::start("stranded", 1, "");
    let (node, mut shop) = (&hub.nodes[0], hub.connected(hub.add("a")));
    shop.freeze();
    publish_numbers(node, "shops/a/cmd/sent", 0..2);
    shop.kill();
    hub.awaits("a", "state", "away");
    publish_numbers(node, "shops/a/cmd/queued", 0..3);
    hub.apply(&GRANT.replace("shops/", "stores/"));
    assert!(!node.matches("stores/a/cmd/1").is_empty());
    awaits("the hub announces its three", PATIENCE, || node.metric("messages_lost_total", &["grant"]) == 3.0);
    shop.restart();
    awaits("the box announces the others", PATIENCE, || shop.metric("messages_lost_total", &[]) == 2.0);
}

#[test]
#[ignore = "slow"]
fn a_new_edge_gets_nothing_of_a_revoked_one_with_its_name() {
    let mut hub = Hub::start("reused", 2, "");
    let address = format!("mqtt://{}", hub.nodes[1].mqtt_addr());
    drop(hub.connected(hub.add_at("a", &address)));
    hub.awaits("a", "state", "away");
    publish_numbers(&hub.nodes[0], "shops/a/cmd/former", 0..1);
    hub.nodes[1].kill();
    asks(&hub.nodes[0], "edges revoke a");
    let shop = hub.add_at("a", &address).start();
    let mut till = subscriber(&shop, "cmd/#");
    hub.nodes[1].restart();
    hub.awaits("a", "state", "connected");
    publish_numbers(&hub.nodes[1], "shops/a/cmd/new", 0..1);
    assert_eq!(next(&mut till), "cmd/new 0");
}

#[test]
fn a_box_does_not_start_without_its_token() {
    let hub = Hub::start("tokenless", 1, "");
    drop(hub.add("a").start());
    let (code, said) = support::processes::Launch::new("a").flag("--data-dir", &hub.files.path("a")).fails();
    assert!(code == Some(2) && said.contains("give --edge-token-file"), "{code:?}: {said}");
}

/// Starts a server that refuses one request with this status. Returns its address, and the thread that gives the head.
fn refusing(status: &'static str) -> (SocketAddr, std::thread::JoinHandle<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("bound");
    let serve = move || {
        let (mut stream, _) = listener.accept().expect("a connection");
        let lines = BufReader::new(&stream).lines().map_while(Result::ok);
        let head: Vec<_> = lines.take_while(|line| !line.is_empty()).collect();
        let answer = format!("HTTP/1.1 {status}\r\nContent-Length: 0\r\n\r\n");
        stream.write_all(answer.as_bytes()).expect("it waits");
        head.join("\n")
    };
    (address, std::thread::spawn(serve))
}

#[test]
fn a_box_never_goes_around_its_proxy_and_logs_a_refusal() {
    let (hub, authority) = (Hub::start("refusing-proxy", 1, ""), Authority::new());
    let address =
        format!("wss://{} --ca-file {}", hub.nodes[0].mqtt_addr(), authority.certificate().display());
    let start = |name, setting: &str| {
        let launch = hub.add_at(name, &address).variable("https_proxy", setting);
        ["HTTPS_PROXY", "NO_PROXY", "no_proxy"]
            .into_iter()
            .fold(launch, |it, name| it.variable(name, ""))
            .start()
    };
    let (proxy, request) = refusing("403 Forbidden");
    let refused = start("a", &format!(r"http://CORP\ann:a^b@{proxy}"));
    refused.logs(&["the proxy", "status 403"]);
    assert!(request.join().expect("no panic").contains("Proxy-Authorization: Basic Q09SUFxhbm46YV5i"));
    let mistaken = start("b", &format!("htp://ann:a^b@{proxy}"));
    mistaken.logs(&["https_proxy cannot be used"]);
    assert!(!(refused.log() + &mistaken.log()).contains("a^b"));
}

#[test]
fn the_request_for_a_web_socket_has_a_user_agent() {
    let (hub, (firewall, request)) = (Hub::start("agent", 1, ""), refusing("403 Forbidden"));
    hub.add_at("a", &format!("ws://{firewall}")).start().logs(&["WebSocket", "403"]);
    assert!(request.join().expect("no panic").to_lowercase().contains("user-agent: rumormq/"));
}
