//! Which results of a query may have changed since a state (RFC 8620 5.6).
//!
//! Invariant: two emails that are not *affected* keep their order, and an email that is not affected neither enters nor leaves the
//! results. So a client that removes the affected ones, and inserts those that are results now, has the current results.

use std::collections::BTreeSet;

use mail_model::EmailId;

use super::filter::Matches;
use super::{Catalog, Email, EmailFilter, EmailOrder, EmailQuery, History};

/// The emails whose place in the results may have changed.
#[derive(Debug, Default)]
pub struct QueryChanges {
    /// Those that may have been results.
    pub removed: BTreeSet<EmailId>,
    /// All of them. The caller reports those as added that are results now.
    pub affected: BTreeSet<EmailId>,
}

/// The changes of an existing email that a query can notice.
struct Dependencies {
    places: bool,
    flags: bool,
    thread: bool,
}

impl EmailQuery {
    /// Whether the results depend on nothing that changes while an email exists.
    #[must_use]
    pub fn is_immutable(&self) -> bool {
        use EmailFilter as F;
        !self.collapses_threads
            && !self.sorts_by_snooze()
            && (self.leaves()).all(|leaf| matches!(leaf, F::Received(_) | F::Size(_) | F::Content(_)))
    }

    /// `history` is of the emails, and ends at the state of `catalog`. `None` if that takes a thread that is no longer known.
    #[must_use]
    pub fn changes(&self, catalog: &Catalog, history: &History) -> Option<QueryChanges> {
        let (depends_on, past) = (self.dependencies(), history.emails_before(catalog, 0));
        if depends_on.thread && !history.knows_all_threads {
            return None;
        }
        let (mut changes, mut threads) = (QueryChanges::default(), BTreeSet::new());
        for (id, old) in &past {
            let (old, new) = (old.as_ref(), catalog.email(*id));
            let is_noticed = match old.zip(new) {
                Some((old, new)) if old.has_same_places(new) => depends_on.flags && old != new,
                Some(_) => depends_on.places || depends_on.flags,
                None => true,
            };
            if is_noticed {
                changes.affected.insert(*id);
                threads.extend(
                    old.into_iter()
                        .chain(new)
                        .map(Email::thread)
                        .filter(|_| depends_on.thread),
                );
            }
        }
        let members = threads.into_iter().flat_map(|thread| catalog.thread(thread));
        changes.affected.extend(members.map(|email| email.id));
        let may_have_matched = |id: &&EmailId| {
            let old = past.get(id).map_or_else(|| catalog.email(**id), Option::as_ref);
            old.is_some_and(|old| {
                // The keywords of a deleted mailbox are no longer known.
                old.mailboxes().any(|id| !catalog.mailboxes.contains_key(&id))
                    || self.filter.evaluate(catalog, old, &Matches::default()) != Some(false)
            })
        };
        changes.removed = changes.affected.iter().filter(may_have_matched).copied().collect();
        Some(changes)
    }

    /// A snooze changes only together with the place of a copy.
    fn sorts_by_snooze(&self) -> bool {
        (self.order.iter()).any(|(order, _)| matches!(order, EmailOrder::SnoozedUntil(_)))
    }

    fn dependencies(&self) -> Dependencies {
        use EmailFilter as F;
        let has = |test: fn(&F) -> bool| self.leaves().any(test);
        let on_thread = has(|leaf| matches!(leaf, F::SomeInThread(_) | F::AllInThread(_)));
        Dependencies {
            places: self.sorts_by_snooze() || has(|leaf| matches!(leaf, F::InMailbox(_) | F::OutsideOf(_))),
            flags: on_thread || has(|leaf| matches!(leaf, F::Has(_))),
            thread: on_thread || self.collapses_threads,
        }
    }
}
