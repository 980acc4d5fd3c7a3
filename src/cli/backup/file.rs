//! The file of a backup. Each line is JSON, so neither the node nor the command has to hold a whole backup.
//!
//! | line | content |
//! |---|---|
//! | first | `{"rumormq_backup": 2, "exported_ms": …}` |
//! | others | a page of the HTTP API |
//! | last | `{"rumormq_backup_end": {"pages": …, "sha256": …, "nodes": […], "missing": […]}}` |
//!
//! Format 3 is that of a backup with the records of histories, which an earlier release would take for messages that wait.
//! Format 4 also has withdrawn rights.
//! Format 1 has no such last line. A file may have several backups, one after the other.

use std::collections::BTreeSet;
use std::fmt;
use std::io::{self, Read, Write};

use ring::digest;
use rumormq::admin::view::BackupPage;
use rumormq::broker::BackupKeyKind;
use rumormq_machine::text_file::{TextFileKind, TextLines};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// The version of the format that is written without histories.
pub const BACKUP_VERSION_BASE: u32 = 2;
/// The version that is written with them.
pub const BACKUP_VERSION_WITH_HISTORIES: u32 = 3;
/// The version that is written if rights were withdrawn, with or without histories.
pub const BACKUP_VERSION_WITH_REVOCATIONS: u32 = 4;
/// Most empty lines in a row, so that an endless stream of them ends.
const BACKUP_BLANK_LINES_IN_ROW_MAX: usize = 1000;

/// The content of the first or the last line. A page has neither.
#[derive(Deserialize)]
struct BackupHeaderOrTrailer {
    rumormq_backup: Option<u32>,
    rumormq_backup_end: Option<BackupTrailer>,
}

#[derive(Serialize, Deserialize)]
struct BackupTrailer {
    pages: u64,
    sha256: String,
    #[serde(flatten)]
    coverage: BackupNodeCoverage,
}

/// The nodes of the cluster that a backup was made of.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct BackupNodeCoverage {
    /// The nodes whose sessions are in the backup.
    pub nodes: BTreeSet<String>,
    /// The nodes whose sessions are not.
    pub missing: BTreeSet<String>,
}

impl BackupNodeCoverage {
    /// Returns a note for the operator if nodes are missing.
    pub fn note(&self) -> Option<String> {
        let missing: Vec<_> =
            self.missing.difference(&self.nodes).map(|name| name.escape_debug().to_string()).collect();
        (!missing.is_empty()).then(|| format!("the sessions of {} are not in the backup", missing.join(", ")))
    }
}

/// The number of entries in a backup.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct BackupEntryCounts {
    pub sessions: usize,
    pub retained: usize,
    /// Users and bans.
    pub access: usize,
}

impl BackupEntryCounts {
    fn add(&mut self, page: &BackupPage) {
        // An entry without a client has a further part of a backlog.
        self.sessions += page.sessions.iter().filter(|it| !it.client.is_empty()).count();
        self.retained += page.retained.len();
        self.access += page
            .access
            .iter()
            .filter(|it| BackupKeyKind::of(&it.key, &it.value).is_counted_as_user_or_ban())
            .count();
    }
}

impl fmt::Display for BackupEntryCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let BackupEntryCounts { sessions, retained, access } = self;
        write!(f, "{sessions} sessions, {retained} retained messages, {access} users and bans")
    }
}

/// The checksum of pages. It covers their values, so it does not depend on how the JSON is laid out.
struct BackupChecksum {
    pages: u64,
    hash: digest::Context,
}

impl BackupChecksum {
    fn new() -> BackupChecksum {
        BackupChecksum { pages: 0, hash: digest::Context::new(&digest::SHA256) }
    }

    fn add(&mut self, page: &BackupPage) {
        self.pages += 1;
        let BackupPage { retained, access, sessions, messages, next: _ } = page;
        let mut add = |list: u8, values: &[&[u8]]| {
            self.hash.update(&[list]);
            for value in values {
                self.hash.update(&(value.len() as u64).to_le_bytes());
                self.hash.update(value);
            }
        };
        add(b'p', &[]);
        retained.iter().for_each(|entry| add(b'r', &[entry.topic.as_bytes(), &entry.message.0]));
        access.iter().for_each(|entry| add(b'a', &[entry.key.as_bytes(), entry.value.as_bytes()]));
        sessions.iter().for_each(|entry| add(b's', &[entry.client.as_bytes(), &entry.session.0]));
        messages.iter().for_each(|message| add(b'm', &[&message.0]));
    }

    fn hex(&self) -> String {
        hex::encode(self.hash.clone().finish())
    }
}

/// Writes a backup.
pub(super) struct BackupWriter<W> {
    to: W,
    checksum: BackupChecksum,
    entries: BackupEntryCounts,
}

impl<W: Write> BackupWriter<W> {
    /// Writes the first line.
    pub fn begin(mut to: W, exported_ms: u64, format: u32) -> io::Result<BackupWriter<W>> {
        writeln!(to, r#"{{"rumormq_backup":{format},"exported_ms":{exported_ms}}}"#)?;
        Ok(BackupWriter { to, checksum: BackupChecksum::new(), entries: BackupEntryCounts::default() })
    }

    /// Writes a page, unless it is empty. Refuses a page that no import would read.
    pub fn add(&mut self, page: &BackupPage) -> io::Result<()> {
        if *page == BackupPage::default() {
            return Ok(());
        }
        let line = serde_json::to_string(page)?;
        TextFileKind::BACKUP_PAGE.check(&line)?;
        self.checksum.add(page);
        self.entries.add(page);
        writeln!(self.to, "{line}")
    }

    /// Writes the end mark. Returns the number of entries.
    pub fn finish(mut self, coverage: BackupNodeCoverage) -> io::Result<BackupEntryCounts> {
        let mark = BackupTrailer { pages: self.checksum.pages, sha256: self.checksum.hex(), coverage };
        writeln!(self.to, "{}", json!({ "rumormq_backup_end": mark }))?;
        self.to.flush()?;
        Ok(self.entries)
    }
}

/// The reason why a file is not a whole backup. Lines are counted from 1.
#[derive(Debug, thiserror::Error)]
pub(super) enum BackupReadError {
    #[error(transparent)]
    Text(#[from] io::Error),
    #[error(
        "line {0} is not the beginning of a backup: this is not a backup that `rumormq export` has written"
    )]
    NoBackup(usize),
    #[error("line {0} begins a backup of a newer version: upgrade this command and the nodes first")]
    Newer(usize),
    #[error(
        "the backup is incomplete: its end mark is missing after line {0}, so the export or a copy was interrupted"
    )]
    NoEndMark(usize),
    #[error("the backup is incomplete: line {0} breaks off, so the export or a copy was interrupted")]
    BrokenOff(usize),
    #[error("the backup is damaged: line {line} cannot be read at column {column}")]
    Malformed { line: usize, column: usize },
    #[error("the backup is damaged: line {0} does not belong there")]
    Misplaced(usize),
    #[error("the backup is damaged: its end mark in line {line} counts {written} pages, but it has {read}")]
    Pages { line: usize, written: u64, read: u64 },
    #[error("the backup is damaged: its content does not fit the checksum in line {0}")]
    Checksum(usize),
    #[error("line {0} follows {BACKUP_BLANK_LINES_IN_ROW_MAX} empty lines, the limit for a backup")]
    EmptyLines(usize),
}

/// The facts about the lines that were read.
#[derive(Debug, Default)]
pub(super) struct BackupSummary {
    pub entries: BackupEntryCounts,
    pub coverage: BackupNodeCoverage,
    /// Whether the file has a backup of format 1.
    pub is_unchecked: bool,
}

/// Reads and checks a backup, page by page.
pub(super) struct BackupReader<R> {
    lines: TextLines<R>,
    state: BackupReadState,
    /// The last line that is not empty.
    line: usize,
    summary: BackupSummary,
}

enum BackupReadState {
    Start,
    /// In a backup of format 1.
    Unmarked,
    /// In a backup that must end with a mark.
    Marked(Box<BackupChecksum>),
    /// After an end mark.
    Ended,
}

impl<R: Read> BackupReader<R> {
    pub fn new(source: R) -> BackupReader<R> {
        BackupReader {
            lines: TextLines::new(source),
            state: BackupReadState::Start,
            line: 0,
            summary: BackupSummary::default(),
        }
    }

    /// Returns the line of the page that was returned last.
    pub fn line(&self) -> usize {
        self.line
    }

    /// Reads all remaining lines, and returns what is known of the file.
    pub fn finish(mut self) -> Result<BackupSummary, BackupReadError> {
        while self.next_page()?.is_some() {}
        Ok(self.summary)
    }

    /// Returns the JSON of the next page, or `None` at the end of a whole file.
    pub fn next_page(&mut self) -> Result<Option<String>, BackupReadError> {
        while let Some(text) = self.next_non_empty_line()? {
            let former = std::mem::replace(&mut self.line, self.lines.number());
            let marks = self.parse::<BackupHeaderOrTrailer>(&text);
            match (marks, &self.state) {
                (Ok(BackupHeaderOrTrailer { rumormq_backup: Some(_), .. }), BackupReadState::Marked(_)) => {
                    return Err(BackupReadError::NoEndMark(former));
                }
                (Ok(BackupHeaderOrTrailer { rumormq_backup: Some(format), .. }), _) => self.begin(format)?,
                (_, BackupReadState::Start) => return Err(BackupReadError::NoBackup(self.line)),
                (_, BackupReadState::Ended) => return Err(BackupReadError::Misplaced(self.line)),
                (Ok(BackupHeaderOrTrailer { rumormq_backup_end: Some(mark), .. }), _) => self.end(mark)?,
                (Ok(_), _) => return self.count(&text).map(|()| Some(text)),
                (Err(error), _) => return Err(error),
            }
        }
        match self.state {
            BackupReadState::Start => Err(BackupReadError::NoBackup(1)),
            BackupReadState::Marked(_) => Err(BackupReadError::NoEndMark(self.line)),
            BackupReadState::Unmarked | BackupReadState::Ended => Ok(None),
        }
    }

    /// Returns the next line that is not empty. The first one is short, so that another huge file is refused at once.
    fn next_non_empty_line(&mut self) -> Result<Option<String>, BackupReadError> {
        let kind = if matches!(self.state, BackupReadState::Start) {
            TextFileKind::LINE
        } else {
            TextFileKind::BACKUP_PAGE
        };
        for _ in 0..=BACKUP_BLANK_LINES_IN_ROW_MAX {
            match self.lines.next_line(kind) {
                Ok(Some(text)) if text.trim().is_empty() => {}
                Err(error)
                    if error.kind() == io::ErrorKind::FileTooLarge
                        && matches!(self.state, BackupReadState::Start) =>
                {
                    return Err(BackupReadError::NoBackup(self.lines.number() + 1));
                }
                read => return Ok(read?),
            }
        }
        Err(BackupReadError::EmptyLines(self.lines.number()))
    }

    /// Parses a line. The error does not quote it, because it has secrets and may be huge.
    fn parse<'a, T: Deserialize<'a>>(&self, text: &'a str) -> Result<T, BackupReadError> {
        serde_json::from_str(text).map_err(|error| match error.is_eof() {
            true => BackupReadError::BrokenOff(self.line),
            false => BackupReadError::Malformed { line: self.line, column: error.column() },
        })
    }

    fn begin(&mut self, format: u32) -> Result<(), BackupReadError> {
        self.state = match format {
            ..=1 => BackupReadState::Unmarked,
            BACKUP_VERSION_BASE..=BACKUP_VERSION_WITH_REVOCATIONS => {
                BackupReadState::Marked(Box::new(BackupChecksum::new()))
            }
            _ => return Err(BackupReadError::Newer(self.line)),
        };
        self.summary.is_unchecked |= matches!(self.state, BackupReadState::Unmarked);
        Ok(())
    }

    fn count(&mut self, text: &str) -> Result<(), BackupReadError> {
        let page: BackupPage = self.parse(text)?;
        // Other JSON is read as an empty page, which no export writes.
        if page == BackupPage::default() {
            return Err(BackupReadError::Misplaced(self.line));
        }
        if let BackupReadState::Marked(checksum) = &mut self.state {
            checksum.add(&page);
        }
        self.summary.entries.add(&page);
        Ok(())
    }

    fn end(&mut self, mark: BackupTrailer) -> Result<(), BackupReadError> {
        let line = self.line;
        let BackupReadState::Marked(checksum) = std::mem::replace(&mut self.state, BackupReadState::Ended)
        else {
            return Err(BackupReadError::Misplaced(line));
        };
        if mark.pages != checksum.pages {
            return Err(BackupReadError::Pages { line, written: mark.pages, read: checksum.pages });
        }
        if !mark.sha256.eq_ignore_ascii_case(&checksum.hex()) {
            return Err(BackupReadError::Checksum(line));
        }
        self.summary.coverage.nodes.extend(mark.coverage.nodes);
        self.summary.coverage.missing.extend(mark.coverage.missing);
        Ok(())
    }
}

/// Checks a backup.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let _ = BackupReader::new(data).finish();
}
