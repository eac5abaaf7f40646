//! Reads every byte of an archive, and says what is wrong. Without the key it proves that all files are whole and that every base
//! has its pieces. With the key it also opens everything.
//!
//! An archive cannot show that its very last segments are missing. The cluster knows how far it has written.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{GroupId, LogPosition};

use crate::base::Base;
use crate::catalog::{Catalog, Pack};
use crate::error::{ArchiveError, Fault, Flaw, aside, or_fault};
use crate::frame::Front;
use crate::history::{Gap, History};
use crate::key::BackupKey;
use crate::label::{Archive, read_label};
use crate::limits::ARCHIVE_READS_AT_ONCE;
use crate::names::{FileName, PackName, PieceName, SegmentName};
use crate::pack::Opener;
use crate::place::LABELS;
use crate::segment;

/// What a check has found.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Checked {
    /// Files of groups that it has read.
    pub files: u64,
    /// Their bytes.
    pub bytes: u64,
    /// What is wrong. Empty for a whole archive.
    pub faults: Vec<Fault>,
    /// Times that cannot be restored: those that the cluster has left out, and those that follow from faults.
    pub gaps: Vec<(GroupId, Gap)>,
    /// The latest state of each group that whole files lead to.
    pub latest: BTreeMap<GroupId, LogPosition>,
    /// Blobs in the latest bases that no replica had whole when these were written.
    pub lost_blobs: u64,
}

/// See the module. It tells `progress` the bytes of each file that it has read.
///
/// # Errors
/// When the place cannot be read, the key is another one, or a newer release has written a file. Faults are no errors.
pub async fn check(
    archive: &Archive,
    key: Option<&BackupKey>,
    progress: &(dyn Fn(u64) + Sync),
) -> Result<Checked, ArchiveError> {
    key.map(|key| archive.expect_key(&key.sealing_key()?)).transpose()?;
    let mut check = Check {
        archive,
        key,
        progress,
        found: Checked::default(),
        expected: BTreeSet::from([GroupId::SYSTEM]),
    };
    for file in LABELS {
        check.note(read_label(archive.place(), file).await)?;
    }
    let groups = archive.groups().await?;
    for group in &groups {
        check.group(*group).await?;
    }
    for group in check.expected.iter().filter(|group| !groups.contains(group)) {
        check.found.faults.push(no_base(*group));
    }
    Ok(check.found)
}

fn no_base(group: GroupId) -> Fault {
    let (file, flaw) = (LogPosition::folder(group), Flaw::Missing);
    Fault { file, flaw }
}

struct Check<'c> {
    archive: &'c Archive,
    key: Option<&'c BackupKey>,
    progress: &'c (dyn Fn(u64) + Sync),
    found: Checked,
    /// The groups that some base names.
    expected: BTreeSet<GroupId>,
}

impl Check<'_> {
    fn note<T>(&mut self, outcome: Result<T, ArchiveError>) -> Result<Option<T>, ArchiveError> {
        Ok(or_fault(outcome)?.map_err(|fault| self.found.faults.push(fault)).ok())
    }

    fn count(&mut self, bytes: u64) {
        (self.found.files, self.found.bytes) = (self.found.files + 1, self.found.bytes + bytes);
        (self.progress)(bytes);
    }

    async fn group(&mut self, group: GroupId) -> Result<(), ArchiveError> {
        // Bases first: a node may be writing, and a base comes after its packs.
        let bases = self.archive.files::<LogPosition>(group).await?;
        let segments = self.archive.files::<SegmentName>(group).await?;
        let names = (
            bases.iter().map(|(name, _)| *name),
            segments.iter().map(|(name, _)| *name),
        );
        let listed = History::new(names.0.collect(), names.1.collect());

        let mut catalog = Catalog::empty(self.archive, group);
        let packs = self.archive.files(group).await?;
        for pack in self.read_all(group, packs, open_pack).await? {
            catalog.add(pack);
        }
        let whole_segments = self.read_all(group, segments, open_segment).await?;

        if bases.is_empty() {
            self.found.faults.push(no_base(group));
        }
        let sealing = self.key.map(BackupKey::sealing_key).transpose()?;
        let (mut whole_bases, mut gap_ends, mut lost_blobs) = (Vec::new(), Vec::new(), 0);
        for (position, bytes) in bases {
            self.count(bytes);
            let base = Base::read(self.archive, &catalog, (group, position), sealing.as_ref()).await;
            let Some(base) = self.note(base)? else { continue };
            self.expected.extend(&base.head.groups);
            gap_ends.extend(base.head.ends_gap.then_some(position));
            lost_blobs = base.blobs.iter().filter(|(_, name)| *name == PieceName::NONE).count();
            whole_bases.extend(self.note(base.expect_complete(&catalog))?.map(|()| position));
        }
        self.found.lost_blobs += lost_blobs as u64;

        for gap in listed.gaps() {
            let flaw = hole(&listed, gap, &gap_ends);
            let file = SegmentName::folder(group);
            self.found.faults.extend(flaw.map(|flaw| Fault { file, flaw }));
        }
        let whole = History::new(whole_bases, whole_segments);
        self.found.gaps.extend(whole.gaps().into_iter().map(|gap| (group, gap)));
        self.found.latest.extend(whole.latest().map(|latest| (group, latest)));
        Ok(())
    }

    /// Reads files whole, and returns what `open` makes of those without a fault.
    async fn read_all<N: FileName + Send + 'static, T: Send + 'static>(
        &mut self,
        group: GroupId,
        files: Vec<(N, u64)>,
        open: fn(File<N>) -> Result<T, ArchiveError>,
    ) -> Result<Vec<T>, ArchiveError> {
        let (archive, key) = (self.archive, self.key);
        let read = move |(name, bytes): (N, u64)| async move {
            let file = name.file(group);
            let opened = match Front::read_whole(archive.place(), &file).await {
                Ok((front, body)) => {
                    let key = key.cloned();
                    let file = File {
                        name,
                        bytes,
                        front,
                        body,
                        key,
                    };
                    aside(move || open(file)).await
                }
                Err(error) => Err(error),
            };
            Ok::<_, ArchiveError>((bytes, opened))
        };
        let mut read = stream::iter(files).map(read).buffered(ARCHIVE_READS_AT_ONCE).boxed();
        let mut whole = Vec::new();
        while let Some((bytes, opened)) = read.try_next().await? {
            self.count(bytes);
            whole.extend(self.note(opened)?);
        }
        Ok(whole)
    }
}

/// A file whose checksums are right.
struct File<N> {
    name: N,
    bytes: u64,
    front: Front,
    body: Bytes,
    key: Option<BackupKey>,
}

fn open_pack(file: File<PackName>) -> Result<Pack, ArchiveError> {
    let pack = Pack::of(file.name, file.bytes, &file.front)?;
    if file.key.is_some() {
        let (mut opener, start) = (Opener::new(&pack.envelopes, file.key.as_ref())?, file.front.body().0);
        for (name, slot) in &pack.pieces {
            let stored = slot.within(&file.body, start as u64);
            let plain = stored.and_then(|stored| opener.open(*name, *slot, stored));
            plain.ok_or_else(|| file.front.damaged())?;
        }
    }
    Ok(pack)
}

fn open_segment(file: File<SegmentName>) -> Result<SegmentName, ArchiveError> {
    if let Some(key) = &file.key {
        segment::open(&file.front, &file.body, key)?;
    }
    Ok(file.name)
}

/// The entries that are missing at a gap. `None` if the cluster has left the gap, by a recovery or because it could not write.
fn hole(history: &History, gap: Gap, gap_ends: &[LogPosition]) -> Option<Flaw> {
    let end = gap.after.entry;
    let next_base = history.bases().iter().find(|base| base.entry > end);
    if next_base.is_some_and(|base| gap_ends.contains(base)) {
        return None;
    }
    let later = history.segments().iter().filter(|segment| segment.last.entry > end);
    let starts = later
        .map(|segment| segment.after)
        .chain(next_base.map(|base| base.entry));
    let (first, last) = (end.index.0.saturating_add(1), starts.min()?.index.0);
    (first <= last).then_some(Flaw::LacksEntries { first, last })
}
