//! AUTH (RFC 4954 4).

use line_wire::Response;

use super::{BadCommand, Command};

/// The arguments of the command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct AuthCommand {
    /// The mechanism name as the client wrote it.
    pub(crate) mechanism: String,
    pub(crate) initial_response: Option<Response>,
}

pub(super) fn read(argument: &[u8]) -> Result<Command, BadCommand> {
    let mut tokens = argument.split(|byte| *byte == b' ').filter(|word| !word.is_empty());
    let usage = BadCommand::Usage("AUTH mechanism [initial-response]");
    let mechanism = String::from_utf8_lossy(tokens.next().ok_or(usage)?).into_owned();
    let initial = tokens
        .next()
        .map(|word| Response::initial(word).ok_or(BadCommand::Base64));
    let initial = initial.transpose()?;
    if tokens.next().is_some() {
        return Err(usage);
    }
    Ok(Command::Auth(AuthCommand {
        mechanism,
        initial_response: initial,
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_initial_response_may_be_missing_or_empty() {
        let read = |text: &str| match Command::read(text.as_bytes()) {
            Ok(Command::Auth(auth)) => Ok(auth.initial_response.map(|initial| initial.0)),
            Ok(other) => panic!("{other:?} is no AUTH"),
            Err(fault) => Err(fault),
        };
        assert_eq!(read("AUTH plain"), Ok(None));
        assert_eq!(read("AUTH LOGIN ="), Ok(Some(Vec::new())));
        assert_eq!(read("auth PLAIN AGEAYg=="), Ok(Some(b"\0a\0b".to_vec())));
        assert_eq!(read("AUTH PLAIN %"), Err(BadCommand::Base64));
        assert!(read("AUTH").is_err() && read("AUTH PLAIN = =").is_err());
    }

    #[test]
    fn a_trace_of_the_command_shows_no_password() {
        let debug_text = format!("{:?}", Command::read(b"AUTH PLAIN AGFubgBodW50ZXIy"));
        assert!(debug_text.contains("Some(Response(..))"), "{debug_text}");
    }
}
