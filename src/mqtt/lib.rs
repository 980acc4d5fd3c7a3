//! The language of MQTT 3.1, 3.1.1 and 5.0: [topics](topic), [packets](codec) and application [messages](message).
//!
//! A value of these types obeys the specification, so no other crate checks it again. The crate knows no client, session or node.

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

pub mod codec;
#[cfg(any(test, fuzzing))]
pub mod fuzz;
pub mod message;
pub mod topic;
pub mod topic_tree;
