//! No message, however large or malicious, exceeds the limits on memory and row size.

use mail_message::{PartKind, Structure, StructureReader, StructureRow, append_body_structure, limits};

/// Feeds `message` while checking the reader's memory. Returns the structure, which must be valid and fit in its row.
fn parse_within_limits<'a>(chunks: impl Iterator<Item = &'a [u8]>) -> Structure {
    let mut reader = StructureReader::new();
    let mut peak_state_bytes = 0;
    for chunk in chunks {
        reader.push(chunk);
        peak_state_bytes = peak_state_bytes.max(reader.state_bytes());
    }
    assert!(
        peak_state_bytes <= limits::STATE_BYTES_MAX,
        "{peak_state_bytes} bytes held"
    );
    let structure = reader.finish();
    assert_eq!(structure.check(), Ok(()));
    let row = StructureRow::new(structure.clone());
    let bytes = row.encode();
    assert!(bytes.len() <= limits::RECORD_BYTES_MAX, "row of {} bytes", bytes.len());
    assert_eq!(StructureRow::decode(&bytes).expect("decodes"), row);
    let mut form = Vec::new();
    append_body_structure(&structure, &mut form);
    assert!(!form.is_empty());
    structure
}

fn repeat<'a>(start: &'a [u8], piece: &'a [u8], times: usize) -> impl Iterator<Item = &'a [u8]> {
    std::iter::once(start).chain(std::iter::repeat_n(piece, times))
}

#[test]
fn body_of_50_mb_is_not_buffered() {
    let line = [b'x'; 998];
    let lines = [&line[..], b"\r\n"].concat().repeat(50);
    let structure = parse_within_limits(repeat(b"Subject: x\r\n\r\n", &lines, 1_000));
    assert_eq!(structure.parts[0].body_lines, 50_000);
    assert_eq!(structure.size, 50_000_014);
}

#[test]
fn line_of_50_mb_is_not_buffered() {
    for start in [
        &b"\r\n"[..],
        b"\r\n--",
        b"",
        b"Subject: ",
        b"Content-Type: multipart/mixed; boundary=b\r\n\r\n--b",
    ] {
        parse_within_limits(repeat(start, &[b'x'; 50_000], 1_000));
        parse_within_limits(repeat(start, &[b' '; 50_000], 1_000));
    }
}

#[test]
fn header_of_50_mb_is_not_buffered() {
    for field in [
        "X-Filler: 0123456789012345678901234567890\r\n",
        "To: a@b.example, \"C\" <d@e.example>, g: h@i;\r\n",
        "References: <0123456789@example.org>\r\n",
        "Subject: x\r\n",
        "Content-Type: text/plain; a=b\r\n",
        "Content-Language: de, en\r\n",
        " folded, more@x\r\n",
    ] {
        let fields = field.repeat(1_000);
        let times = 50_000_000 / fields.len();
        for start in ["", "To: a@b\r\n", "Content-Type: a/b\r\n", "References: <a@b>\r\n"] {
            let structure = parse_within_limits(repeat(start.as_bytes(), fields.as_bytes(), times.min(200)));
            assert_eq!(structure.parts[0].body_end, structure.size);
        }
        parse_within_limits(repeat(b"", fields.as_bytes(), times));
    }
}

#[test]
fn nesting_beyond_the_limit_becomes_text() {
    let messages = "Content-Type: message/rfc822\r\n\r\n".repeat(1_000);
    let structure = parse_within_limits(std::iter::once(messages.as_bytes()));
    assert_eq!(structure.parts.len(), limits::NEST_MAX);
    let deepest = structure.parts.last().expect("part");
    assert_eq!((deepest.kind, deepest.body_end), (PartKind::Text, structure.size));

    let multiparts: String = (0..1_000)
        .map(|level| format!("Content-Type: multipart/mixed; boundary=\"b{level}\"\r\n\r\n--b{level}\r\n"))
        .collect();
    let structure = parse_within_limits(std::iter::once(multiparts.as_bytes()));
    assert_eq!(structure.parts.len(), limits::NEST_MAX);
    assert_eq!(structure.parts.last().map(|part| part.kind), Some(PartKind::Text));
}

#[test]
fn parts_beyond_the_limit_are_merged_into_the_last_part() {
    let start = b"Content-Type: multipart/mixed; boundary=b\r\n\r\n";
    for part in [
        "--b\r\n\r\nx\r\n",
        "--b\r\nContent-Type: message/rfc822\r\n\r\nTo: a@b\r\n\r\nx\r\n",
        "--b\r\n",
    ] {
        let structure = parse_within_limits(repeat(start, part.as_bytes(), 10_000));
        assert_eq!(structure.parts.len(), limits::PARTS_MAX);
        assert_eq!(structure.parts.last().map(|part| part.body_end), Some(structure.size));
    }
}

#[test]
fn parts_with_all_fields_fit_the_row_size_limit() {
    let params: String = (0..100)
        .map(|nth| format!("; p{nth}=\"{}\"", "v".repeat(100)))
        .collect();
    let part = format!(
        "--b\r\nContent-Type: application/x{params}\r\nContent-Disposition: attachment{params}\r\n\
         Content-ID: <{0}>\r\nContent-Description: {0}\r\nContent-Location: {0}\r\nContent-MD5: {0}\r\n\
         Content-Language: a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q,r,s\r\nContent-Transfer-Encoding: binary\r\n\r\nx\r\n",
        "z".repeat(300)
    );
    let start = "Content-Type: multipart/mixed; boundary=b\r\n\r\n".to_owned();
    let structure = parse_within_limits(repeat(start.as_bytes(), part.as_bytes(), 2_000));
    assert_eq!(structure.parts.len(), limits::PARTS_MAX);
    let is_readable = |part: &mail_message::Part| *part.mime.subtype == *b"x" && part.mime.encoding.is_some();
    assert!(structure.parts[1..].iter().all(is_readable));

    let message = format!(
        "--b\r\nContent-Type: message/rfc822\r\n\r\nSubject: {}\r\nFrom: {}\r\n\r\nx\r\n",
        "s".repeat(1_000),
        "\"n\" <a@b.example>,".repeat(100)
    );
    parse_within_limits(repeat(start.as_bytes(), message.as_bytes(), 2_000));
}

#[test]
fn multipart_with_overlong_boundary_becomes_text() {
    for (len, parts) in [(limits::BOUNDARY_BYTES_MAX, 2), (limits::BOUNDARY_BYTES_MAX + 1, 1)] {
        let boundary = "b".repeat(len);
        let message = format!("Content-Type: multipart/mixed; boundary={boundary}\r\n\r\n--{boundary}\r\n\r\nx");
        assert_eq!(
            crate::mail_message::support::check(message.as_bytes()).parts.len(),
            parts
        );
    }
}

#[test]
fn fields_after_a_thousand_recipients_are_retained() {
    let recipient = |number| format!("Person {number} <person{number}@example.org>,\r\n ");
    let to: String = (0..1_000).map(recipient).collect();
    let rest = "Subject: party\r\nDate: Mon, 21 Dec 2026 10:00:00 +0000\r\nMessage-ID: <1@example.org>\r\n\r\n";
    let message = format!("From: a@example.org\r\nTo: {to}z@example.org\r\n{rest}");
    let structure = parse_within_limits(std::iter::once(message.as_bytes()));
    let envelope = structure.parts[0].envelope.as_ref().expect("a message");
    assert!(
        envelope.to.len() > 400 && !envelope.has_all_addresses(),
        "{}",
        envelope.to.len()
    );
    assert!(envelope.subject.is_some() && envelope.date.is_some() && envelope.message_id.is_some());

    let message = format!("To: {to}z@example.org\r\nCc: {to}z@example.org\r\nFrom: a@example.org\r\n{rest}");
    let structure = parse_within_limits(std::iter::once(message.as_bytes()));
    let envelope = structure.parts[0].envelope.as_ref().expect("a message");
    assert_eq!(envelope.from.len(), 1, "of whom it is");
}

#[test]
fn boundary_may_use_rfc_2231_continuations() {
    for boundary_param in ["boundary*=us-ascii''a%20b", "boundary*0=\"a \"; boundary*1=b"] {
        let message = format!("Content-Type: multipart/mixed; {boundary_param}\r\n\r\n--a b\r\n\r\nx\r\n--a b--\r\n");
        assert_eq!(
            crate::mail_message::support::check(message.as_bytes()).parts.len(),
            2,
            "{boundary_param}"
        );
    }
}
