//! The fuzz targets of this crate. `rumormq::fuzz` describes them.

use std::collections::BTreeSet;

use rumormq_mqtt::topic::{SubscriptionFilter, Topic, TopicFilter};

use crate::{MatchOptions, PeerIndex, PeerSet, Router};

/// A function with its name. The folder `fuzz/corpus` has one of this name.
pub type FuzzTarget = (&'static str, fn(&[u8]));

/// All functions.
pub const TARGETS: &[FuzzTarget] = &[("router", router)];

/// Compares the trie with a list. Each line is a topic, or a sign and a filter that is added or removed: `+` and `-` for a
/// subscriber, `(` and `)` for one peer, `[` and `]` for another.
fn router(data: &[u8]) {
    let Ok(text) = std::str::from_utf8(data) else { return };
    let (router, mut list) = (Router::<u32>::new(), BTreeSet::<(TopicFilter, Option<PeerIndex>)>::new());
    let subscription = MatchOptions {
        qos: rumormq_mqtt::codec::packet::QoS::AtMostOnce,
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
#[path = "../../fuzz/replay.rs"]
mod replay;
