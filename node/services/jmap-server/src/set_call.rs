//! One `/set` of a type that a change log covers. It may take several log entries of the group.
//!
//! Invariants
//! - Each entry carries `ifInState` until one has changed the state. So of two calls with the same state, at most one has an effect.
//! - `oldState` is null if somebody else has changed the type between two entries, since the client must not skip that change.

use jmap_wire::{Arguments, SetArguments, SetError, SetResponse};
use mail_model::CollectionKind;
use mailstore::command::{CollectionOperation, CollectionOutcome, ObjectsChanged, Operation, Outcome};
use mailstore::front::Condition;
use mailstore::record::{CollectionsHead, DataKind, LogState};
use mailstore::{Rejection, StoreError};
use serde_json::Value;

use crate::call::Call;
use crate::error::{Failure, Result};
use crate::state::StateFormat;
use crate::view::View;

/// The states and results of a `/set` so far.
pub(crate) struct SetCall {
    pub(crate) response: SetResponse,
    kind: DataKind,
    format: StateFormat,
    is_conditional: bool,
    has_changed: bool,
    old_state: Option<LogState>,
    new_state: LogState,
}

impl SetCall {
    pub(crate) async fn begin(call: &Call<'_>, kind: DataKind, if_in_state: Option<&str>) -> Result<Self> {
        let (format, current) = read_state(call, kind).await?;
        if if_in_state.is_some_and(|expected| expected != format.format(current)) {
            return Err(Failure::state_mismatch());
        }
        Ok(Self {
            response: SetResponse::default(),
            kind,
            format,
            is_conditional: if_in_state.is_some(),
            has_changed: false,
            old_state: Some(current),
            new_state: current,
        })
    }

    /// Takes the current state as the new one, after changes that were no entries of this call: of grants, or of a reader's choices.
    pub(crate) async fn include_other_changes(&mut self, call: &Call<'_>) -> Result<()> {
        let (format, current) = read_state(call, self.kind).await?;
        if format != self.format || current != self.new_state {
            (self.format, self.old_state, self.new_state) = (format, None, current);
        }
        Ok(())
    }

    /// The condition for the next entry.
    pub(crate) fn condition(&self) -> Condition {
        (self.is_conditional && !self.has_changed).then_some((self.kind, self.new_state))
    }

    fn record_states(&mut self, before: LogState, after: LogState) {
        if !self.has_changed {
            self.old_state = Some(before);
        } else if before != self.new_state {
            self.old_state = None;
        }
        self.new_state = after;
        self.has_changed |= before != after;
    }

    /// Notes the reply to an entry, and returns its outcomes.
    pub(crate) fn record(&mut self, call: &mut Call<'_>, changed: ObjectsChanged) -> Vec<Result<Outcome, Rejection>> {
        self.record_states(changed.before.state(self.kind), changed.after.state(self.kind));
        call.has_changed |= changed.before != changed.after;
        let outcomes = changed.outcomes.into_iter().map(|outcome| match outcome {
            Outcome::Rejected(rejection) => Err(rejection),
            outcome => Ok(outcome),
        });
        outcomes.collect()
    }

    /// Runs operations in as few entries as they fit in. Returns one result for each.
    pub(crate) async fn run(
        &mut self,
        call: &mut Call<'_>,
        mut operations: Vec<Operation>,
    ) -> Result<Vec<Result<Outcome, Rejection>>> {
        let mut outcomes = Vec::with_capacity(operations.len());
        while !operations.is_empty() {
            let batch = operations
                .drain(..Operation::count_for_one_command(&operations))
                .collect();
            let changed = call.account.change_objects(self.condition(), batch).await?;
            outcomes.extend(self.record(call, changed));
        }
        Ok(outcomes)
    }

    /// Like [`Self::run`], for mailboxes. The result of an operation does not depend on children that the user cannot see. The
    /// caller ends with [`Self::include_other_changes`].
    pub(crate) async fn run_mailboxes(
        &mut self,
        call: &mut Call<'_>,
        operations: Vec<Operation>,
    ) -> Result<Vec<Result<Outcome, Rejection>>> {
        if !call.account.has_partial_reader().await? {
            return self.run(call, operations).await;
        }
        let mut outcomes = Vec::with_capacity(operations.len());
        for operation in operations {
            let mut outcome = self.run_one(call, operation.clone()).await?;
            if let Err(rejection) = outcome {
                outcome = match call.account.retry_with_hidden_children(&operation, rejection).await {
                    Err(StoreError::Rejected(rejection)) => Err(rejection),
                    retried => Ok(retried?),
                };
                self.has_changed |= outcome.is_ok();
                call.has_changed |= outcome.is_ok();
            }
            outcomes.push(outcome);
        }
        Ok(outcomes)
    }

    /// Like [`Self::run`], for address books and calendars, and for their items.
    pub(crate) async fn run_collections(
        &mut self,
        call: &mut Call<'_>,
        mut operations: Vec<CollectionOperation>,
    ) -> Result<Vec<CollectionOutcome>> {
        let kind = collection_kind(self.kind);
        let mut outcomes = Vec::with_capacity(operations.len());
        while !operations.is_empty() {
            let batch = operations
                .drain(..CollectionOperation::count_for_one_command(&operations))
                .collect();
            let changed = call.account.collections(kind).change(self.condition(), batch).await?;
            self.record_states(changed.before.state(self.kind), changed.after.state(self.kind));
            call.has_changed |= changed.before != changed.after;
            outcomes.extend(changed.outcomes);
        }
        Ok(outcomes)
    }

    /// Notes an entry that `scheduling` has written. Only its result is known, so `known` is the last head before it.
    pub(crate) fn record_head(&mut self, call: &mut Call<'_>, known: &CollectionsHead, after: &CollectionsHead) {
        self.record_states(known.state(self.kind), after.state(self.kind));
        if after.last.position > known.last.position + 1 {
            self.old_state = None;
        }
        call.has_changed |= known != after;
    }

    pub(crate) async fn run_one(
        &mut self,
        call: &mut Call<'_>,
        operation: Operation,
    ) -> Result<Result<Outcome, Rejection>> {
        let outcome = self.run(call, vec![operation]).await?.pop();
        outcome.ok_or_else(|| unexpected(None))
    }

    pub(crate) fn finish(self) -> Value {
        let format = self.format.clone();
        self.finish_as(|state| format.format(state))
    }

    /// Like [`Self::finish`], for a type with states of its own form.
    pub(crate) fn finish_as(self, format: impl Fn(LogState) -> String) -> Value {
        (self.response).into_json(self.old_state.map(&format).as_deref(), &format(self.new_state))
    }
}

/// The collections that a type of collections or of items belongs to.
pub(crate) fn collection_kind(kind: DataKind) -> CollectionKind {
    match kind {
        DataKind::Calendar | DataKind::CalendarEvent => CollectionKind::Calendars,
        _ => CollectionKind::Books,
    }
}

/// The current state of a type that a log covers, with its format.
pub(crate) async fn read_state(call: &Call<'_>, kind: DataKind) -> Result<(StateFormat, LogState)> {
    let format = View::read_format(&call.account, kind).await?;
    let states = call.states().await?;
    let current = match kind {
        DataKind::Book | DataKind::Card => states.contacts.unwrap_or_default().state(kind),
        DataKind::Calendar | DataKind::CalendarEvent => states.calendars.unwrap_or_default().state(kind),
        _ => states.log.state(kind),
    };
    Ok((format, current))
}

/// The failure for an outcome that does not belong to its operation.
pub(crate) fn unexpected(outcome: Option<Outcome>) -> Failure {
    StoreError::Inconsistent(format!("an operation has the outcome {outcome:?}")).into()
}

/// The `/set` of a read-only type that is in `state`.
pub(crate) fn refuse_all(mut arguments: Arguments, state: &str, reason: &str) -> Result {
    let (set, mut response) = (SetArguments::take(&mut arguments)?, SetResponse::default());
    arguments.finish()?;
    if set.if_in_state.is_some_and(|expected| expected != state) {
        return Err(Failure::state_mismatch());
    }
    let forbidden = SetError::new("forbidden", reason);
    for id in set.create.into_keys() {
        response.create(id, Err(forbidden.clone()));
    }
    for id in set.update.into_keys() {
        response.update(id, Err(forbidden.clone()));
    }
    for id in set.destroy {
        response.destroy(id, Err(forbidden.clone()));
    }
    Ok(response.into_json(Some(state), state))
}
