//! Whether the record of a piece that was read here may be used, or another replica's has to take its place.

use bytes::Bytes;
use shelf::piece::{self, PieceError};
use shelf::{ErrorClass, ShelfError, ShelfLabel};

/// The record if it is whole; `None` if it is damaged or not there.
///
/// # Errors
/// Of class [`ErrorClass::Newer`] for a record that a later program wrote: it may be right, so nothing may take its place. Else
/// what the shelf reports, but for damage.
pub(crate) fn whole(shelf: &ShelfLabel, read: Result<Option<Bytes>, ShelfError>) -> Result<Option<Bytes>, ShelfError> {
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

/// The record of a piece in a form that only later programs know.
#[cfg(test)]
pub(crate) fn of_later_program() -> Bytes {
    let known = piece::encode(b"a body", piece::PiecePlace::Whole).expect("small");
    let mut record = known.record.to_vec();
    // Every record begins with its version.
    record[0] += 1;
    Bytes::from(record)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_is_damaged_or_missing_is_replaced() {
        let shelf = ShelfLabel::new("s", 1);
        let found = |record: &[u8]| whole(&shelf, Ok(Some(Bytes::copy_from_slice(record))));
        let good = piece::encode(b"a body", piece::PiecePlace::Whole)
            .expect("small")
            .record;
        assert_eq!(found(&good).expect("read").as_ref(), Some(&good));
        let (last, others) = good.split_last().expect("not empty");
        let damaged = [others, &[last ^ 1]].concat();
        assert_eq!(found(&damaged).expect("read"), None);
        assert_eq!(found(&piece::lost()).expect("read"), None);
        assert_eq!(whole(&shelf, Ok(None)).expect("read"), None);
        let unreadable = |class| whole(&shelf, Err(ShelfError::new(&shelf, class, "read", "a test")));
        assert_eq!(unreadable(ErrorClass::Medium).expect("damage"), None);
        assert_eq!(
            unreadable(ErrorClass::Closed).expect_err("no damage").class(),
            ErrorClass::Closed
        );
        assert_eq!(
            found(&of_later_program()).expect_err("newer").class(),
            ErrorClass::Newer
        );
    }
}
