//! App passwords, second factors, OpenID Connect subjects, and the accounts that lack keys for SCRAM.

use admin_api::{
    AppPasswordRow, Done, ListAppPasswords, ListWithoutScram, RemoveSecondFactor, ResetOpenidSubjects,
    RevokeAppPasswords, WithoutScramPage,
};
use cluster_directory::{AppPassword, Read, RemoveAppPasswords};
use delivery::security_notice::SecurityChange;
use mail_model::AccountId;

use super::CallContext;
use super::accounts::{find_person, row};
use super::failure::ApiError;
use super::owner_notice::tell_owner;

pub(super) async fn list(node: CallContext, call: ListAppPasswords) -> Result<Vec<AppPasswordRow>, ApiError> {
    let (_, account) = find_person(&node, &call.address).await?;
    let row = |app: AppPassword| AppPasswordRow {
        scopes: app.scopes().iter().map(|scope| scope.name().to_owned()).collect(),
        end_date: app.expires_ms.map(|end_ms| node.delivery.zone.day_ending_at(end_ms)),
        name: app.name,
        made_ms: app.created_ms,
        used_ms: app.last_used_ms,
    };
    Ok(account.app_passwords.into_iter().map(row).collect())
}

pub(super) async fn revoke(node: CallContext, call: RevokeAppPasswords) -> Result<Done, ApiError> {
    let (account, record) = find_person(&node, &call.address).await?;
    let id_of = |name: &String| {
        let found = record.app_passwords.iter().find(|app| app.name == *name);
        found.map(|app| app.id).ok_or_else(|| {
            ApiError::refused(format_args!(
                "{} has no app password {name:?}: holdfast account app-password list shows all",
                call.address
            ))
        })
    };
    let id = call.name.as_ref().map(id_of).transpose()?;
    node.directory.change(RemoveAppPasswords { account, id }).await?;
    tracing::info!(%account, name = call.name.as_deref(), "app passwords revoked");
    Ok(Done {})
}

pub(super) async fn remove_second_factor(node: CallContext, call: RemoveSecondFactor) -> Result<Done, ApiError> {
    let (account, record) = find_person(&node, &call.address).await?;
    let command = cluster_directory::RemoveSecondFactor { account, version: None };
    node.directory.change(command).await?;
    tracing::info!(%account, "second factor removed");
    if record.second_factor.is_some() {
        tell_owner(&node, account, SecurityChange::SecondFactorRemoved).await;
    }
    Ok(Done {})
}

pub(super) async fn reset_openid_subjects(node: CallContext, call: ResetOpenidSubjects) -> Result<Done, ApiError> {
    let (account, _) = find_person(&node, &call.address).await?;
    let command = cluster_directory::ResetOpenidSubjects { account };
    node.directory.change(command).await?;
    tracing::info!(%account, "OpenID Connect subjects reset");
    tell_owner(&node, account, SecurityChange::OpenidReset).await;
    Ok(Done {})
}

pub(super) async fn without_scram(node: CallContext, call: ListWithoutScram) -> Result<WithoutScramPage, ApiError> {
    let (accounts, next) = auth::without_scram(&node.directory, call.after.map(AccountId), Read::Fresh).await?;
    Ok(WithoutScramPage {
        rows: accounts.iter().map(|summary| row(&node, summary)).collect(),
        next: next.map(|account| account.0),
    })
}
