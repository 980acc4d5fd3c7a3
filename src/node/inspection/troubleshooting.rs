//! The entries of the troubleshooting guide that findings link to. This module is pure.

use crate::admin::view::Finding;

/// The guide, as a path in the source tree.
const TROUBLESHOOTING_GUIDE_PATH: &str = "docs/guides/troubleshooting.md";

/// An entry of the guide. Every finding is made by [`TroubleshootingEntry::finding`], so every finding has an entry.
#[derive(Clone, Copy)]
pub(super) struct TroubleshootingEntry {
    /// The value of [`Finding::subject`]. It is part of the HTTP API.
    subject: &'static str,
    /// The anchor of the entry's heading. With at most 34 characters, `rumormq status` fits the link into 80 columns.
    anchor: &'static str,
}

impl TroubleshootingEntry {
    /// Creates a finding that links to this entry.
    pub(super) fn finding(self, critical: bool, text: String, advice: &str) -> Finding {
        Finding {
            critical,
            subject: self.subject.to_owned(),
            text,
            advice: advice.to_owned(),
            help: format!("{TROUBLESHOOTING_GUIDE_PATH}#{}", self.anchor),
        }
    }
}

/// Declares the entries, and lists all of them for the test.
macro_rules! entries {
    ($($name:ident: $subject:literal, $anchor:literal;)*) => {
        $(pub(super) const $name: TroubleshootingEntry = TroubleshootingEntry { subject: $subject, anchor: $anchor };)*
        #[cfg(test)]
        const ALL: &[TroubleshootingEntry] = &[$($name),*];
    };
}

entries! {
    CLIENTS_REFUSED: "config", "a-client-cannot-connect";
    DROPPED: "losses", "messages-are-dropped";
    NOT_JOINED: "config", "a-node-does-not-join";
    ALL_DENIED: "config", "access-rules-deny-all-traffic";
    OTHER_CLUSTER: "members", "a-node-is-in-another-cluster";
    MERGED: "members", "two-clusters-have-merged";
    SAME_NAME: "members", "two-nodes-have-the-same-name";
    CLOCK: "clocks", "a-clock-is-wrong";
    BEHIND_NAT: "members", "nodes-behind-nat-have-no-link";
    BACKLOG: "backlogs", "a-backlog-grows";
    DISK: "backlogs", "the-disk-is-full";
    NO_REPLICA: "copies", "a-backlog-has-no-replica";
    LOSS: "losses", "a-loss-is-reported";
    UNREACHABLE: "members", "a-node-is-down-or-unreachable";
    CATCHING_UP: "members", "the-cluster-is-catching-up";
    NO_PATH: "paths", "a-node-has-no-path-to-a-member";
    STUCK: "paths", "messages-to-a-live-node-are-stuck";
    BAD_LINK: "members", "a-link-is-broken-or-slow";
    BOTTLENECK: "network", "the-network-is-the-bottleneck";
    SITE_PARTITIONED: "config", "a-site-is-partitioned";
    SESSIONS_MOVING: "work", "sessions-are-being-moved";
    INTERNAL_ERROR: "members", "a-node-reports-an-internal-error";
    SINK_FAILS: "sinks", "a-sink-fails";
    SINK_DEAD_LETTERS: "sinks", "a-sink-or-queue-has-dead-letters";
    QUEUE_DEAD_LETTERS: "queues", "a-sink-or-queue-has-dead-letters";
    QUEUE_STUCK: "queues", "a-queue-is-stuck";
    BRIDGE: "bridges", "a-bridge-or-edge-is-not-connected";
    EDGE_FAULT: "edges", "an-edge-needs-an-operator";
    NOT_APPLIED: "config", "a-change-is-not-applied";
    SETTINGS_DIFFER: "config", "settings-differ-between-nodes";
    SECRET: "config", "the-configuration-has-a-secret";
    UPGRADE: "config", "an-upgrade-is-not-finished";
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::{ALL, TROUBLESHOOTING_GUIDE_PATH};

    #[test]
    fn every_entry_is_a_heading_of_the_guide() {
        let guide =
            std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(TROUBLESHOOTING_GUIDE_PATH))
                .unwrap();
        let anchors: Vec<String> = guide
            .lines()
            .filter(|line| line.starts_with("##"))
            .map(|line| line.trim_start_matches('#').trim().to_lowercase().replace(' ', "-"))
            .collect();
        for entry in ALL {
            assert!(anchors.contains(&entry.anchor.to_owned()), "{} is no heading", entry.anchor);
            assert!(entry.anchor.len() <= 34, "{} is too long for a terminal", entry.anchor);
        }
    }
}
