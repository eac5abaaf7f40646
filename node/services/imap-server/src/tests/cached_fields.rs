//! Cached header fields give the same responses as the bodies, byte for byte.

use mail_model::MailboxName;
use mailstore::front::Freshness;
use mailstore::limits::FIELD_CACHE_MESSAGE_BYTES_MAX;
use node_testing::faults::{Fault, faulty_node};
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use super::harness::{Client, account, node_and_client};
use super::utf8::{deliver, raise_level};

const TO_FIELD_ITEM: &str = "BODY.PEEK[HEADER.FIELDS (To)]";

const ITEMS: &[&str] = &[
    "BODY.PEEK[HEADER.FIELDS (To)]<2.5>",
    "BODY.PEEK[HEADER.FIELDS (To)]<900.5>",
    TO_FIELD_ITEM,
    "BODY.PEEK[HEADER.FIELDS (T o)]",
    "BODY.PEEK[HEADER.FIELDS.NOT (To)]",
    "UID RFC822.SIZE BODY.PEEK[HEADER.FIELDS (From To Cc Subject Date Message-ID References Content-Type)] FLAGS",
    "INTERNALDATE ENVELOPE BODY.PEEK[HEADER.FIELDS (return-path received subject)] BODYSTRUCTURE",
];

fn odd_message(rng: &mut SmallRng) -> Vec<u8> {
    let lines =
        b"To: a@b|to :|To|Subject: \xFF\xC3| folded|\tTo: c|no field|:|--b||Content-Type: multipart/mixed; boundary=b";
    let lines: Vec<&[u8]> = lines.split(|byte| *byte == b'|').collect();
    let mut message = Vec::new();
    while message.is_empty() || rng.random_range(0..8) > 0 {
        message.extend_from_slice(lines[rng.random_range(0..lines.len())]);
        message.extend_from_slice(["\r\n", "\r\n", "\n", "\r", ""][rng.random_range(0..5)].as_bytes());
    }
    message
}

async fn fetch_all(client: &mut Client, items: &str) -> String {
    client.escaped_answer(&format!("FETCH 1:* ({items})")).await
}

/// Fetches `items` uncached: a second section makes the node read the bodies and cache nothing.
async fn fetch_uncached(client: &mut Client, items: &str) -> String {
    let answer = fetch_all(client, &format!("{items} BODY.PEEK[99.99]")).await;
    assert!(answer.contains("tag OK"), "{answer}");
    answer.replace(" BODY[99.99] NIL", "")
}

#[tokio::test]
async fn a_second_fetch_reads_no_body_and_gives_the_same_bytes() {
    let faulty = faulty_node(1).await;
    raise_level(&faulty.node).await;
    for from in ["<ann@a.example>", "<jörg@a.example> SMTPUTF8"] {
        deliver(&faulty.node, from, "To: Jörg <j@b>\r\nSubject: Grüße\r\n\r\ntext\r\n").await;
    }
    let mut ascii_client = Client::selected(&faulty.services).await;
    let mut rng = SmallRng::seed_from_u64(1);
    let mut messages: Vec<Vec<u8>> = (0..60).map(|_| odd_message(&mut rng)).collect();
    messages.push(format!("To: two@pieces\r\n\r\n{}", "x".repeat(300_000)).into_bytes());
    for message in messages {
        assert!(ascii_client.append("INBOX", &message).await.starts_with("tag OK"));
    }
    let mut utf8_client = Client::logged_in(&faulty.services).await;
    utf8_client.command("ENABLE UTF8=ACCEPT").await;
    for (mut client, downgrades) in [(ascii_client, true), (utf8_client, false)] {
        client.command("SELECT INBOX").await;
        for items in ITEMS {
            let expected = fetch_uncached(&mut client, items).await;
            assert_eq!(expected.contains("[DOWNGRADED 2]"), downgrades);
            client.command(&format!("FETCH 1,3,5,30:50 ({items})")).await;
            assert_eq!(fetch_all(&mut client, items).await, expected, "with gaps");
            faulty.groups.set_all(Fault::BlobsDamaged { good_reads: 0 });
            assert_eq!(fetch_all(&mut client, items).await, expected, "all kept");
            faulty.groups.clear_faults();
        }
    }
}

#[tokio::test]
async fn long_fields_nested_messages_and_seen_work_with_cached_fields() {
    let (_node, mut client) = node_and_client().await;
    for to in ["a".to_owned(), "b".repeat(FIELD_CACHE_MESSAGE_BYTES_MAX)] {
        let message = format!("To: {to}\r\nContent-Type: message/rfc822\r\n\r\nTo: inner\r\n\r\n");
        client.append("INBOX", message.as_bytes()).await;
    }
    client.command("NOOP").await;
    for items in [TO_FIELD_ITEM, TO_FIELD_ITEM, "BODY.PEEK[1.HEADER.FIELDS (To)]"] {
        assert_eq!(
            fetch_all(&mut client, items).await,
            fetch_uncached(&mut client, items).await
        );
    }
    client.command("FETCH 1 BODY[HEADER.FIELDS (To)]").await;
    assert_eq!(client.command("SEARCH SEEN").await[0], "* SEARCH 1");
}

#[tokio::test]
async fn p3_fields_that_fail_their_check_are_read_again_and_replaced() {
    let (node, mut client) = node_and_client().await;
    for to in ["a", "b", "c"] {
        client.append("INBOX", format!("To: {to}\r\n\r\n").as_bytes()).await;
    }
    client.command("NOOP").await;
    let expected = fetch_all(&mut client, TO_FIELD_ITEM).await;

    let account = account(&node).await;
    let inbox = account.mailbox(MailboxName::inbox(), Freshness::Latest).await.unwrap();
    let uids = [mailstore::testing::uid(2)];
    let second = account
        .summaries(inbox.info.id, &uids, false)
        .await
        .unwrap()
        .0
        .remove(0);
    let mut other = second.clone();
    other.hot.body.0 += 1;
    let list = account.field_list(inbox.info.id, b"\0\x01To:");
    list.insert(&other, b"To: wrong\r\n\r\n");

    assert_eq!(fetch_all(&mut client, TO_FIELD_ITEM).await, expected);
    assert_eq!(
        list.get_leading(uids.into_iter())[0].verified_bytes(&second),
        Some(&b"To: b\r\n\r\n"[..])
    );
}

#[tokio::test]
async fn cached_keys_give_same_sort_and_thread_with_gaps_and_changes() {
    let (_node, mut client) = node_and_client().await;
    let message = |number: u32| {
        let (day, topic, parent) = (number * 11 % 28 + 1, number % 7, number / 3);
        format!(
            "Date: {day} Jan 2020 00:00 +0000\r\nSubject: {topic}\r\nMessage-ID: <{number}@a>\r\nReferences: <{parent}@a>\r\n\r\n"
        )
    };
    for number in 1..=60 {
        client.append("INBOX", message(number).as_bytes()).await;
    }
    client.command("NOOP").await;
    let commands = [
        "SORT (DATE)",
        "SORT (REVERSE DATE)",
        "SORT (SUBJECT)",
        "THREAD REFERENCES",
        "THREAD ORDEREDSUBJECT",
    ];
    for command in commands {
        client.command(&format!("{command} UTF-8 1,3,20:45")).await;
    }
    for change in [
        "STORE 30 +FLAGS (\\Deleted)",
        "EXPUNGE",
        "CREATE Fresh",
        "COPY 1:* Fresh",
    ] {
        client.command(change).await;
    }
    let mut answers = Vec::new();
    for mailbox in ["Fresh", "INBOX", "INBOX"] {
        client.command(&format!("SELECT {mailbox}")).await;
        for command in commands {
            answers.push(client.command(&format!("{command} UTF-8 ALL")).await.remove(0));
        }
    }
    let (fresh, cached) = answers.split_at(commands.len());
    assert_eq!(cached, [fresh, fresh].concat());
    assert!(fresh.windows(2).all(|pair| pair[0] != pair[1]), "{fresh:?}");
}

#[tokio::test]
async fn p3_sort_uses_a_cached_key_only_for_its_own_message() {
    let (node, mut client) = node_and_client().await;
    for subject in ["a", "b"] {
        client
            .append("INBOX", format!("Subject: {subject}\r\n\r\n").as_bytes())
            .await;
    }
    client.command("NOOP").await;
    assert_eq!(client.command("SORT (SUBJECT) UTF-8 ALL").await[0], "* SORT 1 2");

    let account = account(&node).await;
    let inbox = account.mailbox(MailboxName::inbox(), Freshness::Latest).await.unwrap();
    let found = account
        .summaries(inbox.info.id, &[mailstore::testing::uid(1)], false)
        .await;
    let mut first = found.unwrap().0.remove(0);
    let list = account.field_list(inbox.info.id, b"SORT [SortCriterion { key: Subject, reverse: false }]");
    for answer in ["* SORT 2 1", "* SORT 1 2"] {
        list.insert(&first, b"Z\0");
        assert_eq!(client.command("SORT (SUBJECT) UTF-8 ALL").await[0], answer);
        first.hot.body.0 += 1;
    }
}
