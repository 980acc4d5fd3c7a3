//! Counts times. Percentiles are exact to 1 %.

use std::time::Duration;

/// Counts of durations. It grows with the longest one, by 1 KiB for each power of two.
#[derive(Clone, Debug)]
pub struct Histogram {
    micros: hdrhistogram::Histogram<u64>,
    /// The library knows the longest time only by its bucket.
    max_us: u64,
}

impl Default for Histogram {
    fn default() -> Histogram {
        Histogram { micros: hdrhistogram::Histogram::new(2).expect("it has up to five digits"), max_us: 0 }
    }
}

impl Histogram {
    /// Counts a duration, in whole microseconds.
    #[inline]
    pub fn record(&mut self, time: Duration) {
        let micros = u64::try_from(time.as_nanos()).unwrap_or(u64::MAX) / 1000;
        self.micros.record(micros).expect("it grows to any value");
        self.max_us = self.max_us.max(micros);
    }

    /// Adds the counts of another histogram.
    pub fn add(&mut self, other: &Histogram) {
        self.micros += &other.micros;
        self.max_us = self.max_us.max(other.max_us);
    }

    /// Returns the counts since this histogram was equal to `before`. The longest time is then only known by its
    /// bucket.
    #[must_use]
    pub fn since(&self, before: &Histogram) -> Histogram {
        let mut micros = self.micros.clone();
        if micros.subtract(&before.micros).is_err() {
            micros.reset();
        }
        Histogram { max_us: micros.max().min(self.max_us), micros }
    }

    /// Returns the number of durations.
    pub fn count(&self) -> u64 {
        self.micros.len()
    }

    /// Returns the longest duration.
    pub fn max(&self) -> Option<Duration> {
        self.percentile(1.0)
    }

    /// Returns the time within which this share (of 1) of all durations are. It is at most 1 % longer than the true
    /// value, and never shorter.
    pub fn percentile(&self, share: f64) -> Option<Duration> {
        (self.count() > 0)
            .then(|| Duration::from_micros(self.micros.value_at_quantile(share).min(self.max_us)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_time_is_counted() {
        let (mut one, mut other) = (Histogram::default(), Histogram::default());
        one.record(Duration::ZERO);
        other.record(Duration::MAX);
        one.add(&other);
        assert_eq!((one.count(), one.percentile(0.5), one.max()), (2, Some(Duration::ZERO), other.max()));
        assert_eq!(one.since(&one).max(), None);
    }

    #[test]
    fn percentiles_are_those_of_the_sorted_list() {
        let mut histogram = Histogram::default();
        assert_eq!(histogram.percentile(0.5), None);
        (1..=10_000).for_each(|micros| histogram.record(Duration::from_micros(micros)));
        for (share, expected) in [(0.5, 5_000), (0.99, 9_900), (0.999, 9_990), (1.0, 10_000), (0.0, 1)] {
            let micros = histogram.percentile(share).unwrap().as_micros();
            assert!((expected..=expected * 101 / 100).contains(&micros), "{share}: {micros}");
        }
        assert_eq!(histogram.max(), Some(Duration::from_millis(10)));
    }

    #[test]
    fn sums_and_differences_are_of_the_counts() {
        let mut one = Histogram::default();
        one.record(Duration::from_micros(10));
        let before = one.clone();
        let mut other = Histogram::default();
        (0..3).for_each(|_| other.record(Duration::from_millis(5)));
        one.add(&other);
        assert_eq!(one.count(), 4);
        let since = one.since(&before);
        assert_eq!(since.count(), 3);
        assert_eq!(since.percentile(0.01), since.percentile(1.0));
        assert_eq!(one.percentile(0.25), Some(Duration::from_micros(10)));
    }
}
