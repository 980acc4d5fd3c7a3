use std::net::IpAddr;

use proptest::prelude::*;

use super::*;
use crate::origin::ConnectionCondition;
use crate::rule_filter::AccessRuleFilter;

const FILE: &str = "
# who has no name
topic read news/#
topic deny news/internal/#

user alice
topic readwrite home/alice/#
topic home/shared room/#
topic deny home/alice/secret

user bob
topic read #
topic deny private/#

client gauge-1
topic write gauges/1

# all
pattern write devices/%c/up
pattern read devices/%c/down/#
pattern users/%u/#
";

fn topic(name: &str) -> Topic<'_> {
    Topic::new(name).expect("a topic")
}

fn filter(text: &str) -> TopicFilter {
    TopicFilter::parse(text).expect("a filter")
}

fn ask(acl: &Acl, subject: AclSubject<'_>, what: &str, text: &str) -> Result<(), AclRefusal> {
    match what {
        "publish" => acl.check_publish(subject, topic(text), TopicActionSet::publish(1, false)),
        "read" => acl.check_read(subject, topic(text)),
        _ => acl.check_subscribe(subject, &filter(text), 0, usize::MAX),
    }
}

#[test]
#[ignore = "slow"]
fn rules_with_conditions_count_more_towards_the_limit() {
    let rules = |access| format!("topic {access} a{}\n", "/".repeat(49_995)).repeat(101);
    assert!(file::read(&rules("deny"), drop).is_ok());
    assert_eq!(
        file::read(&rules("denyread"), drop),
        Err(AclError { line: 101, fault: AclLineError::TooLarge })
    );
}

#[test]
fn rules_decide_by_user_client_and_topic() {
    let acl = Acl::parse(FILE).expect("rules");
    let (alice, bob) = (Some("alice"), Some("bob"));
    let (denied, not_allowed) = (AclRefusal::Denied, Err(AclRefusal::NotAllowed));
    for (username, client_id, what, text, expected) in [
        (None, "c", "subscribe", "news/today", Ok(())),
        (None, "c", "subscribe", "news/internal/x", Err(denied(4))),
        (None, "c", "subscribe", "news/#", Err(denied(4))),
        (None, "c", "subscribe", "news/+", Err(denied(4))),
        (None, "c", "subscribe", "news/+/+", Err(denied(4))),
        (None, "c", "subscribe", "news/local/+", Ok(())),
        (None, "c", "read", "news/local", Ok(())),
        (None, "c", "read", "news/internal/x", Err(denied(4))),
        (None, "c", "publish", "news/today", not_allowed),
        (alice, "c", "subscribe", "news/today", not_allowed),
        (alice, "c", "publish", "home/alice/x", Ok(())),
        (alice, "c", "publish", "home/alice/secret", Err(denied(9))),
        (alice, "c", "subscribe", "home/alice/x/+", Ok(())),
        (alice, "c", "subscribe", "home/alice/+", Err(denied(9))),
        (alice, "c", "subscribe", "home/+/x", not_allowed),
        (alice, "c", "publish", "home/shared room/x", Ok(())),
        (bob, "c", "subscribe", "home/#", Ok(())),
        (bob, "c", "subscribe", "#", Err(denied(13))),
        (bob, "c", "subscribe", "$SYS/#", not_allowed),
        (bob, "c", "read", "$SYS/x", not_allowed),
        (bob, "c", "publish", "home/x", not_allowed),
        (bob, "gauge-1", "publish", "gauges/1", Ok(())),
        (bob, "gauge-2", "publish", "gauges/1", not_allowed),
        (None, "c", "publish", "devices/c/up", Ok(())),
        (None, "c", "publish", "devices/d/up", not_allowed),
        (None, "%c", "publish", "devices/%c/up", Ok(())),
        (None, "c", "publish", "devices/%c/up", not_allowed),
        (bob, "c", "subscribe", "devices/c/down/#", Ok(())),
        (alice, "c", "subscribe", "devices/+/down/x", not_allowed),
        (alice, "c", "publish", "users/alice/x", Ok(())),
        (alice, "c", "publish", "users/bob/x", not_allowed),
        (None, "c", "publish", "users//x", not_allowed),
    ] {
        let subject = AclSubject { username, client_id, conditional: &[] };
        assert_eq!(ask(&acl, subject, what, text), expected, "{username:?} {client_id} {what} {text}");
    }
}

#[test]
fn no_rule_allows_nothing() {
    let acl = Acl::parse("# nothing\n").expect("rules");
    for what in ["publish", "read", "subscribe"] {
        let subject = AclSubject { username: Some("alice"), client_id: "c", conditional: &[] };
        assert_eq!(ask(&acl, subject, what, "a"), Err(AclRefusal::NotAllowed), "{what}");
    }
}

#[test]
fn words_count_in_any_case_and_between_any_blanks() {
    for content in [
        "user Team #1\ntopic readwrite home/#\ntopic deny home/safe/#\ntopic readwrite our home/x\n\
         client Gauge 1\ntopic write Up\npattern read Down/%c\n",
        "USER Team #1\nTopic ReadWrite home/#\ntopic Deny home/safe/#\nTOPIC READWRITE our home/x\n\
         Client Gauge 1\ntopic Write Up\nPattern Read Down/%c\n",
        " user\t Team #1 \r\n\ttopic\treadwrite\t\thome/#\r\ntopic  deny  home/safe/#  \r\n\
         topic readwrite \tour home/x\r\nclient   Gauge 1\r\ntopic write\tUp\r\npattern\tread \t Down/%c",
    ] {
        let acl = Acl::parse(content).expect(content);
        let subject = AclSubject { username: Some("Team #1"), client_id: "Gauge 1", conditional: &[] };
        for (what, text, expected) in [
            ("publish", "home/x", Ok(())),
            ("publish", "home/safe/x", Err(AclRefusal::Denied(3))),
            ("publish", "our home/x", Ok(())),
            ("publish", "Up", Ok(())),
            ("read", "Up", Err(AclRefusal::NotAllowed)),
            ("read", "Down/Gauge 1", Ok(())),
        ] {
            assert_eq!(ask(&acl, subject, what, text), expected, "{text} by {content}");
        }
    }
}

const CONDITIONS: &str = "
user alice
topic readwrite home/#
topic denywrite home/config/#
topic from 10.0.0.0/8 readwrite plant/#
topic from 192.0.2.7 certificate \"Gateway 7\" write gateway
topic retained deny home/chat/#
topic QoS 0,1 unretained write telemetry/#
topic disconnect trap/#
superuser root
pattern from 2001:db8::/32 deny home/#
";

#[test]
fn rules_decide_by_connection_and_publish() {
    let acl = Acl::parse(CONDITIONS).expect("rules");
    let (denied, not_allowed) = (|line| Err(AclRefusal::Denied(line)), Err(AclRefusal::NotAllowed));
    let (live, retained) = (TopicActionSet::publish(1, false), TopicActionSet::publish(1, true));
    for (address, certificate, action, text, expected) in [
        ("192.0.2.1", None, TopicActionSet::READ, "home/config/x", Ok(())),
        ("192.0.2.1", None, live, "home/config/x", denied(4)),
        ("192.0.2.1", None, live, "plant/x", not_allowed),
        ("10.1.2.3", None, live, "plant/x", Ok(())),
        ("::ffff:10.1.2.3", None, TopicActionSet::READ, "plant/x", Ok(())),
        ("192.0.2.7", Some("Gateway 7"), live, "gateway", Ok(())),
        ("192.0.2.7", Some("Gateway 8"), live, "gateway", not_allowed),
        ("192.0.2.8", Some("Gateway 7"), live, "gateway", not_allowed),
        ("192.0.2.7", None, live, "gateway", not_allowed),
        ("192.0.2.1", None, live, "home/chat/x", Ok(())),
        ("192.0.2.1", None, retained, "home/chat/x", denied(7)),
        ("192.0.2.1", None, TopicActionSet::READ, "home/chat/x", Ok(())),
        ("192.0.2.1", None, live, "telemetry/x", Ok(())),
        ("192.0.2.1", None, retained, "telemetry/x", not_allowed),
        ("192.0.2.1", None, TopicActionSet::publish(2, false), "telemetry/x", not_allowed),
        ("192.0.2.1", None, live, "trap/x", Err(AclRefusal::Disconnected(9))),
        ("2001:db8::1", None, TopicActionSet::READ, "home/x", denied(11)),
    ] {
        let subject = AclSubject { username: Some("alice"), client_id: "c", conditional: &[] };
        let origin =
            ClientConnectionInfo { address: address.parse().ok(), certificate: certificate.map(Into::into) };
        let conditional = acl.conditional(subject, &[], Some(&origin));
        let subject = AclSubject { conditional: &conditional, ..subject };
        let checked = match action {
            TopicActionSet::READ => acl.check_read(subject, topic(text)),
            publish => acl.check_publish(subject, topic(text), publish),
        };
        assert_eq!(checked, expected, "{address} {certificate:?} {action:?} {text}");
    }
    assert!(acl.is_superuser("root") && !acl.is_superuser("alice"));
    assert_eq!(acl.users().collect::<HashSet<_>>(), HashSet::from(["alice", "root"]));
}

#[test]
fn no_name_gets_round_a_denial() {
    for order in ["", "order first-match"] {
        for (pattern, name, denied, allowed) in [
            ("cfg/%c/#", "a/b", "cfg/a/b/x", "cfg/a/c/x"),
            ("cfg/x%c", "/", "cfg/x/", "cfg/x"),
            ("cfg/%c/#", "", "cfg//x", "cfg/a/x"),
            ("cfg/%c/key", "+", "cfg/a/key", "other"),
            ("cfg/%c/key", "a/#", "cfg/a/b/c", "other"),
            ("%c/#", "$SYS", "$SYS/x", "other"),
            ("%c", "$SYS/x", "$SYS/x", "$SYS/y"),
        ] {
            for (pattern, username, client_id) in
                [(pattern.to_owned(), None, name), (pattern.replace("%c", "%u"), Some(name), "c")]
            {
                let file = format!("{order}\npattern deny {pattern}\npattern #\npattern $SYS/#");
                let acl = Acl::parse(&file).expect("rules");
                let subject = AclSubject { username, client_id, conditional: &[] };
                for what in ["publish", "read", "subscribe"] {
                    let answers = (ask(&acl, subject, what, denied), ask(&acl, subject, what, allowed));
                    assert_eq!(answers, (Err(AclRefusal::Denied(2)), Ok(())), "{name:?} {what} by {file}");
                }
                let wide = if denied.starts_with('$') { "$SYS/#" } else { "#" };
                assert_eq!(
                    ask(&acl, subject, "subscribe", wide),
                    Err(AclRefusal::Denied(2)),
                    "{name:?} by {file}"
                );
            }
        }
    }
}

#[test]
fn percent_signs_in_a_topic_line_are_text() {
    let acl = Acl::parse("pattern read p/%u\nuser a\ntopic read x/%u/#\ntopic deny x/%u/%c").expect("rules");
    let subject = AclSubject { username: Some("a"), client_id: "c/d", conditional: &[] };
    let answers = ["x/%u/c/d", "x/a/1", "x/%u/%c"].map(|text| ask(&acl, subject, "read", text));
    assert_eq!(answers, [Ok(()), Err(AclRefusal::NotAllowed), Err(AclRefusal::Denied(4))]);
    assert_eq!(acl.names_as_text(), Some(3));
}

const ORDERED: &str = "Order First-Match
user admin
topic readwrite #
pattern read trap/map
pattern denywrite trap/near
pattern disconnect trap/#
pattern eq denyread #
pattern qos 2 denyread slow/#
pattern eq read wide/#
pattern deny wide/#
pattern deny +/secret
pattern readwrite #
pattern read $SYS/#
";

#[test]
fn the_first_match_decides_if_the_file_says_so() {
    let acl = Acl::parse(ORDERED).expect("rules");
    let denied = |line| Err(AclRefusal::Denied(line));
    for (user, what, text, expected) in [
        ("admin", "publish", "a/secret", Ok(())),
        ("admin", "publish", "trap/x", Ok(())),
        ("admin", "subscribe", "#", Ok(())),
        ("bob", "publish", "a/secret", denied(11)),
        ("bob", "publish", "a/x", Ok(())),
        ("bob", "read", "trap/map", Ok(())),
        ("bob", "publish", "trap/near", denied(5)),
        ("bob", "publish", "trap/map", Err(AclRefusal::Disconnected(6))),
        ("bob", "subscribe", "#", Err(AclRefusal::FilterDenied(7))),
        ("bob", "subscribe", "a/+", denied(11)),
        ("bob", "subscribe", "slow/x", Ok(())),
        ("bob", "subscribe", "wide/#", Ok(())),
        ("bob", "subscribe", "wide/x", denied(10)),
        ("bob", "read", "$SYS/x", Ok(())),
        ("bob", "read", "$SYS/secret", denied(11)),
        ("bob", "subscribe", "$SYS/#", denied(11)),
    ] {
        let subject = AclSubject { username: Some(user), client_id: "c", conditional: &[] };
        let conditional = acl.conditional(subject, &[], Some(&ClientConnectionInfo::default()));
        let subject = AclSubject { conditional: &conditional, ..subject };
        assert_eq!(ask(&acl, subject, what, text), expected, "{user} {what} {text}");
        let slow = acl.check_subscribe(subject, &filter("slow/x"), 2, usize::MAX);
        assert_eq!(slow, if user == "admin" { Ok(()) } else { denied(8) });
    }
}

/// A file of Mosquitto means the same here, also if its filters look like conditions.
#[test]
fn filters_of_mosquitto_are_no_conditions() {
    for filter in [
        "from",
        "certificate",
        "qos",
        "retained",
        "unretained",
        "denyread",
        "denywrite",
        "disconnect",
        "from/10.0.0.1 x",
        "superuser",
        "eq",
    ] {
        let acl = Acl::parse(&format!("pattern {filter}\npattern read from {filter}\n")).expect(filter);
        let subject = AclSubject::default();
        for text in [filter.to_owned(), format!("from {filter}")] {
            assert_eq!(acl.check_read(subject, topic(&text)), Ok(()), "{text}");
        }
        assert!(!acl.has_conditions());
    }
}

#[test]
fn a_denial_in_other_words_is_refused() {
    for (line, remedy) in [
        ("topic deny write secret/#", "write one word"),
        ("topic Deny READ secret/#", "write one word"),
        ("topic read deny secret/#", "write one word"),
        ("topic deny retained secret/#", "write conditions before"),
        ("topic denywrite qos 1 secret/#", "write conditions before"),
        ("pattern disconnect from 127.0.0.0/8 secret/#", "write conditions before"),
        ("topic deny \"secret/a\"", "without quotation marks"),
        ("pattern deny secret/${clientid}", "with %c and %u"),
    ] {
        let error = Acl::parse(&format!("topic readwrite #\n{line}")).expect_err(line).to_string();
        assert!(error.starts_with("line 2: ") && error.contains(remedy), "{error}");
    }
    for line in ["topic deny read", "topic deny living room/#", "topic deny \"", "topic read write only/#"] {
        assert!(Acl::parse(line).is_ok(), "{line}");
    }
}

#[test]
fn faults_are_told_with_their_line() {
    let comment = |text: &str| {
        format!(
            "line 1: {text:?}: a comment needs a line of its own, else it would be part of the name or filter"
        )
    };
    let access = |word: &str| {
        format!(
            "line 1: {word:?} is none of read, write, readwrite, deny, denyread, denywrite and disconnect, and no \
             condition; before a filter with blanks, write which of them is meant"
        )
    };
    for (content, expected) in [
        (
            "users bob",
            "line 1: \"users\" is none of user, superuser, client, role, everyone, topic, pattern, deny-wildcards and order, which a line begins with",
        ),
        ("\nuser", "line 2: user wants a name behind it"),
        ("client  ", "line 1: client wants a name behind it"),
        ("user alice # the boss", &comment("alice # the boss")),
        ("client\tgauge-1 \t #", &comment("gauge-1 \t #")),
        ("topic read home/# # all", &comment("home/# # all")),
        ("topic deny home/safe #all", &comment("home/safe #all")),
        ("topic home/# # all", &comment("home/# # all")),
        ("topic raed home/#", &access("raed")),
        ("user alice\npattern Denied home/#", &access("Denied").replace("line 1", "line 2")),
        ("topic deny: home/#", &access("deny:")),
        ("topic Deny", "line 1: a rule is `topic [read|write|readwrite|deny] FILTER`"),
        ("topic read", "line 1: a rule is `topic [read|write|readwrite|deny] FILTER`"),
        ("pattern", "line 1: a rule is `pattern [read|write|readwrite|deny] FILTER`"),
        ("superuser", "line 1: superuser wants a name behind it"),
        (
            "topic from home write x",
            "line 1: from wants an address or a network, such as 10.0.0.0/8, and not \"home\"",
        ),
        ("pattern from 10.0.0.0/8", "line 1: a rule is `pattern [read|write|readwrite|deny] FILTER`"),
        ("topic from 10.0.0.1 from 10.0.0.2 x", "line 1: a rule can have from once: write a rule for each"),
        (
            "topic certificate \"a b write x",
            "line 1: \"\\\"a b write x\": the name has no quotation mark at its end",
        ),
        ("topic qos 3 write x", "line 1: qos wants 0, 1 or 2, or several as in 0,1, and not \"3\""),
        ("topic qos 1 qos 2 write x", "line 1: no publish meets all conditions of this rule"),
        (
            "topic retained readwrite x",
            "line 1: qos is about either publishes or subscriptions, retained and unretained are about publishes: write \
             `write`, `read` or a word for denying behind them",
        ),
        ("topic form 10.0.0.0/8 write x", &access("form")),
        ("#\n#\ntopic read a#", "line 3: \"a#\": a wildcard fills its level of the topic filter"),
        ("topic read #/a", "line 1: \"#/a\": # is the last level of a topic filter"),
        ("order last-match", "line 1: the only order is `order first-match`, and it stands before all rules"),
        (
            "topic a\norder first-match",
            "line 2: the only order is `order first-match`, and it stands before all rules",
        ),
        (
            "pattern eq deny #",
            "line 1: eq is about subscriptions: write `read` or `denyread` behind it, and a filter with a wildcard and \
             without %c and %u",
        ),
    ] {
        assert_eq!(Acl::parse(content).expect_err(content).to_string(), expected);
    }
}

/// The rules as a list that is searched completely.
#[derive(Debug)]
struct Model(Vec<ModelRule>);

#[derive(Clone, Debug)]
struct ModelRule {
    about: RuleClients<&'static str>,
    connections: ConnectionCondition,
    effect: AclRuleEffect,
    actions: TopicActionSet,
    filter: String,
}

impl ModelRule {
    /// Returns the filter with the client's names filled in. `None` if the rule does not apply to the client.
    fn filter(
        &self,
        subject: AclSubject<'_>,
        origin: Option<&ClientConnectionInfo>,
    ) -> Option<AccessRuleFilter> {
        let is_meant = match self.about {
            RuleClients::All => true,
            RuleClients::Anonymous => subject.username.is_none(),
            RuleClients::User(name) => subject.username == Some(name),
            RuleClients::Client(id) => subject.client_id == id,
            RuleClients::Role(_) => unreachable!("the model makes no roles"),
        };
        let ConnectionCondition::With { from, certificate } = &self.connections else { return None };
        let is_met = match origin {
            Some(origin) => {
                from.is_none_or(|from| origin.address.is_some_and(|address| from.contains(&address)))
                    && (certificate.is_none() || *certificate == origin.certificate)
            }
            None => self.effect == AclRuleEffect::Allow || self.connections == ConnectionCondition::ALL,
        };
        let denies = self.effect != AclRuleEffect::Allow;
        let mut filled = self.filter.clone();
        for (place, name) in [("%u", subject.username), ("%c", Some(subject.client_id))] {
            if !self.filter.contains(place) {
                continue;
            }
            let name = name.filter(|name| denies || !name.is_empty() && !name.contains(['/', '+', '#']))?;
            filled = filled.replace(place, if name.contains(['+', '#']) { "\0" } else { name });
        }
        if let Some((before, _)) = filled.split_once('\0') {
            filled = format!("{}#", &before[..before.rfind('/').map_or(0, |at| at + 1)]);
        }
        let is_hidden = !denies && filled.starts_with('$') && !self.filter.starts_with('$');
        let includes_system = denies && self.filter.split('/').next().is_some_and(has_name_placeholders);
        let filter = TopicFilter::parse(&filled).ok()?;
        (is_meant && is_met && !is_hidden).then_some(AccessRuleFilter { filter, includes_system })
    }
}

/// The decisions about a client, without the line that decides.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Decision {
    Allowed,
    Denied,
    Disconnected,
}

impl Model {
    fn decides(
        &self,
        subject: AclSubject<'_>,
        origin: Option<&ClientConnectionInfo>,
        action: TopicActionSet,
        overlaps: impl Fn(&AccessRuleFilter) -> bool,
        covers: impl Fn(&AccessRuleFilter) -> bool,
    ) -> Decision {
        let concerned = self.0.iter().filter(|rule| rule.actions.overlaps(action));
        let concerned: Vec<(AclRuleEffect, AccessRuleFilter)> =
            concerned.filter_map(|rule| Some((rule.effect, rule.filter(subject, origin)?))).collect();
        let covered = |wanted| concerned.iter().any(|(effect, filter)| *effect == wanted && covers(filter));
        if covered(AclRuleEffect::Disconnect) {
            Decision::Disconnected
        } else if concerned.iter().any(|(effect, filter)| *effect != AclRuleEffect::Allow && overlaps(filter))
        {
            Decision::Denied
        } else {
            if covered(AclRuleEffect::Allow) { Decision::Allowed } else { Decision::Denied }
        }
    }
}

fn decision(checked: Result<(), AclRefusal>) -> Decision {
    match checked {
        Ok(()) => Decision::Allowed,
        Err(AclRefusal::Disconnected(_)) => Decision::Disconnected,
        Err(_) => Decision::Denied,
    }
}

/// Generates texts of up to four levels.
fn levels(of: &'static [&'static str], wildcard: bool) -> impl Strategy<Value = String> {
    let last = if wildcard { prop_oneof![3 => Just(""), 1 => Just("/#")].boxed() } else { Just("").boxed() };
    (prop::collection::vec(prop::sample::select(of), 1..4), last)
        .prop_map(|(levels, last)| levels.join("/") + last)
        .prop_map(|text| if text.is_empty() { "#".to_owned() } else { text })
}

fn model() -> impl Strategy<Value = Model> {
    const LITERAL: &[&str] = &["a", "b", "$a", "", "+"];
    const VARIABLE: &[&str] = &["a", "$a", "+", "%c", "%u", "x%c", "$%u"];
    let about = vec![
        RuleClients::Anonymous,
        RuleClients::User("a"),
        RuleClients::User("b"),
        RuleClients::Client("a"),
    ];
    let plain = (prop::sample::select(about), levels(LITERAL, true));
    let pattern = (Just(RuleClients::All), levels(VARIABLE, true));
    // The access and the conditions, which stand before the filter.
    let rest = prop::sample::select(vec![
        "read",
        "write",
        "readwrite",
        "readwrite",
        "deny",
        "deny",
        "denyread",
        "denywrite",
        "disconnect",
    ]);
    let conditions = prop::sample::select(vec![
        "",
        "",
        "",
        "from 10.0.0.0/8 ",
        "from 10.1.0.0/16 ",
        "certificate x ",
        "from 10.0.0.0/8 certificate x ",
    ]);
    let publishes = prop::sample::select(vec!["", "", "qos 0 ", "qos 1,2 retained ", "unretained "]);
    let rule = (prop_oneof![plain, pattern], conditions, publishes, rest);
    let rule = rule.prop_map(|((about, filter), conditions, publishes, access)| {
        let is_about_publishes = matches!(access, "write" | "deny" | "denywrite" | "disconnect");
        let publishes = if is_about_publishes { publishes } else { "" };
        let text = format!("{conditions}{publishes}{access} x");
        let AclTopicPermission { connections, effect, actions, .. } =
            parse_permission("topic", &text).expect("a rule");
        ModelRule { about, connections, effect, actions, filter }
    });
    prop::collection::vec(rule, 0..12).prop_map(Model)
}

fn origin() -> impl Strategy<Value = Option<ClientConnectionInfo>> {
    let address = prop::sample::select(vec!["10.1.0.1", "::ffff:10.2.0.1", "192.0.2.1"]);
    let certificate = prop::option::of(prop::sample::select(vec!["x", "y"]));
    let origin = (address, certificate).prop_map(|(address, certificate)| ClientConnectionInfo {
        address: address.parse::<IpAddr>().ok().map(|address| address.to_canonical()),
        certificate: certificate.map(Into::into),
    });
    prop::option::weighted(0.8, origin)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2000))]

    #[test]
    #[ignore = "slow"]
    fn the_index_decides_as_a_list_of_rules_does(
        model in model(),
        username in prop::option::of(prop::sample::select(vec!["a", "b", "$a", "#", "a/b", "+", ""])),
        client_id in prop::sample::select(vec!["a", "b", "$a", "#", "%c", "a/b", "/", "a+", ""]),
        name in levels(&["a", "b", "$a", "", "xa", "%c"], false),
        wanted in levels(&["a", "b", "$a", "", "xa", "+"], true),
        origin in origin(),
    ) {
        let mut acl = Acl::default();
        for (line, ModelRule { about, connections, effect, actions, filter: text }) in (1..).zip(&model.0) {
            let (connections, filter) = (connections.clone(), filter(text));
            let (about, effect, actions, is_pattern) = (*about, *effect, *actions, *about == RuleClients::All);
            acl.add(&AclRule { line, about, connections, effect, actions, filter, is_pattern, is_exact: false, is_about_wildcards: false });
        }
        let subject = AclSubject { username, client_id, conditional: &[] };
        let conditional = acl.conditional(subject, &[], origin.as_ref());
        let subject = AclSubject { conditional: &conditional, ..subject };
        let decides = |action, overlaps: &dyn Fn(&AccessRuleFilter) -> bool, covers: &dyn Fn(&AccessRuleFilter) -> bool| {
            model.decides(subject, origin.as_ref(), action, overlaps, covers)
        };
        if let Ok(topic) = Topic::new(&name) {
            let matches = |filter: &AccessRuleFilter| filter.matches(topic);
            let read = decision(acl.check_read(subject, topic));
            prop_assert_eq!(read, decides(TopicActionSet::READ, &matches, &matches));
            for publish in TopicActionSet::each_publish() {
                let written = decision(acl.check_publish(subject, topic, publish));
                prop_assert_eq!(written, decides(publish, &matches, &matches));
            }
        }
        let wanted = filter(&wanted);
        let (overlaps, covers) = (|it: &AccessRuleFilter| it.overlaps(&wanted), |it: &AccessRuleFilter| it.covers(&wanted));
        let expected = decides(TopicActionSet::READ, &overlaps, &covers);
        prop_assert_eq!(decision(acl.check_subscribe(subject, &wanted, 0, usize::MAX)), expected);
        // If the whole subscription is allowed, deliveries need no check.
        if let (Decision::Allowed, Ok(topic)) = (expected, Topic::new(&name)) {
            prop_assert!(!wanted.matches(topic) || acl.check_read(subject, topic).is_ok());
        }
    }
}

/// This counts the parts of rules that are looked at, and not time.
#[test]
#[cfg(debug_assertions)]
#[ignore = "slow"]
fn a_decision_looks_at_as_much_among_100000_rules_as_among_ten() {
    let looks = |count: usize| {
        let mut content = "user alice\n".to_owned();
        for i in 0..count / 2 {
            content += &format!("topic readwrite site/{i}/#\ntopic deny site/{i}/secret\n");
        }
        let acl = Acl::parse(&content).expect("rules");
        let subject = AclSubject { username: Some("alice"), client_id: "c", conditional: &[] };
        let questions = [
            ("publish", "site/3/x", true),
            ("publish", "site/3/secret", false),
            ("publish", "elsewhere/3", false),
            ("read", "site/4/x/y/z", true),
            ("subscribe", "site/2/x/#", true),
            ("subscribe", "site/2/#", false),
            ("subscribe", "site/#", false),
            ("subscribe", "site/+/secret", false),
            ("subscribe", "#", false),
        ];
        let looks = questions.map(|(what, text, expected)| {
            let before = acl.looks();
            assert_eq!(ask(&acl, subject, what, text).is_ok(), expected, "{what} {text}");
            acl.looks() - before
        });
        // A wildcard that leads to all rules is followed only up to a limit.
        let wide = acl.check_subscribe(subject, &filter("site/+/x"), 0, 1000);
        assert_eq!(wide, Err(AclRefusal::NotAllowed));
        looks
    };
    let (few, many) = (looks(10), looks(100_000));
    assert_eq!(few, many);
    assert!(few.iter().all(|&looks| looks < 20), "{few:?}");
}

#[test]
fn a_role_has_its_rules_for_its_users_only() {
    let acl =
        Acl::parse("role device\ntopic write up/%u\nROLE Audit\ntopic deny up/#\neveryone\ntopic write news")
            .expect("rules");
    let may_publish = |roles: &[SmolStr], topic| {
        let subject = AclSubject { username: Some("u"), client_id: "c", conditional: &[] };
        let conditional = acl.conditional(subject, roles, None);
        let subject = AclSubject { conditional: &conditional, ..subject };
        acl.check_publish(subject, Topic::new(topic).expect("a topic"), TopicActionSet::PUBLISH).is_ok()
    };
    let roles = ["device".into(), "Audit".into()];
    assert_eq!([0, 1, 2].map(|count| may_publish(&roles[..count], "up/u")), [false, true, false]);
    assert!(!may_publish(&roles[..1], "up/other") && may_publish(&[], "news"));
    assert_eq!(
        Acl::parse("role device\npattern write %u").expect_err("it would be for all").fault,
        AclLineError::PatternInRole
    );
}
