//! The names of the files that make up the state of a node.

/// States the format. The segments count only while this file is there.
pub(super) const STATE_FORMAT_FILE: &str = "state";
/// Exists while the segments are created, migrated or deleted. Then they are incomplete, and worth nothing.
pub(super) const UNFINISHED_STATE_MARKER_FILE: &str = "state.new";
/// Replaces a damaged or outdated [`STATE_FORMAT_FILE`].
pub(super) const REPAIRED_STATE_FORMAT_FILE: &str = "state.mended";
/// States how far the log reaches.
pub(super) const LOG_EXTENT_FILE: &str = "state.extent";
/// Holds space for the time when the volume is full.
pub(super) const DISK_RESERVE_FILE: &str = "state.reserve";

/// The suffix of a segment with blocks.
pub(super) const BLOCK_SEGMENT_SUFFIX: &str = "blocks";
/// The suffix of a segment whose blocks were given up before the log could say so.
pub(super) const FREED_SEGMENT_SUFFIX: &str = "freed";
/// The suffix of a damaged file that was set aside.
pub(super) const DAMAGED_FILE_SUFFIX: &str = "damaged";
/// The suffix of a segment that was set aside because its [`STATE_FORMAT_FILE`] was moved away or replaced.
pub(super) const ORPHANED_SEGMENT_SUFFIX: &str = "orphaned";

/// The identity of a segment of the log.
#[derive(Clone, Copy, Debug)]
pub(super) struct LogSegmentName {
    pub number: u32,
    /// A random part of each checksum, so that no payload passes for an entry. Damage cannot hit it in the name.
    pub salt: u32,
}

impl LogSegmentName {
    pub fn parse(name: &str) -> Option<LogSegmentName> {
        let (number, salt) = name.strip_prefix("state-")?.strip_suffix(".log")?.split_once('-')?;
        let parsed =
            LogSegmentName { number: number.parse().ok()?, salt: u32::from_str_radix(salt, 16).ok()? };
        (parsed.file() == name).then_some(parsed)
    }

    pub fn file(self) -> String {
        format!("state-{:08}-{:08x}.log", self.number, self.salt)
    }
}

/// Returns the name of a segment with the suffix [`BLOCK_SEGMENT_SUFFIX`] or [`FREED_SEGMENT_SUFFIX`].
pub(super) fn block_segment_file_name(number: u32, suffix: &str) -> String {
    format!("state-{number:08}.{suffix}")
}

/// Returns the number in a name that [`block_segment_file_name`] has made.
pub(super) fn parse_block_segment_number(name: &str, suffix: &str) -> Option<u32> {
    let number = name.strip_prefix("state-")?.split_once('.')?.0.parse().ok()?;
    (block_segment_file_name(number, suffix) == name).then_some(number)
}

/// Returns whether the file is a segment of any kind.
pub(super) fn is_segment(name: &str) -> bool {
    LogSegmentName::parse(name).is_some()
        || [BLOCK_SEGMENT_SUFFIX, FREED_SEGMENT_SUFFIX]
            .iter()
            .any(|suffix| parse_block_segment_number(name, suffix).is_some())
}
