//! The request and the reply with which a node fetches the messages that its sessions have missed.
//!
//! A request is self-contained. So it can be repeated after any interruption, and sent to any node that has the
//! origin's message streams: the origin, its next incarnation, or its keeper.

use std::collections::BTreeSet;

use rumormq_mqtt::topic::TopicFilter;
use serde::{Deserialize, Serialize};

use super::SessionStreamPosition;

/// When the topic filters in a request for missed messages exceed this many bytes, no further session's filters are
/// added.
const CATCH_UP_FILTER_BYTES_MAX: usize = 64 << 10;

/// A request for the next publishes of an origin.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CatchUpRequest {
    /// The origin, as in [`PublishId::origin`](rumormq_mqtt::message::PublishId::origin).
    pub origin: u64,
    /// The number of the requesting node's last route change. The origin answers only after it has applied that change.
    pub routes: u64,
    /// The bytes after which the reply gets no further entry.
    pub bytes: u32,
    /// The streams to search.
    pub streams: Vec<CatchUpStreamSelection>,
}

/// The messages that a request asks for from one stream: the numbered messages from an origin to one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CatchUpStreamSelection {
    /// The name of the stream's destination.
    pub to: String,
    /// The position after which entries are wanted.
    pub position: SessionStreamPosition,
    /// An entry is wanted if one of these matches its topic.
    pub filters: BTreeSet<TopicFilter>,
}

/// The answer to a [`CatchUpRequest`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamReadReply<M> {
    /// The publishes, in the order of their numbers.
    pub entries: Vec<CatchUpReplyEntry<M>>,
    /// If set, no later reply has a publish with a lower number than this. Only the origin itself can guarantee that.
    pub complete_below: Option<u64>,
    /// Whether the answering node has no further entry. The origin sends later publishes directly to the requesting
    /// node.
    pub is_end: bool,
    /// The last position that the answering node has in the origin's stream to the requesting node.
    pub last: u64,
}

/// A publish in a [`StreamReadReply`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CatchUpReplyEntry<M> {
    /// The origin's number for the publish.
    pub number: u64,
    /// The streams that contain the publish: each one's index in [`CatchUpRequest::streams`], and the publish's position there.
    pub places: Vec<(usize, u64)>,
    /// The message.
    pub message: M,
}

impl CatchUpRequest {
    /// Extends the request by the streams that a session wants. `used` counts the bytes of the request's filters.
    /// Returns `false` if there is no room.
    pub fn add(&mut self, mut wanted: Vec<CatchUpStreamSelection>, used: &mut usize) -> bool {
        let bytes = |filter: &TopicFilter| filter.as_str().len();
        if wanted.iter().flat_map(|it| &it.filters).map(bytes).sum::<usize>() > CATCH_UP_FILTER_BYTES_MAX {
            wanted
                .iter_mut()
                .for_each(|it| it.filters = it.filters.iter().map(widest_covering_filter).collect());
        }
        if *used > CATCH_UP_FILTER_BYTES_MAX && !self.includes(&wanted) {
            return false;
        }
        for stream in wanted {
            let own = self.streams.iter_mut().find(|own| own.to == stream.to);
            let is_new =
                |filter: &&TopicFilter| own.as_ref().is_none_or(|own| !own.filters.contains(*filter));
            *used += stream.filters.iter().filter(is_new).map(bytes).sum::<usize>();
            match own {
                Some(own) => own.add(stream.position, stream.filters),
                None => self.streams.push(stream),
            }
        }
        true
    }

    /// Returns whether this request covers all `wanted` streams, positions and filters.
    pub fn includes(&self, wanted: &[CatchUpStreamSelection]) -> bool {
        wanted.iter().all(|stream| self.streams.iter().any(|own| own.includes(stream)))
    }
}

impl CatchUpStreamSelection {
    /// Widens the request so that it also covers `position` and `filters`.
    pub(super) fn add(
        &mut self,
        position: SessionStreamPosition,
        filters: impl IntoIterator<Item = TopicFilter>,
    ) {
        self.position.sequence = self.position.sequence.min(position.sequence);
        self.position.from = self.position.from.min(position.from);
        self.filters.extend(filters);
    }

    fn includes(&self, other: &CatchUpStreamSelection) -> bool {
        self.to == other.to
            && self.position.sequence <= other.position.sequence
            && self.position.from <= other.position.from
            && other
                .filters
                .iter()
                .all(|it| self.filters.contains(it) || self.filters.contains(&widest_covering_filter(it)))
    }
}

impl<M> StreamReadReply<M> {
    /// Converts the messages. Those for which `convert` returns `None` are left out.
    pub fn filter_map<N>(self, mut convert: impl FnMut(u64, M) -> Option<N>) -> StreamReadReply<N> {
        let StreamReadReply { entries, complete_below, is_end, last } = self;
        let entries = entries.into_iter().filter_map(|CatchUpReplyEntry { number, places, message }| {
            Some(CatchUpReplyEntry { number, places, message: convert(number, message)? })
        });
        StreamReadReply { entries: entries.collect(), complete_below, is_end, last }
    }
}

/// Returns the widest filter that covers this one. `#` matches no topic that begins with `$` [MQTT-4.7.2-1].
fn widest_covering_filter(filter: &TopicFilter) -> TopicFilter {
    let first = filter.as_str().split('/').next().filter(|level| level.starts_with('$'));
    first.map_or_else(TopicFilter::everything, |it| {
        TopicFilter::parse(&format!("{it}/#")).unwrap_or_else(|_| filter.clone())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn wants(sequence: u64, filters: impl IntoIterator<Item = String>) -> Vec<CatchUpStreamSelection> {
        let filters = filters.into_iter().map(|it| TopicFilter::parse(&it).expect("a filter")).collect();
        vec![CatchUpStreamSelection {
            to: "x".into(),
            position: SessionStreamPosition { sequence, from: 0 },
            filters,
        }]
    }

    #[test]
    fn one_read_serves_many_sessions_until_it_is_full() {
        let of = |session: u64| wants(1000 - session % 7, [format!("devices/{session:06}/#")]);
        let (mut read, mut used) = (CatchUpRequest::default(), 0);
        let added = (0..10_000).take_while(|session| read.add(of(*session), &mut used)).count() as u64;
        assert!((4000..4200).contains(&added), "{added}");
        assert!((0..added).all(|session| read.includes(&of(session))) && !read.includes(&of(added)));
        assert!(!read.includes(&wants(993, ["devices/000000/#".into()])), "it begins later");
    }

    #[test]
    fn a_session_with_very_many_filters_reads_whole_streams() {
        let wanted = wants(0, (0..100_000).map(|it| format!("t/{it}")).chain(["$a/b".into()]));
        let mut read = CatchUpRequest::default();
        assert!(read.add(wanted.clone(), &mut 0) && read.includes(&wanted));
        assert_eq!(read.streams, wants(0, ["#".into(), "$a/#".into()]));
    }
}
