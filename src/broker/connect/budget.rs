//! Limits the memory that many connections use together.

use std::sync::atomic::{AtomicUsize, Ordering};

/// A memory limit that many connections share, with the bytes that they use now.
#[derive(Debug)]
pub struct ConnectMemoryBudget {
    held: AtomicUsize,
    max: usize,
}

impl ConnectMemoryBudget {
    /// Creates a budget of `max` bytes.
    pub fn new(max: usize) -> ConnectMemoryBudget {
        ConnectMemoryBudget { held: AtomicUsize::new(0), max }
    }

    /// Changes the number of bytes that a caller uses from `from` to `to`. Returns `false` and changes nothing if that
    /// would exceed the budget.
    #[must_use]
    pub fn change(&self, from: usize, to: usize) -> bool {
        if to <= from {
            self.held.fetch_sub(from - to, Ordering::Relaxed);
            return true;
        }
        let before = self.held.fetch_add(to - from, Ordering::Relaxed);
        let fits = before + (to - from) <= self.max;
        if !fits {
            self.held.fetch_sub(to - from, Ordering::Relaxed);
        }
        fits
    }

    /// Returns the number of bytes in use.
    pub fn held(&self) -> usize {
        self.held.load(Ordering::Relaxed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn held_bytes_stay_within_the_budget() {
        let budget = ConnectMemoryBudget::new(10);
        assert!(budget.change(0, 6) && budget.change(0, 4));
        assert!(!budget.change(4, 5) && budget.held() == 10);
        assert!(budget.change(6, 0) && budget.change(4, 10));
        assert!(budget.change(10, 0) && budget.held() == 0);
    }
}
