//! BDAT (RFC 3030).

use smtp_wire::{CloseReason, Fault, Profile, limits};

use crate::smtp_wire::harness::{Session, config, continue_transcript, play};

fn with_recipient(profile: Profile) -> Session {
    let mut session = Session::new(config(profile));
    let hello = if profile == Profile::Lmtp { "LHLO" } else { "EHLO" };
    session.send(format!("{hello} a\r\nMAIL FROM:<a@b.example>\r\nRCPT TO:<user1@demo.test>\r\n").as_bytes());
    session
}

#[test]
fn chunks_form_one_message_without_dot_stuffing() {
    let mut session = with_recipient(Profile::Smtp);
    continue_transcript(
        &mut session,
        "C: BDAT 9
         C: \\r\\n.\\r\\n..
         S: 250 2.0.0 9 octets received
         C: BDAT 0
         S: 250 2.0.0 0 octets received
         C: BDAT 3 LAST
         C- \\r\\n.
         S: 250 2.0.0 delivered as 4f2a
         C: BDAT 1 LAST
         C- x
         S: 503 5.5.1 MAIL comes first",
    );
    assert_eq!(session.delivered[0].bytes, b"\r\n.\r\n..\r\n\r\n.");
}

#[test]
fn an_empty_last_chunk_ends_the_message() {
    let mut session = with_recipient(Profile::Smtp);
    continue_transcript(
        &mut session,
        "C: BDAT 4
         C: x:
         S: 250 2.0.0 4 octets received
         C: BDAT 0 LAST
         S: 250 2.0.0 delivered as 4f2a
         C: MAIL FROM:<>
         C: RCPT TO:<user1@demo.test>
         C: BDAT 0 LAST
         S: 250 ...
         S: 250 ...
         S: 250 2.0.0 delivered as 4f2a",
    );
    assert_eq!(session.delivered[0].bytes, b"x:\r\n");
    assert_eq!(session.delivered[1].bytes, b"");
}

#[test]
fn data_of_a_refused_chunk_is_still_consumed() {
    let session = play(
        config(Profile::Smtp),
        "C: EHLO a
         C: BDAT 6
         C: QUIT
         C: MAIL FROM:<a@b.example>
         C: BDAT 6 LAST
         C: QUIT
         C: RCPT TO:<user1@demo.test>
         S: 250-...
         S: 250-...
         S: 250-...
         S: 250-...
         S: 250-...
         S: 250-...
         S: 250 ...
         S: 503 5.5.1 MAIL comes first
         S: 250 ...
         S: 503 5.5.1 no valid recipients
         S: 250 2.1.5 ...",
    );
    assert!(!session.has_quit);
}

#[test]
fn a_nul_byte_in_a_chunk_fails_the_message_and_smuggles_nothing() {
    for bytes in ["a\\0b\\r", "a\\0b\\n"] {
        let mut session = with_recipient(Profile::Smtp);
        continue_transcript(
            &mut session,
            &format!(
                "C: BDAT 4
                 C- {bytes}
                 C: BDAT 6
                 C: QUIT
                 C: BDAT 3 LAST
                 C: x
                 C: NOOP
                 S: 550 5.6.0 ...
                 S: 550 5.6.0 ...
                 S: 550 5.6.0 ...
                 S: 250 2.0.0 ok
                 C: MAIL FROM:<>
                 S: 250 2.1.0 ..."
            ),
        );
        assert_eq!(session.faults, [Fault::Nul]);
        assert_eq!(session.delivered, []);
    }
}

#[test]
fn line_ending_may_span_two_chunks() {
    let mut session = with_recipient(Profile::Smtp);
    continue_transcript(
        &mut session,
        "C: BDAT 3
         C- x:\\r
         S: 250 ...
         C: BDAT 1 LAST
         C- \\n
         S: 250 2.0.0 delivered...",
    );
    assert_eq!(session.delivered[0].bytes, b"x:\r\n");
    let mut session = with_recipient(Profile::Smtp);
    continue_transcript(
        &mut session,
        "C: BDAT 2 LAST
         C- x\\r
         S: 250 2.0.0 delivered...",
    );
    assert_eq!(session.delivered[0].bytes, b"\r\nx\r\n");
}

#[test]
fn chunk_declared_too_large_is_discarded_and_refused() {
    let mut session = with_recipient(Profile::Smtp);
    let output = session.send(b"BDAT 2001\r\n");
    assert_eq!(output, "");
    assert_eq!(session.faults, [Fault::TooLarge]);
    let output = session.send(&[b'x'; 2001]);
    assert_eq!(output, "552 5.3.4 the message is larger than this server takes\r\n");
    let output = session.send(b"BDAT 1 LAST\r\nxMAIL FROM:<>\r\n");
    assert!(
        output.starts_with("552 5.3.4 ") && output.ends_with("250 2.1.0 sender ok\r\n"),
        "{output}"
    );
}

#[test]
fn size_limit_applies_to_the_sum_of_chunks() {
    let mut session = with_recipient(Profile::Smtp);
    session.send(b"BDAT 1500\r\n");
    session.send(&[b'x'; 1500]);
    let output = session.send(&[b"BDAT 501 LAST\r\n", &[b'x'; 501][..]].concat());
    assert!(output.starts_with("552 5.3.4 "), "{output}");
    assert_eq!(session.delivered, []);
}

#[test]
fn rset_between_chunks_aborts_the_message() {
    let mut session = with_recipient(Profile::Smtp);
    continue_transcript(
        &mut session,
        "C: BDAT 3
         C: x
         S: 250 ...
         C: DATA
         S: 503 5.5.1 the message has begun with BDAT
         C: RCPT TO:<user2@demo.test>
         S: 503 5.5.1 the message has begun with BDAT
         C: RSET
         S: 250 2.0.0 ok
         C: BDAT 3 LAST
         C: x
         S: 503 5.5.1 MAIL comes first",
    );
    assert_eq!((session.resets, session.delivered.len()), (1, 0));
}

#[test]
fn a_session_that_cannot_store_refuses_every_chunk() {
    let mut session = with_recipient(Profile::Smtp);
    session.can_store = false;
    continue_transcript(
        &mut session,
        "C: BDAT 3
         C: x
         C: BDAT 3 LAST
         C: y
         S: 451 4.3.0 ...
         S: 451 4.3.0 ...
         C: MAIL FROM:<>
         S: 250 2.1.0 ...",
    );
}

#[test]
fn a_chunk_without_a_readable_size_ends_the_connection() {
    let mut session = with_recipient(Profile::Smtp);
    continue_transcript(
        &mut session,
        "C: BDAT lots LAST
         C: MAIL FROM:<evil@b.example>
         S: 501 5.5.4 expected BDAT size [LAST]",
    );
    assert_eq!(session.closed, Some(CloseReason::BadChunkSize));
}

#[test]
fn endless_refused_chunks_end_the_connection() {
    let mut session = with_recipient(Profile::Smtp);
    session.send(format!("BDAT {}\r\n", u64::MAX).as_bytes());
    let piece = vec![b'x'; 1 << 20];
    for _ in 0..=limits::DISCARDED_BYTES_MAX >> 20 {
        session.send(&piece);
    }
    assert_eq!(session.closed, Some(CloseReason::TooMuchDiscarded));
}

#[test]
fn lmtp_answers_for_each_recipient_after_the_last_chunk() {
    let mut session = with_recipient(Profile::Lmtp);
    continue_transcript(
        &mut session,
        "C: RCPT TO:<late@demo.test>
         S: 250 ...
         C: BDAT 3
         C: x
         S: 250 2.0.0 3 octets received
         C: BDAT 3 LAST
         C: y
         S: 250 2.0.0 delivered...
         S: 451 4.3.0 ...",
    );
}
