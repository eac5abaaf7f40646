//! Recognises compressed files, and decompresses those that Dovecot writes into a Maildir.
//!
//! Invariant: decompressing takes a bounded amount of memory, whatever the file claims or expands to.

use std::io::{self, Cursor, Read};
use std::num::NonZeroUsize;

use xz4rust::{XzDecoder, XzReader};

use crate::limits::{COMPRESSION_WINDOW_BYTES_MAX, FILE_CHUNK_BYTES, LZ4_BLOCK_BYTES_MAX};
use crate::source::Source;

const DOVECOT_LZ4: &[u8] = b"Dovecot-LZ4\x0d\x2a\x9b\xc5";

/// The format of a compressed file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Compression {
    /// The gzip format.
    Gzip,
    /// The bzip2 format.
    Bzip2,
    /// The xz format.
    Xz,
    /// The Zstandard format.
    Zstd,
    /// LZ4 blocks in Dovecot's own container.
    DovecotLz4,
    /// A format that Dovecot does not write, with the name of its program.
    Other(&'static str),
}

impl Compression {
    /// The compression of a file that starts with `head`.
    pub(crate) fn of(head: &[u8]) -> Option<Self> {
        Some(match head {
            [0x1f, 0x8b, ..] => Self::Gzip,
            [b'B', b'Z', b'h', b'1'..=b'9', b'1', b'A', b'Y', ..] => Self::Bzip2,
            [0xfd, b'7', b'z', b'X', b'Z', ..] => Self::Xz,
            [0x28, 0xb5, 0x2f, 0xfd, ..] => Self::Zstd,
            [0x1f, 0x9d, ..] => Self::Other("compress"),
            [b'P', b'K', 3, 4, ..] => Self::Other("zip"),
            [0x04, 0x22, 0x4d, 0x18, ..] => Self::Other("lz4"),
            _ if head.starts_with(DOVECOT_LZ4) => Self::DovecotLz4,
            _ => return None,
        })
    }

    fn name(self) -> &'static str {
        match self {
            Self::Gzip => "gzip",
            Self::Bzip2 => "bzip2",
            Self::Xz => "xz",
            Self::Zstd => "zstd",
            Self::DovecotLz4 => "Dovecot's lz4",
            Self::Other(name) => name,
        }
    }

    /// The error for a file that is not decompressed.
    pub(crate) fn refusal(self) -> io::Error {
        invalid(format!(
            "the file is compressed with {}; decompress it first",
            self.name()
        ))
    }

    /// Decompresses a whole file into memory. Fails if the result is larger than `bytes_max`.
    pub fn decompress(self, source: &Source, bytes_max: u64) -> io::Result<Source> {
        let (decoder, mut bytes) = (self.decoder(source)?, Vec::new());
        let read = decoder.take(bytes_max + 1).read_to_end(&mut bytes);
        read.map_err(|error| invalid(format!("decompress it with {}: {error}", self.name())))?;
        if bytes.len() as u64 > bytes_max {
            let detail = format!("the decompressed message is larger than {} MiB", bytes_max >> 20);
            return Err(io::Error::new(io::ErrorKind::FileTooLarge, detail));
        }
        Ok(source.with_content(bytes))
    }

    /// Decompresses the first `length` bytes of a file, or as many of them as possible.
    pub(crate) fn head(self, source: &Source, length: usize) -> Vec<u8> {
        let mut bytes = Vec::new();
        if let Ok(decoder) = self.decoder(source) {
            // The bytes before an error are kept.
            let _ = decoder.take(length as u64).read_to_end(&mut bytes);
        }
        bytes
    }

    fn decoder(self, source: &Source) -> io::Result<Box<dyn Read>> {
        let input = source.reader();
        Ok(match self {
            Self::Gzip => Box::new(flate2::read::MultiGzDecoder::new(input)),
            Self::Bzip2 => Box::new(bzip2::read::MultiBzDecoder::new(input)),
            Self::Xz => {
                let decoder = XzDecoder::in_heap_with_alloc_dict_size(0, COMPRESSION_WINDOW_BYTES_MAX);
                let buffer_bytes = NonZeroUsize::new(FILE_CHUNK_BYTES).unwrap_or(NonZeroUsize::MIN);
                Box::new(XzReader::new_with_buffer_size_and_decoder(input, buffer_bytes, decoder))
            }
            Self::Zstd => {
                let mut decoder = zstd::Decoder::new(input)?;
                decoder.window_log_max(COMPRESSION_WINDOW_BYTES_MAX.ilog2())?;
                Box::new(decoder)
            }
            Self::DovecotLz4 => Box::new(Lz4Reader {
                source: source.clone(),
                position: DOVECOT_LZ4.len() as u64 + 4,
                block: Cursor::default(),
            }),
            Self::Other(_) => return Err(self.refusal()),
        })
    }
}

fn invalid(detail: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, detail)
}

/// Reads Dovecot's own framing of LZ4: the magic bytes, the largest size of a decompressed block, and then each block behind its
/// size. Sizes have four bytes, big-endian.
struct Lz4Reader {
    source: Source,
    /// Where the size of the next block is.
    position: u64,
    block: Cursor<Vec<u8>>,
}

impl Lz4Reader {
    fn exactly(&self, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        let bytes = Some(self.source.read(offset, length)?).filter(|bytes| bytes.len() == length);
        bytes.ok_or_else(|| invalid("the file is truncated"))
    }

    fn size_at(&self, offset: u64, size_max: usize) -> io::Result<usize> {
        let bytes = self.exactly(offset, 4)?;
        let size = bytes.iter().fold(0, |size, byte| size << 8 | usize::from(*byte));
        (size <= size_max)
            .then_some(size)
            .ok_or_else(|| invalid("a block is too large"))
    }

    fn next_block(&mut self) -> io::Result<()> {
        let capacity = self.size_at(DOVECOT_LZ4.len() as u64, LZ4_BLOCK_BYTES_MAX)?;
        // Data that does not compress grows a little.
        let length = self.size_at(self.position, 2 * LZ4_BLOCK_BYTES_MAX)?;
        let compressed = self.exactly(self.position + 4, length)?;
        // No byte of LZ4 stands for more than 255, so tiny blocks do not cost a large buffer each.
        let mut block = vec![0; capacity.min(length * 255)];
        let size = lz4_flex::block::decompress_into(&compressed, &mut block).map_err(invalid)?;
        block.truncate(size);
        (self.block, self.position) = (Cursor::new(block), self.position + 4 + length as u64);
        Ok(())
    }
}

impl Read for Lz4Reader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.block.position() == self.block.get_ref().len() as u64 {
            // A file without any block is truncated.
            if self.position == self.source.size && self.position > DOVECOT_LZ4.len() as u64 + 4 {
                return Ok(0);
            }
            self.next_block()?;
        }
        self.block.read(buffer)
    }
}
