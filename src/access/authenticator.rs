//! The authenticators, which are asked about a client one after the other.

use std::fmt;
use std::str::FromStr;

/// A way to find out who a client is. Each authenticator says yes, says no, or leaves the client to the next one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Authenticator {
    /// The name in the client's certificate is its user name. It never says no: the transport has refused clients with
    /// invalid certificates. Clients without a certificate are left to the next authenticator.
    Certificate,
    /// An exchange of AUTH packets proves that the client knows its password. It decides about clients that ask for
    /// this method, wherever it stands in the order. No other authenticator is asked about them.
    Scram,
    /// A JSON Web Token in the client's password or user name says who the client is. Clients without a token are left
    /// to the next authenticator.
    Jwt,
    /// The client's password is compared with the password file. Users that are not in the file are left to the next
    /// authenticator.
    Password,
    /// A service of the operator is asked about the client.
    Http,
}

impl Authenticator {
    /// All authenticators, in the order in which they are asked by default.
    pub const ALL: [Authenticator; 5] = [
        Authenticator::Certificate,
        Authenticator::Scram,
        Authenticator::Jwt,
        Authenticator::Password,
        Authenticator::Http,
    ];

    /// Returns the name in the configuration.
    pub fn name(self) -> &'static str {
        match self {
            Authenticator::Certificate => "certificate",
            Authenticator::Scram => "scram",
            Authenticator::Jwt => "jwt",
            Authenticator::Password => "password",
            Authenticator::Http => "http",
        }
    }
}

impl FromStr for Authenticator {
    type Err = ();

    fn from_str(text: &str) -> Result<Authenticator, ()> {
        Authenticator::ALL.into_iter().find(|it| it.name().eq_ignore_ascii_case(text)).ok_or(())
    }
}

impl fmt::Display for Authenticator {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}
