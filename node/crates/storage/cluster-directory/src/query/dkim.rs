//! The DKIM keys, and how each domain is signed.

use mail_model::Domain;
use replication::ShelfError;

use super::listing::{Page, page};
use crate::key;
use crate::record::{DkimDomain, DkimKeys};
use crate::rows::{self, Rows};

pub(super) fn keys(rows: &dyn Rows) -> Result<DkimKeys, ShelfError> {
    Ok(rows::read(rows, key::DKIM_KEYS)?.unwrap_or_default())
}

pub(super) fn domains(rows: &dyn Rows, after: Option<&Domain>) -> Result<Page<(Domain, DkimDomain)>, ShelfError> {
    let with_name = |row: &[u8], record| Some((key::name_in(key::DKIM_DOMAINS, row)?, record));
    page(
        rows,
        key::DKIM_DOMAINS,
        after.map(key::dkim_domain),
        u32::MAX,
        with_name,
    )
}
