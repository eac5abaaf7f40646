//! ChangeCases: opens, approves and ends cases, and records the progress of their searches.
//!
//! | state | the account of its copies | next |
//! |---|---|---|
//! | requested | none, unless it was approved before | searching, by `Approve`; rejected or closed, by `End` |
//! | searching | being created, then disabled and shared by `Publish` | finished, by the last `Report`; requested, by `Withdraw`; closed |
//! | finished | the same | searching, by `Retry`; closed |
//! | rejected, closed | being erased | deleted, when a new case needs the room |
//!
//! Invariants
//! - A case is searching only with the approval of a party that does not overlap the opener. Its terms never change.
//! - The account of the copies is never active, so no mail reaches it. Only the auditor has a share, and only to read.
//! - Each account of the scope is counted as searched or has a row as unread before the case is finished.

use std::collections::BTreeSet;

use mail_model::{AccountId, Grantee, Rights};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, ShelfError, StateTxn};

use super::holds::existing_hold;
use super::{
    AddSharedAccount, ChangeReply, DirectoryCommand, RemoveAccount, ensure_address_unused, ensure_entry_name,
    ensure_own_domain, existing_account, require_cluster,
};
use crate::limits::{CASE_BYTES_MAX, CASE_ERROR_CHARS_MAX, CASE_STEP_ACCOUNTS, CASES_MAX};
use crate::record::{self, AccountState, Case, CaseParty, CaseProgress, CaseState, CaseTerms, Share, UnreadAccount};
use crate::rejection::{CaseRejection, CommandError, Rejection};
use crate::rows::{self, Rows};
use crate::{holds, key, shares};

/// A change to the cases.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ChangeCases {
    /// Switches cases on or off. While they are off, none is opened, approved or searched.
    #[n(0)]
    Switch(#[n(0)] bool),
    /// Records a new case, and who has opened it.
    #[n(1)]
    Open(#[n(0)] Box<CaseTerms>, #[n(1)] CaseParty),
    /// Changes the case of this name.
    #[n(2)]
    Step(#[n(0)] String, #[n(1)] CaseStep),
}

/// A change to one case. A number is the [`CaseProgress::version`] that the sender has read.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum CaseStep {
    /// Starts or continues the search.
    #[n(0)]
    Approve(#[n(0)] CaseParty),
    /// Ends the case and erases its copies.
    #[n(1)]
    End {
        /// The caller's name.
        #[n(0)]
        by: String,
        /// Whether it is rejected, and not closed.
        #[n(1)]
        is_rejection: bool,
    },
    /// Searches the unread accounts again.
    #[n(2)]
    Retry,
    /// Gives the auditor access, once the mailboxes of the copies exist.
    #[n(3)]
    Publish(#[n(0)] u64),
    /// Ends the approval of somebody who has lost the permission.
    #[n(4)]
    Withdraw(#[n(0)] u64),
    /// Records why the search cannot continue.
    #[n(5)]
    Stall(#[n(0)] u64, #[n(1)] String),
    /// Records the outcome for the next accounts.
    #[n(6)]
    Report(#[n(0)] u64, #[n(1)] CaseReport),
}

/// The outcome for the accounts of one [`crate::CaseTargets`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct CaseReport {
    /// The accounts that were searched completely.
    #[n(0)]
    pub searched: Vec<AccountId>,
    /// The others.
    #[n(1)]
    pub unread: Vec<UnreadAccount>,
    /// As [`crate::CaseTargets::through`].
    #[n(2)]
    pub through: Option<u64>,
    /// The number of all copies of the case.
    #[n(3)]
    pub copies: u64,
}

impl From<ChangeCases> for DirectoryCommand {
    fn from(command: ChangeCases) -> Self {
        Self::ChangeCases(command)
    }
}

impl ChangeCases {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        match self {
            Self::Switch(is_on) => rows::write(txn, key::CASES_SWITCH.to_vec(), is_on),
            Self::Open(terms, opener) => open(txn, applied, terms, opener)?,
            Self::Step(name, step) => {
                let mut case: Case = rows::read(txn, &key::case(name))?.ok_or(CaseRejection::NoSuchCase)?;
                step.apply(txn, applied, &mut case)?;
                rows::write(txn, key::case(name), &case);
            }
        }
        Ok(ChangeReply::Done)
    }
}

impl CaseStep {
    fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt, case: &mut Case) -> Result<(), CommandError> {
        if let Self::Publish(version) | Self::Withdraw(version) | Self::Stall(version, _) | Self::Report(version, _) =
            self
            && (case.state != CaseState::Searching || case.progress.version != *version)
        {
            return Err(CaseRejection::Outdated.into());
        }
        match self {
            Self::Approve(approver) => approve(txn, applied, case, approver)?,
            Self::End { by, is_rejection } => end(txn, applied, case, by, *is_rejection)?,
            Self::Retry => {
                ensure_switched_on(txn)?;
                match case.state {
                    CaseState::Finished if case.progress.unread > 0 => begin_retry(applied, case),
                    CaseState::Finished | CaseState::Searching => {}
                    _ => return Err(CaseRejection::NotApproved.into()),
                }
            }
            Self::Publish(_) => publish(txn, case)?,
            Self::Withdraw(_) => {
                (case.state, case.approval) = (CaseState::Requested, None);
                case.progress.obstacle =
                    Some("its approver has lost the permission, so it needs a new approval".to_owned());
            }
            Self::Stall(_, text) => case.progress.obstacle = Some(shortened(text)),
            Self::Report(_, report) => record_report(txn, applied, case, report)?,
        }
        Ok(())
    }
}

fn ensure_switched_on(rows: &dyn Rows) -> Result<(), CommandError> {
    if rows::read::<bool>(rows, key::CASES_SWITCH)? != Some(true) {
        return Err(CaseRejection::SwitchedOff.into());
    }
    Ok(())
}

fn ensure_auditor(rows: &dyn Rows, terms: &CaseTerms) -> Result<(), CommandError> {
    if !rows::account(rows, terms.auditor.0)?.is_some_and(|auditor| auditor.kind.is_person()) {
        return Err(CaseRejection::AuditorIsNoPerson.into());
    }
    Ok(())
}

fn open(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    terms: &CaseTerms,
    opener: &CaseParty,
) -> Result<(), CommandError> {
    let next_account = require_cluster(txn)?.next_account;
    ensure_switched_on(txn)?;
    ensure_entry_name(&terms.name)?;
    if record::encode(terms).len() > CASE_BYTES_MAX {
        return Err(Rejection::too_many("bytes in the scope and the criteria of a case", CASE_BYTES_MAX).into());
    }
    if txn.get(&key::case(&terms.name))?.is_some() {
        return Err(CaseRejection::NameTaken.into());
    }
    ensure_auditor(txn, terms)?;
    ensure_address_unused(txn, &terms.address)?;
    for domain in &terms.scope.domains {
        ensure_own_domain(txn, domain)?;
    }
    let mut members = BTreeSet::from_iter(terms.scope.accounts.keys().copied());
    for name in &terms.scope.teams {
        if rows::team(txn, name)?.is_none() {
            return Err(Rejection::NoSuchTeam { name: name.clone() }.into());
        }
        members.extend(shares::members(txn, name)?);
    }
    let mut stored_terms = terms.clone();
    for name in &terms.scope.holds {
        let hold = existing_hold(txn, name)?;
        members.extend(holds::accounts_with_row(txn, &hold.name)?);
        for domain in hold.domains {
            if !stored_terms.scope.domains.contains(&domain) {
                stored_terms.scope.domains.push(domain);
            }
        }
    }
    make_room(txn)?;
    let case = Case {
        terms: stored_terms,
        opened_index: applied.index.0,
        opened_ms: applied.log_time_ms,
        next_account,
        opener: opener.clone(),
        approval: None,
        ending: None,
        state: CaseState::Requested,
        account: None,
        progress: CaseProgress::default(),
    };
    rows::write(txn, key::case(&terms.name), &case);
    rows::write(txn, key::case_members(&terms.name), &members);
    Ok(())
}

/// Deletes the oldest case that has ended, if the table is full.
fn make_room(txn: &mut StateTxn<'_>) -> Result<(), CommandError> {
    if rows::count(txn, key::CASES)? < CASES_MAX {
        return Ok(());
    }
    let cases = rows::list::<Case>(txn, &KeyRange::prefix(key::CASES), usize::MAX)?.into_iter();
    let ended = cases.filter(|(_, case)| case.state.has_ended());
    let oldest = ended.min_by_key(|(_, case)| case.opened_ms);
    txn.delete(oldest.ok_or_else(|| Rejection::too_many("open cases", CASES_MAX))?.0);
    Ok(())
}

fn approve(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    case: &mut Case,
    approver: &CaseParty,
) -> Result<(), CommandError> {
    ensure_switched_on(txn)?;
    if !case.state.has_ended() && case.approval.as_ref().is_some_and(|(party, _)| party == approver) {
        return Ok(());
    }
    if case.state != CaseState::Requested {
        return Err(CaseRejection::NotRequested.into());
    }
    if approver.overlaps(&case.opener) {
        return Err(CaseRejection::SamePerson.into());
    }
    // The opener may have created the account, or reset its password, in order to approve.
    if let Some(person) = approver.account
        && existing_account(txn, person)?.password_set_at() > case.opened_index
    {
        return Err(CaseRejection::NewCredential.into());
    }
    ensure_auditor(txn, &case.terms)?;
    if case.account.is_none() {
        // An unfinished account with this address would be taken over, with its shares.
        ensure_address_unused(txn, &case.terms.address)?;
        let command = AddSharedAccount {
            address: case.terms.address.clone(),
            quota_bytes: Some(0),
        };
        if let ChangeReply::AccountAdded { account, .. } = command.apply(txn, applied)? {
            rows::write(txn, key::case_account(account), &case.terms.auditor.0);
            case.account = Some(account);
        }
    }
    (case.state, case.approval) = (CaseState::Searching, Some((approver.clone(), applied.log_time_ms)));
    (case.progress.version, case.progress.obstacle) = (applied.index.0, None);
    Ok(())
}

fn publish(txn: &mut StateTxn<'_>, case: &Case) -> Result<(), CommandError> {
    let account = case.account.ok_or(CaseRejection::NotApproved)?;
    let mut record = existing_account(txn, account)?;
    if record.state != AccountState::Creating {
        return Ok(());
    }
    ensure_auditor(txn, &case.terms)?;
    let share = Share {
        rights: Rights::PRESET_READ,
        ..Share::default()
    };
    shares::put(txn, account, Grantee::Account(case.terms.auditor.0), &share)?;
    record.state = AccountState::Disabled;
    rows::write(txn, key::account(account), &record);
    Ok(())
}

fn begin_retry(applied: &AppliedAt, case: &mut Case) {
    case.state = CaseState::Searching;
    let progress = &mut case.progress;
    (progress.version, progress.is_retry, progress.after) = (applied.index.0, true, 0);
}

fn record_report(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    case: &mut Case,
    report: &CaseReport,
) -> Result<(), CommandError> {
    if report.searched.len() + report.unread.len() > CASE_STEP_ACCOUNTS {
        return Err(Rejection::too_many("accounts in one report of a case", CASE_STEP_ACCOUNTS).into());
    }
    let (name, progress) = (&case.terms.name, &mut case.progress);
    for account in &report.searched {
        let row = key::case_unread(name, *account);
        if txn.get(&row)?.is_some() {
            txn.delete(row);
            progress.unread = progress.unread.saturating_sub(1);
        }
        progress.searched += 1;
    }
    for unread in &report.unread {
        let row = key::case_unread(name, unread.account);
        progress.unread += u64::from(txn.get(&row)?.is_none());
        let stored = UnreadAccount {
            error: shortened(&unread.error),
            ..unread.clone()
        };
        rows::write(txn, row, &stored);
    }
    (progress.version, progress.copies, progress.obstacle) = (applied.index.0, report.copies, None);
    match report.through {
        Some(through) => progress.after = through,
        // A failover during the first pass should not need an administrator.
        None if !progress.is_retry && progress.unread > 0 => begin_retry(applied, case),
        None => case.state = CaseState::Finished,
    }
    Ok(())
}

fn end(
    txn: &mut StateTxn<'_>,
    applied: &AppliedAt,
    case: &mut Case,
    by: &str,
    is_rejection: bool,
) -> Result<(), CommandError> {
    if case.state.has_ended() {
        return Ok(());
    }
    if is_rejection && case.state != CaseState::Requested {
        return Err(CaseRejection::NotRequested.into());
    }
    if let Some(account) = case.account {
        RemoveAccount { account }.apply(txn, applied)?;
        if let Some(mut removed) = rows::removed(txn, account)? {
            removed.is_erased = true;
            rows::write(txn, key::removed(account), &removed);
        }
    }
    let name = &case.terms.name;
    for (row, _) in rows::list::<UnreadAccount>(txn, &KeyRange::prefix(&key::case_unread_of(name)), usize::MAX)? {
        txn.delete(row);
    }
    txn.delete(key::case_members(name));
    case.state = if is_rejection {
        CaseState::Rejected
    } else {
        CaseState::Closed
    };
    (case.ending, case.progress.obstacle) = (Some((shortened(by), applied.log_time_ms)), None);
    Ok(())
}

fn shortened(text: &str) -> String {
    text.chars().take(CASE_ERROR_CHARS_MAX).collect()
}

/// Rejects another command that would change the account with the copies of a case, or let somebody into it.
pub(super) fn protect_copies(rows: &dyn Rows, command: &DirectoryCommand) -> Result<(), CommandError> {
    let account = match command {
        DirectoryCommand::SetShare(command) => Some(command.owner),
        _ => command.changed_owner(),
    };
    match account {
        Some(account) if rows::is_case_account(rows, account)? => Err(CaseRejection::AccountOfCase.into()),
        _ => Ok(()),
    }
}

/// Deletes the mark of an account whose copies are erased.
pub(super) fn delete_mark(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), ShelfError> {
    if rows::is_case_account(txn, account)? {
        txn.delete(key::case_account(account));
    }
    Ok(())
}
