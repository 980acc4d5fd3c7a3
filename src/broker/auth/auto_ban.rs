//! Bans clients that fail to authenticate, or connect, again and again.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use rumormq_access::bans::{Ban, BanTarget};
use rumormq_access::{ConnectDenial, single_user_network_of};
use rumormq_machine::clock;

use super::ClientAccessControl;
use super::recent_counts::WindowedEventCounts;

/// The time in which failures or connects are counted together.
const AUTO_BAN_COUNT_WINDOW: Duration = Duration::from_secs(60);

/// Recent failures and connects of clients, which may lead to a ban.
#[derive(Debug)]
pub(crate) struct AutoBan {
    /// Failed authentications, by network. A client that fails has not proved who it is.
    failures: WindowedEventCounts,
    /// Accepted connects, by client identifier.
    connects: WindowedEventCounts,
}

impl Default for AutoBan {
    fn default() -> AutoBan {
        AutoBan {
            failures: WindowedEventCounts::new(AUTO_BAN_COUNT_WINDOW),
            connects: WindowedEventCounts::new(AUTO_BAN_COUNT_WINDOW),
        }
    }
}

impl ClientAccessControl {
    /// Counts a failed authentication, and bans the client's network when it reaches `ban_after_failures`.
    pub(super) fn note_failed_authentication(&self, denial: ConnectDenial, peer: Option<SocketAddr>) {
        let limit = self.context.limits().rates.ban_after_failures;
        let Some(peer) = peer.filter(|_| limit > 0 && denial.is_wrong_credentials()) else { return };
        let network = single_user_network_of(peer.ip());
        let name = network.to_string();
        if self.auto_ban.failures.note(&name, clock::now()) >= limit {
            self.auto_ban.failures.forget(&name);
            let reason = format!("{limit} failed authentications in a minute");
            self.ban_automatically(&BanTarget::Address(network), reason, "ban_after_failures");
        }
    }

    /// Counts an accepted CONNECT, and bans the client identifier when it reaches `ban_after_connects`.
    pub(crate) fn note_connected(&self, client_id: &str, now: Instant) {
        let limit = self.context.limits().rates.ban_after_connects;
        if limit > 0 && self.auto_ban.connects.note(client_id, now) >= limit {
            self.auto_ban.connects.forget(client_id);
            let reason = format!("{limit} connects in a minute");
            self.ban_automatically(&BanTarget::Client(client_id.into()), reason, "ban_after_connects");
        }
    }

    fn ban_automatically(&self, target: &BanTarget, reason: String, limit: &str) {
        self.context.metrics.limits_reached.with_label_values(&[limit]).inc();
        let since_ms = clock::cluster_ms();
        let lasts = self.context.limits().rates.ban_time.as_millis() as u64;
        let ban = Ban { reason: Some(reason), since_ms, until_ms: Some(since_ms.saturating_add(lasts)) };
        if self.tables.ban_automatically(target, &ban).is_err() {
            tracing::warn!(%target, limit, "an offender is not banned, because there are as many bans as there may be: lift some with `rumormq unban`, or raise max_bans");
        }
    }
}
