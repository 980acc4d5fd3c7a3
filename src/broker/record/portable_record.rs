//! Encodes a session's subscriptions, user and expiry interval, which a new owner needs before the session's messages.

use std::sync::Arc;
use std::time::Duration;

use rumormq_access::{Identity, ListenerScope};
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};
use rumormq_router::MatchOptions;
use serde::{Deserialize, Serialize};

use super::lineage::SessionLineage;
use super::readings::SessionReplays;
use super::session_record::SessionRecord;
use crate::cluster::host::MalformedSession;

/// The part of a [`SessionRecord`] that outlives its node.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct SessionRecordSnapshot {
    pub subscriptions: PortableSubscriptions,
    /// Filters whose retained messages are still to be sent.
    pub owed_retained: Vec<TopicFilter>,
    pub expiry_ms: u64,
    /// The client's user. Other users do not get the session on the new node, either.
    pub username: Option<String>,
    /// Whether the client is a part of its node, such as a bridge.
    pub is_node: bool,
    /// `began` and `unconfirmed` of the [`SessionLineage`], and the filters that the client has unsubscribed from. A merge of
    /// two sessions needs them.
    pub lineage: (Option<u64>, bool, Vec<String>),
    /// The client's listener and mountpoint. If set, it is encoded after the other fields and a list of further
    /// subscriptions.
    #[serde(skip)]
    pub scope: Option<ListenerScope>,
    /// The progress of subscriptions to histories. If there is any, it is encoded after `scope`, for which an empty
    /// name then stands for `None`.
    #[serde(skip)]
    pub readings: SessionReplays,
}

/// Subscriptions with their filters as text.
pub type PortableSubscriptions = Vec<(String, MatchOptions)>;

impl SessionRecordSnapshot {
    pub fn of(record: &SessionRecord) -> SessionRecordSnapshot {
        let SessionLineage { began, unconfirmed, ancestry } = &record.lineage;
        let unsubscribed = ancestry.notes.changed.keys().filter(|it| !record.subscriptions.contains_key(it));
        SessionRecordSnapshot {
            subscriptions: record.subscriptions.iter().map(|(it, with)| (it.to_string(), *with)).collect(),
            owed_retained: record.owed_retained.filters(),
            expiry_ms: u64::try_from(record.expiry.as_millis()).unwrap_or(u64::MAX),
            username: record.identity.username().map(str::to_owned),
            is_node: record.identity.is_internal_client(),
            lineage: (*began, *unconfirmed, unsubscribed.map(SubscriptionFilter::to_string).collect()),
            scope: record.identity.scope().map(|scope| ListenerScope::clone(scope)),
            readings: SessionReplays::clone(&record.readings),
        }
    }

    /// Returns the record as bytes. Writing to memory does not fail.
    pub fn write(&self) -> Vec<u8> {
        // The indexes of the subscriptions with Retain Handling 2, and of those to `$jobs`, are encoded last, where
        // earlier releases ignore them.
        let places = |is_meant: fn(&MatchOptions) -> bool| {
            Vec::from_iter((0..self.subscriptions.len()).filter(|at| is_meant(&self.subscriptions[*at].1)))
        };
        let marked =
            [places(|it| it.corrected_after == MatchOptions::UNCORRECTED), places(|it| it.is_prefixed)];
        let bytes = match &self.scope {
            _ if !self.readings.is_empty() || marked.iter().any(|it| !it.is_empty()) => {
                let scope = self.scope.as_ref().map_or(("", ""), |it| (&*it.listener, &*it.mountpoint));
                postcard::to_vec(&(self, PortableSubscriptions::new(), scope, &self.readings, marked))
            }
            None => postcard::to_vec(self),
            Some(scope) => postcard::to_vec(&(self, PortableSubscriptions::new(), scope)),
        };
        bytes.unwrap_or_default()
    }

    /// Reads a record from bytes.
    pub fn read(bytes: &[u8]) -> Result<SessionRecordSnapshot, MalformedSession> {
        let malformed = |_| MalformedSession;
        let (mut record, rest): (SessionRecordSnapshot, _) =
            postcard::take_from_bytes(bytes).map_err(malformed)?;
        if !rest.is_empty() {
            let (further, rest): (PortableSubscriptions, _) =
                postcard::take_from_bytes(rest).map_err(malformed)?;
            record.subscriptions.extend(further);
            if !rest.is_empty() {
                let (scope, rest): (ListenerScope, _) = postcard::take_from_bytes(rest).map_err(malformed)?;
                record.scope = Some(scope).filter(|it| !it.listener.is_empty() || !it.mountpoint.is_empty());
                if !rest.is_empty() {
                    let (readings, rest) = postcard::take_from_bytes(rest).map_err(malformed)?;
                    record.readings = readings;
                    let rest = record.update_options_at_indexes(rest, |it| {
                        it.skip_corrections_through(MatchOptions::UNCORRECTED)
                    })?;
                    record.update_options_at_indexes(rest, |it| it.is_prefixed = true)?;
                }
            }
        }
        Ok(record)
    }

    /// Decodes a list of indexes, unless `bytes` is empty, and applies `change` to the subscriptions at these indexes.
    /// Returns the remaining bytes.
    fn update_options_at_indexes<'a>(
        &mut self,
        bytes: &'a [u8],
        change: fn(&mut MatchOptions),
    ) -> Result<&'a [u8], MalformedSession> {
        let (places, rest): (Vec<usize>, _) = if bytes.is_empty() {
            Default::default()
        } else {
            postcard::take_from_bytes(bytes).map_err(|_| MalformedSession)?
        };
        for at in places {
            change(&mut self.subscriptions.get_mut(at).ok_or(MalformedSession)?.1);
        }
        Ok(rest)
    }

    /// Converts this into the record of an offline session. The filters in `owed_retained` are not carried over.
    pub fn into_record(self) -> Result<SessionRecord, MalformedSession> {
        let parse = |text: &str| SubscriptionFilter::parse(text).map_err(|_| MalformedSession);
        let identity = match self.username {
            Some(name) => Identity::user(name.into()),
            None if self.is_node => Identity::NODE,
            None => Identity::ANONYMOUS,
        };
        let (began, unconfirmed, _) = self.lineage;
        let subscriptions = self.subscriptions.iter().map(|(text, with)| Ok((parse(text)?, *with)));
        let mut record = SessionRecord {
            identity: identity.within(self.scope.map(Arc::new)),
            subscriptions: subscriptions.collect::<Result<_, MalformedSession>>()?,
            expiry: Duration::from_millis(self.expiry_ms),
            lineage: SessionLineage { began, unconfirmed, ..SessionLineage::default() },
            ..SessionRecord::default()
        };
        // Up to 0.1.4, a stored session could be a worker with QoS 0, which would empty its queue.
        record
            .subscriptions
            .retain(|filter, options| filter.queue().is_none() || options.qos > QoS::AtMostOnce);
        record.merge_readings(self.readings);
        Ok(record)
    }
}

#[cfg(test)]
mod tests {
    use rumormq_mqtt::codec::packet::QoS;

    use super::*;

    #[test]
    fn a_session_keeps_the_listener_of_its_client() {
        let scope = ListenerScope { listener: "l".into(), mountpoint: "t/".into() };
        let identity = Identity::user("u".into()).within(Some(scope.into()));
        let record = SessionRecord { identity, ..SessionRecord::default() };
        let read =
            SessionRecordSnapshot::read(&SessionRecordSnapshot::of(&record).write()).expect("a record");
        assert_eq!(read.into_record().expect("a record").identity, record.identity);
    }

    /// State and backups of format 1 have restricted subscriptions there.
    #[test]
    fn subscriptions_after_the_record_count() {
        let with = MatchOptions {
            qos: QoS::AtLeastOnce,
            no_local: false,
            retain_as_published: false,
            identifier: None,
            restricted: false,
            is_prefixed: false,
            corrected_after: 0,
        };
        let bytes = postcard::to_vec(&(SessionRecordSnapshot::default(), vec![("#", with)])).expect("bytes");
        assert_eq!(
            SessionRecordSnapshot::read(&bytes).expect("a record").subscriptions,
            [("#".to_owned(), with)]
        );
    }
}
