//! ReadSuperseded: runs a query on a copy of an account that the group keeps but does not serve. From level 22 on.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::codec;
use crate::query::AnyQuery;
use crate::record::MoveState;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows};
use crate::state::Holding;

/// An encoded query for an account that is [superseded](MoveState::Superseded) in this group. From level 29 on, it also
/// reads a copy that has [left](MoveState::Left), whose successor may be lost.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReadSuperseded(#[cbor(n(0), with = "minicbor::bytes")] Vec<u8>);

impl ReadSuperseded {
    pub(crate) fn new(query: &AnyQuery) -> Self {
        Self(codec::encode(query))
    }

    /// Returns the encoded answer of the inner query. This query names no account itself, so it cannot be nested.
    pub(super) fn run(&self, rows: &impl Rows, level: Level) -> Result<Vec<u8>, Failure> {
        let query: AnyQuery = codec::decode("query", &self.0).map_err(|_| Rejection::Malformed)?;
        let account = query.account().ok_or(Rejection::Malformed)?;
        match Holding::read(rows, account)?.state() {
            Some(MoveState::Superseded { .. }) => query.run(rows, level),
            Some(MoveState::Left { .. }) if level >= Level::SITES => query.run(rows, level),
            _ => Err(Rejection::NoSuchAccount.into()),
        }
    }
}
