//! Checks whether a locally read piece record is usable or must be replaced by another replica's copy.

use bytes::Bytes;
use shelf::piece::{self, PieceError};
use shelf::{ErrorClass, ShelfError, ShelfLabel};

/// Returns the record if it is intact, and `None` if it is damaged or missing.
///
/// # Errors
/// [`ErrorClass::Newer`] for a record from a later release, which may be valid and must not be replaced. Also any shelf error
/// other than damage.
pub(crate) fn intact_record(
    shelf: &ShelfLabel,
    read: Result<Option<Bytes>, ShelfError>,
) -> Result<Option<Bytes>, ShelfError> {
    let record = match read {
        Err(error) if error.class() == ErrorClass::Medium => None,
        read => read?,
    };
    match record.as_ref().map(piece::verify) {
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
    let known = piece::encode(b"a body", piece::PiecePosition::Whole).expect("small");
    let mut record = known.record.to_vec();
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
        let found = |record: &[u8]| intact_record(&shelf, Ok(Some(Bytes::copy_from_slice(record))));
        let good = piece::encode(b"a body", piece::PiecePosition::Whole)
            .expect("small")
            .record;
        assert_eq!(found(&good).expect("read").as_ref(), Some(&good));
        let (last, others) = good.split_last().expect("not empty");
        let damaged = [others, &[last ^ 1]].concat();
        assert_eq!(found(&damaged).expect("read"), None);
        assert_eq!(found(&piece::lost()).expect("read"), None);
        assert_eq!(intact_record(&shelf, Ok(None)).expect("read"), None);
        let unreadable = |class| intact_record(&shelf, Err(ShelfError::new(&shelf, class, "read", "a test")));
        assert_eq!(unreadable(ErrorClass::Medium).expect("damage"), None);
        assert_eq!(
            unreadable(ErrorClass::Closed).expect_err("no damage").class(),
            ErrorClass::Closed
        );
        assert_eq!(
            found(&newer_format_record()).expect_err("newer").class(),
            ErrorClass::Newer
        );
    }
}
