//! The topic filters of this node's subscribers, as elements of the replicated set. The first subscriber of a filter
//! adds its route, and the last one removes it. For a shared subscription, the route has the number of members on this
//! node.

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};
use std::time::Instant;

use hashbrown::HashTable;
use hashbrown::hash_table::Entry;
use rumormq_gossip::{Element, Node, SetId};
use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};
use rumormq_router::GroupMemberCount;
use rumormq_wire::gossip::{ROUTES_SET, SITE_DIRECTORY_SET, SITE_LOCAL_ROUTES_SET};

/// The bit that marks a sequence number as one of a site-local set: `SITE_LOCAL_ROUTES_SET` or `SITE_LOCAL_RETAINED_SET`.
pub const SITE_LOCAL_SEQUENCE_BIT: u64 = 1 << 63;

/// Returns whether the status shows a set in which a node has made `seq` changes. The sets from `SITE_DIRECTORY_SET` on are shown
/// only if they are used.
pub fn is_set_shown_in_status(set: SetId, seq: u64) -> bool {
    set.0 < SITE_DIRECTORY_SET.0 || seq > 0
}

/// The value of a route that is not for a shared subscription: one member.
const UNSHARED_ROUTE_VALUE: &[u8] = &[1];
/// The value of an unshared route that has had no subscriber with a persistent session since it was added.
const NON_PERSISTENT_ROUTE_VALUE: &[u8] = &[1, 0];

/// Counts the local subscribers of each filter. It is under the same lock as the replicated sets, so that subscribers
/// can come and go in any order.
#[derive(Debug, Default)]
pub struct LocalSubscriberCounts {
    subscribers: HashTable<FilterSubscriberCount>,
    hasher: RandomState,
    /// The published members of each shared subscription.
    groups: HashMap<SubscriptionFilter, GroupMemberCount>,
    local_topics: Vec<TopicFilter>,
}

/// The number of local subscribers of a filter. The hash is kept so that growing the table touches no filter.
#[derive(Debug)]
struct FilterSubscriberCount {
    hash: u64,
    filter: TopicFilter,
    count: u32,
    is_persistent: bool,
}

impl LocalSubscriberCounts {
    /// Creates the table of a node on which these filters stay within the site.
    pub fn new(local_topics: Vec<TopicFilter>) -> LocalSubscriberCounts {
        LocalSubscriberCounts { local_topics, ..LocalSubscriberCounts::default() }
    }

    fn route_set_for(&self, filter: &TopicFilter) -> SetId {
        if self.local_topics.iter().any(|local| local.covers(filter)) {
            SITE_LOCAL_ROUTES_SET
        } else {
            ROUTES_SET
        }
    }

    /// Adds a local subscriber. `is_persistent` says whether its session outlives its connection.
    pub fn add(&mut self, node: &mut Node, filter: &TopicFilter, is_persistent: bool, now: Instant) {
        let hash = self.hasher.hash_one(filter);
        let is_changed =
            match self.subscribers.entry(hash, |other| other.filter == *filter, |other| other.hash) {
                Entry::Occupied(mut entry) => {
                    entry.get_mut().count += 1;
                    is_persistent && !std::mem::replace(&mut entry.get_mut().is_persistent, true)
                }
                Entry::Vacant(entry) => {
                    entry.insert(FilterSubscriberCount {
                        hash,
                        filter: filter.clone(),
                        count: 1,
                        is_persistent,
                    });
                    true
                }
            };
        if is_changed {
            node.insert(
                self.route_set_for(filter),
                filter.as_str().as_bytes(),
                if is_persistent { UNSHARED_ROUTE_VALUE } else { NON_PERSISTENT_ROUTE_VALUE },
                now,
            );
        }
    }

    /// Removes a local subscriber.
    pub fn remove(&mut self, node: &mut Node, filter: &TopicFilter, now: Instant) {
        let hash = self.hasher.hash_one(filter);
        let Ok(mut entry) = self.subscribers.find_entry(hash, |other| other.filter == *filter) else {
            return;
        };
        debug_assert!(entry.get().count > 0, "a filter without subscribers is still in the table");
        entry.get_mut().count -= 1;
        if entry.get().count == 0 {
            entry.remove();
            node.remove(self.route_set_for(filter), filter.as_str().as_bytes(), now);
        }
    }

    /// Sets the number of members that a shared subscription has on this node. The caller must get it from the router
    /// while it holds the lock of this table. Then the last value is the right one, even if several tasks change
    /// members at the same time.
    pub fn set_members(
        &mut self,
        node: &mut Node,
        share: &SubscriptionFilter,
        members: GroupMemberCount,
        now: Instant,
    ) {
        let key = share.to_string();
        if members.connected == 0 && members.offline == 0 {
            if self.groups.remove(share).is_some() {
                node.remove(self.route_set_for(&share.filter), key.as_bytes(), now);
            }
        } else if self.groups.insert(share.clone(), members) != Some(members) {
            let value = encode_member_count(members);
            node.insert(self.route_set_for(&share.filter), key.as_bytes(), &value, now);
        }
    }

    /// Returns the sequence number of the filter's route, whichever subscriber created it. The filter is routed when
    /// every peer has applied this number. For a route that stays within the site, it is [`SITE_LOCAL_SEQUENCE_BIT`].
    pub fn route(&self, node: &Node, filter: &SubscriptionFilter) -> Option<u64> {
        if self.route_set_for(&filter.filter) == SITE_LOCAL_ROUTES_SET {
            return Some(SITE_LOCAL_SEQUENCE_BIT);
        }
        match &filter.share {
            None => node.dot(ROUTES_SET, filter.filter.as_str().as_bytes()),
            Some(_) => node.dot(ROUTES_SET, filter.to_string().as_bytes()),
        }
    }
}

/// Returns whether a route is one for plain subscribers whose sessions all end with their connection.
pub fn is_non_persistent_route(route: &Element) -> bool {
    route.value() == NON_PERSISTENT_ROUTE_VALUE && !route.key().starts_with(b"$share/")
}

/// Returns the filter that the key of a route stands for, or `None` if a peer of a later version has keys of another
/// kind.
pub fn decode_route_key(key: &[u8]) -> Option<SubscriptionFilter> {
    SubscriptionFilter::parse(std::str::from_utf8(key).ok()?).ok()
}

/// Returns the number of members in a route for a shared subscription, or `None` for other routes.
pub fn shared_route_member_count(key: &str, value: &[u8]) -> Option<u32> {
    key.starts_with("$share/").then(|| decode_member_count(value).total())
}

/// Returns the members in a route for a shared subscription. An invalid value from a peer counts as no members.
pub fn decode_member_count(value: &[u8]) -> GroupMemberCount {
    let Ok((members, rest)) = postcard::take_from_bytes::<GroupMemberCount>(value) else {
        return GroupMemberCount::default();
    };
    GroupMemberCount { restricted: postcard::from_bytes(rest).unwrap_or_default(), ..members }
}

/// Encodes the members of a shared subscription. The number of restricted members follows the fields that earlier
/// versions read, and only if there are any.
fn encode_member_count(members: GroupMemberCount) -> Vec<u8> {
    // Writing to memory does not fail.
    match members.restricted {
        (0, 0) => postcard::to_vec(&members),
        restricted => postcard::to_vec(&(&members, restricted)),
    }
    .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn earlier_versions_understand_what_is_said_of_members() {
        let members = GroupMemberCount { connected: 300, offline: 2, since_ms: 1 << 40, restricted: (0, 0) };
        let restricted = GroupMemberCount { restricted: (299, 1), ..members };
        assert_eq!(encode_member_count(members), postcard::to_vec(&members).expect("bytes"), "as ever");
        for told in [members, restricted] {
            let value = encode_member_count(told);
            assert_eq!(decode_member_count(&value), told);
            assert_eq!(postcard::from_bytes::<GroupMemberCount>(&value).expect("members"), members);
        }
    }
}
