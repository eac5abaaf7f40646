//! The check finds a damaged body for as long as anything of the account holds it.

use std::time::Duration;

use mail_model::LogIndex;
use mailstore::Account;
use mailstore::front::{DeletedFilter, Retained};
use mailstore::limits::{DELETIONS_PER_PAGE, EXPUNGED_BODY_RETENTION_MS};
use mailstore::query::BodyHolder;
use mailstore::state::INBOX;
use mailstore::testing::{ANN, Cluster, ONE, TRASH, uid};
use replication::testing::Fault;
use tokio::time::Instant;

use super::full_accounts::expunge;

/// What holds each damaged body: a folder for deleted mail.
async fn unreadable(ann: &Account) -> Vec<Result<String, BodyHolder>> {
    let (mut found, mut next) = (Vec::new(), Some(Vec::new()));
    while let Some(cursor) = next {
        let step = ann.find_unreadable_retained(&cursor).await.unwrap();
        found.extend(step.bodies.into_iter().map(|(retained, _)| match retained {
            Retained::Deleted { folder, .. } => Ok(folder),
            Retained::Held(holder) => Err(holder),
        }));
        next = step.next;
    }
    found
}

#[tokio::test]
async fn a_damaged_message_is_found_until_its_body_is_released() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let first_page = DELETIONS_PER_PAGE as u32;
    cluster.fill(&ann, INBOX, DELETIONS_PER_PAGE, 1);
    for number in 1..=first_page {
        expunge(&ann, INBOX, &[uid(number)]).await;
    }
    cluster.fill(&ann, INBOX, 1, 10);
    let body = LogIndex(cluster.replica(ONE, |replica| replica.applied));
    cluster.groups.set(ONE, Fault::BlobDamaged(body));
    assert_eq!(unreadable(&ann).await, []);

    ann.move_messages(INBOX, &[uid(first_page + 1)], TRASH).await.unwrap();
    expunge(&ann, TRASH, &[uid(1)]).await;
    assert_eq!(
        unreadable(&ann).await,
        [Ok("Trash".to_owned()), Err(BodyHolder::Tombstone)]
    );
    let selection = ann.select_to_purge(&DeletedFilter::default()).await.unwrap();
    ann.purge_selection(&selection, Instant::now() + Duration::from_hours(1))
        .await;
    assert_eq!(unreadable(&ann).await, [Err(BodyHolder::Tombstone)]);
    cluster.advance_time(ONE, Duration::from_millis(EXPUNGED_BODY_RETENTION_MS));
    cluster.sweep(ONE).await;
    assert_eq!((unreadable(&ann).await, cluster.live_blobs(ONE)), (vec![], 0));
}
