//! Lists what refers to a target. From level 23 on.

use replication::ShelfError;

use super::listing::Page;
use crate::limits::PAGE_ROWS_MAX;
use crate::record::Target;
use crate::references::{self, Reference};
use crate::rows::Rows;

pub(super) fn list(rows: &dyn Rows, target: &Target, after: Option<&Reference>) -> Result<Page<Reference>, ShelfError> {
    let mut found = references::references_after(rows, target, after, PAGE_ROWS_MAX + 1)?;
    let has_more = found.len() > PAGE_ROWS_MAX;
    found.truncate(PAGE_ROWS_MAX);
    Ok(Page { rows: found, has_more })
}
