//! Tests of the module `pop3_wire::crlf`.

use pop3_wire::CrlfSize;
use pop3_wire::crlf::text_len;

#[test]
fn text_ends_at_the_first_line_end_of_any_block() {
    for len in 0..50 {
        for rest in ["", "\r", "\nand a second line that is long\r\n"] {
            assert_eq!(text_len(("x".repeat(len) + rest).as_bytes()), len);
        }
    }
}

#[test]
fn every_line_end_counts_as_two_octets() {
    for (message, octets) in [
        (&b""[..], 0),
        (b"a", 3),
        (b"a\r\n", 3),
        (b"a\n", 3),
        (b"a\r", 3),
        (b"a\r\r\n", 5),
        (b"a\n\r", 5),
        (b"\n\n", 4),
        (b"a\0b\r\n.\r\n", 8),
    ] {
        for chunk_size in 1..5 {
            let mut size = CrlfSize::new();
            message.chunks(chunk_size).for_each(|piece| size.push(piece));
            assert_eq!(size.finish(), octets, "{message:?} by {chunk_size}");
        }
    }
}
