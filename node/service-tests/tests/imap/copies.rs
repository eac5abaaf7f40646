//! A client caches a mailbox as in RFC 7162, section 6. It disconnects at any point and reconnects at the other node.

use std::collections::BTreeMap;

use mail_model::MailboxId;
use mailstore::front::Freshness;
use mailstore::testing::incompressible_bytes;

use super::condstore::Fixture;

#[derive(Default)]
struct LocalCopy {
    flags: BTreeMap<u32, String>,
    modseq: u64,
}

fn between<'a>(line: &'a str, before: &str, after: char) -> Option<&'a str> {
    line.split_once(before)?.1.split(after).next()
}

impl LocalCopy {
    fn apply_response(&mut self, answer: &[String]) {
        let number = |text: &str| text.parse::<u32>().unwrap();
        let mut reported_modseq = None;
        for line in answer {
            if line.starts_with("* VANISHED") {
                for range in line.rsplit(' ').next().unwrap().split(',') {
                    let (first, last) = range.split_once(':').unwrap_or((range, range));
                    self.flags
                        .retain(|uid, _| !(number(first)..=number(last)).contains(uid));
                }
            }
            if let (Some(uid), Some(flags)) = (between(line, "(UID ", ' '), between(line, "FLAGS (", ')')) {
                self.flags.insert(number(uid), flags.to_owned());
            }
            self.modseq = self
                .modseq
                .max(between(line, " MODSEQ (", ')').map_or(0, number).into());
            reported_modseq = between(line, "[HIGHESTMODSEQ ", ']').map(number).or(reported_modseq);
        }
        self.modseq = reported_modseq.map_or(self.modseq, u64::from);
    }
}

/// A command about the message with this sequence number, which the mailbox may lack.
fn command(kind: u8, message: u8, modseq: u64) -> String {
    match kind % 9 {
        0 | 1 => format!(r"STORE {message} +FLAGS.SILENT (\Seen)"),
        2 => format!(r"STORE {message} FLAGS (\Deleted word{kind})"),
        3 => format!(r"UID STORE {message} (UNCHANGEDSINCE {modseq}) FLAGS (\Flagged)"),
        4 | 5 => format!("FETCH {message} (UID FLAGS MODSEQ)"),
        6 => format!("MOVE {message} Trash"),
        7 => "EXPUNGE".to_owned(),
        _ => "NOOP".to_owned(),
    }
}

#[tokio::test]
async fn client_cache_is_correct_after_every_reconnect() {
    let mut fixture = Fixture::new().await;
    fixture.cluster.fill(&fixture.account, MailboxId(1), 200, 1);
    fixture.two.command("SELECT INBOX").await;
    for client in [&mut fixture.one, &mut fixture.two] {
        client.command("ENABLE QRESYNC").await;
    }
    let inbox = fixture.account.mailbox(MailboxId(1), Freshness::Latest).await.unwrap();
    let (mut caching_client, mut other_client) = (fixture.one, fixture.two);
    let mut copy = LocalCopy::default();
    for (round, random_bytes) in incompressible_bytes(100 * 15).chunks(15).enumerate() {
        let select = format!("SELECT INBOX (QRESYNC ({} {}))", inbox.info.uid_validity, copy.modseq);
        copy.apply_response(&caching_client.command(&select).await);
        let mut expected = LocalCopy::default();
        expected.apply_response(&caching_client.command("UID FETCH 1:* FLAGS").await);
        assert_eq!(copy.flags, expected.flags, "visit {round}");
        for &[client_choice, kind, message] in random_bytes.as_chunks::<3>().0 {
            let command = command(kind, 1 + message % 6, copy.modseq);
            if client_choice.is_multiple_of(2) {
                copy.apply_response(&caching_client.answer(&command).await);
            } else {
                other_client.answer(&command).await;
            }
        }
        std::mem::swap(&mut caching_client, &mut other_client);
    }
}
