//! Gives a node its name and the cookie of its cluster, and changes that cookie.
//!
//! A cookie travels only on links, and on connections that an invitation authenticates in both directions. The folder
//! knows no clients and no messages.
//!
//! | module | where | job |
//! |---|---|---|
//! | `enrolment` | new node | prepares the data directory before the node starts |
//! | `newcomer` | new node | sets aside the users and the configuration of a node that has run alone |
//! | `redemption` | new node | finds a member that honours the invitation |
//! | `inviter` | member | makes, lists, revokes and honours invitations |
//! | `rotation` | member | takes all nodes through the steps to a new cookie |
//! | `cookies` | member | has the node's cookies, and carries out these steps |
//! | `claims` | member | decides whether an invitation has room for a node; pure |
//! | `exchange`, `invitation` | both | the messages on the cluster port, and the text of an invitation |
//!
//! | step | from | content |
//! |---|---|---|
//! | 1 | both | the preamble: that of an invitation from the new node, that of a link from the member |
//! | 2 | new node | the invitation's identifier, and the first message of a Noise handshake with its secret |
//! | 3 | member | one byte that accepts or declines, and the second message |
//! | 4 | new node | `JoinRequest`, encrypted |
//! | 5 | member | the cookies or a `JoinRefusal`, encrypted |

mod claims;
mod cookies;
mod enrolment;
mod exchange;
mod invitation;
mod inviter;
mod newcomer;
mod redemption;
mod rotation;

pub(super) use claims::InvitationClaims;
pub(super) use cookies::{CookieRotationStep, Cookies};
pub(super) use enrolment::{check_invitation, enrol};
#[cfg(any(test, fuzzing))]
pub(crate) use invitation::fuzz;
pub(super) use inviter::Inviter;
pub(super) use rotation::CookieRotationCoordinator;
