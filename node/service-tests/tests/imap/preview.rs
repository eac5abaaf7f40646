//! PREVIEW (RFC 8970).

use super::harness::node_and_client;

#[tokio::test]
async fn rfc8970_3_preview_is_the_start_of_the_displayed_text() {
    let (_node, mut client) = node_and_client().await;
    client
        .run(
            r#"C+ a APPEND INBOX|Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Disposition: attachment\r\n\r\nlog\r\n--b\r\nContent-Type: message/rfc822\r\n\r\n\r\ninner\r\n--b\r\nContent-Type: text/html; charset=latin1\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n<style>p{}</style><p>Gr=FC=DFe,&zwnj;\r\n  <b>Ann</b></p>\r\n--b--\r\n
               S# 3
               C+ b APPEND INBOX|Content-Type: image/png\r\n\r\nx
               S# 3
               C: c FETCH 1:2 (PREVIEW (LAZY) FLAGS)
               S: * 1 FETCH (PREVIEW {12}
               S: Grüße, Ann FLAGS (\Recent))
               S: * 2 FETCH (PREVIEW "" FLAGS (\Recent))
               S: c OK …
               C: d UID FETCH 1:* PREVIEW (PARTIAL 2:2)
               S: * 2 FETCH (UID 2 PREVIEW "")
               S: d OK …
               C: e FETCH 1 (PREVIEW (FUZZY))
               S: e BAD …"#,
        )
        .await;
}

#[tokio::test]
async fn rfc8970_3_3_preview_has_at_most_200_characters() {
    let (_node, mut client) = node_and_client().await;
    let message = format!("Content-Type: text/plain; charset=utf-8\r\n\r\n{}", "ä".repeat(200_000));
    client.append("INBOX", message.as_bytes()).await;
    assert_eq!(client.fetch_literal(1, "PREVIEW").await, "ä".repeat(200).as_bytes());
}
