//! Listing and fetching messages.

use mail_client::{ClientError, RemoteMessage};
use mail_model::{InternalDate, SystemFlags};

use crate::mail_client::script::{imap, uid};

async fn list(responses: &str) -> Result<Vec<RemoteMessage>, ClientError> {
    let transcript = format!("C: h2 UID FETCH 1:* (UID FLAGS INTERNALDATE RFC822.SIZE)\n{responses}\nS: h2 OK");
    Ok(imap("", &transcript).await.list_messages().await?.messages)
}

#[tokio::test]
async fn split_and_unsolicited_responses_are_merged() {
    let responses = r#"S: * 1 FETCH (FLAGS (\Seen))
        S: * 2 FETCH (UID 5 FLAGS () INTERNALDATE NIL RFC822.SIZE 1)
        S: * 3 FETCH (INTERNALDATE " 2-Jan-1970 01:00:00 +0100" FLAGS ())
        S: * 2 EXPUNGE
        S: * 2 FETCH (RFC822.SIZE 30 UID 8 MODSEQ (4))
        S: * 2 FETCH (FLAGS (\seen \Recent \Odd work))
        S: * 3 FETCH (UID 9 FLAGS ())"#;
    let [message] = list(responses).await.unwrap().try_into().unwrap();
    assert_eq!(
        (message.uid, message.size, message.flags.system),
        (uid(8), 30, SystemFlags::SEEN)
    );
    assert_eq!(message.flags.keywords[0].as_str(), "work");
    assert_eq!(message.invalid_flags, ["\\Odd"]);
    let date = InternalDate {
        utc_seconds: 86_400,
        offset_minutes: 60,
    };
    assert_eq!(message.date, date);
}

#[tokio::test]
async fn a_contradictory_or_oversized_list_is_an_error() {
    for responses in [
        "S: * 1 FETCH (UID 5)\nS: * 1 FETCH (UID 6)".to_owned(),
        "S: * 1 FETCH (UID 6 FLAGS () RFC822.SIZE 1)\nS: * 2 FETCH (UID 6 FLAGS () RFC822.SIZE 1)".to_owned(),
        "S: * 1 FETCH (X {2000000}".to_owned(),
        format!("S: * 1 FETCH {}", "(".repeat(100_000)),
        format!("S: * 1 FETCH ({})", "a ".repeat(20_000)),
        format!("S: * OK {}", "a".repeat(2 << 20)),
    ] {
        assert!(matches!(list(&responses).await, Err(ClientError::Protocol(_))));
    }
}

#[tokio::test]
async fn bodies_arrive_with_their_uids_until_the_server_refuses() {
    let transcript = r#"C: h2 UID FETCH 1:4,9 (UID BODY.PEEK[])
        S: * 1 FETCH (UID 1 BODY[] {5}
        S: {9}
        S: )
        S: * 7 FETCH (FLAGS ())
        S: * 2 FETCH (body[] {1}
        S: b UID 2)
        S: * 3 FETCH (UID 3 BODY[] NIL)
        S: * 4 FETCH (UID 4)
        S: * 4 FETCH (BODY[] "d")
        S: h2 NO damaged
        C: h3 UID FETCH 9 (UID BODY.PEEK[])
        S: h3 OK"#;
    let mut client = imap("", transcript).await;
    client.start_fetch(&[9, 1, 2, 3, 4].map(uid)).await.unwrap();
    for (number, expected) in [(1, "{9}\r\n"), (2, "b"), (4, "d")] {
        let mut body = Vec::new();
        assert_eq!(client.next_body(&mut body).await.unwrap(), Some(uid(number)));
        assert_eq!(body, expected.as_bytes());
    }
    assert!(matches!(
        client.next_body(&mut Vec::new()).await,
        Err(ClientError::Refused { .. })
    ));
    client.start_fetch(&[uid(9)]).await.unwrap();
    assert_eq!(client.next_body(&mut Vec::new()).await.unwrap(), None);
}

#[tokio::test]
async fn a_body_that_cannot_be_stored_under_a_requested_uid_is_an_error() {
    for items in [
        "UID 1 BODY[] {999999999}",
        "UID 2 BODY[] \"a\"",
        "BODY[] \"a\"",
        "UID 1 BODY[HEADER] {1}\nS: a",
        "UID 1 BODY[] {1}\nS: a BODY[] {1}\nS: b",
    ] {
        let end = if items.ends_with('}') { "" } else { ")" };
        let transcript = format!("C: h2 UID FETCH 1 (UID BODY.PEEK[])\nS: * 1 FETCH ({items}{end}");
        let mut client = imap("", &transcript).await;
        client.start_fetch(&[uid(1)]).await.unwrap();
        let outcome = client.next_body(&mut Vec::new()).await;
        assert!(matches!(outcome, Err(ClientError::Protocol(_))), "{items}");
    }
}
