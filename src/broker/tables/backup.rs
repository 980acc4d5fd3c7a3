//! Exports and imports the replicated tables, as `catalog` declares them.

use rumormq_access::team::{OPERATOR_KEY_PREFIX, OPERATOR_REMOVAL_KEY_PREFIX, OperatorChangeError};
use rumormq_gossip::Stamp;

use super::catalog::{ClusterTableRow, ClusterTableSpec, ConflictRule, Imported};
use super::revisions::CONFIG_REVISION_KEY_PREFIX;
use super::users::USER_KEY_PREFIX;
use super::{BansFull, ClusterTables, UserRefused};

/// The kind of a key in a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BackupKeyKind {
    /// The cluster's configuration.
    Revision,
    /// A right that was taken away. Only backups of format 4 have these.
    Withdrawal,
    /// A user with a password.
    User,
    /// Any other row, such as a ban.
    Other,
}

/// The reason why a user or a ban is not taken from a backup.
#[derive(Debug, thiserror::Error)]
pub enum UserOrBanRestoreError {
    /// The key belongs to no table that this release can import.
    #[error("the backup has something that this version does not know: upgrade the nodes first")]
    Unknown,
    /// The value cannot be read.
    #[error("a user or a ban in the backup cannot be read: {0}")]
    Malformed(#[from] serde_json::Error),
    /// The ban is refused.
    #[error(transparent)]
    Ban(#[from] BansFull),
    /// The user is refused.
    #[error(transparent)]
    User(#[from] UserRefused),
    /// The operator is refused.
    #[error(transparent)]
    Operator(#[from] OperatorChangeError),
}

impl BackupKeyKind {
    /// Returns the kind of a key with this value.
    pub fn of(key: &str, value: &str) -> BackupKeyKind {
        match key {
            _ if value.is_empty() || key.starts_with(OPERATOR_REMOVAL_KEY_PREFIX) => {
                BackupKeyKind::Withdrawal
            }
            _ if key.starts_with(CONFIG_REVISION_KEY_PREFIX) => BackupKeyKind::Revision,
            _ if key.starts_with(USER_KEY_PREFIX) => BackupKeyKind::User,
            _ => BackupKeyKind::Other,
        }
    }

    /// Returns whether the summary of a backup counts the key among "users and bans".
    pub fn is_counted_as_user_or_ban(self) -> bool {
        matches!(self, BackupKeyKind::User | BackupKeyKind::Other)
    }
}

impl ClusterTables {
    /// Returns the keys that a backup may have, in no order.
    pub fn backup_keys(&self) -> Vec<String> {
        self.lifetimes.lock().exportable_keys().map(str::to_owned).collect()
    }

    /// Returns the value to write to a backup for a key, or `None` to leave the key out. An empty value records that a
    /// right was taken away.
    pub fn export(&self, key: &str) -> Option<String> {
        let ((table, name), (value, stamp)) = (ClusterTableSpec::of(key)?, self.stored(key)?);
        let exported = (table.backup?.export)(self, ClusterTableRow { key, name, value: &value, stamp });
        exported
            .filter(|it| !it.is_empty())
            .or((table.winner == ConflictRule::LaterChangeOrWithdrawal).then(String::new))
    }

    /// Imports a row of a backup, unless the cluster has its key or has deleted it. Returns whether the row is
    /// imported.
    ///
    /// # Errors
    /// The row cannot be read, or its table is full.
    pub fn import(&self, key: &str, value: &str) -> Result<bool, UserOrBanRestoreError> {
        let (table, name) = ClusterTableSpec::of(key).ok_or(UserOrBanRestoreError::Unknown)?;
        let import = table.backup.ok_or(UserOrBanRestoreError::Unknown)?.import;
        let is_vacant = self
            .stored(key)
            .is_none_or(|(own, _)| own.is_empty() && table.winner == ConflictRule::AnyLaterWrite);
        let entries = match value {
            "" if table.winner == ConflictRule::LaterChangeOrWithdrawal
                && !self.is_written_by_own_operator(key) =>
            {
                vec![(key.to_owned(), Vec::new())]
            }
            _ if is_vacant => {
                import(self, ClusterTableRow { key, name, value: value.as_bytes(), stamp: Stamp::default() })?
            }
            _ => Vec::new(),
        };
        let write = if table.winner == ConflictRule::AnyLaterWrite {
            ClusterTables::write_encoded
        } else {
            ClusterTables::write_with_low_precedence
        };
        entries.iter().for_each(|(key, value)| write(self, key, value));
        Ok(!entries.is_empty())
    }

    /// Returns the value of a key in the replicated set, with its stamp.
    pub(super) fn stored(&self, key: &str) -> Option<(Vec<u8>, Stamp)> {
        self.context.cluster()?.sets.access_entry(key.as_bytes())
    }

    /// Returns whether an operator of this cluster has written a key. The stamp of an imported key has no time.
    pub(super) fn is_written_by_own_operator(&self, key: &str) -> bool {
        self.stored(key).is_some_and(|(_, stamp)| stamp.ms() > 0)
    }

    pub(super) fn import_operator(&self, row: ClusterTableRow<'_>) -> Imported {
        let entries = row.text().and_then(|value| self.team.operators.restore(row.key, &value));
        Ok(entries.ok_or(UserOrBanRestoreError::Unknown)??)
    }

    /// Imports the removal of an operator, unless this cluster has written its own operator of the same name.
    pub(super) fn import_operator_removal(&self, row: ClusterTableRow<'_>) -> Imported {
        let (name, _) = row.name.split_once('/').ok_or(UserOrBanRestoreError::Unknown)?;
        row.imported_if(!self.is_written_by_own_operator(&format!("{OPERATOR_KEY_PREFIX}{name}")))
    }
}
