//! CREATE (RFC 3501 6.3.3), with the parameter USE (RFC 6154 3).

use std::collections::BTreeSet;

use mail_model::{MailboxName, SpecialUse};

use crate::refusal::{Parse, Refusal};
use crate::response::Code;
use crate::syntax::{Cursor, Naming, read_mailbox};

/// The name of the new mailbox, and its special uses.
pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<(MailboxName, BTreeSet<SpecialUse>)> {
    let name = read_mailbox(cursor, Naming::New)?;
    let mut uses = BTreeSet::new();
    if cursor.eat_word(" (USE (") {
        while !cursor.eat(b')') {
            if !uses.is_empty() {
                cursor.space()?;
            }
            cursor.expect(b'\\')?;
            let special = SpecialUse::by_attribute(&format!("\\{}", cursor.atom("a special use")?));
            uses.insert(special.ok_or_else(|| {
                let known = SpecialUse::ALL.map(SpecialUse::attribute).join(" ");
                Refusal::no(Code::UseAttr, format!("the special uses here are {known}"))
            })?);
        }
        cursor.expect(b')')?;
    }
    Ok((name, uses))
}
