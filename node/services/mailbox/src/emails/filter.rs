//! Conditions on an email. The catalog decides most of them. The others need a search in the messages.

use std::collections::BTreeSet;
use std::ops::Range;

use foldhash::HashSet;
use mail_model::{EmailId, MailboxId, ThreadId};

use super::{Catalog, Email, Label};
use crate::Filter;

/// A condition on an email. Evaluation is recursive, so the protocol must limit the depth.
#[derive(Clone, Debug)]
pub enum EmailFilter {
    /// All of these match. Build it with [`Self::all`].
    And(Vec<EmailFilter>),
    /// The filter does not match. Build it with `!`.
    Not(Box<EmailFilter>),
    /// The email is in this mailbox.
    InMailbox(MailboxId),
    /// The email is in a mailbox other than these.
    OutsideOf(BTreeSet<MailboxId>),
    /// The email is in this thread.
    InThread(ThreadId),
    /// It has arrived in this range of seconds since 1970.
    Received(Range<i64>),
    /// Its size is in this range.
    Size(Range<u64>),
    /// It has this flag or keyword.
    Has(Label),
    /// Some email of its thread has it.
    SomeInThread(Label),
    /// Every email of its thread has it.
    AllInThread(Label),
    /// Its message matches.
    Content(Filter),
}

impl EmailFilter {
    /// All of `filters` match. Those on the content become one search.
    #[must_use]
    pub fn all(filters: Vec<Self>) -> Self {
        let (mut content, mut others) = (Vec::new(), Vec::new());
        let flattened = filters.into_iter().flat_map(|filter| match filter {
            Self::And(filters) => filters,
            other => vec![other],
        });
        for filter in flattened {
            match filter {
                Self::Content(filter) => content.push(filter),
                other => others.push(other),
            }
        }
        others.extend((!content.is_empty()).then_some(Self::Content(Filter::And(content))));
        match <[Self; 1]>::try_from(others) {
            Ok([only]) => only,
            Err(others) => Self::And(others),
        }
    }

    /// At least one of `filters` matches.
    #[must_use]
    pub fn any(filters: Vec<Self>) -> Self {
        !Self::all(filters.into_iter().map(|filter| !filter).collect())
    }

    /// The conditions that have no other ones in them.
    pub(super) fn leaves(&self) -> Vec<&Self> {
        match self {
            Self::And(filters) => filters.iter().flat_map(Self::leaves).collect(),
            Self::Not(filter) => filter.leaves(),
            leaf => vec![leaf],
        }
    }

    /// Whether `email` matches; `None` if that depends on a condition that `known` lacks.
    pub(super) fn evaluate(&self, catalog: &Catalog, email: &Email, known: &Matches<'_>) -> Option<bool> {
        let row = &email.first().row;
        match self {
            Self::And(filters) => {
                let mut result = Some(true);
                for filter in filters {
                    match filter.evaluate(catalog, email, known) {
                        Some(false) => return Some(false),
                        other => result = result.and(other),
                    }
                }
                result
            }
            Self::Not(filter) => filter.evaluate(catalog, email, known).map(|matches| !matches),
            Self::InMailbox(id) => Some(email.mailboxes().any(|mailbox| mailbox == *id)),
            Self::OutsideOf(ids) => Some(email.mailboxes().any(|mailbox| !ids.contains(&mailbox))),
            Self::InThread(id) => Some(row.thread == *id),
            Self::Received(seconds) => Some(seconds.contains(&row.received)),
            Self::Size(bytes) => Some(bytes.contains(&row.size.into())),
            Self::Has(label) => Some(catalog.has(email, label)),
            Self::SomeInThread(_) | Self::AllInThread(_) => {
                find(&known.threads, self).map(|it| it.contains(&row.thread))
            }
            Self::Content(_) => find(&known.emails, self).map(|it| it.contains(&email.id)),
        }
    }

    /// The threads that match, if this is a condition on threads.
    pub(super) fn matching_threads(&self, catalog: &Catalog) -> Option<HashSet<ThreadId>> {
        let (label, needs_all) = match self {
            Self::SomeInThread(label) => (label, false),
            Self::AllInThread(label) => (label, true),
            _ => return None,
        };
        let deciding = catalog.emails().filter(|email| catalog.has(email, label) != needs_all);
        let deciding = HashSet::from_iter(deciding.map(Email::thread));
        Some(if needs_all {
            catalog.threads().filter(|thread| !deciding.contains(thread)).collect()
        } else {
            deciding
        })
    }
}

impl std::ops::Not for EmailFilter {
    type Output = Self;

    fn not(self) -> Self {
        match self {
            Self::Not(filter) => *filter,
            Self::Content(filter) => Self::Content(!filter),
            other => Self::Not(Box::new(other)),
        }
    }
}

/// What matches the conditions that one email cannot decide by itself.
#[derive(Default)]
pub(super) struct Matches<'f> {
    pub(super) threads: Vec<(&'f EmailFilter, HashSet<ThreadId>)>,
    pub(super) emails: Vec<(&'f EmailFilter, HashSet<EmailId>)>,
}

fn find<'a, T>(results: &'a [(&EmailFilter, T)], leaf: &EmailFilter) -> Option<&'a T> {
    let found = results.iter().find(|(other, _)| std::ptr::eq(*other, leaf));
    found.map(|(_, result)| result)
}
