//! Uploads in pieces, and the cleanup of unfinished ones.

use mail_model::limits::MESSAGE_BYTES_MAX;
use replication::piece::{PiecePosition, encode};

use super::builders::{INBOX, MINUTE_MS, append, deliver, ensure, facts, id, item, structure, to};
use crate::command::{AbortUpload, CrossGroupDelivery, Deliver, Sweep, UploadPiece};
use crate::limits::{PIECES_MAX, UPLOAD_IDLE_MS};
use crate::record::BodyFacts;
use crate::rejection::{LimitKind, Rejection};
use crate::testing::{ANN, BOB, noise};
use crate::tests::golden::recorder::{EncodedCommand, Recorder};
use crate::{BodySource, UploadId};

const PIECE: usize = replication::PIECE_BYTES;

pub(super) fn script(log: &mut Recorder) {
    log.about("pieces arrive in any order, each once");
    log.done(ensure(ANN, None));
    let plain = noise(2 * PIECE + 1_000);
    let pieces = pieces(1, &plain);
    log.done_with_blob(pieces[2].clone());
    log.done_with_blob(pieces[0].clone());
    log.refused_with_blob(Rejection::Malformed, pieces[0].clone());
    log.refused(Rejection::Malformed, pieces[1].clone());
    log.about("the upload is not complete, or not what is said of it");
    let whole = facts(&plain);
    log.refused(Rejection::UploadGone, append(INBOX, 1, vec![item(source(1, 3, whole))]));
    log.refused(Rejection::UploadGone, append(INBOX, 2, vec![item(source(1, 2, whole))]));
    log.refused(Rejection::UploadGone, append(INBOX, 3, vec![item(source(9, 1, whole))]));
    log.done_with_blob(pieces[1].clone());
    let shorter = BodyFacts {
        size: whole.size - 1,
        ..whole
    };
    let other = BodyFacts { root: [7; 32], ..whole };
    let (size, pop3_size) = (MESSAGE_BYTES_MAX + 1, 1);
    let too_large = BodyFacts {
        size,
        pop3_size,
        ..whole
    };
    for lie in [shorter, other] {
        log.refused(Rejection::Malformed, append(INBOX, 4, vec![item(source(1, 3, lie))]));
    }
    log.refused(
        Rejection::Limit(LimitKind::Size),
        append(INBOX, 5, vec![item(source(1, 3, too_large))]),
    );
    log.refused(Rejection::UploadGone, append(INBOX, 6, vec![item(source(1, 0, whole))]));
    log.about("the upload becomes a message");
    log.done(append(INBOX, 7, vec![item(source(1, 3, whole))]));
    log.refused(Rejection::UploadGone, append(INBOX, 8, vec![item(source(1, 3, whole))]));
    numbers(log);
    ends(log);
    deliveries(log);
}

/// The pieces of a body as commands.
fn pieces(upload: u64, plain: &[u8]) -> Vec<UploadPiece> {
    let chunks = plain.chunks(PIECE);
    let is_one = chunks.len() == 1;
    let piece = |(number, chunk): (u32, &[u8])| {
        let place = if is_one {
            PiecePosition::Whole
        } else {
            PiecePosition::Part(number)
        };
        let summary = encode(chunk, place).expect("a piece").summary;
        UploadPiece {
            upload: UploadId(id(upload)),
            number,
            plain_len: summary.plain_len,
            value: summary.value,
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

fn numbers(log: &mut Recorder) {
    log.about("a body has so many pieces and no more");
    let number = u32::try_from(PIECES_MAX).expect("few");
    let piece = pieces(2, b"short").remove(0);
    log.refused_with_blob(
        Rejection::Limit(LimitKind::Size),
        UploadPiece {
            number,
            ..piece.clone()
        },
    );
    let number = number - 1;
    log.done_with_blob(UploadPiece { number, ..piece });
    log.refused(
        Rejection::UploadGone,
        append(INBOX, 9, vec![item(source(2, 1, facts(b"short")))]),
    );
}

fn ends(log: &mut Recorder) {
    log.about("an upload is given up, by its front node or after an idle hour");
    let upload = UploadId(id(2));
    log.done(AbortUpload { upload });
    log.done(AbortUpload { upload });
    let long = pieces(3, &noise(3 * PIECE));
    log.done_with_blob(long[0].clone());
    log.wait(UPLOAD_IDLE_MS - MINUTE_MS);
    log.done_with_blob(long[1].clone());
    log.wait(MINUTE_MS);
    log.done(Sweep);
    log.done_with_blob(long[2].clone());
    log.wait(UPLOAD_IDLE_MS - MINUTE_MS);
    log.done(Sweep);
    log.wait(MINUTE_MS - 1);
    log.done(Sweep);
    log.wait(1);
    log.done(Sweep);
    log.refused(
        Rejection::UploadGone,
        append(INBOX, 10, vec![item(source(3, 3, facts(&noise(3 * PIECE))))]),
    );
}

fn deliveries(log: &mut Recorder) {
    log.about("an upload is delivered");
    let one = |log: &mut Recorder, upload| {
        log.done_with_blob(pieces(upload, b"a short one").remove(0));
        source(upload, 1, facts(b"a short one"))
    };
    let body = one(log, 4);
    log.done(deliver(4, body, vec![to(ANN, None)]));
    log.about("nobody gets it: it goes, unless it may be queued");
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
        let source = one(log, upload);
        log.done(Deliver {
            cross_group: spanning,
            ..deliver(upload, source, vec![to(BOB, None)])
        });
    }
    log.about("a piece whose checksum has the wrong length");
    let piece = pieces(10, b"x").remove(0);
    let value = piece.value;
    let (was, is) = (
        [&[0x58, 32][..], &value].concat(),
        [&[0x58, 31][..], &value[1..]].concat(),
    );
    log.refused_as(
        Rejection::Malformed,
        EncodedCommand::mail(piece).with(&was, &is).with_blob(),
    );
}
