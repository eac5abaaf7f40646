//! `EmailSubmission/set` (RFC 8621 7.5).

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::Read;
use jmap_wire::limits::JMAP_SET_OBJECTS_MAX;
use jmap_wire::{Arguments, MethodError, Object, SetArguments, SetError, changed_properties, patch_paths};
use mail_model::{EmailId, SubmissionId};
use mailstore::Rejection;
use mailstore::command::{Operation, Outcome, SubmissionStep};
use mailstore::record::{DataKind, SubmissionRow};
use serde_json::Value;

use super::create::create;
use crate::call::{Call, ImplicitSet, SetKind};
use crate::error::{Refused, Result, for_object, set_error};
use crate::identity::Defaults;
use crate::set_call::{SetCall, unexpected};

pub(crate) async fn set(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let set = SetArguments::take(&mut arguments)?;
    let patches: BTreeMap<String, Object> = arguments.or_default("onSuccessUpdateEmail")?;
    let destroyed: Vec<String> = arguments.or_default("onSuccessDestroyEmail")?;
    arguments.finish()?;
    MethodError::check_count(patches.len() + destroyed.len(), JMAP_SET_OBJECTS_MAX)?;
    let mut run = SetCall::begin(call, DataKind::Submission, set.if_in_state.as_deref()).await?;
    // The email of each submission that this call has changed.
    let mut emails = BTreeMap::<String, EmailId>::new();
    let identities = if set.create.is_empty() {
        Vec::new()
    } else {
        Defaults::read(call, Read::Fresh).await?.with_stored(call).await?
    };
    for (creation_id, properties) in set.create {
        let created = for_object(create(call, &mut run, &identities, (&creation_id, properties)).await)?;
        emails.extend(
            created
                .iter()
                .filter_map(|(object, email)| Some((object["id"].as_str()?.to_owned(), *email))),
        );
        call.record_creation(&mut run.response, creation_id, created.map(|(object, _)| object));
    }
    let rows = if set.update.is_empty() {
        BTreeMap::new()
    } else {
        BTreeMap::from_iter(call.account.submissions().await?)
    };
    for (id, patch) in set.update {
        let id = call.resolve(id);
        let row = SubmissionId::parse(&id).and_then(|id| rows.get_key_value(&id));
        let updated = for_object(update(call, &mut run, row, patch).await)?;
        emails.extend(updated.iter().map(|email| (id.clone(), *email)));
        run.response.update(id, updated.map(|_| Value::Null));
    }
    for id in set.destroy {
        let id = call.resolve(id);
        let hidden = for_object(advance(call, &mut run, SubmissionId::parse(&id), SubmissionStep::Hide).await)?;
        emails.extend(hidden.iter().map(|email| (id.clone(), *email)));
        run.response.destroy(id, hidden.map(drop));
    }
    let email_of = |id: String| emails.get(&call.resolve(id)).map(EmailId::to_string);
    let arguments = implicit_set(patches, destroyed, email_of);
    call.implicit_set = (!arguments.update.is_empty() || !arguments.destroy.is_empty()).then(|| ImplicitSet {
        kind: SetKind::Email,
        account_id: call.account_id(),
        arguments,
    });
    Ok(run.finish())
}

/// The arguments of the `Email/set` that follows. Several submissions may have the same email.
fn implicit_set(
    patches: BTreeMap<String, Object>,
    destroyed: Vec<String>,
    email_of: impl Fn(String) -> Option<String>,
) -> SetArguments {
    let mut set = SetArguments::default();
    for (id, patch) in patches {
        if let Some(email) = email_of(id) {
            set.update.entry(email).or_default().extend(patch);
        }
    }
    set.destroy
        .extend(BTreeSet::from_iter(destroyed.into_iter().filter_map(email_of)));
    set
}

async fn update(
    call: &mut Call<'_>,
    run: &mut SetCall,
    submission: Option<(&SubmissionId, &SubmissionRow)>,
    patch: Object,
) -> Result<EmailId, Refused> {
    let (id, row) = submission.ok_or_else(SetError::not_found)?;
    let mut changed = Arguments::new(changed_properties(&super::object(*id, row), patch_paths(patch)?)?);
    let status = changed
        .has("undoStatus")
        .then(|| changed.required_property::<String>("undoStatus"))
        .transpose()?;
    changed.finish_properties()?;
    match status.as_deref() {
        None => Ok(row.request.email),
        Some("canceled") => advance(call, run, Some(*id), SubmissionStep::Cancel).await,
        Some(_) => Err(SetError::invalid(["undoStatus"], "it can only be changed to canceled").into()),
    }
}

/// Returns the email of the submission.
async fn advance(
    call: &mut Call<'_>,
    run: &mut SetCall,
    id: Option<SubmissionId>,
    step: SubmissionStep,
) -> Result<EmailId, Refused> {
    let id = id.ok_or_else(SetError::not_found)?;
    match run.run_one(call, Operation::AdvanceSubmission(id, step)).await? {
        Ok(Outcome::Submission(_, row)) => Ok(row.request.email),
        Ok(other) => Err(unexpected(Some(other)).into()),
        Err(rejection @ Rejection::WrongStage) => Err(SetError::new("cannotUnsend", rejection.to_string()).into()),
        Err(rejection) => Err(set_error(rejection).into()),
    }
}
