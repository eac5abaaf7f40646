//! CONDSTORE (RFC 7162, section 3.1), with two clients at different nodes.

use mail_model::{Level, MailboxId};
use mailstore::Account;
use mailstore::testing::{Cluster, Fault};
use node_testing::{OtherNode, TestNode};

use super::harness::{Client, client_at_highest_level, run};

/// An INBOX whose UIDs 1 to 4 have MODSEQ 2 to 5 and are not recent, and a logged-in client at each of two nodes.
pub(super) struct Fixture {
    _nodes: (TestNode, OtherNode, OtherNode),
    pub(super) cluster: Cluster,
    pub(super) account: Account,
    pub(super) one: Client,
    pub(super) two: Client,
}

impl Fixture {
    /// The second client has selected the INBOX.
    pub(super) async fn new() -> Self {
        let ((node, front_node), cluster, account, one) = client_at_highest_level().await;
        for _ in 0..4 {
            cluster.fill(&account, MailboxId(1), 1, 10);
        }
        let other = OtherNode::with_group_client(&node, cluster.groups.clone());
        let mut two = Client::selected(&other.services).await;
        two.command("SELECT INBOX").await;
        let _nodes = (node, front_node, other);
        Self {
            _nodes,
            cluster,
            account,
            one,
            two,
        }
    }

    /// The first client runs `setup_commands`, and then both clients follow a transcript.
    pub(super) async fn run(&mut self, setup_commands: &[&str], script: &str) {
        for command in setup_commands {
            self.one.command(command).await;
        }
        run(&mut [&mut self.one, &mut self.two], script).await;
    }
}

#[tokio::test]
async fn rfc7162_is_offered_once_the_group_has_the_level() {
    let mut fixture = Fixture::new().await;
    fixture.cluster.set_level(fixture.account.group(), Level::OUTBOUND_MAIL);
    assert!(!fixture.one.command("CAPABILITY").await[0].contains("CONDSTORE"));
    let script = r"C: a ENABLE CONDSTORE QRESYNC
        S: * ENABLED
        S: a OK …
        C: b STORE 1 (UNCHANGEDSINCE 9) +FLAGS (\Seen)
        S: b BAD CONDSTORE needs an upgrade of the server
        C: c SELECT INBOX (QRESYNC (1 1))
        S: c BAD …";
    fixture.run(&["SELECT INBOX"], script).await;
    fixture.cluster.set_level(fixture.account.group(), Level::SCREENING);
    assert!(fixture.one.command("CAPABILITY").await[0].ends_with(" CONDSTORE QRESYNC"));
}

#[tokio::test]
async fn rfc7162_3_1_condstore_is_enabled_only_by_first_use() {
    let script = r"C: a STORE 1 +FLAGS (\Seen)
        S: * 1 FETCH (FLAGS (\Seen))
        S: a OK stored
        C: b FETCH 1:2 MODSEQ
        S: * OK [HIGHESTMODSEQ 6] …
        S: * 1 FETCH (MODSEQ (6))
        S: * 2 FETCH (MODSEQ (3))
        S: b OK that is all
        C: c STORE 1:2 +FLAGS (\Seen)
        S: * 2 FETCH (UID 2 FLAGS (\Seen) MODSEQ (7))
        S: * 1 FETCH (UID 1 FLAGS (\Seen) MODSEQ (6))
        S: c OK stored
        C: d STORE 2:3 +FLAGS.SILENT (\Seen)
        S: * 3 FETCH (UID 3 FLAGS (\Seen) MODSEQ (8))
        S: d OK stored
        C: e FETCH 4 BODY[]<0.1>
        S: * 4 FETCH (BODY[]<0> {1}
        S: x)
        S: * 4 FETCH (UID 4 FLAGS (\Seen) MODSEQ (9))
        S: e OK …
        C: f IDLE
        S: + idling
        2C: g UID STORE 1 FLAGS.SILENT (\Draft)
        S: * 1 FETCH (UID 1 FLAGS (\Draft) MODSEQ (10))";
    Fixture::new().await.run(&["SELECT INBOX"], script).await;
}

#[tokio::test]
async fn rfc7162_3_1_2_and_3_1_7_select_and_status_return_highestmodseq() {
    let script = r"C: a EXAMINE INBOX (CONDSTORE)
        S# 8
        S: * OK [HIGHESTMODSEQ 5] …
        S: a OK [READ-ONLY] …
        C: b SELECT Sent
        S: * OK [CLOSED] …
        S# 7
        S: * OK [HIGHESTMODSEQ 1] …
        S: b OK [READ-WRITE] …
        C: c STATUS INBOX (HIGHESTMODSEQ)
        S: * STATUS INBOX (HIGHESTMODSEQ 5)
        S: c OK …
        C: d SELECT INBOX ()
        S: d BAD …
        C: e SELECT INBOX (ANNOTATE)
        S: e BAD expected one of CONDSTORE, QRESYNC …";
    Fixture::new().await.run(&[], script).await;
}

#[tokio::test]
async fn rfc7162_3_1_2_plain_select_returns_highestmodseq_without_enabling() {
    let script = r"C: a SELECT INBOX
        S# 8
        S: * OK [HIGHESTMODSEQ 5] …
        S: a OK [READ-WRITE] …
        C: b STORE 1 +FLAGS (\Draft)
        S: * 1 FETCH (FLAGS (\Draft))
        S: b OK …";
    Fixture::new().await.run(&[], script).await;
}

#[tokio::test]
async fn rfc7162_3_1_3_the_group_decides_a_conditional_store() {
    let script = r"2C: a STORE 3 +FLAGS.SILENT (\Flagged)
        2S: a OK …
        C: b STORE 2:3 (UNCHANGEDSINCE 4) +FLAGS.SILENT (\Seen)
        S: * 2 FETCH (UID 2 FLAGS (\Seen) MODSEQ (7))
        S: * 3 FETCH (UID 3 FLAGS (\Flagged) MODSEQ (6))
        S: b OK [MODIFIED 3] …
        C: c UID STORE 1:* (UNCHANGEDSINCE 0) FLAGS ()
        S# 4
        S: c OK [MODIFIED 1:4] …
        C: d UID STORE 2 (UNCHANGEDSINCE 7) +FLAGS.SILENT (\Seen)
        S: * 2 FETCH (UID 2 FLAGS (\Seen) MODSEQ (7))
        S: d OK stored
        C: e STORE 1 (UNCHANGEDSINCE 9223372036854775808) FLAGS ()
        S: e BAD …
        C: f STORE 1 (UNCHANGEDSINCE 1 UNCHANGEDSINCE 2) FLAGS ()
        S: f BAD …";
    Fixture::new().await.run(&["SELECT INBOX (CONDSTORE)"], script).await;
}

#[tokio::test]
async fn rfc7162_3_1_3_only_one_of_two_racing_conditional_stores_succeeds() {
    let mut fixture = Fixture::new().await;
    fixture.one.command("SELECT INBOX").await;
    let claim = "UID STORE 1 (UNCHANGEDSINCE 2) +FLAGS ($Claimed)";
    let (one, two) = tokio::join!(fixture.one.command(claim), fixture.two.command(claim));
    let lost = one
        .iter()
        .chain(&two)
        .filter(|line| line.starts_with("tag OK [MODIFIED 1]"));
    assert_eq!(lost.count(), 1, "{one:?} {two:?}");
}

#[tokio::test]
async fn rfc7162_3_1_3_store_not_accepted_by_the_group_fails() {
    let mut fixture = Fixture::new().await;
    fixture.one.command("SELECT INBOX (CONDSTORE)").await;
    fixture
        .cluster
        .groups
        .queue_faults(fixture.account.group(), [Some(Fault::NotDone)]);
    fixture
        .run(
            &[],
            "C: a STORE 1 (UNCHANGEDSINCE 2) FLAGS (a)\nS: a NO [UNAVAILABLE] …",
        )
        .await;
}

#[tokio::test]
async fn rfc7162_3_1_4_changedsince_omits_unchanged_messages() {
    let script = r"C: a UID FETCH 2:* FLAGS (CHANGEDSINCE 4)
        S: * 4 FETCH (UID 4 FLAGS () MODSEQ (5))
        S: a OK …
        C: b FETCH 1:* FLAGS (CHANGEDSINCE 6)
        S: b OK …
        C: c FETCH 1:2 UID (CHANGEDSINCE 0)
        S: * 1 FETCH (UID 1 MODSEQ (6))
        S: * 2 FETCH (UID 2 MODSEQ (3))
        S: c OK …
        C: d FETCH 1 UID (CHANGEDSINCE)
        S: d BAD …
        C: e FETCH 1 UID (CHANGEDSINCE 1 CHANGEDSINCE 2)
        S: e BAD …";
    let setup_commands = ["SELECT INBOX (CONDSTORE)", r"STORE 1 FLAGS (\Seen)"];
    Fixture::new().await.run(&setup_commands, script).await;
}

#[tokio::test]
async fn modseq_is_never_newer_than_the_flags_sent_with_it() {
    let script = r"2C: a STORE 1 +FLAGS.SILENT (\Flagged)
        2S: a OK …
        C: b STATUS Sent (MESSAGES)
        S# 2
        C: c FETCH 1 (FLAGS MODSEQ)
        S: * 1 FETCH (FLAGS () MODSEQ (5))
        S: * 1 FETCH (UID 1 FLAGS (\Flagged) MODSEQ (6))
        S: c OK …";
    Fixture::new().await.run(&["SELECT INBOX (CONDSTORE)"], script).await;
}

#[tokio::test]
async fn rfc7162_3_1_5_search_returns_highest_modseq_of_its_results() {
    let script = r#"C: a SEARCH MODSEQ "/flags/\\draft" all 3 1:3
        S: * SEARCH 2 3 (MODSEQ 4)
        S: a OK …
        C: b SEARCH MODSEQ 6
        S: * SEARCH
        S: b OK …
        C: c SEARCH RETURN (MIN) MODSEQ 3
        S: * ESEARCH (TAG "c") MIN 2 MODSEQ 3
        S: c OK …
        C: d SORT (REVERSE SIZE) UTF-8 NOT MODSEQ 4
        S: * SORT 1 2 (MODSEQ 3)
        S: d OK …
        C: e SEARCH MODSEQ "/flags/a" mine 3
        S: e BAD …"#;
    Fixture::new().await.run(&["SELECT INBOX (CONDSTORE)"], script).await;
}
