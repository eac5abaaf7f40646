//! COPY and MOVE between Ann's account and Bob's, which are in different groups.

use mail_model::{FlagSet, SystemFlags};
use mailstore::Rejection;
use mailstore::front::{DeletedFilter, ErrorClass};
use mailstore::limits::{CHARGED_BYTES_MIN, DETAILS_PER_QUERY};
use mailstore::state::INBOX;
use mailstore::testing::{BOB, DATE, ONE, TRASH, TWO, flags, incompressible_bytes, message, uid, uid_range, uids};
use replication::PIECE_BYTES;
use replication::testing::Fault;

use super::{Scene, assert_rejected, count_in, flags_of};

#[tokio::test]
async fn move_keeps_bytes_flags_and_date_and_leaves_the_original_to_undelete() {
    let scene = Scene::new().await;
    scene.grant(INBOX, "lrte").await;
    let (large, marked) = (
        incompressible_bytes(3 * PIECE_BYTES),
        flags(SystemFlags::SEEN, &["red"]),
    );
    for bytes in [&message(1), &large, &message(3)] {
        scene.append(&scene.ann, INBOX, bytes, marked.clone()).await;
    }
    scene.append(&scene.bob, INBOX, &message(4), FlagSet::default()).await;
    let asked = uids(&[1, 2, 9]);
    let moved = scene.reader.move_to(INBOX, &asked, (&scene.bob, TRASH)).await.unwrap();
    assert_eq!(moved[0].source, uids(&[1, 2]).into_iter().collect());
    let copy = scene.bob.details(TRASH, &[uid(2)], false).await.unwrap().0.remove(0);
    assert!(scene.bob.read(&copy, 0..u64::MAX).read_head(usize::MAX).await.unwrap() == large);
    assert_eq!(
        (flags_of(&scene.bob, TRASH, uid(2)).await, copy.summary.hot.date),
        (marked, DATE)
    );
    assert_eq!(
        (count_in(&scene.ann, INBOX).await, count_in(&scene.bob, INBOX).await),
        (1, 1)
    );
    let deleted = scene.ann.select_deleted(&DeletedFilter::default()).await.unwrap();
    assert_eq!(
        Vec::from_iter(deleted.folders[0].mail.iter().map(|it| it.deleted_by)),
        [Some(BOB); 2]
    );

    assert_eq!(
        scene.reader.move_to(INBOX, &asked, (&scene.bob, TRASH)).await.unwrap(),
        []
    );
    scene.check();
}

#[tokio::test]
async fn move_without_the_right_to_remove_copies_nothing() {
    let scene = Scene::new().await;
    scene.grant(INBOX, "lrt").await;
    let uid = scene.append(&scene.ann, INBOX, &message(1), FlagSet::default()).await;
    let moved = scene.reader.move_to(INBOX, &[uid], (&scene.bob, TRASH)).await;
    assert_rejected(moved.map_err(|(_, error)| error), Rejection::Forbidden);
    assert_eq!(count_in(&scene.bob, TRASH).await, 0);
}

#[tokio::test]
async fn failed_move_loses_nothing_and_can_be_repeated() {
    for (group, fault, in_source, in_target) in [
        (TWO, Fault::NotDone, 1, 0),
        (TWO, Fault::NoLeader, 1, 0),
        (TWO, Fault::LostAnswer, 1, 1),
        (ONE, Fault::NotDone, 1, 1),
        (ONE, Fault::LostAnswer, 0, 1),
    ] {
        let scene = Scene::new().await;
        scene.grant(INBOX, "lrte").await;
        let uids = [scene.append(&scene.ann, INBOX, &message(1), FlagSet::default()).await];
        scene.cluster.groups.queue_faults(group, [Some(fault)]);
        let (_, error) = scene
            .reader
            .move_to(INBOX, &uids, (&scene.bob, TRASH))
            .await
            .unwrap_err();
        let counts = (count_in(&scene.ann, INBOX).await, count_in(&scene.bob, TRASH).await);
        assert_eq!(counts, (in_source, in_target), "{fault:?} in group {group}");
        assert!(in_target == 0 || error.class() == ErrorClass::Uncertain, "{error}");
        scene.reader.move_to(INBOX, &uids, (&scene.bob, TRASH)).await.unwrap();
        let counts = (count_in(&scene.ann, INBOX).await, count_in(&scene.bob, TRASH).await);
        assert_eq!(counts, (0, in_source + in_target), "{fault:?} in group {group}");
        scene.check();
    }
}

#[tokio::test]
async fn copy_that_exceeds_the_targets_quota_leaves_no_copy() {
    let scene = Scene::new().await;
    let drop_box = scene.folder("Drop", "i").await;
    let count = DETAILS_PER_QUERY as u32 + 10;
    scene.cluster.fill(&scene.bob, INBOX, count as usize, 10);
    let all = uid_range(1, count);
    let quota = (DETAILS_PER_QUERY as u64 + 5) * CHARGED_BYTES_MIN;
    scene.ann.set_quota(Some(quota)).await.unwrap();
    let copied = scene.bob.copy_to(INBOX, &all, (&scene.reader, drop_box)).await;
    assert_rejected(copied, Rejection::OverQuota);
    assert_eq!(count_in(&scene.ann, drop_box).await, 0);

    scene.ann.set_quota(None).await.unwrap();
    let copied = scene.bob.copy_to(INBOX, &all, (&scene.reader, drop_box)).await;
    assert_eq!(
        (copied.unwrap().len(), count_in(&scene.ann, drop_box).await),
        (2, count)
    );
    scene.check();
}

#[tokio::test]
async fn one_message_that_is_larger_than_the_free_quota_is_refused_also_by_trash() {
    let scene = Scene::new().await;
    scene.grant(INBOX, "lrte").await;
    let large = incompressible_bytes(50_000);
    let uids = [scene.append(&scene.ann, INBOX, &large, FlagSet::default()).await];
    scene.bob.set_quota(Some(10_000)).await.unwrap();
    for target in [INBOX, TRASH] {
        let copied = scene.reader.copy_to(INBOX, &uids, (&scene.bob, target)).await;
        assert_rejected(copied, Rejection::OverQuota);
        let moved = scene.reader.move_to(INBOX, &uids, (&scene.bob, target)).await;
        assert_rejected(moved.map_err(|(_, error)| error), Rejection::OverQuota);
        assert_eq!(count_in(&scene.bob, target).await, 0);
    }

    scene.bob.set_quota(Some(60_000)).await.unwrap();
    scene.reader.move_to(INBOX, &uids, (&scene.bob, TRASH)).await.unwrap();
    assert_eq!(count_in(&scene.bob, TRASH).await, 1);
    scene.check();
}
