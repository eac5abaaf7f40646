//! The FUSE request handler: counts each call, applies the faults, performs the call if allowed, and replies.
//!
//! Invariant: every call gets exactly one reply, at once or after its wait. Only the release of a file is exempt from faults,
//! since no caller waits for it.

use std::ffi::OsStr;
use std::fs;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::thread;
use std::time::{Instant, SystemTime};

use fuser::{
    FallocateFlags, FileHandle, Filesystem, INodeNo, LockOwner, Mode, OpenAccMode, OpenFlags, Owner, RenameFlags,
    ReplyAttr, ReplyCreate, ReplyData, ReplyDirectory, ReplyEmpty, ReplyEntry, ReplyOpen, ReplyStatfs, ReplyWrite,
    Request, SecurityContext, SetAttr, TimeOrNow, WriteFlags,
};
use nix::errno::Errno;
use parking_lot::{Condvar, Mutex, MutexGuard};

use super::call::{Call, CallInfo};
use super::counts::Counts;
use super::disk::{AttributeChanges, Disk, OpenHandle};
use super::fault::Links;
use super::faults::{Corruption, Decision, Faults, Wait};
use super::limits::NAME_BYTES_MAX;
use super::listing::corrupt_listing;
use super::reply::{FuseReply, Row};

/// The state of a mount, shared by the serving threads and the controlling test.
pub(super) struct Shared {
    disk: Mutex<Disk>,
    gate: Mutex<Gate>,
    /// Notified on every change of the gate.
    changed: Condvar,
    counts: Mutex<Counts>,
}

pub(super) struct Gate {
    pub(super) faults: Faults,
    /// How often all waiting calls were made to fail.
    pub(super) fail_generation: u64,
    /// The number of blocked calls.
    pub(super) blocked_calls: usize,
}

impl Shared {
    pub(super) fn new(disk: Disk, faults: Faults) -> Self {
        let gate = Gate {
            faults,
            fail_generation: 0,
            blocked_calls: 0,
        };
        Self {
            disk: Mutex::new(disk),
            gate: Mutex::new(gate),
            changed: Condvar::new(),
            counts: Mutex::default(),
        }
    }

    pub(super) fn disk(&self) -> MutexGuard<'_, Disk> {
        self.disk.lock()
    }

    pub(super) fn counts(&self) -> MutexGuard<'_, Counts> {
        self.counts.lock()
    }

    /// Changes the gate and wakes the waiting calls.
    pub(super) fn update_gate<T>(&self, change: impl FnOnce(&mut Gate) -> T) -> T {
        let changed = change(&mut self.gate.lock());
        self.changed.notify_all();
        changed
    }

    fn decide(&self, call_info: &CallInfo) -> Decision {
        let mut gate = self.gate.lock();
        gate.faults.decide(call_info, Instant::now(), &[])
    }

    /// Waits until a call may be performed, or must fail.
    fn wait(&self, call_info: &CallInfo, first: Wait) -> Result<Corruption, Errno> {
        self.update_gate(|gate| gate.blocked_calls += 1);
        let outcome = self.wait_loop(call_info, first);
        self.update_gate(|gate| gate.blocked_calls -= 1);
        outcome
    }

    fn wait_loop(&self, call_info: &CallInfo, first: Wait) -> Result<Corruption, Errno> {
        let mut gate = self.gate.lock();
        let initial_generation = gate.fail_generation;
        let (mut waited, mut wait) = (Vec::new(), first);
        loop {
            let remaining = wait.until.map(|until| until.saturating_duration_since(Instant::now()));
            let is_over = remaining.is_some_and(|remaining| remaining.is_zero()) || !gate.faults.is_active(wait.fault);
            if gate.fail_generation != initial_generation {
                return Err(Errno::EIO);
            }
            if !is_over {
                match remaining {
                    Some(remaining) => {
                        self.changed.wait_for(&mut gate, remaining);
                    }
                    None => self.changed.wait(&mut gate),
                }
                continue;
            }
            waited.push(wait.fault);
            match gate.faults.decide(call_info, Instant::now(), &waited) {
                Decision::Perform(corruption) => return Ok(corruption),
                Decision::Fail(errno) => return Err(errno),
                Decision::Waits(next) => wait = next,
            }
        }
    }

    fn count_and_reply<R: FuseReply>(&self, call_info: &CallInfo, outcome: io::Result<R::Value>, reply: R) {
        let bytes = outcome.as_ref().map(R::bytes).map_err(drop);
        self.counts().record(call_info, bytes);
        reply.send_outcome(outcome.map_err(|error| match error.raw_os_error() {
            Some(errno) => fuser::Errno::from_i32(errno),
            None => fuser::Errno::EIO,
        }));
    }
}

/// The FUSE file system implementation.
pub(super) struct Server(pub(super) Arc<Shared>);

impl Server {
    /// Performs or fails a call, as the faults decide. A call that must wait does so on its own thread.
    fn run<R: FuseReply>(
        &self,
        request: &Request,
        call_info: CallInfo,
        reply: R,
        perform: impl FnOnce(&Shared, &Corruption) -> io::Result<R::Value> + Send + 'static,
    ) {
        let shared = &self.0;
        match shared.decide(&call_info) {
            Decision::Perform(corruption) => shared.count_and_reply(&call_info, perform(shared, &corruption), reply),
            Decision::Fail(errno) => shared.count_and_reply(&call_info, Err(errno.into()), reply),
            Decision::Waits(_) if is_own_thread(request.pid()) => {
                shared.count_and_reply(&call_info, Err(Errno::EDEADLK.into()), reply);
            }
            Decision::Waits(wait) => {
                let shared = shared.clone();
                thread::spawn(move || {
                    let corruption = shared.wait(&call_info, wait).map_err(io::Error::from);
                    let outcome = corruption.and_then(|corruption| perform(&shared, &corruption));
                    shared.count_and_reply(&call_info, outcome, reply);
                });
            }
        }
    }

    /// Describes a call on a file that is identified by its inode number.
    fn call_on_inode(&self, call: Call, number: INodeNo) -> CallInfo {
        let path = self.0.disk().path(number.0);
        CallInfo::new(call, path.unwrap_or_default())
    }

    /// Describes a call on a name in a directory. Also returns that name's path.
    fn call_on_name(&self, call: Call, parent: INodeNo, name: &OsStr) -> (CallInfo, io::Result<PathBuf>) {
        let path = self.0.disk().path_in(parent.0, name);
        let call_path = path.as_deref().unwrap_or(Path::new(name));
        (CallInfo::new(call, call_path.to_owned()), path)
    }

    /// Describes a call on an open file.
    fn call_on_handle(&self, call: Call, handle: FileHandle) -> CallInfo {
        match self.0.disk().handle(handle.0) {
            Ok(OpenHandle::File { path, .. }) => CallInfo::new(call, path),
            _ => CallInfo::new(call, PathBuf::new()),
        }
    }
}

/// Whether a thread belongs to this process.
fn is_own_thread(thread: u32) -> bool {
    Path::new(&format!("/proc/self/task/{thread}")).exists()
}

fn flip_bit(bytes: &mut [u8], bit_selector: u64) {
    if !bytes.is_empty() {
        let bit = bit_selector % (bytes.len() as u64 * 8);
        let index = usize::try_from(bit / 8).expect("the index is within the buffer");
        bytes[index] ^= 1 << (bit % 8);
    }
}

/// Reads up to `size` bytes, fewer only at the end of the file.
fn read_at(file: &fs::File, offset: u64, size: usize) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; size];
    let mut len = 0;
    while len < size {
        match file.read_at(&mut bytes[len..], offset + len as u64)? {
            0 => break,
            bytes_read => len += bytes_read,
        }
    }
    bytes.truncate(len);
    Ok(bytes)
}

impl Filesystem for Server {
    fn lookup(&self, request: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEntry) {
        let (call_info, path) = self.call_on_name(Call::Lookup, parent, name);
        let is_too_long = name.len() > NAME_BYTES_MAX;
        self.run(request, call_info, reply, move |shared, _| {
            if is_too_long {
                Err(Errno::ENAMETOOLONG.into())
            } else {
                shared.disk().look_up(&path?)
            }
        });
    }

    fn getattr(&self, request: &Request, number: INodeNo, _: Option<FileHandle>, reply: ReplyAttr) {
        let call_info = self.call_on_inode(Call::Attributes, number);
        self.run(request, call_info, reply, move |shared, _| {
            shared.disk().attributes(number.0)
        });
    }

    fn setattr(
        &self,
        request: &Request,
        number: INodeNo,
        changes: SetAttr,
        _handle: Option<FileHandle>,
        _kill_suid_gid: bool,
        reply: ReplyAttr,
    ) {
        let time = |time| match time {
            TimeOrNow::SpecificTime(time) => time,
            TimeOrNow::Now => SystemTime::now(),
        };
        let settings = AttributeChanges {
            mode: changes.mode.map(|mode| mode.bits().into()),
            len: changes.size,
            accessed: changes.atime.map(time),
            modified: changes.mtime.map(time),
        };
        let call_info = self.call_on_inode(Call::SetAttributes, number);
        self.run(request, call_info, reply, move |shared, _| {
            shared.disk().set_attributes(number.0, &settings)
        });
    }

    fn mkdir(
        &self,
        request: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: Mode,
        umask: Mode,
        _owner: Owner,
        _security_contexts: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        let (call_info, path) = self.call_on_name(Call::Create, parent, name);
        self.run(request, call_info, reply, move |shared, _| {
            shared.disk().make_directory(&path?, (mode - umask).bits().into())
        });
    }

    fn unlink(&self, request: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        let (call_info, path) = self.call_on_name(Call::Remove, parent, name);
        self.run(request, call_info, reply, move |shared, _| shared.disk().remove(&path?));
    }

    fn rmdir(&self, request: &Request, parent: INodeNo, name: &OsStr, reply: ReplyEmpty) {
        let (call_info, path) = self.call_on_name(Call::Remove, parent, name);
        self.run(request, call_info, reply, move |shared, _| {
            shared.disk().remove_directory(&path?)
        });
    }

    fn rename(
        &self,
        request: &Request,
        parent: INodeNo,
        name: &OsStr,
        new_parent: INodeNo,
        new_name: &OsStr,
        flags: RenameFlags,
        _owner: Option<Owner>,
        reply: ReplyEmpty,
    ) {
        let (call_info, from) = self.call_on_name(Call::Rename, parent, name);
        let (_, to) = self.call_on_name(Call::Rename, new_parent, new_name);
        self.run(request, call_info, reply, move |shared, _| {
            if flags.is_empty() {
                shared.disk().rename(&from?, &to?)
            } else {
                Err(Errno::EINVAL.into())
            }
        });
    }

    fn link(&self, request: &Request, number: INodeNo, parent: INodeNo, name: &OsStr, reply: ReplyEntry) {
        let (mut call_info, path) = self.call_on_name(Call::Create, parent, name);
        call_info.link = Some(Links::Any);
        self.run(request, call_info, reply, move |shared, _| {
            shared.disk().link(number.0, &path?)
        });
    }

    fn symlink(
        &self,
        request: &Request,
        parent: INodeNo,
        name: &OsStr,
        target: &Path,
        _owner: Owner,
        _security_contexts: &[SecurityContext<'_>],
        reply: ReplyEntry,
    ) {
        let (mut call_info, path) = self.call_on_name(Call::Create, parent, name);
        call_info.link = Some(Links::Symbolic);
        let target = target.to_owned();
        self.run(request, call_info, reply, move |shared, _| {
            shared.disk().symlink(&target, &path?)
        });
    }

    fn readlink(&self, request: &Request, number: INodeNo, reply: ReplyData) {
        let call_info = self.call_on_inode(Call::Attributes, number);
        self.run(request, call_info, reply, move |shared, _| {
            shared.disk().read_link(number.0)
        });
    }

    fn open(&self, request: &Request, number: INodeNo, flags: OpenFlags, _kill_suid_gid: bool, reply: ReplyOpen) {
        let for_writing = flags.acc_mode() != OpenAccMode::O_RDONLY;
        let call = if for_writing { Call::OpenForWriting } else { Call::Open };
        let call_info = self.call_on_inode(call, number);
        self.run(request, call_info, reply, move |shared, _| {
            shared.disk().open(number.0, for_writing)
        });
    }

    fn create(
        &self,
        request: &Request,
        parent: INodeNo,
        name: &OsStr,
        mode: Mode,
        umask: Mode,
        flags: OpenFlags,
        _kill_suid_gid: bool,
        _owner: Owner,
        _security_contexts: &[SecurityContext<'_>],
        reply: ReplyCreate,
    ) {
        let (call_info, path) = self.call_on_name(Call::Create, parent, name);
        let is_exclusive = nix::fcntl::OFlag::from_bits_retain(flags.0).contains(nix::fcntl::OFlag::O_EXCL);
        self.run(request, call_info, reply, move |shared, _| {
            shared.disk().create(path?, (mode - umask).bits().into(), is_exclusive)
        });
    }

    fn read(
        &self,
        request: &Request,
        _number: INodeNo,
        handle: FileHandle,
        offset: u64,
        size: u32,
        _flags: OpenFlags,
        _owner: Option<LockOwner>,
        reply: ReplyData,
    ) {
        let mut call_info = self.call_on_handle(Call::Read, handle);
        call_info.range = Some(offset..offset + u64::from(size));
        self.run(request, call_info, reply, move |shared, corruption| {
            let OpenHandle::File { file, .. } = shared.disk().handle(handle.0)? else {
                return Err(Errno::EISDIR.into());
            };
            let mut bytes = read_at(&file, offset, usize::try_from(size).unwrap_or_default())?;
            if corruption.is_empty {
                bytes.clear();
            }
            if corruption.is_zeroed {
                bytes.fill(0);
            }
            if corruption.is_short {
                bytes.truncate(bytes.len().div_ceil(2));
            }
            if let Some(bit_selector) = corruption.flip {
                flip_bit(&mut bytes, bit_selector);
            }
            Ok(bytes)
        });
    }

    fn write(
        &self,
        request: &Request,
        _number: INodeNo,
        handle: FileHandle,
        offset: u64,
        data: &[u8],
        _write_flags: WriteFlags,
        _flags: OpenFlags,
        _owner: Option<LockOwner>,
        reply: ReplyWrite,
    ) {
        let call_info = self.call_on_handle(Call::Write, handle);
        let mut bytes = data.to_vec();
        self.run(request, call_info, reply, move |shared, corruption| {
            if let Some(bit_selector) = corruption.flip {
                flip_bit(&mut bytes, bit_selector);
            }
            if corruption.is_zeroed {
                bytes.fill(0);
            }
            shared.disk().write(handle.0, offset, &bytes)?;
            u32::try_from(bytes.len()).map_err(|_| Errno::EINVAL.into())
        });
    }

    fn release(
        &self,
        _request: &Request,
        _number: INodeNo,
        handle: FileHandle,
        _flags: OpenFlags,
        _owner: Option<LockOwner>,
        _flush: bool,
        reply: ReplyEmpty,
    ) {
        self.0.disk().release(handle.0);
        reply.ok();
    }

    fn fsync(&self, request: &Request, _number: INodeNo, handle: FileHandle, data_only: bool, reply: ReplyEmpty) {
        let call_info = self.call_on_handle(Call::Sync, handle);
        self.run(request, call_info, reply, move |shared, corruption| {
            if corruption.skips_sync {
                return Ok(());
            }
            let (file, sync) = shared.disk().begin_sync(handle.0)?;
            if data_only {
                file.sync_data()?
            } else {
                file.sync_all()?
            }
            shared.disk().end_sync(&sync);
            Ok(())
        });
    }

    fn opendir(&self, request: &Request, number: INodeNo, _flags: OpenFlags, reply: ReplyOpen) {
        let call_info = self.call_on_inode(Call::List, number);
        self.run(request, call_info, reply, |shared, _| {
            Ok(shared.disk().open_directory())
        });
    }

    fn readdir(&self, request: &Request, number: INodeNo, handle: FileHandle, offset: u64, reply: ReplyDirectory) {
        let mut call_info = self.call_on_inode(Call::List, number);
        call_info.range = Some(offset..offset);
        self.run(request, call_info, reply, move |shared, corruption| {
            let mut disk = shared.disk();
            let entries = if offset == 0 {
                let mut entries = disk.list(number.0)?;
                if let Some((listing, seed)) = corruption.listing {
                    entries = corrupt_listing(entries, listing, seed);
                }
                disk.store_listing(handle.0, entries)
            } else {
                match disk.handle(handle.0)? {
                    OpenHandle::Directory { entries } => entries,
                    OpenHandle::File { .. } => return Err(Errno::ENOTDIR.into()),
                }
            };
            let rows = (1..)
                .zip(entries.iter())
                .skip(usize::try_from(offset).unwrap_or(usize::MAX));
            let row = |(next, entry): (u64, &super::listing::Entry)| -> Row {
                (entry.number, next, entry.file_type, entry.name.clone())
            };
            Ok(rows.map(row).collect())
        });
    }

    fn releasedir(
        &self,
        _request: &Request,
        _number: INodeNo,
        handle: FileHandle,
        _flags: OpenFlags,
        reply: ReplyEmpty,
    ) {
        self.0.disk().release(handle.0);
        reply.ok();
    }

    fn fsyncdir(&self, request: &Request, number: INodeNo, _handle: FileHandle, _data_only: bool, reply: ReplyEmpty) {
        let call_info = self.call_on_inode(Call::Sync, number);
        self.run(request, call_info, reply, move |shared, corruption| {
            if corruption.skips_sync {
                Ok(())
            } else {
                shared.disk().sync_directory(number.0)
            }
        });
    }

    fn statfs(&self, request: &Request, number: INodeNo, reply: ReplyStatfs) {
        let call_info = self.call_on_inode(Call::Space, number);
        self.run(request, call_info, reply, |shared, corruption| {
            let root = shared.disk().root().to_owned();
            let space = nix::sys::statvfs::statvfs(&root)?;
            Ok((space, shared.disk().limited_space(), corruption.is_full))
        });
    }

    fn fallocate(
        &self,
        request: &Request,
        _number: INodeNo,
        handle: FileHandle,
        offset: u64,
        len: u64,
        mode: FallocateFlags,
        reply: ReplyEmpty,
    ) {
        let call_info = self.call_on_handle(Call::Allocate, handle);
        self.run(request, call_info, reply, move |shared, _| {
            shared.disk().allocate(handle.0, offset, len, mode.bits())
        });
    }
}
