//! The reasons for which clients are refused, and the rate at which refusals are logged.

use std::fmt;
use std::time::Instant;

use parking_lot::Mutex;

use super::jwt::TokenFault;
use crate::log_throttle::LogThrottle;

/// The reason why a client is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Denial {
    /// There is no such user, or it has another password. The answer does not say which.
    WrongPassword,
    /// The client gives no user name, but needs one.
    Anonymous,
    /// The client's Authentication Method is not known.
    Method,
    /// The authentication exchange failed.
    Proof,
    /// Too many other clients wait for a password check.
    Busy,
    /// The client's token is not accepted.
    Token(TokenFault),
    /// The authentication service refuses the client.
    Service,
    /// The authentication service does not answer.
    NoService,
    /// The key of the client's token may be one that the node could not fetch.
    NoKeys,
    /// The client is banned.
    Banned,
    /// The client's names do not fit into the mountpoint of its listener.
    Mountpoint,
    /// The client is not the edge that it claims to be, or the edge has no grant.
    Edge,
    /// The client's user is disabled.
    Disabled,
    /// The client's user has all the connections that it may have.
    Connections,
    /// The client may be a user of the cluster, and the node does not have these yet.
    NoUsers,
}

impl Denial {
    /// All reasons, with one example of those that concern tokens.
    pub const ALL: [Denial; 15] = [
        Denial::WrongPassword,
        Denial::Anonymous,
        Denial::Method,
        Denial::Proof,
        Denial::Busy,
        Denial::Token(TokenFault::Malformed),
        Denial::Service,
        Denial::NoService,
        Denial::Banned,
        Denial::Mountpoint,
        Denial::NoKeys,
        Denial::Edge,
        Denial::Disabled,
        Denial::Connections,
        Denial::NoUsers,
    ];

    /// Returns the value of the metrics' `result` label.
    pub fn label(self) -> &'static str {
        match self {
            Denial::WrongPassword => "wrong_password",
            Denial::Anonymous => "anonymous",
            Denial::Method => "unknown_method",
            Denial::Proof => "not_proved",
            Denial::Busy => "busy",
            Denial::Token(_) => "wrong_token",
            Denial::Service => "refused_by_service",
            Denial::NoService => "no_service",
            Denial::NoKeys => "no_keys",
            Denial::NoUsers => "no_users",
            Denial::Banned => "banned",
            Denial::Mountpoint => "no_mountpoint",
            Denial::Edge => "no_edge",
            Denial::Disabled => "disabled",
            Denial::Connections => "too_many_connections",
        }
    }

    /// Returns whether the client has given credentials, and they were wrong.
    pub fn is_failure(self) -> bool {
        matches!(self, Denial::WrongPassword | Denial::Proof | Denial::Token(_) | Denial::Service)
    }

    /// Returns the position in [`Denial::ALL`].
    fn index(self) -> usize {
        match self {
            Denial::WrongPassword => 0,
            Denial::Anonymous => 1,
            Denial::Method => 2,
            Denial::Proof => 3,
            Denial::Busy => 4,
            Denial::Token(_) => 5,
            Denial::Service => 6,
            Denial::NoService => 7,
            Denial::Banned => 8,
            Denial::Mountpoint => 9,
            Denial::NoKeys => 10,
            Denial::Edge => 11,
            Denial::Disabled => 12,
            Denial::Connections => 13,
            Denial::NoUsers => 14,
        }
    }

    /// Returns advice for the operator, in case the client should be accepted.
    pub fn advice(self) -> &'static str {
        match self {
            Denial::WrongPassword => {
                "give it the right one, or set a new one with `rumormq users add` or `rumormq passwd`"
            }
            Denial::Anonymous => "give it a user name and password, or set allow_anonymous",
            Denial::Method => "give it a password, or a SCRAM-SHA-256 verifier with `rumormq passwd --scram`",
            Denial::Proof => {
                "give it the right password, or write a new verifier with `rumormq passwd --scram`"
            }
            Denial::Busy => "raise max_pending_authentications if so many clients connect at a time",
            Denial::Token(fault) => fault.advice(),
            Denial::Service => "ask whoever runs the service at auth_url",
            Denial::NoService => "check the service at auth_url",
            Denial::NoUsers => "have it try again, and see `rumormq status`",
            Denial::NoKeys => "have it try again, and check the service at jwt_key_url",
            Denial::Banned => "`rumormq bans` says why, and `rumormq unban` lets it in",
            Denial::Disabled => "`rumormq users enable` lets it in",
            Denial::Connections => "give the user more with `rumormq users set --max-connections`",
            Denial::Mountpoint => "give it names without /, + and #, or the listener another mountpoint",
            Denial::Edge => {
                "look at `rumormq edges`, and give the edge node a new enrolment token with `rumormq edges add --replace`"
            }
        }
    }
}

impl fmt::Display for Denial {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Denial::WrongPassword => "unknown user or wrong password",
            Denial::Anonymous => "it gives no user name",
            Denial::Method => "its authentication method is not known here",
            Denial::Proof => "its authentication exchange proves nothing",
            Denial::Busy => "too many passwords wait to be checked",
            Denial::Token(fault) => return fault.fmt(f),
            Denial::Service => "the authentication service refuses it",
            Denial::NoService => "the authentication service does not answer",
            Denial::NoKeys => "the keys for its JWT have not been fetched",
            Denial::NoUsers => "the node does not have the users of its cluster yet",
            Denial::Banned => "it is banned",
            Denial::Disabled => "its user is disabled",
            Denial::Connections => "its user has all the connections that it may have",
            Denial::Edge => "the edge is unknown or revoked, has no grant, or another edge node has used its enrolment token",
            Denial::Mountpoint => {
                "the mountpoint of its listener has its user name or client identifier, which is missing or no topic level"
            }
        })
    }
}

/// Limits the log to one line a second for each reason, so that clients that guess passwords cannot fill disks.
#[derive(Debug, Default)]
pub struct DenialLog(Mutex<[LogThrottle<1>; Denial::ALL.len()]>);

impl DenialLog {
    /// Returns whether to log a refusal now. If so, the value is the number of refusals for the same reason that were
    /// not logged since the last line.
    pub fn may_log(&self, denial: Denial, now: Instant) -> Option<u64> {
        self.0.lock()[denial.index()].admit(now)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const INTERVAL: Duration = Duration::from_secs(1);

    #[test]
    fn a_flood_leaves_a_line_a_second() {
        let (log, begin) = (DenialLog::default(), Instant::now());
        assert_eq!(log.may_log(Denial::Busy, begin), Some(0));
        assert_eq!(log.may_log(Denial::Proof, begin), Some(0), "causes do not hide each other");
        for _ in 0..5 {
            assert_eq!(log.may_log(Denial::Busy, begin + INTERVAL / 2), None);
        }
        assert_eq!(log.may_log(Denial::Busy, begin + INTERVAL), Some(5));
    }
}
