//! The modules of [RumorMQ](https://docs.rs/rumormq) that know no cluster. They are a crate of their own only so that the
//! compiler needs less memory at a time. Use them through the crate `rumormq`, which has the map of the code.

// Each log line here names its target, because log filters know these modules as `rumormq::MODULE`.

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

#[doc(hidden)]
pub mod access;
#[doc(hidden)]
pub mod backlog;
#[doc(hidden)]
pub mod backoff;
pub mod codec;
#[doc(hidden)]
pub mod custody;
#[doc(hidden)]
pub mod expiring_map;
#[cfg(any(test, fuzzing))]
#[doc(hidden)]
pub mod fuzz;
#[doc(hidden)]
pub mod history;
#[doc(hidden)]
pub mod http_client;
#[doc(hidden)]
pub mod log_throttle;
#[doc(hidden)]
pub mod machine;
#[doc(hidden)]
pub mod message;
#[doc(hidden)]
pub mod moment;
#[doc(hidden)]
pub mod observation;
#[doc(hidden)]
pub mod pki;
#[doc(hidden)]
pub mod router;
#[doc(hidden)]
pub mod rules;
#[doc(hidden)]
pub mod sensitive;
#[doc(hidden)]
pub mod session;
#[doc(hidden)]
pub mod sparkplug;
#[doc(hidden)]
pub mod sparse;
#[doc(hidden)]
pub mod store;
#[doc(hidden)]
pub mod suspicion;
#[doc(hidden)]
pub mod team;
#[doc(hidden)]
pub mod text_file;
#[doc(hidden)]
pub mod thin;
pub mod topic;
#[doc(hidden)]
pub mod unit;
