//! QUOTA and QUOTAROOT (RFC 9208 4.2). An account has one root, with one resource.

use bytes::{BufMut as _, BytesMut};

use super::put;
use super::string::{write_mailbox, write_string};
use crate::path::MailboxPath;
use crate::syntax::Encoding;

/// The resource STORAGE.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Storage {
    /// The account's current usage.
    pub used_bytes: u64,
    /// The account's quota.
    pub limit_bytes: u64,
}

/// Appends QUOTA, which counts in units of 1,024 octets. `None` says that there is no limit.
pub fn write_quota(out: &mut BytesMut, root: &str, storage: Option<Storage>) {
    out.put_slice(b"* QUOTA ");
    write_string(out, root.as_bytes());
    out.put_slice(b" (");
    if let Some(storage) = storage {
        let [used, limit] = [storage.used_bytes, storage.limit_bytes].map(|bytes| bytes.div_ceil(1_024));
        put(out, format_args!("STORAGE {used} {limit}"));
    }
    out.put_slice(b")\r\n");
}

/// Appends QUOTAROOT, and the QUOTA of the root. Without a limit a mailbox has no root.
pub fn write_quota_root(
    out: &mut BytesMut,
    name: &MailboxPath,
    root: &str,
    storage: Option<Storage>,
    encoding: Encoding,
) {
    out.put_slice(b"* QUOTAROOT ");
    write_mailbox(out, name, encoding);
    if storage.is_none() {
        return out.put_slice(b"\r\n");
    }
    out.put_u8(b' ');
    write_string(out, root.as_bytes());
    out.put_slice(b"\r\n");
    write_quota(out, root, storage);
}
