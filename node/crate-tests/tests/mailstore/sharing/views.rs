//! What a reader sees of mailboxes and messages, and how open views follow changes of rights.

use mail_model::{EntryName, FlagSet, Grantee, Rights, SystemFlags};
use mailstore::command::StoreMode;
use mailstore::front::{Change, Expunges, FeedNotification, Freshness, SelectMode};
use mailstore::record::EntryValue;
use mailstore::state::INBOX;
use mailstore::testing::{ANN, BOB, ONE, SENT, flags, message, name};
use mailstore::{Actor, Rejection};

use super::{Scene, all_flags, assert_rejected, bob_with, flags_of};

#[tokio::test]
async fn list_has_no_hidden_parent_child_count_or_special_use() {
    let scene = Scene::new().await;
    scene.folder("Hidden", "").await;
    let listed = scene.folder("Hidden/Listed", "l").await;
    scene.folder("Hidden/Listed/Secret", "").await;
    scene.grant(SENT, "lr").await;
    scene.append(&scene.ann, listed, &message(1), FlagSet::default()).await;
    assert_eq!(scene.listed().await, "Hidden/Listed:l Sent:lr");
    let list = scene.reader.list(Freshness::Latest).await.unwrap();
    let info = list.by_name("Hidden/Listed").unwrap();
    assert_eq!((info.messages, info.bytes, info.uid_next), (0, 0, 1));
    assert!(list.parents.is_empty() && list.listing("Sent").uses.is_empty());
    assert_eq!(scene.reader.quota(Freshness::Latest).await.unwrap().messages, 0);

    let status = async |text: &str| scene.reader.mailbox(name(text), Freshness::Latest).await;
    assert_rejected(status("Hidden").await, Rejection::NoSuchMailbox);
    assert_rejected(status("Missing").await, Rejection::NoSuchMailbox);
    assert_rejected(status("Hidden/Listed").await, Rejection::Forbidden);
    for text in ["Hidden", "Missing"] {
        assert_rejected(scene.reader.delete(name(text)).await, Rejection::NoSuchMailbox);
        assert_rejected(scene.reader.create(name(text)).await, Rejection::Forbidden);
    }
}

#[tokio::test]
async fn subscriptions_are_the_readers_and_survive_a_rename() {
    let scene = Scene::new().await;
    scene.folder("A", "lr").await;
    scene.folder("B", "lr").await;
    let of_ann = scene.ann.list(Freshness::Latest).await.unwrap().subscriptions;
    let subscriptions = async || scene.reader.list(Freshness::Latest).await.unwrap().subscriptions;
    assert_eq!(subscriptions().await, ["A", "B"]);
    scene.reader.set_subscription(name("A"), false).await.unwrap();
    scene.ann.rename(name("A"), name("C")).await.unwrap();
    assert_eq!(subscriptions().await, ["B"]);
    assert_eq!(scene.ann.list(Freshness::Latest).await.unwrap().subscriptions, of_ann);

    scene.set_actor(Actor {
        grantees: [Grantee::Everyone].into(),
        ..bob_with(Rights::PRESET_READ)
    });
    scene.reader.set_subscription(name("INBOX"), true).await.unwrap();
    assert_eq!(subscriptions().await, ["INBOX"]);
    scene.check();
}

#[tokio::test]
async fn recent_and_private_metadata_stay_the_owners() {
    let scene = Scene::new().await;
    scene.set_actor(bob_with(Rights::ALL));
    scene.append(&scene.ann, INBOX, &message(1), FlagSet::default()).await;
    let of_reader = scene.reader.select(INBOX, SelectMode::ReadWrite).await.unwrap();
    let of_owner = scene.ann.select(INBOX, SelectMode::ReadWrite).await.unwrap();
    assert_eq!((of_reader.recent(), of_owner.recent()), (0, 1));

    let names = ["/private/comment", "/shared/comment"].map(|text| EntryName::new(text.as_bytes()).unwrap());
    let value = Some(EntryValue(b"text".to_vec()));
    let entries = || names.iter().map(|name| (name.clone(), value.clone())).collect();
    for mailbox in [None, Some(name("INBOX"))] {
        scene.ann.set_metadata(mailbox.clone(), entries(), None).await.unwrap();
        assert_rejected(
            scene.reader.set_metadata(mailbox, entries(), None).await,
            Rejection::Forbidden,
        );
    }
    let listed = scene.reader.entry_names(Some(INBOX), Freshness::Latest).await.unwrap();
    assert_eq!(listed, names[1..]);
    assert_eq!(
        scene.reader.entry_values(Some(INBOX), &names).await.unwrap(),
        [None, value.clone()]
    );
    assert_eq!(scene.reader.entry_values(None, &names).await.unwrap(), [None, None]);
}

#[tokio::test]
async fn each_flag_needs_its_right_in_store_append_and_copy() {
    let scene = Scene::new().await;
    let source = scene.folder("Source", "lr").await;
    let original = scene.append(&scene.ann, source, &message(1), all_flags()).await;
    let by_w = SystemFlags::ANSWERED | SystemFlags::FLAGGED | SystemFlags::DRAFT;
    for (right, system, keywords) in [
        ("s", SystemFlags::SEEN, &[][..]),
        ("t", SystemFlags::DELETED, &[][..]),
        ("w", by_w, &["red"][..]),
    ] {
        let folder = scene.folder(right, &format!("lri{right}")).await;
        let appended = scene.append(&scene.reader, folder, &message(2), all_flags()).await;
        let copied = scene.reader.copy(source, &[original], folder).await.unwrap();
        for uid in [appended, copied[0].target.unwrap().first] {
            assert_eq!(
                flags_of(&scene.ann, folder, uid).await,
                flags(system, keywords),
                "{right}"
            );
        }
        let uid = scene.append(&scene.ann, folder, &message(3), all_flags()).await;
        let none = FlagSet::default();
        scene
            .reader
            .store_flags(folder, &[uid], StoreMode::Replace, &none)
            .await
            .unwrap();
        let kept = flags(all_flags().system.without(system), &["red"][keywords.len()..]);
        assert_eq!(flags_of(&scene.ann, folder, uid).await, kept, "{right}");
    }
    scene.check();
}

#[tokio::test]
async fn open_view_ends_with_the_grant_and_with_the_share() {
    let scene = Scene::new().await;
    let work = scene.folder("Work", "lr").await;
    let uid = scene.append(&scene.ann, work, &message(1), FlagSet::default()).await;
    let mut of_owner = scene.ann.select(work, SelectMode::ReadOnly).await.unwrap();
    let mut view = scene.reader.select(work, SelectMode::ReadOnly).await.unwrap();
    let mut feed_elsewhere = scene.cluster.other_node().account(ANN, ONE).subscribe_changes();

    scene.grant(work, "l").await;
    assert!(matches!(feed_elsewhere.try_next(), Some(FeedNotification::Changed(event)) if event.mailboxes == [work]));
    assert_rejected(
        view.sync(Freshness::Seen, Expunges::Report).await,
        Rejection::NoSuchMailbox,
    );
    // The node has the owner's list of this folder in memory.
    assert_rejected(
        scene.reader.select(work, SelectMode::ReadOnly).await,
        Rejection::Forbidden,
    );

    scene.grant(work, "lr").await;
    view.sync(Freshness::Seen, Expunges::Report).await.unwrap();
    scene.set_actor(Actor::stranger(BOB));
    assert_rejected(
        view.sync(Freshness::Seen, Expunges::Report).await,
        Rejection::NoSuchMailbox,
    );
    assert_rejected(
        view.account().details(work, &[uid], false).await,
        Rejection::NoSuchMailbox,
    );
    of_owner.sync(Freshness::Seen, Expunges::Report).await.unwrap();
}

#[tokio::test]
async fn watch_of_a_reader_reports_only_visible_mailboxes() {
    let scene = Scene::new().await;
    let work = scene.folder("Work", "lr").await;
    let of_owner = scene.ann.watch(true).await.unwrap();
    let mut watch = scene.reader.watch(true).await.unwrap();
    assert_eq!((watch.list().mailboxes.len(), of_owner.list().mailboxes.len()), (1, 7));

    scene.folder("Hidden", "").await;
    scene.append(&scene.ann, INBOX, &message(1), FlagSet::default()).await;
    assert_eq!(watch.poll_changes(Freshness::Latest).await.unwrap(), []);
    scene.append(&scene.ann, work, &message(2), FlagSet::default()).await;
    let changes = watch.poll_changes(Freshness::Latest).await.unwrap();
    assert!(matches!(changes[..], [Change::Messages { mailbox, .. }] if mailbox == work));

    scene.set_actor(Actor::stranger(BOB));
    let changes = watch.poll_changes(Freshness::Seen).await.unwrap();
    assert!(changes.contains(&Change::Name(name("Work"))) && watch.list().mailboxes.is_empty());
}
