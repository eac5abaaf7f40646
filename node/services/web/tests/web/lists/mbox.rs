//! The quoting of messages in an mbox download.

use web::lists::mbox::Quoter;

#[test]
fn separators_are_quoted_wherever_a_piece_ends() {
    let message = b"From: a\r\n\r\nFrom b\r\n>>From c\r\n From d\r\nFro";
    for size in 1..message.len() {
        let (mut quoter, mut out) = (Quoter::default(), Vec::new());
        message.chunks(size).for_each(|piece| quoter.push(piece, &mut out));
        quoter.finish(&mut out);
        assert_eq!(out, b"From: a\n\n>From b\n>>>From c\n From d\nFro\n\n");
    }
}
