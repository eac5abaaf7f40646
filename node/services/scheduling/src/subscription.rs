//! Copies outside calendars into the subscriptions of the groups that this node leads.
//!
//! Invariants
//! - A failed fetch keeps the old events. So does a file that ends early, and at first an empty one.
//! - The events of a subscription together take at most [`FOREIGN_STEPS_MAX`] of a query.
//! - Nothing is fetched for an account that cannot be used. No log line has a URL, since it may be secret.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use calendar::{Calendar, CalendarError, Cost, Entry, Expander, Object, decode_part, raw_property, split};
use cluster_directory::Read;
use futures::future::BoxFuture;
use futures::{StreamExt, stream};
use mail_model::{AccountId, CollectionId, CollectionKind, GroupId, ItemTag};
use mailstore::Account;
use mailstore::command::{
    CalendarOperation, CalendarWorker, CollectionOperation, CollectionOutcome, CollectionRejection, ItemCondition,
    PutItem,
};
use mailstore::front::{Freshness, SubscriptionFeed};
use mailstore::record::{CollectionRow, FetchState, ItemPlace};
use metrics::{counter, describe_counter};
use net::public_https::{Download, HttpsUrl, PublicClient, Validators};
use node_base::clock::now_ms;
use node_base::worker::Worker;

use crate::context::Scheduling;
use crate::error::Result;
use crate::facts::{facts_of, name_for};
use crate::leader::{self, Feed, Job};
use crate::limits::{
    FOREIGN_STEPS_MAX, SUBSCRIPTION_BYTES_MAX, SUBSCRIPTION_CONCURRENCY, SUBSCRIPTION_EMPTY_FETCHES,
    SUBSCRIPTION_EVENTS_MAX, SUBSCRIPTION_INTERVAL, SUBSCRIPTION_RETRY_DELAY_MAX, SUBSCRIPTION_RETRY_DELAY_MIN,
    SUBSCRIPTION_TEXT_BYTES_MAX,
};
use crate::view::remove_alarms;

/// The worker that fetches subscriptions. A node runs it only if the cluster file allows them.
#[derive(Clone)]
pub struct SubscriptionWorker {
    /// Has the groups and the directory.
    pub scheduling: Scheduling,
    /// Connects only to public addresses, and to those that the operator allows.
    pub client: Arc<PublicClient>,
}

impl Worker for SubscriptionWorker {
    const NAME: &'static str = "calendar subscriptions";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            describe_counter!(
                "holdfast_calendar_fetches_total",
                "fetches of subscribed calendars, by result: copied, unchanged or failed"
            );
            for result in ["copied", "unchanged", "failed"] {
                counter!("holdfast_calendar_fetches_total", "result" => result).increment(0);
            }
            leader::run(self.clone(), &self.scheduling.delivery.store).await;
        })
    }
}

impl Job for SubscriptionWorker {
    type Subject = (AccountId, CollectionId);

    fn concurrency(&self) -> usize {
        SUBSCRIPTION_CONCURRENCY
    }

    fn feed(&self, group: GroupId) -> Feed<Self::Subject> {
        let feed = self.scheduling.delivery.store.subscription_feed(group);
        let next = |mut feed: SubscriptionFeed| async move {
            let batch = feed.next().await.transpose()?;
            Some((batch, feed))
        };
        stream::unfold(feed, next).boxed()
    }

    fn turn(&self, group: GroupId, (owner, id): Self::Subject) -> BoxFuture<'_, Result<Option<Duration>>> {
        Box::pin(async move {
            let account = self.scheduling.access().own(owner, group);
            let list = account.calendars().list(Freshness::Latest).await?;
            let (Some(calendar), Some(state)) = (list.get(id), list.fetch_states.get(&id)) else {
                return Ok(None);
            };
            if account.group() != group {
                return Ok(None);
            }
            let wait = Duration::from_millis(state.due_ms.saturating_sub(now_ms()));
            if !wait.is_zero() {
                return Ok(Some(wait.min(SUBSCRIPTION_RETRY_DELAY_MAX)));
            }
            let record = self.scheduling.delivery.directory.account(owner, Read::Fresh).await?;
            if !record.is_some_and(|record| record.allows_sessions(now_ms())) {
                return Ok(Some(SUBSCRIPTION_INTERVAL));
            }
            let fetched = Box::pin(self.fetch(&account, calendar, state)).await?;
            counter!("holdfast_calendar_fetches_total", "result" => fetched.name()).increment(1);
            let record = CalendarOperation::RecordFetch(id, fetched.state_after(state));
            account.calendars().run(record.into()).await?;
            // The feed names the subscription again, since its state has changed.
            Ok(Some(SUBSCRIPTION_INTERVAL))
        })
    }
}

enum Fetched {
    /// With the number of entries that were left out.
    Copied(Validators, usize),
    Unchanged,
    /// With the reason, for the owner.
    Failed(String),
}

impl Fetched {
    fn name(&self) -> &'static str {
        match self {
            Self::Copied(..) => "copied",
            Self::Unchanged => "unchanged",
            Self::Failed(_) => "failed",
        }
    }

    fn state_after(self, former: &FetchState) -> FetchState {
        let after = |delay: Duration| now_ms() + delay.as_secs() * 1_000;
        let succeeded = FetchState {
            due_ms: after(SUBSCRIPTION_INTERVAL),
            fetched_ms: Some(now_ms()),
            failures: 0,
            ..former.clone()
        };
        let is_short = |text: &String| text.len() <= SUBSCRIPTION_TEXT_BYTES_MAX;
        match self {
            Self::Unchanged => succeeded,
            Self::Copied(validators, left_out) => FetchState {
                entity_tag: validators.entity_tag.filter(is_short),
                last_modified: validators.last_modified.filter(is_short),
                error: (left_out > 0).then(|| format!("entries that cannot be used were left out: {left_out}")),
                ..succeeded
            },
            // Some events may have been written, so the next fetch must not be conditional.
            Self::Failed(mut reason) => {
                reason.truncate(reason.floor_char_boundary(SUBSCRIPTION_TEXT_BYTES_MAX));
                let delay = SUBSCRIPTION_RETRY_DELAY_MIN.saturating_mul(2_u32.saturating_pow(former.failures));
                FetchState {
                    due_ms: after(delay.min(SUBSCRIPTION_RETRY_DELAY_MAX)),
                    fetched_ms: former.fetched_ms,
                    failures: former.failures.saturating_add(1),
                    error: Some(reason),
                    ..FetchState::default()
                }
            }
        }
    }
}

impl SubscriptionWorker {
    async fn fetch(&self, account: &Account, calendar: &CollectionRow, state: &FetchState) -> Result<Fetched> {
        let download = match self.download(calendar, state).await {
            Ok(download) if download.status == 200 => download,
            Ok(download) if download.status == 304 => return Ok(Fetched::Unchanged),
            Ok(download) => {
                return Ok(Fetched::Failed(format!(
                    "the server answers with the status {}",
                    download.status
                )));
            }
            Err(reason) => return Ok(Fetched::Failed(reason)),
        };
        let (body, id) = (download.body, calendar.id);
        let (puts, left_out) = match self.scheduling.run_heavy(account, move || read_file(&body, id)).await? {
            Ok(read) => read,
            Err(reason) => return Ok(Fetched::Failed(reason)),
        };
        if puts.is_empty() && calendar.items > 0 && state.failures < SUBSCRIPTION_EMPTY_FETCHES {
            return Ok(Fetched::Failed("the calendar has become empty".to_owned()));
        }
        let operations = differences(stored_tags(account, id).await?, puts);
        let calendars = account.calendars().as_worker(CalendarWorker::Fetch);
        for outcome in calendars.run_all(operations).await? {
            // These two mean that a former leader has made the change.
            if let CollectionOutcome::Rejected(rejection) = outcome
                && !matches!(
                    rejection,
                    CollectionRejection::NoSuchItem | CollectionRejection::ConditionFailed
                )
            {
                return Ok(Fetched::Failed(rejection.text(CollectionKind::Calendars)));
            }
        }
        Ok(Fetched::Copied(download.validators, left_out))
    }

    async fn download(&self, calendar: &CollectionRow, state: &FetchState) -> std::result::Result<Download, String> {
        let url = (calendar.settings.calendar.as_ref()).and_then(|settings| settings.source_url.as_deref());
        let url = self.scheduling.check_source_url(url.unwrap_or_default());
        let url = HttpsUrl::parse(&url.map_err(|error| error.to_string())?)?;
        let known = Validators {
            entity_tag: state.entity_tag.clone(),
            last_modified: state.last_modified.clone(),
        };
        let download = self.client.download(url, &known, SUBSCRIPTION_BYTES_MAX).await;
        download.map_err(|error| error.to_string())
    }
}

/// The events of a file, and the number of its entries that cannot be used.
fn read_file(bytes: &[u8], collection: CollectionId) -> std::result::Result<(Vec<PutItem>, usize), String> {
    // A subscriber can neither name the charset nor change the file.
    let file = decode_part(bytes, None).and_then(|text| split(&text, &mut Expander::new(jiff::tz::db())));
    let entries = file.map_err(|error| error.to_string())?.entries;
    if entries.len() > SUBSCRIPTION_EVENTS_MAX {
        return Err(format!("the calendar has more than {SUBSCRIPTION_EVENTS_MAX} entries"));
    }
    // The error names the component in which the file ends.
    let is_cut = |last: &Entry| matches!(last.object, Err(CalendarError::Unclosed(_)));
    if entries.last().is_some_and(is_cut) {
        return Err("the file ends early".to_owned());
    }
    let too_costly = || "the events of the calendar repeat too often".to_owned();
    let (mut expander, mut puts, mut costs) = (Expander::new(jiff::tz::db()), Vec::new(), Vec::new());
    let count = entries.len();
    for entry in entries {
        match entry
            .object
            .and_then(|object| copy_of(object, collection, &mut expander))
        {
            Ok((put, cost)) if Cost::total(&[cost]) <= FOREIGN_STEPS_MAX => {
                puts.push(put);
                costs.push(cost);
            }
            Err(CalendarError::TooManySteps) => return Err(too_costly()),
            Ok(_) | Err(_) => {}
        }
    }
    if Cost::total(&costs) > FOREIGN_STEPS_MAX {
        return Err(too_costly());
    }
    let left_out = count - puts.len();
    Ok((puts, left_out))
}

fn copy_of(
    object: Object,
    collection: CollectionId,
    expander: &mut Expander,
) -> std::result::Result<(PutItem, Cost), CalendarError> {
    let mut calendar = Calendar::parse(&object.text)?;
    remove_alarms(&mut calendar);
    // Many servers stamp each event with the time of the request, which would change all of them in each fetch.
    for item in calendar.items_mut() {
        let changed = item.text("LAST-MODIFIED").or_else(|| item.text("CREATED"));
        let changed = changed.filter(|text| calendar::parse_utc(text).is_some());
        item.set(raw_property(
            "DTSTAMP",
            changed.as_deref().unwrap_or("19700101T000000Z"),
        ));
    }
    let cost = expander.cost(&calendar)?;
    let name = name_for("", &object.summary.uid);
    let place = ItemPlace { collection, name };
    let put = PutItem {
        event: Some(facts_of(&object.summary, &calendar)),
        ..PutItem::new(place, ItemCondition::absent(), object.summary.uid, calendar.to_string())
    };
    Ok((put, cost))
}

async fn stored_tags(account: &Account, calendar: CollectionId) -> Result<BTreeMap<ItemPlace, ItemTag>> {
    let mut tags = BTreeMap::<ItemPlace, ItemTag>::new();
    let mut after = None;
    loop {
        let page = account.calendars().list_items(Some(calendar), after, false).await?;
        let Some(last) = page.last() else {
            return Ok(tags);
        };
        after = Some(last.row.place.clone());
        tags.extend(page.into_iter().map(|item| (item.row.place, item.row.tag)));
    }
}

/// The deletions come first, and make room.
fn differences(mut stored: BTreeMap<ItemPlace, ItemTag>, puts: Vec<PutItem>) -> Vec<CollectionOperation> {
    let mut changes = Vec::new();
    for mut put in puts {
        match stored.remove(&put.place) {
            Some(tag) if tag == PutItem::tag_of(&put.text) => continue,
            Some(tag) => put.condition = ItemCondition::unchanged(tag),
            None => {}
        }
        changes.push(CollectionOperation::from(put));
    }
    let deletion = |(place, tag)| CollectionOperation::DeleteItem(place, ItemCondition::unchanged(tag));
    stored.into_iter().map(deletion).chain(changes).collect()
}
