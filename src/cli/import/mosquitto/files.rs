//! Reads password files and ACL files as Mosquitto does, and writes them so that a node means the same. This module is pure.

use std::collections::HashMap;

use rumormq_access::password::file::UserVerifiers;

/// The content of a file, and notes about its lines with their numbers.
#[derive(Default)]
pub(super) struct RewrittenFile {
    pub text: String,
    pub notes: Vec<(usize, String)>,
}

/// Leaves out the lines that Mosquitto ignores.
pub(super) fn rewrite_password_file(text: &str) -> RewrittenFile {
    let (mut file, mut entries, mut places) = (RewrittenFile::default(), Vec::new(), HashMap::new());
    for (number, line) in
        (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty() && !line.starts_with('#'))
    {
        let mut fields = line.split(':').map(str::trim).filter(|field| !field.is_empty());
        // The line may be a password, so the note does not have it.
        let Some((name, hash)) = fields.next().zip(fields.next()) else {
            file.notes.push((
                number,
                "the line is left out: it has no password, and Mosquitto ignores it, too".to_owned(),
            ));
            continue;
        };
        if let Err(reason) = check_password_hash(name, hash) {
            file.notes.push((number, format!("user {name:?} is left out: {reason}")));
            continue;
        }
        if let Some((at, earlier)) = places.insert(name, (entries.len(), number)) {
            entries[at] = String::new();
            file.notes.push((
                earlier,
                format!("user {name:?} is on line {number}, too, whose password counts, as in Mosquitto"),
            ));
        }
        entries.push(format!("{name}:{hash}\n"));
    }
    file.text = entries.concat();
    file
}

/// Checks that both Mosquitto and a node can read a hash.
pub(super) fn check_password_hash(name: &str, hash: &str) -> Result<(), String> {
    if !["$6$", "$7$", "$argon2id$"].iter().any(|it| hash.starts_with(it)) {
        return Err(
            "Mosquitto cannot read its hash either; `mosquitto_passwd -U` hashes a file with plain passwords"
                .to_owned(),
        );
    }
    UserVerifiers::parse(name, &[hash.to_owned()]).map(drop).map_err(|error| error.to_string())
}

/// A rule of an ACL file.
struct MosquittoAclRule<'a> {
    /// `None` for a pattern, and the line `user` or nothing for a topic.
    user: Option<&'a str>,
    denies: bool,
    text: String,
}

/// Keeps the lines and their numbers, but for those that a node would read otherwise.
pub(super) fn acl(text: &str) -> RewrittenFile {
    let mut file = RewrittenFile::default();
    for (number, line) in (1..).zip(text.lines()) {
        let (word, rest) = line
            .trim()
            .split_once(' ')
            .map_or((line, ""), |(word, rest)| (word, rest.trim_start_matches(' ')));
        let is_rule = ["topic", "pattern"].contains(&word) && !rest.contains(' ');
        if is_rule && rest.contains('\t') && !rest.starts_with("deny") {
            file.notes.push((
                number,
                "the rule is left out: Mosquitto takes its tab for a part of the topic".to_owned(),
            ));
            file.text += &format!("# {line}\n");
        } else if is_rule && ["read", "write", "readwrite", "deny"].contains(&rest) {
            file.notes.push((number, format!("as in Mosquitto, the rule allows the topic {rest:?}")));
            file.text += &format!("{word} readwrite {rest}\n");
        } else {
            file.text += &format!("{line}\n");
        }
    }
    file
}

/// Returns a valid ACL file in Mosquitto's order, if that matters: there, a user's own rule beats a pattern that denies.
pub(super) fn reorder_acl_like_mosquitto(acl: &str) -> Option<String> {
    let (mut user, mut rules) = ("", Vec::new());
    for line in acl.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let mut words = line.split_whitespace().map(str::to_ascii_lowercase);
        let (word, denies) = (words.next()?, words.next()? == "deny");
        match &*word {
            "user" => user = line,
            "topic" | "pattern" => rules.push(MosquittoAclRule {
                user: (word == "topic").then_some(user),
                denies,
                text: format!("{line}\n"),
            }),
            _ => return None,
        }
    }
    let has = |is_pattern: bool, denies: bool| {
        rules.iter().any(|it| (it.user.is_none(), it.denies) == (is_pattern, denies))
    };
    if !has(true, true) || !has(false, false) {
        return None;
    }
    // Rules for anonymous clients come first, because no line leads back to them.
    rules.sort_by_key(|it| {
        (it.user.is_none(), it.user.map(|user| user.get(4..).unwrap_or_default().trim()), !it.denies)
    });
    let (mut text, mut last) = ("order first-match\n".to_owned(), "");
    for rule in rules {
        if let Some(user) = rule.user.filter(|user| *user != last) {
            (text, last) = (text + "\n" + user + "\n", user);
        }
        text += &rule.text;
    }
    Some(text)
}

/// Returns whether an ACL file has rules that depend on a user name.
pub(super) fn acl_depends_on_username(acl: &str) -> bool {
    acl.lines().any(|line| match line.split_whitespace().next().map(str::to_ascii_lowercase).as_deref() {
        Some("user") => true,
        Some("pattern") => line.contains("%u"),
        _ => false,
    })
}
