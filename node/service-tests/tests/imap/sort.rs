//! SORT (RFC 5256), SORT=DISPLAY (RFC 5957) and ESORT (RFC 5267).

use node_testing::TestNode;

use super::harness::{Client, node_and_client};

/// Each message with the day of its INTERNALDATE. The last message has no header field that SORT uses.
const MESSAGES: [(u8, &str); 4] = [
    (
        4,
        "Date: 2 Jan 2020 01:00 +0200\r\nFrom: Zed <ann@b>\r\nTo: y@a\r\nCc: c@a\r\nSubject: Re: [list] b (fwd)",
    ),
    (
        2,
        "Date: 1 Jan 2020 23:30 +0000\r\nFrom: Bob@a, a@a\r\nTo: Al <z@a>\r\nSubject: =?utf-8?q?=C3=A4?=",
    ),
    (
        1,
        "Date: 1 Jan 1969 00:00 +0000\r\nFrom: =?utf-8?q?=C3=84d?= <cy@a>\r\nTo: x@a\r\nCc: b@a\r\nSubject: B",
    ),
    (3, "Date: never"),
];

async fn filled_mailbox() -> (TestNode, Client) {
    let (node, mut client) = node_and_client().await;
    for (day, header) in MESSAGES {
        let append_args = format!("INBOX \"0{day}-Feb-2020 00:00:00 +0000\"");
        client
            .append(&append_args, format!("{header}\r\n\r\n").as_bytes())
            .await;
    }
    (node, client)
}

#[tokio::test]
async fn rfc5256_3_and_rfc5957_3_every_key_sorts() {
    let (_node, mut client) = filled_mailbox().await;
    for (order, numbers) in [
        ("ARRIVAL", "3 2 4 1"),
        ("DATE", "3 1 2 4"),
        ("REVERSE DATE", "4 2 1 3"),
        ("SIZE", "4 2 3 1"),
        ("FROM", "4 1 2 3"),
        ("TO", "4 3 1 2"),
        ("CC", "2 4 3 1"),
        ("DISPLAYFROM", "4 3 2 1"),
        ("DISPLAYTO", "4 2 3 1"),
        ("SUBJECT", "4 2 1 3"),
        ("REVERSE SUBJECT", "1 3 2 4"),
        ("subject date reverse subject", "4 2 3 1"),
    ] {
        let answer = client.command(&format!("SORT ({order}) UTF-8 ALL")).await;
        assert_eq!(answer[0], format!("* SORT {numbers}"), "{order}");
    }
}

#[tokio::test]
async fn rfc5256_3_sort_takes_a_charset_and_the_keys_of_search() {
    let (_node, mut client) = filled_mailbox().await;
    client.command("MOVE 2 Trash").await;
    client
        .run(
            "C: a UID SORT (DATE) US-ASCII SUBJECT b
             S: * SORT 3 1
             S: a OK …
             C: b SORT (DATE) UTF-8 SEEN
             S: * SORT
             S: b OK …
             C: c SORT (DATE) KOI8-R ALL
             S: c NO [BADCHARSET (US-ASCII UTF-8)] …
             C: d SORT () UTF-8 ALL
             S: d BAD …
             C: e SORT (REVERSE) UTF-8 ALL
             S: e BAD …
             C: f SORT (DATE) UTF-8
             S: f BAD …",
        )
        .await;
}

#[tokio::test]
async fn rfc5267_3_esort_returns_in_the_order_of_the_sort() {
    let (_node, mut client) = filled_mailbox().await;
    client
        .run(
            r#"C: a SORT RETURN (MIN MAX ALL COUNT) (DISPLAYTO) UTF-8 ALL
               S: * ESEARCH (TAG "a") MIN 4 MAX 1 ALL 4,2:3,1 COUNT 4
               S: a OK …
               C: b UID SORT RETURN (PARTIAL 1:2 SAVE) (DATE) UTF-8 ALL
               S: * ESEARCH (TAG "b") UID PARTIAL (1:2 3,1)
               S: b OK …
               C: c SEARCH $
               S: * SEARCH 1 3
               S: c OK …
               C: d SORT RETURN (UPDATE) (DATE) UTF-8 ALL
               S: d BAD …"#,
        )
        .await;
}
