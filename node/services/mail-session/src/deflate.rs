//! Both directions of a connection as streams of DEFLATE (RFC 1951, RFC 4978).
//!
//! Invariants
//! - A read returns no more than its caller asks for, however well the input is compressed.
//! - Each write ends on a byte boundary and leaves the stream open, so a new compressor can continue the stream. An idle session
//!   holds no compressor.

use std::io;

use bytes::{Buf as _, BytesMut};
use flate2::{Compress, Compression, Decompress, FlushCompress, FlushDecompress, Status};
use net::connection::Connection;
use tokio::sync::OwnedSemaphorePermit;
use tokio::task::yield_now;

use super::limits::{DEFLATE_LEVEL, DEFLATE_PLAIN_BYTES_MAX};

/// The compression state of one connection.
pub struct Deflate {
    inflater: Decompress,
    /// Input that was read but not yet inflated.
    input: BytesMut,
    deflater: Option<Compress>,
    _permit: OwnedSemaphorePermit,
}

impl Deflate {
    /// Starts compression. `input` is compressed input that was already read.
    pub fn new(input: &[u8], permit: OwnedSemaphorePermit) -> Self {
        Self {
            inflater: Decompress::new(false),
            input: input.into(),
            deflater: None,
            _permit: permit,
        }
    }

    /// As [`Connection::read`], into an empty `buffer`. Cancel safe.
    pub async fn read(
        &mut self,
        connection: &mut Connection,
        buffer: &mut BytesMut,
        limit: usize,
    ) -> io::Result<usize> {
        self.deflater = None;
        if !self.input.is_empty() {
            // A few compressed bytes can fill many reads, none of which would yield.
            yield_now().await;
        }
        loop {
            buffer.resize(limit, 0);
            let (consumed, produced) = (self.inflater.total_in(), self.inflater.total_out());
            let status = self.inflater.decompress(&self.input, buffer, FlushDecompress::None)?;
            let consumed = (self.inflater.total_in() - consumed) as usize;
            self.input.advance(consumed);
            buffer.truncate((self.inflater.total_out() - produced) as usize);
            if !buffer.is_empty() || status == Status::StreamEnd {
                return Ok(buffer.len());
            }
            if self.input.is_empty() {
                (self.input, *buffer) = (BytesMut::new(), BytesMut::new());
                if connection.read(&mut self.input, limit).await? == 0 {
                    return Ok(0);
                }
            } else if consumed == 0 {
                return Err(io::ErrorKind::InvalidData.into());
            }
        }
    }

    /// Compresses and flushes `bytes`, so that the client can decode all of them at once.
    pub fn compress(&mut self, mut bytes: &[u8]) -> io::Result<Vec<u8>> {
        if self.deflater.is_none() && bytes.len() <= DEFLATE_PLAIN_BYTES_MAX {
            // A stored block (RFC 1951, section 3.2.4).
            let len = bytes.len() as u16;
            return Ok([&[0][..], &len.to_le_bytes(), &(!len).to_le_bytes(), bytes].concat());
        }
        let deflater = self
            .deflater
            .get_or_insert_with(|| Compress::new(Compression::new(DEFLATE_LEVEL), false));
        let mut compressed = Vec::new();
        // The flush is complete only if it leaves spare capacity.
        while !bytes.is_empty() || compressed.len() == compressed.capacity() {
            compressed.reserve(bytes.len() + DEFLATE_PLAIN_BYTES_MAX);
            let consumed = deflater.total_in();
            deflater.compress_vec(bytes, &mut compressed, FlushCompress::Sync)?;
            bytes = &bytes[(deflater.total_in() - consumed) as usize..];
        }
        Ok(compressed)
    }
}
