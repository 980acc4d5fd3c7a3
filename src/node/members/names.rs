//! The names of nodes, as people read them. This module is pure.

use std::collections::BTreeMap;

use rumormq_gossip::NodeName;

/// The most names in a sentence.
pub(in crate::node) const NAMES_PER_SENTENCE_MAX: usize = 3;
/// The most names in the label of a metric.
const NAMES_PER_LABEL_MAX: usize = 8;

/// Returns the first names as a part of a sentence, or `None` if there are none.
pub(in crate::node) fn join_names<'a>(names: impl Iterator<Item = &'a str>) -> Option<String> {
    let names: Vec<&str> = names.collect();
    Some(match names.split_last()? {
        (last, []) => (*last).to_owned(),
        (last, first) if first.len() < NAMES_PER_SENTENCE_MAX => format!("{} and {last}", first.join(", ")),
        _ => format!(
            "{} and {} others",
            names[..NAMES_PER_SENTENCE_MAX - 1].join(", "),
            names.len() + 1 - NAMES_PER_SENTENCE_MAX
        ),
    })
}

/// Short names for the members of a cluster, all different.
pub(in crate::node) struct DisplayNames<'a> {
    names: BTreeMap<&'a NodeName, &'a str>,
    /// The length of the words with which all names begin, such as `broker-`.
    prefix: usize,
}

impl<'a> DisplayNames<'a> {
    pub fn of(members: &[&'a NodeName]) -> DisplayNames<'a> {
        let mut uses = BTreeMap::<&str, usize>::new();
        members.iter().for_each(|name| *uses.entry(shorten(name.as_str())).or_default() += 1);
        let shown = |name: &'a NodeName| Some(shorten(name.as_str())).filter(|it| uses[it] == 1);
        let names = members
            .iter()
            .map(|name| (*name, shown(name).unwrap_or(name.as_str())))
            .collect::<BTreeMap<_, _>>();
        let first = names.values().next().copied().unwrap_or_default();
        // A number stays whole: `node10` and `node11` become `10` and `11`.
        let is_prefix = |end: &usize| {
            first.get(..*end).is_some_and(|prefix| {
                !prefix.ends_with(|it: char| it.is_ascii_digit())
                    && (!prefix.ends_with(char::is_alphabetic) || first.as_bytes()[*end].is_ascii_digit())
                    && names.values().all(|name| name.len() > *end && name.starts_with(prefix))
            })
        };
        let prefix = (0..first.len()).rfind(is_prefix).unwrap_or(0);
        DisplayNames { names, prefix }
    }

    /// Returns the name of a member, such as `broker-17`.
    pub fn get(&self, member: &NodeName) -> &'a str {
        self.names[member]
    }

    /// Returns the name of a member without the words that all names share, such as `17`.
    pub fn without_prefix(&self, member: &NodeName) -> &'a str {
        &self.get(member)[self.prefix..]
    }

    /// Returns the first names of these members, for a label.
    pub fn list<'b>(&self, members: impl Iterator<Item = &'b NodeName>) -> String {
        let mut names = Vec::from_iter(members.map(|it| self.get(it)));
        names.sort_by_key(|name| {
            let words = name.trim_end_matches(|it: char| it.is_ascii_digit());
            (words, name.len(), *name)
        });
        match names.split_at_checked(NAMES_PER_LABEL_MAX) {
            Some((first, rest @ [_, ..])) => format!("{} and {} more", first.join(", "), rest.len()),
            _ => names.join(", "),
        }
    }
}

/// Returns the host of a generated name, the first part of a name on the loopback, and any other name whole.
fn shorten(name: &str) -> &str {
    let is_generated = |it: &str| {
        it.strip_prefix('n').is_some_and(|hex| hex.len() == 8 && hex.bytes().all(|it| it.is_ascii_hexdigit()))
    };
    match name.split_once('@') {
        Some((first, host)) if is_generated(first) => host,
        Some((first, "127.0.0.1" | "localhost")) => first,
        _ => name,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the list of these members, and their names without the common prefix.
    fn shown(members: &[&str]) -> (String, String) {
        let members = Vec::from_iter(members.iter().map(|it| NodeName::parse(it).unwrap()));
        let names = DisplayNames::of(&Vec::from_iter(&members));
        let short = Vec::from_iter(members.iter().map(|it| names.without_prefix(it)));
        (names.list(members.iter()), short.join(" "))
    }

    #[test]
    fn nodes_are_shown_by_host_unless_that_is_ambiguous() {
        for (members, list, short) in [
            (&["n0a1b2c3d@broker-10", "nffffffff@broker-9"][..], "broker-9, broker-10", "10 9"),
            (&["node10@127.0.0.1", "node11@127.0.0.1"], "node10, node11", "10 11"),
            (&["n0a1b2c3d@pi-bath", "nffffffff@pi-barn"], "pi-barn, pi-bath", "bath barn"),
            (
                &["n0a1b2c3d@pi", "nffffffff@pi", "a@b"],
                "a@b, n0a1b2c3d@pi, nffffffff@pi",
                "n0a1b2c3d@pi nffffffff@pi a@b",
            ),
        ] {
            assert_eq!(shown(members), (list.to_owned(), short.to_owned()));
        }
    }

    #[test]
    fn a_long_list_is_cut() {
        let members = Vec::from_iter((1..=30).map(|number| format!("n{number}@localhost")));
        let (list, _) = shown(&Vec::from_iter(members.iter().map(String::as_str)));
        assert_eq!(list, "n1, n2, n3, n4, n5, n6, n7, n8 and 22 more");
    }
}
