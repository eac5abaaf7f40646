//! The calls that list an account's items, and that apply an event to them.

use accounts::{EraseError, Eraser, ErasureCleanup};
use admin_api::mailing_lists::RemoveList;
use admin_api::{
    AccountItem, AccountItems, EventReport, GetAccountItems, LeaveAccount, PreviewLeave, PreviewRemove, PreviewRename,
    PreviewSecure, RemoveAccount, RemoveSharedAccount, RenameAccount, SecureAccount, StepEffect, StepRow,
};
use cluster_directory::RemovedSummary;
use delivery::security_notice::SecurityChange;
use futures::future::{BoxFuture, join_all};
use placement::SiteRole;
use tokio::time::timeout;

use super::kind::{Event, ItemKind, Person, Successor};
use super::plan::{Plan, missing_kind};
use super::{ACCESS_KINDS, ADDRESS_KIND, LOGIN_KIND, kinds_of};
use crate::accounts::{find, find_person, find_with_login};
use crate::audit::record_change;
use crate::failure::{ApiError, address, new_address};
use crate::limits::ITEMS_READ_TIMEOUT;
use crate::owner_notice::tell_owner;
use crate::shares::access::end_of_day;
use crate::{CallContext, domain_limits, weak_passwords};

pub(crate) async fn list(node: CallContext, call: GetAccountItems) -> Result<AccountItems, ApiError> {
    let person = Person::from(find(&node, &call.address).await?);
    let (mut reply, mut reads) = (AccountItems::default(), Vec::new());
    for (name, kind) in kinds_of(&person) {
        reply.kinds.push(name.to_owned());
        reads.push(read_kind(name, kind.list(&node, &person)));
    }
    for (kind, items) in join_all(reads).await {
        match items {
            Ok(items) => reply.items.extend(items.into_iter().map(|item| AccountItem {
                kind: kind.to_owned(),
                name: item.name,
                detail: item.detail,
            })),
            Err(error) => reply.missing_kinds.push(missing_kind(kind, &error)),
        }
    }
    Ok(reply)
}

pub(crate) async fn rename(node: CallContext, call: RenameAccount) -> Result<EventReport, ApiError> {
    let (person, event) = rename_event(&node, &call).await?;
    let new = [new_address(&call.new_address)?];
    let _reservation = domain_limits::reserve(&node, &person.account.addresses, &new).await?;
    let report = apply(&node, &person, &event).await?;
    crate::joined_holds::confirm_new_address(&node, person.id).await?;
    Ok(report)
}

pub(crate) async fn preview_rename(node: CallContext, call: PreviewRename) -> Result<EventReport, ApiError> {
    let (person, event) = rename_event(&node, &call.0).await?;
    preview(&node, &person, &event).await
}

async fn rename_event(node: &CallContext, call: &RenameAccount) -> Result<(Person, Event), ApiError> {
    let person = Person::from(find_person(node, &call.address).await?);
    let (old, new) = (address(&call.address)?, new_address(&call.new_address)?);
    // A call that repeats an incomplete rename finds the new address in place already.
    let is_repeated = person.account.primary() == Some(&new) && person.account.addresses.contains(&old);
    if !is_repeated && person.account.primary() != Some(&old) {
        let primary = person.address();
        return Err(ApiError::refused(format_args!(
            "a rename replaces the primary address, and that is {primary}, not {old}"
        )));
    }
    if old == new {
        return Err(ApiError::refused(format_args!("{new} is the primary address already")));
    }
    Ok((person, Event::Rename { old, new }))
}

pub(crate) async fn leave(node: CallContext, call: LeaveAccount) -> Result<EventReport, ApiError> {
    let (person, event) = leave_event(&node, call).await?;
    apply(&node, &person, &event).await
}

pub(crate) async fn preview_leave(node: CallContext, call: PreviewLeave) -> Result<EventReport, ApiError> {
    let (person, event) = leave_event(&node, call.0).await?;
    preview(&node, &person, &event).await
}

async fn leave_event(node: &CallContext, call: LeaveAccount) -> Result<(Person, Event), ApiError> {
    let person = Person::from(find_with_login(node, &call.address).await?);
    let colleague = match &call.colleague {
        Some(address) => Some(Box::new(Person::from(find_person(node, address).await?))),
        None => None,
    };
    let successor = match (&call.successor, &call.successor_end_date) {
        (Some(address), end_date) => {
            crate::level::ensure_level(node, mail_model::Level::SHARING).await?;
            Some(Box::new(Successor {
                person: Person::from(find_person(node, address).await?),
                expires_ms: end_of_day(node, end_date.as_deref().unwrap_or_default())?,
            }))
        }
        (None, Some(_)) => return Err(ApiError::refused("an end date needs a successor")),
        (None, None) => None,
    };
    let reply = call.reply;
    Ok((
        person,
        Event::Leave {
            reply,
            colleague,
            successor,
        },
    ))
}

pub(crate) async fn secure(node: CallContext, call: SecureAccount) -> Result<EventReport, ApiError> {
    let person = Person::from(find_with_login(&node, &call.address).await?);
    if let Some(password) = &call.password {
        weak_passwords::check(&node.local.config, password, &call.address).await?;
    }
    let event = Event::Secure {
        password: call.password,
        must_change: call.must_change,
    };
    let report = apply(&node, &person, &event).await?;
    if report.steps.iter().any(has_set_password) {
        tell_owner(&node, person.id, SecurityChange::Password).await;
    }
    Ok(report)
}

fn has_set_password(step: &StepRow) -> bool {
    step.kind == LOGIN_KIND && step.effect == StepEffect::Change && step.error.is_none()
}

pub(crate) async fn preview_secure(node: CallContext, call: PreviewSecure) -> Result<EventReport, ApiError> {
    let person = Person::from(find_with_login(&node, &call.0.address).await?);
    let event = Event::Secure {
        password: None,
        must_change: call.0.must_change,
    };
    preview(&node, &person, &event).await
}

pub(crate) async fn remove(node: CallContext, call: RemoveAccount) -> Result<EventReport, ApiError> {
    let person = Person::from(find(&node, &call.address).await?);
    apply(&node, &person, &Event::Remove).await
}

pub(crate) async fn remove_list(node: CallContext, call: RemoveList) -> Result<EventReport, ApiError> {
    let list = Person::from(find(&node, &call.list).await?);
    if !list.account.kind.is_list() {
        let address = list.address();
        let what = if list.account.kind.is_shared() {
            "a shared account"
        } else {
            "the account of a person"
        };
        return Err(ApiError::refused(format_args!(
            "{address} is {what}, not a mailing list"
        )));
    }
    apply(&node, &list, &Event::Remove).await
}

pub(crate) async fn remove_shared(node: CallContext, call: RemoveSharedAccount) -> Result<EventReport, ApiError> {
    let shared = Person::from(find_person(&node, &call.address).await?);
    if !shared.account.kind.is_shared() {
        let address = shared.address();
        return Err(ApiError::refused(format_args!(
            "{address} is the account of a person: holdfast shared revoke ends somebody's access to it"
        )));
    }
    apply(&node, &shared, &Event::Remove).await
}

pub(crate) async fn preview_remove(node: CallContext, call: PreviewRemove) -> Result<EventReport, ApiError> {
    let person = Person::from(find(&node, &call.0.address).await?);
    preview(&node, &person, &Event::Remove).await
}

/// Begins the erasure of a removed account, and deletes its items outside its own group.
pub(crate) async fn erase(node: &CallContext, removed: &RemovedSummary) -> Result<EventReport, ApiError> {
    let mut report = apply(node, &Person::from(removed), &Event::Erase).await?;
    let roles = node.local.machines.current().site_roles();
    report.steps.extend(roles.site_with(SiteRole::Former).map(|site| StepRow {
        kind: "site".to_owned(),
        effect: StepEffect::Warning,
        text: format!(
            "the former primary site {site} keeps an old copy of this mail, which no merge brings back, until holdfast site \
             standby ends its role"
        ),
        error: None,
    }));
    Ok(report)
}

/// The worker that erases removed accounts, with all their items.
pub fn eraser(node: CallContext) -> Eraser {
    let (store, directory) = (node.store.clone(), node.directory.clone());
    let retention = node.local.config.limits.removed_mail_retention();
    Eraser::new(store, directory, retention, Box::new(ItemCleanup(node)))
}

struct ItemCleanup(CallContext);

impl ErasureCleanup for ItemCleanup {
    fn clean_up<'a>(&'a self, removed: &'a RemovedSummary) -> BoxFuture<'a, Result<(), EraseError>> {
        Box::pin(async move {
            let outcome = erase(&self.0, removed).await;
            let report = outcome.map_err(|error| EraseError::Cleanup(error.to_string()))?;
            let missing = report.missing_kinds.into_iter().map(|missing| missing.error);
            let mut errors = missing.chain(report.steps.into_iter().filter_map(|step| step.error));
            errors.next().map_or(Ok(()), |error| Err(EraseError::Cleanup(error)))
        })
    }
}

async fn preview(node: &CallContext, person: &Person, event: &Event) -> Result<EventReport, ApiError> {
    Ok(plan(node, person, event, kinds_of(person)).await?.preview())
}

async fn apply(node: &CallContext, person: &Person, event: &Event) -> Result<EventReport, ApiError> {
    let account = person.id;
    // The journal outlives an erasure, so it must not learn what was erased.
    let is_audited = !matches!(event, Event::Erase);
    let mut audit = |text: &str| {
        if is_audited {
            let line = format!("account {account}: {}", serde_json::Value::from(text));
            record_change(&node.local.journal, &node.caller.name, line);
        }
    };
    let is_first = |(name, _): &(&str, _)| matches!(event, Event::Secure { .. }) && ACCESS_KINDS.contains(name);
    let (first_kinds, other_kinds): (Vec<_>, Vec<_>) = kinds_of(person).into_iter().partition(is_first);
    let mut report = EventReport::default();
    for kinds in [first_kinds, other_kinds] {
        let part = plan(node, person, event, kinds).await?.execute(&mut audit).await?;
        report.steps.extend(part.steps);
        report.missing_kinds.extend(part.missing_kinds);
    }
    tracing::info!(%account, event = event.name(), is_complete = report.is_complete(), "account changed");
    Ok(report)
}

/// Plans the kinds concurrently, so that a group that does not answer costs one timeout.
async fn plan<'a>(
    node: &'a CallContext,
    person: &'a Person,
    event: &'a Event,
    kinds: Vec<(&'static str, &'static dyn ItemKind)>,
) -> Result<Plan<'a>, ApiError> {
    let required_kind = match event {
        Event::Rename { .. } | Event::Remove | Event::Erase => Some(ADDRESS_KIND),
        Event::Leave { .. } | Event::Secure { .. } => None,
    };
    let mut reads = Vec::new();
    for (name, kind) in kinds {
        reads.push(read_kind(name, kind.plan(node, person, event)));
    }
    Plan::new(join_all(reads).await, required_kind)
}

async fn read_kind<T>(
    name: &'static str,
    read: impl Future<Output = Result<T, ApiError>>,
) -> (&'static str, Result<T, ApiError>) {
    match timeout(ITEMS_READ_TIMEOUT, read).await {
        Ok(outcome) => (name, outcome),
        Err(_) => (name, Err(ApiError::unavailable("reading timed out"))),
    }
}
