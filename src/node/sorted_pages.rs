//! Lists of many entries in the order of their names, which are read page by page.
//!
//! The entries are stored in no order, so finding the next few of a million takes a search of all. Each search finds a
//! window of many pages. So a reader who goes through the pages causes one search for each window, and not for each
//! page.

use std::ops::ControlFlow;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::admin::MAX_LIMIT;

/// Most entries of a window. The window keeps references to them, until another list is begun.
const PAGINATION_WINDOW_ENTRIES_MAX: usize = 1 << 16;

/// The window of the last search. `C` is an entry, and `Q` is the query, by which lists differ in more than order.
#[derive(Debug)]
pub(super) struct SortedPaginationCache<Q, C> {
    /// The lock guards only the reference, and is not held during a search.
    window: Mutex<Option<Arc<PaginationWindow<Q, C>>>>,
    size: usize,
}

/// Consecutive entries.
#[derive(Debug)]
struct PaginationWindow<Q, C> {
    query: Q,
    /// The name that precedes the entries; `None` if they are the first.
    after: Option<String>,
    entries: Vec<C>,
    /// Whether more entries follow.
    more: bool,
}

/// An entry with a name.
pub(super) trait NamedEntry {
    /// Returns the name.
    fn name(&self) -> &str;
}

impl<Q, C> Default for SortedPaginationCache<Q, C> {
    fn default() -> Self {
        SortedPaginationCache { window: Mutex::default(), size: PAGINATION_WINDOW_ENTRIES_MAX }
    }
}

impl<Q: Clone + PartialEq, C: NamedEntry> SortedPaginationCache<Q, C> {
    /// Calls `take` for the entries after `after`, in order, until it says that this is enough. `all` returns all
    /// entries in any order, and `wanted` says which of them belong to `query`. An entry that exists from before the
    /// first page, which follows `None`, until after the last one is on one of the pages.
    pub(super) fn walk<I: Iterator<Item = C>>(
        &self,
        query: &Q,
        after: Option<&str>,
        all: impl Fn() -> I,
        wanted: impl Fn(&C) -> bool,
        mut take: impl FnMut(&C) -> ControlFlow<()>,
    ) {
        let find = |after: Option<&str>| {
            let is_behind = |entry: &C| after.is_none_or(|after| entry.name() > after);
            first_entries_by_name(all().filter(|entry| is_behind(entry) && wanted(entry)), self.size)
        };
        let mut after = after.map(str::to_owned);
        loop {
            let window = self.window(query, after.as_deref(), find);
            let seen = |entry: &C| after.as_deref().is_some_and(|after| entry.name() <= after);
            let first = window.entries.partition_point(seen);
            if window.entries[first..].iter().try_for_each(&mut take).is_break() {
                return;
            }
            match window.entries.last() {
                Some(last) if window.more => after = Some(last.name().to_owned()),
                _ => return,
            }
        }
    }

    /// Returns a window that continues after `after`. If there is none, `find` searches it.
    fn window(
        &self,
        query: &Q,
        after: Option<&str>,
        find: impl Fn(Option<&str>) -> (Vec<C>, bool),
    ) -> Arc<PaginationWindow<Q, C>> {
        // A reader who begins the list wants to see new entries.
        if let (Some(window), Some(after)) = (self.window.lock().clone(), after)
            && window.query == *query
            && window.covers_entries_after(after)
        {
            return window;
        }
        let (entries, more) = find(after);
        let after = after.map(str::to_owned);
        let window = Arc::new(PaginationWindow { query: query.clone(), after, entries, more });
        // If everything fits on a page, the window is not needed again.
        *self.window.lock() = (window.entries.len() > MAX_LIMIT.min(self.size - 1)).then(|| window.clone());
        window
    }
}

impl<Q, C: NamedEntry> PaginationWindow<Q, C> {
    fn covers_entries_after(&self, after: &str) -> bool {
        let begins = self.after.as_deref().is_none_or(|begin| begin <= after);
        begins && (!self.more || self.entries.last().is_some_and(|last| after < last.name()))
    }
}

/// Returns the first entries, sorted, and whether there are more. At most twice `size` are held meanwhile.
fn first_entries_by_name<C: NamedEntry>(entries: impl Iterator<Item = C>, size: usize) -> (Vec<C>, bool) {
    let (mut first, mut more) = (Vec::new(), false);
    for entry in entries {
        first.push(entry);
        if first.len() == 2 * size {
            first.select_nth_unstable_by(size, |a, b| a.name().cmp(b.name()));
            first.truncate(size);
            more = true;
        }
    }
    first.sort_unstable_by(|a, b| a.name().cmp(b.name()));
    more |= first.len() > size;
    first.truncate(size);
    (first, more)
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    impl NamedEntry for String {
        fn name(&self) -> &str {
            self
        }
    }

    /// Returns all pages, one after the other. `meanwhile` runs before each of them.
    fn pages(
        roll: &SortedPaginationCache<u8, String>,
        query: u8,
        limit: usize,
        all: impl Fn() -> Vec<String>,
        mut meanwhile: impl FnMut(),
    ) -> Vec<String> {
        let (mut seen, mut after): (Vec<String>, Option<String>) = (Vec::new(), None);
        loop {
            meanwhile();
            let mut page: Vec<String> = Vec::new();
            roll.walk(
                &query,
                after.as_deref(),
                || all().into_iter(),
                |_| true,
                |entry| {
                    page.push(entry.clone());
                    if page.len() == limit { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
                },
            );
            let Some(last) = page.last() else { return seen };
            after = Some(last.clone());
            seen.extend(page);
        }
    }

    proptest! {
        /// Other readers, of the same list or of another, change nothing. An entry that stays is found; an entry that
        /// comes or goes may be.
        #[test]
        fn the_pages_are_the_list(
            stay in prop::collection::btree_set("[a-d]{1,3}", 0..40),
            come in prop::collection::vec("[a-d]{1,3}", 0..20),
            limit in 1..6_usize,
            size in 1..20_usize,
        ) {
            let roll = SortedPaginationCache { window: Mutex::default(), size };
            let here = Cell::new(0);
            let all = || -> Vec<String> { stay.iter().chain(&come[..here.get()]).rev().cloned().collect() };
            let mut others = 0;
            let seen = pages(&roll, 1, limit, || all().into_iter().collect::<BTreeSet<_>>().into_iter().collect(), || {
                here.set((here.get() + 1).min(come.len()));
                others += 1;
                if others % 3 == 0 {
                    let _ = pages(&roll, u8::try_from(others % 2).unwrap(), 2, || stay.iter().cloned().collect(), || {});
                }
            });
            prop_assert!(seen.is_sorted_by(|a, b| a < b), "{seen:?}");
            let seen: BTreeSet<String> = seen.into_iter().collect();
            prop_assert!(seen.is_superset(&stay));
            prop_assert!(seen.iter().all(|name| stay.contains(name) || come.contains(name)));
        }
    }

    #[test]
    fn a_window_is_looked_for_once() {
        let roll = SortedPaginationCache { window: Mutex::default(), size: 100 };
        let looks = Cell::new(0);
        let names: Vec<String> = (0..1000).map(|number| format!("{number:04}")).collect();
        let all = || {
            looks.set(looks.get() + 1);
            names.iter().rev().cloned().collect()
        };
        assert_eq!(pages(&roll, 1, 10, all, || {}), names);
        assert_eq!(looks.get(), 10, "looks for 100 pages");
    }
}
