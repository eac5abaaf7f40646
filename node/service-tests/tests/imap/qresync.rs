//! QRESYNC (RFC 7162, section 3.2): a client leaves, others change the mailbox at another node, and the client comes back.

use std::time::Duration;

use mail_model::MailboxId;
use mailstore::front::Freshness;
use mailstore::limits::TOMBSTONE_TTL_MS;

use super::condstore::Fixture;

impl Fixture {
    /// The other client flags UID 1 (MODSEQ 6) and expunges 2 and 4 (MODSEQ 8).
    async fn after_changes() -> Self {
        let mut fixture = Self::new().await;
        for command in [r"STORE 1 FLAGS (\Seen)", r"STORE 2,4 FLAGS (\Deleted)", "EXPUNGE"] {
            fixture.two.command(command).await;
        }
        fixture.one.command("ENABLE QRESYNC").await;
        fixture
    }

    /// The message updates that SELECT sends to a client whose QRESYNC state is `client_state`.
    async fn resync(&mut self, client_state: &str) -> Vec<String> {
        let inbox = self.account.mailbox(MailboxId(1), Freshness::Latest).await.unwrap();
        let select = format!("SELECT INBOX (QRESYNC ({} {client_state}))", inbox.info.uid_validity);
        let mut lines = self.one.command(&select).await;
        lines.retain(|line| line.contains("VANISHED") || line.contains("FETCH"));
        lines
    }

    async fn advance_time(&self, time: Duration) {
        let group = self.account.group();
        self.cluster.advance_time(group, time);
        // A tombstone releases its body first.
        for _ in 0..2 {
            self.cluster.sweep(group).await;
        }
    }
}

const FIRST_MESSAGE_FETCH: &str = r"* 1 FETCH (UID 1 FLAGS (\Seen) MODSEQ (6))";

#[tokio::test]
async fn rfc7162_3_2_3_qresync_must_be_enabled() {
    let script = "C: a SELECT INBOX (QRESYNC (1 1))
        S: a BAD this needs ENABLE QRESYNC first
        C: b UID FETCH 1 FLAGS (CHANGEDSINCE 1 VANISHED)
        S: b BAD this needs ENABLE QRESYNC first
        C: c ENABLE qresync
        S: * ENABLED QRESYNC
        S: * OK [HIGHESTMODSEQ 5] …
        S: c OK …";
    Fixture::new().await.run(&["SELECT INBOX"], script).await;
}

#[tokio::test]
async fn rfc7162_3_2_5_select_reports_changes_after_a_month() {
    let mut fixture = Fixture::after_changes().await;
    fixture.advance_time(Duration::from_hours(31 * 24)).await;
    assert_eq!(
        fixture.resync("5").await,
        ["* VANISHED (EARLIER) 2,4", FIRST_MESSAGE_FETCH]
    );
    assert_eq!(fixture.resync("6").await, ["* VANISHED (EARLIER) 2,4"]);
    assert_eq!(fixture.resync("5 3:* (1,3 1,3)").await, ["* VANISHED (EARLIER) 4"]);
    assert_eq!(fixture.resync("5 (1 1)").await.len(), 2);
    assert_eq!(fixture.resync("8").await, [""; 0]);
    let other_uid_validity = fixture.one.command("SELECT INBOX (QRESYNC (1 5))").await;
    assert!(
        !other_uid_validity.concat().contains("VANISHED"),
        "{other_uid_validity:?}"
    );
    for wrong in ["", "1", "0 5", "1 5 $", "1 5 1 (1)"] {
        let answer = fixture.one.answer(&format!("SELECT INBOX (QRESYNC ({wrong}))")).await;
        assert!(answer[0].starts_with("tag BAD"), "{wrong}: {answer:?}");
    }
}

#[tokio::test]
async fn rfc7162_3_2_5_client_older_than_tombstones_gets_full_resync() {
    let mut fixture = Fixture::after_changes().await;
    fixture.advance_time(Duration::from_millis(TOMBSTONE_TTL_MS + 1)).await;
    let third = "* 2 FETCH (UID 3 FLAGS () MODSEQ (4))";
    assert_eq!(
        fixture.resync("7").await,
        ["* VANISHED (EARLIER) 2,4", FIRST_MESSAGE_FETCH, third]
    );
    assert_eq!(fixture.resync("7 3:9").await, ["* VANISHED (EARLIER) 4", third]);
    assert_eq!(fixture.resync("8").await, [""; 0]);
}

#[tokio::test]
async fn rfc7162_3_2_5_changes_spanning_several_pages_are_all_reported() {
    let mut fixture = Fixture::after_changes().await;
    fixture.cluster.fill(&fixture.account, MailboxId(1), 5_000, 1);
    let every_other: Vec<_> = (0..400).map(|index| (10 + 2 * index).to_string()).collect();
    fixture.two.command("NOOP").await;
    fixture
        .two
        .command(&format!("UID MOVE {} Trash", every_other.join(",")))
        .await;
    let lines = fixture.resync("8").await;
    let vanished: Vec<_> = lines
        .iter()
        .map_while(|line| line.strip_prefix("* VANISHED (EARLIER) "))
        .collect();
    assert_eq!(vanished.join(","), every_other.join(","));
    assert_eq!((vanished.len(), lines.len()), (2, 2 + 4_600));
}

#[tokio::test]
async fn rfc7162_3_2_6_fetch_reports_vanished_uids_including_the_last() {
    let script = format!(
        "C: a UID FETCH 1:* FLAGS (CHANGEDSINCE 5 VANISHED)
        S: * VANISHED (EARLIER) 2,4
        S: {FIRST_MESSAGE_FETCH}
        S: a OK …
        C: b UID FETCH 2:3 FLAGS (VANISHED CHANGEDSINCE 5)
        S: * VANISHED (EARLIER) 2
        S: b OK …
        C: c FETCH 1 FLAGS (CHANGEDSINCE 5 VANISHED)
        S: c BAD …
        C: d UID FETCH 1 FLAGS (VANISHED)
        S: d BAD VANISHED needs CHANGEDSINCE"
    );
    Fixture::after_changes().await.run(&["SELECT INBOX"], &script).await;
}

#[tokio::test]
async fn rfc7162_3_2_7_to_3_2_9_vanished_takes_the_place_of_expunge() {
    let script = r"C: a UID EXPUNGE 1:2
        S: * VANISHED 1:2
        S: a OK [HIGHESTMODSEQ 7] expunged
        C: b MOVE 2 Trash
        S: * OK [COPYUID …
        S: * VANISHED 4
        S: b OK [HIGHESTMODSEQ 8] moved
        C: c CLOSE
        S: c OK closed";
    let setup_commands = ["ENABLE QRESYNC", "SELECT INBOX", r"STORE 1:3 FLAGS (\Deleted)"];
    Fixture::new().await.run(&setup_commands, script).await;
}

#[tokio::test]
async fn rfc7162_3_2_10_highestmodseq_stays_below_a_held_back_expunge() {
    let script = r"2C: a UID MOVE 1 Trash
        2S# 3
        C: b STORE 2 FLAGS (\Seen)
        S: * 2 FETCH (UID 2 FLAGS (\Seen) MODSEQ (7))
        S: b OK [HIGHESTMODSEQ 5] stored
        C: c STORE 2 (UNCHANGEDSINCE 1) FLAGS ()
        S# 1
        S: * OK [HIGHESTMODSEQ 5] …
        S: c OK [MODIFIED 2] …
        C: d UID SEARCH 2
        S: * SEARCH 2
        S: d OK [HIGHESTMODSEQ 5] …
        C: e UID FETCH 1 FLAGS (CHANGEDSINCE 5 VANISHED)
        S: * VANISHED 1
        S: e OK that is all";
    Fixture::new()
        .await
        .run(&["ENABLE QRESYNC", "SELECT INBOX"], script)
        .await;
}
