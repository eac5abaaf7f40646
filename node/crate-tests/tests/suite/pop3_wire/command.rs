//! Tests of the module `pop3_wire::command`.

use line_wire::Response;
use mail_model::Secret;
use pop3_wire::command::{BadCommand, Command};

#[test]
fn commands_are_read_in_any_case() {
    for (line, command) in [
        ("capa", Command::Capabilities),
        ("user  ann@demo.test ", Command::User("ann@demo.test".to_owned())),
        ("PASS  two words ", Command::Pass(Secret::new(" two words ".to_owned()))),
        ("List", Command::List(None)),
        ("LIST 2", Command::List(Some(2))),
        ("UIDL  3 ", Command::UniqueIds(Some(3))),
        ("TOP 1 0", Command::Top { number: 1, lines: 0 }),
        ("RETR 99999999999999999999", Command::Retrieve(u64::MAX)),
        ("AUTH plain", Command::Auth("plain".to_owned(), None)),
        (
            "AUTH PLAIN =",
            Command::Auth("PLAIN".to_owned(), Some(Response(Vec::new()))),
        ),
        (
            "AUTH PLAIN YWI=",
            Command::Auth("PLAIN".to_owned(), Some(Response(b"ab".to_vec()))),
        ),
    ] {
        assert_eq!(Command::read(line.as_bytes()), Ok(command), "{line}");
    }
}

#[test]
fn each_invalid_command_has_its_own_error() {
    for (line, fault) in [
        (&b""[..], BadCommand::Unknown),
        (b"APOP ann 00", BadCommand::Unknown),
        (b"USER ", BadCommand::Usage("USER name")),
        (b"PASS", BadCommand::Usage("PASS password")),
        (b"STAT 1", BadCommand::Usage("STAT")),
        (b"LIST x", BadCommand::Usage("LIST [message]")),
        (b"LIST 1 2", BadCommand::Usage("LIST [message]")),
        (b"RETR", BadCommand::Usage("RETR message")),
        (b"RETR -1", BadCommand::Usage("RETR message")),
        (b"TOP 1", BadCommand::Usage("TOP message lines")),
        (b"AUTH", BadCommand::Usage("AUTH mechanism [initial-response]")),
        (b"AUTH PLAIN %", BadCommand::Base64),
        (b"NOOP\0", BadCommand::ControlCharacter),
    ] {
        assert_eq!(Command::read(line), Err(fault), "{line:?}");
    }
}

#[test]
fn a_trace_shows_no_password() {
    for line in ["PASS hunter2", "AUTH PLAIN AGFubgBodW50ZXIy"] {
        let debug_output = format!("{:?}", Command::read(line.as_bytes()));
        assert!(
            debug_output.contains("(..)") && !debug_output.contains("hunter2"),
            "{debug_output}"
        );
    }
}
