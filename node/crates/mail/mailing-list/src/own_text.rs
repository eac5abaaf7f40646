//! Finds the first lines that the author of a message has typed: without quotations, the signature and markup.

use mail_message::{BodyText, MimeFields, Param, Part, PartKind, RawText, Structure, StructureReader};

use crate::limits::{REQUEST_LINES_MAX, REQUEST_SOURCE_BYTES_MAX};

/// How a signature, or a message that is quoted without `>`, begins. In lower case.
#[rustfmt::skip]
const END_MARKS: &[&str] = &[
    "---", "___", "from:", "von:", "de:", "de :", "de\u{a0}:", "da:", "van:", "från:", "fra:", "od:", "от:",
    "sent from ", "get outlook ", "von meinem i", "gesendet von ", "envoyé de ", "enviado desde ", "enviado do ", "inviato da ",
    "verstuurd vanaf ",
];
/// Tags that begin a new line.
const LINE_TAGS: &[&str] = &["br", "p", "div", "li", "tr", "pre", "blockquote"];
/// Classes and ids with which mail clients mark a signature, or a quotation that is no `blockquote`. In lower case.
const END_ATTRIBUTES: &[&str] = &["signature", "divrplyfwdmsg", "yahoo_quoted"];

/// What the author of a message has written.
#[derive(Debug, Default)]
pub(crate) struct OwnText {
    /// The first lines that have text.
    pub(crate) lines: Vec<String>,
    /// Whether the message has a file or another message in it, other than a signature or a visiting card.
    pub(crate) has_attachment: bool,
}

impl OwnText {
    /// `message` may be only the beginning of one.
    pub(crate) fn read(message: &[u8]) -> Self {
        let mut reader = StructureReader::new();
        reader.push(message);
        let structure = reader.finish();
        let text = |index| {
            let range = structure.body_range(index, 0)?;
            let body = message.get(usize::try_from(range.start).ok()?..usize::try_from(range.end).ok()?)?;
            let body = &body[..body.len().min(REQUEST_SOURCE_BYTES_MAX)];
            Some(own_lines(&plain_text(&structure.parts[index].mime, body)))
        };
        let texts = (0..structure.parts.len()).filter(|index| is_inline_text(&structure, &structure.parts[*index]));
        // The plain alternative of an HTML message may be empty.
        let lines = texts.take(2).filter_map(text).find(|lines| !lines.is_empty());
        Self {
            lines: lines.unwrap_or_default(),
            has_attachment: structure.parts.iter().any(|part| is_attachment(&structure, part)),
        }
    }
}

fn has_subtype(mime: &MimeFields, names: &[&str]) -> bool {
    names
        .iter()
        .any(|name| mime.subtype.eq_ignore_ascii_case(name.as_bytes()))
}

fn is_inline_text(structure: &Structure, part: &Part) -> bool {
    let is_enclosed = |part: &Part| {
        let disposition = part.mime.disposition.as_ref();
        part.kind == PartKind::Message || disposition.is_some_and(|it| it.kind.eq_ignore_ascii_case(b"attachment"))
    };
    let mut ancestors = std::iter::successors(Some(part), |part| structure.parts.get(part.parent? as usize));
    part.kind == PartKind::Text && has_subtype(&part.mime, &["plain", "html"]) && !ancestors.any(is_enclosed)
}

fn is_attachment(structure: &Structure, part: &Part) -> bool {
    let signatures = [
        "pgp-signature",
        "pkcs7-signature",
        "x-pkcs7-signature",
        "vcard",
        "x-vcard",
    ];
    part.kind != PartKind::Multipart && !is_inline_text(structure, part) && !has_subtype(&part.mime, &signatures)
}

fn decoded(mut decoder: BodyText, bytes: &[u8]) -> String {
    let mut text = String::new();
    decoder.push(bytes, &mut text);
    decoder.finish(&mut text);
    text
}

fn plain_text(mime: &MimeFields, body: &[u8]) -> String {
    if !has_subtype(mime, &["html"]) {
        return decoded(BodyText::readable(mime), body);
    }
    let html = with_line_marks(&decoded(BodyText::with_markup(mime), body));
    let raw = |text: &str| RawText::from(text.as_bytes());
    let utf8_html = MimeFields {
        subtype: raw("html"),
        params: vec![Param {
            name: raw("charset"),
            value: raw("utf-8"),
        }],
        ..MimeFields::default()
    };
    decoded(BodyText::readable(&utf8_html), html.as_bytes())
}

/// Adds the line breaks, `>` and `--` that plain text would have. The reader of HTML drops the tags that stand for them.
fn with_line_marks(html: &str) -> String {
    let html = html.replace(['\r', '\n'], " ");
    let mut pieces = html.split('<');
    let (mut marked, mut quote_depth) = (pieces.next().unwrap_or_default().to_owned(), 0_usize);
    for piece in pieces {
        let tag = piece.split('>').next().unwrap_or_default().to_ascii_lowercase();
        let mut words = tag.trim_start_matches('/').split([' ', '\t', '/']);
        let name = words.next().unwrap_or_default();
        match name {
            "blockquote" if tag.starts_with('/') => quote_depth = quote_depth.saturating_sub(1),
            "blockquote" => quote_depth += 1,
            _ => {}
        }
        let is_end = name == "hr" || END_ATTRIBUTES.iter().any(|mark| tag.contains(mark));
        if is_end && quote_depth == 0 {
            marked.push_str("\n--\n");
        } else if LINE_TAGS.contains(&name) {
            marked.push_str(if quote_depth == 0 { "\n" } else { "\n> " });
        }
        marked.push('<');
        marked.push_str(piece);
    }
    marked
}

fn own_lines(text: &str) -> Vec<String> {
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty()).peekable();
    let mut own: Vec<String> = Vec::new();
    while let Some(line) = lines.next().filter(|_| own.len() < REQUEST_LINES_MAX) {
        let lower = line.to_lowercase();
        if line == "-----BEGIN PGP SIGNED MESSAGE-----" {
            lines.next_if(|next| next.starts_with("Hash:"));
            continue;
        }
        if line == "--" || END_MARKS.iter().any(|mark| lower.starts_with(mark)) {
            break;
        }
        let is_attribution = line.ends_with(':') && lines.peek().is_some_and(|next| next.starts_with('>'));
        if is_attribution {
            // A long "On DATE, NAME wrote:" has two lines, and the first has the time.
            own.pop_if(|last| !has_time(line) && has_time(last));
        } else if !line.starts_with('>') {
            own.push(line.to_owned());
        }
    }
    own
}

fn has_time(line: &str) -> bool {
    let is_time = |bytes: &[u8]| matches!(bytes, [b'0'..=b'9', b':', b'0'..=b'9']);
    line.as_bytes().windows(3).any(is_time)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_clients_add_to_a_text_is_left_out() {
        let html = "Content-Type: text/html; charset=iso-8859-1\n\n";
        for (head, body) in [
            ("\n", "\n  Grün \n-- \nAnn"),
            ("\n", "Grün\n\nSent from my iPhone"),
            ("\n", "Grün\n\nOn 2 Mar, at 10:15, Bob <\nbob@a.org> wrote:\n\n> Old\n>"),
            ("\n", "On 2 Mar, at 10:15, Bob wrote:\n> Old\n\nGrün"),
            ("\n", "Grün\n\nVon: Bob\nBetreff: Old\n\nOld"),
            (
                "\n",
                "-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\nGrün\n-----BEGIN PGP SIGNATURE-----\niQ",
            ),
            ("Content-Transfer-Encoding: base64\n\n", "R3LDvG4="),
            (html, "<head><style>p {}</style></head><p>\nGr&uuml;n&nbsp;</p>"),
            (
                html,
                "Bob wrote:<blockquote>Old<br>text</blockquote><div>Gr&uuml;n</div>",
            ),
            (html, "<div>Gr&uuml;n<div class=\"gmail_signature\">Ann</div></div>"),
            (html, "Gr&uuml;n<hr><b>From:</b> Bob"),
            (
                "Content-Type: multipart/signed; boundary=b\n\n",
                "--b\n\nGrün\n--b\nContent-Type: application/pgp-signature\n\niQ\n--b--",
            ),
        ] {
            let text = OwnText::read(format!("{head}{body}\n").replace('\n', "\r\n").as_bytes());
            assert_eq!(text.lines, ["Grün"], "{body}");
            assert!(!text.has_attachment, "{body}");
        }
    }
}
