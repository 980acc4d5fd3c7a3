//! The authenticators, which are asked about a client one after the other.

use strum::{Display, EnumString, IntoStaticStr, VariantArray};

/// A way to find out who a client is. Each authenticator says yes, says no, or leaves the client to the next one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display, EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case", ascii_case_insensitive)]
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
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the name in the configuration.
    pub fn name(self) -> &'static str {
        self.into()
    }
}
