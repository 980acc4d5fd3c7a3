//! The table of bans. `ban/TARGET` has a [`Ban`].

use rumormq_access::bans::{Ban, BanTarget};
use rumormq_machine::clock;

use super::catalog::{ClusterTableRow, Imported};
use super::{ClusterTables, UserOrBanRestoreError, to_json};

pub(super) const BAN_KEY_PREFIX: &str = "ban/";

/// The error when the table of bans is full. The number is the limit `max_bans`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there can be {0} bans: lift some with `rumormq unban`, ban an address range, or raise max_bans")]
pub struct BansFull(pub usize);

impl ClusterTables {
    /// Bans clients on all nodes. Those that are connected are disconnected soon. A former ban of the same target is
    /// replaced.
    ///
    /// # Errors
    /// There are as many bans as there may be.
    pub fn ban(&self, target: &BanTarget, ban: &Ban) -> Result<(), BansFull> {
        self.check_room_for_ban(target)?;
        self.write_withdrawal_until(&format!("{BAN_KEY_PREFIX}{target}"), Some(ban), ban.until_ms);
        tracing::info!(%target, reason = ban.reason, until_ms = ban.until_ms, "clients are banned");
        Ok(())
    }

    /// Lifts a ban on all nodes. Returns `false` if there is none.
    pub fn unban(&self, target: &BanTarget) -> bool {
        if self.bans.get(target).is_none() {
            return false;
        }
        self.write(&format!("{BAN_KEY_PREFIX}{target}"), None::<&Ban>);
        tracing::info!(%target, "a ban is lifted");
        true
    }

    /// Calls `visit` with each ban in force, in no order.
    pub fn for_each_ban(&self, mut visit: impl FnMut(&BanTarget, &Ban)) {
        let now_ms = clock::cluster_ms();
        self.bans.for_each(|target, ban| {
            if !ban.has_ended(now_ms) {
                visit(target, ban);
            }
        });
    }

    /// Returns the number of bans.
    pub fn ban_count(&self) -> usize {
        self.bans.len()
    }

    /// Returns whether there are new bans to enforce.
    pub fn has_new_bans(&self) -> bool {
        !self.new_bans.lock().is_empty()
    }

    /// Returns the bans that were added since the last call.
    pub(crate) fn take_new_bans(&self) -> Vec<BanTarget> {
        std::mem::take(&mut *self.new_bans.lock())
    }

    /// Like [`ClusterTables::ban`], for a ban that the node makes by itself. It never shortens another ban.
    pub(crate) fn ban_automatically(&self, target: &BanTarget, ban: &Ban) -> Result<(), BansFull> {
        if self
            .bans
            .get(target)
            .is_none_or(|former| former.until_ms.is_some() && former.until_ms < ban.until_ms)
        {
            self.check_room_for_ban(target)?;
            self.write_with_low_precedence(&format!("{BAN_KEY_PREFIX}{target}"), &to_json(ban));
            tracing::info!(%target, reason = ban.reason, until_ms = ban.until_ms, "clients are banned");
        }
        Ok(())
    }

    fn check_room_for_ban(&self, target: &BanTarget) -> Result<(), BansFull> {
        let max = self.context.limits().max_bans;
        if self.bans.len() >= max && self.bans.get(target).is_none() { Err(BansFull(max)) } else { Ok(()) }
    }

    pub(super) fn apply_ban(&self, row: ClusterTableRow<'_>) -> Option<u64> {
        let target = BanTarget::parse(row.name)?;
        let mut ban =
            serde_json::from_slice::<Ban>(row.value).inspect_err(|_| self.bans.remove(&target)).ok()?;
        // A step of the clock does not shorten a ban.
        let skipped = self.context.blocks.clock.skipped_since(ban.since_ms);
        (ban.since_ms, ban.until_ms) =
            (ban.since_ms.saturating_add(skipped), ban.until_ms.map(|it| it.saturating_add(skipped)));
        let until_ms = ban.until_ms;
        if self.bans.get(&target).as_ref() != Some(&ban) {
            self.bans.insert(target.clone(), ban);
            self.new_bans.lock().push(target);
        }
        until_ms
    }

    /// Computes the ends of all bans again, because the clock was set.
    pub(in crate::broker) fn reapply_bans(&self) {
        let mut keys = self.backup_keys();
        keys.retain(|key| key.starts_with(BAN_KEY_PREFIX));
        for key in keys {
            self.stored(&key)
                .inspect(|(value, stamp)| self.handle_entry(key.as_bytes(), Some((value, *stamp))));
        }
    }

    /// Drops an expired ban from this node's table. Its replicated key stays until the node that wrote it removes it.
    pub(super) fn drop_ended_ban(&self, key: &str) {
        if let Some(target) = key.strip_prefix(BAN_KEY_PREFIX).and_then(BanTarget::parse)
            && self.bans.get(&target).is_some_and(|ban| ban.has_ended(clock::cluster_ms()))
        {
            self.bans.remove(&target);
        }
    }

    pub(super) fn import_ban(&self, row: ClusterTableRow<'_>) -> Imported {
        let has_ended = serde_json::from_slice::<Ban>(row.value)?.has_ended(clock::cluster_ms());
        if !has_ended {
            self.check_room_for_ban(&BanTarget::parse(row.name).ok_or(UserOrBanRestoreError::Unknown)?)?;
        }
        row.imported_if(!has_ended)
    }
}
