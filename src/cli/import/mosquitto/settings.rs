//! Sorts Mosquitto's settings by what they belong to, and translates those for the whole broker.

use std::collections::BTreeMap;
use std::fmt::{Display, Write};
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use super::bridges::{self, Bridge};
use super::database::Database;
use super::lines::{Line, Lines};
use super::listeners::{self, Listeners};
use super::quoted;
use crate::cli::cookie;
use crate::cli::failure::Failure;
use crate::config::LARGEST_PACKET;

/// The most bytes of `mosquitto.db`.
const DATABASE_MAX: u64 = 2 << 30;
/// The size of packets that a node takes by default, and room for all that a packet has beside its payload.
const USUAL_PACKET: u64 = 1 << 20;
const HEAD_BYTES: u64 = 64 << 10;

/// Advice for lines without a counterpart, by the beginning of their keys.
const ADVICE: [(&[&str], &str); 7] = [
    (
        &["log_", "connection_messages", "websockets_log"],
        "the log goes to standard error, by log_level and log_format",
    ),
    (&["pid_file", "user"], "the service manager does that"),
    (&["autosave_"], "messages are written before they are acknowledged"),
    (&["tls_version", "ciphers", "dhparamfile", "bridge_tls_version"], "TLS is 1.2 or 1.3, with ECDHE"),
    (
        &["queue_qos0_messages", "upgrade_outgoing_qos"],
        "only messages with QoS 1 and 2 wait, except in a [[queue]]",
    ),
    (&["notification"], "the metric bridge_up has the state"),
    (&["include_dir"], "Mosquitto ignores it in an included file, too"),
];

/// The result so far.
pub(super) struct Translation {
    dir: PathBuf,
    /// The settings, by their sections.
    sections: BTreeMap<&'static str, BTreeMap<&'static str, String>>,
    /// The files that the settings name, with their content.
    pub files: BTreeMap<PathBuf, String>,
    /// Lines for the operator.
    pub notes: String,
    pub listeners: Listeners,
    pub bridges: Vec<Bridge>,
    database: Option<PathBuf>,
    max_packet_size: Option<u64>,
}

impl Translation {
    /// Translates the lines for a node with its files in `dir`.
    pub fn of(lines: &[Line], dir: &Path) -> Result<Translation, Failure> {
        let mut it = Translation {
            dir: dir.to_owned(),
            sections: BTreeMap::new(),
            files: BTreeMap::new(),
            notes: String::new(),
            listeners: Listeners::default(),
            bridges: Vec::new(),
            database: None,
            max_packet_size: None,
        };
        let (mut general, mut listeners, mut bridges) =
            (Lines::default(), vec![Lines::default()], Vec::new());
        let last = lines.iter().rfind(|line| line.key == "per_listener_settings");
        let is_separate = last.map(Line::truth).transpose()?.unwrap_or(false);
        for line in lines.iter().filter(|line| line.key != "per_listener_settings") {
            let key = &*line.key;
            listeners.extend((key == "listener").then(Lines::default));
            bridges.extend((key == "connection").then(Lines::default));
            let owner = match key {
                "port" | "bind_address" => listeners.first_mut(),
                _ if listeners::owns(key) || is_separate && listeners::is_about_access(key) => {
                    listeners.last_mut()
                }
                _ if bridges::owns(key) => bridges.last_mut(),
                _ => None,
            };
            owner.unwrap_or(&mut general).0.push(line.clone());
        }
        it.listeners = Listeners::translate(listeners, &mut general, &mut it)?;
        for (number, lines) in (1..).zip(bridges) {
            let bridge = Bridge::translate(number, lines, &mut it)?;
            it.bridges.extend(bridge);
        }
        it.translate_limits(&mut general)?;
        it.find_database(&mut general)?;
        it.leave_out(general);
        if it.listeners.is_guarded {
            // Otherwise any user of the machine could publish through the API, or join with a node.
            for (section, key, name) in
                [("listen", "http_token_file", "token"), ("cluster", "cookie_file", "cookie")]
            {
                let secret =
                    cookie::new_line().map_err(|error| Failure::System("cannot make a secret", error))?;
                let file = it.add_file(name, secret.to_string());
                it.set(section, key, file);
            }
            let _ = writeln!(
                it.notes,
                "Commands that change something need --http-token-file {}",
                dir.join("token").display()
            );
        }
        Ok(it)
    }

    fn translate_limits(&mut self, lines: &mut Lines) -> Result<(), Failure> {
        for (old, section, key, unit, unlimited) in [
            ("max_inflight_messages", "limits", "max_inflight", "", None),
            ("max_queued_messages", "limits", "max_queued_messages", "", None),
            ("max_queued_bytes", "limits", "max_queued_bytes", "", None),
            ("max_keepalive", "broker", "max_keep_alive", "s", Some(65_535)),
            ("sys_interval", "broker", "sys_interval", "s", None),
        ] {
            let number = lines.take(&[old]).map(|line| line.number::<u32>()).transpose()?;
            match number.filter(|it| Some(*it) != unlimited && (*it > 0 || old == "sys_interval")) {
                Some(number) if unit.is_empty() => self.set(section, key, number),
                Some(number) => self.set(section, key, format!("\"{number}{unit}\"")),
                None => {}
            }
        }
        for (old, section, key) in [
            (&["max_qos", "maximum_qos"][..], "broker", "max_qos"),
            (&["max_topic_alias"], "limits", "topic_alias_maximum"),
        ] {
            let number = lines.take(old).map(|line| line.number::<u16>()).transpose()?;
            number.into_iter().for_each(|number| self.set(section, key, number));
        }
        if lines.take_truth("retain_available")? == Some(false) {
            self.set("broker", "retain_available", false);
        }
        for (old, more) in [("max_packet_size", 0), ("message_size_limit", 1024)] {
            let size = lines.take(&[old]).map(|line| line.number::<u32>()).transpose()?;
            let size = size.filter(|size| *size > 0).map(|size| u64::from(size) + more);
            self.max_packet_size = self.max_packet_size.into_iter().chain(size).min();
        }
        let hours = match lines.take(&["persistent_client_expiration"]) {
            None => 10 * 365 * 24,
            Some(line) => {
                let units = [('h', 1), ('d', 24), ('w', 7 * 24), ('m', 30 * 24), ('y', 365 * 24)];
                let hours = |(unit, hours)| {
                    Some(u64::from(line.value.strip_suffix(unit)?.parse::<u16>().ok()?) * hours)
                };
                units.into_iter().find_map(hours).ok_or_else(|| line.error("it needs a time such as 14d"))?
            }
        };
        self.set("limits", "max_session_expiry", format!("\"{}h\"", hours.min(100 * 365 * 24)));
        Ok(())
    }

    fn find_database(&mut self, lines: &mut Lines) -> Result<(), Failure> {
        let (folder, name) = (lines.take(&["persistence_location"]), lines.take(&["persistence_file"]));
        let Some(line) = lines.take(&["persistence", "retained_persistence"]) else { return Ok(()) };
        let name = Path::new(name.as_ref().map_or("mosquitto.db", |line| &line.value));
        let path = folder.map_or_else(
            || line.path_of(name),
            |folder| folder.path().join(name.strip_prefix("/").unwrap_or(name)),
        );
        self.database = line.truth()?.then_some(path);
        Ok(())
    }

    /// Returns the path and the content of `mosquitto.db`, if there is one.
    pub fn read_database(&mut self) -> Result<Option<(PathBuf, Vec<u8>)>, Failure> {
        let Some(path) = self.database.clone() else {
            self.notes.push_str(
                "Mosquitto runs without persistence, so it has no sessions and retained messages to import\n",
            );
            return Ok(None);
        };
        let read = || {
            let (file, mut bytes) = (File::open(&path)?, Vec::new());
            match file.metadata()? {
                facts if !facts.is_file() => Err(io::Error::other("it is no regular file")),
                facts if facts.len() > DATABASE_MAX => {
                    Err(io::Error::other("it has more than 2 GiB, the limit for an import"))
                }
                _ => file.take(DATABASE_MAX).read_to_end(&mut bytes).map(|_| bytes),
            }
        };
        match read() {
            Ok(bytes) => Ok(Some((path, bytes))),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Err(Failure::Usage(format!(
                "{} is missing: stop Mosquitto, which writes it then, or correct persistence_location",
                path.display()
            ))),
            Err(error) => Err(Failure::File { path, error }),
        }
    }

    /// Returns the text of `rumormq.toml`.
    pub fn config(&mut self, database: &Database<'_>) -> String {
        let largest = database.messages.values().map(|it| it.payload.len() as u64 + HEAD_BYTES).max();
        let size = self.max_packet_size.unwrap_or(USUAL_PACKET.max(largest.unwrap_or(0)));
        let size = size.clamp(1024, LARGEST_PACKET);
        self.set("limits", "max_packet_size", size);
        let _ = writeln!(
            self.notes,
            "A packet may have {size} bytes, with its topic and properties: see max_packet_size"
        );
        let mut text = format!(
            "# Written by `rumormq import mosquitto`\ndata_dir = {}\n",
            quoted(self.dir.join("data"))
        );
        for (section, settings) in &self.sections {
            let _ = writeln!(text, "\n[{section}]");
            settings.iter().for_each(|(key, value)| _ = writeln!(text, "{key} = {value}"));
        }
        text += &self.listeners.tables;
        self.bridges.iter_mut().for_each(|bridge| text += &bridge.table(database));
        text
    }

    /// Notes a setting, whose value is in TOML.
    pub fn set(&mut self, section: &'static str, key: &'static str, value: impl Display) {
        self.sections.entry(section).or_default().insert(key, value.to_string());
    }

    /// Notes a file to write, unless one has this content. Returns its path as a value of TOML.
    pub fn add_file(&mut self, name: &str, content: String) -> String {
        let same = self.files.iter().find(|(_, text)| **text == content && !content.is_empty());
        let path = same.map_or_else(|| self.dir.join(name), |(path, _)| path.clone());
        self.files.insert(path.clone(), content);
        quoted(path)
    }

    pub fn note(&mut self, line: &Line, text: &str) {
        let _ = writeln!(self.notes, "{line}: {text}");
    }

    /// Names lines that have no counterpart.
    pub fn leave_out(&mut self, lines: Lines) {
        for line in lines.0 {
            let advice = ADVICE.iter().find(|(keys, _)| keys.iter().any(|key| line.key.starts_with(key)));
            self.note(
                &line,
                &advice
                    .map_or("no counterpart".to_owned(), |(_, advice)| format!("no counterpart: {advice}")),
            );
        }
    }
}
