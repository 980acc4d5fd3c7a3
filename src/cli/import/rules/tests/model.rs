//! Compares converted random files with a model of EMQX 5.8.
//!
//! EMQX takes the first rule that matches a publish or a subscription, and does not check deliveries. It compares level
//! by level: the wildcards of a subscription are text, a `$` is nothing special, and names are filled in as they are.

use std::sync::Arc;

use rumormq_access::Identity;
use rumormq_access::acl::{Acl, AclRefusal};
use rumormq_access::actions::TopicActionSet;
use rumormq_access::origin::ClientConnectionInfo;
use rumormq_access::rules::ClientAccessRules;
use rumormq_mqtt::topic::{Topic, TopicFilter};

use crate::cli::import::rules::notes::AclImportDifference;
use crate::cli::import::rules::{EmqxAclTranslation, translate_emqx_acl};

#[derive(Clone, Copy, Debug)]
struct Client {
    user: Option<&'static str>,
    id: &'static str,
    address: &'static str,
}

#[derive(Clone, Copy, Debug)]
struct Request {
    publishes: bool,
    qos: u8,
    retain: bool,
}

/// A part of a rule as it is written, and its meaning.
type Part<About> = (&'static str, fn(About) -> bool);

const WHO: [Part<Client>; 14] = [
    ("all", |_| true),
    ("all", |_| true),
    ("all", |_| true),
    ("all", |_| true),
    (r#"{user, "a"}"#, |it| it.user == Some("a")),
    (r#"{username, {re, "^b$"}}"#, |it| it.user == Some("b")),
    (r#"{clientid, "b"}"#, |it| it.id == "b"),
    (r#"{clientid, "a/b"}"#, |it| it.id == "a/b"),
    (r#"{ipaddr, "10.0.0.0/8"}"#, |it| it.address.starts_with("10.")),
    (r#"{'or', [{user, "b"}, {ipaddrs, ["::1"]}]}"#, |it| it.user == Some("b") || it.address == "::1"),
    (r#"{'and', [{ipaddr, "10.1.0.0/16"}, {ipaddr, "10.0.0.0/8"}]}"#, |it| it.address.starts_with("10.1.")),
    (r#"{'and', [{user, "a"}, {client, "b"}]}"#, |it| it.user == Some("a") && it.id == "b"),
    (r#"{username, {re, "^a"}}"#, |it| it.user.is_some_and(|name| name.starts_with('a'))),
    ("{security_profile, legacy}", |it| it.address == "::1"), // Either profile may be the true one.
];

const ACTIONS: [Part<Request>; 8] = [
    ("all", |_| true),
    ("all", |_| true),
    ("publish", |it| it.publishes),
    ("subscribe", |it| !it.publishes),
    ("{subscribe, [{qos, 1}]}", |it| !it.publishes && it.qos == 1),
    ("{publish, [{qos, 0}, {qos, 2}, {retain, all}]}", |it| it.publishes && it.qos != 1),
    ("{all, [{qos, [1, 2]}, {retain, true}]}", |it| it.qos > 0 && (it.retain || !it.publishes)),
    ("{all, [{retain, false}]}", |it| !it.retain),
];

#[rustfmt::skip]
const RULE_TOPICS: [&str; 26] = [
    "#", "#", "a/#", "a/#", "a/b", "b/b", "a", "+/b", "a/+", "+/#", "a/+/#", "$SYS/#", "$SYS/b", "a#", "a/%c", "a/b ",
    "a/${clientid}", "${username}/b", "${clientid}/#", "a/${zone}", "eq #", "eq a/#", "eq a/+", "eq a/b", "eq $SYS/#",
    "eq a/${clientid}",
];

const CLIENTS: [Client; 7] = [
    Client { user: Some("a"), id: "b", address: "10.1.0.1" },
    Client { user: Some("a"), id: "c", address: "::1" },
    Client { user: Some("b"), id: "a", address: "10.2.0.1" },
    Client { user: None, id: "b", address: "192.0.2.1" },
    Client { user: Some("ab"), id: "a/b", address: "10.1.0.1" },
    Client { user: Some("+"), id: "#", address: "::1" },
    Client { user: Some("$SYS"), id: "$SYS", address: "192.0.2.1" },
];

const TOPICS: [&str; 10] = ["a", "b", "a/b", "a/c", "b/b", "a/a/b", "a/b/c", "a/%c", "$SYS/b", "$SYS/c"];
const WIDE_FILTERS: [&str; 6] = ["#", "+/#", "+/b", "a/#", "a/+", "$SYS/#"];

struct Rule {
    allows: bool,
    who: Part<Client>,
    action: Part<Request>,
    /// Empty for the word `all`.
    topics: Vec<&'static str>,
}

impl Rule {
    fn text(&self) -> String {
        let topics = if self.topics.is_empty() { "all".to_owned() } else { format!("{:?}", self.topics) };
        format!(
            "{{{}, {}, {}, {topics}}}.\n",
            if self.allows { "allow" } else { "deny" },
            self.who.0,
            self.action.0
        )
    }

    fn matches(&self, client: Client, request: Request, wanted: &str) -> bool {
        let matches = |topic: &&str| match topic.strip_prefix("eq ") {
            Some(text) => text == wanted,
            None if topic.contains("${username}") && client.user.is_none() => false,
            None => {
                let filled = topic.replace("${clientid}", client.id).replace("${zone}", "c");
                let filled = filled.replace("${username}", client.user.unwrap_or_default());
                levels_match(&wanted.split('/').collect::<Vec<_>>(), &filled.split('/').collect::<Vec<_>>())
            }
        };
        self.who.1(client)
            && self.action.1(request)
            && (self.topics.is_empty() || self.topics.iter().any(matches))
    }
}

fn levels_match(wanted: &[&str], rule: &[&str]) -> bool {
    match (wanted, rule) {
        ([], []) | (_, ["#"]) => true,
        ([level, wanted @ ..], [first, rule @ ..]) => {
            (level == first || *first == "+") && levels_match(wanted, rule)
        }
        _ => false,
    }
}

/// A random file, and what it was converted to.
struct Case {
    rules: Vec<Rule>,
    text: String,
    translation: EmqxAclTranslation,
    acl: Arc<Acl>,
}

/// The numbers of requests that EMQX denies, that both allow, and that only EMQX allows.
#[derive(Debug, Default)]
struct Counts {
    denied: usize,
    same: usize,
    less: usize,
}

impl Case {
    fn random(random: &mut impl FnMut(usize) -> usize, spoil: fn(&mut EmqxAclTranslation)) -> Case {
        let rule = |_| Rule {
            allows: random(5) < 3,
            who: WHO[random(WHO.len())],
            action: ACTIONS[random(ACTIONS.len())],
            topics: (0..[0, 1, 1, 1, 1, 2, 2, 3][random(8)])
                .map(|_| RULE_TOPICS[random(RULE_TOPICS.len())])
                .collect(),
        };
        let rules: Vec<Rule> = (0..6).map(rule).collect();
        let text: String = rules.iter().map(Rule::text).collect();
        let mut translation = translate_emqx_acl(&text, None).expect("rules");
        spoil(&mut translation);
        let acl = Arc::new(Acl::parse(&translation.acl).expect("an ACL file"));
        Case { rules, text, translation, acl }
    }

    /// Returns the line of the rule by which EMQX allows a request, with `authorization.no_match = deny`.
    fn allowing_line(&self, client: Client, request: Request, wanted: &str) -> Option<usize> {
        let at = self.rules.iter().position(|rule| rule.matches(client, request, wanted))?;
        self.rules[at].allows.then_some(at + 1)
    }

    /// Returns whether a note explains a refusal. The note has to be about the rule that allows the request in EMQX or
    /// about the one that denies it here, and its kind has to fit the request.
    fn is_noted(
        &self,
        client: Client,
        wanted: &str,
        topic: &str,
        allowing: usize,
        refusal: AclRefusal,
    ) -> bool {
        let denying = match refusal {
            AclRefusal::Denied(line) | AclRefusal::FilterDenied(line) => {
                let before = self.translation.acl.lines().take(line as usize);
                before.filter_map(|text| text.strip_prefix("# Line ")?.parse().ok()).last()
            }
            _ => None,
        };
        let is_unusual = |name: &str| name.contains(['/', '+', '#', '$']);
        self.translation.notes.0.iter().any(|(loss, lines)| {
            let (allows, denies) = (lines.contains(&allowing), denying.is_some_and(|it| lines.contains(&it)));
            let is_earlier = lines.first().is_some_and(|line| *line < allowing);
            // A denial of everything is not written, and neither are the rules behind it.
            let is_written = |line: usize| self.translation.acl.contains(&format!("# Line {line}\n"));
            let ends_file = |&line: &usize| !self.rules[line - 1].allows && !is_written(line);
            let may_deny = denies || lines.range(..allowing).any(ends_file);
            // An earlier denial beats a rule with `eq` as a whole. The refusal may then name a later line, or none.
            let is_eq =
                self.rules[allowing - 1].topics.iter().any(|it| it.strip_prefix("eq ") == Some(wanted));
            let beats_eq = is_eq && is_earlier;
            match loss {
                AclImportDifference::LeftOut { .. } => allows,
                AclImportDifference::Widened { .. } => denies || beats_eq,
                AclImportDifference::Profile => allows || may_deny || beats_eq,
                AclImportDifference::Names => {
                    (allows || denies || beats_eq)
                        && client.user.into_iter().chain([client.id]).any(is_unusual)
                }
                AclImportDifference::System => allows && topic.starts_with('$'),
                AclImportDifference::SingleLevel => allows && wanted.ends_with('#'),
                AclImportDifference::Withheld => denies && wanted != topic,
                AclImportDifference::Unknown { .. }
                | AclImportDifference::Invalid(_)
                | AclImportDifference::NoMatch => false,
            }
        })
    }

    fn compare(&self, client: Client, qos: u8, counts: &mut Counts) {
        let mut identity = client.user.map_or(Identity::ANONYMOUS, |name| Identity::user(name.into()));
        let origin = ClientConnectionInfo { address: client.address.parse().ok(), certificate: None };
        identity.resolve_conditional_rules(
            Some(&self.acl),
            client.id,
            |_| Default::default(),
            || Some(origin),
        );
        let rules = ClientAccessRules::of(Some(&self.acl), &identity).expect("rules");
        let mut judge = |request: Request, wanted: &str, topic: &str, checked: Result<(), AclRefusal>| {
            let case = || {
                format!(
                    "{client:?} {request:?} {wanted} {topic}\n{}{:#?}\n{}",
                    self.text, self.translation.notes, self.translation.acl
                )
            };
            match (self.allowing_line(client, request, wanted), checked) {
                (Some(_), Ok(())) => counts.same += 1,
                (None, Err(_)) => counts.denied += 1,
                (Some(line), Err(refusal)) => {
                    assert!(
                        self.is_noted(client, wanted, topic, line, refusal),
                        "less without a note: {}",
                        case()
                    );
                    counts.less += 1;
                }
                // A subscription that is too wide is granted, and brings the topics that may be subscribed to.
                (None, Ok(())) => {
                    assert!(self.allowing_line(client, request, topic).is_some(), "more: {}", case())
                }
            }
        };
        for name in TOPICS {
            let topic = Topic::new(name).expect("a topic");
            for retain in [false, true] {
                let checked = rules.check_publish(client.id, topic, TopicActionSet::publish(qos, retain));
                judge(Request { publishes: true, qos, retain }, name, name, checked);
            }
            for wanted in WIDE_FILTERS.into_iter().chain([name]) {
                let filter = TopicFilter::parse(wanted).expect("a filter");
                if filter.matches(topic) {
                    // As in a node, only the messages of a restricted subscription are checked.
                    let checked = match rules.check_subscribe(client.id, &filter, qos, usize::MAX) {
                        Err(refusal) if !refusal.refuses_subscription() => {
                            rules.check_delivery(client.id, topic, &filter, qos)
                        }
                        checked => checked,
                    };
                    judge(Request { publishes: false, qos, retain: false }, wanted, name, checked);
                }
            }
        }
    }
}

/// Compares this number of files, after `spoil` has changed each result. The environment variable `SEED` chooses others.
fn compare_files(count: usize, spoil: fn(&mut EmqxAclTranslation)) {
    let seed: u64 = std::env::var("SEED").map_or(1, |text| text.parse().expect("SEED is a number"));
    println!("SEED={seed}");
    let mut state = seed;
    let mut random = |below: usize| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) as usize % below
    };
    let mut counts = Counts::default();
    for _ in 0..count {
        let case = Case::random(&mut random, spoil);
        for client in CLIENTS {
            case.compare(client, random(3) as u8, &mut counts);
        }
    }
    println!("{counts:?}");
    assert!(
        counts.denied > counts.same / 2 && counts.same > 2 * counts.less && counts.less > 0,
        "{counts:?}"
    );
}

#[test]
#[ignore = "slow"]
fn never_more_is_allowed_and_less_only_with_a_note() {
    compare_files(500, |_| {});
}

#[test]
#[should_panic(expected = "more: ")]
fn the_comparison_finds_a_rule_that_allows_more() {
    compare_files(500, |it| it.acl = it.acl.replace(" eq read ", " read "));
}

#[test]
#[should_panic(expected = "less without a note: ")]
fn the_comparison_finds_a_missing_note() {
    compare_files(500, |it| drop(it.notes.0.remove(&AclImportDifference::Withheld)));
}

#[test]
#[ignore = "long"]
fn long_never_more_is_allowed_and_less_only_with_a_note() {
    compare_files(20_000, |_| {});
}
