//! SMTP and LMTP (RFC 5321, RFC 2033): one message after the other, each recipient with its own outcome.

use super::{ClientError, LineConnection, dot_stuff};

/// The protocol: SMTP or LMTP.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SmtpProtocol {
    /// One reply for a message.
    Smtp,
    /// A reply for each recipient of a message.
    Lmtp,
}

/// The outcome for one recipient: the reply text after `250`, or the error.
pub type RecipientOutcome = Result<String, ClientError>;

/// A session after EHLO or LHLO.
pub struct Smtp {
    wire: LineConnection,
    protocol: SmtpProtocol,
}

impl Smtp {
    /// Connects and sends EHLO or LHLO.
    ///
    /// # Errors
    /// When the server is unreachable or rejects the session.
    pub fn connect(port: u16, protocol: SmtpProtocol) -> Result<Self, ClientError> {
        let mut wire = LineConnection::connect(port)?;
        reply(&mut wire, "220")?;
        wire.send(match protocol {
            SmtpProtocol::Smtp => b"EHLO client.example\r\n",
            SmtpProtocol::Lmtp => b"LHLO client.example\r\n",
        })?;
        reply(&mut wire, "250")?;
        Ok(Self { wire, protocol })
    }

    /// Logs in with the base64 text of AUTH PLAIN.
    ///
    /// # Errors
    /// When the server rejects the login.
    pub fn log_in(&mut self, plain: &str) -> Result<(), ClientError> {
        self.wire.send(format!("AUTH PLAIN {plain}\r\n").as_bytes())?;
        reply(&mut self.wire, "235").map(drop)
    }

    /// Sends a message with CR LF line endings. Returns one outcome for each recipient, in order. Over SMTP all outcomes are the
    /// same.
    pub fn deliver(&mut self, from: &str, to: &[String], message: &[u8]) -> Vec<RecipientOutcome> {
        if let Err(error) = self.envelope(from, to) {
            return vec![Err(error); to.len()];
        }
        let sent = self.wire.send(&dot_stuff(message));
        let mut outcomes: Vec<RecipientOutcome> = Vec::new();
        for _ in to {
            let outcome = match outcomes.last() {
                Some(only) if self.protocol == SmtpProtocol::Smtp => only.clone(),
                Some(Err(gone @ ClientError::Gone(_))) => Err(gone.clone()),
                _ => sent.clone().and_then(|()| reply(&mut self.wire, "250")),
            };
            outcomes.push(outcome);
        }
        outcomes
    }

    /// Sends everything before the message data. One rejected recipient fails the whole message.
    fn envelope(&mut self, from: &str, to: &[String]) -> Result<(), ClientError> {
        let mut exchange = |command: String, code: &str| {
            self.wire.send(command.as_bytes())?;
            reply(&mut self.wire, code)
        };
        let mut send_envelope = || {
            exchange(format!("MAIL FROM:<{from}>\r\n"), "250")?;
            to.iter()
                .try_for_each(|to| exchange(format!("RCPT TO:<{to}>\r\n"), "250").map(drop))?;
            exchange("DATA\r\n".to_owned(), "354")
        };
        let Err(error) = send_envelope() else { return Ok(()) };
        if let ClientError::Refused(_) = error {
            exchange("RSET\r\n".to_owned(), "250")?;
        }
        Err(error)
    }

    /// Sends QUIT.
    ///
    /// # Errors
    /// When the server does not confirm it.
    pub fn quit(mut self) -> Result<(), ClientError> {
        self.wire.send(b"QUIT\r\n")?;
        reply(&mut self.wire, "221").map(drop)
    }
}

/// Reads a whole reply. Returns the text of its last line if it has the expected code.
fn reply(wire: &mut LineConnection, code: &str) -> Result<String, ClientError> {
    loop {
        let line = wire.line()?;
        match line.as_bytes().get(3) {
            Some(b'-') => {}
            Some(b' ') if line.starts_with(code) => return Ok(line[4..].to_owned()),
            Some(b' ') if line.starts_with("421") => return Err(ClientError::Bye(line)),
            Some(b' ') if line.starts_with(['4', '5']) => return Err(ClientError::Refused(line)),
            _ => return Err(ClientError::Nonsense(line)),
        }
    }
}
