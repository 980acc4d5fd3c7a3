//! Declares each replicated table: its key prefix, which write wins, how long deletions are kept, and its backup.

use rumormq_access::team::{self, TeamEntry};
use rumormq_gossip::Stamp;
use rumormq_storage::backlog::{LossReport, UnknownLoss};

use super::{
    ClusterTables, UserOrBanRestoreError, bans, edges, invitations, queues, revisions, user_rights, users,
};
use crate::cluster::sets::{FORGET_ORDER_KEY_PREFIX, TAKEOVER_RECORD_KEY_PREFIX};

/// The time for which [`TombstoneRetention::Month`] keeps a key, in milliseconds.
pub(super) const TOMBSTONE_MONTH_TTL_MS: u64 = 30 * 24 * 3600 * 1000;

/// The declaration of one replicated table.
pub(super) struct ClusterTableSpec {
    /// The beginning of the table's keys.
    pub prefix: &'static str,
    pub winner: ConflictRule,
    pub withdrawal: TombstoneRetention,
    /// `None` if backups leave the table out.
    pub backup: Option<TableBackupHandlers>,
    /// Applies a row to the table. Returns when the row expires, in milliseconds since 1970.
    pub apply: fn(&ClusterTables, ClusterTableRow<'_>) -> Option<u64>,
}

/// The latest value of one key of a replicated table.
#[derive(Clone, Copy)]
pub(super) struct ClusterTableRow<'a> {
    pub key: &'a str,
    /// The key without the table's prefix.
    pub name: &'a str,
    /// Empty if the key is withdrawn or has expired.
    pub value: &'a [u8],
    pub stamp: Stamp,
}

/// The rule for which write to a key wins a conflict. Of two changes by operators, the later one wins,
/// unless the other is a [withdrawal](ClusterTables::write_withdrawal). The removal of an operator has a key of its own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ConflictRule {
    /// The later write to a key wins, even if it imports a backup's value.
    AnyLaterWrite,
    /// The later change by an operator. An import never replaces one.
    LaterChange,
    /// Like `LaterChange`, for values that grant a right. Backups also record deleted keys, and an imported deletion
    /// beats the value from another backup.
    LaterChangeOrWithdrawal,
}

/// How long a table keeps the tombstone of a deleted key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TombstoneRetention {
    Forever,
    /// 30 days. For tables in which an old value grants no right if it comes back after that.
    Month,
}

/// The entries to write for a row of a backup.
pub(super) type Imported = Result<Vec<TeamEntry>, UserOrBanRestoreError>;

/// The functions that export a table's rows to a backup, and import them.
#[derive(Clone, Copy)]
pub(super) struct TableBackupHandlers {
    /// Returns a row's value for a backup, or `None` if the row no longer counts.
    pub export: fn(&ClusterTables, ClusterTableRow<'_>) -> Option<String>,
    /// Checks a row of a backup whose key this cluster lacks.
    pub import: fn(&ClusterTables, ClusterTableRow<'_>) -> Imported,
}

const VERBATIM_ROW_BACKUP: TableBackupHandlers =
    TableBackupHandlers { export: |_, row| row.text(), import: |_, row| row.imported_if(true) };
const USER_RIGHTS_BACKUP: TableBackupHandlers =
    TableBackupHandlers { import: ClusterTables::import_rights, ..VERBATIM_ROW_BACKUP };

/// All replicated tables. A key belongs to the first table whose prefix it has.
#[rustfmt::skip]
const CLUSTER_TABLE_SPECS: &[ClusterTableSpec] = {
    use {ClusterTables as T, ConflictRule::*, TombstoneRetention::*};
    &[
        table(users::USER_KEY_PREFIX, LaterChangeOrWithdrawal, Forever, T::apply_user)
            .with_backup_handlers(TableBackupHandlers { import: T::import_user, ..VERBATIM_ROW_BACKUP }),
        table(user_rights::USER_ROLES_KEY_PREFIX, LaterChangeOrWithdrawal, Forever, T::apply_rights).with_backup_handlers(USER_RIGHTS_BACKUP),
        table(user_rights::USER_RIGHTS_KEY_PREFIX, LaterChange, Forever, T::apply_rights).with_backup_handlers(USER_RIGHTS_BACKUP),
        table(bans::BAN_KEY_PREFIX, LaterChange, Forever, T::apply_ban).with_backup_handlers(TableBackupHandlers { import: T::import_ban, ..VERBATIM_ROW_BACKUP }),
        table(edges::EDGE_KEY_PREFIX, LaterChangeOrWithdrawal, Forever, T::apply_edge)
            .with_backup_handlers(TableBackupHandlers { export: T::export_edge, ..VERBATIM_ROW_BACKUP }),
        table(team::OPERATOR_KEY_PREFIX, LaterChange, Forever, apply_operator_team_row)
            .with_backup_handlers(TableBackupHandlers { export: |it, row| it.team.operators.backup_json_of(row.key), import: T::import_operator }),
        table(team::OPERATOR_REMOVAL_KEY_PREFIX, LaterChange, Forever, apply_operator_team_row)
            .with_backup_handlers(TableBackupHandlers { import: T::import_operator_removal, ..VERBATIM_ROW_BACKUP }),
        table(team::OPERATOR_PASSWORD_KEY_PREFIX, LaterChange, Month, apply_operator_team_row),
        table(team::OPERATOR_LOGOUT_KEY_PREFIX, AnyLaterWrite, Month, apply_operator_team_row),
        table(team::AUDIT_KEY_PREFIX, AnyLaterWrite, Month, apply_operator_team_row),
        table(revisions::CONFIG_REVISION_KEY_PREFIX, LaterChange, Forever, T::apply_revision)
            .with_backup_handlers(TableBackupHandlers { export: T::export_revision, import: T::import_revision }),
        table(revisions::REPLACED_REVISION_KEY_PREFIX, AnyLaterWrite, Month, T::apply_revision),
        // An import may bring a purged queue back, because the imported jobs need it.
        table(queues::QUEUE_KEY_PREFIX, AnyLaterWrite, Month, T::apply_queue).with_backup_handlers(VERBATIM_ROW_BACKUP),
        table(invitations::INVITATION_KEY_PREFIX, AnyLaterWrite, Month, T::apply_invitation),
        table(invitations::MISSED_INVITATION_KEY_PREFIX, AnyLaterWrite, Month, T::apply_missed_invitation_row),
        table(LossReport::PREFIX, AnyLaterWrite, Month, apply_loss_report),
        table(UnknownLoss::PREFIX, AnyLaterWrite, Month, apply_unknown_loss),
        table(TAKEOVER_RECORD_KEY_PREFIX, AnyLaterWrite, Month, keep_for_a_month),
        table(FORGET_ORDER_KEY_PREFIX, AnyLaterWrite, Month, keep_for_a_month),
    ]
};

const fn table(
    prefix: &'static str,
    winner: ConflictRule,
    withdrawal: TombstoneRetention,
    apply: fn(&ClusterTables, ClusterTableRow<'_>) -> Option<u64>,
) -> ClusterTableSpec {
    ClusterTableSpec { prefix, winner, withdrawal, backup: None, apply }
}

impl ClusterTableSpec {
    /// Returns the table of a key, and the key without its prefix.
    pub fn of(key: &str) -> Option<(&'static ClusterTableSpec, &str)> {
        CLUSTER_TABLE_SPECS.iter().find_map(|table| Some((table, key.strip_prefix(table.prefix)?)))
    }

    const fn with_backup_handlers(self, backup: TableBackupHandlers) -> ClusterTableSpec {
        ClusterTableSpec { backup: Some(backup), ..self }
    }
}

/// The kind of a row, for a node that joins a cluster after it has run alone.
pub enum AccessRowKind {
    UserOrBan,
    Revision,
    /// Any other row that may grant a right, including those of unknown tables.
    OtherDecision,
    /// A row that grants nothing, such as a loss report.
    Record,
}

impl AccessRowKind {
    pub fn of(key: &str) -> AccessRowKind {
        let is_in = |prefixes: &[&str]| prefixes.iter().any(|prefix| key.starts_with(prefix));
        let records = [
            queues::QUEUE_KEY_PREFIX,
            team::AUDIT_KEY_PREFIX,
            LossReport::PREFIX,
            UnknownLoss::PREFIX,
            TAKEOVER_RECORD_KEY_PREFIX,
            FORGET_ORDER_KEY_PREFIX,
        ];
        if is_in(&[users::USER_KEY_PREFIX, user_rights::USER_RIGHTS_KEY_PREFIX, bans::BAN_KEY_PREFIX]) {
            AccessRowKind::UserOrBan
        } else if is_in(&[revisions::CONFIG_REVISION_KEY_PREFIX]) {
            AccessRowKind::Revision
        } else if is_in(&records) {
            AccessRowKind::Record
        } else {
            AccessRowKind::OtherDecision
        }
    }
}

impl ClusterTableRow<'_> {
    pub fn text(self) -> Option<String> {
        String::from_utf8(self.value.to_vec()).ok()
    }

    /// Returns the unchanged row as the entry to import, or no entry.
    pub fn imported_if(self, is_wanted: bool) -> Imported {
        serde_json::from_slice::<serde::de::IgnoredAny>(self.value)?;
        Ok(Vec::from_iter(is_wanted.then(|| (self.key.to_owned(), self.value.to_vec()))))
    }
}

/// Applies a row that only the cluster reads.
fn keep_for_a_month(_: &ClusterTables, row: ClusterTableRow<'_>) -> Option<u64> {
    Some(row.stamp.ms().saturating_add(TOMBSTONE_MONTH_TTL_MS))
}

fn apply_operator_team_row(tables: &ClusterTables, row: ClusterTableRow<'_>) -> Option<u64> {
    tables.team.show(row.key, row.value, row.stamp)
}

fn apply_unknown_loss(tables: &ClusterTables, row: ClusterTableRow<'_>) -> Option<u64> {
    tables.context.blocks.losses.unknown.show(row.key, row.value);
    None
}

fn apply_loss_report(tables: &ClusterTables, row: ClusterTableRow<'_>) -> Option<u64> {
    tables.context.blocks.losses.show(row.key.as_bytes(), row.value);
    None
}
