//! Finds who has an address, a uid or a UUID. From level 12 on.

use mail_model::{AccountId, Address};
use minicbor::{Decode, Encode};
use replication::ShelfError;

use super::login::owner_of;
use crate::key;
use crate::limits::PAGE_ROWS_MAX;
use crate::rows::{self, Rows};

/// A value that has at most one owner.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum Identifier {
    /// Exactly this address: domain aliases, details and catch-alls are not considered.
    #[n(0)]
    Address(#[n(0)] Address),
    /// A person's uid.
    #[n(1)]
    Uid(#[n(0)] String),
    /// A person's UUID.
    #[n(2)]
    Uuid(#[cbor(n(0), with = "minicbor::bytes")] [u8; 16]),
}

/// The owner of an [`Identifier`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Owner {
    /// An account. The owner of a uid or a UUID may be a removed account.
    #[n(0)]
    Account(#[n(0)] AccountId),
    /// The address is an alias.
    #[n(1)]
    Alias,
}

pub(super) fn owner(rows: &dyn Rows, identifier: &Identifier) -> Result<Option<Owner>, ShelfError> {
    let index = match identifier {
        Identifier::Address(address) if rows::alias(rows, address)?.is_some() => return Ok(Some(Owner::Alias)),
        Identifier::Address(address) => key::address(address),
        Identifier::Uid(uid) => key::uid(uid),
        Identifier::Uuid(uuid) => key::uuid(uuid),
    };
    Ok(rows::indexed_account(rows, &index)?.map(Owner::Account))
}

/// One item for each of the first [`PAGE_ROWS_MAX`] identifiers.
pub(super) fn owners(rows: &dyn Rows, identifiers: &[Identifier]) -> Result<Vec<Option<Owner>>, ShelfError> {
    let identifiers = identifiers.iter().take(PAGE_ROWS_MAX);
    identifiers.map(|identifier| owner(rows, identifier)).collect()
}

/// One item for each of the first [`PAGE_ROWS_MAX`] addresses, which may be in a domain alias.
pub(super) fn accounts_of(rows: &dyn Rows, addresses: &[Address]) -> Result<Vec<Option<AccountId>>, ShelfError> {
    let addresses = addresses.iter().take(PAGE_ROWS_MAX);
    addresses.map(|address| owner_of(rows, address)).collect()
}
