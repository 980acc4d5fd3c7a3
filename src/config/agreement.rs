//! The values on which the nodes of a site should agree, because a client may connect to any of them.

use std::collections::BTreeMap;

use super::{Acl, ClientListener, Config, SETTINGS, Section, Setting};

/// The limits and settings that suit one machine.
const MACHINE_SPECIFIC_SETTINGS: [&str; 15] = [
    "max_connections",
    "max_sessions",
    "max_connecting_bytes",
    "max_pending_authentications",
    "max_connect_rate",
    "max_memory",
    "max_lag",
    "backlog_memory",
    "backlog_disk",
    "server_reference",
    "drain_rate",
    "drain_grace",
    "jwt_key_header_file",
    "auth_header_file",
    "acl_header_file",
];
/// The settings of other sections that should agree.
const SETTINGS_THAT_SHOULD_AGREE: [&str; 9] = [
    "allow_anonymous",
    "gossip_interval",
    "full_mesh_up_to",
    "session_copies",
    "wait_for",
    "local_topics",
    "forget_after",
    "tombstone_ttl",
    "shared_strategy",
];

impl Config {
    /// Returns these values by the names of their settings. Files and addresses, which may be secret, are shown as checksums.
    pub(crate) fn values_that_should_agree(&self) -> BTreeMap<String, String> {
        let should_agree = |setting: &&Setting| match setting.section {
            Section::Access | Section::Limits | Section::Broker => {
                !MACHINE_SPECIFIC_SETTINGS.contains(&setting.name)
            }
            _ => SETTINGS_THAT_SHOULD_AGREE.contains(&setting.name),
        };
        let settings =
            SETTINGS.iter().filter(should_agree).map(|it| (it.name.to_owned(), self.value_to_compare(it)));
        let lists = [
            (
                "[[rule]]",
                summary("rules", self.rule.iter().map(|it| format!("{} {} {:?}", it.name, it.sql, it.to))),
            ),
            ("[[sink]]", summary("sinks", self.sink.iter().map(|it| format!("{it:?}")))),
            ("[[queue]]", summary("queues", self.queue.iter().map(|it| format!("{it:?}")))),
            ("[[history]]", summary("histories", self.history.iter().map(|it| format!("{it:?}")))),
            ("[[grant]]", summary("grants", self.grant.iter().map(|it| format!("{it:?}")))),
            ("[[rewrite]]", checksum(Some(format!("{:?}", self.extras.rewrite)).filter(|it| it != "[]"))),
            (
                "[[auto_subscribe]]",
                summary("filters", self.extras.auto_subscribe.iter().map(|it| format!("{it:?}"))),
            ),
        ];
        let listeners =
            self.listeners_with_settings().into_iter().filter(ClientListener::has_table).flat_map(|it| {
                let acl = it.config.acl_file.as_deref().filter(|acl| Some(*acl) != self.acl_file.as_deref());
                [
                    ("acl_file", checksum(acl.map(Acl::digest))),
                    ("mountpoint", checksum(it.mountpoint.map(|it| format!("{it:?}")))),
                ]
                .map(|(setting, value)| (format!("[[listener]] {} {setting}", it.name), value))
            });
        settings
            .chain(lists.map(|(name, value)| (name.to_owned(), value)))
            .chain(listeners)
            .collect::<BTreeMap<_, _>>()
    }

    fn value_to_compare(&self, setting: &Setting) -> String {
        let shown = Some(setting.show(self)).filter(|shown| !shown.is_empty());
        match setting.name {
            "acl_file" => checksum(self.acl_file.as_deref().map(Acl::digest)),
            // Two hashes of one password differ, so only the names count.
            "password_file" if let Some(file) = &self.password_file => summary("users", file.names()),
            "jwt_key_file" if let Some(keys) = &self.jwt_key_file => keys.to_string(),
            name if name.ends_with("_url") => checksum(shown),
            _ => shown.unwrap_or_else(|| "none".to_owned()),
        }
    }
}

fn checksum(content: Option<impl AsRef<[u8]>>) -> String {
    content.map_or_else(
        || "none".to_owned(),
        |content| format!("checksum {:08x}", crc32fast::hash(content.as_ref())),
    )
}

/// Returns the number of entries, and a checksum that does not depend on their order.
fn summary(noun: &str, entries: impl Iterator<Item = impl AsRef<str>>) -> String {
    let add = |(count, sum): (usize, u32), entry: u32| (count + 1, sum.wrapping_add(entry));
    match entries.map(|entry| crc32fast::hash(entry.as_ref().as_bytes())).fold((0, 0), add) {
        (0, _) => format!("no {noun}"),
        (count, sum) => format!("{noun}: {count}, checksum {sum:08x}"),
    }
}
