mod model;

use rumormq_access::acl::Acl;

use super::*;

/// Returns the rules of the ACL file, and the lines and kinds of the notes.
fn convert(text: &str, profile: Option<EmqxSecurityProfile>) -> (String, String) {
    let EmqxAclTranslation { acl, notes } = translate_emqx_acl(text, profile).expect("rules");
    Acl::parse(&acl).expect("an ACL file");
    let lines: Vec<&str> = acl.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).collect();
    assert_eq!(lines[0], "order first-match");
    let notes = notes.0.iter().flat_map(|(loss, lines)| {
        let kind: String = format!("{loss:?}").chars().take_while(char::is_ascii_alphabetic).collect();
        lines.iter().map(move |line| format!("{line} {kind}"))
    });
    (lines[1..].join("|"), notes.collect::<Vec<_>>().join("|"))
}

#[test]
fn the_last_rule_may_depend_on_the_security_profile() {
    let text = r##"%% Example
{allow, {username, {re, "^monitor$"}}, subscribe, ["$SYS/#"]}.
{deny, all, subscribe, ["$SYS/#", {eq, "#"}, {eq, "+/#"}]}.
{allow, {security_profile, legacy}}.
"##;
    let rules = "user monitor|topic read $SYS/#|pattern denyread $SYS/#|pattern eq denyread #|pattern eq denyread +/#";
    for (profile, last, notes) in [
        (Some(EmqxSecurityProfile::Legacy), "|pattern readwrite #", "4 System"),
        (Some(EmqxSecurityProfile::Hardened), "", "4 NoMatch"),
        (None, "", "4 Profile|4 NoMatch"),
    ] {
        assert_eq!(convert(text, profile), (format!("{rules}{last}"), notes.to_owned()), "{profile:?}");
    }
}

#[test]
fn each_kind_of_rule_has_its_counterpart_or_a_note() {
    for (text, expected, notes) in [
        (r##"{allow, {client, "c"}, pubsub, ["a/${clientid}"]}."##, "client c|topic readwrite a/c", ""),
        (r##"{allow, all, publish, ["a/${clientid}/${username}"]}."##, "pattern write a/%c/%u", "1 Names"),
        (
            r##"{allow, {'or', [{user, "a"}, {clientid, "b"}]}, subscribe, ["x"]}."##,
            "user a|topic read x|client b|topic read x",
            "",
        ),
        (
            r##"{allow, all, {all, [{qos, [1, 0]}, {retain, true}]}, ["x"]}."##,
            "pattern qos 0,1 read x|pattern qos 0,1 retained write x",
            "",
        ),
        (
            r##"{allow, {'and', [{user, "a"}, {ipaddrs, ["10.0.0.0/8", "::1"]}]}, all, ["x"]}."##,
            "user a|topic from 10.0.0.0/8 readwrite x|user a|topic from ::1/128 readwrite x",
            "",
        ),
        (r##"{allow, {'and', [{user, "a"}, {user, "b"}]}, all, ["x"]}."##, "", ""),
        (r##"{allow, all, publish, ["${cn}/x"]}."##, "", "1 LeftOut"),
        (r##"{allow, all, subscribe, ["a/+"]}."##, "pattern read a/+", "1 SingleLevel"),
        // eq
        (r##"{allow, all, all, ["eq t/#", {eq, "t/x"}]}."##, "pattern eq read t/#|pattern readwrite t/x", ""),
        (r##"{allow, {user, "a"}, publish, ["eq t/#"]}."##, "", ""),
        (r##"{allow, {user, "a"}, all, ["eq ${username}"]}."##, "user a|topic readwrite ${username}", ""),
        // All topics, and exceptions before a denial.
        (r##"{deny, {username, "guest"}, all, all}."##, "user guest|topic deny #", ""),
        (
            r##"{allow, {user, "admin"}, all, ["x"]}. {deny, all, all, ["x"]}."##,
            "user admin|topic readwrite x|pattern deny x",
            "",
        ),
        (r##"{deny, all}. {allow, all}."##, "", ""),
        (
            r##"{deny, all, subscribe, ["a/b"]}. {allow, all, all, ["a/#"]}."##,
            "pattern denyread a/b|pattern readwrite a/#",
            "1 Withheld",
        ),
        // A bad part takes nothing else with it.
        (r##"{deny, all, all, ["a#", "b"]}."##, "pattern deny b", "1 Invalid"),
        (r##"{allow, all, all, [7, "b"]}."##, "pattern readwrite b", "1 Unknown"),
        (r##"{deny, {user, "a"}, publish, "b"}."##, "user a|topic denywrite #", "1 Unknown"),
        (r##"{deny, all, {publish, [{qos, 3}]}, ["x"]}."##, "pattern deny x", "1 Unknown"),
        (r##"{allow, all, {publish, [{qos, 3}]}, ["x"]}."##, "", "1 Unknown"),
        (r##"{deny, {user, "a"}}. {allow, all}."##, "", "1 Unknown"),
        // A percent sign is text.
        (r##"{allow, all, all, ["a/%c"]}."##, "", "1 LeftOut"),
        (r##"{deny, all, all, ["a/%c"]}."##, "pattern deny a/#", "1 Widened"),
        (r##"{allow, {user, "a"}, all, ["a/%u"]}."##, "user a|topic readwrite a/%u", ""),
        // A denial that no line can express denies more.
        (r##"{deny, {username, {re, "^a"}}, publish, ["x/#"]}."##, "pattern denywrite x/#", "1 Widened"),
        (r##"{deny, {user, "a"}, all, ["x/${clientid}"]}."##, "user a|topic deny x/#", "1 Widened"),
        // Names and filters cannot add lines, and lose no blanks.
        ("{allow, {user, \"a\nsuperuser b\"}, all, [\"x\"]}.", "", "1 LeftOut"),
        ("{allow, all, all, [\"x\nsuperuser b\"]}.", "", "1 LeftOut"),
        (r##"{allow, {user, "a "}, all, ["x"]}."##, "", "1 LeftOut"),
        (r##"{deny, all, all, ["x/y "]}."##, "pattern deny x/#", "1 Widened"),
    ] {
        let converted = convert(&format!("{text} {{deny, all}}."), None);
        assert_eq!(converted, (expected.to_owned(), notes.to_owned()), "{text}");
    }
}

#[test]
fn a_file_that_cannot_be_converted_is_refused() {
    let fault = |text: &str| translate_emqx_acl(text, None).expect_err("no rules").to_string();
    assert_eq!(fault("{allow, all}.\n{Deny, all}."), "line 2: a rule begins with {allow, or {deny,");
    let (users, topic) = (["{user, \"a\"}"; 2300].join(","), "t".repeat(60_000));
    let huge = format!("{{allow, {{'or', [{users}]}}, all, [\"${{zone}}{topic}\"]}}.");
    assert_eq!(fault(&huge), "line 1: the rules need more than the 128 MiB of an ACL file");
}

#[test]
fn a_note_stands_once_for_all_its_lines() {
    let notes = translate_emqx_acl(&"{allow, all}.\n".repeat(13), None).expect("rules").notes.texts();
    assert!(matches!(&notes[..], [(1, text)] if text.ends_with("10, 11 and 2 more)")), "{notes:?}");
}
