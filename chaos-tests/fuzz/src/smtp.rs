//! Fuzzes the input of an SMTP, submission or LMTP server. Checks for no panic, and that replies, deliveries and rejections do
//! not depend on packet boundaries.

use smtp_wire::{AuthPolicy, Config, Machine, Profile, Tls};

// The state machine and session of the crate's own transcript tests.
#[path = "../../../node/crate-tests/tests/suite/smtp_wire/harness.rs"]
#[allow(dead_code, reason = "the transcripts use all of it")]
mod harness;

use harness::Session;

pub(crate) fn run(input: &[u8]) {
    let [kind, cut, bytes @ ..] = input else { return };
    let config = Config {
        profile: [Profile::Smtp, Profile::Submission, Profile::Lmtp][usize::from(kind % 3)],
        host: "n1.demo.test".to_owned(),
        message_bytes_max: 300,
        // Plaintext after an accepted STARTTLS is dropped, and its amount depends on the packet boundaries.
        tls: if kind & 64 == 0 { Tls::Absent } else { Tls::Active },
        auth: if kind & 128 == 0 {
            AuthPolicy::Offered
        } else {
            AuthPolicy::Hidden
        },
    };
    let packets = run_session(&config, bytes, usize::from(*cut).max(1));
    assert_eq!(packets, run_session(&config, bytes, 1));
}

/// Returns everything that is externally observable about one connection.
fn run_session(config: &Config, bytes: &[u8], packet_bytes: usize) -> impl PartialEq + std::fmt::Debug + use<> {
    let mut session = Session::new(config.clone());
    let mut output = String::new();
    for packet in bytes.chunks(packet_bytes) {
        if !session.server.wants_input() {
            break;
        }
        output += &session.send(packet);
    }
    let Session {
        delivered,
        faults,
        log_ins,
        closed,
        has_quit,
        ..
    } = session;
    (output, delivered, faults, log_ins, closed, has_quit)
}
