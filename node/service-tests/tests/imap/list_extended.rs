//! LIST-EXTENDED (RFC 5258) and LIST-STATUS (RFC 5819).

use super::harness::node_and_client;

/// Runs a transcript on an account with the mailboxes `x`, `x/a` and `x/b`. `x/a` and `x/gone/c` are subscribed.
async fn transcript(script: &str) {
    let (_node, mut client) = node_and_client().await;
    for command in [
        "CREATE x",
        "CREATE x/a",
        "CREATE x/b",
        "SUBSCRIBE x/a",
        "SUBSCRIBE x/gone/c",
    ] {
        client.command(command).await;
    }
    client.append("x/a", b"Subject: x\r\n\r\n").await;
    client.run(script).await;
}

#[tokio::test]
async fn rfc5258_3_several_patterns_list_each_name_once() {
    transcript(
        r#"C: a LIST (REMOTE) x ("/%" "" "/a") RETURN (CHILDREN SUBSCRIBED)
           S: * LIST (\HasNoChildren \Subscribed) "/" x/a
           S: * LIST (\HasNoChildren) "/" x/b
           S: a OK …
           C: b LIST () "" ""
           S: b OK …
           C: c LIST "" ()
           S: c BAD …
           C: d LIST (MINE) "" *
           S: d BAD …
           C: e LIST "" * RETURN (MYRIGHTS)
           S: e BAD …"#,
    )
    .await;
}

#[tokio::test]
async fn rfc5258_3_1_subscribed_names_need_no_mailbox() {
    transcript(
        r#"C: a LIST (SUBSCRIBED) "" x*
           S: * LIST (\HasNoChildren \Subscribed) "/" x/a
           S: * LIST (\NonExistent \Subscribed) "/" x/gone/c
           S: a OK …
           C: b LIST (SUBSCRIBED) "" x
           S: b OK …
           C: c LIST (SUBSCRIBED SPECIAL-USE) "" x*
           S: c OK …"#,
    )
    .await;
}

#[tokio::test]
async fn rfc5258_3_5_parent_is_listed_for_unmatched_subscriptions() {
    transcript(
        r#"C: a LIST (SUBSCRIBED RECURSIVEMATCH) "" (x x/%)
           S: * LIST (\HasChildren) "/" x ("CHILDINFO" ("SUBSCRIBED"))
           S: * LIST (\HasNoChildren \Subscribed) "/" x/a
           S: * LIST (\NonExistent) "/" x/gone ("CHILDINFO" ("SUBSCRIBED"))
           S: a OK …
           C: b LIST (SUBSCRIBED RECURSIVEMATCH) "" x*
           S: * LIST (…) "/" x/a
           S: * LIST (…) "/" x/gone/c
           S: b OK …
           C: c LIST (RECURSIVEMATCH REMOTE) "" *
           S: c BAD RECURSIVEMATCH needs SUBSCRIBED"#,
    )
    .await;
}

#[tokio::test]
async fn rfc5819_2_each_mailbox_that_can_be_selected_has_its_status() {
    transcript(
        r#"C: a LIST (SUBSCRIBED RECURSIVEMATCH) "" x RETURN (STATUS (MESSAGES))
           S: * LIST (\HasChildren) "/" x ("CHILDINFO" ("SUBSCRIBED"))
           S: a OK …
           C: b DELETE x
           S: b OK …
           C: c LIST "" x* RETURN (STATUS (MESSAGES RECENT SIZE))
           S: * LIST (\Noselect \HasChildren) "/" x
           S: * LIST (\HasNoChildren) "/" x/a
           S: * STATUS x/a (MESSAGES 1 RECENT 1 SIZE 14)
           S: * LIST (\HasNoChildren) "/" x/b
           S: * STATUS x/b (MESSAGES 0 RECENT 0 SIZE 0)
           S: c OK …
           C: d LIST "" * RETURN (STATUS ())
           S: d BAD …"#,
    )
    .await;
}
