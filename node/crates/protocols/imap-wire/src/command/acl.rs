//! SETACL, DELETEACL, GETACL, LISTRIGHTS and MYRIGHTS (RFC 4314 3).

use mail_model::Rights;

use crate::path::MailboxPath;
use crate::refusal::{Parse, Refusal};
use crate::syntax::{Cursor, NameUsage, read_mailbox, read_rights};

/// A command about the access control list of a mailbox.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AclCommand {
    /// The mailbox.
    pub mailbox: MailboxPath,
    /// What to do with its list.
    pub action: AclAction,
}

/// What an [`AclCommand`] does. An identifier is not empty, and has no control characters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AclAction {
    /// SETACL for an identifier. DELETEACL replaces its rights with none.
    Set(String, RightsChange),
    /// GETACL
    Get,
    /// LISTRIGHTS for an identifier.
    ListRights(String),
    /// MYRIGHTS
    MyRights,
}

/// How SETACL changes the rights of an identifier.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RightsChange {
    /// Without a sign.
    Replace(Rights),
    /// With `+`.
    Add(Rights),
    /// With `-`.
    Remove(Rights),
}

/// Parses the mailbox, and then the rest with `read_action`.
pub(super) fn read(cursor: &mut Cursor<'_>, read_action: fn(&mut Cursor<'_>) -> Parse<AclAction>) -> Parse<AclCommand> {
    let mailbox = read_mailbox(cursor, NameUsage::Existing)?;
    let action = read_action(cursor)?;
    Ok(AclCommand { mailbox, action })
}

pub(super) fn read_set(cursor: &mut Cursor<'_>) -> Parse<AclAction> {
    let identifier = read_identifier(cursor)?;
    cursor.space()?;
    let change = match &*cursor.astring("rights")? {
        [b'+', letters @ ..] => RightsChange::Add(read_rights(letters)?),
        [b'-', letters @ ..] => RightsChange::Remove(read_rights(letters)?),
        letters => RightsChange::Replace(read_rights(letters)?),
    };
    Ok(AclAction::Set(identifier, change))
}

pub(super) fn read_delete(cursor: &mut Cursor<'_>) -> Parse<AclAction> {
    read_identifier(cursor).map(|identifier| AclAction::Set(identifier, RightsChange::Replace(Rights::NONE)))
}

pub(super) fn read_list_rights(cursor: &mut Cursor<'_>) -> Parse<AclAction> {
    read_identifier(cursor).map(AclAction::ListRights)
}

/// Parses `SP identifier`.
fn read_identifier(cursor: &mut Cursor<'_>) -> Parse<String> {
    cursor.space()?;
    let identifier = cursor.astring_text("an identifier")?;
    if identifier.is_empty() || identifier.contains(char::is_control) {
        return Err(Refusal::bad(
            "an identifier is not empty, and has no control characters",
        ));
    }
    Ok(identifier)
}

#[cfg(test)]
mod tests {
    use super::super::{Command, read_for_test};
    use super::*;

    #[test]
    fn setacl_reads_signs_and_obsolete_rights() {
        let rights = |letters| Rights::from_letters(letters).unwrap();
        for (text, expected) in [
            ("SETACL a b lr", RightsChange::Replace(rights("lr"))),
            ("SETACL a b +cp", RightsChange::Add(rights("kx"))),
            ("SETACL a b \"-d\"", RightsChange::Remove(rights("te"))),
            ("SETACL a b \"\"", RightsChange::Replace(Rights::NONE)),
            ("DELETEACL a b", RightsChange::Replace(Rights::NONE)),
        ] {
            let Ok(Command::Acl(command)) = read_for_test(text) else {
                panic!("{text}")
            };
            assert_eq!(command.action, AclAction::Set("b".to_owned(), expected), "{text}");
        }
    }

    #[test]
    fn malformed_acl_commands_are_rejected() {
        for text in [
            "SETACL a b",
            "SETACL a b lR",
            "SETACL a b +-l",
            "SETACL a \"\" l",
            "DELETEACL a",
            "GETACL a b",
            "LISTRIGHTS a",
            "MYRIGHTS",
        ] {
            assert!(read_for_test(text).is_err(), "{text}");
        }
    }
}
