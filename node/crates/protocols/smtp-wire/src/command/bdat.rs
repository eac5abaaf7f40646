//! BDAT (RFC 3030 2): a chunk size and an optional LAST. The chunk follows regardless of the reply.

use super::{BadCommand, Command, number};

pub(super) fn read(argument: &[u8]) -> Result<Command, BadCommand> {
    let mut tokens = argument.split(|byte| *byte == b' ').filter(|word| !word.is_empty());
    let bytes = tokens.next().and_then(number).ok_or(BadCommand::Bdat)?;
    let is_last = match tokens.next() {
        None => false,
        Some(word) if word.eq_ignore_ascii_case(b"LAST") => true,
        Some(_) => return Err(BadCommand::Bdat),
    };
    match tokens.next() {
        None => Ok(Command::Bdat { bytes, is_last }),
        Some(_) => Err(BadCommand::Bdat),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bdat_has_a_size_and_an_optional_last() {
        let read = |text: &str| Command::read(text.as_bytes());
        let chunk = |bytes, is_last| Ok(Command::Bdat { bytes, is_last });
        assert_eq!(read("BDAT 0 last"), chunk(0, true));
        assert_eq!(read("bdat 1000"), chunk(1000, false));
        for text in [
            "BDAT",
            "BDAT x",
            "BDAT -1",
            "BDAT 1 FIRST",
            "BDAT 1 LAST LAST",
            "BDAT 99999999999999999999",
        ] {
            assert_eq!(read(text), Err(BadCommand::Bdat), "{text}");
        }
    }
}
