//! What happens at each limit of a connection, and deadlines with time as a parameter.

use std::time::Duration;

use pop3_wire::{CloseReason, Event, Machine, Maildrop, limits};

use crate::pop3_wire::harness::{Session, config, play};

fn new_session() -> Session {
    Session::new(config(), &[])
}

#[test]
fn an_overlong_command_is_refused_and_the_next_one_read() {
    let mut session = new_session();
    let longest = format!("USER {}\r\n", "x".repeat(limits::COMMAND_BYTES_MAX - 7));
    assert_eq!(session.send(longest.as_bytes()), b"+OK send the password\r\n");
    let longer = format!("USER {}\r\nQUIT\r\n", "x".repeat(limits::COMMAND_BYTES_MAX - 6));
    assert_eq!(
        session.send(longer.as_bytes()),
        b"-ERR the line is too long\r\n+OK goodbye\r\n"
    );
}

#[test]
fn long_sasl_response_is_accepted_up_to_the_limit() {
    let mut session = new_session();
    let long_response = "A".repeat(limits::COMMAND_BYTES_MAX + 1);
    let replies = session.send(format!("AUTH PLAIN {long_response}\r\n").as_bytes());
    assert_eq!(
        replies,
        b"-ERR the response does not have the form of its mechanism\r\n"
    );
    let too_long = "A".repeat(limits::AUTH_LINE_BYTES_MAX);
    let replies = session.send(format!("AUTH PLAIN\r\n{too_long}\r\n").as_bytes());
    assert_eq!(replies, b"+ \r\n-ERR the line is too long\r\n");
}

#[test]
fn lines_must_end_with_crlf() {
    play(
        new_session(),
        "C- QUIT\\n
         S: -ERR command lines end with CR LF
         C: QUIT
         C: USER\\rann
         S: -ERR a command holds no control characters
         C- \\n
         S: -ERR command lines end with CR LF",
    );
}

#[test]
fn too_many_errors_end_the_connection() {
    let mut session = new_session();
    let replies = session.send(&b"STAT\r\n".repeat(limits::ERRORS_MAX as usize + 5));
    let replies = String::from_utf8(replies).unwrap();
    assert_eq!(
        replies.matches("-ERR log in first").count(),
        limits::ERRORS_MAX as usize + 1
    );
    assert!(replies.ends_with("-ERR too many errors\r\n"));
    assert_eq!(session.closed, Some(CloseReason::TooManyErrors));
    assert_eq!(session.send(b"QUIT\r\n"), b"");
}

#[test]
fn a_few_unknown_commands_end_the_connection() {
    let mut session = new_session();
    session.send(&b"User-Agent: x\r\n".repeat(limits::UNKNOWN_COMMANDS_MAX as usize));
    assert_eq!(session.closed, None);
    session.send(b"Host: x\r\n");
    assert_eq!(session.closed, Some(CloseReason::TooManyErrors));
}

#[test]
fn unknown_message_numbers_do_not_count_as_client_errors() {
    let mut session = Session::logged_in(&[]);
    session.send(&b"RETR 1\r\n".repeat(1_000));
    assert_eq!(session.closed, None);
}

#[test]
fn a_long_list_and_many_commands_wait_for_the_client_to_read() {
    let mut session = new_session();
    let server = &mut session.server;
    server.receive(b"USER ann\r\nPASS demo\r\nUIDL\r\nSTAT\r\n", session.now);
    assert!(matches!(server.next_event(), Some(Event::Auth(_))));
    let mut maildrop = Maildrop::new();
    for number in 1..=50_000 {
        maildrop.push(10, &format!("{number:070}")).unwrap();
    }
    server.log_in(maildrop).unwrap();
    let (mut replies, mut rounds) = (Vec::new(), 0);
    loop {
        assert_eq!(server.next_event(), None);
        let output = server.take_output();
        assert!(output.len() < limits::OUTPUT_PAUSE_BYTES + limits::STATUS_BYTES_MAX);
        if output.is_empty() {
            break;
        }
        replies.extend_from_slice(&output);
        rounds += 1;
    }
    let replies = String::from_utf8(replies).unwrap();
    assert!(rounds > 50 && replies.ends_with("\r\n.\r\n+OK 50000 500000\r\n"));
    assert_eq!(replies.lines().count(), 1 + 1 + 1 + 50_000 + 1 + 1);
}

#[test]
fn input_during_a_pending_question_is_buffered_and_bounded() {
    let mut session = Session::logged_in(&[b"x"]);
    let server = &mut session.server;
    server.receive(b"RETR 1\r\n", session.now);
    assert!(matches!(server.next_event(), Some(Event::Retrieve { .. })));
    let flood = b"NOOP\r\n".repeat(10_000);
    let consumed = server.receive(&flood, session.now);
    assert!(consumed < flood.len() && !server.wants_input());
    assert_eq!(server.next_event(), None);
    assert!(server.take_output().is_empty());
}

#[test]
fn login_timeout_is_shorter_than_idle_timeout() {
    let session = new_session();
    let later = session.now + Duration::from_secs(60);
    assert_eq!(session.server.deadline(later), later + limits::LOGIN_TIMEOUT);
    let session = Session::logged_in(&[]);
    assert_eq!(session.server.deadline(later), later + limits::IDLE_TIMEOUT);
}

#[test]
fn sending_a_line_slowly_does_not_extend_its_deadline() {
    let mut session = Session::logged_in(&[]);
    let started_at = session.now;
    for byte in b"NOOP" {
        session.send(&[*byte]);
        session.now += Duration::from_secs(60);
    }
    assert_eq!(session.server.deadline(session.now), started_at + limits::IDLE_TIMEOUT);
}

#[test]
fn idle_timeout_closes_without_a_reply_and_without_deleting() {
    let mut session = Session::logged_in(&[b"x"]);
    session.send(b"DELE 1\r\n");
    session.server.time_out();
    assert_eq!(session.send(b""), b"");
    assert_eq!(session.closed, Some(CloseReason::TimedOut));
    assert_eq!(session.committed, None);
}

#[test]
fn shutdown_finishes_the_reply_in_progress() {
    let mut session = Session::logged_in(&[b"x"]);
    session.server.receive(b"RETR 1\r\nDELE 1\r\n", session.now);
    assert!(matches!(session.server.next_event(), Some(Event::Retrieve { .. })));
    session.server.begin_message().unwrap();
    session.server.shut_down();
    assert_eq!(session.send(b""), b"+OK 3 octets\r\n");
    session.server.push_message(b"x").unwrap();
    session.server.end_message().unwrap();
    assert_eq!(session.send(b""), b"x\r\n.\r\n");
    assert_eq!(session.closed, Some(CloseReason::ShuttingDown));
}

#[test]
fn locked_out_client_gets_an_error_at_its_next_command_and_deletes_nothing() {
    let mut session = Session::logged_in(&[b"x"]);
    session.send(b"DELE 1\r\n");
    session.server.lock_out();
    assert_eq!(session.send(b""), b"");
    assert_eq!(session.closed, None);
    assert_eq!(
        session.send(b"QUIT\r\n"),
        b"-ERR [AUTH] the owner or an administrator ended this session, log in again\r\n"
    );
    assert_eq!(session.closed, Some(CloseReason::LockedOut));
    assert_eq!(session.committed, None);
}
