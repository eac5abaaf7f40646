//! Creates and opens an archive: the label that identifies its cluster, and listings of its files.

use std::collections::BTreeSet;
use std::sync::Arc;

use mail_model::{ClusterId, GroupId, LogPosition};
use minicbor::{Decode, Encode};

use crate::base::BaseHead;
use crate::destination::{Destination, FileMetadata, LABELS};
use crate::error::{ArchiveError, Fault, FaultKind, split_fault};
use crate::frame::{self, FileHeader};
use crate::history::History;
use crate::key::{KeyId, SealingKey};
use crate::names::{FileName, GROUPS, PackName, SegmentName};
use crate::receipt::Receipt;
use crate::spill::SpillPolicy;

/// Identifies the cluster of an archive, and holds the data that the recovery key needs to open it.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Label {
    /// The cluster that writes the archive.
    #[n(0)]
    pub cluster: ClusterId,
    /// The fingerprint of the backup key.
    #[n(1)]
    pub key: KeyId,
    /// The backup key, encrypted by [`crate::BackupKey::seal_to_authority`].
    #[cbor(n(2), with = "minicbor::bytes")]
    pub sealed_key: Vec<u8>,
    /// The key of the cluster's CA, sealed under the recovery key, in base 64.
    #[n(3)]
    pub sealed_authority_key: String,
}

/// The space that a group uses in an archive.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Usage {
    /// Bytes of base snapshots and their packs.
    pub base_bytes: u64,
    /// Bytes of segments.
    pub log_bytes: u64,
}

/// A backup destination that contains an archive label. Cheap to clone.
#[derive(Clone)]
pub struct Archive {
    destination: Arc<dyn Destination>,
    label: Arc<Label>,
    pub(crate) spill: SpillPolicy,
}

impl Archive {
    /// Creates an archive in an empty backup destination. A repeated call only writes a missing copy of the label.
    ///
    /// # Errors
    /// [`ArchiveError::NotEmpty`], or an error from the destination.
    pub async fn create(place: Arc<dyn Destination>, label: Label) -> Result<Self, ArchiveError> {
        let listing = place.list("").await?;
        // A newly created file system has a `lost+found` folder.
        let is_empty = listing.files.is_empty() && listing.folders.iter().all(|folder| folder == "lost+found");
        let is_repeated = match Self::open(place.clone()).await {
            Ok(existing) => *existing.label == label,
            Err(ArchiveError::NoArchive | ArchiveError::Fault(_)) => false,
            Err(error) => return Err(error),
        };
        if is_empty || is_repeated {
            for file in LABELS {
                frame::create(&*place, file, frame::encode(file, &label, &[], None)?).await?;
            }
            // Two callers may have raced.
            let archive = Self::open(place).await?;
            if *archive.label == label {
                return Ok(archive);
            }
        }
        Err(ArchiveError::NotEmpty)
    }

    /// Reads the label. Either of its two copies is enough.
    ///
    /// # Errors
    /// [`ArchiveError::NoArchive`], a fault if no copy is intact, or an error from the destination.
    pub async fn open(place: Arc<dyn Destination>) -> Result<Self, ArchiveError> {
        let mut error = ArchiveError::NoArchive;
        for file in LABELS {
            match split_fault(read_label(&*place, file).await)? {
                Ok(label) => {
                    let label = Arc::new(label);
                    return Ok(Self {
                        destination: place,
                        label,
                        spill: SpillPolicy::default(),
                    });
                }
                Err(Fault {
                    kind: FaultKind::Missing,
                    ..
                }) => {}
                Err(fault) => error = fault.into(),
            }
        }
        Err(error)
    }

    /// Tests whether the destination overwrites existing files, like an S3 server that ignores conditional writes. The test
    /// writes the label again.
    ///
    /// # Errors
    /// If the destination returns an error.
    pub async fn replaces_files(&self) -> Result<bool, ArchiveError> {
        let file = LABELS[0];
        let bytes = frame::encode(file, &*self.label, &[], None)?;
        // Write twice, because the file may not exist before the first write.
        Ok(frame::create(self.destination(), file, bytes.clone()).await?
            && frame::create(self.destination(), file, bytes).await?)
    }

    /// The archive's label.
    #[must_use]
    pub fn label(&self) -> &Label {
        &self.label
    }

    /// The groups that have a folder, ascending.
    ///
    /// # Errors
    /// If the destination returns an error.
    pub async fn groups(&self) -> Result<Vec<GroupId>, ArchiveError> {
        let folders = self.destination.list(GROUPS).await?.folders;
        let mut groups: Vec<_> = folders.iter().flat_map(|name| name.parse().map(GroupId)).collect();
        groups.sort_unstable();
        groups.dedup();
        Ok(groups)
    }

    /// Like `groups`, plus the groups listed in the latest base snapshot of the cluster's directory. Those groups may have no
    /// file yet.
    ///
    /// # Errors
    /// If the destination returns an error.
    pub async fn groups_of_cluster(&self) -> Result<Vec<GroupId>, ArchiveError> {
        let mut groups = BTreeSet::from_iter(self.groups().await?);
        groups.insert(GroupId::SYSTEM);
        if let Some((latest, _)) = self.files::<LogPosition>(GroupId::SYSTEM).await?.pop() {
            let head = split_fault(BaseHead::read(self, &latest.file(GroupId::SYSTEM), None).await)?;
            groups.extend(head.into_iter().flat_map(|head| head.groups));
        }
        Ok(groups.into_iter().collect())
    }

    /// Builds a group's history from the names of its files.
    ///
    /// # Errors
    /// If the destination returns an error.
    pub async fn history(&self, group: GroupId) -> Result<History, ArchiveError> {
        Ok(self.history_and_receipts(group).await?.0)
    }

    /// Like `history`, and also returns the receipts, ascending.
    pub(crate) async fn history_and_receipts(&self, group: GroupId) -> Result<(History, Vec<Receipt>), ArchiveError> {
        // List in the reverse order of writing, since a node may be adding files concurrently.
        let receipts = Vec::from_iter(self.files(group).await?.into_iter().map(|(name, _)| name));
        let bases = self.files::<LogPosition>(group).await?.into_iter();
        let segments = self.files::<SegmentName>(group).await?.into_iter();
        let (bases, segments) = (bases.map(|(name, _)| name), segments.map(|(name, _)| name));
        let history = History::new(bases.collect(), segments.collect()).with_receipts(&receipts);
        Ok((history, receipts))
    }

    /// The sizes of a group's files.
    ///
    /// # Errors
    /// If the destination returns an error.
    pub async fn usage(&self, group: GroupId) -> Result<Usage, ArchiveError> {
        fn sum<N>(files: &[(N, u64)]) -> u64 {
            files.iter().map(|(_, bytes)| bytes).sum()
        }
        Ok(Usage {
            base_bytes: sum(&self.files::<LogPosition>(group).await?) + sum(&self.files::<PackName>(group).await?),
            log_bytes: sum(&self.files::<SegmentName>(group).await?),
        })
    }

    /// Lists a group's files of one kind with their lengths, ascending. Ignores files with other names.
    pub(crate) async fn files<N: FileName>(&self, group: GroupId) -> Result<Vec<(N, u64)>, ArchiveError> {
        let files = self.files_with_metadata(group).await?.into_iter();
        Ok(files.map(|(name, file)| (name, file.bytes)).collect())
    }

    /// Like `files`, with all metadata that the destination returns.
    pub(crate) async fn files_with_metadata<N: FileName>(
        &self,
        group: GroupId,
    ) -> Result<Vec<(N, FileMetadata)>, ArchiveError> {
        let listed = self.destination.list(&N::folder(group)).await?.files.into_iter();
        let mut files: Vec<_> = listed
            .filter_map(|(leaf, file)| Some((N::parse(&leaf)?, file)))
            .collect();
        files.sort_unstable();
        Ok(files)
    }

    pub(crate) fn destination(&self) -> &dyn Destination {
        &*self.destination
    }

    pub(crate) fn expect_key(&self, key: &SealingKey) -> Result<(), ArchiveError> {
        let (needs, has) = (self.label.key, key.id());
        if needs == has {
            Ok(())
        } else {
            Err(ArchiveError::OtherKey { needs, has })
        }
    }
}

pub(crate) async fn read_label(destination: &dyn Destination, file: &str) -> Result<Label, ArchiveError> {
    FileHeader::read_whole(destination, file).await?.0.head()
}
