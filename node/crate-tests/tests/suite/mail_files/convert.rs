//! Tests of the module `mail_files::convert`.

use mail_files::convert::{Conversion, Decoder};

#[test]
fn result_does_not_depend_on_where_chunks_end() {
    let input = b">From a\n>>>From b\r\n>Fro\n x>From \n>\r\r\n\n>From";
    for length in 1..=input.len() {
        let (mut decoder, mut output) = (Decoder::new(Conversion::Mboxrd), Vec::new());
        input.chunks(length).for_each(|chunk| decoder.push(chunk, &mut output));
        decoder.flush(&mut output);
        assert_eq!(output, b"From a\r\n>>From b\r\n>Fro\r\n x>From \r\n>\r\r\n\r\n>From");
    }
}
