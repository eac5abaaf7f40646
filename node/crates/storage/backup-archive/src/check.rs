//! Reads every byte of an archive and reports faults. Without the key, it verifies that all files are intact and that every base
//! snapshot has its pieces. With the key, it also decrypts everything.
//!
//! A receipt is a marker file written after each base snapshot and segment. Receipts therefore reveal missing base snapshots and
//! segments, and vice versa. Files of release 0.11.0 have no receipts: only the cluster knows whether the latest of those files
//! are missing.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::time::Duration;

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{GroupId, LogPosition};
use tokio::time::sleep;

use crate::base::Base;
use crate::catalog::{Catalog, CatalogBuilder, Pack, PackHead};
use crate::destination::LABELS;
use crate::error::{ArchiveError, Fault, FaultKind, run_blocking, split_fault};
use crate::frame::FileHeader;
use crate::history::{Gap, History};
use crate::key::BackupKey;
use crate::label::{Archive, read_label};
use crate::limits::{ARCHIVE_READ_CONCURRENCY, PACK_HEADS_BATCH_MAX, RECEIPT_TIMEOUT};
use crate::names::{FileName, PackName, SegmentName};
use crate::pack::Opener;
use crate::receipt::Receipt;
use crate::segment;

/// The result of [`check`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CheckReport {
    /// Number of group files read.
    pub files: u64,
    /// Their total size.
    pub bytes: u64,
    /// The faults found. Empty if the archive is intact.
    pub faults: Vec<Fault>,
    /// Periods that cannot be restored, because the cluster did not archive them or because of faults.
    pub gaps: Vec<(GroupId, Gap)>,
    /// The latest state of each group that can be restored from intact files.
    pub latest: BTreeMap<GroupId, LogPosition>,
    /// Blobs in the latest base snapshots of which no replica had an intact copy at backup time. `faults` names those base
    /// snapshots.
    pub lost_blobs: u64,
}

/// Verifies every file of an archive. Calls `progress` with the size of each file that it has read.
///
/// # Errors
/// If the backup destination cannot be read, the key is wrong, or a newer release wrote a file. Faults are returned in the
/// result.
pub async fn check(
    archive: &Archive,
    key: Option<&BackupKey>,
    progress: &(dyn Fn(u64) + Sync),
) -> Result<CheckReport, ArchiveError> {
    key.map(|key| archive.expect_key(&key.sealing_key()?)).transpose()?;
    let mut check = Check {
        archive,
        key,
        progress,
        report: CheckReport::default(),
        expected_groups: BTreeSet::from([GroupId::SYSTEM]),
    };
    for file in LABELS {
        check.record_fault(read_label(archive.destination(), file).await)?;
    }
    let groups = archive.groups().await?;
    for group in &groups {
        check.check_group(*group).await?;
    }
    for group in check.expected_groups.iter().filter(|group| !groups.contains(group)) {
        check.report.faults.push(missing_base_fault(*group));
    }
    Ok(check.report)
}

fn missing_base_fault(group: GroupId) -> Fault {
    let (file, flaw) = (LogPosition::folder(group), FaultKind::Missing);
    Fault { file, kind: flaw }
}

struct Check<'c> {
    archive: &'c Archive,
    key: Option<&'c BackupKey>,
    progress: &'c (dyn Fn(u64) + Sync),
    report: CheckReport,
    /// The groups that some base snapshot lists.
    expected_groups: BTreeSet<GroupId>,
}

impl Check<'_> {
    fn record_fault<T>(&mut self, outcome: Result<T, ArchiveError>) -> Result<Option<T>, ArchiveError> {
        Ok(split_fault(outcome)?
            .map_err(|fault| self.report.faults.push(fault))
            .ok())
    }

    fn count_file(&mut self, bytes: u64) {
        (self.report.files, self.report.bytes) = (self.report.files + 1, self.report.bytes + bytes);
        (self.progress)(bytes);
    }

    async fn check_group(&mut self, group: GroupId) -> Result<(), ArchiveError> {
        // List in the reverse order of writing, since a node may be adding files concurrently.
        let receipt_files = self.archive.files::<Receipt>(group).await?;
        let bases = self.archive.files::<LogPosition>(group).await?;
        let segments = self.archive.files::<SegmentName>(group).await?;
        let receipts = names(&receipt_files);
        let listed_history = History::new(names(&bases), names(&segments)).with_receipts(&receipts);

        let mut builder = CatalogBuilder::new(self.archive);
        for packs in self.archive.files(group).await?.chunks(PACK_HEADS_BATCH_MAX) {
            builder = builder
                .add(self.read_all(group, packs.to_vec(), open_pack).await?)
                .await?;
        }
        let catalog = builder.finish(self.archive, group);
        let segments = self.read_all(group, segments, open_segment).await?;
        self.read_all(group, receipt_files, open_receipt).await?;
        let bases = self.check_bases(group, bases, &catalog).await?;

        self.report
            .faults
            .extend(find_missing(group, &listed_history, &receipts, &bases.gap_ends));
        let expected_receipts = segments.iter().filter(|(_, has_receipt)| *has_receipt);
        let expected_receipts = expected_receipts
            .map(|(name, _)| Receipt::Segment(*name))
            .chain(bases.receipts);
        let unlisted = expected_receipts.filter(|receipt| !receipt.is_covered_by(&receipts));
        self.expect_receipts(group, unlisted.collect()).await?;

        let intact_history = History::new(bases.complete, names(&segments)).with_receipts(&receipts);
        self.report
            .gaps
            .extend(intact_history.gaps().into_iter().map(|gap| (group, gap)));
        self.report
            .latest
            .extend(intact_history.latest().map(|latest| (group, latest)));
        Ok(())
    }

    async fn check_bases(
        &mut self,
        group: GroupId,
        files: Vec<(LogPosition, u64)>,
        catalog: &Catalog,
    ) -> Result<Bases, ArchiveError> {
        if files.is_empty() {
            self.report.faults.push(missing_base_fault(group));
        }
        let sealing_key = self.key.map(BackupKey::sealing_key).transpose()?;
        let (mut bases, mut latest) = (Bases::default(), None);
        for (position, bytes) in files {
            self.count_file(bytes);
            let base = Base::read(self.archive, catalog, (group, position), sealing_key.as_ref()).await;
            let Some(base) = self.record_fault(base)? else { continue };
            self.expected_groups.extend(&base.head.groups);
            bases.gap_ends.extend(base.head.ends_gap.then_some(position));
            bases.receipts.extend(base.head.audit.map(|_| Receipt::Base(position)));
            bases
                .complete
                .extend(self.record_fault(base.expect_complete(catalog))?.map(|()| position));
            latest = Some((position, base.lost_blobs));
        }
        if let Some((position, lost)) = latest.filter(|(_, lost)| *lost > 0) {
            self.report.lost_blobs += lost;
            self.report
                .faults
                .push(FaultKind::LacksBodies(lost).in_file(&position.file(group)));
        }
        Ok(bases)
    }

    /// Lists the receipts again to find those that the first listing lacked. A node may have been about to write them.
    async fn expect_receipts(&mut self, group: GroupId, mut missing: Vec<Receipt>) -> Result<(), ArchiveError> {
        for pause in [Duration::ZERO, RECEIPT_TIMEOUT] {
            if !missing.is_empty() {
                sleep(pause).await;
                let present = names(&self.archive.files::<Receipt>(group).await?);
                missing.retain(|receipt| !receipt.is_covered_by(&present));
            }
        }
        let faults = missing
            .iter()
            .map(|receipt| FaultKind::Missing.in_file(&receipt.file(group)));
        self.report.faults.extend(faults);
        Ok(())
    }

    /// Reads entire files, and returns the results of `open` for those without a fault.
    async fn read_all<N: FileName + Send + 'static, T: Send + 'static>(
        &mut self,
        group: GroupId,
        files: Vec<(N, u64)>,
        open: fn(File<N>) -> Result<T, ArchiveError>,
    ) -> Result<Vec<T>, ArchiveError> {
        let (archive, key) = (self.archive, self.key);
        let read = move |(name, bytes): (N, u64)| async move {
            let file = name.file(group);
            let opened = match FileHeader::read_whole(archive.destination(), &file).await {
                Ok((header, body)) => {
                    let key = key.cloned();
                    let file = File {
                        name,
                        bytes,
                        header,
                        body,
                        key,
                    };
                    run_blocking(move || open(file)).await
                }
                Err(error) => Err(error),
            };
            Ok::<_, ArchiveError>((bytes, opened))
        };
        let mut read = stream::iter(files).map(read).buffered(ARCHIVE_READ_CONCURRENCY).boxed();
        let mut intact = Vec::new();
        while let Some((bytes, opened)) = read.try_next().await? {
            self.count_file(bytes);
            intact.extend(self.record_fault(opened)?);
        }
        Ok(intact)
    }
}

/// A summary of the base snapshots of a group.
#[derive(Default)]
struct Bases {
    /// The base snapshots that have all their pieces.
    complete: Vec<LogPosition>,
    /// The base snapshots that end a gap caused by the cluster itself.
    gap_ends: Vec<LogPosition>,
    /// The receipts that the base snapshots should have.
    receipts: Vec<Receipt>,
}

fn names<N: Copy, T>(files: &[(N, T)]) -> Vec<N> {
    files.iter().map(|(name, _)| *name).collect()
}

/// A file with valid checksums.
struct File<N> {
    name: N,
    bytes: u64,
    header: FileHeader,
    body: Bytes,
    key: Option<BackupKey>,
}

fn open_pack(file: File<PackName>) -> Result<PackHead, ArchiveError> {
    let (pack, pieces) = Pack::from_header(file.name, file.bytes, &file.header)?;
    if file.key.is_some() {
        let (mut opener, start) = (Opener::new(&pack.envelopes, file.key.as_ref())?, file.header.body().0);
        for (name, slot) in &pieces {
            let stored = slot.slice_of(&file.body, start as u64);
            let plain = stored.and_then(|stored| opener.open(*name, *slot, stored));
            plain.ok_or_else(|| file.header.damaged_error())?;
        }
    }
    Ok((pack, pieces))
}

/// Verifies a segment. Returns its name and whether it should have a receipt.
fn open_segment(file: File<SegmentName>) -> Result<(SegmentName, bool), ArchiveError> {
    if let Some(key) = &file.key {
        segment::open(&file.header, &file.body, key)?;
    }
    Ok((file.name, segment::has_receipt(&file.header)?))
}

fn open_receipt(file: File<Receipt>) -> Result<(), ArchiveError> {
    file.key
        .map_or(Ok(()), |key| file.header.expect_tag(&key.sealing_key()?))
}

/// Finds missing files and entries from the names of a group's files and receipts.
fn find_missing(group: GroupId, history: &History, receipts: &[Receipt], gap_ends: &[LogPosition]) -> Vec<Fault> {
    let present: HashSet<_> = Receipt::expected_for(history).collect();
    let holes = history
        .gaps()
        .into_iter()
        .filter_map(|gap| missing_range(history, gap, gap_ends));
    let mut holes = Vec::from_iter(holes);
    let last = present.iter().map(|file| file.entry()).max();
    if let Some((last, last_written_entry)) = last
        .zip(history.last_written())
        .filter(|(last, last_written_entry)| last < last_written_entry)
    {
        holes.push((last.index.0.saturating_add(1), last_written_entry.index.0));
    }
    holes.retain(|(first, last)| first <= last);
    let stalled = history.latest().filter(|latest| history.is_stalled_after(*latest));
    let flaws = holes
        .iter()
        .map(|&(first, last)| FaultKind::LacksEntries { first, last });
    let flaws = flaws.chain(stalled.map(|latest| FaultKind::EndsEarly(latest.entry.index.0)));
    let mut faults = Vec::from_iter(flaws.map(|flaw| flaw.in_file(&SegmentName::folder(group))));

    // `prune` deletes the log together with the base snapshots. So if the log begins before the oldest base snapshot, an older
    // base snapshot has been lost.
    let starts = history.segments().iter().map(|segment| segment.after);
    let oldest = starts.chain(history.bases().first().map(|base| base.entry)).min();
    let is_in_hole = |receipt: &Receipt| {
        let has_end = |(first, last): &(u64, u64)| (first..=last).contains(&&receipt.entry().index.0);
        matches!(receipt, Receipt::Segment(_)) && holes.iter().any(has_end)
    };
    // In release 0.11.0, `prune` does not delete receipts.
    let is_pruned = |receipt: &Receipt| match receipt {
        Receipt::Segment(_) => history
            .bases()
            .first()
            .is_some_and(|base| receipt.is_before(base.entry)),
        Receipt::Base(_) | Receipt::Stall(_) => oldest.is_some_and(|oldest| receipt.is_before(oldest)),
    };
    let is_missing = |receipt: &&Receipt| !present.contains(*receipt) && !is_pruned(receipt) && !is_in_hole(receipt);
    let missing = receipts
        .iter()
        .filter(is_missing)
        .filter_map(|one| one.subject_file(group));
    faults.extend(missing.map(|file| FaultKind::Missing.in_file(&file)));
    faults
}

/// Returns the first and last missing entry of a gap. `None` if the cluster itself caused the gap, by a recovery or a failure to
/// write.
fn missing_range(history: &History, gap: Gap, gap_ends: &[LogPosition]) -> Option<(u64, u64)> {
    let end = gap.after.entry;
    let next_base = history.bases().iter().find(|base| base.entry > end);
    if next_base.is_some_and(|base| gap_ends.contains(base)) {
        return None;
    }
    let later_segments = history.segments().iter().filter(|segment| segment.last.entry > end);
    let starts = later_segments
        .map(|segment| segment.after)
        .chain(next_base.map(|base| base.entry));
    Some((end.index.0.saturating_add(1), starts.min()?.index.0))
}
