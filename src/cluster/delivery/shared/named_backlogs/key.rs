//! The keys of the named backlogs, and their stored form.

use std::sync::Arc;

use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};
use rumormq_storage::history::HistoryTrackPages;

/// The prefix of the stored key of a history's backlog (a [`HistoryTrackPages`]): `$history/NAME/RECORDER/TRACK/BORN/COPY`.
const HISTORY_BACKLOG_KEY_PREFIX: &str = "$history/";

/// The key of a backlog. Disks, replicas and backups have it in the form of a filter.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum BacklogKey {
    /// Messages that are owed to a shared subscription, a queue or a sink.
    Owed(Arc<SubscriptionFilter>),
    /// Pages of a history.
    Records(Arc<HistoryTrackPages>),
}

impl BacklogKey {
    /// Parses a key from the subscription filter as which it is stored.
    pub fn from_stored(stored: Arc<SubscriptionFilter>) -> BacklogKey {
        let part = || {
            let mut levels = stored
                .filter
                .as_str()
                .strip_prefix(HISTORY_BACKLOG_KEY_PREFIX)
                .filter(|_| stored.share.is_none())?
                .split('/');
            let history = levels.next()?.into();
            let mut number = || u64::from_str_radix(levels.next()?, 16).ok();
            Some(Arc::new(HistoryTrackPages {
                history,
                recorder: number()?,
                track: number()?,
                born: number()?,
                copy: number()?,
            }))
        };
        part().map_or(BacklogKey::Owed(stored), BacklogKey::Records)
    }

    /// Returns the subscription filter as which this key is stored.
    pub fn stored(&self) -> Arc<SubscriptionFilter> {
        let HistoryTrackPages { history, recorder, track, born, copy } = match self {
            BacklogKey::Owed(share) => return share.clone(),
            BacklogKey::Records(part) => &**part,
        };
        let text = format!("{HISTORY_BACKLOG_KEY_PREFIX}{history}/{recorder:x}/{track:x}/{born:x}/{copy:x}");
        Arc::new(
            TopicFilter::parse(&text).map_or_else(|_| BacklogKey::history_keys_lower_bound(), Into::into),
        )
    }

    /// Returns a stored key that sorts before the keys of all histories.
    pub fn history_keys_lower_bound() -> SubscriptionFilter {
        TopicFilter::parse(HISTORY_BACKLOG_KEY_PREFIX).expect("it is a filter").into()
    }

    /// Returns whether a stored key belongs to a history.
    pub fn is_history_key(stored: &str) -> bool {
        stored.starts_with(HISTORY_BACKLOG_KEY_PREFIX)
    }
}

impl From<&Arc<SubscriptionFilter>> for BacklogKey {
    fn from(share: &Arc<SubscriptionFilter>) -> BacklogKey {
        BacklogKey::Owed(share.clone())
    }
}

impl From<&Arc<HistoryTrackPages>> for BacklogKey {
    fn from(part: &Arc<HistoryTrackPages>) -> BacklogKey {
        BacklogKey::Records(part.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_keep_their_stored_form() {
        for (text, has_records) in
            [("$history/farm/1a/2b/3c/0", true), ("$share/g/$history/a/1/2/3/4", false)]
        {
            let key = BacklogKey::from_stored(SubscriptionFilter::parse(text).unwrap().into());
            assert_eq!(
                (&*key.stored().to_string(), matches!(key, BacklogKey::Records(_))),
                (text, has_records)
            );
        }
    }
}
