//! Translates the lines of a `connection`.

use std::path::Path;

use rumormq::bridge::BridgeConfigEntry;
use rumormq::broker::bridge_state_name;
use rumormq_mqtt::topic::Topic;

use super::database::MosquittoDatabase;
use super::lines::{ConfLine, ConfLines};
use super::output::MosquittoImportOutput;
use super::{TomlPairs, toml_quoted};
use crate::cli::failure::CommandFailure;

/// The files in which systems have their authorities.
const SYSTEM_CA_BUNDLE_PATHS: [&str; 3] =
    ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem"];

pub(super) struct ImportedBridge {
    /// Its name here.
    pub name: String,
    /// The client identifier of its session in `mosquitto.db`.
    pub local_id: String,
    /// Its table in TOML.
    pub table: String,
}

impl ImportedBridge {
    /// Returns `None` if the bridge is left out.
    pub fn translate(
        number: usize,
        mut lines: ConfLines,
        database: &MosquittoDatabase<'_>,
        to: &mut MosquittoImportOutput,
    ) -> Result<Option<ImportedBridge>, CommandFailure> {
        let Some(first) = lines.take("connection") else { return Ok(None) };
        if let Some((line, reason)) = lines.take_unsupported_restriction() {
            to.note(&line, &format!("its bridge is left out: {reason}"));
            return Ok(None);
        }
        let former_name = first.first_word();
        let is_plain = |it: char| it.is_ascii_alphanumeric() || "-_".contains(it);
        let is_fit = (1..=60).contains(&former_name.len()) && former_name.chars().all(is_plain);
        let name = if is_fit { former_name.to_owned() } else { format!("bridge.{number}") };
        let mut text = |key| lines.take(key).map(|line| to.text(&line)).transpose();
        let id = text("remote_clientid")?.unwrap_or_else(|| default_bridge_client_id(former_name, database));
        let local_id = text("local_clientid")?.unwrap_or_else(|| format!("local.{id}"));
        let mut keys = vec![("name", toml_quoted(&name)), ("client_id", toml_quoted(&id))];
        if let Some(user) = text("remote_username")? {
            keys.push(("username", toml_quoted(user)));
            let password = text("remote_password")?;
            keys.extend(
                password.map(|it| ("password_file", to.add_file(&format!("{name}.password"), it + "\n"))),
            );
        }
        let address = lines.take("address").ok_or_else(|| first.error("it needs a line `address`"))?;
        keys.push(("address", toml_quoted(first_bridge_address(&address, to))));
        keys.extend(take_bridge_session_settings(&mut lines, to)?);
        keys.extend(take_bridge_state_topics(&mut lines, &id, to)?);
        let Some(tls) = take_bridge_tls(&mut lines, &name, to)? else { return Ok(None) };
        keys.extend(tls);
        let Some(topics) = take_bridge_topics(&mut lines, to)? else {
            to.note(&first, "the bridge is left out: it has no topic");
            return Ok(None);
        };
        keys.push(("topics", topics));
        to.leave_out(lines);
        let keys: String = keys.iter().map(|(key, value)| format!("{key} = {value}\n")).collect();
        check(&keys, &first)?;
        Ok(Some(ImportedBridge { name, local_id, table: format!("\n[[bridge]]\n{keys}") }))
    }
}

/// Checks the keys of a table, and blames this line for a mistake in them.
fn check(keys: &str, line: &ConfLine) -> Result<(), CommandFailure> {
    toml::from_str::<BridgeConfigEntry>(keys).map(drop).map_err(|error| line.error(error.message()))
}

/// Returns Mosquitto's default identifier. It has the name of its machine, which its database tells.
fn default_bridge_client_id(name: &str, database: &MosquittoDatabase<'_>) -> String {
    let ending = format!(".{name}");
    let stored =
        database.clients.keys().filter_map(|id| id.strip_prefix("local.")).filter(|id| id.ends_with(&ending));
    let of_this_machine = || format!("{}{ending}", hostname::get().unwrap_or_default().display());
    stored.min_by_key(|id| id.len()).map_or_else(of_this_machine, str::to_owned)
}

fn first_bridge_address(line: &ConfLine, to: &mut MosquittoImportOutput) -> String {
    if line.words().count() > 1 {
        to.note(line, "only the first address is used");
    }
    match line.first_word().rsplit_once(':') {
        Some((host, port)) if host.contains(':') && !host.starts_with('[') => format!("[{host}]:{port}"),
        Some(_) => line.first_word().to_owned(),
        None => format!("{}:1883", line.first_word()),
    }
}

fn take_bridge_session_settings(
    lines: &mut ConfLines,
    to: &mut MosquittoImportOutput,
) -> Result<TomlPairs, CommandFailure> {
    let mut version = "4";
    if let Some(line) = lines.take("bridge_protocol_version") {
        match line.one_of(&["mqttv31", "mqttv311", "mqttv50"])? {
            "mqttv31" => to.note(&line, "the bridge speaks 3.1.1"),
            "mqttv50" => version = "5",
            _ => {}
        }
    }
    let mut keys = vec![("version", version.to_owned())];
    keys.extend(
        to.take_number::<u16>(lines, "keepalive_interval")?
            .map(|secs| ("keep_alive_secs", secs.max(5).to_string())),
    );
    let is_clean = lines.take_boolean("cleansession")?.unwrap_or(false);
    let switches = [
        ("clean_session", is_clean),
        ("local_clean_session", lines.take_boolean("local_cleansession")?.unwrap_or(is_clean)),
        ("without_retain", lines.take_boolean("bridge_outgoing_retain")? == Some(false)),
    ];
    keys.extend(
        switches.into_iter().filter(|(_, is_on)| *is_on).map(|(key, is_on)| (key, is_on.to_string())),
    );
    Ok(keys)
}

fn take_bridge_state_topics(
    lines: &mut ConfLines,
    id: &str,
    to: &mut MosquittoImportOutput,
) -> Result<TomlPairs, CommandFailure> {
    let is_local_only = lines.take_boolean("notifications_local_only")?.unwrap_or(false);
    let (line, is_on) =
        (lines.take("notification_topic"), lines.take_boolean("notifications")?.unwrap_or(true));
    let topic = line
        .as_ref()
        .map_or_else(|| Ok(format!("$SYS/broker/connection/{id}/state")), |line| to.text(line))?;
    let is_valid = is_on && Topic::new(&topic).is_ok();
    let is_local = is_valid && (!topic.starts_with('$') || bridge_state_name(&topic).is_some());
    if is_on && !is_local {
        let text = format!(
            "the state of the bridge is not published to {topic:?} on this node: the metric bridge_up has it"
        );
        match &line {
            Some(line) => to.note(line, &text),
            None => to.say(text),
        }
    }
    let sides = [("local_state_topic", is_local), ("remote_state_topic", is_valid && !is_local_only)];
    Ok(sides.into_iter().filter(|(_, is_on)| *is_on).map(|(key, _)| (key, toml_quoted(&topic))).collect())
}

/// Returns `None` if the bridge is left out.
fn take_bridge_tls(
    lines: &mut ConfLines,
    name: &str,
    to: &mut MosquittoImportOutput,
) -> Result<Option<TomlPairs>, CommandFailure> {
    let (file, folder, system) = (
        lines.take("bridge_cafile"),
        lines.take("bridge_capath"),
        lines.take_if_true("bridge_tls_use_os_certs")?,
    );
    // Without authorities, Mosquitto ignores all other lines about TLS.
    let Some(first) = file.as_ref().or(folder.as_ref()).or(system.as_ref()) else {
        return Ok(Some(TomlPairs::new()));
    };
    // The system keeps all certificates of its folder in one file, too.
    let is_of_system = |line: &&ConfLine| {
        file.is_none() && ["/etc/ssl/certs", "/etc/pki/tls/certs"].contains(&line.value.trim_end_matches('/'))
    };
    let (system, folder) = (
        system.as_ref().or(folder.as_ref().filter(is_of_system)),
        folder.as_ref().filter(|it| !is_of_system(it)),
    );
    let paths = to.ca_certificate_files(file.as_ref(), folder)?;
    let own = to.joined(&paths, folder, &format!("{name}.pem"))?;
    if let Some(line) = system.filter(|_| own.is_some()) {
        to.note(line, "only the bridge's own authorities are trusted");
    }
    let of_system =
        || system.and(SYSTEM_CA_BUNDLE_PATHS.into_iter().find(|it| Path::new(it).exists())).map(toml_quoted);
    let Some(authorities) = own.or_else(of_system) else {
        to.note(first, "its bridge is left out, because no authority is found: give it a bridge_cafile");
        return Ok(None);
    };
    let insecure = lines.take_if_true("bridge_insecure")?.inspect(|line| {
        to.note(line, "it becomes tls_insecure: any holder of a certificate from these authorities can pose as the other broker. Prefer tls_pinned_file");
    });
    let check = if insecure.is_some() { "tls_insecure" } else { "tls_common_name" };
    let mut keys = vec![("tls_ca_file", authorities), (check, true.to_string())];
    for (old, key) in [("bridge_certfile", "tls_certificate_file"), ("bridge_keyfile", "tls_key_file")] {
        keys.extend(
            lines.take(old).map(|line| to.path(&line)).transpose()?.map(|path| (key, toml_quoted(path))),
        );
    }
    keys.extend(lines.take("bridge_alpn").map(|line| ("tls_alpn", toml_quoted(line.first_word()))));
    Ok(Some(keys))
}

/// Returns the topics as a value of TOML, if there are any.
fn take_bridge_topics(
    lines: &mut ConfLines,
    to: &mut MosquittoImportOutput,
) -> Result<Option<String>, CommandFailure> {
    let mut topics = Vec::new();
    for line in lines.take_all("topic") {
        match topic(&line)? {
            Some(table) => {
                check(&format!("name = 'b'\naddress = 'h:1'\ntopics = [{table}]"), &line)?;
                topics.push(format!("    {table},\n"));
            }
            None => to.note(&line, "it is left out: Mosquitto takes quotation marks around a filter without a blank for a part of it"),
        }
    }
    // Mosquitto renames by the first topic that has a prefix, and a node by the first that matches.
    topics.sort_by_key(|table| !table.contains("_prefix = \""));
    Ok((!topics.is_empty()).then(|| format!("[\n{}]", topics.concat())))
}

/// Translates `topic FILTER [DIRECTION [QOS [LOCAL REMOTE]]]`.
fn topic(line: &ConfLine) -> Result<Option<String>, CommandFailure> {
    // A filter with blanks stands in quotation marks.
    let (filter, rest) = match line.value.strip_prefix('"') {
        Some(rest) => rest.split_once('"').ok_or_else(|| line.error("a quotation mark is missing"))?,
        None => line.value.split_once(char::is_whitespace).unwrap_or((&line.value, "")),
    };
    if line.value.starts_with('"') && !filter.is_empty() && !filter.contains(' ') {
        return Ok(None);
    }
    let mut words = rest.split_whitespace().take_while(|word| !word.starts_with('#'));
    let (direction, qos) = (words.next().unwrap_or("out").to_ascii_lowercase(), words.next().unwrap_or("0"));
    if !["in", "out", "both"].contains(&&*direction) || !["0", "1", "2"].contains(&qos) {
        return Err(line.error("it needs a filter, then in, out or both, and then a QoS"));
    }
    let keys =
        if filter.is_empty() { ["local_topic", "remote_topic"] } else { ["local_prefix", "remote_prefix"] };
    let named = [("filter", filter)]
        .into_iter()
        .chain(keys.into_iter().zip(words))
        .filter(|(_, word)| !["", "\"\""].contains(word));
    let named: String = named.map(|(key, word)| format!("{key} = {}, ", toml_quoted(word))).collect();
    if named.contains('\u{fffd}') {
        line.text()?;
    }
    Ok(Some(format!("{{ {named}direction = \"{direction}\", qos = {qos} }}")))
}
