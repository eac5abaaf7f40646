//! curl, one process for each message.

use std::process::{Command, Output};

use super::{DeliveryOutcome, Endpoint, OutgoingMessage, PASSWORD, Protocol, Sender, Submitter, address, run, text};

/// curl: SMTP with STARTTLS, IMAP and POP3 over TLS.
#[derive(Debug)]
pub struct Curl;

/// curl's exit codes when a server rejects what it sent (CURLE_SEND_ERROR, CURLE_WEIRD_SERVER_REPLY, CURLE_UPLOAD_FAILED).
const REJECTION_EXIT_CODES: [i32; 3] = [55, 8, 25];

impl Sender for Curl {
    fn name(&self) -> &'static str {
        "curl"
    }

    fn deliver(&self, to: &Endpoint, protocol: Protocol, messages: &[OutgoingMessage]) -> Vec<DeliveryOutcome> {
        assert_eq!(protocol, Protocol::Smtp, "curl does not speak LMTP");
        let deliver = |message: &OutgoingMessage| {
            let mut curl = curl(to);
            curl.arg("--ssl-reqd")
                .arg(format!("smtp://localhost:{}/curl.example", to.port(25)))
                .args(["--mail-from", &message.sender(), "--mail-rcpt", &message.recipient()])
                .arg("--upload-file")
                .arg(&message.file);
            delivery_outcome(message, &mut curl)
        };
        messages.iter().map(deliver).collect()
    }
}

impl Submitter for Curl {
    fn submit(&self, endpoint: &Endpoint, standard_port: u16, (from, to): (u32, u32), subject: &str) -> Output {
        let scheme = if standard_port == 465 { "smtps" } else { "smtp" };
        run(curl(endpoint)
            .args([
                "--ssl-reqd",
                &format!("{scheme}://localhost:{}", endpoint.port(standard_port)),
            ])
            .args([
                "--user",
                &credentials(from),
                "--mail-from",
                &address(from),
                "--mail-rcpt",
                &address(to),
            ])
            .arg("--upload-file")
            .arg(endpoint.write("message", &format!("Subject: {subject}\r\n\r\nHello.\r\n"))))
    }
}

impl Curl {
    /// Puts messages into INBOX over IMAP.
    #[must_use]
    pub fn append(to: &Endpoint, messages: &[OutgoingMessage]) -> Vec<DeliveryOutcome> {
        let append = |message: &OutgoingMessage| {
            let mut curl = curl(to);
            curl.arg(format!("imaps://localhost:{}/INBOX", to.port(993)))
                .args(["--user", &credentials(message.account)])
                .arg("--upload-file")
                .arg(&message.file);
            delivery_outcome(message, &mut curl)
        };
        messages.iter().map(append).collect()
    }

    /// The message of that UID in the account's INBOX. Marks it as seen.
    ///
    /// # Panics
    /// When it cannot be read.
    #[must_use]
    pub fn read_imap(from: &Endpoint, account: u32, uid: &str) -> Vec<u8> {
        let url = format!("imaps://localhost:{}/INBOX;UID={uid}", from.port(993));
        retrieve(curl(from).arg(url).args(["--user", &credentials(account)]))
    }

    /// The message of that number in the account's maildrop.
    ///
    /// # Panics
    /// When it cannot be read.
    #[must_use]
    pub fn read_pop3(from: &Endpoint, account: u32, number: usize) -> Vec<u8> {
        let url = format!("pop3s://localhost:{}/{number}", from.port(995));
        retrieve(curl(from).arg(url).args(["--user", &credentials(account)]))
    }
}

fn credentials(account: u32) -> String {
    format!("{}:{PASSWORD}", address(account))
}

fn curl(endpoint: &Endpoint) -> Command {
    let mut curl = Command::new("curl");
    // Ignore the configuration of the user who runs the test.
    curl.args([
        "--disable",
        "--silent",
        "--show-error",
        "--verbose",
        "--max-time",
        "300",
        "--cacert",
    ]);
    curl.arg(&endpoint.ca);
    curl
}

fn retrieve(curl: &mut Command) -> Vec<u8> {
    let output = run(curl);
    assert!(
        output.status.success(),
        "{curl:?}: {}\n{}",
        output.status,
        text(&output.stderr)
    );
    output.stdout
}

fn delivery_outcome(outgoing: &OutgoingMessage, curl: &mut Command) -> DeliveryOutcome {
    let output = run(curl);
    let is_accepted = output.status.success();
    let is_refused = output
        .status
        .code()
        .is_some_and(|code| REJECTION_EXIT_CODES.contains(&code));
    assert!(
        is_accepted || is_refused,
        "{curl:?}: {}\n{}",
        output.status,
        text(&output.stderr)
    );
    DeliveryOutcome {
        id: outgoing.id,
        is_accepted,
        reply: reply(&output),
    }
}

/// Returns the last reply before the one to QUIT or LOGOUT.
fn reply(output: &Output) -> String {
    let transcript = text(&output.stderr);
    let is_decisive = |line: &&str| !line.starts_with("221 ") && !line.contains("LOGOUT") && !line.starts_with("* BYE");
    let mut replies = transcript.lines().filter_map(|line| line.strip_prefix("< "));
    replies.rfind(is_decisive).unwrap_or_default().trim_end().to_owned()
}
