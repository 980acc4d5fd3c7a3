//! Decides when this node dials another site. It is pure.
//!
//! The nodes of a site have an order for each other site. The first dials at once, and the others only if that leads to
//! no WAN link. Both sites dial, because one of them may be behind NAT.

use std::time::{Duration, Instant};

use rumormq_machine::backoff::Backoff;

/// The delay between the nodes of a site, which begin to dial another site one after the other.
const WAN_DIAL_STAGGER_PER_NODE: Duration = Duration::from_secs(2);
/// The extra wait of the site with the higher name, which lets the other site dial first.
const WAN_DIAL_TIE_BREAK_DELAY: Duration = Duration::from_secs(1);
/// The pauses between attempts while the site cannot be reached at all.
const UNREACHABLE_SITE_REDIAL_BACKOFF: Backoff = Backoff::from_millis(200, 2000);
/// The pause between rounds of dialling a site that is reached through a third site. `NEVER_LINKED_SITE_REDIAL_PAUSE` applies instead
/// if there has never been a direct WAN link.
const RELAYED_SITE_REDIAL_PAUSE: Duration = Duration::from_secs(60);
const NEVER_LINKED_SITE_REDIAL_PAUSE: Duration = Duration::from_secs(6 * 3600);

/// The facts about another site that decide whether and when this node dials it.
#[derive(Clone, Copy, Debug)]
pub struct SiteDialTarget<'a> {
    /// The addresses of the other site's nodes, the most promising first.
    pub addresses: &'a [String],
    /// Whether this site has a direct WAN link to the other site. `is_reached` also counts paths through third sites.
    pub has_wan_link: bool,
    pub is_reached: bool,
    /// The number of nodes of this site that dial before this node.
    pub rank: u32,
    /// Whether the other site dials first.
    pub is_second: bool,
}

/// Schedules this node's attempts to open a WAN link to one other site.
#[derive(Debug, Default)]
pub struct SiteDialer {
    /// Since when there is no WAN link, and the number of attempts since.
    wanted: Option<(Instant, u32)>,
    ended: Option<Instant>,
    due: Option<Instant>,
    is_running: bool,
    has_had_wan_link: bool,
}

impl SiteDialer {
    /// Returns the address to dial now, if any. Call [`SiteDialer::handle_attempt_ended`] when the attempt or its WAN link has
    /// ended.
    pub fn poll<'a>(&mut self, target: SiteDialTarget<'a>, now: Instant) -> Option<&'a String> {
        self.due = None;
        if target.has_wan_link {
            (self.wanted, self.has_had_wan_link) = (None, true);
            return None;
        }
        let (since, attempts) = self.wanted.get_or_insert((now, 0));
        let at = (*attempts as usize).checked_rem(target.addresses.len())?;
        let rest = match target.is_reached {
            true if target.rank > 0 => return None,
            true if at > 0 || *attempts == 0 => UNREACHABLE_SITE_REDIAL_BACKOFF.first,
            true if self.has_had_wan_link => RELAYED_SITE_REDIAL_PAUSE,
            true => NEVER_LINKED_SITE_REDIAL_PAUSE,
            false => UNREACHABLE_SITE_REDIAL_BACKOFF.pause(attempts.saturating_add(1)) * (1 + target.rank),
        };
        let begins = *since
            + WAN_DIAL_STAGGER_PER_NODE * target.rank
            + if target.is_second { WAN_DIAL_TIE_BREAK_DELAY } else { Duration::ZERO };
        let due = self.ended.map_or(begins, |ended| begins.max(ended + rest));
        if self.is_running || now < due {
            self.due = (!self.is_running).then_some(due);
            return None;
        }
        (*attempts, self.is_running) = (attempts.wrapping_add(1), true);
        target.addresses.get(at)
    }

    /// Returns when the next attempt is due, as of the last poll.
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.due
    }

    /// Handles the end of an attempt.
    pub fn handle_attempt_ended(&mut self, now: Instant) {
        (self.is_running, self.ended) = (false, Some(now));
    }
}
