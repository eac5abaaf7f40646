//! Tests specific to a local directory.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::process::Command;
use std::time::SystemTime;

use futures::poll;
use tempfile::TempDir;

use super::*;
use crate::limits::{DESTINATION_CALL_CONCURRENCY, DIRECTORY_STEP_TIMEOUT, PARTIAL_FILE_RETENTION};

fn temp_destination() -> (TempDir, Dir) {
    let dir = TempDir::new().unwrap();
    let place = Dir::new(dir.path().to_owned());
    (dir, place)
}

#[tokio::test]
async fn a_directory_conforms() {
    assert_conforms(&temp_destination().1).await;
}

#[tokio::test]
async fn new_files_get_the_owner_and_mode_of_the_directory() {
    for (mode, file_mode) in [(0o700, 0o600), (0o770, 0o640)] {
        let (dir, destination) = temp_destination();
        // Only root can change the owner.
        let _ = chown(dir.path(), Some(1), Some(2));
        fs::set_permissions(dir.path(), Permissions::from_mode(mode)).unwrap();
        write_label(&destination).await;
        destination.create("a/b/c", Bytes::new()).await.unwrap();
        let metadata_of = |name: &str| dir.path().join(name).metadata().unwrap();
        for (name, mode) in [(LABELS[0], file_mode), ("a", mode), ("a/b", mode), ("a/b/c", file_mode)] {
            let (new, root) = (metadata_of(name), metadata_of(""));
            assert_eq!(
                (new.uid(), new.gid(), new.mode() & 0o777),
                (root.uid(), root.gid(), mode)
            );
        }
    }
}

#[tokio::test]
async fn only_old_leftovers_are_swept() {
    let (dir, place) = temp_destination();
    for (name, age) in [
        (".partOld", 2 * PARTIAL_FILE_RETENTION),
        (".partNew", PARTIAL_FILE_RETENTION / 2),
        ("old", 2 * PARTIAL_FILE_RETENTION),
    ] {
        let file = File::create(dir.path().join(name)).unwrap();
        file.set_modified(SystemTime::now() - age).unwrap();
    }
    place.remove_partial_files("").await.unwrap();
    let still_exists = [".partOld", ".partNew", "old"].map(|name| dir.path().join(name).exists());
    assert_eq!(still_exists, [false, true, true]);
}

#[tokio::test(start_paused = true)]
async fn hung_mount_blocks_a_bounded_number_of_threads_and_callers_time_out() {
    let (dir, place) = temp_destination();
    // Opening a pipe hangs until it has a writer.
    let pipe = dir.path().join("pipe");
    assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    let second_handle = Dir::new(dir.path().to_owned());
    let mut hanging = Box::pin(join_all(
        (0..DESTINATION_CALL_CONCURRENCY).map(|_| place.read("pipe", None)),
    ));
    let mut later_call = second_handle.create(LABELS[0], Bytes::new());
    assert!(poll!(&mut hanging).is_pending() && poll!(&mut later_call).is_pending());
    tokio::time::advance(2 * DIRECTORY_STEP_TIMEOUT).await;
    let outcomes: Vec<_> = hanging
        .await
        .into_iter()
        .map(|read| read.map(drop))
        .chain([later_call.await])
        .collect();

    let writer = File::options().read(true).write(true).open(&pipe).unwrap();
    fs::remove_file(pipe).unwrap();
    for outcome in outcomes {
        assert!(outcome.unwrap_err().text.ends_with("does not answer"));
    }
    // The later call never got a thread, so it did not create the file.
    write_label(&place).await;
    drop(writer);
}
