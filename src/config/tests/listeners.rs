//! Tests of the tables `[[listener]]`.

use super::*;

const HASH: &str = "$argon2id$v=19$m=8,t=1,p=1$c29tZXNhbHQxMjM$FHbg11hZxV5vd6C5JDpfFg";

fn read(content: &str) -> Result<Config, String> {
    let file = TempFile::new(&format!("{:?}.toml", std::thread::current().id()), content);
    resolve(&[], &[], Some(&file.0))
        .map_err(|errors| errors.to_string().replace(&*file.0.display().to_string(), "FILE"))
}

fn table(name: &str, protocol: &str, address: &str, rest: &str) -> String {
    format!("[[listener]]\nname = \"{name}\"\nprotocol = \"{protocol}\"\naddress = \"{address}\"\n{rest}\n")
}

fn names(config: &Config) -> Vec<String> {
    // Programs of the first release use these types.
    let listeners: Vec<(&'static str, SocketAddr)> = config.client_listeners().collect();
    listeners.iter().map(|(name, address)| format!("{name} {address}")).collect()
}

#[test]
fn tables_are_listeners_beside_the_settings() {
    let tables = table("a", "mqtt", "127.0.0.1:2000", "") + &table("b", "ws", "127.0.0.1:2001", "");
    let config = read(&format!("[listen]\nws = \"127.0.0.1:8083\"\n{tables}")).unwrap();
    assert_eq!(
        names(&config),
        ["mqtt 127.0.0.1:1883", "ws 127.0.0.1:8083", "a 127.0.0.1:2000", "b 127.0.0.1:2001"]
    );
}

#[test]
fn a_table_may_take_the_place_of_the_default_listener() {
    let open = "allow_anonymous = true";
    let by_port = read(&(table("a", "mqtt", "0.0.0.0:1883", open) + "\n[cluster]\n")).unwrap();
    assert_eq!(names(&by_port), ["a 0.0.0.0:1883"]);
    let by_name = read(&table("mqtt", "mqtt", "127.0.0.1:2000", "")).unwrap();
    assert_eq!(names(&by_name), ["mqtt 127.0.0.1:2000"]);
    let elsewhere = read(&table("a", "mqtt", "127.0.0.2:1883", "")).unwrap();
    assert_eq!(names(&elsewhere), ["mqtt 127.0.0.1:1883", "a 127.0.0.2:1883"]);
    // A listener that the operator has asked for stays.
    let asked_for = "[listen]\nmqtt = \"127.0.0.1:1884\"\n".to_owned();
    let error = read(&(asked_for + &table("a", "mqtt", "0.0.0.0:1884", open))).unwrap_err();
    assert_eq!(
        error,
        "FILE:3:1: [[listener]] number 1: 0.0.0.0:1884 is taken by the listener mqtt (127.0.0.1:1884): give one of them \
         another port"
    );
}

#[test]
fn a_listener_has_its_own_values_and_otherwise_those_of_the_node() {
    let users = TempFile::new("listener-users", &format!("alice:{HASH}"));
    let rules = TempFile::new("listener-rules", "topic a");
    let node = format!(
        "[access]\npassword_file = \"{}\"\n[limits]\nmax_packet_size = 2048\nmax_subscriptions = 7\n",
        users.0.display()
    );
    let own = format!(
        "authenticators = []\nacl_file = \"{}\"\nmax_packet_size = \"4KiB\"\nmax_connections = 5",
        rules.0.display()
    );
    let config = read(&(node + &table("a", "mqtt", "127.0.0.1:2000", &own))).unwrap();
    let [of_node, own] = &config.listeners_with_settings()[..] else { panic!("two listeners") };
    let limits = |listener: &ClientListener| {
        let limits = &listener.config.limits;
        (limits.max_packet_size, limits.max_subscriptions, limits.max_connections)
    };
    assert_eq!((limits(of_node), limits(own)), ((2048, 7, 1_000_000), (4096, 7, 5)));
    let access = |listener: &ClientListener| {
        (listener.config.password_file.is_some(), listener.config.acl_file.is_some())
    };
    assert_eq!((access(of_node), access(own)), ((true, false), (false, true)));
}

#[test]
fn mistakes_in_a_table_are_told_with_their_place() {
    let with = |rest: &str| table("a", "mqtt", "127.0.0.1:2000", rest);
    for (content, expected) in [
        (
            "[[listener]]\nprotocol = \"mqtt\"\n".to_owned(),
            "1:1: [[listener]] number 1: name is missing, such as name = \"sensors\"",
        ),
        (
            table("a b", "mqtt", "127.0.0.1:2000", ""),
            "2:8: [[listener]] number 1: name \"a b\" is not 1 to 64 letters, digits, -, _ and .",
        ),
        (
            table("a", "tcp", "127.0.0.1:2000", ""),
            "3:12: [[listener]] number 1: protocol \"tcp\" is not one of mqtt, mqtts, ws, wss",
        ),
        (
            table("a", "mqtt", "2000", ""),
            "4:11: [[listener]] number 1: address: \"2000\" is not an address with a port, such as 127.0.0.1:1883, 0.0.0.0:1883 or [::]:1883",
        ),
        (
            with("max_conections = 1"),
            "5:1: [[listener]] max_conections is not a setting; did you mean [[listener]] max_connections?",
        ),
        (
            with("separate_client_ids = \"maybe\""),
            "5:23: [[listener]] number 1: separate_client_ids: \"maybe\" is not true or false",
        ),
        (
            with("mountpoint = \"t\""),
            "5:14: [[listener]] number 1: mountpoint: \"t\" does not end with a slash: write \"t/\"",
        ),
        (
            with("max_connections = \"few\""),
            "5:19: [[listener]] number 1: max_connections: \"few\" is not a whole number, such as 1000",
        ),
        (
            with("acl_file = \"/nowhere\""),
            "5:12: [[listener]] number 1: acl_file: cannot read /nowhere: No such file or directory (os error 2)",
        ),
        (
            with("tls_key_file = \"k\""),
            "1:1: [[listener]] number 1: tls_key_file has no effect without TLS: write protocol = \"mqtts\", or remove it",
        ),
        (
            with("authenticators = [\"jwt\"]"),
            "1:1: [[listener]] number 1: authenticators: jwt knows nobody without jwt_key_file: set it in [access]",
        ),
        (
            table("http", "mqtt", "127.0.0.1:2000", ""),
            "1:1: [[listener]] number 1: \"http\" is the name of something else: give the listener another name",
        ),
        (
            table("a", "mqtts", "127.0.0.1:2000", "tls_key_file = \"k\""),
            "1:1: [[listener]] number 1: a needs a certificate and its key: give --tls-certificate-file FILE",
        ),
        (
            with("") + &with(""),
            "6:1: [[listener]] number 2: two listeners are called \"a\": give each a name of its own",
        ),
    ] {
        assert_eq!(read(&content).unwrap_err(), format!("FILE:{expected}"), "{content}");
    }
    let many: String =
        (0..33).map(|number| table(&format!("l{number}"), "mqtt", "127.0.0.1:0", "")).collect();
    assert_eq!(
        read(&many).unwrap_err(),
        "FILE:161:1: [[listener]] number 33: there are 33 tables, and 32 at most"
    );
}

#[test]
fn each_listener_that_others_reach_has_to_know_its_clients() {
    let error = |rest: &str| read(&table("a", "mqtts", "10.0.0.5:2000", rest)).map(drop);
    let tls = "tls_certificate_file = \"c\"\ntls_key_file = \"k\"\n";
    let open = error(tls).unwrap_err();
    assert!(
        open.starts_with(
            "FILE:1:1: [[listener]] number 1: a 10.0.0.5:2000 can be reached from other machines"
        ),
        "{open}"
    );
    assert_eq!(error(&format!("{tls}allow_anonymous = true")), Ok(()));
    assert_eq!(error(&format!("{tls}tls_client_ca_file = \"ca\"")), Ok(()));
    let users = TempFile::new("users-of-listener", &format!("alice:{HASH}"));
    let node = format!("[access]\npassword_file = \"{}\"\n", users.0.display());
    let with_users =
        |rest: &str| read(&(node.clone() + &table("a", "mqtt", "10.0.0.5:2000", rest))).map(drop);
    assert_eq!(with_users(""), Ok(()));
    assert!(with_users("authenticators = []").unwrap_err().contains("can be reached from other machines"));
}

#[test]
fn only_sockets_need_a_restart() {
    let before =
        read(&(table("a", "mqtt", "127.0.0.1:2000", "") + &table("b", "mqtt", "127.0.0.1:2001", "")))
            .unwrap();
    let after = read(
        &(table("a", "mqtt", "127.0.0.1:2000", "max_connections = 5")
            + &table("b", "mqtt", "127.0.0.1:2002", "max_connections = 5")),
    )
    .unwrap();
    let changes = before.changes(&after);
    let told: Vec<_> = changes.iter().map(|change| (change.key.as_str(), change.counts)).collect();
    assert_eq!(told, [("[[listener]]", Counts::Restart), ("[[listener]] a", Counts::NewConnections)]);
    let adopting = before.adopting(&after);
    assert_eq!(names(&adopting), names(&before));
    let max = adopting
        .listeners_with_settings()
        .iter()
        .map(|it| it.config.limits.max_connections)
        .collect::<Vec<_>>();
    assert_eq!(max, [1_000_000, 5, 1_000_000]);
    assert_eq!(after.changes(&after.clone()), []);
}
