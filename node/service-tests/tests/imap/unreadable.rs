//! A message with a piece that no replica has: it is reported, none of its bytes are fabricated, and the session continues
//! (DESIGN P3).

use mail_model::Uid;
use node_testing::faults::{FaultyNode, faulty_node};
use replication::PIECE_BYTES;

use super::harness::{Client, account};

const WARNING: &str = "* NO [CORRUPTION] the message with UID 1 is damaged and cannot be read";
const FIRST_PART_BYTES: usize = 100_000;

/// A message of six pieces. Part 1 lies in the first piece, and part 2 extends into the last.
fn large_message() -> String {
    let (first, second) = ("a".repeat(FIRST_PART_BYTES), "b".repeat(5 * PIECE_BYTES));
    format!("Content-Type: multipart/mixed; boundary=x\r\n\r\n--x\r\n\r\n{first}\r\n--x\r\n\r\n{second}\r\n--x--\r\n")
}

/// Returns a node whose INBOX has the large message with one damaged piece, followed by a small message.
async fn with_damage_in(piece: usize) -> (FaultyNode, Client) {
    let faulty = faulty_node(1).await;
    let mut client = Client::selected(&faulty.services).await;
    client.append("INBOX", large_message().as_bytes()).await;
    client.append("INBOX", b"Subject: 2\r\n\r\nneedle\r\n").await;
    client.command("NOOP").await;
    faulty.damage(&account(&faulty.node).await, Uid::MIN, piece).await;
    (faulty, client)
}

#[tokio::test]
async fn p3_every_fetch_reports_the_damaged_message_and_sends_the_rest() {
    for piece in [0, 1, 5] {
        let (_faulty, mut client) = with_damage_in(piece).await;
        for items in [
            "BODY[]",
            "RFC822",
            "RFC822.TEXT",
            "(FLAGS BODY.PEEK[TEXT] UID)",
            "BODY.PEEK[2]",
            "BODY.PEEK[]<10.2000000>",
            "BINARY.PEEK[]",
            "BINARY.PEEK[2]",
        ] {
            let lines = client.answer(&format!("FETCH 1:2 {items}")).await;
            let has_line = |start: &str| lines.iter().any(|line| line.starts_with(start));
            assert_eq!(lines[0], WARNING, "{items}, piece {piece}");
            assert!(
                has_line("* 2 FETCH ") && !has_line("* 1 FETCH "),
                "{items}, piece {piece}"
            );
            assert!(has_line("tag NO [CORRUPTION] "), "{items}, piece {piece}");
        }
        assert_eq!(client.command("SEARCH UNSEEN").await[0], "* SEARCH 1");
    }
}

#[tokio::test]
async fn p3_started_response_ends_well_formed_without_the_damaged_part() {
    let (faulty, mut client) = with_damage_in(5).await;
    let lines = client.answer("FETCH 1 (BODY.PEEK[1] BODY.PEEK[2] UID)").await;
    assert_eq!(lines[0], format!("* 1 FETCH (BODY[1] {{{FIRST_PART_BYTES}}}"));
    assert!(lines[1] == format!("{} UID 1)", "a".repeat(FIRST_PART_BYTES)));
    assert_eq!(lines[2], WARNING);
    assert!(lines[3].starts_with("tag NO [CORRUPTION] "));

    let whole_pieces = 5 * PIECE_BYTES;
    let beginning = client.fetch_literal(1, &format!("BODY.PEEK[]<0.{whole_pieces}>")).await;
    assert!(beginning == large_message().as_bytes()[..whole_pieces]);
    faulty.groups.clear_faults();
    assert!(client.fetch_literal(1, "BODY.PEEK[]").await == large_message().as_bytes());
}

#[tokio::test]
async fn damaged_message_is_reported_by_search_and_can_be_moved_or_deleted() {
    let (_faulty, mut client) = with_damage_in(5).await;
    assert_eq!(client.command("SEARCH BODY needle").await[..2], [WARNING, "* SEARCH 2"]);
    let sorted = client.command("SORT (SUBJECT) UTF-8 TEXT needle").await;
    assert_eq!(sorted[..2], [WARNING, "* SORT 2"]);
    for command in [
        "THREAD REFERENCES UTF-8 ALL",
        "FETCH 1:2 (ENVELOPE BODYSTRUCTURE BODY.PEEK[HEADER] PREVIEW)",
        "COPY 1:2 Archive",
        "MOVE 1 Trash",
        "SELECT Trash",
        r"STORE 1 +FLAGS (\Deleted)",
    ] {
        client.command(command).await;
    }
    assert_eq!(client.command("EXPUNGE").await[0], "* 1 EXPUNGE");
}
