//! The first bytes of a link. They distinguish a node from any other program, and say how the link is protected, so
//! that a missing cookie or certificate is reported as such. Both ends must have the same protection. Nothing is
//! negotiated, so an attacker in between cannot talk them out of it.

/// The protection of a link, which follows the preamble.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkSecurityPreamble {
    /// Frames without protection.
    Plain,
    /// A Noise handshake, then frames in encrypted records.
    Sealed,
    /// TLS with frames in it.
    Tls,
    /// TLS with a Noise handshake in it, which proves the cookie, and then frames.
    TlsAndCookie,
}

/// The peer's preamble does not match that of this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PreambleError {
    /// The peer is another program, or uses another format of the link.
    #[error("the peer does not speak the link protocol")]
    Unknown,
    /// The peer has a cookie, and this node has none.
    #[error("the peer has a cookie, this node has none")]
    PeerSeals,
    /// This node has a cookie, and the peer has none.
    #[error("the peer has no cookie, this node has one")]
    PeerDoesNotSeal,
    /// The peer requires TLS, and this node has no certificate.
    #[error("the peer wants TLS between nodes, this node has no --cluster-tls-certificate-file")]
    PeerWantsTls,
    /// This node requires TLS, and the peer has no certificate.
    #[error("the peer has no TLS between nodes, this node wants it")]
    PeerHasNoTls,
}

impl LinkSecurityPreamble {
    /// Length in bytes.
    pub const LEN: usize = 6;

    /// The first bytes of a new node that has an invitation, and wants no link yet.
    pub const INVITATION: [u8; LinkSecurityPreamble::LEN] = *b"RMQI\x01\x01";

    const ALL: [LinkSecurityPreamble; 4] = [
        LinkSecurityPreamble::Plain,
        LinkSecurityPreamble::Sealed,
        LinkSecurityPreamble::Tls,
        LinkSecurityPreamble::TlsAndCookie,
    ];

    /// Returns the preamble of a node.
    pub fn new(has_tls: bool, has_cookie: bool) -> LinkSecurityPreamble {
        match (has_tls, has_cookie) {
            (false, false) => LinkSecurityPreamble::Plain,
            (false, true) => LinkSecurityPreamble::Sealed,
            (true, false) => LinkSecurityPreamble::Tls,
            (true, true) => LinkSecurityPreamble::TlsAndCookie,
        }
    }

    /// Returns the bytes of the preamble.
    pub const fn bytes(self) -> [u8; LinkSecurityPreamble::LEN] {
        match self {
            LinkSecurityPreamble::Plain => *b"RMQL\x01\x01",
            LinkSecurityPreamble::Sealed => *b"RMQL\x01\x02",
            LinkSecurityPreamble::Tls => *b"RMQL\x01\x03",
            LinkSecurityPreamble::TlsAndCookie => *b"RMQL\x01\x04",
        }
    }

    /// Checks that the peer's preamble is the same as that of this node.
    pub fn expect(self, theirs: &[u8; LinkSecurityPreamble::LEN]) -> Result<(), PreambleError> {
        let theirs = LinkSecurityPreamble::ALL.into_iter().find(|preamble| preamble.bytes() == *theirs);
        let theirs = theirs.ok_or(PreambleError::Unknown)?;
        match (self.has_tls(), theirs.has_tls()) {
            (false, true) => Err(PreambleError::PeerWantsTls),
            (true, false) => Err(PreambleError::PeerHasNoTls),
            _ if self == theirs => Ok(()),
            _ if self.has_cookie() => Err(PreambleError::PeerDoesNotSeal),
            _ => Err(PreambleError::PeerSeals),
        }
    }

    fn has_tls(self) -> bool {
        matches!(self, LinkSecurityPreamble::Tls | LinkSecurityPreamble::TlsAndCookie)
    }

    fn has_cookie(self) -> bool {
        matches!(self, LinkSecurityPreamble::Sealed | LinkSecurityPreamble::TlsAndCookie)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mismatch_names_the_side_without_tls_or_cookie() {
        for (mine, theirs) in LinkSecurityPreamble::ALL
            .into_iter()
            .flat_map(|mine| LinkSecurityPreamble::ALL.map(|theirs| (mine, theirs)))
        {
            let expected = match (mine.has_tls(), theirs.has_tls(), mine.has_cookie(), theirs.has_cookie()) {
                (false, true, ..) => Err(PreambleError::PeerWantsTls),
                (true, false, ..) => Err(PreambleError::PeerHasNoTls),
                (_, _, false, true) => Err(PreambleError::PeerSeals),
                (_, _, true, false) => Err(PreambleError::PeerDoesNotSeal),
                _ => Ok(()),
            };
            assert_eq!(mine.expect(&theirs.bytes()), expected, "{mine:?} meets {theirs:?}");
            assert_eq!(LinkSecurityPreamble::new(mine.has_tls(), mine.has_cookie()), mine);
        }
        assert_eq!(LinkSecurityPreamble::Plain.expect(b"GET / "), Err(PreambleError::Unknown));
    }
}
