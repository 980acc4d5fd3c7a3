//! The tasks that connect this node to others: they dial, accept, read and write, and pass received frames on.
//!
//! Two nodes have at most one link, and both ends agree which one. Two sites have one WAN link.
//!
//! For example, node A dials node B (`dialing`). When client `sensor` publishes to `room/temp` on A, `link_writer`
//! sends the frame. On B, `link_reader` gives it to a `FrameReceiver`, which delivers it to B's subscribers.

mod better_network;

mod dial_host;
mod dialing;
mod endpoint;

mod link;
mod link_events;
mod link_reader;
mod link_source;
mod link_watch;
mod link_writer;
mod membership_links;
mod neighbourhood;
mod observations;
mod routed;
mod site_review;
mod site_status;
mod topology;
mod wan_link;
mod wan_pacing;

pub use endpoint::ClusterSockets;
pub use site_review::LastSeenSiteTopology;
