//! Runs [rules](rumormq_rules) on publishes and events, and keeps their rows for the sinks.
//!
//! For example, a rule selects from `farm/#` for the sink `db`. When a sensor publishes to `farm/temp` on node A,
//! `running` makes a row, which waits in A's backlog for `db` until the database has it.
//!
//! A sink has two backlogs on each node, for rows and for dead letters. They are stored, replicated, taken over and
//! limited like the backlogs of shared subscriptions. The folder does not know the targets of sinks.

mod backlogs;
mod births;
mod events;
mod running;

use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};

use parking_lot::{Mutex, RwLock};
use rumormq_router::Router;
use rumormq_rules::{RowIdGenerator, RuleConfig, RuleEvent, SqlRuleSet};
use tokio::sync::watch;

use crate::broker::client::Subscriber;
use crate::broker::context::BrokerContext;
use crate::broker::persistence::BrokerStorage;
use crate::broker::retained::RetainedMessages;
pub use backlogs::StoredRow;
use births::SparkplugBirthLookup;
pub(super) use events::SqlRuleClientFields;

/// Runs the SQL rules of a node, and keeps their rows for the sinks. No other lock is taken under its locks.
pub struct RuleRunner {
    context: Arc<BrokerContext>,
    router: Arc<Router<Subscriber>>,
    storage: Arc<BrokerStorage>,
    certificates: SparkplugBirthLookup,
    set: RwLock<Arc<SqlRuleSet>>,
    /// A bit for each event that has a rule.
    events: AtomicU8,
    ids: Mutex<RowIdGenerator>,
    /// Signals that an empty backlog of a sink has got a row.
    begun: watch::Sender<()>,
}

impl RuleRunner {
    pub(super) fn new(
        context: Arc<BrokerContext>,
        router: Arc<Router<Subscriber>>,
        storage: Arc<BrokerStorage>,
        retained: Arc<RetainedMessages>,
    ) -> RuleRunner {
        let ids = Mutex::new(RowIdGenerator::new(getrandom::u64().unwrap_or_default()));
        RuleRunner {
            context,
            router,
            storage,
            certificates: SparkplugBirthLookup::new(retained),
            set: RwLock::default(),
            events: AtomicU8::new(0),
            ids,
            begun: watch::Sender::new(()),
        }
    }

    /// Returns the rules that are in force.
    pub fn set(&self) -> Arc<SqlRuleSet> {
        self.set.read().clone()
    }

    /// Returns a receiver that wakes when an empty backlog of a sink gets a row.
    pub fn watch_backlogs(&self) -> watch::Receiver<()> {
        self.begun.subscribe()
    }

    /// Returns whether an event has a rule.
    #[inline]
    pub(super) fn has_rule_for_event(&self, event: RuleEvent) -> bool {
        self.events.load(Ordering::Relaxed) & 1 << event as u8 != 0
    }

    /// Puts these rules into force, in place of all others. Rows that wait stay. `keeping` names the sinks that need
    /// the properties of each publish.
    pub fn replace_rules(&self, rules: impl IntoIterator<Item = RuleConfig>, keeping: &[&str]) {
        let set = Arc::new(SqlRuleSet::new(rules, keeping, &self.set()));
        let heard = RuleEvent::NAMED.into_iter().filter(|event| !set.of_event(*event).is_empty());
        self.events.store(heard.map(|event| 1 << event as u8).sum(), Ordering::Relaxed);
        *self.set.write() = set.clone();
        self.router.replace_rules(set);
    }
}
