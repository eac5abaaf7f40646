//! Training of the spam filters by a user's moves and keywords.

use mail_model::{MailboxId, Uid};
use node_testing::node_with_screening;
use node_testing::training::Training;
use screening::filters::testing::{Behavior, FakeSpamd, inbound_with};
use screening::learning::limits::{ACCOUNT_TRAINING_MESSAGES_MAX, TRAINING_DELAY};
use tokio::time::Instant;

use super::harness::Client;

#[tokio::test]
async fn only_moves_and_keywords_that_contradict_the_mailbox_train_and_training_is_deferred() {
    let spamd = FakeSpamd::start(Behavior::Healthy).await;
    let node = node_with_screening(inbound_with(&[&spamd], &format!("learn_hosts = [{}]", spamd.host())), 1).await;
    let mut training = Training::new(&node.services);
    let mut client = Client::logged_in(&node.services).await;
    for mailbox in ["Spam", "Trash/Old", "\"Deleted Items\""] {
        client.command(&format!("CREATE {mailbox}")).await;
    }
    let cases = [
        ("INBOX", "MOVE * Junk", "spam"),
        ("Trash", "MOVE * Spam", "spam"),
        ("Junk", "MOVE * INBOX", "ham"),
        ("Junk", "COPY * Archive|STORE * +FLAGS (\\Deleted)|EXPUNGE", "ham"),
        ("INBOX", "COPY * Junk|STORE * +FLAGS (\\Deleted)", "spam"),
        (
            "INBOX",
            "MOVE * Junk|SELECT Junk|STORE * +FLAGS (\\Deleted)|EXPUNGE",
            "spam",
        ),
        ("INBOX", "MOVE * Junk|SELECT Junk|MOVE * INBOX", "spam ham"),
        ("Junk", "COPY * Archive", ""),
        ("Junk", "MOVE * Trash", ""),
        ("Junk", "MOVE * Trash/Old", ""),
        ("Junk", "MOVE * \"Deleted Items\"", ""),
        ("Junk", "MOVE * Spam", ""),
        ("INBOX", "MOVE * Archive", ""),
        ("INBOX", "STORE * +FLAGS ($Junk)", "spam"),
        ("Junk", "STORE * (UNCHANGEDSINCE 99999999) FLAGS ($notjunk)", "ham"),
        ("INBOX", "STORE * +FLAGS ($Junk)|MOVE * Junk", "spam"),
        ("INBOX", "STORE * +FLAGS ($Junk)|MOVE * Trash", "spam"),
        ("Junk", "MOVE * INBOX|SELECT INBOX|STORE * +FLAGS ($NotJunk)", "ham"),
        ("INBOX", "STORE * FLAGS ($Junk)|STORE * FLAGS ($NotJunk)", "spam ham"),
        ("INBOX", "STORE * +FLAGS ($NotJunk)", ""),
        ("Junk", "STORE * +FLAGS ($Junk)", ""),
        ("INBOX", "STORE * -FLAGS ($Junk)", ""),
        (
            "INBOX",
            "STORE * FLAGS ($Junk $NotJunk)|STORE * FLAGS ($Junk \\Seen)",
            "",
        ),
    ];
    for (number, (from, commands, expected)) in cases.into_iter().enumerate() {
        let (message, start) = (format!("Subject: {number}\r\n\r\ntext\r\n"), Instant::now());
        client.append(from, message.as_bytes()).await;
        for command in format!("SELECT {from}|{commands}").split('|') {
            client.command(command).await;
        }
        training.run(start + TRAINING_DELAY / 2).await;
        assert!(spamd.requests.lock().is_empty());
        training.run(Instant::now() + TRAINING_DELAY).await;
        let requests = std::mem::take(&mut *spamd.requests.lock());
        assert!(
            requests.iter().all(|question| question.ends_with(&message)),
            "{requests:?}"
        );
        let classes = requests
            .iter()
            .flat_map(|question| question.lines().find_map(|line| line.strip_prefix("Message-class: ")));
        assert_eq!(Vec::from_iter(classes).join(" "), expected, "{from}: {commands}");
    }

    training
        .history
        .counts
        .values_mut()
        .for_each(|lessons| *lessons = ACCOUNT_TRAINING_MESSAGES_MAX - 1);
    client.command("MOVE 1:* Junk").await;
    training.run(Instant::now() + TRAINING_DELAY).await;
    assert_eq!(
        spamd.requests.lock().len(),
        1,
        "the account has taught enough for today"
    );
}

#[tokio::test]
async fn training_goes_to_the_other_machines_once_even_if_the_own_filter_is_down() {
    let (dead, spamd) = (
        FakeSpamd::start(Behavior::Dead).await,
        FakeSpamd::start(Behavior::Healthy).await,
    );
    let inbound = |spamd: &FakeSpamd| inbound_with(&[spamd], &format!("learn_hosts = [{}]", spamd.host()));
    let node = node_with_screening(inbound(&dead), 1).await;
    let mut training = Training::new(&node.services);
    let mut client = Client::logged_in(&node.services).await;
    client.append("INBOX", b"Subject: offer\r\n\r\ntext\r\n").await;
    for command in ["SELECT INBOX", "STORE * +FLAGS ($Junk)", "MOVE * Junk"] {
        client.command(command).await;
    }
    training.run(Instant::now() + TRAINING_DELAY).await;
    let [call] = <[_; 1]>::try_from(training.take_forwarded()).unwrap();

    let mut other = Training::new(&node.services);
    other.trainer.screening = screening::Screening::new(Some(inbound(&spamd)), None, Default::default());
    let record = node
        .services
        .directory
        .login_record("user1", cluster_directory::Read::Fresh)
        .await;
    let record = record.unwrap().unwrap();
    assert_eq!(call.account, record.account.0);
    let account = node.services.store.account(record.account, record.group);
    for _ in 0..2 {
        let (screening, uids) = (&other.trainer.screening, call.uids.iter().copied().filter_map(Uid::new));
        screening.record_forwarded_training(&account, MailboxId(call.mailbox), call.is_spam, uids);
    }
    other.run(Instant::now()).await;
    let requests = spamd.requests.lock().clone();
    assert!(
        matches!(&requests[..], [request] if request.contains("Message-class: spam") && request.contains("offer")),
        "{requests:?}"
    );
    assert!(other.take_forwarded().is_empty());
}
