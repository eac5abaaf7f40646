//! ESEARCH (RFC 4731), SEARCHRES (RFC 5182), PARTIAL (RFC 9394) and WITHIN (RFC 5032).

use super::harness::node_and_client;

/// Runs a transcript on UIDs 2 to 6. UID 6 is new, and the others are from the year 2001. UIDs 2, 3 and 5 are `\Seen`.
async fn transcript(script: &str) {
    let (_node, mut client) = node_and_client().await;
    for _ in 0..5 {
        client
            .append(r#"INBOX "01-Jan-2001 00:00:00 +0000""#, b"Subject: x\r\n\r\n")
            .await;
    }
    client.append("INBOX", b"Subject: x\r\n\r\n").await;
    for command in ["MOVE 1 Trash", r"UID STORE 2,3,5 FLAGS (\Seen)"] {
        client.command(command).await;
    }
    client.run(script).await;
}

#[tokio::test]
async fn rfc4731_3_1_a_search_returns_what_is_asked_for() {
    transcript(
        r#"C: a SEARCH RETURN (count ALL MAX MIN) SEEN
           S: * ESEARCH (TAG "a") MIN 1 MAX 4 ALL 1:2,4 COUNT 3
           S: a OK …
           C: b UID SEARCH RETURN () CHARSET UTF-8 SEEN
           S: * ESEARCH (TAG "b") UID ALL 2:3,5
           S: b OK …
           C: c SEARCH RETURN (MIN MAX ALL COUNT) DRAFT
           S: * ESEARCH (TAG "c") COUNT 0
           S: c OK …
           C: d SEARCH RETURN (SUM) ALL
           S: d BAD …
           C: e SEARCH RETURN (MIN)
           S: e BAD …"#,
    )
    .await;
}

#[tokio::test]
async fn rfc5182_2_1_the_saved_result_names_messages_in_either_numbering() {
    transcript(
        r#"C: a FETCH $ UID
           S: a OK …
           C: b SEARCH RETURN (SAVE) SEEN
           S: b OK …
           C: c UID MOVE 3 Trash
           S# 4
           C: d FETCH $ UID
           S: * 1 FETCH (UID 2)
           S: * 3 FETCH (UID 5)
           S: d OK …
           C: e UID SEARCH RETURN (SAVE ALL) OR $ UID 6 NOT 1
           S: * ESEARCH (TAG "e") UID ALL 5:6
           S: e OK …
           C: f UID STORE $ FLAGS.SILENT (\Deleted)
           S: f OK …
           C: g UID EXPUNGE $
           S: * 4 EXPUNGE
           S: * 3 EXPUNGE
           S# 1
           S: g OK …
           C: h COPY $ Trash
           S: h OK copied"#,
    )
    .await;
}

#[tokio::test]
async fn rfc5182_2_1_no_and_select_empty_the_saved_result_and_bad_does_not() {
    let too_long = "x".repeat(mail_message::limits::SEARCH_KEY_BYTES_MAX + 1);
    for (command, lines, remaining) in [
        ("SEARCH RETURN (SAVE) NONSENSE", 1, " 1"),
        ("SEARCH CHARSET KOI8-R ALL", 1, " 1"),
        ("SEARCH RETURN (SAVE) CHARSET KOI8-R ALL", 1, ""),
        (&format!("SEARCH RETURN (SAVE) TEXT {too_long}"), 1, ""),
        ("SELECT INBOX", 9, ""),
    ] {
        transcript(&format!(
            "C: a SEARCH RETURN (SAVE) 1
             S: a OK …
             C: b {command}
             S# {lines}
             C: c SEARCH $
             S: * SEARCH{remaining}"
        ))
        .await;
    }
}

#[tokio::test]
async fn rfc5182_2_4_min_max_and_partial_save_only_what_they_return() {
    transcript(
        r#"C: a SEARCH RETURN (SAVE MAX PARTIAL 2:3) ALL
           S# 2
           C: b SEARCH UID $
           S: * SEARCH 2 3 5
           S: b OK …
           C: c SEARCH RETURN (SAVE MIN COUNT) SEEN
           S# 2
           C: d SEARCH $
           S: * SEARCH 1 2 4"#,
    )
    .await;
}

#[tokio::test]
async fn rfc9394_3_1_and_3_3_partial_counts_from_either_end() {
    transcript(
        r#"C: a UID SEARCH RETURN (PARTIAL 2:9 COUNT) SEEN
           S: * ESEARCH (TAG "a") UID PARTIAL (2:9 3,5) COUNT 3
           S: a OK …
           C: b SEARCH RETURN (PARTIAL -3:-2) ALL
           S: * ESEARCH (TAG "b") PARTIAL (-3:-2 3:4)
           S: b OK …
           C: c SEARCH RETURN (PARTIAL -6:-4294967295) ALL
           S: * ESEARCH (TAG "c") PARTIAL (-6:-4294967295 NIL)
           S: c OK …
           C: d UID FETCH 1:5 UID (PARTIAL -1:-2)
           S: * 3 FETCH (UID 4)
           S: * 4 FETCH (UID 5)
           S: d OK …
           C: e SEARCH RETURN (PARTIAL 1:2 ALL) ALL
           S: e BAD …
           C: f SEARCH RETURN (PARTIAL -1:2) ALL
           S: f BAD …
           C: g SEARCH RETURN (PARTIAL 0:*) ALL
           S: g BAD …
           C: h FETCH 1:* UID (PARTIAL 1:2)
           S: h BAD …"#,
    )
    .await;
}

#[tokio::test]
async fn rfc5032_2_older_and_younger_count_seconds() {
    transcript(
        "C: a SEARCH YOUNGER 3600
         S: * SEARCH 5
         S: a OK …
         C: b SEARCH OLDER 3600
         S: * SEARCH 1 2 3 4
         S: b OK …
         C: c SEARCH OLDER 0
         S: c BAD …",
    )
    .await;
}
