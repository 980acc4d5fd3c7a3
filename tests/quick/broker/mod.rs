//! Tests of one broker in the test process, with clients over TCP that send exactly the given packets.

mod acl;
mod auth;
mod auto_subscribe;
mod bad_input;
mod bridge;
mod capabilities;
mod conditional_rules;
mod connect;
mod delayed;
mod disconnects;
mod exclusive;
mod flow;
mod goodbye;
mod jwt;
mod observation;
mod publish;
mod rates;
mod republish;
mod retained;
mod rewrite;
mod session_expiry;
mod shared;
mod subscribe;
mod system_topics;
mod wills;
