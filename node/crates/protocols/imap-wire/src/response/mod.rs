//! Serializes replies into a buffer (RFC 3501 7).
//!
//! Invariants
//! - The output is one well-formed reply for any arguments. Control characters are removed from texts, strings that cannot be
//!   quoted become literals, and names use the client's encoding.
//! - The writers hold no state: all output goes directly to the buffer.
//!
//! Must not know: what the reply means for the session, and when it may be sent.

mod acl;
mod capability;
mod code;
mod fetch;
mod id;
mod list;
mod mailbox;
mod metadata;
mod namespace;
mod quota;
mod search;
mod status;
mod string;

use std::fmt::Write as _;
use std::ops::RangeInclusive;

use bytes::{BufMut as _, BytesMut};

pub use acl::{write_acl, write_list_rights, write_my_rights};
pub use capability::{Capabilities, write_capability, write_enabled};
pub use code::{Code, write_uid_set};
pub use fetch::FetchReply;
pub use id::write_id;
pub use list::{
    ListAttribute, write_list, write_list_with_childinfo, write_list_with_old_name, write_lsub, write_separator,
};
pub use mail_model::MailboxObjectId;
pub use mailbox::{StatusValue, write_exists, write_expunge, write_flags, write_recent, write_status, write_vanished};
pub use metadata::{write_changed_entries, write_metadata};
pub use namespace::write_namespace;
pub use quota::{Storage, write_quota, write_quota_root};
pub use search::MailboxCorrelator;
pub use search::SearchResults;
pub use search::write_esearch;
pub use search::write_search;
pub use search::write_sort;
pub use search::write_thread;
pub use status::{
    Status, write_bye, write_challenge, write_continuation, write_greeting, write_rejected, write_tagged,
    write_untagged,
};
pub use string::{write_astring, write_mailbox, write_nstring, write_string};

/// Appends a number.
fn put_number(out: &mut BytesMut, number: impl Into<u64>) {
    put(out, format_args!("{}", number.into()));
}

/// Appends a `sequence-set` of `numbers` in the given order, writing consecutive ascending numbers as ranges.
fn put_set<T: Copy>(out: &mut BytesMut, numbers: &[T], get: fn(T) -> u32) {
    let runs = numbers.chunk_by(|previous, other| get(*previous).checked_add(1) == Some(get(*other)));
    put_ranges(out, runs.map(|run| get(run[0])..=get(run[run.len() - 1])));
}

/// Appends a `sequence-set` of `ranges`.
fn put_ranges(out: &mut BytesMut, ranges: impl Iterator<Item = RangeInclusive<u32>>) {
    for (index, range) in ranges.enumerate() {
        if index > 0 {
            out.put_u8(b',');
        }
        match range.into_inner() {
            (first, last) if first == last => put_number(out, first),
            (first, last) => put(out, format_args!("{first}:{last}")),
        }
    }
}

/// Appends formatted ASCII.
fn put(out: &mut BytesMut, text: std::fmt::Arguments<'_>) {
    // Writing to memory cannot fail.
    let _ = out.write_fmt(text);
}

/// Appends a flag list in parentheses. `extra_flag` is a flag that a `FlagSet` cannot hold: `\Recent` or `\*`.
fn put_flag_list(out: &mut BytesMut, flags: &mail_model::FlagSet, extra_flag: Option<&str>) {
    out.put_u8(b'(');
    let list_start = out.len();
    let mut add = |name: &str| {
        if out.len() > list_start {
            out.put_u8(b' ');
        }
        out.put_slice(name.as_bytes());
    };
    flags.system.names().for_each(&mut add);
    flags.keywords.iter().for_each(|keyword| add(keyword.as_str()));
    extra_flag.into_iter().for_each(add);
    out.put_u8(b')');
}

/// Returns the output of `write` as a string, for tests.
#[cfg(test)]
fn output_of(write: impl FnOnce(&mut BytesMut)) -> String {
    let mut out = BytesMut::new();
    write(&mut out);
    String::from_utf8_lossy(&out).into_owned()
}
