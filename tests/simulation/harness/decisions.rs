//! The changes that an operator makes through the API of a running node. None of them excuses anything.

use rumormq::admin::view::{BackupList, BackupPage};
use rumormq::broker::{ClusterConfigRevision, UserEdit};
use serde::{Deserialize, Serialize};

use crate::harness::nodes::Nodes;
use crate::harness::world::{HostId, Millis};

/// Tables that would delete nearly all records of the history `farm`, and the jobs of the queue `orders`.
const MISTAKES: [&str; 2] = [
    "[[history]]\nname = 'farm'\nfilter = 'farm/#'\nmax_age = '1s'\n",
    "[[queue]]\nname = 'orders'\nfilter = 'orders'\nack_wait = '3s'\nmax_age = '1s'\n",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Change {
    /// Adds a table of its own to the configuration.
    AddTable,
    /// Applies the [`MISTAKES`], or takes them back.
    Mistake(bool),
    /// Gives a new user a role, and removes the user before it.
    User,
    /// Imports the backup from before the first fault.
    Import,
}

/// A change that has to be in force on all nodes at the end.
#[derive(Clone, Debug)]
pub struct Decision {
    pub node: HostId,
    pub at: Millis,
    /// The name of a table or a user, and whether it exists.
    name: String,
    exists: bool,
}

#[derive(Default)]
pub struct Decisions {
    made: Vec<Decision>,
    backup: Vec<BackupPage>,
}

impl Decisions {
    /// Exports all nodes.
    pub fn export(&mut self, nodes: &mut Nodes) {
        for node in nodes.members() {
            for list in [BackupList::Retained, BackupList::Access, BackupList::Sessions] {
                let mut cursor = Some(None);
                while let Some(mut page) =
                    cursor.and_then(|after| nodes.ask(node, |view| view.back_up(list, after)))
                {
                    cursor = page.next.take().map(|hex| {
                        String::from_utf8(hex::decode(hex).expect("a cursor is hexadecimal")).ok()
                    });
                    self.backup.push(page);
                }
            }
        }
    }

    /// Makes a change on a node that is ready.
    pub fn make(&mut self, change: Change, nodes: &mut Nodes, node: HostId) {
        let at = nodes.world.now();
        let decision = |name: &str, exists| Decision { node, at, name: name.to_owned(), exists };
        match change {
            Change::AddTable => {
                let name = format!("table{at}x");
                let is_applied = revise(nodes, node, |text| {
                    format!("{text}\n[[history]]\nname = '{name}'\nfilter = 'unused'\n")
                });
                self.made.extend(is_applied.then(|| decision(&name, true)));
            }
            Change::Mistake(is_made) => {
                revise(nodes, node, |text| {
                    let text = MISTAKES.iter().fold(text, |text, table| text.replace(table, ""));
                    if is_made { text + &MISTAKES.concat() } else { text }
                });
            }
            Change::User => {
                if let Some(last) = self.made.iter_mut().rfind(|it| it.name.starts_with("user"))
                    && nodes.ask(node, |view| view.remove_user(&last.name)) == Some(true)
                {
                    *last = decision(&last.name, false);
                }
                let edit = UserEdit {
                    name: format!("user{at}"),
                    roles: Some(vec!["r".to_owned()]),
                    ..UserEdit::default()
                };
                self.made.push(decision(&edit.name, true));
                nodes.ask(node, |view| {
                    view.inspection().expect("a whole node").change_users(vec![edit]).expect("a user")
                });
            }
            Change::Import => self
                .backup
                .iter()
                .for_each(|page| drop(nodes.ask(node, |view| view.inspection().map(|it| it.import(page))))),
        }
    }

    /// Returns each decision, with whether it is in force on a node.
    pub fn in_force(&self, nodes: &mut Nodes, node: HostId) -> Vec<(Decision, bool)> {
        let text = configuration(nodes, node);
        let mut is_user =
            |name: &str| nodes.ask(node, |view| view.inspection()?.user(name)).flatten().is_some();
        self.made
            .iter()
            .map(|it| (it.clone(), it.exists == (text.contains(&it.name) || is_user(&it.name))))
            .collect()
    }
}

/// Returns the cluster's configuration as a node has it.
pub fn configuration(nodes: &mut Nodes, node: HostId) -> String {
    nodes.ask(node, |view| view.inspection()?.config().revision).flatten().unwrap_or_default().text
}

/// Applies a changed text of the cluster's configuration, unless the node refuses that. Returns whether it has.
pub fn revise(nodes: &mut Nodes, node: HostId, change: impl FnOnce(String) -> String) -> bool {
    let text = change(configuration(nodes, node));
    let applied = nodes.ask(node, |view| {
        let node = view.inspection().filter(|it| it.check_config(&text, &it.site()).is_empty())?;
        Some(tokio::spawn(node.revise(ClusterConfigRevision { text, ..ClusterConfigRevision::default() })))
    });
    applied.flatten().is_some()
}
