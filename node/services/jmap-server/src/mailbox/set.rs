//! `Mailbox/set` (RFC 8621 2.5).
//!
//! The changes of one call may depend on each other in any order (RFC 8620 5.3). So it runs in rounds, and retries what has failed
//! as long as something else succeeds. Mailboxes that take each other's names then change them together.

use std::collections::BTreeSet;

use ::mailbox::GrantShares;
use ::mailbox::emails::Catalog;
use jmap_wire::{Arguments, Object, SetArguments, SetError};
use mail_model::{MailboxId, SpecialUse};
use mailstore::Rejection;
use mailstore::command::{MailboxSettings, Operation, Outcome};
use mailstore::record::DataKind;
use serde_json::Value;

use super::name_conflicts::{Place, in_cycles};
use super::sharing::SharingChanges;
use super::{Mailboxes, settings};
use crate::call::{Call, unknown_to_client};
use crate::error::{Result, for_object};
use crate::limits::JMAP_MAILBOX_ROUNDS_MAX;
use crate::set_call::SetCall;
use crate::share_with::{SHARE_WITH, changed_by_patch};
use crate::state;

#[derive(Clone)]
enum Change {
    Create(Object),
    Update(Object),
    Destroy,
}

/// One change, under its id or creation id.
struct Item {
    id: String,
    change: Change,
    /// `None` before the first round.
    result: Option<Result<Outcome, SetError>>,
    /// What follows once the operation has succeeded.
    sharing: SharingChanges,
}

impl Item {
    fn is_done(&self) -> bool {
        matches!(self.result, Some(Ok(_)))
    }

    fn has_name_conflict(&self) -> bool {
        matches!(&self.result, Some(Err(error)) if *error == settings::rejected(Rejection::MailboxExists))
    }
}

pub(crate) async fn set(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (set, removes_emails) = (
        SetArguments::take(&mut arguments)?,
        arguments.or_default("onDestroyRemoveEmails")?,
    );
    arguments.finish()?;
    let mut run = SetCall::begin(call, DataKind::Mailbox, set.if_in_state.as_deref()).await?;
    let shares = if set.destroy.is_empty() {
        GrantShares::default()
    } else {
        call.jmap.access.grant_shares(&call.account).await
    };
    // An earlier object under the same creation id must not stand in for one of this call.
    let earlier = Vec::from_iter(set.create.keys().filter_map(|id| call.created_ids.remove_entry(id)));
    let creates = set.create.into_iter().map(|(id, object)| (id, Change::Create(object)));
    let updates = set.update.into_iter().map(|(id, patch)| (id, Change::Update(patch)));
    let changes = creates
        .chain(updates)
        .chain(set.destroy.into_iter().map(|id| (id, Change::Destroy)));
    let mut items = Vec::from_iter(changes.map(|(id, change)| Item {
        id,
        change,
        result: None,
        sharing: SharingChanges::default(),
    }));
    for _ in 0..JMAP_MAILBOX_ROUNDS_MAX {
        let pending = Vec::from_iter(items.iter_mut().filter(|item| !item.is_done()));
        if pending.is_empty() || !run_round(call, &mut run, pending, removes_emails).await? {
            break;
        }
    }
    exchange_names(call, &mut run, &mut items).await?;
    Box::pin(apply_sharing_changes(call, &mut run, &mut items)).await?;
    let all = Mailboxes::read(call, true).await?;
    items.into_iter().for_each(|item| report(call, &all, &mut run, item));
    call.jmap.access.remove_emptied_shares(&call.account, shares).await;
    for (creation_id, id) in earlier {
        call.created_ids.entry(creation_id).or_insert(id);
    }
    Ok(run.finish())
}

/// Returns whether anything has succeeded.
async fn run_round(
    call: &mut Call<'_>,
    run: &mut SetCall,
    items: Vec<&mut Item>,
    removes_emails: bool,
) -> Result<bool> {
    let (all, mut proposed, mut operations) = (Mailboxes::read(call, true).await?, Vec::new(), Vec::new());
    for item in items {
        match operation(call, &all, item, removes_emails) {
            Ok((operation, sharing)) => {
                item.sharing = sharing;
                operations.push(operation);
                proposed.push(item);
            }
            Err(error) => item.result = Some(Err(error)),
        }
    }
    allow_handover_of_roles(&all.catalog, &mut operations);
    drop(all);
    let mut has_progress = false;
    for (item, outcome) in proposed
        .into_iter()
        .zip(Box::pin(run.run_mailboxes(call, operations)).await?)
    {
        if let Ok(Outcome::Mailbox(id)) = outcome {
            call.created_ids.insert(item.id.clone(), call.mailbox_id(id));
        }
        has_progress |= outcome.is_ok();
        item.result = Some(outcome.map_err(settings::rejected));
    }
    Ok(has_progress)
}

fn operation(
    call: &Call<'_>,
    all: &Mailboxes,
    item: &Item,
    removes_emails: bool,
) -> Result<(Operation, SharingChanges), SetError> {
    let existing = call
        .parse_mailbox_id(&item.id)
        .and_then(|id| all.catalog.mailboxes.get(&id));
    let existing = existing.ok_or_else(SetError::not_found);
    let (id, mut properties) = match &item.change {
        Change::Create(object) => (None, object.clone()),
        Change::Destroy => {
            let operation = Operation::DestroyMailbox(existing?.id, removes_emails);
            return Ok((operation, SharingChanges::default()));
        }
        Change::Update(patch) => {
            let mailbox = existing?;
            let changed = changed_by_patch(all.object(call, mailbox), patch.clone())?;
            if super::is_inbox(mailbox) && changed.contains_key("role") {
                return Err(SetError::invalid(["role"], "the inbox keeps its role"));
            }
            (Some(mailbox.id), changed)
        }
    };
    let sharing = SharingChanges::take(all, id, &mut properties)?;
    let settings = settings::parse(call, properties, id.is_none())?;
    let sharing = sharing.with_choices(call, &settings);
    Ok(match id {
        Some(id) => (Operation::UpdateMailbox(id, settings), sharing),
        None => (Operation::CreateMailbox(settings), sharing),
    })
}

/// Lets a mailbox take a role that another one gives up in the same call. A role that comes with a name cannot be given up first.
fn allow_handover_of_roles(catalog: &Catalog, operations: &mut [Operation]) {
    let released_role = |operation: &Operation| match operation {
        Operation::UpdateMailbox(id, MailboxSettings { uses: Some(_), .. }) => catalog.mailboxes.get(id)?.special_use,
        _ => None,
    };
    let released: BTreeSet<SpecialUse> = operations.iter().filter_map(released_role).collect();
    for operation in operations {
        if let Operation::CreateMailbox(settings) | Operation::UpdateMailbox(_, settings) = operation {
            settings.takes_uses = settings.uses.as_ref().is_some_and(|uses| uses.is_subset(&released));
        }
    }
}

/// Carries out the updates that have failed only because they take each other's names. It moves all of them out of the way, then
/// to their new names, and puts back any that still fails.
async fn exchange_names(call: &mut Call<'_>, run: &mut SetCall, items: &mut [Item]) -> Result<()> {
    let (all, mut cycles) = (Mailboxes::read(call, true).await?, Vec::new());
    for item in items.iter_mut().filter(|item| item.has_name_conflict()) {
        if let Ok((Operation::UpdateMailbox(id, mut new), _)) = operation(call, &all, item, false) {
            let old = Place::of(&all.catalog.mailboxes[&id]);
            // It has to come back from its temporary name even if only its parent changes.
            new.leaf.get_or_insert_with(|| old.leaf.clone());
            let holder = old.changed_by(&new).holder(&all.catalog);
            cycles.extend(holder.map(|holder| (item, id, holder, new, old)));
        }
    }
    let members = in_cycles(&cycles.iter().map(|(_, id, holder, ..)| (*id, *holder)).collect());
    cycles.retain(|(_, id, ..)| members.contains(id));
    let rename = |id: MailboxId, leaf: String| {
        let settings = MailboxSettings {
            leaf: Some(leaf),
            ..MailboxSettings::default()
        };
        Operation::UpdateMailbox(id, settings)
    };
    let mut operations = Vec::from_iter(
        members
            .iter()
            .map(|id| rename(*id, state::digest(call.mailbox_id(*id)))),
    );
    operations.extend(
        cycles
            .iter()
            .map(|(_, id, _, new, _)| Operation::UpdateMailbox(*id, new.clone())),
    );
    let outcomes = Box::pin(run.run_mailboxes(call, operations))
        .await?
        .split_off(members.len());
    for ((item, id, .., old), outcome) in cycles.into_iter().zip(outcomes) {
        if outcome.is_err() {
            Box::pin(run.run_mailboxes(call, vec![rename(id, old.leaf)])).await?;
        }
        item.result = Some(outcome.map_err(settings::rejected));
    }
    Ok(())
}

/// A new mailbox stays even if it cannot be shared. The response then has its real `shareWith`.
async fn apply_sharing_changes(call: &mut Call<'_>, run: &mut SetCall, items: &mut [Item]) -> Result<()> {
    let mut has_other_changes = call.account.is_shared();
    for item in items {
        let id = match (&item.change, &item.result) {
            (Change::Create(_), Some(Ok(Outcome::Mailbox(id)))) => Some(*id),
            (Change::Update(_), Some(Ok(_))) => call.parse_mailbox_id(&item.id),
            _ => None,
        };
        let Some(id) = id else { continue };
        has_other_changes |= item.sharing.changes_grants();
        let applied = for_object(item.sharing.apply(call, id).await)?;
        if let (Err(error), Change::Update(_)) = (applied, &item.change) {
            item.result = Some(Err(error));
        }
    }
    if has_other_changes {
        run.include_other_changes(call).await?;
    }
    Ok(())
}

/// The error that names the mailbox which has the name that `item` wants.
fn already_exists(call: &Call<'_>, all: &Mailboxes, item: &Item) -> Option<SetError> {
    let catalog = &*all.catalog;
    let wanted = match operation(call, all, item, false).ok()?.0 {
        Operation::CreateMailbox(new) => Place::default().changed_by(&new),
        Operation::UpdateMailbox(id, new) => Place::of(&catalog.mailboxes[&id]).changed_by(&new),
        _ => return None,
    };
    let error = SetError::new("alreadyExists", "a mailbox with this name and parent exists");
    Some(error.with("existingId", call.mailbox_id(wanted.holder(catalog)?)))
}

fn report(call: &mut Call<'_>, all: &Mailboxes, run: &mut SetCall, item: Item) {
    let conflict = item.has_name_conflict().then(|| already_exists(call, all, &item));
    let Item {
        id,
        change,
        result,
        sharing,
    } = item;
    let result = conflict.flatten().map(Err).or(result);
    let result = result.unwrap_or_else(|| Err(SetError::not_found()));
    let object = |id| all.catalog.mailboxes.get(&id).map(|mailbox| all.object(call, mailbox));
    match change {
        Change::Create(sent) => {
            let created = result.map(|outcome| {
                let Outcome::Mailbox(new) = outcome else {
                    return Value::Null;
                };
                let only_id = || Object::from_iter([("id".to_owned(), call.mailbox_id(new).into())]);
                unknown_to_client(object(new).unwrap_or_else(only_id), &sent)
            });
            call.record_creation(&mut run.response, id, created);
        }
        Change::Update(patch) => {
            // The name is normalised, and may bring a role.
            let mut now = call.parse_mailbox_id(&id).and_then(object).unwrap_or_default();
            now.retain(|name, value| match name.as_str() {
                "name" => patch.get(name).is_some_and(|sent| sent != value),
                "role" => patch.contains_key("name") && !patch.contains_key(name) && !value.is_null(),
                SHARE_WITH => sharing.changes_grants() && patch.get(name) != Some(&*value),
                _ => false,
            });
            let side_effects = if now.is_empty() { Value::Null } else { now.into() };
            run.response.update(call.resolve(id), result.map(|_| side_effects));
        }
        Change::Destroy => run.response.destroy(call.resolve(id), result.map(drop)),
    }
}
