//! What a client sees from level 3 on: special uses, and changes to many messages that fail partway.

use mail_model::{Level, MailboxId};
use mailstore::testing::Fault;

use super::harness::client_at_highest_level;

#[tokio::test]
async fn create_accepts_special_uses_once_the_group_has_the_level() {
    let (_nodes, cluster, account, mut client) = client_at_highest_level().await;
    cluster.set_level(account.group(), Level::RISKY_DRAINS);
    assert!(!client.command("CAPABILITY").await[0].contains("CREATE-SPECIAL-USE"));
    client.run("C: a CREATE Mine (USE (\\Sent))\nS: a NO [USEATTR] …").await;
    cluster.set_level(account.group(), Level::ACCOUNT_RULES);
    assert!(client.command("CAPABILITY").await[0].contains(" CREATE-SPECIAL-USE"));
    client
        .run(
            r#"C: a CREATE Mine (USE (\Sent \All))
               S: a NO [USEATTR] …
               C: b CREATE Mine (USE (\Sent)
               S: b BAD …
               C: c CREATE Mine (use (\sent \Drafts))
               S: c OK [MAILBOXID (…)] created
               C: d CREATE Trash/new (USE (\Junk))
               S: d NO [USEATTR] …
               C: e CREATE Trash/new (USE ())
               S: e OK [MAILBOXID (…)] created
               C: f RENAME Archive Trash/Archive
               S: f OK renamed
               C: g LIST (SPECIAL-USE) "" *
               S: * LIST (\HasNoChildren \Junk) "/" …Junk…
               S: * LIST (\HasNoChildren \Drafts \Sent) "/" …Mine…
               S: * LIST (\HasChildren \Trash) "/" …Trash…
               S: g OK …"#,
        )
        .await;
}

#[tokio::test]
async fn d18_steps_completed_before_a_failure_are_reported() {
    let (_nodes, cluster, account, mut client) = client_at_highest_level().await;
    cluster.fill(&account, MailboxId(1), 2_001, 1);
    client.command("SELECT INBOX").await;
    let store = r"STORE 1:* +FLAGS.SILENT (\Deleted)";
    for (command, response_name) in [(store, "FETCH"), ("MOVE 1:* Trash", "EXPUNGE"), ("EXPUNGE", "EXPUNGE")] {
        cluster
            .groups
            .queue_faults(account.group(), [None, Some(Fault::NotDone)]);
        let mut lines = client.answer(command).await;
        assert!(lines.pop().unwrap().contains(" NO [UNAVAILABLE] "), "{command}");
        assert_eq!(
            lines.iter().filter(|line| line.contains(response_name)).count(),
            1_000,
            "{command}"
        );
        client.command(store).await;
    }
    cluster.check(account.group(), &[account.id()]);
}

#[tokio::test]
async fn account_over_quota_can_still_save_sent_mail() {
    let (_nodes, _cluster, account, mut client) = client_at_highest_level().await;
    account.set_quota(Some(1)).await.unwrap();
    client
        .run(
            r"C= a APPEND Sent {3+}\r\none {3+}\r\ntwo\r\n
              S: a OK …
              C: b APPEND Archive {3}
              S: b NO [OVERQUOTA] …",
        )
        .await;
}
