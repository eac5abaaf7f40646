//! The ESEARCH command (MULTISEARCH, RFC 7377).

use std::time::Duration;

use futures::future::join_all;
use mailbox::limits::SEARCH_TIMEOUT;
use mailstore::Account;
use mailstore::testing::uid;
use net::budget::HeavyCommandPermit;
use net::budget::limits::HEAVY_COMMANDS_PER_ACCOUNT_MAX;
use node_testing::TestServices;
use node_testing::faults::faulty_node;
use replication::PIECE_BYTES;

use super::condstore::Fixture;
use super::harness::{Client, account, client_at_highest_level, node_and_client, run};

const MESSAGE: &[u8] = b"Subject: x\r\n\r\nword\r\n";

/// Leaves UIDs 2 and 3 in the INBOX, of which 2 is flagged, and UID 1 in Junk, `a`, `a/b`, `a/b/c` and `d/e`. Selects nothing.
async fn fill(client: &mut Client) {
    for mailbox in ["a", "a/b", "a/b/c", "d/e"] {
        client.command(&format!("CREATE {mailbox}")).await;
    }
    for mailbox in ["INBOX", r"INBOX (\Flagged)", "INBOX", "Junk", "a/b", "a/b/c", "d/e"] {
        client.append(mailbox, MESSAGE).await;
    }
    for command in ["SELECT INBOX", "MOVE 1 a", "UNSELECT"] {
        client.command(command).await;
    }
}

/// Runs commands and then a transcript on the mailboxes of [`fill`].
async fn transcript(setup_commands: &[&str], script: &str) {
    let (_nodes, _cluster, _account, mut client) = client_at_highest_level().await;
    fill(&mut client).await;
    for command in setup_commands {
        client.command(command).await;
    }
    client.run(script).await;
}

/// The names in the responses to `ESEARCH arguments`, separated by spaces.
async fn mailboxes_found(client: &mut Client, arguments: &str) -> String {
    let lines = client.command(&format!("ESEARCH {arguments}")).await;
    let responses = lines.iter().filter(|line| line.starts_with("* ESEARCH "));
    let names: Vec<_> = responses.filter_map(|line| line.split(' ').nth(5)).collect();
    names.join(" ")
}

/// Makes searches that read messages wait.
async fn take_permits(services: &TestServices, account: &Account) -> Vec<HeavyCommandPermit> {
    let limiter = &services.budgets.heavy_commands;
    join_all((0..HEAVY_COMMANDS_PER_ACCOUNT_MAX).map(|_| limiter.acquire(account.id()))).await
}

#[tokio::test]
async fn rfc7377_2_1_each_mailbox_with_a_match_gets_one_response_with_uids() {
    transcript(
        &["SELECT INBOX"],
        r#"C: a ESEARCH IN (mailboxes (INBOX a Trash)) BODY word
           S: * ESEARCH (TAG "a" MAILBOX INBOX UIDVALIDITY …) UID ALL 2:3
           S: * ESEARCH (TAG "a" MAILBOX a UIDVALIDITY …) UID ALL 1
           S: a OK …
           C: b ESEARCH IN (personal) RETURN (MIN MAX COUNT) CHARSET UTF-8 FLAGGED
           S: * ESEARCH (TAG "b" MAILBOX INBOX UIDVALIDITY …) UID MIN 2 MAX 2 COUNT 1
           S: b OK …
           C: c ESEARCH IN (personal) RETURN (COUNT) DRAFT
           S: c OK …
           C: d ESEARCH UNFLAGGED
           S: * ESEARCH (TAG "d" MAILBOX INBOX UIDVALIDITY …) UID ALL 3
           S: d OK …
           C: e ESEARCH IN (selected mailboxes a) RETURN (PARTIAL -1:-1) ALL
           S: * ESEARCH (TAG "e" MAILBOX INBOX UIDVALIDITY …) UID PARTIAL (-1:-1 3)
           S: * ESEARCH (TAG "e" MAILBOX a UIDVALIDITY …) UID PARTIAL (-1:-1 1)
           S: e OK …
           C: f ESEARCH IN (mailboxes a) MODSEQ 1
           S: * OK [HIGHESTMODSEQ …
           S: * ESEARCH (TAG "f" MAILBOX a UIDVALIDITY …) UID ALL 1 MODSEQ …
           S: f OK …
           C: g UID SEARCH ALL
           S: * SEARCH 2 3"#,
    )
    .await;
}

#[tokio::test]
async fn rfc7377_2_1_correlators_have_the_current_name_and_the_uidvalidity() {
    let (_nodes, _cluster, _account, mut client) = client_at_highest_level().await;
    fill(&mut client).await;
    client.command("SELECT a/b/c").await;
    client.command("RENAME a/b/c B&APw-ro").await;
    let status = client.command("STATUS B&APw-ro (UIDVALIDITY)").await;
    let (_, validity) = status[0].split_once('(').unwrap();
    let script = format!(
        r#"C: a ESEARCH ALL
           S: * ESEARCH (TAG "a" MAILBOX B&APw-ro {validity} UID ALL 1
           S: a OK …
           C: b UNSELECT
           S: b OK …
           C: c ENABLE UTF8=ACCEPT
           S# 2
           C: d ESEARCH IN (mailboxes "Büro") ALL
           S: * ESEARCH (TAG "d" MAILBOX "Büro" {validity} UID ALL 1
           S: d OK …"#
    );
    client.run(&script).await;
}

#[tokio::test]
async fn rfc7377_2_sequence_numbers_apply_to_each_mailbox_and_may_exceed_it() {
    transcript(
        &[],
        r#"C: a ESEARCH IN (mailboxes (INBOX a)) 2:100
           S: * ESEARCH (TAG "a" MAILBOX INBOX UIDVALIDITY …) UID ALL 3
           S: a OK …
           C: b UID ESEARCH IN (personal) 101:200
           S: b OK …
           C: c ESEARCH IN (mailboxes (INBOX a)) * UID *
           S: * ESEARCH (TAG "c" MAILBOX INBOX UIDVALIDITY …) UID ALL 3
           S: * ESEARCH (TAG "c" MAILBOX a UIDVALIDITY …) UID ALL 1
           S: c OK …"#,
    )
    .await;
}

#[tokio::test]
async fn rfc7377_2_2_source_options_choose_each_mailbox_once() {
    let (_nodes, _cluster, _account, mut client) = client_at_highest_level().await;
    fill(&mut client).await;
    assert!(client.command("CAPABILITY").await[0].contains(" MULTISEARCH "));
    client.command("SUBSCRIBE a/b").await;
    client.command("SELECT d/e").await;
    for (sources, names) in [
        ("selected", "d/e"),
        ("personal", "d/e INBOX Junk a a/b a/b/c"),
        ("inboxes", "INBOX Junk"),
        ("subscribed", "INBOX Junk a/b"),
        ("subtree a", "a a/b a/b/c"),
        ("subtree-one (a d)", "d/e a a/b"),
        ("mailboxes (inbox a/b d missing \"*\" \"\")", "INBOX a/b"),
        ("selected subtree (a/b d) mailboxes (a/b a/b d/e)", "d/e a/b a/b/c"),
    ] {
        let found = mailboxes_found(&mut client, &format!("IN ({sources}) ALL")).await;
        assert_eq!(found, names, "{sources}");
    }
}

#[tokio::test]
async fn rfc7377_2_2_selected_needs_the_selected_state() {
    transcript(
        &[],
        "C: a ESEARCH ALL
         S: a BAD this command is not allowed in this state
         C: b ESEARCH IN (personal selected) ALL
         S: b BAD this command is not allowed in this state
         C: c ESEARCH IN (personal) DRAFT
         S: c OK …
         C: d SEARCH ALL
         S: d BAD this command is not allowed in this state",
    )
    .await;
    let (node, _client) = node_and_client().await;
    let script = "S: * OK …\nC: a ESEARCH IN (personal) ALL\nS: a BAD this command is not allowed in this state";
    Client::connect(&node.services).run(script).await;
}

#[tokio::test]
async fn rfc7377_4_invalid_arguments_are_rejected() {
    transcript(
        &["SELECT INBOX"],
        "C: a ESEARCH IN (selected-delayed) ALL
         S: a BAD …
         C: b ESEARCH IN () ALL
         S: b BAD …
         C: c ESEARCH IN (personal (depth 1)) ALL
         S: c BAD …
         C: d ESEARCH IN (personal)
         S: d BAD …
         C: e ESEARCH IN (personal) CHARSET KOI8-R ALL
         S: e NO [BADCHARSET…
         C: f NOTIFY SET (subtree-one a (MailboxName))
         S: f BAD …",
    )
    .await;
}

#[tokio::test]
async fn rfc7377_2_2_the_saved_result_belongs_to_the_selected_mailbox() {
    let too_long = "x".repeat(mail_message::limits::SEARCH_KEY_BYTES_MAX + 1);
    let script = format!(
        r#"C: a ESEARCH RETURN (SAVE) ALL
           S: a OK …
           C: b ESEARCH IN (selected mailboxes a) RETURN (SAVE) DRAFT
           S: b BAD …
           C: c ESEARCH IN (mailboxes Junk) RETURN (SAVE) CHARSET KOI8-R ALL
           S: c BAD …
           C: d ESEARCH IN (personal) $
           S: * ESEARCH (TAG "d" MAILBOX Junk UIDVALIDITY …) UID ALL 1
           S: d OK …
           C: e ESEARCH IN (selected) RETURN (SAVE COUNT) $
           S: * ESEARCH (TAG "e" MAILBOX Junk UIDVALIDITY …) UID COUNT 1
           S: e OK …
           C: f ESEARCH RETURN (SAVE) TEXT {too_long}
           S: f NO [LIMIT] …
           C: g SEARCH $
           S: * SEARCH"#
    );
    transcript(&["SELECT Junk"], &script).await;
}

#[tokio::test]
async fn selected_mailbox_is_searched_as_the_client_knows_it() {
    let script = r#"2C: a MOVE 1 Trash
        2S# 3
        C: a ESEARCH IN (inboxes) 2
        S: * ESEARCH (TAG "a" MAILBOX INBOX UIDVALIDITY …) UID ALL 2"#;
    Fixture::new().await.run(&["SELECT INBOX"], script).await;
}

#[tokio::test]
async fn recent_is_not_claimed_and_imap4rev2_does_not_see_it() {
    transcript(
        &["ESEARCH IN (personal) ALL"],
        r#"C: a ESEARCH IN (mailboxes a/b) RECENT
           S: * ESEARCH (TAG "a" MAILBOX a/b UIDVALIDITY …) UID ALL 1
           S: a OK …
           C: b ENABLE IMAP4rev2
           S# 2
           C: c ESEARCH IN (mailboxes a/b) RECENT
           S: c OK …"#,
    )
    .await;
}

#[tokio::test]
async fn hidden_restored_folders_are_searched_only_if_named() {
    let mut fixture = Fixture::new().await;
    fixture.restore_inbox(false).await;
    for (sources, names) in [
        ("personal inboxes subscribed", "INBOX"),
        ("subtree Restored", "Restored/INBOX"),
        ("subtree-one Restored", "Restored/INBOX"),
        ("mailboxes Restored/INBOX", "Restored/INBOX"),
    ] {
        let found = mailboxes_found(&mut fixture.one, &format!("IN ({sources}) ALL")).await;
        assert_eq!(found, names, "{sources}");
    }
    fixture.restore_inbox(true).await;
    let found = mailboxes_found(&mut fixture.one, "IN (personal) ALL").await;
    assert_eq!(found, "INBOX Restored/INBOX");
}

#[tokio::test]
async fn empty_folders_are_not_opened() {
    let (_nodes, cluster, _account, mut client) = client_at_highest_level().await;
    let folders = 20;
    for number in 0..folders {
        client.command(&format!("CREATE {number}/empty")).await;
    }
    let before = cluster.groups.total().queries;
    assert_eq!(mailboxes_found(&mut client, "IN (personal) ALL").await, "");
    assert!(cluster.groups.total().queries - before < folders);
}

#[tokio::test]
async fn results_are_sent_at_once_and_deleted_folders_are_skipped() {
    let ((_node, front_node), _cluster, account, mut client) = client_at_highest_level().await;
    fill(&mut client).await;
    let mut other = Client::logged_in(&front_node.services).await;
    let permits = take_permits(&front_node.services, &account).await;
    tokio::time::pause();
    let script = r#"C: a ESEARCH IN (mailboxes INBOX subtree (a d)) UID 1:2 OR FLAGGED BODY word
        S: * ESEARCH (TAG "a" MAILBOX INBOX UIDVALIDITY …) UID ALL 2
        S: * OK waiting for other commands"#;
    client.run(script).await;
    tokio::time::resume();
    // The search has opened `a`, but not yet `a/b/c`.
    let script = "2C: a DELETE a\n2S: a OK …\n2C: b DELETE a/b/c\n2S: b OK …";
    run(&mut [&mut client, &mut other], script).await;
    drop(permits);
    let script = r#"S: * OK still searching
        S: * ESEARCH (TAG "a" MAILBOX a/b UIDVALIDITY …) UID ALL 1
        S: * ESEARCH (TAG "a" MAILBOX d/e UIDVALIDITY …) UID ALL 1
        S: a OK …"#;
    client.run(script).await;
}

#[tokio::test]
async fn all_folders_share_one_timeout() {
    let ((_node, front_node), _cluster, account, mut client) = client_at_highest_level().await;
    fill(&mut client).await;
    let limiter = &front_node.services.budgets.heavy_commands;
    let mut permits = take_permits(&front_node.services, &account).await;
    tokio::time::pause();
    client.run("C: a ESEARCH IN (subtree a) BODY word").await;
    // Each of the three folders waits for a little more than a third of the timeout.
    for _ in 0..3 {
        tokio::time::sleep(SEARCH_TIMEOUT / 3 + Duration::from_secs(10)).await;
        permits.pop();
        permits.push(limiter.acquire(account.id()).await);
    }
    tokio::time::resume();
    let mut responses = 0;
    let reply = loop {
        let line = client.line().await.unwrap();
        responses += usize::from(line.starts_with("* ESEARCH "));
        if line.starts_with("a ") {
            break line;
        }
    };
    assert!(reply.starts_with("a NO [LIMIT] the search takes too long"), "{reply}");
    assert_eq!(responses, 2);
}

#[tokio::test]
async fn stopping_node_cancels_the_search() {
    let (node, mut client) = node_and_client().await;
    client.append(r"INBOX (\Flagged)", MESSAGE).await;
    client.append("Sent", MESSAGE).await;
    let _permits = take_permits(&node.services, &account(&node).await).await;
    let script = "C: a ESEARCH IN (personal) OR FLAGGED BODY word\nS: * ESEARCH …";
    client.run(script).await;
    node.stop.send_replace(true);
    let script = "S: * BYE [UNAVAILABLE] the server shuts down\nS! closed";
    client.run(script).await;
}

#[tokio::test]
async fn p3_damaged_message_is_reported_with_its_uid_in_its_own_mailbox() {
    let faulty = faulty_node(1).await;
    let mut client = Client::selected(&faulty.services).await;
    let large = format!("Subject: x\r\n\r\n{}\r\n", "b".repeat(2 * PIECE_BYTES));
    for message in [MESSAGE, large.as_bytes(), MESSAGE] {
        client.append("INBOX", message).await;
    }
    for command in ["NOOP", "MOVE 1 Archive", "SELECT Archive"] {
        client.command(command).await;
    }
    faulty.damage(&account(&faulty.node).await, uid(2), 1).await;
    let script = r#"C: a ESEARCH IN (personal) BODY word
        S: * ESEARCH (TAG "a" MAILBOX Archive UIDVALIDITY …) UID ALL 1
        S: * NO [CORRUPTION] the message with UID 2 is damaged and cannot be read
        S: * ESEARCH (TAG "a" MAILBOX INBOX UIDVALIDITY …) UID ALL 3
        S: a OK …"#;
    client.run(script).await;
}
