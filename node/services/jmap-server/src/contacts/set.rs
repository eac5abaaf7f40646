//! `ContactCard/set` (RFC 9610 3.5). Many cards share a log entry.
//!
//! Invariant: a patch applies to the card as it is stored. If another client has changed the card since it was read, the patch is
//! applied again.

use std::collections::VecDeque;

use jmap_wire::{Arguments, SetArguments, SetError};
use mail_model::{CollectionKind, ItemId};
use mailstore::command::{CollectionOperation, CollectionOutcome, CollectionRejection};
use mailstore::record::DataKind;
use serde_json::Value;

use super::write::{Change, Report};
use crate::call::Call;
use crate::collections::item_error;
use crate::error::{Result, for_object};
use crate::limits::{JMAP_ATTEMPTS_MAX, JMAP_CARD_BATCH_BYTES};
use crate::set_call::SetCall;

/// A change with its id or creation id.
pub(super) struct Task {
    id: String,
    change: Change,
    attempts: usize,
}

impl Task {
    pub(super) fn new(id: String, change: Change) -> Self {
        Self {
            id,
            change,
            attempts: 0,
        }
    }

    fn finish(self, call: &mut Call<'_>, set: &mut SetCall, result: Result<Value, SetError>) {
        match self.change {
            Change::Create(_) | Change::Copy(..) => call.record_creation(&mut set.response, self.id, result),
            Change::Update(..) => set.response.update(self.id, result),
            Change::Destroy(_) => set.response.destroy(self.id, result.map(drop)),
        }
    }
}

pub(crate) async fn set(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let request = SetArguments::take(&mut arguments)?;
    arguments.finish()?;
    set_with(call, request).await
}

pub(crate) async fn set_with(call: &mut Call<'_>, request: SetArguments) -> Result {
    let mut set = SetCall::begin(call, DataKind::Card, request.if_in_state.as_deref()).await?;
    let creations = request
        .create
        .into_iter()
        .map(|(id, card)| Task::new(id, Change::Create(card)));
    run(call, &mut set, creations.collect()).await?;
    let updates = request.update.into_iter().map(|(id, patch)| {
        let id = call.resolve(id);
        Task::new(id.clone(), Change::Update(ItemId::parse(&id), patch))
    });
    let updates = updates.collect();
    run(call, &mut set, updates).await?;
    let destroyed = request.destroy.into_iter().map(|id| call.resolve(id));
    let destroyed = destroyed
        .map(|id| Task::new(id.clone(), Change::Destroy(ItemId::parse(&id))))
        .collect();
    run(call, &mut set, destroyed).await?;
    Ok(set.finish())
}

pub(super) async fn run(call: &mut Call<'_>, set: &mut SetCall, mut tasks: VecDeque<Task>) -> Result<()> {
    while !tasks.is_empty() {
        let (batch, operations) = prepare_batch(call, set, &mut tasks).await?;
        for ((mut task, report), outcome) in batch.into_iter().zip(set.run_collections(call, operations).await?) {
            task.attempts += 1;
            let result = match outcome {
                CollectionOutcome::Rejected(CollectionRejection::ConditionFailed | CollectionRejection::NoSuchItem)
                    if task.attempts < JMAP_ATTEMPTS_MAX =>
                {
                    tasks.push_back(task);
                    continue;
                }
                CollectionOutcome::Rejected(rejection) => {
                    Err(item_error(call, CollectionKind::Books, rejection).await?)
                }
                CollectionOutcome::Item(id, _, is_new) => Ok(report.finish(id, is_new)),
                _ => Ok(Value::Null),
            };
            // Unlike other `/set` responses, this one can contain large parts of the stored object.
            call.budget.charge(result.as_ref().unwrap_or(&Value::Null))?;
            task.finish(call, set, result);
        }
    }
    Ok(())
}

/// Takes the first tasks. Finishes those that are refused.
async fn prepare_batch(
    call: &mut Call<'_>,
    set: &mut SetCall,
    tasks: &mut VecDeque<Task>,
) -> Result<(Vec<(Task, Report)>, Vec<CollectionOperation>)> {
    let (mut batch, mut operations, mut bytes) = (Vec::new(), Vec::new(), 0);
    while bytes < JMAP_CARD_BATCH_BYTES
        && let Some(task) = tasks.pop_front()
    {
        match for_object(task.change.prepare(call).await)? {
            Ok((operation, report)) => {
                if let CollectionOperation::PutItem(put) = &operation {
                    bytes += put.text.len();
                }
                batch.push((task, report));
                operations.push(operation);
            }
            Err(error) => task.finish(call, set, Err(error)),
        }
    }
    Ok((batch, operations))
}
