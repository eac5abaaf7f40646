//! A backup archive in a temporary directory.

use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Arc;
use std::time::UNIX_EPOCH;

use backup_archive::destination::Dir;
use backup_archive::{Archive, BackupKey, BaseStart, Label, SegmentName, Writer};
use cli::bootstrap::RecoveryKey;
use mail_model::{ClusterId, EntryId, GroupId, Level, LevelMark, LogIndex, LogPosition, ReplicaId};
use tempfile::TempDir;

pub(crate) const TOOL: &str = env!("CARGO_BIN_EXE_holdfast");

pub(crate) const GROUPS: [GroupId; 3] = [GroupId(0), GroupId(1), GroupId(2)];

pub(crate) const HOUR_MS: u64 = 3_600_000;

/// A log position whose timestamp is `index` hours after the epoch.
pub(crate) fn position(index: u64) -> LogPosition {
    let entry = EntryId {
        term: 1,
        leader: ReplicaId(1),
        index: LogIndex(index),
    };
    let time_ms = index * HOUR_MS;
    LogPosition { entry, time_ms }
}

/// A directory with the file `recovery`, and an archive in `$the archive`. Each group has base snapshots at indexes 10 and 40,
/// and the log up to index 50.
pub(crate) struct ArchiveFixture {
    pub(crate) dir: TempDir,
    pub(crate) root: PathBuf,
    pub(crate) key: BackupKey,
}

impl ArchiveFixture {
    pub(crate) async fn new() -> Self {
        let dir = TempDir::new().unwrap();
        let root = dir.path().join("$the archive");
        fs::create_dir(&root).unwrap();
        let (cluster, key, recovery) = (
            ClusterId([1; 16]),
            BackupKey::generate(),
            RecoveryKey::generate().unwrap(),
        );
        fs::write(dir.path().join("recovery"), recovery.to_string()).unwrap();
        let (authority, sealing) = (
            rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap(),
            key.sealing_key().unwrap(),
        );
        let label = Label {
            cluster,
            key: sealing.id(),
            sealed_key: key.seal_to_authority(cluster, authority.public_key_raw()).unwrap(),
            sealed_authority_key: recovery.seal(cluster, authority.serialized_der()).unwrap(),
        };
        let archive = Archive::create(Arc::new(Dir::new(root.clone())), label).await.unwrap();
        let writer = Writer::new(archive, sealing).unwrap();
        for group in GROUPS {
            for base_index in [10, 40] {
                let start = BaseStart {
                    group,
                    position: position(base_index),
                    level: LevelMark::of(Level::MAX_SUPPORTED),
                    groups: GROUPS.into(),
                    ends_gap: false,
                };
                let mut base = writer.begin_base(start, &|| ()).await.unwrap();
                base.add_rows(vec![("row".into(), base_index.to_string().into())])
                    .await
                    .unwrap();
                base.finish().await.unwrap();
            }
            for after in [10, 20, 30, 40] {
                let name = SegmentName {
                    last: position(after + 10),
                    after: position(after).entry,
                    first_ms: position(after + 1).time_ms,
                };
                writer
                    .write_segment(group, name, vec![("entry".into(), None); 10])
                    .await
                    .unwrap();
            }
        }
        let fixture = Self { dir, root, key };
        for base in GROUPS
            .map(|group| fixture.names(&format!("groups/{group}/bases")))
            .concat()
        {
            let file = fs::File::open(fixture.root.join(base)).unwrap();
            file.set_modified(UNIX_EPOCH).unwrap();
        }
        fixture
    }

    pub(crate) fn file(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Runs `holdfast backup COMMAND PLACE MORE` in the directory, with the recovery key on standard input.
    pub(crate) fn run_at(&self, command: &str, location: &str, extra_args: &str) -> (i32, String, String) {
        let mut tool = Command::new(TOOL);
        tool.current_dir(self.dir.path())
            .args(["--dir", ".", "backup", command, location]);
        tool.args(extra_args.split_whitespace())
            .stdin(fs::File::open(self.file("recovery")).unwrap());
        let (output, text) = (tool.output().unwrap(), |bytes| String::from_utf8(bytes).unwrap());
        (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
    }

    /// The names of the files in a folder of the archive, ascending.
    pub(crate) fn names(&self, folder: &str) -> Vec<String> {
        let entries = fs::read_dir(self.root.join(folder)).unwrap();
        let mut names: Vec<_> = entries
            .map(|entry| format!("{folder}/{}", entry.unwrap().file_name().display()))
            .collect();
        names.sort();
        names
    }
}
