//! HELO, EHLO (RFC 5321 4.1.1.1) and LHLO (RFC 2033 4.1).

use super::{BadCommand, Command};
use crate::limits::HELLO_BYTES_MAX;

/// The greeting command that the client used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HelloVerb {
    /// SMTP without extensions.
    Helo,
    /// SMTP with extensions.
    Ehlo,
    /// LMTP.
    Lhlo,
}

/// The client's greeting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hello {
    /// The command that the client used.
    pub verb: HelloVerb,
    /// The client's name: 1 to [`HELLO_BYTES_MAX`] octets of printable ASCII without spaces. Any other octet is replaced by `?`.
    /// There is no further validation, and RFC 5321 4.1.4 forbids rejecting the name. Clients behind NAT cannot know their name,
    /// and mail clients send arbitrary text, such as a computer name with an umlaut or a space.
    pub name: String,
}

pub(super) fn read(verb: HelloVerb, argument: &[u8]) -> Result<Command, BadCommand> {
    if !(1..=HELLO_BYTES_MAX).contains(&argument.len()) {
        return Err(BadCommand::HelloArgument);
    }
    let to_printable = |byte: &u8| {
        if byte.is_ascii_graphic() {
            char::from(*byte)
        } else {
            '?'
        }
    };
    let name = argument.iter().map(to_printable).collect();
    Ok(Command::Hello(Hello { verb, name }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_becomes_one_printable_word() {
        let read = |text: &str| Command::read(text.as_bytes());
        let verb = HelloVerb::Ehlo;
        for (input, name) in [("my_pc[1] ", "my_pc[1]"), ("M\u{dc}LLER PC", "M??LLER?PC")] {
            let name = name.to_owned();
            assert_eq!(read(&format!("ehlo {input}")), Ok(Command::Hello(Hello { verb, name })));
        }
        for text in ["EHLO", "HELO "] {
            assert_eq!(read(text), Err(BadCommand::HelloArgument), "{text}");
        }
        assert!(read(&format!("EHLO {}", "x".repeat(HELLO_BYTES_MAX + 1))).is_err());
    }
}
