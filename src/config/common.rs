//! The part of a configuration that is set once for all nodes of a cluster. It beats each node's own sources.

mod secret_source;
mod texts;

use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use toml::de::DeTable;

pub use self::secret_source::{InvalidSecretSource, SecretSource};
pub use self::texts::{TextChanges, joined, merged, widenings, without_secrets};
use rumormq_machine::text_file::{self, TextFileKind};

use super::file::ConfigFile;
use super::table_edit::multiline_string;
use super::{Acl, BridgeConfig, Config, Counts, SETTINGS, Section, Setting};
use crate::sink::SecretAccessPolicy;

/// The most bytes of the text, with its access rules.
pub const TEXT_MAX: usize = 1 << 20;
/// The reason why a text without access rules may not replace one with them.
pub(crate) const LOSES_ACCESS_RULES: &str = "this removes the access rules, so every client could use every topic: keep them \
    (`apply --merge` does), or write acl = \"pattern readwrite #\" under [access] to allow all";
const ACL_FILE_NOT_INCLUDED_HINT: &str =
    "give the access rules themselves as acl, or use `rumormq apply`, which reads the file";

/// The settings, access rules, rules, sinks, bridges, queues, histories and grants of all nodes.
#[derive(Default)]
pub struct CommonConfig {
    /// The values. Of its settings, only the `given` ones count.
    values: Config,
    given: Vec<&'static Setting>,
    acl_text: Option<Arc<str>>,
}

impl CommonConfig {
    /// Returns all that can be read of a text, and its mistakes. Access rules with a mistake allow nothing.
    pub fn parse(name: &str, text: &str) -> (CommonConfig, Vec<String>) {
        let (mut common, mut mistakes, mut rest) = (CommonConfig::default(), Vec::new(), text.to_owned());
        let table = DeTable::parse(text).map(|table| table.into_inner()).unwrap_or_default();
        if let Some((span, value)) = access_entry(&table, "acl") {
            // An empty setting takes its place, and keeps the other entries in their lines.
            let line_ends = "\n".repeat(text[span.clone()].matches('\n').count());
            rest.replace_range(span, &format!("acl_file = ''{line_ends}"));
            let acl = value.ok_or_else(|| "a string is expected".to_owned());
            let acl = acl.and_then(|acl| Acl::parse(acl).map_err(|error| error.to_string()));
            let acl = acl.inspect_err(|error| mistakes.push(format!("{name}: [access] acl: {error}")));
            (common.values.acl_file, common.acl_text) =
                (Some(Arc::new(acl.unwrap_or_default())), value.map(Into::into));
        }
        let is_common = |list: &str| ["rule", "sink", "bridge", "queue", "history", "grant"].contains(&list);
        let file = ConfigFile::parse_with_lists(Path::new(name), &rest, &mut common.values, is_common);
        mistakes.extend(file.errors.iter().map(ToString::to_string));
        for setting in SETTINGS {
            let Some((origin, value)) = file.value(setting) else { continue };
            let set = match setting.name {
                "acl_file" if value.is_empty() => continue,
                "acl_file" => Err(ACL_FILE_NOT_INCLUDED_HINT.to_owned()),
                _ if setting.is_settable_cluster_wide() => setting.set(&mut common.values, &value),
                _ => Err("it is set on each node, and not for the cluster: leave it out".to_owned()),
            };
            match set {
                Ok(()) => common.given.push(setting),
                Err(reason) => mistakes.push(format!("{origin}: {reason}")),
            }
        }
        for (list, place) in file.lists.iter().filter(|(list, _)| !is_common(list)) {
            mistakes.push(format!(
                "{place}: [[{list}]] is set on each node, and not for the cluster: leave it out"
            ));
        }
        (common, mistakes)
    }

    /// Returns a text in which the content of its `acl_file` stands in place of the name. A relative name begins in `directory`.
    pub fn with_acl_included(text: &str, directory: &Path) -> Result<String, String> {
        let table = DeTable::parse(text).map(|table| table.into_inner()).unwrap_or_default();
        let Some((span, Some(name))) = access_entry(&table, "acl_file") else { return Ok(text.to_owned()) };
        let path = directory.join(name);
        let acl = text_file::read(&path, TextFileKind::ACL)
            .map_err(|error| format!("cannot read {}: {error}", path.display()))?;
        Ok(format!("{}acl = {}{}", &text[..span.start], multiline_string(&acl), &text[span.end..]))
    }

    /// Returns the mistakes of a file at their places in it. `included` is its text with the content of its `acl_file`.
    pub fn mistakes_of_file(name: &str, text: &str, included: &str) -> Vec<String> {
        let (common, mut mistakes) = CommonConfig::parse(name, text);
        mistakes.retain(|mistake| !mistake.ends_with(ACL_FILE_NOT_INCLUDED_HINT));
        mistakes.extend(common.objections(&Config::default()).iter().map(|it| format!("{name}: {it}")));
        if mistakes.is_empty() { CommonConfig::parse(name, included).1 } else { mistakes }
    }

    /// Returns the reasons for which a node refuses a new text, although it runs a stored one with a warning.
    pub fn objections(&self, own: &Config) -> Vec<String> {
        [self.values.never_matching_rule_warnings(own), self.literal_secrets()].concat()
    }

    /// Returns a sentence for each probable mistake for which no node refuses the text.
    pub fn warnings(&self) -> Vec<String> {
        self.values.topic_class_warnings().into_iter().chain(self.values.decomposed_text_warnings()).collect()
    }

    /// Returns the histories that the text declares.
    pub(crate) fn histories(&self) -> &[rumormq_storage::history::HistoryConfig] {
        &self.values.history
    }

    /// Returns a sentence for each secret that the text has written out.
    pub fn literal_secrets(&self) -> Vec<String> {
        let bridges = self.bridges().iter().filter(|bridge| bridge.address.contains('@')).map(|bridge| {
            format!(
                "bridge {} has a secret in its address: give username and password_file instead",
                bridge.name
            )
        });
        self.values.sink.iter().flat_map(|sink| sink.literal_secrets.clone()).chain(bridges).collect()
    }

    /// Has the sinks pass this gate whenever they read their files and variables.
    pub fn confine(&mut self, gate: Arc<dyn SecretAccessPolicy>) {
        self.values.sink.iter_mut().for_each(|sink| sink.confine(gate.clone()));
    }

    /// Returns the configuration of a node whose own sources give `own`. The bridges of the cluster are not in it.
    pub fn over(&self, own: &Config) -> Config {
        let (mut config, common) = (own.clone(), &self.values);
        self.given.iter().for_each(|setting| setting.copy(common, &mut config));
        config.acl_file = common.acl_file.clone().or(config.acl_file);
        config.rule.retain(|own| common.rule.iter().all(|rule| rule.name != own.name));
        config.rule.extend(common.rule.iter().cloned());
        config.sink.retain(|own| common.sink.iter().all(|sink| sink.name != own.name));
        config.sink.extend(common.sink.iter().cloned());
        config.queue.retain(|own| common.queue.iter().all(|queue| queue.name != own.name));
        config.queue.extend(common.queue.iter().cloned());
        config.history.retain(|own| common.history.iter().all(|history| history.name != own.name));
        config.history.extend(common.history.iter().cloned());
        config.grant.retain(|own| common.grant.iter().all(|grant| grant.name != own.name));
        config.grant.extend(common.grant.iter().cloned());
        config
    }

    /// Returns the names of all that a node has set for itself, and that does not count.
    pub fn overridden(&self, own: &Config) -> Vec<String> {
        let (common, default) = (&self.values, Config::default());
        let settings = self.given.iter().filter(|it| !it.is_same(own, &default) && !it.is_same(own, common));
        let acl = own.acl_file.is_some() && common.acl_file.is_some() && own.acl_file != common.acl_file;
        let rules = own.rule.iter().filter(|own| common.rule.iter().any(|rule| rule.name == own.name));
        let sinks = own.sink.iter().filter(|own| common.sink.iter().any(|sink| sink.name == own.name));
        let queues = own.queue.iter().filter(|own| common.queue.iter().any(|queue| queue.name == own.name));
        let histories = own.history.iter().filter(|own| common.history.iter().any(|it| it.name == own.name));
        let grants = own.grant.iter().filter(|own| common.grant.iter().any(|grant| grant.name == own.name));
        settings
            .map(|setting| setting.key())
            .chain(acl.then(|| "[access] acl_file".to_owned()))
            .chain(rules.map(|rule| format!("[[rule]] {}", rule.name)))
            .chain(sinks.map(|sink| format!("[[sink]] {}", sink.name)))
            .chain(queues.map(|queue| format!("[[queue]] {}", queue.name)))
            .chain(histories.map(|history| format!("[[history]] {}", history.name)))
            .chain(grants.map(|grant| format!("[[grant]] {}", grant.name)))
            .collect()
    }

    /// Returns the bridges, of which each runs on one node.
    pub fn bridges(&self) -> &[BridgeConfig] {
        &self.values.bridge
    }

    /// Returns the further settings of these bridges.
    pub fn bridge_options(&self) -> &crate::bridge::OptionsByBridge {
        &self.values.bridge_options
    }

    /// Returns the text of the access rules, if there are any.
    pub fn acl_text(&self) -> Option<Arc<str>> {
        self.acl_text.clone()
    }
}

impl Setting {
    /// Returns whether it can be set for all nodes at once.
    fn is_settable_cluster_wide(&self) -> bool {
        let is_of_one_node = ["drain_rate", "drain_grace", "server_reference"].contains(&self.name);
        let is_limit =
            matches!(self.section, Section::Limits | Section::Broker) && self.counts() != Counts::Restart;
        is_limit && !is_of_one_node
            || ["deny_ignored_actions", "refuse_wide_subscriptions"].contains(&self.name)
    }
}

/// Returns the place of a key of `[access]` with its value, and that value if it is a text.
fn access_entry<'a>(table: &'a DeTable<'_>, key: &str) -> Option<(Range<usize>, Option<&'a str>)> {
    let (key, value) = table.get("access")?.get_ref().as_table()?.get_key_value(key)?;
    Some((key.span().start..value.span().end, value.get_ref().as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mistakes(text: &str) -> String {
        CommonConfig::parse("c.toml", text).1.join("\n")
    }

    #[test]
    fn the_cluster_beats_the_node_setting_by_setting() {
        let (common, mistakes) = CommonConfig::parse("c", "access.acl = 'topic a'\n[limits]\nmax_bans = 5");
        assert_eq!(mistakes, [""; 0]);
        let mut own = Config::default();
        (own.limits.max_bans, own.limits.max_users) = (6, 7);
        let config = common.over(&own);
        assert_eq!(
            (config.limits.max_bans, config.limits.max_users, config.acl_file.is_some()),
            (5, 7, true)
        );
        assert_eq!(common.overridden(&own), ["[limits] max_bans"]);
    }

    #[test]
    fn settings_of_one_node_and_secrets_are_refused() {
        assert!(
            mistakes("[access]\nacl = '''\ntopic ä\n'''\n[listen]\nmqtt = '0.0.0.0:1'")
                .starts_with("c.toml:6:")
        );
        assert!(mistakes("[limits]\nbacklog_disk = 5").contains("set on each node"));
        let text = "[[sink]]\nname = 's'\nhttp = 'http://h/?sig=k'\n[[bridge]]\nname = 'b'\naddress = 'u:k@h:1'\n\
                    topics = [{filter = 'a', direction = 'in'}]";
        let refused = CommonConfig::mistakes_of_file("c", text, text);
        assert!(
            refused[0].starts_with("c: sink s has a secret")
                && refused[1].starts_with("c: bridge b has a secret")
        );
        assert_eq!(mistakes(text), "", "a stored text runs");
    }

    #[test]
    fn access_rules_with_a_mistake_allow_nothing() {
        let (common, mistakes) = CommonConfig::parse("c", "[access]\nacl = '''\ntopic #\nnonsense\n'''");
        assert!(mistakes[0].contains("line 2"), "{mistakes:?}");
        assert!(common.over(&Config::default()).acl_file.is_some_and(|acl| acl.is_empty()));
    }
}
