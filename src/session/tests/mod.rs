//! Session scripts: transcripts of packets from the client and answers from the session. See [`script`] for the
//! language.

mod aliases;
mod bounds;
mod from_client;
mod moves;
mod reading;
mod resume;
mod saved;
mod script;
mod to_client;
