//! Views, copies below one folder, and the notice about a script.

use localization::Language;
use mail_model::SpecialUse;
use mail_transfer::source::View;
use mail_transfer::{CopyOptions, FolderMap, InactiveReason, InactiveScript, Progress, copy};
use node_testing::notices::says;

use super::copy::import;
use super::*;

/// A server that declares what its folders are, as Gmail does.
struct Declaring(FakeServer);

impl Source for Declaring {
    fn catalog(&mut self) -> BoxFuture<'_, Result<Catalog, Error>> {
        Box::pin(async move {
            let mut catalog = self.0.catalog().await?;
            for folder in &mut catalog.folders {
                match folder.name[0].as_str() {
                    "All" => folder.view = Some(View::All),
                    "Admired" | "Important" => folder.view = Some(View::Subset),
                    "Sent" => folder.special_use = Some(SpecialUse::Sent),
                    _ => {}
                }
            }
            Ok(catalog)
        })
    }

    fn bytes(&mut self, index: usize) -> BoxFuture<'_, Result<u64, Error>> {
        Box::pin(async move { self.0.bytes(index).await })
    }

    fn open(&mut self, index: usize, selection: Selection) -> BoxFuture<'_, Result<Option<Numbers>, Error>> {
        Box::pin(async move { self.0.open(index, selection).await })
    }

    fn next(&mut self) -> BoxFuture<'_, Result<Item, Error>> {
        Box::pin(async move { self.0.next().await })
    }
}

fn server(folders: &[(&str, &[&str])]) -> Declaring {
    let mut server = FakeServer::default();
    for (folder, subjects) in folders {
        subjects.iter().for_each(|subject| server.add(folder, subject));
    }
    Declaring(server)
}

/// Each folder that has had mail, with its subjects.
async fn contents(target: &LocalEndpoint) -> Vec<String> {
    let mut lines = Vec::new();
    for folder in target.folders().await.keys() {
        let subjects = Vec::from_iter(target.subjects(folder).await.into_iter().map(|(_, subject)| subject));
        lines.push(format!("{folder}: {}", subjects.join(" ")));
    }
    lines
}

#[tokio::test]
async fn views_give_only_what_no_other_folder_has() {
    let node = node_at_import_level(1).await;
    let target = endpoint(&node, 1).await;
    let mut source = server(&[
        ("INBOX", &["current"]),
        ("Work", &["current", "filed"]),
        ("All", &["current", "archived", "filed"]),
        ("Admired", &["archived", "current"]),
        ("Important", &["filed", "nowhere-else"]),
    ]);
    let expected = [
        "All: archived",
        "INBOX: current",
        "Important: nowhere-else",
        "Work: current filed",
    ];
    for added in [5, 0] {
        let report = import(&mut source, &target).await.unwrap();
        assert_eq!((report.sum(|folder| folder.added), report.missing_count), (added, 0));
        assert_eq!(contents(&target).await, expected);
    }

    source.0.add("All", "new");
    source.0.add("INBOX", "new");
    source.0.folder("Work").messages.pop();
    let report = import(&mut source, &target).await.unwrap();
    assert_eq!((report.sum(|folder| folder.added), report.missing_count), (1, 0));
}

#[tokio::test]
async fn folders_below_a_target_are_complete_and_take_no_special_use() {
    let node = node_at_import_level(2).await;
    for (user, keeps_numbers) in [(1, false), (2, true)] {
        let target = endpoint(&node, user).await;
        target.append("INBOX", "both").await;
        target.append("Drafts", "deleted").await;
        target.account.delete(name("Drafts")).await.unwrap();
        let mut source = server(&[
            ("INBOX", &["both", "deleted"]),
            ("Sent", &["both"]),
            ("Spam", &["spam"]),
        ]);
        let options = CopyOptions {
            keeps_numbers,
            map: FolderMap {
                excluded: vec!["Spam".to_owned()],
                into: Some(name("Dora")),
                ..FolderMap::default()
            },
            ..CopyOptions::default()
        };
        for added in [3, 0] {
            let report = copy(&mut source, &target, &options, &Progress::default())
                .await
                .unwrap();
            assert_eq!((report.sum(|folder| folder.added), report.missing_count), (added, 0));
            assert_eq!(report.notes, [r#"folders that --exclude leaves out: 1 ("Spam")"#]);
        }
        assert_eq!(
            contents(&target).await,
            ["Dora/INBOX: both deleted", "Dora/Sent: both", "INBOX: both"]
        );
        let folders = AccountSource::new(&target).catalog().await.unwrap().folders;
        let sent = folders
            .iter()
            .find(|folder| folder.special_use == Some(SpecialUse::Sent));
        assert_eq!(sent.unwrap().name, ["Sent"]);
    }
}

#[tokio::test]
async fn owner_is_told_once_under_a_uid_that_the_source_cannot_have() {
    let node = node_at_import_level(1).await;
    let (target, mut source) = (endpoint(&node, 1).await, server(&[("INBOX", &["a"])]));
    let options = CopyOptions {
        keeps_numbers: true,
        reserves_uids: true,
        ..CopyOptions::default()
    };
    let script = InactiveScript {
        name: "rules".to_owned(),
        reason: InactiveReason::NameTaken,
    };
    for utc_seconds in [1, 2] {
        copy(&mut source, &target, &options, &Progress::default())
            .await
            .unwrap();
        let now = InternalDate {
            utc_seconds,
            offset_minutes: 0,
        };
        let owner = Address::new("user1@demo.test").unwrap();
        script.tell_owner(&target, &owner, Language::German, now).await.unwrap();
    }
    let inbox = target.subjects("INBOX").await;
    assert!(matches!(&inbox[..], [(1, _), (1_000_000.., _)]), "{inbox:?}");
    let notice = target.folders().await.remove("INBOX").unwrap().messages.pop().unwrap();
    let notice = String::from_utf8(notice.bytes).unwrap();
    for id in ["mail-moved-script-subject", "mail-moved-script-name-taken"] {
        assert!(says(&notice, &Language::German.text(id)), "{id} in {notice}");
    }
}
