//! Searches the streams of one origin for the publishes that sessions have missed. The streams may be larger than
//! memory.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use rumormq_custody::{CatchUpReplyEntry, CatchUpStreamSelection, SessionStreamPosition};
use rumormq_gossip::NodeName;
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::Message;
use rumormq_mqtt::topic::{Topic, TopicFilter};
use rumormq_storage::backlog::{BacklogReceiver, BacklogRemovalReason, BlockStore, LossReason, MessageRun};

use super::log::{Forward, ForwardStreamSnapshot};

/// A search for the publishes that sessions have missed. It yields each publish once, in the order of their numbers.
pub struct MissedPublishScan {
    asker: NodeName,
    /// The filters whose messages the asking node must not get.
    withheld: Vec<TopicFilter>,
    streams: Vec<ScanCriteria>,
    found: BTreeMap<u64, CatchUpReplyEntry<Arc<Message>>>,
    /// The runs of paged-out forwards that are still to be loaded, each with its lowest publish number and the index of
    /// its stream. The lowest number comes last.
    runs: Vec<(u64, MessageRun, usize)>,
}

struct ScanCriteria {
    position: SessionStreamPosition,
    topics: HashSet<Box<str>>,
    wildcards: Vec<TopicFilter>,
}

impl MissedPublishScan {
    /// Begins a search for a node that must not get the messages of these filters.
    pub fn new(asker: NodeName, withheld: &[TopicFilter]) -> MissedPublishScan {
        MissedPublishScan {
            asker,
            withheld: withheld.to_vec(),
            streams: Vec::new(),
            found: BTreeMap::new(),
            runs: Vec::new(),
        }
    }

    /// Adds a stream to search: the position and filters that were asked for, and the forwards that this node has of
    /// it.
    pub fn add(
        &mut self,
        CatchUpStreamSelection { position, filters, .. }: &CatchUpStreamSelection,
        forwards: Vec<ForwardStreamSnapshot>,
    ) {
        let (wildcards, topics): (Vec<_>, Vec<_>) =
            filters.iter().cloned().partition(TopicFilter::has_wildcards);
        let (topics, stream) = (topics.iter().map(|it| it.as_str().into()).collect(), self.streams.len());
        self.streams.push(ScanCriteria { position: *position, topics, wildcards });
        for ForwardStreamSnapshot { loose, runs } in forwards {
            loose
                .into_iter()
                .for_each(|(sequence, it)| self.collect_if_matching(Forward::new(sequence, it), stream));
            for run in runs {
                let numbers = run.publishes().map(|(.., numbers)| numbers);
                let lowest = numbers.filter(|it| *it.end() >= position.from).map(|it| *it.start()).min();
                self.runs.extend(lowest.map(|lowest| (lowest, run, stream)));
            }
        }
        self.runs.sort_by_key(|(lowest, ..)| Reverse(*lowest));
    }

    /// Returns the next publish, or `None` at the end.
    pub async fn next(&mut self, blocks: &Arc<BlockStore>) -> Option<CatchUpReplyEntry<Arc<Message>>> {
        loop {
            let first = self.found.keys().next().copied().unwrap_or(u64::MAX);
            let Some((_, run, stream)) = self.runs.pop_if(|(lowest, ..)| *lowest <= first) else {
                return self.found.pop_first().map(|(_, entry)| entry);
            };
            let (forwards, lost) = blocks.load(run).await.entries(InstantWallConverter::read());
            blocks.note_messages_removed(
                BacklogRemovalReason::PossibleLoss(LossReason::Damage),
                BacklogReceiver::Node(self.asker.as_str()),
                || lost,
            );
            forwards.into_iter().for_each(|forward| self.collect_if_matching(forward, stream));
            tokio::task::coop::consume_budget().await;
        }
    }

    fn collect_if_matching(
        &mut self,
        Forward { sequence, publication, message, .. }: Forward,
        stream: usize,
    ) {
        let (ScanCriteria { position, topics, wildcards }, number) =
            (&self.streams[stream], publication.number);
        let matches = |topic: Topic<'_>| {
            (topics.contains(topic.as_str()) || wildcards.iter().any(|filter| filter.matches(topic)))
                && !self.withheld.iter().any(|filter| filter.matches(topic))
        };
        if sequence > position.sequence
            && number >= position.from
            && Topic::new(message.topic()).is_ok_and(matches)
        {
            let entry =
                self.found.entry(number).or_insert(CatchUpReplyEntry { number, places: Vec::new(), message });
            entry.places.push((stream, sequence));
        }
    }
}
