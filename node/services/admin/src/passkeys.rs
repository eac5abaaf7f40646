//! The passkeys of accounts, and the domain that they are for.

use admin_api::{Done, ListPasskeys, PasskeyRow, RemovePasskey, RenamePasskey};
use cluster_config::ServiceConfig;
use cluster_directory::{
    Account, ChallengeKey, ChangePasskeys, Passkey, PasskeyStep, PolicyChange, Read, relying_party_id,
};
use delivery::security_notice::SecurityChange;
use mail_model::Domain;

use super::CallContext;
use super::accounts::find_person;
use super::failure::{ApiError, domain};
use super::owner_notice::tell_owner;

pub(super) async fn list(node: CallContext, call: ListPasskeys) -> Result<Vec<PasskeyRow>, ApiError> {
    let (_, account) = find_person(&node, &call.address).await?;
    let row = |passkey: &Passkey| PasskeyRow {
        name: passkey.name.clone(),
        domain: passkey.domain.to_string(),
        created_ms: passkey.created_ms,
        used_ms: passkey.last_used_ms,
    };
    Ok(account.passkeys().iter().map(row).collect())
}

pub(super) async fn rename(node: CallContext, call: RenamePasskey) -> Result<Done, ApiError> {
    let (account, record) = find_person(&node, &call.address).await?;
    let step = PasskeyStep::Rename {
        id: id_of(&record, &call.address, &call.name)?,
        name: call.new_name.trim().to_owned(),
    };
    node.directory.change(ChangePasskeys { account, step }).await?;
    tracing::info!(%account, name = call.name, new_name = call.new_name, "passkey renamed");
    Ok(Done {})
}

pub(super) async fn remove(node: CallContext, call: RemovePasskey) -> Result<Done, ApiError> {
    let (account, record) = find_person(&node, &call.address).await?;
    let id = Some(id_of(&record, &call.address, &call.name)?);
    let step = PasskeyStep::Revoke { id };
    node.directory.change(ChangePasskeys { account, step }).await?;
    tracing::info!(%account, name = call.name, "passkey removed");
    tell_owner(&node, account, SecurityChange::PasskeyRemoved(call.name)).await;
    Ok(Done {})
}

fn id_of(account: &Account, address: &str, name: &str) -> Result<u64, ApiError> {
    let found = account.passkeys().iter().find(|passkey| passkey.name == name);
    found.map(|passkey| passkey.id).ok_or_else(|| {
        ApiError::not_found(format_args!(
            "{address} has no passkey {name:?}: holdfast account passkey list shows all"
        ))
    })
}

/// The change of policy that switches passkeys on for the domain `text`.
pub(super) fn enabling(service: &ServiceConfig, text: &str, replaces_domain: bool) -> Result<PolicyChange, ApiError> {
    let domain = domain(text)?;
    if relying_party_id(&domain, &domain).is_none() {
        return Err(ApiError::refused(format_args!(
            "browsers make no passkeys for {domain}: name a domain such as example.org"
        )));
    }
    if let Some(name) = main_name_outside(service, &domain) {
        return Err(ApiError::refused(format_args!(
            "passkeys for {domain} would not work at {name}: name a domain that contains the first name of the service, of \
             webmail and of the console"
        )));
    }
    Ok(PolicyChange::EnablePasskeys {
        domain,
        key: ChallengeKey(rand::random()),
        replaces_domain,
    })
}

/// The names of the sign-in at which passkeys for `domain` do not work.
pub(super) fn names_outside(service: &ServiceConfig, domain: &Domain) -> Vec<String> {
    let names = service.sign_in_names().into_iter();
    let outside = names.filter(|name| relying_party_id(domain, name).is_none());
    outside.map(|name| name.to_string()).collect()
}

/// One of the names that links and settings lead to, if passkeys for `domain` do not work there.
#[must_use]
pub fn main_name_outside<'a>(service: &'a ServiceConfig, domain: &Domain) -> Option<&'a Domain> {
    let lists = [&service.names, &service.webmail_names, &service.console.names];
    let mut names = lists.into_iter().filter_map(|names| names.first());
    names.find(|name| relying_party_id(domain, name).is_none())
}

/// Why a new cluster file must not have these names. A mismatch that the running file has too blocks no change.
pub async fn conflict_with(node: &CallContext, service: &ServiceConfig) -> Option<String> {
    let running = &node.local.config.service;
    if service.sign_in_names() == running.sign_in_names() {
        return None;
    }
    let policy = node.directory.policy(Read::Local).await.ok()?;
    let domain = &policy.enabled_passkeys()?.domain;
    let name = main_name_outside(service, domain).filter(|_| main_name_outside(running, domain).is_none())?;
    Some(format!(
        "service: passkeys are for {domain}, and would not work at {name}. Choose a name in that domain, or first run holdfast \
         policy set --passkeys off"
    ))
}
