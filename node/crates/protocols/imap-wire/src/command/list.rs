//! LIST and LSUB (RFC 3501 6.3.8, 6.3.9), and the options of LIST (RFC 5258 3, RFC 5819, RFC 6154 2, RFC 8440, RFC 9590).
//!
//! The reference is prepended to the pattern. All namespaces form one hierarchy, so no other interpretation is useful.

use mail_model::EntryName;

use super::metadata::read_names;
use super::status::{StatusItem, read_items};
use crate::limits::{PATTERN_BYTES_MAX, PATTERNS_MAX};
use crate::refusal::{Parse, Refusal};
use crate::response::Code;
use crate::syntax::{Cursor, Encoding, ListPattern, is_list_char};

/// The arguments of LIST.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListCommand {
    /// The names to list.
    pub target: ListTarget,
    /// Selection and return options.
    pub options: ListOptions,
}

/// What LIST or LSUB asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ListTarget {
    /// An empty pattern without options: the separator, and the root of the reference.
    Separator,
    /// The names that match one of these patterns. LSUB has exactly one pattern.
    Matching(Vec<ListPattern>),
}

/// The LIST options that have an effect. Children and special uses are always returned, and there are no remote mailboxes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListOptions {
    /// Only mailboxes with a special use.
    pub only_special: bool,
    /// List subscribed names instead of mailboxes.
    pub only_subscribed: bool,
    /// RECURSIVEMATCH: also list the ancestors of subscribed names. Requires `only_subscribed`.
    pub recursive: bool,
    /// Subscribed names get `\Subscribed`.
    pub marks_subscribed: bool,
    /// Each mailbox gets a STATUS with these items, if there are any.
    pub status: Vec<StatusItem>,
    /// Each mailbox gets a METADATA with these entries, if there are any.
    pub metadata: Vec<EntryName>,
    /// Each mailbox gets a MYRIGHTS.
    pub my_rights: bool,
}

pub(super) fn read_list(cursor: &mut Cursor<'_>) -> Parse<ListCommand> {
    let mut options = ListOptions::default();
    let mut is_extended = cursor.peek() == Some(b'(');
    if is_extended {
        cursor.list(|cursor| read_selection(cursor, &mut options))?;
        cursor.space()?;
    }
    if options.recursive && !options.only_subscribed {
        return Err(Refusal::bad("RECURSIVEMATCH needs SUBSCRIBED"));
    }
    let reference = read_reference(cursor)?;
    let mut patterns = Vec::new();
    if cursor.peek() == Some(b'(') {
        is_extended = true;
        cursor.nonempty_list(|cursor| read_pattern(cursor, &reference, &mut patterns))?;
    } else {
        read_pattern(cursor, &reference, &mut patterns)?;
    }
    if cursor.has_more() {
        is_extended = true;
        cursor.one_of(&[("RETURN", ())])?;
        cursor.space()?;
        cursor.list(|cursor| read_return(cursor, &mut options))?;
    }
    let target = if is_extended {
        ListTarget::Matching(patterns)
    } else {
        plain_target(patterns)
    };
    Ok(ListCommand { target, options })
}

pub(super) fn read_lsub(cursor: &mut Cursor<'_>) -> Parse<ListTarget> {
    let (reference, mut patterns) = (read_reference(cursor)?, Vec::new());
    read_pattern(cursor, &reference, &mut patterns)?;
    Ok(plain_target(patterns))
}

fn plain_target(patterns: Vec<ListPattern>) -> ListTarget {
    if patterns.is_empty() {
        ListTarget::Separator
    } else {
        ListTarget::Matching(patterns)
    }
}

fn read_selection(cursor: &mut Cursor<'_>, options: &mut ListOptions) -> Parse<()> {
    let start = cursor.clone();
    match cursor.atom("an option")?.to_ascii_uppercase().as_str() {
        "SUBSCRIBED" => (options.only_subscribed, options.marks_subscribed) = (true, true),
        "RECURSIVEMATCH" => options.recursive = true,
        "SPECIAL-USE" => options.only_special = true,
        "REMOTE" => {}
        _ => return Err(start.unexpected("SUBSCRIBED, RECURSIVEMATCH, SPECIAL-USE or REMOTE")),
    }
    Ok(())
}

fn read_return(cursor: &mut Cursor<'_>, options: &mut ListOptions) -> Parse<()> {
    let start = cursor.clone();
    match cursor.atom("an option")?.to_ascii_uppercase().as_str() {
        "SUBSCRIBED" => options.marks_subscribed = true,
        "STATUS" => options.status = cursor.space().and_then(|()| read_items(cursor))?,
        "METADATA" => options.metadata = cursor.space().and_then(|()| read_names(cursor))?,
        "MYRIGHTS" => options.my_rights = true,
        "CHILDREN" | "SPECIAL-USE" => {}
        _ => return Err(start.unexpected("SUBSCRIBED, STATUS, METADATA, MYRIGHTS, CHILDREN or SPECIAL-USE")),
    }
    Ok(())
}

fn read_reference(cursor: &mut Cursor<'_>) -> Parse<String> {
    let reference = decode(&cursor.astring("a reference")?, cursor.encoding);
    cursor.space().map(|()| reference)
}

/// Adds a pattern unless it is empty.
fn read_pattern(cursor: &mut Cursor<'_>, reference: &str, patterns: &mut Vec<ListPattern>) -> Parse<()> {
    let pattern = decode(&cursor.string_or("a pattern", is_list_char)?, cursor.encoding);
    if patterns.len() == PATTERNS_MAX {
        return Err(Refusal::no(
            Code::Limit,
            format!("LIST has at most {PATTERNS_MAX} patterns"),
        ));
    }
    if !pattern.is_empty() {
        let too_long = || Refusal::no(Code::Limit, format!("a pattern has at most {PATTERN_BYTES_MAX} octets"));
        patterns.push(ListPattern::new(&format!("{reference}{pattern}")).ok_or_else(too_long)?);
    }
    Ok(())
}

/// A pattern never creates a mailbox, so an incorrectly encoded pattern, such as `R&D*`, can safely be taken literally.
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
    fn reference_is_prepended_to_the_pattern() {
        let Ok(Command::List(list)) = read_for_test("LIST Entw&APw-rfe/ %]*") else {
            panic!("a list")
        };
        assert_eq!(
            list.target,
            ListTarget::Matching(vec![ListPattern::new("Entw\u{fc}rfe/%]*").unwrap()])
        );
        let Ok(Command::Lsub(target)) = read_for_test("LSUB \"\" \"*\"") else {
            panic!("an lsub")
        };
        assert_eq!(target, ListTarget::Matching(vec![ListPattern::new("*").unwrap()]));
    }

    #[test]
    fn an_empty_pattern_asks_for_the_separator() {
        let Ok(Command::List(list)) = read_for_test("LIST \"a\" \"\"") else {
            panic!("a list")
        };
        assert_eq!(list.target, ListTarget::Separator);
    }

    #[test]
    fn return_options_that_are_always_on_are_accepted() {
        let plain = read_for_test("LIST \"\" %").unwrap();
        for options in ["(SPECIAL-USE)", "(children special-use)", "()"] {
            assert_eq!(read_for_test(&format!("LIST \"\" % RETURN {options}")).unwrap(), plain);
        }
        for text in [
            "LIST \"\" % RETURN",
            "LIST \"\" % RETURN (REMOTE)",
            "LSUB \"\" % RETURN (CHILDREN)",
        ] {
            assert!(read_for_test(text).is_err(), "{text}");
        }
    }

    #[test]
    fn malformed_patterns_are_rejected() {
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
