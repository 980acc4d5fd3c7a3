//! Keeps a session and its messages safe when its client moves or its node is lost. The folder drives the state machines
//! of [`rumormq_custody`]. It learns of the network only whether a node is reached, and the delay of the path.
//!
//! For example, client `car-7` leaves node A and connects to node B. `handover` moves its session, and `readers` fetches
//! the messages that were still on their way to A.
//!
//! A module uses only those below it in this table, and a test checks that.
//!
//! | module | part | job |
//! |---|---|---|
//! | `replicas` | `Replicas` | lets sessions survive the loss of their machine |
//! | `handover` | `Handovers` | moves sessions between nodes |
//! | `heirs` | `EndedOriginForwarder` | delivers the streams of origins that have ended |
//! | `readers` | `CatchUpReaders` | fetches the messages that moved sessions have missed |
//! | `pins` | `MovedSessionPins` | makes origins keep the messages that moved sessions have still to fetch |
//! | `catch_all` | `CatchAllRoutes` | keeps publishes for members whose routes no peer can tell |
//! | `founding` | `ClusterAge` | notices that the node has served outside its cluster |

pub(super) mod catch_all;
pub(super) mod founding;
pub mod handover;
pub(super) mod heirs;
pub(super) mod pins;
pub mod readers;
pub mod replicas;
