//! A minimal IMAP4rev1 (RFC 3501) client for tests. It reads literals whole and finds data items by name.

use super::{ClientError, LineConnection, retry_while_temporary};

/// A session that has logged in.
pub struct Imap {
    wire: LineConnection,
    tag: u32,
    /// Unsolicited responses received since the last check.
    unsolicited: Vec<Response>,
}

/// A mailbox that was selected (RFC 3501 section 6.3.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Selected {
    /// The number of messages in the mailbox.
    pub exists: u32,
    /// See RFC 3501 section 2.3.1.1.
    pub uid_validity: u32,
    /// See RFC 3501 section 2.3.1.1.
    pub uid_next: u32,
}

/// Where a message was put (RFC 4315 section 3).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Appended {
    /// The UIDVALIDITY of the destination mailbox.
    pub uid_validity: u32,
    /// The UID of the message in that mailbox.
    pub uid: u32,
}

/// What FETCH says of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fetched {
    /// The message's UID.
    pub uid: u32,
    /// The message's flags, sorted.
    pub flags: Vec<String>,
    /// The fetched body section.
    pub octets: Vec<u8>,
}

/// A response with its literals extracted. Their sizes remain in the text.
#[derive(Clone, Debug)]
struct Response {
    text: String,
    literals: Vec<Vec<u8>>,
}

impl Imap {
    /// Logs in, and retries while the server reports that authentication is temporarily unavailable.
    ///
    /// # Errors
    /// When the server is unreachable or rejects the login.
    pub fn log_in(port: u16, user: &str, password: &str) -> Result<Self, ClientError> {
        retry_while_temporary(ClientError::is_temporary, || Self::log_in_once(port, user, password))
    }

    /// Logs in without retrying.
    ///
    /// # Errors
    /// When the server is unreachable or rejects the login.
    pub fn log_in_once(port: u16, user: &str, password: &str) -> Result<Self, ClientError> {
        let mut session = Self {
            wire: LineConnection::connect(port)?,
            tag: 0,
            unsolicited: Vec::new(),
        };
        let greeting = session.response()?.text;
        if !greeting.starts_with("* OK") {
            return Err(ClientError::Nonsense(greeting));
        }
        session.command(&format!("LOGIN {user} {password}"))?;
        Ok(session)
    }

    /// One response with all its literals.
    fn response(&mut self) -> Result<Response, ClientError> {
        let mut response = Response {
            text: String::new(),
            literals: Vec::new(),
        };
        loop {
            let line = self.wire.line()?;
            response.text.push_str(&line);
            let size = line.strip_suffix('}').and_then(|line| line.rsplit_once('{'));
            let Some(size) = size.and_then(|(_, size)| size.parse().ok()) else {
                break;
            };
            response.literals.push(self.wire.octets(size)?);
        }
        match response.text.strip_prefix("* BYE") {
            Some(_) => Err(ClientError::Bye(response.text)),
            None => Ok(response),
        }
    }

    fn next_tag(&mut self) -> String {
        self.tag += 1;
        format!("t{}", self.tag)
    }

    /// Sends a command. Returns its untagged responses and the text of its `OK`.
    fn command(&mut self, command: &str) -> Result<(Vec<Response>, String), ClientError> {
        let tag = self.next_tag();
        self.wire.send(format!("{tag} {command}\r\n").as_bytes())?;
        self.read_until_tagged(&tag)
    }

    fn read_until_tagged(&mut self, tag: &str) -> Result<(Vec<Response>, String), ClientError> {
        let mut data = Vec::new();
        loop {
            let response = self.response()?;
            if response.text.starts_with("* ") {
                data.push(response);
                continue;
            }
            let Some(rest) = response.text.strip_prefix(tag).and_then(|rest| rest.strip_prefix(' ')) else {
                return Err(ClientError::Nonsense(response.text));
            };
            return match rest.strip_prefix("OK ") {
                Some(text) => Ok((data, text.to_owned())),
                None => Err(ClientError::Refused(rest.to_owned())),
            };
        }
    }

    /// Sends any command, and returns the text of its untagged responses.
    ///
    /// # Errors
    /// When the command does not end with `OK`.
    pub fn untagged(&mut self, command: &str) -> Result<String, ClientError> {
        let (responses, _) = self.command(command)?;
        Ok(responses.into_iter().map(|response| response.text + "\n").collect())
    }

    /// Sends NOOP.
    ///
    /// # Errors
    /// When the command fails.
    pub fn noop(&mut self) -> Result<(), ClientError> {
        self.command("NOOP").map(drop)
    }

    /// Opens a mailbox.
    ///
    /// # Errors
    /// When the command fails.
    pub fn select(&mut self, mailbox: &str) -> Result<Selected, ClientError> {
        let (data, _) = self.command(&format!("SELECT {mailbox}"))?;
        let find = |extract: &dyn Fn(&str) -> Option<u32>| data.iter().find_map(|response| extract(&response.text));
        let code = |name: &str| find(&|text| number_after(text, name));
        let selected = || {
            Some(Selected {
                exists: find(&exists)?,
                uid_validity: code("[UIDVALIDITY ")?,
                uid_next: code("[UIDNEXT ")?,
            })
        };
        selected().ok_or_else(|| ClientError::Nonsense(format!("SELECT: {data:?}")))
    }

    /// Appends a message, with a synchronizing literal if `is_synchronizing`, and a non-synchronizing one otherwise (RFC 7888).
    ///
    /// # Errors
    /// When the command fails.
    pub fn append(
        &mut self,
        mailbox: &str,
        flags: &str,
        message: &[u8],
        is_synchronizing: bool,
    ) -> Result<Appended, ClientError> {
        let tag = self.next_tag();
        let plus = if is_synchronizing { "" } else { "+" };
        let size = message.len();
        self.wire
            .send(format!("{tag} APPEND {mailbox} ({flags}) {{{size}{plus}}}\r\n").as_bytes())?;
        if is_synchronizing {
            loop {
                let response = self.response()?;
                match response.text.as_bytes() {
                    [b'+', ..] => break,
                    [b'*', ..] => {}
                    _ => return Err(ClientError::Refused(response.text)),
                }
            }
        }
        self.wire.send(message)?;
        self.wire.send(b"\r\n")?;
        let (_, reply_text) = self.read_until_tagged(&tag)?;
        parse_uid_code(&reply_text, "[APPENDUID ").ok_or(ClientError::Nonsense(reply_text))
    }

    /// Fetches UID, FLAGS and a body section, such as `BODY.PEEK[]`, of messages by their UIDs.
    ///
    /// # Errors
    /// When the command fails.
    pub fn fetch(&mut self, uids: &str, section: &str) -> Result<Vec<Fetched>, ClientError> {
        let (data, _) = self.command(&format!("UID FETCH {uids} (UID FLAGS {section})"))?;
        // An unsolicited flag update has no literal.
        let is_requested = |response: &Response| response.text.contains(" FETCH (") && !response.literals.is_empty();
        let rows = data.into_iter().filter(is_requested);
        rows.map(Response::fetched).collect()
    }

    /// Changes flags of a message: `change` is `+FLAGS (\Seen)`, for instance.
    ///
    /// # Errors
    /// When the command fails.
    pub fn store(&mut self, uid: u32, change: &str) -> Result<(), ClientError> {
        self.command(&format!("UID STORE {uid} {change}")).map(drop)
    }

    /// Moves a message (RFC 6851) and returns its new location.
    ///
    /// # Errors
    /// When the command fails; [`ClientError::Nonsense`] when the server moved nothing.
    pub fn move_to(&mut self, uid: u32, mailbox: &str) -> Result<Appended, ClientError> {
        let (data, words) = self.command(&format!("UID MOVE {uid} {mailbox}"))?;
        let texts = data
            .iter()
            .map(|response| response.text.as_str())
            .chain([words.as_str()]);
        let copied = texts.clone().find_map(|text| {
            let (_, code) = text.split_once("[COPYUID ")?;
            let (code, _) = code.split_once(']')?;
            let mut words = code.split(' ');
            let uid_validity = words.next()?.parse().ok()?;
            (words.next()?.parse() == Ok(uid)).then_some(())?;
            let uid = words.next()?.parse().ok()?;
            Some(Appended { uid_validity, uid })
        });
        copied.ok_or_else(|| ClientError::Nonsense(format!("UID MOVE {uid}: {:?}", texts.collect::<Vec<_>>())))
    }

    /// Removes a message (RFC 4315).
    ///
    /// # Errors
    /// When the command fails.
    pub fn expunge(&mut self, uid: u32) -> Result<(), ClientError> {
        self.store(uid, "+FLAGS.SILENT (\\Deleted)")?;
        self.command(&format!("UID EXPUNGE {uid}")).map(drop)
    }

    /// Enters IDLE (RFC 2177).
    ///
    /// # Errors
    /// When the command fails.
    pub fn idle(&mut self) -> Result<(), ClientError> {
        let tag = self.next_tag();
        self.wire.send(format!("{tag} IDLE\r\n").as_bytes())?;
        loop {
            let response = self.response()?;
            match response.text.as_bytes() {
                [b'+', ..] => return Ok(()),
                [b'*', ..] => self.unsolicited.push(response),
                _ => return Err(ClientError::Refused(response.text)),
            }
        }
    }

    /// Waits in IDLE until the server reports at least `at_least` messages.
    ///
    /// # Errors
    /// [`ClientError::Gone`] on a timeout.
    pub fn wait_for_exists(&mut self, at_least: u32) -> Result<(), ClientError> {
        let has_enough_messages = |response: &Response| exists(&response.text).is_some_and(|exists| exists >= at_least);
        if self
            .unsolicited
            .drain(..)
            .any(|response| has_enough_messages(&response))
        {
            return Ok(());
        }
        while !has_enough_messages(&self.response()?) {}
        Ok(())
    }

    /// Leaves IDLE.
    ///
    /// # Errors
    /// When the command fails.
    pub fn done(&mut self) -> Result<(), ClientError> {
        self.unsolicited.clear();
        self.wire.send(b"DONE\r\n")?;
        let tag = format!("t{}", self.tag);
        self.read_until_tagged(&tag).map(drop)
    }

    /// Logs out.
    ///
    /// # Errors
    /// When the server does not confirm the logout.
    pub fn log_out(mut self) -> Result<(), ClientError> {
        match self.command("LOGOUT") {
            Err(ClientError::Bye(_)) => Ok(()),
            outcome => outcome.map(drop),
        }
    }
}

impl Response {
    fn fetched(self) -> Result<Fetched, ClientError> {
        let flags = self
            .text
            .split_once("FLAGS (")
            .and_then(|(_, rest)| rest.split_once(')'));
        let (Some(uid), Some((flags, _))) = (number_after(&self.text, "UID "), flags) else {
            return Err(ClientError::Nonsense(self.text));
        };
        let mut flags: Vec<String> = flags.split_whitespace().map(str::to_owned).collect();
        flags.sort();
        let octets = self.literals.into_iter().next().unwrap_or_default();
        Ok(Fetched { uid, flags, octets })
    }
}

/// The number that follows `name`.
pub fn number_after(text: &str, name: &str) -> Option<u32> {
    let (_, rest) = text.split_once(name)?;
    let digits = rest.split(|each: char| !each.is_ascii_digit()).next()?;
    digits.parse().ok()
}

pub fn exists(text: &str) -> Option<u32> {
    text.strip_prefix("* ")?.strip_suffix(" EXISTS")?.parse().ok()
}

/// UIDVALIDITY and one UID of a response code.
pub fn parse_uid_code(text: &str, name: &str) -> Option<Appended> {
    let (_, code) = text.split_once(name)?;
    let (code, _) = code.split_once(']')?;
    let (uid_validity, uid) = code.split_once(' ')?;
    Some(Appended {
        uid_validity: uid_validity.parse().ok()?,
        uid: uid.parse().ok()?,
    })
}
