//! POP3 (RFC 1939).

use super::{ClientError, LineConnection, retry_while_temporary};

/// A session that has logged in.
pub struct Pop3(LineConnection);

impl Pop3 {
    /// Logs in, and retries while the server reports a temporary failure or does not reply. The server closes the connection if
    /// the maildrop's group does not answer.
    ///
    /// # Errors
    /// When the server rejects the login, or stays unreachable.
    pub fn log_in(port: u16, user: &str, password: &str) -> Result<Self, ClientError> {
        let is_retryable = |error: &ClientError| error.is_temporary() || matches!(error, ClientError::Gone(_));
        retry_while_temporary(is_retryable, || Self::log_in_once(port, user, password))
    }

    /// Logs in without retrying.
    ///
    /// # Errors
    /// When the server is unreachable or rejects the login.
    pub fn log_in_once(port: u16, user: &str, password: &str) -> Result<Self, ClientError> {
        let mut session = Self(LineConnection::connect(port)?);
        session.reply()?;
        session.command(&format!("USER {user}"))?;
        session.command(&format!("PASS {password}"))?;
        Ok(session)
    }

    fn reply(&mut self) -> Result<String, ClientError> {
        let line = self.0.line()?;
        match line.strip_prefix("+OK") {
            Some(rest) => Ok(rest.trim_start().to_owned()),
            None if line.starts_with("-ERR") => Err(ClientError::Refused(line)),
            None => Err(ClientError::Nonsense(line)),
        }
    }

    fn command(&mut self, command: &str) -> Result<String, ClientError> {
        self.0.send(format!("{command}\r\n").as_bytes())?;
        self.reply()
    }

    /// Returns the lines of a successful multi-line reply, with dot-stuffing removed.
    fn lines(&mut self, command: &str) -> Result<Vec<Vec<u8>>, ClientError> {
        self.command(command)?;
        let mut lines = Vec::new();
        loop {
            let line = self.0.line_bytes()?;
            match line.as_slice() {
                b"." => return Ok(lines),
                [b'.', rest @ ..] => lines.push(rest.to_vec()),
                _ => lines.push(line),
            }
        }
    }

    /// The unique id of every message, by its number.
    ///
    /// # Errors
    /// When the command fails.
    pub fn uidl(&mut self) -> Result<Vec<(u32, String)>, ClientError> {
        let row = |line: &Vec<u8>| {
            let line = String::from_utf8_lossy(line);
            let (number, id) = line.split_once(' ')?;
            Some((number.parse().ok()?, id.to_owned()))
        };
        let lines = self.lines("UIDL")?;
        let rows = lines.iter().map(row).collect::<Option<_>>();
        rows.ok_or_else(|| ClientError::Nonsense(format!("{lines:?}")))
    }

    /// A whole message.
    ///
    /// # Errors
    /// When the command fails.
    pub fn retrieve(&mut self, number: u32) -> Result<Vec<u8>, ClientError> {
        Ok(joined(&self.lines(&format!("RETR {number}"))?))
    }

    /// The header of a message.
    ///
    /// # Errors
    /// When the command fails.
    pub fn header(&mut self, number: u32) -> Result<Vec<u8>, ClientError> {
        Ok(joined(&self.lines(&format!("TOP {number} 0"))?))
    }

    /// Marks a message to be deleted.
    ///
    /// # Errors
    /// When the command fails.
    pub fn delete(&mut self, number: u32) -> Result<(), ClientError> {
        self.command(&format!("DELE {number}")).map(drop)
    }

    /// Ends the session. The marked messages are deleted once this returns `Ok`.
    ///
    /// # Errors
    /// When the command fails.
    pub fn quit(mut self) -> Result<(), ClientError> {
        self.command("QUIT").map(drop)
    }
}

fn joined(lines: &[Vec<u8>]) -> Vec<u8> {
    let terminated_lines = lines.iter().flat_map(|line| [line.as_slice(), b"\r\n"]);
    terminated_lines.collect::<Vec<_>>().concat()
}
