//! FETCH (RFC 3501 6.4.5), its macros, the forms that older clients use, and the items and modifiers of extensions.

use mail_model::ModSeq;

use super::section::{Partial, Section, SectionText, read_partial, read_section};
use super::{Numbering, Window};
use crate::limits::FETCH_ITEMS_MAX;
use crate::refusal::{Parse, Refusal};
use crate::syntax::{Cursor, SequenceSet, read_sequence_set};

/// The arguments of FETCH.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fetch {
    /// Whether `set` holds sequence numbers or UIDs. With UIDs, every response includes the UID even if it was not requested.
    pub numbering: Numbering,
    /// The messages to fetch.
    pub set: SequenceSet,
    /// The data items: at least one, without duplicates, with macros expanded.
    pub items: Vec<FetchItem>,
    /// CHANGEDSINCE (RFC 7162 3.1.4.1): only messages with a higher MODSEQ. If set, `items` includes MODSEQ.
    pub changed_since: Option<ModSeq>,
    /// VANISHED (RFC 7162 3.2.6); only with UIDs and `changed_since`.
    pub vanished: bool,
    /// PARTIAL (RFC 9394 3.3); only with UIDs.
    pub window: Option<Window>,
}

/// A FETCH data item.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FetchItem {
    /// FLAGS
    Flags,
    /// UID
    Uid,
    /// INTERNALDATE
    InternalDate,
    /// RFC822.SIZE
    Size,
    /// ENVELOPE
    Envelope,
    /// BODY: the structure without extension data.
    Body,
    /// BODYSTRUCTURE
    BodyStructure,
    /// Octets of the message.
    Section(SectionItem),
    /// MODSEQ (RFC 7162)
    ModSeq,
    /// EMAILID (RFC 8474)
    EmailId,
    /// THREADID (RFC 8474)
    ThreadId,
    /// SAVEDATE (RFC 8514)
    SaveDate,
    /// PREVIEW (RFC 8970), also with LAZY.
    Preview,
    /// BINARY.SIZE (RFC 3516) of a whole part.
    BinarySize(Section),
}

/// Octets of a message: `BODY[…]`, `BODY.PEEK[…]` and the RFC822 forms.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SectionItem {
    /// The section to return.
    pub section: Section,
    /// The octet range. `None` means the whole section.
    pub partial: Option<Partial>,
    /// If true, `\Seen` is not set.
    pub peek: bool,
    /// The item name to use in the response.
    pub form: SectionForm,
}

/// The item name under which a section is requested and returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SectionForm {
    /// `BODY[…]`
    Body,
    /// `BINARY[…]` (RFC 3516): a whole part, without its transfer encoding.
    Binary,
    /// `RFC822`
    Rfc822,
    /// `RFC822.HEADER`
    Rfc822Header,
    /// `RFC822.TEXT`
    Rfc822Text,
}

impl Fetch {
    /// Whether the command sets `\Seen` on the messages that it returns.
    #[must_use]
    pub fn sets_seen(&self) -> bool {
        let sets_seen = |item: &FetchItem| matches!(item, FetchItem::Section(section) if !section.peek);
        self.items.iter().any(sets_seen)
    }
}

pub(super) fn read(cursor: &mut Cursor<'_>, numbering: Numbering) -> Parse<Fetch> {
    let set = read_sequence_set(cursor)?;
    cursor.space()?;
    let items = if cursor.eat(b'(') {
        cursor.skip_blanks();
        read_list(cursor)?
    } else {
        read_macro_or_item(cursor)?
    };
    let mut fetch = Fetch {
        numbering,
        set,
        items,
        changed_since: None,
        vanished: false,
        window: None,
    };
    if cursor.has_more() {
        cursor.nonempty_list(|cursor| read_modifier(cursor, &mut fetch))?;
    }
    if fetch.vanished && fetch.changed_since.is_none() {
        return Err(Refusal::bad("VANISHED needs CHANGEDSINCE"));
    }
    if fetch.changed_since.is_some() && !fetch.items.contains(&FetchItem::ModSeq) {
        fetch.items.push(FetchItem::ModSeq);
    }
    Ok(fetch)
}

fn read_modifier(cursor: &mut Cursor<'_>, fetch: &mut Fetch) -> Parse<()> {
    let start = cursor.clone();
    let by_uid = fetch.numbering == Numbering::Uid;
    match cursor.atom("a modifier")?.to_ascii_uppercase().as_str() {
        "CHANGEDSINCE" if fetch.changed_since.is_none() => {
            cursor.space()?;
            fetch.changed_since = Some(cursor.modseq()?);
        }
        "VANISHED" if by_uid && !fetch.vanished => fetch.vanished = true,
        "PARTIAL" if by_uid && fetch.window.is_none() => fetch.window = Some(Window::read(cursor)?),
        _ => return Err(start.unexpected("CHANGEDSINCE, or with UID also VANISHED and PARTIAL, each once")),
    }
    Ok(())
}

/// Parses a list of items, after its opening parenthesis.
pub(super) fn read_list(cursor: &mut Cursor<'_>) -> Parse<Vec<FetchItem>> {
    let mut items = Vec::new();
    loop {
        let item = read_item(cursor)?;
        if !items.contains(&item) {
            items.push(item);
        }
        if items.len() > FETCH_ITEMS_MAX {
            return Err(Refusal::bad(format!("FETCH has at most {FETCH_ITEMS_MAX} items")));
        }
        if !cursor.has_more() {
            break;
        }
    }
    cursor.close()?;
    Ok(items)
}

fn read_macro_or_item(cursor: &mut Cursor<'_>) -> Parse<Vec<FetchItem>> {
    let mut items = vec![FetchItem::Flags, FetchItem::InternalDate, FetchItem::Size];
    if cursor.eat_word("FAST") {
        return Ok(items);
    }
    items.push(FetchItem::Envelope);
    if cursor.eat_word("ALL") {
        return Ok(items);
    }
    items.push(FetchItem::Body);
    if cursor.eat_word("FULL") {
        return Ok(items);
    }
    read_item(cursor).map(|item| vec![item])
}

fn read_item(cursor: &mut Cursor<'_>) -> Parse<FetchItem> {
    let start = cursor.clone();
    let is_name = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'.';
    let name = cursor.take_while("a FETCH item", is_name)?.to_ascii_uppercase();
    let item = match name.as_slice() {
        b"FLAGS" => FetchItem::Flags,
        b"UID" => FetchItem::Uid,
        b"INTERNALDATE" => FetchItem::InternalDate,
        b"RFC822.SIZE" => FetchItem::Size,
        b"ENVELOPE" => FetchItem::Envelope,
        b"BODYSTRUCTURE" => FetchItem::BodyStructure,
        b"BODY" if cursor.peek() != Some(b'[') => FetchItem::Body,
        b"BODY" => read_body(cursor, SectionForm::Body, false)?,
        b"BODY.PEEK" => read_body(cursor, SectionForm::Body, true)?,
        b"BINARY" => read_body(cursor, SectionForm::Binary, false)?,
        b"BINARY.PEEK" => read_body(cursor, SectionForm::Binary, true)?,
        b"BINARY.SIZE" => FetchItem::BinarySize(read_part(cursor)?),
        b"MODSEQ" => FetchItem::ModSeq,
        b"EMAILID" => FetchItem::EmailId,
        b"THREADID" => FetchItem::ThreadId,
        b"SAVEDATE" => FetchItem::SaveDate,
        b"PREVIEW" => read_preview(cursor),
        b"RFC822" => rfc822_item(SectionForm::Rfc822, false),
        b"RFC822.PEEK" => rfc822_item(SectionForm::Rfc822, true),
        b"RFC822.HEADER" => rfc822_item(SectionForm::Rfc822Header, true),
        b"RFC822.TEXT" => rfc822_item(SectionForm::Rfc822Text, false),
        b"RFC822.TEXT.PEEK" => rfc822_item(SectionForm::Rfc822Text, true),
        _ => return Err(start.unexpected("a FETCH item")),
    };
    Ok(item)
}

/// A list after PREVIEW may be the command's modifier list instead, so this function looks ahead.
fn read_preview(cursor: &mut Cursor<'_>) -> FetchItem {
    let mut lookahead = cursor.clone();
    if lookahead.has_more() && lookahead.nonempty_list(|cursor| cursor.one_of(&[("LAZY", ())])).is_ok() {
        *cursor = lookahead;
    }
    FetchItem::Preview
}

/// Parses `section-binary` (RFC 3516 7).
fn read_part(cursor: &mut Cursor<'_>) -> Parse<Section> {
    let start = cursor.clone();
    let section = Some(read_section(cursor)?).filter(|section| section.text == SectionText::Whole);
    section.ok_or_else(|| start.unexpected("part numbers alone"))
}

fn read_body(cursor: &mut Cursor<'_>, form: SectionForm, peek: bool) -> Parse<FetchItem> {
    Ok(FetchItem::Section(SectionItem {
        section: if form == SectionForm::Binary {
            read_part(cursor)?
        } else {
            read_section(cursor)?
        },
        partial: read_partial(cursor)?,
        peek,
        form,
    }))
}

/// Builds one of the RFC822 items of RFC 3501, or one of their PEEK variants from RFC 1730 (RFC 2062).
fn rfc822_item(form: SectionForm, peek: bool) -> FetchItem {
    let text = match form {
        SectionForm::Body | SectionForm::Binary | SectionForm::Rfc822 => SectionText::Whole,
        SectionForm::Rfc822Header => SectionText::Header,
        SectionForm::Rfc822Text => SectionText::Text,
    };
    let part = Vec::new();
    FetchItem::Section(SectionItem {
        section: Section { part, text },
        partial: None,
        peek,
        form,
    })
}

#[cfg(test)]
mod tests {
    use super::super::{Command, read_for_test};
    use super::*;

    fn read(text: &str) -> Fetch {
        match read_for_test(text) {
            Ok(Command::Fetch(fetch)) => fetch,
            other => panic!("{text}: {other:?}"),
        }
    }

    #[test]
    fn macros_expand_to_their_items() {
        use FetchItem::{Body, Envelope, Flags, InternalDate, Size};
        assert_eq!(read("FETCH 1 FAST").items, [Flags, InternalDate, Size]);
        assert_eq!(read("FETCH 1 all").items, [Flags, InternalDate, Size, Envelope]);
        assert_eq!(read("FETCH 1 FULL").items, [Flags, InternalDate, Size, Envelope, Body]);
    }

    #[test]
    fn single_items_and_lists_parse_without_duplicates() {
        assert_eq!(read("UID FETCH 1:* uid").items, [FetchItem::Uid]);
        assert_eq!(
            read("FETCH 1 (UID FLAGS UID)").items,
            [FetchItem::Uid, FetchItem::Flags]
        );
        assert_eq!(
            read("FETCH 1 (BODY BODYSTRUCTURE)").items,
            [FetchItem::Body, FetchItem::BodyStructure]
        );
    }

    #[test]
    fn only_non_peek_sections_set_seen() {
        for (item, sets_seen) in [
            ("BODY[]", true),
            ("BODY.PEEK[]<0.10>", false),
            ("BODY[1.MIME]", true),
            ("RFC822", true),
            ("RFC822.PEEK", false),
            ("RFC822.HEADER", false),
            ("RFC822.TEXT", true),
            ("RFC822.TEXT.PEEK", false),
            ("BODY", false),
            ("RFC822.SIZE", false),
        ] {
            assert_eq!(read(&format!("FETCH 1 {item}")).sets_seen(), sets_seen, "{item}");
        }
        let FetchItem::Section(section) = &read("FETCH 1 BODY.PEEK[TEXT]<5.10>").items[0] else {
            panic!()
        };
        assert_eq!(
            section.partial.map(|partial| (partial.offset, partial.len.get())),
            Some((5, 10))
        );
    }

    #[test]
    fn malformed_items_are_rejected() {
        for text in [
            "FETCH 1",
            "FETCH 1 ()",
            "FETCH 1 (FAST)",
            "FETCH 1 FAST FULL",
            "FETCH 1 NOTHING",
            "FETCH 1 BODY.PEEK",
            "FETCH 1 (UID",
            "FETCH 1 UID FLAGS",
            "FETCH 1 BODY[",
            "FETCH 1 RFC822[]",
            "FETCH 1 ALLX",
            "FETCH x UID",
        ] {
            assert!(read_for_test(text).is_err(), "{text}");
        }
        let too_many_items: Vec<String> = (1..=FETCH_ITEMS_MAX + 1).map(|n| format!("BODY[{n}]")).collect();
        assert!(read_for_test(&format!("FETCH 1 ({})", too_many_items.join(" "))).is_err());
    }
}
