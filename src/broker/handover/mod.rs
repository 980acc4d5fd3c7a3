//! The broker's part in moving sessions between nodes: it gives their images out and installs them.
//!
//! A session that moves loses no message and gets none twice. `cluster::handover` decides which node owns a session and
//! carries the image; this folder knows no peers.

mod image;
mod install;
mod local_topics;
mod message_interner;
mod moves;
mod reading;
mod record;
mod stale_session;

#[cfg(any(test, fuzzing))]
pub(crate) use image::fuzz;
pub(super) use image::{PortableWill, SessionHead, SessionImage};
pub(super) use install::ImageSource;
pub(super) use message_interner::MessageInterner;
pub(super) use record::PortableRecord;
