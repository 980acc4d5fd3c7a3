//! Reports a change of users or bans, with the nodes that do not have it yet.

use rumormq::admin::view::{Confirmed, Missing};
use serde::de::DeserializeOwned;

use super::ask::{print, print_to_stderr};
use crate::cli::client::{ApiClient, parse_api_response};
use crate::cli::failure::CommandFailure;

impl ApiClient {
    /// Prints the sentence that `describe` makes of the change in a node's answer, and where the change is in force.
    pub(super) fn report<T: DeserializeOwned>(
        &self,
        body: &str,
        describe: impl FnOnce(T) -> String,
    ) -> Result<(), CommandFailure> {
        if self.json {
            return print(body);
        }
        let Confirmed { change, missing } = parse_api_response(body)?;
        let names: Vec<&str> = missing.iter().map(|missing| missing.node.as_str()).collect();
        let but = if names.is_empty() { String::new() } else { format!(" but {}", names.join(", ")) };
        print(&format!("{} on all nodes{but}", describe(change)))?;
        print_unconfirmed_nodes(&missing);
        Ok(())
    }
}

/// Names the nodes that do not have a change yet.
pub(super) fn print_unconfirmed_nodes(missing: &[Missing]) {
    for Missing { node, reason } in missing {
        print_to_stderr(&format!(
            "rumormq: {node} has not confirmed the change, and gets it as soon as it can: {reason}"
        ));
    }
}
