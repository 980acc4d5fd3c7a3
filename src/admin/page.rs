//! Pages of long lists.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use rumormq_mqtt::topic::TopicFilter;
use serde::{Deserialize, Serialize};

use super::cursor::PageCursor;
use super::view::{
    BanView, BansPage, ClientView, ClientsPage, Missing, RetainedPage, RetainedView, RouteView, RoutesPage,
    SlowSubscriberView, SlowSubscribersPage, SubscriptionView, SubscriptionsPage, UserDetailsPage,
    UserDetailsView, UserView, UsersPage,
};

/// Entries on a page if the request does not say.
pub const DEFAULT_LIMIT: usize = 100;
/// Most entries on a page.
pub const MAX_LIMIT: usize = 1000;

/// The requested part of a list. Lists are sorted bytewise by the keys of their entries.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PageRange {
    /// Only entries after this key.
    pub after: Option<String>,
    /// Most entries on the page, at least one.
    pub limit: usize,
}

impl Default for PageRange {
    /// Returns the first page.
    fn default() -> Self {
        PageRange { after: None, limit: DEFAULT_LIMIT }
    }
}

/// Returns the cursor of the page that follows the entry with this key.
pub fn next_page(last: &str) -> String {
    PageCursor(last.to_owned()).encode()
}

/// Collects the first entries of a part from all entries, which may come in any order. It keeps only as many as are
/// needed.
#[derive(Debug)]
pub struct FirstEntries<T> {
    part: PageRange,
    entries: BTreeMap<String, T>,
}

impl<T> FirstEntries<T> {
    /// Creates a collector without entries.
    pub fn of(part: &PageRange) -> FirstEntries<T> {
        FirstEntries { part: part.clone(), entries: BTreeMap::new() }
    }

    /// Returns whether an entry with this key can be on the page, as far as is known by now. So entries that cannot be
    /// need not be created.
    pub fn admits(&self, key: &str) -> bool {
        // One additional entry shows that there is a next page.
        self.part.after.as_deref().is_none_or(|after| key > after)
            && (self.entries.len() <= self.part.limit.max(1)
                || self.entries.last_key_value().is_some_and(|(last, _)| key <= last.as_str()))
    }

    /// Returns whether more entries are of use, if they come in order.
    pub fn flow(&self) -> ControlFlow<()> {
        match self.entries.len() > self.part.limit.max(1) {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        }
    }

    /// Returns the number of entries that are kept: at most one more than fits on the page.
    #[cfg(test)]
    pub fn kept(&self) -> usize {
        self.entries.len()
    }

    /// Adds an entry. It replaces an earlier one with the same key.
    pub fn insert(&mut self, key: String, entry: T) {
        if self.admits(&key) {
            self.entries.insert(key, entry);
            if self.entries.len() > self.part.limit.max(1) + 1 {
                self.entries.pop_last();
            }
        }
    }

    /// Returns the entry with this key, if it is kept.
    pub fn get_mut(&mut self, key: &str) -> Option<&mut T> {
        self.entries.get_mut(key)
    }

    /// Returns the page, and the key after which the next page begins, if there is one.
    pub fn into_page(mut self) -> (Vec<T>, Option<String>) {
        let more = self.entries.len() > self.part.limit.max(1) && self.entries.pop_last().is_some();
        let next =
            self.entries.last_key_value().filter(|_| more).map(|(last, _)| PageCursor(last.clone()).encode());
        (self.entries.into_values().collect(), next)
    }
}

/// A page of one of the lists.
pub trait ListPage {
    /// An entry of the list.
    type Entry;
    /// Creates a page. The list of a single node has no place for `missing`.
    fn from_parts(entries: Vec<Self::Entry>, next: Option<String>, missing: Vec<Missing>) -> Self;
    /// Returns the entries, the cursor of the next page, and the nodes that have not answered.
    fn into_parts(self) -> (Vec<Self::Entry>, Option<String>, Vec<Missing>);
}

/// Implements [`ListPage`] from the fields that a page has beside `next`.
macro_rules! list_pages {
    ($($page:ident { $entries:ident: $entry:ty $(, $missing:ident)? })*) => {$(
        impl ListPage for $page {
            type Entry = $entry;

            fn from_parts($entries: Vec<$entry>, next: Option<String>, _missing: Vec<Missing>) -> $page {
                $page { $entries, next, $($missing: _missing)? }
            }

            fn into_parts(self) -> (Vec<$entry>, Option<String>, Vec<Missing>) {
                (self.$entries, self.next, None$(.or(Some(self.$missing)))?.unwrap_or_default())
            }
        }

        impl From<FirstEntries<$entry>> for $page {
            fn from(first: FirstEntries<$entry>) -> $page {
                let (entries, next) = first.into_page();
                $page::from_parts(entries, next, Vec::new())
            }
        }
    )*};
}

list_pages! {
    RoutesPage { routes: RouteView }
    RetainedPage { retained: RetainedView }
    BansPage { bans: BanView }
    UsersPage { users: UserView }
    UserDetailsPage { users: UserDetailsView }
    ClientsPage { clients: ClientView, missing }
    SubscriptionsPage { subscriptions: SubscriptionView, missing }
    SlowSubscribersPage { slow_subscribers: SlowSubscriberView, missing }
}

/// The requested routes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RoutesQuery {
    /// Only this filter.
    pub filter: Option<String>,
    /// Only filters that this node wants.
    pub node: Option<String>,
    /// Whether to list the filters of nodes that are away, for which publishes wait, instead of those of live nodes.
    pub away: bool,
    /// The part of the list.
    pub part: PageRange,
}

impl RoutesQuery {
    /// Returns whether a route with this filter can be on the page. So the nodes of other filters need not be looked
    /// up.
    pub fn admits(&self, filter: &str) -> bool {
        self.filter.as_deref().is_none_or(|wanted| wanted == filter)
    }

    /// Returns the page from all routes. Each filter is given once, in any order.
    pub fn page(&self, routes: impl IntoIterator<Item = RouteView>) -> RoutesPage {
        let mut first = FirstEntries::of(&self.part);
        for route in routes {
            let wanted = self.node.as_ref().is_none_or(|node| route.nodes.contains(node));
            if wanted && self.admits(&route.filter) {
                first.insert(route.filter.clone(), route);
            }
        }
        first.into()
    }
}

/// The requested retained messages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RetainedQuery {
    /// Only topics that this filter matches. Without a filter, all topics.
    pub filter: Option<TopicFilter>,
    /// The part of the list.
    pub part: PageRange,
}

/// The requested clients.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientsQuery {
    /// Only identifiers that begin with this text.
    pub prefix: Option<String>,
    /// Only clients of this user.
    pub username: Option<String>,
    /// Only clients with a connection, or only clients without one.
    pub connected: Option<bool>,
    /// The part of the list.
    pub part: PageRange,
}

/// The requested slow subscribers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SlowQuery {
    /// Only clients that take at least this many milliseconds. By default the node's setting, or a second.
    pub threshold_ms: Option<u64>,
    /// The part of the list.
    pub part: PageRange,
}

/// The requested subscriptions. [`SubscriptionsQuery::key`] makes their keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SubscriptionsQuery {
    /// Only subscriptions of this client.
    pub client: Option<String>,
    /// Only subscriptions to this filter, as it was subscribed to.
    pub filter: Option<String>,
    /// The part of the list.
    pub part: PageRange,
}

impl SubscriptionsQuery {
    /// Returns the key of a subscription: the client, then the filter. Neither contains the character between them.
    pub fn key(client: &str, filter: &str) -> String {
        format!("{client}\0{filter}")
    }

    /// Returns the client in a key.
    pub fn client_of(key: &str) -> Option<&str> {
        key.split_once('\0').map(|(client, _)| client)
    }
}
