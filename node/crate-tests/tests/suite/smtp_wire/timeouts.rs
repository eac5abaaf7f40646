//! Deadlines, with time as a parameter, and node shutdown.

use std::time::Duration;

use smtp_wire::{CloseReason, Event, Machine, Profile, limits};

use crate::smtp_wire::harness::{Session, config};

#[test]
fn command_timeout_starts_when_the_session_begins_to_wait() {
    let session = Session::new(config(Profile::Smtp));
    let later = session.now + Duration::from_secs(60);
    assert_eq!(session.server.deadline(later), later + limits::COMMAND_TIMEOUT);
}

#[test]
fn slowly_sent_line_does_not_extend_its_deadline() {
    let mut session = Session::new(config(Profile::Smtp));
    let start = session.now;
    for byte in b"NOOP" {
        session.send(&[*byte]);
        session.now += Duration::from_secs(60);
    }
    assert_eq!(session.server.deadline(session.now), start + limits::COMMAND_TIMEOUT);
    session.send(b"\r\n");
    assert_eq!(
        session.server.deadline(session.now),
        session.now + limits::COMMAND_TIMEOUT
    );
}

#[test]
fn slowly_sent_message_times_out() {
    let mut session = Session::new(config(Profile::Smtp));
    session.send(b"HELO a\r\nMAIL FROM:<>\r\nRCPT TO:<postmaster>\r\nDATA\r\n");
    let start = session.now;
    assert_eq!(session.server.deadline(start), start + limits::DATA_TIMEOUT);
    session.now += limits::MESSAGE_TIMEOUT - Duration::from_secs(1);
    session.send(b"x");
    assert_eq!(session.server.deadline(session.now), start + limits::MESSAGE_TIMEOUT);
}

#[test]
fn silence_ends_with_421() {
    let mut session = Session::new(config(Profile::Smtp));
    session.server.time_out();
    session.server.time_out();
    assert_eq!(session.server.next_event(), Some(Event::Closed(CloseReason::TimedOut)));
    assert_eq!(session.server.next_event(), None);
    assert_eq!(session.output(), "421 4.4.2 the client was silent or too slow\r\n");
}

#[test]
fn a_node_that_shuts_down_finishes_the_message_under_way() {
    let mut session = Session::new(config(Profile::Smtp));
    session.send(b"HELO a\r\nMAIL FROM:<>\r\nRCPT TO:<postmaster>\r\nDATA\r\n");
    session.server.shut_down();
    assert_eq!(session.send(b"x\r\n"), "");
    assert_eq!(
        session.send(b".\r\n"),
        "250 2.0.0 delivered as 4f2a\r\n421 4.3.2 this node is shutting down, another one takes over\r\n"
    );
    assert_eq!(session.closed, Some(CloseReason::ShuttingDown));
}

#[test]
fn a_client_that_is_locked_out_finishes_the_message_under_way() {
    let mut session = Session::new(config(Profile::Smtp));
    session.send(b"HELO a\r\nMAIL FROM:<>\r\nRCPT TO:<postmaster>\r\nDATA\r\n");
    session.server.lock_out();
    assert_eq!(session.send(b"x\r\n"), "");
    assert_eq!(
        session.send(b".\r\nNOOP\r\n"),
        "250 2.0.0 delivered as 4f2a\r\n421 4.7.0 the owner or an administrator ended this session, log in again\r\n"
    );
    assert_eq!(session.closed, Some(CloseReason::LockedOut));
}
