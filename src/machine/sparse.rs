//! State that every client may have and few do. It takes a pointer's worth of memory until it is first changed.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Deref;

/// A value that is allocated at its first change. Until then it reads as [`ConstDefault::EMPTY`].
#[derive(Clone, Debug, Default)]
pub struct BoxOnWrite<T>(Option<Box<T>>);

/// A type whose default value is a constant.
pub trait ConstDefault: Default + 'static {
    /// The default value.
    const EMPTY: &'static Self;
}

impl<T: ConstDefault> BoxOnWrite<T> {
    /// Returns the value for adding to it. Allocates it if necessary.
    #[inline]
    pub fn allocate(&mut self) -> &mut T {
        self.0.get_or_insert_default()
    }

    /// Returns the value for removing from it, or `None` if it was never changed.
    #[inline]
    pub fn if_allocated(&mut self) -> Option<&mut T> {
        self.0.as_deref_mut()
    }

    /// Takes the value out, and frees its memory.
    pub fn take(&mut self) -> T {
        self.0.take().map_or_else(T::default, |value| *value)
    }
}

impl<T: ConstDefault> Deref for BoxOnWrite<T> {
    type Target = T;

    #[inline]
    fn deref(&self) -> &T {
        self.0.as_deref().unwrap_or(T::EMPTY)
    }
}

impl<A, T: FromIterator<A>> FromIterator<A> for BoxOnWrite<T> {
    fn from_iter<I: IntoIterator<Item = A>>(items: I) -> BoxOnWrite<T> {
        let mut items = items.into_iter().peekable();
        BoxOnWrite(items.peek().is_some().then(|| Box::new(items.collect())))
    }
}

impl<A: 'static> ConstDefault for Vec<A> {
    const EMPTY: &'static Self = &Vec::new();
}

impl<A: 'static> ConstDefault for VecDeque<A> {
    const EMPTY: &'static Self = &VecDeque::new();
}

impl<A: 'static> ConstDefault for BTreeSet<A> {
    const EMPTY: &'static Self = &BTreeSet::new();
}

impl<K: 'static, V: 'static> ConstDefault for BTreeMap<K, V> {
    const EMPTY: &'static Self = &BTreeMap::new();
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_value_with_content_is_allocated() {
        let mut numbers: BoxOnWrite<Vec<u8>> = (0..0).collect();
        assert!(numbers.is_empty() && numbers.if_allocated().is_none());
        numbers.allocate().push(7);
        assert_eq!(*numbers, [7]);
        assert_eq!(numbers.take(), [7]);
        assert!(numbers.if_allocated().is_none());
        assert_eq!(*(1..3).collect::<BoxOnWrite<Vec<u8>>>(), [1, 2]);
    }
}
