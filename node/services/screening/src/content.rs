//! The octets of a message as received, for screening steps that read them repeatedly.
//!
//! Invariants
//! - The first [`IN_MEMORY_BYTES_MAX`] are in memory. The remainder is in an unnamed temporary file, which disappears with its
//!   last reader or with the process.
//! - That file never uses the last [`SPOOL_FREE_BYTES_MIN`] of its file system, because the node stores its state on the same
//!   file system.

use std::fs::File;
use std::io::{self, Write};
use std::ops::{ControlFlow, Range};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use bytes::Bytes;
use futures::stream::{self, BoxStream, StreamExt};
use mail_model::Footprint;
use nix::sys::statvfs::statvfs;
use tokio::task::spawn_blocking;

use super::limits::{IN_MEMORY_BYTES_MAX, SPOOL_CHUNK_BYTES, SPOOL_FREE_BYTES_MIN};

/// A complete message. Cheap to clone.
#[derive(Clone)]
pub struct Content {
    head: Bytes,
    spool_file: Option<Arc<File>>,
    size: u64,
    /// The length of the header; `None` if the header does not end within `head`.
    header_bytes: Option<usize>,
}

impl Content {
    /// Wraps a message that is already in memory.
    pub fn from_bytes(message: Bytes) -> Self {
        Self {
            header_bytes: header_end(&message, 0),
            size: message.len() as u64,
            head: message,
            spool_file: None,
        }
    }

    /// Returns the size of the message in bytes.
    pub fn size(&self) -> u64 {
        self.size
    }

    /// Returns the header including its terminating empty line, or as much of the header as is in memory.
    pub fn header(&self) -> &[u8] {
        &self.head[..self.header_bytes.unwrap_or(self.head.len())]
    }

    /// Whether the header continues beyond [`Self::header`].
    pub(crate) fn is_header_truncated(&self) -> bool {
        self.header_bytes.is_none() && self.size > self.head.len() as u64
    }

    /// Whether [`Self::read_blocking`] needs no disk.
    pub fn is_in_memory(&self) -> bool {
        self.spool_file.is_none()
    }

    /// Passes the octets of `range` to `on_chunk` until it breaks. Blocks unless the message is in memory.
    pub fn read_blocking(
        &self,
        range: Range<u64>,
        on_chunk: &mut dyn FnMut(&[u8]) -> ControlFlow<()>,
    ) -> io::Result<()> {
        let head_len = self.head.len() as u64;
        if on_chunk(&self.head[range.start.min(head_len) as usize..range.end.min(head_len) as usize]).is_break() {
            return Ok(());
        }
        for start in (range.start.max(head_len)..range.end).step_by(SPOOL_CHUNK_BYTES) {
            let file = self.spool_file.as_ref().ok_or_else(only_header_kept)?;
            let mut chunk = vec![0; (range.end - start).min(SPOOL_CHUNK_BYTES as u64) as usize];
            file.read_exact_at(&mut chunk, start - head_len)?;
            if on_chunk(&chunk).is_break() {
                break;
            }
        }
        Ok(())
    }

    /// Streams the octets from `offset` on. The body begins at the length of [`Self::header`].
    pub fn chunks(&self, offset: usize) -> BoxStream<'static, io::Result<Bytes>> {
        let in_memory = self.head.slice(offset.min(self.head.len())..);
        let (file, spooled_bytes) = (self.spool_file.clone(), self.size - self.head.len() as u64);
        let chunk_offsets = (offset.saturating_sub(self.head.len()) as u64..spooled_bytes).step_by(SPOOL_CHUNK_BYTES);
        let spooled_chunks =
            stream::iter(chunk_offsets).then(move |start| read_chunk(file.clone(), start, spooled_bytes));
        stream::iter((!in_memory.is_empty()).then_some(Ok(in_memory)))
            .chain(spooled_chunks)
            .boxed()
    }
}

fn only_header_kept() -> io::Error {
    io::Error::other("only the header of the message was kept")
}

async fn read_chunk(file: Option<Arc<File>>, start: u64, end: u64) -> io::Result<Bytes> {
    let file = file.ok_or_else(only_header_kept)?;
    let mut chunk = vec![
        0;
        usize::try_from(end - start)
            .unwrap_or(usize::MAX)
            .min(SPOOL_CHUNK_BYTES)
    ];
    spawn_blocking(move || file.read_exact_at(&mut chunk, start).map(|()| chunk.into())).await?
}

/// Returns the offset just after the first empty line. The search starts at `from`; the caller guarantees that no empty line ends
/// earlier.
fn header_end(message: &[u8], from: usize) -> Option<usize> {
    let ends_empty_line = |index: &usize| {
        matches!(
            &message[..=*index],
            [.., b'\n', b'\r', b'\n'] | [.., b'\n', b'\n'] | b"\r\n" | b"\n"
        )
    };
    (from..message.len()).find(ends_empty_line).map(|index| index + 1)
}

/// Collects the octets of a message as they arrive.
pub struct ContentWriter {
    /// The directory for the spool file. `None` if only the header is needed.
    dir: Option<PathBuf>,
    head: Vec<u8>,
    header_bytes: Option<usize>,
    size: u64,
    /// The bytes that are not yet written to the spool file.
    buffered: Vec<u8>,
    spool_file: io::Result<Option<File>>,
}

impl ContentWriter {
    /// Spools large messages in `dir`. Without one, keeps only the header.
    pub fn new(dir: Option<PathBuf>) -> Self {
        Self {
            dir,
            head: Vec::new(),
            header_bytes: None,
            size: 0,
            buffered: Vec::new(),
            spool_file: Ok(None),
        }
    }

    /// Appends bytes. After an error, further bytes are discarded, and [`Self::finish`] returns the error. Not cancel safe.
    pub async fn push(&mut self, bytes: &[u8]) {
        self.size += bytes.len() as u64;
        if self.dir.is_none() && self.header_bytes.is_some() {
            return;
        }
        let previous_len = self.head.len();
        let (for_memory, for_spool) = bytes.split_at(bytes.len().min(IN_MEMORY_BYTES_MAX - previous_len));
        self.head.extend_from_slice(for_memory);
        self.header_bytes = self.header_bytes.or_else(|| header_end(&self.head, previous_len));
        if self.dir.is_some() {
            self.buffered.extend_from_slice(for_spool);
        }
        if self.buffered.len() >= SPOOL_CHUNK_BYTES {
            self.spool().await;
        }
    }

    async fn spool(&mut self) {
        let bytes = std::mem::take(&mut self.buffered);
        if let (Some(dir), Ok(file), false) = (self.dir.clone(), &mut self.spool_file, bytes.is_empty()) {
            let file = file.take();
            let written = spawn_blocking(move || append(file, &dir, &bytes).map(Some)).await;
            self.spool_file = written.unwrap_or_else(|error| Err(error.into()));
        }
    }

    /// Returns the current memory and disk usage.
    pub fn footprint(&self) -> Footprint {
        Footprint {
            memory_bytes: (self.head.len() + self.buffered.len()) as u64,
            disk_bytes: self.dir.as_ref().map_or(0, |_| self.size - self.head.len() as u64),
        }
    }

    /// Completes the message.
    ///
    /// # Errors
    /// When the spool file could not be written.
    pub async fn finish(mut self) -> io::Result<Content> {
        self.spool().await;
        Ok(Content {
            head: self.head.into(),
            spool_file: self.spool_file?.map(Arc::new),
            size: self.size,
            header_bytes: self.header_bytes,
        })
    }
}

/// Appends `bytes` to the spool file, and creates the file in `dir` if necessary. Blocks.
fn append(file: Option<File>, dir: &Path, bytes: &[u8]) -> io::Result<File> {
    let space = statvfs(dir)?;
    if space.blocks_available().saturating_mul(space.fragment_size()) < SPOOL_FREE_BYTES_MIN {
        let text = format!("the file system of {} is nearly full", dir.display());
        return Err(io::Error::new(io::ErrorKind::StorageFull, text));
    }
    let mut file = file.map_or_else(|| tempfile::tempfile_in(dir), Ok)?;
    file.write_all(bytes)?;
    Ok(file)
}

#[cfg(test)]
mod tests {
    use futures::TryStreamExt;

    use super::*;

    async fn write_content(dir: Option<&Path>, message: &[u8], chunk_bytes: usize) -> io::Result<Content> {
        let mut writer = ContentWriter::new(dir.map(Path::to_owned));
        for chunk in message.chunks(chunk_bytes) {
            writer.push(chunk).await;
            assert!(writer.footprint().memory_bytes < (IN_MEMORY_BYTES_MAX + SPOOL_CHUNK_BYTES) as u64);
        }
        writer.finish().await
    }

    #[tokio::test]
    async fn a_message_of_any_size_is_read_again_as_it_came() {
        let dir = tempfile::tempdir().unwrap();
        for size in [
            8,
            IN_MEMORY_BYTES_MAX,
            IN_MEMORY_BYTES_MAX + 1,
            IN_MEMORY_BYTES_MAX + 2 * SPOOL_CHUNK_BYTES + 7,
        ] {
            let message = Vec::from_iter(b"A: b\r\n\r\n".iter().copied().chain((0..251).cycle()).take(size));
            let content = write_content(Some(dir.path()), &message, 4_099).await.unwrap();
            assert_eq!((content.header(), content.size()), (&message[..8], size as u64));
            for offset in [0, 8] {
                let chunks: Vec<Bytes> = content.chunks(offset).try_collect().await.unwrap();
                assert!(chunks.concat() == message[offset..], "{size} from {offset}");
            }
            assert_eq!(dir.path().read_dir().unwrap().count(), 0);
        }
    }

    #[tokio::test]
    async fn the_header_ends_at_the_first_empty_line_or_at_its_bound() {
        for (message, header) in [
            ("A: b\r\n\r\nc\r\n\r\n", "A: b\r\n\r\n"),
            ("\r\nc", "\r\n"),
            ("A: b", "A: b"),
        ] {
            let content = write_content(None, message.as_bytes(), 1).await.unwrap();
            assert_eq!(
                (content.header(), content.is_header_truncated()),
                (header.as_bytes(), false)
            );
        }
        let unterminated = write_content(None, &vec![b'a'; IN_MEMORY_BYTES_MAX + 1], 4_099)
            .await
            .unwrap();
        assert_eq!(
            (unterminated.header().len(), unterminated.is_header_truncated()),
            (IN_MEMORY_BYTES_MAX, true)
        );
    }

    #[tokio::test]
    async fn message_that_cannot_be_spooled_is_not_screened_in_part() {
        let missing_dir = tempfile::tempdir().unwrap().path().to_owned();
        assert!(
            write_content(Some(&missing_dir), &vec![b'a'; 3 * IN_MEMORY_BYTES_MAX], 4_099)
                .await
                .is_err()
        );
    }
}
