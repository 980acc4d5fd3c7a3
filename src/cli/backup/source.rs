//! Asks a member for the pages of its backup, through the node that the command was given.

use rumormq::admin::view::{BackupList, BackupPage, BackupRequest, ClusterView};

use super::BACKUP_PAGE_EXTRA_TIMEOUT;
use crate::cli::client::{NodeApiEndpoint, parse_api_response, percent_encoded, serialize_api_response};
use crate::cli::failure::CommandFailure;

/// A node whose pages are saved.
pub(super) struct BackupSourceNode {
    pub name: String,
    /// The node that the command was given.
    through: NodeApiEndpoint,
    /// The path at which that node gives the pages.
    path: String,
}

impl BackupSourceNode {
    /// Creates the source for a member of the cluster that `through` has shown in `view`.
    pub fn new(name: &str, through: &NodeApiEndpoint, view: &ClusterView) -> BackupSourceNode {
        let path = match name == view.node {
            true => "/api/v1/backup".to_owned(),
            false => format!("/api/v1/backup/nodes/{}", percent_encoded(name)),
        };
        BackupSourceNode { name: name.to_owned(), through: through.clone(), path }
    }

    /// Asks for a page.
    pub fn page(&self, list: BackupList, cursor: Option<String>) -> Result<BackupPage, CommandFailure> {
        let request = serialize_api_response(&BackupRequest { list, cursor })?;
        parse_api_response(&self.through.post_with_extra_timeout(
            &self.path,
            &request,
            BACKUP_PAGE_EXTRA_TIMEOUT,
        )?)
    }
}

/// Returns a node's view of its cluster.
pub(super) fn cluster(target: &NodeApiEndpoint) -> Result<ClusterView, CommandFailure> {
    parse_api_response(&target.ask("/api/v1/cluster", &[])?)
}
