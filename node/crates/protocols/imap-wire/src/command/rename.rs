//! RENAME (RFC 3501 6.3.5).

use crate::refusal::Parse;
use crate::syntax::{Cursor, GivenName, NameUsage, read_given_name};

/// The arguments of RENAME.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rename {
    /// The current name.
    pub from: GivenName,
    /// The new name.
    pub to: GivenName,
}

pub(super) fn read(cursor: &mut Cursor<'_>) -> Parse<Rename> {
    let from = read_given_name(cursor, NameUsage::Existing)?;
    cursor.space()?;
    let to = read_given_name(cursor, NameUsage::New)?;
    Ok(Rename { from, to })
}

#[cfg(test)]
mod tests {
    use super::super::read_for_test;
    use crate::response::Code;

    #[test]
    fn invalid_source_and_target_names_get_different_codes() {
        assert!(read_for_test("RENAME a/b \"c d\"").is_ok());
        assert_eq!(
            read_for_test("RENAME \"\" b").unwrap_err().code,
            Some(Code::NonExistent)
        );
        assert_eq!(
            read_for_test("RENAME a #shared/b").unwrap_err().code,
            Some(Code::Cannot)
        );
        assert!(read_for_test("RENAME a").is_err());
    }
}
