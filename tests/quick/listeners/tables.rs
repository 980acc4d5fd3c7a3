//! Listeners with certificates of their own, on a node that runs in the test's process.

use std::net::SocketAddr;

use rumormq::codec::packet::Packet;
use rumormq::config::{Config, ListenerConfig, ListenerProtocol};
use rumormq::node::Node;
use support::certificates::{Authority, Identity};
use support::client::{Client, Q1, V500, connect, publish, tcp};
use support::node::runtime;

use crate::listeners::transport::{TLS_1_2, tls_client, tls_stream};

#[test]
fn each_listener_has_its_own_certificates() {
    let (public, internal, devices) = (Authority::new(), Authority::new(), Authority::new());
    let any_port = "127.0.0.1:0".parse().expect("an address");
    let listener = |name: &str, authority: &Authority, client_ca: Option<&Authority>| {
        let Identity { certificate, key } = authority.server();
        let mut listener = ListenerConfig::new(name, ListenerProtocol::Mqtts, any_port);
        let files = [("tls_certificate_file", Some(certificate)), ("tls_key_file", Some(key))];
        for (setting, path) in
            files.into_iter().chain([("tls_client_ca_file", client_ca.map(Authority::certificate))])
        {
            if let Some(path) = path {
                listener.set(setting, path.to_str().expect("text")).expect("a setting of listeners");
            }
        }
        listener
    };
    let tables = vec![listener("public", &public, None), listener("internal", &internal, Some(&devices))];
    let config = Config { listener: tables, ..Config::local("n1").expect("a name") };
    let node = runtime().block_on(Node::start(config)).expect("it starts");
    let client = |listener: &str, trusted: &Authority, identity: Option<&Identity>| {
        // Programs of the first release use this type.
        let listeners: &[(&'static str, SocketAddr)] = node.client_listeners();
        let (_, address) = listeners.iter().find(|(name, _)| *name == listener).expect("it is on");
        Client::over(tls_stream(tcp(*address), tls_client(trusted, identity, &[TLS_1_2])), V500)
    };
    let device = devices.client("device-1");
    for (listener, trusted, identity) in [("public", &public, None), ("internal", &internal, Some(&device))] {
        let mut client = client(listener, trusted, identity);
        client.sends(Packet::Connect(Box::new(connect(listener))));
        client.gets("CONNACK 0x00");
        client.publishes(publish(1, Q1, "t", "m"));
    }
    let refused = |mut client: Client<_>| client.try_sends(Packet::Connect(Box::new(connect("c")))).is_err();
    assert!(refused(client("public", &internal, None)), "the certificate of another listener");
    assert!(refused(client("internal", &internal, None)), "no certificate");
    runtime().block_on(node.stop());
}
