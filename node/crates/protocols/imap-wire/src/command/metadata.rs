//! GETMETADATA and SETMETADATA (RFC 5464 4.2, 4.3).
//!
//! The RFC's examples differ from its grammar: they put the options after the mailbox, and list entries without parentheses.
//! Clients use both forms, so both are accepted.

use std::borrow::Cow;
use std::collections::BTreeMap;

use mail_model::limits::ENTRIES_PER_MAILBOX;
use mail_model::{EntryName, InvalidEntryName};

use crate::path::MailboxPath;
use crate::refusal::{Parse, Refusal};
use crate::response::Code;
use crate::syntax::{Cursor, NameUsage, read_mailbox};

/// The verb whose literals may be large, in upper case.
pub(crate) const SET_VERB: &str = "SETMETADATA";

/// The arguments of GETMETADATA.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GetMetadata {
    /// The mailbox, or `None` for server entries.
    pub mailbox: Option<MailboxPath>,
    /// The requested entries.
    pub request: EntryRequest,
}

/// The entries that a client requests.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EntryRequest {
    /// Entry names, without duplicates.
    pub names: Vec<EntryName>,
    /// DEPTH: how many levels below these names; `usize::MAX` for all.
    pub depth: usize,
    /// MAXSIZE: values longer than this many octets are omitted.
    pub value_bytes_max: Option<u32>,
}

/// The arguments of SETMETADATA.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SetMetadata {
    /// The mailbox, or `None` for server entries.
    pub mailbox: Option<MailboxPath>,
    /// At least one entry. `None` removes the entry. If a name is repeated, the last value wins.
    pub entries: BTreeMap<EntryName, Option<Vec<u8>>>,
}

pub(super) fn read_get(cursor: &mut Cursor<'_>) -> Parse<GetMetadata> {
    let mut request = EntryRequest::default();
    read_options(cursor, &mut request)?;
    let mailbox = read_owner(cursor)?;
    read_options(cursor, &mut request)?;
    if cursor.peek() == Some(b'(') {
        request.names = read_names(cursor)?;
    } else {
        add_name(cursor, &mut request.names)?;
        while cursor.has_more() {
            add_name(cursor, &mut request.names)?;
        }
    }
    Ok(GetMetadata { mailbox, request })
}

pub(super) fn read_set(cursor: &mut Cursor<'_>) -> Parse<SetMetadata> {
    let mailbox = read_owner(cursor)?;
    let mut entries = BTreeMap::new();
    cursor.nonempty_list(|cursor| {
        let name = read_name(cursor)?;
        if name.is_scope() {
            return Err(Refusal::bad("only entries below /private and /shared have values"));
        }
        cursor.space()?;
        let value = if cursor.eat(b'~') {
            Some(cursor.literal8()?.to_vec())
        } else {
            cursor.nstring("a value")?.map(Cow::into_owned)
        };
        entries.insert(name, value);
        if entries.len() > ENTRIES_PER_MAILBOX {
            return Err(Refusal::no(Code::MetadataTooMany, "too many metadata entries"));
        }
        Ok(())
    })?;
    Ok(SetMetadata { mailbox, entries })
}

/// Parses `mailbox SP`. The empty string denotes the server.
fn read_owner(cursor: &mut Cursor<'_>) -> Parse<Option<MailboxPath>> {
    let mut lookahead = cursor.clone();
    let mailbox = if lookahead.astring("a mailbox name")?.is_empty() {
        *cursor = lookahead;
        None
    } else {
        Some(read_mailbox(cursor, NameUsage::Existing)?)
    };
    cursor.space().map(|()| mailbox)
}

/// Parses `getmetadata-options SP`, if present. An option begins with a letter, and an entry name never does.
fn read_options(cursor: &mut Cursor<'_>, request: &mut EntryRequest) -> Parse<()> {
    let mut lookahead = cursor.clone();
    if lookahead.open().is_err() || !lookahead.peek().is_some_and(|byte| byte.is_ascii_alphabetic()) {
        return Ok(());
    }
    cursor.nonempty_list(|cursor| {
        let is_depth = cursor.one_of(&[("DEPTH", true), ("MAXSIZE", false)])?;
        cursor.space()?;
        if is_depth {
            request.depth = cursor.one_of(&[("0", 0), ("1", 1), ("infinity", usize::MAX)])?;
        } else {
            request.value_bytes_max = Some(cursor.number("a size")?);
        }
        Ok(())
    })?;
    cursor.space()
}

/// Parses a parenthesized list of entry names.
pub(super) fn read_names(cursor: &mut Cursor<'_>) -> Parse<Vec<EntryName>> {
    let mut names = Vec::new();
    cursor.nonempty_list(|cursor| add_name(cursor, &mut names))?;
    Ok(names)
}

fn add_name(cursor: &mut Cursor<'_>, names: &mut Vec<EntryName>) -> Parse<()> {
    let name = read_name(cursor)?;
    if !names.contains(&name) {
        names.push(name);
    }
    if names.len() > ENTRIES_PER_MAILBOX {
        let text = format!("a command names at most {ENTRIES_PER_MAILBOX} entries");
        return Err(Refusal::no(Code::Limit, text));
    }
    Ok(())
}

fn read_name(cursor: &mut Cursor<'_>) -> Parse<EntryName> {
    EntryName::new(&cursor.astring("an entry name")?).map_err(|error| match error {
        InvalidEntryName::TooLong => Refusal::no(Code::Limit, error.to_string()),
        _ => Refusal::bad(error.to_string()),
    })
}
