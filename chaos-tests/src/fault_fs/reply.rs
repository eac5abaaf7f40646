//! Sends the FUSE reply for each kind of call.

use std::ffi::OsString;
use std::time::Duration;

use fuser::{
    Errno, FileAttr, FileHandle, FileType, FopenFlags, Generation, INodeNo, ReplyAttr, ReplyCreate, ReplyData,
    ReplyDirectory, ReplyEmpty, ReplyEntry, ReplyOpen, ReplyStatfs, ReplyWrite,
};
use nix::sys::statvfs::Statvfs;

use super::capacity::Space;

/// A TTL of zero: the kernel may not cache any reply.
const NO_CACHE_TTL: Duration = Duration::ZERO;
/// Bypass the page cache, and skip the flush on close that a killed process would wait for.
const OPEN_FLAGS: FopenFlags = FopenFlags::FOPEN_DIRECT_IO.union(FopenFlags::FOPEN_NOFLUSH);

/// A FUSE reply handle.
pub(super) trait FuseReply: Send + 'static {
    type Value;

    fn send_outcome(self, outcome: Result<Self::Value, Errno>);

    /// Returns the number of file bytes that the call transferred.
    fn bytes(_value: &Self::Value) -> u64 {
        0
    }
}

impl FuseReply for ReplyEntry {
    type Value = FileAttr;

    fn send_outcome(self, outcome: Result<FileAttr, Errno>) {
        match outcome {
            Ok(attributes) => self.entry(&NO_CACHE_TTL, &attributes, Generation(0)),
            Err(errno) => self.error(errno),
        }
    }
}

impl FuseReply for ReplyAttr {
    type Value = FileAttr;

    fn send_outcome(self, outcome: Result<FileAttr, Errno>) {
        match outcome {
            Ok(attributes) => self.attr(&NO_CACHE_TTL, &attributes),
            Err(errno) => self.error(errno),
        }
    }
}

impl FuseReply for ReplyEmpty {
    type Value = ();

    fn send_outcome(self, outcome: Result<(), Errno>) {
        match outcome {
            Ok(()) => self.ok(),
            Err(errno) => self.error(errno),
        }
    }
}

impl FuseReply for ReplyOpen {
    type Value = u64;

    fn send_outcome(self, outcome: Result<u64, Errno>) {
        match outcome {
            Ok(handle) => self.opened(FileHandle(handle), OPEN_FLAGS),
            Err(errno) => self.error(errno),
        }
    }
}

impl FuseReply for ReplyCreate {
    type Value = (FileAttr, u64);

    fn send_outcome(self, outcome: Result<(FileAttr, u64), Errno>) {
        match outcome {
            Ok((attributes, handle)) => {
                self.created(
                    &NO_CACHE_TTL,
                    &attributes,
                    Generation(0),
                    FileHandle(handle),
                    OPEN_FLAGS,
                );
            }
            Err(errno) => self.error(errno),
        }
    }
}

impl FuseReply for ReplyData {
    type Value = Vec<u8>;

    fn send_outcome(self, outcome: Result<Vec<u8>, Errno>) {
        match outcome {
            Ok(bytes) => self.data(&bytes),
            Err(errno) => self.error(errno),
        }
    }

    fn bytes(value: &Vec<u8>) -> u64 {
        value.len() as u64
    }
}

impl FuseReply for ReplyWrite {
    type Value = u32;

    fn send_outcome(self, outcome: Result<u32, Errno>) {
        match outcome {
            Ok(len) => self.written(len),
            Err(errno) => self.error(errno),
        }
    }

    fn bytes(value: &u32) -> u64 {
        u64::from(*value)
    }
}

/// A directory entry, and the offset at which the listing continues after it.
pub(super) type Row = (u64, u64, FileType, OsString);

impl FuseReply for ReplyDirectory {
    type Value = Vec<Row>;

    fn send_outcome(mut self, outcome: Result<Vec<Row>, Errno>) {
        match outcome {
            Ok(rows) => {
                for (number, next, file_type, name) in rows {
                    if self.add(INodeNo(number), next, file_type, name) {
                        break;
                    }
                }
                self.ok();
            }
            Err(errno) => self.error(errno),
        }
    }
}

impl FuseReply for ReplyStatfs {
    type Value = (Statvfs, Option<Space>, bool);

    fn send_outcome(self, outcome: Result<Self::Value, Errno>) {
        match outcome {
            Ok((space, limited, is_full)) => {
                let blocks = |bytes: u64| bytes / space.fragment_size();
                let (total, unused, available) = match limited {
                    Some(Space { total, free }) => (blocks(total), blocks(free), blocks(free)),
                    None => (space.blocks(), space.blocks_free(), space.blocks_available()),
                };
                let free = |blocks: u64| if is_full { 0 } else { blocks };
                let to_u32 = |number: u64| u32::try_from(number).unwrap_or(u32::MAX);
                self.statfs(
                    total,
                    free(unused),
                    free(available),
                    space.files(),
                    space.files_free(),
                    to_u32(space.block_size()),
                    to_u32(space.name_max()),
                    to_u32(space.fragment_size()),
                );
            }
            Err(errno) => self.error(errno),
        }
    }
}
