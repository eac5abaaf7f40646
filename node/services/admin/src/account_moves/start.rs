//! Decides the target of each account in a request, and records the moves in the directory.
//!
//! Invariant: a repeated request gives each account the target that the first one has recorded.

use std::collections::BTreeMap;

use admin_api::{MoveStart, MoveTarget, StartAccountMoves};
use cluster_directory::{
    Account, AccountMove, AccountMoveStep, AccountState, Directory, MoveStage, Read, Rejection, Topology, Unavailable,
};
use futures::future::join_all;
use inspect::amounts;
use mail_model::{AccountId, GroupId, ShelfId};
use mailstore::Mailstore;
use membership::capacity::Measurement;

use super::targets::{Shortage, Targets};
use super::{change, find_accounts, superseded};
use crate::failure::ApiError;
use crate::limits::ACCOUNT_MOVE_CONCURRENCY;
use crate::queue::mail_group;

/// What an account in a request needs.
enum Decision {
    /// Nothing but this reply.
    Reply(MoveStart),
    /// A target for the account, which is in this group.
    Choose(AccountId, GroupId),
    /// A move from the first group to the second. With equal groups, this dismisses a failed move.
    Record(AccountId, GroupId, GroupId),
}

/// Returns a reply for each address. Awaits `measurement` only if some account needs a target.
pub async fn request_moves(
    (directory, store): (&Directory, &Mailstore),
    call: &StartAccountMoves,
    topology: &Topology,
    measurement: impl Future<Output = Result<Measurement, Unavailable>>,
    shelf_name: impl Fn(ShelfId) -> String,
) -> Result<Vec<MoveStart>, ApiError> {
    check_target(topology, &call.target)?;
    let moves = BTreeMap::from_iter(directory.account_moves(Read::Fresh).await?);
    let mut decisions = Vec::new();
    for found in find_accounts(directory, &call.addresses).await? {
        decisions.push(match found {
            Some((account, record)) => decide(topology, &call.target, (account, &record), moves.get(&account)),
            None => refuse("no account has this address"),
        });
    }
    if decisions
        .iter()
        .any(|decision| matches!(decision, Decision::Choose(..)))
    {
        let measurement = measurement.await?;
        let sizes = BTreeMap::from_iter(measurement.accounts.iter().map(|(size, _)| (size.account, size.bytes)));
        let mut targets = Targets::new(topology.clone(), measurement.usage);
        // The part that is already copied counts twice, which errs on the safe side.
        for (account, row) in &moves {
            if row.stage == MoveStage::Copying {
                targets.reserve(row.to, sizes.get(account).copied().unwrap_or(0));
            }
        }
        for decision in &mut decisions {
            let Decision::Choose(account, from) = *decision else {
                continue;
            };
            *decision = match sizes.get(&account) {
                None => refuse(format!(
                    "the size of the account is unknown: group {from} did not answer"
                )),
                Some(&bytes) => match targets.assign(&call.target, bytes) {
                    Ok(to) => Decision::Record(account, from, to),
                    Err(shortage) => refuse(describe_shortage(&shortage, bytes, &shelf_name(shortage.shelf))),
                },
            };
            // With many groups, the choices of one call would block the sessions on this thread.
            tokio::task::yield_now().await;
        }
    }
    let mut replies = Vec::with_capacity(decisions.len());
    for chunk in decisions.chunks(ACCOUNT_MOVE_CONCURRENCY) {
        let guard = (store, call.discards_superseded);
        for reply in join_all(chunk.iter().map(|decision| carry_out(directory, guard, decision))).await {
            replies.push(reply?);
        }
    }
    Ok(replies)
}

fn is_target(topology: &Topology, target: &MoveTarget, group: GroupId) -> bool {
    match target {
        MoveTarget::Group(number) => group.0 == *number,
        MoveTarget::Class(class) => topology.is_group_of_class(group, class),
    }
}

fn check_target(topology: &Topology, target: &MoveTarget) -> Result<(), ApiError> {
    if topology
        .open_mail_groups()
        .any(|info| is_target(topology, target, info.id))
    {
        return Ok(());
    }
    Err(match target {
        MoveTarget::Group(number) => ApiError::refused(Rejection::NotAnOpenMailGroup {
            group: mail_group(*number)?,
        }),
        MoveTarget::Class(class) => ApiError::refused(format_args!(
            "no group is bound to the class {class:?}: holdfast class list shows all classes"
        )),
    })
}

fn decide(
    topology: &Topology,
    target: &MoveTarget,
    (account, record): (AccountId, &Account),
    current: Option<&AccountMove>,
) -> Decision {
    let group = record.group;
    match current.map(|row| (row.stage, row.from, row.to)) {
        _ if record.state == AccountState::Creating => refuse(Rejection::AccountNotReady.to_string()),
        Some((MoveStage::Copying | MoveStage::Switched(_), from, to)) if is_target(topology, target, to) => {
            Decision::Reply(accepted(from, to))
        }
        Some((MoveStage::Copying, _, to)) => refuse(Rejection::AccountIsMoving { to }.to_string()),
        Some((MoveStage::Switched(_) | MoveStage::Stopping, ..)) => Decision::Reply(MoveStart::Busy),
        _ if !is_target(topology, target, group) => Decision::Choose(account, group),
        Some((MoveStage::Failed, ..)) => Decision::Record(account, group, group),
        None => Decision::Reply(accepted(group, group)),
    }
}

/// Refuses a move that would delete a superseded copy, unless the caller accepts that and the account is not held.
async fn carry_out(
    directory: &Directory,
    (store, accepts_loss): (&Mailstore, bool),
    decision: &Decision,
) -> Result<MoveStart, ApiError> {
    let (account, from, to) = match decision {
        Decision::Reply(reply) => return Ok(reply.clone()),
        Decision::Choose(..) => unreachable!("every account has got a target or a refusal"),
        Decision::Record(account, from, to) => (*account, *from, *to),
    };
    if from != to && (!accepts_loss || directory.is_held(account, Read::Local).await?) {
        match superseded::exists(store, account, to).await {
            Ok(false) => {}
            Ok(true) if accepts_loss => {
                return Ok(MoveStart::Refused(format!(
                    "group {to} has a copy of the account that must be kept: choose another group"
                )));
            }
            Ok(true) => {
                return Ok(MoveStart::Refused(format!(
                    "the move would delete a copy in group {to} with changes that the account lacks: \
                     save its mail with holdfast export --superseded-in {to}, then add --accept-risk"
                )));
            }
            Err(error) => return Ok(MoveStart::Refused(format!("group {to} did not answer: {error}"))),
        }
    }
    Ok(match change(directory, account, AccountMoveStep::Start(to)).await? {
        None => accepted(from, to),
        Some(Rejection::AccountHasMoved { .. }) => MoveStart::Busy,
        Some(rejection) => MoveStart::Refused(rejection.to_string()),
    })
}

fn accepted(from: GroupId, to: GroupId) -> MoveStart {
    MoveStart::Accepted {
        from_group: from.0,
        to_group: to.0,
    }
}

fn refuse(reason: impl Into<String>) -> Decision {
    Decision::Reply(MoveStart::Refused(reason.into()))
}

fn describe_shortage(shortage: &Shortage, bytes: u64, shelf: &str) -> String {
    format!(
        "the account needs {} in group {}, whose shelf {shelf} has space for {} after the moves that are already requested; \
         see holdfast capacity",
        amounts::bytes(bytes),
        shortage.group,
        amounts::bytes(shortage.spare_bytes)
    )
}
