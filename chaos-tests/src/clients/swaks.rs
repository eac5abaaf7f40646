//! swaks, one process for each message.

use std::fs;
use std::process::{Command, Output};

use super::{
    DeliveryOutcome, Endpoint, OutgoingMessage, PASSWORD, Protocol, Sender, Submitter, address, read, run, text,
};
use crate::mail::{as_smtp_carries, dot_stuffed};

/// swaks: SMTP with STARTTLS, and LMTP.
#[derive(Debug)]
pub struct Swaks;

/// The exit status of swaks when the message itself was rejected.
const REJECTION_EXIT_CODE: i32 = 26;

impl Sender for Swaks {
    fn name(&self) -> &'static str {
        "swaks"
    }

    fn deliver(&self, to: &Endpoint, protocol: Protocol, messages: &[OutgoingMessage]) -> Vec<DeliveryOutcome> {
        messages.iter().map(|message| deliver(to, protocol, message)).collect()
    }
}

impl Submitter for Swaks {
    fn submit(&self, endpoint: &Endpoint, standard_port: u16, (from, to): (u32, u32), subject: &str) -> Output {
        let tls = if standard_port == 465 {
            "--tls-on-connect"
        } else {
            "--tls"
        };
        run(Command::new("swaks")
            .args(["--server", "127.0.0.1", "--port", &endpoint.port(standard_port), tls])
            .args(["--auth-user", &address(from), "--auth-password", PASSWORD])
            .args(["--from", &address(from), "--to", &address(to)])
            .args(["--header", &format!("Subject: {subject}")]))
    }
}

fn deliver(to: &Endpoint, protocol: Protocol, outgoing: &OutgoingMessage) -> DeliveryOutcome {
    // When set to leave the message unchanged, swaks needs it dot-stuffed and with the terminating dot.
    let mut data = dot_stuffed(&as_smtp_carries(&read(&outgoing.file)));
    data.push(b'.');
    let file = to.dir.join("swaks.data");
    fs::write(&file, data).expect("a file can be written");
    let mut swaks = Command::new("swaks");
    swaks
        .args([
            "--server",
            "127.0.0.1",
            "--port",
            &to.port(protocol.port()),
            "--helo",
            "swaks.example",
        ])
        .args([
            "--from",
            &outgoing.sender(),
            "--to",
            &outgoing.recipient(),
            "--timeout",
            "120",
        ])
        .args(["--no-data-fixup", "--suppress-data", "--data"])
        .arg(format!("@{}", file.display()));
    match protocol {
        Protocol::Smtp => swaks.arg("--tls"),
        Protocol::Lmtp => swaks.args(["--protocol", "LMTP"]),
    };
    let output = run(&mut swaks);
    let is_accepted = output.status.success();
    let transcript = text(&output.stdout);
    assert!(
        is_accepted || output.status.code() == Some(REJECTION_EXIT_CODE),
        "{swaks:?}: {}\n{transcript}\n{}",
        output.status,
        text(&output.stderr)
    );
    DeliveryOutcome {
        id: outgoing.id,
        is_accepted,
        reply: reply(&transcript),
    }
}

/// Returns the last reply before the one to QUIT. swaks prefixes replies with a two-character arrow, one character longer when
/// encrypted, and with stars for errors.
fn reply(transcript: &str) -> String {
    let reply = |line: &str| {
        let (arrow, reply) = line.split_at_checked(4)?;
        matches!(arrow, "<-  " | "<~  " | "<** " | "<~* ").then(|| reply.trim().to_owned())
    };
    let mut replies = transcript.lines().filter_map(reply);
    replies.rfind(|reply| !reply.starts_with("221 ")).unwrap_or_default()
}
