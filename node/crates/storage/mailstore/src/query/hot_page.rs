//! GetHotPage: hot rows of a mailbox in the order of UIDs, page by page, packed as they are stored.

use std::ops::ControlFlow;

use mail_model::{AccountId, Level, MailboxId, Uid};
use minicbor::{Decode, Encode};

use crate::codec::CodecError;
use crate::key;
use crate::limits::PAGE_ROWS;
use crate::query::GroupQuery;
use crate::record::{HOT_ROW_BYTES_MAX, HOT_ROW_BYTES_MIN, HotRow};
use crate::rows::{Failure, Rows, missing};
use crate::state::mailbox_row;

/// Reads one page of hot rows.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetHotPage {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mailbox.
    #[n(1)]
    pub mailbox: MailboxId,
    /// The lowest UID.
    #[n(2)]
    pub from: u32,
    /// The highest UID.
    #[n(3)]
    pub to: u32,
}

/// At most [`PAGE_ROWS`] messages.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct HotPage {
    /// Where the next page begins, if there may be more.
    #[n(1)]
    pub next: Option<u32>,
    /// How many messages there are.
    #[n(2)]
    pub len: u32,
    /// The rows, ascending by UID, each preceded by its UID (4 bytes, little-endian) and its length (1 byte). They are packed
    /// because a mailbox has many and each is read once.
    #[cbor(n(3), with = "minicbor::bytes")]
    packed: Vec<u8>,
}

/// The packed size of a row without keywords, including its UID and length.
const PACKED_ROW_BYTES: usize = 4 + 1 + HOT_ROW_BYTES_MIN;

const _: () = assert!(HOT_ROW_BYTES_MAX <= u8::MAX as usize, "a length has one byte");

impl HotPage {
    /// Iterates over the messages of the page. Yields an error for a malformed row.
    pub fn messages(&self) -> impl Iterator<Item = Result<(Uid, HotRow), CodecError>> + '_ {
        let mut rest = self.packed.as_slice();
        std::iter::from_fn(move || {
            let packed = Some(rest).filter(|rest| !rest.is_empty())?;
            let message = unpack(packed);
            // Iteration ends after a malformed row.
            rest = message.as_ref().map_or(&[], |(_, _, rest)| *rest);
            Some(message.map(|(uid, row, _)| (uid, row)))
        })
    }
}

fn unpack(packed: &[u8]) -> Result<(Uid, HotRow, &[u8]), CodecError> {
    let truncated_error = || CodecError::new("page of hot rows", "it is truncated");
    let (uid, rest) = packed.split_first_chunk().ok_or_else(truncated_error)?;
    let (len, rest) = rest.split_first().ok_or_else(truncated_error)?;
    let (row, rest) = rest.split_at_checked(usize::from(*len)).ok_or_else(truncated_error)?;
    let uid = Uid::new(u32::from_le_bytes(*uid));
    let uid = uid.ok_or_else(|| CodecError::new("page of hot rows", "it has UID 0"))?;
    Ok((uid, HotRow::from_bytes(row)?, rest))
}

impl GroupQuery for GetHotPage {
    type Reply = HotPage;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<HotPage, Failure> {
        let mailbox = mailbox_row(rows, self.account, self.mailbox)?;
        let range = key::hot_rows_between(self.account, self.mailbox, self.from, self.to);
        let requested_count = self.to.saturating_sub(self.from) as usize + 1;
        let expected = requested_count.min(mailbox.messages as usize).min(PAGE_ROWS);
        let mut page = HotPage {
            next: None,
            len: 0,
            // Growing the buffer incrementally would copy a large page several times.
            packed: Vec::with_capacity(expected * PACKED_ROW_BYTES),
        };
        let (mut last_uid, mut is_malformed) = (None, false);
        rows.visit(&range, &mut |key, row| {
            let (Some(uid), Ok(len)) = (key::uid_of(key), u8::try_from(row.len())) else {
                is_malformed = true;
                return ControlFlow::Break(());
            };
            page.packed.extend_from_slice(&uid.get().to_le_bytes());
            page.packed.push(len);
            page.packed.extend_from_slice(row);
            page.len += 1;
            last_uid = Some(uid);
            if (page.len as usize) < PAGE_ROWS {
                ControlFlow::Continue(())
            } else {
                ControlFlow::Break(())
            }
        })?;
        if is_malformed {
            return Err(missing("uid or right length of a hot row"));
        }
        let is_page_full = page.len as usize == PAGE_ROWS;
        page.next = last_uid.filter(|_| is_page_full).and_then(Uid::next).map(Uid::get);
        Ok(page)
    }
}
