//! Sorts the lines of `mosquitto.conf` and of the files that it includes by their owners.

use std::path::Path;

use super::keys::ConfKeyScope;
use super::lines::{self, ConfLine, ConfLines};
use super::output::MosquittoImportOutput;
use crate::cli::failure::CommandFailure;

/// The most lines of all files together, without comments.
const MOSQUITTO_CONF_LINES_MAX: usize = 100_000;
/// The most listeners, the most bridges and the most plug-ins.
const CONF_SECTIONS_PER_KIND_MAX: usize = 1000;

/// A configuration.
#[derive(Default)]
pub(super) struct MosquittoConfSections {
    /// The lines for the whole broker, and those about access to all listeners.
    pub general: ConfLines,
    pub default_listener: ConfLines,
    pub listeners: Vec<ConfLines>,
    pub bridges: Vec<ConfLines>,
    /// The line that loads each plug-in, and its options. The former is among the lines of its owner, too.
    pub plugins: Vec<(ConfLine, ConfLines)>,
    is_per_listener: bool,
    count: usize,
}

impl MosquittoConfSections {
    pub fn read(
        path: &Path,
        to: &mut MosquittoImportOutput,
    ) -> Result<MosquittoConfSections, CommandFailure> {
        let mut parts = MosquittoConfSections::default();
        parts.add_file(path, false, to)?;
        Ok(parts)
    }

    /// Adds the lines of a file. As in Mosquitto, each file begins with the default listener.
    fn add_file(
        &mut self,
        path: &Path,
        is_included: bool,
        to: &mut MosquittoImportOutput,
    ) -> Result<(), CommandFailure> {
        let (mut listener, mut bridge, mut plugin) = (None, None, None);
        for line in lines::read(path)? {
            self.count += 1;
            if self.count > MOSQUITTO_CONF_LINES_MAX
                || self.listeners.len().max(self.bridges.len()).max(self.plugins.len())
                    > CONF_SECTIONS_PER_KIND_MAX
            {
                let reason = format!(
                    "an import takes {MOSQUITTO_CONF_LINES_MAX} settings, and {CONF_SECTIONS_PER_KIND_MAX} listeners, bridges and plug-ins each"
                );
                return Err(line.error(&reason));
            }
            match &*line.key {
                "include_dir" if is_included => {
                    to.note(&line, "Mosquitto ignores it in an included file, too");
                    continue;
                }
                "include_dir" => {
                    for file in to.files_in(&line, |name| name.ends_with(".conf"))? {
                        self.add_file(&file, true, to)?;
                    }
                    continue;
                }
                "per_listener_settings" => {
                    self.is_per_listener = line.boolean()?;
                    continue;
                }
                "listener" => listener = Some(push(&mut self.listeners, ConfLines::default())),
                "connection" => bridge = Some(push(&mut self.bridges, ConfLines::default())),
                "plugin" | "global_plugin" | "plugin_load" => {
                    plugin = Some(push(&mut self.plugins, (line.clone(), ConfLines::default())))
                }
                "plugin_use" => {
                    plugin = self.plugins.iter().position(|(load, _)| is_plugin_loaded_by(&line, load))
                }
                _ => {}
            }
            let owner = match line.owner {
                ConfKeyScope::Access if !self.is_per_listener => Some(&mut self.general),
                ConfKeyScope::Broker => Some(&mut self.general),
                ConfKeyScope::DefaultListener => Some(&mut self.default_listener),
                ConfKeyScope::Listener | ConfKeyScope::Access => {
                    Some(listener.map_or(&mut self.default_listener, |at| &mut self.listeners[at]))
                }
                ConfKeyScope::Bridge => bridge.map(|at| &mut self.bridges[at]),
                ConfKeyScope::Plugin => plugin.map(|at| &mut self.plugins[at].1),
            };
            let missing = if line.owner == ConfKeyScope::Bridge { "connection" } else { "plugin" };
            let unowned = || {
                line.error(&format!("Mosquitto does not start without a line `{missing}` before it: add one, or remove this line"))
            };
            owner.ok_or_else(unowned)?.0.push(line);
        }
        Ok(())
    }
}

/// Returns whether `load` is the line that loads the plug-in which `line` uses.
pub(super) fn is_plugin_loaded_by(line: &ConfLine, load: &ConfLine) -> bool {
    match &*line.key {
        "plugin_use" => load.key == "plugin_load" && load.first_word() == line.first_word(),
        _ => load.to_string() == line.to_string(),
    }
}

/// Returns the index of the new item.
fn push<T>(list: &mut Vec<T>, item: T) -> usize {
    list.push(item);
    list.len() - 1
}
