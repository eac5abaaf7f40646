//! Training of the spam filters by a user's moves.

use std::collections::HashMap;

use node_testing::node_with_screening;
use screening::filters::testing::{Behavior, FakeSpamd, inbound_with};
use screening::learning::FilterTrainer;
use screening::learning::limits::{ACCOUNT_TRAINING_MESSAGES_MAX, TRAINING_DELAY};
use tokio::time::Instant;

use super::harness::Client;

#[tokio::test]
async fn only_moves_into_or_out_of_junk_train_and_training_is_deferred() {
    let spamd = FakeSpamd::start(Behavior::Healthy).await;
    let node = node_with_screening(inbound_with(&[&spamd], &format!("learn_hosts = [{}]", spamd.host())), 1).await;
    let (teacher, mut given) = (
        FilterTrainer(node.services.screening.clone(), node.services.directory.clone()),
        HashMap::new(),
    );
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
    ];
    for (number, (from, commands, expected)) in cases.into_iter().enumerate() {
        let (message, start) = (format!("Subject: {number}\r\n\r\ntext\r\n"), Instant::now());
        client.append(from, message.as_bytes()).await;
        for command in format!("SELECT {from}|{commands}").split('|') {
            client.command(command).await;
        }
        teacher.train_due_moves(start + TRAINING_DELAY / 2, &mut given).await;
        assert!(spamd.requests.lock().unwrap().is_empty());
        teacher
            .train_due_moves(Instant::now() + TRAINING_DELAY, &mut given)
            .await;
        let requests = std::mem::take(&mut *spamd.requests.lock().unwrap());
        assert!(
            requests.iter().all(|question| question.ends_with(&message)),
            "{requests:?}"
        );
        let classes = requests
            .iter()
            .flat_map(|question| question.lines().find_map(|line| line.strip_prefix("Message-class: ")));
        assert_eq!(Vec::from_iter(classes).join(" "), expected, "{from}: {commands}");
    }

    given
        .values_mut()
        .for_each(|lessons| *lessons = ACCOUNT_TRAINING_MESSAGES_MAX - 1);
    client.command("MOVE 1:* Junk").await;
    teacher
        .train_due_moves(Instant::now() + TRAINING_DELAY, &mut given)
        .await;
    assert_eq!(
        spamd.requests.lock().unwrap().len(),
        1,
        "the account has taught enough for today"
    );
}
