//! SEARCH (RFC 3501 7.2.5), ESEARCH (RFC 4731 3.1, RFC 7377 2.1, RFC 9394 3.1), SORT and THREAD (RFC 5256 4).

use bytes::{BufMut as _, BytesMut};
use mail_model::{ModSeq, ThreadToken, UidValidity};

use super::string::{write_mailbox, write_string};
use super::{put, put_number, put_set};
use crate::command::{Numbering, ReturnOptions};
use crate::path::MailboxPath;
use crate::syntax::Encoding;
use crate::tag::Tag;

/// The result of SEARCH or SORT.
#[derive(Clone, Copy, Debug, Default)]
pub struct SearchResults<'a> {
    /// Sequence numbers or UIDs, in response order.
    pub numbers: &'a [u32],
    /// The highest MODSEQ of the returned messages, if the search keys include MODSEQ (RFC 7162 3.1.6).
    pub modseq: Option<ModSeq>,
}

/// The mailbox that a response to the ESEARCH command is about.
#[derive(Clone, Copy, Debug)]
pub struct MailboxCorrelator<'a> {
    /// MAILBOX
    pub name: &'a MailboxPath,
    /// How the client expects the name.
    pub encoding: Encoding,
    /// UIDVALIDITY
    pub uid_validity: UidValidity,
}

/// Appends SEARCH.
pub fn write_search(out: &mut BytesMut, results: SearchResults<'_>) {
    put_plain(out, "SEARCH", results);
}

/// Appends SORT.
pub fn write_sort(out: &mut BytesMut, results: SearchResults<'_>) {
    put_plain(out, "SORT", results);
}

fn put_plain(out: &mut BytesMut, verb: &str, results: SearchResults<'_>) {
    put(out, format_args!("* {verb}"));
    for number in results.numbers {
        out.put_u8(b' ');
        put_number(out, *number);
    }
    if let Some(modseq) = results.modseq {
        put(out, format_args!(" (MODSEQ {modseq})"));
    }
    out.put_slice(b"\r\n");
}

/// Appends ESEARCH with what `returns` asks for.
pub fn write_esearch(
    out: &mut BytesMut,
    tag: &Tag,
    mailbox: Option<MailboxCorrelator<'_>>,
    numbering: Numbering,
    returns: ReturnOptions,
    results: SearchResults<'_>,
) {
    let SearchResults { numbers, modseq } = results;
    out.put_slice(b"* ESEARCH (TAG ");
    write_string(out, tag.to_string().as_bytes());
    if let Some(mailbox) = mailbox {
        out.put_slice(b" MAILBOX ");
        write_mailbox(out, mailbox.name, mailbox.encoding);
        put(out, format_args!(" UIDVALIDITY {}", mailbox.uid_validity));
    }
    out.put_u8(b')');
    if numbering == Numbering::Uid {
        out.put_slice(b" UID");
    }
    if let Some(first) = numbers.first().filter(|_| returns.min) {
        put(out, format_args!(" MIN {first}"));
    }
    if let Some(last) = numbers.last().filter(|_| returns.max) {
        put(out, format_args!(" MAX {last}"));
    }
    if returns.all && !numbers.is_empty() {
        out.put_slice(b" ALL ");
        put_set(out, numbers, u32::from);
    }
    if let Some(window) = returns.partial {
        put(out, format_args!(" PARTIAL ({window} "));
        match window.slice(numbers) {
            [] => out.put_slice(b"NIL"),
            numbers => put_set(out, numbers, u32::from),
        }
        out.put_u8(b')');
    }
    if returns.count {
        put(out, format_args!(" COUNT {}", numbers.len()));
    }
    if let Some(modseq) = modseq {
        put(out, format_args!(" MODSEQ {modseq}"));
    }
    out.put_slice(b"\r\n");
}

/// Appends THREAD. The parentheses in `tokens` must be balanced.
pub fn write_thread(out: &mut BytesMut, tokens: impl IntoIterator<Item = ThreadToken>) {
    out.put_slice(b"* THREAD");
    let mut is_after_word = true;
    for token in tokens {
        if is_after_word && token != ThreadToken::Close {
            out.put_u8(b' ');
        }
        match token {
            ThreadToken::Open => out.put_u8(b'('),
            ThreadToken::Message(number) => put_number(out, number),
            ThreadToken::Close => out.put_u8(b')'),
        }
        is_after_word = matches!(token, ThreadToken::Message(_));
    }
    out.put_slice(b"\r\n");
}
