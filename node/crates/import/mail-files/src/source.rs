//! An open file that is read by position, so that a reader and the messages it has returned can share it.
//!
//! The parsers see nothing else of the disk. Tests and the fuzz target give them bytes in memory.

use std::fs::{File, Metadata};
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::Path;
use std::sync::Arc;

use mail_model::InternalDate;

use crate::date;

trait ReadAt: Send + Sync {
    fn read_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<usize>;
}

impl ReadAt for File {
    fn read_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<usize> {
        FileExt::read_at(self, buffer, offset)
    }
}

impl ReadAt for Vec<u8> {
    fn read_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<usize> {
        let rest = usize::try_from(offset).ok().and_then(|offset| self.get(offset..));
        io::Read::read(&mut rest.unwrap_or_default(), buffer)
    }
}

/// A file with the size that it had when it was opened. Whatever is appended later is not read.
#[derive(Clone)]
pub struct Source {
    bytes: Arc<dyn ReadAt>,
    pub(crate) path: Arc<Path>,
    /// The size in bytes.
    pub size: u64,
    pub(crate) modified: InternalDate,
}

impl Source {
    pub(crate) fn from_file(file: File, path: &Path, metadata: &Metadata) -> Self {
        Self {
            bytes: Arc::new(file),
            path: path.into(),
            size: metadata.len(),
            modified: date::utc(metadata.mtime()),
        }
    }

    /// Creates a source that reads a copy of `bytes` from memory.
    #[cfg(feature = "fuzzing")]
    pub fn from_bytes(bytes: &[u8]) -> Self {
        Self {
            bytes: Arc::new(bytes.to_vec()),
            path: Path::new("memory").into(),
            size: bytes.len() as u64,
            modified: InternalDate::default(),
        }
    }

    /// The same file with other content, which is in memory.
    pub(crate) fn with_content(&self, bytes: Vec<u8>) -> Self {
        Self {
            size: bytes.len() as u64,
            bytes: Arc::new(bytes),
            ..self.clone()
        }
    }

    /// Reads the file from its start to its end.
    pub(crate) fn reader(&self) -> SourceReader {
        SourceReader {
            source: self.clone(),
            position: 0,
        }
    }

    /// Reads `length` bytes, or fewer at the end of the file.
    pub(crate) fn read(&self, offset: u64, length: usize) -> io::Result<Vec<u8>> {
        let length = self.size.saturating_sub(offset).min(length as u64);
        let mut buffer = vec![0; length as usize];
        let mut filled = 0;
        while filled < buffer.len() {
            match self.bytes.read_at(&mut buffer[filled..], offset + filled as u64) {
                Ok(0) => return Err(changed()),
                Ok(count) => filled += count,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
        Ok(buffer)
    }
}

pub(crate) struct SourceReader {
    source: Source,
    position: u64,
}

impl io::Read for SourceReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let bytes = self.source.read(self.position, buffer.len())?;
        buffer[..bytes.len()].copy_from_slice(&bytes);
        self.position += bytes.len() as u64;
        Ok(bytes.len())
    }
}

pub(crate) fn changed() -> io::Error {
    io::Error::other("the file changed while it was read")
}
