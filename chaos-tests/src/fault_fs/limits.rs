//! All limits of the fault-injecting file system.

/// Threads that serve one mount. A few are enough, because blocked calls move to their own threads.
pub const THREADS: usize = 4;
/// The disk's atomic write size. A power cut may lose each block independently.
pub const BLOCK_BYTES: u64 = 4096;
/// Longest name of a file, in bytes.
pub const NAME_BYTES_MAX: usize = 255;

const _: () = assert!(THREADS > 1, "a thread in a sync must not block all other calls");
