//! LIST and LSUB (RFC 3501 6.3.8, 6.3.9), and what some clients want LIST to return wherever SPECIAL-USE is offered (RFC 6154 2).
//!
//! The reference is simply put before the pattern: with one hierarchy there is no other meaning that a user could
//! want.

use crate::limits::PATTERN_BYTES_MAX;
use crate::refusal::{Parse, Refusal};
use crate::response::Code;
use crate::syntax::{Cursor, Encoding, ListPattern, is_list_char};

/// The arguments of LIST or LSUB.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListCommand {
    /// What is asked for.
    pub target: ListTarget,
    /// Only mailboxes with a special use (RFC 6154 2).
    pub only_special: bool,
}

/// What LIST asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ListTarget {
    /// An empty pattern: the separator, and the root of the reference.
    Separator,
    /// The mailboxes whose names match.
    Matching(ListPattern),
}

/// LIST, maybe with a selection, and with return options: those are known that every reply heeds anyway.
pub(super) fn read_list(cursor: &mut Cursor<'_>) -> Parse<ListCommand> {
    let mut only_special = false;
    if cursor.eat(b'(') {
        only_special = read_options(cursor, &["SPECIAL-USE"])?;
        cursor.space()?;
    }
    let command = read(cursor)?;
    if cursor.has_more() && cursor.eat_word("RETURN") {
        cursor.space()?;
        cursor.open()?;
        read_options(cursor, &["SPECIAL-USE", "CHILDREN"])?;
    }
    Ok(ListCommand {
        only_special,
        ..command
    })
}

/// The options behind an opening parenthesis. Returns whether there are any.
fn read_options(cursor: &mut Cursor<'_>, known: &[&str]) -> Parse<bool> {
    let mut any = false;
    cursor.skip_blanks();
    while !cursor.eat(b')') {
        let option = cursor.atom("an option")?;
        if !known.iter().any(|known| known.eq_ignore_ascii_case(option)) {
            return Err(Refusal::bad(format!(
                "the options of LIST here are {}",
                known.join(" and ")
            )));
        }
        cursor.skip_blanks();
        any = true;
    }
    Ok(any)
}

pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<ListCommand> {
    let reference = decode(&cursor.astring("a reference")?, cursor.encoding);
    cursor.space()?;
    let pattern = decode(&cursor.string_or("a pattern", is_list_char)?, cursor.encoding);
    let target = if pattern.is_empty() {
        ListTarget::Separator
    } else {
        let pattern = ListPattern::new(&format!("{reference}{pattern}"));
        let too_long = || Refusal::no(Code::Limit, format!("a pattern has at most {PATTERN_BYTES_MAX} octets"));
        ListTarget::Matching(pattern.ok_or_else(too_long)?)
    };
    let only_special = false;
    Ok(ListCommand { target, only_special })
}

/// A pattern makes no mailbox. So one that is not encoded, such as `R&D*`, can stand for what it says.
fn decode(wire: &[u8], encoding: Encoding) -> String {
    encoding
        .decode(wire)
        .unwrap_or_else(|_| String::from_utf8_lossy(wire).into_owned())
}

#[cfg(test)]
mod tests {
    use super::super::{Command, read_for_test};
    use super::*;

    #[test]
    fn reference_and_pattern_are_one() {
        let Ok(Command::List(list)) = read_for_test("LIST Entw&APw-rfe/ %]*") else {
            panic!("a list")
        };
        assert_eq!(
            list.target,
            ListTarget::Matching(ListPattern::new("Entw\u{fc}rfe/%]*").unwrap())
        );
        let Ok(Command::Lsub(list)) = read_for_test("LSUB \"\" \"*\"") else {
            panic!("an lsub")
        };
        assert_eq!(list.target, ListTarget::Matching(ListPattern::new("*").unwrap()));
    }

    #[test]
    fn an_empty_pattern_asks_for_the_separator() {
        let Ok(Command::List(list)) = read_for_test("LIST \"a\" \"\"") else {
            panic!("a list")
        };
        assert_eq!(list.target, ListTarget::Separator);
    }

    #[test]
    fn what_is_always_returned_may_be_asked_for() {
        let plain = read_for_test("LIST \"\" %").unwrap();
        for options in ["(SPECIAL-USE)", "(children special-use)", "()"] {
            assert_eq!(read_for_test(&format!("LIST \"\" % RETURN {options}")).unwrap(), plain);
        }
        for text in [
            "LIST \"\" % RETURN",
            "LIST \"\" % RETURN (SUBSCRIBED)",
            "LSUB \"\" % RETURN (CHILDREN)",
        ] {
            assert!(read_for_test(text).is_err(), "{text}");
        }
    }

    #[test]
    fn broken_patterns_are_refused() {
        for text in ["LIST \"\"", "LIST \"\" (", "LIST * *", "LIST \"\" * x"] {
            assert!(read_for_test(text).is_err(), "{text}");
        }
        let long = "x".repeat(PATTERN_BYTES_MAX + 1);
        assert_eq!(
            read_for_test(&format!("LIST \"\" {long}")).unwrap_err().code,
            Some(Code::Limit)
        );
    }
}
