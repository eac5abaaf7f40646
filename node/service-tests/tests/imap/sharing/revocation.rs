//! A lost right ends the selection, without a further command of the client.

use cluster_directory::Share;
use cluster_directory::testing::set_share;
use mail_model::{Grantee, Rights, SendRight};
use mailbox::Access;
use node_base::clock::now_ms;

use super::{Fixture, OWNER, READER};

const IDLE: &str = "C: a IDLE\nS: + …";
const ENDS: &str = "S: * BYE the selected mailbox was deleted, or is no longer shared\nS! closed";

#[tokio::test]
async fn lost_right_to_read_ends_idle_and_a_quiet_selection() {
    for waiting in [IDLE, "", "C: a NOTIFY NONE\nS: a OK …"] {
        for way in ["grant", "only read", "share", "smaller share", "team"] {
            let mut fixture = Fixture::new().await;
            // Another grant keeps the directory unchanged when the first ends.
            fixture.prepare(&["SETACL Sent user2 l"]).await;
            fixture.set_membership(true).await;
            match way {
                "grant" | "only read" => fixture.prepare(&["SETACL INBOX user2 lr"]).await,
                "team" => fixture.prepare(&["SETACL INBOX $office lr"]).await,
                _ => fixture.share(Rights::PRESET_READ).await,
            }
            fixture.read("SELECT ~/INBOX").await;
            fixture.run(waiting).await;
            match way {
                "grant" => fixture.prepare(&["DELETEACL INBOX user2"]).await,
                "only read" => fixture.prepare(&["SETACL INBOX user2 -r"]).await,
                "share" => fixture.end_share().await,
                "smaller share" => fixture.share(Rights::LOOKUP).await,
                _ => fixture.set_membership(false).await,
            }
            let line = fixture
                .reader
                .line_with_timeout(std::time::Duration::from_secs(30))
                .await;
            assert!(line.is_some_and(|line| line.starts_with("* BYE")), "{way}, {waiting}");
        }
    }
}

#[tokio::test]
async fn end_date_ends_idle() {
    let mut fixture = Fixture::sharing(Rights::PRESET_READ).await;
    fixture.read("SELECT ~/INBOX").await;
    fixture.run(IDLE).await;
    let (owner, reader) = (fixture.id(OWNER).await, fixture.id(READER).await);
    let mut command = set_share(owner, Grantee::Account(reader), Rights::PRESET_READ, SendRight::None);
    command.share = Share {
        expires_ms: Some(now_ms() + 2_000),
        ..command.share
    };
    fixture.node.services.directory.change(command).await.unwrap();
    fixture.run(ENDS).await;
}

/// A handle caches the person's rights, and an end date does not change the directory.
#[tokio::test]
async fn end_date_applies_to_a_handle_that_has_just_been_used() {
    let fixture = Fixture::sharing(Rights::PRESET_READ).await;
    let (owner, own) = (fixture.id(OWNER).await, fixture.account(READER).await);
    let services = &fixture.node.services;
    let access = Access::new(services.store.clone(), services.directory.clone());
    let handle = access.open(&own, owner).await.unwrap().unwrap().account;
    let mut command = set_share(owner, Grantee::Account(own.id()), Rights::PRESET_READ, SendRight::None);
    let end_ms = now_ms() + 300;
    command.share.expires_ms = Some(end_ms);
    services.directory.change(command).await.unwrap();
    handle.actor().await.unwrap();
    while now_ms() < end_ms {
        tokio::time::sleep(std::time::Duration::from_millis(20)).await;
    }
    assert_eq!(handle.actor().await.unwrap().unwrap().rights, Rights::NONE);
}

#[tokio::test]
async fn other_lost_rights_apply_at_once_and_keep_the_selection() {
    let mut fixture = Fixture::sharing(Rights::PRESET_WRITE).await;
    fixture.prepare(&["APPEND INBOX (\\Deleted) {3+}\r\n\r\nx"]).await;
    fixture.read("SELECT ~/INBOX").await;
    fixture.share(Rights::PRESET_READ).await;
    let script = r"C: a STORE 1 +FLAGS (\Flagged)
        S: a NO [NOPERM] …
        C: b FETCH 1 BODY[TEXT]
        S# 2
        S: b OK …
        C: c MOVE 1 Trash
        S: c NO [NOPERM] …
        C: d CLOSE
        S: d OK …
        2C: e STATUS INBOX (MESSAGES UNSEEN)
        2S: * STATUS INBOX (MESSAGES 1 UNSEEN 1)";
    fixture.run(script).await;
}
