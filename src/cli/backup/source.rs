//! Asks a member for the pages of its backup, through the node that the command was given.

use std::cell::OnceCell;

use super::PAGE_TIME;
use crate::admin::view::{BackupList, BackupPage, BackupRequest, ClusterView, TargetGroup};
use crate::cli::client::{AskedNode, parse, percent_encoded, unparse};
use crate::cli::failure::Failure;

/// A node whose pages are saved.
pub(super) struct Source {
    pub name: String,
    /// The node that the command was given.
    through: AskedNode,
    /// The node's own HTTP address, if it is asked there.
    direct: OnceCell<AskedNode>,
}

impl Source {
    /// Creates the source for a member of the cluster that `through` has shown in `view`.
    pub fn new(name: &str, through: &AskedNode, view: &ClusterView) -> Source {
        let direct = if name == view.node { through.clone().into() } else { OnceCell::new() };
        Source { name: name.to_owned(), through: through.clone(), direct }
    }

    /// Asks for a page.
    pub fn page(&self, list: BackupList, cursor: Option<String>) -> Result<BackupPage, Failure> {
        let request = unparse(&BackupRequest { list, cursor })?;
        let direct = match self.direct.get() {
            Some(direct) => direct,
            None => {
                let path = format!("/api/v1/backup/nodes/{}", percent_encoded(&self.name));
                if let Some(page) = self.through.post_if_known(&path, &request, PAGE_TIME)? {
                    return parse(&page);
                }
                let advertised = self.advertised()?;
                self.direct.get_or_init(|| advertised)
            }
        };
        parse(&direct.post_for("/api/v1/backup", &request, PAGE_TIME)?)
    }

    /// Returns the HTTP address that the node advertises. Nodes of 0.1.1 pass no pages through the cluster.
    fn advertised(&self) -> Result<AskedNode, Failure> {
        const REMEDY: &str = "(advertise_http), which an export with a node of 0.1.1 needs: save the sessions of each node with --scope node";
        let name = &self.name;
        let groups: Vec<TargetGroup> = parse(&self.through.ask("/api/v1/prometheus/targets", &[])?)?;
        let group = groups.iter().find(|group| group.labels.get("node") == Some(name));
        let Some(address) = group.and_then(|group| group.targets.first()) else {
            return Err(Failure::Answer(format!("{name} has no HTTP address that others reach {REMEDY}")));
        };
        let target = AskedNode { http: format!("http://{address}"), ..self.through.clone() };
        // The end mark must not name a node that was never asked.
        match cluster(&target)?.node {
            other if other != *name => Err(Failure::Answer(format!(
                "{other} answers at {address}, the HTTP address of {name} {REMEDY}"
            ))),
            _ => Ok(target),
        }
    }
}

/// Returns a node's view of its cluster.
pub(super) fn cluster(target: &AskedNode) -> Result<ClusterView, Failure> {
    parse(&target.ask("/api/v1/cluster", &[])?)
}
