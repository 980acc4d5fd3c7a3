use std::time::{Duration, Instant};

use rumormq_gossip::{Incarnation, IncarnationId, NodeName};

use super::dialing::{SiteDialTarget, SiteDialer};
use super::directory::{
    NodeSiteAndAddress, SiteDirectory, SiteDirectoryNodeEntry, SiteMemberState, WanLinkEntry,
};
use super::topology::remote_site_members;

fn node(site: usize, number: usize) -> IncarnationId {
    IncarnationId {
        name: NodeName::parse(&format!("s{site}n{number}@h")).unwrap(),
        incarnation: Incarnation(1),
    }
}

/// Returns sites of this size. The first node of each has a WAN link of 100 ms to the first of the next.
fn chain(sites: usize, size: usize) -> SiteDirectory {
    let entry = |site: usize, number: usize| {
        let address = ([127, 0, 0, 1], 1).into();
        let mut entry = SiteDirectoryNodeEntry::new(NodeSiteAndAddress {
            site: format!("s{site}").into(),
            host: "h:1".into(),
            address,
            empty_sets: Vec::new(),
        });
        if number == 0 {
            let others = [site.wrapping_sub(1), site + 1].into_iter().filter(|other| *other < sites);
            entry.wan_links = others
                .map(|other| (node(other, 0), WanLinkEntry { id: (site + other) as u64, round_trip_ms: 100 }))
                .collect();
            entry.sees = (1..size).map(|number| (node(site, number), SiteMemberState::Live)).collect();
        }
        (node(site, number), entry)
    };
    (0..sites).flat_map(|site| (0..size).map(move |number| entry(site, number))).collect()
}

#[test]
fn a_thousand_nodes_in_four_sites_are_reached_until_a_line_in_between_ends() {
    let mut directory = chain(4, 250);
    let reached = |directory: &SiteDirectory| {
        let far = remote_site_members(directory, &"s0".into(), [&node(0, 0)].into_iter());
        let routes: Vec<_> = far.values().filter_map(|member| member.route.as_ref()).collect();
        (far.len(), routes.len(), routes.iter().map(|route| route.round_trip.as_millis()).max())
    };
    assert_eq!(reached(&directory), (750, 750, Some(300)));
    directory.get_mut(&node(1, 0)).unwrap().wan_links.remove(&node(2, 0));
    assert_eq!(reached(&directory), (750, 250, Some(100)));
}

#[test]
fn an_entry_is_read_as_it_was_written() {
    let entry = chain(2, 3).remove(&node(0, 0)).unwrap();
    assert_eq!(
        SiteDirectoryNodeEntry::read(entry.elements().iter().map(|(key, value)| (&key[..], &value[..]))),
        Some(entry)
    );
}

#[test]
fn a_site_that_is_reached_through_a_third_is_dialled_once_at_each_address() {
    let (mut dialer, began, addresses) =
        (SiteDialer::default(), Instant::now(), ["a:1".to_owned(), "b:1".to_owned()]);
    let target = SiteDialTarget {
        addresses: &addresses,
        has_wan_link: false,
        is_reached: true,
        rank: 0,
        is_second: false,
    };
    let attempt = |now| dialer.poll(target, now).inspect(|_| dialer.handle_attempt_ended(now));
    let dialled: Vec<_> =
        (0..3600).map(|secs| began + Duration::from_secs(secs)).filter_map(attempt).collect();
    assert_eq!(dialled, ["a:1", "b:1"]);
}
