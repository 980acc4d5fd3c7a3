//! The part of a node that only its own HTTP API uses.

use rumormq_mqtt::message::Message;

use super::{Answers, Inspection, Later, MemberPageError, MemberPageRequest, view};
use crate::broker::{DetailedPublishError, Published};
use crate::cluster::AccessWatermark;

/// The operations of a [`NodeView`](super::NodeView) that are not part of the documented API.
pub trait ApiOperations {
    /// Fetches a page of a backup from another member. Returns it in JSON.
    fn back_up_member(&self, request: MemberPageRequest) -> Later<Result<Vec<u8>, MemberPageError>> {
        let _ = request;
        Box::pin(async { Err(MemberPageError::Unavailable("this node has no cluster".to_owned())) })
    }

    /// Waits until the nodes that can be reached have the users and bans that were changed on this node. Returns `None`
    /// if the node has no such function.
    fn spread_access(&self) -> Later<Option<AccessWatermark>> {
        Box::pin(async { None })
    }

    /// Puts the users and bans that this node has into force. Returns whether they include those up to the watermark.
    /// It may take a while.
    fn enforce_access(&self, watermark: &AccessWatermark) -> bool {
        let _ = watermark;
        false
    }

    /// Like [`NodeView::publish`](super::NodeView::publish), with the exact reason for a refusal.
    fn publish_for_api(&self, message: Message) -> Later<Result<Published, DetailedPublishError>>;

    /// Returns the data for the console, if the node has it.
    fn inspection(&self) -> Option<std::sync::Arc<dyn Inspection>> {
        None
    }

    /// Has the node read its settings and files again. The result is `None` if it does not know their sources, or starts or stops.
    fn reload(&self) -> Later<Option<view::ReloadAnswer>> {
        Box::pin(async { None })
    }

    /// Sends an encoded request to all other nodes.
    fn ask_members(&self, question: Vec<u8>) -> Later<Answers>;

    /// Fetches the metrics of another member through the cluster. The result is `None` if there is no such member.
    fn member_metrics(&self, member: String) -> Later<Option<Result<String, String>>> {
        let _ = member;
        Box::pin(async { None })
    }
}
