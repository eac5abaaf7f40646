//! HEADER.FIELDS from the index gives the same responses as from the bodies.

use indexer::Depth;
use mail_index::limits::RECORD_BYTES_MAX;
use node_testing::faults::Fault;
use rand::SeedableRng;
use rand::rngs::SmallRng;
use replication::PIECE_BYTES;

use super::fixture::Fixture;
use super::mail::odd_message;
use crate::harness::deliver;

const INDEXED_ITEMS: [&str; 7] = [
    "BODY.PEEK[HEADER.FIELDS (To)]",
    "BODY.PEEK[HEADER.FIELDS (To)]<2.5>",
    "BODY.PEEK[HEADER.FIELDS (To)]<900.5>",
    "BODY.PEEK[HEADER.FIELDS (T o)]",
    "UID RFC822.SIZE BODY.PEEK[HEADER.FIELDS (From To Cc Subject Date Message-ID References Content-Type)] FLAGS",
    "INTERNALDATE ENVELOPE BODY.PEEK[HEADER.FIELDS (return-path subject)] BODYSTRUCTURE",
    "EMAILID BODY.PEEK[HEADER.FIELDS (To)] PREVIEW BODY.PEEK[HEADER.FIELDS (Subject)]",
];

const UNINDEXED_ITEMS: [&str; 3] = [
    "BODY.PEEK[HEADER.FIELDS.NOT (To)]",
    "BODY.PEEK[HEADER.FIELDS (return-path received subject)]",
    "BODY.PEEK[HEADER.FIELDS (To)] BODY.PEEK[TEXT]<0.9>",
];

#[tokio::test]
async fn odd_headers_give_the_same_bytes_and_only_downgraded_ones_need_a_body() {
    let mut fixture = Fixture::new().await;
    for from in ["<ann@a.example>", "<jörg@a.example> SMTPUTF8"] {
        deliver(
            &fixture.faulty.node,
            from,
            "To: Jörg <j@b>\r\nSubject: Grüße\r\n\r\ntext\r\n",
        )
        .await;
    }
    let mut rng = SmallRng::seed_from_u64(1);
    for _ in 0..60 {
        fixture.append("INBOX", &odd_message(&mut rng)).await;
    }
    let two_pieces = format!("To: two@pieces\r\n\r\n{}", "x".repeat(PIECE_BYTES));
    fixture.append("INBOX", two_pieces.as_bytes()).await;
    fixture.update(Depth::Changes).await;

    for downgrades in [true, false] {
        if !downgrades {
            fixture.reconnect_with("UTF8=ACCEPT").await;
        }
        fixture.open("INBOX").await;
        for items in INDEXED_ITEMS.iter().chain(&UNINDEXED_ITEMS) {
            for set in ["1:*", "2,3,5,30:50"] {
                let response = fixture.compare(&format!("FETCH {set} ({items})")).await;
                assert_eq!(response.contains("tag OK [DOWNGRADED 2]"), downgrades, "{items}");
            }
        }
        let set = if downgrades { "1,3:*" } else { "1:*" };
        for items in INDEXED_ITEMS {
            fixture.compare_without_bodies(&format!("FETCH {set} ({items})")).await;
        }
    }
}

#[tokio::test]
async fn long_headers_and_enclosed_messages_are_read_from_the_body() {
    let mut fixture = Fixture::new().await;
    // The lengths of the headers lie on both sides of the limit.
    for len in RECORD_BYTES_MAX - 60..RECORD_BYTES_MAX - 20 {
        let message = format!(
            "To: {}\r\nContent-Type: message/rfc822\r\n\r\nTo: inner\r\n\r\n",
            "b".repeat(len)
        );
        fixture.append("INBOX", message.as_bytes()).await;
    }
    fixture.update(Depth::Changes).await;
    fixture.open("INBOX").await;
    let outer = fixture.compare("FETCH 1:* BODY.PEEK[HEADER.FIELDS (To)]").await;
    assert_eq!(outer.matches("To: bbb").count(), 40);
    let inner = fixture.compare("FETCH 1:* BODY.PEEK[1.HEADER.FIELDS (To)]").await;
    assert_eq!(inner.matches("To: inner").count(), 40);
}

#[tokio::test]
async fn a_fetch_from_the_index_sets_seen_unless_it_peeks() {
    let mut fixture = Fixture::with_messages(40).await;
    fixture.faulty.groups.set_all(Fault::BlobsDamaged { good_reads: 0 });
    let client = &mut fixture.indexed;
    client.command("SELECT INBOX").await;
    client
        .command("FETCH 1:* (BODY.PEEK[HEADER.FIELDS (To)] PREVIEW)")
        .await;
    client.command("FETCH 2:10 BODY[HEADER.FIELDS (To)]").await;
    assert_eq!(client.command("SEARCH SEEN").await[0], "* SEARCH 2 3 4 5 6 7 8 9 10");
}
