//! RCPT (RFC 5321 4.1.1.3) with DSN (RFC 3461).

use mail_model::{ForwardPath, RecipientDsn};

use super::{BadCommand, Command, after_prefix, dsn, parameters};
use crate::path::{Path, read_path};

pub(super) fn read(argument: &[u8]) -> Result<Command, BadCommand> {
    let path = after_prefix(argument, b"TO").ok_or(BadCommand::Usage("RCPT TO:<address>"))?;
    let (path, rest) = read_path(path).map_err(|_| BadCommand::Recipient)?;
    let recipient = match path {
        Path::Null | Path::Name => return Err(BadCommand::Recipient),
        Path::Postmaster => ForwardPath::Postmaster,
        Path::Mailbox(mailbox) => ForwardPath::Mailbox(mailbox),
    };
    let needs_utf8 = !argument[..argument.len() - rest.len()].is_ascii();
    let mut dsn = RecipientDsn::default();
    for (key, value) in parameters(rest).ok_or(BadCommand::Recipient)? {
        match key.as_slice() {
            b"NOTIFY" => dsn::set(&mut dsn.notify, value.and_then(dsn::parse_notify))?,
            b"ORCPT" => dsn::set(&mut dsn.original, value.and_then(dsn::parse_orcpt))?,
            _ => return Err(BadCommand::UnknownParameter),
        }
    }
    Ok(Command::Rcpt {
        recipient,
        dsn,
        needs_utf8,
    })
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
                dsn: RecipientDsn::default(),
                needs_utf8: false
            })
        );
        let Ok(Command::Rcpt { recipient, .. }) = read("rcpt to: <@relay.example:ann@example.org>") else {
            panic!("a recipient");
        };
        assert_eq!(recipient.to_string(), "ann@example.org");
        assert_eq!(read("RCPT TO:<>"), Err(BadCommand::Recipient));
        assert_eq!(read("RCPT TO:<a@b> RRVS=x"), Err(BadCommand::UnknownParameter));
        assert_eq!(read("RCPT <a@b>"), Err(BadCommand::Usage("RCPT TO:<address>")));
    }
}
