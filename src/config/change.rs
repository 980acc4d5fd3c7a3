//! The differences between two configurations, and when each of them takes effect.

use std::fmt;

use super::list::TABLE_ARRAY_SPECS;
use super::{Config, SETTINGS, Section, Setting};

/// The time at which a changed setting takes effect on a running node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Counts {
    /// As soon as the setting is read.
    Now,
    /// For connections of clients or nodes that are opened afterwards. Open connections keep the previous value.
    NewConnections,
    /// When the node is restarted.
    Restart,
}

/// A setting that differs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The key with its section.
    pub key: String,
    /// The values before and after; `None` for a list, or if the value is the content of a file.
    pub values: Option<(String, String)>,
    /// The time at which the change takes effect.
    pub counts: Counts,
}

impl Setting {
    /// Returns when a change of this setting takes effect.
    pub fn counts(&self) -> Counts {
        match (self.section, self.name) {
            (_, "log_level" | "acl_file" | "acl_url" | "acl_header_file" | "deny_ignored_actions") => {
                Counts::Now
            }
            (_, name) if name.starts_with("http_") || name == "secret_sources" => Counts::Now,
            (_, "slow_subscriber_threshold" | "refuse_wide_subscriptions" | "urgent" | "latest_only") => {
                Counts::Now
            }
            (_, "tls_client_crl_file" | "cluster_tls_crl_file") => Counts::Now,
            (Section::Tls | Section::Access, _) | (_, "allow_anonymous" | "cookie_file") => {
                Counts::NewConnections
            }
            (Section::Cluster, name) if name.starts_with("cluster_tls_") => Counts::NewConnections,
            // These memories are sized at the start.
            (_, "max_connecting_bytes" | "max_delayed_messages" | "max_delayed_bytes") => Counts::Restart,
            (_, "backlog_memory" | "backlog_disk" | "backlog_overflow") => Counts::Restart,
            (_, "sys_interval" | "exclusive_subscriptions" | "sparkplug_aware") => Counts::Restart,
            (Section::Limits | Section::Broker, _) => Counts::NewConnections,
            _ => Counts::Restart,
        }
    }
}

impl Config {
    /// Returns the settings that differ in `new`.
    pub fn changes(&self, new: &Config) -> Vec<Change> {
        let settings = SETTINGS.iter().filter(|setting| !setting.is_same(self, new)).map(|setting| {
            let values = (setting.show(self), setting.show(new));
            Change {
                key: setting.key(),
                values: (values.0 != values.1).then_some(values),
                counts: setting.counts(),
            }
        });
        let lists =
            TABLE_ARRAY_SPECS.iter().filter(|list| (list.show)(self) != (list.show)(new)).map(|list| {
                Change {
                    key: format!("[[{}]]", list.name),
                    values: None,
                    counts: if matches!(list.name, "rule" | "sink" | "queue" | "history" | "grant") {
                        Counts::Now
                    } else {
                        Counts::Restart
                    },
                }
            });
        settings.chain(lists).chain(self.changes_on_listeners(new)).collect()
    }

    /// Returns the listeners whose sockets are the same, and whose settings differ in `new`.
    fn changes_on_listeners(&self, new: &Config) -> impl Iterator<Item = Change> {
        self.listener.iter().filter_map(|listener| {
            let next = new.listener.iter().find(|it| it.is_same_socket(listener))?;
            let differing = listener.differing(next);
            let has_moved = listener.mountpoint != next.mountpoint
                || listener.separate_client_ids != next.separate_client_ids;
            let is_now = !has_moved && differing.iter().all(|setting| setting.counts() == Counts::Now);
            let counts = if is_now { Counts::Now } else { Counts::NewConnections };
            let key = format!("[[listener]] {}", listener.name);
            (has_moved || !differing.is_empty()).then_some(Change { key, values: None, counts })
        })
    }

    /// Returns this configuration with all changes of `new` that can take effect without a restart.
    pub fn adopting(&self, new: &Config) -> Config {
        let mut adopting = Config {
            rule: new.rule.clone(),
            sink: new.sink.clone(),
            queue: new.queue.clone(),
            history: new.history.clone(),
            grant: new.grant.clone(),
            ..self.clone()
        };
        // A file that is no longer named may still have a secret that other nodes accept.
        adopting
            .secret_files
            .extend(new.secret_files.iter().filter(|it| !self.secret_files.contains(it)).cloned());
        for setting in SETTINGS.iter().filter(|setting| setting.counts() != Counts::Restart) {
            setting.copy(new, &mut adopting);
        }
        for listener in &mut adopting.listener {
            if let Some(next) = new.listener.iter().find(|it| it.is_same_socket(listener)) {
                listener.clone_from(next);
            }
        }
        adopting
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = |value: &str| if value.is_empty() { "nothing".to_owned() } else { value.to_owned() };
        match &self.values {
            Some((before, after)) => write!(f, "{}: {} instead of {}", self.key, word(after), word(before)),
            None => write!(f, "{}: what it says has changed", self.key),
        }
    }
}
