//! The fuzz targets of this crate. `rumormq::fuzz` describes them.

mod other_codec;

use std::collections::BTreeSet;

use crate::access::acl::Acl;
use crate::access::actions::TopicActionSet;
use crate::access::origin::ClientConnectionInfo;
use crate::access::password::file::PasswordFile;
use crate::access::pattern::AclSubject;
use crate::codec::packet::{Packet, ProtocolVersion};
use crate::codec::{decode, encode};
use crate::router::{MatchOptions, PeerIndex, PeerSet, Router};
use crate::topic::{SubscriptionFilter, Topic, TopicFilter};

/// A function with its name. The folder `fuzz/corpus` has one of this name.
pub type FuzzTarget = (&'static str, fn(&[u8]));

/// All functions.
pub const TARGETS: &[FuzzTarget] = &[
    ("acl", acl),
    ("packet", packet),
    ("password_file", password_file),
    ("router", router),
    ("rule", crate::rules::fuzz),
    ("session", crate::session::fuzz::fuzz),
    ("sparkplug", crate::sparkplug::fuzz),
    ("text_file", crate::text_file::fuzz),
];

/// Decodes a packet, compares it with the result of another codec, and encodes and decodes it again. The
/// first byte is the version.
fn packet(data: &[u8]) {
    let Some((version, frame)) = data.split_first() else { return };
    let version = if version & 1 == 0 { ProtocolVersion::V311 } else { ProtocolVersion::V500 };
    let Ok(packet) = decode(frame, version) else { return };
    // CONNECT states its own version.
    let version = if let Packet::Connect(connect) = &packet { connect.version } else { version };
    let mut again = Vec::new();
    encode(&packet, version, u32::MAX, &mut again).expect("what was decoded can be encoded");
    for frame in [frame, &again] {
        other_codec::assert_agrees(&packet, frame, version);
    }
    assert_eq!(decode(&again, version), Ok(packet));
}

/// Reads an ACL file. A topic that may be read may also be subscribed to.
fn acl(data: &[u8]) {
    let Ok(text) = std::str::from_utf8(data) else { return };
    let Ok(acl) = Acl::parse(text) else { return };
    for username in [None, Some("u")] {
        let subject = AclSubject { username, client_id: "c", conditional: &[] };
        let origin =
            ClientConnectionInfo { address: "10.0.0.1".parse().ok(), certificate: Some("a b".into()) };
        let conditional = acl.conditional(subject, &["r".into()], Some(&origin));
        let subject = AclSubject { conditional: &conditional, ..subject };
        for name in ["a", "a/b", "c/u"] {
            let (topic, filter) =
                (Topic::new(name).expect("a topic"), TopicFilter::parse(name).expect("a filter"));
            let _ = acl.check_publish(subject, topic, TopicActionSet::publish(1, true));
            assert_eq!(
                acl.check_delivery(subject, topic, &filter, 1).is_ok(),
                acl.check_subscribe(subject, &filter, 1, usize::MAX).is_ok(),
                "{name}"
            );
        }
    }
}

fn password_file(data: &[u8]) {
    let Ok(text) = std::str::from_utf8(data) else { return };
    if let Ok(file) = PasswordFile::parse(text) {
        let _ = file.user("u");
    }
    let _ = crate::access::password::file::replace_user_verifiers(text, "u", &[]);
}

/// Compares the trie with a list. Each line is a topic, or a sign and a filter that is added or removed: `+` and `-` for a
/// subscriber, `(` and `)` for one peer, `[` and `]` for another.
fn router(data: &[u8]) {
    let Ok(text) = std::str::from_utf8(data) else { return };
    let (router, mut list) = (Router::<u32>::new(), BTreeSet::<(TopicFilter, Option<PeerIndex>)>::new());
    let subscription = MatchOptions {
        qos: crate::codec::packet::QoS::AtMostOnce,
        no_local: false,
        retain_as_published: false,
        identifier: None,
        restricted: false,
        is_prefixed: false,
        corrected_after: 0,
    };
    for line in text.lines() {
        if let Some(sign) = "+-()[]".chars().position(|sign| line.starts_with(sign)) {
            let Ok(SubscriptionFilter { share: None, filter }) = SubscriptionFilter::parse(&line[1..]) else {
                continue;
            };
            let (adds, peer) = (sign % 2 == 0, (sign / 2).checked_sub(1).and_then(PeerIndex::new));
            let changed = match (adds, peer) {
                (true, None) => router.subscribe(&filter, 1, subscription),
                (false, None) => router.unsubscribe(&filter, &1),
                (true, Some(peer)) => router.insert_route(&filter, peer),
                (false, Some(peer)) => router.remove_route(&filter, peer),
            };
            assert_eq!(
                changed,
                if adds { list.insert((filter, peer)) } else { list.remove(&(filter, peer)) }
            );
        } else if let Ok(topic) = Topic::new(line) {
            let receivers = || list.iter().filter(|(filter, _)| filter.matches(topic)).map(|(_, peer)| *peer);
            let matched = router.matches(topic, None);
            assert_eq!(!matched.locals.is_empty(), receivers().any(|peer| peer.is_none()), "{line}");
            assert_eq!(matched.peers, receivers().flatten().collect::<PeerSet>(), "{line}");
        }
        let filters: BTreeSet<&TopicFilter> = list.iter().map(|(filter, _)| filter).collect();
        assert_eq!(router.filter_count(), filters.len());
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn what_was_found_before_does_no_harm() {
        for (name, run) in super::TARGETS {
            let folder =
                std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../fuzz/corpus").join(name);
            let files = Vec::from_iter(
                std::fs::read_dir(folder).expect("a corpus").map(|it| it.expect("a file").path()),
            );
            assert!(!files.is_empty(), "{name} has no corpus");
            for file in files {
                println!("{}", file.display());
                run(&std::fs::read(file).expect("a readable file"));
            }
        }
    }
}
