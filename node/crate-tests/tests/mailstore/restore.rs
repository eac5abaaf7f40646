//! Restores from a past state (DESIGN D31): mail is restored intact, into the right folder, and only once. Restored folders
//! expire.

use std::time::Duration;

use mail_model::limits::{ENTRIES_PER_MAILBOX, ENTRY_VALUE_BYTES_MAX};
use mail_model::{CollectionKind, EntryName, GroupId, MailboxId, SystemFlags};
use mailstore::command::{CalendarOperation, EmailUpdate, Operation, Outcome, ScriptChange, SnoozeChange};
use mailstore::front::{
    DeletedFilter, Freshness, NewMessage, RestoreError, RestoreFilter, RestoreMode, RestoreSelection, RestoreSpace,
};
use mailstore::limits::{MAILBOXES_MAX, METADATA_BYTES_MAX, PAGE_ROWS, RESTORED_ROW_BYTES};
use mailstore::record::EntryValue;
use mailstore::state::INBOX;
use mailstore::tables::AccountTable;
use mailstore::testing::{
    ANN, ARCHIVE, Cluster, DATE, ONE, TRASH, flags, incompressible_bytes, message, name, uid, uid_range,
};
use mailstore::{Account, Rejection, StoreError};
use replication::PIECE_BYTES;
use replication::testing::Fault::LostAnswer;

use super::calendars::builders as events;
use super::contacts::builders as cards;
use super::full_accounts::expunge;
use super::objects::builders::{create_snoozed, set_identity, update};

const DAY: Duration = Duration::from_hours(24);
pub(super) const IN_PLACE: RestoreMode = RestoreMode::InPlace { with_copies: false };

/// Shelves with this many free bytes.
pub(super) struct FreeSpace(pub(super) u64);

impl RestoreSpace for FreeSpace {
    async fn reserve(&mut self, _: GroupId, bytes: u64) -> Result<(), String> {
        self.0 = self.0.checked_sub(bytes).ok_or("no room")?;
        Ok(())
    }
}

/// Ann's live account and its state in the backup.
struct Fixture {
    cluster: Cluster,
    ann: Account,
    past: Account,
    work: MailboxId,
}

impl Fixture {
    /// In both the backup and the live account, Work has three messages, the last of which is large, and Work/Old is empty.
    async fn new() -> Self {
        let (cluster, ann) = Cluster::with_account(ANN).await;
        let work_id = ann.create(name("Work")).await.unwrap();
        ann.create(name("Work/Old")).await.unwrap();
        ann.set_subscription(name("Work"), true).await.unwrap();
        for bytes in [message(1), message(2), incompressible_bytes(2 * PIECE_BYTES + 1)] {
            let new_message = NewMessage {
                body: cluster.body(&[ONE], &bytes).await,
                flags: flags(SystemFlags::SEEN, &["red"]),
                date: DATE,
                pop3: None,
            };
            ann.append(work_id, new_message).await.unwrap();
        }
        let past = cluster.fork(ONE).mailstore().account(ANN, ONE);
        Self {
            cluster,
            ann,
            past,
            work: work_id,
        }
    }

    async fn lose_work_folder(&self) {
        self.cluster.mailstore().set_retain_deleted(false);
        self.ann.delete(name("Work/Old")).await.unwrap();
        self.ann.delete(name("Work")).await.unwrap();
        assert_eq!(self.cluster.live_blobs(ONE), 0);
    }

    async fn select(&self, filter: &RestoreFilter, mode: &RestoreMode) -> RestoreSelection {
        self.ann.select_to_restore(&self.past, filter, mode).await.unwrap()
    }

    /// Restores Work, and returns the number of messages restored.
    async fn restore(&self, mode: &RestoreMode) -> u64 {
        let (selection, mut messages) = (self.select(&folder_filter("Work"), mode).await, 0);
        let mut free_space = FreeSpace(u64::MAX);
        let restore = self.ann.restore(&self.past, &selection, &mut free_space, |step| {
            messages += step.restored.messages
        });
        restore.await.unwrap();
        self.cluster.check(ONE, &[ANN]);
        messages
    }

    /// Restores mail and metadata. Returns how many entries were announced, restored and skipped.
    async fn restore_entries(&self, filter: &RestoreFilter, mode: &RestoreMode) -> [u64; 3] {
        let (selection, mut free_space) = (self.select(filter, mode).await, FreeSpace(u64::MAX));
        self.ann
            .restore(&self.past, &selection, &mut free_space, drop)
            .await
            .unwrap();
        let entries = self.ann.restore_metadata(&self.past, &selection).await.unwrap();
        self.ann.restore_scripts(&selection).await.unwrap();
        for collections in CollectionKind::ALL.map(|kind| self.ann.collections(kind)) {
            let items = collections.restore(&self.past, &selection, "R", &mut free_space);
            items.await.unwrap();
        }
        self.cluster.check(ONE, &[ANN]);
        [selection.entries, entries.restored, entries.skipped]
    }

    /// Sets or removes an entry of a folder, or of the server.
    async fn set(&self, folder: Option<&str>, key: &str, value: Option<&str>) {
        let entry = (entry(key), value.map(|value| EntryValue(value.into())));
        let set = self.ann.set_metadata(folder.map(name), [entry].into(), None);
        set.await.unwrap();
    }

    async fn get(&self, folder: Option<&str>, key: &str) -> Option<String> {
        let list = self.ann.list(Freshness::Latest).await.unwrap();
        let id = folder.map(|folder| list.by_name(folder).unwrap().id);
        let value = self.ann.entry_values(id, &[entry(key)]).await.unwrap().remove(0);
        value.map(|value| String::from_utf8(value.0).unwrap())
    }

    /// Mutes the first message of Work, and snoozes a copy of it until now. Returns the mailbox of that copy.
    async fn snooze_first(&self, target: Option<MailboxId>) -> MailboxId {
        let ann = &self.ann;
        ann.states(Freshness::Latest).await.unwrap();
        let created = ann.change_objects(None, vec![create_snoozed()]).await.unwrap();
        let Ok(Outcome::Mailbox(snoozed)) = created.into_outcome() else {
            panic!("no mailbox")
        };
        let email = ann.details(self.work, &[uid(1)], false).await.unwrap().0[0].cold.email;
        let operation = Operation::UpdateEmail(EmailUpdate {
            added_flags: flags(SystemFlags::NONE, &["$muted"]),
            added_mailboxes: [snoozed].into(),
            snooze: Some(SnoozeChange::Set { until: 0, target }),
            ..update(email)
        });
        let changed = ann.change_objects(None, vec![operation]).await.unwrap();
        changed.into_outcome().unwrap();
        snoozed
    }

    /// Lists the folders and their message counts, as in `A:2 A/B:0`. Omits empty default folders.
    async fn folders(&self) -> String {
        let mailboxes = self.ann.list(Freshness::Latest).await.unwrap().mailboxes.into_iter();
        let listed = mailboxes.filter(|info| info.id > ARCHIVE || info.messages > 0);
        let descriptions: Vec<_> = listed.map(|info| format!("{}:{}", info.name, info.messages)).collect();
        descriptions.join(" ")
    }
}

pub(super) fn folder_filter(folder: &str) -> RestoreFilter {
    RestoreFilter {
        folders: vec![name(folder)],
        ..RestoreFilter::default()
    }
}

fn entry(key: &str) -> EntryName {
    EntryName::new(format!("/private/{key}").as_bytes()).unwrap()
}

fn separate_folder_mode(top: &str) -> RestoreMode {
    RestoreMode::Beside {
        top: top.to_owned(),
        lifetime_ms: 86_400_000,
        is_visible: false,
    }
}

/// Everything that a client can see of the first three messages of a folder.
async fn visible_messages(account: &Account, folder: &str) -> Vec<(String, Vec<u8>)> {
    let selected = account.mailbox(name(folder), Freshness::Latest).await.unwrap();
    let mut messages = Vec::new();
    for item in account
        .details(selected.info.id, &uid_range(1, 3), true)
        .await
        .unwrap()
        .0
    {
        let (hot, cold) = (&item.summary.hot, &item.cold);
        let facts = (hot.flags, &hot.keywords, hot.date, cold.email, cold.thread);
        let facts = format!("{facts:?} {:?} {:?}", selected.keywords, item.summary.structure);
        messages.push((
            facts,
            account.read(&item, 0..u64::MAX).read_head(usize::MAX).await.unwrap(),
        ));
    }
    messages
}

#[tokio::test]
async fn lost_folder_is_restored_intact_and_once_in_both_modes() {
    let scene = Fixture::new().await;
    scene.lose_work_folder().await;
    assert_eq!(
        [
            scene.restore(&separate_folder_mode("R")).await,
            scene.restore(&separate_folder_mode("S")).await
        ],
        [3, 0]
    );
    assert_eq!([scene.restore(&IN_PLACE).await, scene.restore(&IN_PLACE).await], [3, 0]);
    assert_eq!(scene.folders().await, "R:0 R/Work:3 R/Work/Old:0 Work:3 Work/Old:0");
    let expected_messages = visible_messages(&scene.past, "Work").await;
    assert!(
        expected_messages.len() == 3
            && visible_messages(&scene.ann, "R/Work").await == expected_messages
            && visible_messages(&scene.ann, "Work").await == expected_messages
    );
    let list = scene.ann.list(Freshness::Latest).await.unwrap();
    assert_eq!(
        ["Work", "Work/Old", "R/Work"].map(|name| list.is_subscribed(name)),
        [true, false, false]
    );
}

#[tokio::test]
async fn in_place_follows_a_renamed_folder_and_leaves_moved_mail_where_it_is() {
    let scene = Fixture::new().await;
    scene.ann.move_messages(scene.work, &[uid(1)], TRASH).await.unwrap();
    expunge(&scene.ann, scene.work, &[uid(2)]).await;
    scene.ann.delete(name("Work/Old")).await.unwrap();
    scene.ann.rename(name("Work"), name("Job")).await.unwrap();
    let moved = scene.select(&folder_filter("Work"), &IN_PLACE).await.moved;
    assert_eq!(Vec::from_iter(moved), [("Trash".to_owned(), 1)]);
    let blobs = scene.cluster.live_blobs(ONE);
    assert_eq!(scene.restore(&IN_PLACE).await, 1);
    assert_eq!(scene.folders().await, "Job:2 Job/Old:0 Trash:1");
    assert_eq!(scene.cluster.live_blobs(ONE), blobs, "undelete still had the body");
    let deleted = scene.ann.select_deleted(&DeletedFilter::default()).await.unwrap();
    assert_eq!(deleted.amount().messages, 0, "undelete would double it");
    assert_eq!(scene.restore(&RestoreMode::InPlace { with_copies: true }).await, 1);
}

#[tokio::test]
async fn filter_selects_single_messages_and_rejects_unknown_folders() {
    let scene = Fixture::new().await;
    let second_only = RestoreFilter {
        subject: Some("NUMBER 2".to_owned()),
        ..RestoreFilter::default()
    };
    let folders = scene.select(&second_only, &separate_folder_mode("Work")).await.folders;
    let selected: Vec<_> = folders
        .iter()
        .map(|one| (one.target.as_str(), one.missing.messages))
        .collect();
    assert_eq!(selected, [("Work (2)/Work", 1)]);
    let unknown = scene
        .ann
        .select_to_restore(&scene.past, &folder_filter("Wor"), &IN_PLACE)
        .await;
    assert!(matches!(unknown, Err(RestoreError::NoSuchFolder(_))));
}

#[tokio::test]
async fn restore_leaves_capacity_for_ordinary_folders() {
    let mut scene = Fixture::new().await;
    for number in 0..MAILBOXES_MAX / 2 / 25 {
        let deep_name = format!("{number}{}", "/a".repeat(24));
        scene.ann.create(name(&deep_name)).await.unwrap();
    }
    scene.past = scene.cluster.fork(ONE).mailstore().account(ANN, ONE);
    let (full_filter, mode) = (RestoreFilter::default(), separate_folder_mode("R"));
    let refused = scene.ann.select_to_restore(&scene.past, &full_filter, &mode).await;
    assert!(matches!(refused, Err(RestoreError::NearLimit("folders"))));
    assert_eq!(scene.restore(&mode).await, 3);
}

#[tokio::test]
async fn in_place_restore_clears_the_deleted_flag() {
    let mut scene = Fixture::new().await;
    let new_message = NewMessage {
        body: scene.cluster.body(&[ONE], &message(4)).await,
        flags: flags(SystemFlags::DELETED, &[]),
        date: DATE,
        pop3: None,
    };
    scene.ann.append(scene.work, new_message).await.unwrap();
    scene.past = scene.cluster.fork(ONE).mailstore().account(ANN, ONE);
    scene.lose_work_folder().await;
    scene.restore(&IN_PLACE).await;
    let work_folder = scene.ann.mailbox(name("Work"), Freshness::Latest).await.unwrap();
    let (restored, _) = scene.ann.details(work_folder.info.id, &[uid(4)], false).await.unwrap();
    assert_eq!(restored[0].summary.hot.flags, SystemFlags::NONE);
}

#[tokio::test(start_paused = true)]
async fn lost_reply_or_second_restore_creates_no_duplicates() {
    let scene = Fixture::new().await;
    expunge(&scene.ann, scene.work, &uid_range(1, 3)).await;
    let selection = scene.select(&folder_filter("Work"), &IN_PLACE).await;
    let lose_next = |step: mailstore::front::RestoreProgress| {
        if step.restored.messages == 0 {
            scene.cluster.groups.queue_faults(ONE, [Some(LostAnswer)]);
        }
    };
    scene
        .ann
        .restore(&scene.past, &selection, &mut FreeSpace(u64::MAX), lose_next)
        .await
        .unwrap();
    let second = scene
        .ann
        .restore(&scene.past, &selection, &mut FreeSpace(u64::MAX), drop)
        .await;
    assert_eq!(second.unwrap_err().rejection(), Some(Rejection::OtherRestore));
    assert_eq!(scene.folders().await, "Work:3 Work/Old:0");
}

#[tokio::test]
async fn body_missing_from_backup_is_reported_and_the_rest_is_restored() {
    let mut scene = Fixture::new().await;
    let backup = scene.cluster.fork(ONE);
    scene.past = backup.mailstore().account(ANN, ONE);
    let (large, _) = scene.past.details(scene.work, &[uid(3)], false).await.unwrap();
    backup.replica(ONE, |replica| replica.blobs.remove(&large[0].body.pieces[1].blob.0));
    scene.lose_work_folder().await;
    let (selection, mut missing) = (scene.select(&folder_filter("Work"), &IN_PLACE).await, Vec::new());
    let mut free_space = FreeSpace(u64::MAX);
    let restore = scene.ann.restore(&scene.past, &selection, &mut free_space, |step| {
        missing.extend(step.missing_bodies)
    });
    restore.await.unwrap();
    assert_eq!(Vec::from_iter(missing.iter().map(|one| one.summary.uid)), [uid(3)]);
    assert_eq!(scene.folders().await, "Work:2 Work/Old:0");
    scene.cluster.assert_uploads_expire().await;
}

#[tokio::test]
async fn unreadable_message_is_found_among_many_and_restored_intact() {
    let scene = Fixture::new().await;
    (0..=PAGE_ROWS / 64).for_each(|_| scene.cluster.fill(&scene.ann, INBOX, 64, 1));
    let (large, _) = scene.ann.details(scene.work, &[uid(3)], false).await.unwrap();
    let blob = large[0].body.pieces[1].blob.0;
    scene.cluster.replica(ONE, |replica| replica.blobs.remove(&blob));
    let first = scene.ann.find_unreadable((MailboxId(0), 0)).await.unwrap();
    let second = scene.ann.find_unreadable(first.next.unwrap()).await.unwrap();
    let found = second.messages.iter().map(|(folder, item)| (folder.as_str(), item.uid));
    assert_eq!((first.messages.len(), second.next), (0, None));
    assert_eq!(Vec::from_iter(found), [("Work", uid(3))]);

    let selection = scene.select(&folder_filter("Work"), &separate_folder_mode("R")).await;
    scene
        .ann
        .restore(&scene.past, &selection, &mut FreeSpace(u64::MAX), drop)
        .await
        .unwrap();
    assert!(visible_messages(&scene.ann, "R/Work").await == visible_messages(&scene.past, "Work").await);
}

#[tokio::test]
async fn restored_folders_use_no_quota_and_expire_unless_renamed() {
    let scene = Fixture::new().await;
    scene.lose_work_folder().await;
    scene.cluster.mailstore().set_retain_deleted(true);
    scene.ann.set_quota(Some(10_000)).await.unwrap();
    scene.restore(&separate_folder_mode("R")).await;
    assert_eq!(scene.ann.quota(Freshness::Latest).await.unwrap().used_bytes, 0);
    scene.cluster.fill(&scene.ann, INBOX, 1, 1);
    scene.ann.rename(name("R/Work/Old"), name("Old")).await.unwrap();
    for remaining_folders in ["INBOX:1 Old:0 R:0 R/Work:3", "INBOX:1 Old:0"] {
        scene.cluster.advance_time(ONE, DAY / 2);
        scene.cluster.sweep(ONE).await;
        assert_eq!(scene.folders().await, remaining_folders);
    }
    assert_eq!(scene.cluster.live_blobs(ONE), 1);

    scene.restore(&separate_folder_mode("R")).await;
    scene.ann.rename(name("R"), name("Mine")).await.unwrap();
    scene.cluster.advance_time(ONE, 2 * DAY);
    scene.cluster.sweep(ONE).await;
    assert_eq!(
        scene.folders().await,
        "INBOX:1 Mine:0 Mine/Work:3 Mine/Work/Old:0 Old:0"
    );
    assert!(scene.ann.quota(Freshness::Latest).await.unwrap().used_bytes > 10_000);
    scene.cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn restore_estimates_its_size_and_stops_when_out_of_space() {
    let mut scene = Fixture::new().await;
    let old = scene.ann.mailbox(name("Work/Old"), Freshness::Latest).await.unwrap();
    scene
        .ann
        .move_messages(scene.work, &[uid(3)], old.info.id)
        .await
        .unwrap();
    scene.past = scene.cluster.fork(ONE).mailstore().account(ANN, ONE);
    let shared = scene.select(&folder_filter("Work"), &separate_folder_mode("R")).await;
    let bytes = scene.ann.bytes_to_restore(&scene.past, &shared).await.unwrap();
    assert_eq!(bytes, 3 * RESTORED_ROW_BYTES, "the group has the bodies");

    scene.lose_work_folder().await;
    let selection = scene.select(&folder_filter("Work"), &IN_PLACE).await;
    let bytes = scene.ann.bytes_to_restore(&scene.past, &selection).await.unwrap();
    let rows = bytes - selection.amount().bytes;
    assert!(
        (3 * RESTORED_ROW_BYTES..6 * RESTORED_ROW_BYTES).contains(&rows),
        "{rows}"
    );
    let mut free_space = FreeSpace(bytes - 1);
    let stopped = scene.ann.restore(&scene.past, &selection, &mut free_space, drop).await;
    assert!(matches!(stopped, Err(StoreError::NoSpace(text)) if text == "no room"));
    assert_eq!(scene.folders().await, "Work:2 Work/Old:0");
    assert_eq!(scene.cluster.live_blobs(ONE), 2, "no piece of the large one was sent");

    free_space.0 += 1;
    let remaining_selection = scene.select(&folder_filter("Work"), &IN_PLACE).await;
    scene
        .ann
        .restore(&scene.past, &remaining_selection, &mut free_space, drop)
        .await
        .unwrap();
    assert_eq!((scene.folders().await.as_str(), free_space.0), ("Work:2 Work/Old:1", 0));
}

#[tokio::test]
async fn metadata_is_restored_without_overwriting_current_entries() {
    let mut scene = Fixture::new().await;
    scene.ann.create(name("Level/Below")).await.unwrap();
    scene.ann.delete(name("Level")).await.unwrap();
    for owner in [None, Some("INBOX"), Some("Level"), Some("Work/Old")] {
        scene.set(owner, "a", Some("then")).await;
    }
    scene.set(None, "b", Some("then")).await;
    scene.past = scene.cluster.fork(ONE).mailstore().account(ANN, ONE);
    scene.lose_work_folder().await;
    scene.set(None, "a", None).await;
    scene.set(None, "b", Some("today")).await;
    scene.set(Some("INBOX"), "a", Some("today")).await;

    let full_filter = RestoreFilter::default();
    let search = RestoreFilter {
        subject: Some("number".to_owned()),
        ..full_filter.clone()
    };
    let explicit_filter = RestoreFilter {
        is_for_other_account: true,
        ..full_filter.clone()
    };
    assert_eq!(scene.restore_entries(&search, &IN_PLACE).await, [0, 0, 0]);
    assert_eq!(
        scene.restore_entries(&full_filter, &separate_folder_mode("R")).await,
        [3, 3, 0]
    );
    assert_eq!(
        scene.restore_entries(&folder_filter("Work"), &IN_PLACE).await,
        [1, 1, 0]
    );
    assert_eq!(scene.restore_entries(&explicit_filter, &IN_PLACE).await, [0, 0, 0]);
    assert_eq!(scene.restore_entries(&full_filter, &IN_PLACE).await, [1, 1, 0]);
    assert_eq!(scene.restore_entries(&full_filter, &IN_PLACE).await, [0, 0, 0]);
    for (owner, key, value) in [
        (None, "a", "then"),
        (None, "b", "today"),
        (Some("INBOX"), "a", "today"),
        (Some("R/INBOX"), "a", "then"),
        (Some("R/Level"), "a", "then"),
        (Some("Work/Old"), "a", "then"),
    ] {
        assert_eq!(scene.get(owner, key).await.as_deref(), Some(value), "{owner:?} {key}");
    }
}

#[tokio::test]
async fn restored_metadata_leaves_capacity_for_ordinary_entries() {
    let mut scene = Fixture::new().await;
    let (value, count) = (
        "x".repeat(ENTRY_VALUE_BYTES_MAX),
        METADATA_BYTES_MAX / ENTRY_VALUE_BYTES_MAX as u64 / 2,
    );
    assert!(count <= ENTRIES_PER_MAILBOX as u64);
    for number in 0..count {
        scene.set(Some("Work"), &number.to_string(), Some(&value)).await;
    }
    scene.past = scene.cluster.fork(ONE).mailstore().account(ANN, ONE);
    let [announced, done, skipped] = scene
        .restore_entries(&folder_filter("Work"), &separate_folder_mode("R"))
        .await;
    assert!(announced == count && done + skipped == count && done > count / 2 && skipped > count / 10);
    scene.set(None, "own", Some(&value)).await;
}

#[tokio::test]
async fn identities_return_with_the_whole_account_and_later_changes_win() {
    let mut scene = Fixture::new().await;
    let set = async |account: &Account, id, from, to| {
        account.states(Freshness::Latest).await.unwrap();
        let changed = account
            .change_objects(None, vec![set_identity(id, from, Some(to))])
            .await;
        changed.unwrap().into_outcome().unwrap();
    };
    for id in ["I1", "J2", "J3"] {
        set(&scene.ann, id, None, "then").await;
    }
    scene.past = scene.cluster.fork(ONE).mailstore().account(ANN, ONE);
    set(&scene.ann, "I1", Some("then"), "today").await;
    let whole = RestoreFilter::default();
    assert_eq!(scene.select(&whole, &IN_PLACE).await.identities(), 0);

    for has_log in [false, true] {
        (scene.cluster, scene.ann) = Cluster::with_account(ANN).await;
        assert_eq!(scene.select(&folder_filter("Work"), &IN_PLACE).await.identities(), 0);
        let selection = scene.select(&whole, &IN_PLACE).await;
        if has_log {
            set(&scene.ann, "J2", None, "today").await;
        }
        let restored = scene.ann.restore_identities(&selection).await.unwrap();
        assert_eq!((selection.identities(), restored), (3, 3 - u64::from(has_log)));
        let values = scene.ann.identities().await.unwrap().into_iter();
        let values = Vec::from_iter(values.map(|(_, value)| String::from_utf8(value.0).unwrap()));
        assert_eq!(values, ["then", if has_log { "today" } else { "then" }, "then"]);
        scene.cluster.check(ONE, &[ANN]);
    }
}

#[tokio::test]
async fn scripts_return_inactive_and_replace_none() {
    let mut scene = Fixture::new().await;
    let [main, redirect] = ["main", "redirect"].map(|name| mail_model::ScriptName::new(name).unwrap());
    let text = |text: &str| mailstore::record::ObjectValue(text.into());
    let ann = scene.ann.clone();
    let change = async |change| ann.change_scripts(change, None).await.unwrap();
    change(ScriptChange::Put(main.clone(), text("old"))).await;
    change(ScriptChange::PutActive(redirect.clone(), text("redirect"))).await;
    scene.past = scene.cluster.fork(ONE).mailstore().account(ANN, ONE);
    change(ScriptChange::Activate(None)).await;
    change(ScriptChange::Delete(redirect)).await;
    change(ScriptChange::Put(main, text("new"))).await;

    let selection = scene.select(&RestoreFilter::default(), &IN_PLACE).await;
    let restored = ann.restore_scripts(&selection).await.unwrap();
    assert_eq!(restored, ["main (restored)", "redirect"]);
    assert_eq!(ann.scripts(Freshness::Latest).await.unwrap().active, None);
    assert_eq!(ann.script("main").await.unwrap(), b"new");
    assert_eq!(ann.script("main (restored)").await.unwrap(), b"old");
    assert_eq!(scene.select(&RestoreFilter::default(), &IN_PLACE).await.scripts(), 0);
}

#[tokio::test]
async fn a_restore_brings_back_no_grant_and_inherits_none() {
    let mut scene = Fixture::new().await;
    let old = scene
        .ann
        .mailbox(name("Work/Old"), Freshness::Latest)
        .await
        .unwrap()
        .info
        .id;
    scene.ann.move_messages(scene.work, &[uid(1)], old).await.unwrap();
    for folder in [scene.work, old] {
        let update = super::sharing::grant_to_bob("lr");
        scene.ann.store_grants(folder.into(), update).await.unwrap();
    }
    scene.past = scene.cluster.fork(ONE).mailstore().account(ANN, ONE);
    scene.ann.delete(name("Work/Old")).await.unwrap();
    assert_eq!(scene.restore(&IN_PLACE).await, 1);
    assert_eq!(scene.folders().await, "Work:2 Work/Old:1");
    let granted = scene.ann.all_stored_grants(Freshness::Latest).await.unwrap();
    assert_eq!(Vec::from_iter(granted.into_keys()), [scene.work.into()]);
}

#[tokio::test]
async fn a_script_keeps_its_language_until_it_is_saved_again() {
    use mail_model::Level;
    let (old, new) = (Level::SIEVE, Level::SIEVE_EXTENSIONS);
    let mut scene = Fixture::new().await;
    let [a, b, c] = ["a", "b", "c"].map(|name| mail_model::ScriptName::new(name).unwrap());
    let text = |text: &str| mailstore::record::ObjectValue(text.into());
    let ann = scene.ann.clone();
    let change = async |change| ann.change_scripts(change, None).await.unwrap();
    let levels = async || ann.scripts(Freshness::Latest).await.unwrap().language_levels;
    change(ScriptChange::PutLegacy(a.clone(), text("old"))).await;
    change(ScriptChange::Put(b.clone(), text("new"))).await;
    scene.past = scene.cluster.fork(ONE).mailstore().account(ANN, ONE);
    change(ScriptChange::Delete(b.clone())).await;
    change(ScriptChange::Put(a, text("saved again"))).await;
    let selection = scene.select(&RestoreFilter::default(), &IN_PLACE).await;
    assert_eq!(ann.restore_scripts(&selection).await.unwrap(), ["a (restored)", "b"]);
    assert_eq!(levels().await, Some(vec![new, old, new]));

    scene.cluster.set_level(ONE, Level::ACCOUNT_ITEMS);
    change(ScriptChange::Put(b.clone(), text("before the upgrade"))).await;
    assert_eq!(levels().await, None);
    scene.cluster.set_level(ONE, new);
    change(ScriptChange::Activate(Some(b.clone()))).await;
    change(ScriptChange::Rename(b, c)).await;
    assert_eq!(levels().await, Some(vec![new, old, old]));
}

#[tokio::test]
async fn snoozed_mail_wakes_after_a_restore_in_place_and_not_in_a_restored_folder() {
    let mut scene = Fixture::new().await;
    let old = scene.ann.mailbox(name("Work/Old"), Freshness::Latest).await.unwrap();
    let snoozed = scene.snooze_first(Some(old.info.id)).await;
    scene.past = scene.cluster.fork(ONE).mailstore().account(ANN, ONE);
    expunge(&scene.ann, snoozed, &[uid(1)]).await;
    scene.ann.delete(name("Work/Old")).await.unwrap();
    scene.ann.create(name("Work/Old")).await.unwrap();
    for mode in [separate_folder_mode("R"), IN_PLACE] {
        scene.restore_entries(&folder_filter("Snoozed"), &mode).await;
    }
    scene.cluster.sweep(ONE).await;
    assert_eq!(scene.folders().await, "R:0 R/Snoozed:1 Snoozed:0 Work:3 Work/Old:1");
    scene.cluster.check(ONE, &[ANN]);
}

/// Whether a restore of one account restores the rows of this table.
fn is_restored(table: AccountTable) -> bool {
    use AccountTable as T;
    match table {
        T::Account | T::Mailbox | T::Name | T::Subscription | T::Hot | T::Cold | T::Change | T::Keywords => true,
        T::Entry | T::EntryValue | T::Metadata => true,
        T::Object | T::ObjectValue => true,
        T::Snoozed | T::MutedThread | T::MutedMessage => true,
        T::Book | T::Card | T::CardPlace | T::CardUid | T::CardData | T::ContactLog => true,
        T::Calendar | T::Event | T::EventPlace | T::EventUid | T::EventData | T::CalendarLog | T::EventSpan => true,
        T::CalendarFetch | T::Scheduling => true,
        // A restore sends no invitation, and applies none again.
        T::ScheduleOutbox | T::ScheduleOutboxText | T::ScheduleIncoming => false,
        // For POP3 and for threading, a restored message counts as a new message.
        T::Uidl | T::Thread | T::Reply => false,
        // The state of sessions and deliveries at the time of the backup.
        T::Maildrop | T::Delivery | T::Remembered | T::ListSchedule => false,
        T::Blob | T::Submission | T::SubmissionDue | T::MovedBody | T::ChangedKey => false,
        // A device that has lost its access must not get it back.
        T::PushSubscription => false,
        // They are about the shares of other accounts, which may have ended. A collection without them is subscribed.
        T::ReaderSettings => false,
        // The first message of a new account seeds them from Sent.
        T::SendingActivity | T::KnownRecipients => false,
        // They follow from the restored messages, if the account has a change log.
        T::EmailCopy | T::ChangeLog => false,
        // What was already deleted at the time of the backup.
        T::Tombstone | T::RetainedBody | T::TombstoneTotal | T::BodylessTombstone => false,
        T::Deletion | T::DeletedMessage | T::DeletedTotal | T::DeletedCard | T::DeletedEntries => false,
        T::DeletedEvent | T::DeletedEventEntries => false,
        // `Account::restore_held` restores these, and `holds/mod.rs` tests it.
        T::Held | T::HeldTotal | T::HeldMailbox => false,
    }
}

#[tokio::test]
async fn a_restore_into_an_empty_account_fills_every_restored_table() {
    let mut scene = Fixture::new().await;
    scene.set(Some("Work"), "comment", Some("text")).await;
    scene.snooze_first(None).await;
    let name = mail_model::ScriptName::new("rules").unwrap();
    let put = ScriptChange::Put(name, mailstore::record::ObjectValue(b"keep;".to_vec()));
    scene.ann.change_scripts(put, None).await.unwrap();
    let card = cards::put(cards::DEFAULT, "a", "text");
    scene.ann.books().run(card.into()).await.unwrap();
    let operations = [
        events::subscribe("feed"),
        events::event(events::DEFAULT, "a", "text").into(),
        CalendarOperation::SetScheduling(events::ROOM).into(),
    ];
    super::calendars::run(&scene.ann, operations).await;
    let count_rows = |cluster: &Cluster, table: AccountTable| {
        let rows = cluster.replica(ONE, |replica| replica.rows()).into_iter();
        rows.filter(|(key, _)| key[0] == table.prefix()).count()
    };
    let old_cluster = scene.cluster;
    scene.past = old_cluster.mailstore().account(ANN, ONE);
    (scene.cluster, scene.ann) = Cluster::with_account(ANN).await;
    scene.restore_entries(&RestoreFilter::default(), &IN_PLACE).await;
    for table in AccountTable::ALL.iter().copied().filter(|table| is_restored(*table)) {
        let expected = count_rows(&old_cluster, table);
        assert!(expected > 0, "this test puts no row into {table:?}");
        assert_eq!(count_rows(&scene.cluster, table), expected, "{table:?}");
    }
}
