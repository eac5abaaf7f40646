//! What a client is told when the store fails.

use futures::StreamExt;
use node_testing::faults::{Fault, with_faults};
use node_testing::node_at_jmap_level;

use super::*;

#[tokio::test]
async fn below_its_level_carddav_names_the_upgrade() {
    let node = node_at_jmap_level(1).await;
    let client = Client::new(&node.services, "user1").await;
    client.propfind("/dav/", "0", "").await.assert(503, "upgrade");
}

#[tokio::test]
async fn only_a_change_without_effect_is_refused_as_temporary() {
    let faulty = with_faults(node_at_contacts_level(1).await);
    let client = Client::new(&faulty.services, "user1").await;
    for (fault, status, part, afterwards) in [
        (Fault::NotDone, 503, "not available", 404),
        (Fault::NoSpace, 507, "full", 404),
        (Fault::LostAnswer, 500, "may have taken effect", 200),
    ] {
        faulty.groups.set_all(fault);
        client
            .send("PUT", "contacts/a", &[], card("a", ""))
            .await
            .assert(status, part);
        faulty.groups.clear_faults();
        client.get("contacts/a").await.assert(afterwards, "");
    }
    faulty.groups.set_all(Fault::NoLeader);
    client.get("contacts/a").await.assert(503, "");
}

#[tokio::test]
async fn list_that_fails_has_no_end_and_no_token() {
    let faulty = with_faults(node_at_contacts_level(1).await);
    let client = Client::new(&faulty.services, "user1").await;
    client
        .fill(
            CollectionId::default(),
            2,
            &format!("NOTE:{}\r\n", "x".repeat(600 << 10)),
        )
        .await;
    let body = document("sync-collection", "<prop><c:address-data/></prop>");
    let Body::Chunks(chunks) = client.begin("REPORT", BOOK, &[], body).await.body else {
        panic!("the list is not streamed");
    };
    faulty.groups.set_all(Fault::Unreadable);
    let chunks: Vec<_> = chunks.collect().await;
    assert!(matches!(&chunks[..], [Ok(first), Err(_)] if first.ends_with(b"</d:response>")));
}
