//! The files that an owner has uploaded. They count against no quota, so they have limits of their own (RFC 8620 6).

use mail_model::{AccountId, UploadedBlobId};

use crate::id::derive_id;
use crate::limits::{BLOB_BYTES_PER_ACCOUNT, BLOB_TTL_MS, BLOBS_PER_ACCOUNT};
use crate::record::{BlobRow, Due};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{StoredBody, add_body_reference, due_row, release};
use crate::tables::AccountTable;
use crate::{codec, key};

pub(crate) fn blob_row(rows: &impl Rows, account: AccountId, id: UploadedBlobId) -> Result<Option<BlobRow>, Failure> {
    rows.row("blob row", &key::blob(account, id))
}

/// Stores a file. The same bytes get the same id again, and a new lifetime.
pub(crate) fn store_blob(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    body: StoredBody,
) -> Result<UploadedBlobId, Failure> {
    let id = UploadedBlobId(derive_id(&[&account.0.to_be_bytes(), &body.facts.root]));
    add_body_reference(buffer, body.id)?;
    remove_blob(buffer, account, id)?;
    make_room(buffer, account, body.facts.size)?;
    let row = BlobRow {
        body: body.id,
        bytes: body.facts.size,
        expires_ms: buffer.now_ms() + BLOB_TTL_MS,
    };
    buffer.put(key::blob(account, id), &row);
    buffer.put_bytes(due_row(row.expires_ms, &Due::Blob(account, id)), Vec::new());
    Ok(id)
}

/// Removes the oldest files until one more of `bytes` fits.
fn make_room(buffer: &mut WriteBuffer<'_, '_>, account: AccountId, bytes: u64) -> Result<(), Failure> {
    let mut blobs = Vec::new();
    for (row_key, row) in buffer.rows(&key::table_of_account(AccountTable::Blob, account), usize::MAX)? {
        let id = UploadedBlobId(key::id_of(&row_key).ok_or_else(|| missing("id of a blob"))?);
        let row: BlobRow = codec::decode("blob row", &row)?;
        blobs.push((std::cmp::Reverse(row.expires_ms), id, row.bytes));
    }
    blobs.sort_unstable();
    let mut total = bytes;
    for (newer_count, (_, id, bytes)) in (1..).zip(blobs) {
        total += bytes;
        if newer_count >= BLOBS_PER_ACCOUNT || total > BLOB_BYTES_PER_ACCOUNT {
            remove_blob(buffer, account, id)?;
        }
    }
    Ok(())
}

/// Removes a file, if it exists.
pub(crate) fn remove_blob(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    id: UploadedBlobId,
) -> Result<(), Failure> {
    if let Some(row) = blob_row(buffer, account, id)? {
        buffer.delete(key::blob(account, id));
        buffer.delete(due_row(row.expires_ms, &Due::Blob(account, id)));
        release(buffer, row.body)?;
    }
    Ok(())
}
