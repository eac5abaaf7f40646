//! THREAD (RFC 5256, section 3), and its algorithm REFS.

use super::harness::node_and_client;

/// The threads of messages with these headers, which were sent and received in this order. `|` ends a line.
async fn threads(algorithm: &str, headers: &[&str]) -> String {
    let (_node, mut client) = node_and_client().await;
    for (day, header) in (10..).zip(headers) {
        let message = format!("{}\r\n\r\n", header.replace('|', "\r\n"));
        client
            .append(&format!("INBOX \"{day}-Feb-2020 00:00:00 +0000\""), message.as_bytes())
            .await;
    }
    client.command(&format!("THREAD {algorithm} UTF-8 ALL")).await.remove(0)
}

const CONVERSATION: [&str; 6] = [
    "Message-ID: <1@x>|Subject: a",
    "Message-ID: <2@x>|Subject: b",
    "Message-ID: <3@x>|Subject: Re: a|In-Reply-To: <1@x> <2@x>",
    "Subject: Re: b",
    "Subject: c|References: <1@x> <3@x> <lost@x>|In-Reply-To: <2@x>",
    "Subject: A|References: <3@x>|Date: 1 Jan 2020 00:00 +0000",
];

#[tokio::test]
async fn rfc5256_3_references_follows_ids_and_then_subjects() {
    assert_eq!(threads("REFERENCES", &CONVERSATION).await, "* THREAD (1 3 (6)(5))(2 4)");
}

#[tokio::test]
async fn rfc5256_3_orderedsubject_has_two_levels() {
    assert_eq!(
        threads("ORDEREDSUBJECT", &CONVERSATION).await,
        "* THREAD (6 (1)(3))(2 4)(5)"
    );
}

#[tokio::test]
async fn refs_follows_ids_alone_and_puts_the_newest_thread_last() {
    assert_eq!(threads("REFS", &CONVERSATION).await, "* THREAD (2)(4)(1 3 (6)(5))");
}

#[tokio::test]
async fn rfc5256_3_replies_to_a_missing_message_form_one_thread() {
    let headers = [
        "References: <a@x> <b@x>",
        "References: <c@x>",
        "References: <a@x>",
        "Subject: s",
        "Subject: s",
    ];
    assert_eq!(threads("REFERENCES", &headers).await, "* THREAD ((1)(3))(2)((4)(5))");
}

#[tokio::test]
async fn rfc5256_3_loops_are_broken_and_an_id_belongs_to_its_first_message() {
    let headers = [
        "Message-ID: <1@x>|References: <2@x>",
        "Message-ID: <2@x>|References: <1@x>",
        "Message-ID: <1@x>",
        "Message-ID: <4@x>|References: <4@x>",
    ];
    assert_eq!(threads("REFERENCES", &headers).await, "* THREAD (2 1)(3)(4)");
}

#[tokio::test]
async fn rfc5256_3_thread_takes_a_charset_and_the_keys_of_search() {
    let (_node, mut client) = node_and_client().await;
    for _ in 0..2 {
        client.append("INBOX", b"Subject: x\r\n\r\n").await;
    }
    client.command("MOVE 1 Trash").await;
    client
        .run(
            "C: a UID THREAD REFS UTF-8 SUBJECT x
             S: * THREAD (2)
             S: a OK …
             C: b THREAD REFERENCES US-ASCII SEEN
             S: * THREAD
             S: b OK …
             C: c THREAD SUBJECT UTF-8 ALL
             S: c BAD …
             C: d THREAD REFS KOI8-R ALL
             S: d NO [BADCHARSET …",
        )
        .await;
}
