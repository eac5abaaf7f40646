//! Who may change grants, and what becomes of them when folders are created, renamed, deleted and recovered.

use std::time::Duration;

use mail_model::{AccountId, FlagSet, Grantee, Rights};
use mailstore::Rejection;
use mailstore::command::{GrantChange, GrantUpdate};
use mailstore::front::{DeletedFilter, Freshness};
use mailstore::limits::GRANTS_PER_COLLECTION;
use mailstore::record::Collection;
use mailstore::testing::{ANN, BOB, message, name};
use tokio::time::Instant;

use super::{Scene, all_flags, assert_rejected, count_in, rights};
use crate::contacts::builders::DEFAULT;

#[tokio::test]
async fn nobody_grants_more_than_they_have() {
    let scene = Scene::new().await;
    let work = scene.folder("Work", "lra").await;
    let change = |grantee, change| scene.reader.store_grants(work.into(), GrantUpdate::of(grantee, change));
    for grantee in [Grantee::Everyone, Grantee::Account(BOB)] {
        assert_rejected(
            change(grantee, GrantChange::Add(rights("rw"))).await,
            Rejection::Forbidden,
        );
    }
    let to_owner = change(Grantee::Account(ANN), GrantChange::Add(Rights::READ));
    assert_rejected(to_owner.await, Rejection::Forbidden);

    let of_ann = GrantUpdate::of(Grantee::Everyone, GrantChange::Replace(rights("lwi")));
    scene.ann.store_grants(work.into(), of_ann).await.unwrap();
    let changed = change(Grantee::Everyone, GrantChange::Replace(rights("lrw"))).await;
    assert_eq!(changed.unwrap().after[&Grantee::Everyone], rights("lrw"));
    scene.check();
}

#[tokio::test]
async fn grants_of_one_collection_are_limited() {
    let scene = Scene::new().await;
    let people = (100..).map(|id| (Grantee::Account(AccountId(id)), GrantChange::Add(Rights::READ)));
    let update = |count| GrantUpdate {
        changes: people.clone().take(count).collect(),
        removes_others: true,
    };
    let too_many = scene
        .ann
        .store_grants(Collection::Book(DEFAULT), update(GRANTS_PER_COLLECTION + 1));
    assert_rejected(too_many.await, Rejection::TooManyGrants);
    for count in [GRANTS_PER_COLLECTION, 1] {
        let changed = scene.ann.store_grants(Collection::Book(DEFAULT), update(count)).await;
        assert_eq!(changed.unwrap().after.len(), count);
    }
}

#[tokio::test]
async fn new_folders_inherit_and_renamed_ones_keep_their_grants() {
    let scene = Scene::new().await;
    scene.folder("Team", "lrk").await;
    scene.folder("Private", "").await;
    scene.folder("Own", "lr").await;
    scene.reader.create(name("Team/A/B")).await.unwrap();
    scene.ann.rename(name("Private"), name("Team/Private")).await.unwrap();
    scene.ann.rename(name("Own"), name("Team/Own")).await.unwrap();
    assert_eq!(scene.listed().await, "Team:lrk Team/A:lrk Team/A/B:lrk Team/Own:lr");

    scene.ann.delete(name("Team")).await.unwrap();
    scene.ann.create(name("Team")).await.unwrap();
    assert_eq!(scene.listed().await, "Team/A:lrk Team/A/B:lrk Team/Own:lr");
    scene.grant(Collection::Book(DEFAULT), "lr").await;
    assert_eq!(scene.ann.remove_grants_of(Grantee::Account(BOB)).await.unwrap(), 4);
    assert!(scene.ann.all_stored_grants(Freshness::Latest).await.unwrap().is_empty());
    scene.check();
}

#[tokio::test]
async fn deleted_parent_passes_no_grant_to_new_children() {
    let scene = Scene::new().await;
    for (parent, deleter) in [("One", &scene.ann), ("Two", &scene.reader)] {
        scene.folder(parent, "lrx").await;
        scene.folder(&format!("{parent}/Old"), "lr").await;
        deleter.delete(name(parent)).await.unwrap();
        scene.ann.create(name(&format!("{parent}/New"))).await.unwrap();
    }
    assert_eq!(scene.listed().await, "One/Old:lr Two/Old:lr");
    scene.check();
}

#[tokio::test]
async fn hidden_folder_moves_with_its_parent_but_not_into_trash() {
    let scene = Scene::new().await;
    let trash = scene
        .ann
        .mailbox(name("Trash"), Freshness::Latest)
        .await
        .unwrap()
        .info
        .id;
    scene.grant(trash, "lk").await;
    scene.folder("Old", "lk").await;
    scene.folder("Team", "lrx").await;
    let child = scene.folder("Team/Secret", "l").await;
    let rename = |to: &str| scene.reader.rename(name("Team"), name(to));
    assert_rejected(rename("Old/Team").await, Rejection::Forbidden);
    scene.grant(child, "").await;
    assert_rejected(rename("Trash/Team").await, Rejection::Forbidden);
    assert_rejected(rename("Top").await, Rejection::Forbidden);
    rename("Old/Team").await.unwrap();
    assert_eq!(scene.listed().await, "Old:lk Old/Team:lrx Trash:lk");

    scene.reader.delete(name("Old/Team")).await.unwrap();
    assert_eq!(scene.listed().await, "Old:lk Trash:lk");
    assert_rejected(scene.reader.delete(name("Old/Team")).await, Rejection::NoSuchMailbox);
    let kept = scene.ann.mailbox(name("Old/Team/Secret"), Freshness::Latest).await;
    assert_eq!(kept.unwrap().info.id, child);
    scene.check();
}

#[tokio::test]
async fn undelete_names_the_reader_who_deleted_and_brings_back_no_grant() {
    let scene = Scene::new().await;
    let team = scene.folder("Team", "lrex").await;
    let old = scene.ann.create(name("Team/Old")).await.unwrap();
    scene.append(&scene.ann, old, &message(1), FlagSet::default()).await;
    let by_bob = scene.append(&scene.ann, team, &message(2), all_flags()).await;
    let by_ann = scene.append(&scene.ann, team, &message(3), all_flags()).await;
    scene.reader.expunge(team, &[by_bob]).await.unwrap();
    scene.ann.expunge(team, &[by_ann]).await.unwrap();
    scene.reader.delete(name("Team/Old")).await.unwrap();

    let filter = DeletedFilter {
        with_drafts: true,
        ..DeletedFilter::default()
    };
    assert_rejected(scene.reader.select_deleted(&filter).await, Rejection::Forbidden);
    let selection = scene.ann.select_deleted(&filter).await.unwrap();
    let mail = selection.folders.iter().flat_map(|folder| &folder.mail);
    assert_eq!(
        Vec::from_iter(mail.map(|mail| mail.deleted_by)),
        [Some(BOB), None, Some(BOB)]
    );
    let progress = scene
        .ann
        .undelete(&selection, Instant::now() + Duration::from_hours(1))
        .await;
    assert_eq!((progress.processed.messages, count_in(&scene.ann, team).await), (3, 2));
    assert_eq!(scene.listed().await, "Team:lrxe");
    scene.check();
}
