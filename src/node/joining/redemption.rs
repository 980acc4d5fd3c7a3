//! Finds a member that honours an invitation.

use std::io;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use rumormq_machine::backoff::Backoff;
use rumormq_machine::log_throttle::LogThrottle;
use rumormq_machine::{clock, socket};
use rumormq_network::protocol::UnauthenticatedConnection;

use super::exchange::{JoinAnswer, JoinChannel, JoinRefusal, JoinRequest};
use super::invitation::Invitation;

/// The longest time for a connection to open.
const JOIN_CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// The longest time for a handshake, and for an answer. For the answer, the member asks all others.
const JOIN_STEP_TIMEOUT: Duration = Duration::from_secs(20);
/// The pauses between rounds.
const JOIN_RETRY_BACKOFF: Backoff = Backoff::from_millis(200, 4000);
/// The rounds before the first warning, and before an address that is silent no longer counts.
const JOIN_ROUNDS_BEFORE_WARNING: u32 = 2;

/// The result of a redemption.
pub(super) struct RedeemedInvitation {
    /// The address of the member.
    pub seed: String,
    pub cookies: Vec<String>,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum InvitationRedeemError {
    #[error(transparent)]
    Refused(JoinRefusal),
    /// The reason for each address.
    #[error("{}", .0.join("; "))]
    Undecided(Vec<String>),
}

/// Asks until a member decides, or until `patience` is over. Machines that boot together may come up in any order.
pub(super) async fn redeem(
    invitation: &Invitation,
    request: &JoinRequest,
    patience: Duration,
) -> Result<RedeemedInvitation, InvitationRedeemError> {
    let (began, mut rounds, mut warnings) = (clock::now(), 0, LogThrottle::<60>::default());
    loop {
        let error =
            match redeem_at_any_address(invitation, request, rounds < JOIN_ROUNDS_BEFORE_WARNING).await {
                Err(error @ InvitationRedeemError::Undecided(_)) if clock::since(began) < patience => error,
                result => return result,
            };
        rounds += 1;
        if rounds > JOIN_ROUNDS_BEFORE_WARNING && warnings.admit(clock::now()).is_some() {
            tracing::warn!(
                %error,
                "no member has honoured the invitation yet, and the node keeps trying: check that a member runs at one of \
                 these addresses or give its address with --join, and that firewalls let TCP and UDP through"
            );
        }
        tokio::time::sleep(JOIN_RETRY_BACKOFF.jittered(rounds, getrandom::u64().unwrap_or(0))).await;
    }
}

/// Dials all addresses side by side, and asks the members in the order in which they answer. With `awaits_silent`, the
/// invitation is not unknown while an address is silent: on a slow network, only the member that has made it may know it yet.
async fn redeem_at_any_address(
    invitation: &Invitation,
    request: &JoinRequest,
    awaits_silent: bool,
) -> Result<RedeemedInvitation, InvitationRedeemError> {
    let mut openings = FuturesUnordered::new();
    for address in &invitation.addresses {
        openings.push(async move { (address, with_join_step_timeout(open(address, invitation)).await) });
    }
    let (mut reasons, mut is_unknown, mut may_be_known) = (Vec::new(), false, false);
    while let Some((address, opened)) = openings.next().await {
        may_be_known |= matches!(opened, Ok(Ok(_) | Err(JoinRefusal::Busy)));
        may_be_known |=
            awaits_silent && opened.as_ref().is_err_and(|it| it.kind() != io::ErrorKind::ConnectionRefused);
        let answer = match opened {
            Ok(Ok(channel)) => with_join_step_timeout(ask(channel, request)).await,
            Ok(Err(refusal)) => Ok(Err(refusal)),
            Err(error) => Err(error),
        };
        match answer {
            Ok(Ok(cookies)) => return Ok(RedeemedInvitation { seed: address.clone(), cookies }),
            // The address may belong to another cluster by now.
            Ok(Err(JoinRefusal::Unknown)) => is_unknown = true,
            Ok(Err(why @ (JoinRefusal::Busy | JoinRefusal::NoCookie | JoinRefusal::MayBeRevoked))) => {
                reasons.push(format!("{address}: {why}"))
            }
            Ok(Err(refusal)) => return Err(InvitationRedeemError::Refused(refusal)),
            Err(error) => reasons.push(format!("{address}: {error}")),
        }
    }
    match is_unknown && !may_be_known {
        true => Err(InvitationRedeemError::Refused(JoinRefusal::Unknown)),
        false => Err(InvitationRedeemError::Undecided(reasons)),
    }
}

async fn open(address: &str, invitation: &Invitation) -> io::Result<Result<JoinChannel, JoinRefusal>> {
    let UnauthenticatedConnection { stream, .. } =
        tokio::time::timeout(JOIN_CONNECT_TIMEOUT, socket::connect_by_name(address)).await??.into();
    JoinChannel::open(stream, invitation).await
}

async fn ask(mut channel: JoinChannel, request: &JoinRequest) -> io::Result<JoinAnswer> {
    channel.send(request).await?;
    channel.receive().await
}

async fn with_join_step_timeout<T>(step: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    tokio::time::timeout(JOIN_STEP_TIMEOUT, step).await?
}
