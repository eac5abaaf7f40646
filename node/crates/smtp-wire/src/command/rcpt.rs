//! RCPT (RFC 5321 4.1.1.3). No parameter is offered, so none is taken.

use mail_model::ForwardPath;

use super::{BadCommand, Command, after_prefix, parameters};
use crate::path::{Path, read_path};

pub(super) fn read(argument: &[u8]) -> Result<Command, BadCommand> {
    let path = after_prefix(argument, b"TO").ok_or(BadCommand::Usage("RCPT TO:<address>"))?;
    let (path, rest) = read_path(path).map_err(|_| BadCommand::Recipient)?;
    let recipient = match path {
        Path::Null | Path::Name => return Err(BadCommand::Recipient),
        Path::Postmaster => ForwardPath::Postmaster,
        Path::Mailbox(mailbox) => ForwardPath::Mailbox(mailbox),
    };
    let mut parameters = parameters(rest).ok_or(BadCommand::Recipient)?;
    match parameters.next() {
        None => Ok(Command::Rcpt {
            recipient,
            needs_utf8: !argument.is_ascii(),
        }),
        Some(_) => Err(BadCommand::UnknownParameter),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recipients_are_read() {
        let read = |text: &str| Command::read(text.as_bytes());
        assert_eq!(
            read("RCPT TO:<postmaster>"),
            Ok(Command::Rcpt {
                recipient: ForwardPath::Postmaster,
                needs_utf8: false
            })
        );
        let Ok(Command::Rcpt { recipient, .. }) = read("rcpt to: <@relay.example:ann@example.org>") else {
            panic!("a recipient");
        };
        assert_eq!(recipient.to_string(), "ann@example.org");
        assert_eq!(read("RCPT TO:<>"), Err(BadCommand::Recipient));
        assert_eq!(read("RCPT TO:<a@b> NOTIFY=NEVER"), Err(BadCommand::UnknownParameter));
        assert_eq!(read("RCPT <a@b>"), Err(BadCommand::Usage("RCPT TO:<address>")));
    }
}
