//! `Email/query` and `Email/queryChanges` (RFC 8621 4.4, 4.5).

use jmap_wire::{Arguments, Comparator, FilterTree, MethodError, QueryChangesArguments, Window};
use mail_model::{EmailId, MailboxId, SortKey};
use mailbox::emails::{EmailFilter, EmailOrder, EmailQuery, QueryResults};
use mailstore::record::DataKind;
use serde_json::Value;

use super::filter::{keyword, translate};
use crate::call::Call;
use crate::changes::history;
use crate::error::{Failure, Result};
use crate::limits::JMAP_ATTEMPTS_MAX;
use crate::state::{self, StateFormat};

/// The response argument with the number of damaged emails that a search could not read.
const UNREADABLE: &str = "holdfast.invalid:unreadable";

/// `emailQuerySortOptions`.
pub(crate) const SORT_OPTIONS: [&str; 10] = [
    "receivedAt",
    "snoozedUntil",
    "size",
    "from",
    "to",
    "subject",
    "sentAt",
    "hasKeyword",
    "allInThreadHaveKeyword",
    "someInThreadHaveKeyword",
];

/// Repeats a query with a newer catalog, if another client has moved a message that it had to read.
async fn with_retries<F: Future<Output = Result>>(mut attempt: impl FnMut() -> F) -> Result {
    for _ in 0..JMAP_ATTEMPTS_MAX {
        match attempt().await {
            Err(Failure(error)) if error.kind == Failure::state_mismatch().0.kind => {}
            outcome => return outcome,
        }
    }
    Err(Failure::new(
        "serverUnavailable",
        "other clients keep moving the messages",
    ))
}

pub(crate) async fn query(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let query = take_query(call, &mut arguments)?;
    let window = Window::take(&mut arguments, |id| call.resolve(id))?;
    arguments.finish()?;
    let call = &*call;
    with_retries(|| run_query(call, &query, &window)).await
}

async fn run_query(call: &Call<'_>, query: &EmailQuery, window: &Window) -> Result {
    let catalog = call.catalog().await?;
    let total = query.known_total(&catalog);
    let count = window.results_needed(total.is_some());
    let results = call
        .jmap
        .mail
        .query_emails((&call.account, &catalog), query, count)
        .await?;
    let state = state::of_catalog(&catalog, DataKind::Email);
    let response = window.respond((&results.ids, total), EmailId::parse, (&state, true))?;
    Ok(with_unreadable(response, &results))
}

/// Failing the call instead would let one damaged message end every search of its account.
fn with_unreadable(mut response: Value, results: &QueryResults) -> Value {
    if !results.unreadable.is_empty() {
        response[UNREADABLE] = results.unreadable.len().into();
    }
    response
}

pub(crate) async fn query_changes(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let query = take_query(call, &mut arguments)?;
    let request = QueryChangesArguments::take(&mut arguments)?;
    arguments.finish()?;
    let call = &*call;
    with_retries(|| run_query_changes(call, &query, &request)).await
}

async fn run_query_changes(call: &Call<'_>, query: &EmailQuery, request: &QueryChangesArguments) -> Result {
    let catalog = call.catalog().await?;
    let since = (&StateFormat::of_catalog(&catalog), request.since.as_str());
    let changes = query.changes(&catalog, &history(call, &catalog, DataKind::Email, since).await?);
    let changes = changes.ok_or_else(Failure::cannot_calculate_changes)?;
    let count = if changes.affected.is_empty() && !request.wants_total {
        0
    } else {
        usize::MAX
    };
    let results = call
        .jmap
        .mail
        .query_emails((&call.account, &catalog), query, count)
        .await?;
    let up_to = request
        .up_to_id
        .as_deref()
        .and_then(EmailId::parse)
        .filter(|_| query.is_immutable());
    let state = state::of_catalog(&catalog, DataKind::Email);
    let response = request.respond((&results.ids, up_to), (&changes.removed, &changes.affected), &state)?;
    Ok(with_unreadable(response, &results))
}

fn take_query(call: &Call<'_>, arguments: &mut Arguments) -> Result<EmailQuery, MethodError> {
    Ok(EmailQuery {
        filter: translate(call, FilterTree::take(arguments)?)?,
        order: Comparator::take_all(arguments)?
            .into_iter()
            .map(|comparator| order(call, comparator))
            .collect::<Result<_, _>>()?,
        collapses_threads: arguments.or_default("collapseThreads")?,
    })
}

fn order(call: &Call<'_>, mut comparator: Comparator) -> Result<(EmailOrder, bool), MethodError> {
    let mut label = || keyword(&mut comparator.others, "keyword");
    let order = match comparator.property.as_str() {
        "receivedAt" => EmailOrder::Received,
        "snoozedUntil" => {
            let mailbox: Option<String> = comparator.others.optional("mailboxId")?;
            // No mailbox has the id 0.
            EmailOrder::SnoozedUntil(mailbox.map(|id| call.parse_mailbox_id(&id).unwrap_or(MailboxId(0))))
        }
        "size" => EmailOrder::Size,
        "from" => EmailOrder::Header(SortKey::DisplayFrom),
        "to" => EmailOrder::Header(SortKey::DisplayTo),
        "subject" => EmailOrder::Header(SortKey::Subject),
        "sentAt" => EmailOrder::Header(SortKey::Date),
        "hasKeyword" => EmailOrder::Matches(EmailFilter::Has(label()?)),
        "allInThreadHaveKeyword" => EmailOrder::Matches(EmailFilter::AllInThread(label()?)),
        "someInThreadHaveKeyword" => EmailOrder::Matches(EmailFilter::SomeInThread(label()?)),
        _ => return Err(comparator.unsupported()),
    };
    if matches!(order, EmailOrder::Header(key) if key != SortKey::Date) {
        comparator.check_collation()?;
    }
    Ok((order, comparator.is_descending))
}
