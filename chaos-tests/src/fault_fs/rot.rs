//! Simulates bit rot: silent bit flips in stored files.

use std::fs::{self, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::fault::Files;
use super::file_kind::FileKind;

/// The position of a flipped bit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FlippedBit {
    /// The file, relative to the mount point.
    pub path: PathBuf,
    /// The byte.
    pub offset: u64,
    /// The bit of that byte, from 0.
    pub bit: u8,
}

/// Flips one bit in each of up to `count` non-empty files.
pub(super) fn rot(root: &Path, files: Files, count: usize, seed: u64) -> io::Result<Vec<FlippedBit>> {
    let mut candidates = Vec::new();
    collect(root, Path::new(""), &mut candidates)?;
    candidates.retain(|(path, len)| *len > 0 && files.include(FileKind::of(path)));
    // Sort by name, so that the seed gives a reproducible choice.
    candidates.sort();
    let mut rng = StdRng::seed_from_u64(seed);
    let chosen: Vec<_> = candidates.sample(&mut rng, count).cloned().collect();
    let flip = |(path, len): (PathBuf, u64)| {
        let (offset, bit) = (rng.random_range(0..len), rng.random_range(0..8));
        let file = OpenOptions::new().read(true).write(true).open(root.join(&path))?;
        let mut byte = [0];
        file.read_exact_at(&mut byte, offset)?;
        file.write_all_at(&[byte[0] ^ (1 << bit)], offset)?;
        Ok(FlippedBit { path, offset, bit })
    };
    chosen.into_iter().map(flip).collect()
}

fn collect(root: &Path, relative_dir: &Path, files: &mut Vec<(PathBuf, u64)>) -> io::Result<()> {
    for entry in fs::read_dir(root.join(relative_dir))? {
        let entry = entry?;
        let path = relative_dir.join(entry.file_name());
        match entry.metadata()? {
            metadata if metadata.is_dir() => collect(root, &path, files)?,
            metadata => files.push((path, metadata.len())),
        }
    }
    Ok(())
}
