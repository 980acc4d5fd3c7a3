//! The file `state`, a redb database. In format 1 it holds all tables. In format 2 it holds only the number of the
//! format, in the place where versions that read format 1 look for it.

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};

use redb::{CompactionMode, Database, ReadableDatabase, ReadableTable, TableDefinition, TableHandle};

use super::StoreError;
use super::disk::DataDirIo;
use super::names::STATE_FORMAT_FILE;
use super::overlay::CopyOnWriteFile;

/// The format of a new state.
pub const STORE_FORMAT_VERSION: u32 = 2;
/// The format once urgent messages may have overtaken others in stored sessions. It is the highest that can be read.
pub const STORE_FORMAT_WITH_URGENT: u32 = 3;
const REDB_METADATA_TABLE: TableDefinition<'_, &str, u32> = TableDefinition::new("about");
/// The memory for recently used pages. It is small, because values are read only once.
const REDB_CACHE_BYTES: usize = 8 << 20;

/// The file `state`, checked and open for reading.
pub(super) struct RedbFile {
    disk: DataDirIo,
    database: Database,
    /// From 1 to [`STORE_FORMAT_WITH_URGENT`].
    pub format: u32,
}

impl RedbFile {
    pub fn open(disk: &DataDirIo) -> Result<RedbFile, StoreError> {
        let path = disk.path(STATE_FORMAT_FILE);
        // The engine would take an empty file for a new one.
        if disk.size_of(STATE_FORMAT_FILE)? == 0 {
            return Err(StoreError::Damaged { path, reason: "it is empty".to_owned() });
        }
        let (database, format) = run_redb_catching_panics(disk, || {
            let database = Database::builder()
                .set_cache_size(REDB_CACHE_BYTES)
                .set_check_integrity_on_open(true)
                .create_with_backend(CopyOnWriteFile::over(disk.files().open_to_read(STATE_FORMAT_FILE)?)?)?;
            let format = database
                .begin_read()?
                .open_table(REDB_METADATA_TABLE)?
                .get("format")?
                .map_or(0, |it| it.value());
            Ok((database, format))
        })?;
        match format {
            0 => Err(StoreError::Damaged { path, reason: "it states no format".to_owned() }),
            1..=STORE_FORMAT_WITH_URGENT => Ok(RedbFile { disk: disk.clone(), database, format }),
            found => Err(StoreError::TooNew { path, found, known: STORE_FORMAT_WITH_URGENT }),
        }
    }

    /// Calls `visit` with the table, key and value of each entry, until it fails.
    pub fn for_each(
        &self,
        mut visit: impl FnMut(&str, &[u8], &[u8]) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        run_redb_catching_panics(&self.disk, || {
            let transaction = self.database.begin_read()?;
            for table in transaction.list_tables()?.filter(|table| table.name() != REDB_METADATA_TABLE.name())
            {
                let values = transaction.open_table(TableDefinition::<&[u8], &[u8]>::new(table.name()))?;
                for entry in values.iter()? {
                    let (key, value) = entry?;
                    if let Err(error) = visit(table.name(), key.value(), value.value()) {
                        return Ok(Err(error));
                    }
                }
            }
            Ok(Ok(()))
        })?
    }
}

/// Writes a database that holds only the number of a format. When this returns, it is on disk.
pub(super) fn write_format(disk: &DataDirIo, name: &str, format: u32) -> Result<(), StoreError> {
    let content = run_redb_catching_panics(disk, || {
        let overlay = CopyOnWriteFile::default();
        let mut database = Database::builder().create_with_backend(overlay.clone())?;
        let transaction = database.begin_write()?;
        transaction.open_table(REDB_METADATA_TABLE)?.insert("format", format)?;
        transaction.commit()?;
        database.compact(CompactionMode::Maximum)?;
        drop(database);
        Ok(overlay.content()?)
    })?;
    let write = || {
        let file = disk.files().open(name)?;
        file.resize(0)?;
        file.write(0, &content)?;
        file.sync()?;
        disk.files().sync_names()
    };
    write().map_err(disk.failed("write", name))
}

/// Runs redb, which may panic on damaged content. Tells errors of the machine from damage.
fn run_redb_catching_panics<T>(
    disk: &DataDirIo,
    work: impl FnOnce() -> Result<T, redb::Error>,
) -> Result<T, StoreError> {
    let is_content =
        |error: &io::Error| matches!(error.kind(), io::ErrorKind::InvalidData | io::ErrorKind::UnexpectedEof);
    let reason = match catch_unwind(AssertUnwindSafe(work)) {
        Ok(Ok(done)) => return Ok(done),
        Ok(Err(redb::Error::Io(error))) if !is_content(&error) => {
            return Err(disk.failed("read", STATE_FORMAT_FILE)(error));
        }
        Ok(Err(error)) => error.to_string(),
        Err(_) => "its pages make no sense".to_owned(),
    };
    Err(StoreError::Damaged { path: disk.path(STATE_FORMAT_FILE), reason })
}
