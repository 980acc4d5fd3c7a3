//! The rules of a node, by topic and by event.

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use rumormq_mqtt::topic::{Level, SubscriptionFilter, Topic, check_name};
use rumormq_mqtt::topic_tree::{FilterIndex, NodeId};
use serde::Deserialize;
use smol_str::SmolStr;

use super::{RuleEvent, Statement};

/// The beginning of the names of sinks' backlogs. They are no shared subscriptions, so no client can have them.
const SINK_BACKLOG_PREFIX: &str = "$sink/";
const DEAD_LETTER_BACKLOG_SUFFIX: &str = "/dead";

/// A table `[[rule]]`.
#[derive(Clone, Deserialize)]
#[serde(try_from = "RuleTable")]
pub struct RuleConfig {
    /// The name, which is a label of metrics.
    pub name: String,
    /// The text of the statement.
    pub sql: String,
    /// The parsed statement.
    pub statement: Arc<Statement>,
    /// The names of its sinks.
    pub to: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RuleTable {
    name: String,
    sql: String,
    to: Vec<String>,
}

/// A rule that runs.
#[derive(Debug)]
pub struct SqlRule {
    /// Its name.
    pub name: SmolStr,
    /// Its statement.
    pub statement: Arc<Statement>,
    /// The backlogs of its sinks.
    pub sinks: Vec<SinkBacklogKeys>,
    /// Whether one of them needs the properties of each publish.
    pub keeps_properties: bool,
    /// Its counts since the start of the node.
    pub counts: Arc<RuleCounts>,
}

/// The counts of a rule.
#[derive(Debug, Default)]
pub struct RuleCounts {
    /// The messages and events on which it has run.
    pub matched: AtomicU64,
    /// The rows that it has made.
    pub rows: AtomicU64,
    /// The messages and events on which it has failed.
    pub failed: AtomicU64,
    /// The messages that it has caused itself, and on which it has not run.
    pub circles: AtomicU64,
}

/// The names of a sink's two backlogs.
#[derive(Clone, Debug)]
pub struct SinkBacklogKeys {
    /// That of the rows.
    pub rows: Arc<SubscriptionFilter>,
    /// That of the dead letters.
    pub dead: Arc<SubscriptionFilter>,
}

/// All rules.
#[derive(Default)]
pub struct SqlRuleSet {
    rules: Vec<Arc<SqlRule>>,
    /// The indexes of the rules by their filters. There is no root while no rule has one.
    index: FilterIndex<Vec<usize>>,
    root: Option<NodeId>,
    by_event: [Vec<Arc<SqlRule>>; RuleEvent::NAMED.len() + 1],
}

impl RuleConfig {
    /// Creates a rule that sends the rows of a statement to the sinks with these names.
    ///
    /// # Errors
    /// Returns the mistake, with its place in the statement.
    pub fn new(name: &str, sql: &str, to: &[impl AsRef<str>]) -> Result<RuleConfig, String> {
        check_name(name)?;
        let statement = Arc::new(Statement::parse(sql).map_err(|mistake| format!("rule {name}: {mistake}"))?);
        let mut to: Vec<String> = to.iter().map(|sink| sink.as_ref().to_owned()).collect();
        to.sort();
        to.dedup();
        if to.is_empty() {
            return Err(format!("rule {name}: to is empty, so its rows would go nowhere: name a sink"));
        }
        Ok(RuleConfig { name: name.to_owned(), sql: sql.to_owned(), statement, to })
    }
}

impl TryFrom<RuleTable> for RuleConfig {
    type Error = String;

    fn try_from(table: RuleTable) -> Result<RuleConfig, String> {
        RuleConfig::new(&table.name, &table.sql, &table.to)
    }
}

impl fmt::Debug for RuleConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RuleConfig")
            .field("name", &self.name)
            .field("sql", &self.sql)
            .field("to", &self.to)
            .finish()
    }
}

impl SinkBacklogKeys {
    /// Returns the names of the backlogs of a sink, unless no sink can have this name.
    pub fn of(sink: &str) -> Option<SinkBacklogKeys> {
        check_name(sink).ok()?;
        let key = |suffix| {
            SubscriptionFilter::parse(&format!("{SINK_BACKLOG_PREFIX}{sink}{suffix}")).ok().map(Arc::new)
        };
        Some(SinkBacklogKeys { rows: key("")?, dead: key(DEAD_LETTER_BACKLOG_SUFFIX)? })
    }

    /// Returns the name of the sink.
    pub fn sink(&self) -> &str {
        SinkBacklogKeys::sink_of(&self.rows).unwrap_or_default()
    }

    /// Returns whether this is the backlog of a sink's rows.
    pub fn is_row_backlog(key: &SubscriptionFilter) -> bool {
        SinkBacklogKeys::sink_of(key).is_some() && !key.filter.as_str().ends_with(DEAD_LETTER_BACKLOG_SUFFIX)
    }

    /// Returns the name of the sink that has this backlog, if a sink has it.
    pub fn sink_of(key: &SubscriptionFilter) -> Option<&str> {
        let name = key.filter.as_str().strip_prefix(SINK_BACKLOG_PREFIX).filter(|_| key.share.is_none())?;
        Some(name.strip_suffix(DEAD_LETTER_BACKLOG_SUFFIX).unwrap_or(name))
    }
}

impl SqlRuleSet {
    /// Creates the set. Rules go on with the counts of those in `former` that have their names. `keeping` names the sinks
    /// that need the properties of each publish.
    pub fn new(
        configs: impl IntoIterator<Item = RuleConfig>,
        keeping: &[&str],
        former: &SqlRuleSet,
    ) -> SqlRuleSet {
        let counts: std::collections::HashMap<_, _> =
            former.rules.iter().map(|it| (&*it.name, &it.counts)).collect();
        let mut set = SqlRuleSet::default();
        for RuleConfig { name, statement, to, .. } in configs {
            let counts = counts.get(&*name).map(|counts| Arc::clone(counts)).unwrap_or_default();
            let sinks = to.iter().filter_map(|sink| SinkBacklogKeys::of(sink)).collect();
            let keeps_properties = to.iter().any(|sink| keeping.contains(&sink.as_str()));
            let rule = Arc::new(SqlRule { name: name.into(), statement, sinks, keeps_properties, counts });
            for filter in &rule.statement.filters {
                let root = *set.root.get_or_insert_with(|| set.index.add_root());
                set.index.value_mut(root, filter, |_| false).push(set.rules.len());
            }
            rule.statement.events.iter().for_each(|event| set.by_event[*event as usize].push(rule.clone()));
            set.rules.push(rule);
        }
        set
    }

    /// Returns all rules, in the order of the configuration.
    pub fn all(&self) -> &[Arc<SqlRule>] {
        &self.rules
    }

    /// Returns the rules of a topic, each once.
    pub fn of_topic(&self, topic: Topic<'_>) -> Box<[Arc<SqlRule>]> {
        let mut found = Vec::new();
        self.index.find_covering(
            self.root.as_slice(),
            topic.levels().map(Level::Literal),
            &|_| None,
            |rules| {
                found.extend_from_slice(rules);
                None::<()>
            },
        );
        found.sort_unstable();
        found.dedup();
        found.into_iter().map(|index| self.rules[index].clone()).collect()
    }

    /// Returns the rules of an event.
    pub fn of_event(&self, event: RuleEvent) -> &[Arc<SqlRule>] {
        &self.by_event[event as usize]
    }
}
