//! Queries for the certificate order in progress, and for the certificates of all names.

use std::collections::BTreeMap;

use mail_model::Domain;
use minicbor::{Decode, Encode};
use replication::ShelfError;

use super::listing::{Page, page};
use crate::key;
use crate::record::{NameRecord, Orders};
use crate::rows::{self, Rows};

/// The certificate records of all host names.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CertificateRecords {
    /// No row is older than this [`Orders::name_changes`].
    pub changes: u64,
    /// The records, by host name.
    pub records: BTreeMap<Domain, NameRecord>,
}

/// One page of [`CertificateRecords`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) struct CertificatesPage {
    #[n(0)]
    pub(crate) changes: u64,
    #[n(1)]
    pub(crate) page: Page<(Domain, NameRecord)>,
}

pub(super) fn orders(rows: &dyn Rows) -> Result<Orders, ShelfError> {
    Ok(rows::read(rows, key::ORDERS)?.unwrap_or_default())
}

pub(super) fn names(rows: &dyn Rows, after: Option<&Domain>) -> Result<CertificatesPage, ShelfError> {
    let with_name = |row: &[u8], record| Some((key::name_in(key::CERTIFICATES, row)?, record));
    Ok(CertificatesPage {
        changes: orders(rows)?.name_changes,
        page: page(
            rows,
            key::CERTIFICATES,
            after.map(key::certificate),
            u32::MAX,
            with_name,
        )?,
    })
}
