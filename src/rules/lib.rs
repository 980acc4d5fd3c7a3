//! Rules: statements in EMQX's SQL that make rows of messages and events.
//!
//! The crate is pure. It knows no clock, socket or backlog, and no input makes it panic or exceed its limits.
//!
//! ```text
//! text -> lexer -> parser -> names -> Statement        Statement + Input -> evaluation -> fields -> Row
//! ```
//! `set` finds the rules of a topic or an event. `row` is the stored form of a result, and `template` fills topics, keys and
//! paths from it. `futility` finds statements that can never give a row. [`sparkplug`] decodes the payloads of Sparkplug B.

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

mod evaluation;
mod event;
mod functions;
mod futility;
#[cfg(any(test, fuzzing))]
pub mod fuzz;
mod input;
mod json;
mod lexer;
mod mistake;
mod names;
mod operators;
mod parser;
mod properties;
mod row;
mod set;
pub mod sparkplug;
mod syntax;
mod template;
#[cfg(test)]
mod tests;
mod trial;
mod value;

pub use event::{EDGE_CLIENT_USER_PROPERTY, EDGE_TIME_USER_PROPERTY, RuleEvent};
pub use functions::time::{parse_rfc3339, rfc3339};
pub use futility::why_filter_never_reaches_rule;
pub use input::{Births, PublishFields, RuleInput};
pub use mistake::{RuleFailure, SqlStatementError, most_similar_name};
pub use properties::RulePublishProperties;
pub use row::{ROW_BYTES_MAX, Row, RowId, RowIdGenerator, RowOrigin};
pub use set::{RuleConfig, RuleCounts, SinkBacklogKeys, SqlRule, SqlRuleSet};
pub use syntax::Statement;
pub use template::RowTemplate;
pub use trial::{RuleTrialError, TrialMessage};
pub use value::{ObjectFields, Value};

/// The user property of a republished message that an event has led to. Its value is the name of the rule.
pub const EVENT_RULE_USER_PROPERTY: &str = "rumormq-event-rule";
