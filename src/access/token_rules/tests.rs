use proptest::prelude::*;
use serde_json::json;

use super::*;
use crate::acl::Acl;
use crate::identity::{GrantedPermissions, Identity};
use crate::rules::ClientAccessRules;

const SUBJECT: AclSubject<'static> = AclSubject { username: Some("u"), client_id: "c", conditional: &[] };

fn identity(claim: &Value) -> Identity {
    let rules = AclClaimRules::parse(claim.clone(), SUBJECT).unwrap_or_else(|| panic!("{claim}"));
    Identity::with_grant(
        Some("u".into()),
        GrantedPermissions { rules: Some(rules), ..GrantedPermissions::default() },
    )
}

/// Answers `publish QOS TOPIC`, `retain QOS TOPIC`, `subscribe QOS FILTER` or `receive QOS FILTER TOPIC`.
fn ask(file: &str, claim: &Value, question: &str) -> Result<(), AclRefusal> {
    let (acl, identity) = (Acl::parse(file).expect("rules"), identity(claim));
    let rules = ClientAccessRules::of(Some(&acl), &identity).expect("rules");
    let words: Vec<&str> = question.split(' ').collect();
    let (qos, filter) = (words[1].parse().expect("a QoS"), TopicFilter::parse(words[2]).expect("a filter"));
    let topic = |at: usize| Topic::new(words[at]).expect("a topic");
    match words[0] {
        "subscribe" => rules.check_subscribe("c", &filter, qos, usize::MAX),
        "receive" => rules.check_delivery("c", topic(3), &filter, qos),
        word => rules.check_publish("c", topic(2), TopicActionSet::publish(qos, word == "retain")),
    }
}

#[track_caller]
fn assert_decides(file: &str, claim: &Value, allowed: &[&str], denied: &[&str]) {
    for question in allowed {
        assert_eq!(ask(file, claim, question), Ok(()), "{question} by {claim}");
    }
    for question in denied {
        assert!(ask(file, claim, question).is_err(), "{question} by {claim}");
    }
}

fn rule(permission: &str, action: &str, topic: &str) -> Value {
    json!({"permission": permission, "action": action, "topic": topic})
}

#[test]
fn lists_allow_only_what_they_name() {
    let file = "pattern readwrite #\npattern read $SYS/#\npattern deny both/secret";
    assert_decides(
        file,
        &json!({"pub": ["up"], "sub": ["down"], "all": ["both/#"]}),
        &["publish 0 up", "subscribe 0 down", "publish 0 both/x", "receive 0 # down"],
        &[
            "publish 0 down",
            "subscribe 0 up",
            "receive 0 # up",
            "subscribe 0 $SYS/#",
            "publish 0 both/secret",
        ],
    );
    for claim in [json!({}), json!({"pub": []}), json!({"pub": null}), json!({"sub": ["x"]})] {
        assert_eq!(ask(file, &claim, "publish 0 x"), Err(AclRefusal::NotListed), "{claim}");
    }
    // The other forms leave the rest to the ACL file.
    for claim in [json!([]), json!(["read a"]), json!([rule("allow", "all", "a")])] {
        assert_decides(file, &claim, &["publish 0 x", "subscribe 0 x"], &[]);
    }
}

#[test]
fn a_rule_that_is_not_understood_refuses_all() {
    let with = |name: &str, value: Value| {
        let mut rule = rule("deny", "all", "a");
        rule[name] = value;
        json!([rule])
    };
    for claim in [
        json!([{"permission": "deny", "action": "all"}]),
        with("topic", json!(null)),
        with("topic", json!(["a"])),
        with("topic", json!("")),
        with("topic", json!("eq a#")),
        with("topic", json!("a/${zone}")),
        with("topic", json!("a/${clientid")),
        with("topics", json!(["b"])),
        with("permission", json!({"deny": null})),
        with("action", json!("read")),
        with("qos", json!([1, 3])),
        with("qos", json!("")),
        with("qos", json!([])),
        json!([{"permission": "deny", "action": "all", "topic": "eq  a"}]),
        with("qos", json!(1.5)),
        with("retain", json!("yes")),
        with("ipaddr", json!("10.0.0.0/8")),
        json!([["a"], ["b"]]),
        json!([["deny", "all", "a", [], null, null]]),
        json!({"pub": "a"}),
        json!({"pub": [1]}),
        json!("a"),
    ] {
        assert_eq!(AclClaimRules::parse(claim.clone(), SUBJECT), None, "{claim}");
    }
}

#[test]
fn no_name_gets_round_a_denial() {
    for claim in [json!(["deny %u/%c/#", "#"]), json!([rule("deny", "all", "${username}/${clientid}/#")])] {
        for name in ["a/b", "+", "#", "a#", ""] {
            for subject in
                [AclSubject { client_id: name, ..SUBJECT }, AclSubject { username: Some(name), ..SUBJECT }]
            {
                assert_eq!(AclClaimRules::parse(claim.clone(), subject), None, "{subject:?} {claim}");
            }
        }
        for username in [None, Some("$SYS")] {
            assert_eq!(
                AclClaimRules::parse(claim.clone(), AclSubject { username, ..SUBJECT }),
                None,
                "{claim}"
            );
        }
    }
}

#[test]
fn eq_means_this_very_filter() {
    for claim in [json!([rule("allow", "all", "eq t/#")]), json!({"all": ["eq t/#"]}), json!(["eq read t/#"])]
    {
        assert_decides(
            "pattern deny t/secret/x",
            &claim,
            &["receive 0 t/# t/x"],
            &[
                "publish 0 t/x",
                "subscribe 0 t/x",
                "subscribe 0 t/+",
                "receive 0 # t/x",
                "receive 0 t/# t/secret/x",
            ],
        );
        assert_decides("", &claim, &["subscribe 0 t/#"], &[]);
    }
    let claim = json!([rule("deny", "all", "a"), rule("deny", "all", "eq #"), rule("allow", "all", "#")]);
    assert_decides("", &claim, &["publish 0 x", "subscribe 0 x/#", "receive 0 +/# x"], &["receive 0 # x"]);
    assert_eq!(ask("pattern deny b", &claim, "subscribe 0 #"), Err(AclRefusal::FilterDeniedByToken));
    let claim = json!({"pub": ["eq a/${clientid}"]});
    assert_decides("", &claim, &["publish 0 a/${clientid}"], &["publish 0 a/c"]);
    // To EMQX, the `+` of the denial matches the `#` of the subscription.
    let claim = json!([rule("deny", "sub", "t/+"), rule("allow", "sub", "eq t/#")]);
    assert_decides("", &claim, &[], &["receive 0 t/# t/x/y"]);
}

#[test]
fn qos_is_a_condition_on_publishes_and_subscriptions() {
    for qos in [json!([0, 1]), json!(["0", 1]), json!("0,1")] {
        assert_decides(
            "",
            &json!([{"permission": "allow", "action": "all", "topic": "a/#", "qos": qos}]),
            &["publish 0 a", "retain 1 a", "subscribe 1 a/#", "receive 0 # a"],
            &["publish 2 a", "subscribe 2 a/#", "receive 2 a a"],
        );
    }
    for qos in [json!(2), json!("2")] {
        assert_decides(
            "pattern #",
            &json!([{"permission": "deny", "action": "subscribe", "topic": "a", "qos": qos}]),
            &["publish 2 a", "subscribe 1 a"],
            &["subscribe 2 a", "receive 2 # a"],
        );
    }
}

#[test]
fn retain_is_a_condition_on_publishes() {
    for (values, live, retained) in [
        (json!([true, "true", 1, "1"]), false, true),
        (json!([false, "false", 0, "0"]), true, false),
        (json!(["all", null]), true, true),
    ] {
        for retain in values.as_array().expect("a list") {
            let claim = json!([{"permission": "allow", "action": "all", "topic": "a", "retain": retain}]);
            let answers =
                ["publish 1 a", "retain 1 a", "subscribe 1 a"].map(|it| ask("", &claim, it).is_ok());
            assert_eq!(answers, [live, retained, true], "{claim}");
        }
    }
}

#[test]
fn a_denial_of_emqx_also_holds_for_system_topics() {
    let denied = ["subscribe 0 $SYS/#", "receive 0 $SYS/# $SYS/x"];
    assert_decides("pattern read $SYS/#", &json!([rule("deny", "all", "#")]), &[], &denied);
    assert_decides("", &json!([rule("allow", "all", "#")]), &[], &denied);
}

#[test]
fn a_percent_sign_in_a_rule_of_emqx_allows_no_name() {
    assert_decides("", &json!({"pub": ["a/%c"]}), &["publish 0 a/%c"], &["publish 0 a/c"]);
    let claim = json!([rule("deny", "all", "a/%c")]);
    assert_decides("pattern #", &claim, &["publish 0 a/d"], &["publish 0 a/%c", "publish 0 a/c"]);
}

const FILTERS: [&str; 12] = ["#", "+", "a", "b", "a/#", "a/+", "+/a", "a/b", "+/+", "a/b/#", "$s/#", "+/#"];
const TOPICS: [&str; 8] = ["a", "b", "a/a", "a/b", "b/a", "a/b/c", "$s/a", "c"];

fn random_rule() -> impl Strategy<Value = Value> {
    let pick = |words: &'static [&'static str]| prop::sample::select(words);
    let parts = (pick(&["allow", "deny"]), pick(&["sub", "pub", "all"]), pick(&["0,1,2", "0", "1,2"]));
    (parts, pick(&["", "", "eq "]), pick(&FILTERS)).prop_map(|((permission, action, qos), eq, filter)| {
        json!({"permission": permission, "action": action, "qos": qos, "topic": format!("{eq}{filter}")})
    })
}

proptest! {
    /// The messages of a subscription that is allowed as a whole are not checked any more.
    #[test]
    #[ignore = "slow"]
    fn a_subscription_that_is_allowed_brings_only_what_may_be_read(
        rules in prop::collection::vec(random_rule(), 0..6),
        file in prop::sample::select(&["", "pattern #\npattern $s/#", "pattern deny a/b"][..]),
        qos in 0..3,
    ) {
        let claim = Value::Array(rules);
        for wanted in FILTERS.into_iter().filter(|it| ask(file, &claim, &format!("subscribe {qos} {it}")).is_ok()) {
            let filter = TopicFilter::parse(wanted).expect("a filter");
            for topic in TOPICS.into_iter().filter(|it| filter.matches(Topic::new(it).expect("a topic"))) {
                prop_assert_eq!(ask(file, &claim, &format!("receive {qos} {wanted} {topic}")), Ok(()));
            }
        }
    }
}
