//! Streams a multistatus that lists items of one collection: first those that are named, then all after some name.
//!
//! Invariants
//! - It holds one page of the store and one chunk of the response, however large the collection is.
//! - The end of the document is written only after the last item. After an error nothing follows.
//! - Its pages may be newer than the request. The sync token is not, so the next sync reports what they have missed.

use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use dav_wire::caldav::CalendarFilter;
use dav_wire::{Multistatus, Name, Xml};
use futures::{StreamExt, stream};

use crate::collection::{Collection, Item};
use crate::limits::CARDDAV_CHUNK_BYTES;
use crate::resource::Resource;
use crate::scope::Scope;
use crate::sync_token::SyncToken;
use crate::wanted::Wanted;
use crate::{Body, Response, Result, TextPass, calendars};

/// The precondition of a list that is longer than its limit.
pub(crate) const TOO_MANY_MATCHES: Name<'static> = Name::dav("number-of-matches-within-limits");

/// What to list. The default is nothing.
#[derive(Default)]
pub(crate) struct Plan {
    /// The beginning of the response.
    pub(crate) multistatus: Multistatus,
    /// Hrefs that get the status 404.
    pub(crate) unknown_hrefs: Vec<String>,
    /// These items.
    pub(crate) names: VecDeque<String>,
    /// Whether a name without an item is left out. Otherwise it gets the status 404.
    pub(crate) is_search: bool,
    /// All items after this name.
    pub(crate) after: Option<String>,
    /// Leaves out the events whose rows show that they do not match, without reading their texts.
    pub(crate) row_filter: Option<CalendarFilter>,
    /// Sees the text of each item. Without one, events only get the form that the request asks for.
    pub(crate) pass: Option<TextPass>,
    /// The most items to list.
    pub(crate) limit: Option<usize>,
    /// Whether the client has to ask again even if the list is within its limit.
    pub(crate) is_truncated: bool,
    /// The token for a list that is within its limit.
    pub(crate) token: Option<SyncToken>,
}

enum Row {
    Item(Item),
    /// The href of something that does not exist.
    Absent(String),
}

struct Listing {
    scope: Arc<Scope>,
    collection: Arc<Collection>,
    wanted: Wanted,
    /// What is left of it.
    plan: Plan,
    /// Read, and not yet written.
    rows: VecDeque<Row>,
    /// The client has all items up to this name.
    listed_until: String,
}

/// An error before the first chunk is complete gives a refusal. A short list is sent as a whole.
pub(crate) async fn respond(scope: Arc<Scope>, collection: Arc<Collection>, wanted: Wanted, mut plan: Plan) -> Result {
    if plan.pass.is_none()
        && !collection.kind.is_books()
        && let Some(form) = wanted.event_form()
    {
        let expander = scope.scheduling()?.expander(collection.time_zone());
        plan.pass = Some(calendars::data::pass(expander, None, Some(form)));
    }
    let listing = Listing {
        rows: std::mem::take(&mut plan.unknown_hrefs)
            .into_iter()
            .map(Row::Absent)
            .collect(),
        listed_until: plan.after.clone().unwrap_or_default(),
        scope,
        collection,
        wanted,
        plan,
    };
    let body = match listing.next_chunk().await? {
        (whole, None) => Body::Whole(whole),
        (first, rest) => {
            let others = stream::try_unfold(rest, |rest| async move {
                match rest {
                    Some(listing) => listing.next_chunk().await.map(Some),
                    None => Ok(None),
                }
            });
            Body::Chunks(stream::iter([Ok(first)]).chain(others).boxed())
        }
    };
    Ok(Response::new(207, Xml::MEDIA_TYPE, body))
}

impl Listing {
    /// Also returns the listing, unless the chunk is the last.
    async fn next_chunk(mut self) -> Result<(Bytes, Option<Self>)> {
        while self.plan.multistatus.pending_bytes() < CARDDAV_CHUNK_BYTES {
            match self.rows.pop_front() {
                Some(_) if self.plan.limit == Some(0) => {
                    self.truncate();
                    return Ok((self.finish(), None));
                }
                Some(row) => {
                    self.write(row);
                    // A large card may take long to parse, and add little to the chunk.
                    if self.wanted.parses_cards() {
                        tokio::task::yield_now().await;
                    }
                }
                None if self.plan.names.is_empty() && self.plan.after.is_none() => return Ok((self.finish(), None)),
                None => self.read_page().await?,
            }
        }
        Ok((self.plan.multistatus.take().into(), Some(self)))
    }

    async fn read_page(&mut self) -> Result<()> {
        let (scope, collection, plan) = (&self.scope, &self.collection, &mut self.plan);
        let with_data = self.wanted.needs_data() || plan.pass.is_some();
        let mut page = Vec::new();
        if !plan.names.is_empty() {
            let items = collection
                .items_named(scope, plan.names.make_contiguous(), with_data)
                .await?;
            for (name, item) in plan.names.drain(..items.len()).zip(items) {
                match item {
                    Some(item) => page.push(Row::Item(item)),
                    None if plan.is_search => {}
                    None => page.push(Row::Absent(scope.href(&collection.target_of(&name)))),
                }
            }
        } else if let Some(after) = &plan.after {
            let reads_texts_later = with_data && plan.row_filter.is_some();
            let mut items = collection
                .items_after(scope, after, with_data && !reads_texts_later)
                .await?;
            plan.after = items.last().map(|item| item.name.clone());
            if let Some(filter) = &plan.row_filter {
                items.retain(|item| calendars::filter::may_match(filter, collection, item));
            }
            if reads_texts_later {
                plan.names.extend(items.into_iter().map(|item| item.name));
            } else {
                page.extend(items.into_iter().map(Row::Item));
            }
        }
        if let Some(mut pass) = plan.pass.take() {
            let (passed, pass) = scope.run_heavy(move || (run_pass(&mut pass, page), pass)).await?;
            (page, plan.pass) = (passed?, Some(pass));
        }
        self.rows.extend(page);
        // The local replica may answer without a wait, and a chunk may take many pages.
        tokio::task::yield_now().await;
        Ok(())
    }

    fn write(&mut self, row: Row) {
        self.plan.limit = self.plan.limit.map(|limit| limit - 1);
        match row {
            Row::Absent(href) => self.plan.multistatus.status(&href, 404, None),
            Row::Item(item) => {
                if item.name > self.listed_until {
                    self.listed_until.clone_from(&item.name);
                }
                let resource = Resource::Item(self.collection.clone(), item);
                self.wanted.write(&self.scope, &resource, &mut self.plan.multistatus);
            }
        }
    }

    fn truncate(&mut self) {
        self.plan.is_truncated = true;
        if let Some(token) = &mut self.plan.token {
            token.listed_until = Some(self.listed_until.clone());
        }
    }

    /// RFC 6352 8.6.2 and RFC 6578 3.6 mark a truncated list in the same way.
    fn finish(mut self) -> Bytes {
        if self.plan.is_truncated {
            let href = self.scope.href(&self.collection.target());
            self.plan.multistatus.status(&href, 507, Some(TOO_MANY_MATCHES));
        }
        let token = self.plan.token.map(|token| token.to_string());
        self.plan.multistatus.finish(token.as_deref()).into()
    }
}

fn run_pass(pass: &mut TextPass, page: Vec<Row>) -> Result<Vec<Row>> {
    let mut passed = Vec::new();
    for mut row in page {
        if let Row::Item(item) = &mut row {
            item.text = pass(item.text.take().unwrap_or_default())?;
            if item.text.is_none() {
                continue;
            }
        }
        passed.push(row);
    }
    Ok(passed)
}
