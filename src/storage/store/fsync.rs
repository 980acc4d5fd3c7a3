/// When changes in the data directory reach the disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum Fsync {
    /// Before clients get an acknowledgement, unless a second node has the changes. Then every 50 ms. A crash of one
    /// machine loses nothing that was acknowledged.
    #[default]
    Auto,
    /// Before clients are told of them. A crash of the process or the machine loses nothing that a client was told.
    Always,
    /// Every 50 ms. A crash of the process loses nothing that was acknowledged. A crash of the machine loses the changes
    /// since the last sync.
    Interval,
    /// When the operating system writes them. A crash of the process loses nothing that was acknowledged. A crash of
    /// the machine may lose everything.
    Never,
}

use strum::{IntoStaticStr, VariantArray};

impl Fsync {
    /// All values, in the order of the documentation.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the value as operators write it.
    pub fn name(self) -> &'static str {
        self.into()
    }
}
