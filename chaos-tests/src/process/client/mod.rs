//! Small mail clients over std sockets, for tests that must know exactly what a server has and has not answered. Third-party
//! clients hide that.
//!
//! Invariant: the clients distinguish a closed connection, a missing reply and a rejection. After the first two, the command may
//! have taken effect.

#[doc(hidden)]
pub mod imap;
mod jmap;
mod pop3;
mod smtp;

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::time::Instant;

pub use imap::{Appended, Fetched, Imap, Selected};
pub use jmap::{EventSource, Jmap, JmapServer, jmap_request};
pub use pop3::Pop3;
pub use smtp::{RecipientOutcome, Smtp, SmtpProtocol};

use super::backoff::Backoff;
use super::limits::{LINE_BYTES_MAX, LITERAL_BYTES_MAX, REPLY_TIMEOUT, WAIT_TIMEOUT};

/// Why a command failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ClientError {
    /// The connection ended, or no reply came in time.
    #[error("the connection ended: {0}")]
    Gone(String),
    /// The server announced that it is closing the session.
    #[error("the server said {0:?}")]
    Bye(String),
    /// The server rejected the command with this text.
    #[error("refused: {0:?}")]
    Refused(String),
    /// The server's reply is invalid.
    #[error("nonsense from the server: {0:?}")]
    Nonsense(String),
}

impl ClientError {
    /// Whether the server asks to try again later: SMTP 4xx (RFC 5321), IMAP and POP3 by their response codes (RFC 5530,
    /// RFC 2449, RFC 3206).
    #[must_use]
    pub fn is_temporary(&self) -> bool {
        let Self::Refused(text) = self else { return false };
        let codes = ["[UNAVAILABLE]", "[INUSE]", "[IN-USE]", "[SYS/TEMP]"];
        text.starts_with('4') || codes.iter().any(|code| text.contains(code))
    }
}

impl From<std::io::Error> for ClientError {
    fn from(error: std::io::Error) -> Self {
        Self::Gone(error.to_string())
    }
}

/// Retries while `is_temporary` classifies the error as temporary, as users of a busy server do. How long that lasts depends on
/// the machine.
///
/// # Errors
/// A permanent error, or the last temporary one at the timeout.
pub fn retry_while_temporary<T, E>(
    is_temporary: impl Fn(&E) -> bool,
    mut attempt: impl FnMut() -> Result<T, E>,
) -> Result<T, E> {
    let deadline = Instant::now() + WAIT_TIMEOUT;
    let mut backoff = Backoff::new();
    loop {
        match attempt() {
            Err(error) if is_temporary(&error) && Instant::now() < deadline => backoff.sleep(),
            outcome => return outcome,
        }
    }
}

/// A line-oriented connection.
struct LineConnection {
    stream: BufReader<TcpStream>,
}

impl LineConnection {
    fn connect(port: u16) -> Result<Self, ClientError> {
        let stream = TcpStream::connect(("127.0.0.1", port))?;
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(REPLY_TIMEOUT))?;
        stream.set_write_timeout(Some(REPLY_TIMEOUT))?;
        Ok(Self {
            stream: BufReader::new(stream),
        })
    }

    fn send(&mut self, bytes: &[u8]) -> Result<(), ClientError> {
        Ok(self.stream.get_mut().write_all(bytes)?)
    }

    /// Reads a line, without its line ending.
    fn line_bytes(&mut self) -> Result<Vec<u8>, ClientError> {
        let mut line = Vec::new();
        self.stream.by_ref().take(LINE_BYTES_MAX).read_until(b'\n', &mut line)?;
        if !line.ends_with(b"\r\n") {
            return Err(ClientError::Gone(format!("after {:?}", String::from_utf8_lossy(&line))));
        }
        line.truncate(line.len() - 2);
        Ok(line)
    }

    fn line(&mut self) -> Result<String, ClientError> {
        Ok(String::from_utf8_lossy(&self.line_bytes()?).into_owned())
    }

    fn octets(&mut self, count: usize) -> Result<Vec<u8>, ClientError> {
        if count > LITERAL_BYTES_MAX {
            return Err(ClientError::Nonsense(format!("{count} octets")));
        }
        let mut octets = vec![0; count];
        self.stream.read_exact(&mut octets)?;
        Ok(octets)
    }
}

/// Dot-stuffs a message and appends the terminating line (RFC 5321 section 4.5.2).
pub fn dot_stuff(message: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(message.len() + message.len() / 32 + 3);
    for line in message.split_inclusive(|byte| *byte == b'\n') {
        if line.starts_with(b".") {
            out.push(b'.');
        }
        out.extend_from_slice(line);
    }
    out.extend_from_slice(b".\r\n");
    out
}
