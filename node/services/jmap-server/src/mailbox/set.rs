//! `Mailbox/set` (RFC 8621 2.5).
//!
//! The changes of one call may depend on each other in any order (RFC 8620 5.3). So it runs in rounds, and retries what has failed
//! as long as something else succeeds. Mailboxes that take each other's names then change them together.

use std::collections::{BTreeMap, BTreeSet};

use ::mailbox::emails::Catalog;
use jmap_wire::{Arguments, Object, SetArguments, SetError, changed_properties, patch_paths};
use mail_model::{MailboxId, SpecialUse};
use mailstore::Rejection;
use mailstore::command::{MailboxSettings, Operation, Outcome};
use mailstore::record::DataKind;
use serde_json::Value;

use super::settings::{self, TOP};
use crate::call::{Call, unknown_to_client};
use crate::error::Result;
use crate::limits::JMAP_MAILBOX_ROUNDS_MAX;
use crate::set_call::SetCall;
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
}

impl Item {
    fn is_done(&self) -> bool {
        matches!(self.result, Some(Ok(_)))
    }
}

pub(crate) async fn set(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (set, removes_emails) = (
        SetArguments::take(&mut arguments)?,
        arguments.or_default("onDestroyRemoveEmails")?,
    );
    arguments.finish()?;
    let mut run = SetCall::begin(call, DataKind::Mailbox, set.if_in_state.as_deref()).await?;
    // An earlier object under the same creation id must not stand in for one of this call.
    call.created_ids.retain(|id, _| !set.create.contains_key(id));
    let creates = set.create.into_iter().map(|(id, object)| (id, Change::Create(object)));
    let updates = set.update.into_iter().map(|(id, patch)| (id, Change::Update(patch)));
    let changes = creates
        .chain(updates)
        .chain(set.destroy.into_iter().map(|id| (id, Change::Destroy)));
    let mut items = Vec::from_iter(changes.map(|(id, change)| Item {
        id,
        change,
        result: None,
    }));
    for _ in 0..JMAP_MAILBOX_ROUNDS_MAX {
        let pending = Vec::from_iter(items.iter_mut().filter(|item| !item.is_done()));
        if pending.is_empty() || !run_round(call, &mut run, pending, removes_emails).await? {
            break;
        }
    }
    exchange_names(call, &mut run, &mut items).await?;
    let catalog = call.catalog().await?;
    items
        .into_iter()
        .for_each(|item| report(call, &catalog, &mut run, item));
    Ok(run.finish())
}

/// Returns whether anything has succeeded.
async fn run_round(
    call: &mut Call<'_>,
    run: &mut SetCall,
    items: Vec<&mut Item>,
    removes_emails: bool,
) -> Result<bool> {
    let (catalog, mut proposed, mut operations) = (call.catalog().await?, Vec::new(), Vec::new());
    for item in items {
        match operation(call, &catalog, item, removes_emails) {
            Ok(operation) => {
                operations.push(operation);
                proposed.push(item);
            }
            Err(error) => item.result = Some(Err(error)),
        }
    }
    allow_handover_of_roles(&catalog, &mut operations);
    drop(catalog);
    let mut has_progress = false;
    for (item, outcome) in proposed.into_iter().zip(run.run(call, operations).await?) {
        if let Ok(Outcome::Mailbox(id)) = outcome {
            call.created_ids.insert(item.id.clone(), call.mailbox_id(id));
        }
        has_progress |= outcome.is_ok();
        item.result = Some(outcome.map_err(settings::rejected));
    }
    Ok(has_progress)
}

fn operation(call: &Call<'_>, catalog: &Catalog, item: &Item, removes_emails: bool) -> Result<Operation, SetError> {
    let existing = call
        .parse_mailbox_id(&item.id)
        .and_then(|id| catalog.mailboxes.get(&id));
    let existing = existing.ok_or_else(SetError::not_found);
    Ok(match &item.change {
        Change::Create(object) => Operation::CreateMailbox(settings::parse(call, object.clone(), true)?),
        Change::Destroy => Operation::DestroyMailbox(existing?.id, removes_emails),
        Change::Update(patch) => {
            let mailbox = existing?;
            let changed = changed_properties(&super::object(call, catalog, mailbox), patch_paths(patch.clone())?)?;
            if super::is_inbox(mailbox) && changed.contains_key("role") {
                return Err(SetError::invalid(["role"], "the inbox keeps its role"));
            }
            Operation::UpdateMailbox(mailbox.id, settings::parse(call, changed, false)?)
        }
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

/// Carries out the updates that have failed only because they take each other's names. One entry moves all of them out of the way,
/// then to their new names, and puts back any that still fails.
async fn exchange_names(call: &mut Call<'_>, run: &mut SetCall, items: &mut [Item]) -> Result<()> {
    let (catalog, name_taken) = (call.catalog().await?, settings::rejected(Rejection::MailboxExists));
    let (mut cycle, mut places) = (Vec::new(), BTreeMap::new());
    for item in items
        .iter_mut()
        .filter(|item| matches!(&item.result, Some(Err(error)) if *error == name_taken))
    {
        if let Ok(Operation::UpdateMailbox(id, mut new)) = operation(call, &catalog, item, false) {
            let old = &catalog.mailboxes[&id];
            let (parent, leaf) = (old.parent.unwrap_or(TOP), old.leaf.clone());
            let target = (
                *new.parent.get_or_insert(parent),
                new.leaf.get_or_insert(leaf.clone()).clone(),
            );
            places.insert((parent, leaf.clone()), target);
            cycle.push((item, id, new, place(parent, leaf)));
        }
    }
    if cycle.is_empty() || !places.keys().eq(BTreeSet::from_iter(places.values())) {
        return Ok(());
    }
    let aside = |id: MailboxId, parent: Option<_>| place(parent.unwrap_or(TOP), state::digest(call.mailbox_id(id)));
    let mut operations = Vec::from_iter(
        cycle
            .iter()
            .map(|(_, id, _, old)| Operation::UpdateMailbox(*id, aside(*id, old.parent))),
    );
    operations.extend(
        cycle
            .iter()
            .map(|(_, id, new, _)| Operation::UpdateMailbox(*id, new.clone())),
    );
    let outcomes = run.run(call, operations).await?.split_off(cycle.len());
    for ((item, id, _, old), outcome) in cycle.into_iter().zip(outcomes) {
        if outcome.is_err() {
            run.run(call, vec![Operation::UpdateMailbox(id, old)]).await?;
        }
        item.result = Some(outcome.map_err(settings::rejected));
    }
    Ok(())
}

fn place(parent: MailboxId, leaf: String) -> MailboxSettings {
    MailboxSettings {
        parent: Some(parent),
        leaf: Some(leaf),
        ..MailboxSettings::default()
    }
}

fn report(call: &mut Call<'_>, catalog: &Catalog, run: &mut SetCall, Item { id, change, result }: Item) {
    let result = result.unwrap_or_else(|| Err(SetError::not_found()));
    let object = |id| {
        catalog
            .mailboxes
            .get(&id)
            .map(|mailbox| super::object(call, catalog, mailbox))
    };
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
                _ => false,
            });
            let side_effects = if now.is_empty() { Value::Null } else { now.into() };
            run.response.update(call.resolve(id), result.map(|_| side_effects));
        }
        Change::Destroy => run.response.destroy(call.resolve(id), result.map(drop)),
    }
}
