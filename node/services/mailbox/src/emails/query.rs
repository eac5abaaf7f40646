//! Filters and sorts the emails of a catalog (RFC 8621 4.4).
//!
//! Invariants
//! - Emails with equal sort keys keep one order at every node: that of their arrival, reversed if the newest come first.
//! - The results are those of the catalog's state. A missing email would shift the indexes that `queryChanges` reports.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use foldhash::HashSet;
use futures::future::BoxFuture;
use mail_model::{EmailId, MailboxId, SortKey};
use mailstore::front::{Freshness, MailboxView, SelectMode};
use mailstore::{Account, Rejection, StoreError};
use tokio::task::yield_now;

use super::filter::Matches;
use super::snooze_order::SnoozeOrder;
use super::{Catalog, Email, EmailFilter};
use crate::keys::{Key, visit_keys};
use crate::limits::{LIGHT_MESSAGES_MAX, MESSAGES_PER_YIELD};
use crate::operation::{Operation, run_blocking};
use crate::search::find;
use crate::sort::Sorter;
use crate::{Cancelled, Error, Filter, MailLayer, Observer, Progress, Unobserved, is_folder_deleted};

/// What emails are sorted by.
#[derive(Clone, Debug)]
pub enum EmailOrder {
    /// The time of arrival.
    Received,
    /// The time at which an email wakes or has woken, and for others that of arrival. With a mailbox, that time counts only if the
    /// email waits there or has returned there.
    SnoozedUntil(Option<MailboxId>),
    /// The size.
    Size,
    /// Whether this condition on keywords matches. Those that do not match come first.
    Matches(EmailFilter),
    /// A key from the header.
    Header(SortKey),
}

/// A sorted selection of emails.
#[derive(Clone, Debug)]
pub struct EmailQuery {
    /// Which emails.
    pub filter: EmailFilter,
    /// The keys, each with whether it is descending. Without any, the newest email comes first.
    pub order: Vec<(EmailOrder, bool)>,
    /// Whether only the first email of each thread counts.
    pub collapses_threads: bool,
}

/// What a query has found.
#[derive(Debug)]
pub struct QueryResults {
    /// In the order of the query.
    pub ids: Vec<EmailId>,
    /// Damaged emails, which the search could not read and has taken as no match.
    pub unreadable: BTreeSet<EmailId>,
}

impl EmailQuery {
    /// The number of results, if the catalog has counted them already.
    #[must_use]
    pub fn known_total(&self, catalog: &Catalog) -> Option<usize> {
        match (&self.filter, self.collapses_threads) {
            (EmailFilter::InMailbox(id), true) => Some(catalog.counts(*id).threads as usize),
            (EmailFilter::InMailbox(id), false) => Some(catalog.counts(*id).emails as usize),
            (EmailFilter::And(none), true) if none.is_empty() => Some(catalog.threads().len()),
            (EmailFilter::And(none), false) if none.is_empty() => Some(catalog.emails().len()),
            _ => None,
        }
    }

    /// The conditions of the filter and of the order.
    pub(super) fn leaves(&self) -> impl Iterator<Item = &EmailFilter> {
        let in_order = self.order.iter().filter_map(|(order, _)| match order {
            EmailOrder::Matches(filter) => Some(filter),
            _ => None,
        });
        std::iter::once(&self.filter)
            .chain(in_order)
            .flat_map(EmailFilter::leaves)
    }

    fn has_newest_first(&self) -> bool {
        let is_time = |order: &EmailOrder| {
            matches!(
                order,
                EmailOrder::Received | EmailOrder::SnoozedUntil(_) | EmailOrder::Header(SortKey::Date)
            )
        };
        let by_time = self.order.iter().find(|(order, _)| is_time(order));
        by_time.is_some_and(|(_, is_descending)| *is_descending)
    }

    /// The keys that have to be read from the messages.
    pub(super) fn header_keys(&self) -> Vec<Key> {
        let key = |(order, _): &(EmailOrder, bool)| match order {
            EmailOrder::Header(key) => Some(Key::Sort(*key)),
            _ => None,
        };
        self.order.iter().filter_map(key).collect()
    }
}

impl MailLayer {
    /// The first `count` results of a query. Cancel safe.
    ///
    /// # Errors
    /// `StateMismatch` if a message that it has to read is no longer where the catalog has it. Otherwise as [`Self::search`].
    pub async fn query_emails(
        &self,
        (account, catalog): (&Account, &Catalog),
        query: &EmailQuery,
        count: usize,
    ) -> Result<QueryResults, Error> {
        let mut observer = Unobserved;
        let mut run = QueryRun {
            account,
            catalog,
            query,
            operation: Operation::start(self, &mut observer),
            known: Matches::default(),
            unreadable: BTreeSet::new(),
        };
        run.decide_leaves().await?;
        let ids = match query.order[..] {
            [] | [(EmailOrder::Received, true)] => run.first_results(catalog.emails().rev(), count).await,
            [(EmailOrder::Received, false)] => run.first_results(catalog.emails(), count).await,
            [(EmailOrder::SnoozedUntil(mailbox), is_descending)] => {
                let sorted = SnoozeOrder::new(catalog, mailbox, is_descending);
                run.first_results(sorted, count).await
            }
            _ => {
                let mut matching = run.select(Some(true)).await?;
                if query.has_newest_first() {
                    matching.reverse();
                }
                let order = run.sort(&matching).await?;
                run.first_results(order.iter().map(|index| matching[*index]), count)
                    .await
            }
        }?;
        let unreadable = run.unreadable;
        Ok(QueryResults { ids, unreadable })
    }
}

/// Collects the messages that a search cannot read, by their positions.
#[derive(Default)]
struct UnreadableMessages(Vec<(usize, StoreError)>);

impl Observer for UnreadableMessages {
    fn check(&mut self) -> Result<(), Cancelled> {
        Ok(())
    }

    fn report(&mut self, progress: Progress) -> BoxFuture<'_, Result<(), Cancelled>> {
        if let Progress::Unreadable(position, error) = progress {
            self.0.push((position, error));
        }
        Box::pin(std::future::ready(Ok(())))
    }
}

struct QueryRun<'a> {
    account: &'a Account,
    catalog: &'a Catalog,
    query: &'a EmailQuery,
    operation: Operation<'a>,
    known: Matches<'a>,
    unreadable: BTreeSet<EmailId>,
}

impl<'a> QueryRun<'a> {
    fn evaluate(&self, email: &Email) -> Option<bool> {
        // Below a NOT or in an OR, a search that has not found it would make it a result.
        if self.unreadable.contains(&email.id) {
            return Some(false);
        }
        self.query.filter.evaluate(self.catalog, email, &self.known)
    }

    async fn pause_after(&mut self, emails: usize) -> Result<(), Error> {
        if emails.is_multiple_of(MESSAGES_PER_YIELD) {
            yield_now().await;
            self.operation.check().await?;
        }
        Ok(())
    }

    /// The emails for which the filter gives `result`.
    async fn select(&mut self, result: Option<bool>) -> Result<Vec<&'a Email>, Error> {
        let mut selected = Vec::new();
        for (number, email) in (1..).zip(self.catalog.emails()) {
            selected.extend((self.evaluate(email) == result).then_some(email));
            self.pause_after(number).await?;
        }
        Ok(selected)
    }

    async fn first_results(
        &mut self,
        sorted: impl Iterator<Item = &'a Email>,
        count: usize,
    ) -> Result<Vec<EmailId>, Error> {
        let (mut results, mut threads) = (Vec::new(), HashSet::default());
        for (number, email) in (1..).zip(sorted) {
            if results.len() == count {
                break;
            }
            if self.evaluate(email) == Some(true) && (!self.query.collapses_threads || threads.insert(email.thread())) {
                results.push(email.id);
            }
            self.pause_after(number).await?;
        }
        Ok(results)
    }

    /// Each search reads only the emails that the other conditions leave undecided.
    async fn decide_leaves(&mut self) -> Result<(), Error> {
        let leaves = Vec::from_iter(self.query.leaves());
        for leaf in leaves.iter().copied() {
            if let Some(threads) = leaf.matching_threads(self.catalog) {
                self.known.threads.push((leaf, threads));
                yield_now().await;
            }
        }
        for leaf in leaves {
            if let EmailFilter::Content(filter) = leaf {
                let undecided = self.select(None).await?;
                let found = self.search(&undecided, filter).await?;
                self.known.emails.push((leaf, found));
            }
        }
        Ok(())
    }

    async fn search(&mut self, emails: &[&Email], filter: &Filter) -> Result<HashSet<EmailId>, Error> {
        let mut found = HashSet::default();
        for (mailbox, indexes) in by_mailbox(emails) {
            let (view, _) = self.open(mailbox, &indexes).await?;
            let uids = indexes.keys().map(|uid| *uid..=*uid).collect();
            let filter = Filter::And(vec![Filter::Uid(Arc::new(uids)), filter.clone()]);
            let mut unreadable = UnreadableMessages::default();
            let mut operation = Operation {
                observer: &mut unreadable,
                ..self.operation
            };
            let positions = outdated_if_deleted(find(&view, &filter, &mut operation).await)?;
            self.check_exists(mailbox).await?;
            for (position, error) in unreadable.0 {
                if let Some(email) = index_at(&view, position, &indexes).map(|index| emails[index]) {
                    let (account, uid) = (self.account.id(), email.first().uid.get());
                    tracing::error!(%account, %mailbox, uid, %error, "failed to read a message");
                    self.unreadable.insert(email.id);
                }
            }
            for position in positions {
                found.extend(index_at(&view, position, &indexes).map(|index| emails[index].id));
            }
        }
        Ok(found)
    }

    /// The indexes of `emails` in the order of the query.
    async fn sort(&mut self, emails: &[&Email]) -> Result<Vec<usize>, Error> {
        let is_heavy = emails.len() > LIGHT_MESSAGES_MAX;
        let _permit = self
            .operation
            .permit_if(is_heavy, self.account.own_account().id())
            .await?;
        let (header_keys, mut sorter) = (self.query.header_keys(), Sorter::default());
        if header_keys.is_empty() {
            for (index, email) in emails.iter().enumerate() {
                add_keys(
                    &mut sorter,
                    (self.query, self.catalog, &self.known),
                    (index, email),
                    &[],
                )?;
                self.pause_after(index + 1).await?;
            }
            return run_blocking(|| sorter.into_order()).await;
        }
        for (mailbox, indexes) in by_mailbox(emails) {
            let (view, positions) = self.open(mailbox, &indexes).await?;
            let context = (self.query, self.catalog, &self.known);
            let visiting = visit_keys(
                &view,
                &positions,
                &header_keys,
                &mut self.operation,
                |position, keys| {
                    let index = index_at(&view, position, &indexes);
                    index.map_or(Ok(()), |index| {
                        add_keys(&mut sorter, context, (index, emails[index]), keys)
                    })
                },
            );
            outdated_if_deleted(visiting.await)?;
            self.check_exists(mailbox).await?;
        }
        run_blocking(|| sorter.into_order()).await
    }

    /// Reading skips the messages of a mailbox that is deleted meanwhile.
    async fn check_exists(&mut self, mailbox: MailboxId) -> Result<(), Error> {
        let found = self.account.mailbox(mailbox, Freshness::Seen).await;
        outdated_if_deleted(found.map(drop).map_err(Error::from))
    }

    /// Opens a mailbox, and returns the position of each UID in `indexes`.
    async fn open(
        &mut self,
        mailbox: MailboxId,
        indexes: &BTreeMap<u32, usize>,
    ) -> Result<(MailboxView, Vec<usize>), Error> {
        self.operation.check().await?;
        let view = self.account.select_without_recent(mailbox, SelectMode::ReadOnly).await;
        let view = outdated_if_deleted(view.map_err(Error::from))?;
        let position = |uid: &u32| view.entries().position(mail_model::Uid::new(*uid)?);
        let positions = indexes.keys().map(position).collect::<Option<_>>();
        Ok((view, positions.ok_or_else(outdated)?))
    }
}

fn add_keys(
    sorter: &mut Sorter,
    (query, catalog, known): (&EmailQuery, &Catalog, &Matches<'_>),
    (index, email): (usize, &Email),
    header_keys: &[&[u8]],
) -> Result<(), Error> {
    let row = &email.first().row;
    let numbers = Vec::from_iter(query.order.iter().map(|(order, _)| match order {
        EmailOrder::Received => (row.received ^ i64::MIN).to_be_bytes(),
        EmailOrder::SnoozedUntil(mailbox) => (email.snooze_key(*mailbox).0 ^ i64::MIN).to_be_bytes(),
        EmailOrder::Size => u64::from(row.size).to_be_bytes(),
        EmailOrder::Matches(filter) => u64::from(filter.evaluate(catalog, email, known) == Some(true)).to_be_bytes(),
        EmailOrder::Header(_) => [0; 8],
    }));
    let mut header_keys = header_keys.iter().copied();
    let keys = (query.order.iter().zip(&numbers)).map(|((order, is_descending), number)| match order {
        EmailOrder::Header(_) => (*is_descending, header_keys.next().unwrap_or_default()),
        _ => (*is_descending, &number[..]),
    });
    sorter.add(index, keys)
}

/// The index of each email, by the mailbox and UID of its first copy.
fn by_mailbox(emails: &[&Email]) -> BTreeMap<MailboxId, BTreeMap<u32, usize>> {
    let mut indexes = BTreeMap::<_, BTreeMap<_, _>>::new();
    for (index, copy) in emails.iter().map(|email| email.first()).enumerate() {
        indexes.entry(copy.mailbox).or_default().insert(copy.uid.get(), index);
    }
    indexes
}

fn index_at(view: &MailboxView, position: usize, indexes: &BTreeMap<u32, usize>) -> Option<usize> {
    indexes.get(&view.entries().get(position)?.uid.get()).copied()
}

fn outdated() -> Error {
    Error::Store(Rejection::StateMismatch.into())
}

/// A mailbox may have been deleted after the state of the catalog.
fn outdated_if_deleted<T>(outcome: Result<T, Error>) -> Result<T, Error> {
    match outcome {
        Err(Error::Store(error)) if is_folder_deleted(&error) => Err(outdated()),
        outcome => outcome,
    }
}
