//! Nodes with a data directory are killed and started again. The tests check what their clients find.
//!
//! `cargo test --test processes restart:: -- --ignored` runs the slow tests and the long variants.

mod backlogs;
pub mod backup;
mod crash_loop;
mod default_directory;
mod format_2;
mod full_disk;
mod interval;
mod killed;
mod late;
mod lost;

use std::fs;
use std::path::{Path, PathBuf};

use support::processes::{Launch, PATIENCE, Process, awaits};

/// A data directory for one test. It is deleted when the test ends.
struct DataDir(PathBuf);

impl DataDir {
    fn new(test: &str) -> DataDir {
        let path =
            Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("restart-{test}-{}", std::process::id()));
        let _ = fs::remove_dir_all(&path);
        DataDir(path)
    }

    /// Prepares a node that keeps its state here.
    fn launch(&self, name: &str) -> Launch {
        let path = self.0.join(name);
        Launch::new(name).flag("--data-dir", path.to_str().expect("text"))
    }
}

impl Drop for DataDir {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Waits until everything is on disk, kills the node with SIGKILL, and starts it again.
#[track_caller]
fn restart(node: &mut Process) {
    awaits("everything is on disk", PATIENCE, || node.metric("unsaved_changes", &[]) == 0.0);
    node.kill();
    node.restart();
}
