//! Checks whether a locally read piece record is usable or must be replaced by another replica's copy.

use bytes::Bytes;
use shelf::piece::{self, PieceError, PieceSummary};
use shelf::{ErrorClass, ShelfError, ShelfLabel};

/// Returns the record if it is intact, and `None` if it is damaged or missing.
///
/// # Errors
/// [`ErrorClass::Newer`] for a record from a later release, which may be valid and must not be replaced. Also any shelf error
/// other than damage.
pub(crate) fn intact_record(
    shelf: &ShelfLabel,
    read_result: Result<Option<Bytes>, ShelfError>,
) -> Result<Option<Bytes>, ShelfError> {
    checked_record(shelf, read_result, piece::verify)
}

/// Like [`intact_record`], but checks only the record's header. It is for a record that its receiver verifies.
pub(crate) fn record_with_valid_header(
    shelf: &ShelfLabel,
    read_result: Result<Option<Bytes>, ShelfError>,
) -> Result<Option<Bytes>, ShelfError> {
    checked_record(shelf, read_result, |record| piece::summary(record))
}

fn checked_record(
    shelf: &ShelfLabel,
    read_result: Result<Option<Bytes>, ShelfError>,
    check: fn(&Bytes) -> Result<PieceSummary, PieceError>,
) -> Result<Option<Bytes>, ShelfError> {
    let record = match read_result {
        Err(error) if error.class() == ErrorClass::Medium => None,
        read_result => read_result?,
    };
    match record.as_ref().map(check) {
        Some(Ok(_)) => Ok(record),
        Some(Err(error @ PieceError::Unknown { .. })) => {
            Err(ShelfError::new(shelf, ErrorClass::Newer, "check piece", error))
        }
        Some(Err(_)) | None => Ok(None),
    }
}

/// A piece record in a format that only later releases support.
#[cfg(test)]
pub(crate) fn newer_format_record() -> Bytes {
    let current_format = piece::encode(b"a body", piece::PiecePosition::Whole).expect("small");
    let mut record = current_format.record.to_vec();
    // Every record begins with its version.
    record[0] += 1;
    Bytes::from(record)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_damaged_or_missing_pieces_are_replaced() {
        let shelf = ShelfLabel::new("s", 1);
        let check_record = |record: &[u8]| intact_record(&shelf, Ok(Some(Bytes::copy_from_slice(record))));
        let intact = piece::encode(b"a body", piece::PiecePosition::Whole)
            .expect("small")
            .record;
        assert_eq!(check_record(&intact).expect("read").as_ref(), Some(&intact));
        let (last, leading_bytes) = intact.split_last().expect("not empty");
        let damaged = [leading_bytes, &[last ^ 1]].concat();
        assert_eq!(check_record(&damaged).expect("read"), None);
        assert_eq!(check_record(&piece::lost()).expect("read"), None);
        assert_eq!(intact_record(&shelf, Ok(None)).expect("read"), None);
        let unreadable = |class| intact_record(&shelf, Err(ShelfError::new(&shelf, class, "read", "a test")));
        assert_eq!(unreadable(ErrorClass::Medium).expect("damage"), None);
        assert_eq!(
            unreadable(ErrorClass::Closed).expect_err("no damage").class(),
            ErrorClass::Closed
        );
        assert_eq!(
            check_record(&newer_format_record()).expect_err("newer").class(),
            ErrorClass::Newer
        );
    }
}
