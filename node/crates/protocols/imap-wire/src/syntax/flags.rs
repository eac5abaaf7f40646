//! Flags as arguments of STORE and APPEND (RFC 3501 2.3.2).
//!
//! Flags that a client cannot set are ignored. Migration tools send `\Recent` and other servers' flags, such as `\Indexed`, and
//! would skip the message if these were rejected. Extra spaces are accepted, because Thunderbird writes `( NonJunk)`.

use mail_model::{FlagSet, Keyword, SystemFlags};

use super::cursor::Cursor;
use super::is_atom_char;
use crate::limits::KEYWORDS_MAX;
use crate::refusal::{Parse, Refusal};
use crate::response::Code;

/// `flag-list`
pub(crate) fn read_flag_list(cursor: &mut Cursor<'_>) -> Parse<FlagSet> {
    cursor.open()?;
    let mut flags = FlagSet::default();
    loop {
        if cursor.eat(b')') {
            return Ok(flags);
        }
        read_flag(cursor, &mut flags)?;
        if !cursor.has_more() {
            cursor.close()?;
            return Ok(flags);
        }
    }
}

/// `flag *(SP flag)`
pub(crate) fn read_flags(cursor: &mut Cursor<'_>) -> Parse<FlagSet> {
    let mut flags = FlagSet::default();
    loop {
        read_flag(cursor, &mut flags)?;
        if !cursor.has_more() {
            return Ok(flags);
        }
    }
}

fn read_flag(cursor: &mut Cursor<'_>, flags: &mut FlagSet) -> Parse<()> {
    let is_system = cursor.eat(b'\\');
    let atom = cursor.take_while("a flag", is_atom_char)?;
    let atom = String::from_utf8_lossy(atom);
    if is_system {
        flags.system |= SystemFlags::by_name(&format!("\\{atom}")).unwrap_or_default();
        return Ok(());
    }
    let keyword = Keyword::new(&atom).map_err(|error| Refusal::no(Code::Limit, error.to_string()))?;
    flags.add_keyword(keyword);
    if flags.keywords.len() > KEYWORDS_MAX {
        return Err(Refusal::no(
            Code::Limit,
            format!("a message has at most {KEYWORDS_MAX} keywords"),
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Parse<FlagSet> {
        let mut cursor = Cursor::new(text.as_bytes());
        let flags = read_flag_list(&mut cursor)?;
        cursor.end()?;
        Ok(flags)
    }

    #[test]
    fn system_flags_and_keywords_are_separated() {
        let flags = read("(\\seen $Junk \\Deleted $JUNK)").unwrap();
        assert_eq!(flags.system, SystemFlags::SEEN | SystemFlags::DELETED);
        assert_eq!(flags.keywords, [Keyword::new("$Junk").unwrap()]);
        assert!(read("()").unwrap().is_empty());
    }

    #[test]
    fn unknown_system_flags_and_extra_spaces_are_ignored() {
        let junk = FlagSet {
            system: SystemFlags::SEEN,
            keywords: vec![Keyword::new("NonJunk").unwrap()],
        };
        for text in ["(\\Indexed \\Seen \\Recent NonJunk)", "( \\Seen  NonJunk )"] {
            assert_eq!(read(text), Ok(junk.clone()), "{text}");
        }
    }

    #[test]
    fn invalid_flag_lists_are_rejected() {
        for text in ["(\\*)", "(a", "a", "(\u{e9})", "(\\ Seen)"] {
            assert!(read(text).is_err(), "{text}");
        }
        let too_many_keywords: Vec<String> = (0..=KEYWORDS_MAX).map(|n| format!("k{n}")).collect();
        assert_eq!(
            read(&format!("({})", too_many_keywords.join(" "))).unwrap_err().code,
            Some(Code::Limit)
        );
    }
}
