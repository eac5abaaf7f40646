//! QUOTA (RFC 9208), STATUS=SIZE (RFC 8438) and APPENDLIMIT (RFC 7889).

use super::harness::{account, node_and_client};

#[tokio::test]
async fn rfc9208_4_1_the_quota_of_the_account_can_be_read_and_not_set() {
    let (node, mut client) = node_and_client().await;
    client.append("INBOX", &[b'x'; 5_000]).await;
    client
        .run(
            r#"C: a GETQUOTAROOT inbox
               S: * QUOTAROOT INBOX
               S: a OK …
               C: b GETQUOTA ""
               S: * QUOTA "" ()
               S: b OK …"#,
        )
        .await;
    account(&node).await.set_quota(Some(1 << 20)).await.unwrap();
    client
        .run(
            r#"C: c GETQUOTAROOT "not there"
               S: * QUOTAROOT "not there" ""
               S: * QUOTA "" (STORAGE 5 1024)
               S: c OK …
               C: d SETQUOTA "" (STORAGE 9999)
               S: d NO [NOPERM] …
               C: e GETQUOTA other
               S: e NO [NONEXISTENT] …
               C: f SETQUOTA "" (STORAGE)
               S: f BAD …
               C: g GETQUOTA
               S: g BAD …"#,
        )
        .await;
}

#[tokio::test]
async fn rfc9208_4_1_4_and_rfc8438_3_status_counts_octets() {
    let (_node, mut client) = node_and_client().await;
    client.append(r"Sent (\Deleted)", &[b'x'; 100]).await;
    client.append("Sent", &[b'x'; 20]).await;
    client.run("C: a STATUS Sent (SIZE DELETED DELETED-STORAGE)\nS: * STATUS Sent (SIZE 120 DELETED 1 DELETED-STORAGE 100)").await;
}

#[tokio::test]
async fn rfc7889_2_to_4_advertised_appendlimit_is_enforced() {
    let (_node, mut client) = node_and_client().await;
    client
        .run(
            "C: a CAPABILITY
             S: * CAPABILITY … APPENDLIMIT=67108864
             S: a OK …
             C: b STATUS Sent (APPENDLIMIT)
             S: * STATUS Sent (APPENDLIMIT 67108864)
             S: b OK …
             C: c APPEND Sent {67108865}
             S: c NO [TOOBIG] …
             C: d APPEND Sent {67108864}
             S: + …",
        )
        .await;
}
