//! Fuzzes message parsing. Checks that the structure does not depend on chunk boundaries, ranges lie inside the message, sections
//! are consistent, output follows IMAP's grammar, and memory is bounded. libFuzzer's own timeout bounds the time.

use mail_message::{
    Accents, BodyText, FieldReader, HeaderCharset, MessageRewriter, MimeFields, SearchScope, SentDate, StructureRow,
    TextMatch, TextSearch, decode_text, fold, unfold,
};

// The invariants for any message, shared with the crate's own tests.
#[path = "../../../node/crate-tests/tests/suite/mail_message/support/mod.rs"]
#[expect(dead_code, reason = "those tests need more of it")]
mod support;

// The source files are included, so that they run with limits that short inputs reach.
#[path = "../../../node/crates/mail/mailing-list/src/own_text.rs"]
pub(crate) mod own_text;
#[path = "../../../node/crates/mail/mailing-list/src/request/mod.rs"]
mod request;
pub(crate) mod limits {
    pub(crate) const LINE_BYTES_MAX: usize = 200;
    pub(crate) const REQUEST_SOURCE_BYTES_MAX: usize = 1 << 10;
    pub(crate) const REQUEST_LINES_MAX: usize = 10;
    pub(crate) const REQUEST_WORDS_MAX: usize = 20;
}

pub(crate) fn run(message: &[u8]) {
    let structure = support::check(message);
    // Decoded as a stored record, the input is either rejected or valid.
    if let Ok(row) = StructureRow::decode(message) {
        assert_eq!(row.structure.check(), Ok(()));
        assert_eq!(
            StructureRow::decode(&row.encode()).expect("what was written can be read"),
            row
        );
    }
    let _ = (StructureRow::downgraded(message), mail_message::downgraded(message));
    let _ = StructureRow::append_envelope(message, &mut Vec::new());
    let keys = [
        (SearchScope::Text, TextMatch::new("ab", Accents::Significant)),
        (SearchScope::Body, TextMatch::new("x", Accents::Ignored)),
    ];
    let search = |cut: usize| {
        let mut search = TextSearch::new(&structure, 0, &keys);
        message.chunks(cut).for_each(|chunk| {
            search.push(chunk);
        });
        search.finish()
    };
    assert_eq!(search(3), search(usize::MAX));
    let fields = |cut: usize| {
        let mut reader = FieldReader::new(&["from", "subject", "content-type"], 10_000);
        message.chunks(cut).for_each(|chunk| {
            reader.push(chunk);
        });
        reader.finish()
    };
    assert_eq!(fields(3), fields(usize::MAX));
    let mime = MimeFields {
        media_type: b"text"[..].into(),
        subtype: b"enriched"[..].into(),
        ..MimeFields::default()
    };
    let enriched = |cut: usize| {
        let (mut body, mut text) = (BodyText::displayed(&mime), String::new());
        message.chunks(cut).for_each(|chunk| body.push(chunk, &mut text));
        body.finish(&mut text);
        text
    };
    assert_eq!(enriched(3), enriched(usize::MAX));
    let charset = HeaderCharset::of(&structure, 0);
    let _ = (charset.decode(message), charset.file_name(&structure.parts[0].mime));
    for new in [MessageRewriter::for_short_lines, MessageRewriter::for_seven_bits] {
        let rewrite = |cut: usize| {
            let (mut completion, mut out) = (new(), Vec::new());
            message.chunks(cut).for_each(|chunk| completion.push(chunk, &mut out));
            completion.finish(&mut out).expect("only a submission is refused");
            out
        };
        assert_eq!(rewrite(3), rewrite(usize::MAX));
    }
    let (list, subject) = (
        mail_model::Address::new("list@a.org").expect("an address"),
        decode_text(message),
    );
    let text = request::RequestText::read(&list, &subject, message);
    let _ = (text.is_administrivia(), text.command(&list));
    check_post_header(&list, message);
    let _ = mail_transfer::StoredDigest::of(message);
    let _ = mail_message::authors(&[b"From:", message].concat());
    let _ = (fold(&decode_text(message)), unfold(message), SentDate::parse(message));
}

/// Reads and rewrites the header as a mailing list does.
fn check_post_header(list: &mail_model::Address, message: &[u8]) {
    let header = mailing_list::PostHeader::read(message);
    assert!(
        ![header.subject(), header.author_name()]
            .concat()
            .contains(char::is_control)
    );
    let _ = (header.addressees(), header.message_id(), header.ancestors());
    let _ = (header.is_personal(), header.has_been_at(list), header.delivered_to());
    let _ = header.has_signature_expiring_before(u64::MAX);
    let raw = &message[..mailing_list::header_len(message).unwrap_or(message.len())];
    let _ = mailing_list::header_for_converted_copy(list, raw);
    let _ = mailing_list::header_for_forwarded_copy(list, raw, localization::Language::English);
}
