//! What is on the disk, not what the kernel remembers of it.
//!
//! Where other machines stand between here and the disk, theirs is what is read: nobody can have them forget.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::Path;
use std::time::{Duration, Instant};

use nix::fcntl::{PosixFadviseAdvice, posix_fadvise};

use crate::limits::FILE_READ_BYTES;

/// Has the kernel forget what it remembers of a file and has written.
pub(crate) fn forget(file: &File) -> io::Result<()> {
    Ok(posix_fadvise(file, 0, 0, PosixFadviseAdvice::POSIX_FADV_DONTNEED)?)
}

/// The same for the files of a directory, as many as it gets to in time. Those that cannot be opened are left out: whoever reads
/// them will see.
pub(crate) fn forget_all(dir: &Path, within: Duration) -> io::Result<()> {
    let began = Instant::now();
    for entry in fs::read_dir(dir)? {
        if began.elapsed() > within {
            break;
        }
        if let Ok(file) = File::open(entry?.path()) {
            forget(&file)?;
        }
    }
    Ok(())
}

/// The bytes of a file that is synced, from the disk.
pub(crate) fn read(path: &Path) -> io::Result<Vec<u8>> {
    let (mut file, mut bytes) = (File::open(path)?, Vec::new());
    forget(&file)?;
    file.read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// The BLAKE3 of a file's bytes and their number, from the disk. What was written before has to be synced, or it may come
/// from memory.
pub(crate) fn digest(path: &Path) -> io::Result<(blake3::Hash, u64)> {
    let mut file = File::open(path)?;
    forget(&file)?;
    let mut hasher = blake3::Hasher::new();
    let mut chunk = vec![0; FILE_READ_BYTES];
    loop {
        match file.read(&mut chunk) {
            Ok(0) => return Ok((hasher.finalize(), hasher.count())),
            Ok(read) => hasher.update(&chunk[..read]),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
            Err(error) => return Err(error),
        };
    }
}
