//! Keeps a running node up to date with its sources: all of them on request, and its certificates and secrets by itself.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rumormq::admin::view::{ReloadAnswer, ReloadedView};
use rumormq::config::{Change, Config, ConfigErrors, Counts, Setting};
use rumormq::node::Node;
use rumormq_machine::spawn_blocking;

use super::given::NodeConfigArgs;
use super::logging::ProcessLog;

/// The time between two looks at the files. A change counts when two looks in succession agree.
pub(super) const FILE_CHANGE_CHECK_EVERY: Duration = Duration::from_secs(5);

/// The settings that were read last.
pub(super) struct LoadedSettings {
    pub config: Config,
    /// Whether no source names the data directory.
    pub has_default_data_dir: bool,
    secret_files: Vec<(&'static Setting, String)>,
    watch: FileWatch,
}

/// The facts of a file that change with its content, also if a link on its path is swapped. `None` if it is no regular file.
type FileStamp = Option<[i64; 5]>;
type FileStamps = BTreeMap<PathBuf, FileStamp>;

/// Decides when files have changed and come to rest.
#[derive(Default)]
struct FileWatch {
    /// The files as they were before they were read.
    read: FileStamps,
    /// The last look.
    seen: FileStamps,
}

impl LoadedSettings {
    /// Reads all sources.
    pub fn read(given: &NodeConfigArgs) -> Result<LoadedSettings, ConfigErrors> {
        let began = std::time::SystemTime::now();
        let resolution = given.explain();
        let secret_files = resolution.secret_files();
        let has_default_data_dir = !resolution.given.contains_key("data_dir");
        let config = resolution.into_result()?;
        let mut settings =
            LoadedSettings { config, has_default_data_dir, secret_files, watch: FileWatch::default() };
        settings.watch.read = stamps(settings.paths());
        // A secret that has changed meanwhile may have been read before that.
        let began = began.duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
        let began = [began.as_secs() as i64, began.subsec_nanos().into()];
        settings.watch.read.retain(|_, stamp| stamp.is_none_or(|[.., secs, nanos]| [secs, nanos] < began));
        Ok(settings)
    }

    /// Reads all sources again, and applies what can change on a running node.
    pub async fn reload(&mut self, given: &NodeConfigArgs, node: &Node, log: &ProcessLog) -> ReloadAnswer {
        let reloaded = async {
            let next = LoadedSettings::read(given)
                .map_err(|errors| Vec::from_iter(errors.0.iter().map(ToString::to_string)))?;
            let changes = node.reload(&next.config).await.map_err(|error| vec![error.to_string()])?;
            Ok::<_, Vec<String>>((next, changes))
        };
        let (next, changes) = reloaded.await.inspect_err(|mistakes| {
            for error in mistakes {
                tracing::error!(%error, "cannot reload, and nothing has changed: correct the mistake, and send SIGHUP again");
            }
        })?;
        *self = next;
        log.set_filter(&self.config.log_level);
        tracing::info!(changes = changes.len(), "the configuration and its files have been read again");
        Ok(report(&changes))
    }

    /// Reads the certificates, keys, revocation lists and secrets again if one of them has changed. All other settings stay, because
    /// an operator may be in the middle of editing them.
    pub async fn reload_changed_credentials(&mut self, node: &Node) {
        let paths = self.paths();
        let Ok(stamps) = spawn_blocking(move || stamps(paths)).await else { return };
        if !self.watch.handle_file_stamps(stamps) {
            return;
        }
        let (mut config, secret_files) = (self.config.clone(), self.secret_files.clone());
        let read = spawn_blocking(move || {
            // A pipe can be read only once.
            let files = secret_files
                .iter()
                .filter(|(_, path)| !Path::new(path).exists() || stamp(Path::new(path)).is_some());
            let faults =
                Vec::from_iter(files.filter_map(|(setting, path)| setting.set(&mut config, path).err()));
            (config, faults)
        });
        let Ok((config, mut faults)) = read.await else { return };
        match node.renew(&config).await {
            Ok((mut changes, more)) => {
                self.config = config;
                changes.retain(|change| change.counts != Counts::Restart);
                report(&changes);
                faults.extend(more.iter().map(ToString::to_string));
            }
            Err(error) => faults.push(error.to_string()),
        }
        for error in faults {
            tracing::error!(%error, "certificates or secrets have changed and cannot be used, so the former ones stay: correct the files");
        }
    }

    fn paths(&self) -> Vec<PathBuf> {
        let secrets = self.secret_files.iter().map(|(_, path)| PathBuf::from(path));
        secrets.chain(rumormq::node::tls_paths(&self.config)).collect()
    }
}

impl FileWatch {
    /// Handles a look at the files. Returns whether they are to be read now.
    fn handle_file_stamps(&mut self, stamps: FileStamps) -> bool {
        let is_due = stamps == self.seen && stamps != self.read;
        if is_due {
            self.read.clone_from(&stamps);
        }
        self.seen = stamps;
        is_due
    }
}

fn stamps(paths: Vec<PathBuf>) -> FileStamps {
    paths.into_iter().map(|path| (path.clone(), stamp(&path))).collect()
}

fn stamp(path: &Path) -> FileStamp {
    let facts = path.metadata().ok().filter(|facts| facts.is_file())?;
    Some([facts.dev() as i64, facts.ino() as i64, facts.size() as i64, facts.ctime(), facts.ctime_nsec()])
}

/// Logs changes, and returns them.
fn report(changes: &[Change]) -> ReloadedView {
    let describe = |change: &Change| {
        let line = match change.counts {
            Counts::Now => format!("{change}: applies now"),
            Counts::NewConnections => format!("{change}: applies to new connections"),
            Counts::Restart => format!("{change}: restart the node to apply this"),
        };
        match change.counts {
            Counts::Restart => tracing::warn!("{change}: restart the node to apply this"),
            _ => tracing::info!("{line}"),
        }
        line
    };
    let needs_restart = changes.iter().any(|change| change.counts == Counts::Restart);
    ReloadedView { changes: changes.iter().map(describe).collect(), needs_restart }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_are_read_once_when_they_have_come_to_rest() {
        let pair = |certificate, key| {
            FileStamps::from([("c".into(), Some([certificate; 5])), ("k".into(), Some([key; 5]))])
        };
        let mut watch = FileWatch { read: pair(1, 1), seen: FileStamps::new() };
        let looks = [(1, 1), (1, 1), (2, 1), (2, 2), (2, 2), (2, 2)];
        assert_eq!(
            looks.map(|(certificate, key)| watch.handle_file_stamps(pair(certificate, key))),
            [false, false, false, false, true, false]
        );
    }
}
