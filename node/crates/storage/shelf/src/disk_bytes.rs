//! Reads files from the disk, bypassing the page cache.
//!
//! With network storage, a read may still come from the cache of another machine, which cannot be dropped from here.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::Path;
use std::time::{Duration, Instant};

use nix::fcntl::{PosixFadviseAdvice, posix_fadvise};

use crate::limits::FILE_READ_BYTES;

/// Drops the clean pages of a file from the page cache.
pub(crate) fn evict_from_cache(file: &File) -> io::Result<()> {
    Ok(posix_fadvise(file, 0, 0, PosixFadviseAdvice::POSIX_FADV_DONTNEED)?)
}

/// Drops the cached pages of the files of a directory, until `timeout` has passed. Skips files that cannot be opened: their
/// readers will get the error.
pub(crate) fn evict_dir_from_cache(dir: &Path, timeout: Duration) -> io::Result<()> {
    let began = Instant::now();
    for entry in fs::read_dir(dir)? {
        if began.elapsed() > timeout {
            break;
        }
        if let Ok(file) = File::open(entry?.path()) {
            evict_from_cache(&file)?;
        }
    }
    Ok(())
}

/// Reads a synced file from the disk.
pub(crate) fn read(path: &Path) -> io::Result<Vec<u8>> {
    let (mut file, mut bytes) = (File::open(path)?, Vec::new());
    evict_from_cache(&file)?;
    file.read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Returns the BLAKE3 and the length of a file, read from the disk. Sync earlier writes first, or they may come from the page
/// cache.
pub(crate) fn digest(path: &Path) -> io::Result<(blake3::Hash, u64)> {
    let mut hasher = blake3::Hasher::new();
    read_chunks(path, |chunk| _ = hasher.update(chunk))?;
    Ok((hasher.finalize(), hasher.count()))
}

/// Returns the CRC-32C of a synced file, read from the disk.
pub(crate) fn checksum(path: &Path) -> io::Result<u32> {
    let mut checksum = 0;
    read_chunks(path, |chunk| checksum = crc32c::crc32c_append(checksum, chunk))?;
    Ok(checksum)
}

fn read_chunks(path: &Path, mut visit: impl FnMut(&[u8])) -> io::Result<()> {
    let mut file = File::open(path)?;
    evict_from_cache(&file)?;
    let mut chunk = vec![0; FILE_READ_BYTES];
    loop {
        match file.read(&mut chunk) {
            Ok(0) => return Ok(()),
            Ok(read) => visit(&chunk[..read]),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
}
