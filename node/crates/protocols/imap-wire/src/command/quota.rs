//! GETQUOTA, GETQUOTAROOT and SETQUOTA (RFC 9208 4.1).

use crate::path::MailboxPath;
use crate::refusal::Parse;
use crate::syntax::Cursor;

/// A command about quotas.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QuotaCommand {
    /// GETQUOTA, with the name of a root.
    Get(String),
    /// GETQUOTAROOT
    GetRoot(MailboxPath),
    /// SETQUOTA. Clients may not set quotas, so the arguments are discarded.
    Set,
}

pub(super) fn read_get(cursor: &mut Cursor<'_>) -> Parse<QuotaCommand> {
    cursor.astring_text("a quota root").map(QuotaCommand::Get)
}

pub(super) fn read_set(cursor: &mut Cursor<'_>) -> Parse<QuotaCommand> {
    cursor.astring("a quota root")?;
    cursor.space()?;
    cursor.list(|cursor| {
        cursor.atom("a resource")?;
        cursor.space()?;
        cursor.number64("a limit").map(drop)
    })?;
    Ok(QuotaCommand::Set)
}
