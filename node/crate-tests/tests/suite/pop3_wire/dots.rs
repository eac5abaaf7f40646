//! Tests of the module `pop3_wire::dots`.

use bytes::BytesMut;
use pop3_wire::dots::DotEncoder;

fn encode(mut encoder: DotEncoder, message: &[u8], chunk_size: usize) -> (String, u64) {
    let mut output = BytesMut::new();
    for piece in message.chunks(chunk_size) {
        if !encoder.push(piece, &mut output) {
            break;
        }
    }
    let octets = encoder.finish(&mut output);
    (String::from_utf8(output.to_vec()).unwrap(), octets)
}

#[test]
fn line_endings_are_normalized_and_dots_stuffed() {
    for chunk_size in 1..9 {
        for (message, sent, octets) in [
            ("", ".\r\n", 0),
            (".", "..\r\n.\r\n", 3),
            ("a\n.b\r..c\r\n.", "a\r\n..b\r\n...c\r\n..\r\n.\r\n", 15),
            ("a\r\r\n.\n", "a\r\n\r\n..\r\n.\r\n", 8),
        ] {
            let encoded = encode(DotEncoder::whole(), message.as_bytes(), chunk_size);
            assert_eq!(encoded, (sent.to_owned(), octets), "{message:?} by {chunk_size}");
        }
    }
}

#[test]
fn top_ends_after_the_lines_asked_for() {
    let message = b"A: b\r\nC: d\r\n\r\n.one\r\n\r\nthree";
    for chunk_size in 1..9 {
        for (lines, sent) in [
            (0, "A: b\r\nC: d\r\n\r\n.\r\n"),
            (1, "A: b\r\nC: d\r\n\r\n..one\r\n.\r\n"),
            (2, "A: b\r\nC: d\r\n\r\n..one\r\n\r\n.\r\n"),
            (3, "A: b\r\nC: d\r\n\r\n..one\r\n\r\nthree\r\n.\r\n"),
            (u64::MAX, "A: b\r\nC: d\r\n\r\n..one\r\n\r\nthree\r\n.\r\n"),
        ] {
            assert_eq!(
                encode(DotEncoder::top(lines), message, chunk_size).0,
                sent,
                "{lines} by {chunk_size}"
            );
        }
    }
    assert_eq!(encode(DotEncoder::top(0), b"A: b", 1).0, "A: b\r\n.\r\n");
}
