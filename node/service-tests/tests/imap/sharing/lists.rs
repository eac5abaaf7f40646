//! LIST, LSUB, subscriptions, quota roots and metadata, and a login as the other account.

use cluster_directory::RenameAccount;
use mail_model::{Address, Rights};
use node_testing::faults::{Fault, with_faults};

use super::{Fixture, OWNER, READER, THIRD, log_in};

#[tokio::test]
async fn client_that_lists_level_by_level_reaches_a_folder_below_a_hidden_one() {
    let mut fixture = Fixture::new().await;
    fixture
        .prepare(&["CREATE Sent/2026", "SETACL Sent/2026 user2 lr"])
        .await;
    let script = r##"C: a LIST "" "#%"
        S: * LIST (\Noselect \HasChildren) "/" #shared
        S: a OK …
        C: b LIST "" #shared/%
        S: * LIST (\Noselect \HasChildren) "/" ~
        S: b OK …
        C: c LIST ~/ %
        S: * LIST (\Noselect \HasChildren) "/" ~/Sent
        S: c OK …
        C: d LIST "" ~/Sent/% RETURN (MYRIGHTS STATUS (MESSAGES))
        S: * LIST (\HasNoChildren) "/" ~/Sent/2026
        S: * STATUS ~/Sent/2026 (MESSAGES 0)
        S: * MYRIGHTS ~/Sent/2026 lr
        S: d OK …
        C: e LSUB "" ~/%
        S: * LSUB (\Noselect) "/" ~/Sent
        S: e OK …
        2C: f DELETEACL Sent/2026 user2
        2S: f OK …
        C: g LIST "" #*
        S: g OK …"##;
    fixture.run(script).await;
}

#[tokio::test]
async fn reader_gets_no_special_uses_private_metadata_or_recent_flags() {
    let mut fixture = Fixture::sharing(Rights::ALL).await;
    fixture
        .prepare(&["SETMETADATA Sent (/private/comment \"mine\")", "APPEND Sent {1+}\r\nx"])
        .await;
    let script = r#"C: a LIST "" ~/Sent
        S: * LIST (\HasNoChildren) "/" ~/Sent
        S: a OK …
        C: b GETMETADATA ~/Sent (/private/comment /private/specialuse)
        S: * METADATA ~/Sent (/private/comment NIL /private/specialuse NIL)
        S: b OK …"#;
    fixture.run(script).await;
    assert!(fixture.read("SELECT ~/Sent").await.contains(&"* 0 RECENT".to_owned()));
    assert!(
        fixture
            .owner
            .command("SELECT Sent")
            .await
            .contains(&"* 1 RECENT".to_owned())
    );
    assert!(
        !fixture
            .read("LIST (SPECIAL-USE) \"\" *")
            .await
            .concat()
            .contains("#shared")
    );
}

#[tokio::test]
async fn subscriptions_are_the_readers_and_follow_a_renamed_folder_and_owner() {
    let mut fixture = Fixture::sharing(Rights::PRESET_READ).await;
    fixture.prepare(&["CREATE p1", "CREATE p2", "SUBSCRIBE p1"]).await;
    fixture.read("UNSUBSCRIBE ~/p1").await;
    fixture.prepare(&["RENAME p1 p3", "RENAME p2 p4"]).await;
    let rename = RenameAccount {
        account: fixture.id(OWNER).await,
        address: Address::new("a/b@demo.test").unwrap(),
    };
    fixture.node.services.directory.change(rename).await.unwrap();
    let script = r#"C: a LSUB "" */p*
        S: * LSUB (\HasNoChildren) "/" #shared/a=2Fb@demo.test/p4
        S: a OK …
        C: b STATUS #shared/a=2Fb@demo.test/p3 (MESSAGES)
        S: * STATUS …
        S: b OK …
        2C: c LSUB "" p*
        2S: * LSUB (\HasNoChildren) "/" p3
        2S: c OK …"#;
    fixture.run(script).await;
}

#[tokio::test]
async fn each_owner_has_a_quota_root() {
    let mut fixture = Fixture::sharing(Rights::PRESET_READ).await;
    fixture.account(OWNER).await.set_quota(Some(1 << 20)).await.unwrap();
    let script = r#"C: a GETQUOTAROOT ~/INBOX
        S: * QUOTAROOT ~/INBOX "~"
        S: * QUOTA "~" (STORAGE 0 1024)
        S: a OK …
        C: b GETQUOTA "~"
        S: * QUOTA "~" (STORAGE 0 1024)
        S: b OK …
        C: c GETQUOTAROOT INBOX
        S: * QUOTAROOT INBOX
        S: c OK …"#;
    fixture.run(script).await;
}

#[tokio::test]
async fn without_an_earlier_list_of_an_owner_whose_group_is_down_list_fails() {
    let fixture = Fixture::new().await;
    let readers_group = fixture.account(READER).await.group();
    let mut remote = None;
    for address in [OWNER, THIRD] {
        let group = fixture.account(address).await.group();
        remote = remote.or((group != readers_group).then_some((address, group)));
    }
    let (address, group) = remote.expect("the accounts are spread over the groups");
    log_in(&fixture.node.services, address)
        .await
        .command("SETACL INBOX anyone lr")
        .await;
    let faulty = with_faults(fixture.node);
    let mut reader = log_in(&faulty.services, READER).await;
    faulty.groups.set(group, Fault::Unreadable);
    let script = r##"C: a LIST "" *
        S: a NO [UNAVAILABLE] …
        C: b LSUB "" #*
        S: b OK …
        C: c LIST "" INBOX*
        S: * LIST (\HasNoChildren) "/" INBOX
        S: c OK …"##;
    reader.run(script).await;
    faulty.groups.clear_faults();
    reader.command(&format!("SUBSCRIBE #shared/{address}/INBOX")).await;
    faulty.groups.set(group, Fault::Unreadable);
    reader.run("C: d LSUB \"\" *\nS: d NO [UNAVAILABLE] …").await;
}

#[tokio::test]
async fn login_as_the_other_account_has_no_prefix_and_keeps_the_persons_rights() {
    let mut fixture = Fixture::sharing(Rights::PRESET_READ).await;
    fixture.prepare(&["APPEND INBOX {1+}\r\nx"]).await;
    fixture.reader = log_in(&fixture.node.services, &format!("{OWNER}*{READER}")).await;
    let script = r#"C: a NAMESPACE
        S: * NAMESPACE (("" "/")) NIL NIL
        S: a OK …
        C: b LIST "" *Sent
        S: * LIST (\HasNoChildren \Sent) "/" Sent
        S: b OK …
        C: c STATUS INBOX (MESSAGES)
        S: * STATUS INBOX (MESSAGES 1)
        S: c OK …
        C: d DELETE Sent
        S: d NO [NOPERM] …"#;
    fixture.run(script).await;
    let selected = fixture.reader.command("SELECT INBOX").await;
    assert!(selected.last().unwrap().contains("[READ-ONLY]"), "{selected:?}");
}
