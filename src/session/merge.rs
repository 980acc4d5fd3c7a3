//! Merges the messages of two holdings of a session, by their [versions](super::version).

use std::collections::{HashMap, HashSet};

use super::Session;
use super::image::MessageImage;
use super::version::{Dot, Version};
use crate::message::{PublishId, QueuedMessage};

impl Session {
    /// Removes the queued messages that the client has got from another holding. `own` is this session's version.
    pub fn forget_delivered(&mut self, own: &Version, other: &MessageImage, version: &Version) {
        let waiting: HashSet<Dot> = other.messages.keys().filter_map(|number| version.dot(*number)).collect();
        // A merge gives a message another number.
        let named: HashSet<PublishId> = other.messages.values().filter_map(|it| it.message.publish).collect();
        self.take_queued_if(|queued| {
            queued.token.is_none()
                && own.dot(queued.saved).is_some_and(|dot| version.has_had(dot) && !waiting.contains(&dot))
                && queued.message.publish.is_none_or(|publish| !named.contains(&publish))
        });
        self.note_delivered(other.delivered());
    }

    /// Puts the queued publishes of each origin in the order of their numbers. Late ones may have been appended.
    pub fn restore_order(&mut self) {
        let name = |queued: &QueuedMessage| queued.message.publish.filter(|_| queued.token.is_none());
        let (mut lowest, mut first) = (HashMap::new(), None);
        let named: Vec<_> = self.queue.iter().map(name).collect();
        for (at, publish) in named.iter().enumerate().rev().filter_map(|(at, it)| Some((at, (*it)?))) {
            let lowest = lowest.entry(publish.origin).or_insert(publish.number);
            first = if publish.number > *lowest { Some(at) } else { first };
            *lowest = publish.number.min(*lowest);
        }
        let Some(first) = first else { return };
        let mut places = 0..;
        let mut tail = self.take_queued_if(|_| places.next().is_some_and(|at| at >= first));
        let mut by_origin: HashMap<u64, Vec<QueuedMessage>> = HashMap::new();
        for queued in &tail {
            name(queued)
                .into_iter()
                .for_each(|it| by_origin.entry(it.origin).or_default().push(queued.clone()));
        }
        by_origin.values_mut().for_each(|own| own.sort_by_key(|queued| std::cmp::Reverse(name(queued))));
        for queued in &mut tail {
            if let Some(next) = name(queued).and_then(|it| by_origin.get_mut(&it.origin)?.pop()) {
                *queued = next;
            }
        }
        // Numbers rise along the queue.
        tail.into_iter().for_each(|queued| self.queue.allocate().push(queued.saved_as(0)));
    }
}
