//! OBJECTID (RFC 8474) and SAVEDATE (RFC 8514).

use std::time::Duration;

use super::harness::{client_at_highest_level, node_and_client};

/// The text in the parentheses after `name`.
fn id(lines: &[String], name: &str) -> String {
    let text = lines.concat();
    let (_, rest) = text
        .split_once(&format!("{name} ("))
        .unwrap_or_else(|| panic!("no {name} in {text}"));
    rest.split(')').next().unwrap().to_owned()
}

#[tokio::test]
async fn rfc8474_4_mailboxid_follows_the_mailbox_not_the_name() {
    let (_node, mut client) = node_and_client().await;
    let first = id(&client.command("CREATE a").await, "MAILBOXID");
    client.command("RENAME a b").await;
    assert_eq!(id(&client.command("STATUS b (MAILBOXID)").await, "MAILBOXID"), first);
    assert_eq!(id(&client.command("SELECT b").await, "MAILBOXID"), first);
    client.command("DELETE b").await;
    assert_ne!(id(&client.command("CREATE b").await, "MAILBOXID"), first);
}

#[tokio::test]
async fn rfc8474_5_and_6_copies_share_emailid_and_replies_share_threadid() {
    let (_node, mut client) = node_and_client().await;
    for header in [
        "Message-ID: <1@x>",
        "Message-ID: <2@x>\r\nReferences: <1@x>",
        "Message-ID: <3@x>",
    ] {
        client.append("INBOX", format!("{header}\r\n\r\n").as_bytes()).await;
    }
    client.command("COPY 1 INBOX").await;
    let first = client.command("FETCH 1 (EMAILID THREADID)").await;
    let (email, thread) = (id(&first, "EMAILID"), id(&first, "THREADID"));
    // The second time, the fields are cached.
    for items in [
        "(BODY.PEEK[HEADER.FIELDS (To)])",
        "(BODY.PEEK[HEADER.FIELDS (To)] EMAILID)",
    ] {
        let answer = client.command(&format!("FETCH 4 {items}")).await.concat();
        assert_eq!(answer.contains(&email), items.contains("EMAILID"), "{answer}");
    }
    client
        .run(&format!(
            "C: a SEARCH EMAILID {email}
             S: * SEARCH 1 4
             S: a OK …
             C: b SEARCH THREADID {thread}
             S: * SEARCH 1 2 4
             S: b OK …
             C: c SEARCH EMAILID {thread}
             S: * SEARCH
             S: c OK …
             C: d SEARCH EMAILID a.b
             S: d BAD …"
        ))
        .await;
}

#[tokio::test]
async fn rfc8514_4_copy_gets_a_new_savedate() {
    let (_nodes, cluster, account, mut client) = client_at_highest_level().await;
    client
        .append(r#"INBOX "01-Jan-2001 00:00:00 +0000""#, b"Subject: x\r\n\r\n")
        .await;
    client.command("SELECT INBOX").await;
    cluster.advance_time(account.group(), Duration::from_hours(48));
    client.command("COPY 1 INBOX").await;
    let answer = client.command("FETCH 2 SAVEDATE").await;
    let day = &answer[0].strip_prefix("* 2 FETCH (SAVEDATE \"").unwrap()[..11];
    for (key, found) in [
        (format!("SAVEDON {}", day.trim()), " 2"),
        (format!("SAVEDSINCE {}", day.trim()), " 2"),
        (format!("SAVEDBEFORE {}", day.trim()), " 1"),
        ("SAVEDON 1-Jan-2001".to_owned(), ""),
        ("SAVEDATESUPPORTED".to_owned(), " 1 2"),
    ] {
        assert_eq!(
            client.command(&format!("SEARCH {key}")).await[0],
            format!("* SEARCH{found}"),
            "{key}"
        );
    }
    client.run("C: a SEARCH SAVEDON today\nS: a BAD …").await;
}
