//! Names the replicated sets, and tells the kinds of gossip frames apart without decoding them.

use rumormq_gossip::{Orphans, SetId, SetSpec};

use super::frame::LinkFrame;
use super::kind;

/// The replicated set of routes. Its keys are filters as text, with the prefix `$share/NAME/` for shared subscriptions.
/// Their values are [counts](rumormq_router::GroupMemberCount). Those of other routes say whether a session behind them outlives its connection.
pub const ROUTES_SET: SetId = SetId(0);

/// The owners of sessions. Keys are client identifiers, and the claim with the highest stamp wins. If a node is gone,
/// its claims are dropped.
pub const SESSION_CLAIMS_SET: SetId = SetId(1);

/// Retained messages by topic. They stay when the node that wrote them is gone.
pub const RETAINED_SET: SetId = RETAINED_SETS[0];

/// The owners of exclusive subscriptions. Keys are filters, and values are client identifiers. If a node is gone, its
/// claims are dropped. The set also has the connections of users with a limit.
pub const EXCLUSIVE_CLAIMS_SET: SetId = SetId(3);

/// The replicated set of users, bans and other changes by operators. Only the broker interprets its keys and values.
/// They stay when the node that wrote them is gone.
pub const ACCESS_CONTROL_SET: SetId = SetId(4);

/// Each node's entry for other sites.
pub const SITE_DIRECTORY_SET: SetId = SetId(5);

/// Like [`ROUTES_SET`], for topics that stay within their site.
pub const SITE_LOCAL_ROUTES_SET: SetId = SetId(6);

/// Like [`RETAINED_SET`], for topics that stay within their site.
pub const SITE_LOCAL_RETAINED_SET: SetId = RETAINED_SETS[1];

/// Each node's links within its site.
pub const LINK_STATE_SET: SetId = SetId(8);

/// The replicated sets of a cluster, in the order of their [`SetId`]s.
pub const REPLICATED_SET_SPECS: [SetSpec; 9] = [
    SetSpec::plain("routes"),
    SetSpec::stamped("sessions", Orphans::Dropped),
    SetSpec::stamped("retained", Orphans::Adopted),
    SetSpec::stamped("exclusive", Orphans::Dropped),
    SetSpec::stamped("access", Orphans::Adopted),
    SetSpec::plain("sites"),
    SetSpec::plain("local_routes"),
    SetSpec::stamped("local_retained", Orphans::Adopted),
    SetSpec::plain("links"),
];

/// Returns whether a set is replicated to other sites.
pub fn crosses_wan_links(set: SetId) -> bool {
    set.0 <= SITE_DIRECTORY_SET.0
}

/// The retained messages of the cluster, and those of one site.
pub const RETAINED_SETS: [SetId; 2] = [SetId(2), SetId(7)];
/// The first byte of a gossip frame's body, for a delta. The second byte is the set.
pub const DELTA: u8 = 0;
/// The first byte of the acknowledgement of a delta.
pub const ACK: u8 = 1;
/// The first byte of the request for a delta.
pub const PULL: u8 = 2;

/// Returns whether a frame has changes of retained messages.
pub fn is_retained_delta(frame: LinkFrame<'_>) -> bool {
    frame.kind == kind::GOSSIP
        && matches!(*frame.body, [DELTA, set, ..] if RETAINED_SETS.contains(&SetId(set)))
}
