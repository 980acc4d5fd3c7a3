//! The reasons for which clients are refused, and the rate at which refusals are logged.

use std::fmt;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_machine::log_throttle::LogThrottle;
use strum::{IntoStaticStr, VariantNames};

use super::jwt::JwtRejection;

/// The reason why a client is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum ConnectDenial {
    /// There is no such user, or it has another password. The answer does not say which.
    WrongPassword,
    /// The client gives no user name, but needs one.
    Anonymous,
    /// The client's Authentication Method is not known.
    #[strum(serialize = "unknown_method")]
    Method,
    /// The authentication exchange failed.
    #[strum(serialize = "not_proved")]
    Proof,
    /// Too many other clients wait for a password check.
    Busy,
    /// The client's token is not accepted.
    #[strum(serialize = "wrong_token")]
    Token(JwtRejection),
    /// The authentication service refuses the client.
    #[strum(serialize = "refused_by_service")]
    Service,
    /// The authentication service does not answer.
    NoService,
    /// The key of the client's token may be one that the node could not fetch.
    NoKeys,
    /// The client is banned.
    Banned,
    /// The client's names do not fit into the mountpoint of its listener.
    #[strum(serialize = "no_mountpoint")]
    Mountpoint,
    /// The client is not the edge that it claims to be, or the edge has no grant.
    #[strum(serialize = "no_edge")]
    Edge,
    /// The client's user is disabled.
    Disabled,
    /// The client's user has all the connections that it may have.
    #[strum(serialize = "too_many_connections")]
    Connections,
    /// The listener has no users, and the client comes through a proxy or from a foreign web page.
    NotLocal,
}

impl ConnectDenial {
    /// Returns the value of the metrics' `result` label.
    pub fn label(self) -> &'static str {
        self.into()
    }

    /// Returns whether the client has given credentials, and they were wrong.
    pub fn is_wrong_credentials(self) -> bool {
        matches!(
            self,
            ConnectDenial::WrongPassword
                | ConnectDenial::Proof
                | ConnectDenial::Token(_)
                | ConnectDenial::Service
        )
    }

    /// Returns advice for the operator, in case the client should be accepted.
    pub fn advice(self) -> &'static str {
        match self {
            ConnectDenial::WrongPassword => {
                "give it the right one, or set a new one with `rumormq users add` or `rumormq passwd`"
            }
            ConnectDenial::Anonymous => "give it a user name and password, or set allow_anonymous",
            ConnectDenial::Method => {
                "give it a password, or a SCRAM-SHA-256 verifier with `rumormq passwd --scram`"
            }
            ConnectDenial::Proof => {
                "give it the right password, or write a new verifier with `rumormq passwd --scram`"
            }
            ConnectDenial::Busy => "raise max_pending_authentications if so many clients connect at a time",
            ConnectDenial::Token(fault) => fault.advice(),
            ConnectDenial::Service => "ask whoever runs the service at auth_url",
            ConnectDenial::NoService => "check the service at auth_url",
            ConnectDenial::NotLocal => {
                "give the node users with password_file, list the page in ws_origins, or set allow_anonymous"
            }
            ConnectDenial::NoKeys => "have it try again, and check the service at jwt_key_url",
            ConnectDenial::Banned => "`rumormq bans` says why, and `rumormq unban` lets it in",
            ConnectDenial::Disabled => "`rumormq users enable` lets it in",
            ConnectDenial::Connections => "give the user more with `rumormq users set --max-connections`",
            ConnectDenial::Mountpoint => {
                "give it names without /, + and #, or the listener another mountpoint"
            }
            ConnectDenial::Edge => {
                "look at `rumormq edges`, and give the edge node a new enrolment token with `rumormq edges add --replace`"
            }
        }
    }
}

impl fmt::Display for ConnectDenial {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            ConnectDenial::WrongPassword => "unknown user or wrong password",
            ConnectDenial::Anonymous => "it gives no user name",
            ConnectDenial::Method => "its authentication method is not known here",
            ConnectDenial::Proof => "its authentication exchange proves nothing",
            ConnectDenial::Busy => "too many passwords wait to be checked",
            ConnectDenial::Token(fault) => return fault.fmt(f),
            ConnectDenial::Service => "the authentication service refuses it",
            ConnectDenial::NoService => "the authentication service does not answer",
            ConnectDenial::NoKeys => "the keys for its JWT have not been fetched",
            ConnectDenial::NotLocal => "the node has no users, and the client comes through a proxy, from a foreign web page, or by WebSocket from another account",
            ConnectDenial::Banned => "it is banned",
            ConnectDenial::Disabled => "its user is disabled",
            ConnectDenial::Connections => "its user has all the connections that it may have",
            ConnectDenial::Edge => "the edge is unknown or revoked, has no grant, or another edge node has used its enrolment token",
            ConnectDenial::Mountpoint => {
                "the mountpoint of its listener has its user name or client identifier, which is missing or no topic level"
            }
        })
    }
}

/// Limits the log to one line a second for each reason, so that clients that guess passwords cannot fill disks.
#[derive(Debug, Default)]
pub struct DenialLogThrottle(Mutex<[LogThrottle<1>; ConnectDenial::VARIANTS.len()]>);

impl DenialLogThrottle {
    /// Returns whether to log a refusal now. If so, the value is the number of refusals for the same reason that were
    /// not logged since the last line.
    pub fn may_log(&self, denial: ConnectDenial, now: Instant) -> Option<u64> {
        let index = ConnectDenial::VARIANTS.iter().position(|label| *label == denial.label());
        self.0.lock()[index.expect("each reason has a label")].admit(now)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const INTERVAL: Duration = Duration::from_secs(1);

    #[test]
    fn a_flood_leaves_a_line_a_second() {
        let (log, begin) = (DenialLogThrottle::default(), Instant::now());
        assert_eq!(log.may_log(ConnectDenial::Busy, begin), Some(0));
        assert_eq!(log.may_log(ConnectDenial::Proof, begin), Some(0), "causes do not hide each other");
        for _ in 0..5 {
            assert_eq!(log.may_log(ConnectDenial::Busy, begin + INTERVAL / 2), None);
        }
        assert_eq!(log.may_log(ConnectDenial::Busy, begin + INTERVAL), Some(5));
    }
}
