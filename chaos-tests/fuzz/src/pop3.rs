//! Fuzzes the input of a POP3 server, and a message that the client retrieves. Checks for no panic, and that replies and
//! deletions do not depend on packet boundaries.

use pop3_wire::{AuthPolicy, Config, Machine, Tls};

// The state machine and maildrop of the crate's own transcript tests.
#[path = "../../../node/crate-tests/tests/suite/pop3_wire/harness.rs"]
#[allow(dead_code, reason = "the transcripts use all of it")]
mod harness;

use harness::{Session, config};

pub(crate) fn run(input: &[u8]) {
    let [kind, cut, split, bytes @ ..] = input else { return };
    let (message, bytes) = bytes.split_at(usize::from(*split).min(bytes.len()));
    let config = Config {
        // Plaintext after an accepted STLS is dropped, and its amount depends on the packet boundaries.
        tls: if kind & 1 == 0 { Tls::Absent } else { Tls::Active },
        passwords: if kind & 2 == 0 {
            AuthPolicy::Offered
        } else {
            AuthPolicy::AfterTls
        },
        ..config()
    };
    let logged_in: &[u8] = if kind & 4 == 0 {
        b"USER ann\r\nPASS demo\r\n"
    } else {
        b""
    };
    let bytes = [logged_in, bytes].concat();
    let packets = run_session(&config, message, &bytes, usize::from(*cut).max(1));
    assert_eq!(packets, run_session(&config, message, &bytes, 1));
}

/// Returns everything that is externally observable about one connection.
fn run_session(
    config: &Config,
    message: &[u8],
    bytes: &[u8],
    packet_bytes: usize,
) -> impl PartialEq + std::fmt::Debug + use<> {
    let mut session = Session::new(config.clone(), &[message, b"Subject: b\r\n\r\n.\r\n"]);
    let mut output = Vec::new();
    for packet in bytes.chunks(packet_bytes) {
        if !session.server.wants_input() {
            break;
        }
        output.extend(session.send(packet));
    }
    (output, session.committed, session.closed, session.has_quit)
}
