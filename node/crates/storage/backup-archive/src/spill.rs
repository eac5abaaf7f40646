//! A byte array that moves from memory to a temporary file once it is large. It holds the data that grows with the pieces of a
//! group, so that a backup's memory does not. All calls may block.
//!
//! Invariant: the file has no name, so a crash leaves nothing behind. It holds names and places of pieces, and no mail.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::Arc;

use crate::error::ArchiveError;
use crate::limits::SPILL_MEMORY_BYTES_MAX;

/// When and where a [`Spill`] creates its file.
#[derive(Clone)]
pub(crate) struct SpillPolicy {
    pub(crate) dir: Arc<Path>,
    pub(crate) memory_bytes_max: u64,
}

impl Default for SpillPolicy {
    fn default() -> Self {
        Self {
            // Many systems keep `/tmp` in memory.
            dir: Path::new(&std::env::var_os("TMPDIR").unwrap_or_else(|| "/var/tmp".into())).into(),
            memory_bytes_max: SPILL_MEMORY_BYTES_MAX,
        }
    }
}

pub(crate) struct Spill {
    pub(crate) policy: SpillPolicy,
    /// Empty once there is a file.
    memory: Vec<u8>,
    file: Option<File>,
    len: u64,
}

impl Spill {
    pub(crate) fn new(policy: &SpillPolicy) -> Self {
        Self {
            policy: policy.clone(),
            memory: Vec::new(),
            file: None,
            len: 0,
        }
    }

    pub(crate) fn len(&self) -> u64 {
        self.len
    }

    /// Adds `bytes` zeros at the end.
    pub(crate) fn grow(&mut self, bytes: u64) -> Result<(), ArchiveError> {
        self.len += bytes;
        if self.file.is_none() && self.len > self.policy.memory_bytes_max {
            let file = tempfile::tempfile_in(&self.policy.dir).map_err(|error| self.error(&error))?;
            let moved = file.write_all_at(&std::mem::take(&mut self.memory), 0);
            moved.map_err(|error| self.error(&error))?;
            self.file = Some(file);
        }
        match &self.file {
            Some(file) => return file.set_len(self.len).map_err(|error| self.error(&error)),
            None => self.memory.resize(in_memory(self.len), 0),
        }
        Ok(())
    }

    /// Overwrites bytes within the array.
    pub(crate) fn write(&mut self, offset: u64, bytes: &[u8]) -> Result<(), ArchiveError> {
        match &self.file {
            Some(file) => return file.write_all_at(bytes, offset).map_err(|error| self.error(&error)),
            None => self.memory[in_memory(offset)..][..bytes.len()].copy_from_slice(bytes),
        }
        Ok(())
    }

    /// Fills `bytes` from within the array.
    pub(crate) fn read(&self, offset: u64, bytes: &mut [u8]) -> Result<(), ArchiveError> {
        match &self.file {
            Some(file) => return file.read_exact_at(bytes, offset).map_err(|error| self.error(&error)),
            None => bytes.copy_from_slice(&self.memory[in_memory(offset)..][..bytes.len()]),
        }
        Ok(())
    }

    fn error(&self, error: &io::Error) -> ArchiveError {
        ArchiveError::TemporaryFile(format!("{}: {error}", self.policy.dir.display()))
    }
}

fn in_memory(offset: u64) -> usize {
    usize::try_from(offset).unwrap_or(usize::MAX)
}
