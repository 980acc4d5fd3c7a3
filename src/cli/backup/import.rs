//! `rumormq import backup`: checks a backup, and gives its pages to a node.

use std::fs::File;
use std::io::Seek;
use std::os::fd::AsFd;
use std::path::PathBuf;

use clap::Args;
use rumormq::admin::view::{ImportedView, RestoredView};

use super::BACKUP_PAGE_EXTRA_TIMEOUT;
use super::file::{BackupEntryCounts, BackupReader, BackupSummary};
use super::removed_users::BackedUpUsers;
use crate::cli::client::{NodeApiEndpoint, parse_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::remote::ask::{print, print_to_stderr};

/// Arguments of `rumormq import backup`.
#[derive(Debug, Args)]
pub(in crate::cli) struct ImportBackupArgs {
    /// A file that `rumormq export` has written; - for standard input
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Only check that the backup is complete, and summarise its content. No node is contacted
    #[arg(long, conflicts_with = "partial")]
    check: bool,
    /// Import an incomplete or damaged backup up to its first bad line. The command still exits with an error
    #[arg(long)]
    partial: bool,
    /// Add a user of the backup again that was removed since; may be repeated. The audit log has this as a new grant
    #[arg(long, value_name = "NAME", conflicts_with = "check")]
    restore_user: Vec<String>,
    #[command(flatten)]
    target: NodeApiEndpoint,
}

impl ImportBackupArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let path = self.file.display();
        let failed = |error| CommandFailure::File { path: self.file.clone(), error };
        let file = match self.file.as_os_str() == "-" {
            true => std::io::stdin().as_fd().try_clone_to_owned().map(File::from),
            false => File::open(&self.file),
        };
        let mut file = file.map_err(failed)?;
        if self.check {
            let summary = BackupReader::new(&file)
                .finish()
                .map_err(|error| CommandFailure::Usage(format!("{path}: {error}")))?;
            self.print_backup_notes(&summary);
            return print(&format!("{path} has {}", summary.entries));
        }
        // A pipe can be read only once, so it is checked while it is imported.
        if !self.partial && file.metadata().map_err(failed)?.is_file() {
            self.validate_whole_file(BackupReader::new(&file))?;
            file.rewind().map_err(failed)?;
        }
        self.import(BackupReader::new(&file))
    }

    /// Reads the whole file before anything is changed.
    fn validate_whole_file(&self, mut reader: BackupReader<&File>) -> Result<(), CommandFailure> {
        let mut hint = "";
        loop {
            match reader.next_page() {
                Ok(Some(_)) => hint = "; --partial imports the lines before",
                Ok(None) => return Ok(()),
                Err(error) => {
                    let path = self.file.display();
                    return Err(CommandFailure::Usage(format!("{path}: {error}. Nothing is imported{hint}")));
                }
            }
        }
    }

    fn import(&self, mut reader: BackupReader<&File>) -> Result<(), CommandFailure> {
        let path = self.file.display();
        // `None` until the node has taken a page.
        let (mut all, mut replaced): (Option<RestoredView>, _) = (None, 0);
        let so_far = |all: Option<RestoredView>| match all {
            Some(all) => format!("The lines before are imported:\n{}", report(all)),
            None => "No line before is imported".to_owned(),
        };
        let unread = |error, all| CommandFailure::Usage(format!("{path}: {error}. {}", so_far(all)));
        let mut users = BackedUpUsers::new(&self.restore_user);
        while let Some(page) = reader.next_page().map_err(|error| unread(error, all))? {
            let answer =
                self.target.post_with_extra_timeout("/api/v1/restore", &page, BACKUP_PAGE_EXTRA_TIMEOUT);
            let ImportedView { restored, sessions_replaced, .. } =
                answer.and_then(|answer| parse_api_response(&answer)).map_err(|failure| match failure {
                    CommandFailure::Answer(why) => CommandFailure::Answer(format!(
                        "{path}: line {}: {why}. This line may be imported in part. {}",
                        reader.line(),
                        so_far(all)
                    )),
                    failure if all.is_some() => CommandFailure::Usage(format!("{failure}. {}", so_far(all))),
                    failure => failure,
                })?;
            if restored.access + restored.access_kept > 0 {
                users.add_page(&page);
            }
            replaced += sessions_replaced.unwrap_or(restored.sessions_kept);
            add_page_to_restore_totals(all.get_or_insert_default(), restored);
        }
        self.print_backup_notes(&reader.finish().map_err(|error| unread(error, all))?);
        let all = all.unwrap_or_default();
        print(&report(all))?;
        users.finish(&self.target)?;
        let left_out = [
            (replaced > 0).then(|| format!(
                "the messages of {replaced} sessions are not imported, because their clients have begun new sessions: to \
                 get them, kick and ban these clients, and import again"
            )),
            (all.too_large > 0).then(|| format!(
                "{} messages are not imported, because they are larger than 15 MiB: the node's log has their topics",
                all.too_large
            )),
        ];
        CommandFailure::if_incomplete(left_out.into_iter().flatten())
    }

    fn print_backup_notes(&self, summary: &BackupSummary) {
        let path = self.file.display();
        if summary.is_unchecked {
            print_to_stderr(&format!(
                "rumormq: {path} has format 1, without an end mark: it cannot be checked whether the backup is complete"
            ));
        }
        if let Some(note) = summary.coverage.note() {
            print_to_stderr(&format!("rumormq: {path}: {note}"));
        }
    }
}

fn add_page_to_restore_totals(all: &mut RestoredView, page: RestoredView) {
    all.sessions += page.sessions;
    all.sessions_kept += page.sessions_kept;
    all.retained += page.retained;
    all.retained_kept += page.retained_kept;
    all.access += page.access;
    all.access_kept += page.access_kept;
    all.too_large += page.too_large;
}

fn report(all: RestoredView) -> String {
    let RestoredView { sessions, sessions_kept, retained, retained_kept, access, access_kept, .. } = all;
    format!(
        "back: {}\n\
         left out, because they exist already or have expired: {sessions_kept}, {retained_kept} and {access_kept}",
        BackupEntryCounts { sessions, retained, access }
    )
}
