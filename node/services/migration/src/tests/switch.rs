//! The switch and the finish, with the directory's record.

use cluster_directory::testing::old_server;
use cluster_directory::{ChangeTransfer, SetOldServer, Stage, Transfer, TransferReport, TransferRequest, TransferStep};
use mail_transfer::{Mirror, Progress, ScriptStore};
use node_testing::node_at_sieve_level;

use super::*;
use crate::job::Job;
use crate::verify::verify;

/// `user1`, with a migration that has begun.
pub(super) struct Migration {
    pub(super) node: TestNode,
    pub(super) target: LocalEndpoint,
    pub(super) server: FakeServer,
    mirror: Mirror,
}

impl Migration {
    /// The old server has an empty INBOX and Archive, and 20 messages in Work. They are copied.
    pub(super) async fn start() -> Self {
        Box::pin(Self::start_on(node_at_sieve_level(1).await)).await
    }

    pub(super) async fn start_on(node: TestNode) -> Self {
        let mut migration = Self::begin(node).await;
        let server = &mut migration.server;
        server.folder("INBOX");
        server.folder("Archive");
        (0..20).for_each(|number| server.add("Work", &format!("m{number}")));
        migration.work().await.unwrap();
        migration
    }

    /// Copies nothing yet.
    pub(super) async fn begin(node: TestNode) -> Self {
        let set_server = SetOldServer {
            server: Some(old_server()),
        };
        node.services.directory.change(set_server).await.unwrap();
        let (target, mirror) = (endpoint(&node, 1).await, Mirror::new(1));
        let migration = Self {
            node,
            target,
            server: FakeServer::default(),
            mirror,
        };
        migration.change(TransferStep::Start("user1".to_owned())).await;
        migration
    }

    pub(super) async fn change(&self, step: TransferStep) {
        let change = ChangeTransfer {
            account: self.target.account.id(),
            step,
        };
        self.node.services.directory.change(change).await.unwrap();
    }

    pub(super) async fn transfer(&self) -> Option<Transfer> {
        let summary = self
            .node
            .services
            .directory
            .transfer(self.target.account.id(), Read::Fresh);
        summary.await.unwrap().map(|summary| summary.transfer)
    }

    async fn work(&mut self) -> Result<(), String> {
        let mut server = std::mem::take(&mut self.server);
        let outcome = self.work_with(&mut server).await;
        self.server = server;
        outcome
    }

    /// One attempt of the worker. Returns the error, after recording it.
    pub(super) async fn work_with(&mut self, source: &mut dyn LiveSource) -> Result<(), String> {
        let transfer = self.transfer().await.unwrap();
        let mut job = Job {
            directory: &self.node.services.directory,
            account: self.target.account.id(),
            transfer: &transfer,
            endpoint: &self.target,
            source,
            mirror: &mut self.mirror,
            site_language: Default::default(),
        };
        let outcome = Box::pin(job.run()).await.map_err(|error| error.to_string());
        if let Err(error) = &outcome {
            let report = TransferReport::Failed(error.clone());
            self.change(TransferStep::Report(transfer.id, report)).await;
        }
        outcome
    }

    pub(super) async fn request(&mut self, request: TransferRequest) -> Result<(), String> {
        self.change(TransferStep::Request(request)).await;
        self.work().await
    }

    /// The folders that have messages, with their counts.
    pub(super) async fn counts(&self) -> Vec<(u32, String)> {
        let folders = self.target.folders().await.into_iter();
        let counts = folders.map(|(name, folder)| (folder.messages.len() as u32, name));
        counts.filter(|(count, _)| *count > 0).collect()
    }

    async fn retained(&self) -> usize {
        let page = self
            .target
            .account
            .deleted_page((ModSeq(0), 0), Freshness::Latest)
            .await;
        page.unwrap().parts.iter().map(|part| part.messages.len()).sum()
    }
}

fn move_all(server: &mut FakeServer, from: &str, to: &str) {
    for mut message in std::mem::take(&mut server.folder(from).messages) {
        let folder = server.folder(to);
        message.entry.uid = Uid::new(folder.uid_next).unwrap();
        folder.uid_next += 1;
        folder.messages.push(message);
    }
}

/// The old server ends the MOVE just before its `n`th look at Work, for every `n` of the switch.
#[tokio::test]
async fn move_that_ends_at_any_moment_of_the_switch_loses_and_doubles_nothing() {
    let attempts = (0..8).map(async |looks| {
        let mut migration = Migration::start().await;
        // Too few for a sudden loss, which would have the pass look for them.
        migration.server.folder("Work").messages.truncate(11);
        migration.work().await.unwrap();
        migration.server.folder("Work").messages.truncate(5);
        migration.work().await.unwrap();
        migration.server.before_status = Some(("Work", looks, |server| move_all(server, "Work", "Archive")));
        migration.request(TransferRequest::Switch).await.unwrap();
        let at_switch = migration.counts().await;
        assert_eq!(
            Vec::from_iter(at_switch.iter().map(|(count, _)| *count)),
            [5],
            "{looks}"
        );
        migration.request(TransferRequest::Finish).await.unwrap();
        assert_eq!((migration.counts().await, migration.retained().await), (at_switch, 0));
    });
    futures::future::join_all(attempts).await;
}

#[tokio::test]
async fn large_move_is_no_loss_and_undelete_gets_none_of_it() {
    let mut migration = Migration::start().await;
    move_all(&mut migration.server, "Work", "Archive");
    migration.work().await.unwrap();
    let archive = migration.server.folders.remove("Archive").unwrap();
    migration.server.folders.insert("Renamed".to_owned(), archive);
    migration.request(TransferRequest::Switch).await.unwrap();
    assert_eq!(migration.counts().await, pairs(&[(20, "Renamed")]));
    assert_eq!(migration.retained().await, 0);
}

#[tokio::test]
async fn old_server_that_loses_mail_stops_the_copy_and_the_switch_until_the_mail_is_back() {
    let mut migration = Migration::start().await;
    migration.server.add("INBOX", "in");
    migration.work().await.unwrap();
    let (folders, vanished) = (migration.server.folders.clone(), "20 of 21 messages have vanished");
    let accidents: [(fn(&mut FakeServer), _); 3] = [
        (|server| drop(server.folders.remove("Work")), vanished),
        (|server| server.folder("Work").messages.clear(), vanished),
        (
            |server| server.folder("INBOX").uid_validity += 1,
            "INBOX has a new UIDVALIDITY",
        ),
    ];
    for (accident, cause) in accidents {
        accident(&mut migration.server);
        assert!(migration.work().await.unwrap_err().contains(cause));
        assert!(
            migration
                .request(TransferRequest::Switch)
                .await
                .unwrap_err()
                .contains(cause)
        );
        assert_eq!(migration.transfer().await.unwrap().stage, Stage::OnOldServer);
        assert_eq!(migration.counts().await, pairs(&[(1, "INBOX"), (20, "Work")]));
        migration.server.folders = folders.clone();
    }
    migration.request(TransferRequest::Switch).await.unwrap();
    assert_eq!(migration.target.folders().await["Work"], folders["Work"]);
}

#[tokio::test]
async fn accepted_loss_goes_to_a_hidden_folder_and_is_fetched_if_it_comes_back() {
    let mut migration = Migration::start().await;
    let work = std::mem::take(&mut migration.server.folder("Work").messages);
    migration.request(TransferRequest::SwitchDespiteMissing).await.unwrap();
    let list = migration.target.account.list(Freshness::Latest).await.unwrap();
    let with_mail = Vec::from_iter(list.mailboxes.iter().filter(|info| info.messages > 0));
    assert!(matches!(with_mail[..], [info] if info.messages == 20 && info.name.starts_with("Before switch ")));

    // They have their old UIDs, which are below the cursor.
    migration.server.folder("Work").messages = work;
    migration.request(TransferRequest::Finish).await.unwrap();
    assert_eq!(migration.counts().await, pairs(&[(20, "Work")]));
}

#[tokio::test]
async fn small_folders_that_vanish_are_kept_and_named_unless_their_mail_has_moved() {
    let mut migration = Migration::start().await;
    for (folder, subject) in [("Gone", "a"), ("Gone/Child", "b"), ("Recreated", "c"), ("Renamed", "d")] {
        migration.server.add(folder, subject);
    }
    migration.work().await.unwrap();
    move_all(&mut migration.server, "Renamed", "Archive");
    migration.server.folders.retain(|name, _| !name.starts_with(['G', 'R']));
    migration.server.folder("Recreated").uid_validity += 1;
    for _ in 0..2 {
        migration.work().await.unwrap();
        let expected = [(1, "Archive"), (1, "Gone"), (1, "Gone/Child"), (20, "Work")];
        assert_eq!(migration.counts().await, pairs(&expected));
    }
    // Another node does the switch.
    migration.mirror = Mirror::new(1);
    migration.request(TransferRequest::Switch).await.unwrap();
    assert_eq!(migration.counts().await, pairs(&[(1, "Archive"), (20, "Work")]));
    let notes = migration.transfer().await.unwrap().copy.unwrap().0.notes.concat();
    let is_named = ["Gone", "Gone/Child", "Recreated", "Renamed"].map(|name| notes.contains(&format!("/{name}\" (1)")));
    assert_eq!(is_named, [true, true, true, false], "{notes}");
}

#[tokio::test]
async fn folder_that_is_emptied_at_once_is_kept_although_it_is_a_small_part_of_the_account() {
    let mut migration = Migration::start().await;
    (0..80).for_each(|_| migration.server.add("INBOX", "in"));
    migration.work().await.unwrap();
    migration.server.folder("Work").messages.clear();
    migration.work().await.unwrap();
    let notes = migration.transfer().await.unwrap().copy.unwrap().0.notes;
    assert!(notes[0].ends_with("/Work\" (20)"), "{notes:?}");
    let list = migration.target.account.list(Freshness::Latest).await.unwrap();
    let hidden = list.mailboxes.iter().find_map(|info| info.restored).unwrap();
    assert!(hidden.expires_ms > node_base::clock::now_ms() + 2 * crate::limits::LOST_MAIL_LIFETIME_MS);
}

#[tokio::test]
async fn message_that_a_limit_on_the_size_of_folders_begins_to_hide_is_kept() {
    let mut migration = Migration::start().await;
    (20..1_000).for_each(|_| migration.server.add("Work", "more"));
    migration.work().await.unwrap();
    migration.server.add("Work", "new");
    migration.server.folder("Work").messages.remove(0);
    migration.request(TransferRequest::Switch).await.unwrap();
    assert_eq!(migration.counts().await, pairs(&[(1_001, "Work")]));
}

#[tokio::test]
async fn finish_waits_for_an_old_server_that_hides_its_mail_or_cannot_read_it() {
    let mut migration = Migration::start().await;
    migration.request(TransferRequest::Switch).await.unwrap();
    migration.server.add("Work", "late");
    let work = migration.server.folders.remove("Work").unwrap();
    let error = migration.request(TransferRequest::Finish).await.unwrap_err();
    assert_eq!(error, "mail may be missing (the old server shows 0 of its 20 messages)");
    migration.server.folders.insert("Work".to_owned(), work);
    migration.server.unreadable.insert(3);
    let error = migration.request(TransferRequest::Finish).await.unwrap_err();
    assert_eq!(error, "mail may be missing (damaged)");
    migration.server.unreadable.clear();
    migration.request(TransferRequest::Finish).await.unwrap();
    assert_eq!(
        (migration.counts().await, migration.transfer().await),
        (pairs(&[(21, "Work")]), None)
    );
}

#[tokio::test]
async fn finish_brings_back_nothing_that_the_owner_has_deleted_even_without_undelete() {
    let mut migration = Migration::start().await;
    migration.request(TransferRequest::Switch).await.unwrap();
    migration.target.account.delete_imported(name("Work")).await.unwrap();
    migration.server.add("INBOX", "late");
    let (transfer, progress) = (migration.transfer().await, Progress::default());
    let verified = verify(&mut migration.server, &migration.target, transfer.as_ref(), &progress).await;
    let verified = verified.unwrap();
    assert_eq!(
        (verified.messages, verified.deleted, verified.missing_count),
        (21, 0, 21)
    );
    // More arrives while the finish compares.
    migration.server.before_status = Some(("INBOX", 3, |server| server.add("INBOX", "later")));
    migration.request(TransferRequest::Finish).await.unwrap();
    assert_eq!(migration.counts().await, pairs(&[(2, "INBOX")]));
}

#[tokio::test]
async fn verify_names_a_hidden_message_although_the_old_server_has_deleted_another() {
    let mut migration = Migration::start().await;
    migration.server.add("INBOX", "hidden");
    let hidden = std::mem::take(&mut migration.server.folder("INBOX").messages);
    migration.request(TransferRequest::Switch).await.unwrap();
    migration.server.folder("INBOX").messages = hidden;
    migration.server.folder("Work").messages.remove(0);
    let (transfer, progress) = (migration.transfer().await, Progress::default());
    let verified = verify(&mut migration.server, &migration.target, transfer.as_ref(), &progress).await;
    let missing = verified.unwrap().missing;
    assert!(
        matches!(&missing[..], [line] if line.starts_with("INBOX: ")),
        "{missing:?}"
    );
}

#[tokio::test]
async fn mail_that_a_recovery_has_lost_is_missing_until_it_is_fetched_again() {
    let mut migration = Box::pin(Migration::start_on(node_testing::node_at_latest_level(2).await)).await;
    migration.request(TransferRequest::Switch).await.unwrap();
    // The second account stands for the state of the first one before the copy.
    let (recovered, transfer) = (endpoint(&migration.node, 2).await, migration.transfer().await.unwrap());
    let verified = verify(&mut migration.server, &recovered, Some(&transfer), &Progress::default()).await;
    assert_eq!(verified.unwrap().missing_count, 20);
    assert!(crate::has_unnoticed_loss(&recovered, &transfer).await.unwrap());
    let mut job = Job {
        directory: &migration.node.services.directory,
        account: migration.target.account.id(),
        transfer: &transfer,
        endpoint: &recovered,
        source: &mut migration.server,
        mirror: &mut migration.mirror,
        site_language: Default::default(),
    };
    Box::pin(job.run()).await.unwrap();
    assert_eq!(recovered.folders().await["Work"].messages.len(), 20);
    let transfer = migration.transfer().await.unwrap();
    assert!(!crate::has_unnoticed_loss(&recovered, &transfer).await.unwrap());
}

#[tokio::test]
async fn mail_that_is_fetched_again_is_recognized_by_its_identity() {
    let mut migration = Migration::start().await;
    migration.request(TransferRequest::Switch).await.unwrap();
    let (counts, transfer) = (migration.counts().await, migration.transfer().await.unwrap());
    let mut copy = transfer.copy.unwrap().0;
    copy.cursors.clear();
    let report = TransferReport::Copied(Stage::Switched, copy);
    migration.change(TransferStep::Report(transfer.id, report)).await;
    let message = &mut migration.server.folder("Work").messages[0];
    message.bytes = [&b"Received: by another way\r\n"[..], &message.bytes[..]].concat();
    migration.work().await.unwrap();
    assert_eq!(migration.counts().await, counts);
}

#[tokio::test]
async fn verify_does_not_take_an_old_server_that_hides_everything_for_success() {
    let mut migration = Migration::start().await;
    migration.request(TransferRequest::Switch).await.unwrap();
    let mut empty = FakeServer::default();
    empty.folder("INBOX").uid_validity = 5;
    for transfer in [migration.transfer().await, None] {
        let verified = verify(&mut empty, &migration.target, transfer.as_ref(), &Progress::default()).await;
        let missing = verified.unwrap().missing;
        assert!(
            matches!(&missing[..], [line] if line.starts_with("the old server shows ")),
            "{missing:?}"
        );
    }
}

#[tokio::test]
async fn emptying_the_trash_with_its_folders_is_no_loss() {
    let mut migration = Migration::start().await;
    move_all(&mut migration.server, "Work", "Trash/Work");
    migration.server.folder("Trash");
    migration.work().await.unwrap();
    migration.server.folders.remove("Trash/Work");
    migration.request(TransferRequest::Switch).await.unwrap();
    assert_eq!(migration.counts().await, []);
}

#[tokio::test]
async fn comparison_stops_the_switch_if_the_mirror_has_a_wrong_message_under_the_right_uid() {
    let mut migration = Migration::start().await;
    migration.server.folder("Work").messages[4].bytes = text("other");
    let error = migration.request(TransferRequest::Switch).await.unwrap_err();
    assert!(
        error.starts_with("mail would be missing (Work: the message with UID 5,"),
        "{error}"
    );
    assert_eq!(migration.transfer().await.unwrap().stage, Stage::OnOldServer);

    migration.request(TransferRequest::SwitchDespiteMissing).await.unwrap();
    let (copy, _) = migration.transfer().await.unwrap().copy.unwrap();
    assert_eq!((copy.messages, copy.missing), (19, 1));
    migration.request(TransferRequest::Finish).await.unwrap();
    assert_eq!(migration.counts().await, pairs(&[(21, "Work")]));
}

#[tokio::test]
async fn active_script_comes_along_or_counts_as_missing_and_its_owner_is_told() {
    for (script, is_valid) in [("keep;", true), ("require \"nonsense\";", false)] {
        let mut migration = Migration::start().await;
        migration.server.scripts = Some(Scripts {
            texts: [("main", script), ("spare", "stop;")]
                .map(|(name, text)| (name.to_owned(), text.into()))
                .into(),
            active: Some("main".to_owned()),
        });
        migration.request(TransferRequest::Switch).await.unwrap();
        let scripts = migration.target.account.scripts(Freshness::Latest).await.unwrap();
        assert_eq!((scripts.scripts.len(), scripts.active.is_some()), (2, is_valid));
        let (transfer, progress) = (migration.transfer().await, Progress::default());
        let verified = verify(&mut migration.server, &migration.target, transfer.as_ref(), &progress).await;
        let missing = (
            transfer.unwrap().copy.unwrap().0.missing,
            verified.unwrap().missing_count,
        );
        assert_eq!(missing, if is_valid { (0, 0) } else { (1, 1) });
        assert_eq!(migration.counts().await.contains(&(1, "INBOX".to_owned())), !is_valid);
    }
}

#[tokio::test]
async fn scripts_come_at_the_finish_if_the_server_did_not_answer_at_the_switch() {
    let mut migration = Migration::start().await;
    migration.request(TransferRequest::Switch).await.unwrap();
    let (copy, _) = migration.transfer().await.unwrap().copy.unwrap();
    assert_eq!(
        (copy.missing, copy.notes),
        (0, vec![FetchedScripts::NOT_COPIED.to_owned()])
    );
    migration.target.put_script("own", b"stop;", false).await.unwrap();
    migration.server.scripts = Some(Scripts {
        texts: [("main".to_owned(), b"keep;".to_vec())].into(),
        active: Some("main".to_owned()),
    });
    migration.request(TransferRequest::Finish).await.unwrap();
    let scripts = migration.target.account.scripts(Freshness::Latest).await.unwrap();
    assert_eq!(scripts.active.as_deref(), Some("main"));
}
