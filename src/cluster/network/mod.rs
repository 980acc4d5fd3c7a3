//! Carries frames to other nodes, on any network from a LAN to a shared radio channel.
//!
//! For example, a replica gives a frame for its keeper to [`ClusterContext`](crate::cluster::ClusterContext), which queues it for the
//! keeper's path. `hop` sorts it into a class by its kind, `window` gives that class its turn, and `link` encrypts it.
//!
//! Invariant: streams, replicas and handovers learn nothing of the network but a [`PathDelay`](rumormq_stream::PathDelay), which says how long to wait and
//! how much to queue. The folder knows neither members nor sessions. `connections`, `paths` and `transport` drive it.
//!
//! A module uses only those below it in this table. A test checks that, and the invariant.
//!
//! | module | job |
//! |---|---|
//! | `hop` | queues and packs the frames of many nodes for one link or WAN link |
//! | `window` | limits the unanswered bytes to all slow peers together |
//! | `link` | opens a connection between two nodes |
//! | `quic` | has connections that survive loss, on the socket of the membership gossip |
//! | `link_state` | judges links, and computes the paths through them |
//! | `dialer` | decides when a node is dialled again |
//! | `addresses` | knows where nodes may be reached, while their addresses change |

pub mod addresses;
pub mod dialer;
pub mod hop;
pub mod link;
pub mod link_state;
pub mod quic;
pub mod window;
