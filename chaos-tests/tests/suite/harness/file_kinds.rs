//! The kinds of file in a shelf.

use std::path::Path;

use chaos_tests::fault_fs::FileKind;

#[test]
fn shelf_files_are_classified_by_name() {
    for (path, kind) in [
        ("db/000004.log", FileKind::Wal),
        ("db/000012.sst", FileKind::Sst),
        ("db/000013.blob", FileKind::Blob),
        ("packs/1/0000000000000007.pack", FileKind::Blob),
        ("db/MANIFEST-000005", FileKind::Manifest),
        ("db/CURRENT", FileKind::Current),
        ("db/IDENTITY", FileKind::Identity),
        ("holdfast-shelf", FileKind::Identity),
        ("db/LOG", FileKind::Other),
        ("db/CURRENT.dbtmp", FileKind::Other),
        ("", FileKind::Other),
    ] {
        assert_eq!(FileKind::of(Path::new(path)), kind, "{path}");
    }
}
