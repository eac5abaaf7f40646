//! Tests of the module `mail_files::compression`.

use std::io::{self, Write};

use mail_files::compression::Compression;
use mail_files::source::Source;

#[test]
fn output_is_bounded() {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(&[b'a'; 1_000]).unwrap();
    let source = Source::from_bytes(&encoder.finish().unwrap());
    let size = |bytes_max| {
        Compression::Gzip
            .decompress(&source, bytes_max)
            .map(|source| source.size)
    };
    assert_eq!(size(1_000).unwrap(), 1_000);
    assert_eq!(size(999).unwrap_err().kind(), io::ErrorKind::FileTooLarge);
}
