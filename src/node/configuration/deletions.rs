//! Finds the data that a change of the configuration deletes, names it, and has the deletion wait.

use std::collections::BTreeMap;
use std::time::Duration;

use rumormq_machine::clock;
use rumormq_machine::unit::Unit;
use rumormq_storage::backlog::{Retention, RetentionConfigTable};

use super::{CLUSTER_CONFIG_ERROR_LABEL, ConfigApplier};
use crate::config::{CommonConfig, Config};

type RetentionLimits = BTreeMap<(RetentionConfigTable, String), Retention>;

impl ConfigApplier {
    /// Returns the data that this text of the cluster's configuration would delete, in words.
    pub fn deletions(&self, text: &str) -> Vec<String> {
        let (former, next) = (&self.in_force().config, &self.config_with_cluster_text(text));
        let (mut all, limits) = (Vec::new(), self.limits_of(next));
        for (key @ (table, name), present) in &self.present_limits() {
            let Some(next) = limits.get(key) else {
                let is_removed = *table == RetentionConfigTable::History
                    && former.history.iter().any(|it| it.name == *name);
                all.extend(is_removed.then(|| format!("{table} {name}, in 7 days")));
                continue;
            };
            if next.max_age < present.max_age {
                all.push(format!(
                    "{table} {name} that are older than {}, in an hour",
                    Unit::Millis.show(next.max_age.as_millis() as u64)
                ));
            }
            if next.max_bytes < present.max_bytes {
                all.push(format!(
                    "{table} {name} beyond {} on each node, in an hour",
                    Unit::Bytes.show(next.max_bytes as u64)
                ));
            }
        }
        for grant in former.grant.iter().filter(|grant| !next.grant.contains(grant)) {
            all.push(format!(
                "any messages for edges that the grant {} no longer allows, at once",
                grant.name
            ));
        }
        let (one, other) = (&former.limits.session, &next.limits.session);
        if other.max_queued_messages < one.max_queued_messages
            || other.max_queued_bytes < one.max_queued_bytes
        {
            all.push(
                "the messages of sessions beyond max_queued_messages or max_queued_bytes, as new ones come"
                    .to_owned(),
            );
        }
        all
    }

    /// Lets the present limits apply for another hour, where `next` has other ones.
    pub(super) fn postpone_retention_changes(&self, next: &Config) {
        let (next, former) = (self.limits_of(next), &self.broker.context.blocks.former_limits);
        let keep = |limits: RetentionLimits, ago| {
            let tightened =
                limits.iter().filter(|(key, it)| next.get(key).is_some_and(|next| next.or(**it) != *next));
            tightened.for_each(|((table, name), it)| former.add((*table, name), *it, ago, clock::now()));
        };
        // Before the sinks start, the node is still reading its disk, and has had no limits.
        self.sinks.get().inspect(|_| keep(self.present_limits(), Duration::ZERO));
        if self.in_force().revision.is_none() {
            let kept = self.broker.tables.kept_revisions();
            let ages =
                kept.iter().map(|it| Duration::from_millis(clock::cluster_ms().saturating_sub(it.at_ms)));
            let before = kept.iter().skip(1).map(|it| &*it.text).chain([""]);
            for (ago, text) in ages.take_while(|ago| *ago < Retention::UNDO_WITHIN).zip(before) {
                keep(self.limits_of(&self.config_with_cluster_text(text)), ago);
            }
        }
    }

    fn config_with_cluster_text(&self, text: &str) -> Config {
        CommonConfig::parse(CLUSTER_CONFIG_ERROR_LABEL, text).0.over(&self.in_force().own)
    }

    /// Returns the limits in force, with those of the tables that are no longer declared and still have data.
    fn present_limits(&self) -> RetentionLimits {
        let (broker, budget) = (&self.broker, self.broker.context.blocks.budget());
        let histories = broker
            .histories
            .sizes()
            .into_keys()
            .map(|name| ((RetentionConfigTable::History, name), Retention::ALL));
        let queues = broker
            .tables
            .queues()
            .into_iter()
            .map(|(name, (it, _))| ((RetentionConfigTable::Queue, name), it.limits.retention(budget)));
        histories.chain(queues).chain(self.limits_of(&self.in_force().config)).collect()
    }

    fn limits_of(&self, config: &Config) -> RetentionLimits {
        let budget = self.broker.context.blocks.budget();
        let histories = config
            .history
            .iter()
            .map(|it| ((RetentionConfigTable::History, it.name.clone()), Retention::of_history(it)));
        histories
            .chain(config.queue.iter().map(|it| {
                ((RetentionConfigTable::Queue, it.name.clone()), it.terms.limits.retention(budget))
            }))
            .collect()
    }
}
