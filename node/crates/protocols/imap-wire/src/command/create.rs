//! CREATE (RFC 3501 6.3.3), with the parameter USE (RFC 6154 3).

use std::collections::BTreeSet;

use mail_model::SpecialUse;

use crate::refusal::{Parse, Refusal};
use crate::response::Code;
use crate::syntax::{Cursor, GivenName, NameUsage, read_given_name};

/// Parses the name of the new mailbox, and its special uses.
pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<(GivenName, BTreeSet<SpecialUse>)> {
    let name = read_given_name(cursor, NameUsage::New)?;
    let mut uses = BTreeSet::new();
    if cursor.has_more() {
        cursor.open()?;
        if !cursor.eat_word("USE") {
            return Err(cursor.unexpected("USE"));
        }
        cursor.space()?;
        cursor.open()?;
        let mut has_more = cursor.peek() != Some(b')');
        while has_more {
            cursor.expect(b'\\')?;
            let special_use = SpecialUse::by_attribute(&format!("\\{}", cursor.atom("a special use")?));
            uses.insert(special_use.ok_or_else(|| {
                let supported_uses = SpecialUse::DEFAULTS.map(SpecialUse::attribute).join(" ");
                Refusal::no(Code::UseAttr, format!("the special uses here are {supported_uses}"))
            })?);
            has_more = cursor.has_more();
        }
        cursor.close()?;
        cursor.close()?;
    }
    Ok((name, uses))
}
