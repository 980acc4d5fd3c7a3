//! A SUBSCRIBE or UNSUBSCRIBE with more filters than one turn handles. A thousand filters take milliseconds, in which no
//! other client should have to wait. The client's next packets wait until the last filter is handled.

use std::sync::Arc;
use std::vec;

use smol_str::SmolStr;

use super::subscription::{Requested, Subscribed};
use super::unsubscription::Unsubscribed;
use crate::broker::Broker;
use crate::broker::batch::{Batch, CHANGES_A_TURN};

/// The answer so far, and the filters that are left.
pub(crate) enum LongRequest {
    Subscribe(Subscribed, vec::IntoIter<Requested<SmolStr>>),
    Unsubscribe(Unsubscribed, vec::IntoIter<SmolStr>),
}

impl LongRequest {
    /// Handles the next filters. Returns the request unless these were the last ones.
    #[cold]
    pub fn proceed(self, broker: &Arc<Broker>, batch: &mut Batch) -> Option<LongRequest> {
        Some(match self {
            LongRequest::Subscribe(answer, mut filters) => {
                let answer = broker.add_subscriptions(answer, &mut filters, CHANGES_A_TURN, batch)?;
                LongRequest::Subscribe(answer, filters)
            }
            LongRequest::Unsubscribe(answer, mut filters) => {
                LongRequest::Unsubscribe(broker.remove_subscriptions(answer, &mut filters, batch)?, filters)
            }
        })
    }
}
