//! RumorMQ is an MQTT broker that runs as a cluster without a master. This crate runs a node of such a cluster inside
//! your program. Here are two:
//!
//! ```
//! use rumormq::config::Config;
//! use rumormq::node::Node;
//!
//! #[tokio::main]
//! async fn main() -> Result<(), Box<dyn std::error::Error>> {
//!     let first = Node::start(Config::local("first")?).await?;
//!     let join = vec![first.cluster_addr().into()];
//!     let second = Node::start(Config { join, ..Config::local("second")? }).await?;
//!
//!     let mut greetings = second.subscribe("hello/#").await?;
//!     first.publish("hello/world", "hi").await?;
//!     println!("{:?}", greetings.next().await);
//!
//!     second.stop().await;
//!     first.stop().await;
//!     Ok(())
//! }
//! ```
//!
//! MQTT clients connect to [`Node::mqtt_addr`](node::Node::mqtt_addr), other nodes to
//! [`Node::cluster_addr`](node::Node::cluster_addr). The crate needs a Tokio runtime with I/O and time, and logs
//! through `tracing`. Its default features are `cli`, the command, and the sinks `kafka` and `postgres`. With
//! `default-features = false`, your program builds without them and their libraries.
//!
//! | module | what it has |
//! |---|---|
//! | [`config`] | [`Config`](config::Config), the settings of a node. `Config::default()` has those of the command `rumormq run`, but no data directory: set `data_dir` to keep messages through a restart |
//! | [`node`] | [`Node`](node::Node), which starts, publishes, subscribes and stops |
//! | [`admin`] | [`NodeView`](admin::NodeView), which has the data of the HTTP API as values: members, routes, clients and metrics |
//! | [`codec`] | Encodes and decodes packets of MQTT 3.1, 3.1.1 and 5.0. It needs no node |
//! | [`topic`] | valid topic names and filters. It needs no node |

// The map of the code. A module only uses modules below it, and a test checks that:
//
//   fuzz         everything that reads the bytes of others, for tests and the fuzzer
//   cli          the command: runs nodes, and sends them requests
//   emulation    slow and lossy networks, for `rumormq dev` and the simulator
//   node         a whole node: starts and stops the modules below, and shows its state to `admin`
//   config       the settings of a node               admin    HTTP API, metrics and console, over a view of a node
//   bridge       a client of this node and of another broker        bench    clients that measure a broker
//   sink         takes rows from their backlogs to databases, services and topics
//   edge         what the link between an edge and its hub adds to a bridge: tokens, dialling, retained messages
//   net          sockets: one accept loop, one driver for each connection
//   broker       connects sessions, router and cluster, and decides the effects of each packet
//   cluster      interest, links, and forwarding between nodes
//   router       topic trie: local subscribers, and the nodes with subscribers for a filter
//   rules        statements in SQL that make rows of messages and events
//   session      the protocol state of one client
//   custody      state machines that decide who answers for an acknowledged message
//   backlog      messages that wait, mostly on disk                  store    the data on disk
//   message      application messages        codec    bytes <-> packets
//   observation  traces of a client or topic, slow subscribers, top topics: bounded, and off by default
//   history      recorded publishes: their pages, the positions of readers, and the merge by time
//   sparkplug    topics and payloads of Sparkplug B
//   team         named operators, their roles and logins, and the audit log
//   access       authentication and permissions        topic    names and filters
//   http_client  requests to services that the operator names
//   pki          certificates and keys, from files
//   text_file    files that people give; limits          sparse   state that is allocated at its first change
//   sensitive    text that may hold a payload or a secret
//   moment       points in time, as people type them
//   unit         numbers with units, in settings and in tables
//   backoff      pauses that double with each failure
//   suspicion    the failures that count against a row, a packet or a job, and the pauses after them
//   machine      clocks, sockets, files and threads: those of the system, or simulated ones
//   expiring_map a table with a limit and deadlines      log_throttle   one log line in a given time
//   thin         sorts and collects with little generated code
//
//   gossip       (crate rumormq_gossip) replicated OR-set, membership, anti-entropy; it does not know MQTT
//
// The code is three crates, so that the compiler needs less memory at a time. `cli` and `bench` belong to the command
// (`main.rs`). `router` and the modules below it are in `src/base`. Paths such as `rumormq_storage::store` work in all three.
//
// The cluster calls the broker above it through the trait `cluster::host::Host`, and `admin` calls the node above it
// through `admin::NodeView`.
//
// `docs/internals/architecture.md` has the glossary, and the ways of a publish, a subscription, a join and a reconnect.
//
// `session`, `router`, `rules` and `codec` use no clock, socket, task or randomness: `now` is an argument.

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

#[cfg(fuzzing)]
extern crate self as rumormq;

pub mod admin;
// The fuzzer links only libraries, so for it the library also has the command's modules.
#[cfg(fuzzing)]
mod bench;
#[doc(hidden)]
pub mod bridge;
#[doc(hidden)]
pub mod broker;
#[cfg(fuzzing)]
pub mod cli;
#[doc(hidden)]
pub mod cluster;
pub mod config;
#[doc(hidden)]
pub mod edge;
#[doc(hidden)]
pub mod emulation;
#[cfg(any(test, fuzzing))]
pub mod fuzz;
#[doc(hidden)]
pub mod net;
pub mod node;
#[doc(hidden)]
pub mod sink;

#[doc(inline)]
pub use rumormq_mqtt::{codec, topic};
