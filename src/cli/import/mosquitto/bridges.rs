//! Translates the lines of a `connection`.

use std::fmt::Write;

use super::database::Database;
use super::lines::{Line, Lines};
use super::quoted;
use super::settings::Translation;
use crate::cli::failure::Failure;

/// Returns whether a setting belongs to the last bridge.
pub(super) fn owns(key: &str) -> bool {
    let keys = "connection address addresses topic clientid username password cleansession idle_timeout keepalive_interval \
                restart_timeout round_robin start_type threshold try_private";
    keys.split(' ').any(|it| it == key)
        || ["bridge_", "local_", "remote_", "notification"].iter().any(|it| key.starts_with(it))
}

pub(super) struct Bridge {
    /// Its name here.
    pub name: String,
    /// The client identifier of its session in `mosquitto.db`.
    pub local_id: Option<String>,
    former_name: String,
    /// Its client identifier at the other broker, which has its session there.
    remote_id: Option<String>,
    keys: String,
}

impl Bridge {
    /// Returns `None` if the bridge is left out.
    pub fn translate(
        number: usize,
        mut lines: Lines,
        to: &mut Translation,
    ) -> Result<Option<Bridge>, Failure> {
        let Some(first) = lines.take(&["connection"]) else { return Ok(None) };
        if let Some(line) = lines.take(&["bridge_psk"]) {
            to.note(&line, "its bridge is left out: there is no TLS with shared keys");
            return Ok(None);
        }
        let is_plain = |it: char| it.is_ascii_alphanumeric() || "-_".contains(it);
        let is_fit = (1..=60).contains(&first.value.len()) && first.value.chars().all(is_plain);
        let name = if is_fit { first.value.clone() } else { format!("bridge-{number}") };
        let line = lines.take(&["address", "addresses"]).ok_or_else(|| first.error("it has no address"))?;
        if line.value.split_whitespace().count() > 1 {
            to.note(&line, "only the first address is used");
        }
        let has_port =
            line.first_word().rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
        let address = match line.first_word().rsplit_once(':').filter(|_| has_port) {
            Some((host, port)) if host.contains(':') && !host.starts_with('[') => format!("[{host}]:{port}"),
            Some(_) => line.first_word().to_owned(),
            None => format!("{}:1883", line.first_word()),
        };
        let is_v5 = lines
            .take(&["bridge_protocol_version"])
            .is_some_and(|line| line.value.eq_ignore_ascii_case("mqttv50"));
        let mut keys =
            vec![("address", quoted(address)), ("version", if is_v5 { "5" } else { "4" }.to_owned())];
        keys.extend(
            lines.take(&["remote_username", "username"]).map(|line| ("username", quoted(line.value))),
        );
        let password = lines.take(&["remote_password", "password"]);
        keys.extend(
            password
                .map(|line| ("password_file", to.add_file(&format!("{name}.password"), line.value + "\n"))),
        );
        let keep_alive = lines.take(&["keepalive_interval"]).map(|line| line.number::<u16>()).transpose()?;
        keys.extend(keep_alive.map(|secs| ("keep_alive_secs", secs.max(5).to_string())));
        for (old, key) in [
            ("bridge_cafile", "tls_ca_file"),
            ("bridge_certfile", "tls_certificate_file"),
            ("bridge_keyfile", "tls_key_file"),
        ] {
            keys.extend(lines.take(&[old]).map(|line| (key, quoted(line.path()))));
        }
        if keys.iter().all(|(key, _)| *key != "tls_ca_file") {
            if let Some(folder) = lines.take(&["bridge_capath"]) {
                keys.push(("tls_ca_file", to.add_file(&format!("{name}.pem"), folder.certificates()?)));
            } else if let Some(line) =
                lines.take(&["bridge_tls_use_os_certs"]).filter(|line| !matches!(line.truth(), Ok(false)))
            {
                to.note(
                    &line,
                    "its bridge is left out, because it would run without TLS: give it a bridge_cafile",
                );
                return Ok(None);
            }
        }
        let mut topics = String::new();
        for line in lines.take_all(&["topic"]) {
            match topic(&line)? {
                Some(table) => _ = writeln!(topics, "    {table},"),
                None => {
                    to.note(&line, "no counterpart: a topic of a bridge needs a filter beside its prefixes")
                }
            }
        }
        if topics.is_empty() {
            to.note(&first, "the bridge is left out: it has no topic");
            return Ok(None);
        }
        keys.push(("topics", format!("[\n{topics}]")));
        let [local_id, remote_id] = [&["local_clientid"][..], &["remote_clientid", "clientid"]]
            .map(|keys| Some(lines.take(keys)?.value));
        to.leave_out(lines);
        let keys = keys.iter().map(|(key, value)| format!("{key} = {value}\n")).collect();
        Ok(Some(Bridge { name, local_id, former_name: first.value, remote_id, keys }))
    }

    /// Returns its table. Mosquitto's default identifiers have the name of its machine, which its database tells.
    pub fn table(&mut self, database: &Database<'_>) -> String {
        let ending = format!(".{}", self.former_name);
        let stored = || {
            let all = database.clients.keys().filter_map(|id| id.strip_prefix("local."));
            all.filter(|id| id.ends_with(&ending)).min_by_key(|id| id.len()).map(str::to_owned)
        };
        let of_this_machine = || format!("{}{ending}", hostname::get().unwrap_or_default().display());
        let id = self.remote_id.take().or_else(stored).unwrap_or_else(of_this_machine);
        self.local_id.get_or_insert_with(|| format!("local.{id}"));
        format!("\n[[bridge]]\nname = \"{}\"\nclient_id = {}\n{}", self.name, quoted(id), self.keys)
    }
}

/// Translates `topic FILTER [DIRECTION [QOS [LOCAL REMOTE]]]`.
fn topic(line: &Line) -> Result<Option<String>, Failure> {
    // A filter with blanks stands in quotation marks.
    let (filter, rest) = match line.value.strip_prefix('"') {
        Some(rest) => rest.split_once('"').ok_or_else(|| line.error("a quotation mark is missing"))?,
        None => line.value.split_once(char::is_whitespace).unwrap_or((&line.value, "")),
    };
    let mut words = rest.split_whitespace().take_while(|word| !word.starts_with('#'));
    let (direction, qos) = (words.next().unwrap_or("out").to_ascii_lowercase(), words.next().unwrap_or("0"));
    if !["in", "out", "both"].contains(&&*direction) || !["0", "1", "2"].contains(&qos) {
        return Err(line.error("it needs a filter, then in, out or both, and then a QoS"));
    }
    let prefixes =
        ["local_prefix", "remote_prefix"].into_iter().zip(words).filter(|(_, word)| *word != "\"\"");
    let prefixes: String = prefixes.map(|(key, word)| format!(", {key} = {}", quoted(word))).collect();
    Ok((!filter.is_empty()).then(|| {
        format!("{{ filter = {}, direction = \"{direction}\", qos = {qos}{prefixes} }}", quoted(filter))
    }))
}
