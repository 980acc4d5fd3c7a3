//! Gives a client its copy of a message.

use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::Arc;

use crate::broker::batch::Batch;
use crate::broker::client::Client;
use crate::broker::observe;
use crate::codec::packet::QoS;
use crate::session::frames::Frames;
use crate::session::{Delivered, Delivery};

/// A client as a key of the router. It is equal only to itself.
#[derive(Clone)]
pub struct Subscriber(pub Arc<Client>);

impl Subscriber {
    /// Gives the client its copy of a message, and notes that its outbox has to be flushed.
    pub fn deliver(&self, frames: &mut Frames<'_>, delivery: Delivery<'_>, batch: &mut Batch) {
        let qos = frames.application().qos.min(delivery.qos);
        let mut state = self.0.lock();
        if state.record.ended {
            return;
        }
        if qos > QoS::AtMostOnce {
            batch.note_unsaved(&mut state);
        }
        let delivered = state.session.deliver(frames, delivery);
        let mut begins_to_lose = None;
        let (touch, crowded) = match delivered {
            Delivered::Sent => (state.touch(), false),
            unsent => {
                begins_to_lose = state.record.note_outcome(unsent, batch.now);
                if state.tap.is_some() {
                    state.trace_unsent(self.id(), frames, unsent);
                }
                (false, batch.notes_crowd && state.attachment.is_some())
            }
        };
        drop(state);
        if let Some(reason) = begins_to_lose {
            observe::report(self.id(), reason);
        }
        if crowded {
            batch.note_crowded(&self.0);
        }
        batch.count_delivered(delivered, qos);
        if touch {
            batch.touched.push(self.0.clone());
        }
    }
}

impl Deref for Subscriber {
    type Target = Client;

    fn deref(&self) -> &Client {
        &self.0
    }
}

impl PartialEq for Subscriber {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl Eq for Subscriber {}

impl Hash for Subscriber {
    fn hash<H: Hasher>(&self, state: &mut H) {
        Arc::as_ptr(&self.0).hash(state);
    }
}

impl std::fmt::Debug for Subscriber {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}
