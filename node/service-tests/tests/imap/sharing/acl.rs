//! The commands of RFC 4314, and what is offered at which level.

use mail_model::Rights;
use node_testing::node_at_account_move_level;

use super::{Fixture, READER, log_in};

#[tokio::test]
async fn rfc4314_3_rights_of_people_teams_and_anyone_are_set_and_read() {
    let mut fixture = Fixture::new().await;
    fixture.set_membership(true).await;
    fixture
        .prepare(&[
            "SETACL Sent User2 lrp",
            "SETACL Sent user2@demo.test +wd",
            "SETACL Sent user2@demo.test -e",
            "SETACL Sent $office@demo.test s",
            "SETACL Sent group:office +i",
            "SETACL Sent anyone k",
            "SETACL Sent user1@demo.test +a",
        ])
        .await;
    let script = r#"2C: a GETACL Sent
        2S: * ACL Sent …user2@demo.test lrwtd …$office si anyone kc
        2S: a OK …
        C: b MYRIGHTS ~/Sent
        S: * MYRIGHTS ~/Sent lrswiktcd
        S: b OK …
        2C: c LISTRIGHTS Sent $office
        2S: * LISTRIGHTS Sent $office "" l r s w i k x t e a p c d
        2S: c OK …
        2C: d DELETEACL Sent user2@demo.test
        2S: d OK …
        C: e MYRIGHTS ~/Sent
        S: * MYRIGHTS ~/Sent sikc
        S: e OK …
        2C: f GETACL INBOX
        2S: * ACL INBOX user1@demo.test lrswikxteapcd
        2S: f OK …"#;
    fixture.run(script).await;
}

#[tokio::test]
async fn changes_that_cannot_take_effect_are_refused() {
    let mut fixture = Fixture::sharing(Rights::PRESET_READ).await;
    let script = r#"2C: a SETACL Sent typo@demo.test lr
        2S: a NO [CANNOT] no such person or team…
        2C: b SETACL Sent -user2@demo.test r
        2S: b NO [CANNOT] …no negative rights
        2C: c DELETEACL Sent user1@demo.test
        2S: c NO [CANNOT] the owner always has all rights
        2C: d DELETEACL Sent user2@demo.test
        2S: d NO [CANNOT] the rights lr come from a share of the whole account…
        2C: e LISTRIGHTS Sent user2@demo.test
        2S: * LISTRIGHTS Sent user2@demo.test lr s w i k x t e a p c d
        2S: e OK …
        2C: f SETACL Sent user2@demo.test lrs
        2S: f OK …
        2C: g GETACL Sent
        2S: * ACL Sent …user2@demo.test lrs…
        2S: g OK …
        2C: h SETACL Missing anyone l
        2S: h NO [NONEXISTENT] …"#;
    fixture.run(script).await;
    fixture.share(Rights::LOOKUP).await;
    assert!(fixture.read("MYRIGHTS ~/Sent").await[0].ends_with(" ls"));
}

#[tokio::test]
async fn sharing_is_offered_from_its_level_on() {
    let mut fixture = Fixture::new().await;
    assert!(fixture.read("CAPABILITY").await[0].ends_with(" ACL RIGHTS=texk LIST-MYRIGHTS"));
    let namespaces = fixture.read("NAMESPACE").await;
    assert_eq!(namespaces, [r##"* NAMESPACE (("" "/")) (("#shared/" "/")) NIL"##]);

    let node = node_at_account_move_level(2).await;
    let mut client = log_in(&node.services, READER).await;
    assert!(!client.command("CAPABILITY").await[0].contains("RIGHTS"));
    let script = r#"C: a NAMESPACE
        S: * NAMESPACE (("" "/")) NIL NIL
        S: a OK …
        C: b SETACL INBOX anyone l
        S: b NO [CANNOT] … holdfast upgrade finish
        C: c CREATE #shared/user1@demo.test/a
        S: c NO [CANNOT] names that begin with # are reserved
        C: d SELECT #shared/user1@demo.test/INBOX
        S: d NO [NONEXISTENT] …"#;
    client.run(script).await;
}

#[tokio::test]
async fn reader_of_single_folders_gives_no_name_that_brings_a_special_use() {
    let mut fixture = Fixture::new().await;
    fixture
        .prepare(&[
            "DELETE Archive",
            "CREATE Sent/Team",
            "SETACL INBOX user2 lrkx",
            "SETACL Sent/Team user2 lrk",
        ])
        .await;
    let script = r#"C: a CREATE ~/INBOX/Archive
        S: a NO [NOPERM] …
        C: b CREATE ~/INBOX/Archive/2026
        S: b NO [NOPERM] …
        C: c CREATE ~/INBOX/Orders
        S: c OK …
        C: d RENAME ~/INBOX/Orders ~/INBOX/archives
        S: d NO [NOPERM] …
        C: e CREATE ~/Sent/Team/Archive
        S: e OK …"#;
    fixture.run(script).await;
    fixture.share(Rights::PRESET_WRITE).await;
    fixture.read("CREATE ~/INBOX/Archive").await;
}

#[tokio::test]
async fn writer_gives_no_special_name_to_a_folder_that_others_read() {
    let mut fixture = Fixture::sharing(Rights::PRESET_WRITE).await;
    fixture
        .prepare(&[
            "CREATE Orders",
            "CREATE Private",
            "SETACL Orders user3@demo.test lr",
            "SETACL INBOX user3@demo.test lr",
        ])
        .await;
    let script = r#"C: a RENAME ~/Orders ~/Gesendet
        S: a NO [NOPERM] …
        C: b CREATE ~/INBOX/Sent
        S: b NO [NOPERM] …"#;
    fixture.run(script).await;
    fixture.read("RENAME ~/Private ~/Gesendet").await;
    fixture.read("RENAME ~/Orders ~/Offers").await;
    fixture.share(Rights::PRESET_MANAGE).await;
    fixture.read("RENAME ~/Offers ~/Archives").await;
}
