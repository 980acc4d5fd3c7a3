//! Drives the parts of the cluster: at the start and the end, when they have work, and with what other nodes send.

mod absences;
mod deferred_acks;
mod frame_handler;
mod lifecycle;
mod local_node;
mod observations;
mod tick;
mod timekeeping;
