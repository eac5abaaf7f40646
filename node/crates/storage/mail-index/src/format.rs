//! The container of a segment: a table of contents, followed by chunks with a checksum each.

use std::io;

use mail_message::text_version;
use minicbor::{Decode, Encode};
use zstd::bulk::Compressor;
use zstd::zstd_safe::CParameter;

use crate::limits::{READ_BYTES_MAX, SEGMENT_MESSAGES_MAX};

const MAGIC: &[u8; 4] = b"HFix";
/// Incremented whenever the layout or the splitting into words changes.
const VERSION: u32 = 1;
/// The magic number, the version, and the length and CRC-32C of the table of contents. The last three are
/// little-endian `u32`.
const PREFIX_BYTES: usize = 16;

/// Why a segment cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The source has failed.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// It is truncated, fails a checksum, or is malformed.
    #[error("the index file is damaged")]
    Damaged,
    /// It is intact, but of another version or mailbox.
    #[error("the index file is of another version or mailbox")]
    Outdated,
}

/// The bytes of a segment.
pub trait Source {
    /// Fills `buffer` with the bytes at `offset`.
    ///
    /// # Errors
    /// [`io::ErrorKind::UnexpectedEof`] if there are too few, or any other I/O error.
    fn read_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<()>;
}

impl Source for &[u8] {
    fn read_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<()> {
        let rest = usize::try_from(offset).ok().and_then(|offset| self.get(offset..));
        io::Read::read_exact(&mut rest.unwrap_or_default(), buffer)
    }
}

/// The table of contents.
#[derive(Encode, Decode)]
pub(crate) struct Contents {
    /// The [`text_version`], and the label that the builder was given.
    #[n(0)]
    identity: String,
    /// The first and last UID of each run of consecutive UIDs, ascending.
    #[n(1)]
    uid_runs: Vec<(u32, u32)>,
    /// By [`crate::Scope`].
    #[n(2)]
    pub(crate) dictionaries: Vec<DictionaryChunks>,
    /// By [`crate::Column`].
    #[n(3)]
    pub(crate) columns: Vec<Vec<Chunk>>,
    /// The memory of the builder.
    #[n(4)]
    pub(crate) builder_bytes: u64,
}

#[derive(Default, Encode, Decode)]
pub(crate) struct DictionaryChunks {
    #[n(0)]
    pub(crate) words: Vec<Chunk>,
    #[n(1)]
    pub(crate) postings: Vec<Chunk>,
    /// The messages whose words are not all in the dictionary.
    #[n(2)]
    pub(crate) incomplete: Vec<u16>,
    /// One for each chunk of words.
    #[n(3)]
    pub(crate) filters: Vec<Chunk>,
    /// The [`mail_message::ACCENT_RULES_VERSION`] by which the filters also admit the words without their accents. Releases before
    /// 0.25.0 neither write nor read it.
    #[n(4)]
    pub(crate) accent_rules: Option<u32>,
}

/// Describes a piece of the file, which holds consecutive words, posting lists or records.
#[derive(Clone, Copy, Encode, Decode)]
pub(crate) struct Chunk {
    /// The number of its first word or message.
    #[n(0)]
    first: u32,
    /// From the end of the table of contents.
    #[n(1)]
    offset: u64,
    #[n(2)]
    len: u32,
    #[n(3)]
    checksum: u32,
    /// Set if the chunk is compressed.
    #[n(4)]
    plain_len: Option<u32>,
}

impl Chunk {
    pub(crate) fn first(&self) -> usize {
        self.first as usize
    }
}

/// The index of the chunk that has the word or message `number`.
pub(crate) fn chunk_of(chunks: &[Chunk], number: usize) -> Result<usize, Error> {
    let after = chunks.partition_point(|chunk| chunk.first() <= number);
    after.checked_sub(1).ok_or(Error::Damaged)
}

/// The content of a chunk that has no place in a file yet.
pub(crate) struct PackedChunk {
    first: usize,
    bytes: Vec<u8>,
    plain_len: Option<usize>,
}

impl PackedChunk {
    pub(crate) fn plain(first: usize, bytes: Vec<u8>) -> Self {
        let plain_len = None;
        Self {
            first,
            bytes,
            plain_len,
        }
    }

    pub(crate) fn compressed(first: usize, plain: &[u8]) -> Self {
        Self::packed(first, plain, &[CParameter::CompressionLevel(5)])
    }

    /// Looks for few repetitions, because zstd decodes single bytes several times as fast as short repetitions.
    pub(crate) fn entropy_coded(first: usize, plain: &[u8]) -> Self {
        Self::packed(
            first,
            plain,
            &[CParameter::CompressionLevel(1), CParameter::MinMatch(7)],
        )
    }

    fn packed(first: usize, plain: &[u8], parameters: &[CParameter]) -> Self {
        let mut compressor = Compressor::default();
        let configured = parameters
            .iter()
            .try_for_each(|parameter| compressor.set_parameter(*parameter));
        let Ok(mut bytes) = configured.and_then(|()| compressor.compress(plain)) else {
            return Self::plain(first, plain.to_vec());
        };
        bytes.shrink_to_fit();
        let plain_len = Some(plain.len());
        Self {
            first,
            bytes,
            plain_len,
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.bytes.len()
    }
}

#[derive(Default)]
pub(crate) struct ContainerWriter {
    data: Vec<u8>,
}

impl ContainerWriter {
    /// Appends chunks that are read together.
    pub(crate) fn append(&mut self, chunks: Vec<PackedChunk>) -> Vec<Chunk> {
        let append = |PackedChunk {
                          first,
                          bytes,
                          plain_len,
                      }| {
            let offset = self.data.len() as u64;
            self.data.extend_from_slice(&bytes);
            Chunk {
                first: first as u32,
                offset,
                len: bytes.len() as u32,
                checksum: crc32c::crc32c(&bytes),
                plain_len: plain_len.map(|len| len as u32),
            }
        };
        chunks.into_iter().map(append).collect()
    }

    pub(crate) fn finish(
        self,
        label: &str,
        uids: &[u32],
        dictionaries: Vec<DictionaryChunks>,
        columns: Vec<Vec<Chunk>>,
        builder_bytes: u64,
    ) -> Vec<u8> {
        let runs = uids.chunk_by(|uid, next| *uid == next - 1);
        let contents = Contents {
            identity: identity(label),
            uid_runs: runs.map(|run| (run[0], run[run.len() - 1])).collect(),
            dictionaries,
            columns,
            builder_bytes,
        };
        let contents = minicbor::to_vec(contents).expect("writing to memory does not fail");
        let numbers = [VERSION, contents.len() as u32, crc32c::crc32c(&contents)].map(u32::to_le_bytes);
        [MAGIC, numbers.as_flattened(), &contents, &self.data].concat()
    }
}

fn identity(label: &str) -> String {
    format!("{}; {label}", text_version())
}

/// Reads the chunks of a segment.
pub(crate) struct ContainerReader<S> {
    source: S,
    data_start: u64,
}

impl<S: Source> ContainerReader<S> {
    pub(crate) fn open(source: S, label: &str) -> Result<(Self, Contents), Error> {
        let prefix = read_bytes(&source, 0, PREFIX_BYTES)?;
        let &[magic, version, len, checksum] = prefix.as_chunks().0 else {
            return Err(Error::Damaged);
        };
        let [version, len, checksum] = [version, len, checksum].map(u32::from_le_bytes);
        if magic != *MAGIC {
            return Err(Error::Damaged);
        }
        if version != VERSION {
            return Err(Error::Outdated);
        }
        let contents = verify(read_bytes(&source, PREFIX_BYTES as u64, len as usize)?, checksum)?;
        let contents: Contents = minicbor::decode(&contents).map_err(|_| Error::Damaged)?;
        if contents.identity != identity(label) {
            return Err(Error::Outdated);
        }
        let data_start = PREFIX_BYTES as u64 + u64::from(len);
        Ok((Self { source, data_start }, contents))
    }

    /// Returns the verified and decompressed content of a chunk.
    pub(crate) fn read(&self, chunk: &Chunk) -> Result<Vec<u8>, Error> {
        let offset = self.data_start.saturating_add(chunk.offset);
        let bytes = verify(read_bytes(&self.source, offset, chunk.len as usize)?, chunk.checksum)?;
        match chunk.plain_len {
            None => Ok(bytes),
            Some(len) => zstd::bulk::decompress(&bytes, READ_BYTES_MAX.min(len as usize)).map_err(|_| Error::Damaged),
        }
    }
}

impl Contents {
    /// The UIDs of the messages, ascending.
    pub(crate) fn uids(&self) -> Result<Vec<u32>, Error> {
        let mut uids = Vec::new();
        for (first, last) in self.uid_runs.iter().copied() {
            let is_valid = first <= last
                && uids.last().is_none_or(|previous| *previous < first)
                && ((last - first) as usize) < SEGMENT_MESSAGES_MAX - uids.len();
            if !is_valid {
                return Err(Error::Damaged);
            }
            uids.extend(first..=last);
        }
        Ok(uids)
    }
}

fn read_bytes(source: &impl Source, offset: u64, len: usize) -> Result<Vec<u8>, Error> {
    if len > READ_BYTES_MAX {
        return Err(Error::Damaged);
    }
    let mut bytes = vec![0; len];
    match source.read_at(&mut bytes, offset) {
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Err(Error::Damaged),
        result => Ok(result.map(|()| bytes)?),
    }
}

fn verify(bytes: Vec<u8>, checksum: u32) -> Result<Vec<u8>, Error> {
    // A fuzzer cannot guess checksums.
    let is_intact = cfg!(fuzzing) || crc32c::crc32c(&bytes) == checksum;
    if is_intact { Ok(bytes) } else { Err(Error::Damaged) }
}
