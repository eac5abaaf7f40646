//! Starts, stops and shows the moves of accounts between groups. The crate `account-move` carries them out.

pub mod progress;
pub mod start;
pub mod superseded;
pub mod targets;

use admin_api::{
    AccountMoveRow, Done, GetAccountMoves, ListAccountMoves, MoveStart, Page, StartAccountMoves, StopAccountMoves,
};
use cluster_config::limits::ACCOUNT_MOVES_PER_CALL;
use cluster_directory::{Account, AccountMoveStep, ChangeAccountMove, ChangeError, Directory, Read, Rejection};
use futures::future::join_all;
use mail_model::AccountId;

use self::progress::ProgressReader;
use super::CallContext;
use super::failure::{ApiError, address};
use super::plan::topology;
use crate::limits::ACCOUNT_MOVE_CONCURRENCY;

pub(super) async fn start(node: CallContext, call: StartAccountMoves) -> Result<Vec<MoveStart>, ApiError> {
    let topology = topology(&node).await?;
    let measurement = Box::pin(node.meter.measure(&topology));
    let shelf_name = |shelf| node.local.names.qualified_shelf(shelf);
    start::request_moves(
        (&node.directory, &node.store),
        &call,
        &topology,
        measurement,
        shelf_name,
    )
    .await
}

pub(super) async fn stop(node: CallContext, call: StopAccountMoves) -> Result<Done, ApiError> {
    stop_moves(&node.directory, &call.addresses).await?;
    Ok(Done {})
}

pub(super) async fn get(node: CallContext, call: GetAccountMoves) -> Result<Vec<Option<AccountMoveRow>>, ApiError> {
    let reader = ProgressReader::new(&node.directory, &node.store).await?;
    reader.get(&call.addresses).await
}

pub(super) async fn list(node: CallContext, call: ListAccountMoves) -> Result<Page<AccountMoveRow>, ApiError> {
    let reader = ProgressReader::new(&node.directory, &node.store).await?;
    reader.list(call.after.map(AccountId)).await
}

/// Stops the moves of the accounts with these addresses.
pub async fn stop_moves(directory: &Directory, addresses: &[String]) -> Result<(), ApiError> {
    let accounts = find_accounts(directory, addresses).await?;
    let accounts = Vec::from_iter(accounts.into_iter().flatten().map(|(account, _)| account));
    for chunk in accounts.chunks(ACCOUNT_MOVE_CONCURRENCY) {
        let stops = chunk
            .iter()
            .map(|account| change(directory, *account, AccountMoveStep::Stop));
        // The only rejection is that the account has switched, which its state shows.
        for stopped in join_all(stops).await {
            stopped?;
        }
    }
    Ok(())
}

/// Looks up the account of each address. The caller has just made a fresh read, so the local ones here are fresh too.
async fn find_accounts(
    directory: &Directory,
    addresses: &[String],
) -> Result<Vec<Option<(AccountId, Account)>>, ApiError> {
    if addresses.len() > ACCOUNT_MOVES_PER_CALL {
        return Err(ApiError::refused(format_args!(
            "one call takes at most {ACCOUNT_MOVES_PER_CALL} addresses"
        )));
    }
    let mut accounts = Vec::with_capacity(addresses.len());
    for text in addresses {
        let address = address(text)?;
        let id = directory.account_of(&address, Read::Local).await?;
        let record = match id {
            Some(id) => directory.account(id, Read::Local).await?,
            None => None,
        };
        accounts.push(id.zip(record));
        // Reading cached rows never yields.
        tokio::task::yield_now().await;
    }
    Ok(accounts)
}

/// Returns the rejection, if there is one. Any other failure is uncertain, because the call may have changed other accounts.
pub async fn change(
    directory: &Directory,
    account: AccountId,
    step: AccountMoveStep,
) -> Result<Option<Rejection>, ApiError> {
    match directory.change(ChangeAccountMove { account, step }).await {
        Ok(_) => Ok(None),
        Err(ChangeError::Rejected(rejection)) => Ok(Some(rejection)),
        Err(error) => Err(ApiError::uncertain(error)),
    }
}
