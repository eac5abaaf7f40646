//! STLS (RFC 2595 4).

use pop3_wire::{AuthPolicy, Config, Event, Machine, Refusal, Tls};

use crate::pop3_wire::harness::{Session, config, play};

fn with_tls() -> Session {
    let config = Config {
        tls: Tls::Offered,
        passwords: AuthPolicy::AfterTls,
        ..config()
    };
    Session::new(config, &[])
}

#[test]
fn clear_text_pipelined_after_stls_is_discarded() {
    let session = play(
        with_tls(),
        "C: CAPA
         S: +OK ...
         S: TOP
         S: UIDL
         S: RESP-CODES
         S: AUTH-RESP-CODE
         S: PIPELINING
         S: EXPIRE NEVER
         S: STLS
         S: .
         C: USER ann
         S: -ERR passwords are taken over TLS only, send STLS first
         C: STLS
         C: USER evil
         C- PASS de
         S: +OK begin TLS",
    );
    play(
        session,
        "C: PASS demo
         S: -ERR USER comes first
         C: STLS
         S: -ERR TLS is already in use
         C: USER ann
         S: +OK ...
         C: PASS demo
         S: +OK 0 messages (0 octets)
         C: STLS
         S: -ERR already logged in",
    );
}

#[test]
fn no_input_is_accepted_during_the_handshake() {
    let mut session = with_tls();
    let server = &mut session.server;
    server.receive(b"STLS\r\n", session.now);
    assert_eq!(server.next_event(), Some(Event::StartTls));
    server.accept_tls().unwrap();
    assert!(!server.wants_input());
    assert_eq!(server.receive(b"QUIT\r\n", session.now), 0);
    assert_eq!(server.next_event(), None);
    server.tls_started(session.now).unwrap();
    assert_eq!(session.send(b"QUIT\r\n"), b"+OK begin TLS\r\n+OK goodbye\r\n");
}

#[test]
fn refused_stls_leaves_the_connection_unchanged() {
    let mut session = with_tls();
    session.server.receive(b"STLS\r\n", session.now);
    assert_eq!(session.server.next_event(), Some(Event::StartTls));
    session.server.refuse(Refusal::TlsUnavailable).unwrap();
    let replies = session.send(b"QUIT\r\n");
    assert_eq!(
        replies,
        b"-ERR [SYS/TEMP] TLS cannot be started for now\r\n+OK goodbye\r\n"
    );
}

#[test]
fn stls_is_not_offered_without_tls() {
    play(
        Session::new(config(), &[]),
        "C: STLS
         S: -ERR TLS is not offered
         C: STLS now
         S: -ERR expected STLS",
    );
}
