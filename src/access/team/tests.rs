use std::time::{Duration, Instant};

use super::*;

const HASH: &str = "$argon2id$v=19$m=8,t=1,p=1$c29tZXNhbHQxMjM$FHbg11hZxV5vd6C5JDpfFg";
const VIEWER: OperatorRights = OperatorRights { role: Role::Viewer, payloads: false };
const ADMIN: OperatorRights = OperatorRights { role: Role::Admin, payloads: false };

fn show(team: &OperatorsAndAuditLog, entries: &[TeamEntry]) {
    entries.iter().for_each(|(key, value)| _ = team.show(key, value, Stamp::at_ms(1)));
}

fn add(team: &OperatorsAndAuditLog, name: &str, rights: OperatorRights) -> (String, Vec<TeamEntry>) {
    let (token, entries) = team.operators.add(name, (rights, Some(HASH.to_owned())), true, 1).unwrap();
    show(team, &entries);
    (token, entries)
}

fn login(team: &OperatorsAndAuditLog, name: &str, id: u64) -> String {
    team.operators.prepare_login(name, 1000, id).1.expect("a password")
}

fn request(kind: AuditKind, at_ms: u64, address: &str) -> AuditEntry {
    AuditEntry {
        id: AuditEntry::id_at(at_ms, kind as u64),
        at_ms,
        kind,
        operator: "ada".to_owned(),
        address: address.to_owned(),
        node: "n1@h".to_owned(),
        action: "ban".to_owned(),
        subject: format!("client/{at_ms}"),
        result: AuditResult::Done,
        status: Some(200),
        count: 1,
    }
}

#[test]
fn only_the_whole_token_of_the_present_operator_counts() {
    let team = OperatorsAndAuditLog::default();
    let (token, _) = add(&team, "Ada@Example.org", VIEWER);
    assert_eq!(team.operators.with_token(&token).unwrap().name, "ada@example.org");
    assert_eq!(team.operators.with_token(&token[..token.len() - 1]), None);
    assert_eq!(
        team.operators.add("ada@example.org", (ADMIN, None), false, 1),
        Err(OperatorChangeError::Exists)
    );
    let (next, _) = add(&team, "ada@example.org", ADMIN);
    assert_eq!(team.operators.with_token(&token), None);
    assert_eq!(team.operators.with_token(&next).unwrap().rights, ADMIN);
    for name in ["", "a\nb", "(local)", &next, &"a".repeat(201)] {
        assert_eq!(
            team.operators.add(name, (ADMIN, None), false, 1),
            Err(OperatorChangeError::Name),
            "{name}"
        );
    }
}

#[test]
fn a_removal_beats_a_later_change_on_the_other_side_of_a_partition() {
    let (one, other) = (OperatorsAndAuditLog::default(), OperatorsAndAuditLog::default());
    show(&other, &add(&one, "ada", VIEWER).1);
    let removal = one.operators.remove("ada").unwrap();
    show(&one, &removal);
    let (token, change) = add(&other, "ada", ADMIN);
    show(&one, &change);
    // Of the removal, only its own key is not replaced by the later change.
    show(&other, &removal[..1]);
    for team in [&one, &other] {
        assert_eq!((team.operators.with_token(&token), team.operators.list()), (None, Vec::new()));
        assert_eq!(team.surplus().len(), 1, "the void record goes");
    }
    let (token, again) = add(&one, "ada", VIEWER);
    show(&other, &again);
    assert!(
        other.operators.with_token(&token).is_some(),
        "a node that has the removal can use the name again"
    );
}

#[test]
fn a_login_holds_on_any_node_until_it_ends() {
    let (one, other) = (OperatorsAndAuditLog::default(), OperatorsAndAuditLog::default());
    show(&other, &add(&one, "ada", VIEWER).1);
    show(&other, &add(&one, "bob", ADMIN).1);
    let (first, second) = (login(&one, "ada", 1), login(&one, "ada", 2));
    let holds = |text: &str, now_ms| other.operators.find_by_active_login(text, now_ms).is_some();
    assert!(holds(&first, 1000) && !holds(&first, 1000 + OPERATOR_LOGIN_TTL_MS));
    assert!(!holds(&first.replacen("ada", "bob", 1), 1000));
    show(&other, &[Operators::log_out(&other.operators.find_by_active_login(&first, 1000).unwrap().1)]);
    assert!(!holds(&first, 1000) && holds(&second, 1000));
    show(&other, &[one.operators.set_password("ada", HASH.to_owned()).unwrap()]);
    assert!(!holds(&second, 1000), "a new password ends all logins");
    assert!(one.operators.prepare_login("(decoy)", 1000, 1).1.is_none());
}

#[test]
fn a_backup_has_tokens_and_passwords_but_no_logins_and_undoes_no_removal() {
    let (team, other) = (OperatorsAndAuditLog::default(), OperatorsAndAuditLog::default());
    let (token, _) = add(&team, "ada", VIEWER);
    let key = format!("{OPERATOR_KEY_PREFIX}ada");
    let value = team.operators.backup_json_of(&key).unwrap();
    show(&other, &other.operators.restore(&key, &value).unwrap().unwrap());
    assert!(other.operators.with_token(&token).unwrap().has_password);
    assert_eq!(other.operators.find_by_active_login(&login(&team, "ada", 1), 1000), None);
    show(&team, &team.operators.remove("ada").unwrap());
    assert_eq!(team.operators.restore(&key, &value), Some(Ok(Vec::new())));
}

#[test]
fn failed_logins_displace_only_each_other() {
    let team = OperatorsAndAuditLog::default();
    show(
        &team,
        &[request(AuditKind::Change, 1, "a").encoded(), request(AuditKind::Refusal, 2, "a").encoded()],
    );
    (3..1005).for_each(|at_ms| show(&team, &[request(AuditKind::Unauthenticated, at_ms, "b").encoded()]));
    let surplus: Vec<String> = team.surplus().into_iter().map(|(key, _)| key).collect();
    assert_eq!(surplus, [3, 4].map(|at_ms| request(AuditKind::Unauthenticated, at_ms, "b").encoded().0));
    let times = |filter, before: Option<&str>| -> Vec<u64> {
        team.audit.latest(&filter, before, 3).iter().map(|entry| entry.at_ms).collect()
    };
    assert_eq!(times(AuditFilter::default(), None), [1004, 1003, 1002]);
    assert_eq!(times(AuditFilter::default(), Some(&AuditEntry::id_at(4, 0))), [3, 2, 1]);
    assert_eq!(times(AuditFilter { kind: Some(AuditKind::Change), ..AuditFilter::default() }, None), [1]);
    let filter =
        AuditFilter { text: Some("CLIENT/100".into()), until_ms: Some(1000), ..AuditFilter::default() };
    assert_eq!(times(filter, None), [1000, 100]);
}

#[test]
fn a_flood_is_counted_in_few_entries_and_changes_are_never_summed_up() {
    let (mut throttle, now) = (AuditThrottle::default(), Instant::now());
    let mut written = Vec::new();
    for number in 0..10_000 {
        written.extend(
            throttle.handle_entry(request(AuditKind::Unauthenticated, number, &number.to_string()), now),
        );
        assert!(throttle.handle_entry(request(AuditKind::Change, number, "a"), now).is_some());
    }
    assert_eq!(throttle.poll_summary_entries(now + Duration::from_secs(9)), []);
    written.extend(throttle.poll_summary_entries(now + Duration::from_secs(10)));
    assert_eq!((written.len(), written.iter().map(|entry| entry.count).sum::<u64>()), (71, 10_000));
    assert_eq!(written[70].address, "(various)");
}

#[test]
fn with_a_mapping_a_group_called_admin_is_no_role() {
    let team = OperatorsAndAuditLog::default();
    add(&team, "ada", VIEWER);
    let rights = |sign_on: &SingleSignOnConfig, groups: &[&str]| {
        sign_on.rights("bob", Some(groups.iter().map(|&it| it.to_owned()).collect()), &team.operators)
    };
    let plain = SingleSignOnConfig::default();
    assert_eq!(rights(&plain, &["staff", "Admin", "viewer"]), Some(ADMIN));
    assert_eq!(rights(&plain, &["payloads"]), None);
    let roles = ["cn=staff=viewer", "support=payloads"].map(|it| it.parse().unwrap()).into();
    let mapped = SingleSignOnConfig { roles, ..SingleSignOnConfig::default() };
    assert_eq!(rights(&mapped, &["admin"]), None);
    assert_eq!(rights(&mapped, &["cn=staff", "support"]), Some(OperatorRights { payloads: true, ..VIEWER }));
    assert_eq!(["ADA", "bob"].map(|name| plain.rights(name, None, &team.operators)), [Some(VIEWER), None]);
}

#[test]
fn a_removed_operator_has_no_rights_by_its_groups() {
    let (team, sign_on) = (OperatorsAndAuditLog::default(), SingleSignOnConfig::default());
    let rights = |name| sign_on.rights(name, Some(vec!["admin".to_owned()]), &team.operators);
    add(&team, "ada", VIEWER);
    show(&team, &team.operators.remove("ada").unwrap());
    assert_eq!((rights("Ada"), rights("bob")), (None, Some(ADMIN)));
    add(&team, "ada", VIEWER);
    assert_eq!(rights("Ada"), Some(ADMIN));
}

#[test]
fn any_name_of_a_provider_has_a_token_and_a_login() {
    for name in ["auth0|123", "o'neil@example.org", r"corp\ann", "a b/c~d;e:f%41", "jürgen"] {
        let team = OperatorsAndAuditLog::default();
        let (token, _) = add(&team, name, VIEWER);
        assert_eq!(team.operators.with_token(&token).unwrap().name, name);
        assert_eq!(team.operators.find_by_active_login(&login(&team, name, 1), 1000).unwrap().0.name, name);
    }
}

#[test]
fn a_distinguished_name_is_one_group() {
    let items = [
        "ops=admin",
        "CN=admin,DC=example=viewer",
        r"cn=Doe\, J,ou=x=payloads",
        "typo=admn",
        "cn=staff=viewer",
        "c=viewer",
    ];
    assert_eq!(RoleMapping::split_list(&items.join(", ")), items);
}
