//! Uploads of large messages, and the cleanup of unfinished ones.

use std::time::Duration;

use mail_model::SystemFlags;
use mailstore::front::{ErrorClass, Freshness, NewMessage, Sweeper};
use mailstore::limits::UPLOAD_IDLE_TIMEOUT_MS;
use mailstore::testing::{ANN, Cluster, DATE, MailReplica, ONE, TWO, flags, incompressible_bytes, name};
use replication::testing::Fault;

async fn append(cluster: &Cluster, body: mailstore::front::Body) -> Result<(), mailstore::StoreError> {
    let ann = cluster.mailstore().account(ANN, ONE);
    let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    let new_message = NewMessage {
        body,
        flags: flags(SystemFlags::NONE, &[]),
        date: DATE,
        pop3: None,
    };
    ann.append(inbox, new_message).await.map(drop)
}

fn blobs(cluster: &Cluster) -> usize {
    cluster.replica(ONE, |replica| replica.live_blobs().len())
}

#[tokio::test]
async fn unfinished_upload_is_swept_after_an_idle_hour_of_log_time() {
    let (cluster, _) = Cluster::with_account(ANN).await;
    let sweeper = Sweeper::new(cluster.mailstore().clone());
    let mut writer = cluster.mailstore().body_writer([ONE]);
    for _ in 0..4 {
        writer.push(&incompressible_bytes(300_000)).await.unwrap();
        // Pieces are sent in the background: let them arrive before advancing time.
        for _ in 0..8 {
            tokio::task::yield_now().await;
        }
        cluster.advance_time(ONE, Duration::from_millis(UPLOAD_IDLE_TIMEOUT_MS / 2 + 1));
        sweeper.sweep(ONE, cluster.now_ms(ONE)).await.unwrap();
    }
    drop(writer);
    assert_ne!(blobs(&cluster), 0, "it still grew");
    cluster.check(ONE, &[ANN]);
    cluster.advance_time(ONE, Duration::from_millis(UPLOAD_IDLE_TIMEOUT_MS));
    sweeper.sweep(ONE, cluster.now_ms(ONE)).await.unwrap();
    assert_eq!(blobs(&cluster), 0);
    let remaining_rows = cluster.replica(ONE, |replica| {
        (0x09..=0x0E).map(|table| replica.count_rows(table)).sum::<usize>()
    });
    assert_eq!(remaining_rows, 0);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn swept_upload_fails_temporarily_and_stores_nothing() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let body = cluster.body(&[ONE], &incompressible_bytes(600_000)).await;
    cluster.advance_time(ONE, Duration::from_millis(UPLOAD_IDLE_TIMEOUT_MS));
    Sweeper::new(cluster.mailstore().clone())
        .sweep(ONE, cluster.now_ms(ONE))
        .await
        .unwrap();
    assert_eq!(append(&cluster, body).await.unwrap_err().class(), ErrorClass::Temporary);
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().messages, 0);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn an_aborted_upload_leaves_nothing() {
    let (cluster, _) = Cluster::with_account(ANN).await;
    let mut writer = cluster.mailstore().body_writer([ONE]);
    writer.push(&incompressible_bytes(700_000)).await.unwrap();
    writer.abort().await;
    let body = cluster.body(&[ONE], &incompressible_bytes(600_000)).await;
    body.discard().await;
    assert_eq!(blobs(&cluster), 0);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn failed_piece_upload_affects_only_its_group() {
    let cluster = Cluster::new(&[ONE, TWO]);
    cluster.mailstore().account(ANN, ONE).ensure(None).await.unwrap();
    cluster.groups.queue_faults(TWO, [None, Some(Fault::NotDone)]);
    let body = cluster.body(&[ONE, TWO], &incompressible_bytes(600_000)).await;
    append(&cluster, body).await.unwrap();
    let body = cluster.body(&[ONE, TWO], &incompressible_bytes(600_000)).await;
    assert!(body.source(TWO).is_ok());
    cluster.groups.queue_faults(ONE, [Some(Fault::NotDone)]);
    let mut writer = cluster.mailstore().body_writer([ONE]);
    let pushed = writer.push(&incompressible_bytes(600_000)).await;
    let outcome = match pushed {
        Ok(()) => writer.finish().await.map(drop),
        Err(error) => Err(error),
    };
    assert_eq!(outcome.unwrap_err().class(), ErrorClass::Temporary);
    body.discard().await;
    cluster.replica(TWO, |replica| {
        assert_eq!(replica.live_blobs().len(), 2, "those of the writer that failed")
    });
}

#[tokio::test]
async fn a_message_over_the_limit_is_refused_while_it_arrives() {
    let (cluster, _) = Cluster::with_account(ANN).await;
    let mut writer = cluster.mailstore().body_writer([]);
    let chunk = incompressible_bytes(16 << 20);
    let mut outcome = Ok(());
    for _ in 0..=16 {
        outcome = writer.push(&chunk).await;
        if outcome.is_err() {
            break;
        }
    }
    assert_eq!(outcome.unwrap_err().class(), ErrorClass::User);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn pieces_are_accepted_in_any_order_but_only_once() {
    use replication::piece::PieceSplitter;

    use mailstore::Rejection;
    use mailstore::command::UploadPiece;
    let (cluster, _) = Cluster::with_account(ANN).await;
    let mut splitter = PieceSplitter::default();
    let mut pieces = splitter.push(&incompressible_bytes(600_000)).unwrap();
    pieces.push(splitter.finish().unwrap());
    let upload = mailstore::UploadId([5; 16]);
    cluster.replica(ONE, |replica| {
        for number in [2, 0, 1] {
            let piece = &pieces[number as usize];
            let summary = piece.summary;
            let command = UploadPiece {
                upload,
                index: number,
                plain_len: summary.plain_len,
                checksum: summary.value,
            };
            replica.apply(command.clone(), Some(piece.record.clone())).unwrap();
            let duplicate_result = replica.apply(command.clone(), Some(piece.record.clone()));
            assert_eq!(duplicate_result, Err(Rejection::Malformed));
            assert_eq!(replica.apply(command, None), Err(Rejection::Malformed));
        }
        assert_eq!(replica.live_blobs().len(), 3);
    });
    cluster.check(ONE, &[ANN]);
}
