//! Migration: the account follows the old server.

use mail_model::SystemFlags;
use mail_transfer::{Mirror, MirrorOutcome, PassKind};
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use super::*;
use crate::vanished::backup_folder;

async fn pass(
    mirror: &mut Mirror,
    server: &mut FakeServer,
    target: &dyn Endpoint,
    is_last: bool,
) -> Result<MirrorOutcome, Error> {
    let kind = if is_last {
        PassKind::Switch
    } else {
        PassKind::Background
    };
    let outcome = mirror.pass(server, target, kind, &backup_folder()?).await?;
    if is_last {
        mirror.end(server, target, outcome).await
    } else {
        Ok(outcome)
    }
}

/// Does one thing that an owner or the old server might do.
fn change(server: &mut FakeServer, random: &mut SmallRng) {
    let name = ["INBOX", "Sent", "a", "a/b"][random.random_range(0..4)];
    let new_validity = 100 + server.modseq as u32;
    if !server.folders.contains_key(name) {
        server.folder(name).uid_validity = new_validity;
        return server.add(name, "first");
    }
    let messages = &mut server.folder(name).messages;
    let index = random.random_range(0..=messages.len());
    match random.random_range(0..8) {
        0 | 1 if index < messages.len() => drop(messages.remove(index)),
        2 | 3 if index < messages.len() => messages[index].entry.flags = SystemFlags::from_bits(random.random()).into(),
        4 if name != "INBOX" => drop(server.folders.remove(name)),
        5 if name != "INBOX" => server.folder(name).uid_validity = new_validity,
        _ => server.add(name, &format!("m{}", random.random_range(0..5))),
    }
}

#[tokio::test]
async fn i02_account_equals_the_old_server_after_any_changes_and_interruptions() {
    let node = node_at_import_level(8).await;
    for seed in 1..=8 {
        let (mut random, mut server) = (SmallRng::seed_from_u64(seed as u64), FakeServer::sample());
        let (target, mut mirror) = (endpoint(&node, seed).await, Mirror::new(1));
        for _ in 0..20 {
            (0..random.random_range(0..5)).for_each(|_| change(&mut server, &mut random));
            // A switch may fail after its last pass, and another node may go on.
            let (interrupted, is_last) = (
                Interrupted(&target, random.random_range(1..12).into()),
                random.random_ratio(1, 6),
            );
            if pass(&mut mirror, &mut server, &interrupted, is_last).await.is_err() && random.random() {
                mirror = Mirror::new(1);
            }
        }
        let outcome = pass(&mut mirror, &mut server, &target, true).await.unwrap();
        assert_eq!(
            (target.folders().await, outcome.to_merge),
            (server.folders, BTreeSet::new()),
            "seed {seed}"
        );
    }
}

#[tokio::test]
async fn mail_that_is_not_a_copy_is_never_removed() {
    let (node, mut server) = (node_at_import_level(1).await, FakeServer::sample());
    let target = endpoint(&node, 1).await;
    target.append("INBOX", "own").await;
    pass(&mut Mirror::new(1), &mut server, &target, false).await.unwrap();
    target.append("Work/x", "stray").await;
    server.folders.remove("Work/x");
    let outcome = pass(&mut Mirror::new(1), &mut server, &target, false).await.unwrap();
    assert_eq!(outcome.to_merge, BTreeSet::from([name("INBOX")]));

    // Another migration finds an empty account at its old server.
    let mut empty = FakeServer::default();
    empty.folder("INBOX");
    pass(&mut Mirror::new(2), &mut empty, &target, true).await.unwrap();
    let counts = target
        .folders()
        .await
        .into_iter()
        .map(|(name, folder)| (folder.messages.len() as u32, name));
    assert_eq!(
        Vec::from_iter(counts),
        pairs(&[(1, "INBOX"), (1, "Work"), (2, "Work/x")])
    );
}

#[tokio::test]
async fn message_that_becomes_readable_late_gets_a_new_uid_only_at_the_switch() {
    let (node, mut server) = (node_at_import_level(1).await, FakeServer::sample());
    let (target, mut mirror) = (endpoint(&node, 1).await, Mirror::new(1));
    server.unreadable.insert(3);
    for _ in 0..2 {
        assert_eq!(
            pass(&mut mirror, &mut server, &target, false)
                .await
                .unwrap()
                .report
                .missing_count,
            1
        );
    }
    server.unreadable.clear();
    assert_eq!(
        pass(&mut mirror, &mut server, &target, false)
            .await
            .unwrap()
            .report
            .missing_count,
        0
    );
    server.add("INBOX", "c");
    pass(&mut mirror, &mut server, &target, true).await.unwrap();
    assert_eq!(
        target.subjects("INBOX").await,
        pairs(&[
            (1, "a"),
            (4, "a"),
            (10, "c"),
            (11 + mailstore::limits::IMPORT_UID_SKIP as u32, "b")
        ])
    );
}

#[tokio::test]
async fn old_server_that_uses_a_uid_again_is_not_believed() {
    let (node, mut server) = (node_at_import_level(1).await, FakeServer::sample());
    let (target, mut mirror) = (endpoint(&node, 1).await, Mirror::new(1));
    pass(&mut mirror, &mut server, &target, false).await.unwrap();
    for folder in ["INBOX", "Work"] {
        let message = &mut server.folder(folder).messages[0];
        (message.bytes, message.entry.date) = (text("other"), InternalDate::default());
    }
    let outcome = pass(&mut mirror, &mut server, &target, true).await.unwrap();
    assert_eq!(outcome.to_merge, BTreeSet::from([name("INBOX")]));
    assert_eq!(target.subjects("Work").await, pairs(&[(1, "other")]));
}

#[tokio::test]
async fn migration_follows_the_old_server_in_folders_that_an_import_has_filled() {
    let (node, mut server) = (node_at_import_level(1).await, FakeServer::sample());
    let target = endpoint(&node, 1).await;
    super::copy::import(&mut server, &target).await.unwrap();
    server.folder("INBOX").messages.remove(0);
    server.add("Work", "a");
    let outcome = pass(&mut Mirror::new(1), &mut server, &target, true).await.unwrap();
    assert_eq!(
        (target.folders().await, outcome.to_merge),
        (server.folders, BTreeSet::new())
    );
}
