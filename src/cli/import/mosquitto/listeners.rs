//! Translates listeners, with their certificates, users and access rules. One whose guards cannot be translated is left out.

use std::fmt::Write;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, ToSocketAddrs};

use super::database::StoredClient;
use super::lines::{Line, Lines};
use super::settings::Translation;
use super::{dynamic_security, quoted, read_text};
use crate::access::ListenerScope;
use crate::cli::failure::Failure;
use crate::text_file::Kind;
use crate::topic::SubscriptionFilter;

/// The listener that takes the place of the default one, if Mosquitto has none for plain MQTT.
const CLOSED: &str = "
# A node always has a listener for plain MQTT. This one refuses all clients, because none has a user name for its mountpoint.
[[listener]]
name = \"mqtt\"
protocol = \"mqtt\"
address = \"127.0.0.1:0\"
authenticators = []
mountpoint = \"closed/%u/\"
";

/// Returns whether a setting belongs to the last listener.
pub(super) fn owns(key: &str) -> bool {
    let keys = "listener protocol socket_domain bind_interface mount_point max_connections max_qos maximum_qos max_topic_alias \
                http_dir cafile capath certfile keyfile crlfile dhparamfile require_certificate psk_hint";
    keys.split(' ').any(|it| it == key) || ["use_", "tls_", "ciphers"].iter().any(|it| key.starts_with(it))
}

/// Returns whether a setting belongs to the last listener with `per_listener_settings`, and otherwise to all.
pub(super) fn is_about_access(key: &str) -> bool {
    ["allow_anonymous", "password_file", "acl_file", "psk_file"].contains(&key)
        || ["plugin", "auth_plugin", "auth_opt_"].iter().any(|it| key.starts_with(it))
}

/// The listeners that are translated.
#[derive(Default)]
pub(super) struct Listeners {
    /// Their tables in TOML.
    pub tables: String,
    /// Whether any of them asks who a client is, or what it may do.
    pub is_guarded: bool,
    all: Vec<Listener>,
    /// A node has one file of each kind for all listeners.
    users: Option<String>,
    revocations: Option<String>,
    has_plain: bool,
}

/// The facts about a listener that its sessions need.
pub(super) struct Listener {
    port: u16,
    pub scope: ListenerScope,
    /// Whether its clients can have user names, and whether they may do without.
    pub has_names: bool,
    pub is_open: bool,
}

/// The reason why a listener is left out.
enum Unfit {
    Failure(Failure),
    Line(Line, &'static str),
}

impl From<Failure> for Unfit {
    fn from(failure: Failure) -> Unfit {
        Unfit::Failure(failure)
    }
}

/// The content of a password file and of an ACL file, each with the line that has named it.
#[derive(Default)]
struct Guards {
    users: Option<(Line, String)>,
    acl: Option<String>,
}

impl Listeners {
    /// The first of `all` has the lines before any `listener`. `general` loses those that apply to all listeners.
    pub fn translate(
        mut all: Vec<Lines>,
        general: &mut Lines,
        to: &mut Translation,
    ) -> Result<Listeners, Failure> {
        let is_common = |line: &mut Line| {
            is_about_access(&line.key) || ["global_plugin", "clientid_prefixes"].contains(&&*line.key)
        };
        let common: Vec<_> = general.0.extract_if(.., is_common).collect();
        let is_local_only =
            all.len() == 1 && all[0].0.iter().all(|line| !["port", "bind_address"].contains(&&*line.key));
        if all.len() > 1 && all[0].0.iter().all(|line| !["port", "bind_address"].contains(&&*line.key)) {
            to.leave_out(all.remove(0));
        }
        // These settings are for the whole node here.
        if let [only] = &mut all[..] {
            general.0.extend(only.take_all(&["max_qos", "maximum_qos", "max_topic_alias"]));
        }
        let mut listeners = Listeners::default();
        for mut lines in all {
            lines.0.extend(common.iter().cloned());
            match listeners.add(&mut lines, is_local_only, to) {
                Ok(()) => to.leave_out(lines),
                Err(Unfit::Line(line, reason)) => {
                    to.note(&line, &format!("a listener is left out: {reason}"))
                }
                Err(Unfit::Failure(failure)) => return Err(failure),
            }
        }
        if listeners.all.is_empty() {
            return Err(Failure::Usage(format!("{}No listener is left, and nothing is written", to.notes)));
        }
        if !listeners.has_plain {
            listeners.tables += CLOSED;
        }
        Ok(listeners)
    }

    /// Returns the listener of a client. Mosquitto forgets its port at a restart, and then its filters and its name tell.
    pub fn of(&self, client: &StoredClient<'_>) -> &Listener {
        let filters: Vec<_> =
            client.subscriptions.iter().filter_map(|it| SubscriptionFilter::parse(it.filter).ok()).collect();
        let fitness = |listener: &&Listener| {
            let mountpoint = &*listener.scope.mountpoint;
            let has_filters = filters.iter().all(|it| it.filter.as_str().starts_with(mountpoint));
            let takes_it = if client.username.is_empty() { listener.is_open } else { listener.has_names };
            (has_filters, listener.port == client.port, mountpoint.len() * filters.len().min(1), takes_it)
        };
        self.all.iter().rev().max_by_key(fitness).expect("there is no import without a listener")
    }

    fn add(&mut self, lines: &mut Lines, is_local_only: bool, to: &mut Translation) -> Result<(), Unfit> {
        let first = lines.0.first().cloned();
        refuse_unknown_guards(lines)?;
        let address = address(lines, is_local_only, to)?;
        let Guards { users, acl } = guards(lines, to)?;
        let is_open = lines.take_truth("allow_anonymous")?.unwrap_or(is_local_only && users.is_none());
        let by_certificate = lines.take_truth("use_identity_as_username")?.unwrap_or(false);
        let users = users.filter(|_| !by_certificate);
        if let Some((line, _)) =
            users.as_ref().filter(|(_, own)| self.users.as_ref().is_some_and(|it| it != own))
        {
            return Err(Unfit::Line(
                line.clone(),
                "all listeners have the same users here, and an earlier one has others",
            ));
        }
        let (mut keys, revocations) = tls(lines, address.port(), to)?;
        if let Some((line, _)) =
            revocations.as_ref().filter(|(_, own)| self.revocations.as_ref().is_some_and(|it| it != own))
        {
            return Err(Unfit::Line(
                line.clone(),
                "all listeners have the same revocation lists here: join the files",
            ));
        }
        let has_certificates = keys.iter().any(|(key, _)| *key == "tls_client_ca_file");
        let has_names = if by_certificate { has_certificates } else { users.is_some() };
        let has_users = |acl: &String| acl.lines().any(|line| line.split_whitespace().next() == Some("user"));
        if let Some(line) =
            first.as_ref().filter(|_| !has_names && is_open && acl.as_ref().is_some_and(has_users))
        {
            to.note(line, "without passwords, all clients get the access rules for anonymous ones, whichever user they name");
        }
        if let Some(line) = first.as_ref().filter(|_| has_certificates) {
            to.note(line, "client certificates and revocation lists of version 1 are not accepted");
        }
        if let Some(line) = first.filter(|_| !has_names && (!is_open || by_certificate)) {
            return Err(Unfit::Line(line, "Mosquitto lets no client in there"));
        }
        let mountpoint = lines.take(&["mount_point"]);
        if let Some(line) =
            mountpoint.clone().filter(|it| !it.value.ends_with('/') || it.value.contains(['%', '$']))
        {
            return Err(Unfit::Line(line, "a mountpoint ends with a slash here, and has no % or $"));
        }

        let is_web_socket =
            lines.take(&["protocol"]).is_some_and(|line| line.value.eq_ignore_ascii_case("websockets"));
        let protocol =
            [["mqtt", "mqtts"], ["ws", "wss"]][usize::from(is_web_socket)][usize::from(!keys.is_empty())];
        let is_first_plain = protocol == "mqtt" && !std::mem::replace(&mut self.has_plain, true);
        let name = if is_first_plain {
            "mqtt".to_owned()
        } else {
            format!("{protocol}-{}-{}", address.port(), self.tables.matches("[[").count() + 1)
        };
        let authenticators = if by_certificate {
            "[\"certificate\"]"
        } else if has_names {
            "[\"password\"]"
        } else {
            "[]"
        };
        keys.extend([
            ("authenticators", authenticators.to_owned()),
            ("allow_anonymous", (is_open && !by_certificate).to_string()),
        ]);
        keys.extend(mountpoint.iter().map(|line| ("mountpoint", quoted(&line.value))));
        self.is_guarded |= has_names || has_certificates || acl.is_some();
        keys.extend(acl.map(|acl| ("acl_file", to.add_file(&format!("{name}.acl"), acl))));
        let most = lines.take(&["max_connections"]).map(|line| line.number::<i64>()).transpose()?;
        keys.extend(most.filter(|most| *most > 0).map(|most| ("max_connections", most.to_string())));
        if by_certificate {
            to.set("access", "certificate_as_username", true);
        }
        if let Some((_, users)) = users.filter(|_| self.users.is_none()) {
            let file = to.add_file("users", self.users.insert(users).clone());
            to.set("access", "password_file", file);
        }
        if let Some((_, file)) = revocations {
            to.set("tls", "tls_client_crl_file", self.revocations.insert(file));
        }
        let _ = writeln!(
            self.tables,
            "\n[[listener]]\nname = \"{name}\"\nprotocol = \"{protocol}\"\naddress = \"{address}\""
        );
        keys.iter().for_each(|(key, value)| _ = writeln!(self.tables, "{key} = {value}"));
        let mountpoint = mountpoint.map(|line| line.value).unwrap_or_default().into();
        let scope = ListenerScope { listener: name.into(), mountpoint };
        self.all.push(Listener {
            port: address.port(),
            scope,
            has_names,
            is_open: is_open && !by_certificate,
        });
        Ok(())
    }
}

/// Fails for a line without which the listener would allow more.
fn refuse_unknown_guards(lines: &mut Lines) -> Result<(), Unfit> {
    for (key, reason) in [
        ("psk_hint", "there is no TLS with shared keys"),
        ("bind_interface", "it cannot be bound to an interface: name an address in its place"),
        ("clientid_prefixes", "client identifiers cannot be limited"),
    ] {
        lines.take(&[key]).map_or(Ok(()), |line| Err(Unfit::Line(line, reason)))?;
    }
    for (key, reason) in [
        ("use_subject_as_username", "only the common name of a certificate can be a user name"),
        ("use_username_as_clientid", "clients choose their identifiers here"),
    ] {
        if let Some(line) = lines.take(&[key])
            && line.truth()?
        {
            return Err(Unfit::Line(line, reason));
        }
    }
    Ok(())
}

fn address(lines: &mut Lines, is_local_only: bool, to: &mut Translation) -> Result<SocketAddr, Unfit> {
    let (line, bound) = (lines.take(&["listener", "port"]), lines.take(&["bind_address"]));
    let port = line.as_ref().map_or(Ok(1883), Line::number::<u16>)?;
    let family = lines.take(&["socket_domain"]).map(|line| line.value.eq_ignore_ascii_case("ipv6"));
    let host =
        bound.as_ref().map(Line::first_word).or_else(|| line.as_ref()?.value.split_whitespace().nth(1));
    let Some(line) = line.as_ref().or(bound.as_ref()).filter(|_| !is_local_only) else {
        return Ok((Ipv4Addr::LOCALHOST, port).into());
    };
    match (host, family) {
        _ if port == 0 => Err(Unfit::Line(line.clone(), "there are no Unix sockets")),
        (Some(host), _) => {
            let found = (host, port).to_socket_addrs().into_iter().flatten();
            let found = found.filter(|it| family.is_none_or(|is_v6| it.is_ipv6() == is_v6)).min();
            Ok(found.ok_or_else(|| line.error("its host has no address"))?)
        }
        (None, Some(true)) => Ok((Ipv6Addr::UNSPECIFIED, port).into()),
        (None, family) => {
            if family.is_none() {
                to.note(line, &format!("it takes only IPv4: for IPv6, write [::]:{port} as its address"));
            }
            Ok((Ipv4Addr::UNSPECIFIED, port).into())
        }
    }
}

fn guards(lines: &mut Lines, to: &mut Translation) -> Result<Guards, Unfit> {
    let (users, acl) = (lines.take(&["password_file"]), lines.take(&["acl_file"]));
    let plugins = lines.take_all(&["plugin", "auth_plugin", "global_plugin"]);
    let Some(plugin) = plugins.last() else {
        let users = users.map(|line| read_text(&line.path(), Kind::PASSWORDS).map(|text| (line, text)));
        let acl = acl.map(|line| read_text(&line.path(), Kind::ACL));
        return Ok(Guards { users: users.transpose()?, acl: acl.transpose()? });
    };
    if let Some(other) = plugins.iter().find(|line| !line.value.contains("dynamic_security")) {
        return Err(Unfit::Line(
            other.clone(),
            "there are no plug-ins: an auth_url or an acl_url may do its work",
        ));
    }
    if let Some(line) = users.or(acl) {
        return Err(Unfit::Line(line, "it cannot be combined with dynamic security: remove one of the two"));
    }
    let line = lines.take(&["plugin_opt_config_file", "auth_opt_config_file"]);
    let line = line.ok_or_else(|| plugin.error("it needs plugin_opt_config_file"))?;
    let translated = dynamic_security::translate(&read_text(&line.path(), Kind::DYNAMIC_SECURITY)?);
    let translated = translated.map_err(|reason| line.error(&reason))?;
    // All listeners may have the same plug-in.
    if !to.files.values().any(|text| *text == translated.acl) {
        translated.notes.iter().for_each(|note| to.note(&line, note));
    }
    Ok(Guards { users: Some((line, translated.users)), acl: Some(translated.acl) })
}

type Keys = Vec<(&'static str, String)>;

/// Returns the keys for TLS, and the file with revocation lists. Certificates stay in their places, where they are renewed.
fn tls(lines: &mut Lines, port: u16, to: &mut Translation) -> Result<(Keys, Option<(Line, String)>), Unfit> {
    let mut keys = Keys::new();
    for (old, key) in [("certfile", "tls_certificate_file"), ("keyfile", "tls_key_file")] {
        keys.extend(lines.take(&[old]).map(|line| (key, quoted(line.path()))));
    }
    let (file, folder, revocations) =
        (lines.take(&["cafile"]), lines.take(&["capath"]), lines.take(&["crlfile"]));
    let Some(required) = lines.take(&["require_certificate"]) else { return Ok((keys, None)) };
    let authorities = match (file, folder) {
        _ if !required.truth()? => return Ok((keys, None)),
        (None, None) => return Err(Unfit::Line(required, "it names no authority")),
        _ if keys.is_empty() => return Err(Unfit::Line(required, "it has no certfile")),
        (Some(file), None) => quoted(file.path()),
        (file, Some(folder)) => {
            let first = file.map(|line| read_text(&line.path(), Kind::CERTIFICATES)).transpose()?;
            to.add_file(
                &format!("authorities-{port}.pem"),
                first.unwrap_or_default() + "\n" + &folder.certificates()?,
            )
        }
    };
    keys.push(("tls_client_ca_file", authorities));
    Ok((keys, revocations.map(|line| (line.clone(), quoted(line.path())))))
}
