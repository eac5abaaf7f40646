//! Encodes the requests of [`super::Directory`], and decodes their replies.
//!
//! Each crate that awaits an `async fn` compiles it again, with all generic functions that it calls. These functions are neither generic
//! nor inlined, so the directory's codec is compiled only here.

use bytes::Bytes;

use crate::command::{ChangeReply, DirectoryCommand};
use crate::query::{Reply, Request};
use crate::record;

#[inline(never)]
pub(super) fn encode_command(command: &DirectoryCommand) -> Bytes {
    record::encode(command).into()
}

#[inline(never)]
pub(super) fn decode_change_reply(bytes: &[u8]) -> Result<ChangeReply, String> {
    record::decode(bytes)
}

#[inline(never)]
pub(super) fn encode_request(request: &Request) -> Bytes {
    record::encode(request).into()
}

#[inline(never)]
pub(super) fn decode_reply(bytes: &[u8]) -> Result<Reply, String> {
    record::decode(bytes)
}
