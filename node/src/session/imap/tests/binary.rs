//! BINARY (RFC 3516).

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mailstore::testing::noise;

use super::harness::node_and_client;

#[tokio::test]
async fn rfc3516_4_2_parts_come_without_their_encoding() {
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
    let octets = noise(600_000);
    let message = format!("Content-Transfer-Encoding: base64\r\n\r\n{}", STANDARD.encode(&octets));
    client.append("INBOX", message.as_bytes()).await;
    assert!(client.fetch_literal(1, "BINARY.PEEK[1]").await == octets);
    assert!(client.fetch_literal(1, "BINARY.PEEK[1]<190000.300000>").await == octets[190_000..490_000]);
}

#[tokio::test]
async fn rfc3516_4_4_append_takes_literal8_without_nul() {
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
