//! Emails, the change log and cards, for a reader of some collections.

use mail_model::{EmailId, FlagSet, MailboxId, Rights, SystemFlags, Uid};
use mailstore::Rejection;
use mailstore::command::{
    CollectionOperation, CollectionOutcome, CollectionRejection, EmailUpdate, Operation, Outcome, PutItem,
};
use mailstore::front::Freshness;
use mailstore::query::ItemRef;
use mailstore::record::{ChangeKind, Collection, CollectionChange, LogEntry, LogState};
use mailstore::state::INBOX;
use mailstore::testing::{BOB, message};

use super::{Scene, assert_rejected, bob_with, count_in, flags_of};
use crate::contacts::builders as cards;
use crate::contacts::builders::DEFAULT;
use crate::objects::builders::{file, update};

impl Scene {
    /// An email that is in Ann's INBOX, and in a folder on which Bob has `letters`.
    async fn email_in_two_folders(&self, letters: &str) -> (MailboxId, EmailId) {
        let work = self.folder("Work", letters).await;
        let uid = self.append(&self.ann, INBOX, &message(1), FlagSet::default()).await;
        self.ann.copy(INBOX, &[uid], work).await.unwrap();
        (
            work,
            self.ann.details(INBOX, &[uid], false).await.unwrap().0[0].cold.email,
        )
    }

    async fn operate(&self, operation: Operation) -> Outcome {
        let changed = self.reader.change_objects(None, vec![operation]).await;
        changed.unwrap().outcomes.remove(0)
    }
}

#[tokio::test]
async fn copies_in_hidden_folders_never_change() {
    let scene = Scene::new().await;
    let (work, email) = scene.email_in_two_folders("lrswite").await;
    let other = scene.folder("Other", "lrswite").await;
    scene.reader.states(Freshness::Latest).await.unwrap();
    let mark_seen = Operation::UpdateEmail(EmailUpdate {
        added_flags: SystemFlags::SEEN.into(),
        ..update(email)
    });
    assert_eq!(scene.operate(mark_seen.clone()).await, Outcome::Done);
    assert_eq!(flags_of(&scene.ann, work, Uid::MIN).await, SystemFlags::SEEN.into());
    let into_hidden = scene.operate(file(email, &[INBOX])).await;
    assert_eq!(into_hidden, Outcome::Rejected(Rejection::NoSuchMailbox));
    assert!(matches!(scene.operate(file(email, &[other])).await, Outcome::Moved(..)));
    assert_eq!(scene.operate(Operation::DestroyEmail(email)).await, Outcome::Done);
    assert_eq!(
        scene.operate(mark_seen).await,
        Outcome::Rejected(Rejection::NoSuchObject)
    );
    assert_eq!(count_in(&scene.ann, INBOX).await, 1);
    assert_eq!(flags_of(&scene.ann, INBOX, Uid::MIN).await, FlagSet::default());
    scene.check();
}

#[tokio::test]
async fn log_has_only_its_scope_and_fails_once_that_is_not_readable() {
    let scene = Scene::new().await;
    let start = scene.reader.states(Freshness::Latest).await.unwrap().log.last;
    let (work, _) = scene.email_in_two_folders("lr").await;
    let rights = scene.reader.rights(Freshness::Latest).await.unwrap();
    let scoped = scene.reader.with_log_scope(rights.readable_mailboxes());
    // More rights do not change what a scope gives.
    scene.set_actor(bob_with(Rights::ALL));
    let states = scoped.states_and_mailboxes(Freshness::Latest, None).await.unwrap();
    assert_eq!(Vec::from_iter(states.mailboxes.unwrap().iter().map(|it| it.id)), [work]);
    let (copies, _) = scoped.copies(None).await.unwrap();
    assert_eq!(Vec::from_iter(copies.iter().map(|(id, _)| id.mailbox)), [work]);
    let until = states.log.last.position;
    let entries = scoped.log_entries(start, until).await.unwrap();
    assert_eq!(
        entries[1..3],
        [LogEntry::Mailbox(work, ChangeKind::Updated), LogEntry::Hidden]
    );
    assert!(matches!(entries[3..], [LogEntry::Copy(id, ..)] if id.mailbox == work));

    scene.set_actor(bob_with(Rights::NONE));
    assert_rejected(scene.reader.copies(None).await, Rejection::Forbidden);
    scene.grant(work, "l").await;
    assert_rejected(scoped.copies(None).await, Rejection::Forbidden);
    assert_rejected(scoped.log_entries(start, until).await, Rejection::Forbidden);
}

#[tokio::test]
async fn cards_of_hidden_books_do_not_show() {
    let scene = Scene::new().await;
    let created = scene.ann.books().run(cards::create_book("team")).await;
    let CollectionOutcome::Collection(team) = created.unwrap() else {
        panic!("no book");
    };
    let puts = [
        cards::put(DEFAULT, "secret", "text"),
        cards::imported("private.csv", cards::put(team, "a", "text")),
    ];
    scene
        .ann
        .books()
        .run_all(puts.map(CollectionOperation::from).to_vec())
        .await
        .unwrap();
    scene.grant(Collection::Book(team), "lrite").await;

    let contacts = scene.reader.books().list(Freshness::Latest).await.unwrap();
    assert_eq!(
        (contacts.collections.len(), contacts.head.items, contacts.head.bytes),
        (1, 1, 0)
    );
    assert_eq!(contacts.collections[0].grants, None);
    let listed = scene.reader.books().list_items(None, None, true).await.unwrap();
    assert!(matches!(&listed[..], [card] if card.row.uid == "a" && card.data.as_ref().unwrap().origins.is_empty()));
    let secret = scene.ann.books().item_rows().await.unwrap().remove(0);
    let refs = [ItemRef::Id(secret.id), ItemRef::Place(secret.place)];
    assert_eq!(scene.reader.books().get_items(&refs, true).await.unwrap(), [None, None]);
    let changes = scene
        .reader
        .books()
        .changes(LogState::default(), contacts.head.last)
        .await;
    assert_eq!(changes.unwrap()[1], CollectionChange::Hidden);

    for book in [DEFAULT, cards::UNKNOWN] {
        let outcome = scene.reader.books().run(cards::delete(book, "secret")).await;
        assert_eq!(
            outcome.unwrap(),
            CollectionOutcome::Rejected(CollectionRejection::NoSuchCollection)
        );
    }
    let same_uid = PutItem {
        needs_unique_uid: true,
        ..cards::put(team, "secret", "text")
    };
    let outcome = scene.reader.books().run(same_uid.into()).await;
    assert!(matches!(outcome, Ok(CollectionOutcome::Item(..))));
    scene.reader.books().run(cards::delete(team, "a")).await.unwrap();
    assert_eq!(
        scene.ann.books().deleted_items(|_| ()).await.unwrap()[0].row.deleted_by,
        Some(BOB)
    );
    scene.check();
}
