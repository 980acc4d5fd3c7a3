//! `rumormq export`: asks the nodes for their pages, and writes them to a file.

use std::fs::{self, File};
use std::io::{self, BufWriter};
use std::os::fd::AsFd;
use std::os::unix::fs::OpenOptionsExt;
use std::path::PathBuf;

use clap::Args;
use rumormq::admin::next_page;
use rumormq::admin::view::{BackupList, BackupPage, ClusterView, HistoriesView, MemberState, StatsView};
use rumormq::broker::BackupKeyKind;
use rumormq::cluster::delivery::shared::BacklogKey;
use rumormq_machine::clock;

use super::file::{
    BACKUP_VERSION_BASE, BACKUP_VERSION_WITH_HISTORIES, BACKUP_VERSION_WITH_REVOCATIONS, BackupEntryCounts,
    BackupNodeCoverage, BackupWriter,
};
use super::sessions::BackupSessionWriter;
use super::source::{BackupSourceNode, cluster};
use crate::cli::client::{NodeApiEndpoint, RequestNodeScope, parse_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::remote::ask::{print, print_to_stderr};

/// Arguments of `rumormq export`.
#[derive(Debug, Args)]
pub(in crate::cli) struct ExportBackupArgs {
    /// The file to write, which must not exist yet; - for standard output
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// The nodes whose sessions are saved
    #[arg(long, value_enum, default_value = "cluster")]
    scope: RequestNodeScope,
    /// Also save the records of histories
    #[arg(long)]
    histories: bool,
    #[command(flatten)]
    target: NodeApiEndpoint,
}

impl ExportBackupArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let before = cluster(&self.target)?;
        let sources = self.sources(&before);
        let file = match self.is_piped() {
            true => io::stdout().as_fd().try_clone_to_owned().map(File::from),
            false => fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(&self.file),
        };
        let file = file.map_err(|error| match error.kind() {
            io::ErrorKind::AlreadyExists => {
                CommandFailure::Usage(format!("{} exists already: name another file", self.file.display()))
            }
            _ => self.failure_from_io_error(error),
        })?;
        // A part of a backup would stand in the way of the next try.
        let (BackupEntryCounts { sessions, retained, access }, missing) = self
            .save(&sources, &before, &file)
            .inspect_err(|_| _ = (!self.is_piped()).then(|| fs::remove_file(&self.file)))?;
        self.warn_of_omitted_histories();
        let content = format!(
            "has {sessions} sessions of {} nodes, {retained} retained messages, and {access} users and bans",
            sources.len()
        );
        if self.is_piped() {
            print_to_stderr(&format!("the backup {content}"));
        } else {
            print(&format!("{} {content}", self.file.display()))?;
        }
        CommandFailure::if_incomplete(missing)
    }

    fn warn_of_omitted_histories(&self) {
        let listed = (!self.histories).then(|| {
            parse_api_response::<HistoriesView>(&self.target.ask("/api/v1/histories", &[]).ok()?).ok()
        });
        for history in listed.flatten().iter().flat_map(|it| &it.histories).filter(|it| it.bytes > 0) {
            print_to_stderr(&format!(
                "rumormq: the backup leaves out the records of the history {}: --histories saves them",
                history.name
            ));
        }
    }

    fn is_piped(&self) -> bool {
        self.file.as_os_str() == "-"
    }

    /// Writes the whole file. Returns its entries, and a sentence for each part of the scope that it lacks.
    fn save(
        &self,
        sources: &[BackupSourceNode],
        before: &ClusterView,
        file: &File,
    ) -> Result<(BackupEntryCounts, Vec<String>), CommandFailure> {
        let failed = |error| self.failure_from_io_error(error);
        let access: Vec<BackupPage> =
            pages(&sources[0], BackupList::Access, None).collect::<Result<_, _>>()?;
        let mut keys =
            access.iter().flat_map(|page| &page.access).map(|it| BackupKeyKind::of(&it.key, &it.value));
        let format = match self.histories {
            _ if keys.any(|it| it == BackupKeyKind::Withdrawal) => BACKUP_VERSION_WITH_REVOCATIONS,
            true => BACKUP_VERSION_WITH_HISTORIES,
            false => BACKUP_VERSION_BASE,
        };
        let mut writer =
            BackupWriter::begin(BufWriter::new(file), clock::cluster_ms(), format).map_err(failed)?;
        for page in pages(&sources[0], BackupList::Retained, None).chain(access.into_iter().map(Ok)) {
            writer.add(&page?).map_err(failed)?;
        }
        let mut sessions = BackupSessionWriter::new(|page: &BackupPage| writer.add(page).map_err(failed));
        sources.iter().try_for_each(|source| sessions.save(source, None))?;
        let mut missing = Vec::new();
        if self.scope == RequestNodeScope::Cluster {
            missing.extend(sessions.save_moved(&self.target, || Ok(self.sources(&cluster(&self.target)?)))?);
        }
        for source in sources.iter().filter(|_| self.histories) {
            let cursor = Some(next_page(&format!("\0{}\0{}", 0, BacklogKey::history_keys_lower_bound())));
            for page in pages(source, BackupList::Sessions, cursor) {
                writer.add(&page?).map_err(failed)?;
            }
        }
        // A node may have joined meanwhile.
        let after = cluster(&self.target)?;
        // After its own restart, a node has unreachable members only among those that do not answer.
        let stats: StatsView =
            parse_api_response(&self.target.ask("/api/v1/stats", &[("scope", "cluster")])?)?;
        let coverage = coverage(sources, [before, &after], stats.missing.into_iter().map(|it| it.node));
        match coverage.note() {
            Some(note) if self.scope == RequestNodeScope::Node => {
                print_to_stderr(&format!("rumormq: --scope node asks one node: {note}"));
            }
            Some(note) => missing.push(format!(
                "a node is down or unreachable: {note}; the rest can be imported, but export again when all nodes answer"
            )),
            None => {}
        }
        let entries = writer.finish(coverage).map_err(failed)?;
        if file.metadata().map_err(failed)?.is_file() {
            file.sync_all().map_err(failed)?;
        }
        Ok((entries, missing))
    }

    /// Returns the nodes in the scope that are reachable. The first is the node that is asked.
    fn sources(&self, view: &ClusterView) -> Vec<BackupSourceNode> {
        let present =
            view.members.iter().filter(|it| matches!(it.state, MemberState::Alive | MemberState::Suspect));
        let others = present
            .map(|it| &it.name)
            .filter(|name| self.scope == RequestNodeScope::Cluster && **name != view.node);
        [&view.node]
            .into_iter()
            .chain(others)
            .map(|name| BackupSourceNode::new(name, &self.target, view))
            .collect()
    }

    fn failure_from_io_error(&self, error: io::Error) -> CommandFailure {
        CommandFailure::File { path: self.file.clone(), error }
    }
}

/// Fetches the pages of a list, from a cursor on.
fn pages(
    source: &BackupSourceNode,
    list: BackupList,
    cursor: Option<String>,
) -> impl Iterator<Item = Result<BackupPage, CommandFailure>> {
    let mut next = Some(cursor);
    std::iter::from_fn(move || {
        let mut page = source.page(list, next.take()?);
        next = page.as_mut().ok().and_then(|page| page.next.take()).map(Some);
        Some(page)
    })
}

/// Returns which members were asked and which were not. A node that has left has no sessions.
fn coverage(
    sources: &[BackupSourceNode],
    views: [&ClusterView; 2],
    silent: impl Iterator<Item = String>,
) -> BackupNodeCoverage {
    let mut coverage = BackupNodeCoverage::default();
    coverage.nodes.extend(sources.iter().map(|source| source.name.clone()));
    let members = views.iter().flat_map(|view| &view.members).filter(|it| it.state != MemberState::Left);
    coverage.missing.extend(
        members.map(|it| it.name.clone()).chain(silent).filter(|name| !coverage.nodes.contains(name)),
    );
    coverage
}
