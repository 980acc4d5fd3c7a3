//! Translates the settings for the whole broker, and finds its database.

use std::fs::File;
use std::io::{self, Read};
use std::path::PathBuf;

use rumormq::config::{LARGEST_PACKET, Limits};

use super::access::MosquittoPluginKind;
use super::database::MosquittoDatabase;
use super::lines::{ConfLine, ConfLines};
use super::output::{MosquittoImportOutput, missing_path_advice};
use super::parts::MosquittoConfSections;
use crate::cli::cookie;
use crate::cli::failure::CommandFailure;

/// The most bytes of `mosquitto.db`.
const MOSQUITTO_DB_BYTES_MAX: u64 = 2 << 30;
/// The size of packets that a node takes by default, and room for all that a packet has beside its payload.
const DEFAULT_PACKET_BYTES_MAX: u64 = 1 << 20;
const PACKET_HEADER_ALLOWANCE: u64 = 64 << 10;
const YEAR_SECS: i64 = 365 * 86_400;

/// Takes the limits.
pub(super) fn translate_limits(
    lines: &mut ConfLines,
    database: &MosquittoDatabase<'_>,
    to: &mut MosquittoImportOutput,
) -> Result<(), CommandFailure> {
    raise_limits_to_fit_database(database, to);
    to.set("broker", "overlapping_subscriptions", "\"each\"");
    for (old, key, most) in [
        ("max_inflight_messages", "max_inflight", 65_535),
        ("max_queued_messages", "max_queued_messages", u32::MAX),
        ("max_queued_bytes", "max_queued_bytes", u32::MAX),
        ("global_max_connections", "max_connections", u32::MAX),
        ("global_max_clients", "max_sessions", u32::MAX),
    ] {
        let number = to.take_number::<u32>(lines, old)?.filter(|number| *number > 0);
        number.into_iter().for_each(|number| to.set("limits", key, number.min(most)));
    }
    if let Some(secs) = to.take_number::<u16>(lines, "max_keepalive")?.filter(|secs| *secs < u16::MAX) {
        to.set("broker", "max_keep_alive", format!("\"{secs}s\""));
    }
    if let Some(secs) = to.take_number::<u16>(lines, "sys_interval")? {
        to.set("broker", "sys_interval", format!("\"{}s\"", secs.min(3600)));
    }
    if lines.take_boolean("retain_available")? == Some(false) {
        to.set("broker", "retain_available", false);
    }
    let secs = lines
        .take("persistent_client_expiration")
        .map_or(Ok(10 * YEAR_SECS), |line| parse_duration_secs(&line))?;
    let secs = secs.min(100 * YEAR_SECS);
    to.set(
        "limits",
        "max_session_expiry",
        if secs % 3600 == 0 { format!("\"{}h\"", secs / 3600) } else { format!("\"{secs}s\"") },
    );

    let mut sizes = Vec::new();
    for (old, head) in [("max_packet_size", 0), ("message_size_limit", 1024)] {
        let Some(line) = lines.take(old) else { continue };
        let size = u64::from(to.number::<u32>(&line)?);
        if size > 0 && (head > 0 || !(1024..=LARGEST_PACKET).contains(&size)) {
            to.note(
                &line,
                &format!("a node limits whole packets, to between 1024 and {LARGEST_PACKET} bytes"),
            );
        }
        sizes.extend((size > 0).then_some(size + head));
    }
    let largest =
        database.messages.values().map(|it| it.payload.len() as u64 + PACKET_HEADER_ALLOWANCE).max();
    let size = sizes
        .into_iter()
        .min()
        .unwrap_or(DEFAULT_PACKET_BYTES_MAX.max(largest.unwrap_or(0)))
        .clamp(1024, LARGEST_PACKET);
    to.set("limits", "max_packet_size", size);
    to.say(format_args!(
        "A packet may have {size} bytes, with its topic and properties: see max_packet_size"
    ));
    Ok(())
}

/// Raises the default limits that the content of the database exceeds.
fn raise_limits_to_fit_database(database: &MosquittoDatabase<'_>, to: &mut MosquittoImportOutput) {
    let retained = || database.retained.iter().filter_map(|id| database.messages.get(id));
    let filters = || database.clients.values().flat_map(|client| &client.subscriptions).map(|it| it.filter);
    let levels = retained().map(|it| it.topic).chain(filters()).map(|it| it.split('/').count()).max();
    let bytes = retained().map(|it| it.topic.len() + it.payload.len() + it.properties.len() + 200).sum();
    let usual = Limits::default();
    for (key, needed, usual, most) in [
        ("max_filter_levels", levels.unwrap_or(0), usual.max_filter_levels, 65_535),
        ("max_filter_len", filters().map(str::len).max().unwrap_or(0), usual.max_filter_len, 65_535),
        ("max_retained_messages", retained().count(), usual.max_retained_messages, usize::MAX),
        ("max_retained_bytes", bytes, usual.max_retained_bytes, usize::MAX),
        ("max_sessions", database.clients.len(), usual.max_sessions, usize::MAX),
    ] {
        if needed > usual {
            to.set("limits", key, (2 * needed).min(most));
            to.say(format_args!("{key} is raised for the content of mosquitto.db"));
        }
    }
}

/// Reads a time, whose `m` is a month.
fn parse_duration_secs(line: &ConfLine) -> Result<i64, CommandFailure> {
    let units =
        [("s", 1), ("h", 3600), ("d", 86_400), ("w", 7 * 86_400), ("m", 30 * 86_400), ("y", YEAR_SECS)];
    let (count, unit) = line.number_with_rest()?;
    let unit = units.into_iter().find(|(name, _)| count > 0 && name.eq_ignore_ascii_case(unit));
    unit.map(|(_, secs)| count.saturating_mul(secs))
        .ok_or_else(|| line.error("it needs a time such as 14d, in s, h, d, w, m or y"))
}

/// Gives the API tokens and the cluster a cookie. Otherwise any user of the machine could read, publish, or join with a node.
pub(super) fn add_api_tokens_and_cookie(to: &mut MosquittoImportOutput) -> Result<(), CommandFailure> {
    for (section, key, name) in [
        ("listen", "http_token_file", "token"),
        ("listen", "http_read_token_file", "read-token"),
        ("cluster", "cookie_file", "cookie"),
    ] {
        let secret = cookie::generate_cookie_line()
            .map_err(|error| CommandFailure::System("cannot make a secret", error))?;
        let file = to.add_file(name, secret.to_string());
        to.set(section, key, file);
    }
    to.say(format!(
        "Commands such as `rumormq status` need --http-token-file {}",
        to.dir.join("token").display()
    ));
    Ok(())
}

/// Takes the lines about persistence. Returns the path and the content of `mosquitto.db`, if there is one and it `is_wanted`.
pub(super) fn read_database(
    parts: &mut MosquittoConfSections,
    is_wanted: bool,
    to: &mut MosquittoImportOutput,
) -> Result<Option<(PathBuf, Vec<u8>)>, CommandFailure> {
    let lines = &mut parts.general;
    let (folder, name) = (lines.take("persistence_location"), lines.take("persistence_file"));
    let sqlite = parts
        .plugins
        .iter()
        .find(|(load, _)| MosquittoPluginKind::of(load) == Some(MosquittoPluginKind::PersistSqlite));
    let line = match (lines.take_if_true("persistence")?, sqlite) {
        _ if !is_wanted => None,
        (_, Some((load, _))) => {
            return Err(load.error(
                "its SQLite store cannot be read: give --without-data, and then fetch the retained messages from the running Mosquitto \
                 with a bridge, as docs/reference/coming-from.md shows",
            ));
        }
        (line, None) => line,
    };
    let Some(line) = line else {
        to.say(if is_wanted {
            "Mosquitto runs without persistence, so it has no sessions and retained messages to import"
        } else {
            "Sessions and retained messages are not imported"
        });
        return Ok(None);
    };
    let uncommented = |line: &ConfLine| line.before_comment().unwrap_or(&line.value).to_owned();
    let name = name.as_ref().map_or("mosquitto.db".to_owned(), uncommented);
    let place = folder.as_ref().map(uncommented);
    let named = place.as_ref().map_or(name.clone(), |it| {
        format!("{}/{}", it.trim_end_matches(['/', '\\']), name.trim_start_matches('/'))
    });
    let line = folder.unwrap_or(line);
    let path = match to.find(&line, &named) {
        Ok(path) => path,
        Err(missing) => {
            let Ok(folder) = place.map_or(Ok(PathBuf::new()), |place| to.find(&line, &place)) else {
                let advice = missing_path_advice(&named);
                return Err(line.error(&format!(
                    "{} is missing: {advice}. --without-data imports only the configuration",
                    missing.display()
                )));
            };
            let text = "is missing, so NO sessions and retained messages are imported. If Mosquitto has any, stop it, which writes the file, \
                        and import again; --map gives another path";
            to.note(&line, &format!("{} {text}", folder.join(name).display()));
            return Ok(None);
        }
    };
    let read = || {
        let (file, mut bytes) = (File::open(&path)?, Vec::new());
        match file.metadata()? {
            facts if !facts.is_file() => Err(io::Error::other("it is no regular file")),
            facts if facts.len() > MOSQUITTO_DB_BYTES_MAX => {
                Err(io::Error::other("it has more than 2 GiB, the limit for an import"))
            }
            _ => file.take(MOSQUITTO_DB_BYTES_MAX).read_to_end(&mut bytes).map(|_| bytes),
        }
    };
    let bytes = read().map_err(|error| line.error(&format!("cannot read {}: {error}", path.display())))?;
    Ok(Some((path, bytes)))
}
