//! Tests of the module `mailstore::front::append`.

use mail_model::{KEYWORD_BYTES_MAX, SystemFlags};
use mailstore::command::AnyCommand;
use mailstore::front::{Body, Freshness, NewMessage};
use mailstore::limits::{
    APPEND_BATCH_MESSAGES, APPEND_BYTES_IN_FLIGHT, APPENDS_IN_FLIGHT, KEYWORDS_PER_MESSAGE, THREAD_KEYS_MAX,
    UIDL_BYTES_MAX,
};
use mailstore::record::Pop3Identity;
use mailstore::testing::{ANN, Cluster, DATE, ONE, flags, incompressible_bytes, keyword, name};
use mailstore::{LimitKind, Rejection, codec};
use replication::limits::PAYLOAD_BYTES_MAX;

/// A message with the largest possible metadata, apart from its structure.
fn message_with_max_metadata(body: Body) -> NewMessage {
    let long_keyword = |at: usize| keyword(&format!("{at:0width$}", width = KEYWORD_BYTES_MAX));
    let mut all_flags = flags(SystemFlags::SEEN | SystemFlags::DRAFT, &[]);
    all_flags.keywords = (0..KEYWORDS_PER_MESSAGE).map(long_keyword).collect();
    NewMessage {
        body,
        flags: all_flags,
        date: DATE,
        pop3: Some(Pop3Identity {
            uidl: "u".repeat(UIDL_BYTES_MAX),
            order: Some(u32::MAX),
        }),
    }
}

/// A message with many references and MIME parts.
fn message_with_references(parts: usize) -> Vec<u8> {
    let references: String = (0..2 * THREAD_KEYS_MAX)
        .map(|at| format!(" <{at}@test.example>\r\n"))
        .collect();
    let part = "--b\r\nContent-Type: text/plain; name=some-name\r\n\r\n\r\n";
    let head = format!("References:{references}Content-Type: multipart/mixed; boundary=b\r\n\r\n");
    format!("{head}{}--b--\r\n", part.repeat(parts)).into_bytes()
}

#[tokio::test]
async fn multiappend_entry_size_is_bounded() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await;
    let mut appending = ann.begin_append(inbox.unwrap().info.id);
    let mut accepted_count = 0;
    let error = loop {
        let message = message_with_max_metadata(cluster.body(&[ONE], &message_with_references(500)).await);
        match appending.push(message).await {
            Ok(()) => accepted_count += 1,
            Err(error) => break error,
        }
    };
    assert_eq!(error.rejection(), Some(Rejection::Limit(LimitKind::Messages)));
    assert!(accepted_count > 5, "{accepted_count}");
    appending.continue_without_last().await.unwrap();
    let (command, _) = appending.command().unwrap();
    let sealed = codec::encode(&AnyCommand::from(command)).len();
    assert!(sealed <= PAYLOAD_BYTES_MAX, "{sealed}");
    // The estimate is close to the real size.
    assert!(sealed > PAYLOAD_BYTES_MAX / 2, "{sealed}");
}

#[tokio::test]
async fn metadata_size_estimate_is_an_upper_bound() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await;
    for parts in [0, 1, 100] {
        let mut appending = ann.begin_append(inbox.as_ref().unwrap().info.id);
        appending
            .push(message_with_max_metadata(
                cluster.body(&[ONE], &message_with_references(parts)).await,
            ))
            .await
            .unwrap();
        let (command, _) = appending.command().unwrap();
        assert_eq!(command.messages[0].thread_keys.len(), THREAD_KEYS_MAX);
        let item = codec::encode(&command.messages[0]).len();
        assert!(item <= appending.entry_bytes(), "{item} of {}", appending.entry_bytes());
    }
}

#[tokio::test]
async fn uploads_in_flight_are_bounded() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await;
    let inbox = inbox.unwrap().info.id;
    for (len, concurrent_uploads) in [(200_000, 3), (10, 1 + APPEND_BATCH_MESSAGES)] {
        let mut appending = ann.begin_append(inbox);
        let mut peak_uploads = 0;
        for _ in 0..2 * APPENDS_IN_FLIGHT {
            let message = NewMessage {
                body: cluster.body(&[ONE], &incompressible_bytes(len)).await,
                flags: flags(SystemFlags::NONE, &[]),
                date: DATE,
                pop3: None,
            };
            appending.push(message).await.unwrap();
            assert!(appending.bytes_in_flight() <= APPEND_BYTES_IN_FLIGHT);
            assert!(appending.messages_in_flight() <= APPENDS_IN_FLIGHT);
            assert!(appending.waiting_messages() < APPEND_BATCH_MESSAGES);
            assert!(appending.upload_tasks() <= 3, "small uploads share tasks");
            peak_uploads = peak_uploads.max(appending.messages_in_flight());
        }
        assert!(peak_uploads >= concurrent_uploads, "{peak_uploads}");
        appending.wait_for_all_uploads().await.unwrap();
        assert_eq!((appending.messages_in_flight(), appending.bytes_in_flight()), (0, 0));
        appending.abort().await;
    }
    cluster.check(ONE, &[ANN]);
}
