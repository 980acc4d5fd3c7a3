//! The file `state`: keys and values in tables, changed by atomic batches.
//!
//! The engine is redb, a copy-on-write tree. If the process or the machine ends during a batch, the next start sees
//! nothing of that batch.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::Mutex;
use redb::{Builder, Database, ReadableDatabase, ReadableTable, TableDefinition, TableError};

use super::disk::{Sync, SyncedFile};
use super::{Changes, DataDir, StoreError, Table};

const NAME: &str = "state";
const NEW: &str = "state.new";
/// The format that is written, and the highest that can be read.
const FORMAT: u32 = 1;
const ABOUT: TableDefinition<'_, &str, u32> = TableDefinition::new("about");
/// The memory for recently used pages. It is small, because values are read only once, when the node starts.
const CACHE_BYTES: usize = 16 << 20;

type Bytes = &'static [u8];
/// Opens the file. Called the first time and after each error.
pub(super) type Open = Box<dyn Fn(&Builder) -> Result<Database, redb::Error> + Send + std::marker::Sync>;

/// The state that a node keeps. Writes and reads exclude each other.
pub struct StateFile {
    path: PathBuf,
    open: Open,
    /// `None` after an error. Then the next write opens the file again, which repairs what the failed write has left.
    database: Mutex<Option<Database>>,
    /// Keeps the directory locked while this file is open.
    dir: Option<Arc<DataDir>>,
}

impl StateFile {
    /// Opens the state file of a data directory. Creates it if there is none.
    ///
    /// # Errors
    /// The file is damaged or of a later version, or the system refuses access.
    pub fn open(dir: Arc<DataDir>, sync: Sync) -> Result<StateFile, StoreError> {
        let path = dir.path().join(NAME);
        let failed = |action, error| StoreError::Io { action, path: path.clone(), error };
        if !dir.files().has(NAME).map_err(|error| failed("use", error))? {
            // The file gets its own name only when it is complete.
            dir.files().open(NEW).and_then(|new| new.resize(0)).map_err(|error| failed("write", error))?;
            drop(StateFile::with(dir.path().join(NEW), on_disk(dir.clone(), NEW, sync))?);
            dir.files().rename(NEW, NAME).map_err(|error| failed("write", error))?;
        }
        // The engine would take an empty file for a new one.
        if dir.files().open(NAME).and_then(|file| file.size()).map_err(|error| failed("use", error))? == 0 {
            return Err(StoreError::Damaged { path, reason: "it is empty".to_owned() });
        }
        let file = StateFile::with(path, on_disk(dir.clone(), NAME, sync))?;
        Ok(StateFile { dir: Some(dir), ..file })
    }

    /// Returns whether an earlier start has left such a file.
    pub fn exists(dir: &DataDir) -> bool {
        dir.files().has(NAME).unwrap_or_default()
    }

    pub(super) fn with(path: PathBuf, open: Open) -> Result<StateFile, StoreError> {
        let database = open_database(&path, &open)?;
        Ok(StateFile { path, open, database: Mutex::new(Some(database)), dir: None })
    }

    /// Returns the path of the file.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Calls `visit` with each key of a table and its value, in the order of the keys.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn for_each(&self, table: Table, mut visit: impl FnMut(&[u8], &[u8])) -> Result<(), StoreError> {
        self.with_database(|database| {
            let transaction = database.begin_read()?;
            let values = match transaction.open_table(TableDefinition::<Bytes, Bytes>::new(table.0)) {
                Err(TableError::TableDoesNotExist(_)) => return Ok(()),
                values => values?,
            };
            for entry in values.iter()? {
                let (key, value) = entry?;
                visit(key.value(), value.value());
            }
            Ok(())
        })
    }

    /// Makes all of the changes, or none. When this returns, they are in the file. After an error it is not known
    /// whether they are. They may be written again.
    ///
    /// # Errors
    /// The disk is full or fails.
    pub fn write(&self, changes: &Changes) -> Result<(), StoreError> {
        self.with_database(|database| {
            let transaction = database.begin_write()?;
            let mut changes = changes.iter().peekable();
            while let Some(&(table, ..)) = changes.peek() {
                let mut values = transaction.open_table(TableDefinition::<Bytes, Bytes>::new(table.0))?;
                while let Some((_, key, value)) = changes.next_if(|(other, ..)| *other == table) {
                    match value {
                        Some(value) => drop(values.insert(key, value)?),
                        None => drop(values.remove(key)?),
                    }
                }
            }
            Ok(transaction.commit()?)
        })
    }

    /// Deletes the file with all its content.
    ///
    /// # Errors
    /// The system refuses.
    pub fn delete(self) -> Result<(), StoreError> {
        drop(self.database);
        self.dir.map_or(Ok(()), |dir| dir.files().remove(NAME)).map_err(|error| StoreError::Io {
            action: "remove",
            path: self.path,
            error,
        })
    }

    fn with_database<T>(
        &self,
        work: impl FnOnce(&Database) -> Result<T, redb::Error>,
    ) -> Result<T, StoreError> {
        let mut database = self.database.lock();
        let open = match database.take() {
            Some(open) => open,
            None => open_database(&self.path, &self.open)?,
        };
        let done = work(&open).map_err(|error| explain(&self.path, error))?;
        *database = Some(open);
        Ok(done)
    }
}

fn on_disk(dir: Arc<DataDir>, name: &'static str, sync: Sync) -> Open {
    Box::new(move |builder| Ok(builder.create_with_backend(SyncedFile::new(dir.files().open(name)?, sync))?))
}

fn open_database(path: &Path, open: &Open) -> Result<Database, StoreError> {
    let opened = open(Database::builder().set_cache_size(CACHE_BYTES));
    let database = opened.map_err(|error| explain(path, error))?;
    match check_format(&database).map_err(|error| explain(path, error))? {
        FORMAT => Ok(database),
        found if found > FORMAT => Err(StoreError::TooNew { path: path.to_owned(), found, known: FORMAT }),
        found => Err(StoreError::Damaged { path: path.to_owned(), reason: format!("no format {found}") }),
    }
}

/// Returns the format of the file. A new file gets the current format.
fn check_format(database: &Database) -> Result<u32, redb::Error> {
    match database.begin_read()?.open_table(ABOUT) {
        Ok(about) => return Ok(about.get("format")?.map_or(0, |format| format.value())),
        Err(TableError::TableDoesNotExist(_)) => {}
        Err(error) => return Err(error.into()),
    }
    let transaction = database.begin_write()?;
    transaction.open_table(ABOUT)?.insert("format", FORMAT)?;
    transaction.commit()?;
    Ok(FORMAT)
}

/// Converts an error of the engine. Tells errors of the machine from damaged content.
fn explain(path: &Path, error: redb::Error) -> StoreError {
    let is_content =
        |error: &io::Error| matches!(error.kind(), io::ErrorKind::InvalidData | io::ErrorKind::UnexpectedEof);
    match error {
        redb::Error::Io(error) if !is_content(&error) => {
            StoreError::Io { action: "use", path: path.to_owned(), error }
        }
        error => StoreError::Damaged { path: path.to_owned(), reason: error.to_string() },
    }
}
