//! Uploaded files expire, and the oldest ones make room for new ones.

use mail_model::UploadedBlobId;
use mailstore::command::{Operation, Outcome};
use mailstore::limits::{BLOB_BYTES_PER_ACCOUNT, BLOB_TTL_MS, BLOBS_PER_ACCOUNT};
use mailstore::query::GetBlob;
use mailstore::record::{BlobRow, BodyRow};
use mailstore::rows::Rows;
use mailstore::state::INBOX;
use mailstore::tables::AccountTable;
use mailstore::testing::{ANN, MailReplica};
use mailstore::{codec, key};

use super::Group;
use crate::golden::builders::{append, inline, item, stored};

impl Group {
    fn upload(&mut self, text: &str) -> UploadedBlobId {
        self.replica.now_ms += 1;
        match self.operate(Operation::StoreBlob(inline(text))) {
            Outcome::Blob(id) => id,
            other => panic!("{other:?}"),
        }
    }

    fn blob(&self, id: UploadedBlobId) -> Option<BlobRow> {
        self.replica.run_query(GetBlob { account: ANN, id }).ok()
    }
}

#[test]
fn a_file_expires_a_day_after_its_last_upload_but_a_message_keeps_the_body() {
    let mut group = Group::new();
    let (repeated, imported) = (group.upload("one"), group.upload("two"));
    let body = group.blob(imported).unwrap().body;
    group.run(append(INBOX, 1, vec![item(stored(body.0))]));
    group.sweep_after(BLOB_TTL_MS / 2);
    assert_eq!(group.upload("one"), repeated);
    assert_eq!(group.replica.live_blobs().len(), 2);
    group.sweep_after(BLOB_TTL_MS - 1);
    assert_eq!([repeated, imported].map(|id| group.blob(id).is_some()), [true, false]);
    group.check();
    group.sweep_after(1);
    assert_eq!(
        (group.count(AccountTable::Blob), group.replica.live_blobs()),
        (0, vec![body])
    );
    group.check();
}

#[test]
fn the_oldest_files_go_when_their_size_exceeds_the_limit() {
    let mut group = Group::new();
    let ids = ["1", "2", "3"].map(|text| group.upload(text));
    let large = BlobRow {
        bytes: BLOB_BYTES_PER_ACCOUNT - 2,
        ..group.blob(ids[1]).unwrap()
    };
    group
        .replica
        .damage(key::blob(ANN, ids[1]), Some(codec::encode(&large)));
    for (text, expected) in [("4", [false, true, true]), ("5", [false, false, true])] {
        group.upload(text);
        assert_eq!(ids.map(|id| group.blob(id).is_some()), expected);
        group.check();
    }
}

#[test]
fn the_oldest_file_goes_when_their_number_exceeds_the_limit() {
    let mut group = Group::new();
    let (oldest, second) = (group.upload("oldest"), group.upload("second"));
    // That many uploads would take long, so these rows share the second body.
    let (row, forged) = (group.blob(second).unwrap(), BLOBS_PER_ACCOUNT as u32 - 3);
    for number in 0..forged {
        let id = UploadedBlobId(u128::from(number).to_be_bytes());
        group.replica.damage(key::blob(ANN, id), Some(codec::encode(&row)));
    }
    let mut body: BodyRow = group
        .replica
        .view()
        .row("body row", &key::body(row.body))
        .unwrap()
        .unwrap();
    body.references += forged;
    group.replica.damage(key::body(row.body), Some(codec::encode(&body)));
    for (text, is_kept) in [("last", true), ("one more", false)] {
        group.upload(text);
        assert_eq!(
            (group.count(AccountTable::Blob), group.blob(oldest).is_some()),
            (BLOBS_PER_ACCOUNT, is_kept)
        );
    }
    group.check();
}
