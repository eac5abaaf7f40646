//! Reads cases, and the accounts that their searches have to read next.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Address, GroupId};
use minicbor::{Decode, Encode};
use replication::{KeyRange, ShelfError};

use super::listing::{Page, page};
use crate::key;
use crate::limits::{CASE_STEP_ACCOUNTS, CASE_STEP_IDS};
use crate::record::{AccountState, Case, Stage, UnreadAccount};
use crate::rows::{self, Rows};

/// A query about cases. Each has the reply of the same name.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) enum CaseQuery {
    #[n(0)]
    Switch,
    #[n(1)]
    One(#[n(0)] String),
    /// The cases after this name.
    #[n(2)]
    List(#[n(0)] Option<String>),
    #[n(3)]
    Unread(#[n(0)] String, #[n(1)] Option<AccountId>),
    #[n(4)]
    Targets(#[n(0)] String),
    #[n(5)]
    Auditors,
}

#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) enum CaseReply {
    #[n(0)]
    Switch(#[n(0)] bool),
    #[n(1)]
    One(#[n(0)] Option<Box<Case>>),
    #[n(2)]
    List(#[n(0)] Page<Case>),
    #[n(3)]
    Unread(#[n(0)] Page<UnreadAccount>),
    #[n(4)]
    Targets(#[n(0)] Option<Box<CaseTargets>>),
    #[n(5)]
    Auditors(#[n(0)] BTreeMap<AccountId, AccountId>),
}

/// The next step of a search.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CaseTargets {
    /// The case at the same moment.
    #[n(0)]
    pub case: Case,
    /// The accounts to search, by id. There may be none.
    #[n(1)]
    pub accounts: Vec<CaseTarget>,
    /// The last id that this step covers; `None` if it ends the pass.
    #[n(2)]
    pub through: Option<u64>,
}

/// An account that a case covers.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CaseTarget {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Its primary address, as far as that is known.
    #[n(1)]
    pub address: String,
    /// Its group; `None` if it is erased.
    #[n(2)]
    pub group: Option<GroupId>,
    /// Whether its mail is still on the server that it migrates from.
    #[n(3)]
    pub is_on_old_server: bool,
}

pub(super) fn answer(rows: &dyn Rows, query: &CaseQuery) -> Result<CaseReply, ShelfError> {
    Ok(match query {
        CaseQuery::Switch => CaseReply::Switch(rows::read(rows, key::CASES_SWITCH)?.unwrap_or_default()),
        CaseQuery::One(name) => CaseReply::One(rows::read(rows, &key::case(name))?),
        CaseQuery::List(after) => {
            let after = after.as_deref().map(key::case);
            CaseReply::List(page(rows, key::CASES, after, u32::MAX, |_, case: Case| Some(case))?)
        }
        CaseQuery::Unread(name, after) => CaseReply::Unread(unread(rows, name, *after)?),
        CaseQuery::Targets(name) => CaseReply::Targets(match rows::read(rows, &key::case(name))? {
            Some(case) => Some(Box::new(targets(rows, case)?)),
            None => None,
        }),
        CaseQuery::Auditors => {
            let marks = rows::list::<AccountId>(rows, &KeyRange::prefix(key::CASE_ACCOUNTS), usize::MAX)?.into_iter();
            let with_id = |(row, auditor): (Vec<u8>, AccountId)| Some((AccountId(key::last_u64(&row)?), auditor));
            CaseReply::Auditors(marks.filter_map(with_id).collect())
        }
    })
}

fn unread(rows: &dyn Rows, name: &str, after: Option<AccountId>) -> Result<Page<UnreadAccount>, ShelfError> {
    let after = after.map(|account| key::case_unread(name, account));
    page(
        rows,
        &key::case_unread_of(name),
        after,
        u32::MAX,
        |_, row: UnreadAccount| Some(row),
    )
}

fn targets(rows: &dyn Rows, case: Case) -> Result<CaseTargets, ShelfError> {
    let (name, scope, after) = (&case.terms.name, &case.terms.scope, case.progress.after);
    // A required account is reported even if it is erased.
    let (required, mut has_more) = if case.progress.is_retry {
        let page = unread(rows, name, Some(AccountId(after)))?;
        (
            BTreeSet::from_iter(page.rows.iter().map(|row| row.account)),
            page.has_more,
        )
    } else {
        let members: Option<BTreeSet<AccountId>> = rows::read(rows, &key::case_members(name))?;
        (members.unwrap_or_default(), false)
    };
    let candidates: Box<dyn Iterator<Item = AccountId> + '_> =
        if !case.progress.is_retry && (scope.is_all || !scope.domains.is_empty()) {
            Box::new((after + 1..case.next_account.0).map(AccountId))
        } else {
            Box::new(required.range(AccountId(after + 1)..).copied())
        };
    let (mut accounts, mut last) = (Vec::new(), after);
    for (count, id) in candidates.enumerate() {
        if count == CASE_STEP_IDS || accounts.len() == CASE_STEP_ACCOUNTS {
            has_more = true;
            break;
        }
        accounts.extend(target(rows, &case, id, required.contains(&id))?);
        last = id.0;
    }
    Ok(CaseTargets {
        case,
        accounts,
        through: has_more.then_some(last),
    })
}

/// `None` if the case does not cover the account.
fn target(rows: &dyn Rows, case: &Case, id: AccountId, is_required: bool) -> Result<Option<CaseTarget>, ShelfError> {
    if rows::is_case_account(rows, id)? {
        return Ok(None);
    }
    let record = match rows::account(rows, id)? {
        // It has no mailboxes yet.
        Some(record) if record.state == AccountState::Creating => return Ok(None),
        Some(record) => Some(record),
        None => rows::removed(rows, id)?
            .filter(|it| !it.is_erased)
            .map(|it| it.to_account()),
    };
    let scope = &case.terms.scope;
    let is_in_scope = |address: &Address| scope.is_all || scope.domains.contains(address.domain());
    if !is_required && !record.as_ref().is_some_and(|it| it.addresses.iter().any(is_in_scope)) {
        return Ok(None);
    }
    let address = record.as_ref().and_then(|it| it.primary()).or(scope.accounts.get(&id));
    Ok(Some(CaseTarget {
        account: id,
        address: address.map_or_else(|| format!("account {id}"), ToString::to_string),
        group: record.as_ref().map(|it| it.group),
        is_on_old_server: record
            .as_ref()
            .and_then(|it| it.stage)
            .is_some_and(Stage::is_before_switch),
    }))
}
