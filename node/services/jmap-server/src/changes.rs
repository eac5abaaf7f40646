//! `/changes` (RFC 8620 5.2) of the types that the change log covers.

use std::collections::BTreeSet;

use jmap_wire::limits::JMAP_RESULT_IDS_MAX;
use jmap_wire::{Arguments, MethodError, UnsignedInt};
use mail_model::MailboxId;
use mailbox::emails::{Catalog, Changes, History};
use mailstore::record::{ChangeKind, DataKind, LogHead};
use mailstore::{Rejection, StoreError};
use serde_json::{Value, json};

use crate::call::Call;
use crate::error::{Failure, Result};
use crate::state::{self, StateFormat};
use crate::view::View;

/// The standard arguments.
pub(crate) struct ChangesArguments {
    pub(crate) since: String,
    pub(crate) max: usize,
}

impl ChangesArguments {
    pub(crate) fn take(mut arguments: Arguments) -> Result<Self> {
        let since = arguments.required("sinceState")?;
        let max = arguments.optional("maxChanges")?.map_or(usize::MAX, UnsignedInt::count);
        arguments.finish()?;
        match max.min(JMAP_RESULT_IDS_MAX) {
            0 => Err(MethodError::invalid("maxChanges has to be positive").into()),
            max => Ok(Self { since, max }),
        }
    }

    /// The arguments of the response. `changes` is `None` if no intermediate state has few enough of them.
    pub(crate) fn respond<Id>(
        &self,
        changes: Option<Changes<Id>>,
        format: &StateFormat,
        show: impl Fn(&Id) -> String,
    ) -> Result {
        let changes = changes.ok_or_else(Failure::cannot_calculate_changes)?;
        let ids = |kind| Value::from_iter(changes.objects.iter().filter(|it| it.1 == kind).map(|(id, _)| show(id)));
        Ok(json!({
            "oldState": self.since,
            "newState": format.format(changes.state),
            "hasMoreChanges": changes.has_more,
            "created": ids(ChangeKind::Created),
            "updated": ids(ChangeKind::Updated),
            "destroyed": ids(ChangeKind::Destroyed),
        }))
    }
}

/// The arguments of a response without changes.
pub(crate) fn no_changes(state: &str) -> Value {
    json!({"oldState": state, "newState": state, "hasMoreChanges": false, "created": [], "updated": [], "destroyed": []})
}

/// The log between the state string `since` and a catalog, with the mailboxes of that catalog only.
pub(crate) async fn history(
    call: &Call<'_>,
    catalog: &Catalog,
    kind: DataKind,
    (format, since): (&StateFormat, &str),
) -> Result<History> {
    let since = format.parse(since).ok_or_else(Failure::cannot_calculate_changes)?;
    let history = Box::pin(History::of_catalog(&call.account, catalog, kind, since)).await;
    history.map_err(history_failure)
}

/// The first changes of at most `max` mailboxes, and whether only their counts have changed.
pub(crate) async fn mailbox_changes(
    call: &Call<'_>,
    catalog: &Catalog,
    (kind, max): (DataKind, usize),
    (format, since): (&StateFormat, &str),
) -> Result<Option<(Changes<MailboxId>, bool)>> {
    let history = history(call, catalog, kind, (format, since)).await?;
    if !format.has_other_version(since) {
        return Ok(history.mailboxes(catalog, max));
    }
    // A reader of single mailboxes learns only that the properties of one of them have changed.
    let changes = Changes {
        objects: catalog.mailboxes.keys().map(|id| (*id, ChangeKind::Updated)).collect(),
        state: catalog.log.state(kind),
        has_more: false,
    };
    Ok((catalog.mailboxes.len() <= max).then_some((changes, false)))
}

/// The log of the identities or the submissions between the state string `since` and `head`.
pub(crate) async fn object_history(call: &Call<'_>, head: &LogHead, kind: DataKind, since: &str) -> Result<History> {
    let since = state::parse(since).ok_or_else(Failure::cannot_calculate_changes)?;
    let account = call.account.with_log_scope(Some(BTreeSet::new()));
    let history = History::read(&account, head, kind, since).await;
    history.map_err(history_failure)
}

fn history_failure(error: StoreError) -> Failure {
    match error {
        // A right has ended a moment ago.
        StoreError::Rejected(Rejection::Forbidden) => Failure::cannot_calculate_changes(),
        error => error.into(),
    }
}

/// For `/queryChanges`: the objects that may have left the results, and all that have changed.
pub(crate) fn removed_and_affected(objects: Vec<(String, ChangeKind)>) -> (BTreeSet<String>, BTreeSet<String>) {
    let existed = objects.iter().filter(|(_, kind)| *kind != ChangeKind::Created);
    let removed = existed.map(|(id, _)| id.clone()).collect();
    (removed, objects.into_iter().map(|(id, _)| id).collect())
}

pub(crate) async fn of_emails(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (arguments, catalog) = (ChangesArguments::take(arguments)?, call.catalog().await?);
    let format = StateFormat::of_catalog(&catalog);
    let history = history(call, &catalog, DataKind::Email, (&format, &arguments.since)).await?;
    arguments.respond(history.emails(&catalog, arguments.max), &format, ToString::to_string)
}

pub(crate) async fn of_threads(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (arguments, catalog) = (ChangesArguments::take(arguments)?, call.catalog().await?);
    let format = StateFormat::of_catalog(&catalog);
    let history = history(call, &catalog, DataKind::Thread, (&format, &arguments.since)).await?;
    arguments.respond(history.threads(&catalog, arguments.max), &format, ToString::to_string)
}

pub(crate) async fn of_mailboxes(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let arguments = ChangesArguments::take(arguments)?;
    let format = View::read_format(&call.account, DataKind::Mailbox).await?;
    let catalog = call.catalog().await?;
    let changes = mailbox_changes(
        call,
        &catalog,
        (DataKind::Mailbox, arguments.max),
        (&format, &arguments.since),
    );
    let (changes, only_counts) = changes.await?.unzip();
    let has_updates = changes.as_ref().is_some_and(|changes| !changes.objects.is_empty());
    let mut response = arguments.respond(changes, &format, |id| call.mailbox_id(*id))?;
    response["updatedProperties"] = json!((has_updates && only_counts == Some(true)).then_some(crate::mailbox::COUNTS));
    Ok(response)
}

pub(crate) async fn of_submissions(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (arguments, head) = (ChangesArguments::take(arguments)?, call.states().await?.log);
    let history = object_history(call, &head, DataKind::Submission, &arguments.since).await?;
    arguments.respond(history.objects(arguments.max), &StateFormat::default(), String::clone)
}
