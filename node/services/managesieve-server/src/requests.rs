//! Carries out the commands on scripts (RFC 5804 2.5 to 2.12).

use std::net::IpAddr;
use std::sync::Arc;

use delivery::DeliveryContext;
use delivery::filtering::new_forwarding::change_scripts;
use delivery::filtering::{Filters, validate};
use delivery::security_notice::{ChangedBy, Interface};
use mail_model::limits::SCRIPT_BYTES_MAX;
use mailstore::command::ScriptChange;
use mailstore::front::{ErrorClass, Freshness};
use mailstore::query::ScriptList;
use mailstore::record::ObjectValue;
use mailstore::{Account, Rejection, StoreError};
use managesieve_wire::{Code, Request, Server, WrongAnswer};

enum Reply {
    Done,
    Script(Vec<u8>),
    List(ScriptList),
    /// The script has this error.
    Invalid(String),
    /// The group is below the level of Sieve.
    NotUpgraded,
}

pub(super) async fn answer(
    server: &mut Server,
    delivery: &Arc<DeliveryContext>,
    account: &Account,
    client: IpAddr,
    request: Request,
) -> Result<(), WrongAnswer> {
    let reply = execute(delivery, account, client, request).await;
    let result = if matches!(reply, Ok(Reply::Done | Reply::Script(_) | Reply::List(_))) {
        "ok"
    } else {
        "refused"
    };
    metrics::counter!("holdfast_managesieve_commands_total", "result" => result).increment(1);
    match reply {
        Ok(Reply::Done) => server.done(),
        Ok(Reply::Script(script)) => server.send_script(&script),
        Ok(Reply::List(list)) => server.send_list(
            list.scripts.iter().map(|(name, _)| name.as_str()),
            list.active.as_deref(),
        ),
        Ok(Reply::Invalid(error)) => server.refuse(None, &error),
        Ok(Reply::NotUpgraded) => server.refuse(
            Some(Code::TryLater),
            "filters can be saved once the administrator has finished the upgrade",
        ),
        Err(error) if error.class() == ErrorClass::Uncertain => {
            server.hang_up();
            Ok(())
        }
        Err(error) => {
            let (code, text) = refusal(&error);
            server.refuse(Some(code), &text)
        }
    }
}

async fn execute(
    delivery: &Arc<DeliveryContext>,
    account: &Account,
    client: IpAddr,
    request: Request,
) -> Result<Reply, StoreError> {
    let (store, filters) = (&delivery.store, &delivery.filters);
    let change = match request {
        Request::List => return account.scripts(Freshness::Latest).await.map(Reply::List),
        Request::Get(name) => {
            if !account.scripts(Freshness::Latest).await?.contains(name.as_str()) {
                return Err(Rejection::NoSuchScript.into());
            }
            return account.script(name.as_str()).await.map(Reply::Script);
        }
        Request::HaveSpace(name, bytes) => {
            account.scripts(Freshness::Latest).await?.check_room(&name, bytes)?;
            return Ok(Reply::Done);
        }
        Request::Check(source) => {
            let error = error_of(filters, account, &source).await?;
            return Ok(error.map_or(Reply::Done, Reply::Invalid));
        }
        Request::Put(name, source) => match error_of(filters, account, &source).await? {
            None => ScriptChange::Put(name, ObjectValue(source)),
            Some(error) => return Ok(Reply::Invalid(error)),
        },
        Request::SetActive(name) => {
            if let Some(name) = name.as_ref().filter(|_| store.supports_scripts(account.group()))
                && let Some(error) = validate::error_of_stored(filters, account, name.as_str()).await?
            {
                return Ok(Reply::Invalid(error));
            }
            ScriptChange::Activate(name)
        }
        Request::Delete(name) => ScriptChange::Delete(name),
        Request::Rename(from, to) => ScriptChange::Rename(from, to),
    };
    if !store.supports_scripts(account.group()) {
        return Ok(Reply::NotUpgraded);
    }
    let by = ChangedBy::User {
        through: Interface::ManageSieve,
        client,
    };
    change_scripts(delivery, account, by, change, None).await?;
    Ok(Reply::Done)
}

/// Why the script cannot be saved, if so.
async fn error_of(filters: &Filters, account: &Account, source: &[u8]) -> Result<Option<String>, StoreError> {
    if source.len() > SCRIPT_BYTES_MAX {
        return Err(Rejection::ScriptTooLarge.into());
    }
    validate::error_of_new(filters, account, source).await
}

fn refusal(error: &StoreError) -> (Code, String) {
    let code = match error.rejection() {
        Some(Rejection::NoSuchScript) => Code::Nonexistent,
        Some(Rejection::ScriptExists) => Code::AlreadyExists,
        Some(Rejection::ScriptIsActive) => Code::Active,
        Some(Rejection::TooManyScripts) => Code::MaxScripts,
        Some(Rejection::ScriptTooLarge) => Code::MaxSize,
        _ => {
            tracing::debug!(%error, "a ManageSieve command has failed");
            return (Code::TryLater, "this is not possible now, try again later".to_owned());
        }
    };
    (code, error.to_string())
}
