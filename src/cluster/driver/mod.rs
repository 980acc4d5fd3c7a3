//! Drives the parts of the cluster: at the start and the end, when they have work, and with what other nodes send.

mod absences;
mod lifecycle;
mod tick;
mod timekeeping;
