//! Folders that a restore has created next to the existing folders (incident i14).

use mail_model::GroupId;
use mailstore::front::{RestoreFilter, RestoreMode, RestoreSpace};
use mailstore::testing::name;

use super::condstore::Fixture;

struct Unlimited;

impl RestoreSpace for Unlimited {
    async fn reserve(&mut self, _: GroupId, _: u64) -> Result<(), String> {
        Ok(())
    }
}

impl Fixture {
    pub(super) async fn restore_inbox(&self, is_shown: bool) {
        let (top, retention_ms) = ("Restored".to_owned(), 1_000_000);
        let filter = RestoreFilter {
            folders: vec![name("INBOX")],
            ..RestoreFilter::default()
        };
        let (account, mode) = (
            &self.account,
            RestoreMode::Beside {
                top,
                lifetime_ms: retention_ms,
                is_visible: is_shown,
            },
        );
        let selection = account.select_to_restore(account, &filter, &mode).await.unwrap();
        account
            .restore(account, &selection, &mut Unlimited, drop)
            .await
            .unwrap();
    }

    /// How many lines of the answer name a restored folder.
    async fn count_restored_lines(&mut self, command: &str) -> usize {
        let lines = self.one.command(command).await;
        lines.iter().filter(|line| line.contains("Restored")).count()
    }
}

#[tokio::test]
async fn i14_restored_folders_are_hidden_until_shown_and_reject_new_mail() {
    let mut fixture = Fixture::new().await;
    let events = "(MessageNew MessageExpunge MailboxName)";
    fixture.one.command(&format!("NOTIFY SET (personal {events})")).await;
    fixture.restore_inbox(false).await;
    for (command, lines) in [
        ("NOOP", 0),
        ("LIST \"\" *", 0),
        ("LIST \"\" %", 0),
        ("LIST \"\" Rest*", 0),
        ("LIST \"\" %/INBOX", 0),
        ("LSUB \"\" *", 0),
        ("LIST \"\" Restored*", 2),
        ("LIST Restored/ %", 1),
        ("STATUS Restored/INBOX (MESSAGES)", 1),
        (&format!("NOTIFY SET STATUS (personal {events})"), 0),
        (&format!("NOTIFY SET STATUS (subtree Restored {events})"), 1),
        ("NOTIFY NONE", 0),
    ] {
        assert_eq!(fixture.count_restored_lines(command).await, lines, "{command}");
    }
    fixture.restore_inbox(true).await;
    for command in ["LIST \"\" *", "LSUB \"\" *"] {
        assert_eq!(fixture.count_restored_lines(command).await, 2, "{command}");
    }
    let refused = "C: a MOVE 1 Restored/INBOX\nS: a NO [CANNOT] …\nC: b CREATE Restored/New\nS: b NO [CANNOT] …";
    fixture.two.run(refused).await;
}
