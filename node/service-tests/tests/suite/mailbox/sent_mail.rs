//! The recipients that are remembered from sent mail.

use std::collections::BTreeSet;

use mail_model::{MailboxId, Uid, UidValidity};
use mailbox::recipients::sent_mail::SentMail;
use mailbox::recipients::spelling::Spelling;
use mailstore::testing::uid;

const FOLDER: MailboxId = MailboxId(3);

fn uid_validity(number: u32) -> UidValidity {
    UidValidity::new(number).unwrap()
}

/// Messages with the UIDs 1 to 8, each sent at that second to a person of that number.
fn eight_messages() -> (SentMail, Vec<Uid>) {
    let (mut sent, uids) = (SentMail::default(), Vec::from_iter((1..=8).map(uid)));
    assert_eq!(sent.retain_messages(FOLDER, uid_validity(1), &uids), uids);
    for number in 1..=8 {
        let recipient = Spelling::new("", &format!("{number}@a.test")).unwrap();
        sent.add(FOLDER, uid(number), number.into(), vec![recipient]);
    }
    (sent, uids)
}

async fn numbers(sent: &mut SentMail) -> String {
    let ranking = sent.ranking(10).await.unwrap();
    let recipients = ranking.suggest("", &BTreeSet::new(), 10).await;
    recipients.iter().map(|recipient| &recipient.email[..1]).collect()
}

#[tokio::test]
async fn only_new_messages_are_read_and_removed_ones_free_their_memory() {
    let (mut sent, _) = eight_messages();
    assert_eq!(numbers(&mut sent).await, "87654321");
    let uids = [2, 8, 9].map(uid);
    assert_eq!(sent.retain_messages(FOLDER, uid_validity(1), &uids), [uid(9)]);
    assert_eq!(numbers(&mut sent).await, "82");
    assert_eq!(sent.retain_messages(FOLDER, uid_validity(2), &uids), uids);
    assert_eq!((sent.bytes(), sent.spellings.len()), (0, 0));
}

#[tokio::test]
async fn beyond_the_bound_the_oldest_recipients_are_left_out_and_not_read_again() {
    let (mut sent, uids) = eight_messages();
    let bytes_max = sent.bytes() - 1;
    sent.shrink_to(bytes_max);
    assert!(sent.bytes() <= bytes_max);
    assert_eq!(numbers(&mut sent).await, "876543");
    assert!(sent.retain_messages(FOLDER, uid_validity(1), &uids).is_empty());
}
