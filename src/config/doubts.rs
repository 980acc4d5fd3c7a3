//! Warnings about configurations that work but are probably mistakes.

use std::collections::HashSet;

use rumormq_machine::text_file::{decomposed_warning, is_decomposed};
use rumormq_rules::why_filter_never_reaches_rule;

use super::{Config, ServerCheck};

/// Most names that a warning lists.
const NAMES_PER_WARNING_MAX: usize = 5;

impl Config {
    /// Returns a sentence for each probable mistake. The node starts all the same.
    pub fn doubts(&self) -> Vec<String> {
        self.warnings_with_added_users(&HashSet::new())
    }

    /// Like [`Config::doubts`], for a node that also has these users from `rumormq users add`.
    pub(crate) fn warnings_with_added_users(&self, added: &HashSet<String>) -> Vec<String> {
        let cookies =
            self.cookies.iter().filter_map(|cookie| Some(format!("the cookie {}", cookie.doubt()?)));
        let insecure = self.bridge_options.iter().filter(|(_, it)| it.tls_check == ServerCheck::AnyName).map(|(name, _)| {
            format!(
                "the bridge {name} has tls_insecure, so any holder of a certificate from its authorities can pose as the other broker: \
                 pin that broker's certificate with tls_pinned_file"
            )
        });
        cookies
            .chain(insecure)
            .chain(self.role_separator_warning())
            .chain(self.topic_class_warnings())
            .chain(self.decomposed_text_warnings())
            .chain(self.user_warnings(added))
            .chain(self.tenant_warnings())
            .collect()
    }

    /// Returns whether a listener that has access rules would have none with `new`, and so allow every topic.
    pub(crate) fn loses_access_rules_with(&self, new: &Config) -> bool {
        let next = new.listeners_with_settings();
        let is_open = |name| next.iter().any(|it| it.name == name && it.config.acl_file.is_none());
        self.listeners_with_settings().iter().any(|it| it.config.acl_file.is_some() && is_open(it.name))
    }

    /// Returns a sentence for each way in which a reload with `new` leaves a node more open than may be expected.
    pub(crate) fn reload_security_warnings(&self, new: &Config) -> Vec<String> {
        let authenticates = |it: &Config| {
            it.password_file.is_some()
                || it.accepts_tokens()
                || it.auth_url.is_some()
                || it.certificate_as_username
        };
        let checks = |it: &Config| [("authenticator", authenticates(it)), ("acl_url", it.acl_url.is_some())];
        let lost = checks(self).into_iter().zip(checks(new)).filter(|((_, had), (_, has))| *had && !has);
        let lost = lost.map(|((name, _), _)| {
            format!("the node has no {name} any more, and lets clients pass that were refused: check the configuration")
        });
        let unmatched =
            self.listener.iter().filter(|it| !new.listener.iter().any(|new| new.is_same_socket(it)));
        let unmatched = unmatched.map(|listener| {
            format!(
                "the listener {} stays open with its former settings and access rules, because no table has its name, protocol \
                 and address: restart the node",
                listener.name
            )
        });
        lost.chain(unmatched).collect()
    }

    /// Returns a sentence for each rule, and each sink's `topics`, that can never give a row on `node`. They fail `check`
    /// and `apply`. A node runs with them, and warns.
    #[doc(hidden)]
    pub fn never_matching_rule_warnings(&self, node: &Config) -> Vec<String> {
        // A renaming may lead to any topic.
        let delays = node.extras.max_delayed_messages > 0 && node.extras.rewrite.is_empty();
        let of_rules = self.rule.iter().filter_map(|rule| {
            Some(format!("rule {}: {}", rule.name, rule.statement.futility(&rule.sql, delays)?))
        });
        let of_sinks = self.sink.iter().filter_map(|sink| {
            let rule = sink.implicit_topics_rule()?;
            let causes: Vec<_> = rule
                .statement
                .filters
                .iter()
                .map(|it| why_filter_never_reaches_rule(it, delays))
                .collect::<Option<_>>()?;
            Some(format!("sink {}: its topics give no row, because {}", sink.name, causes.first()?))
        });
        of_rules.chain(of_sinks).chain(self.padded_filter_warnings()).collect()
    }

    /// Returns a sentence for each filter of a table that begins or ends with a blank.
    fn padded_filter_warnings(&self) -> Vec<String> {
        let of_sinks = Vec::from_iter(self.sink.iter().filter_map(|it| it.implicit_topics_rule()));
        let rules = self
            .rule
            .iter()
            .chain(&of_sinks)
            .flat_map(|it| it.statement.filters.iter().map(move |filter| ("rule", &*it.name, filter)));
        let queues = self.queue.iter().map(|it| ("queue", &*it.name, &it.terms.filter));
        let all = rules.chain(queues).chain(self.history.iter().map(|it| ("history", &*it.name, &it.filter)));
        let padded = all.filter(|(.., filter)| filter.as_str().trim() != filter.as_str());
        padded.map(|(table, name, filter)| format!("{table} {name}: the filter {:?} begins or ends with a blank, which only topics with that blank match: remove it, or write + for that level", filter.as_str())).collect()
    }

    /// Returns a sentence for access rules, and one for a user's name, that have decomposed Unicode.
    pub(super) fn decomposed_text_warnings(&self) -> Vec<String> {
        let line = self.acl_file.as_ref().and_then(|acl| acl.decomposed_line());
        let name =
            self.password_file.iter().flat_map(|file| file.names()).filter(|it| is_decomposed(it)).min();
        let found = [
            line.map(|line| format!("line {line} of the access rules")),
            name.map(|name| format!("the name {name} in the password file")),
        ];
        found.iter().flatten().map(|what| decomposed_warning(what)).collect()
    }

    fn role_separator_warning(&self) -> Option<String> {
        self.http_role_header.as_ref()?;
        let Some(separator) = self.http_role_separator else {
            return Some("both , and | separate the groups in http_role_header, so a group called sales|ops counts as ops: set http_role_separator to the one that the proxy uses".to_owned());
        };
        let group = self.http_roles.iter().map(|it| it.group()).find(|it| it.contains(separator))?;
        Some(format!(
            "the group {group:?} has the http_role_separator in its name, so it counts only if it is a person's only group: use another separator, or a JWT"
        ))
    }

    fn tenant_warnings(&self) -> impl Iterator<Item = String> {
        let tenants = self.listener.iter().filter(|listener| listener.separate_client_ids);
        tenants.filter(|listener| listener.within(self).acl_file.is_none()).map(|listener| {
            format!(
                "without access rules, the tenants of the listener {} see each other's clients below $SYS: give it an acl_file",
                listener.name
            )
        })
    }

    fn user_warnings(&self, added: &HashSet<String>) -> Vec<String> {
        let mut doubts = Vec::new();
        if added.is_empty()
            && !self.stores_name_and_cookie()
            && self.password_file.as_ref().is_some_and(|passwords| passwords.is_empty())
        {
            doubts.push(
                "the password file has no users: add some with `rumormq passwd FILE NAME`, or on all nodes with `rumormq users add NAME`"
                    .to_owned(),
            );
        }
        doubts.extend(self.jwt_key_file.iter().flat_map(|keys| keys.doubts("jwt_key_file")));
        if let Some(url) = self.jwt_key_url.as_ref().filter(|url| url.is_open()) {
            doubts.push(format!(
                "the keys for JWTs come from {url} without TLS, so that anyone who can change them in transit can make \
                 JWTs: use https"
            ));
        }
        if let Some(url) = self.auth_url.as_ref().filter(|url| url.is_open()) {
            doubts.push(format!(
                "passwords of clients are sent to {url} without TLS, so that others in the network can read them: use https"
            ));
        }
        if let Some(url) = self.acl_url.as_ref().filter(|url| url.is_open()) {
            doubts.push(format!(
                "the decisions about publishes and subscriptions come from {url} without TLS, so that others in the network \
                 can change them: use https"
            ));
        }
        if let Some(line) = self.acl_file.as_ref().and_then(|acl| acl.names_as_text()) {
            doubts.push(format!(
                "line {line} of the ACL file has %c or %u, which are text in a `topic` line: write `pattern` if they stand \
                 for the names of clients"
            ));
        }
        for (name, url, headers) in [
            ("jwt_key", &self.jwt_key_url, &self.jwt_key_header_file),
            ("auth", &self.auth_url, &self.auth_header_file),
            ("acl", &self.acl_url, &self.acl_header_file),
        ] {
            if url.is_none() && headers.is_some() {
                doubts.push(format!("{name}_header_file is not used: give {name}_url, or leave it out"));
            }
            if url.as_ref().is_some_and(|url| url.to_string().contains("${")) {
                doubts.push(format!(
                    "{name}_url has a placeholder, which is sent as it stands: have the service read the body of the request"
                ));
            }
        }
        // User names may also come from certificates, tokens and services, and these names are not known in advance.
        let names_are_known =
            !self.certificate_as_username && !self.accepts_tokens() && self.auth_url.is_none();
        let Some(acl) = self.acl_file.as_ref().filter(|_| names_are_known) else {
            return doubts;
        };
        if acl.is_empty() {
            doubts.push("the ACL file has no rules, so that no client may publish or subscribe: check that it is the right file".to_owned());
        }
        let is_unknown = |name: &&str| {
            self.password_file
                .as_ref()
                .is_none_or(|passwords| passwords.user(name).is_none() && !added.contains(*name))
        };
        let mut unknown: Vec<&str> = acl.users().filter(is_unknown).collect();
        if unknown.is_empty() {
            return doubts;
        }
        unknown.sort_unstable();
        let mut names = unknown[..unknown.len().min(NAMES_PER_WARNING_MAX)].join(", ");
        if unknown.len() > NAMES_PER_WARNING_MAX {
            names += &format!(" and {} more", unknown.len() - NAMES_PER_WARNING_MAX);
        }
        doubts.push(match self.password_file {
            Some(_) => format!(
                "the ACL file has rules for users who are not in the password file: {names}; add them with \
                 `rumormq passwd FILE NAME` unless `rumormq users list` has them, or check how they are written"
            ),
            None => format!(
                "the ACL file has rules for users ({names}), and no client has a user name: give --password-file"
            ),
        });
        doubts
    }
}
