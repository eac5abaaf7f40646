//! Import, merge and export.

use mail_transfer::source::FileSource;
use mail_transfer::{CopyOptions, ExportFormat, Progress, ReadOptions, Report, copy, export};
use mailstore::front::SelectMode;
use mailstore::limits::IMPORT_UID_SKIP;

use super::*;

pub(super) async fn import(source: &mut dyn Source, target: &dyn Endpoint) -> Result<Report, Error> {
    let options = CopyOptions {
        keeps_numbers: true,
        ..CopyOptions::default()
    };
    copy(source, target, &options, &Progress::default()).await
}

#[tokio::test]
async fn i01_import_that_is_interrupted_anywhere_ends_with_the_numbers_of_its_source() {
    let (node, mut source) = (node_at_import_level(10).await, FakeServer::sample());
    for changes in 1.. {
        let target = endpoint(&node, changes).await;
        let is_complete = import(&mut source, &Interrupted(&target, changes.into())).await.is_ok();
        import(&mut source, &target).await.unwrap();
        assert_eq!(target.folders().await, source.folders, "after {changes} changes");

        let report = import(&mut source, &Interrupted(&target, 1.into())).await;
        assert_eq!(
            report
                .expect("a second run changes nothing")
                .sum(|folder| folder.present),
            5
        );
        if is_complete {
            assert!(changes > 5);
            break;
        }
    }
}

#[tokio::test]
async fn mail_that_arrives_during_an_import_takes_no_uid_of_the_source() {
    let (node, mut source) = (node_at_import_level(1).await, FakeServer::sample());
    let target = endpoint(&node, 1).await;
    import(&mut source, &Interrupted(&target, 1.into())).await.unwrap_err();
    target.append("INBOX", "new").await;
    let report = import(&mut source, &target).await.unwrap();
    let first = 10 + IMPORT_UID_SKIP as u32;
    let expected = pairs(&[(first, "new"), (first + 1, "a"), (first + 2, "b"), (first + 3, "a")]);
    assert_eq!(
        (target.subjects("INBOX").await, report.sum(|folder| folder.renumbered)),
        (expected, 3)
    );
}

#[tokio::test]
async fn i09_no_message_is_skipped_because_of_its_uid() {
    let (node, mut one, mut other) = (
        node_at_import_level(1).await,
        FakeServer::default(),
        FakeServer::default(),
    );
    let target = endpoint(&node, 1).await;
    ["a", "b"].iter().for_each(|subject| one.add("INBOX", subject));
    ["a", "c", "d", "b"]
        .iter()
        .for_each(|subject| other.add("INBOX", subject));
    import(&mut one, &target).await.unwrap();
    import(&mut other, &target).await.unwrap();
    assert_eq!(
        target.subjects("INBOX").await,
        pairs(&[(1, "a"), (2, "b"), (3, "d"), (5 + IMPORT_UID_SKIP as u32, "c")])
    );
}

#[tokio::test]
async fn repeated_import_does_not_undo_what_the_owner_did() {
    let (node, mut source) = (node_at_import_level(1).await, FakeServer::sample());
    let target = endpoint(&node, 1).await;
    source.folder("Work/x").uid_validity = 78;
    import(&mut source, &target).await.unwrap();
    target.account.rename(name("Work/x"), name("y")).await.unwrap();
    target.account.delete(name("Work")).await.unwrap();
    let report = import(&mut source, &Interrupted(&target, 1.into())).await.unwrap();
    assert_eq!(
        (report.sum(|folder| folder.moved), report.sum(|folder| folder.deleted)),
        (1, 1)
    );
}

#[tokio::test]
async fn folder_that_was_renamed_is_not_doubled_and_one_that_comes_later_keeps_its_numbers() {
    let (node, mut source) = (node_at_import_level(1).await, FakeServer::sample());
    let target = endpoint(&node, 1).await;
    import(&mut source, &target).await.unwrap();
    target.account.rename(name("Work"), name("Job")).await.unwrap();
    source.folder("Later").uid_next = 7;
    source.add("Later", "d");
    let report = import(&mut source, &target).await.unwrap();
    assert_eq!(
        (report.sum(|folder| folder.added), report.sum(|folder| folder.moved)),
        (1, 2)
    );
    assert!(!target.folders().await.contains_key("Work"));
    assert_eq!(target.subjects("Later").await, pairs(&[(7, "d")]));
}

#[tokio::test]
async fn mail_on_both_sides_shares_no_uid_with_a_live_source_and_is_reported_for_files() {
    let node = node_at_import_level(2).await;
    let far = |uid| uid + IMPORT_UID_SKIP as u32;
    for (user, is_live, own, added, notes) in [(1, true, far(2), far(4), 0), (2, false, 2, far(4), 1)] {
        let (target, mut source) = (
            endpoint(&node, user).await,
            FakeServer {
                is_live,
                ..FakeServer::default()
            },
        );
        source.add("INBOX", "a");
        import(&mut source, &target).await.unwrap();
        target.append("INBOX", "own").await;
        ["b", "c"].iter().for_each(|subject| source.add("INBOX", subject));
        let report = import(&mut source, &target).await.unwrap();
        let expected = pairs(&[(1, "a"), (own, "own"), (added, "b"), (added + 1, "c")]);
        assert_eq!((target.subjects("INBOX").await, report.notes.len()), (expected, notes));
    }
}

#[tokio::test]
async fn end_of_a_folder_that_becomes_readable_keeps_its_numbers() {
    let (node, mut source) = (node_at_import_level(1).await, FakeServer::sample());
    let target = endpoint(&node, 1).await;
    source.unreadable.extend([3, 4]);
    assert_eq!(import(&mut source, &target).await.unwrap().missing_count, 2);
    source.unreadable.clear();
    import(&mut source, &target).await.unwrap();
    assert_eq!(target.folders().await, source.folders);
}

/// Answers as a node that knows only the identity by Message-ID and text.
struct OlderNode<'e>(&'e LocalEndpoint);

impl Endpoint for OlderNode<'_> {
    fn execute(&self, request: Request) -> BoxFuture<'_, Result<Reply, Error>> {
        Box::pin(async move {
            let mut reply = self.0.execute(request).await?;
            if let Reply::Description(description) = &mut reply {
                description.has_header_identity = None;
            }
            Ok(reply)
        })
    }
}

#[tokio::test]
async fn merge_adds_a_message_that_shares_only_its_id_and_text_with_another() {
    let node = node_at_import_level(1).await;
    let target = endpoint(&node, 1).await;
    target.append("INBOX", "scan").await;
    let mut source = FakeServer::default();
    source.add("INBOX", "scan");
    source.folder("INBOX").messages[0].bytes = [b"From: printer2@a.org\r\n", &text("scan")[..]].concat();

    let (options, progress) = (CopyOptions::default(), Progress::default());
    let older = OlderNode(&target);
    for (node, added) in [(&older as &dyn Endpoint, 0), (&target, 1), (&target, 0)] {
        let report = copy(&mut source, node, &options, &progress).await.unwrap();
        assert_eq!((report.sum(|folder| folder.added), report.missing_count), (added, 0));
    }
}

/// Renames INBOX, which moves all its messages, just after the first description of the account.
struct MovingOwner<'e>(&'e LocalEndpoint, AtomicUsize);

impl Endpoint for MovingOwner<'_> {
    fn execute(&self, request: Request) -> BoxFuture<'_, Result<Reply, Error>> {
        Box::pin(async move {
            let reply = self.0.execute(request).await;
            if self.1.fetch_add(1, Relaxed) == 0 {
                self.0.account.rename(name("INBOX"), name("Moved")).await.unwrap();
            }
            reply
        })
    }
}

#[tokio::test]
async fn mail_that_moves_meanwhile_is_reported_by_an_export_and_not_doubled_by_a_merge() {
    let (node, mut source) = (node_at_import_level(2).await, FakeServer::sample());
    let (exported, merged) = (endpoint(&node, 1).await, endpoint(&node, 2).await);
    for target in [&exported, &merged] {
        import(&mut source, target).await.unwrap();
    }
    let (dir, progress) = (tempfile::tempdir().unwrap(), Progress::default());
    let report = export(
        &MovingOwner(&exported, 0.into()),
        dir.path(),
        ExportFormat::Maildir,
        &progress,
    )
    .await;
    assert_eq!(report.unwrap().missing_count, 1);
    let report = copy(
        &mut source,
        &MovingOwner(&merged, 0.into()),
        &CopyOptions::default(),
        &progress,
    )
    .await;
    assert_eq!(report.unwrap().sum(|folder| folder.added), 0);
}

#[tokio::test]
async fn step_from_an_older_state_is_rejected() {
    let node = node_at_import_level(1).await;
    let target = endpoint(&node, 1).await;
    let inbox = target.account.mailbox(name("INBOX"), Freshness::Latest).await;
    let folder = inbox.unwrap().info.id;
    let add = || Request::Add {
        step: 0,
        folder,
        keeps_numbers: false,
        messages: FakeServer::sample().folder("Work").messages.clone(),
    };
    target.execute(add()).await.unwrap();
    assert!(matches!(target.execute(add()).await, Err(Error::Temporary(_))));
    assert_eq!(target.subjects("INBOX").await, pairs(&[(1, "b")]));
}

#[tokio::test]
async fn client_with_a_modseq_of_the_old_server_is_told_everything() {
    let (node, mut source) = (node_at_import_level(1).await, FakeServer::sample());
    let target = endpoint(&node, 1).await;
    source.modseq = 1 << 40;
    import(&mut source, &target).await.unwrap();
    let view = target
        .account
        .select(name("INBOX"), SelectMode::ReadWrite)
        .await
        .unwrap();
    let resync = view.resync(ModSeq(source.modseq)).await.unwrap();
    let vanished = Vec::from_iter(
        resync
            .vanished
            .ranges()
            .iter()
            .map(|range| (range.first.get(), range.last.get())),
    );
    assert_eq!(
        (vanished, resync.changed.ranges().len(), view.recent()),
        (vec![(2, 2), (5, 9)], 1, 0)
    );
}

#[tokio::test]
async fn renaming_ends_a_shared_uid_validity_and_a_huge_one_leaves_room_for_new_folders() {
    let (node, mut source) = (node_at_import_level(1).await, FakeServer::sample());
    let target = endpoint(&node, 1).await;
    source.folder("Empty").uid_validity = u32::MAX;
    import(&mut source, &target).await.unwrap();
    target.account.rename(name("Work"), name("Job")).await.unwrap();
    target.account.rename(name("Empty"), name("Void")).await.unwrap();
    let folders = target.folders().await;
    let validities = ["INBOX", "Job", "Job/x", "Void"].map(|name| folders[name].uid_validity);
    assert_eq!(
        (validities[0], BTreeSet::from(validities).len(), validities[3]),
        (77, 4, u32::MAX)
    );
}

#[tokio::test]
async fn export_and_import_give_the_same_account_and_the_same_hashes() {
    let (node, mut source) = (node_at_import_level(3).await, FakeServer::sample());
    let original = endpoint(&node, 1).await;
    source.add("INBOX", "large");
    source.folder("INBOX").messages[3]
        .bytes
        .extend(b"line\r\n".repeat(1 << 20));
    // A Maildir has no time zones.
    let messages = source.folders.values_mut().flat_map(|folder| &mut folder.messages);
    messages.for_each(|message| message.entry.date.offset_minutes = 0);
    import(&mut source, &original).await.unwrap();
    original.append("INBOX", "own").await;
    for (user, format) in [(2, ExportFormat::Maildir), (3, ExportFormat::Mbox)] {
        let (dir, target) = (tempfile::tempdir().unwrap(), endpoint(&node, user).await);
        let exported = export(&original, dir.path(), format, &Progress::default())
            .await
            .unwrap();
        let imported = import(
            &mut FileSource::new(dir.path().to_owned(), ReadOptions::default()),
            &target,
        )
        .await;
        assert!(target.folders().await == original.folders().await);
        let hashes =
            |report: Report| BTreeMap::from_iter(report.folders.into_iter().map(|folder| (folder.name, folder.hash)));
        assert_eq!(hashes(exported), hashes(imported.unwrap()));
    }
}
