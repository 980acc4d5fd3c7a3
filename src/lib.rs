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

// The map of the code. Each part uses only those below it.
//
// The command (`main.rs`), and the modules of this crate. A test checks their order.
//   cli, bench   the command: runs nodes, sends them requests, and measures brokers
//   emulation    slow and lossy networks, for `rumormq dev` and the simulator
//   node         a whole node: starts and stops the modules below, and shows its state to `admin`
//   admin        HTTP API, metrics and console, over a view of a node
//   config       the settings of a node
//   bridge       a client of this node and of another broker
//   sink         takes rows from their backlogs to databases, services and topics
//   edge         what the link between an edge and its hub adds to a bridge
//   net          sockets of clients: one accept loop, one driver for each connection
//   broker       connects sessions, router and cluster, and decides the effects of each packet
//   cluster      replicated sets, delivery to other nodes, and the driver of custody
//
// The other crates, `rumormq_NAME` in `src/NAME`. The compiler checks their order.
//   network      members, links and paths: sends frames to other nodes, and receives theirs
//   stream       the numbered messages from one node to another
//   wire         the frames and messages between nodes
//   router       the topic trie: local subscribers, and the nodes with subscribers for a filter
//   session      the protocol state of one client
//   custody      state machines that decide which node answers for a session or a message
//   storage      the store, backlogs and histories
//   rules        statements in SQL that make rows of messages and events; Sparkplug
//   access       authentication, access rules and operators
//   mqtt         topics, packets and messages
//   machine      clocks, sockets, files and threads: those of the system, or simulated ones
//   gossip       (in `gossip/`) replicated OR-set, membership, anti-entropy; it does not know MQTT
//
// Three traits lead upward: the network calls the cluster through `LocalNode`, the cluster calls the broker through
// `Host`, and `admin` calls the node through `NodeView`. The module `fuzz` of a crate has all that reads the bytes of others.
//
// `docs/internals/architecture.md` has the glossary, and the ways of a publish, a subscription, a join and a reconnect.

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
mod edge;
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
