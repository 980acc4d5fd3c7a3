//! The connection on which a new node redeems an invitation. The table of the folder has its steps.

use std::io;

use bytes::BytesMut;
use rumormq_gossip::NodeName;
use rumormq_gossip::seal::LinkPsk;
use rumormq_network::protocol::{
    Halves, LinkSecurityPreamble, NOISE_HANDSHAKE_MESSAGE_LEN, NoiseInitiator, SecureChannel,
    respond_to_noise_handshake,
};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::invitation::{INVITATION_ID_LEN, Invitation};

/// The most bytes of a message. Each is one record.
const JOIN_MESSAGE_BYTES_MAX: usize = 16 << 10;
const JOIN_STATUS_ACCEPTED: u8 = 0;
const JOIN_STATUS_UNKNOWN_INVITATION: u8 = 1;
const JOIN_STATUS_BUSY: u8 = 2;

/// The request of a new node.
#[derive(Serialize, Deserialize)]
pub(super) struct JoinRequest {
    pub node: NodeName,
    /// A secret that the node has stored. With it, the node may ask again after a crash.
    pub nonce: String,
    /// When the cluster of its data directory was founded, if it has been in one.
    pub founded_ms: Option<u64>,
}

/// The cookies of the cluster, or the reason why a node does not get them.
pub(super) type JoinAnswer = Result<Vec<String>, JoinRefusal>;

/// The reason why a member does not honour an invitation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(rename_all = "snake_case")]
pub(super) enum JoinRefusal {
    #[error(
        "the invitation is unknown: it is wrong, or has expired long ago; make a new one with `rumormq invite`"
    )]
    Unknown,
    #[error("the invitation has expired: make a new one with `rumormq invite`")]
    Expired,
    #[error("the invitation is revoked: make a new one with `rumormq invite`")]
    Revoked,
    #[error("the invitation is used already: make a new one with `rumormq invite`")]
    Used,
    #[error(
        "the data directory belongs to another cluster of several nodes, and keeps its data: remove --invite-file, or give an empty \
         --data-dir; `rumormq export` and `rumormq import backup` move the data"
    )]
    OtherCluster,
    #[error(
        "the member cannot reach another one, which may have revoked the invitation: wait for that node, or make a new invitation"
    )]
    MayBeRevoked,
    #[error("the member cannot read its cookie as text")]
    NoCookie,
    #[error("the member cannot decide now, or has had too many wrong invitations from this address")]
    Busy,
}

/// The first message of a new node, which has proved nothing yet.
pub(super) struct JoinHello {
    pub id: String,
    proof: [u8; NOISE_HANDSHAKE_MESSAGE_LEN],
}

/// The second message of the handshake, with its keys.
pub(super) type Acceptance = ([u8; NOISE_HANDSHAKE_MESSAGE_LEN], SecureChannel);

/// A connection after its handshake.
pub(super) struct JoinChannel {
    stream: Halves,
    keys: SecureChannel,
}

impl JoinHello {
    /// Reads the message that follows the preambles.
    pub async fn read(stream: &mut Halves) -> io::Result<JoinHello> {
        let id = String::from_utf8_lossy(&read::<INVITATION_ID_LEN>(stream).await?).into_owned();
        Ok(JoinHello { id, proof: read(stream).await? })
    }

    /// Returns the reply, if the node has the invitation with this key.
    pub fn verify(&self, key: [u8; 32]) -> Option<Acceptance> {
        respond_to_noise_handshake(&LinkSecurityPreamble::INVITATION, &[LinkPsk::from(key)], &self.proof).ok()
    }
}

impl JoinChannel {
    /// Runs the handshake of the new node. A refusal at this step is not authenticated.
    pub async fn open(
        mut stream: Halves,
        invitation: &Invitation,
    ) -> io::Result<Result<JoinChannel, JoinRefusal>> {
        let (initiator, proof) =
            NoiseInitiator::new(&LinkSecurityPreamble::INVITATION, &invitation.key().into())
                .map_err(io::Error::other)?;
        stream
            .write_all(&[&LinkSecurityPreamble::INVITATION, invitation.id().as_bytes(), &proof].concat())
            .await?;
        match read::<{ LinkSecurityPreamble::LEN + 1 }>(&mut stream).await {
            Ok([b'R', b'M', b'Q', .., JOIN_STATUS_ACCEPTED]) => {}
            Ok([b'R', b'M', b'Q', .., JOIN_STATUS_UNKNOWN_INVITATION]) => {
                return Ok(Err(JoinRefusal::Unknown));
            }
            Ok([b'R', b'M', b'Q', .., JOIN_STATUS_BUSY]) => return Ok(Err(JoinRefusal::Busy)),
            _ => return Err(io::Error::other("this is no cluster port, or that of an earlier release")),
        }
        let keys = initiator.finish(&read(&mut stream).await?);
        let keys = keys.map_err(|_| io::Error::other("the peer does not have the invitation's secret"))?;
        Ok(Ok(JoinChannel { stream, keys }))
    }

    /// Ends the handshake of the member.
    pub async fn accept(
        mut stream: Halves,
        verdict: Result<Acceptance, JoinRefusal>,
    ) -> io::Result<JoinChannel> {
        match verdict {
            Ok((reply, keys)) => {
                stream.write_all(&[&[JOIN_STATUS_ACCEPTED][..], &reply].concat()).await?;
                Ok(JoinChannel { stream, keys })
            }
            Err(refusal) => {
                stream
                    .write_u8(if refusal == JoinRefusal::Busy {
                        JOIN_STATUS_BUSY
                    } else {
                        JOIN_STATUS_UNKNOWN_INVITATION
                    })
                    .await?;
                Err(io::Error::other(refusal))
            }
        }
    }

    pub async fn send(&mut self, message: &impl Serialize) -> io::Result<()> {
        let mut record = Vec::new();
        self.keys.sealer.seal(&serde_json::to_vec(message)?, &mut record).map_err(io::Error::other)?;
        self.stream.write_all(&record).await
    }

    pub async fn receive<T: DeserializeOwned>(&mut self) -> io::Result<T> {
        let (mut input, mut plain) = (BytesMut::new(), Vec::new());
        while self.keys.opener.open(&mut input, &mut plain).map_err(io::Error::other)? == 0 {
            if input.len() > JOIN_MESSAGE_BYTES_MAX || self.stream.read_buf(&mut input).await? == 0 {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
        }
        // The parser's error could quote a cookie.
        serde_json::from_slice(&plain).map_err(|_| io::ErrorKind::InvalidData.into())
    }
}

async fn read<const LEN: usize>(stream: &mut Halves) -> io::Result<[u8; LEN]> {
    let mut bytes = [0; LEN];
    stream.read_exact(&mut bytes).await?;
    Ok(bytes)
}
