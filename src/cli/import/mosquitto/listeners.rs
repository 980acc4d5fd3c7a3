//! Translates listeners, with their certificates, users and access rules. One whose guards cannot be translated is left out.

use std::fmt::Write;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, ToSocketAddrs};
use std::rc::Rc;

use rumormq::config::PageOrigin;
use rumormq_access::ListenerScope;
use rumormq_mqtt::topic::SubscriptionFilter;

use super::access::{AuthPluginsAndFiles, ListenerAuthConfig};
use super::database::MosquittoStoredClient;
use super::keys::{ConfKeyImportAction, ConfKeyScope};
use super::lines::{ConfLine, ConfLines};
use super::output::MosquittoImportOutput;
use super::parts::MosquittoConfSections;
use super::{TomlPairs, files, tls, toml_quoted};
use crate::cli::failure::CommandFailure;

/// The listener that takes the place of the default one, if Mosquitto has none for plain MQTT.
const PLACEHOLDER_LISTENER_TOML: &str = "
# A node always has a listener for plain MQTT. This one refuses all clients, because none has a user name for its mountpoint.
[[listener]]
name = \"mqtt\"
protocol = \"mqtt\"
address = \"127.0.0.1:0\"
authenticators = []
mountpoint = \"closed/%u/\"
";

/// The keys for which Mosquitto opens its default listener beside others.
const DEFAULT_LISTENER_CONF_KEYS: &str = "certfile keyfile cafile capath crlfile ciphers ciphers_tls1.3 dhparamfile psk_hint psk_file mount_point \
                            socket_domain password_file plugin";

/// The listeners that are translated.
#[derive(Default)]
pub(super) struct ImportedListeners {
    /// Their tables in TOML.
    pub tables: String,
    /// Whether any of them asks who a client is, or what it may do.
    pub is_guarded: bool,
    all: Vec<ImportedListener>,
    /// A node has one of each of these for all listeners.
    users: Option<Rc<str>>,
    revocations: Option<String>,
    origins: Option<String>,
    has_plain: bool,
}

/// The facts about a listener that its sessions need.
pub(super) struct ImportedListener {
    port: u16,
    pub scope: ListenerScope,
    /// Whether its clients can have user names, and whether they may do without.
    pub has_names: bool,
    pub is_open: bool,
}

/// The reason why a listener is left out.
pub(super) enum ListenerSkipReason {
    Failure(CommandFailure),
    Line(Box<ConfLine>, &'static str),
    /// No client is known to be allowed, for this reason. The listener can be kept for users that are added later.
    Shut(Box<ConfLine>, &'static str),
}

impl From<CommandFailure> for ListenerSkipReason {
    fn from(failure: CommandFailure) -> ListenerSkipReason {
        ListenerSkipReason::Failure(failure)
    }
}

/// The meaning of lines that a listener lacks.
#[derive(Clone, Copy)]
struct MosquittoListenerDefaults {
    /// Whether it is for this machine only, as the only listener of a Mosquitto from 2.0 on is without an address.
    is_local: bool,
    /// Whether a listener without passwords takes all clients.
    is_open: bool,
    /// Whether a listener that is [shut](ListenerSkipReason::Shut) is kept, without users.
    keeps_shut: bool,
}

impl ImportedListeners {
    /// Takes the listeners and plug-ins of a configuration, and the lines that apply to all listeners.
    pub fn translate(
        parts: &mut MosquittoConfSections,
        is_before_2: bool,
        to: &mut MosquittoImportOutput,
    ) -> Result<ImportedListeners, CommandFailure> {
        let is_common = |line: &mut ConfLine| {
            line.owner == ConfKeyScope::Access
                || line.key == "global_plugin"
                || matches!(line.fate, ConfKeyImportAction::Guard(_))
        };
        let common: Vec<_> = parts.general.0.extract_if(.., is_common).collect();
        let has_address =
            parts.default_listener.0.iter().any(|line| line.owner == ConfKeyScope::DefaultListener);
        let is_local = parts.listeners.is_empty() && !has_address && !is_before_2;
        if is_local {
            to.say("The file names no listener, so only this machine can connect, as from Mosquitto 2.0 on. For a file from before, give --before-2");
        }
        let all = take_listeners_with_default(parts, has_address, to);
        let mut defaults =
            MosquittoListenerDefaults { is_local, is_open: is_local || is_before_2, keeps_shut: false };
        let (mut listeners, mut sources) =
            (ImportedListeners::default(), AuthPluginsAndFiles::new(std::mem::take(&mut parts.plugins)));
        let mut shut = Vec::new();
        for mut lines in all {
            lines.0.extend(common.iter().cloned());
            shut.extend(
                listeners
                    .try_to_add(lines.clone(), defaults, &mut sources, to)?
                    .map(|reason| (lines, reason)),
            );
        }
        // Users are for all listeners, so a shut one is safe only while no other has any. It is needed only if no other is left.
        defaults.keeps_shut = listeners.all.is_empty();
        for (lines, (line, reason)) in shut {
            if defaults.keeps_shut {
                to.note(&line, &format!("no client can connect until `rumormq users add NAME`: {reason}"));
                listeners.try_to_add(lines, defaults, &mut sources, to)?;
            } else {
                to.note(&line, &format!("a listener is left out: {reason}"));
            }
        }
        sources.leave_out(to);
        if listeners.all.is_empty() {
            return Err(CommandFailure::Usage(
                "No listener is left: change the lines above in a copy of the file".to_owned(),
            ));
        }
        if !listeners.has_plain {
            listeners.tables += PLACEHOLDER_LISTENER_TOML;
        }
        Ok(listeners)
    }

    /// Returns the listener of a client. Mosquitto forgets its port at a restart, and then its filters and its name tell.
    pub fn of(&self, client: &MosquittoStoredClient<'_>) -> &ImportedListener {
        let filters: Vec<_> =
            client.subscriptions.iter().filter_map(|it| SubscriptionFilter::parse(it.filter).ok()).collect();
        let fitness = |listener: &&ImportedListener| {
            let mountpoint = &*listener.scope.mountpoint;
            let has_filters = filters.iter().all(|it| it.filter.as_str().starts_with(mountpoint));
            let takes_it = if client.username.is_empty() { listener.is_open } else { listener.has_names };
            (has_filters, listener.port == client.port, mountpoint.len() * filters.len().min(1), takes_it)
        };
        self.all.iter().rev().max_by_key(fitness).expect("there is no import without a listener")
    }

    /// Adds a listener, or a note about it. Returns the reason instead if it is shut.
    fn try_to_add(
        &mut self,
        mut lines: ConfLines,
        defaults: MosquittoListenerDefaults,
        sources: &mut AuthPluginsAndFiles,
        to: &mut MosquittoImportOutput,
    ) -> Result<Option<(ConfLine, &'static str)>, CommandFailure> {
        match self.add(&mut lines, defaults, sources, to) {
            Ok(()) => to.leave_out(lines),
            Err(ListenerSkipReason::Line(line, reason)) => {
                to.note(&line, &format!("a listener is left out: {reason}"))
            }
            Err(ListenerSkipReason::Shut(line, reason)) => return Ok(Some((*line, reason))),
            Err(ListenerSkipReason::Failure(failure)) => return Err(failure),
        }
        Ok(None)
    }

    fn add(
        &mut self,
        lines: &mut ConfLines,
        defaults: MosquittoListenerDefaults,
        sources: &mut AuthPluginsAndFiles,
        to: &mut MosquittoImportOutput,
    ) -> Result<(), ListenerSkipReason> {
        let first = lines.0.first().cloned();
        let is_web_socket = take_uses_websocket(lines)?;
        lines
            .take_unsupported_restriction()
            .map_or(Ok(()), |(line, reason)| Err(ListenerSkipReason::Line(Box::new(line), reason)))?;
        let address = address(lines, defaults.is_local, to)?;
        let tls = tls::translate_listener_tls(lines, address.port(), to)?;
        let guards = sources.take_listener_auth(lines, to)?;
        let entry = ListenerAccess::take(lines, guards, tls.has_client_certificates, (first, defaults), to)?;
        let mountpoint = take_mountpoint(lines, to)?;
        let origins = if is_web_socket { take_websocket_origins(lines, to)? } else { None };
        let differs = |line: &ConfLine, reason| Err(ListenerSkipReason::Line(Box::new(line.clone()), reason));
        match (&entry.users, &tls.revocations, &origins) {
            (Some((Some(line), own)), ..) if self.users.as_ref().is_some_and(|it| it != own) => {
                return differs(
                    line,
                    "all listeners have the same users here, and an earlier one has others",
                );
            }
            (_, Some((line, own)), _) if self.revocations.as_ref().is_some_and(|it| it != own) => {
                return differs(line, "all listeners have the same revocation lists here: join the files");
            }
            (.., Some((line, own))) if self.origins.as_ref().is_some_and(|it| it != own) => {
                return differs(
                    line,
                    "all listeners have the same origins here, and an earlier one has others",
                );
            }
            _ => {}
        }

        let protocol =
            [["mqtt", "mqtts"], ["ws", "wss"]][usize::from(is_web_socket)][usize::from(!tls.keys.is_empty())];
        let is_first_plain = protocol == "mqtt" && !std::mem::replace(&mut self.has_plain, true);
        let name = if is_first_plain {
            "mqtt".to_owned()
        } else {
            format!("{protocol}-{}-{}", address.port(), self.all.len() + 1)
        };
        let ListenerAccess { by_certificate, is_open, users, acl } = entry;
        let has_names = by_certificate || users.is_some();
        let authenticator = if by_certificate {
            "\"certificate\""
        } else if has_names {
            "\"password\""
        } else {
            ""
        };
        self.is_guarded |= has_names || tls.has_client_certificates || acl.is_some();
        let mut keys = tls.keys;
        keys.extend([
            ("authenticators", format!("[{authenticator}]")),
            ("allow_anonymous", is_open.to_string()),
        ]);
        keys.extend(mountpoint.iter().map(|mountpoint| ("mountpoint", toml_quoted(mountpoint))));
        keys.extend(acl.map(|acl| ("acl_file", to.add_file(&format!("{name}.acl"), acl.to_string()))));
        keys.extend(take_limits(lines, to)?);
        if by_certificate {
            to.set("access", "certificate_as_username", true);
        }
        if let Some((_, users)) = users.filter(|_| self.users.is_none()) {
            let file = to.add_file("users", self.users.insert(users).to_string());
            to.set("access", "password_file", file);
        }
        if let Some((_, file)) = tls.revocations {
            to.set("tls", "tls_client_crl_file", self.revocations.insert(file));
        }
        if let Some((_, list)) = origins {
            to.set("listen", "ws_origins", self.origins.insert(list));
        }
        let _ = writeln!(
            self.tables,
            "\n[[listener]]\nname = \"{name}\"\nprotocol = \"{protocol}\"\naddress = \"{address}\""
        );
        keys.iter().for_each(|(key, value)| _ = writeln!(self.tables, "{key} = {value}"));
        let scope =
            ListenerScope { listener: name.into(), mountpoint: mountpoint.unwrap_or_default().into() };
        self.all.push(ImportedListener { port: address.port(), scope, has_names, is_open });
        Ok(())
    }
}

/// The ways in which clients get into a listener, and their rights.
struct ListenerAccess {
    /// Whether certificates name the users.
    by_certificate: bool,
    /// Whether clients need no name.
    is_open: bool,
    /// The password file, with the line that has named it.
    users: Option<(Option<ConfLine>, Rc<str>)>,
    acl: Option<Rc<str>>,
}

impl ListenerAccess {
    /// `first` is the listener's first line.
    fn take(
        lines: &mut ConfLines,
        ListenerAuthConfig { users, acl, unknown }: ListenerAuthConfig,
        has_certificates: bool,
        (first, defaults): (Option<ConfLine>, MosquittoListenerDefaults),
        to: &mut MosquittoImportOutput,
    ) -> Result<ListenerAccess, ListenerSkipReason> {
        let (own, general) = (lines.take("listener_allow_anonymous"), lines.take("allow_anonymous"));
        let (said, identity) = (own.or(general), lines.take_if_true("use_identity_as_username")?);
        let is_open = said.as_ref().map_or(Ok(defaults.is_open && users.is_none()), ConfLine::boolean)?;
        if let Some((line, _)) = users.as_ref().filter(|_| defaults.is_local && said.is_none()) {
            to.note(
                line,
                "clients without a password are refused, although Mosquitto takes them without a listener",
            );
        }
        let has_way_in = if identity.is_some() { has_certificates } else { is_open || users.is_some() };
        let shut = match (unknown, said.or(identity.clone())) {
            (Some(line), _) => Some((
                line,
                "this plug-in has no counterpart. Its users and rules are unknown, and an auth_url or an acl_url may do its work",
            )),
            _ if has_way_in => None,
            (None, Some(line)) => Some((line, "Mosquitto lets no client in there")),
            (None, None) => first.map(|line| {
                (
                    line,
                    "Mosquitto from 2.0 on lets no client in there. For a file from before, give --before-2",
                )
            }),
        };
        if let Some((line, reason)) = shut {
            let (users, acl) = (Some((None, Rc::from(""))), acl.map(|(_, acl)| acl));
            let kept = ListenerAccess { by_certificate: false, is_open: false, users, acl };
            return if defaults.keeps_shut {
                Ok(kept)
            } else {
                Err(ListenerSkipReason::Shut(Box::new(line), reason))
            };
        }
        let by_certificate = identity.is_some();
        if let Some((line, _)) = acl
            .as_ref()
            .filter(|(_, acl)| !by_certificate && users.is_none() && files::acl_depends_on_username(acl))
        {
            to.note(line, "without passwords, all clients get the access rules for anonymous ones, whichever user they name");
        }
        let users = users.filter(|_| !by_certificate).map(|(line, users)| (Some(line), users));
        Ok(ListenerAccess {
            by_certificate,
            is_open: is_open && !by_certificate,
            users,
            acl: acl.map(|(_, acl)| acl),
        })
    }
}

/// Takes the listeners, and the default one if Mosquitto opens it.
fn take_listeners_with_default(
    parts: &mut MosquittoConfSections,
    has_address: bool,
    to: &mut MosquittoImportOutput,
) -> Vec<ConfLines> {
    let (default, mut all) =
        (std::mem::take(&mut parts.default_listener), std::mem::take(&mut parts.listeners));
    let opens = |line: &&ConfLine| match &*line.key {
        "max_connections" => line.first_word() != "-1",
        "max_qos" => line.first_word() != "2",
        "protocol" => line.first_word() != "mqtt",
        key => DEFAULT_LISTENER_CONF_KEYS.split(' ').any(|it| it == key),
    };
    let is_port_taken =
        all.iter().any(|lines| lines.0.first().is_some_and(|line| line.first_word() == "1883"));
    match default.0.iter().find(opens).filter(|_| !is_port_taken) {
        _ if has_address || all.is_empty() => all.insert(0, default),
        Some(line) => {
            to.note(
                line,
                "it stands before the first listener of its file, so Mosquitto has one more on port 1883",
            );
            all.insert(0, default);
        }
        None => default.0.iter().for_each(|line| {
            to.note(line, "it stands before the first listener of its file, and applies to none")
        }),
    }
    all
}

/// Returns whether the listener is for WebSocket.
fn take_uses_websocket(lines: &mut ConfLines) -> Result<bool, ListenerSkipReason> {
    if let Some(line) = lines.take("accept_protocol_versions")
        && !["3", "4", "5"]
            .iter()
            .all(|version| line.words().flat_map(|word| word.split(',')).any(|it| it == *version))
    {
        return Err(ListenerSkipReason::Line(Box::new(line), "all versions of MQTT are accepted here"));
    }
    let Some(line) = lines.take("protocol") else { return Ok(false) };
    match line.one_of(&["mqtt", "websockets", "http_api"])? {
        "http_api" => Err(ListenerSkipReason::Line(
            Box::new(line),
            "a node has its own HTTP API and console, at the address of --http",
        )),
        protocol => Ok(protocol == "websockets"),
    }
}

fn address(
    lines: &mut ConfLines,
    is_local: bool,
    to: &mut MosquittoImportOutput,
) -> Result<SocketAddr, ListenerSkipReason> {
    let (line, bound) = (lines.take("listener").or(lines.take("port")), lines.take("bind_address"));
    let port = line.as_ref().map_or(Ok(1883), |line| to.number::<u16>(line))?;
    let family = lines
        .take("socket_domain")
        .map(|line| line.one_of(&["ipv4", "ipv6"]).map(|it| it == "ipv6"))
        .transpose()?;
    let host = bound
        .as_ref()
        .map(ConfLine::first_word)
        .or_else(|| line.as_ref().filter(|it| it.key == "listener")?.words().nth(1));
    let Some(line) = bound.as_ref().or(line.as_ref()) else {
        let all =
            if family == Some(false) { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
        return Ok(SocketAddr::new(if is_local { Ipv4Addr::LOCALHOST.into() } else { all }, port));
    };
    let address = match (host, family) {
        _ if port == 0 => {
            return Err(ListenerSkipReason::Line(Box::new(line.clone()), "there are no Unix sockets"));
        }
        // Mosquitto's library for WebSocket takes the name of an interface, too.
        (Some("lo"), _) => (Ipv4Addr::LOCALHOST, port).into(),
        (Some(host), _) => {
            let found = (host, port).to_socket_addrs().into_iter().flatten();
            let found = found.filter(|it| family.is_none_or(|is_v6| it.is_ipv6() == is_v6)).min();
            found.ok_or_else(|| {
                ListenerSkipReason::Line(
                    Box::new(line.clone()),
                    "its host has no address on this machine: write an IP address instead",
                )
            })?
        }
        (None, None) => return Ok((Ipv6Addr::UNSPECIFIED, port).into()),
        (None, Some(false)) => (Ipv4Addr::UNSPECIFIED, port).into(),
        (None, Some(true)) => (Ipv6Addr::UNSPECIFIED, port).into(),
    };
    match address.is_ipv6() && address.ip().is_unspecified() {
        true => Err(ListenerSkipReason::Line(
            Box::new(line.clone()),
            "[::] takes IPv4 here, too: write one listener without an address and a socket_domain",
        )),
        false => Ok(address),
    }
}

fn take_mountpoint(
    lines: &mut ConfLines,
    to: &mut MosquittoImportOutput,
) -> Result<Option<String>, ListenerSkipReason> {
    let Some(line) = lines.take("mount_point") else { return Ok(None) };
    match to.text(&line)? {
        text if text.ends_with('/') && !text.contains(['%', '$', '+', '#']) => Ok(Some(text)),
        _ => Err(ListenerSkipReason::Line(
            Box::new(line),
            "a mountpoint ends with a slash here, and has no %, $ or wildcard",
        )),
    }
}

/// Returns the first line with an origin, and all origins as a value of TOML.
fn take_websocket_origins(
    lines: &mut ConfLines,
    to: &mut MosquittoImportOutput,
) -> Result<Option<(ConfLine, String)>, CommandFailure> {
    let (lines, mut origins) = (lines.take_all("websockets_origin"), Vec::new());
    for line in &lines {
        line.first_word().parse::<PageOrigin>().map_err(|error| line.error(&format!("it is {error}")))?;
        to.note(line, "it holds for all listeners with WebSocket. A client that is no browser sends no origin, and is accepted");
        origins.push(toml_quoted(line.first_word()));
    }
    origins.sort();
    Ok(lines.into_iter().next().map(|line| (line, format!("[{}]", origins.join(", ")))))
}

fn take_limits(lines: &mut ConfLines, to: &mut MosquittoImportOutput) -> Result<TomlPairs, CommandFailure> {
    let mut keys = TomlPairs::new();
    keys.extend(
        to.take_number::<u32>(lines, "max_connections")?
            .filter(|most| *most > 0)
            .map(|most| ("max_connections", most.to_string())),
    );
    keys.extend(
        lines
            .take("max_qos")
            .map(|line| line.one_of(&["0", "1", "2"]))
            .transpose()?
            .map(|qos| ("max_qos", qos.to_owned())),
    );
    keys.extend(
        lines
            .take_boolean("allow_zero_length_clientid")?
            .filter(|it| !it)
            .map(|it| ("assign_client_ids", it.to_string())),
    );
    if let Some(line) = lines.take("max_topic_alias") {
        let most = to.number::<u16>(&line)?;
        to.note(&line, "it holds for all listeners");
        to.set("limits", "topic_alias_maximum", most);
    }
    Ok(keys)
}
