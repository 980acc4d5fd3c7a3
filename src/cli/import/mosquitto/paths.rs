//! Finds the files that a configuration names, which may have been written for a container or another machine.

use std::path::{Path, PathBuf};
use std::str::FromStr;

/// The value of `--map`: a folder as Mosquitto has seen it, and its place on this machine.
#[derive(Clone, Debug)]
pub(super) struct ImportPathMapping(PathBuf, PathBuf);

/// The places where files are looked for.
#[derive(Debug)]
pub(super) struct SearchPaths {
    mappings: Vec<ImportPathMapping>,
    /// The folder of `mosquitto.conf`.
    home: PathBuf,
}

/// The result of a search.
pub(super) enum PathLookup {
    /// The file is where the line or `--map` says. A namesake lies near `mosquitto.conf`, if there is a second path.
    Named(PathBuf, Option<PathBuf>),
    /// The file lies near `mosquitto.conf`.
    Nearby(PathBuf),
    /// The file is not at this path, nor anywhere else.
    Missing(PathBuf),
}

impl FromStr for ImportPathMapping {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<ImportPathMapping, &'static str> {
        let sides = text.split_once('=').filter(|(from, to)| !from.is_empty() && !to.is_empty());
        let (from, to) = sides.ok_or("it is not of the form THERE=HERE, such as /mosquitto=./volume")?;
        match Path::new(to).exists() {
            true => Ok(ImportPathMapping(with_slashes(from), absolute(Path::new(to)))),
            false => Err("the path behind = does not exist on this machine"),
        }
    }
}

impl SearchPaths {
    pub fn new(configuration: &Path, mappings: Vec<ImportPathMapping>) -> SearchPaths {
        let file = absolute(configuration);
        let folder = file.parent().unwrap_or(&file);
        SearchPaths { mappings, home: folder.canonicalize().unwrap_or_else(|_| folder.to_owned()) }
    }

    /// Looks for a path that stands in the file `named_in`. A relative one begins beside that file if it exists there, and otherwise,
    /// as in Mosquitto, in the current folder.
    pub fn find(&self, text: &str, named_in: &Path) -> PathLookup {
        let path = with_slashes(text);
        let mapped = self
            .mappings
            .iter()
            .filter_map(|ImportPathMapping(from, to)| Some((path.strip_prefix(from).ok()?, to)));
        if let Some((rest, to)) = mapped.min_by_key(|(rest, _)| rest.components().count()) {
            let path: PathBuf = to.components().chain(rest.components()).collect();
            return if is_present_or_unreadable(&path) {
                PathLookup::Named(path, None)
            } else {
                PathLookup::Missing(path)
            };
        }
        let named = [named_in.with_file_name(text), text.into()]
            .into_iter()
            .find(|it| is_present_or_unreadable(it))
            .map(|it| absolute(&it));
        match (named, self.find_near_conf_file(&path)) {
            (Some(named), nearby) => {
                let is_at_home =
                    |it: &Path| it.ancestors().any(|it| it.canonicalize().is_ok_and(|it| it == self.home));
                let is_other =
                    |it: &PathBuf| !is_at_home(&named) && it.canonicalize().ok() != named.canonicalize().ok();
                let is_in_usual_folder = ["/etc/mosquitto", "/mosquitto"]
                    .iter()
                    .any(|it| named.starts_with(it) && !self.home.starts_with(it));
                match nearby.filter(is_other) {
                    // The configuration was copied with its folder, to a machine that has a Mosquitto of its own.
                    Some(nearby) if is_in_usual_folder => PathLookup::Nearby(nearby),
                    namesake => PathLookup::Named(named, namesake),
                }
            }
            (None, Some(nearby)) => PathLookup::Nearby(nearby),
            (None, None) => PathLookup::Missing(path),
        }
    }

    /// Looks for the longest end of a path beside `mosquitto.conf` and one folder higher. That covers the usual volumes:
    /// `/mosquitto/config/passwd` is `passwd`, and `/mosquitto/data` is `../data`.
    fn find_near_conf_file(&self, path: &Path) -> Option<PathBuf> {
        let names = Vec::from_iter(path.iter().filter(|name| !["/", ".", ".."].iter().any(|it| name == it)));
        let ends =
            (names.len().saturating_sub(16)..names.len()).map(|first| PathBuf::from_iter(&names[first..]));
        let folders = || self.home.ancestors().take(2).filter(|it| it.parent().is_some());
        ends.flat_map(|end| folders().map(move |folder| folder.join(&end))).find(|it| it.exists())
    }
}

/// Returns whether a path exists, or may exist in a folder that cannot be read. Reading it then fails with that reason.
fn is_present_or_unreadable(path: &Path) -> bool {
    path.metadata().map_or_else(|error| error.kind() == std::io::ErrorKind::PermissionDenied, |_| true)
}

/// Reads a path of Windows, too.
fn with_slashes(text: &str) -> PathBuf {
    text.replace('\\', "/").into()
}

fn absolute(path: &Path) -> PathBuf {
    std::path::absolute(path).unwrap_or_else(|_| path.to_owned())
}
