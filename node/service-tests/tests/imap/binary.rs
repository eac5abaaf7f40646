//! BINARY (RFC 3516).

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mail_model::Uid;
use mailstore::testing::incompressible_bytes;
use node_testing::faults::faulty_node;
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use super::harness::{Client, account, node_and_client};

#[tokio::test]
async fn rfc3516_4_2_parts_are_returned_decoded() {
    let (_node, mut client) = node_and_client().await;
    let part = |encoding, body| format!("--b\r\nContent-Transfer-Encoding: {encoding}\r\n\r\n{body}\r\n");
    let parts = [
        part("quoted-printable", "a=3D=\r\nb"),
        part("BASE64", "YQBi"),
        part("x-uuencode", "?"),
    ]
    .concat();
    let message = format!("Content-Type: multipart/mixed; boundary=b\r\n\r\n{parts}--b--\r\n");
    client.append("INBOX", message.as_bytes()).await;
    assert_eq!(client.fetch_literal(1, "BINARY.PEEK[]").await, message.as_bytes());
    client
        .run(
            "C: a FETCH 1 (BINARY.SIZE[1] BINARY.PEEK[2] BINARY.PEEK[2]<2.9> BINARY.PEEK[2]<7.1> BINARY.PEEK[4])
             S: * 1 FETCH (BINARY.SIZE[1] 3 BINARY[2] ~{3}
             S: a\0b BINARY[2]<2> {1}
             S: b BINARY[2]<7> {0}
             S:  BINARY[4] NIL)
             S: a OK …
             C: b FETCH 1 BINARY[3]
             S: b NO [UNKNOWN-CTE] …
             C: c FETCH 1 BINARY[1.MIME]
             S: c BAD …
             C: d FETCH 1 BINARY.SIZE[1]<0.1>
             S: d BAD …
             C: e FETCH 1 BINARY[1]
             S: * 1 FETCH (BINARY[1] {3}
             S: a=b)
             S: * 1 FETCH (FLAGS (\\Seen \\Recent))
             S: e OK …",
        )
        .await;
}

#[tokio::test]
async fn rfc3516_4_2_a_large_part_streams() {
    let (_node, mut client) = node_and_client().await;
    let octets = incompressible_bytes(600_000);
    let message = format!("Content-Transfer-Encoding: base64\r\n\r\n{}", STANDARD.encode(&octets));
    client.append("INBOX", message.as_bytes()).await;
    assert!(client.fetch_literal(1, "BINARY.PEEK[1]").await == octets);
    assert!(client.fetch_literal(1, "BINARY.PEEK[1]<190000.300000>").await == octets[190_000..490_000]);
}

#[tokio::test]
async fn later_chunk_does_not_reread_the_start_of_its_part() {
    const CHUNK: usize = 100_000;
    let (faulty, octets) = (faulty_node(1).await, incompressible_bytes(12 * CHUNK));
    let mut client = Client::selected(&faulty.services).await;
    let message = format!("Content-Transfer-Encoding: base64\r\n\r\n{}", STANDARD.encode(&octets));
    client.append("INBOX", message.as_bytes()).await;
    let account = account(&faulty.node).await;
    // Fetch the chunks in order, and then the middle chunk again. From the fourth chunk on, the first piece cannot be read.
    for chunk in (0..12).chain([6]) {
        if chunk == 3 {
            faulty.damage(&account, Uid::MIN, 0).await;
        }
        let item = format!("BINARY.PEEK[1]<{}.{CHUNK}>", chunk * CHUNK);
        assert!(
            client.fetch_literal(1, &item).await == octets[chunk * CHUNK..][..CHUNK],
            "{item}"
        );
    }
    let size = client.command("FETCH 1 BINARY.SIZE[1]").await;
    assert_eq!(size[0], format!("* 1 FETCH (BINARY.SIZE[1] {})", octets.len()));
    let first = client.answer("FETCH 1 BINARY.PEEK[1]<0.1>").await;
    assert!(first[1].starts_with("tag NO [CORRUPTION] "), "{first:?}");
}

#[tokio::test]
async fn chunks_match_the_whole_part_in_any_order_and_encoding() {
    let (_node, mut client) = node_and_client().await;
    let (binary, text) = (incompressible_bytes(1_200_000), "ä=b c".repeat(70_000));
    let parts = [
        ("base64", STANDARD.encode(&binary), &binary[..]),
        ("base64", STANDARD.encode(&binary[1..]), &binary[1..]),
        ("quoted-printable", "=C3=A4=3Db =\r\nc".repeat(70_000), text.as_bytes()),
        ("8bit", text.clone(), text.as_bytes()),
    ];
    let mut rng = SmallRng::seed_from_u64(1);
    for (uid, (encoding, encoded, decoded)) in (1..).zip(parts) {
        let message = format!("Content-Transfer-Encoding: {encoding}\r\n\r\n{encoded}");
        client.append("INBOX", message.as_bytes()).await;
        for _ in 0..12 {
            let (from, len) = (rng.random_range(0..decoded.len() + 50_000), rng.random_range(1..90_000));
            let item = format!("BINARY.PEEK[1]<{from}.{len}>");
            let expected = &decoded[from.min(decoded.len())..(from + len).min(decoded.len())];
            assert!(client.fetch_literal(uid, &item).await == expected, "{encoding} {item}");
        }
        assert!(client.fetch_literal(uid, "BINARY.PEEK[1]<7.2000000>").await == decoded[7..]);
        let size = client.command(&format!("FETCH {uid} BINARY.SIZE[1]")).await;
        assert_eq!(size[0], format!("* {uid} FETCH (BINARY.SIZE[1] {})", decoded.len()));
    }
}

#[tokio::test]
async fn rfc3516_4_4_append_accepts_literal8_without_nul() {
    let (_node, mut client) = node_and_client().await;
    client
        .run(
            r"C= a APPEND Sent ~{3+}\r\na\nb\r\n
              S: a OK [APPENDUID … 1] …
              C= b APPEND Sent ~{3+}\r\na\0b\r\n
              S: b NO [UNKNOWN-CTE] …
              C: c STATUS Sent (MESSAGES SIZE)
              S: * STATUS Sent (MESSAGES 1 SIZE 3)",
        )
        .await;
}
