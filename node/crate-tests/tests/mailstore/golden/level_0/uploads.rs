//! Uploads in pieces, and the cleanup of unfinished ones.

use mail_model::limits::MESSAGE_BYTES_MAX;
use mailstore::command::{AbortUpload, CrossGroupDelivery, Deliver, Sweep, UploadPiece};
use mailstore::limits::{PIECES_MAX, UPLOAD_IDLE_TIMEOUT_MS};
use mailstore::record::BodyFacts;
use mailstore::testing::{ANN, BOB, incompressible_bytes};
use mailstore::{BodySource, LimitKind, Rejection, UploadId};
use replication::piece::{PiecePosition, encode};

use super::builders::{INBOX, MINUTE_MS, append, deliver, ensure, facts, id, item, structure, to};
use crate::golden::recorder::{EncodedCommand, Recorder};

const PIECE: usize = replication::PIECE_BYTES;

pub(super) fn script(log: &mut Recorder) {
    log.describe("pieces arrive in any order, each once");
    log.expect_ok(ensure(ANN, None));
    let plain = incompressible_bytes(2 * PIECE + 1_000);
    let pieces = pieces(1, &plain);
    log.expect_ok_with_blob(pieces[2].clone());
    log.expect_ok_with_blob(pieces[0].clone());
    log.expect_rejected_with_blob(Rejection::Malformed, pieces[0].clone());
    log.expect_rejected(Rejection::Malformed, pieces[1].clone());
    log.describe("the upload is not complete, or not what is said of it");
    let full_facts = facts(&plain);
    log.expect_rejected(
        Rejection::UploadGone,
        append(INBOX, 1, vec![item(source(1, 3, full_facts))]),
    );
    log.expect_rejected(
        Rejection::UploadGone,
        append(INBOX, 2, vec![item(source(1, 2, full_facts))]),
    );
    log.expect_rejected(
        Rejection::UploadGone,
        append(INBOX, 3, vec![item(source(9, 1, full_facts))]),
    );
    log.expect_ok_with_blob(pieces[1].clone());
    let shorter = BodyFacts {
        size: full_facts.size - 1,
        ..full_facts
    };
    let wrong_root = BodyFacts {
        root: [7; 32],
        ..full_facts
    };
    let (size, pop3_size) = (MESSAGE_BYTES_MAX + 1, 1);
    let too_large = BodyFacts {
        size,
        pop3_size,
        ..full_facts
    };
    for wrong_facts in [shorter, wrong_root] {
        log.expect_rejected(
            Rejection::Malformed,
            append(INBOX, 4, vec![item(source(1, 3, wrong_facts))]),
        );
    }
    log.expect_rejected(
        Rejection::Limit(LimitKind::Size),
        append(INBOX, 5, vec![item(source(1, 3, too_large))]),
    );
    log.expect_rejected(
        Rejection::UploadGone,
        append(INBOX, 6, vec![item(source(1, 0, full_facts))]),
    );
    log.describe("the upload becomes a message");
    log.expect_ok(append(INBOX, 7, vec![item(source(1, 3, full_facts))]));
    log.expect_rejected(
        Rejection::UploadGone,
        append(INBOX, 8, vec![item(source(1, 3, full_facts))]),
    );
    piece_numbers(log);
    upload_endings(log);
    deliveries(log);
}

/// The pieces of a body as commands.
fn pieces(upload: u64, plain: &[u8]) -> Vec<UploadPiece> {
    let chunks = plain.chunks(PIECE);
    let is_single_piece = chunks.len() == 1;
    let piece = |(number, chunk): (u32, &[u8])| {
        let position = if is_single_piece {
            PiecePosition::Whole
        } else {
            PiecePosition::Part(number)
        };
        let summary = encode(chunk, position).expect("a piece").summary;
        UploadPiece {
            upload: UploadId(id(upload)),
            index: number,
            plain_len: summary.plain_len,
            checksum: summary.value,
        }
    };
    (0..).zip(chunks).map(piece).collect()
}

fn source(upload: u64, pieces: u32, facts: BodyFacts) -> BodySource {
    BodySource::Upload {
        upload: UploadId(id(upload)),
        pieces,
        facts,
        structure: structure(5),
    }
}

fn piece_numbers(log: &mut Recorder) {
    log.describe("a body has so many pieces and no more");
    let number = u32::try_from(PIECES_MAX).expect("few");
    let piece = pieces(2, b"short").remove(0);
    log.expect_rejected_with_blob(
        Rejection::Limit(LimitKind::Size),
        UploadPiece {
            index: number,
            ..piece.clone()
        },
    );
    let number = number - 1;
    log.expect_ok_with_blob(UploadPiece { index: number, ..piece });
    log.expect_rejected(
        Rejection::UploadGone,
        append(INBOX, 9, vec![item(source(2, 1, facts(b"short")))]),
    );
}

fn upload_endings(log: &mut Recorder) {
    log.describe("an upload is given up, by its front node or after an idle hour");
    let upload = UploadId(id(2));
    log.expect_ok(AbortUpload { upload });
    log.expect_ok(AbortUpload { upload });
    let long = pieces(3, &incompressible_bytes(3 * PIECE));
    log.expect_ok_with_blob(long[0].clone());
    log.wait(UPLOAD_IDLE_TIMEOUT_MS - MINUTE_MS);
    log.expect_ok_with_blob(long[1].clone());
    log.wait(MINUTE_MS);
    log.expect_ok(Sweep);
    log.expect_ok_with_blob(long[2].clone());
    log.wait(UPLOAD_IDLE_TIMEOUT_MS - MINUTE_MS);
    log.expect_ok(Sweep);
    log.wait(MINUTE_MS - 1);
    log.expect_ok(Sweep);
    log.wait(1);
    log.expect_ok(Sweep);
    log.expect_rejected(
        Rejection::UploadGone,
        append(
            INBOX,
            10,
            vec![item(source(3, 3, facts(&incompressible_bytes(3 * PIECE))))],
        ),
    );
}

fn deliveries(log: &mut Recorder) {
    log.describe("an upload is delivered");
    let upload_one_piece = |log: &mut Recorder, upload| {
        log.expect_ok_with_blob(pieces(upload, b"a short one").remove(0));
        source(upload, 1, facts(b"a short one"))
    };
    let body = upload_one_piece(log, 4);
    log.expect_ok(deliver(4, body, vec![to(ANN, None)]));
    log.describe("nobody gets it: it goes, unless it may be queued");
    let queued = |heeds_quota| CrossGroupDelivery::Queued {
        acknowledged_ms: None,
        enforces_quota: heeds_quota,
    };
    for (upload, spanning) in (5..).zip([
        None,
        Some(CrossGroupDelivery::Direct),
        Some(queued(false)),
        Some(queued(true)),
    ]) {
        let source = upload_one_piece(log, upload);
        log.expect_ok(Deliver {
            cross_group: spanning,
            ..deliver(upload, source, vec![to(BOB, None)])
        });
    }
    log.describe("a piece whose checksum has the wrong length");
    let piece = pieces(10, b"x").remove(0);
    let value = piece.checksum;
    let (original, replacement) = (
        [&[0x58, 32][..], &value].concat(),
        [&[0x58, 31][..], &value[1..]].concat(),
    );
    log.expect_rejected_encoded(
        Rejection::Malformed,
        EncodedCommand::mail(piece)
            .replace_bytes(&original, &replacement)
            .with_blob(),
    );
}
