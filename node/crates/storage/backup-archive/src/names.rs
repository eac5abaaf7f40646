//! Names of files and pieces. A listing of a group's folders shows what its archive covers, without reading any file.
//!
//! | file below `groups/GROUP/` | name |
//! |---|---|
//! | base | `bases/ENTRY-TIME` |
//! | segment | `log/ENTRY_BEFORE-LAST_ENTRY-FIRST_TIME-LAST_TIME` |
//! | pack | `packs/TIME-RANDOM` |
//!
//! An entry is `TERM.LEADER.INDEX`. Times are log timestamps in milliseconds since 1970. All numbers are decimal.

use mail_model::{EntryId, GroupId, LogIndex, LogPosition, ReplicaId};

/// The folder that has a folder for each group.
pub(crate) const GROUPS: &str = "groups";

/// The name of a file in the folder of a group.
pub(crate) trait FileName: Copy + Ord + Sized {
    /// The subfolder of the group's folder that holds files of this kind.
    const FOLDER: &str;

    /// The file name within that subfolder.
    fn leaf(&self) -> String;

    /// Parses the dash-separated parts of a leaf.
    fn from_parts(parts: &[&str]) -> Option<Self>;

    /// Parses a leaf. Accepts only the canonical spelling.
    fn parse(leaf: &str) -> Option<Self> {
        Self::from_parts(&leaf.split('-').collect::<Vec<_>>()).filter(|name| name.leaf() == leaf)
    }

    /// The path of the folder for files of this kind, relative to the backup destination.
    fn folder(group: GroupId) -> String {
        format!("{GROUPS}/{group}/{}", Self::FOLDER)
    }

    /// The file's path, relative to the backup destination.
    fn file(&self, group: GroupId) -> String {
        format!("{}/{}", Self::folder(group), self.leaf())
    }
}

fn parse_entry(text: &str) -> Option<EntryId> {
    let mut numbers = text.split('.').map(|number| number.parse().ok());
    Some(EntryId {
        term: numbers.next()??,
        leader: ReplicaId(numbers.next()??),
        index: LogIndex(numbers.next()??),
    })
}

fn parse_position(entry: &str, time: &str) -> Option<LogPosition> {
    let (entry, time_ms) = (parse_entry(entry)?, time.parse().ok()?);
    Some(LogPosition { entry, time_ms })
}

/// A base snapshot is named by the log position of its state.
impl FileName for LogPosition {
    const FOLDER: &str = "bases";

    fn leaf(&self) -> String {
        format!("{}-{}", self.entry, self.time_ms)
    }

    fn from_parts(parts: &[&str]) -> Option<Self> {
        let [entry, time] = parts else { return None };
        parse_position(entry, time)
    }
}

/// Identifies the entries of a segment. One leader wrote them all, in one term. Ordered by the last entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SegmentName {
    /// The state after the segment's last entry.
    pub last: LogPosition,
    /// The entry that precedes the segment's first entry.
    pub after: EntryId,
    /// The first log timestamp among the segment's entries, in milliseconds since 1970; that of `last` if no entry has a
    /// timestamp.
    pub first_ms: u64,
}

impl SegmentName {
    /// Whether the segment contains this entry.
    pub(crate) fn contains(&self, entry: EntryId) -> bool {
        let last = self.last.entry;
        entry.has_same_leader_and_term(last) && self.after.index < entry.index && entry.index <= last.index
    }

    /// Whether the segment can be applied to the state after this entry, from its start or from its middle.
    pub(crate) fn follows(&self, entry: EntryId) -> bool {
        self.after == entry || self.contains(entry)
    }
}

impl FileName for SegmentName {
    const FOLDER: &str = "log";

    fn leaf(&self) -> String {
        let Self { last, after, first_ms } = self;
        format!("{after}-{}-{first_ms}-{}", last.entry, last.time_ms)
    }

    fn from_parts(parts: &[&str]) -> Option<Self> {
        let [after, last, first_ms, last_ms] = parts else {
            return None;
        };
        let name = Self {
            last: parse_position(last, last_ms)?,
            after: parse_entry(after)?,
            first_ms: first_ms.parse().ok()?,
        };
        (name.after < name.last.entry && name.after.index < name.last.entry.index).then_some(name)
    }
}

/// The name of a pack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct PackName {
    /// The log timestamp of the base snapshot that the pack's pieces were written for. If `prune` merged packs, the latest such
    /// timestamp.
    pub(crate) time_ms: u64,
    pub(crate) random: u64,
}

impl PackName {
    /// Generates a unique name.
    pub(crate) fn new(time_ms: u64) -> Self {
        let random = rand::random();
        Self { time_ms, random }
    }
}

impl FileName for PackName {
    const FOLDER: &str = "packs";

    fn leaf(&self) -> String {
        format!("{}-{}", self.time_ms, self.random)
    }

    fn from_parts(parts: &[&str]) -> Option<Self> {
        let [time, random] = parts else { return None };
        let (time_ms, random) = (time.parse().ok()?, random.parse().ok()?);
        Some(Self { time_ms, random })
    }
}

/// Identifies a piece by its plaintext: by the keyed hash if the piece is sealed, otherwise by the plain hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct PieceName(pub(crate) [u8; 16]);

impl PieceName {
    /// The placeholder that refers to no piece.
    pub(crate) const NONE: Self = Self([0; 16]);

    pub(crate) fn from_hash(hash: &blake3::Hash) -> Self {
        Self(std::array::from_fn(|at| hash.as_bytes()[at]))
    }

    /// The name of a piece that is not sealed.
    pub(crate) fn from_unsealed(bytes: &[u8]) -> Self {
        Self::from_hash(&blake3::hash(bytes))
    }

    /// Parses concatenated names.
    pub(crate) fn parse_all(bytes: &[u8]) -> Vec<Self> {
        bytes.as_chunks().0.iter().copied().map(Self).collect()
    }
}
