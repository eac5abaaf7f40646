//! Commands of plain SMTP, each as a transcript.

use smtp_wire::{CloseReason, Event, HelloVerb, Machine, Profile, WrongAnswer, replies};

use crate::smtp_wire::harness::{Session, config, continue_transcript, play, wire};

#[test]
fn a_message_is_delivered_to_the_accepted_recipients() {
    let session = play(
        config(Profile::Smtp),
        "C: EHLO client.example
         S: 250-n1.demo.test greets client.example
         S: 250-PIPELINING
         S: 250-SIZE 2000
         S: 250-8BITMIME
         S: 250-SMTPUTF8
         S: 250-CHUNKING
         S: 250 ENHANCEDSTATUSCODES
         C: MAIL FROM:<Ann@example.org> SIZE=100 BODY=8BITMIME
         S: 250 2.1.0 sender ok
         C: RCPT TO:<user1@demo.test>
         S: 250 2.1.5 recipient ok
         C: RCPT TO:<nobody@demo.test>
         S: 550 5.1.1 no such recipient here
         C: RCPT TO:<full@demo.test>
         S: 452 4.2.2 the recipient's mailbox is full
         C: RCPT TO:<Postmaster>
         S: 250 2.1.5 recipient ok
         C: DATA
         S: 354 send the message, end with a dot on a line of its own
         C: Subject: x
         C:
         C: ..dot
         C: .
         S: 250 2.0.0 delivered as 4f2a
         C: QUIT
         S: 221 2.0.0 n1.demo.test closes the connection",
    );
    let message = &session.delivered[0];
    assert_eq!(message.sender, "<Ann@example.org>");
    assert_eq!(message.recipients, ["user1@demo.test", "postmaster"]);
    assert_eq!(message.bytes, b"Subject: x\r\n\r\n.dot\r\n");
    assert_eq!(message.facts.bytes, 20);
    assert!(session.has_quit);
}

#[test]
fn pipelined_commands_are_answered_in_their_order() {
    let session = play(
        config(Profile::Smtp),
        "C: EHLO a
         C: MAIL FROM:<>
         C: RCPT TO:<nobody@demo.test>
         C: RCPT TO:<user1@demo.test>
         C: DATA
         C: x
         C: .
         C: MAIL FROM:<b@c.example>
         C: NOOP
         C: RSET
         C: QUIT
         C: NOOP
         S: 250-...
         S: 250-...
         S: 250-...
         S: 250-...
         S: 250-...
         S: 250-...
         S: 250 ...
         S: 250 2.1.0 ...
         S: 550 5.1.1 ...
         S: 250 2.1.5 ...
         S: 354 ...
         S: 250 2.0.0 delivered...
         S: 250 2.1.0 ...
         S: 250 2.0.0 ok
         S: 250 2.0.0 ok
         S: 221 2.0.0 ...",
    );
    assert_eq!(session.delivered.len(), 1);
    assert_eq!(session.delivered[0].sender, "<>");
    assert_eq!(session.resets, 1);
}

#[test]
fn commands_out_of_order_are_refused() {
    let session = play(
        config(Profile::Smtp),
        "C: MAIL FROM:<a@b.example>
         S: 503 5.5.1 say who you are first
         C: HELO a
         S: 250 n1.demo.test greets a
         C: RCPT TO:<user1@demo.test>
         S: 503 5.5.1 MAIL comes first
         C: DATA
         S: 503 5.5.1 MAIL comes first
         C: MAIL FROM:<a@b.example>
         S: 250 2.1.0 ...
         C: MAIL FROM:<a@b.example>
         S: 503 5.5.1 a transaction is open, send RSET to give it up
         C: DATA
         S: 503 5.5.1 no valid recipients
         C: RSET
         S: 250 2.0.0 ok
         C: RCPT TO:<user1@demo.test>
         S: 503 5.5.1 MAIL comes first",
    );
    assert_eq!(session.resets, 1);
}

#[test]
fn small_commands_have_their_replies() {
    play(
        config(Profile::Smtp),
        "C: NOOP whatever
         S: 250 2.0.0 ok
         C: VRFY ann
         S: 252 2.0.0 send a message and see
         C: EXPN list
         S: 502 5.7.0 lists are not shown
         C: HELP
         S: 214 2.0.0 ...
         C: STARTTLS
         S: 502 5.5.1 TLS is not offered
         C: AUTH PLAIN
         S: 502 5.5.1 authentication is not offered
         C: FROBNICATE
         S: 500 5.5.1 unknown command
         C: LHLO a
         S: 500 this port wants EHLO
         C: EHLO
         S: 501 say your name
         C: DATA now
         S: 501 5.5.4 this command has no argument",
    );
}

#[test]
fn each_malformed_path_or_parameter_has_its_reply() {
    let session = play(
        config(Profile::Smtp),
        "C: HELO a
         S: 250 ...
         C: MAIL FROM:a@b@c.example
         S: 501 5.1.7 ...
         C: MAIL FROM:<\u{e4}@b.example>
         S: 553 5.6.7 an address beyond ASCII needs MAIL with SMTPUTF8
         C: MAIL FROM:<a@b.example> BODY=BINARYMIME
         S: 555 5.6.1 ...
         C: MAIL FROM:<a@b.example> RET=HDRS
         S: 555 5.5.4 ...
         C: MAIL FROM:<a@b.example> SIZE=x
         S: 501 5.5.4 ...
         C: MAIL FROM:<a@b.example> SIZE=2001
         S: 552 5.3.4 ...
         C: MAIL FROM:<@hop.example:a@b.example> SIZE=2000
         S: 250 2.1.0 ...
         C: RCPT TO:<>
         S: 501 5.1.3 ...
         C: RCPT TO:<user1@demo.test> NOTIFY=NEVER
         S: 555 5.5.4 ...
         C: RCPT TO:<@hop.example,@hop2.example:\"us er\"@[IPv6:2001:db8::1]>
         S: 250 2.1.5 ...
         C: DATA
         S: 354 ...
         C: .
         S: 250 ...",
    );
    assert_eq!(session.delivered[0].sender, "<a@b.example>");
    assert_eq!(session.delivered[0].recipients, ["\"us er\"@[IPv6:2001:db8::1]"]);
    assert_eq!(session.delivered[0].bytes, b"");
}

#[test]
fn second_greeting_aborts_the_transaction() {
    let session = play(
        config(Profile::Smtp),
        "C: HELO a
         S: 250 ...
         C: MAIL FROM:<>
         S: 250 ...
         C: HELO b
         S: 250 ...
         C: DATA
         S: 503 5.5.1 MAIL comes first",
    );
    assert_eq!(session.resets, 1);
    let hello = session.server.hello().unwrap();
    assert_eq!((hello.verb, hello.name.as_str()), (HelloVerb::Helo, "b"));
    assert_eq!(session.server.protocol().to_string(), "SMTP");
}

#[test]
fn command_lines_must_end_with_crlf() {
    let session = play(
        config(Profile::Smtp),
        "C- NOOP\\n
         S: 500 5.5.2 command lines end with CR LF
         C: MAIL FROM:<a@b.example>
         C: NOOP\\rNOOP
         S: 500 5.5.2 a command holds no control characters
         C- \\n
         S: 500 5.5.2 command lines end with CR LF
         C: QUIT
         C: HELO a
         S: 250 ...",
    );
    assert_eq!(session.closed, None);
}

#[test]
fn a_web_request_is_cut_off_before_its_body_is_read() {
    let session = play(
        config(Profile::Smtp),
        "C: POST / HTTP/1.1
         C: EHLO a
         C: MAIL FROM:<a@b.example>
         S: 421 4.7.0 this port speaks another protocol",
    );
    assert_eq!(session.closed, Some(CloseReason::OtherProtocol));
}

#[test]
fn input_after_a_pending_question_is_buffered_and_bounded() {
    let mut session = Session::new(config(Profile::Smtp));
    session.send(b"HELO a\r\n");
    let server = &mut session.server;
    let flood = b"NOOP\r\n".repeat(100_000);
    server.receive(b"MAIL FROM:<>\r\n", session.now);
    assert!(matches!(server.next_event(), Some(Event::Mail(_))));
    let consumed = server.receive(&flood, session.now);
    assert!(consumed < flood.len() && !server.wants_input());
    assert_eq!(server.next_event(), None);
    assert!(server.take_output().is_empty());
    server.accept().unwrap();
    assert_eq!(server.next_event(), Some(Event::Closed(CloseReason::TooManyCommands)));
    let output = String::from_utf8(server.take_output().to_vec()).unwrap();
    assert!(output.starts_with("250 2.1.0 "), "{output}");
}

#[test]
fn an_answer_that_fits_no_question_changes_nothing() {
    let mut session = Session::new(config(Profile::Smtp));
    let server = &mut session.server;
    assert_eq!(server.accept(), Err(WrongAnswer));
    assert_eq!(server.refuse(replies::try_later()), Err(WrongAnswer));
    assert_eq!(server.conclude(&replies::delivered("x")), Err(WrongAnswer));
    assert_eq!(server.tls_started(session.now), Err(WrongAnswer));
    server.receive(
        b"HELO a\r\nMAIL FROM:<>\r\nRCPT TO:<postmaster>\r\nDATA\r\n",
        session.now,
    );
    assert!(matches!(server.next_event(), Some(Event::Hello(_))));
    assert!(matches!(server.next_event(), Some(Event::Mail(_))));
    assert_eq!(server.refuse(replies::delivered("x")), Err(WrongAnswer));
    server.accept().unwrap();
    assert!(matches!(server.next_event(), Some(Event::Rcpt(..))));
    server.accept().unwrap();
    assert_eq!(server.next_event(), Some(Event::DataStart));
    server.accept().unwrap();
    server.receive(b".\r\n", session.now);
    assert!(matches!(server.next_event(), Some(Event::DataEnd(_))));
    assert_eq!(server.accept(), Err(WrongAnswer));
    assert_eq!(server.refuse(replies::try_later()), Err(WrongAnswer));
    assert_eq!(server.conclude(&replies::delivered("x")), Ok(0));
}

#[test]
fn a_421_of_the_session_closes_the_connection() {
    let mut session = Session::new(config(Profile::Smtp));
    session.send(b"HELO a\r\n");
    let server = &mut session.server;
    server.receive(b"MAIL FROM:<>\r\nNOOP\r\n", session.now);
    assert!(matches!(server.next_event(), Some(Event::Mail(_))));
    server.refuse(replies::too_many_connections()).unwrap();
    assert_eq!(server.next_event(), Some(Event::Closed(CloseReason::BySession)));
    let output = String::from_utf8(server.take_output().to_vec()).unwrap();
    assert_eq!(output, wire(&replies::too_many_connections()));
}

#[test]
fn final_reply_counts_as_seen_once_more_input_arrives() {
    let mut session = Session::new(config(Profile::Smtp));
    session.send(b"HELO a\r\nMAIL FROM:<>\r\nRCPT TO:<postmaster>\r\nDATA\r\nx\r\n.\r\n");
    assert!(session.server.is_final_reply_unseen());
    session.send(b"QUIT\r\n");
    assert!(!session.server.is_final_reply_unseen());
}

#[test]
fn utf8_addresses_require_smtputf8() {
    let session = play(
        config(Profile::Smtp),
        "C: HELO a
         S: 250 ...
         C: MAIL FROM :<jörg@bücher.example> smtputf8
         S: 250 ...
         C: RCPT TO : <用户@demo.test>
         S: 250 ...
         C: DATA
         S: 354 ...
         C: .
         S: 250 ...
         C: MAIL FROM:<>
         S: 250 ...
         C: RCPT TO:<用户@demo.test>
         S: 553 5.6.7 ...",
    );
    assert_eq!(session.delivered[0].sender, "<jörg@xn--bcher-kva.example>");
    assert_eq!(session.delivered[0].recipients, ["用户@demo.test"]);
}

#[test]
fn dsn_parameters_are_accepted_if_dsn_is_offered() {
    let mut session = Session::new(config(Profile::Smtp));
    session.server.offer_dsn();
    assert!(session.send(b"EHLO a\r\n").ends_with("250 DSN\r\n"));
    continue_transcript(
        &mut session,
        "C: MAIL FROM:<a@b.example> RET=HDRS ENVID=a+2Bb
         S: 250 2.1.0 ...
         C: RCPT TO:<user1@demo.test> NOTIFY=NEVER NOTIFY=SUCCESS
         S: 501 5.5.4 ...",
    );
    let rcpt = b"RCPT TO:<user1@demo.test> notify=success ORCPT=rfc822;User+2B1@demo.test\r\n";
    session.server.receive(rcpt, session.now);
    let Some(Event::Rcpt(_, dsn)) = session.server.next_event() else {
        panic!("a recipient");
    };
    assert!(dsn.effective_notify().success && !dsn.effective_notify().failure);
    assert_eq!(dsn.original.as_deref(), Some("rfc822;User+1@demo.test"));
}
