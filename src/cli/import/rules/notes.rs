//! The notes on what the converted rules no longer allow.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Most further lines that a note names.
const LINE_NUMBERS_PER_NOTE_MAX: usize = 10;

/// The lines of `acl.conf` that cause each loss.
#[derive(Debug, Default)]
pub(in crate::cli::import) struct AclImportNotes(pub(super) BTreeMap<AclImportDifference, BTreeSet<usize>>);

/// A way in which the ACL file allows less than EMQX.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AclImportDifference {
    /// A part of a rule is not understood.
    Unknown { allows: bool },
    /// A rule depends on the security profile, which is not known.
    Profile,
    /// A filter is not valid.
    Invalid(String),
    /// No line can allow this topic, because of the rule's clients or because of the topic.
    LeftOut { topic: String, for_clients: bool },
    /// No line can deny exactly this topic, because of the rule's clients or because of the topic.
    Widened { topic: String, for_clients: bool },
    /// A rule has placeholders, and a name may be more than a level.
    Names,
    /// An allowing rule begins with a wildcard.
    System,
    /// A rule that allows subscriptions ends with `+`.
    SingleLevel,
    /// A later rule allows subscriptions that bring what this rule denies.
    Withheld,
    /// No rule is about everything.
    NoMatch,
}

impl AclImportNotes {
    pub(super) fn add(&mut self, line: usize, loss: AclImportDifference) {
        self.0.entry(loss).or_default().insert(line);
    }

    /// Returns the texts for the operator, each with its first line, in the order of these lines.
    pub fn texts(&self) -> Vec<(usize, String)> {
        let text = |(loss, lines): (&AclImportDifference, &BTreeSet<usize>)| {
            let others: Vec<String> =
                lines.iter().skip(1).take(LINE_NUMBERS_PER_NOTE_MAX).map(usize::to_string).collect();
            let also = match lines.len() - 1 {
                0 => String::new(),
                1 => format!(" (also line {})", others[0]),
                2..=LINE_NUMBERS_PER_NOTE_MAX => format!(" (also lines {})", others.join(", ")),
                count => format!(
                    " (also lines {} and {} more)",
                    others.join(", "),
                    count - LINE_NUMBERS_PER_NOTE_MAX
                ),
            };
            Some((*lines.first()?, format!("{loss}{also}")))
        };
        let mut texts: Vec<_> = self.0.iter().filter_map(text).collect();
        texts.sort_by_key(|(line, _)| *line);
        texts
    }
}

impl fmt::Display for AclImportDifference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let why = |for_clients: &bool| match for_clients {
            true => "a rule of RumorMQ applies to one user name, one client identifier, or all clients",
            false => "a rule of RumorMQ for these clients cannot have this filter",
        };
        match self {
            AclImportDifference::Unknown { allows: true } => {
                f.write_str("a part of this rule is not understood, and allows nothing: write a rule for it yourself")
            }
            AclImportDifference::Unknown { allows: false } => f.write_str(
                "a part of this rule is not understood, and is taken to match everything: correct it and import again",
            ),
            AclImportDifference::Profile => f.write_str(
                "this rule depends on EMQX_SECURITY_PROFILE, so it is left out if it allows, and applies if it denies: \
                 import again with --security-profile legacy or hardened",
            ),
            AclImportDifference::Invalid(topic) => write!(f, "{topic:?} is left out: it is no valid filter, so it matches nothing"),
            AclImportDifference::LeftOut { topic, for_clients } => write!(
                f,
                "{} is no longer allowed, because {}: write `topic ACCESS FILTER` below a line `user NAME` or \
                 `client ID` for each client that needs it",
                DisplayedFilter(topic),
                why(for_clients)
            ),
            AclImportDifference::Widened { topic, for_clients } => write!(
                f,
                "the denial of {} applies to more {} than in EMQX, because {}: allow what is needed before it",
                DisplayedFilter(topic),
                if *for_clients { "clients" } else { "topics" },
                why(for_clients)
            ),
            AclImportDifference::Names => f.write_str(
                "a placeholder allows nothing to a client whose name is empty, has /, + or #, or would begin the topic \
                 with $, and it denies more to one with + or #: give such clients rules of their own",
            ),
            AclImportDifference::System => f.write_str(
                "a wildcard at the beginning no longer allows topics that begin with $: add a rule such as \
                 `read $SYS/#` for the clients that need them",
            ),
            AclImportDifference::SingleLevel => f.write_str(
                "EMQX also allows a subscription that has # in place of the last +; it now brings only the topics that \
                 the rule matches",
            ),
            AclImportDifference::Withheld => f.write_str(
                "EMQX delivers these topics to a wider subscription that a later rule allows; they are now withheld",
            ),
            AclImportDifference::NoMatch => f.write_str(
                "RumorMQ denies what no rule allows. EMQX allows it, unless authorization.no_match is deny: add \
                 `pattern readwrite #` at the end to allow it",
            ),
        }
    }
}

/// A filter in a note. It has quotation marks if it has blanks or control characters.
struct DisplayedFilter<'a>(&'a str);

impl fmt::Display for DisplayedFilter<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0.contains(|c: char| c.is_whitespace() || c.is_control()) {
            true => write!(f, "{:?}", self.0),
            false => f.write_str(self.0),
        }
    }
}
