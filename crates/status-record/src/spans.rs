//! Sets of moments.

use std::ops::Range;

/// The end of what has not ended.
pub const OPEN: u64 = u64::MAX;

/// Sorted spans that are not empty and do not touch. Collecting spans gives their union.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Spans(Vec<Range<u64>>);

impl FromIterator<Range<u64>> for Spans {
    fn from_iter<I: IntoIterator<Item = Range<u64>>>(spans: I) -> Self {
        Self::union(spans.into_iter().collect())
    }
}

impl IntoIterator for Spans {
    type Item = Range<u64>;
    type IntoIter = std::vec::IntoIter<Range<u64>>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl Spans {
    fn union(mut spans: Vec<Range<u64>>) -> Self {
        spans.retain(|span| !span.is_empty());
        failover::sort::by_key(&mut spans, |span| span.start);

        let mut united: Vec<Range<u64>> = Vec::new();
        for span in spans {
            match united.last_mut() {
                Some(last) if span.start <= last.end => last.end = last.end.max(span.end),
                _ => united.push(span),
            }
        }
        Self(united)
    }

    pub fn iter(&self) -> impl Iterator<Item = Range<u64>> {
        self.0.iter().cloned()
    }

    /// Returns the parts within `window`.
    pub fn within(&self, window: Range<u64>) -> impl Iterator<Item = Range<u64>> {
        let later = self.0[self.0.partition_point(|span| span.end <= window.start)..].iter();
        later
            .take_while(move |span| span.start < window.end)
            .map(move |span| span.start.max(window.start)..span.end.min(window.end))
    }

    pub fn overlaps(&self, span: Range<u64>) -> bool {
        self.within(span).next().is_some()
    }

    /// Returns whether its last span has not ended.
    pub fn is_open(&self) -> bool {
        self.0.last().is_some_and(|span| span.end == OPEN)
    }

    pub fn covers(&self, span: Range<u64>) -> bool {
        self.within(span.clone()).next() == Some(span)
    }

    /// Returns the parts of `window` that are not in this set.
    pub fn gaps(&self, window: Range<u64>) -> Self {
        let starts = [window.start].into_iter().chain(self.within(window.clone()).map(|span| span.end));
        let ends = self.within(window.clone()).map(|span| span.start).chain([window.end]);
        starts.zip(ends).map(|(start, end)| start..end).collect()
    }

    pub fn without(&self, other: &Self) -> Self {
        self.iter().flat_map(|span| other.gaps(span)).collect()
    }

    pub fn total_ms(&self) -> u64 {
        self.iter().map(|span| span.end - span.start).sum()
    }
}
