//! Finds the messages of a backlog that its receiver will never get, without reading a block.

use super::blocks::Place;
use super::{Backlog, BlockRef, Blocks, Entry, Publishes, Run};

impl<T: Entry> Backlog<T> {
    /// Removes the messages whose blocks no node has, and returns them.
    pub fn remove_lost(&mut self, blocks: &Blocks) -> Publishes {
        let is_lost = |block: &BlockRef| blocks.place(block.name()).0 == Place::Lost;
        let hit: Vec<u64> =
            self.unloaded_from(0).filter(|run| run.blocks().iter().any(is_lost)).map(Run::first).collect();
        let mut lost = Publishes::default();
        self.retain_stubs(
            |run| hit.binary_search(&run.first()).is_ok(),
            |stub| {
                let goes = is_lost(&stub.block);
                lost.extend(goes.then_some(stub.publish));
                !goes
            },
        );
        lost
    }
}
