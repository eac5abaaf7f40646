//! Runs transcripts of `C:` and `S:` lines against the state machine, backed by a test session with three messages.
//!
//! - `C: text` sends a line with CRLF. `C= text` sends octets without CRLF, and understands the escapes `\r`, `\n` and `\0`.
//! - `S: text` expects the next reply line. Every line that the server sends must be expected before the next `C`.
//! - `S! closed` expects that the connection was closed after the preceding lines.
//!
//! The test session is minimal, but it builds its responses from the parsed commands, using the real response writers.

mod session;

use session::Session;

/// Runs `script`; panics where client and server disagree.
pub(crate) fn transcript(script: &str) {
    run(Session::new(), script);
}

/// Runs `script` with a user logged in and the mailbox selected.
pub(crate) fn selected_transcript(script: &str) {
    run(Session::selected(), script);
}

fn run(mut session: Session, script: &str) {
    for (index, line) in script.lines().enumerate() {
        let line = line.trim_start();
        let location = || format!("line {} of the transcript: {line}", index + 1);
        if line.is_empty() {
            continue;
        }
        let (kind, text) = line.split_at(2);
        let text = text.strip_prefix(' ').unwrap_or(text);
        match kind {
            "C:" | "C=" => {
                assert_eq!(session.next_line(), None, "unexpected before {}", location());
                let end = if kind == "C:" { "\r\n" } else { "" };
                session.send(format!("{}{end}", unescape(text)).as_bytes());
            }
            "S:" => assert_eq!(session.next_line().as_deref(), Some(text), "at {}", location()),
            "S!" => assert!(session.is_closed(), "still open at {}", location()),
            _ => panic!("what is {}", location()),
        }
    }
    assert_eq!(session.next_line(), None, "unexpected at the end");
}

fn unescape(text: &str) -> String {
    text.replace("\\r", "\r").replace("\\n", "\n").replace("\\0", "\0")
}
